//go:build ordeal_overlay

package blocking

// This file serves the TCP sockets of package net with a node's streams. As with unmodified
// servers, node 0 has the host name "n1" and the address 10.0.0.1.

import (
	"context"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const firstAutomaticPort = 32768 // For a listener that asks for port 0.

func init() {
	net.SimResolve = resolve
	net.SimNewSocket = func() (net.SimSocket, int) {
		s := newSocket()
		return s, s.descriptor
	}
}

func hostname(node int) string { return "n" + strconv.Itoa(node+1) }
func ipOf(node int) net.IP     { return net.IPv4(10, 0, 0, byte(node+1)) }

func resolve(host string) net.IP {
	if host == "localhost" {
		return net.IPv4(127, 0, 0, 1)
	}
	if number, err := strconv.ParseUint(strings.TrimPrefix(host, "n"), 10, 8); err == nil && host == hostname(int(number)-1) {
		return ipOf(int(number) - 1)
	}
	return net.ParseIP(host)
}

// nodeAt returns the node that the current node reaches at an address, or -1.
func nodeAt(ip net.IP) int {
	if len(ip) == 0 || ip.IsUnspecified() || ip.IsLoopback() {
		return currentNode.ID
	}
	if node := int(ip[len(ip)-1]) - 1; ip.Equal(ipOf(node)) {
		return node
	}
	return -1
}

// causeOf removes an OpError, because package net adds its own.
func causeOf(err error) error {
	if wrapped, ok := err.(*net.OpError); ok {
		return wrapped.Err
	}
	return err
}

// socket implements net.SimSocket. Once it is open, it has either a stream or a listener.
type socket struct {
	node          *Node
	descriptor    int
	stream        *stream
	listener      *listener
	local, remote net.Addr
	options       []socketOption // They also apply to its future stream, or to those that it accepts.
	reading       sync.Mutex     // Read and RawRead exclude each other.
	deadline      time.Time      // For Accept.
}

// socketTable holds the open sockets of a boot. It never reuses a descriptor.
type socketTable struct {
	byDescriptor map[int]*socket
	created      int
}

func newSocket() *socket {
	table := &currentNode.scheduler.sockets
	if table.created++; table.created == 1 {
		table.byDescriptor = map[int]*socket{}
	}
	s := &socket{node: currentNode, descriptor: syscall.SimFirstSocket + table.created}
	table.byDescriptor[s.descriptor] = s
	if syscall.SimSockets <= uintptr(table.created) {
		syscall.SimSockets = uintptr(table.created) + 1
	}
	return s
}

// attach gives the socket its stream. Package net sets the default options afterwards.
func (s *socket) attach(conn net.Conn, options []socketOption) {
	s.stream, s.options = conn.(*stream), append([]socketOption(nil), options...)
	s.local = &net.TCPAddr{IP: ipOf(s.stream.local.Node), Port: s.stream.local.Port}
	s.remote = &net.TCPAddr{IP: ipOf(s.stream.remote.Node), Port: s.stream.remote.Port}
	s.stream.SetOption(syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, 0)
	for _, option := range options {
		s.stream.SetOption(option.level, option.name, option.value)
	}
}

func (s *socket) Connect(ctx context.Context, address *net.TCPAddr) error {
	if !s.node.isMember(nodeAt(address.IP)) {
		return syscall.ENETUNREACH
	}
	conn, err := s.node.dial(ctx, Addr{nodeAt(address.IP), address.Port})
	if err == nil {
		s.attach(conn, s.options)
	}
	return causeOf(err)
}

func (s *socket) Listen(address *net.TCPAddr) error {
	local := *address
	if nodeAt(local.IP) != s.node.ID {
		return syscall.EADDRNOTAVAIL
	}
	if len(local.IP) == 0 {
		local.IP = net.IPv4zero
	}
	for port := firstAutomaticPort; local.Port == 0; port++ {
		if s.node.listenerFor(s.node.ID, port) == nil {
			local.Port = port
		}
	}
	l, err := s.node.listen(local.Port, local.IP)
	if err == nil {
		s.listener, s.local = l.(*listener), &local
	}
	return causeOf(err)
}

func (s *socket) Accept() (net.SimSocket, int, error) {
	for l := s.listener; !l.closed; <-l.changed.next() {
		if !s.deadline.IsZero() && time.Until(s.deadline) <= 0 {
			return nil, 0, os.ErrDeadlineExceeded
		} else if len(l.backlog) > 0 {
			break
		}
	}
	conn, err := s.listener.Accept()
	if err != nil {
		return nil, 0, causeOf(err)
	}
	accepted := newSocket()
	accepted.attach(conn, s.options)
	return accepted, accepted.descriptor, nil
}

func (s *socket) Addresses() (local, remote net.Addr) { return s.local, s.remote }

func (s *socket) Read(data []byte) (int, error) {
	s.reading.Lock()
	defer s.reading.Unlock()
	count, err := s.stream.Read(data)
	return count, causeOf(err)
}

func (s *socket) Write(data []byte) (int, error) {
	count, err := s.stream.Write(data)
	return count, causeOf(err)
}

func (s *socket) Shutdown(how int) error {
	if how == syscall.SHUT_RD {
		s.stream.readClosed = true
		s.stream.changed.broadcast()
		return nil
	}
	return causeOf(s.stream.CloseWrite())
}

func (s *socket) Close() (err error) {
	delete(s.node.scheduler.sockets.byDescriptor, s.descriptor)
	if s.stream != nil {
		err = s.stream.Close()
	} else if s.listener != nil {
		err = s.listener.Close()
	}
	return causeOf(err)
}

func (s *socket) SetDeadline(t time.Time) error {
	if s.stream != nil {
		return causeOf(s.stream.SetDeadline(t))
	}
	s.deadline = t
	s.node.scheduler.after(time.Until(t), s.listener.changed.broadcast)
	return nil
}

func (s *socket) SetReadDeadline(t time.Time) error  { return causeOf(s.stream.SetReadDeadline(t)) }
func (s *socket) SetWriteDeadline(t time.Time) error { return causeOf(s.stream.SetWriteDeadline(t)) }
