package blocking

// This file turns Ordeal's events into goroutines. A goroutine is never interrupted inside this
// package unless it blocks, so the package needs no locks.

import (
	"time"

	"ordeal.invalid/ordeal"
)

// Node is one node from its boot to its crash. Any of its goroutines may call its methods, and
// those of Env. A crash ends the goroutines, without their deferred calls.
//
// Each event calls its handler in a new goroutine. While the handler is nil, a client is told to
// retry later, and any other event is dropped.
//
// Ordered events instead wait for their handler to be set, and for its previous call to return.
// These are the entries for OnApplied, and one peer's messages for OnMessage if the network does
// not reorder. OnDisconnected also waits for that peer's earlier messages.
type Node struct {
	*ordeal.Env

	// OnRequest handles a client's operation. Any goroutine may respond, such as with Apply.
	OnRequest func(ordeal.Request)
	// OnCall returns the reply to another node's Call.
	OnCall func(from int, method string, arguments []byte) []byte
	// OnMessage and OnTimer handle the messages and timers that the Protocol itself declares.
	OnMessage func(ordeal.Message)
	OnTimer   func(name string, key uint64)
	// OnIdle runs after each event, when all other goroutines have blocked. Use it to poll a
	// library's state for Status and Observe. It is skipped while its last call is blocked.
	OnIdle func()

	// These need the same features as ordeal.VotersHandler and the other optional interfaces.
	OnVoters       func(voters []int)
	OnTransfer     func(to int)
	OnDisconnected func(peer int)
	OnApplied      func(group int, index uint64, command []byte)
	OnReplied      func(ordeal.Reply)
	OnGroupChange  func(joins bool)

	scheduler *scheduler
	routes    routes
	inOnIdle  bool
	sentBytes int    // In the current event.
	lastID    uint64 // Of a call or a stream.
	calls     map[uint64]*call
	streams   map[streamKey]*stream
	listeners map[binding]*listener
	tcp       tcpTimes
	files     files

	killed        bool  // Only its streams are left: see kill.go.
	segmentsSent  int64 // To other nodes.
	pendingWrites []pendingWrite

	shortReads  int // In the current event.
	atomicDepth int // The number of unfinished calls of Atomic.

	orderedLinks bool                  // The protocol does not survive reordering.
	lastOrdered  map[int]chan struct{} // By source. It is closed after the handler has returned.
	eventHandled condition
}

func newNode(env *ordeal.Env, disk ordeal.Boot, messages routes, protocol *ordeal.Protocol) *Node {
	n := &Node{
		Env: env, scheduler: newScheduler(env, disk.Reason != "first"), routes: messages, files: openFiles(disk),
		calls:     map[uint64]*call{},
		streams:   map[streamKey]*stream{},
		listeners: map[binding]*listener{},
		tcp:       newTCPTimes(env, protocol),

		orderedLinks: protocol.Survives["reordering"] == false,
		lastOrdered:  map[int]chan struct{}{},
	}
	n.lastID = n.scheduler.random() >> 24 // A message for an earlier boot must not match.
	return n
}

func (n *Node) newID() uint64 {
	n.lastID++
	return n.lastID
}

// Apply calls Env.Apply.
func (n *Node) Apply(index uint64, command []byte, respondTo uint64) {
	n.scheduler.usual.hasApplied = true
	n.Env.Apply(index, command, respondTo)
}

var currentNode *Node

// Current returns the node of the calling goroutine, or nil outside all nodes.
func Current() *Node { return currentNode }

// step handles one event. It calls start, which must not block, and runs the node's goroutines
// until all have blocked.
func (n *Node) step(start func()) {
	currentNode, n.sentBytes, n.shortReads, n.pendingWrites = n, 0, 0, n.pendingWrites[:0]
	defer func() { currentNode = nil }()
	n.scheduler.run(start)
	if n.eventHandled.changed != nil {
		n.scheduler.run(n.eventHandled.broadcast)
	}
	if n.atomicDepth > 0 {
		panic("a goroutine has blocked inside Atomic")
	}
	if n.OnIdle != nil && !n.inOnIdle {
		n.inOnIdle = true
		n.scheduler.run(func() { go n.idle() })
	}
	n.scheduler.finish()
}

