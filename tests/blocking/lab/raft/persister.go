package raft

import (
	"testing"

	"example.invalid/checker"
)

// Persister has other names than the lab's, as after a student's edit.
type Persister struct{ state, image []byte }

func MakePersister() *Persister                   { return new(Persister) }
func (p *Persister) ReadRaftState() []byte        { return p.state }
func (p *Persister) ReadSnapshot() []byte         { return p.image }
func (p *Persister) SaveBoth(state, image []byte) { p.state, p.image = state, image }

// check stands for the lab's tester. It does not compile unless the kit removes it.
func check(t *testing.T) { checker.Check(t) }
