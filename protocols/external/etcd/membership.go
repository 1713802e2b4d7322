package main

import (
	"math/bits"
	"time"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"

	"ordeal.invalid/ordeal"
)

// A node abandons a membership change that has made no progress for this many ticks.
const changeTicks = 4 * electionTicks

// change is an operator's request for other voters. Every member that does not vote is a learner.
type change struct {
	voters      uint64 // A set of nodes.
	deadline    time.Duration
	leaveAt     time.Duration // The earliest end of the joint configuration.
	demotesSelf bool          // The last proposed step demotes only this node.
	proposed    bool          // This leader has proposed a step and not applied it yet.
}

func setOf(ids []uint64) (set uint64) {
	for _, id := range ids {
		set |= ordeal.Set(nodeOf(id))
	}
	return set
}

func initialConf(env *ordeal.Env) (conf pb.ConfState) {
	for _, member := range env.Members {
		if ordeal.Set(env.Voters...)&ordeal.Set(member) != 0 {
			conf.Voters = append(conf.Voters, raftID(member))
		} else {
			conf.Learners = append(conf.Learners, raftID(member))
		}
	}
	return conf
}

func (n *node) isJoint() bool { return len(n.conf.VotersOutgoing) > 0 }

// observeConf names the outgoing voters of a joint configuration first, because a node that has
// not applied that configuration can still be elected by them alone.
func (n *node) observeConf(observation string, index uint64) {
	if n.isJoint() {
		n.env.Observe(observation, index, setOf(n.conf.VotersOutgoing), setOf(n.conf.Voters))
	} else {
		n.env.Observe(observation, index, setOf(n.conf.Voters))
	}
}

func (n *node) OnVoters(voters []int) { n.requestChange(ordeal.Set(voters...)) }

func (n *node) requestChange(voters uint64) {
	n.change.voters = voters
	n.change.deadline = n.env.Now + changeTicks*n.options.tick
	n.continueChange()
	n.processReady()
}

// continueChange lets a leader take the next step. Unless the library makes a demoted leader step
// down, a leader hands over before it leaves the voters.
func (n *node) continueChange() {
	if n.env.Now > n.change.deadline {
		n.change.voters = 0
	}
	status := n.library().BasicStatus()
	if status.RaftState != raft.StateLeader || status.Term != n.appliedTerm ||
		status.LeadTransferee != raft.None || n.change.proposed {
		return
	}
	self, current, wanted := ordeal.Set(n.env.ID), setOf(n.conf.Voters), n.change.voters
	added, removed := wanted&^current, current&^wanted
	switch {
	case current&self == 0 && !n.options.stepDown:
		n.handOver(current)
	case n.isJoint():
		if !n.conf.AutoLeave && n.env.Now >= n.change.leaveAt {
			n.propose(pb.ConfChangeV2{}) // An empty change leaves the joint configuration.
		}
	case wanted == 0 || wanted == current:
		n.change.voters = 0
	case wanted&self == 0 && wanted&current != 0 && !n.options.stepDown:
		n.handOver(wanted & current)
	case n.options.membership == "joint" && n.options.autoLeave:
		n.propose(confChange(added, removed, pb.ConfChangeTransitionJointImplicit))
	case n.options.membership == "joint":
		n.propose(confChange(added, removed, pb.ConfChangeTransitionJointExplicit))
	case added != 0:
		n.propose(confChange(added&-added, 0, pb.ConfChangeTransitionAuto))
	default:
		if removed != self { // The leader goes last.
			removed &^= self
		}
		n.propose(confChange(0, removed&-removed, pb.ConfChangeTransitionAuto))
	}
}

func confChange(promoted, demoted uint64, transition pb.ConfChangeTransition) pb.ConfChangeV2 {
	result := pb.ConfChangeV2{Transition: transition}
	for left := promoted | demoted; left != 0; left &= left - 1 {
		member := bits.TrailingZeros64(left)
		single := pb.ConfChangeSingle{Type: pb.ConfChangeAddNode, NodeID: raftID(member)}
		if demoted&ordeal.Set(member) != 0 {
			single.Type = pb.ConfChangeAddLearnerNode
		}
		result.Changes = append(result.Changes, single)
	}
	return result
}

func (n *node) propose(step pb.ConfChangeV2) {
	n.change.proposed = n.library().ProposeConfChange(step) == nil
	n.change.demotesSelf = len(step.Changes) == 1 && nodeOf(step.Changes[0].NodeID) == n.env.ID
}

// mayAppendWrites is false for a leader that may be about to step down as a learner. If its log
// were then the longest, it would refuse its vote to the nodes that still count it as a voter.
func (n *node) mayAppendWrites() bool {
	status := n.library().BasicStatus()
	if !n.options.stepDown || status.RaftState != raft.StateLeader ||
		n.env.Bug(bugWritesBeforeStepDown) {
		return true
	}
	if n.appliedTerm != status.Term { // It may have inherited a change.
		return false
	}
	if n.isJoint() && setOf(n.conf.Voters)&ordeal.Set(n.env.ID) == 0 {
		return !n.conf.AutoLeave && !n.change.proposed
	}
	return !n.change.proposed || !n.change.demotesSelf
}

// handOver transfers leadership, and any unfinished change, to the most up-to-date active node of a
// set. The leader accepts no writes during a transfer, so it waits if none of them is active.
func (n *node) handOver(candidates uint64) {
	var best, bestMatch uint64
	n.library().WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		if candidates&ordeal.Set(nodeOf(id)) != 0 && progress.RecentActive &&
			progress.Match > bestMatch {
			best, bestMatch = id, progress.Match
		}
	})
	if best == raft.None {
		return
	}
	if n.change.voters != 0 {
		n.env.Send(nodeOf(best), messageChangeVoters, nil, n.change.voters)
		n.change.voters = 0
	}
	n.library().TransferLeader(best)
	n.env.Cover(coverHandOver)
}

func (n *node) applyChange(entry *pb.Entry) {
	var step pb.ConfChangeV2
	must(step.Unmarshal(entry.Data))
	n.conf = *n.library().ApplyConfChange(step)
	n.observeConf("voters_changed", entry.Index+1)
	if n.isJoint() {
		n.env.Cover(coverJoint)
		n.change.leaveAt = n.env.Now + n.options.jointTime
	} else if setOf(n.conf.Voters) == n.change.voters {
		n.change.voters = 0
	}
	n.change.proposed = false
	n.change.deadline = n.env.Now + changeTicks*n.options.tick
}
