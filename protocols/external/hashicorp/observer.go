package main

import (
	"reflect"

	"github.com/hashicorp/raft"

	"ordeal.invalid/ordeal"
)

// observer reports changes of the library's state in memory. The stores report the rest.
type observer struct {
	env      *ordeal.Env
	raft     *raft.Raft
	votersAt map[uint64]uint64 // The voters of each stored configuration, by its index.

	// Private integers of the library. Its methods do not return all of them, and may block.
	termField, commitField, configField reflect.Value

	// The last known values.
	commit, configIndex, voters uint64
	leaderTerm                  uint64 // 0 unless the node is the leader.
	status                      [4]uint64
}

func newObserver(env *ordeal.Env) *observer {
	return &observer{env: env, votersAt: map[uint64]uint64{}}
}

func (o *observer) attach(r *raft.Raft) {
	fields := reflect.ValueOf(r).Elem()
	o.raft = r
	o.termField = fields.FieldByName("currentTerm")
	o.commitField = fields.FieldByName("commitIndex")
	o.configField = fields.FieldByName("configurations").FieldByName("latestIndex")
}

// activate reports a configuration. The checkers expect it in the event that changes the log or
// restores a snapshot, but the library's goroutine may stall before it switches.
func (o *observer) activate(index, voters uint64) {
	o.votersAt[index], o.voters = voters, voters
	o.env.Observe("config_activated", index, voters)
}

// poll reports the changes since its last call. To keep their order, the adapter calls it before
// each write, before it applies an entry, and after each event.
func (o *observer) poll() {
	if o.raft == nil {
		return
	}
	role, term := o.raft.State(), o.termField.Uint()
	if index := o.configField.Uint(); index != o.configIndex {
		o.configIndex = index
		o.activate(index, o.votersAt[index])
	}
	if commit := o.commitField.Uint(); commit > o.commit {
		o.commit = commit
		if o.leaderTerm != 0 {
			o.env.Observe("commit_advanced", commit, o.leaderTerm, 1)
		} else {
			o.env.Observe("commit_advanced", commit, term, 0)
		}
	}
	if o.leaderTerm != 0 && (role != raft.Leader || term != o.leaderTerm) {
		o.env.Observe("leader_stepped_down", o.leaderTerm)
		o.leaderTerm = 0
	}
	if o.leaderTerm == 0 && role == raft.Leader {
		o.leaderTerm = term
		o.env.Observe("leader_elected", term)
	}
	learners := ordeal.Set(o.env.Members...) &^ o.voters
	if status := [...]uint64{uint64(role), term, o.commit, learners}; status != o.status {
		o.status = status
		o.env.Status(status[:]...)
	}
}

func votersOf(configuration raft.Configuration) (set uint64) {
	for _, server := range configuration.Servers {
		if server.Suffrage == raft.Voter {
			set |= ordeal.Set(nodeAt(server.Address))
		}
	}
	return set
}
