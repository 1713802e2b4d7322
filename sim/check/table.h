/*
 * The table of checkers. tests/extending.md lists the steps to add one.
 *
 *     CHECKER(ID, name, fields...)           defines JUDGE_ID; see struct judge_kind in check.h
 *     RULE(ID, CHECKER_ID, id, description)  defines RULE_ID, a safety rule; see rules.h
 *     LIVENESS_RULE(...)                     is a RULE that `run.safety_only` ignores
 *     MONITOR(variable)                      adds a struct monitor to every run; see monitor.h
 *
 * Results list checkers and rules in this order, so append new rows at the end, even a new rule of
 * an older checker. Released names and rule IDs never change. Monitors receive an event in this
 * order too. To expand the table, define any of these macros and include this file.
 */
#ifndef CHECKER
#define CHECKER(id, ...)
#endif
#ifndef RULE
#define RULE(id, checker, name, description)
#endif
#ifndef LIVENESS_RULE
#define LIVENESS_RULE RULE
#endif
#ifndef MONITOR
#define MONITOR(variable)
#endif

/* clang-format off */

CHECKER(ELECTION_SAFETY, "election-safety", .checks = ALGORITHM_RULE,
	.rule = "At most one leader is elected per term, and it has durable votes from a quorum.",
	.source = "Raft, Figure 3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(VOTED) | HEARS(LEADER_ELECTED),
	.unexercised = "no election was reported (SAW_LEADER_ELECTED)",
	.limits = "A sole voter needs no votes. A leader without any votes is also accepted if "
		  "its term precedes the first vote that the group reported. If the protocol "
		  "never reports a candidate's vote for itself, the checker assumes that vote. "
		  "Without `SAW_CONFIG_ACTIVATED`, a candidate that has not applied the last change "
		  "in its log may use the previous voters. A sole voter's election does not count "
		  "if a crash takes its term and all its entries. Without `SAW_TERM_ENTERED`, only "
		  "a durable vote shows that the term has survived.")
RULE(TWO_LEADERS, ELECTION_SAFETY, "two-leaders",
	"Two nodes were elected in the same term.")
RULE(ELECTED_WITHOUT_QUORUM, ELECTION_SAFETY, "elected-without-quorum",
	"A node was elected without durable votes from a quorum.")

CHECKER(VOTE_ONCE, "vote-once", .checks = ALGORITHM_RULE,
	.rule = "A node votes for at most one candidate per term, even across restarts.",
	.source = "Raft, 5.2",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(VOTED),
	.excused_by = EXCUSED_BY_OWN_STATE_LOSS,
	.unexercised = "no vote was reported (SAW_VOTED)",
	.limits = "A vote for `NO_PROCESS` is not a vote, and does not cancel one.")
RULE(DOUBLE_VOTE, VOTE_ONCE, "double-vote",
	"A node voted for two candidates in the same term.")

CHECKER(PERSIST_BEFORE_SEND, "persist-before-send", .checks = ALGORITHM_RULE,
	.rule = "A node sends a vote, promise or acknowledgement only after the state that it "
		"reports is durable.",
	.source = "Raft, Figure 2, State",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(VOTED) | HEARS(PROMISED) | HEARS(ACCEPTED) | HEARS(TXN_VOTED) |
		 HEARS(TXN_DECIDED) | HEARS(FAST_ACCEPTED),
	.excused_by = EXCUSED_BY_NOTHING,
	.unexercised = "no message declared a promise that depends on a write",
	.limits = "Only message types that set `promises` are checked. The checker verifies only "
		  "the state that the message's fields refer to. A promise of an earlier handler "
		  "counts if the first messages of the type show which fields name it, but not "
		  "in `ordeal explore`. An acknowledgement stays true if a snapshot or a later term replaces "
		  "its entry. Without a term, it refers to the entry that its recipient sent. "
		  "A promise that is durable already, a no vote and a coordinator's "
		  "abort need no write, except in `ordeal explore`. After a failed write, it "
		  "also detects two errors: acknowledging an "
		  "index beyond the end of the log, and repeating a vote, promise or accept "
		  "without writing it again. It does not detect a message that carries a term "
		  "whose write failed.")
RULE(SENT_BEFORE_DURABLE, PERSIST_BEFORE_SEND, "sent-before-durable",
	"A node sent a vote, promise or acknowledgement before the state that it reports was "
	"durable.")
RULE(SENT_AFTER_FAILED_WRITE, PERSIST_BEFORE_SEND, "sent-after-failed-write",
	"A node sent a vote, promise or acknowledgement although the write of that state had "
	"failed.")

CHECKER(TERM_MONOTONE, "term-monotone", .checks = ALGORITHM_RULE,
	.rule = "A node's term never decreases, even across restarts, and its messages never "
		"carry a higher term.",
	.source = "Raft, 5.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TERM_ENTERED) | HEARS(VOTED) | HEARS(LEADER_ELECTED) |
		 HEARS(COMMIT_ADVANCED),
	.excused_by = EXCUSED_BY_OWN_STATE_LOSS,
	.unexercised = "no term was reported (SAW_TERM_ENTERED)",
	.limits = "The checker takes a node's current term only from `SAW_TERM_ENTERED` and "
		  "`SAW_VOTED`. An election or a commit in a lower term is a violation, but one "
		  "in a higher term does not raise the recorded term. One handler may report its "
		  "terms and votes in any order. With `forgets_on_restart`, a restart resets the "
		  "term.")
RULE(TERM_DECREASED, TERM_MONOTONE, "term-decreased",
	"A node acted in a term lower than its current term.")
RULE(MESSAGE_TERM_AHEAD, TERM_MONOTONE, "message-term-ahead",
	"A message carried a term that its sender had not entered.")

CHECKER(LEADER_APPEND_ONLY, "leader-append-only", .checks = ALGORITHM_RULE,
	.rule = "A leader never overwrites or removes entries of its own log.",
	.source = "Raft, Figure 3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(LEADER_ELECTED) | HEARS(LEADER_STEPPED_DOWN) | HEARS(APPENDED) |
		 HEARS(TRUNCATED),
	.unexercised = "no leader changed a replicated log",
	.limits = "Not exercised without `SAW_LEADER_STEPPED_DOWN`. A leader may truncate in the "
		  "handler in which it steps down, or after it has entered a later term.")
RULE(LEADER_TRUNCATED, LEADER_APPEND_ONLY, "leader-truncated",
	"A leader removed entries from its own log.")

CHECKER(LOG_TERMS, "log-terms", .checks = ALGORITHM_RULE,
	.rule = "Terms never decrease along a log, and never exceed the node's current term.",
	.source = "Raft, 5.3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(LEADER_ELECTED) | HEARS(APPENDED) | HEARS(TRUNCATED) |
		 HEARS(COMMIT_ADVANCED),
	.unexercised = "no entry was appended to a replicated log",
	.limits = "Entries are compared with the node's term only when the node is elected or "
		  "commits.")
RULE(LOG_TERM_DECREASED, LOG_TERMS, "log-term-decreased",
	"A log entry has a lower term than its predecessor.")
RULE(LOG_TERM_AHEAD, LOG_TERMS, "log-term-ahead",
	"A log entry has a higher term than the node that holds it.")

CHECKER(LOG_MATCHING, "log-matching", .checks = ALGORITHM_RULE,
	.rule = "If two logs have an entry with the same index and term, they are identical up "
		"to that entry.",
	.source = "Raft, Figure 3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(APPENDED) | HEARS(TRUNCATED),
	.unexercised = "no entry was appended to a replicated log",
	.limits = "Not exercised if each member has its own log (`own_logs`). The other checkers "
		  "of replicated logs are also not exercised in that case.")
RULE(LOG_MISMATCH, LOG_MATCHING, "log-mismatch",
	"Two entries with the same index and term differ in command or prefix.")

CHECKER(STATE_MACHINE_SAFETY, "state-machine-safety", .checks = PROPERTY,
	.rule = "All nodes commit and apply the same command at each index, in order, and every "
		"snapshot matches those commands.",
	.source = "Raft, Figure 3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(APPENDED) | HEARS(TRUNCATED) | HEARS(COMMIT_ADVANCED),
	.unexercised = "no command was committed or applied at a log index",
	.limits = "Commands applied at index 0 are not compared. A node may remove committed "
		  "entries if the same handler writes them back or stores a snapshot that covers "
		  "them.")
RULE(COMMITTED_ENTRY_REMOVED, STATE_MACHINE_SAFETY, "committed-entry-removed",
	"A node removed an entry that it had committed.")
RULE(CONFLICTING_COMMIT, STATE_MACHINE_SAFETY, "conflicting-commit",
	"Different commands were committed at the same index.")
RULE(COMMIT_BEYOND_LOG, STATE_MACHINE_SAFETY, "commit-beyond-log",
	"A node's commit index passed the end of its log.")
RULE(APPLIED_OUT_OF_ORDER, STATE_MACHINE_SAFETY, "applied-out-of-order",
	"A node skipped an index or applied one twice.")
RULE(CONFLICTING_APPLY, STATE_MACHINE_SAFETY, "conflicting-apply",
	"Different commands were applied at the same index.")
RULE(APPLY_DIFFERS_FROM_LOG, STATE_MACHINE_SAFETY, "apply-differs-from-log",
	"A node applied a command other than the one in its log.")
RULE(SNAPSHOT_MISMATCH, STATE_MACHINE_SAFETY, "snapshot-mismatch",
	"A snapshot differs from the known state at its index.")
RULE(SNAPSHOT_ROLLBACK, STATE_MACHINE_SAFETY, "snapshot-rollback",
	"A node restored a snapshot older than its applied index.")
RULE(DIGEST_MISMATCH, STATE_MACHINE_SAFETY, "digest-mismatch",
	"The nodes of a server logged different digests for the same index.")

CHECKER(EXACTLY_ONCE, "exactly-once", .checks = PROPERTY,
	.rule = "A write is executed at most once, even if the client retries it.",
	.source = "Ongaro's thesis, 6.3",
	.part_of = PART_OF_SAFE,
	.unexercised = "no write was applied in a way that could reveal a repetition",
	.limits = "Not exercised if the protocol declares `HAPPENS_ONCE` and the app is `decree` "
		  "or a plug-in's own app, because these apps may filter duplicates themselves. "
		  "Without log indexes, [other limits](plugin-apps.md#execution-without-log-indexes) apply.")
