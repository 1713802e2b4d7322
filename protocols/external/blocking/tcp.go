package blocking

// This file implements the protocol of a stream: a small TCP with the timeouts of Linux. The manual
// page server-linux.md has its contract, which ordeal_asyncio implements in the same way.
//
// The links never reorder, so a gap means a loss, and the receiver drops the segments after it.
// Ordeal's connections repair the losses of single messages.

import (
	"syscall"
	"time"

	"ordeal.invalid/ordeal"
)

const (
	streamOpen      = "StreamOpen"
	streamWindow    = "StreamWindow" // An acknowledgement. The first one accepts the stream.
	streamData      = "StreamData"
	streamClose     = "StreamClose" // The end of the data. It takes one offset.
	streamReset     = "StreamReset"
	streamKeepAlive = "StreamKeepAlive" // It requests an acknowledgement.

	bufferSize  = 208 << 10 // For sending, and for receiving.
	segmentSize = 64 << 10
	dialerSide  = 0 // The listener's side is 1.

	connectTimeout      = 127 * time.Second
	transmissionTimeout = 924 * time.Second
	restartCheckIdleMax = time.Minute // See restartCheckAt.
)

// tcpTimes has the delays that must be short in relation to the protocol's longest timeout.
// Otherwise a stall would look like a liveness bug.
type tcpTimes struct{ ackDelay, retransmitMin, retransmitMax, restartCheck time.Duration }

func newTCPTimes(env *ordeal.Env, protocol *ordeal.Protocol) tcpTimes {
	timeout := protocol.Timeout
	for _, option := range protocol.Options {
		var bounds [2]time.Duration
		if option.Type == "range" {
			env.Option(option.Name, &bounds)
		} else if option.Type == "duration" {
			env.Option(option.Name, &bounds[1])
		}
		timeout += time.Duration(option.TimeoutFactor) * bounds[1]
	}
	if timeout < time.Millisecond {
		timeout = time.Millisecond
	}
	first := least(200*time.Millisecond, timeout/2)
	return tcpTimes{least(40*time.Millisecond, first/2), first, least(time.Second, timeout), timeout}
}

func least[T time.Duration | uint64](result T, others ...T) T {
	for _, other := range others {
		if other < result {
			result = other
		}
	}
	return result
}

// streamKey identifies one end of a stream. A node that dials itself has both sides.
type streamKey struct {
	peer     int
	id, side uint64
}

func keyOf(message ordeal.Message) streamKey {
	return streamKey{message.From, message.Fields[0], message.Fields[1] ^ 1}
}

func declareStreams(protocol *ordeal.Protocol, messages routes) {
	survives := map[string]any{}
	for fault, value := range protocol.Survives {
		survives[fault] = value
	}
	survives["reordering"] = false // This selects Ordeal's connections.
	protocol.Survives = survives
	addFeature(protocol, "disconnected")
	messages.declare(protocol, streamOpen, (*Node).receiveOpen, "stream", "side", "sequence", "port")
	protocol.KernelMessages = []string{streamOpen}
	for _, name := range []string{streamWindow, streamData, streamClose, streamReset, streamKeepAlive} {
		messages.declare(protocol, name, (*Node).receiveOnStream,
			"stream", "side", "sequence", "limit", "ack")
		protocol.KernelMessages = append(protocol.KernelMessages, name)
	}
}

// newStream starts a handshake.
func (n *Node) newStream(key streamKey, port, peerPort int) *stream {
	s := &stream{
		node: n, key: key, local: Addr{n.ID, port}, remote: Addr{key.peer, peerPort},
		options: defaultOptions, roundTrip: n.tcp.retransmitMax, retransmitAt: never, ackAt: never,
	}
	s.timer.Fire = s.onTimer
	n.streams[key] = s
	s.sendHandshake()
	s.output()
	return s
}

// end stops the protocol. The next Read or Write that fails returns the cause.
func (s *stream) end(cause error) {
	s.broken, s.pendingError = true, cause
	s.node.scheduler.cancel(&s.timer)
	delete(s.node.streams, s.key)
	s.changed.broadcast()
}

func (s *stream) reset(cause error) {
	if !s.broken {
		s.send(streamReset, nil)
		s.end(cause)
	}
}

// ---- Sending ----

func (n *Node) sendSegment(to int, messageType string, data []byte, fields ...uint64) {
	if to != n.ID {
		n.segmentsSent++
	}
	n.Send(to, messageType, data, fields...)
}

func (s *stream) send(messageType string, data []byte) {
	s.ackAt, s.readLimit, s.activeAt = never, s.windowEnd(), s.node.Now
	s.node.sendSegment(s.key.peer, messageType, data, s.key.id, s.key.side, s.sent, s.readLimit, s.received)
}

func (s *stream) windowEnd() uint64 { return s.received - uint64(s.unread.Len()) + bufferSize }

func (s *stream) sendHandshake() {
	if s.key.side == dialerSide {
		s.node.sendSegment(s.key.peer, streamOpen, nil, s.key.id, s.key.side, 0, uint64(s.remote.Port))
	} else if s.timeouts == 0 {
		s.send(streamWindow, nil)
	} else {
		s.send(streamKeepAlive, nil)
	}
}

// sendSegment returns false if everything has been sent, or if the peer's window is closed.
func (s *stream) sendSegment() bool {
	end := least(s.acked+uint64(s.unacked.Len()), s.writeLimit, s.sent+segmentSize)
	if s.sent < end {
		s.send(streamData, s.unacked.Bytes()[s.sent-s.acked:end-s.acked])
		s.sent = end
	} else if s.finished && s.sent+1 == s.written {
		s.send(streamClose, nil)
		s.sent++
	} else {
		return false
	}
	return true
}

