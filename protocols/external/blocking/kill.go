package blocking

// This file closes the streams of a node that has been killed, as its kernel would. The node's
// goroutines must not run again, so nothing here wakes one.

import (
	"sort"

	"ordeal.invalid/ordeal"
)

// pendingWrite is a write of the current event, which a crash may turn out to precede.
type pendingWrite struct {
	stream     *stream
	offset     uint64
	sentBefore int64 // The value of Node.segmentsSent.
}

func (s *stream) noteWrite() {
	s.node.pendingWrites = append(s.node.pendingWrites, pendingWrite{s, s.written, s.node.segmentsSent})
}

// takeBack undoes the writes from this offset on, of which the peer has seen nothing.
func (s *stream) takeBack(offset uint64) {
	if offset < s.written {
		s.unacked.Truncate(int(offset - s.acked))
		s.written, s.finished = offset, false
	}
}

func (k streamKey) less(other streamKey) bool {
	if k.peer != other.peer {
		return k.peer < other.peer
	}
	return k.id < other.id || k.id == other.id && k.side < other.side
}

func (d dispatcher) OnKilled(sent int64) {
	n := d.n
	for _, write := range n.pendingWrites {
		if sent >= 0 && write.sentBefore >= sent {
			write.stream.takeBack(write.offset)
		}
	}
	var streams []*stream
	for _, s := range n.streams {
		streams = append(streams, s)
	}
	sort.Slice(streams, func(i, j int) bool { return streams[i].key.less(streams[j].key) })
	n.killed, n.listeners = true, nil
	for _, s := range streams {
		// The crash has broken the link's connection, so the last segments may be lost.
		s.changed, s.sent, s.timeouts, s.closed = condition{}, s.acked, 0, false
		if !s.established || s.inBacklog {
			s.reset(nil)
		}
		s.Close()
	}
}

// receiveWhenKilled also serves the stream's timer, because a killed node has none.
func (n *Node) receiveWhenKilled(message ordeal.Message) {
	n.routes[message.Type](n, message)
	if s := n.streams[keyOf(message)]; s != nil && n.Now >= s.retransmitAt {
		s.onTimer()
	}
}
