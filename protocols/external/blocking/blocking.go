// Package blocking runs ordinary Go code as nodes of Ordeal, a deterministic simulator.
//
// A node may use goroutines, channels, select, sync, time, context, maps, random numbers and TCP.
// It gets calls and storage from its Node. It must not use files or other sockets, or share a
// variable with other nodes: one process hosts all nodes of many runs.
//
// Serve needs additions to Go's runtime, so build the program with this command:
//
//	go run ordeal.invalid/blocking/overlay build -o build/node .
//
// The manual page blocking-code.md has an example.
package blocking

import (
	"math"
	"time"

	"ordeal.invalid/ordeal"
)

// Program describes the nodes. Only Boot is required.
type Program struct {
	// Boot starts a node from its disk, in a goroutine. It sets the node's handlers, and need not
	// return.
	Boot func(*Node, ordeal.Boot)
	// Methods are the names for Node.Call. Each declares the message types NAME and NAMEReply.
	Methods []string
	// Promises are the Methods whose reply is a vote or acknowledges durable data. The checker
	// persist-before-send then applies to the reply; see ordeal.MessageType.
	Promises []string
	// Streams enables TCP: net.Listen, net.Dial, Node.Listen and Node.Dial. The network then never
	// reorders or duplicates the messages of a link.
	Streams bool
	// Explore has prefixes of function names, such as "example.com/raft.". At the lock and channel
	// operations of those functions, another goroutine may run first. The default is all code
	// outside the standard library, in any module.
	Explore []string
}

// defaultEventCost is the CPU time of a typical event, which wakes a few goroutines.
const defaultEventCost = 25 * time.Microsecond

// wakeTimer is the one timer of Ordeal that serves all of a node's Go timers.
const wakeTimer = "wake"

// never is later than any deadline.
const never = math.MaxInt64

// routes maps each message type that this package declares to its handler.
type routes map[string]func(*Node, ordeal.Message)

func (r routes) declare(protocol *ordeal.Protocol, name string,
	handle func(*Node, ordeal.Message), fields ...string) {
	message := ordeal.MessageType{Name: name}
	for _, field := range fields {
		message.Fields = append(message.Fields, ordeal.Field{Name: field})
	}
	protocol.Messages = append(protocol.Messages, message)
	r[name] = handle
}

func addFeature(protocol *ordeal.Protocol, feature string) {
	for _, declared := range protocol.Features {
		if declared == feature {
			return
		}
	}
	protocol.Features = append(protocol.Features, feature)
}

// Serve hosts nodes until the events end. It adds its own message types, timer, option and buggify
// point to those of the protocol.
func Serve(protocol ordeal.Protocol, program Program) {
	if program.Boot == nil {
		panic("blocking.Serve needs Program.Boot")
	}
	if protocol.EventCost == 0 {
		protocol.EventCost = defaultEventCost
	}
	addFeature(&protocol, "tasks")
	messages := routes{}
	declareCalls(&protocol, messages, program.Methods)
	declarePromises(&protocol, messages, program.Promises)
	if program.Streams {
		declareStreams(&protocol, messages)
	}
	prepareRuntime(&protocol, program.Explore)

	ordeal.Serve(protocol, func(env *ordeal.Env, disk ordeal.Boot) ordeal.Node {
		n := newNode(env, disk, messages, &protocol)
		n.step(func() { go program.Boot(n, disk) })
		return dispatcher{n}
	})
}
