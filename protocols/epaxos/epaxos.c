/* The boot of an EPaxos replica, its quorum sizes and its table. See epaxos.h. */
#include "protocols/epaxos/epaxos.h"

#include "protocols/common/declare.h"

#define MILLISECOND ((int64_t)1000000)

/*
 * EPaxos* tolerates f failures, and e on the fast path, if n >= max(2e + f - 1, 2f + 1) and e <= f.
 * For n = 2f + 1, the result n - e equals the optimized quorum f + floor((f + 1) / 2) of EPaxos.
 */
static unsigned fast_quorum(const void *options, unsigned voters)
{
	unsigned f = (voters - 1) / 2, e = (voters - f + 1) / 2;

	(void)options;
	return voters - (e < f ? e : f);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	const struct epaxos_options *options = env_options(env);
	struct epaxos *epaxos = state;
	const process_id *members;

	(void)boot;
	epaxos->size = env_members(env, env_group(env), &members);
	epaxos->first = members[0];
	epaxos->own = epaxos->next_peer = (unsigned)(env_self(env) - members[0]);
	epaxos->voters = env_voters(env);
	ORDEAL_ASSERT(env, process_count(epaxos->voters) == epaxos->size);
	epaxos->majority = epaxos->size / 2 + 1;
	epaxos->fast_quorum = fast_quorum(options, epaxos->size);
	epaxos->vector_size = epaxos->size * sizeof(uint32_t);
	epaxos->columns = env_alloc(env, epaxos->size * sizeof(struct column));
	epaxos_open_archive(env, epaxos);
	epaxos_restore(env, epaxos);
	env_arm(env, TICK_TIMER, 0, options->retry[0], options->retry[1]);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	epaxos_commits_durable(env, state, ticket);
	epaxos_checkpoint_durable(env, state, ticket);
	epaxos_execute(env, state);
}

/* ---- Inspectors and declarations ------------------------------------------------------------- */

SEE(struct epaxos, executed)
SEE(struct epaxos, instances)

static uint64_t see_cells(const struct env *env, const void *state)
{
	(void)state;
	return env_cell_count(env);
}

static nanoseconds patience(const void *untyped)
{
	const struct epaxos_options *options = untyped;
	nanoseconds retry = pace_longest(options->retry);
	nanoseconds recovery = (options->recovery_timeout[0] + options->recovery_timeout[1])
			       << RECOVERY_DOUBLINGS;

	return retry > recovery ? retry : recovery;
}

/* The retry timer adapts to delays, so it limits them less than the recovery timeout does. */
static void declare(const void *untyped, struct declarations *declarations)
{
	const struct epaxos_options *options = untyped;
	nanoseconds retry = 4 * options->retry[0], recovery = options->recovery_timeout[0];

	declarations->shortest_timeout = retry < recovery ? retry : recovery;
	if (!options->completions)
		declarations->asked_again = HAPPENS_TWICE;
}

/* ---- The table ------------------------------------------------------------------------------- */

#define HEADER_FIELDS                                                                              \
	FIELD(struct header, instance, FIELD_NUMBER), FIELD(struct header, ballot, FIELD_BALLOT)

static const struct field header_fields[] = {HEADER_FIELDS, {0}};
static const struct field prepare_ok_fields[] = {HEADER_FIELDS,
						 FIELD(struct prepare_ok, voted, FIELD_BALLOT),
						 FIELD(struct prepare_ok, status, FIELD_NUMBER),
						 FIELD(struct prepare_ok, unchanged, FIELD_FLAG),
						 {0}};
static const struct field validate_ok_fields[] = {
	HEADER_FIELDS, FIELD(struct validate_ok, refuted, FIELD_FLAG), {0}};
static const struct field status_fields[] = {FIELD(struct status_report, highest, FIELD_NUMBER),
					     {0}};
static const struct field column_fields[] = {FIELD(struct column_report, chosen, FIELD_NUMBER),
					     FIELD(struct column_report, checkpoint, FIELD_NUMBER),
					     {0}};
static const struct field fetch_fields[] = {FIELD(struct fetch, is_full, FIELD_FLAG), {0}};
static const struct field dep_fields[] = {{"dep", 0, sizeof(uint32_t), FIELD_NUMBER}, {0}};
static const struct field id_fields[] = {{"instance", 0, sizeof(instance_id), FIELD_NUMBER}, {0}};

#define MESSAGE(text, type, handler)                                                               \
	.name = (text), .size = sizeof(struct type), .fields = type##_fields, .handle = (handler)
#define WITH_DEPS .element = sizeof(uint32_t), .element_fields = dep_fields
#define WITH_IDS  .element = sizeof(instance_id), .element_fields = id_fields

