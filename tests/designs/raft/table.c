/* The plug-in's handlers and declarations. */
#include "tests/designs/declare.h"
#include "tests/designs/raft/raft.h"

static struct raft *enter(struct env *env, void *state)
{
	struct raft *raft = &((struct node *)state)->raft;

	raft->env = env;
	raft->design = env_options(env);
	return raft;
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	struct node *node = state;
	struct raft *raft = enter(env, state);
	const process_id *members;

	raft->self = env_self(env);
	raft->members = bit(env_members(env, env_group(env), &members)) - 1;
	raft->leader = NO_PROCESS;
	raft->outbox_end = &raft->outbox;
	storage_load(node);
	if (raft->design->membership <= WHEN_SYNCED) {
		node->reported_configuration = raft_configuration(raft);
		report_voters(node, SAW_CONFIG_ACTIVATED, node->reported_configuration.index,
			      &node->reported_configuration);
	}
	node->commit = 0; /* The first batch reports and applies the stored commit index. */
	env_arm(env, TIMER_ELECTION, 0, ELECTION_MIN, ELECTION_MAX);
	adapter_poll(node);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	raft_request(enter(env, state), request);
	adapter_poll(state);
}

static void on_synced(struct env *env, void *state, ticket_t ticket)
{
	enter(env, state);
	adapter_durable(state, ticket);
	if (((struct node *)state)->raft.design->chains_batches)
		adapter_begin_batch(state);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	const struct design *design = enter(env, state)->design;

	/* A configuration that takes effect at its sync must be reported in this handler. */
	if (design->late_sends && design->membership != WHEN_SYNCED)
		env_arm(env, TIMER_SEND, ticket, 0, DISK_DELAY);
	else
		on_synced(env, state, ticket);
}

static void on_sync_timer(struct env *env, void *state, uint64_t key)
{
	enter(env, state);
	storage_sync(state);
}

static void on_disconnected(struct env *env, void *state, process_id from)
{
	struct raft *raft = enter(env, state);

	if (raft->design->forgets_leader && from == raft->leader)
		raft->leader = NO_PROCESS;
}

static void on_message(struct env *env, void *state, process_id from, const void *body, size_t size)
{
	raft_step(enter(env, state), from, (enum message_kind)((const struct body *)body)->kind,
		  body, size);
	adapter_poll(state);
}

static void on_election_timer(struct env *env, void *state, uint64_t key)
{
	struct raft *raft = enter(env, state);

	raft_campaign(raft, raft->design->pre_vote);
	adapter_poll(state);
}

static void on_heartbeat_timer(struct env *env, void *state, uint64_t key)
{
	raft_heartbeat(enter(env, state));
	adapter_poll(state);
}

static void on_batch_timer(struct env *env, void *state, uint64_t key)
{
	enter(env, state);
	((struct node *)state)->batch_due = false;
	adapter_begin_batch(state);
}

static void on_apply_timer(struct env *env, void *state, uint64_t key)
{
	enter(env, state);
	adapter_apply(state);
	adapter_poll(state);
}

static uint64_t inspect_role(const struct env *env, const void *state)
{
	return ((const struct node *)state)->raft.role;
}

static uint64_t inspect_term(const struct env *env, const void *state)
{
	return ((const struct node *)state)->raft.term;
}

static uint64_t inspect_commit(const struct env *env, const void *state)
{
	return ((const struct node *)state)->raft.commit;
}

static nanoseconds longest_timeout(const void *options)
{
	return ELECTION_MAX;
}

static void declare(const void *options, struct declarations *declared)
{
	declared->stalls_in_partial_partitions = true;
}

#define OWN_TERM (BIT(SAW_TERM_ENTERED) & (OMITTED) ? FIELD_BALLOT : FIELD_TERM)
#define MESSAGE(title, term_kind, index_kind)                                                      \
	.name = (title), .size = sizeof(struct body), .handle = on_message,                        \
	.fields = (const struct field[])                                                           \
	{                                                                                          \
		NUMBER(kind), FIELD(struct body, term, term_kind),                                 \
			FIELD(struct body, index, index_kind), NUMBER(log_term), NUMBER(commit),   \
			NUMBER(commit_term), NUMBER(round),                                        \
			FIELD(struct body, configuration, FIELD_BYTES), {0},                       \
	}

