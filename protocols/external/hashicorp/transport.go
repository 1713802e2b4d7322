package main

import (
	"io"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"ordeal.invalid/blocking"
)

const (
	port     = 8300
	poolSize = 3 // Idle connections to each peer.
)

func serverID(member int) raft.ServerID { return raft.ServerID(address(member)) }

func address(member int) raft.ServerAddress {
	return raft.ServerAddress(blocking.Addr{Node: member, Port: port}.String())
}

func nodeAt(address raft.ServerAddress) int {
	parsed, err := blocking.ParseAddr(string(address))
	must(err)
	return parsed.Node
}

// streams implements raft.StreamLayer.
type streams struct {
	net.Listener
	node *node
}

func (s streams) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return s.node.Dial(nodeAt(to), port, timeout)
}

// transport adds options and observations to the library's own transport.
type transport struct {
	*raft.NetworkTransport
	node      *node
	pipelines bool
	incoming  chan raft.RPC
}

func newTransport(n *node) *transport {
	listener, err := n.Listen(port)
	must(err)
	network := raft.NewNetworkTransport(streams{listener, n}, poolSize, 2*n.timeout, traceWriter{n.Env})
	t := &transport{network, n, option[bool](n, "pipeline"), make(chan raft.RPC)}
	go t.forward()
	return t
}

func (t *transport) Consumer() <-chan raft.RPC { return t.incoming }

// forward passes calls to the library, and reports the votes that it grants. The store does not see
// a repeated vote.
func (t *transport) forward() {
	for call := range t.NetworkTransport.Consumer() {
		request, isVote := call.Command.(*raft.RequestVoteRequest)
		if !isVote {
			t.incoming <- call
			continue
		}
		results := make(chan raft.RPCResponse, 1)
		t.incoming <- raft.RPC{Command: request, RespChan: results}
		result := <-results
		if result.Error == nil && result.Response.(*raft.RequestVoteResponse).Granted {
			candidate := uint64(nodeAt(t.DecodePeer(request.Candidate)))
			t.node.Observe("voted", request.Term, candidate)
			t.node.Observe("candidate_endorsed", candidate, request.Term)
		}
		call.RespChan <- result
	}
}

func (t *transport) RequestVote(id raft.ServerID, to raft.ServerAddress,
	request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	t.node.Observe("votes_requested", request.Term)
	return t.NetworkTransport.RequestVote(id, to, request, response)
}

func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress,
	request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	err := t.NetworkTransport.AppendEntries(id, to, request, response)
	count := uint64(len(request.Entries))
	if err == nil && response.Success && count > 0 && request.Term == t.node.observer.leaderTerm {
		t.node.Observe("follower_matched", uint64(nodeAt(to)), request.PrevLogEntry+count, request.Term)
	}
	return err
}

func (t *transport) AppendEntriesPipeline(id raft.ServerID,
	to raft.ServerAddress) (raft.AppendPipeline, error) {
	if !t.pipelines {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	t.node.Cover(coverPipeline)
	return t.NetworkTransport.AppendEntriesPipeline(id, to)
}

// InstallSnapshot takes some time, as with a state of realistic size. The library can repeat it
// without a pause, which would otherwise use up a run's events before the liveness checks end.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress,
	request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, data io.Reader) error {
	time.Sleep(t.node.timeout / 4)
	return t.NetworkTransport.InstallSnapshot(id, to, request, response, data)
}

func (t *transport) SetHeartbeatHandler(handler func(raft.RPC)) {
	if option[bool](t.node, "fast_heartbeats") {
		t.NetworkTransport.SetHeartbeatHandler(handler)
	}
}