func (n *Node) idle() {
	n.scheduler.uninterrupted(n.OnIdle)
	n.inOnIdle = false
}

// appliedSource is the source of the entries for OnApplied. The other sources are peers.
const appliedSource = -1

// inOrder calls handle in a new goroutine, after the previous call for this source has returned.
func (n *Node) inOrder(source int, handle func()) {
	previous, done := n.lastOrdered[source], make(chan struct{})
	n.lastOrdered[source] = done
	go func() {
		defer close(done)
		if previous != nil {
			<-previous
		}
		handle()
	}()
}

// Pace blocks until the node may send a message of this size. One event can wake thousands of
// senders, but Ordeal limits the effects of an event. Calls and streams use it, but Send does not.
func (n *Node) Pace(size int) {
	const bytesPerEvent, messageOverhead = 1 << 20, 1000
	for n.sentBytes > bytesPerEvent {
		time.Sleep(time.Millisecond)
	}
	n.sentBytes += messageOverhead + size
}

// condition is a condition variable. Its zero value is ready for use.
type condition struct{ changed chan struct{} }

// next returns a channel that the next broadcast closes.
func (c *condition) next() <-chan struct{} {
	if c.changed == nil {
		c.changed = make(chan struct{})
	}
	return c.changed
}

func (c *condition) broadcast() {
	if c.changed != nil {
		close(c.changed)
		c.changed = nil
	}
}

// dispatcher implements ordeal.Node and all of its optional interfaces.
type dispatcher struct{ n *Node }

// spawn passes an event to a handler that may be nil.
func spawn[Event any](n *Node, handler func(Event), event Event) {
	if handler != nil {
		n.step(func() { go handler(event) })
	}
}

// enqueue passes an ordered event to its handler, after that has been set.
func (d dispatcher) enqueue(source int, hasHandler func() bool, handle func()) {
	d.n.step(func() {
		d.n.inOrder(source, func() {
			for !hasHandler() {
				<-d.n.eventHandled.next()
			}
			handle()
		})
	})
}

func (d dispatcher) OnVoters(voters []int)        { spawn(d.n, d.n.OnVoters, voters) }
func (d dispatcher) OnTransfer(to int)            { spawn(d.n, d.n.OnTransfer, to) }
func (d dispatcher) OnReplied(reply ordeal.Reply) { spawn(d.n, d.n.OnReplied, reply) }
func (d dispatcher) OnGroupChange(joins bool)     { spawn(d.n, d.n.OnGroupChange, joins) }
func (d dispatcher) OnInspect() string            { return d.n.scheduler.goroutines() }

func (d dispatcher) OnRequest(request ordeal.Request) {
	if d.n.OnRequest == nil {
		d.n.Redirect(request.ID, d.n.ID)
	}
	spawn(d.n, d.n.OnRequest, request)
}

func (d dispatcher) OnMessage(message ordeal.Message) {
	if d.n.killed {
		d.n.receiveWhenKilled(message)
	} else if handle := d.n.routes[message.Type]; handle != nil {
		d.n.step(func() { handle(d.n, message) })
	} else if d.n.orderedLinks {
		d.enqueue(message.From, func() bool { return d.n.OnMessage != nil },
			func() { d.n.OnMessage(message) })
	} else {
		spawn(d.n, d.n.OnMessage, message)
	}
}

func (d dispatcher) OnTimer(name string, key uint64) {
	if name == wakeTimer {
		d.n.scheduler.timerExpired()
		d.n.step(func() {})
	} else if d.n.OnTimer != nil {
		d.n.step(func() { go d.n.OnTimer(name, key) })
	}
}

func (d dispatcher) OnApplied(group int, index uint64, command []byte) {
	d.enqueue(appliedSource, func() bool { return d.n.OnApplied != nil },
		func() { d.n.OnApplied(group, index, command) })
}

func (d dispatcher) OnDisconnected(peer int) {
	d.n.step(func() {
		d.n.inOrder(peer, func() {
			if d.n.OnDisconnected != nil {
				d.n.OnDisconnected(peer)
			}
		})
	})
}
