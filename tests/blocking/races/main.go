// Command races is a small Raft over gRPC. The variable RACE plants a race in its election, its
// snapshot or its recovery: each releases the lock between two steps that must be atomic.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"sort"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/encoding"
	"ordeal.invalid/blocking"
	"ordeal.invalid/ordeal"
)

const (
	heartbeat       = 50 * time.Millisecond
	electionTimeout = 150 * time.Millisecond
	snapshotEntries = 16
	noNode          = -1
)

var race = os.Getenv("RACE")

type entry struct {
	Term    uint64
	Data    []byte
	request uint64
}

// stored is the durable state. Log[0] has the index Base+1.
type stored struct {
	Term, Base, BaseTerm uint64
	Vote                 int
	Image                []byte
	Log                  []entry
}

// message requests a vote, or has the entries or the snapshot after Index.
type message struct {
	From                         int
	Term, Index, LogTerm, Commit uint64
	WantsVote, HasImage          bool
	Entries                      []entry
	Image                        []byte
}

type reply struct {
	Term, Match uint64
	OK          bool
}

type raft struct {
	node  *blocking.Node
	peers map[int]*grpc.ClientConn

	mu sync.Mutex
	stored
	leader   int
	applied  uint64
	unsaved  bool // The leader has appended entries since the last save.
	deadline time.Time
	matched  map[int]uint64
	wakers   []chan struct{}
	applying chan struct{}
}

type jsonCodec struct{}

func (jsonCodec) Marshal(value any) ([]byte, error)      { return json.Marshal(value) }
func (jsonCodec) Unmarshal(data []byte, value any) error { return json.Unmarshal(data, value) }
func (jsonCodec) Name() string                           { return "json" }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	encoding.RegisterCodec(jsonCodec{})
	blocking.Serve(ordeal.Protocol{
		Name: "races", Timeout: 2 * electionTimeout, NodesMin: 3, NodesMax: 3, StateMachine: "register",
		EventCost:  100 * time.Microsecond,
		Inspectors: []ordeal.Inspector{{Name: "role", Values: []string{"follower", "leader"}}},
		Observes:   []string{"leader_elected"},
	}, blocking.Program{Boot: boot, Streams: true})
}

// window lets other goroutines take the lock, if this race is planted.
func (r *raft) window(name string) {
	if race == name {
		r.mu.Unlock()
		r.mu.Lock()
	}
}

func boot(node *blocking.Node, _ ordeal.Boot) {
	r := &raft{node: node, peers: map[int]*grpc.ClientConn{}, leader: noNode,
		applying: make(chan struct{}, 1)}
	r.Vote = noNode
	r.mu.Lock()
	r.connect()
	r.window("recovery")
	if data := node.Load(0); len(data) > 0 {
		must(0, json.Unmarshal(data, &r.stored))
	}
	r.restore()
	r.postponeElection()
	r.mu.Unlock()
	node.OnRequest = r.propose
	go r.compact()
	for ; ; time.Sleep(heartbeat / 2) {
		r.campaignIfDue()
	}
}

func (r *raft) connect() {
	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "raft", HandlerType: (*any)(nil),
		Methods: []grpc.MethodDesc{{MethodName: "Step", Handler: func(_ any, _ context.Context,
			decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			var m message
			if err := decode(&m); err != nil {
				return nil, err
			}
			return r.step(m), nil
		}}}}, r)
	go server.Serve(must(net.Listen("tcp", ":7000")))
	retries := grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: 4 * electionTimeout,
		Backoff: backoff.Config{BaseDelay: heartbeat, Multiplier: 1, MaxDelay: heartbeat}})
	for _, id := range r.node.Peers {
		r.peers[id] = must(grpc.Dial(fmt.Sprintf("n%d:7000", id+1), grpc.WithInsecure(), retries))
	}
}

func (r *raft) call(id int, m message) (answer reply, arrived bool) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*electionTimeout)
	defer cancel()
	err := r.peers[id].Invoke(ctx, "/raft/Step", m, &answer, grpc.CallContentSubtype("json"))
	return answer, err == nil
}

func (r *raft) campaignIfDue() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.leader == r.node.ID || time.Now().Before(r.deadline) {
		return
	}
	r.enter(r.Term + 1)
	r.Vote = r.node.ID
	r.save()
	r.postponeElection()
	m := message{From: r.node.ID, Term: r.Term, Index: r.last(), LogTerm: r.termAt(r.last()), WantsVote: true}
	for _, id := range r.node.Peers {
		go func(id int) {
			answer, _ := r.call(id, m)
			r.mu.Lock()
			defer r.mu.Unlock()
			if r.enter(answer.Term); answer.OK && r.Term == m.Term && r.leader == noNode {
				r.lead()
			}
		}(id)
	}
}

func (r *raft) propose(request ordeal.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.leader == r.node.ID {
		r.add(entry{r.Term, request.Data, request.ID})
	} else if r.leader == noNode {
		r.node.Redirect(request.ID, r.node.ID)
	} else {
		r.node.Redirect(request.ID, r.leader)
	}
}

