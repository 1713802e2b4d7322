// Command tour is the conformance protocol in Go. README.md describes it.
package main

import (
	"math"
	"os"
	"time"

	"ordeal"
)

const large = math.MaxUint64 - 1
const store = 0 // The node that layers.yaml asks.

type tour struct {
	env    *ordeal.Env
	values map[uint64][]uint64
}

func boot(env *ordeal.Env, disk ordeal.Boot) ordeal.Node {
	os.Stdout.WriteString("an unfinished line")
	t := &tour{env, map[uint64][]uint64{}}
	if env.ID != 0 {
		return t
	}
	env.Status(1)
	env.Observe("term_entered", 2)
	if disk.Reason == "first" {
		t.noteOptions()
		t.writeDisk()
		env.SetTimer("alarm", large, time.Millisecond)
		env.SetTimerBetween("alarm", 1, 20*time.Millisecond, 21*time.Millisecond)
		env.SetTimer("alarm", 2, time.Millisecond)
		env.CancelTimer("alarm", 2)
		return t
	}
	last := disk.Log[len(disk.Log)-1]
	env.Notef("%s: %d cells, %s", disk.Reason, len(disk.Cells), disk.Cells[large])
	env.Notef("log %d to %d: %d %d %s", disk.LogFirst, last.Index, last.Term, last.Tag, last.Data)
	env.Notef("snapshot %d %s", disk.Snapshot.Index, disk.Snapshot.Header)
	env.Restore(disk.Snapshot.Index, disk.Snapshot.Data)
	return t
}

func (t *tour) noteOptions() {
	var (
		on    bool
		count int
		wait  time.Duration
		span  [2]time.Duration
		kind  string
	)
	t.env.Option("on", &on)
	t.env.Option("count", &count)
	t.env.Option("wait", &wait)
	t.env.Option("span", &span)
	t.env.Option("kind", &kind)
	t.env.Notef("options %v %d %v %v %s \"quoted\"", on, count, wait, span[1], kind)
	t.env.Notef("peers %v voters %v", t.env.Peers, t.env.Voters)
	t.env.Notef("quorum of %d, elects %v", t.env.QuorumSize(2, t.env.Members),
		t.env.IsQuorum(1, t.env.Members, t.env.Voters))
}

func (t *tour) writeDisk() {
	env := t.env
	env.Put(1, nil)
	env.Put(2, nil)
	env.Put(large, []byte("cell"))
	env.Drop(1, 2)
	for index := uint64(1); index <= 4; index++ {
		env.Append(ordeal.Entry{Index: index, Term: 2, Tag: 7, Data: []byte("entry")})
	}
	env.Truncate(4)
	env.Apply(1, nil, 0)
	image := env.Image()
	env.Atomic(func() {
		env.SaveSnapshot(ordeal.Snapshot{Index: 1, Data: image, Header: []byte("header")})
		env.Discard(1)
	})
	env.Sync(func() { env.Notef("sync 1") })
	env.Sync(func() { env.Notef("sync 2") })
}

func (t *tour) OnMessage(m ordeal.Message) {
	t.env.Notef("%s from %d: %d %d %d", m.Type, m.From, m.Fields[0], m.Fields[1], m.Data[1])
	t.env.Notef("clocks %d %d", t.env.Now, t.env.Wall)
	t.env.MeasureStopwatch("delay", large)
	t.env.CountStopwatches("samples")
	t.env.Measure("samples", 10)
	t.env.MeasureRatio("ratio", 1, 4)
}

func (t *tour) OnTimer(name string, key uint64) {
	t.env.Send(1, "Large", []byte{0, 255}, large, ordeal.Set(0, 2))
	t.env.Cover("a timer expires")
	t.env.ChargeCPU(7 * time.Nanosecond)
	t.env.Call("stopwatch_start", nil, large)
	t.env.ReportData("rang", []byte("bell"), key)
	t.env.Notef("%s %d detour %v", name, key, t.env.Buggify("detour"))
	if t.env.Bug("panics") {
		panic("planted panic")
	}
}

func (t *tour) OnVoters(voters []int) {
	t.env.Notef("%d voters", len(voters))
	t.env.Observe("voters_changed", 1, ordeal.Set(voters...))
}

