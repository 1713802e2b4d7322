package main

import (
	"bytes"
	"reflect"
	"time"

	"github.com/hashicorp/raft"

	"ordeal.invalid/blocking"
	"ordeal.invalid/ordeal"
)

// node is one boot of one server. The adapter's goroutines switch only when they block or call the
// library, so its state needs no locks.
type node struct {
	*blocking.Node
	raft      *raft.Raft // Nil until NewRaft returns.
	timeout   time.Duration
	observer  *observer
	machine   *machine
	snapshots *snapshotStore

	verifiesReads bool
	verifying     bool             // A goroutine is in verifyReads.
	reads         []ordeal.Request // They wait for the next call of VerifyLeader.
}

func boot(host *blocking.Node, disk ordeal.Boot) {
	n := &node{Node: host, observer: newObserver(host.Env)}
	n.machine = &machine{node: n, waiting: map[uint64]bool{}}
	n.timeout = option[time.Duration](n, "timeout")
	n.verifiesReads = option[string](n, "reads") == "verify"

	config, transport := n.config(), newTransport(n)
	n.snapshots = openSnapshots(n, disk.Snapshot)
	store := openStore(n, disk)
	if len(disk.Log) == 0 && disk.Snapshot == nil {
		// BootstrapCluster refuses to finish an attempt that a crash interrupted after the term.
		delete(store.cells, cellTerm)
		must(raft.BootstrapCluster(config, store, store, n.snapshots, transport, n.initialServers()))
	}
	var err error
	n.raft, err = raft.NewRaft(config, n.machine, store, store, n.snapshots, transport)
	must(err)

	n.observer.attach(n.raft)
	n.OnIdle, n.OnRequest, n.OnVoters = n.observer.poll, n.serve, n.changeVoters
	n.OnTransfer = func(to int) { n.raft.LeadershipTransferToServer(serverID(to), address(to)) }
}

func (n *node) config() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID, c.LogOutput, c.LogLevel = serverID(n.ID), traceWriter{n.Env}, "INFO"
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = n.timeout, n.timeout, n.timeout
	c.CommitTimeout, c.SnapshotInterval = n.timeout/2, n.timeout/4
	c.ShutdownOnRemove = false // A demoted leader stays a member.
	n.Option("snapshot", &c.SnapshotThreshold)
	n.Option("trailing_logs", &c.TrailingLogs)
	n.Option("batch", &c.MaxAppendEntries)
	if field := reflect.ValueOf(c).Elem().FieldByName("PreVoteDisabled"); field.IsValid() {
		field.SetBool(!option[bool](n, "pre_vote"))
	}
	return c
}

func (n *node) initialServers() (c raft.Configuration) {
	for _, member := range n.Members {
		server := raft.Server{Suffrage: raft.Nonvoter, ID: serverID(member), Address: address(member)}
		if ordeal.Set(n.Voters...)&ordeal.Set(member) != 0 {
			server.Suffrage = raft.Voter
		}
		c.Servers = append(c.Servers, server)
	}
	return c
}

// changeVoters changes one voter at a time, and gives up at the first error. The leader demotes
// itself last, because it then steps down.
func (n *node) changeVoters(voters []int) {
	isVoter := func(member int) bool { return n.observer.voters&ordeal.Set(member) != 0 }
	for _, member := range voters {
		if !isVoter(member) &&
			n.raft.AddVoter(serverID(member), address(member), 0, n.timeout).Error() != nil {
			return
		}
	}
	for _, member := range append(append([]int{}, n.Peers...), n.ID) {
		if !isVoter(member) || ordeal.Set(voters...)&ordeal.Set(member) != 0 {
			continue
		}
		if n.raft.DemoteVoter(serverID(member), 0, n.timeout).Error() != nil {
			return
		}
		if member == n.ID {
			n.Cover(coverLeaderDemoted)
		}
	}
}

// traceWriter copies the library's log into the trace, without its timestamps.
type traceWriter struct{ env *ordeal.Env }

func (w traceWriter) Write(line []byte) (int, error) {
	_, text, _ := bytes.Cut(bytes.TrimSpace(line), []byte(" "))
	w.env.Notef("%s", text)
	return len(line), nil
}

func option[T any](n *node, name string) (value T) {
	n.Option(name, &value)
	return value
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
