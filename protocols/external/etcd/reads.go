package main

import (
	"encoding/binary"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

// reads holds the reads that wait for ReadIndex. Any node serves a read, after the leader has
// confirmed a commit index for it and the node has applied that index.
type reads struct {
	incarnation uint64
	sequence    uint64
	calling     bool // The last call is unconfirmed, and was made since the last tick.
	unconfirmed []read
	confirmed   []read
}

type read struct {
	request  ordeal.Request
	sequence uint64
	index    uint64
}

// readContext accompanies a ReadIndex call.
type readContext struct {
	incarnation, sequence uint64 // Together they are unique, as the library requires.
	request               uint64 // The ID of the last read that the call covers.
	leaderTerm            uint64 // The caller's term if it leads, or 0.
}

func (c readContext) encode() (data []byte) {
	for _, word := range [...]uint64{c.incarnation, c.sequence, c.request, c.leaderTerm} {
		data = binary.BigEndian.AppendUint64(data, word)
	}
	return data
}

func decodeContext(data []byte) readContext {
	word := func(i int) uint64 { return binary.BigEndian.Uint64(data[8*i:]) }
	return readContext{word(0), word(1), word(2), word(3)}
}

func newReads(env *ordeal.Env) reads {
	return reads{incarnation: env.Rand.Uint64()<<8 | uint64(env.ID)}
}

// add queues a read for the next ReadIndex call.
func (r *reads) add(request ordeal.Request) {
	r.unconfirmed = append(r.unconfirmed, read{request: request, sequence: r.sequence + 1})
}

// requestReadIndex makes one call for all waiting reads. As in etcd's server, it waits for the
// previous call, because each one costs a round of heartbeats.
func (n *node) requestReadIndex() {
	r := &n.reads
	if r.calling || len(r.unconfirmed) == 0 || !n.mayConfirmReads() {
		return
	}
	r.calling = true
	r.sequence++
	last := r.unconfirmed[len(r.unconfirmed)-1].request
	context := readContext{incarnation: r.incarnation, sequence: r.sequence, request: last.ID}
	if status := n.library().BasicStatus(); status.RaftState == raft.StateLeader {
		context.leaderTerm = status.Term
	}
	n.library().ReadIndex(context.encode())
}

// observeReads reports the reads that a batch confirms as a leader, for this node or for others.
func (n *node) observeReads(ready *raft.Ready) {
	if n.options.library.ReadOnlyOption != raft.ReadOnlySafe {
		return
	}
	for _, state := range ready.ReadStates {
		if context := decodeContext(state.RequestCtx); context.leaderTerm != 0 {
			n.env.Observe("read_confirmed", context.request, context.leaderTerm)
		}
	}
	for i := range ready.Messages {
		if m := &ready.Messages[i]; m.Type == pb.MsgReadIndexResp {
			n.env.Observe("read_confirmed", decodeContext(m.Entries[0].Data).request, m.Term)
		}
	}
}

// confirm also confirms all earlier reads, whose messages may have been lost.
func (r *reads) confirm(states []raft.ReadState) {
	for _, state := range states {
		context := decodeContext(state.RequestCtx)
		if context.incarnation != r.incarnation {
			continue
		}
		r.calling = r.calling && context.sequence != r.sequence
		for len(r.unconfirmed) > 0 && r.unconfirmed[0].sequence <= context.sequence {
			r.unconfirmed[0].index = state.Index
			r.confirmed = append(r.confirmed, r.unconfirmed[0])
			r.unconfirmed = r.unconfirmed[1:]
		}
	}
}

// mayConfirmReads guards a shortcut of the library: if there is one voter, a leader confirms reads
// at once with its commit index. That is wrong if the voter is another node. It is also wrong until
// the leader has committed an entry in its term, because a crash can lose the commit index.
func (n *node) mayConfirmReads() bool {
	if n.isJoint() || len(n.conf.Voters) > 1 {
		return true
	}
	status := n.library().BasicStatus()
	if status.RaftState != raft.StateLeader {
		return true
	}
	return n.conf.Voters[0] == status.ID &&
		(n.appliedTerm == status.Term || n.env.Bug(bugSingleVoterReadsEarly))
}

func (n *node) serveReads() {
	for ; len(n.reads.confirmed) > 0; n.reads.confirmed = n.reads.confirmed[1:] {
		next := &n.reads.confirmed[0]
		if next.index > n.applied && !n.env.Bug(bugReadBeforeApply) {
			n.env.Cover(coverReadWaits)
			return
		}
		if n.leaderTerm == 0 {
			n.env.Cover(coverFollowerRead)
		}
		n.env.Observe("read_served", next.request.ID, n.applied)
		n.env.Query(next.request)
	}
}
