// Package kvraft is the fixture's key-value service. The test removes either old.go or new.go.
package kvraft

import (
	"sync"
	"sync/atomic"
	"time"

	"lab/labgob"
	"lab/labrpc"
	. "lab/raft"
	// new: . "lab/raftapi"
	// new: . "lab/tester1"
)

const deduplicates = true // The test plants a bug here.

type Op struct {
	Clerk, Number, Version int
	Kind, Key, Value       string
}

type Result struct {
	Number, Version int
	Value, Err      string
}

type KVServer struct {
	mu      sync.Mutex
	rf      *Raft
	calls   atomic.Int64
	values  map[string]Result
	results map[int]Result // The last one of each clerk.
}

func start(peers []*labrpc.ClientEnd, me int, persister *Persister) *KVServer {
	labgob.Register(Op{})
	applyCh := make(chan ApplyMsg)
	kv := &KVServer{rf: Make(peers, me, persister, applyCh), values: map[string]Result{}, results: map[int]Result{}}
	go func() {
		for m := range applyCh {
			if op, ok := m.Command.(Op); ok {
				kv.apply(op)
			}
		}
	}()
	return kv
}

func (kv *KVServer) apply(op Op) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if deduplicates && op.Number <= kv.results[op.Clerk].Number {
		return
	}
	result := kv.values[op.Key]
	result.Number, result.Err = op.Number, "OK"
	if op.Kind == "append" {
		op.Value = result.Value + op.Value
	}
	if op.Kind == "versioned" && op.Version != result.Version {
		result.Err = "ErrVersion"
	} else if op.Kind != "get" {
		kv.values[op.Key] = Result{Version: result.Version + 1, Value: op.Value}
	}
	kv.results[op.Clerk] = result
}

func (kv *KVServer) Do(op *Op, result *Result) {
	if Mistake == "waits-forever" && kv.calls.Add(1) == 1 {
		select {}
	}
	_, _, leads := kv.rf.Start(*op)
	for i := 0; leads && i < 5 && result.Number != op.Number; i++ {
		time.Sleep(100 * time.Millisecond)
		kv.mu.Lock()
		*result = kv.results[op.Clerk]
		kv.mu.Unlock()
	}
}

var clerks int // The IDs are unique only because the lab runs in one process.

type session struct{ id, number, leader int }

func newSession() session {
	clerks++
	return session{id: clerks}
}

func (ck *Clerk) do(op Op) Result {
	ck.number++
	for op.Clerk, op.Number = ck.id, ck.number; ; ck.leader = (ck.leader + 1) % len(ck.servers) {
		var result Result
		if ck.send(&op, &result) && result.Number == op.Number {
			return result
		}
	}
}
