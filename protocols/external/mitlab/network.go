package mitlab

// This file performs the calls of labrpc. Unlike blocking.Node.Call, it shows the integers of the
// arguments and of the reply in traces.
//
// As in the lab, a call fails only after a loss or a crash, however long its handler runs. A node
// cannot see either, so a caller waits for as long as the server reports that the handler runs.

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"reflect"
	"time"

	"ordeal.invalid/blocking"
	"ordeal.invalid/ordeal"
)

const (
	maxFields = 16 // Of a message. The first one is the number of the call.

	runningCalls   = "labrpc-running" // Lists the receiver's calls whose handlers have not returned.
	runningAck     = "labrpc-running-ack"
	reportInterval = 200 * time.Millisecond // Below the timeout of any call.
	silenceMax     = time.Second            // After this time without a message, a link counts as cut.
	delayMax       = 2 * time.Second        // A slower message may count as lost.
)

// A handler is a method that labrpc can call.
type handler struct {
	reflect.Method
	arguments, reply message
}

// A message is the message type for a handler's arguments or reply.
type message struct {
	ordeal.MessageType
	structType reflect.Type
	shown      []int // The indexes of the struct's fields that traces show.
}

// handlers has each handler under the name of its calls, "Raft.RequestVote", and under that of its
// messages, "RequestVote". It is constant while nodes run.
var handlers = map[string]*handler{}

// declareHandlers adds the message types for the handlers of a receiver, which may be a nil pointer.
func declareHandlers(protocol *ordeal.Protocol, receiver any) {
	service := reflect.TypeOf(receiver)
	for i := 0; i < service.NumMethod(); i++ {
		method := service.Method(i)
		t, name := method.Type, method.Name
		if t.NumIn() != 3 || t.NumOut() != 0 || t.In(2).Kind() != reflect.Pointer {
			continue
		}
		if handlers[name] != nil {
			name = service.Elem().Name() + "-" + name
		}
		h := &handler{method, describe(name, t.In(1)), describe(name+"-reply", t.In(2))}
		handlers[h.arguments.Name], handlers[service.Elem().Name()+"."+method.Name] = h, h
		protocol.Messages = append(protocol.Messages, h.arguments.MessageType, h.reply.MessageType)
	}
}

func describe(name string, t reflect.Type) (m message) {
	m.Name, m.Fields = shorten(name), []ordeal.Field{{Name: "call"}}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	m.structType = t
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField() && len(m.Fields) < maxFields; i++ {
		if _, ok := integer(reflect.Zero(t.Field(i).Type)); ok && t.Field(i).IsExported() {
			m.Fields = append(m.Fields, ordeal.Field{Name: shorten(t.Field(i).Name)})
			m.shown = append(m.shown, i)
		}
	}
	return m
}

// shorten returns as much of a name's end as Ordeal accepts.
func shorten(name string) string {
	if excess := len(name) - 40; excess > 0 {
		return name[excess:]
	}
	return name
}

// integer returns the value of a number or a flag, or the length of a slice.
func integer(v reflect.Value) (value uint64, ok bool) {
	switch {
	case v.CanInt():
		return uint64(v.Int()), true
	case v.CanUint():
		return v.Uint(), true
	case v.Kind() == reflect.Slice:
		return uint64(v.Len()), true
	case v.Kind() == reflect.Bool && v.Bool():
		return 1, true
	}
	return 0, v.Kind() == reflect.Bool
}

// network is one boot's access to the other nodes.
type network struct {
	node       *blocking.Node
	receivers  map[reflect.Type]reflect.Value
	pending    map[uint64]pendingCall // This node's calls.
	running    map[uint64]int         // The caller of each call that this node is handling.
	nextReport *time.Timer            // It is set while running has any calls.
	heard      map[int]time.Duration  // The arrival of each node's last message.
	delay      time.Duration          // The longest delay of the recent messages.
	lastCall   uint64
	lastCaller int
}

type pendingCall struct {
	reply chan []byte
	lost  *time.Timer
}

func newNetwork(n *blocking.Node) *network {
	net := &network{node: n, lastCaller: n.ID, delay: delayMax, receivers: map[reflect.Type]reflect.Value{},
		pending: map[uint64]pendingCall{}, running: map[uint64]int{}, heard: map[int]time.Duration{}}
	net.lastCall = uint64(n.Rand.Intn(1e9)) * 1e4 // A reply to an earlier boot must not match.
	n.OnMessage = net.receive
	return net
}

