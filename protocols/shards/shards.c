/* The table of two-phase commit over replicated shards: see shards.h. */
#include "protocols/shards/shards.h"

#include "protocols/common/declare.h"

SEE(struct shards, coordinates)
SEE_AS(in_doubt, struct shards, manager.in_doubt)

static nanoseconds patience(const void *options)
{
	return ((const struct shards_options *)options)->timeout[1] << DOUBLINGS;
}

static void declare(const void *options, struct declarations *declared)
{
	if (!((const struct shards_options *)options)->completions)
		declared->asked_again = HAPPENS_TWICE;
}

/* A decision ends after every other shard has acknowledged it. One replica of each shard must get
 * there, because a replica that has left the base group's configuration never will. */
static void check_reclaimed(struct invariant_context *context)
{
	uint64_t reclaimed = 0; /* A set of groups. */

	if (context->up != context->members)
		return;
	for (unsigned node = 0; node < context->node_count; node++) {
		const struct shards *shards = invariant_node(context, node);

		if (shards && !shards->decisions.count)
			reclaimed |= (uint64_t)1 << shards->group[shards->own];
	}
	for (unsigned node = 0; node < context->node_count; node++) {
		const struct shards *shards = invariant_node(context, node);

		if (shards)
			invariant_assert(context, reclaimed >> shards->group[shards->own] & 1,
					 "n%u still stores %llu decision(s)", node + 1,
					 (unsigned long long)shards->decisions.count);
	}
}

static const struct invariant invariants[] = {
	{.name = "storage-reclaimed",
	 .summary = "If all nodes are up, they delete the records that no node needs any more.",
	 .kind = INVARIANT_EVENTUALLY,
	 .check = check_reclaimed,
	 .across_groups = true},
	{0},
};

static const struct buggify_point buggify_points[] = {
	[SHORT_BATCH] = {"short-batch",
			 "Restores the timer of only one decision in a handler, as if the snapshot "
			 "had many.",
			 false},
	{0},
};

#define MILLISECOND ((int64_t)1000000)