RULE(EXECUTED_TWICE, EXACTLY_ONCE, "executed-twice",
	"A write was executed at two indexes, or twice on one replica's state.")

CHECKER(COMMIT_DURABLE, "commit-durable", .checks = ALGORITHM_RULE,
	.rule = "An entry is durable on a quorum when it is committed, and remains durable on a "
		"quorum afterwards.",
	.source = "Raft, 5.3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(APPENDED) | HEARS(TRUNCATED) | HEARS(COMMIT_ADVANCED),
	.unexercised = "no leader reported a commit in a replicated log (SAW_COMMIT_ADVANCED)",
	.limits = "A node still counts towards an entry's quorum if it lost the entry in a wipe, "
		  "to disk corruption, or in a restart with `forgets_on_restart`. At those "
		  "indexes, an entry that the node appends later counts before it is durable. A "
		  "follower's commit is checked only if it is the first commit of that index and "
		  "a leader has been elected. Log compaction is assumed to keep entries in a "
		  "snapshot. Writes are durable after `env_sync`. A sole voter's commit is checked "
		  "when it applies the entry. Without `SAW_CONFIG_ACTIVATED`, a leader may count "
		  "the previous voters, unless it had applied the change before its election.")
RULE(COMMIT_WITHOUT_QUORUM, COMMIT_DURABLE, "commit-without-quorum",
	"A node committed an entry that was not durable on a quorum.")
RULE(COMMIT_LOST_QUORUM, COMMIT_DURABLE, "commit-lost-quorum",
	"A truncation left a committed entry on less than a quorum.")

CHECKER(COMMIT_RULE, "commit-rule", .checks = ALGORITHM_RULE,
	.rule = "A leader commits by counting replicas only for entries of its own term.",
	.source = "Raft, 5.4.2",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(VOTED) | HEARS(LEADER_ELECTED) | HEARS(APPENDED) | HEARS(TRUNCATED) |
		 HEARS(COMMIT_ADVANCED),
	.excused_by = EXCUSED_BY_STATE_LOSS,
	.unexercised = "no leader reported a commit in a replicated log (SAW_COMMIT_ADVANCED)",
	.limits = "Not exercised without `SAW_VOTED`, because protocols that elect leaders "
		  "without votes may safely commit entries of earlier terms. An older entry is "
		  "accepted if all voters store it and have entered the leader's term, if a quorum "
		  "stores a later entry of that term, or if it is committed already.")
RULE(COMMIT_OF_OLD_TERM, COMMIT_RULE, "commit-of-old-term",
	"A leader committed an entry of an earlier term by counting replicas.")

CHECKER(LEADER_COMPLETENESS, "leader-completeness", .checks = ALGORITHM_RULE,
	.rule = "A leader's log or snapshot holds every entry committed in earlier terms.",
	.source = "Raft, Figure 3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(LEADER_ELECTED) | HEARS(APPENDED) | HEARS(TRUNCATED) |
		 HEARS(COMMIT_ADVANCED),
	.unexercised = "no leader was elected after a commit (SAW_LEADER_ELECTED)",
	.limits = "Not exercised without `SAW_COMMIT_ADVANCED`. An entry that the leader's "
		  "snapshot covers counts as present.")
RULE(LEADER_MISSING_ENTRY, LEADER_COMPLETENESS, "leader-missing-entry",
	"A leader lacks an entry that was committed in an earlier term.")

CHECKER(COMMIT_MONOTONE, "commit-monotone", .checks = ALGORITHM_RULE,
	.rule = "A node's commit index decreases only at a restart, and the node applies no "
		"entry beyond it.",
	.source = "Raft, Figure 2, State",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(COMMIT_ADVANCED),
	.unexercised = "no commit was reported (SAW_COMMIT_ADVANCED)",
	.limits = "A node may apply an entry and report its commit later in the same handler.")
RULE(COMMIT_INDEX_DECREASED, COMMIT_MONOTONE, "commit-index-decreased",
	"A node's commit index decreased without a restart.")
RULE(APPLIED_BEFORE_COMMIT, COMMIT_MONOTONE, "applied-before-commit",
	"A node applied an entry beyond its commit index.")

CHECKER(BALLOT_PROMISE, "ballot-promise", .checks = ALGORITHM_RULE,
	.rule = "An acceptor that has promised or accepted a ballot never promises or accepts a "
		"lower one.",
	.source = "Paxos Made Simple, P1a",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(PROMISED) | HEARS(ACCEPTED) | HEARS(FAST_ACCEPTED),
	.excused_by = EXCUSED_BY_OWN_STATE_LOSS,
	.unexercised = "no ballot was reported (SAW_PROMISED, SAW_ACCEPTED)")
RULE(PROMISE_BROKEN, BALLOT_PROMISE, "promise-broken",
	"An acceptor promised or accepted a ballot below an earlier one.")

CHECKER(ONE_VALUE_PER_BALLOT, "one-value-per-ballot", .checks = ALGORITHM_RULE,
	.rule = "At most one value is proposed or accepted in each ballot of a slot.",
	.source = "Paxos Made Simple, 2.2",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(PROPOSED) | HEARS(ACCEPTED) | HEARS(FAST_ACCEPTED),
	.unexercised = "no value was reported (SAW_PROPOSED, SAW_ACCEPTED)",
	.limits = "In a [fast ballot](plugin-observations.md#ballot-rules), different acceptors may vote "
		  "for different values.")
RULE(TWO_VALUES_IN_BALLOT, ONE_VALUE_PER_BALLOT, "two-values-in-ballot",
	"Two values were proposed or accepted in the same ballot.")

CHECKER(SHOWS_SAFE, "shows-safe", .checks = ALGORITHM_RULE,
	.rule = "A proposer has promises from a quorum, and adopts any value that a lower ballot "
		"has chosen or can still choose.",
	.source = "Paxos Made Simple, P2c",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(PROMISED) | HEARS(PROPOSED) | HEARS(ACCEPTED) | HEARS(FAST_ACCEPTED),
	.unexercised = "no proposal was reported (SAW_PROPOSED)",
	.limits = "Not exercised unless the protocol declares `SAW_PROMISED`, `SAW_PROPOSED` and "
		  "`SAW_ACCEPTED`. A promise for a higher ballot also counts towards the quorum "
		  "for a lower ballot. Ballot 0 needs no promises, and neither does a value that a "
		  "lower ballot has chosen. A leader may adopt a whole log, as in Sequence Paxos. "
		  "Other [ballot rules](plugin-observations.md#ballot-rules) change which values are "
		  "safe.")
RULE(PROPOSED_WITHOUT_QUORUM, SHOWS_SAFE, "proposed-without-quorum",
	"A value was proposed before a quorum had promised the ballot.")
RULE(UNSAFE_PROPOSAL, SHOWS_SAFE, "unsafe-proposal",
	"A proposal ignored a value that may have been chosen in a lower ballot.")

CHECKER(AGREEMENT, "agreement", .checks = PROPERTY,
	.rule = "At most one value is chosen per slot, and only after a quorum has accepted it "
		"in one ballot.",
	.source = "Paxos Made Simple, 2.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(ACCEPTED) | HEARS(CHOSEN) | HEARS(VOTERS_CHANGED) | HEARS(FAST_ACCEPTED),
	.unexercised = "no value was chosen (SAW_ACCEPTED, SAW_CHOSEN)",
	.limits = "The quorum of a chosen value is checked only if the protocol declares "
		  "`SAW_ACCEPTED`. A protocol that sets `needs_all_members` must also declare "
		  "`SAW_PROMISED` and `SAW_PROPOSED` for this check. Ordeal does not check that "
		  "the quorums of successive configurations overlap. Other [ballot "
		  "rules](plugin-observations.md#ballot-rules) add fast quorums, or let a slot choose a "
		  "sequence of values.")
RULE(TWO_VALUES_CHOSEN, AGREEMENT, "two-values-chosen",
	"Two values were chosen for the same slot.")
RULE(CHOSEN_WITHOUT_QUORUM, AGREEMENT, "chosen-without-quorum",
	"A value was reported as chosen before a quorum had accepted it.")
RULE(CONFLICTING_VOTERS, AGREEMENT, "conflicting-voters",
	"Two nodes reported different voters for the same index.")

CHECKER(FRESH_READ, "fresh-read", .checks = ALGORITHM_RULE,
	.rule = "A read reflects every write of its keys that any node had applied before the "
		"read was invoked.",
	.source = "Paxos Made Live, 5.2",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(READ_SERVED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.unexercised = "no read was reported (SAW_READ_SERVED)",
	.limits = "The checker does not verify the index that `SAW_READ_SERVED` reports. It "
		  "skips reads that another group forwarded, and protocols that apply commands "
		  "without indexes. A failed compare-and-set counts as a write.")
RULE(STALE_READ, FRESH_READ, "stale-read",
	"A read missed a write of its keys that was applied before the read was invoked.")

CHECKER(ONE_DECISION, "one-decision", .checks = PROPERTY,
	.rule = "All nodes that decide a transaction reach the same decision and never reverse it.",
	.source = "Bernstein, Hadzilacos and Goodman, 1987, AC1, AC2",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TXN_DECIDED),
	.unexercised = "no decision was reported (SAW_TXN_DECIDED)",
	.limits = "Read-only transactions may have either outcome. A wrong heuristic decision is "
		  "a violation, but does not end the run.")
RULE(CONFLICTING_DECISIONS, ONE_DECISION, "conflicting-decisions",
	"A transaction was both committed and aborted.")
RULE(HEURISTIC_DAMAGE, ONE_DECISION, "heuristic-damage",
	"A heuristic decision differs from another decision on the transaction.")

CHECKER(UNANIMITY, "unanimity", .checks = PROPERTY,
	.rule = "A transaction commits only if all participants voted to commit. If all voted to "
		"commit and nothing failed, the transaction does not abort.",
	.source = "Bernstein, Hadzilacos and Goodman, 1987, AC3, AC4",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TXN_BEGUN) | HEARS(TXN_VOTED) | HEARS(TXN_DECIDED),
	.unexercised = "no transaction was reported as committed (SAW_TXN_DECIDED)",
	.limits = "Without `SAW_TXN_BEGUN`, the participants are unknown, so a commit is a "
		  "violation only if a participant explicitly voted no. An abort is a violation "
		  "only if no timer fired and nothing failed in the whole cluster during the "
		  "transaction.")
RULE(VOTE_CHANGED, UNANIMITY, "vote-changed",
	"A participant reversed its vote on a transaction.")
