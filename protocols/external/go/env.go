package ordeal

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"time"
)

// Env is a node's access to the simulator, from its boot to its crash. Its methods record effects,
// which Ordeal performs in order after the handler returns.
type Env struct {
	ID      int
	Members []int         // All nodes of the group.
	Peers   []int         // The members except this node.
	Voters  []int         // The initial voters.
	Rand    *rand.Rand    // Seeded by Ordeal. Use no other source of randomness.
	Now     time.Duration // The monotonic clock.
	Wall    time.Duration // The wall clock, which faults can step.

	channel       *channel
	options       map[string]json.RawMessage
	bugs          []string
	enabledPoints []string
	syncs         []func() // The callback of each unfinished Sync, oldest first.
	atomicDepth   int
	joined        bool // The next write is atomic with the previous one.
}

// Set returns the bit set of the nodes, for use as a field.
func Set(nodes ...int) uint64 {
	var set uint64
	for _, node := range nodes {
		set |= 1 << node
	}
	return set
}

// Option stores the value of an option in target: a *bool for a flag, a pointer to an integer for a
// count, a *time.Duration, a *[2]time.Duration for a range, or a *string for a choice. It panics if
// the option is not declared or has another type.
func (e *Env) Option(name string, target any) { readOption(e.options, name, target) }

func readOption(options map[string]json.RawMessage, name string, target any) {
	value, declared := options[name]
	if !declared {
		panic(fmt.Sprintf("the option %q is not declared", name))
	}
	if err := json.Unmarshal(value, target); err != nil {
		panic(fmt.Sprintf("option %q: %v", name, err))
	}
}

// Bug reports whether the planted bug is enabled.
func (e *Env) Bug(name string) bool { return contains(e.bugs, name) }

// ---- Network and timers ----

// Send sends a message at once, even if earlier writes are not durable.
func (e *Env) Send(to int, messageType string, data []byte, fields ...uint64) {
	e.channel.declared.messages.require(messageType, len(fields))
	e.do("send").number("to", nodeNumber(to)).text("type", messageType).
		list("fields", fields).bytes("data", data)
}

// SetTimer sets a timer that expires once, or moves the timer with the same name and key.
func (e *Env) SetTimer(name string, key uint64, after time.Duration) {
	e.SetTimerBetween(name, key, after, after)
}

// SetTimerBetween is SetTimer with a delay that Ordeal samples. A negative delay counts as zero.
func (e *Env) SetTimerBetween(name string, key uint64, after, latest time.Duration) {
	e.channel.declared.timers.require(name, 0)
	e.do("timer").text("name", name).number("key", key).
		duration("after", after).duration("latest", latest)
}

// CancelTimer cancels a timer if it is set.
func (e *Env) CancelTimer(name string, key uint64) {
	e.channel.declared.timers.require(name, 0)
	e.do("cancel").text("name", name).number("key", key)
}

// ---- Disk. A crash can lose any write that has not been synced. ----

// Append writes a log entry, after removing any entries from its index on.
func (e *Env) Append(entry Entry) {
	e.write("append").number("index", entry.Index).number("term", entry.Term).
		number("tag", uint64(entry.Tag)).bytes("data", entry.Data)
}

// Truncate removes the log entries from index on.
func (e *Env) Truncate(index uint64) { e.write("truncate").number("index", index) }

// Discard removes the log entries up to and including index.
func (e *Env) Discard(index uint64) { e.write("discard").number("index", index) }

// Put replaces a cell atomically.
func (e *Env) Put(key uint64, data []byte) { e.write("put").number("key", key).bytes("data", data) }

// Drop removes the cells from first to last, inclusive.
func (e *Env) Drop(first, last uint64) { e.write("drop").number("key", first).number("last", last) }

// SaveSnapshot replaces the snapshot atomically.
func (e *Env) SaveSnapshot(snapshot Snapshot) {
	e.write("snapshot").number("index", snapshot.Index).
		bytes("data", snapshot.Data).bytes("header", snapshot.Header)
}

// Atomic calls writes. A crash keeps all of its writes, or none of them.
func (e *Env) Atomic(writes func()) {
	e.atomicDepth++
	writes()
	e.atomicDepth--
	e.joined = e.joined && e.atomicDepth > 0
}

// Sync starts an fsync. It calls then, which may be nil, after all writes so far are durable.
func (e *Env) Sync(then func()) {
	e.syncs = append(e.syncs, then)
	e.do("sync")
}

// Barrier is a blocking fsync: later effects happen after all writes so far are durable.
func (e *Env) Barrier() { e.do("barrier") }

// ---- Clients and Ordeal's state machine ----

// Apply applies a request's Data, or a no-op if command is empty. Unless respondTo is 0, the client
// of that request gets the result.
func (e *Env) Apply(index uint64, command []byte, respondTo uint64) {
	effect := e.do("apply").number("index", index).bytes("data", command)
	if respondTo != 0 {
		effect.number("id", respondTo)
	}
}

// Query responds to a read from the current state of the state machine.
func (e *Env) Query(request Request) {
	e.do("query").number("id", request.ID).bytes("data", request.Data)
}

// Image returns the state of the state machine, for a snapshot.
func (e *Env) Image() []byte {
	e.do("image")
	return e.channel.query().Data
}

// Restore replaces the state of the state machine with an image that was taken at index.
func (e *Env) Restore(index uint64, image []byte) {
	e.do("restore").number("index", index).bytes("data", image)
}

