package main

import (
	"bytes"
	"io"

	"github.com/hashicorp/raft"

	"ordeal.invalid/ordeal"
)

// machine implements raft.FSM and raft.ConfigurationStore with Ordeal's state machine.
type machine struct {
	node    *node
	index   uint64          // Of the last applied entry.
	term    uint64          // Of the last applied command.
	voters  uint64          // Of the last applied configuration.
	waiting map[uint64]bool // The IDs of the requests to which this node must respond.
}

func (m *machine) Apply(entry *raft.Log) any {
	id := ordeal.RequestID(entry.Data)
	if !m.waiting[id] {
		id = 0
	}
	delete(m.waiting, id)
	m.apply(entry.Index, entry.Data, id)
	m.term = entry.Term
	return nil
}

func (m *machine) StoreConfiguration(index uint64, configuration raft.Configuration) {
	m.apply(index, nil, 0)
	m.voters = votersOf(configuration)
	m.node.Observe("voters_changed", index, m.voters)
}

// apply first applies the preceding no-ops, which the library does not pass on.
func (m *machine) apply(index uint64, command []byte, respondTo uint64) {
	m.node.observer.poll()
	for skipped := m.index + 1; skipped < index; skipped++ {
		m.node.Apply(skipped, nil, 0)
	}
	m.index = index
	m.node.Apply(index, command, respondTo)
}

// image implements raft.FSMSnapshot. It stores the snapshot's ID in the first line, because the
// library does not tell Restore which snapshot it reads.
type image []byte

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	state := m.node.Image()
	m.node.Observe("snapshot_taken", m.index, m.voters)
	return image(state), nil
}

func (i image) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(append([]byte(sink.ID()+"\n"), i...))
	return err
}

func (image) Release() {}

func (m *machine) Restore(source io.ReadCloser) error {
	data, err := io.ReadAll(source)
	must(err)
	id, state, _ := bytes.Cut(data, []byte("\n"))
	meta := m.node.snapshots.byID[string(id)].meta
	m.index, m.voters = meta.Index, votersOf(meta.Configuration)
	m.node.Restore(m.index, state)
	m.node.Observe("snapshot_restored", m.index, m.voters)
	if m.node.raft == nil {
		m.node.Cover(coverSnapshotAtBoot)
	} else {
		m.node.observer.activate(meta.ConfigurationIndex, m.voters)
		m.node.Cover(coverSnapshotInstalled)
	}
	return nil
}