RULE(COMMIT_WITHOUT_ALL_VOTES, UNANIMITY, "commit-without-all-votes",
	"A transaction committed without every participant's vote.")
RULE(NEEDLESS_ABORT, UNANIMITY, "needless-abort",
	"A transaction aborted although all voted to commit and nothing failed.")

CHECKER(LOCKS, "two-phase-locking", .checks = ALGORITHM_RULE,
	.rule = "Locks do not conflict, a participant in doubt keeps its write locks, and a "
		"committed transaction acquires no lock after releasing one.",
	.source = "Bernstein, Hadzilacos and Goodman, 1987, 3.2",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(LOCKED) | HEARS(UNLOCKED),
	.unexercised = "no lock was reported (SAW_LOCKED)",
	.limits = "A participant in doubt may release read locks. A restarted node need not "
		  "retake its locks if it had a pending write at the crash, because that write "
		  "may hold the decision.")
RULE(LOCK_AFTER_UNLOCK, LOCKS, "lock-after-unlock",
	"A committed transaction acquired a lock after releasing one.")
RULE(LOCK_CONFLICT, LOCKS, "lock-conflict",
	"Two transactions held conflicting locks on a key.")
RULE(LOCK_NOT_RECOVERED, LOCKS, "lock-not-recovered",
	"A restarted node granted a lock that an in-doubt transaction still needs.")
RULE(UNLOCK_IN_DOUBT, LOCKS, "unlock-in-doubt",
	"A participant released a write lock while in doubt.")
RULE(LOCK_LEAKED, LOCKS, "lock-leaked",
	"A decided transaction still holds a lock at the end of the run.")

CHECKER(PROTOCOL_CRASHED, "protocol-crashed", .checks = PROPERTY,
	.rule = "The protocol's code does not crash, hang, fail an assertion, corrupt or leak "
		"memory, or misuse the API.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.unexercised = "no node was started",
	.limits = "Leaks are detected only in runs that reach the checks after the heal.")
RULE(ASSERTION_FAILED, PROTOCOL_CRASHED, "assertion-failed",
	"An assertion in the protocol failed.")
RULE(FATAL_SIGNAL, PROTOCOL_CRASHED, "fatal-signal",
	"The protocol's code raised a fatal signal.")
RULE(HANDLER_HANGS, PROTOCOL_CRASHED, "handler-hangs",
	"A call into the protocol did not return.")
RULE(INVALID_WRITE, PROTOCOL_CRASHED, "invalid-write",
	"The protocol wrote to memory that it does not own.")
RULE(INVALID_FREE, PROTOCOL_CRASHED, "invalid-free",
	"The protocol freed an invalid or already freed pointer.")
RULE(MEMORY_LIMIT, PROTOCOL_CRASHED, "memory-limit",
	"A node exceeded its memory limit.")
RULE(API_MISUSE, PROTOCOL_CRASHED, "api-misuse",
	"The protocol misused the API in sim/ordeal.h.")
RULE(MEMORY_LEAK, PROTOCOL_CRASHED, "memory-leak",
	"A node holds unreachable memory at the end of the run.")

CHECKER(NO_HIDDEN_STATE, "no-hidden-state", .checks = PROPERTY,
	.rule = "A plug-in does not modify static data, which would survive crashes and be "
		"shared by all nodes.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.excused_by = EXCUSED_BY_NOTHING,
	.unexercised = "static data is monitored only in plug-ins that are not libraries",
	.limits = "Not exercised for built-in protocols, or for a `library`, whose nodes each "
		  "have their own static data.")
RULE(STATIC_DATA_CHANGED, NO_HIDDEN_STATE, "static-data-changed",
	"A handler changed static data of its plug-in.")

CHECKER(NO_STORM, "no-storm", .checks = PROPERTY,
	.rule = "Messages and timers do not multiply without bound.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.depends_on_timing = true,
	.unexercised = "the run had no events",
	.limits = "Each node is allowed 100,000 events per simulated second and 16 per client "
		  "request. The cluster may exceed that allowance by a burst of 2^20 events, and "
		  "may have 2^20 messages or 1 GiB in flight. If the clock stands still and the protocol "
		  "declares an `event_cost`, the burst is one CPU second, or at least 20,000 events.")
RULE(EVENT_STORM, NO_STORM, "event-storm",
	"Messages or timers multiplied without bound.")

CHECKER(PROGRESS, "progress", .checks = PROPERTY,
	.rule = "While a majority of the nodes is healthy and connected, operations succeed, "
		"even if the other nodes are faulty.",
	.source = "Raft, 2",
	.part_of = PART_OF_LIVE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.depends_on_timing = true,
	.needs_whole_run = true,
	.unexercised = "no period with a healthy majority and active clients was checked",
	.limits = "Not exercised without clients, or if the heal comes before the first window "
		  "ends. During a membership change, the healthy nodes must be a quorum of every "
		  "live configuration.")
LIVENESS_RULE(NO_PROGRESS, PROGRESS, "no-progress",
	"Operations did not succeed although a majority was healthy and connected.")

CHECKER(NOT_DETERMINISTIC, "not-deterministic", .checks = PROPERTY,
	.rule = "Two runs with the same scenario and seed produce the same events.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.excused_by = EXCUSED_BY_NOTHING,
	.unexercised = "the seed was run only once",
	.limits = "Exercised only for the seeds that Ordeal runs twice. Only the first 2^23 "
		  "events of the two runs are compared individually.")
RULE(RUNS_DIVERGE, NOT_DETERMINISTIC, "runs-diverge",
	"Two runs of the same seed differ.")

CHECKER(CONVERGENCE, "convergence", .checks = PROPERTY,
	.rule = "After the heal, all replicas reach the same state. A replay of the committed "
		"commands and a snapshot round trip both reproduce that state.",
	.source = "Raft, 5.3, 7",
	.part_of = PART_OF_LIVE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.eventual = true,
	.depends_on_timing = true,
	.needs_whole_run = true,
	.needs_settling = true,
	.unexercised = "the run ended before the final checks",
	.limits = "Learners must converge too. Members that were removed or stopped after data "
		  "loss are exempt, and so are spare nodes if the protocol has the inspector "
		  "`learners`. Without a log, only the nodes that learned a chosen value are "
		  "compared. The replay and the snapshot round trip need `SAW_COMMIT_ADVANCED`. "
		  "The nodes of a server are compared with `server.final_reads: every_node`.")
LIVENESS_RULE(MEMBER_UNAVAILABLE, CONVERGENCE, "member-unavailable",
	"A member is not running at the end of the run.")
LIVENESS_RULE(APPLIED_INDEXES_DIFFER, CONVERGENCE, "applied-indexes-differ",
	"Members ended the run at different applied indexes.")
LIVENESS_RULE(FINAL_STATES_DIFFER, CONVERGENCE, "final-states-differ",
	"Members ended the run in different states.")
RULE(SNAPSHOT_ROUND_TRIP, CONVERGENCE, "snapshot-round-trip",
	"Restoring a snapshot did not reproduce the state that it was taken from.")
RULE(REPLAY_MISMATCH, CONVERGENCE, "replay-mismatch",
	"A member's state differs from a replay of the committed commands.")

CHECKER(CONSERVATION, "conservation", .checks = PROPERTY,
	.rule = "Transfers between accounts preserve the sum of all balances.",
	.source = "Kingsbury, Jepsen's bank test",
	.part_of = PART_OF_NOTHING,
	.unexercised = "the run ended before the final checks",
	.limits = "The checker applies only to apps whose operations are reads and transfers, "
		  "such as `bank`. Not exercised if a node that holds part of the sum is down or "
		  "in doubt.")
RULE(TOTAL_CHANGED, CONSERVATION, "total-changed",
	"The sum of all balances differs from the initial sum.")

