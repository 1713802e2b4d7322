/*
 * Raft's `struct protocol` and its tables: messages, timers, inspectors, options, rules and
 * coverage points.
 */
#include "protocols/raft/raft.h"

#include "protocols/common/declare.h"

/* ---- Inspectors ------------------------------------------------------------------------------ */

SEE(struct raft, role)
SEE(struct raft, term)
SEE(struct raft, commit)
SEE(struct raft, applied)
SEE(struct raft, leader)
SEE_AS(snapshot, struct raft, snapshot.index)
SEE_AS(config, struct raft, config.index)

static nanoseconds patience(const void *options)
{
	const struct raft_options *with = options;
	const nanoseconds election = check_quorum_patience(
		with->election_timeout[1], with->check_quorum ? with->check_quorum_period : 0);

	return with->candidate_timeout[1] > election ? with->candidate_timeout[1] : election;
}

/* 5.6: broadcastTime << electionTimeout, and a heartbeat comes in between. */
static const char *unsound(const void *chosen)
{
	const struct raft_options *with = chosen;

	if (with->heartbeat >= with->election_timeout[0])
		return "heartbeat must be shorter than the minimum election_timeout, or followers "
		       "depose a healthy leader";
	/* 9.3, Figure 16: 5 ms of 150 are the least that helped. */
	if ((with->election_timeout[1] - with->election_timeout[0]) * 30 <
	    with->election_timeout[0])
		return "the election_timeout range is too narrow: followers start elections at the "
		       "same time and split the vote; use a range such as 150ms..300ms";
	return NULL;
}

/* Returns the set of the message types from `first` to `last`. */
static uint64_t message_range(unsigned first, unsigned last)
{
	return ((uint64_t)2 << last) - ((uint64_t)1 << first);
}

/* Without PreVote, a candidate that receives nothing still gets votes, and each vote restarts the
 * voter's timer. If it retries sooner than the voters time out, they never campaign. */
static bool candidate_can_block(const struct raft_options *with)
{
	const nanoseconds *retry = with->candidate_timeout, *election = with->election_timeout;

	return !with->pre_vote && retry[1] && (retry[0] < election[0] || retry[1] < election[1]);
}

static void declare(const void *chosen, struct declarations *declarations)
{
	const struct raft_options *with = chosen;

	declarations->changes_voters = with->membership != MEMBERSHIP_FIXED;
	declarations->transfers_leadership = with->transfer;
	declarations->stalls_in_partial_partitions = !with->check_quorum ||
						     candidate_can_block(with);
	declarations->replaces_slow_leader = with->check_quorum;
	declarations->leader_responds = true;
	if (with->reads == READS_LEASE)
		declarations->survives.clock_drift_ppm = (int32_t)with->lease_drift_ppm;
	if (!with->check_quorum)
		declarations->unused_messages |= message_range(KEEP_ALIVE, KEEP_ALIVE);
	if (!with->pre_vote)
		declarations->unused_messages |= message_range(PRE_VOTE, PRE_VOTE_REPLY);
	if (!with->transfer)
		declarations->unused_messages |= message_range(TIMEOUT_NOW, TRANSFER_VOTE);
	if (with->reads == READS_LOG)
		declarations->unused_messages |= message_range(CONFIRM_LEADER,
							       CONFIRM_LEADER_REPLY);
	if (with->reads == READS_LOG || !with->follower_reads)
		declarations->unused_messages |= message_range(READ_INDEX, READ_INDEX_REPLY);
	if (!with->snapshot)
		declarations->unused_messages |= message_range(INSTALL_SNAPSHOT,
							       INSTALL_SNAPSHOT_REPLY);
}

/* ---- The table ------------------------------------------------------------------------------- */

#define NUMBER(type, member)   FIELD(struct type, member, FIELD_NUMBER)
#define TERM(type)             FIELD(struct type, term, FIELD_TERM) /* 5.1: its sender's */
#define OF_ENTRY(type, member) FIELD(struct type, member, FIELD_BALLOT)
#define FLAG(type, member)     FIELD(struct type, member, FIELD_FLAG)

