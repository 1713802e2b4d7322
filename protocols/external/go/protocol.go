package ordeal

import "time"

// Protocol is the hello reply. Name and Timeout are required.
type Protocol struct {
	Name string `json:"name"`
	// Timeout is the protocol's longest timeout. Options can add to it.
	Timeout time.Duration `json:"timeout"`
	Summary string        `json:"summary,omitempty"`
	// StateMachine is "ordeal" (the default), "register" or "kv".
	StateMachine string `json:"state_machine,omitempty"`
	// App restricts Ordeal's state machine to one app, such as "kv".
	App string `json:"app,omitempty"`
	// Consistency is "linearizable" (the default), "sequential" or "eventual".
	Consistency string         `json:"consistency,omitempty"`
	Messages    []MessageType  `json:"messages,omitempty"`
	Timers      []string       `json:"timers,omitempty"`
	Inspectors  []Inspector    `json:"inspectors,omitempty"`
	Options     []Option       `json:"options,omitempty"`
	Observes    []string       `json:"observes,omitempty"`
	Bugs        []Bug          `json:"bugs,omitempty"`
	Coverage    []string       `json:"coverage,omitempty"`
	Buggify     []BuggifyPoint `json:"buggify,omitempty"`
	Features    []string       `json:"features,omitempty"`
	// Survives overrides members of the default fault model, such as "needs_first_member".
	Survives             map[string]any `json:"survives,omitempty"`
	InapplicableCheckers []string       `json:"inapplicable_checkers,omitempty"`
	NodesMax             int            `json:"nodes_max,omitempty"`
	NodesMin             int            `json:"nodes_min,omitempty"`
	// Ballots is "classic" (the default), "fast", "preaccept" or "rewritable".
	Ballots string `json:"ballots,omitempty"`
	// FastQuorums holds the size of a fast quorum for 1, 2, 3, ... voters.
	FastQuorums []int `json:"fast_quorums,omitempty"`
	// ShortestTimeout is the least time after which a node gives up on a peer.
	ShortestTimeout time.Duration `json:"shortest_timeout,omitempty"`
	// EventCost, BootCost and IdleCost estimate the CPU time of an event, of a node's boot, and of
	// a simulated second of an idle node. The fuzzer sizes its runs by them.
	EventCost time.Duration `json:"event_cost,omitempty"`
	BootCost  time.Duration `json:"boot_cost,omitempty"`
	IdleCost  time.Duration `json:"idle_cost,omitempty"`
	// Each of these promises enables a checker, which the wire protocol's manual page names.
	WriteCopies        int           `json:"write_copies,omitempty"`
	AckCopies          int           `json:"ack_copies,omitempty"`
	NonblockingCrashes int           `json:"nonblocking_crashes,omitempty"`
	RepairDelay        time.Duration `json:"repair_delay,omitempty"`
	ScrubInterval      time.Duration `json:"scrub_interval,omitempty"`
	// Tolerates and FewestServing have one item for each group size, from one node. They are for
	// protocols that do not depend on a majority.
	Tolerates     []int `json:"tolerates,omitempty"`
	FewestServing []int `json:"fewest_serving,omitempty"`
	// Events are the types for Env.Report, and Invariants are the checkers that receive them.
	Events     []EventType `json:"events,omitempty"`
	Invariants []Invariant `json:"invariants,omitempty"`
	// Isolation is the isolation level of transactions, such as "snapshot-isolation".
	Isolation string `json:"isolation,omitempty"`
	// Witnesses hold no data, and Faulty members are not checked. Both list positions in the
	// group: 0 is the first member, and -1 is the last.
	Witnesses []int `json:"witnesses,omitempty"`
	Faulty    []int `json:"faulty,omitempty"`
	// LearnersMax limits the members that are not voters. 0 means any number.
	LearnersMax int `json:"learners_max,omitempty"`
	// ElectionQuorums and CommitQuorums hold the sizes for 1, 2, 3, ... voters, if they are not
	// majorities.
	ElectionQuorums []int    `json:"election_quorums,omitempty"`
	CommitQuorums   []int    `json:"commit_quorums,omitempty"`
	Metrics         []Metric `json:"metrics,omitempty"`
	Paper           string   `json:"paper,omitempty"`
	Rules           []Rule   `json:"rules,omitempty"`
	// FuzzScenarios are partial scenarios in YAML, whose other keys the fuzzer samples.
	FuzzScenarios []string `json:"fuzz_scenarios,omitempty"`
	// UnusedMessages are never sent, so no nemesis aims at them.
	UnusedMessages []string `json:"unused_messages,omitempty"`
	// Implements names a protocol whose requests this one serves.
	Implements string `json:"implements,omitempty"`
	// AskedProtocols and AskedApp restrict the groups to which this protocol sends requests.
	AskedProtocols []string `json:"asked_protocols,omitempty"`
	AskedApp       string   `json:"asked_app,omitempty"`
	// Variants replace members of the hello reply if the options match their member "when".
	Variants []map[string]any `json:"variants,omitempty"`
	// KernelMessages are the types that the node still receives after KillHandler.OnKilled.
	KernelMessages []string `json:"kernel_messages,omitempty"`
}

