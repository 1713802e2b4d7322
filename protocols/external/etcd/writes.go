package main

import (
	"time"

	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

// forwardedWrite is a proposal that the network or the leader may drop without notice.
type forwardedWrite struct {
	request ordeal.Request
	term    uint64
	retryAt time.Duration
}

// proposeWrite returns false if the write is dropped. The proposal carries the node's term
// in a field that the library does not use, so that only one leader accepts its copies.
func (n *node) proposeWrite(request ordeal.Request) bool {
	status := n.library().BasicStatus()
	proposal := pb.Message{Type: pb.MsgProp, From: status.ID, LogTerm: status.Term,
		Entries: []pb.Entry{{Data: request.Data}}}
	if !n.mayAppendWrites() || n.library().Step(proposal) != nil {
		return false
	}
	n.writes[request.ID] = true
	if status.Lead != status.ID {
		retryAt := n.env.Now + electionTicks/2*n.options.tick
		n.retries = append(n.retries, forwardedWrite{request, status.Term, retryAt})
	}
	return true
}

// retryWrites forwards the overdue writes again, or abandons them if their leader is gone.
func (n *node) retryWrites() {
	for len(n.retries) > 0 && n.retries[0].retryAt <= n.env.Now {
		write := n.retries[0]
		n.retries = n.retries[1:]
		if n.writes[write.request.ID] &&
			(write.term != n.library().BasicStatus().Term || !n.proposeWrite(write.request)) {
			n.abandon(write.request.ID)
		}
	}
}

func (n *node) abandon(id uint64) {
	if n.writes[id] {
		delete(n.writes, id)
		n.env.Abandon(id)
	}
}