static const struct field request_vote_fields[] = {TERM(request_vote),
						   NUMBER(request_vote, last_index),
						   OF_ENTRY(request_vote, last_term),
						   {0}};

static const struct field request_vote_reply_fields[] = {
	TERM(request_vote_reply), FLAG(request_vote_reply, granted), {0}};

static const struct field append_entries_fields[] = {TERM(append_entries),
						     NUMBER(append_entries, prev_index),
						     OF_ENTRY(append_entries, prev_term),
						     NUMBER(append_entries, commit),
						     {0}};

static const struct field append_entries_reply_fields[] = {
	TERM(append_entries_reply),
	FLAG(append_entries_reply, success),
	FIELD(struct append_entries_reply, match, FIELD_DURABLE_INDEX),
	NUMBER(append_entries_reply, refused),
	OF_ENTRY(append_entries_reply, conflict_term),
	NUMBER(append_entries_reply, conflict_index),
	{0}};

/* The sender of a PreVote has not entered the term that it proposes. */
static const struct field pre_vote_fields[] = {FIELD(struct request_vote, term, FIELD_BALLOT),
					       NUMBER(request_vote, last_index),
					       OF_ENTRY(request_vote, last_term),
					       {0}};

static const struct field pre_vote_reply_fields[] = {
	TERM(pre_vote_reply),
	FIELD(struct pre_vote_reply, proposed_term, FIELD_BALLOT),
	FLAG(pre_vote_reply, granted),
	{0}};

static const struct field timeout_now_fields[] = {TERM(timeout_now), {0}};

static const struct field confirm_leader_fields[] = {
	TERM(confirm_leader), NUMBER(confirm_leader, round), NUMBER(confirm_leader, sent), {0}};

static const struct field read_index_fields[] = {
	TERM(read_index), FIELD(struct read_index, request, FIELD_REQUEST), {0}};

static const struct field read_index_reply_fields[] = {
	TERM(read_index_reply),
	FIELD(struct read_index_reply, request, FIELD_REQUEST),
	NUMBER(read_index_reply, index),
	{0}};

static const struct field install_snapshot_fields[] = {TERM(install_snapshot),
						       NUMBER(install_snapshot, last_index),
						       OF_ENTRY(install_snapshot, last_term),
						       NUMBER(install_snapshot, size),
						       {0}};

static const struct field install_snapshot_reply_fields[] = {
	TERM(install_snapshot_reply),
	NUMBER(install_snapshot_reply, last_index),
	NUMBER(install_snapshot_reply, offset),
	{0}};

static const struct field keep_alive_fields[] = {TERM(keep_alive), {0}};

