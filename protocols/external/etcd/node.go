package main

import (
	"io"
	"log"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

type node struct {
	env     *ordeal.Env
	options options
	raw     *raft.RawNode
	storage *storage

	syncing    int            // The batches that wait for the disk.
	withheld   int            // The committed entries in those batches.
	soft       raft.SoftState // As of the latest Ready.
	hard       pb.HardState   // As of the latest Ready.
	leaderTerm uint64         // The term for which leader_elected was observed, or 0.
	commit     uint64         // The last index for which commit_advanced was observed.
	status     [4]uint64      // The last reported values of the inspectors.

	unapplied     []pb.Entry   // Committed entries that wait for the timer "apply".
	responses     []pb.Message // With asynchronous writes: the responses that wait for them.
	applied       uint64
	appliedTerm   uint64
	snapshotIndex uint64
	snapshotsSent []uint64     // The followers that were sent a snapshot since the last tick.
	conf          pb.ConfState // As of the applied index.

	writes    map[uint64]bool // The requests that this node proposed and has not applied.
	forwarded map[string]bool // The proposals and the contexts of reads that other nodes have sent.
	retries   []forwardedWrite
	reads     reads
	change    change
}

// The library reserves the ID 0.
func raftID(node int) uint64 { return uint64(node) + 1 }
func nodeOf(id uint64) int   { return int(id) - 1 }

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func marshal(value interface{ Marshal() ([]byte, error) }) []byte {
	data, err := value.Marshal()
	must(err)
	return data
}

func boot(env *ordeal.Env, disk ordeal.Boot) ordeal.Node {
	n := &node{env: env, options: readOptions(env), writes: map[uint64]bool{}, reads: newReads(env)}
	n.forwarded = map[string]bool{}
	n.conf = initialConf(env)
	n.load(disk)

	config := n.options.library
	config.ID, config.Storage, config.Applied = raftID(env.ID), n.storage, n.applied
	config.Logger = quietLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}
	setLibraryRand(env.Rand)
	var err error
	n.raw, err = raft.NewRawNode(&config)
	must(err)
	env.SetTimerBetween("tick", 0, 0, n.options.tick)
	n.reportStatus()
	n.processReady()
	return n
}

// quietLogger does not even format the library's frequent messages.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any) {}

// library returns the node's instance of the library, after giving it the node's generator.
func (n *node) library() *raft.RawNode {
	setLibraryRand(n.env.Rand)
	return n.raw
}

// mayCampaign is false until the adapter has seen all committed entries. One of them may be a
// ConfChangeV2, which the test for pending changes in version 3.4 does not count.
func (n *node) mayCampaign() bool {
	return !version34 || n.applied+uint64(len(n.unapplied)) >= n.library().BasicStatus().Commit
}

func (n *node) OnTimer(name string, _ uint64) {
	switch name {
	case "tick":
		n.env.SetTimer("tick", 0, n.options.tick)
		n.tick()
	case "apply":
		n.applyCommitted()
		n.acknowledge(nil)
	}
	n.processReady()
}

func (n *node) tick() {
	switch {
	case n.library().BasicStatus().RaftState == raft.StateLeader:
		n.library().Tick()
	case !n.mayCampaign():
	case n.env.Buggify(buggifyCampaign):
		must(n.library().Campaign())
	default:
		n.library().Tick()
	}
	// If a snapshot was lost, the follower rejects the next append and gets another one.
	for _, to := range n.snapshotsSent {
		n.library().ReportSnapshot(to, raft.SnapshotFinish)
	}
	n.snapshotsSent = nil
	n.reads.calling = false
	n.requestReadIndex()
	n.retryWrites()
	n.continueChange()
}

func (n *node) OnMessage(message ordeal.Message) {
	if message.Type == messageChangeVoters {
		n.requestChange(message.Fields[0])
		return
	}
	var m pb.Message
	must(m.Unmarshal(message.Data))
	n.notifyOldLeader(&m)
	if !n.accepts(&m) {
		return
	}
	if err := n.library().Step(m); err == raft.ErrProposalDropped {
		delete(n.forwarded, string(m.Entries[0].Data)) // The follower will retry.
	} else {
		must(err)
	}
	n.processReady()
}

// notifyOldLeader answers a heartbeat of an earlier term, as the library does only with PreVote or
// CheckQuorum. A node that never requests that leader's vote would otherwise ignore it forever.
func (n *node) notifyOldLeader(m *pb.Message) {
	if n.options.library.PreVote || n.options.library.CheckQuorum {
		return
	}
	if m.Type == pb.MsgHeartbeat && m.Term < n.hard.Term && n.syncing == 0 {
		n.send([]pb.Message{{Type: pb.MsgAppResp, From: m.To, To: m.From, Term: n.hard.Term}})
	}
}

// accepts filters the messages that the library would mishandle.
func (n *node) accepts(m *pb.Message) bool {
	switch m.Type {
	case pb.MsgTimeoutNow:
		return n.mayCampaign()
	case pb.MsgSnap:
		// The library adopts a snapshot's voters at once, and would apply older changes to them.
		return n.withheld == 0 && !hasChange(n.unapplied)
	case pb.MsgReadIndex:
		// Delayed heartbeat responses for the first copy would count for the second.
		return n.mayConfirmReads() && (n.env.Bug(bugRepeatedReadIndex) || n.isFirstCopy(m))
	case pb.MsgProp:
		// A copy would be applied twice. Only one leader can recognize all copies.
		status := n.library().BasicStatus()
		return status.RaftState == raft.StateLeader && status.Term == m.LogTerm &&
			n.mayAppendWrites() && n.isFirstCopy(m)
	}
	return true
}

// isFirstCopy records a forwarded request, and returns false if it has arrived before.
func (n *node) isFirstCopy(m *pb.Message) bool {
	key := string(m.Entries[0].Data)
	seen := n.forwarded[key]
	n.forwarded[key] = true
	return !seen
}

func (n *node) OnRequest(request ordeal.Request) {
	status := n.library().BasicStatus()
	switch {
	case status.Lead == raft.None:
		n.env.Redirect(request.ID, n.env.ID)
	case request.Read && n.mayConfirmReads():
		n.reads.add(request)
		n.requestReadIndex()
	case status.Lead != status.ID && n.options.library.DisableProposalForwarding:
		n.env.Redirect(request.ID, nodeOf(status.Lead))
	case request.Read || !n.proposeWrite(request):
		// The leader is handing over, or has too many uncommitted entries.
		n.env.Redirect(request.ID, n.env.ID)
	}
	n.processReady()
}

func (n *node) OnTransfer(to int) {
	if n.library().BasicStatus().RaftState == raft.StateLeader {
		n.library().TransferLeader(raftID(to))
		n.processReady()
	}
}

func (n *node) OnDisconnected(peer int) {
	n.library().ReportUnreachable(raftID(peer))
}
