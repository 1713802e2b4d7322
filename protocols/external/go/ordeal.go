// Package ordeal runs Go code as nodes of Ordeal, a deterministic simulator.
//
// Implement Node, describe it with a Protocol, and call Serve. The manual page
// reference/wire-protocol.md specifies the events and effects. The package needs Go 1.19 and only
// the standard library.
//
// One process hosts every node of many runs, so keep all state in the Node. Do not use goroutines,
// the real clock, the global random generator or the iteration order of a map.
package ordeal

import (
	"fmt"
	"math/rand"
	"path"
	"runtime"
	"runtime/debug"
)

const version = 1

const usage = "This program is an Ordeal node. Run it with `ordeal fuzz --exec COMMAND`, or " +
	"replay\na recorded run with `COMMAND 3<node-events.jsonl 4>/dev/null`."

// Node handles the events of one node, from its boot to its crash.
type Node interface {
	OnRequest(Request)
	OnMessage(Message)
	OnTimer(name string, key uint64)
}

// VotersHandler is a Node that handles membership changes. The feature "voters" needs it.
type VotersHandler interface{ OnVoters(voters []int) }

// TransferHandler is a Node that handles leadership transfers. The feature "transfer" needs it.
type TransferHandler interface{ OnTransfer(to int) }

// DisconnectHandler is a Node that handles broken connections. The feature "disconnected" needs it.
type DisconnectHandler interface{ OnDisconnected(peer int) }

// AppliedHandler is a Node that handles its base group's log. The feature "applied" needs it.
type AppliedHandler interface {
	OnApplied(group int, index uint64, command []byte)
}

// ReplyHandler is a Node that sends requests to other groups. The feature "replied" needs it.
type ReplyHandler interface{ OnReplied(Reply) }

// GroupChangeHandler is a Node whose group can join or leave a sharded store. The feature
// "changes_groups" needs it.
type GroupChangeHandler interface{ OnGroupChange(joins bool) }

// KillHandler is a Node that closes its connections after a crash. Protocol.KernelMessages needs it.
type KillHandler interface {
	// OnKilled may only send. If the crash has interrupted a handler, sent is the number of kernel
	// messages that have left for other nodes since the boot. Otherwise it is negative.
	OnKilled(sent int64)
}

// InspectHandler is a Node that describes its goroutines after a run. The feature "tasks" needs it.
type InspectHandler interface{ OnInspect() string }

// Failure is the value with which a handler panics on behalf of another goroutine. The handler has
// already printed that goroutine's stack.
type Failure struct {
	Value any           // The value of the original panic.
	Site  runtime.Frame // The place that reports name.
}

// Serve hosts nodes until the events end. It calls boot to create a node from its disk.
//
// A panic in a handler is reported to Ordeal. During a replay it then continues, so that a debugger
// stops at it.
func Serve(protocol Protocol, boot func(*Env, Boot) Node) {
	// Handlers run one at a time and the heap is small, so these settings save CPU time.
	runtime.GOMAXPROCS(1)
	if workerExchange != nil {
		runtime.GOMAXPROCS(2) // Without an idle processor, the runtime keeps polling cgo calls.
	}
	debug.SetGCPercent(400)

	s := server{channel: openChannel(), boot: boot, nodes: map[int]hosted{}}
	s.channel.declared = declarationsOf(protocol)
	s.monitors = monitors{protocol.Invariants, map[monitorKey]*Monitor{}}
	var e event
	for s.channel.read(&e) {
		switch e.Event {
		case "hello":
			s.channel.write(hello(protocol, e.Frames > 0))
		case "frames":
			s.channel.startFrames()
		default:
			s.handle(&e)
		}
	}
}

func hello(protocol Protocol, framesOffered bool) []byte {
	reply := struct {
		Version int    `json:"version"`
		SDK     string `json:"sdk"`
		Frames  int    `json:"frames,omitempty"`
		Protocol
	}{Version: version, SDK: "go", Protocol: protocol}
	if framesOffered {
		reply.Frames = 1
	}
	return marshal(reply)
}

type server struct {
	channel *channel
	boot    func(*Env, Boot) Node
	nodes   map[int]hosted

	monitors monitors
}

type hosted struct {
	env  *Env
	node Node
}

// exited is the panic value with which Env.Exit leaves a handler.
type exited struct{}

func (s *server) handle(e *event) {
	defer func() {
		failure := recover()
		original, forwarded := failure.(Failure)
		if forwarded {
			failure = original.Value
		}
		if _, onPurpose := failure.(exited); failure != nil && !onPurpose {
			site, message := original.Site, panicMessage(failure)
			if !forwarded {
				// Ordeal may end the process as soon as it has the reply, so print the stack first.
				debug.PrintStack()
				site = panicSite()
			}
			var reply effects
			function := path.Base(site.Function)
			text := fmt.Sprintf("%s (%s:%d): %s", function, path.Base(site.File), site.Line, message)
			reply.begin("panic").text("text", text).text("name", message).text("function", function)
			s.channel.effects = reply
			s.channel.flushAsJSON() // The finding ID depends on how JSON spells invalid UTF-8.
			if s.channel.framed {
				return // Ordeal ends a process. A library serves the next run.
			}
			panic(failure)
		}
		s.channel.flush()
	}()
	if e.Event == "monitor" || e.Event == "check" {
		s.monitors.dispatch(e, s.channel)
	} else if e.Event == "boot" {
		env := newEnv(s.channel, e)
		s.nodes[e.Node] = hosted{env, s.boot(env, e.boot())}
	} else {
		s.nodes[e.Node].dispatch(e)
	}
}

func newEnv(c *channel, e *event) *Env {
	env := &Env{
		ID: e.Node, Members: e.Members, Voters: e.Voters, Rand: rand.New(rand.NewSource(e.Seed)),
		Now: e.Now, Wall: e.Wall,
		channel: c, options: e.Options, bugs: e.Bugs, enabledPoints: e.Buggify,
	}
	for _, member := range e.Members {
		if member != e.Node {
			env.Peers = append(env.Peers, member)
		}
	}
	return env
}

func (h hosted) dispatch(e *event) {
	h.env.Now, h.env.Wall, h.env.enabledPoints = e.Now, e.Wall, e.Buggify
	switch e.Event {
	case "message":
		h.node.OnMessage(Message{e.From, e.Type, integers(e.Fields), e.Data})
	case "timer":
		h.node.OnTimer(e.Name, uint64(e.Key))
	case "request":
		h.node.OnRequest(e.request())
	case "durable":
		then := h.env.syncs[0]
		h.env.syncs = h.env.syncs[1:]
		if then != nil {
			then()
		}
	case "voters":
		h.node.(VotersHandler).OnVoters(e.Voters)
	case "transfer":
		h.node.(TransferHandler).OnTransfer(e.To)
	case "disconnected":
		h.node.(DisconnectHandler).OnDisconnected(e.From)
	case "applied":
		h.node.(AppliedHandler).OnApplied(e.Group, e.Index, e.Data)
	case "replied":
		h.node.(ReplyHandler).OnReplied(Reply{e.From, uint64(e.ID), e.Type, e.To, e.Data})
	case "join", "leave":
		h.node.(GroupChangeHandler).OnGroupChange(e.Event == "join")
	case "killed":
		sent := int64(-1)
		if e.Sent != nil {
			sent = *e.Sent
		}
		h.node.(KillHandler).OnKilled(sent)
	case "inspect":
		h.env.do("inspect").text("text", h.node.(InspectHandler).OnInspect())
	}
}