// replicate serves one follower for one term.
func (r *raft) replicate(id int, term, index uint64, wake chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for r.Term == term {
		if r.unsaved { // A sync for each request would delay the heartbeats for too long.
			r.save()
		}
		m := message{From: r.node.ID, Term: term, Index: index, Commit: r.applied}
		if index < r.Base {
			m.Index, m.Image, m.HasImage = r.Base, r.Image, true
		}
		m.LogTerm, m.Entries = r.termAt(m.Index), append([]entry{}, r.Log[m.Index-r.Base:]...)
		r.mu.Unlock()
		answer, arrived := r.call(id, m)
		r.mu.Lock()
		if r.enter(answer.Term); arrived && r.Term == term {
			if index = answer.Match; answer.OK {
				r.matched[id] = index
				r.commit()
			}
		}
		if !arrived || index >= r.last() {
			r.mu.Unlock()
			select {
			case <-wake:
			case <-time.After(heartbeat):
			}
			r.mu.Lock()
		}
	}
}

func (r *raft) step(m message) reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.enter(m.Term); m.Term < r.Term {
		return reply{Term: r.Term}
	}
	if m.WantsVote {
		return r.vote(m)
	}
	r.leader = m.From
	r.postponeElection()
	matches := m.Index <= r.Base || m.Index <= r.last() && r.termAt(m.Index) == m.LogTerm
	if !matches && !m.HasImage {
		return reply{Term: r.Term, Match: r.applied}
	}
	if !matches {
		r.Base, r.BaseTerm, r.Image, r.Log = m.Index, m.LogTerm, m.Image, nil
		r.restore()
	}
	for i, next := range m.Entries {
		index := m.Index + 1 + uint64(i)
		if index > r.last() || index > r.Base && r.termAt(index) != next.Term {
			r.Log = append(r.Log[:index-r.Base-1], next)
		}
	}
	r.save()
	match := m.Index + uint64(len(m.Entries))
	if m.Commit > match {
		m.Commit = match
	}
	r.applyUpTo(m.Commit)
	return reply{r.Term, match, true}
}

func (r *raft) compact() {
	for range r.applying {
		r.mu.Lock()
		if index := r.applied; index >= r.Base+snapshotEntries {
			if r.window("snapshot"); index > r.Base {
				r.BaseTerm, r.Log = r.termAt(index), r.Log[index-r.Base:]
				r.Base, r.Image = index, r.node.Image()
				r.save()
			}
		}
		r.mu.Unlock()
	}
}

func notify(signal chan struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}

// The callers of the remaining methods hold r.mu.

func (r *raft) last() uint64 { return r.Base + uint64(len(r.Log)) }

func (r *raft) save() {
	r.unsaved = false
	r.node.Save(must(json.Marshal(r.stored)))
}

func (r *raft) termAt(index uint64) uint64 {
	if index == r.Base {
		return r.BaseTerm
	}
	return r.Log[index-r.Base-1].Term
}

func (r *raft) restore() {
	if r.applied = r.Base; r.Base > 0 {
		r.node.Restore(r.Base, r.Image)
	}
}

func (r *raft) postponeElection() {
	r.deadline = time.Now().Add(electionTimeout + time.Duration(r.node.Rand.Int63n(int64(electionTimeout))))
}

func (r *raft) enter(term uint64) {
	if term > r.Term {
		if r.leader == r.node.ID { // Its deadline has passed, so it would depose the next leader.
			r.postponeElection()
		}
		r.Term, r.Vote, r.leader = term, noNode, noNode
		r.node.Status(0)
		r.save()
	}
}

func (r *raft) vote(m message) reply {
	lastTerm := r.termAt(r.last())
	isCurrent := m.LogTerm > lastTerm || m.LogTerm == lastTerm && m.Index >= r.last()
	grants := isCurrent && (r.Vote == noNode || r.Vote == m.From)
	if r.window("election"); !grants || r.Term != m.Term {
		return reply{Term: r.Term}
	}
	r.Vote = m.From
	r.save()
	r.postponeElection()
	return reply{Term: r.Term, OK: true}
}

func (r *raft) lead() {
	r.leader, r.matched, r.wakers = r.node.ID, map[int]uint64{}, nil
	r.node.Observe("leader_elected", r.Term)
	r.node.Status(1)
	for _, id := range r.node.Peers {
		wake := make(chan struct{}, 1)
		r.wakers = append(r.wakers, wake)
		go r.replicate(id, r.Term, r.last(), wake)
	}
	r.add(entry{Term: r.Term})
}

func (r *raft) add(next entry) {
	r.Log, r.unsaved = append(r.Log, next), true
	for _, wake := range r.wakers {
		notify(wake)
	}
}

func (r *raft) commit() {
	indexes := []uint64{r.last()}
	for _, id := range r.node.Peers {
		indexes = append(indexes, r.matched[id])
	}
	sort.Slice(indexes, func(i, j int) bool { return indexes[i] < indexes[j] })
	if index := indexes[1]; index > r.applied && r.termAt(index) == r.Term {
		r.applyUpTo(index)
	}
}

func (r *raft) applyUpTo(index uint64) {
	for r.applied < index {
		r.applied++
		next := r.Log[r.applied-r.Base-1]
		r.node.Apply(r.applied, next.Data, next.request)
		notify(r.applying)
	}
}