static const struct message_type messages[] = {
	[REQUEST_VOTE] = {.name = "RequestVote",
			  .size = sizeof(struct request_vote),
			  .promises = true,
			  .fields = request_vote_fields,
			  .handle = raft_on_request_vote},
	[REQUEST_VOTE_REPLY] = {.name = "RequestVoteReply",
				.size = sizeof(struct request_vote_reply),
				.promises = true,
				.fields = request_vote_reply_fields,
				.handle = raft_on_request_vote_reply},
	[APPEND_ENTRIES] = {.name = "AppendEntries",
			    .size = sizeof(struct append_entries),
			    .fields = append_entries_fields,
			    .handle = raft_on_append_entries},
	[APPEND_ENTRIES_REPLY] = {.name = "AppendEntriesReply",
				  .size = sizeof(struct append_entries_reply),
				  .promises = true,
				  .fields = append_entries_reply_fields,
				  .handle = raft_on_append_entries_reply},
	[PRE_VOTE] = {.name = "PreVote",
		      .size = sizeof(struct request_vote),
		      .fields = pre_vote_fields,
		      .handle = raft_on_pre_vote},
	[PRE_VOTE_REPLY] = {.name = "PreVoteReply",
			    .size = sizeof(struct pre_vote_reply),
			    .fields = pre_vote_reply_fields,
			    .handle = raft_on_pre_vote_reply},
	[TIMEOUT_NOW] = {.name = "TimeoutNow",
			 .size = sizeof(struct timeout_now),
			 .fields = timeout_now_fields,
			 .handle = raft_on_timeout_now},
	[TRANSFER_VOTE] = {.name = "TransferVote",
			   .size = sizeof(struct request_vote),
			   .promises = true,
			   .fields = request_vote_fields,
			   .handle = raft_on_transfer_vote},
	[CONFIRM_LEADER] = {.name = "ConfirmLeader",
			    .size = sizeof(struct confirm_leader),
			    .fields = confirm_leader_fields,
			    .handle = raft_on_confirm_leader},
	[CONFIRM_LEADER_REPLY] = {.name = "ConfirmLeaderReply",
				  .size = sizeof(struct confirm_leader),
				  .fields = confirm_leader_fields,
				  .handle = raft_on_confirm_leader_reply},
	[READ_INDEX] = {.name = "ReadIndex",
			.size = sizeof(struct read_index),
			.fields = read_index_fields,
			.handle = raft_on_read_index},
	[READ_INDEX_REPLY] = {.name = "ReadIndexReply",
			      .size = sizeof(struct read_index_reply),
			      .fields = read_index_reply_fields,
			      .handle = raft_on_read_index_reply},
	[INSTALL_SNAPSHOT] = {.name = "InstallSnapshot",
			      .size = sizeof(struct install_snapshot),
			      .fields = install_snapshot_fields,
			      .handle = raft_on_install_snapshot},
	[INSTALL_SNAPSHOT_REPLY] = {.name = "InstallSnapshotReply",
				    .size = sizeof(struct install_snapshot_reply),
				    .fields = install_snapshot_reply_fields,
				    .handle = raft_on_install_snapshot_reply},
	[KEEP_ALIVE] = {.name = "KeepAlive",
			.size = sizeof(struct keep_alive),
			.fields = keep_alive_fields,
			.handle = raft_on_keep_alive},
	{0},
};

static const struct timer_type timers[] = {
	[ELECTION] = {"election", raft_on_election_timeout},
	[HEARTBEAT] = {"heartbeat", raft_on_heartbeat_due},
	{0},
};

static const char *const roles[] = {"follower", "candidate", "leader", NULL};

static const struct inspector inspectors[] = {
	{"role", see_role, roles},
	{"term", see_term, NULL},
	{"commit", see_commit, NULL},
	{"applied", see_applied, NULL},
	{"leader", see_leader, NULL},
	{"last_index", see_last_index, NULL},
	{"snapshot_index", see_snapshot, NULL},
	{"config_index", see_config, NULL},
	{0},
};

#define MILLISECOND ((int64_t)1000000)

static const char *const read_modes[] = {"log", "read-index", "lease", NULL};
static const char *const memberships[] = {"fixed", "single", "joint", NULL};

