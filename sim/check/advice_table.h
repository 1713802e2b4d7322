/* The usual causes of each result, and what to try. The other tables here have the meanings. */
#ifndef SIM_CHECK_ADVICE_TABLE_H
#define SIM_CHECK_ADVICE_TABLE_H

struct advice {
	/* Checkers, rules, conditions, reasons or keys: globs, separated by |. */
	const char *names;
	const char *causes;
	const char *action;  /* NULL if the row of each obligation has one. */
	const char *page;    /* Below sim/docs. NULL: the reference of such names. */
	const char *meaning; /* Only for a name that no other table has. */
	/* Further actions that fit only one kind of system, or NULL. */
	const char *in_process; /* A built-in protocol or a plug-in. */
	const char *server;
};

/* clang-format off */
static const struct advice advice_rows[] = {
	{.names = "external-program-*",
	 "It blocked, reached a limit, or needs an unsupported feature.",
	 "Read its output. If it is only slow, raise ORDEAL_EXEC_TIMEOUT.",
	 .meaning = "An external node or a server could not continue, so the run is inconclusive."},
	{.names = "limit-*", "The run is too long or too busy, or messages multiply.",
	 "Check why the reported messages repeat. Then shorten the run, lower its load, or for "
	 "events raise run.max_events.",
	 .page = "reference/limits.md",
	 .meaning = "The run reached one of Ordeal's limits, so it is inconclusive."},
	{.names = "*-outside-fault-model",
	 "The scenario injects a fault that the system does not declare.",
	 "Remove the fault, or add it to the fault model if the system must tolerate it.",
	 .meaning = "A fault outside the fault model can explain this checker's violation."},
	{.names = "*check-budget|*-memory-limit",
	 "Many operations overlap, or have unknown outcomes.",
	 "Use fewer clients, more keys or a shorter run. For the budget, raise --check-budget.",
	 .meaning = "The check of the history used up its work budget or its memory."},
	{.names = "history-undecided",
	 "The history lacks results or final reads, or too many operations overlap.",
	 "If the report names a limit, raise --check-budget or --memory. Otherwise record more.",
	 .page = "histories.md#verdicts", .meaning = "The history neither passed nor failed."},
	{.names = "exploration-undecided",
	 "The bounds allow too many states, or an ordinary run did not confirm a violation.",
	 "If the report names a limit, raise it or lower the bounds. Otherwise use `ordeal fuzz`.",
	 .page = "exploring.md#bounds", .meaning = "The exploration has no verdict."},
	{.names = "unknown|inconclusive|*-undecided",
	 "A checker or an expectation has too few results, as after a client error.",
	 "Read the reason in `ordeal run --verbose`.", .meaning = "The run is inconclusive."},
	{.names = "unmet", "The system has regressed, or the limit does not allow for the faults.",
	 "Compare the run with one without faults before you relax a limit or save a new baseline.",
	 .page = "scenarios.md#expectations", .meaning = "A run missed an item of `expect`."},
	{.names = "expect.violation",
	 "If none is found, the bug is fixed or rare, or another checker ends the run first.",
	 "Raise `within`, or fuzz the scenario. A miss does not prove that the bug is fixed."},
	{.names = "not-replayed", "Its protocol or program has changed, or another bug blocks it.",
	 "Give the file to `ordeal run`, and repair it. If you delete it, its bug may go unnoticed.",
	 .page = "reference/findings.md#saved-findings",
	 .meaning = "The replay of a saved finding has no verdict."},
	{.names = "trial-failed",
	 "The system has a bug, or the scenario's command, patterns or client do not fit it.",
	 "Run the trial's `reproduce` command. Excluding its fault also hides the bugs that need it.",
	 .page = "reference/server-scenarios.md#calibration", .meaning = "A calibration trial did not pass."},
	{.names = "died|signal-*",
	 "Signal 9 usually means too little memory; others, a bug in Ordeal.",
	 "Use fewer --jobs, or report the bug.", .meaning = "The worker process of the run died."},
	{.names = "message-term-ahead|log-term-ahead",
	 "The node uses a term before it reports it. A crash can also cut off the report of a term "
	 "whose write survives.",
	 "Report `term_entered` before storing the term, or again at boot."},
	{.names = "election-safety|vote-once|term-monotone|ballot-promise|one-value-per-ballot|"
	 "follower-match|quorum-responses|read-confirmation",
	 "A restart loses a term, vote or promise, or a late or duplicate reply is counted.",
	 "Check the term and round of each counted reply, and the node's state after its restart.",
	 .server = "Check that the group in server.roles.leader matches the term."},
	{.names = "commit-durable",
	 "A write is counted before its sync ends, or the leader counts too few voters.",
	 "Find the write and its sync in trace.txt. If the protocol commits without a majority by "
	 "design, declare `commit_quorums`.",
	 .server = "Check its settings for durability."},
	{.names = "persist-before-send|ack-durable|no-lost-write",
	 "A write is counted before its sync ends, or an older version replaces it.",
	 "Find the write and its sync in trace.txt.",
	 .server = "Check its settings for durability."},
	{.names = "leader-append-only|log-terms|log-matching|commit-monotone",
	 "A late message truncates the log or lowers an index, or a conflicting suffix stays. "
	 "A node may also lose an unsynced entry, and reuse its index in the same term.",
	 "Compare the term and index of the last message with the receiver's log."},
	{.names = "state-machine-safety|agreement|leader-completeness|commit-rule|shows-safe|"
	 "primary-order|election-restriction",
	 "A new leader misses earlier entries or commits them too early, or a restart loses some. "
	 "A node may also apply an entry before it is durable, or skip a no-op.",
	 "Follow the reported index through the last leader change in run.html."},
	{.names = "configuration-overlap|active-configuration|joint-election",
	 "Membership changes overlap, or a node keeps old voters after its log has changed.",
	 "Compare each node's voters with the last configuration in its log."},
	{.names = "exactly-once|snapshot-*|replica-agreement|replay-mismatch|digest-mismatch",
	 "A snapshot or a restart omits state, such as sessions, or a command is not "
	 "deterministic.", "Compare the nodes with `ordeal run --until EVENT --inspect all`."},
	{.names = "linearizability|fresh-read|sequential-consistency|regular-reads|converged-reads",
	 "A deposed leader or a lagging or recovering replica serves a read, a failover loses a "
	 "write, or a retry runs twice. The client may also request weaker reads than you expect.",
	 "See which node served each reported operation.",
	 .server = "Check the client's read mode, and that it reports a timeout as an unknown "
	 "outcome."},
	{.names = "refused-took-effect|refused-value|aborted-read|written-values",
	 "An error counts as a definite failure, but the write took effect or became visible.",
	 "If the system promises that this error has no effect, it has a bug. Otherwise make the "
	 "client report an unknown outcome."},
	{.names = "strict-serializability|isolation|conservation|two-phase-locking",
	 "The system runs at a weaker level, misses a conflict, or mishandles locks in recovery.",
	 "Compare the requested level with the checked one.",
	 .page = "reference/history-formats.md#isolation-levels"},
	{.names = "one-decision|unanimity|non-blocking",
	 "A restart loses a vote or a decision, or a failed coordinator is replaced wrongly.",
	 "Follow the transaction from its votes through the coordinator's failure."},
	{.names = "participant-state",
	 "A participant applies the wrong command, or its recovery skips or repeats one.",
	 "Follow the transaction from its decision to that node's apply and its next restart."},
	{.names = "leader-lease|lease-promise|lease-expiry|mutual-exclusion|token-order|"
	 "lease-cut-short|session-cleanup|ephemeral-keys|lookup-contents|lease-outlived",
	 "A lease, session or token does not allow for a pause, drift, a restart or a failover.",
	 "Follow it from its last grant or renewal, on the clocks of both sides."},
	{.names = "watch-*",
	 "A watch resumes at the wrong revision after a reconnect, a snapshot or a compaction.",
	 "Compare the last delivered revision with the one at which the watch resumed."},
	{.names = "convergence|key-convergence|replica-lags|block-repair",
	 "A lost message is never sent again, or only new writes start a repair.",
	 "Read the last messages to that node.",
	 .server = "If it is only slow, raise server.replica_lag; that also hides shorter stalls."},
	{.names = "slot-ownership|no-lost-key|block-recoverable|block-contents",
	 "A migration or a repair uses stale or corrupt data, or deletes the old copy too early.",
	 "Follow the slot or block through its last move in trace.txt."},
	{.names = "workload-property",
	 "An update is not retried, is applied twice, or is lost in a restart.",
	 "Find the reported value in the history, and the faults near its write."},
	{.names = "progress|liveness|usefulness|not-settled|too-slow",
	 "A retry or a timer is missing, or a node cannot rejoin. A correct system can also be "
	 "overloaded, or have a longer timeout than it declares. If a leader that can send but not "
	 "receive blocks progress by design, declare `stalls_in_partial_partitions`.",
	 "Read any quoted error, and the nodes' last messages and output in run.html. Then run "
	 "`ordeal calibrate FILE`.", .page = "reference/verdicts.md#liveness"},
	{.names = "responsiveness|request-unanswered|request-slow",
	 "A wake-up is lost, a batch is never flushed, or a new role drops pending requests. "
	 "A new Raft leader without a no-op commits older entries only with the next request.",
	 "Follow the request in trace.txt, from its arrival at the node."},
	{.names = "protocol-crashed|exit-excused|exit-without-fault|known-crash",
	 "The code does not expect a late message, a failed call, or its files after a crash.",
	 "Read the reported error, and the node's last events in trace.txt.",
	 .in_process = "Stop in the handler with `ordeal run --gdb EVENT`.",
	 .server = "The report says whether the node can start again. If it cannot, the finding "
	 "is more serious. If it can, and the exit is deliberate, match its log line with "
	 "server.restart_on. If you turn the fault off in server.survives, fuzzing misses all bugs "
	 "that need it."},
	{.names = "memory-leak|memory-limit|invalid-free|invalid-write",
	 "An error path frees too little or too much, or a buffer or a queue has no bound.",
	 "Check which code owns the memory, and what limits its size.",
	 .in_process = "Stop in the handler with `ordeal run --gdb EVENT`."},
	{.names = "handler-hangs|no-storm",
	 "A loop or a timer never lets time pass, or each message causes several more.",
	 "Look for a busy wait, or for a repeating pattern at the end of trace.txt."},
	{.names = "race-reported|race-allowed", "Threads share memory without synchronization.",
	 "Read the detector's stacks in node-log.txt. `allow_races` also lets new races pass."},
	{.names = "not-deterministic|no-hidden-state",
	 "The code uses global or uninitialized data, real time, threads or a map's order.",
	 "Keep all state in the node, and take time and random numbers from Ordeal."},
	{.names = "always|eventually",
	 "The protocol has a bug, or the invariant does not allow for a restart or for lag.",
	 "Compare the invariant's code with the reported events.", .page = "invariants.md"},
	{.names = "sometimes|never-asserted|assertion-never-reached|trigger-never-fired",
	 "The runs are too few or too short, or lack the faults or operations that lead there.",
	 "`ordeal fuzz --verbose` shows what the runs covered."},
	{.names = "fault-never-*|fault-without-effect|membership-unchanged",
	 "No node had the target's role, the heal came first, or nothing used the faulty part.",
	 "Run with --trace, and compare the fault's time and target with trace.txt."},
	{.names = "transfers-fail",
	 "The target ignores the request, PreVote or a lease blocks its election, or an option "
	 "turns transfers off.",
	 "Run with --trace, and follow the last transfer in trace.txt.",
	 .page = "reference/verdicts.md#leadership-transfers"},
	{.names = "transfer-incomplete|change-incomplete",
	 "The leader refused the request, or a fault or another request interrupted it.",
	 "Schedule the request in a run without other faults."},
	{.names = "other-violation", "The system has a second bug, or the fix is incomplete."},
	{.names = "override-unused|step-impossible|situation-not-reached",
	 "The code or the settings have changed since the scenario was saved.",
	 "Replay it with the original build, or search again."},
	{.names = "leader-not-elected", "A fault or a slow link delayed the preferred node.",
	 "Start the faults later, widen the election timeout, or remove cluster.leader."},
	{.names = "not-served|no-final-read|key-unread|probe-failed|outcome-unknown|"
	 "operation-never-succeeded|transaction-never-committed",
	 "A node has not recovered, refuses by design, redirects to an unreachable node, or does "
	 "not understand the client.",
	 "Look for redirects in trace.txt, because the history omits them. Run without faults, and "
	 "see whether the requests still fail.",
	 .server = "If they do, check server.client."},
	{.names = "client-failed|client-crashed|client-killed",
	 "The client has a bug, got a response that it does not know, or never times out.",
	 "Read its errors in node-log.txt.", .page = "reference/server-clients.md"},
	{.names = "command-never-succeeded|membership-unknown|final-change-refused|"
	 "final-check-failed",
	 "The request is wrong, goes to the wrong node, or takes longer than its timeout.",
	 "Schedule it in a run without other faults.", .page = "reference/server-scenarios.md#operator-commands"},
	{.names = "delay-shortened|needs-faster-network|preparation-postponed",
	 "The network is too slow, or the load too high, for the system's timeouts.",
	 "Measure the system with `ordeal calibrate FILE`."},
	{.names = "late-success|no-failover|runs-too-short",
	 "The heal comes before the system has started, or has replaced its leader."},
	{.names = "ended-on-recovery|*-never-checked|data-unread|never-probed",
	 "The runs ended early, or their settings skip this check."},
	{.names = "no-room-for-progress",
	 "Fixed timeouts are too short for the delays or the clients' retries, or contradict each "
	 "other. Or the system has a liveness bug.", .page = "reference/findings.md#fixed-keys"},
	{.names = "never-served-under-load",
	 "Each request restarts a timer or a batch, so the system serves only after the load stops. "
	 "Or the runs are too short."},
		{.names = "never-upgraded",
	 "The runs are too short, or the scenario's faults keep as many nodes down as the cluster tolerates.",
	 .page = "reference/base.md"},
	{.names = "not-searched", "A fixed key or a missing declaration rules out a kind of run.",
	 "`ordeal fuzz --verbose` lists each kind with its remedy.", .page = "reference/findings.md#kinds-of-run"},
	{.names = "digests-never-compared", "The pattern is wrong, or the nodes log too rarely."},
	{.names = "assertion-malformed|assertion-cut-off",
	 "The program wrote an invalid record, or stopped in the middle of one.",
	 "Write each line of JSON in one call.", .page = "reference/server-scenarios.md#assertions"},
	{.names = "decision-unreported",
	 "The participant is stuck in doubt, or it decides without a report, as in recovery."},
	{.names = "quorum-unverified",
	 "The node used a configuration that was never committed, or it counted too few voters."},
	{.names = "read-without-quorum",
	 "The leader counts responses that were sent before the read was invoked. Or it has a lease, "
	 "or hears from the quorum through another node.", .page = "observations.md"},
	{.names = "limit-reached", "A table of the protocol was too small for this load or outage.",
	 .page = "reference/limits.md"},
	{.names = "participant-applies-nothing",
	 "The node skips the commits that it has voted for, or it is an arbiter without data."},
	{.names = "restarts-undeclared",
	 "The protocol's table omits survives_restart, so no run has tested its recovery."},
	{.names = "nemesis-never-fired", 
	 "The run is too short or had only calm weather, or the target matches no node."},
	{.names = "operation-not-sent", "The mix of operations omits this type."},
	{.names = "violation-not-found", "The bug is off or fixed, or it needs more seeds."},
	{.names = "participant-state-unclear",
	 "A replica has diverged. Or the node applies lazily, holds no data, or keeps its real "
	 "state outside the app."},
	{.names = "*-guards|guard-broken",
	 "A node omits a test that the specification makes before this step, or the design "
	 "differs from the specification.",
	 "Compare the handler of the reported event with that action of the specification.",
	 .page = "reference/checkers.md"},
	{.names = "witness-excused|faulty-excused", "The protocol declares such members.",
	 "Check that it declares only the intended nodes."},
};
/* clang-format on */

#endif
