/* Multi-Paxos: boot, inspectors, and the table. See multipaxos.h. */
#include "protocols/multipaxos/multipaxos.h"

#include "protocols/common/declare.h"

static void on_boot(struct env *env, void *state, enum boot boot)
{
	const struct multipaxos_options *options = env_options(env);
	struct multipaxos *paxos = state;

	paxos->self = env_self(env);
	paxos->leader = NO_PROCESS;
	paxos->member_count = env_members(env, env_group(env), &paxos->members);
	paxos->window_size = (uint64_t)options->window;
	while (paxos->window_mask + 1 < paxos->window_size)
		paxos->window_mask = 2 * paxos->window_mask + 1;
	paxos->window = env_alloc(env, (paxos->window_mask + 1) * sizeof(*paxos->window));
	paxos->markers = env_alloc(env, paxos->member_count * sizeof(*paxos->markers));
	paxos->served = env_alloc(env, paxos->member_count * sizeof(*paxos->served));
	paxos->keep_alive.durable = env_log_ticket(env);
	paxos_batching_boots(env, paxos);
	paxos_voters_boot(env, paxos);
	paxos_acceptor_boots(env, paxos, boot);
	paxos_snapshot_boots(env, paxos);
	paxos_lease_boots(env, paxos, boot);
	paxos_await_leader(env);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	struct multipaxos *paxos = state;

	paxos->keep_alive.durable = ticket;
	paxos_leader_durable(env, paxos, ticket);
	paxos_snapshot_durable(env, paxos, ticket);
}

/* ---- Inspectors ------------------------------------------------------------------------------ */

SEE(struct multipaxos, role)
SEE(struct multipaxos, executed)
SEE(struct multipaxos, leader)

static uint64_t see_term(const struct env *env, const void *state)
{
	const struct multipaxos *paxos = state;

	(void)env;
	return paxos->role == FOLLOWER ? paxos->promised : paxos->ballot;
}

static nanoseconds patience(const void *options)
{
	const struct multipaxos_options *with = options;

	return check_quorum_patience(with->election_timeout[1], with->check_quorum_period) +
	       with->lease;
}

static const char *unsound(const void *chosen)
{
	const struct multipaxos_options *with = chosen;

	if (with->heartbeat >= with->election_timeout[0])
		return "heartbeat must be shorter than the minimum election_timeout, or followers "
		       "depose a healthy leader";
	if (with->lease && with->lease <= 2 * with->heartbeat)
		return "lease should be longer than two heartbeats, or it expires before renewal "
		       "and reads go through the log";
	return NULL;
}

static void declare(const void *options, struct declarations *declarations)
{
	const struct multipaxos_options *with = options;

	declarations->compacts_under_layers = with->snapshot_layers;
	if (with->lease)
		declarations->survives.clock_drift_ppm = DRIFT_PPM;
}

/* ---- The table ------------------------------------------------------------------------------- */

#define BALLOT(type)         FIELD(struct type, ballot, FIELD_BALLOT)
#define NUMBER(type, member) FIELD(struct type, member, FIELD_NUMBER)

static const struct field accepted_slot_fields[] = {NUMBER(accepted_slot, slot), {0}};

static const struct message_type messages[] = {
	[PREPARE] = {.name = "Prepare",
		     .size = sizeof(struct prepare),
		     .promises = true, /* nobody sees a ballot that may be used again */
		     .fields = (const struct field[]){BALLOT(prepare), NUMBER(prepare, first), {0}},
		     .handle = paxos_on_prepare},
	[PROMISE] = {.name = "Promise",
		     .size = sizeof(struct promise),
		     .promises = true,
		     .fields = (const struct field[]){BALLOT(promise), {0}},
		     .handle = paxos_on_promise},
	[ACCEPT] = {.name = "Accept",
		    .size = sizeof(struct accept),
		    .fields = (const struct field[]){BALLOT(accept), NUMBER(accept, executed), {0}},
		    .handle = paxos_on_accept},
	[ACCEPTED] = {.name = "Accepted",
		      .size = sizeof(struct accepted),
		      .promises = true,
		      .fields =
			      (const struct field[]){BALLOT(accepted), NUMBER(accepted, sent), {0}},
		      .element = sizeof(struct accepted_slot),
		      .element_fields = accepted_slot_fields,
		      .handle = paxos_on_accepted},
	[NACK] = {.name = "Nack",
		  .size = sizeof(struct nack),
		  .fields = (const struct field[]){FIELD(struct nack, promised, FIELD_BALLOT),
						   FIELD(struct nack, led, FIELD_FLAG),
						   {0}},
		  .handle = paxos_on_nack},
	[HEARTBEAT] = {.name = "Heartbeat",
		       .size = sizeof(struct heartbeat),
		       .fields = (const struct field[]){BALLOT(heartbeat),
							NUMBER(heartbeat, executed),
							NUMBER(heartbeat, sent),
							{0}},
		       .handle = paxos_on_heartbeat},
	[CATCH_UP] = {.name = "CatchUp",
		      .size = sizeof(struct catch_up),
		      .fields = (const struct field[]){NUMBER(catch_up, first),
						       NUMBER(catch_up, snapshot),
						       NUMBER(catch_up, offset),
						       NUMBER(catch_up, heartbeat),
						       {0}},
		      .handle = paxos_on_catch_up},
	[CHOSEN] = {.name = "Chosen",
		    .size = sizeof(struct chosen),
		    .fields = (const struct field[]){NUMBER(chosen, executed), {0}},
		    .handle = paxos_on_chosen},
	[SNAPSHOT] = {.name = "Snapshot",
		      .size = sizeof(struct snapshot),
		      .fields = (const struct field[]){NUMBER(snapshot, slot),
						       NUMBER(snapshot, size),
						       {0}},
		      .handle = paxos_on_snapshot},
	[KEEP_ALIVE] = {.name = "KeepAlive",
			.size = sizeof(struct keep_alive),
			.fields = (const struct field[]){BALLOT(keep_alive), {0}},
			.handle = paxos_on_keep_alive},
	{0},
};

