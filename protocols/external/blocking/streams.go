package blocking

// This file implements net.Conn. Ordeal's connections order and retransmit the messages of a link,
// and report when they break. Streams add multiplexing, flow control and deadlines.
//
// A full buffer or a targeted drop loses a message without a report. So each end numbers its
// messages, and a gap breaks the stream. A keep-alive reveals the loss of the last message.

import (
	"bytes"
	"io"
	"net"
	"os"
	"sort"
	"syscall"
	"time"

	"ordeal.invalid/ordeal"
)

const (
	streamOpen      = "StreamOpen"
	streamWindow    = "StreamWindow" // The first one accepts the stream.
	streamData      = "StreamData"
	streamClose     = "StreamClose" // The sender writes nothing more.
	streamReset     = "StreamReset"
	streamKeepAlive = "StreamKeepAlive"

	windowSize = 256 << 10 // Write blocks while the peer has this many unread bytes.
	dialerSide = 0         // The listener's side is 1.
)

// streamKey identifies one end of a stream. A node that dials itself has both sides.
type streamKey struct {
	peer     int
	id, side uint64
}

func keyOf(message ordeal.Message) streamKey {
	return streamKey{message.From, message.Fields[0], message.Fields[1] ^ 1}
}

type stream struct {
	node          *Node
	key           streamKey
	local, remote Addr
	changed       condition
	closed        bool // By Close.
	broken        bool

	nextSent, nextReceived uint64 // Sequence numbers.
	active                 bool   // It has sent a message since the last round of keep-alives.

	unread       bytes.Buffer
	received     uint64 // The offset after the last byte that has arrived.
	readLimit    uint64 // The offset up to which the peer may write.
	peerFinished bool
	readDeadline time.Time

	written       uint64
	writeLimit    uint64
	writing       bool // A call of Write has sent only a part of its data.
	finished      bool // By CloseWrite.
	writeDeadline time.Time
}

func declareStreams(protocol *ordeal.Protocol, messages routes) {
	survives := map[string]any{}
	for fault, value := range protocol.Survives {
		survives[fault] = value
	}
	survives["reordering"] = false // This selects Ordeal's connections.
	protocol.Survives = survives
	addFeature(protocol, "disconnected")
	declare := func(name string, handle func(*Node, ordeal.Message), more ...string) {
		fields := append([]string{"stream", "side", "sequence"}, more...)
		messages.declare(protocol, name, handle, fields...)
	}
	declare(streamOpen, (*Node).receiveOpen, "port")
	declare(streamWindow, (*Node).receiveOnStream, "limit")
	for _, name := range []string{streamData, streamClose, streamReset, streamKeepAlive} {
		declare(name, (*Node).receiveOnStream)
	}
}

func (n *Node) newStream(key streamKey, port, peerPort int) *stream {
	s := &stream{node: n, key: key, local: Addr{n.ID, port}, remote: Addr{key.peer, peerPort}}
	n.streams[key] = s
	n.scheduleKeepAlives()
	return s
}

// sortedStreams makes the order of messages independent of Go's implementation of maps.
func (n *Node) sortedStreams() (list []*stream) {
	for _, s := range n.streams {
		list = append(list, s)
	}
	rank := func(i int) uint64 { return 2*list[i].key.id + list[i].key.side }
	sort.Slice(list, func(i, j int) bool { return rank(i) < rank(j) })
	return list
}

// ---- Messages ----

func (s *stream) send(messageType string, data []byte, more ...uint64) {
	fields := append([]uint64{s.key.id, s.key.side, s.nextSent}, more...)
	s.node.Send(s.key.peer, messageType, data, fields...)
	s.nextSent++
	s.active = true
}

func (n *Node) receiveOnStream(message ordeal.Message) {
	key, sequence := keyOf(message), message.Fields[2]
	switch s := n.streams[key]; {
	case s == nil:
		if message.Type != streamReset && message.Type != streamClose {
			n.Send(key.peer, streamReset, nil, key.id, key.side, 0)
		}
	case message.Type == streamReset:
		s.markBroken()
	case sequence > s.nextReceived:
		s.reset()
	case sequence == s.nextReceived:
		s.deliver(message)
	}
}

func (s *stream) deliver(message ordeal.Message) {
	s.nextReceived++
	switch message.Type {
	case streamOpen:
		s.writeLimit = windowSize
		s.grantWindow()
	case streamWindow:
		s.writeLimit = message.Fields[3]
	case streamData:
		s.unread.Write(message.Data)
		s.received += uint64(len(message.Data))
	case streamClose:
		s.peerFinished = true
	}
	s.changed.broadcast()
}

