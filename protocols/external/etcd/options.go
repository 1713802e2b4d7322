package main

import (
	"time"

	"go.etcd.io/etcd/raft"

	"ordeal.invalid/ordeal"
)

const (
	// The ratio of etcd's default election timeout to its heartbeat interval.
	electionTicks = 10
	// No run reaches this size limit.
	unlimitedBytes = 1 << 27
)

// commonOptions exist in every version of the library.
var commonOptions = []ordeal.Option{
	{Name: "tick", Type: "duration", Default: "30ms", TimeoutFactor: 2 * electionTicks,
		Min: int64(10 * time.Millisecond), Max: int64(100 * time.Millisecond),
		Help: "A tenth of the shortest election timeout, and by default the heartbeat interval."},
	{Name: "apply_delay", Type: "duration", Default: "10ms", Max: int64(30 * time.Millisecond),
		TimeoutFactor: 1, Help: "The longest time that a committed entry waits to be applied."},
	{Name: "pre_vote", Type: "flag", Default: true,
		Help: "A node polls the voters before it increases its term."},
	{Name: "snapshot", Type: "count", Default: 100, Max: 10000,
		Help: "Applied entries between snapshots; 0 for none."},
	{Name: "catch_up_entries", Type: "count", Default: 10, Max: 5000,
		Help: "Entries that stay in the log before a snapshot, for slow followers."},
	{Name: "message_bytes", Type: "count", Default: 65536, Min: 1024, Max: 1 << 18,
		Help: "The size limit of the entries in one message, and in one batch to apply."},
	{Name: "inflight", Type: "count", Default: 64, Min: 4, Max: 512,
		Help: "Unacknowledged append messages per follower."},
	{Name: "membership", Type: "choice", Default: "single", Choices: []string{"single", "joint"},
		Help: "Change one voter at a time, or all at once by joint consensus."},
	{Name: "joint_time", Type: "duration", Default: "0s", Max: int64(time.Second),
		Help: "The time for which a leader stays in a joint configuration."},
	{Name: "election_ticks", Type: "count", Default: electionTicks, Min: 7, Max: 14,
		Help: "The library's ticks per election timeout. More ticks are shorter."},
	{Name: "heartbeat_ticks", Type: "count", Default: 1, Min: 1, Max: 2,
		Help: "The library's ticks per heartbeat."},
	{Name: "apply_bytes", Type: "count", Default: 1 << 18, Min: 256, Max: 1 << 18,
		Help: "A further size limit of one batch to apply."},
	{Name: "uncommitted_bytes", Type: "count", Default: unlimitedBytes,
		Min: 1024, Max: unlimitedBytes,
		Help: "The size of the uncommitted entries at which a leader drops proposals."},
	{Name: "check_quorum", Type: "flag", Default: true,
		Help: "A leader steps down if it does not hear from a quorum."},
	{Name: "forward_proposals", Type: "flag", Default: false,
		Help: "A follower forwards a write to the leader, and does not redirect the client."},
	{Name: "lease_reads", Type: "flag", Default: false,
		Help: "With check_quorum, a leader confirms reads without a round of heartbeats."},
}

var variants = []map[string]any{
	{"when": map[string]any{"check_quorum": false},
		"features": append([]string{"stalls_in_partial_partitions"}, features...)},
	{"when": map[string]any{"lease_reads": true},
		"unsound": "A deposed leader serves stale reads until its next check of the quorum."},
}

type options struct {
	library        raft.Config   // Without the node's identity and storage.
	tick           time.Duration // The interval between the library's ticks.
	applyDelay     time.Duration
	jointTime      time.Duration
	snapshot       uint64
	catchUpEntries uint64
	membership     string

	// These are false in version 3.4.
	asyncWrites, autoLeave, stepDown bool
}

func option[T any](env *ordeal.Env, name string) (value T) {
	env.Option(name, &value)
	return value
}

func readOptions(env *ordeal.Env) (o options) {
	config := &o.library
	env.Option("election_ticks", &config.ElectionTick)
	env.Option("heartbeat_ticks", &config.HeartbeatTick)
	env.Option("pre_vote", &config.PreVote)
	env.Option("check_quorum", &config.CheckQuorum)
	env.Option("inflight", &config.MaxInflightMsgs)
	env.Option("message_bytes", &config.MaxSizePerMsg)
	env.Option("uncommitted_bytes", &config.MaxUncommittedEntriesSize)
	env.Option("apply_bytes", &config.MaxCommittedSizePerReady)
	if config.MaxCommittedSizePerReady > config.MaxSizePerMsg {
		config.MaxCommittedSizePerReady = config.MaxSizePerMsg
	}
	config.DisableProposalForwarding = !option[bool](env, "forward_proposals")
	if config.CheckQuorum && option[bool](env, "lease_reads") {
		config.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	o.tick = option[time.Duration](env, "tick") * electionTicks / time.Duration(config.ElectionTick)
	env.Option("apply_delay", &o.applyDelay)
	env.Option("joint_time", &o.jointTime)
	env.Option("snapshot", &o.snapshot)
	env.Option("catch_up_entries", &o.catchUpEntries)
	env.Option("membership", &o.membership)
	o.readVersionOptions(env)
	return o
}
