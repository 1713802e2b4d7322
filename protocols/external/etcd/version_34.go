//go:build !raft36

package main

import (
	pb "go.etcd.io/etcd/raft/raftpb"

	"ordeal.invalid/ordeal"
)

// Version 3.4 needs further precautions around membership changes.
const version34 = true

var versionOptions []ordeal.Option

func (*options) readVersionOptions(*ordeal.Env) {}

// splitMessages holds all messages until the sync, because this version has no asynchronous writes.
func (*node) splitMessages(messages []pb.Message) (early, late []pb.Message) {
	return nil, messages
}