static const struct message_type messages[] = {
	[PRE_VOTE] = {MESSAGE("PreVote", FIELD_BALLOT, FIELD_NUMBER)},
	[PRE_GRANT] = {MESSAGE("PreGrant", FIELD_BALLOT, FIELD_NUMBER)},
	[REQUEST_VOTE] = {MESSAGE("RequestVote", OWN_TERM, FIELD_NUMBER)},
	[GRANT] = {MESSAGE("Grant", OWN_TERM, FIELD_NUMBER), .promises = true},
	[DENY] = {MESSAGE("Deny", OWN_TERM, FIELD_NUMBER)},
	[APPEND] = {MESSAGE("Append", OWN_TERM, FIELD_NUMBER)},
	[SNAPSHOT] = {MESSAGE("Snapshot", OWN_TERM, FIELD_NUMBER), .element = 1,
		      .element_fields = (const struct field[]){{"image", 0, 1, FIELD_BYTES}, {0}}},
	[ACK] = {MESSAGE("Ack", OWN_TERM, FIELD_DURABLE_INDEX), .promises = true},
	[REJECT] = {MESSAGE("Reject", OWN_TERM, FIELD_NUMBER)},
	[TIMEOUT_NOW] = {MESSAGE("TimeoutNow", OWN_TERM, FIELD_NUMBER)},
	{0},
};

static const struct option options[] = {
	{DESIGN_CHOICE(storage, "how the adapter waits for a sync", "pipelined", "batched",
		       "blocking")},
	{DESIGN_CHOICE(membership, "when a configuration takes effect", "appended", "synced",
		       "committed", "applied")},
	{DESIGN_CHOICE(bootstrap, "the entries that precede the first election", "none",
		       "one_entry", "each_voter")},
	{DESIGN_COUNT(batch_ms, 10, "the longest time for which steps collect in a batch")},
	{DESIGN_COUNT(apply_ms, 40, "the longest delay of the state machine")},
	{DESIGN_COUNT(snapshot, 30, "the entries between two snapshots; 0 for no snapshots")},
	{DESIGN_COUNT(trailing, 5, "the entries that remain in the log below a snapshot")},
	{DESIGN_FLAG(early_append, "a leader sends entries before its own sync")},
	{DESIGN_FLAG(early_campaign, "a candidate requests votes before its own is durable")},
	{DESIGN_FLAG(eager_sole_voter, "a sole voter leads and commits before its sync")},
	{DESIGN_FLAG(early_apply, "a node applies committed entries before its own sync")},
	{DESIGN_FLAG(stores_commit, "the commit index is stored, without a sync of its own")},
	{DESIGN_FLAG(atomic, "a batch is one atomic write")},
	{DESIGN_FLAG(joint, "changes use joint consensus")},
	{DESIGN_FLAG(commit_by_vote, "the messages of an election carry the commit index")},
	{DESIGN_FLAG(pre_vote, "elections begin with PreVote")},
	{DESIGN_FLAG(check_quorum, "a leader without a quorum steps down within its term")},
	{DESIGN_FLAG(forgets_leader, "a follower forgets a leader whose connection breaks")},
	{DESIGN_FLAG(read_index, "reads bypass the log")},
	{DESIGN_FLAG(late_reports, "the adapter reports roles and commits after the sync")},
	{DESIGN_FLAG(names_voters, "the adapter names the voters of an election")},
	{DESIGN_FLAG(old_voters_first, "the adapter names the outgoing voters first")},
	{DESIGN_FLAG(hard_state_first, "the adapter reports a batch's last term before its votes")},
	{DESIGN_FLAG(chains_batches, "the handler that ends a batch also begins the next one")},
	{DESIGN_FLAG(group_commit, "writes are lazy, and a timer starts one sync for many")},
	{DESIGN_FLAG(late_sends, "a timer after the sync ends a batch")},
	{DESIGN_FLAG(resigns, "a leader resigns after 100 entries")},
	{0},
};

