package main

import (
	"github.com/hashicorp/raft"

	"ordeal.invalid/ordeal"
)

func (n *node) serve(request ordeal.Request) {
	switch {
	case n.raft.State() != raft.Leader:
		n.redirect(request)
	case request.Read && n.verifiesReads:
		n.reads = append(n.reads, request)
		if !n.verifying {
			n.verifyReads()
		}
	default:
		n.propose(request)
	}
}

func (n *node) redirect(request ordeal.Request) {
	if leader := n.raft.Leader(); leader != "" {
		n.Redirect(request.ID, nodeAt(leader))
	} else {
		n.Redirect(request.ID, n.ID)
	}
}

// propose appends a request to the log. If that succeeds, the state machine responds.
func (n *node) propose(request ordeal.Request) {
	n.machine.waiting[request.ID] = true
	err := n.raft.Apply(request.Data, n.timeout).Error()
	if !n.machine.waiting[request.ID] {
		return
	}
	delete(n.machine.waiting, request.ID)
	switch err {
	case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout:
		n.redirect(request)
	default:
		n.Abandon(request.ID)
	}
}

// verifyReads serves the waiting reads in batches. It makes one call of VerifyLeader at a time.
func (n *node) verifyReads() {
	for n.verifying = true; len(n.reads) > 0; {
		n.observer.poll()
		batch, term, commit := n.reads, n.observer.leaderTerm, n.observer.commit
		n.reads = nil
		// A leader knows the commit index only after it has committed an entry of its own term.
		fresh := term != 0 && n.machine.term == term && n.raft.VerifyLeader().Error() == nil &&
			n.observer.leaderTerm == term && n.machine.index >= commit
		for _, request := range batch {
			if fresh {
				n.Observe("read_served", request.ID, n.machine.index)
				n.Query(request)
			} else {
				go n.propose(request)
			}
		}
	}
	n.verifying = false
}