static const struct option options[] = {
	{OPTION(struct raft_options, election_timeout, OPT_RANGE, "150ms..300ms"),
	 .help = "time without a message from the leader after which a follower starts an election",
	 .min = MILLISECOND, .max = 3600000 * MILLISECOND},
	{OPTION(struct raft_options, heartbeat, OPT_DURATION, "50ms"),
	 .help = "interval between the leader's heartbeats; keep it below the minimum "
		 "election_timeout",
	 .min = MILLISECOND, .max = 3600000 * MILLISECOND},
	{OPTION(struct raft_options, batch, OPT_COUNT, "64"),
	 .help = "maximum entries per AppendEntries message", .min = 1, .max = 1024},
	{OPTION(struct raft_options, pipeline, OPT_COUNT, "8"),
	 .help = "maximum unacknowledged AppendEntries messages with entries per follower",
	 .min = 1, .max = 64},
	{OPTION(struct raft_options, early_acks, OPT_FLAG, "false"),
	 .help = "a follower responds to AppendEntries at once with the entries that are already "
		 "durable, and acknowledges the new entries after its fsync"},
	{OPTION(struct raft_options, sessions, OPT_COUNT, "1000"),
	 .help = "maximum client sessions; a new session beyond this limit evicts the least "
		 "recently used one",
	 .min = 1, .max = SESSIONS_MAX},
	{OPTION(struct raft_options, snapshot, OPT_COUNT, "0"),
	 .help = "number of applied entries between snapshots; 0 disables log compaction", .min = 0,
	 .max = 1000000000},
	{OPTION(struct raft_options, snapshot_chunk, OPT_COUNT, "1024"),
	 .help = "maximum bytes of a snapshot per InstallSnapshot message", .min = 32,
	 .max = COMMAND_MAX},
	{OPTION(struct raft_options, reads, OPT_CHOICE, "log"),
	 .help = "how the leader serves a linearizable read. log: it appends the read to the log. "
		 "read-index: it confirms its leadership with a quorum. lease: it relies on a "
		 "leader lease",
	 .choices = read_modes},
	{OPTION(struct raft_options, follower_reads, OPT_FLAG, "false"),
	 .help = "a follower serves a read after it has obtained the leader's commit index and "
		 "applied the log up to it; no effect if `reads` is log"},
	{OPTION(struct raft_options, lease_drift_ppm, OPT_COUNT, "100000"),
	 .help = "maximum clock drift of any node, in parts per million, for which lease reads "
		 "remain safe",
	 .min = 1000, .max = 500000},
	{OPTION(struct raft_options, pre_vote, OPT_FLAG, "false"),
	 .help = "a node starts an election only after a quorum has said that it would vote for "
		 "it"},
	{OPTION(struct raft_options, sticky_leader, OPT_FLAG, "false"),
	 .help = "a node ignores vote requests while it hears from a leader; always on with leases "
		 "or membership changes"},
	{OPTION(struct raft_options, check_quorum, OPT_FLAG, "true"),
	 .help = "a leader steps down if no quorum responds within check_quorum_period, or if no "
		 "quorum completes a write for at least four maximum election timeouts"},
	{OPTION(struct raft_options, transfer, OPT_FLAG, "false"),
	 .help = "the leader accepts requests to transfer its leadership"},
	{OPTION(struct raft_options, membership, OPT_CHOICE, "fixed"),
	 .help = "method for membership changes. fixed: no changes. single: one server at a time. "
		 "joint: joint consensus",
	 .choices = memberships},
	{OPTION(struct raft_options, candidate_timeout, OPT_RANGE, "0s..0s"),
	 .help = "time after which a candidate starts another election; 0s..0s uses "
		 "election_timeout",
	 .max = 3600000 * MILLISECOND},
	CHECK_QUORUM_PERIOD_OPTION(struct raft_options),
	{0},
};

static const unsigned observes[] = {SAW_TERM_ENTERED,    SAW_VOTED,
				    SAW_LEADER_ELECTED,  SAW_LEADER_STEPPED_DOWN,
				    SAW_COMMIT_ADVANCED, SAW_READ_SERVED,
				    SAW_VOTERS_CHANGED,  SAW_CONFIG_ACTIVATED,
				    SAW_SNAPSHOT_TAKEN,  SAW_SNAPSHOT_RESTORED,
				    SAW_LEASE_HELD,      SAW_FOLLOWER_MATCHED,
				    SAW_READ_CONFIRMED,  SAW_LEADER_ACKNOWLEDGED,
				    SAW_LEASE_PROMISED,  SAW_LEASE_USED,
				    SAW_VOTES_REQUESTED, SAW_CANDIDATE_ENDORSED,
				    SAW_VOTE_STORED,     SAW_COMPACTED,
				    OBSERVATION_COUNT};