static const struct bug bugs[] = {
	[CAMPAIGNS_UNAPPLIED] = {"campaigns-unapplied",
				 "a node applies committed changes before it campaigns", "hup"},
	[TAKES_OVER_UNAPPLIED] = {"takes-over-unapplied",
				  "a transfer's target applies committed changes first", "hup"},
	[OUTGOING_REFUSES_SNAPSHOT] = {"outgoing-refuses-snapshot",
				       "an outgoing voter installs snapshots", "restore"},
	[KEEPS_FIRST_VOTERS] = {"keeps-first-voters", "a leader counts the current voters", "4.1"},
	[COUNTS_LEARNERS] = {"counts-learners", "a candidate counts only voters", "4.2.1"},
	[ACKS_REPLACEMENT_EARLY] = {"acks-replacement-early",
				    "an entry that replaces another is synced first", "3.8"},
	[ACKS_SNAPSHOT_EARLY] = {"acks-snapshot-early", "a snapshot is synced first", "5.1"},
	[ACKS_AT_NEW_TERM] = {"acks-at-new-term", "a new term releases no acknowledgement", "3.8"},
	[APPLIES_UNSYNCED_ALONE] = {"applies-unsynced-alone",
				    "a sole voter applies only durable entries", "3.8"},
	[KEEPS_TRUNCATED_VOTERS] = {"keeps-truncated-voters",
				    "a truncation restores the previous voters", "4.1"},
	[VOTES_IN_OLD_TERM] = {"votes-in-old-term", "a node votes only in its term", "3.3"},
	[ACKS_OLD_LEADER] = {"acks-old-leader", "a node rejects a deposed leader", "6.4"},
	[OVERLAPS_CHANGES] = {"overlaps-changes", "a change waits for the previous one", "4.1"},
	[TRANSFERS_BY_PRE_VOTE] = {"transfers-by-pre-vote", "a transfer skips PreVote", "3.10"},
	[RESIGNS_FOR_TRANSFER] = {"resigns-for-transfer", "a transfer elects its target", "3.10"},
	[DELAYS_TRANSFER] = {"delays-transfer", "a transfer starts at once", "3.10"},
	[TRANSFERS_ONCE] = {"transfers-once", "a leader accepts further transfers", "3.10"},
	{0},
};

#define REPORTS                                                                                    \
	(BIT(SAW_TERM_ENTERED) | BIT(SAW_VOTED) | BIT(SAW_LEADER_ELECTED) |                        \
	 BIT(SAW_LEADER_STEPPED_DOWN) | BIT(SAW_COMMIT_ADVANCED) | BIT(SAW_VOTERS_CHANGED) |       \
	 BIT(SAW_CONFIG_ACTIVATED) | BIT(SAW_READ_SERVED) | BIT(SAW_SNAPSHOT_TAKEN) |              \
	 BIT(SAW_SNAPSHOT_RESTORED) | BIT(SAW_FOLLOWER_MATCHED) | BIT(SAW_LEADER_ACKNOWLEDGED) |   \
	 BIT(SAW_READ_CONFIRMED) | BIT(SAW_VOTES_REQUESTED) | BIT(SAW_CANDIDATE_ENDORSED) |        \
	 BIT(SAW_VOTE_STORED) | BIT(SAW_COMPACTED))
DESIGN_OBSERVATIONS;

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "raft-designs",
	.state_size = sizeof(struct node),
	.options_size = sizeof(struct design),
	/* With a quorum alone, the voters may never learn that a change is committed. */
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1,
		     .needs_everyone_back = true},
	.library = true,
	.changes_voters = true,
	.transfers_leadership = true,
	.enforces_guards = true,
	.boot = on_boot,
	.request = on_request,
	.durable = on_durable,
	.disconnected = on_disconnected,
	.patience = longest_timeout,
	.declare = declare,
	.messages = messages,
	.options = options,
	.bugs = bugs,
	.timers = (const struct timer_type[]){[TIMER_ELECTION] = {"election", on_election_timer},
					      [TIMER_HEARTBEAT] = {"heartbeat", on_heartbeat_timer},
					      [TIMER_BATCH] = {"batch", on_batch_timer},
					      [TIMER_APPLY] = {"apply", on_apply_timer},
					      [TIMER_SYNC] = {"sync", on_sync_timer},
					      [TIMER_SEND] = {"send", on_synced},
					      {0}},
	.inspectors = (const struct inspector[]){{INSPECTOR(0, "role"), inspect_role,
						  (const char *const[]){"follower", "pre-candidate",
									"candidate", "leader",
									NULL}},
						 {INSPECTOR(1, "term"), inspect_term},
						 {INSPECTOR(2, "commit"), inspect_commit},
						 {0}},
	.observes = observations,
};
