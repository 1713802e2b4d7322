package blocking

// This file implements net.Conn and the options of a socket. tcp.go has the protocol.

import (
	"bytes"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

const (
	shortReadOdds     = 16 // One in this many reads returns only a part of the available bytes.
	shortReadNotesMax = 16 // In one event, because Ordeal limits the number of its effects.
)

// stream is one end of a connection. After Close, it remains until its bytes are acknowledged.
type stream struct {
	node          *Node
	key           streamKey
	local, remote Addr
	options       socketOptions
	changed       condition
	established   bool
	inBacklog     bool // It waits for Accept.
	closed        bool // By Close.
	broken        bool
	pendingError  error

	unread       bytes.Buffer
	received     uint64 // The offset after the last byte that has arrived.
	readLimit    uint64 // The offset up to which the peer may send.
	peerFinished bool
	readClosed   bool // By TCPConn.CloseRead.
	readDeadline time.Time

	unacked              bytes.Buffer // It starts at the offset acked.
	acked, sent, written uint64       // Offsets, in ascending order.
	writeLimit           uint64
	writing              bool // A call of Write has queued only a part of its data.
	finished             bool // By CloseWrite.
	writeDeadline        time.Time

	timer               timer
	ackAt, retransmitAt time.Duration // Or never.
	waitingSince        time.Duration // For an acknowledgement.
	roundTrip           time.Duration
	heardAt, probedAt   time.Duration
	activeAt            time.Duration // The last segment in either direction.
	timeouts            uint64        // Retransmissions since the last progress.
	probes              int           // Keep-alives since heardAt.
}

// await blocks until ready returns true. Other goroutines may move the deadline meanwhile.
func (s *stream) await(deadline *time.Time, ready func() bool) error {
	for start := s.node.Now; ; {
		switch {
		case s.closed:
			return net.ErrClosed
		case !deadline.IsZero() && time.Until(*deadline) <= 0:
			return os.ErrDeadlineExceeded
		case ready() || s.broken:
			return nil
		case deadline.IsZero():
			s.awaitChange(start)
		default:
			timer := s.node.scheduler.after(time.Until(*deadline), s.changed.broadcast)
			s.awaitChange(start)
			s.node.scheduler.cancel(timer)
		}
	}
}

// awaitChange continues a wait. For example, each Write wakes a blocked Read.
func (s *stream) awaitChange(start time.Duration) {
	s.node.scheduler.waitsSince(start)
	<-s.changed.next()
}

// takeError reports the cause of a broken stream only once, as Linux does.
func (s *stream) takeError(operation string, otherwise error) error {
	if cause := s.pendingError; cause != nil {
		s.pendingError = nil
		return opError(operation, s.remote, cause)
	}
	return otherwise
}

func (s *stream) Read(data []byte) (int, error) {
	readable := func() bool { return s.unread.Len() > 0 || s.peerFinished || s.readClosed || len(data) == 0 }
	if err := s.await(&s.readDeadline, readable); err != nil {
		return 0, opError("read", s.remote, err)
	}
	size := least(uint64(len(data)), uint64(s.unread.Len()))
	switch {
	case !readable():
		return 0, s.takeError("read", io.EOF)
	case size == 0 && len(data) > 0:
		return 0, io.EOF
	case size > 1 && s.node.scheduler.random()%shortReadOdds == 0:
		size = 1 + s.node.scheduler.random()%(size-1)
		if s.node.shortReads++; s.node.shortReads <= shortReadNotesMax {
			s.node.Notef("read returned %d of %d available bytes", size, s.unread.Len())
		}
	}
	copy(data, s.unread.Next(int(size)))
	if s.windowEnd()-s.readLimit >= bufferSize/2 && !s.peerFinished {
		s.ackAt = s.node.Now
		s.output()
	}
	return int(size), nil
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
	writable := func() bool { return s.finished || s.unacked.Len() < bufferSize }
	for rest := bytes.NewBuffer(data); rest.Len() > 0; {
		if err := s.await(&s.writeDeadline, writable); err != nil {
			return count, opError("write", s.remote, err)
		}
		if s.finished || s.broken {
			return count, s.takeError("write", opError("write", s.remote, syscall.EPIPE))
		}
		part := rest.Next(bufferSize - s.unacked.Len())
		s.noteWrite()
		s.unacked.Write(part)
		s.written += uint64(len(part))
		count += len(part)
		s.output()
	}
	return count, nil
}

// CloseWrite makes the peer read io.EOF after the bytes that have been written.
func (s *stream) CloseWrite() error {
	if s.closed {
		return opError("close", s.remote, net.ErrClosed)
	}
	if !s.finished {
		s.noteWrite()
		s.finished, s.written = true, s.written+1
	}
	s.output()
	s.changed.broadcast()
	return nil
}

// Close resets a stream that has unread bytes, as TCP does: the peer may be waiting for a window.
func (s *stream) Close() error {
	if s.unread.Len() > 0 || s.options.closeResets {
		s.reset(nil)
	}
	err := s.CloseWrite()
	s.closed = true
	s.output()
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

// ---- Options ----

type socketOptions struct {
	keepAlive, closeResets      bool
	idle, interval, userTimeout time.Duration
	count                       int
}

// defaultOptions are those of net.Dial and net.Listen.
var defaultOptions = socketOptions{
	keepAlive: true, idle: 15 * time.Second, interval: 15 * time.Second, count: 9,
}

// SetOption implements setsockopt for keep-alives, TCP_USER_TIMEOUT and SO_LINGER, whose value is
// as for net.TCPConn.SetLinger. Other options have no effect.
func (s *stream) SetOption(level, name, value int) error {
	const tcpUserTimeout = 18
	isSocket, isTCP := level == syscall.SOL_SOCKET, level == syscall.IPPROTO_TCP
	switch {
	case s.closed:
		return opError("set", s.remote, net.ErrClosed)
	case isSocket && name == syscall.SO_KEEPALIVE:
		s.options.keepAlive = value != 0
	case isSocket && name == syscall.SO_LINGER:
		s.options.closeResets = value == 0
	case isTCP && name == tcpUserTimeout:
		s.options.userTimeout = time.Duration(value) * time.Millisecond
	case !isTCP || name < syscall.TCP_KEEPIDLE || name > syscall.TCP_KEEPCNT:
	case value < 1 || value >= 1<<15:
		return opError("set", s.remote, syscall.EINVAL)
	case name == syscall.TCP_KEEPIDLE:
		s.options.idle = time.Duration(value) * time.Second
	case name == syscall.TCP_KEEPINTVL:
		s.options.interval = time.Duration(value) * time.Second
	default:
		s.options.count = value
	}
	s.output()
	return nil
}
