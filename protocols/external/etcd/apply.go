package main

import (
	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

// enqueue passes committed entries to the state machine, which may lag behind, like the apply loop
// of etcd's server. Without asynchronous writes, a membership change takes effect before the next
// batch, because the library then counts it as applied.
func (n *node) enqueue(entries []pb.Entry) {
	if len(entries) == 0 {
		return
	}
	idle := len(n.unapplied) == 0
	n.unapplied = append(n.unapplied, entries...)
	if n.options.applyDelay == 0 || !n.options.asyncWrites && hasChange(entries) {
		n.applyCommitted()
	} else if idle {
		n.env.SetTimerBetween("apply", 0, 0, n.options.applyDelay)
	}
}

// acknowledge passes the responses to asynchronous work to the library. A response with entries
// reports that they are applied, so it waits for the state machine.
func (n *node) acknowledge(responses []pb.Message) {
	responses, n.responses = append(n.responses, responses...), nil
	for _, m := range responses {
		if len(m.Entries) > 0 && m.Entries[len(m.Entries)-1].Index > n.applied {
			n.responses = append(n.responses, m)
		} else {
			must(n.library().Step(m))
		}
	}
}

func hasChange(entries []pb.Entry) bool {
	for i := range entries {
		if entries[i].Type != pb.EntryNormal {
			return true
		}
	}
	return false
}

func (n *node) applyCommitted() {
	if len(n.unapplied) == 0 {
		return
	}
	for i := range n.unapplied {
		n.apply(&n.unapplied[i])
	}
	n.unapplied = n.unapplied[:0]
	n.serveReads()
	n.snapshotIfDue()
}

func (n *node) apply(entry *pb.Entry) {
	n.applied, n.appliedTerm = entry.Index, entry.Term
	switch {
	case entry.Type != pb.EntryNormal:
		n.applyChange(entry)
		n.env.Apply(entry.Index, nil, 0)
	case len(entry.Data) > 0 && n.writes[ordeal.RequestID(entry.Data)]:
		id := ordeal.RequestID(entry.Data)
		delete(n.writes, id)
		n.env.Apply(entry.Index, entry.Data, id)
	default:
		n.env.Apply(entry.Index, entry.Data, 0)
	}
}
