package ordeal

// This file has the methods for atomic commit.

import (
	"bytes"
	"sort"
)

// TxnVote is a participant's vote.
type TxnVote uint64

// The votes.
const (
	TxnVoteNo       TxnVote = iota
	TxnVoteYes              // The participant must then be able to commit after any crash.
	TxnVoteReadOnly         // Votes to commit, and needs no record and no decision.
)

// KeyAccess is a key that a command reads or writes.
type KeyAccess struct {
	Key    uint64
	Writes bool
}

// TxnPart is the part of a command whose keys belong to one owner.
type TxnPart struct {
	Owner   int
	Command []byte
}

// Transactions has a node's methods for atomic commit: Transactions{Env: env}. The manual page
// observations.md gives their order.
//
// A command is a request's Data, or a result of Split. A txn identifies one attempt to commit it,
// and must be unique across nodes and restarts.
type Transactions struct{ Env *Env }

// Keys returns the keys that the command uses.
func (t Transactions) Keys(command []byte) (keys []KeyAccess) {
	result, _ := t.Env.Get("keys", command)
	for i, key := range result[1:] {
		keys = append(keys, KeyAccess{key, result[0]>>i&1 != 0})
	}
	return keys
}

// Split returns a command for each owner(key), in ascending order, with only its keys.
func (t Transactions) Split(command []byte, owner func(key uint64) int) (parts []TxnPart) {
	sets := map[int]uint64{}
	for i, access := range t.Keys(command) {
		sets[owner(access.Key)] |= 1 << i
	}
	for shard := range sets {
		parts = append(parts, TxnPart{Owner: shard})
	}
	sort.Slice(parts, func(i, j int) bool { return parts[i].Owner < parts[j].Owner })
	for i := range parts {
		_, parts[i].Command = t.Env.Get("part", command, sets[parts[i].Owner])
	}
	return parts
}

// Allowed returns false if the state machine would now reject the command, as for an overdraft.
func (t Transactions) Allowed(command []byte) bool {
	result, _ := t.Env.Get("allowed", command)
	return result[0] != 0
}

// Read returns a transaction's result for Respond, without applying its writes.
func (t Transactions) Read(command []byte) []byte {
	_, result := t.Env.Get("query", command)
	return result
}

// Apply applies a committed command without a log index, and returns its result.
func (t Transactions) Apply(command []byte) []byte {
	_, result := t.Env.Get("apply", command, 0)
	return result
}

// Respond responds with one result per shard, in any order, or with none if Allowed failed.
func (t Transactions) Respond(request uint64, results ...[]byte) {
	t.Env.Call("reply", bytes.Join(results, nil), request)
}

// Begun reports "txn_begun": this node requests votes for a request's ID, or for 0 if none.
func (t Transactions) Begun(txn uint64, participants []int, request uint64) {
	t.Env.Observe("txn_begun", txn, Set(participants...), request)
}

// Voted reports "txn_voted", in the handler that writes or recovers the vote.
func (t Transactions) Voted(txn uint64, vote TxnVote) {
	t.Env.Observe("txn_voted", txn, uint64(vote))
}

// Decided reports "txn_decided", in the handler that makes, learns or recovers the decision.
func (t Transactions) Decided(txn uint64, commit bool) {
	t.Env.Observe("txn_decided", txn, flagField(commit))
}

// DecidedHeuristically reports "txn_decided" for a participant in doubt that stops waiting.
func (t Transactions) DecidedHeuristically(txn uint64, commit bool) {
	t.Env.Observe("txn_decided", txn, flagField(commit), 1)
}

// Locked reports "locked": this node takes a lock, or takes it again after a restart.
func (t Transactions) Locked(key, txn uint64, exclusive bool) {
	t.Env.Observe("locked", key, txn, flagField(exclusive))
}

// Unlocked reports "unlocked": this node releases a lock.
func (t Transactions) Unlocked(key, txn uint64) { t.Env.Observe("unlocked", key, txn) }

func flagField(flag bool) uint64 {
	if flag {
		return 1
	}
	return 0
}