func (t *tour) OnDisconnected(peer int) { t.env.Notef("disconnected from %d", peer) }

func (t *tour) OnTransfer(to int) {
	t.env.Notef("transfer to %d", to)
	t.env.Barrier()
	t.env.Exit("transferred")
}

func (t *tour) OnApplied(group int, index uint64, command []byte) {
	t.env.Notef("group %d applied %d: %s", group, index, command)
}

func (t *tour) OnReplied(r ordeal.Reply) {
	t.env.Notef("%s from %d to %d: %d bytes for %d", r.Type, r.From, r.To, len(r.Data), r.ID)
}

func (t *tour) OnGroupChange(joins bool) {
	t.env.Notef("joins %v", joins)
	t.env.Placement(ordeal.Set(t.env.Members...))
	t.env.Put(1, nil)
	t.env.Barrier()
	base, _ := t.env.Get("base", nil)
	t.env.Call("propose", []byte("proposal"), base[0])
}

func (t *tour) OnRequest(r ordeal.Request) {
	old := t.values[r.Key]
	switch {
	case r.Op == "" && r.Read:
		t.env.Call("ask", r.Data, store, 0, 1)
		_, result := t.env.Get("query", r.Data)
		t.env.Notef("a result of %d bytes after index %d", len(result), r.SeenIndex)
		t.env.Query(r)
	case r.Op == "":
		t.env.Abandon(r.ID)
	case t.env.ID != 0:
		t.env.Redirect(r.ID, 0)
	case r.Op == "get":
		t.env.ReplyList(r.ID, old)
	case r.Op == "read":
		t.env.ReplyValue(r.ID, append(old, 0)[0])
	case r.Op == "put" || r.Op == "write":
		t.values[r.Key] = []uint64{r.Value}
		t.env.ReplyOK(ordeal.RequestID(r.Data), true)
	default:
		t.env.Refuse(r.ID)
	}
}

type txnStore struct {
	ordeal.Node
	txns ordeal.Transactions
}

func bootStore(env *ordeal.Env, _ ordeal.Boot) ordeal.Node {
	return txnStore{txns: ordeal.Transactions{Env: env}}
}

func (s txnStore) OnRequest(r ordeal.Request) {
	txns, txn := s.txns, r.ID
	keys, allowed := txns.Keys(r.Data), txns.Allowed(r.Data)
	for _, access := range keys {
		txns.Locked(access.Key, txn, access.Writes)
	}
	txns.Begun(txn, txns.Env.Members, r.ID)
	var results [][]byte
	if allowed {
		vote, execute := ordeal.TxnVoteReadOnly, txns.Read
		if keys[0].Writes {
			vote, execute = ordeal.TxnVoteYes, txns.Apply
		}
		txns.Voted(txn, vote)
		txns.Decided(txn, true)
		for _, part := range txns.Split(r.Data, func(key uint64) int { return int(key % 2) }) {
			results = append(results, execute(part.Command))
		}
	} else {
		txns.Voted(txn, ordeal.TxnVoteNo)
		txns.DecidedHeuristically(txn, false)
	}
	txns.Respond(r.ID, results...)
	for _, access := range keys {
		txns.Unlocked(access.Key, txn)
	}
	txns.Env.Notef("%d keys, %d results", len(keys), len(results))
}

var rings = ordeal.Invariant{
	Name: "rings", Summary: "The leader's alarm rings.",
	Kind: "eventually", Events: []string{"rang"}, AcrossGroups: true,
	OnEvent: func(m *ordeal.Monitor, e ordeal.Event) {
		var count int
		m.Option("count", &count)
		_, repeated := m.First(0)
		*ordeal.State[bool](m) = true
		m.Link(e)
		m.Require(!repeated || count != 9, "%s on %d of %d, %d up, role %d: %d %s %d at %d %d",
			e.Type, e.Node, len(m.Members), len(m.Up), m.Inspect(e.Node, "role"), e.Fields[0],
			e.Data, e.Digest, e.Time, m.Now)
	},
	Check: func(m *ordeal.Monitor) {
		m.Require(*ordeal.State[bool](m) || m.Members[0] != 0, "silence")
	},
}