static const struct message_type messages[] = {
	[PRE_ACCEPT] = {MESSAGE("PreAccept", header, epaxos_on_pre_accept), WITH_DEPS,
			.promises = true},
	[PRE_ACCEPT_OK] = {MESSAGE("PreAcceptOK", header, epaxos_on_pre_accept_ok), WITH_DEPS,
			   .promises = true},
	[ACCEPT] = {MESSAGE("Accept", header, epaxos_on_accept), WITH_DEPS},
	[ACCEPT_OK] = {MESSAGE("AcceptOK", header, epaxos_on_accept_ok), .promises = true},
	[COMMIT] = {MESSAGE("Commit", header, epaxos_on_commit), WITH_DEPS},
	[PREPARE] = {MESSAGE("Prepare", header, epaxos_on_prepare), .promises = true},
	[PREPARE_OK] = {MESSAGE("PrepareOK", prepare_ok, epaxos_on_prepare_ok), WITH_DEPS,
			.promises = true},
	[VALIDATE] = {MESSAGE("Validate", header, epaxos_on_validate), WITH_DEPS},
	[VALIDATE_OK] = {MESSAGE("ValidateOK", validate_ok, epaxos_on_validate_ok), WITH_IDS},
	[WAITS] = {MESSAGE("Waiting", header, epaxos_on_waits)},
	[REJECT] = {MESSAGE("Reject", header, epaxos_on_reject)},
	[STATUS] = {.name = "Status",
		    .size = sizeof(struct status_report),
		    .fields = status_fields,
		    .element = sizeof(struct column_report),
		    .element_fields = column_fields,
		    .handle = epaxos_on_status},
	[FETCH] = {MESSAGE("Fetch", fetch, epaxos_on_fetch), WITH_IDS},
	[FETCHED] = {MESSAGE("Fetched", fetch, epaxos_on_fetched)},
	{0},
};

static const struct option option_table[] = {
	{OPTION(struct epaxos_options, retry, OPT_RANGE, "50ms..100ms"),
	 .help = "minimum time before a leader resends a message, which grows to at most 16 times "
		 "this value; also the interval at which replicas compare their progress",
	 .min = MILLISECOND, .max = 3600000 * MILLISECOND},
	{OPTION(struct epaxos_options, recovery_timeout, OPT_RANGE, "300ms..600ms"),
	 .help = "time for which the oldest uncommitted instance of a command leader stays "
		 "uncommitted before a replica starts explicit prepare",
	 .min = MILLISECOND, .max = 3600000 * MILLISECOND},
	{OPTION(struct epaxos_options, window, OPT_COUNT, "256"),
	 .help = "maximum commands that a replica has proposed but not executed; the replica "
		 "rejects further requests as busy",
	 .min = 1, .max = 1024},
	{OPTION(struct epaxos_options, snapshot, OPT_COUNT, "500"),
	 .help = "number of executed instances between checkpoints; 0 disables checkpoints and "
		 "keeps all instances on disk",
	 .min = 0, .max = 1000000000},
	{OPTION(struct epaxos_options, completions, OPT_COUNT, "256"),
	 .help = "number of recent results that a replica keeps for each key, so that clients can "
		 "retry writes; it refuses a request that is older than an evicted one. With 0, "
		 "clients retry only reads",
	 .max = 4096},
	{0},
};

static const struct bug bugs[] = {
	[ONE_BALLOT_VARIABLE] =
		{"one-ballot-variable",
		 "a replica keeps the ballot of its vote apart from the ballot that "
		 "it has joined",
		 "Sutra, On the correctness of Egalitarian Paxos"},
	[SKIPS_VALIDATION] = {"skips-validation",
			      "recovery proposes pre-accepted dependencies only if no conflicting "
			      "command can commit without them",
			      "Making Democracy Work, Validate"},
	[IGNORES_FAST_PATH] =
		{"ignores-fast-path",
		 "recovery proposes a no-op only if the command cannot have committed "
		 "on the fast path",
		 "Making Democracy Work, RecoverOK"},
	[KEEPS_OWN_DEPENDENCIES] = {"keeps-own-dependencies",
				    "the slow path proposes the union of the dependencies in all "
				    "replies",
				    "EgalitarianPaxos.tla, Phase1Slow"},
	[COMMITS_BEFORE_DURABLE] = {"commits-before-durable",
				    "a fast commit takes effect only after the command leader's "
				    "record of it is durable",
				    "Making Democracy Work, RecoverOK"},
	[FORGETS_CONFLICTS] = {"forgets-conflicts",
			       "a restarted replica still reports conflicts with the commands that "
			       "it has pre-accepted",
			       "EgalitarianPaxos.tla, Phase1Reply"},
	[SKIPS_UNCOMMITTED] = {"skips-uncommitted",
			       "a command is executed only after its dependencies are committed",
			       "efficient/epaxos, epaxos-exec.go"},
	[KEEPS_FIRST_REPORT] =
		{"keeps-first-report",
		 "a replica deletes the instances that every replica has checkpointed",
		 "not in the paper; see archive.c"},
	[EVICTS_COMPLETIONS] = {"evicts-completions",
				"a replica skips a request whose completion record it may have "
				"evicted",
				"not in the paper; see retries.c"},
	{0},
};

