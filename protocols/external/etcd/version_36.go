//go:build raft36

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

const version34 = false

var versionOptions = []ordeal.Option{
	{Name: "inflight_bytes", Type: "count", Default: unlimitedBytes, Min: 1024, Max: unlimitedBytes,
		Help: "The size limit of the unacknowledged entries per follower."},
	{Name: "async_writes", Type: "flag", Default: false,
		Help: "A node starts further batches while earlier ones wait for the disk."},
	{Name: "auto_leave", Type: "flag", Default: false,
		Help: "If joint_time is 0, the library leaves a joint configuration by itself."},
	{Name: "step_down", Type: "flag", Default: false,
		Help: "A leader steps down when it applies its own demotion."},
	{Name: "validate_changes", Type: "flag", Default: true,
		Help: "The library checks a membership change when it is proposed."},
}

func (o *options) readVersionOptions(env *ordeal.Env) {
	config := &o.library
	env.Option("inflight_bytes", &config.MaxInflightBytes)
	if config.MaxSizePerMsg > config.MaxInflightBytes { // The library rejects that.
		config.MaxSizePerMsg = config.MaxInflightBytes
	}
	env.Option("async_writes", &o.asyncWrites)
	env.Option("step_down", &o.stepDown)
	config.AsyncStorageWrites, config.StepDownOnRemoval = o.asyncWrites, o.stepDown
	config.DisableConfChangeValidation = !option[bool](env, "validate_changes")
	o.autoLeave = option[bool](env, "auto_leave") && o.jointTime == 0
}

// splitMessages separates the messages that may precede a batch's sync from the others. It replaces
// a request to the local storage with its responses, because the batch describes the same work.
func (n *node) splitMessages(messages []pb.Message) (early, late []pb.Message) {
	if !n.options.asyncWrites {
		return nil, messages
	}
	for _, m := range messages {
		switch {
		case raft.IsLocalMsgTarget(m.To):
			late = append(late, m.Responses...)
		case m.Type == pb.MsgVote: // It is declared as a promise of the candidate's own vote.
			late = append(late, m)
		default:
			early = append(early, m)
		}
	}
	return early, late
}