const struct protocol shards_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "shards",
	.paper = "Corbett et al., Spanner, OSDI 2012",
	.summary = "two-phase commit across shards, each replicated by a consensus group",
	.state_size = sizeof(struct shards),
	.options_size = sizeof(struct shards_options),
	/* It keeps nothing: whatever the groups below survive. */
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .survives_detected_rot = true,
		     .survives_wipe = true,
		     .clock_drift_ppm = -1},
	.shards = true,
	.enforces_guards = true,
	.boot = shards_boot,
	.request = shards_request,
	.applied = shards_applied,
	.image = shards_image,
	.restore = shards_restore,
	.patience = patience,
	.asked_again = HAPPENS_ONCE,
	.declare = declare,
	/* What they promise stands in the logs below before it is said. */
	.messages =
		(const struct message_type[]){
			[PREPARE] = {.name = "Prepare",
				     .size = sizeof(struct prepare),
				     .fields = (const struct field[]){TELLS(prepare, txn),
								      TELLS(prepare, who),
								      TELLS(prepare, is_recorded),
								      {0}},
				     .handle = shards_on_prepare},
			[VOTE] = {.name = "Vote",
				  .size = sizeof(struct vote),
				  .fields = (const struct field[]){TELLS(vote, txn),
								   TELLS(vote, how),
								   {0}},
				  .handle = shards_on_vote},
			[OUTCOME] = {.name = "Outcome",
				     .size = sizeof(struct txn_outcome),
				     .fields =
					     (const struct field[]){TELLS(txn_outcome, txn),
								    TELLS(txn_outcome, commit),
								    {0}},
				     .handle = shards_on_outcome},
			[ACK] = {.name = "Ack",
				 .size = sizeof(struct about),
				 .fields = (const struct field[]){TELLS(about, txn), {0}},
				 .handle = shards_on_ack},
			[INQUIRY] = {.name = "Inquiry",
				     .size = sizeof(struct inquiry),
				     .fields = (const struct field[]){TELLS(inquiry, txn),
								      TELLS(inquiry, who),
								      {0}},
				     .handle = shards_on_inquiry},
			{0}},
	.timers = (const struct timer_type[]){[BOOTING] = {"booting", shards_booting},
					      [COORDINATE] = {"coordinate", shards_coordinate},
					      [IN_DOUBT] = {"in doubt", shards_in_doubt},
					      [TELL] = {"tell", shards_tell},
					      {0}},
	.inspectors = (const struct inspector[]){{"coordinates", see_coordinates, NULL},
						 {"in_doubt", see_in_doubt, NULL},
						 {0}},
	.options =
		(const struct option[]){
			{OPTION(struct shards_options, restarts, OPT_COUNT, "100"),
			 .help = "maximum restarts of a transaction after a conflict, before the "
				 "client gets an abort; a transaction is also not restarted once "
				 "64 times `timeout` has passed since the request",
			 .max = 1000000},
			{OPTION(struct shards_options, timeout, OPT_RANGE, "100ms..150ms"),
			 .help = "time before a node resends a message, doubled for each retry up "
				 "to 8 times as long; an in-doubt shard waits twice this time "
				 "before its first inquiry",
			 .min = MILLISECOND, .max = 3600000 * MILLISECOND},
			MANAGER_OUTCOMES_OPTION(struct shards_options),
			{OPTION(struct shards_options, completions, OPT_COUNT, "4096"),
			 .help = "number of recent results that a shard keeps, so that clients can "
				 "retry writes; it refuses a request that is older than an evicted "
				 "one. With 0, clients retry only reads",
			 .max = 65536},
			{0}},
	.observes = (const unsigned[]){SAW_TXN_BEGUN, SAW_TXN_VOTED, SAW_TXN_DECIDED, SAW_LOCKED,
				       SAW_UNLOCKED, OBSERVATION_COUNT},
	.rules = (const struct rule[]){{"one-decision", "Spanner, 4.2.1"},
				       {"unanimity", "Gray and Lamport, 2"},
				       {"two-phase-locking", "Spanner, 4.2.1"},
				       {0}},
	.bugs = (const struct bug[]){[ANSWERS_TOO_SOON] = {"answers-too-soon",
							   "a decision is announced only after it "
							   "is committed to the log",
							   "Spanner, 4.2.1"},
				     [PRESUMES_ABORT] = {"presumes-abort",
							 "a replica answers an inquiry only with a "
							 "decision from the log",
							 "Gray and Lamport, 4"},
				     [LETS_GO_EARLY] = {"lets-go-early",
							"locks are held until the decision",
							"Spanner, 4.2.1"},
				     [LAST_DECISION_COUNTS] =
					     {"last-decision-counts",
					      "the first decision in the log is final",
					      "Gray and Lamport, 4"},
				     [ABORTS_AMBIGUOUS_COMMIT] =
					     {"aborts-ambiguous-commit",
					      "a commit that timed out is not reported as an abort",
					      "CorfuDB/CorfuDB#974, cockroachdb/cockroach#103817"},
				     [TELLS_ONCE] = {"tells-once",
						     "a decision is resent until every shard "
						     "acknowledges it",
						     "Mohan et al., 2.1"},
				     [EVICTS_RESULTS] = {"evicts-completions",
							 "a request that is older than an evicted "
							 "result is refused",
							 "see completions.h"},
				     {0}},
	.invariants = invariants,
	.buggify = buggify_points,
	.sometimes =
		(const struct sometimes[]){
			[BEGAN_ANEW] = {"an aborted transaction was restarted"},
			[WAS_IN_DOUBT] = {"an in-doubt shard sent an inquiry"},
			[DECIDED_FOR_IT] = {"an inquiry made a replica propose an abort"},
			[TOLD_FOR_IT] = {"a replica other than the gateway sent a decision"},
			[APPLIED_TWICE] = {"a duplicate log record was ignored"},
			[SNAPSHOT_RESTORED] = {"a replica restored its state from a snapshot"},
			[REPEATED_RESULT] = {"a shard repeated an earlier attempt's result"},
			[REQUEST_TOO_OLD] = {"limit: the option completions"},
			{0}},
};