static const struct rule rules[] = {
	{"election-safety", "Raft, 5.2"},
	{"vote-once", "Raft, 5.2"},
	{"persist-before-send", "Raft, Figure 2, State"},
	{"term-monotone", "Raft, 5.1"},
	{"leader-append-only", "Raft, Figure 3, Leader Append-Only"},
	{"log-terms", "Raft, 5.3"},
	{"log-matching", "Raft, Figure 3, Log Matching"},
	{"state-machine-safety", "Raft, Figure 3, State Machine Safety"},
	{"commit-durable", "Raft, 5.3"},
	{"commit-rule", "Raft, 5.4.2"},
	{"leader-completeness", "Raft, Figure 3, Leader Completeness"},
	{"commit-monotone", "Raft, Figure 2, State"},
	{"convergence", "Raft, 5.3"},
	{"exactly-once", "Ongaro's thesis (2014), 6.3"},
	{"leader-lease", "Ongaro's thesis (2014), 6.4.1"},
	{"fresh-read", "Ongaro's thesis (2014), 6.4"},
	{"follower-match", "Raft, Figure 2, matchIndex"},
	{"read-confirmation", "Ongaro's thesis (2014), 6.4"},
	{"lease-promise", "Ongaro's thesis (2014), 6.4.1"},
	{"election-restriction", "Raft, 5.4.1"},
	{0},
};

static const struct sometimes sometimes[] = {
	[LEADER_DEPOSED] = {"a leader was deposed"},
	[VOTE_SPLIT] = {"an election timed out without a winner"},
	[SUFFIX_REMOVED] = {"a follower truncated conflicting entries"},
	[TORN_TAIL_DROPPED] = {"recovery removed a torn entry"},
	[PIPELINE_FULL] = {"the replication pipeline to a follower was full"},
	[ENTRY_OF_OLD_TERM_COMMITTED] = {"an entry of an earlier term was committed"},
	[DEPOSED_LEADER_ANSWERED] = {"a deposed leader responded to a pending request"},
	[DISK_FAILED] = {"a disk write failed"},
	[TERM_LEARNT_FROM_LOG] = {"a restarted node recovered its term from its log"},
	[ASKED_AGAIN] = {"a retried write was answered from the session cache"},
	[SESSION_ENDED] = {"a write was rejected because its session had expired"},
	[QUORUM_LOST] = {"a leader stepped down because no quorum responded"},
	[PRE_VOTE_DENIED] = {"a pre-vote was denied because a leader was alive"},
	[TERM_LEARNT_FROM_PRE_VOTE] = {"a node learned a higher term from a denied pre-vote"},
	[VOTE_REQUEST_IGNORED] = {"a vote request was ignored because a leader was alive"},
	[TRANSFER_STARTED_ELECTION] = {"a leadership transfer started an election"},
	[TRANSFER_TIMED_OUT] = {"a leadership transfer timed out"},
	[READS_BATCHED] = {"several reads shared one confirmation round"},
	[READ_AWAITED_OWN_COMMIT] = {"a read waited for the new leader's first commit"},
	[READ_ABANDONED] = {"a waiting read was rejected"},
	[FOLLOWER_SERVED_READ] = {"a follower served a read"},
	[FOLLOWER_READ_AWAITED_APPLY] = {"a follower read waited for missing entries"},
	[LEASE_SERVED_READ] = {"a lease confirmed a read"},
	[LEASE_EXPIRED] = {"a read arrived without a valid lease"},
	[LEASE_REVOKED] = {"a read arrived after a transfer had revoked the lease"},
	[SNAPSHOT_INSTALLED] = {"a follower installed the leader's snapshot"},
	[SNAPSHOT_STALE] = {"a follower ignored a stale snapshot"},
	[CHUNK_REJECTED] = {"a snapshot chunk arrived twice or out of order"},
	[SNAPSHOT_POSTPONED] = {"the leader postponed a snapshot while it sent the previous one"},
	[SUFFIX_RETAINED] = {"a follower retained entries after an installed snapshot"},
	[SNAPSHOT_CONFLICTED] = {"a snapshot replaced a conflicting log"},
	[INSTALL_FINISHED_IN_RECOVERY] =
		{"recovery discarded a log that did not reach or match the snapshot"},
	[COMPACTED_ENTRY_SKIPPED] = {"a follower received an entry that it had compacted"},
	[CONFIG_FROM_SNAPSHOT] = {"a follower learned a configuration from a snapshot"},
	[CONFIG_ROLLED_BACK] = {"an uncommitted configuration was rolled back"},
	[CATCH_UP_REPEATED] = {"a new server needed several catch-up rounds"},
	[CHANGE_ABANDONED] = {"a membership change was abandoned"},
	[CHANGE_AWAITED_OWN_COMMIT] =
		{"a membership change waited for the new leader's first commit"},
	[JOINT_CONFIG_INHERITED] = {"a leader completed its predecessor's joint consensus"},
	[LEADER_REMOVED] = {"a leader stepped down after it had removed itself"},
	[REMOVED_SERVER_ELECTED] = {"a server outside its latest configuration was elected"},
	[UNRESPONSIVE_VOTER_REMOVED] = {"an unresponsive voter was removed"},
	{0},
};