// ReplyOK responds to a write, if the protocol has a StateMachine of its own.
func (e *Env) ReplyOK(id uint64, ok bool) { e.do("reply").number("id", id).flag("ok", ok) }

// ReplyValue responds to the operation "read" of the state machine "register".
func (e *Env) ReplyValue(id, value uint64) { e.do("reply").number("id", id).number("value", value) }

// ReplyList responds to the operation "get" of the state machine "kv".
func (e *Env) ReplyList(id uint64, list []uint64) {
	e.do("reply").number("id", id).list("list", list)
}

// Redirect sends the client to another node. If that is this node, the client tries again later.
func (e *Env) Redirect(id uint64, to int) {
	e.do("redirect").number("id", id).number("to", nodeNumber(to))
}

// Refuse tells the client that the request has not taken effect and never will.
func (e *Env) Refuse(id uint64) { e.do("refuse").number("id", id) }

// Abandon tells the client that the outcome of the request is unknown.
func (e *Env) Abandon(id uint64) { e.do("abandon").number("id", id) }

// ---- Quorums, metrics and other functions of the simulator ----

// IsQuorum reports whether nodes include a quorum of voters. Phase 1 elects, and phase 2 commits.
func (e *Env) IsQuorum(phase int, voters, nodes []int) bool {
	result, _ := e.Get("is_quorum", nil, uint64(phase), Set(voters...), Set(nodes...))
	return result[0] != 0
}

// QuorumSize returns the least number such that any that many voters are a quorum.
func (e *Env) QuorumSize(phase int, voters []int) int {
	result, _ := e.Get("quorum_size", nil, uint64(phase), Set(voters...))
	return int(result[0])
}

// Measure adds a sample to a metric.
func (e *Env) Measure(metric string, value uint64) { e.sample("measure", metric, value) }

// MeasureRatio adds the sample part / whole to a metric whose Statistic is "mean" or "last".
func (e *Env) MeasureRatio(metric string, part, whole uint64) {
	e.sample("measure_ratio", metric, part, whole)
}

// MeasureStopwatch samples the time since any node called "stopwatch_start" with this key.
func (e *Env) MeasureStopwatch(metric string, key uint64) {
	e.sample("stopwatch_measure", metric, key)
}

// CountStopwatches samples the number of stopwatches that have been started and not cleared.
func (e *Env) CountStopwatches(metric string) { e.sample("stopwatch_count", metric) }

func (e *Env) sample(function, metric string, fields ...uint64) {
	e.do("call").text("function", function).text("name", metric).list("fields", fields)
}

// Call calls a function of the wire protocol, such as "propose", and ignores its result.
func (e *Env) Call(function string, data []byte, fields ...uint64) {
	e.do("call").text("function", function).list("fields", fields).bytes("data", data)
}

// Get calls such a function, and returns its integers and its bytes. It does not return if the
// node has crashed in an earlier Barrier.
func (e *Env) Get(function string, data []byte, fields ...uint64) ([]uint64, []byte) {
	e.do("get").text("function", function).list("fields", fields).bytes("data", data)
	return e.channel.query().result()
}

// ---- Reports ----

// Placement reports that the set replicas[k % len(replicas)] holds key k. It needs the feature
// "placement".
func (e *Env) Placement(replicas ...uint64) { e.do("placement").list("fields", replicas) }

// Observe reports an observation to the checkers.
func (e *Env) Observe(observation string, fields ...uint64) {
	e.ObserveCommand(observation, nil, fields...)
}

// ObserveCommand reports an observation that includes a command, such as "chosen".
func (e *Env) ObserveCommand(observation string, command []byte, fields ...uint64) {
	e.channel.declared.observes.require(observation, 0)
	e.do("observe").text("type", observation).list("fields", fields).bytes("data", command)
}

// Status reports the values of all inspectors, in the order of their declaration.
func (e *Env) Status(values ...uint64) {
	e.channel.declared.inspectors.require("Status", len(values))
	e.do("status").list("fields", values)
}

// Cover reports that a coverage point was reached.
func (e *Env) Cover(name string) {
	e.channel.declared.coverage.require(name, 0)
	e.do("cover").text("name", name)
}

// ChargeCPU occupies the node's CPU. Later messages and writes wait for it.
func (e *Env) ChargeCPU(duration time.Duration) { e.do("charge_cpu").duration("value", duration) }

// Buggify reports whether the node should take this unusual path now.
func (e *Env) Buggify(name string) bool {
	if !contains(e.enabledPoints, name) {
		return false
	}
	e.do("buggify").text("name", name)
	return e.channel.query().Fire
}

// Notef adds a line to the trace.
func (e *Env) Notef(format string, arguments ...any) {
	e.do("note").text("text", fmt.Sprintf(format, arguments...))
}

// Exit ends the node on purpose, and does not return. The node's writes survive, and it restarts.
func (e *Env) Exit(reason string) {
	e.do("exit").text("text", reason)
	panic(exited{})
}

func (e *Env) do(action string) *effects { return e.channel.effects.begin(action) }

func (e *Env) write(action string) *effects {
	effect := e.do(action)
	if e.joined {
		effect.flag("joined", true)
	}
	e.joined = e.atomicDepth > 0
	return effect
}

func contains(names []string, wanted string) bool {
	for _, name := range names {
		if name == wanted {
			return true
		}
	}
	return false
}
