// Package raft is a test fixture with the interface of MIT's lab. It is not a solution: the leader
// always sends its whole state.
package raft

import (
	"bytes"
	"math/rand"
	"os"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"lab/labgob"
	"lab/labrpc"
	"lab/logging"
	// new: . "lab/raftapi"
	// new: . "lab/tester1"
)

const comparesLogs = true // The test plants a bug here.

// Mistake selects another bug, without a new build.
var Mistake = os.Getenv("MISTAKE")

type Entry struct {
	Term    int
	Command interface{}
}

// Log starts with the last entry of the snapshot, whose index is Base.
type Log struct {
	Base    int
	Entries []Entry
}

func (l Log) last() int { return l.Base + len(l.Entries) - 1 }

func (l Log) newer(other Log) bool {
	a, b := l.Entries[len(l.Entries)-1].Term, other.Entries[len(other.Entries)-1].Term
	return a > b || a == b && l.last() > other.last()
}

type Durable struct {
	Term, Vote int
	Log        Log
}

type Args struct {
	Term, From, Commit int
	Log                Log
	Snapshot           []byte
}

type Reply struct {
	Term, Vote int // Vote is only for traces.
	OK         bool
}

type Raft struct {
	Durable
	mu                sync.Mutex
	changed           *sync.Cond
	peers             []*labrpc.ClientEnd
	persister         *Persister
	snapshot          []byte
	me, commit, votes int
	match             []int // nil unless the node leads.
	deadline          time.Time
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, snapshot: persister.ReadSnapshot()}
	if labgob.NewDecoder(bytes.NewReader(persister.ReadRaftState())).Decode(&rf.Durable) != nil {
		rf.Log.Entries = []Entry{{}}
	}
	rf.changed = sync.NewCond(&rf.mu)
	var started atomic.Bool
	go started.Store(true)
	for !started.Load() { // A busy loop must end.
	}
	rf.postpone()
	go rf.tick()
	go rf.apply(applyCh)
	return rf
}

func (rf *Raft) save() {
	var state bytes.Buffer
	labgob.NewEncoder(&state).Encode(rf.Durable)
	rf.persister.SaveBoth(state.Bytes(), rf.snapshot)
}

func (rf *Raft) saveAndUnlock() {
	rf.save()
	rf.changed.Signal()
	rf.mu.Unlock()
}

func (rf *Raft) postpone() {
	rf.deadline = time.Now().Add(time.Duration(500+rand.Intn(500)) * time.Millisecond)
}

// current enters a higher term, and reports whether the node is in that term.
func (rf *Raft) current(term int) bool {
	if term > rf.Term {
		rf.Term, rf.Vote, rf.match, rf.votes = term, -1, nil, 0
	}
	return term == rf.Term
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.match != nil
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.saveAndUnlock()
	if rf.match != nil {
		rf.Log.Entries = append(rf.Log.Entries, Entry{rf.Term, command})
	}
	switch Mistake {
	case "start-index":
		return rf.Log.last() + 1, rf.Term, rf.match != nil
	case "start-term":
		return rf.Log.last(), -1, rf.match != nil
	}
	return rf.Log.last(), rf.Term, rf.match != nil
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.saveAndUnlock()
	if index > rf.Log.Base && Mistake != "keeps-log" {
		rf.Log, rf.snapshot = Log{index, rf.Log.Entries[index-rf.Log.Base:]}, snapshot
	}
}

func (rf *Raft) RequestVote(args *Args, reply *Reply) {
	rf.mu.Lock()
	defer rf.saveAndUnlock()
	if rf.current(args.Term) && rf.Vote < 0 && !(comparesLogs && rf.Log.newer(args.Log)) {
		rf.Vote, reply.OK = args.From, true
		rf.postpone()
	}
	reply.Term = rf.Term
}

func (rf *Raft) Replicate(args *Args, reply *Reply) {
	rf.mu.Lock()
	defer rf.saveAndUnlock()
	if reply.OK = rf.current(args.Term); reply.OK {
		rf.postpone()
		if !rf.Log.newer(args.Log) {
			rf.Log, rf.snapshot, rf.commit = args.Log, args.Snapshot, args.Commit
		}
	}
	reply.Term, reply.Vote = rf.Term, -1
}

func (rf *Raft) tick() {
	for range time.Tick(150 * time.Millisecond) {
		time.Sleep(time.Duration(rand.Intn(50)) * time.Millisecond)
		rf.mu.Lock()
		if rf.match != nil {
			rf.broadcast("Raft.Replicate", rf.replicated)
		} else if time.Now().After(rf.deadline) {
			rf.Term, rf.Vote, rf.votes = rf.Term+1, rf.me, 1
			rf.postpone()
			rf.broadcast("Raft.RequestVote", rf.voted)
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) broadcast(method string, accepted func(peer, last int)) {
	args := Args{rf.Term, rf.me, rf.commit, rf.Log, rf.snapshot}
	rf.save()
	for peer := range rf.peers {
		go func(peer int) {
			var reply Reply
			if peer != rf.me && rf.peers[peer].Call(method, &args, &reply) {
				rf.mu.Lock()
				defer rf.saveAndUnlock()
				if rf.current(reply.Term) && reply.OK {
					accepted(peer, args.Log.last())
				}
			}
		}(peer)
	}
}

func (rf *Raft) voted(int, int) {
	if rf.votes++; rf.votes == len(rf.peers)/2+1 {
		logging.Print("elected in term ", rf.Term)
		rf.match = make([]int, len(rf.peers))
		rf.Log.Entries = append(rf.Log.Entries, Entry{Term: rf.Term})
	}
}

// replicated needs no check of the term, because the leader's log ends with an entry of its term.
func (rf *Raft) replicated(peer, last int) {
	rf.match[peer], rf.match[rf.me] = last, rf.Log.last()
	sorted := append([]int{}, rf.match...)
	sort.Ints(sorted)
	if index := sorted[(len(sorted)-1)/2]; index > rf.commit {
		rf.commit = index
	}
}

func (rf *Raft) apply(applyCh chan ApplyMsg) {
	for applied := rf.Log.Base; ; {
		var m ApplyMsg
		rf.mu.Lock()
		for applied >= rf.commit && applied >= rf.Log.Base {
			rf.changed.Wait()
		}
		if applied++; applied <= rf.Log.Base {
			applied = rf.Log.Base
			m = ApplyMsg{SnapshotValid: true, SnapshotIndex: applied, Snapshot: rf.snapshot}
		} else {
			m = ApplyMsg{CommandValid: true, CommandIndex: applied, Command: rf.Log.Entries[applied-rf.Log.Base].Command}
		}
		rf.mu.Unlock()
		send(applyCh, m)
	}
}

func send(applyCh chan ApplyMsg, m ApplyMsg) {
	var timeout <-chan time.Time
	switch Mistake {
	case "impatient":
		timeout = time.After(200 * time.Millisecond)
	case "index-0":
		applyCh <- ApplyMsg{CommandValid: true}
	case "empty-snapshot":
		applyCh <- ApplyMsg{SnapshotValid: true}
	}
	select {
	case applyCh <- m:
	case <-timeout:
	}
}
