package mitlab

// This file performs the calls of labrpc. Unlike blocking.Node.Call, it shows the integers of the
// arguments and of the reply in traces.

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

const maxFields = 16 // Of a message. The first one is the number of the call.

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
	pending    map[uint64]chan []byte
	lastCall   uint64
	lastCaller int
}

func newNetwork(n *blocking.Node) *network {
	net := &network{node: n, lastCaller: n.ID,
		receivers: map[reflect.Type]reflect.Value{}, pending: map[uint64]chan []byte{}}
	net.lastCall = uint64(n.Rand.Intn(1e9)) * 1e4 // A reply to an earlier boot must not match.
	n.OnMessage = net.receive
	return net
}

// serve starts to accept calls of the receiver's handlers.
func (net *network) serve(receiver any) {
	net.receivers[reflect.TypeOf(receiver)] = reflect.ValueOf(receiver)
}

func (net *network) call(to int, method string, arguments, reply any, timeout time.Duration) bool {
	h := handlers[method]
	if h == nil {
		panic(fmt.Sprintf("labrpc: unknown method %q", method))
	}
	net.lastCall++
	id, result := net.lastCall, make(chan []byte, 1)
	net.pending[id] = result
	defer delete(net.pending, id)
	net.send(to, &h.arguments, id, net.node.Wall+timeout, reflect.ValueOf(arguments))
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case data := <-result:
		decode(data, reflect.ValueOf(reply))
		return true
	case <-timer.C:
		return false
	}
}

// send sends the deadline of the call, followed by the value.
func (net *network) send(to int, m *message, id uint64, deadline time.Duration, value reflect.Value) {
	data := bytes.NewBuffer(binary.LittleEndian.AppendUint64(make([]byte, 0, 512), uint64(deadline)))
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
	id, deadline, data := m.Fields[0], time.Duration(binary.LittleEndian.Uint64(m.Data)), m.Data[8:]
	if net.node.Wall >= deadline {
		return // In the lab, a request never arrives after its Call has returned.
	}
	if h := handlers[m.Type]; h == nil {
		if result := net.pending[id]; result != nil {
			delete(net.pending, id)
			result <- data
		}
	} else if receiver, started := net.receivers[h.Type.In(0)]; started {
		arguments, reply := reflect.New(h.Type.In(1)), reflect.New(h.Type.In(2).Elem())
		decode(data, arguments)
		net.lastCaller = m.From
		h.Func.Call([]reflect.Value{receiver, arguments.Elem(), reply})
		net.send(m.From, &h.reply, id, deadline, reply)
	}
}