func (n *Node) scheduleKeepAlives() {
	if n.keepAliveDue || len(n.streams) == 0 {
		return
	}
	n.keepAliveDue = true
	n.scheduler.after(n.keepAliveInterval, func() {
		for _, s := range n.sortedStreams() {
			if !s.active {
				s.send(streamKeepAlive, nil)
			}
			s.active = false
		}
		n.keepAliveDue = false
		n.scheduleKeepAlives()
	})
}

// grantWindow lets the peer write more, after the reader has consumed half of the window.
func (s *stream) grantWindow() {
	limit := s.received - uint64(s.unread.Len()) + windowSize
	if limit-s.readLimit >= windowSize/2 && !s.broken && !s.peerFinished {
		s.readLimit = limit
		s.send(streamWindow, nil, limit)
	}
}

func (s *stream) markBroken() {
	s.broken = true
	delete(s.node.streams, s.key)
	s.changed.broadcast()
}

func (s *stream) reset() {
	if !s.broken {
		s.send(streamReset, nil)
		s.markBroken()
	}
}

// resetStreams breaks every stream to a peer, because messages may have been lost.
func (n *Node) resetStreams(peer int) {
	for _, s := range n.sortedStreams() {
		if s.key.peer == peer {
			s.reset()
		}
	}
}

// ---- net.Conn ----

// await blocks until ready returns true. Other goroutines may move the deadline meanwhile.
func (s *stream) await(deadline *time.Time, ready func() bool) error {
	for {
		switch {
		case s.closed:
			return net.ErrClosed
		case !deadline.IsZero() && time.Until(*deadline) <= 0:
			return os.ErrDeadlineExceeded
		case ready():
			return nil
		case s.broken:
			return syscall.ECONNRESET
		case deadline.IsZero():
			<-s.changed.next()
		default:
			timer := s.node.scheduler.after(time.Until(*deadline), s.changed.broadcast)
			<-s.changed.next()
			s.node.scheduler.cancel(timer)
		}
	}
}

func (s *stream) Read(data []byte) (int, error) {
	readable := func() bool { return s.unread.Len() > 0 || s.peerFinished || len(data) == 0 }
	if err := s.await(&s.readDeadline, readable); err != nil {
		return 0, opError("read", s.remote, err)
	}
	if s.unread.Len() == 0 && len(data) > 0 {
		return 0, io.EOF
	}
	count := copy(data, s.unread.Next(len(data)))
	s.grantWindow()
	return count, nil
}

func (s *stream) Write(data []byte) (count int, err error) {
	if err := s.await(&s.writeDeadline, func() bool { return !s.writing }); err != nil {
		return 0, opError("write", s.remote, err)
	}
	s.writing = true
	defer func() {
		s.writing = false
		s.changed.broadcast()
	}()
	s.node.Pace(len(data))
	writable := func() bool { return s.finished || !s.broken && s.written < s.writeLimit }
	for rest := bytes.NewBuffer(data); rest.Len() > 0; {
		if err := s.await(&s.writeDeadline, writable); err != nil {
			return count, opError("write", s.remote, err)
		}
		if s.finished {
			return count, opError("write", s.remote, syscall.EPIPE)
		}
		part := rest.Next(int(s.writeLimit - s.written))
		s.send(streamData, part)
		s.written += uint64(len(part))
		count += len(part)
	}
	return count, nil
}

// CloseWrite makes the peer read io.EOF after the bytes that have been written.
func (s *stream) CloseWrite() error {
	if s.closed {
		return opError("close", s.remote, net.ErrClosed)
	}
	if !s.finished && !s.broken {
		s.send(streamClose, nil)
	}
	s.finished = true
	s.changed.broadcast()
	return nil
}

// Close resets a stream that has unread bytes, as TCP does: the peer may be waiting for a window.
func (s *stream) Close() error {
	if s.unread.Len() > 0 {
		s.reset()
	}
	err := s.CloseWrite()
	s.closed = true
	s.markBroken()
	return err
}

func (s *stream) LocalAddr() net.Addr  { return s.local }
func (s *stream) RemoteAddr() net.Addr { return s.remote }

func (s *stream) SetDeadline(t time.Time) error      { return s.setDeadlines(t, t) }
func (s *stream) SetReadDeadline(t time.Time) error  { return s.setDeadlines(t, s.writeDeadline) }
func (s *stream) SetWriteDeadline(t time.Time) error { return s.setDeadlines(s.readDeadline, t) }

func (s *stream) setDeadlines(read, write time.Time) error {
	if s.closed {
		return opError("set", s.remote, net.ErrClosed)
	}
	s.readDeadline, s.writeDeadline = read, write
	s.changed.broadcast()
	return nil
}