// output sends the segments that are due, and sets the timer. Call it after each change.
func (s *stream) output() {
	if s.broken {
		return
	}
	now := s.node.Now
	for s.timeouts == 0 && s.sendSegment() { // After a timeout, the peer must respond first.
	}
	if s.ackAt <= now {
		s.send(streamWindow, nil)
	}
	waits := !s.established || s.acked < s.written
	if s.closed && !waits {
		s.end(nil)
		return
	}
	if waits && s.retransmitAt == never {
		s.waitingSince, s.retransmitAt = now, now+s.retransmitInterval()
	}
	s.node.scheduler.cancel(&s.timer)
	due := least(s.ackAt, s.retransmitAt, s.giveUpAt(), s.keepAliveAt(), s.restartCheckAt())
	if due != never {
		s.node.scheduler.Arm(&s.timer, int64(due-now))
	}
}

// ---- Timers ----

func (s *stream) retransmitInterval() time.Duration {
	first := s.node.tcp.retransmitMin + 2*s.roundTrip
	return least(first<<least(s.timeouts, 3), s.node.tcp.retransmitMax)
}

func (s *stream) giveUpAt() time.Duration {
	switch {
	case s.retransmitAt == never:
		return never
	case !s.established:
		return s.waitingSince + connectTimeout
	case s.options.userTimeout > 0: // Linux starts it after a loss probe and a retransmission.
		return s.waitingSince + 2*s.node.tcp.retransmitMin + s.options.userTimeout
	case s.writeLimit <= s.acked && s.heardAt > s.waitingSince: // The reader is only slow.
		return s.heardAt + transmissionTimeout
	}
	return s.waitingSince + transmissionTimeout
}

func (s *stream) keepAliveAt() time.Duration {
	switch {
	case !s.options.keepAlive || s.retransmitAt != never || s.key.peer == s.node.ID:
		return never
	case s.probes > 0:
		return s.probedAt + s.options.interval
	}
	return s.heardAt + s.options.idle
}

// restartCheckAt returns the time for an extra acknowledgement, which a restarted peer answers with
// a reset. A keep-alive would soon get that reset too, but possibly after the liveness checks.
func (s *stream) restartCheckAt() time.Duration {
	if s.keepAliveAt() == never || s.options.idle > restartCheckIdleMax || s.peerFinished {
		return never
	}
	return s.activeAt + s.node.tcp.restartCheck
}

func (s *stream) keepAliveHasFailed() bool {
	if s.options.userTimeout > 0 {
		return s.probes > 0 && s.node.Now-s.heardAt >= s.options.userTimeout
	}
	return s.probes >= s.options.count
}

func (s *stream) onTimer() {
	switch now := s.node.Now; {
	case now >= s.giveUpAt():
		s.end(syscall.ETIMEDOUT)
	case now >= s.retransmitAt:
		s.timeouts++
		s.sent, s.retransmitAt = s.acked, now+s.retransmitInterval()
		if !s.established {
			s.sendHandshake()
		} else if !s.sendSegment() {
			s.send(streamKeepAlive, nil)
		}
	case now >= s.keepAliveAt() && s.keepAliveHasFailed():
		s.reset(syscall.ETIMEDOUT)
	case now >= s.keepAliveAt():
		s.probes, s.probedAt = s.probes+1, now
		s.send(streamKeepAlive, nil)
	case now >= s.restartCheckAt():
		s.ackAt = now
	}
	s.output()
}

// ---- Receiving ----

func (n *Node) reject(key streamKey) {
	n.sendSegment(key.peer, streamReset, nil, key.id, key.side, 0, 0, 0)
}

func (n *Node) receiveOnStream(message ordeal.Message) {
	switch s := n.streams[keyOf(message)]; {
	case s == nil:
		if message.Type != streamReset {
			n.reject(keyOf(message))
		}
	case message.Type != streamReset:
		s.receiveAck(message.Fields[3], message.Fields[4])
		s.receivePayload(message)
		s.output()
	case !s.established:
		s.end(syscall.ECONNREFUSED)
	case s.peerFinished:
		s.end(syscall.EPIPE)
	default:
		s.end(syscall.ECONNRESET)
	}
}

func (s *stream) receiveAck(limit, ack uint64) {
	now := s.node.Now
	s.heardAt, s.activeAt, s.probes = now, now, 0
	advances := ack > s.acked && ack <= s.written
	if opensWindow := s.writeLimit <= s.acked && limit > s.writeLimit; advances || opensWindow {
		if s.timeouts == 0 && s.retransmitAt != never {
			s.roundTrip = now - s.waitingSince
		}
		s.timeouts, s.retransmitAt = 0, never
	}
	if advances {
		if s.writing {
			s.changed.broadcast()
		}
		s.unacked.Next(int(ack - s.acked))
		if s.acked = ack; s.sent < ack {
			s.sent = ack
		}
	}
	s.writeLimit = limit
	if !s.established {
		s.establish()
	}
}

func (s *stream) receivePayload(message ordeal.Message) {
	offset, size := message.Fields[2], uint64(len(message.Data))
	delay := s.node.tcp.ackDelay
	switch isNew := offset <= s.received && s.received < offset+size; {
	case message.Type == streamWindow:
		return
	case isNew && s.closed:
		s.reset(nil)
	case isNew:
		s.unread.Write(message.Data[s.received-offset:])
		s.received = offset + size
		s.changed.broadcast()
	case message.Type == streamClose && offset == s.received:
		s.received, s.peerFinished = offset+1, true
		s.changed.broadcast()
	default: // A keep-alive, a repeated segment or a gap.
		delay = 0
	}
	if size == segmentSize {
		delay = 0
	}
	s.ackAt = least(s.ackAt, s.node.Now+delay)
}