static const struct buggify_point buggify_points[] = {
	[FORCE_SLOW_PATH] = {"slow-path", "Takes the slow path although a fast quorum agrees.",
			     false},
	[RECOVER_EARLY] = {"recover-early",
			   "Starts explicit prepare right after a vote, without a timeout.", true},
	[PREPARE_AGAIN] =
		{"prepare-again",
		 "Abandons a recovery after its Prepare phase, and starts a higher ballot.", true},
	[WITHHOLD_COMMIT] = {"withhold-commit",
			     "Sends no Commit, so that the other replicas must fetch the value.",
			     true},
	[CHECKPOINT_NOW] = {"checkpoint-now", "Takes a checkpoint before one is due.", false},
	[PACK_NOW] = {"pack-now", "Packs executed instances into a block although no peer lags.",
		      false},
	[SHORT_FETCH] = {"short-fetch", "Fetches only one of the missing instances.", true},
	[SHORT_BATCH] = {"short-batch",
			 "Deletes or packs only one cell in a handler, as if it had many.", false},
	[AVOID_LEADER] = {"avoid-leader",
			  "Recovers an instance right after pre-accepting it, and sends the first "
			  "Prepare to all replicas but the command leader.",
			  true},
	{0},
};

static const struct sometimes situations[] = {
	[TOOK_SLOW_PATH] = {"a command took the slow path"},
	[WINDOW_FULL] = {"a replica rejected a request because its window was full"},
	[ADOPTED_VOTE] = {"recovery adopted an accepted value"},
	[VALIDATED] = {"recovery validated the initial dependencies"},
	[REFUTED] = {"a committed command ruled out a fast commit"},
	[WAITED_FOR_RIVAL] = {"recovery waited for a conflicting command"},
	[EXCLUDED_BY_RIVAL] = {"a Waiting message ruled out a fast commit"},
	[RESUBMITTED] = {"a command was resubmitted after a no-op replaced it"},
	[EXECUTED_CYCLE] = {"a replica executed a dependency cycle"},
	[CAUGHT_UP] = {"a replica fetched commits that it had missed"},
	[RESTORED_CHECKPOINT] = {"a replica restarted from a checkpoint"},
	[DELETED_CELLS] = {"a replica deleted executed instances from its disk"},
	[PACKED_CELLS] = {"a replica packed executed instances for a lagging peer"},
	[REPEATED_RESULT] = {"a replica skipped a later attempt of a write"},
	[REQUEST_TOO_OLD] = {"limit: the option completions"},
	{0},
};

const struct protocol epaxos_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "epaxos",
	.paper = "Moraru, Andersen and Kaminsky, There Is More Consensus in Egalitarian "
		 "Parliaments, "
		 "SOSP 2013",
	.summary =
		"Egalitarian Paxos: leaderless replication that orders only conflicting commands",
	.state_size = sizeof(struct epaxos),
	.options_size = sizeof(struct epaxos_options),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .survives_detected_rot = FALLS_SILENT,
		     .survives_wipe = FALLS_SILENT,
		     .clock_drift_ppm = -1},
	.enforces_guards = true,
	.boot = on_boot,
	.request = epaxos_on_request,
	.durable = on_durable,
	.patience = patience,
	.declare = declare,
	.ballots = BALLOTS_PREACCEPT,
	.fast_quorum = fast_quorum,
	.orders_per_key = true,
	.asked_again = HAPPENS_ONCE,
	.messages = messages,
	.timers = (const struct timer_type[]){[RETRY_TIMER] = {"retry", epaxos_on_retry},
					      [RECOVERY_TIMER] = {"recovery",
								  epaxos_on_recovery_timeout},
					      [TICK_TIMER] = {"tick", epaxos_on_tick},
					      {0}},
	.inspectors = (const struct inspector[]){{"executed", see_executed, NULL},
						 {"instances", see_instances, NULL},
						 {"cells", see_cells, NULL},
						 {0}},
	.options = option_table,
	.observes = (const unsigned[]){SAW_FAST_ACCEPTED, SAW_PROMISED, SAW_PROPOSED, SAW_ACCEPTED,
				       SAW_CHOSEN, OBSERVATION_COUNT},
	.metrics =
		(const struct protocol_metric[]){
			[FAST_PATH] = {"fast_path", METRIC_FRACTION, METRIC_MEAN},
			[COMMIT_LATENCY] = {"commit_latency", METRIC_DURATION, METRIC_MEAN},
			[RECOVERIES] = {"recoveries", METRIC_NUMBER, METRIC_SUM},
			[LARGEST_CYCLE] = {"largest_cycle", METRIC_NUMBER, METRIC_MAX},
			{0}},
	.events = epaxos_events,
	.invariants = epaxos_invariants,
	.bugs = bugs,
	.buggify = buggify_points,
	.sometimes = situations,
};