// Metric is a quantity for Env.Measure. Summaries, result files and sweeps show it.
type Metric struct {
	Name string `json:"name"`
	// Unit is "number" (the default), "duration", "fraction" or "bytes".
	Unit string `json:"unit,omitempty"`
	// Statistic is "sum" (the default), "mean", "max", "min" or "last".
	Statistic string `json:"statistic,omitempty"`
}

// Rule is the place in the protocol's paper that states the rule of the checker Name.
type Rule struct {
	Name string `json:"name"`
	Cite string `json:"cite"`
}

// MessageType declares a message. Set Promises if it is a vote or acknowledges durable data.
type MessageType struct {
	Name     string  `json:"name"`
	Fields   []Field `json:"fields,omitempty"`
	Promises bool    `json:"promises,omitempty"`
}

// Field is an integer in a message that traces show and checkers read.
type Field struct {
	Name string `json:"name"`
	// Kind is "number" (the default), "flag", "node", "request", "term", "ballot",
	// "durable_index" or "durable_cell".
	Kind string `json:"kind,omitempty"`
}

// Inspector is a number that Env.Status reports. Values names the values from 0.
type Inspector struct {
	Name   string   `json:"name"`
	Values []string `json:"values,omitempty"`
}

// Option is a key of a scenario's cluster.options.
type Option struct {
	Name string `json:"name"`
	// Type is "flag", "count", "duration", "range" or "choice".
	Type string `json:"type"`
	// Default is a bool, an integer, or a string as in a scenario: "150ms".
	Default any    `json:"default"`
	Help    string `json:"help,omitempty"`
	// Min and Max are inclusive bounds, in nanoseconds for times. The fuzzer samples between them,
	// so a count, a duration and a range need Max.
	Min     int64    `json:"min,omitempty"`
	Max     int64    `json:"max,omitempty"`
	Choices []string `json:"choices,omitempty"`
	// TimeoutFactor times the option's (upper) value is added to Protocol.Timeout.
	TimeoutFactor int `json:"timeout_factor,omitempty"`
	// ShortestTimeoutFactor times its (lower) value is added to Protocol.ShortestTimeout.
	ShortestTimeoutFactor int `json:"shortest_timeout_factor,omitempty"`
}

// Bug is a planted bug. Breaks names the checker that should detect it.
type Bug struct {
	Name   string `json:"name"`
	Breaks string `json:"breaks"`
	Cite   string `json:"cite,omitempty"`
}

// BuggifyPoint is a legal but unusual code path that the fuzzer may select.
type BuggifyPoint struct {
	Name            string `json:"name"`
	Help            string `json:"help"`
	HindersProgress bool   `json:"hinders_progress,omitempty"`
}