static const struct buggify_point buggify_points[] = {
	[SNAPSHOT_NOW] =
		{"snapshot-now",
		 "Takes a snapshot right after applying an entry, if snapshots are enabled.",
		 false},
	[TINY_CHUNK] = {"tiny-chunk", "Sends at most a quarter of a snapshot in one message.",
			false},
	[TINY_BATCH] = {"tiny-batch", "Sends only one entry in an AppendEntries.", true},
	[LATE_REPLICATION] = {"late-replication",
			      "Appends a request, but replicates it only after the next reply.",
			      false},
	[RESEND_ENTRIES] = {"resend-entries",
			    "Resends all entries that a follower has not acknowledged.", false},
	[STALE_COMMIT_INDEX] = {"stale-commit-index", "Sends an old commit index.", true},
	[SLOW_BACKTRACK] = {"slow-backtrack",
			    "Rejects an AppendEntries without a hint about the conflict.", true},
	[EARLY_ELECTION] = {"early-election",
			    "Shortens the election timeout, unless leases depend on it.", true},
	[STEP_DOWN] = {"step-down", "Makes a healthy leader step down.", true},
	[LEADER_BUSY] = {"leader-busy", "Makes the leader turn a request away.", true},
	[EXPIRE_LEASE] = {"expire-lease", "Treats a valid lease as expired for one read.", false},
	[SHORT_BACKLOG] = {"short-backlog",
			   "Treats two waiting reads or committed entries as a long backlog.",
			   false},
	{0},
};

const struct protocol raft_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "raft",
	.paper = "Ongaro and Ousterhout, USENIX ATC 2014 (extended version)",
	.summary = "Raft: a replicated log with sessions, snapshots, reads and membership changes",
	.state_size = sizeof(struct raft),
	.options_size = sizeof(struct raft_options),
	.symmetric = true,
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .survives_detected_rot = FALLS_SILENT,
		     .survives_wipe = FALLS_SILENT,
		     .clock_drift_ppm = -1},
	.enforces_guards = true,
	.boot = raft_on_boot,
	.asked_again = ONCE_IN_SESSION,
	.request = raft_on_request,
	.durable = raft_on_durable,
	.disk_failed = raft_on_disk_failed,
	.patience = patience,
	.unsound = unsound,
	.changes_voters = true,
	.transfers_leadership = true,
	.messages = messages,
	.timers = timers,
	.inspectors = inspectors,
	.options = options,
	.observes = observes,
	.rules = rules,
	.bugs = raft_bugs,
	.buggify = buggify_points,
	.sometimes = sometimes,
	.declare = declare,
	.compacts_under_layers = true,
};
