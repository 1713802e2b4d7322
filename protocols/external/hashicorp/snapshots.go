package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"sync"

	"github.com/hashicorp/raft"

	"ordeal.invalid/ordeal"
)

// snapshotStore implements raft.SnapshotStore. The disk holds only the newest snapshot. The others
// stay in memory, because the library may still open them.
type snapshotStore struct {
	node   *node
	writer sync.Mutex
	byID   map[string]*snapshot
	newest raft.SnapshotMeta // Its index is 0 if there is no snapshot.
}

// snapshot implements raft.SnapshotSink.
type snapshot struct {
	*bytes.Buffer
	store *snapshotStore
	meta  raft.SnapshotMeta
}

func openSnapshots(n *node, stored *ordeal.Snapshot) *snapshotStore {
	s := &snapshotStore{node: n, byID: map[string]*snapshot{}}
	if stored != nil {
		must(json.Unmarshal(stored.Header, &s.newest))
		s.byID[s.newest.ID] = &snapshot{bytes.NewBuffer(stored.Data), s, s.newest}
		n.observer.activate(s.newest.ConfigurationIndex, votersOf(s.newest.Configuration))
	}
	return s
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64,
	config raft.Configuration, configIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &snapshot{new(bytes.Buffer), s, raft.SnapshotMeta{
		Version: version, ID: fmt.Sprint(term, "-", index), Index: index, Term: term,
		Configuration: config, ConfigurationIndex: configIndex,
	}}, nil
}

func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	if s.newest.Index == 0 {
		return nil, nil
	}
	return []*raft.SnapshotMeta{&s.byID[s.newest.ID].meta}, nil
}

func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	found := s.byID[id]
	return &found.meta, io.NopCloser(bytes.NewReader(found.Bytes())), nil
}

func (s *snapshot) ID() string    { return s.meta.ID }
func (s *snapshot) Cancel() error { return nil }

func (s *snapshot) Close() error {
	store := s.store
	store.writer.Lock()
	defer store.writer.Unlock()
	s.meta.Size = int64(s.Len())
	if s.meta.Index > store.newest.Index {
		header, err := json.Marshal(s.meta)
		must(err)
		store.node.SaveSnapshot(ordeal.Snapshot{Index: s.meta.Index, Data: s.Bytes(), Header: header})
		store.node.Flush()
		store.newest = s.meta
	}
	store.byID[s.meta.ID] = s
	return nil
}
