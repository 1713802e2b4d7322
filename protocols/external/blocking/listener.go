package blocking

// This file opens streams: addresses, listeners and dialing.

import (
	"context"
	"fmt"
	"net"
	"syscall"
	"time"

	"ordeal.invalid/ordeal"
)

const (
	portMax          = 65535
	firstDynamicPort = 49152
)

// Addr is a port of a node. It implements net.Addr.
type Addr struct{ Node, Port int }

// Network returns "tcp".
func (Addr) Network() string { return "tcp" }

// String names the node as scenarios do: port 7000 of node 0 is "n1:7000".
func (a Addr) String() string { return fmt.Sprintf("n%d:%d", a.Node+1, a.Port) }

// ParseAddr is the inverse of Addr.String.
func ParseAddr(address string) (Addr, error) {
	var a Addr
	_, err := fmt.Sscanf(address, "n%d:%d", &a.Node, &a.Port)
	a.Node--
	if err != nil || a.Node < 0 || !isPort(a.Port) || a.String() != address {
		return Addr{}, &net.AddrError{Err: "expected the form n1:7000", Addr: address}
	}
	return a, nil
}

func isPort(port int) bool { return port > 0 && port <= portMax }

// dialerPort returns the port of the end that has opened a stream.
func dialerPort(id uint64) int { return firstDynamicPort + int(id%(portMax+1-firstDynamicPort)) }

func opError(operation string, address Addr, cause error) error {
	return &net.OpError{Op: operation, Net: address.Network(), Addr: address, Err: cause}
}

func (n *Node) requireStreams() {
	if n.routes[streamOpen] == nil {
		panic("Listen and Dial need Program.Streams")
	}
}

// listener implements net.Listener.
type listener struct {
	node     *Node
	address  Addr
	bindings [2]binding // They are equal, unless it listens on both interfaces.
	backlog  []*stream
	closed   bool
	changed  condition
}

// binding is a port on one of a node's two interfaces.
type binding struct {
	port     int
	loopback bool
}

// listenerFor returns the listener that a peer reaches at a port, or nil. A node reaches its own
// listeners at either of its addresses.
func (n *Node) listenerFor(peer, port int) *listener {
	if l := n.listeners[binding{port, false}]; l != nil || peer != n.ID {
		return l
	}
	return n.listeners[binding{port, true}]
}

// Listen accepts streams on a port from 1 to 65535.
func (n *Node) Listen(port int) (net.Listener, error) { return n.listen(port, net.IPv4zero) }

// listen takes one of the node's addresses, or an unspecified one for both.
func (n *Node) listen(port int, ip net.IP) (net.Listener, error) {
	n.requireStreams()
	address := Addr{n.ID, port}
	if !isPort(port) {
		return nil, opError("listen", address, syscall.EINVAL)
	}
	first, second := binding{port, ip.IsLoopback()}, binding{port, ip.IsLoopback() || ip.IsUnspecified()}
	if n.listeners[first] != nil || n.listeners[second] != nil {
		return nil, opError("listen", address, syscall.EADDRINUSE)
	}
	l := &listener{node: n, address: address, bindings: [2]binding{first, second}}
	n.listeners[first], n.listeners[second] = l, l
	return l, nil
}

func (l *listener) Addr() net.Addr { return l.address }

func (l *listener) Accept() (net.Conn, error) {
	for len(l.backlog) == 0 {
		if l.closed {
			return nil, opError("accept", l.address, net.ErrClosed)
		}
		<-l.changed.next()
	}
	s := l.backlog[0]
	l.backlog, s.inBacklog = l.backlog[1:], false
	return s, nil
}

func (l *listener) Close() error {
	if l.closed {
		return opError("close", l.address, net.ErrClosed)
	}
	for _, s := range l.backlog {
		s.reset(nil)
	}
	l.closed, l.backlog = true, nil
	for _, b := range l.bindings {
		delete(l.node.listeners, b)
	}
	l.changed.broadcast()
	return nil
}

func (n *Node) receiveOpen(message ordeal.Message) {
	key, port := keyOf(message), int(message.Fields[3])
	if s := n.streams[key]; s != nil {
		s.send(streamWindow, nil)
	} else if n.listenerFor(key.peer, port) == nil {
		n.reject(key)
	} else {
		n.newStream(key, port, dialerPort(key.id))
	}
}

// establish ends the three-way handshake, so a repeated StreamOpen never reaches Accept.
func (s *stream) establish() {
	s.established = true
	if s.key.side == dialerSide {
		s.ackAt = s.node.Now
		s.changed.broadcast()
	} else if l := s.node.listenerFor(s.key.peer, s.local.Port); l != nil {
		l.backlog, s.inBacklog = append(l.backlog, s), true
		l.changed.broadcast()
	} else {
		s.reset(nil)
	}
}

// Dial opens a stream to a port of a member. A timeout of 0 means none.
//
// The stream behaves like a TCP connection from net.Dial: a partition stalls it, and a read can be
// short. It also has the method CloseWrite. To set socket options, use net.Dial.
func (n *Node) Dial(to, port int, timeout time.Duration) (net.Conn, error) {
	if timeout == 0 {
		return n.dial(context.Background(), Addr{to, port})
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return n.dial(ctx, Addr{to, port})
}

// DialContext is Dial with the signature of net.Dialer's method. The network must be "tcp", and the
// address has the form "n1:7000".
func (n *Node) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	remote, err := ParseAddr(address)
	if err != nil {
		return nil, err
	}
	if network != remote.Network() {
		return nil, net.UnknownNetworkError(network)
	}
	return n.dial(ctx, remote)
}

func (n *Node) isMember(node int) bool {
	return node >= 0 && ordeal.Set(n.Members...)&ordeal.Set(node) != 0
}

func (n *Node) dial(ctx context.Context, remote Addr) (net.Conn, error) {
	n.requireStreams()
	n.Pace(0)
	switch {
	case !isPort(remote.Port):
		return nil, opError("dial", remote, syscall.EINVAL)
	case !n.isMember(remote.Node):
		return nil, opError("dial", remote, syscall.EHOSTUNREACH)
	}
	id, start := n.newID(), n.Now
	s := n.newStream(streamKey{remote.Node, id, dialerSide}, dialerPort(id), remote.Port)
	for !s.established {
		if s.broken {
			if n.Now == start { // Without latency, a loop of attempts would stop the clock.
				time.Sleep(time.Millisecond)
			}
			return nil, opError("dial", remote, s.pendingError)
		}
		select {
		case <-s.changed.next():
		case <-ctx.Done():
			s.reset(nil)
			return nil, opError("dial", remote, ctx.Err())
		}
	}
	return s, nil
}
