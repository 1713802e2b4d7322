package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

const hardStateCell = 0

// storage is the library's view of the disk. The initial voters come from the scenario, so the log
// has no bootstrap entries.
type storage struct {
	*raft.MemoryStorage
	hard pb.HardState
	conf pb.ConfState
}

func (s *storage) InitialState() (pb.HardState, pb.ConfState, error) { return s.hard, s.conf, nil }

func (s *storage) last() uint64 {
	index, err := s.LastIndex()
	must(err)
	return index
}

// load recovers the node from its disk. The library then applies the committed entries again.
func (n *node) load(disk ordeal.Boot) {
	memory := raft.NewMemoryStorage()
	must(n.hard.Unmarshal(disk.Cells[hardStateCell]))
	if disk.Snapshot != nil {
		snapshot := pb.Snapshot{Data: disk.Snapshot.Data}
		must(snapshot.Metadata.Unmarshal(disk.Snapshot.Header))
		must(memory.ApplySnapshot(snapshot))
		n.restore(snapshot)
		n.env.Cover(coverSnapshotAtBoot)
	}
	entries := make([]pb.Entry, len(disk.Log))
	for i, e := range disk.Log {
		entries[i] = pb.Entry{Index: e.Index, Term: e.Term, Type: pb.EntryType(e.Tag), Data: e.Data}
	}
	must(memory.Append(entries))
	n.storage = &storage{memory, n.hard, n.conf}
}

// persist writes a batch as one atomic record, without syncing it.
func (n *node) persist(ready *raft.Ready) {
	n.env.Atomic(func() {
		if !raft.IsEmptyHardState(ready.HardState) {
			n.env.Put(hardStateCell, marshal(&ready.HardState))
		}
		if !raft.IsEmptySnap(ready.Snapshot) {
			n.install(ready.Snapshot)
		}
		if len(ready.Entries) > 0 && ready.Entries[0].Index <= n.storage.last() {
			n.env.Cover(coverEntriesReplaced)
		}
		for _, e := range ready.Entries {
			n.env.Append(ordeal.Entry{Index: e.Index, Term: e.Term, Tag: uint32(e.Type), Data: e.Data})
		}
		must(n.storage.Append(ready.Entries))
	})
}

func (n *node) saveSnapshot(snapshot pb.Snapshot) {
	n.env.SaveSnapshot(ordeal.Snapshot{
		Index: snapshot.Metadata.Index, Data: snapshot.Data, Header: marshal(&snapshot.Metadata),
	})
}

// install replaces the whole log with the leader's snapshot.
func (n *node) install(snapshot pb.Snapshot) {
	index := snapshot.Metadata.Index
	n.unapplied = nil
	for _, write := range n.retries { // The snapshot may include it, but has no result.
		n.abandon(write.request.ID)
	}
	n.saveSnapshot(snapshot)
	if n.storage.last() > index {
		n.env.Truncate(index + 1)
	}
	n.env.Discard(index)
	must(n.storage.ApplySnapshot(snapshot))
	n.env.Cover(coverSnapshotInstalled)
}

func (n *node) restore(snapshot pb.Snapshot) {
	metadata := snapshot.Metadata
	n.applied, n.appliedTerm, n.snapshotIndex = metadata.Index, metadata.Term, metadata.Index
	n.conf = metadata.ConfState
	n.env.Restore(n.applied, snapshot.Data)
	n.observeConf("snapshot_restored", n.applied)
}

// snapshotIfDue compacts the log. The next sync makes that durable.
func (n *node) snapshotIfDue() {
	// Version 3.4 ignores a snapshot in which its node is only an outgoing voter.
	if n.options.snapshot == 0 || version34 && n.isJoint() {
		return
	}
	if n.applied-n.snapshotIndex < n.options.snapshot && !n.env.Buggify(buggifySnapshot) {
		return
	}
	snapshot, err := n.storage.CreateSnapshot(n.applied, &n.conf, n.env.Image())
	must(err)
	n.snapshotIndex = n.applied
	n.observeConf("snapshot_taken", n.applied)
	n.saveSnapshot(snapshot)

	first, err := n.storage.FirstIndex()
	must(err)
	if n.applied >= first+n.options.catchUpEntries {
		must(n.storage.Compact(n.applied - n.options.catchUpEntries))
		n.env.Discard(n.applied - n.options.catchUpEntries)
	}
}
