package main

import (
	"encoding/binary"
	"sync"

	"github.com/hashicorp/raft"

	"ordeal.invalid/ordeal"
)

const (
	cellTerm = iota + 1
	cellVoteTerm
	cellVoteCandidate
)

// store implements raft.LogStore and raft.StableStore. As in raft-boltdb, each write is a
// transaction, which readers see after it is durable.
//
// After it installs a snapshot, the library can leave a gap in its log. Ordeal's log has no gaps, so
// the entries before one stay only in memory. The snapshot covers them.
type store struct {
	node        *node
	writer      sync.Mutex
	cells       map[uint64][]byte
	entries     map[uint64]*raft.Log
	low, high   uint64 // The bounds of entries, or 0.
	first, next uint64 // The log on the disk has the indexes from first to next - 1.
}

func openStore(n *node, disk ordeal.Boot) *store {
	s := &store{
		node: n, cells: disk.Cells, entries: map[uint64]*raft.Log{},
		first: disk.LogFirst, next: disk.LogFirst + uint64(len(disk.Log)),
	}
	for _, e := range disk.Log {
		s.cache(&raft.Log{Index: e.Index, Term: e.Term, Type: raft.LogType(e.Tag), Data: e.Data})
		if e.Index > n.snapshots.newest.Index {
			s.observeEntry(s.entries[e.Index])
		}
	}
	if s.cells[cellVoteCandidate] != nil {
		s.observeVote("vote_stored", s.cells[cellVoteCandidate])
	}
	return s
}

// commit performs the writes atomically. If durable is true, it blocks until they are synced. The
// caller holds writer.
func (s *store) commit(durable bool, writes func()) {
	s.node.observer.poll()
	s.node.Atomic(writes)
	if durable {
		s.node.Flush()
	}
}

// ---- The log ----

func (s *store) FirstIndex() (uint64, error) { return s.low, nil }
func (s *store) LastIndex() (uint64, error)  { return s.high, nil }

func (s *store) GetLog(index uint64, entry *raft.Log) error {
	if s.entries[index] == nil {
		return raft.ErrLogNotFound
	}
	*entry = *s.entries[index]
	return nil
}

func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *store) StoreLogs(entries []*raft.Log) error {
	s.writer.Lock()
	defer s.writer.Unlock()
	s.commit(!s.node.Bug(bugNoFsync), func() {
		for _, e := range entries {
			if e.Index > s.next {
				s.discard(e.Index - 1)
			}
			if e.Index >= s.first {
				s.node.Append(ordeal.Entry{Index: e.Index, Term: e.Term, Tag: uint32(e.Type), Data: e.Data})
				s.next = e.Index + 1
			}
			s.observeEntry(e)
		}
	})
	for _, e := range entries {
		s.cache(e)
	}
	return nil
}

func (s *store) observeEntry(e *raft.Log) {
	if e.Type == raft.LogConfiguration {
		s.node.observer.activate(e.Index, votersOf(raft.DecodeConfiguration(e.Data)))
	}
}

func (s *store) cache(e *raft.Log) {
	s.entries[e.Index], s.high = e, larger(s.high, e.Index)
	if s.low == 0 || e.Index < s.low {
		s.low = e.Index
	}
}

// DeleteRange removes a prefix that a snapshot covers, or a suffix.
func (s *store) DeleteRange(from, to uint64) error {
	s.writer.Lock()
	defer s.writer.Unlock()
	s.commit(true, func() {
		if from <= s.first && to <= s.node.snapshots.newest.Index {
			s.discard(to)
		} else if from < s.next {
			s.next = larger(from, s.first)
			s.node.Truncate(s.next)
			s.node.Cover(coverEntriesReplaced)
		}
	})
	s.low, s.high = 0, 0
	for index, e := range s.entries {
		if from <= index && index <= to {
			delete(s.entries, index)
		} else {
			s.cache(e)
		}
	}
	return nil
}

func (s *store) discard(last uint64) {
	s.node.Discard(last)
	s.first, s.next = larger(s.first, last+1), larger(s.next, last+1)
}

func larger(a, b uint64) uint64 {
	if a > b {
		return a
	}
	return b
}

// ---- The term and the vote ----

func cellOf(key []byte) uint64 {
	switch string(key) {
	case "CurrentTerm":
		return cellTerm
	case "LastVoteTerm":
		return cellVoteTerm
	case "LastVoteCand":
		return cellVoteCandidate
	}
	panic("the library uses an unknown key: " + string(key))
}

func (s *store) Set(key, value []byte) error {
	s.writer.Lock()
	defer s.writer.Unlock()
	cell := cellOf(key)
	s.commit(true, func() {
		s.node.Put(cell, value)
		if cell == cellTerm && number(value) != number(s.cells[cell]) {
			s.node.Observe("term_entered", number(value))
		} else if cell == cellVoteCandidate {
			s.observeVote("voted", value)
		}
	})
	s.cells[cell] = value
	return nil
}

func (s *store) observeVote(observation string, candidate []byte) {
	term := number(s.cells[cellVoteTerm])
	s.node.Observe(observation, term, uint64(nodeAt(raft.ServerAddress(candidate))))
}

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.Set(key, binary.AppendUvarint(nil, value))
}

func (s *store) Get(key []byte) ([]byte, error)       { return s.cells[cellOf(key)], nil }
func (s *store) GetUint64(key []byte) (uint64, error) { return number(s.cells[cellOf(key)]), nil }

// number decodes a cell. A missing cell is 0.
func number(data []byte) uint64 {
	value, _ := binary.Uvarint(data)
	return value
}