// serve starts to accept calls of the receiver's handlers.
func (net *network) serve(receiver any) {
	net.receivers[reflect.TypeOf(receiver)] = reflect.ValueOf(receiver)
}

// call fails if the server's response or first report is overdue by the timeout.
func (net *network) call(to int, method string, arguments, reply any, timeout time.Duration) bool {
	h := handlers[method]
	if h == nil {
		panic(fmt.Sprintf("labrpc: unknown method %q", method))
	}
	net.lastCall++
	timeout += 2 * net.delay
	id, call := net.lastCall, pendingCall{make(chan []byte, 1), time.NewTimer(timeout)}
	net.pending[id] = call
	defer delete(net.pending, id)
	defer call.lost.Stop()
	net.send(to, &h.arguments, id, timeout, reflect.ValueOf(arguments))
	select {
	case data := <-call.reply:
		decode(data, reflect.ValueOf(reply))
		return true
	case <-call.lost.C:
		return false
	}
}

// send sends the current time, the timeout of a request, and the value.
func (net *network) send(to int, m *message, id uint64, timeout time.Duration, value reflect.Value) {
	header := binary.LittleEndian.AppendUint64(make([]byte, 0, 512), uint64(net.node.Wall))
	data := bytes.NewBuffer(binary.LittleEndian.AppendUint64(header, uint64(timeout)))
	if err := gob.NewEncoder(data).EncodeValue(value); err != nil {
		panic(fmt.Sprintf("labrpc: cannot encode %s: %v", m.Name, err))
	}
	fields := make([]uint64, len(m.Fields))
	fields[0] = id
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	for i, field := range m.shown {
		if value.Type() == m.structType { // gob lets a caller pass a similar type.
			fields[i+1], _ = integer(value.Field(field))
		}
	}
	net.node.Pace(data.Len())
	net.node.Send(to, m.Name, data.Bytes(), fields...)
}

func (net *network) receive(m ordeal.Message) {
	net.heard[m.From] = net.node.Now
	if m.Type == runningCalls {
		net.prolongCalls(m)
	} else if m.Type != runningAck {
		net.receiveValue(m)
	}
}

func (net *network) receiveValue(m ordeal.Message) {
	delay := net.node.Wall - time.Duration(binary.LittleEndian.Uint64(m.Data))
	id, timeout, data := m.Fields[0], time.Duration(binary.LittleEndian.Uint64(m.Data[8:])), m.Data[16:]
	if m.From != net.node.ID && delay <= delayMax {
		if net.delay -= net.delay / 8; net.delay < delay {
			net.delay = delay
		}
	}
	if h := handlers[m.Type]; h == nil {
		if call, found := net.pending[id]; found {
			delete(net.pending, id)
			call.reply <- data
		}
	} else if delay < timeout { // In the lab, a request never arrives after its Call has returned.
		net.handle(h, m.From, id, data)
	}
}

func (net *network) handle(h *handler, caller int, id uint64, data []byte) {
	receiver, started := net.receivers[h.Type.In(0)]
	if !started {
		return
	}
	arguments, reply := reflect.New(h.Type.In(1)), reflect.New(h.Type.In(2).Elem())
	decode(data, arguments)
	net.lastCaller, net.running[id] = caller, caller
	if len(net.running) == 1 {
		net.nextReport = time.AfterFunc(reportInterval, net.reportRunning)
	}
	h.Func.Call([]reflect.Value{receiver, arguments.Elem(), reply})
	if delete(net.running, id); len(net.running) == 0 {
		net.nextReport.Stop()
	}
	net.send(caller, &h.reply, id, 0, reply)
}

// reportRunning omits silent callers, so that a link that is cut in either direction ends its calls.
func (net *network) reportRunning() {
	lists := map[int][]byte{}
	for id, caller := range net.running {
		lists[caller] = binary.LittleEndian.AppendUint64(lists[caller], id)
	}
	for caller, list := range lists {
		if net.node.Now < net.heard[caller]+silenceMax+2*net.delay {
			net.node.Send(caller, runningCalls, list)
		}
		net.nextReport.Reset(reportInterval)
	}
}

func (net *network) prolongCalls(report ordeal.Message) {
	for list := report.Data; len(list) > 0; list = list[8:] {
		if call, found := net.pending[binary.LittleEndian.Uint64(list)]; found {
			call.lost.Reset(silenceMax + net.delay)
		}
	}
	net.node.Send(report.From, runningAck, nil)
}
