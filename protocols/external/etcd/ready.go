package main

import (
	"sort"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

// processReady performs the library's next batch in the order that its documentation requires:
// write, sync, send, apply, Advance. As in etcd's server, the library keeps receiving messages and
// ticks during the sync, and their results form the next batch.
//
// With asynchronous writes, the next batch does not wait. Batches still finish in order.
func (n *node) processReady() {
	if n.syncing > 0 && !n.options.asyncWrites || !n.library().HasReady() {
		return
	}
	ready := n.library().Ready()
	n.observeReads(&ready)
	var early []pb.Message
	early, ready.Messages = n.splitMessages(ready.Messages)
	n.observeElection(&ready)
	n.persist(&ready)
	if n.options.asyncWrites {
		n.observeLeader()
		n.send(early)
		n.observeCommit()
	}
	if n.env.Bug(bugSendBeforePersist) {
		ready.Messages = n.send(ready.Messages)
	}
	mustWait := needsSync(&ready) || n.syncing > 0 && len(ready.Messages) > 0
	if !mustWait || n.env.Bug(bugNoFsync) {
		n.finish(&ready)
		return
	}
	n.syncing++
	n.withheld += len(ready.CommittedEntries)
	n.env.Sync(func() {
		n.syncing--
		n.withheld -= len(ready.CommittedEntries)
		n.finish(&ready)
	})
}

// needsSync extends MustSync to snapshots, and to the commit index of a membership change. A node
// that lost that index would restart with voters that it had already replaced.
func needsSync(ready *raft.Ready) bool {
	return ready.MustSync || !raft.IsEmptySnap(ready.Snapshot) || hasChange(ready.CommittedEntries)
}

type vote struct {
	term, candidate uint64
	own             bool // The node voted for itself.
}

// votesIn returns the votes that a batch's messages show, in order of term. The library does not
// promise that order for the messages.
func votesIn(messages []pb.Message) (votes []vote) {
	for i := range messages {
		switch m := &messages[i]; {
		case m.Type == pb.MsgVoteResp && !m.Reject:
			votes = append(votes, vote{m.Term, m.To, m.To == m.From})
		case m.Type == pb.MsgVote:
			votes = append(votes, vote{m.Term, m.From, true})
		}
	}
	sort.SliceStable(votes, func(i, j int) bool { return votes[i].term < votes[j].term })
	return votes
}

// observeElection reports terms and votes. The node may have voted in several terms since the last
// batch, and only the messages show the earlier votes.
func (n *node) observeElection(ready *raft.Ready) {
	old := n.hard
	if !raft.IsEmptyHardState(ready.HardState) {
		n.hard = ready.HardState
	}
	if ready.SoftState != nil {
		n.soft = *ready.SoftState
	}
	if n.leaderTerm != 0 && (n.soft.RaftState != raft.StateLeader || n.hard.Term != n.leaderTerm) {
		n.env.Observe("leader_stepped_down", n.leaderTerm)
		n.leaderTerm = 0
	}
	observe := func(term, vote uint64) {
		if term != old.Term {
			n.env.Observe("term_entered", term)
		}
		if vote != raft.None {
			n.env.Observe("voted", term, uint64(nodeOf(vote)))
		}
		old.Term, old.Vote = term, vote
	}
	for _, v := range votesIn(ready.Messages) {
		if !v.own || v.term != old.Term { // A candidate sends one request to each peer.
			observe(v.term, v.candidate)
		}
	}
	if n.hard.Term != old.Term || n.hard.Vote != old.Vote {
		observe(n.hard.Term, n.hard.Vote)
	}
}

func (n *node) observeLeader() {
	if n.soft.RaftState == raft.StateLeader && n.leaderTerm == 0 {
		n.leaderTerm = n.hard.Term
		n.env.Observe("leader_elected", n.leaderTerm, setOf(n.conf.Voters),
			setOf(n.conf.VotersOutgoing))
		n.change.proposed = false
	}
}

func (n *node) observeCommit() {
	if n.hard.Commit > n.commit {
		n.commit = n.hard.Commit
		n.env.Observe("commit_advanced", n.commit, n.hard.Term, flag(n.leaderTerm != 0))
	}
}

// finish performs the part of a batch that must wait for the disk.
func (n *node) finish(ready *raft.Ready) {
	n.observeLeader()
	local := n.send(ready.Messages)
	if !raft.IsEmptySnap(ready.Snapshot) {
		n.restore(ready.Snapshot)
	}
	n.observeCommit()
	n.enqueue(ready.CommittedEntries)
	n.reads.confirm(ready.ReadStates)
	n.serveReads()
	n.acknowledge(local)
	if !n.options.asyncWrites {
		n.library().Advance(*ready)
	}
	n.requestReadIndex()
	n.reportStatus()
	// Ordeal checks a reply as a unit, so the next batch gets an event of its own.
	if n.library().HasReady() {
		n.env.SetTimer("ready", 0, 0)
	}
}

// Many messages can accumulate during a slow sync. Like a transport with a bounded queue, the
// adapter drops the excess, which also keeps a reply within Ordeal's limits.
const (
	batchMessagesMax = 4096
	batchBytesMax    = 4 << 20
)

// send sends the messages for other nodes, and returns those for this node.
func (n *node) send(messages []pb.Message) (local []pb.Message) {
	count, size := 0, 0
	for i := range messages {
		m := &messages[i]
		if nodeOf(m.To) == n.env.ID {
			local = append(local, *m)
			continue
		}
		index := m.Index
		switch m.Type {
		case pb.MsgHeartbeatResp:
			n.env.Observe("leader_acknowledged", uint64(nodeOf(m.To)), m.Term)
		case pb.MsgSnap:
			n.snapshotsSent = append(n.snapshotsSent, m.To)
		}
		// A rejection promises no entries, and a later term may have replaced acknowledged ones.
		if m.Type == pb.MsgAppResp && (m.Reject || m.Term != n.hard.Term) {
			index = 0
		}
		if count < batchMessagesMax && size < batchBytesMax {
			data := marshal(m)
			count, size = count+1, size+len(data)
			n.env.Send(nodeOf(m.To), m.Type.String(), data, m.Term, index, flag(m.Reject))
		}
	}
	return local
}

func (n *node) reportStatus() {
	learners := ordeal.Set(n.env.Members...) &^ setOf(n.conf.Voters)
	status := [...]uint64{uint64(n.soft.RaftState), n.hard.Term, n.commit, learners}
	if status != n.status {
		n.status = status
		n.env.Status(status[:]...)
	}
}

func flag(value bool) uint64 {
	if value {
		return 1
	}
	return 0
}