func declareTheRest(p *ordeal.Protocol) {
	p.Summary, p.Paper, p.App, p.Isolation = "A tour.", "A paper.", "kv", "serializable"
	p.Rules = []ordeal.Rule{{Name: "vote-once", Cite: "5.2"}}
	p.InapplicableCheckers, p.NodesMin = []string{"commit-rule"}, 2
	p.Observes, p.Ballots, p.FastQuorums = []string{"fast_accepted"}, "fast", []int{1, 2}
	p.ElectionQuorums, p.CommitQuorums = nil, nil
	p.Tolerates, p.FewestServing = []int{0, 1}, []int{1}
	p.ShortestTimeout, p.EventCost, p.BootCost, p.IdleCost = time.Millisecond, 1, 2, 3
	p.WriteCopies, p.AckCopies, p.NonblockingCrashes, p.RepairDelay, p.ScrubInterval = 4, 5, 6, 7, 8
	p.Implements, p.AskedProtocols, p.AskedApp = "single", []string{"single"}, "kv"
	p.UnusedMessages, p.FuzzScenarios = []string{"Ack"}, []string{"cluster: {protocol: $self}"}
}

func main() {
	if os.Args[1] == "transactions" {
		ordeal.Serve(ordeal.Protocol{
			Name: "tour", Timeout: time.Second, Features: []string{"own_logs"},
			Observes: []string{"txn_begun", "txn_voted", "txn_decided", "locked", "unlocked"},
		}, bootStore)
		return
	}
	p := ordeal.Protocol{
		Name: "tour", Timeout: time.Second, NodesMax: 2,
		Witnesses: []int{-3}, Faulty: []int{2},
		ElectionQuorums: []int{1, 2}, CommitQuorums: []int{1, 1}, LearnersMax: 1,
		Messages: []ordeal.MessageType{
			{Name: "Large", Fields: []ordeal.Field{{Name: "a"}, {Name: "b"}}},
			{Name: "Ack", Promises: true,
				Fields: []ordeal.Field{{Name: "last", Kind: "durable_index"}}},
		},
		Timers:     []string{"alarm"},
		Inspectors: []ordeal.Inspector{{Name: "role", Values: []string{"follower", "leader"}}},
		Options: []ordeal.Option{
			{Name: "on", Type: "flag", Default: true, Help: "A flag."},
			{Name: "count", Type: "count", Default: 5, Min: 1, Max: 9},
			{Name: "wait", Type: "duration", Default: "2ms", Min: 1e6, Max: 9e6,
				TimeoutFactor: 1, ShortestTimeoutFactor: 1},
			{Name: "span", Type: "range", Default: "1ms..3ms", Min: 1e6, Max: 9e6},
			{Name: "kind", Type: "choice", Default: "b", Choices: []string{"a", "b"}},
		},
		Observes: []string{"term_entered", "voters_changed"},
		Bugs:     []ordeal.Bug{{Name: "panics", Breaks: "protocol-crashed", Cite: "1"}},
		Coverage: []string{"a timer expires"},
		Buggify: []ordeal.BuggifyPoint{
			{Name: "detour", Help: "Does nothing.", HindersProgress: true},
		},
		Survives: map[string]any{"loss": false, "clock_drift_ppm": 100, "rot": "no"},
		Metrics: []ordeal.Metric{
			{Name: "delay", Unit: "duration", Statistic: "max"},
			{Name: "samples"},
			{Name: "ratio", Unit: "fraction", Statistic: "mean"},
		},
		Events:     []ordeal.EventType{{Name: "rang", Fields: []string{"key"}, Durable: true}},
		Invariants: []ordeal.Invariant{rings},
		Variants: []map[string]any{
			{"when": map[string]any{"count": 9}, "unsound": "Nine is too many."},
		},
	}
	mode := os.Args[1]
	if mode == "register" || mode == "kv" {
		p.StateMachine, p.Features = mode, []string{"voters", "transfer", "disconnected"}
	} else {
		p.Consistency = "sequential"
		p.Features = []string{"applied", "replied", "changes_groups", "placement", "learners"}
	}
	if mode == "declarations" {
		declareTheRest(&p)
	}
	ordeal.Serve(p, boot)
}