static const char *const roles[] = {"follower", "candidate", "leader", NULL};
#define MILLISECOND ((int64_t)1000000)

static const struct buggify_point buggify_points[] = {
	[SNAPSHOT_NOW] =
		{"snapshot-now",
		 "Takes a snapshot right after executing a slot, if snapshots are enabled.", false},
	[TINY_CHUNK] = {"tiny-chunk", "Sends at most a quarter of a snapshot in one message.",
			false},
	[TINY_BATCH] = {"tiny-batch", "Sends only one slot in an Accept.", true},
	[TINY_CATCH_UP] = {"tiny-catch-up", "Sends only one chosen slot to a lagging replica.",
			   true},
	[EARLY_ELECTION] = {"early-election", "Shortens the election timeout.", true},
	[NEW_BALLOT] = {"new-ballot",
			"Retries phase 1 with a new ballot, although the old one was not refused.",
			true},
	[STEP_DOWN] = {"step-down", "Makes a healthy leader step down.", true},
	[LEADER_BUSY] = {"leader-busy",
			 "Makes the leader turn a request away, as if its window were full.", true},
	[EXPIRE_LEASE] = {"expire-lease", "Treats a valid lease as expired for one read.", false},
	[SHORT_EXECUTION] = {"short-execution",
			     "Makes a node execute the next chosen slot in a later handler.",
			     false},
	{0},
};

