// Package mitlab runs a solution of the Raft and key-value labs of MIT's course 6.5840 (formerly
// 6.824) as nodes of Ordeal. The command in ./prepare generates the program that calls Serve.
//
// The labs' signatures differ between years, so this package calls a solution through reflection.
package mitlab

import (
	"fmt"
	"os"
	"reflect"
	"time"

	"ordeal.invalid/blocking"
	"ordeal.invalid/mitlab/labrpc"
	"ordeal.invalid/mitlab/process"
	"ordeal.invalid/ordeal"
)

// Solution holds the entry points of a solution, and facts about its source.
type Solution struct {
	Make, MakePersister any
	Raft                any  // A nil pointer of the type that has Raft's handlers.
	Persists            bool // Raft saves its state, so a node can restart.
	Compacts            bool // Raft's method Snapshot is not the empty one of the skeleton.
	AppliesOnce         bool // The tester rejects a repeated index, as it does since 2022.
	ConfirmsSnapshots   bool // The tester calls CondInstallSnapshot, as it did until 2022.

	// These are nil without a key-value service.
	StartKVServer, MakeClerk any
	KVServer                 any  // Like Raft.
	ServiceCompacts          bool // The service has code for snapshots.
}

// Serve hosts the solution's Raft, or its key-value service if the program's argument is "kv".
func Serve(solution Solution) {
	protocol, boot := newProtocol(&solution), bootRaft
	declareHandlers(&protocol, solution.Raft)
	if len(os.Args) > 1 {
		if os.Args[1] != "kv" || solution.KVServer == nil {
			fmt.Fprintln(os.Stderr, "The only argument is kv, and it needs a key-value service.")
			os.Exit(2)
		}
		declareService(&protocol, &solution)
		declareHandlers(&protocol, solution.KVServer)
		boot = bootService
	} else {
		declareReplica(&protocol, &solution)
	}
	blocking.Serve(protocol, blocking.Program{
		Explore: []string{"solution/"},
		Boot:    func(n *blocking.Node, _ ordeal.Boot) { boot(newNode(n, &solution)) },
	})
}

// The lab's persister takes no time. Its interfaces allow unknown outcomes without any fault: a clerk
// returns ErrMaybe after a conflict, and an early election deposes a leader.
//
// Every second run resembles the tester's hardest tests: a busy cluster takes frequent snapshots, on a
// network that loses and reorders messages.
const (
	anyScenario = `cluster: {protocol: $self, app: register}
disk: {sync: 0ms}
run: {waive: [outcome-unknown]}
workload: {%s}
`
	unreliableScenario = `cluster: {protocol: $self, app: register}
disk: {sync: 0ms}
run: {waive: [outcome-unknown], duration: 8s, delay_after_heal: 5ms, max_events: 600K}
workload: {clients: 10, rate: 20/s, arrival: poisson, keys: 2, %s}
network: {mode: datagram, default: {loss: 10%%, latency: "bimodal(10ms, 250ms, share=20%%)"}}
buggify: 100%%
draw: {cluster.options.snapshot_every: [1, 2, 5, 10], cluster.nodes: [3, 3, 5]}
`
)

func fuzzScenarios(workload string) []string {
	return []string{fmt.Sprintf(anyScenario, workload), fmt.Sprintf(unreliableScenario, workload)}
}

func newProtocol(solution *Solution) ordeal.Protocol {
	return ordeal.Protocol{
		Name: "lab-raft", NodesMin: 3, NodesMax: 5,
		Timeout: time.Second, ShortestTimeout: 150 * time.Millisecond,
		EventCost: 60 * time.Microsecond,
		// The lab's network never duplicates a call, and all servers read one clock.
		Survives: map[string]any{"restart": solution.Persists, "duplicates": false,
			"disk_errors": false, "clock_jumps": false, "clock_drift_ppm": 0},
		Features:   []string{"stalls_in_partial_partitions"}, // The lab has no CheckQuorum.
		Messages:   []ordeal.MessageType{{Name: runningCalls}, {Name: runningAck}},
		Inspectors: []ordeal.Inspector{{Name: "role", Values: []string{"follower", "leader"}}, {Name: "term"}},
		Observes:   []string{"leader_elected", "leader_stepped_down"},
		Options: []ordeal.Option{{Name: "snapshot_every", Type: "count", Default: 10, Max: 40,
			Help: "The approximate number of entries between snapshots. 0 disables snapshots."}},
		FuzzScenarios: fuzzScenarios(""),
	}
}

// raft has the methods that all years have in common.
type raft interface {
	Start(command any) (index, term int, leads bool)
	GetState() (term int, leads bool)
}

// node is one boot of a server.
type node struct {
	*blocking.Node
	solution      *Solution
	network       *network
	persister     interface{ ReadSnapshot() []byte }
	snapshotEvery int
	oversized     bool // The last result of checkLogSize.

	raft  raft
	term  int // With leads, the last result of GetState.
	leads bool
}

func newNode(host *blocking.Node, solution *Solution) *node {
	n := &node{Node: host, solution: solution, network: newNetwork(host)}
	n.Option("snapshot_every", &n.snapshotEvery)
	process.Start(host)
	n.persister = invoke(solution.MakePersister)[0].Interface().(interface{ ReadSnapshot() []byte })
	process.Attach(n.persister)
	return n
}

// ends returns a ClientEnd for each server. Each call first gets its timeout from begin.
func (n *node) ends(begin func(to int) time.Duration) (ends []*labrpc.ClientEnd) {
	for _, member := range n.Members {
		member := member
		ends = append(ends, &labrpc.ClientEnd{Transport: func(method string, arguments, reply any) bool {
			return n.network.call(member, method, arguments, reply, begin(member))
		}})
	}
	return ends
}

// peers returns the ends for Raft. As in the lab, most lost calls fail soon, but some replies can
// arrive several terms later. Frequent calls get the lab's longest delay, because an endless
// exchange of rejections would otherwise take minutes to reach the bound of liveness.
func (n *node) peers() []*labrpc.ClientEnd {
	const promptCalls, delay = 40, 27 * time.Millisecond // For each peer and second.
	second, calls := n.Now, map[int]int{}
	return n.ends(func(to int) time.Duration {
		if n.Now > second+time.Second {
			second, calls = n.Now, map[int]int{}
		}
		if calls[to]++; calls[to] > promptCalls {
			time.Sleep(delay)
		}
		if n.Rand.Intn(3) == 0 {
			return 2500 * time.Millisecond
		}
		return 300 * time.Millisecond
	})
}

// observe reports a change in the result of GetState, and returns whether there was one.
func (n *node) observe() bool {
	term, leads := n.raft.GetState()
	if term == n.term && leads == n.leads {
		return false
	}
	if n.leads {
		n.Observe("leader_stepped_down", uint64(n.term))
	}
	n.term, n.leads = term, leads
	var role uint64
	if leads {
		role = 1
		n.Observe("leader_elected", uint64(term))
	}
	n.Status(role, uint64(term))
	return true
}

// invoke calls a function, and converts each argument to the type of its parameter.
func invoke(function any, arguments ...any) []reflect.Value {
	f := reflect.ValueOf(function)
	values := make([]reflect.Value, len(arguments))
	for i, argument := range arguments {
		values[i] = reflect.ValueOf(argument).Convert(f.Type().In(i))
	}
	return f.Call(values)
}