CHECKER(LIVENESS, "liveness", .checks = PROPERTY,
	.rule = "Within a bounded time after the heal, the cluster responds to every request and "
		"keeps a stable leader.",
	.source = "Raft, 5.4",
	.part_of = PART_OF_LIVE,
	.hears = HEARS(LEADER_ELECTED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.eventual = true,
	.depends_on_timing = true,
	.needs_whole_run = true,
	.unexercised = "the run ended before the final checks",
	.limits = "A refusal or an error counts as a response; `usefulness` checks success. If "
		  "some node is unavailable after the heal, the last round of requests may go "
		  "unanswered.")
LIVENESS_RULE(NO_RESPONSE_AFTER_HEAL, LIVENESS, "no-response-after-heal",
	"No operation invoked after the heal got a response.")
LIVENESS_RULE(NO_RESPONSE_WHEN_SETTLED, LIVENESS, "no-response-when-settled",
	"An operation invoked in the settled cluster got no response.")
LIVENESS_RULE(LEADER_UNSTABLE, LIVENESS, "leader-unstable",
	"Elections continued after the heal.")
LIVENESS_RULE(SETTLES_INTERMITTENTLY, LIVENESS, "settles-intermittently",
	"The cluster did not stay settled after the heal.")
LIVENESS_RULE(NO_QUORUM, LIVENESS, "no-quorum",
	"Too few members can vote after the heal.")
LIVENESS_RULE(MEMBER_DOWN, LIVENESS, "member-down",
	"A member is not running after the heal.")
LIVENESS_RULE(REPLICA_LAGS, LIVENESS, "replica-lags",
	"A member did not catch up after the heal.")
LIVENESS_RULE(REPLICA_STATE_DIFFERS, LIVENESS, "replica-state-differs",
	"Members at the same applied index stayed in different states after the heal.")
LIVENESS_RULE(NO_LEADER, LIVENESS, "no-leader",
	"The cluster has no leader after the heal.")
LIVENESS_RULE(LEADER_NOT_VOTER, LIVENESS, "leader-not-voter",
	"The leader after the heal is neither a healthy voter nor a healthy Paxos proposer.")
LIVENESS_RULE(TERMS_DIFFER, LIVENESS, "terms-differ",
	"A member is not in the leader's term after the heal.")
LIVENESS_RULE(TRANSACTION_UNFINISHED, LIVENESS, "transaction-unfinished",
	"A coordinator did not finish a transaction after the heal.")
LIVENESS_RULE(TRANSACTION_IN_DOUBT, LIVENESS, "transaction-in-doubt",
	"A participant stayed in doubt after the heal.")
LIVENESS_RULE(OPERATIONS_PENDING, LIVENESS, "operations-pending",
	"Operations stayed pending after the heal.")

CHECKER(USEFULNESS, "usefulness", .checks = PROPERTY,
	.rule = "Each operation type in the workload succeeds in the settled cluster.",
	.source = "Bernstein, Hadzilacos and Goodman, 1987, AC4",
	.part_of = PART_OF_LIVE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.depends_on_timing = true,
	.needs_whole_run = true,
	.needs_settling = true,
	.unexercised = "no operation type was checked after the heal",
	.limits = "One server is enough, unless `run.every_node_serves` is set. If the app itself "
		  "can reject an operation, such as an append to a full list, it must have "
		  "accepted one at some time in the run. Not exercised if the heal did not "
		  "restore the servers of every key.")
LIVENESS_RULE(NEVER_SUCCEEDS, USEFULNESS, "never-succeeds",
	"An operation type in the workload succeeded through no server of the settled cluster.")

CHECKER(LINEARIZABILITY, "linearizability", .checks = PROPERTY,
	.rule = "Each operation appears to take effect atomically between its invocation and its "
		"response.",
	.source = "Herlihy and Wing, TOPLAS 12(3), 1990",
	.part_of = PART_OF_LINEARIZABLE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.needs_whole_run = true,
	.unexercised = "no history of single operations was checked",
	.limits = "An operation with an unknown outcome may take effect at any time after its "
		  "invocation, or never.")
RULE(NOT_LINEARIZABLE, LINEARIZABILITY, "not-linearizable",
	"No order of the operations agrees with the model and with real time.")
RULE(REFUSED_TOOK_EFFECT, LINEARIZABILITY, "refused-took-effect",
	"An operation took effect although it was refused.")

CHECKER(SERIALIZABILITY, "strict-serializability", .checks = PROPERTY,
	.rule = "Each committed transaction appears to take effect atomically between its "
		"invocation and its response. An aborted transaction has no effect.",
	.source = "Papadimitriou, JACM 26(4), 1979",
	.part_of = PART_OF_LINEARIZABLE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.needs_whole_run = true,
	.unexercised = "no history of transactions was checked",
	.limits = "A transaction that was rejected, for example by a failed comparison, counts "
		  "as a read of the values that caused the rejection. A rejection is not checked "
		  "if the history does not record its condition.")
RULE(INTERNAL_INCONSISTENCY, SERIALIZABILITY, "internal-inconsistency",
	"A transaction contradicts its own reads or writes.")
RULE(FUTURE_READ, SERIALIZABILITY, "future-read",
	"A transaction read a value that it wrote later.")
RULE(UNWRITTEN_READ, SERIALIZABILITY, "unwritten-read",
	"A transaction read a value that was never written.")
RULE(DUPLICATE_ELEMENTS, SERIALIZABILITY, "duplicate-elements",
	"A value that was appended once appears twice.")
RULE(INCOMPATIBLE_ORDER, SERIALIZABILITY, "incompatible-order",
	"Neither of two reads of a list is a prefix of the other.")
RULE(NEGATIVE_BALANCE, SERIALIZABILITY, "negative-balance",
	"A read returned a negative balance.")
RULE(WRONG_TOTAL, SERIALIZABILITY, "wrong-total",
	"A read of all accounts returned the wrong sum.")
RULE(UNEXPLAINED_BALANCE, SERIALIZABILITY, "unexplained-balance",
	"No set of transfers explains the difference between two reads.")
RULE(ABORTED_READ, SERIALIZABILITY, "aborted-read",
	"A transaction read a write of an aborted transaction (G1a).")
RULE(INTERMEDIATE_READ, SERIALIZABILITY, "intermediate-read",
	"A transaction read an intermediate write of another (G1b).")
RULE(WRITE_CYCLE, SERIALIZABILITY, "write-cycle",
	"Write dependencies form a cycle (G0).")
RULE(CIRCULAR_INFORMATION_FLOW, SERIALIZABILITY, "circular-information-flow",
	"Write and read dependencies form a cycle (G1c).")
RULE(LOST_UPDATE, SERIALIZABILITY, "lost-update",
	"Two transactions read and overwrote the same version.")
RULE(READ_SKEW, SERIALIZABILITY, "read-skew",
	"A dependency cycle has one anti-dependency (G-single).")
RULE(LONG_FORK, SERIALIZABILITY, "long-fork",
	"Two readers saw two writes in opposite orders.")
RULE(WRITE_SKEW, SERIALIZABILITY, "write-skew",
	"A dependency cycle has several anti-dependencies (G2-item).")
RULE(READ_YOUR_WRITES, SERIALIZABILITY, "read-your-writes",
	"A session did not see its own write.")
RULE(MONOTONIC_READS, SERIALIZABILITY, "monotonic-reads",
	"A session read an older version after a newer one.")
RULE(MONOTONIC_WRITES, SERIALIZABILITY, "monotonic-writes",
	"A session's writes took effect out of order.")
RULE(WRITES_FOLLOW_READS, SERIALIZABILITY, "writes-follow-reads",
	"A session's write precedes a version that the session had read.")
RULE(NO_SERIAL_ORDER, SERIALIZABILITY, "no-serial-order",
	"No serial order of the transactions explains their reads.")

CHECKER(SNAPSHOT_CONTENTS, "snapshot-contents", .checks = PROPERTY,
	.rule = "A snapshot holds the state, the configuration and the client sessions as of its "
		"index, both when it is taken and when it is restored.",
	.source = "Ongaro's thesis, 5.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(SNAPSHOT_TAKEN) | HEARS(SNAPSHOT_RESTORED),
	.unexercised = "no snapshot was reported (SAW_SNAPSHOT_TAKEN)",
	.limits = "The app's state is replayed only if the commands are in a reported log; "
		  "otherwise `state-machine-safety` compares snapshots with each other. Client "
		  "sessions are compared only between snapshots that have the same index. If a "
		  "protocol does not report a snapshot's configuration or sessions, that part is "
		  "not checked.")
RULE(SNAPSHOT_WRONG_INDEX, SNAPSHOT_CONTENTS, "snapshot-wrong-index",
	"A snapshot was labelled with an index other than that of its state.")
RULE(SNAPSHOT_WRONG_STATE, SNAPSHOT_CONTENTS, "snapshot-wrong-state",
	"A snapshot's state differs from a replay of the committed commands.")
RULE(SNAPSHOT_WRONG_CONFIGURATION, SNAPSHOT_CONTENTS, "snapshot-wrong-configuration",
	"A snapshot's configuration is not the one committed at its index.")
RULE(SNAPSHOT_WRONG_SESSIONS, SNAPSHOT_CONTENTS, "snapshot-wrong-sessions",
	"Two snapshots of one index have different client sessions.")

CHECKER(CONFIGURATION_OVERLAP, "configuration-overlap", .checks = ALGORITHM_RULE,
	.rule = "If two configurations can both elect a leader or commit an entry, their quorums "
		"intersect.",
	.source = "Ongaro's thesis, 4.1, 4.3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(APPENDED) | HEARS(TRUNCATED) | HEARS(COMMIT_ADVANCED) |
		 HEARS(CONFIG_ACTIVATED),
	.unexercised = "no configuration was reported (SAW_CONFIG_ACTIVATED)",
	.limits = "Not exercised without `SAW_CONFIG_ACTIVATED`. The checker skips a "
		  "configuration whose first report was lost in a crash. With unusual quorums "
		  "and many voters, the verdict can be unknown.")
RULE(DISJOINT_CONFIGURATIONS, CONFIGURATION_OVERLAP, "disjoint-configurations",
	"Two configurations that can be in use together have disjoint quorums.")

CHECKER(ACTIVE_CONFIGURATION, "active-configuration", .checks = ALGORITHM_RULE,
	.rule = "A node uses the latest configuration in its log or snapshot, even if that "
		"configuration is not committed.",
	.source = "Ongaro's thesis, 4.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(APPENDED) | HEARS(TRUNCATED) | HEARS(CONFIG_ACTIVATED),
	.unexercised = "no configuration was reported (SAW_CONFIG_ACTIVATED)",
	.limits = "A node is checked after each handler that changes its log. If it has a "
		  "`durable` handler, it may switch after that write is durable. It may adopt the "
		  "configuration of a stored snapshot that replaces its log, even if it has not "
		  "restored the app.")
RULE(STALE_CONFIGURATION, ACTIVE_CONFIGURATION, "stale-configuration",
	"A node used a configuration other than the latest in its log or snapshot.")

CHECKER(JOINT_ELECTION, "joint-election", .checks = ALGORITHM_RULE,
	.rule = "In a joint configuration, a leader has votes from a quorum of the old voters "
		"and from a quorum of the new voters.",
	.source = "Ongaro's thesis, 4.3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(VOTED) | HEARS(LEADER_ELECTED) | HEARS(CONFIG_ACTIVATED),
	.unexercised = "no leader was elected in a joint configuration",
	.limits = "If the leader has a quorum of neither the old nor the new voters, "
		  "`election-safety` reports the violation instead.")
RULE(ELECTED_WITHOUT_JOINT_QUORUM, JOINT_ELECTION, "elected-without-joint-quorum",
	"A leader had a quorum of only one half of a joint configuration.")

RULE(CONFLICTING_SUFFIX_KEPT, LOG_MATCHING, "conflicting-suffix-kept",
	"A node kept entries that follow an entry in conflict with its snapshot.")

CHECKER(LEADER_LEASE, "leader-lease", .checks = ALGORITHM_RULE,
	.rule = "A leader's lease expires before a leader of a higher term is elected or commits.",
	.source = "Ongaro's thesis, 6.4.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(LEADER_ELECTED) | HEARS(LEADER_STEPPED_DOWN) | HEARS(CHOSEN) |
		 HEARS(COMMIT_ADVANCED) | HEARS(LEASE_HELD),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.unexercised = "no lease was reported (SAW_LEASE_HELD)",
	.limits = "The expiry of a lease is measured on its holder's clock. If the protocol "
		  "reports that successors wait for the lease, only their commits are checked, "
		  "not their elections.")
RULE(LEASE_OUTLIVES_LEADER, LEADER_LEASE, "lease-outlives-leader",
	"A lease was still valid after a leader of a higher term had taken over.")

CHECKER(SEQUENTIAL, "sequential-consistency", .checks = PROPERTY,
	.rule = "Writes take effect in log order, and each operation takes effect after the "
		"earlier operations of its client. Reads may be stale.",
	.source = "Lamport, IEEE Transactions on Computers 28(9), 1979",
	.part_of = PART_OF_SEQUENTIAL,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.unexercised = "the protocol does not declare sequential consistency",
	.limits = "The order of the writes is the log's order; no other order is tried. If a "
		  "successful write has no log index, a linearizable history holds, a client that "
		  "reads the initial value after its own write is a violation, and any other "
		  "history is unknown. Reads are not "
		  "compared with real time, and rejected transactions are not checked.")
RULE(CLIENT_ORDER_BROKEN, SEQUENTIAL, "client-order-broken",
	"An operation took effect before an earlier operation of the same client.")
RULE(RESULT_NOT_IN_LOG_ORDER, SEQUENTIAL, "result-not-in-log-order",
	"A replay of the writes in log order does not produce a response.")

CHECKER(PRIMARY_ORDER, "primary-order", .checks = ALGORITHM_RULE,
	.rule = "Transactions are delivered in the order of their epochs and broadcasts, without "
		"gaps. A primary delivers the transactions of earlier epochs before it "
		"broadcasts.",
	.source = "Junqueira, Reed and Serafini, Zab, DSN 2011",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(BROADCAST) | HEARS(DELIVERED),
	.unexercised = "no transaction was reported (SAW_BROADCAST, SAW_DELIVERED)",
	.limits = "Transactions are compared by epoch and counter; `state-machine-safety` "
		  "compares their contents. A snapshot may skip any number of transactions.")
RULE(LOCAL_PRIMARY_ORDER, PRIMARY_ORDER, "local-primary-order",
	"A node skipped, repeated or reordered the transactions of one primary.")
RULE(GLOBAL_PRIMARY_ORDER, PRIMARY_ORDER, "global-primary-order",
	"A node delivered a transaction after one of a later epoch.")
RULE(PRIMARY_INTEGRITY, PRIMARY_ORDER, "primary-integrity",
	"A primary broadcast before it had delivered the transactions of earlier epochs.")
RULE(NEVER_BROADCAST, PRIMARY_ORDER, "never-broadcast",
	"A node delivered a transaction that no primary had broadcast.")
MONITOR(primary_order_monitor)

LIVENESS_RULE(HANDOFF_UNFINISHED, LIVENESS, "handoff-unfinished",
	"After the heal, a hint was not delivered or a migration did not finish.")

CHECKER(KEY_CONVERGENCE, "key-convergence", .checks = PROPERTY,
	.rule = "After the heal, the replicas of each key reach the same value.",
	.source = "Dynamo, 4.7",
	.part_of = PART_OF_LIVE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.eventual = true,
	.needs_settling = true,
	.unexercised = "the protocol has no `replicas_of`, or the cluster did not settle",
	.limits = "Needs `replicas_of` in the protocol that the clients use, directly or "
		  "through a router. Only the results of "
		  "a read on the healed replicas are compared, not their versions.")
LIVENESS_RULE(KEY_REPLICAS_DIFFER, KEY_CONVERGENCE, "key-replicas-differ",
	"After the heal, the replicas of a key kept different values.")

CHECKER(WRITTEN_VALUES, "written-values", .checks = PROPERTY,
	.rule = "An eventually consistent store returns only values that a client wrote to that "
		"key, and none from a refused write.",
	.source = "Dynamo, 4.4",
	.part_of = PART_OF_SAFE,
	.eventual = true,
	.unexercised = "the protocol does not declare eventual consistency",
	.limits = "Only for eventual consistency, because the stronger checks imply it. "
		  "Transactions, and keys with appends or other writes whose results the history "
		  "lacks, are not checked. If `exactly-once` does not apply, a failed comparison "
		  "counts as an unknown outcome.")
RULE(UNWRITTEN_VALUE, WRITTEN_VALUES, "unwritten-value",
	"A key had a value that no client had written to it.")
RULE(REFUSED_VALUE, WRITTEN_VALUES, "refused-value",
	"A key had the value of a write that was refused.")

CHECKER(NO_LOST_WRITE, "no-lost-write", .checks = PROPERTY,
	.rule = "After the replicas have converged, no key has a value that an acknowledged "
		"write or delete had replaced.",
	.source = "Dynamo, 4.6",
	.part_of = PART_OF_SAFE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.eventual = true,
	.needs_settling = true,
	.unexercised = "the protocol has no `replicas_of`, or the cluster did not settle",
	.limits = "Needs `replicas_of`, or a shared log and a consistency weaker than "
		  "linearizability. Under eventual consistency, it applies only if fewer "
		  "than `write_copies` nodes lost data or stay unavailable. If timestamps order "
		  "the writes, or a disk was damaged, a write may lose to an earlier one within "
		  "the clock skew. Results of appends are not checked, except in the transactions "
		  "of a server.")
RULE(WRITE_LOST, NO_LOST_WRITE, "write-lost",
	"The replicas converged on a value that an acknowledged write had replaced.")
RULE(DELETE_UNDONE, NO_LOST_WRITE, "delete-undone",
	"The replicas converged on a value that an acknowledged delete had removed.")
MONITOR(placement_monitor)
/* It follows placement_monitor, because a lost write explains a wrong sum. */
MONITOR(conservation_monitor)

CHECKER(SLOT_OWNERSHIP, "slot-ownership", .checks = ALGORITHM_RULE,
	.rule = "A slot has one owner in each epoch, and a group acquires it only after the "
		"previous owner has released it.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(SLOT_ACQUIRED) | HEARS(SLOT_RELEASED),
	.unexercised = "no slot was reported (SAW_SLOT_ACQUIRED)",
	.limits = "The checker relies on the reported slots. It does not verify that a group "
		  "serves only those.")
RULE(TWO_OWNERS_IN_EPOCH, SLOT_OWNERSHIP, "two-owners-in-epoch",
	"Two groups acquired a slot in the same epoch.")
RULE(SLOT_NOT_RELEASED, SLOT_OWNERSHIP, "slot-not-released",
	"A group acquired a slot that another group had not released.")

CHECKER(NO_LOST_KEY, "no-lost-key", .checks = PROPERTY,
	.rule = "A group acquires a slot with the keys and values that the previous owner released.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(SLOT_ACQUIRED) | HEARS(SLOT_RELEASED),
	.unexercised = "no slot changed its owner (SAW_SLOT_RELEASED, SAW_SLOT_ACQUIRED)",
	.limits = "The checker compares the number of keys and the contents that the two owners "
		  "report.")
RULE(SLOT_CONTENTS_CHANGED, NO_LOST_KEY, "slot-contents-changed",
	"A migration lost or changed keys of a slot.")
MONITOR(slots_monitor)

CHECKER(MUTUAL_EXCLUSION, "mutual-exclusion", .checks = PROPERTY,
	.rule = "The accesses of two lock holders never interleave at the resource, and two "
		"clients never hold a lock under valid leases at the same time.",
	.source = "Jepsen, etcd 3.4.3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TOKEN_HELD) | HEARS(TOKEN_REQUESTED) | HEARS(TOKEN_RELEASED) |
		 HEARS(TOKEN_USED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.unexercised = "no lock holder was reported (SAW_TOKEN_HELD, SAW_TOKEN_USED)",
	.limits = "Accesses are checked only if the resource reports `SAW_TOKEN_USED`, and "
		  "leases only if the client declares `SAW_TOKEN_REQUESTED`. A lease is measured "
		  "on its holder's clock, and ends at a release or a restart. A client may still "
		  "believe that it holds a lock after its lease has ended.")
RULE(ACCESSES_INTERLEAVE, MUTUAL_EXCLUSION, "accesses-interleave",
	"The resource accepted a holder's access after a later access by another holder.")
RULE(LOCK_LEASES_OVERLAP, MUTUAL_EXCLUSION, "lock-leases-overlap",
	"Two clients held one lock under valid leases.")

CHECKER(TOKEN_ORDER, "token-order", .checks = PROPERTY,
	.rule = "Each acquisition of a lock gets a new and higher fencing token, and the "
		"resource never accepts a token below one that it has accepted.",
	.source = "Jepsen, etcd 3.4.3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TOKEN_HELD) | HEARS(TOKEN_REQUESTED) | HEARS(TOKEN_USED),
	.unexercised = "no fencing token was reported (SAW_TOKEN_HELD, SAW_TOKEN_USED)",
	.limits = "Acquisitions are not checked unless the client declares "
		  "`SAW_TOKEN_REQUESTED`. Concurrent acquisitions may get their tokens in either "
		  "order. Tokens of different locks are not compared.")
RULE(TOKEN_REUSED, TOKEN_ORDER, "token-reused",
	"Two acquisitions of a lock got the same token.")
RULE(TOKEN_DECREASED, TOKEN_ORDER, "token-decreased",
	"A token was below one that was held before the lock was requested.")
RULE(STALE_TOKEN_ACCEPTED, TOKEN_ORDER, "stale-token-accepted",
	"The resource accepted a token below one that it had accepted.")
MONITOR(tokens_monitor)

CHECKER(LEASE_EXPIRY, "lease-expiry", .checks = PROPERTY,
	.rule = "A session does not expire until its TTL has passed since its last renewal.",
	.source = "etcd API guarantees",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(SESSION_RENEWED) | HEARS(SESSION_ENDED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.unexercised = "no session expired (SAW_SESSION_ENDED)",
	.limits = "Not exercised unless a session expires. A revocation may come at any time. "
		  "The TTL runs from the first report of a renewal, and there is no upper bound "
		  "on the expiry. Session IDs must not be reused. A renewal at index 0 is "
		  "ignored after the session has ended.")
RULE(SESSION_EXPIRED_EARLY, LEASE_EXPIRY, "session-expired-early",
	"A session expired within its TTL after a renewal.")

CHECKER(SESSION_CLEANUP, "session-cleanup", .checks = PROPERTY,
	.rule = "After the heal, every session that is no longer renewed ends.",
	.source = "ZooKeeper Programmer's Guide",
	.part_of = PART_OF_LIVE,
	.hears = HEARS(SESSION_ENDED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.needs_settling = true,
	.unexercised = "no session expired (SAW_SESSION_ENDED), or the cluster did not settle",
	.limits = "Not exercised unless a session expires and the protocol has the inspector "
		  "`open_sessions`. Only the checks after the heal can detect a violation, so "
		  "live clients must close their sessions when the workload ends.")
LIVENESS_RULE(SESSION_NEVER_ENDS, SESSION_CLEANUP, "session-never-ends",
	"A session was still open long after the heal.")

CHECKER(EPHEMERAL_KEYS, "ephemeral-keys", .checks = PROPERTY,
	.rule = "An ephemeral key does not exist after its session has ended.",
	.source = "ZooKeeper Programmer's Guide",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(SESSION_ENDED) | HEARS(SESSION_KEY_READ),
	.unexercised = "no ephemeral key was read (SAW_SESSION_KEY_READ)",
	.limits = "Only responses that report `SAW_SESSION_KEY_READ` are checked. A stale read "
		  "may return a key if it reflects an index before the session's end. The "
		  "checker does not verify that index.")
RULE(KEY_OUTLIVES_SESSION, EPHEMERAL_KEYS, "key-outlives-session",
	"A response contained a key of a session that had ended.")
MONITOR(sessions_monitor)

CHECKER(WATCH_ORDER, "watch-order", .checks = PROPERTY,
	.rule = "A watch delivers every change of its keys once, in revision order.",
	.source = "etcd API guarantees",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(KEY_CHANGED) | HEARS(WATCH_STARTED) | HEARS(WATCH_DELIVERED) |
		 HEARS(WATCH_PROGRESS),
	.unexercised = "no watch delivered a change (SAW_WATCH_DELIVERED)",
	.limits = "Not exercised without `SAW_KEY_CHANGED` and `SAW_WATCH_STARTED`. A watch may "
		  "lag without bound, and may start at a future revision. `SAW_WATCH_STARTED` "
		  "resets its position, so the checker does not verify a new listing after a "
		  "compaction.")
RULE(WATCH_GAP, WATCH_ORDER, "watch-gap",
	"A watch skipped a change.")
RULE(WATCH_OUT_OF_ORDER, WATCH_ORDER, "watch-out-of-order",
	"A watch delivered a change twice or out of order.")
RULE(WATCH_WRONG_EVENT, WATCH_ORDER, "watch-wrong-event",
	"A watch delivered a key or value that the revision did not store.")
MONITOR(watches_monitor)

CHECKER(BLOCK_RECOVERABLE, "block-recoverable", .checks = PROPERTY,
	.rule = "The disks hold enough intact fragments to recover each closed block, and only "
		"faults reduce their number.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(BLOCK_WRITTEN) | HEARS(FRAGMENT_ENCODED) | HEARS(BLOCK_PLACED) |
		 HEARS(BLOCK_DELETED),
	.unexercised = "no block was closed (SAW_BLOCK_WRITTEN, SAW_BLOCK_PLACED)",
	.limits = "The checker compares the cells with the writer's fragments, and assumes that "
		  "any k of them decode; `block-contents` tests the decoding, and "
		  "`block-repair` the repairs. The verdict is unknown if faults alone destroy a "
		  "block.")
RULE(BLOCK_LOST, BLOCK_RECOVERABLE, "block-lost",
	"Too few fragments of a closed block are left to recover it.")
RULE(REDUNDANCY_REDUCED, BLOCK_RECOVERABLE, "redundancy-reduced",
	"A closed block lacks more fragments than faults have destroyed.")

CHECKER(BLOCK_CONTENTS, "block-contents", .checks = PROPERTY,
	.rule = "A read or a repair decodes the bytes that were written to the block.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(BLOCK_WRITTEN) | HEARS(BLOCK_READ),
	.unexercised = "no block was read (SAW_BLOCK_READ)",
	.limits = "The checker sees the decoded block. The client's response is left to "
		  "`linearizability`.")
RULE(BLOCK_CONTENTS_DIFFER, BLOCK_CONTENTS, "block-contents-differ",
	"A block was read with other bytes than were written.")
MONITOR(blocks_monitor)

RULE(PROGRAM_EXITED, PROTOCOL_CRASHED, "program-exited",
	"An external program exited while it handled an event.")

RULE(SESSION_RESURRECTED, LEASE_EXPIRY, "session-resurrected",
	"A session was renewed after it had ended.")

CHECKER(RESPONSIVENESS, "responsiveness", .checks = PROPERTY,
	.rule = "In a healthy cluster, every server responds, and a request gets its response "
		"without help from a later request or a retry.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_LIVE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.depends_on_timing = true,
	.needs_whole_run = true,
	.needs_settling = true,
	.unexercised = "no single request was checked in the settled cluster",
	.limits = "A redirect, a refusal or an error counts as a response. A dropped request "
		  "is at most inconclusive, except in the cases that [Single "
		  "requests](verdicts.md#single-requests) lists.")
LIVENESS_RULE(REQUEST_HELD, RESPONSIVENESS, "request-held",
	"A request waited in an idle cluster, and succeeded only after the next request.")
LIVENESS_RULE(REQUEST_DROPPED, RESPONSIVENESS, "request-dropped",
	"A server that had to respond to a request did not.")

CHECKER(REPLICA_AGREEMENT, "replica-agreement", .checks = PROPERTY,
	.rule = "Replicas that have applied the same commands are in the same state, whether or "
		"not the cluster settles.",
	.source = "Schneider, ACM Computing Surveys 22(4), 1990",
	.part_of = PART_OF_SAFE,
	.eventual = true,
	.needs_whole_run = true,
	.unexercised = "no two running replicas ended with the same commands applied",
	.limits = "All running nodes are compared before the final reads, even those that "
		  "the heal left out. So is the state that a node had at each crash between two "
		  "handlers, if another node or a replay of the log has the same commands. If "
		  "`state-machine-safety` does not apply, two nodes must also have the same log up "
		  "to their applied index. Without a shared log, two nodes must have applied the "
		  "same commands in any order, and must not have restored a snapshot or imported "
		  "or dropped a key since they booted. Under eventual consistency, such nodes are "
		  "compared only after the heal has restored them; otherwise also before the last "
		  "probes. Without log indexes, each key "
		  "is also [compared after each "
		  "write](plugin-apps.md#execution-without-log-indexes).")
RULE(STATES_DIFFER_AT_INDEX, REPLICA_AGREEMENT, "states-differ-at-index",
	"Two replicas had different states at the same applied index.")
RULE(STATE_DIFFERS_FROM_LOG, REPLICA_AGREEMENT, "state-differs-from-log",
	"A replica's state differed from a replay of the log up to its applied index.")
RULE(REPLICAS_DIVERGED, REPLICA_AGREEMENT, "replicas-diverged",
	"Two replicas without a shared log applied the same commands and reached different states.")
MONITOR(replica_agreement_monitor)

CHECKER(CONVERGED_READS, "converged-reads", .checks = PROPERTY,
	.rule = "After the replicas have converged, a read returns the value that they hold.",
	.source = "Vogels, Eventually Consistent, CACM 52(1), 2009",
	.part_of = PART_OF_SAFE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.eventual = true,
	.needs_settling = true,
	.unexercised = "no final read of a weakly consistent store was compared with its replicas",
	.limits = "Needs `replicas_of` or a shared log. Not exercised under linearizability, which "
		  "implies it, or if the heal left out a running node of the store. It skips a key "
		  "if a replica's disk is still corrupt. A node that is not a replica of a key may "
		  "answer in place of one, unless the inspector `stand_in_reads` rules that out. "
		  "Reads of such keys are then a violation only if at least four are wrong and none "
		  "returns a stored value. After any other wrong read, the checker is not exercised.")
RULE(FINAL_READ_DIFFERS, CONVERGED_READS, "final-read-differs",
	"A final read did not return the value on which the replicas had converged.")

CHECKER(ACK_DURABLE, "ack-durable", .checks = PROPERTY,
	.rule = "A write is acknowledged only after it is durable on the declared number of in-sync "
		"replicas, and their set never falls below its minimum size.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(APPENDED) | HEARS(IN_SYNC_CHANGED),
	.unexercised = "the protocol does not declare `ack_copies`, or acknowledged no write",
	.limits = "Needs `ack_copies` and a replicated log. The checker reads the disks, but takes "
		  "the in-sync replicas from the responding node. A copy counts even if it was "
		  "truncated or destroyed later, because its acknowledgement may be in flight. A "
		  "retry is not checked if the node knows the write only from a snapshot.")
RULE(ACK_WITHOUT_COPIES, ACK_DURABLE, "ack-without-copies",
	"A node acknowledged a write that was durable on too few in-sync replicas.")
RULE(TOO_FEW_IN_SYNC, ACK_DURABLE, "too-few-in-sync",
	"A primary adopted fewer in-sync replicas than its minimum.")
MONITOR(acknowledgements_monitor)

CHECKER(REGULAR_READS, "regular-reads", .checks = PROPERTY,
	.rule = "A read never returns a value that a write had replaced, if that write was "
		"acknowledged before the read was invoked.",
	.source = "Lamport, On Interprocess Communication, 1986",
	.part_of = PART_OF_SAFE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.eventual = true,
	.needs_whole_run = true,
	.unexercised = "the protocol does not declare `regular_reads`",
	.limits = "Needs `regular_reads`. Reads that end after the first wipe or corruption of a "
		  "disk are not checked. If timestamps order the writes, a write may lose to an "
		  "earlier one within the clock skew. Transactions and results of appends are not "
		  "checked. Lamport defines regular registers for one writer; with several, each "
		  "read may order concurrent writes in its own way.")
RULE(READ_MISSED_WRITE, REGULAR_READS, "read-missed-write",
	"A read missed a write that had been acknowledged before the read was invoked.")
MONITOR(regular_reads_monitor)

CHECKER(BLOCK_REPAIR, "block-repair", .checks = PROPERTY,
	.rule = "After the heal, every recoverable block regains its full number of fragments on "
		"running nodes.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_LIVE,
	.hears = HEARS(BLOCK_WRITTEN) | HEARS(FRAGMENT_ENCODED) | HEARS(BLOCK_PLACED) |
		 HEARS(BLOCK_DELETED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.depends_on_timing = true,
	.needs_whole_run = true,
	.unexercised = "the protocol does not declare `repair_delay`, or the cluster did not settle",
	.limits = "Needs `repair_delay`. The run continues after the final reads while fragments are "
		  "missing. It is a violation if none is rebuilt for 30 protocol timeouts plus four "
		  "times `repair_delay`, plus twice `scrub_interval` if a corrupt fragment is still "
		  "undiscovered. Without `scrub_interval`, such a fragment need not be rebuilt. Not "
		  "exercised if the heal leaves a running node cut off, or if the wait would take "
		  "more events than the run itself and more than 500,000.")
LIVENESS_RULE(BLOCK_NOT_REPAIRED, BLOCK_REPAIR, "block-not-repaired",
	"A healed cluster did not rebuild a missing fragment.")

CHECKER(LOOKUP_CONTENTS, "lookup-contents", .checks = PROPERTY,
	.rule = "A lookup returns exactly the passing instances of its service at its revision, and "
		"none whose session has ended.",
	.source = "ZooKeeper Programmer's Guide",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(KEY_CHANGED) | HEARS(SESSION_ENDED) | HEARS(INSTANCE_REGISTERED) |
		 HEARS(LOOKUP_STARTED) | HEARS(INSTANCE_LISTED) | HEARS(LOOKUP_SERVED),
	.unexercised = "no lookup of a registered service was reported (SAW_LOOKUP_SERVED)",
	.limits = "The checker compares a lookup with the keys and sessions that the coordination "
		  "service reported. It does not verify that a key follows the instance's health "
		  "checks. Unless the protocol is linearizable, a lookup may list an instance at "
		  "any revision up to the end of its session.")
RULE(DEAD_INSTANCE_LISTED, LOOKUP_CONTENTS, "dead-instance-listed",
	"A lookup returned an instance whose session had ended.")
RULE(WRONG_INSTANCE_LISTED, LOOKUP_CONTENTS, "wrong-instance-listed",
	"A lookup returned a key that was not a passing instance of its service, or one twice.")
RULE(INSTANCE_OMITTED, LOOKUP_CONTENTS, "instance-omitted",
	"A lookup omitted a passing instance of its service.")
MONITOR(lookups_monitor)

CHECKER(NON_BLOCKING, "non-blocking", .checks = PROPERTY,
	.rule = "An in-doubt participant reaches a decision while no more nodes are down than the "
		"protocol declares.",
	.source = "Gray and Lamport, 4",
	.part_of = PART_OF_LIVE,
	.hears = HEARS(TXN_BEGUN) | HEARS(TXN_VOTED) | HEARS(TXN_DECIDED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.depends_on_timing = true,
	.needs_whole_run = true,
	.unexercised = "the protocol does not declare `nonblocking_crashes`",
	.limits = "Needs `nonblocking_crashes`. A participant has 10 protocol timeouts from its vote. "
		  "Its wait is checked only if crashes of other nodes were the only faults in that "
		  "time, one of them lasted until its end, and the network loses no messages. Not "
		  "exercised with `run.delay_after_heal`.")
LIVENESS_RULE(PARTICIPANT_BLOCKED, NON_BLOCKING, "participant-blocked",
	"A participant stayed in doubt although few enough nodes were down.")

RULE(TWO_FAST_VOTES, ONE_VALUE_PER_BALLOT, "two-fast-votes",
	"An acceptor voted for two values in the same fast ballot.")
RULE(CHOSEN_VALUES_FORK, AGREEMENT, "chosen-values-fork",
	"A rewritable slot chose a value that does not descend from an earlier chosen value.")
RULE(EXECUTION_ORDERS_DIFFER, REPLICA_AGREEMENT, "execution-orders-differ",
	"Two replicas executed the writes of a key in different orders, with different results.")

CHECKER(WORKLOAD_PROPERTY, "workload-property", .checks = PROPERTY,
	.rule = "The clients' history has the property of its Maelstrom workload.",
	.source = "Maelstrom, doc/workloads.md",
	.part_of = PART_OF_SAFE,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.eventual = true,
	.unexercised = "the scenario runs none of Maelstrom's workloads from echo to kafka",
	.limits = "It is the checker that `ordeal check` uses for "
		  "[these workloads](maelstrom-workloads.md). The subject of a violation names the "
		  "anomaly.")
RULE(NOT_ECHOED, WORKLOAD_PROPERTY, "not-echoed",
	"An echo had the wrong payload, or no response.")
RULE(ID_NOT_UNIQUE, WORKLOAD_PROPERTY, "id-not-unique",
	"Two responses had the same ID.")
RULE(WRONG_ELEMENTS, WORKLOAD_PROPERTY, "wrong-elements",
	"A final read of a set lacked an element, or a read had one that no client added.")
RULE(WRONG_COUNT, WORKLOAD_PROPERTY, "wrong-count",
	"A read of a counter returned a value that the adds do not explain.")
RULE(LOG_ANOMALY, WORKLOAD_PROPERTY, "log-anomaly",
	"A log lost, duplicated, reordered or skipped a message.")

CHECKER(ISOLATION, "isolation", .checks = PROPERTY,
	.rule = "The transactions have no anomaly that the declared isolation level forbids.",
	.source = "Adya, PhD thesis, MIT, 1999",
	.part_of = PART_OF_ISOLATION,
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.needs_whole_run = true,
	.unexercised = "no weaker level than strict serializability is declared",
	.limits = "Needs `isolation` in the protocol or `workload.isolation` in the scenario; see "
		  "[Isolation levels](history-formats.md#isolation-levels). Below snapshot isolation, rejected "
		  "transactions are not checked.")
RULE(FORBIDDEN_ANOMALY, ISOLATION, "forbidden-anomaly",
	"The transactions have an anomaly that the declared isolation level forbids.")

CHECKER(FOLLOWER_MATCH, "follower-match", .checks = ALGORITHM_RULE,
	.rule = "A follower has durably stored the entries that its leader believes it has.",
	.source = "Raft, Figure 2, matchIndex",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(FOLLOWER_MATCHED) | HEARS(FOLLOWER_CAUGHT_UP),
	.checks_evidence = true,
	.unexercised = "no leader reported a follower's progress (SAW_FOLLOWER_MATCHED)",
	.limits = "The checker reads the follower's disk. An entry that the follower has removed "
		  "still counts if the follower has entered a later term, if the protocol reports "
		  "no terms, or if the group has lost state, because the acknowledgement may be in "
		  "flight. In a later term, it need not have written the entry at all. "
		  "`SAW_FOLLOWER_CAUGHT_UP` is not checked after a later leader has taken over.")
RULE(FALSE_MATCH_INDEX, FOLLOWER_MATCH, "false-match-index",
	"A leader believed that a follower had stored an entry that the follower lacked.")
RULE(NOT_CAUGHT_UP, FOLLOWER_MATCH, "not-caught-up",
	"A leader considered a follower caught up although it lacked a committed entry.")
MONITOR(follower_match_monitor)

CHECKER(READ_CONFIRMATION, "read-confirmation", .checks = ALGORITHM_RULE,
	.rule = "A leader confirms a read only after a quorum has acknowledged its term since the "
		"read was invoked.",
	.source = "Ongaro's thesis, 6.4",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(LEADER_ACKNOWLEDGED) | HEARS(READ_CONFIRMED),
	.checks_evidence = true,
	.unexercised = "no confirmation of a client's read was reported (SAW_READ_CONFIRMED)",
	.limits = "The leader counts itself. An acknowledgement of an earlier round counts if it was "
		  "sent after the invocation, by a node that had no later term at the invocation. "
		  "A read is not checked if "
		  "another group sent it, or if the leader has activated a configuration since its "
		  "invocation. Without `SAW_CONFIG_ACTIVATED`, a quorum of earlier voters is "
		  "accepted.")
RULE(READ_UNCONFIRMED, READ_CONFIRMATION, "read-unconfirmed",
	"A leader confirmed a read without acknowledgements that a quorum sent after its invocation.")
MONITOR(read_confirmation_monitor)
MONITOR(read_traffic_monitor)

CHECKER(LEASE_PROMISE, "lease-promise", .checks = ALGORITHM_RULE,
	.rule = "A lease ends before the promises of a quorum do, and a node keeps its promise, even "
		"across a restart.",
	.source = "Ongaro's thesis, 6.4.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(LEASE_PROMISED) | HEARS(LEASE_USED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.checks_evidence = true,
	.unexercised = "no promise for a lease was reported (SAW_LEASE_PROMISED)",
	.limits = "A lease must be safe for the worst clock drift that the protocol declares, or for "
		  "the current drift if it declares any drift. A promise binds only while the "
		  "holder's `SAW_LEASE_HELD` is valid, so a leader may release it for a transfer. "
		  "Without that observation, it binds until the holder steps down or crashes, or a "
		  "later leader is elected. A node that only learns need not wait after a boot. "
		  "Leases for which successors wait are not compared with promises.")
RULE(VOTED_DURING_PROMISE, LEASE_PROMISE, "voted-during-promise",
	"A node supported a later term while its promise to a lease holder was running.")
RULE(PROMISE_FORGOTTEN, LEASE_PROMISE, "promise-forgotten",
	"A restarted node did not wait for the end of its promise to a lease holder.")
RULE(LEASE_OUTLASTS_PROMISES, LEASE_PROMISE, "lease-outlasts-promises",
	"A lease could last longer than the promises of any quorum.")
RULE(EXPIRED_LEASE_USED, LEASE_PROMISE, "expired-lease-used",
	"A leader relied on a lease that had ended.")
MONITOR(lease_promises_monitor)

CHECKER(QUORUM_RESPONSES, "quorum-responses", .checks = ALGORITHM_RULE,
	.rule = "A coordinator ends a phase only after enough distinct nodes have responded to that "
		"phase of that round.",
	.source = "sim/ordeal.h",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(ROUND_ANSWERED) | HEARS(QUORUM_COUNTED),
	.checks_evidence = true,
	.unexercised = "no quorum was reported (SAW_QUORUM_COUNTED)",
	.limits = "A response counts from the handler that sends it, even if it is lost. Rounds with "
		  "the same coordinator and number share their responses. If the voters have "
		  "changed, a quorum of any earlier voters is accepted too.")
RULE(QUORUM_NOT_REACHED, QUORUM_RESPONSES, "quorum-not-reached",
	"A coordinator counted a node twice, or a response that no node had sent in that phase.")
MONITOR(quorum_responses_monitor)

CHECKER(ELECTION_RESTRICTION, "election-restriction", .checks = ALGORITHM_RULE,
	.rule = "A node grants a vote or a pre-vote only to a candidate whose log is at least as up "
		"to date as its own.",
	.source = "Raft, 5.4.1; Ongaro's thesis, 9.6",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(VOTES_REQUESTED) | HEARS(CANDIDATE_ENDORSED),
	.checks_evidence = true,
	.unexercised = "no comparison of logs was reported (SAW_CANDIDATE_ENDORSED)",
	.limits = "The checker compares the voter's durable log with the best log with which the "
		  "candidate requested votes for that term. A grant is not checked after a leader "
		  "of that or a later term has been elected. A wrong pre-vote harms only liveness, "
		  "but is a violation too.")
RULE(STALE_CANDIDATE_ENDORSED, ELECTION_RESTRICTION, "stale-candidate-endorsed",
	"A node granted a vote or a pre-vote to a candidate whose log was behind its own.")
MONITOR(election_restriction_monitor)

LIVENESS_RULE(NODE_DOES_NOT_SERVE, USEFULNESS, "node-does-not-serve",
	"With `run.every_node_serves`, an operation type did not succeed through some server.")

RULE(REVISION_ANOMALY, WORKLOAD_PROPERTY, "revision-anomaly",
	"A revision decreased or named two writes, or a read contradicted the revisions.")
RULE(WATCH_REORDERED, WORKLOAD_PROPERTY, "watch-reordered",
	"A client's watch delivered a change twice or out of order.")
RULE(WATCH_INVENTED, WORKLOAD_PROPERTY, "watch-invented",
	"A client's watch delivered a change that did not happen to its keys.")
RULE(WATCH_INCOMPLETE, WORKLOAD_PROPERTY, "watch-incomplete",
	"A client's watch skipped a change, or split a revision.")
RULE(WATCH_ABANDONED, WORKLOAD_PROPERTY, "watch-abandoned",
	"A client's watch was cancelled without cause, or did not catch up after the heal.")
RULE(LEASE_CUT_SHORT, WORKLOAD_PROPERTY, "lease-cut-short",
	"A client lost its lock, or was refused a renewal or a release, while its lease was "
	"certainly valid.")
RULE(LEASE_OUTLIVED, WORKLOAD_PROPERTY, "lease-outlived",
	"A lock or its lease lasted after its end, or far beyond its TTL.")
RULE(LOCK_ANOMALY, WORKLOAD_PROPERTY, "lock-anomaly",
	"A fencing token did not increase, or a lock had a holder that had not acquired it.")

LIVENESS_RULE(FINAL_CHECK_FAILED, LIVENESS, "final-check-failed",
	"A server's command with `when: settled` did not succeed in the settled cluster.")
LIVENESS_RULE(VOTER_CAMPAIGNS, LIVENESS, "voter-campaigns",
	"A voter is still a candidate after the heal, although there is a leader.")

LIVENESS_RULE(KEY_NOT_SERVED, USEFULNESS, "key-not-served",
	"After the heal, no server could write or read a key, or acquire a lock.")
LIVENESS_RULE(TRANSACTION_NEVER_COMMITS, USEFULNESS, "transaction-never-commits",
	"After the heal, no server could commit a transaction on two keys.")

RULE(RACE_REPORTED, PROTOCOL_CRASHED, "race-reported",
	"ThreadSanitizer or Go's race detector reported a defect of a server.")

LIVENESS_RULE(MEMBERSHIP_STUCK, USEFULNESS, "membership-stuck",
	"The settled cluster made no membership change, although it does so without faults.")

LIVENESS_RULE(LIVELOCK, PROGRESS, "livelock",
	"The healed cluster served no new operation of some type for as long as the load lasted.")

CHECKER(ELECTION_GUARDS, "election-guards", .checks = ALGORITHM_RULE,
	.rule = "A node keeps its vote, and grants none while it has promised not to.",
	.source = "raft.tla; Ongaro's thesis, 4.2.3",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(VOTED) | HEARS(VOTE_STORED) | HEARS(LEASE_PROMISED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.checks_guards = true,
	.unexercised = "no stored vote was reported (SAW_VOTE_STORED)",
	.limits = "A transfer or a later election ends a promise.")
RULE(VOTE_CLEARED, ELECTION_GUARDS, "vote-cleared",
	"A node lost its vote without entering a higher term.")
RULE(VOTED_DESPITE_LEADER, ELECTION_GUARDS, "voted-despite-leader",
	"A node voted before its promise to the leader had ended.")
MONITOR(election_steps_monitor)

CHECKER(LOG_GUARDS, "log-guards", .checks = ALGORITHM_RULE,
	.rule = "A log changes only to match the leader's log or a durable snapshot.",
	.source = "raft.tla; Ongaro's thesis, 5.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TERM_ENTERED) | HEARS(VOTED) | HEARS(LEADER_ELECTED) | HEARS(COMPACTED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.checks_guards = true,
	.unexercised = "no Raft log changed, and no compaction was checked (SAW_COMPACTED)",
	.limits = "Appends and truncations are checked only in the simulator's log, and if "
		  "`commit-rule` applies. A discard of that log needs no observation.")
RULE(APPENDED_WITHOUT_LEADER, LOG_GUARDS, "appended-without-leader",
	"A node appended an entry that no leader of its term had.")
RULE(TRUNCATED_WITHOUT_CONFLICT, LOG_GUARDS, "truncated-without-conflict",
	"A node removed a durable entry that its leader had.")
RULE(COMPACTED_BEFORE_SNAPSHOT, LOG_GUARDS, "compacted-before-snapshot",
	"A crash could have kept a compaction and lost its snapshot.")
MONITOR(log_steps_monitor)
MONITOR(discard_steps_monitor)

CHECKER(RECONFIGURATION_GUARDS, "reconfiguration-guards", .checks = ALGORITHM_RULE,
	.rule = "A leader changes the voters only after the previous change and an entry of "
		"its term are committed. A candidate uses each committed change.",
	.source = "Vanlightly, RaftWithReconfigAddRemove.tla; etcd-io/raft",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(COMMIT_ADVANCED) | HEARS(CONFIG_ACTIVATED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.checks_guards = true,
	.unexercised = "no leader appended a configuration (SAW_CONFIG_ACTIVATED)",
	.limits = "Joint consensus needs no entry of the term, nor does a change that takes "
		  "effect when it is applied.")
RULE(RECONFIGURED_DURING_CHANGE, RECONFIGURATION_GUARDS, "reconfigured-during-change",
	"The previous configuration was not committed.")
RULE(RECONFIGURED_BEFORE_OWN_COMMIT, RECONFIGURATION_GUARDS, "reconfigured-before-own-commit",
	"The leader had committed no entry of its term.")
MONITOR(reconfiguration_steps_monitor)

CHECKER(BALLOT_GUARDS, "ballot-guards", .checks = ALGORITHM_RULE,
	.rule = "A promise carries the last vote, and each phase reaches a majority of the "
		"slot's acceptors.",
	.source = "Paxos.tla; PaxosCommit.tla",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(ACCEPTED) | HEARS(LAST_VOTE_SENT) | HEARS(MAJORITY_COUNTED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.checks_guards = true,
	.unexercised = "no phase was reported (SAW_LAST_VOTE_SENT, SAW_MAJORITY_COUNTED)",
	.limits = "A durable promise or vote counts even if its message is lost.")
RULE(PROMISED_WITHOUT_LAST_VOTE, BALLOT_GUARDS, "promised-without-last-vote",
	"An acceptor reported an older vote than its last.")
RULE(PROPOSED_WITHOUT_MAJORITY, BALLOT_GUARDS, "proposed-without-majority",
	"A leader ended phase 1 without a majority.")
RULE(DECIDED_WITHOUT_MAJORITY, BALLOT_GUARDS, "decided-without-majority",
	"A leader ended phase 2 without a majority.")
MONITOR(ballot_steps_monitor)

CHECKER(TRANSACTION_GUARDS, "transaction-guards", .checks = ALGORITHM_RULE,
	.rule = "A prepared participant decides only after the coordinator.",
	.source = "TwoPhase.tla",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TXN_BEGUN) | HEARS(TXN_VOTED) | HEARS(TXN_DECIDED),
	.excused_by = EXCUSED_BY_ANY_FAULT,
	.checks_guards = true,
	.unexercised = "no prepared participant of a two-phase commit decided",
	.limits = "Checked from the last vote until the coordinator restarts. Heuristic "
		  "decisions, shards and non-blocking protocols are exempt. The coordinator's "
		  "decision need not be durable.")
RULE(DECIDED_BEFORE_COORDINATOR, TRANSACTION_GUARDS, "decided-before-coordinator",
	"A prepared participant decided first.")
MONITOR(transaction_steps_monitor)

RULE(CAMPAIGNED_BEFORE_CHANGE_APPLIED, RECONFIGURATION_GUARDS, "campaigned-before-change-applied",
	"A candidate had not switched to voters that it knew to be committed.")
MONITOR(applied_change_steps_monitor)

CHECKER(PARTICIPANT_STATE, "participant-state", .checks = PROPERTY,
	.rule = "A settled participant has each committed write once, and no aborted one.",
	.source = "Bernstein, Hadzilacos and Goodman, 1987, 1.1",
	.part_of = PART_OF_SAFE,
	.hears = HEARS(TXN_BEGUN) | HEARS(TXN_DECIDED),
	.needs_whole_run = true,
	.checks_evidence = true,
	.unexercised = "no participant's app could be compared with its transactions",
	.limits = "Without `replicas_of`, a key's holders are the nodes with a value for it, or all "
		  "participants if none splits a command. A mismatch is only the condition "
		  "`participant-state-unclear` if the node may apply lazily, or may use its app as a "
		  "scratch copy. Without `holds_data`, a node that has never applied anything makes "
		  "the run inconclusive. "
		  "Without `SAW_TXN_DECIDED`, a successful response shows a commit, and any node "
		  "may be lazy. Shard groups are exempt.")
RULE(COMMITTED_WRITE_MISSING, PARTICIPANT_STATE, "committed-write-missing",
	"A participant lacked a committed write.")
RULE(WRITE_APPLIED_TWICE, PARTICIPANT_STATE, "write-applied-twice",
	"A participant had a write twice.")
RULE(ABORTED_WRITE_APPLIED, PARTICIPANT_STATE, "aborted-write-applied",
	"A participant kept an aborted write.")
RULE(BALANCE_DIFFERS, PARTICIPANT_STATE, "balance-differs",
	"A balance did not match the committed transfers.")
RULE(PARTICIPANTS_DIFFER, PARTICIPANT_STATE, "participants-differ",
	"Two replicas differed after the same commits.")
MONITOR(participant_state_monitor)

MONITOR(assumed_quorums_monitor)

/* clang-format on */

#undef CHECKER
#undef RULE
#undef LIVENESS_RULE
#undef MONITOR
