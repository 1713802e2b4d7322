package blocking

// This file implements remote calls. A call is one message, and its reply is another.

import (
	"fmt"
	"time"

	"ordeal.invalid/ordeal"
)

const replySuffix = "Reply"

// call is the state of a caller that waits.
type call struct {
	done    condition
	reply   []byte
	replied bool
}

func declareCalls(protocol *ordeal.Protocol, messages routes, methods []string) {
	for _, method := range methods {
		messages.declare(protocol, method, (*Node).receiveCall, "call")
		messages.declare(protocol, method+replySuffix, (*Node).receiveReply, "call")
	}
}

// declarePromises marks the replies of methods that declareCalls has declared.
func declarePromises(protocol *ordeal.Protocol, messages routes, methods []string) {
	for _, method := range methods {
		if messages[method] == nil || messages[method+replySuffix] == nil {
			panic(fmt.Sprintf("%q is in Program.Promises, but not in Program.Methods", method))
		}
		for i := range protocol.Messages {
			if protocol.Messages[i].Name == method+replySuffix {
				protocol.Messages[i].Promises = true
			}
		}
	}
}

// Call invokes OnCall on a node, and blocks until the reply arrives. After the timeout, it returns
// false; the handler may have run, or may still run. If the network duplicates the call, the
// handler runs twice. Program.Methods must list the method.
func (n *Node) Call(to int, method string, arguments []byte, timeout time.Duration) ([]byte, bool) {
	if n.routes[method+replySuffix] == nil {
		panic(fmt.Sprintf("Program.Methods does not list %q", method))
	}
	n.Pace(len(arguments))
	id, pending := n.newID(), &call{}
	n.calls[id] = pending
	n.Send(to, method, arguments, id)
	timer := n.scheduler.after(timeout, pending.done.broadcast)
	<-pending.done.next()
	n.scheduler.cancel(timer)
	delete(n.calls, id)
	return pending.reply, pending.replied
}

func (n *Node) receiveCall(message ordeal.Message) {
	handler := n.OnCall
	if handler == nil {
		return
	}
	go func() {
		reply := handler(message.From, message.Type, message.Data)
		n.Pace(len(reply))
		n.Send(message.From, message.Type+replySuffix, reply, message.Fields[0])
	}()
}

func (n *Node) receiveReply(message ordeal.Message) {
	if pending := n.calls[message.Fields[0]]; pending != nil {
		pending.reply, pending.replied = message.Data, true
		pending.done.broadcast()
	}
}