const struct protocol multipaxos_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "multipaxos",
	.paper = "Lamport, Paxos Made Simple, ACM SIGACT News 32(4), 2001, section 3",
	.summary = "Multi-Paxos: a replicated log with snapshots, leases and membership changes",
	.state_size = sizeof(struct multipaxos),
	.options_size = sizeof(struct multipaxos_options),
	.flexible_quorums = true,
	.changes_voters = true,
	.asked_again = ONCE_IN_SESSION,
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .survives_detected_rot = FALLS_SILENT,
		     .survives_wipe = ONLY_LEARNS,
		     .clock_drift_ppm = -1},
	.enforces_guards = true,
	.boot = on_boot,
	.request = paxos_on_request,
	.durable = on_durable,
	.patience = patience,
	.unsound = unsound,
	.declare = declare,
	.compacts_under_layers = true,
	.events = paxos_events,
	.invariants = paxos_invariants,
	.messages = messages,
	.timers = (const struct timer_type[]){[ELECTION] = {"election", paxos_on_election},
					      [BEAT] = {"heartbeat", paxos_on_beat},
					      {0}},
	.inspectors = (const struct inspector[]){{"role", see_role, roles},
						 {"term", see_term, NULL},
						 {"commit", see_executed, NULL},
						 {"leader", see_leader, NULL},
						 {0}},
	.options =
		(const struct option[]){
			{OPTION(struct multipaxos_options, election_timeout, OPT_RANGE,
				"150ms..300ms"),
			 .help = "time without a message from the leader after which a follower "
				 "starts phase 1",
			 .min = MILLISECOND, .max = 3600000 * MILLISECOND},
			{OPTION(struct multipaxos_options, heartbeat, OPT_DURATION, "50ms"),
			 .help = "interval at which the leader sends heartbeats and resends "
				 "unacknowledged proposals",
			 .min = MILLISECOND, .max = 3600000 * MILLISECOND},
			{OPTION(struct multipaxos_options, window, OPT_COUNT, "256"),
			 .help = "maximum log slots that the leader has proposed but not executed; "
				 "also the number of slots until a membership change takes effect",
			 .min = 1, .max = 65536},
			{OPTION(struct multipaxos_options, snapshot, OPT_COUNT, "100"),
			 .help = "number of log slots between snapshots; 0 disables periodic "
				 "snapshots",
			 .min = 0, .max = 1000000000},
			{OPTION(struct multipaxos_options, sessions, OPT_COUNT, "1000"),
			 .help = "maximum client sessions; a new session beyond this limit evicts "
				 "the least recently used one",
			 .min = 1, .max = SESSIONS_MAX},
			{OPTION(struct multipaxos_options, lease, OPT_DURATION, "0s"),
			 .help = "duration of the leader lease, during which the leader serves "
				 "reads locally; 0 sends reads through the log",
			 .min = 0, .max = 3600000 * MILLISECOND},
			{OPTION(struct multipaxos_options, thrifty, OPT_FLAG, "false"),
			 .help = "send proposals to one phase 2 quorum only, and to the other "
				 "acceptors only if a proposal is not chosen within a heartbeat "
				 "interval"},
			{OPTION(struct multipaxos_options, batch, OPT_COUNT, "64"),
			 .help = "maximum slots per Accept message; 0 disables batching and sends "
				 "each proposal immediately",
			 .min = 0, .max = 1024},
			{OPTION(struct multipaxos_options, pipeline, OPT_COUNT, "8"),
			 .help = "maximum unacknowledged Accept messages per acceptor, if batch is "
				 "not 0",
			 .min = 1, .max = PAXOS_PIPELINE_MAX},
			{OPTION(struct multipaxos_options, snapshot_layers, OPT_FLAG, "false"),
			 .help = "take snapshots even if other groups are layered on this one; the "
				 "snapshots then include the state of those groups"},
			{OPTION(struct multipaxos_options, fast_resend, OPT_FLAG, "true"),
			 .help = "resend a proposal as soon as an acceptor accepts a later one, "
				 "as Raft does, instead of with a heartbeat"},
			CHECK_QUORUM_PERIOD_OPTION(struct multipaxos_options),
			{0}},
	.observes = (const unsigned[]){SAW_PROMISED, SAW_PROPOSED, SAW_ACCEPTED, SAW_CHOSEN,
				       SAW_LEADER_ELECTED, SAW_LEADER_STEPPED_DOWN, SAW_READ_SERVED,
				       SAW_VOTERS_CHANGED, SAW_LEASE_PROMISED, SAW_LEASE_USED,
				       SAW_COMPACTED, OBSERVATION_COUNT},
	.rules = (const struct rule[]){{"ballot-promise", "Paxos Made Simple, 2.2, P1a"},
				       {"one-value-per-ballot", "Paxos Made Simple, 2.2"},
				       {"shows-safe", "Paxos Made Simple, 2.2, P2c"},
				       {"agreement", "Paxos Made Simple, 2.1"},
				       {"fresh-read", "Paxos Made Live, 5.2"},
				       {"exactly-once", "Ongaro's thesis (2014), 6.3"},
				       {"persist-before-send", "Paxos Made Simple, 2.5"},
				       {0}},
	.bugs = (const struct bug
			 []){[SKIPS_HOLES] =
				     {"skips-holes",
				      "a new leader fills gaps in the log with no-ops",
				      "Paxos Made Simple, 3"},
			     [FORGETS_FOUND] =
				     {"forgets-found",
				      "a new leader re-proposes the values that phase 1 reports",
				      "Paxos Made Simple, 2.2, P2c"},
			     [EXECUTES_PAST_HOLE] =
				     {"executes-past-hole",
				      "commands are executed in slot order, without gaps",
				      "Paxos Made Simple, 3"},
			     [TRUSTS_OLD_VOTE] = {"trusts-old-vote",
						  "a follower treats its accepted value as chosen "
						  "only if it is from the leader's ballot",
						  "Paxos Made Simple, 2.3"},
			     [VOTES_BEFORE_DURABLE] = {"votes-before-durable",
						       "an acceptor responds only after the "
						       "accepted value is durable",
						       "Paxos Made Simple, 2.5"},
			     [PROMISES_DROPPED] = {"promises-dropped",
						   "an acceptor makes no promise for slots that it "
						   "has compacted",
						   "Paxos Made Simple, 2.2, phase 1 (b)"},
			     [DROPS_BEFORE_DURABLE] = {"drops-before-durable",
						       "accepted values are deleted only after the "
						       "snapshot is durable",
						       "Paxos Made Live, 5.5"},
			     [PROPOSES_AGAIN] = {"proposes-again",
						 "a re-elected leader does not resubmit requests "
						 "from its earlier ballot",
						 "Paxos Made Live, 5.3"},
			     [READS_TOO_SOON] = {"reads-too-soon",
						 "a new leader executes all recovered slots before "
						 "it serves reads",
						 "Paxos Made Live, 5.2"},
			     [COUNTS_FROM_ANSWER] = {"counts-from-answer",
						     "a lease starts when the heartbeat is sent, "
						     "not when its reply arrives",
						     "Paxos Made Live, 5.2"},
			     [FORGETS_LEASE] = {"forgets-lease",
						"an acceptor honours a lease after a restart",
						"Paxos Made Live, 5.2"},
			     [VOTES_WITHOUT_ITS_DISK] =
				     {"votes-without-its-disk",
				      "an acceptor that lost its disk never votes again",
				      "Paxos Made Live, 5.1"},
			     [CHANGES_AT_ONCE] =
				     {"changes-at-once",
				      "a membership change takes effect only after the slots that "
				      "may already be proposed",
				      "Paxos Made Simple, 3"},
			     [SKIPS_NEW_ACCEPTORS] = {"skips-new-acceptors",
						      "the leader completes phase 1 with new "
						      "acceptors before it proposes to them",
						      "Paxos Made Simple, 3"},
			     [LEARNS_AS_LEADER] = {"learns-as-leader",
						   "a leader executes only values that were chosen "
						   "in its own ballot",
						   "Paxos Made Simple, 2.3"},
			     [FORGETS_LEARNED] =
				     {"forgets-learned",
				      "a delayed proposal does not overwrite a chosen value",
				      "Paxos Made Simple, 2.2, P2b"},
			     [CAMPAIGNS_WHEN_BOUND] = {"campaigns-when-bound",
						       "an acceptor does not start phase 1 while a "
						       "lease that it granted is valid",
						       "Paxos Made Live, 5.2"},
			     [FORGETS_SESSIONS] = {"forgets-sessions",
						   "a snapshot includes the client sessions",
						   "Ongaro's thesis (2014), 6.3; "
						   "atomix/atomix#341, #1101"},
			     [LEASE_BY_WALL_CLOCK] = {"lease-by-wall-clock",
						      "the leader times its lease with the "
						      "monotonic clock, which never jumps",
						      "Paxos Made Live, 5.2"},
			     [ANNOUNCES_CHANGE_ONCE] =
				     {"announces-change-once",
				      "a new acceptor that missed the membership change learns it "
				      "later",
				      "haraldng/omnipaxos#101"},
			     [MISALIGNS_PROMISES] = {"misaligns-promises",
						     "phase 1 merges the reported values by slot "
						     "number",
						     "Cjen1/OCons#21"},
			     [SENDS_COMPACTED_SLOTS] = {"sends-compacted-slots",
							"a replica that needs compacted slots "
							"receives the snapshot",
							"haraldng/omnipaxos#58"},
			     [ACCUMULATES_VOTES] = {"accumulates-votes",
						    "an acceptor's vote counts only for its slot",
						    "jjzhang/booth#47"},
			     [GRANTS_BY_WALL_CLOCK] = {"grants-by-wall-clock",
						       "an acceptor times the lease that it grants "
						       "with the monotonic clock",
						       "Paxos Made Live, 5.2"},
			     {0}},
	.buggify = buggify_points,
	.sometimes =
		(const struct sometimes[]){
			[LEADER_DEPOSED] = {"a leader was deposed"},
			[HOLE_FILLED] = {"a new leader filled a gap with a no-op"},
			[VALUE_FOUND] = {"a new leader re-proposed an accepted value"},
			[CHOSEN_OUT_OF_ORDER] = {"a slot was chosen before an earlier one"},
			[WINDOW_FULL] = {"the leader rejected a request because its window was "
					 "full"},
			[CAUGHT_UP] = {"a replica fetched chosen values that it had missed"},
			[RESTORED] = {"a replica installed a snapshot from another node"},
			[PIECE_MISSED] = {"a snapshot chunk arrived twice or out of order"},
			[CANDIDATE_BEHIND] = {"a candidate sent Prepare for compacted slots"},
			[READ_BY_LEASE] = {"the leader served a read under its lease"},
			[LEASE_KEPT] = {"a valid lease prevented a promise"},
			[OTHERS_ASKED] = {"the leader sent a proposal beyond its preferred quorum"},
			[ACCEPTORS_CHANGED] = {"a membership change was executed"},
			[LEADER_DISMISSED] = {"a membership change removed the leader"},
			[ASKED_AGAIN] = {"a retried write was answered from the session cache"},
			[SESSION_ENDED] = {"a write was rejected because its session had expired"},
			{0}},
};
