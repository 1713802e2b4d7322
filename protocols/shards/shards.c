/* The table of two-phase commit over replicated shards: see shards.h. */
#include "protocols/shards/shards.h"

#include "protocols/common/inspect.h"

SEE(struct shards, coordinates)

static uint64_t see_in_doubt(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct shards *)state)->manager.in_doubt;
}

static nanoseconds patience(const void *options)
{
	return ((const struct shards_options *)options)->timeout[1] << DOUBLINGS;
}

#define MILLISECOND ((int64_t)1000000)

const struct protocol shards_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "shards",
	.paper = "Corbett and others, Spanner, OSDI 2012",
	.summary = "two-phase commit over shards, each of them replicated by the group below",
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
	.boot = shards_boot,
	.request = shards_request,
	.applied = shards_applied,
	.patience = patience,
	/* What they promise stands in the logs below before it is said. */
	.messages =
		(const struct message_type[]){
			[PREPARE] = {.name = "Prepare",
				     .size = sizeof(struct prepare),
				     .fields = (const struct field[]){TELLS(prepare, txn),
								      TELLS(prepare, who),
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
			{.name = "restarts",
			 .help = "how often a transaction that another was in the way of is begun "
				 "anew, before its client is told that it was aborted; for 64 "
				 "time-outs at most",
			 .fallback = "100",
			 .kind = OPT_COUNT,
			 .offset = offsetof(struct shards_options, restarts),
			 .max = 1000000},
			{.name = "timeout",
			 .help = "how long anybody waits before he asks again, and twice as long "
				 "each time after that; who is in doubt, before he asks at all",
			 .fallback = "100ms..150ms",
			 .kind = OPT_RANGE,
			 .offset = offsetof(struct shards_options, timeout),
			 .min = MILLISECOND,
			 .max = 3600000 * MILLISECOND},
			{0}},
	.observes = (const unsigned[]){SAW_TXN_BEGUN, SAW_TXN_VOTED, SAW_TXN_DECIDED, SAW_LOCKED,
				       SAW_UNLOCKED, OBSERVATION_COUNT},
	.rules = (const struct rule[]){{"one-decision", "Spanner, 4.2.1"},
				       {"unanimity", "GL, 2"},
				       {"two-phase-locking", "Spanner, 4.2.1"},
				       {0}},
	.bugs = (const struct bug[]){[ANSWERS_TOO_SOON] =
					     {"answers-too-soon",
					      "nobody hears of a decision before the log has it",
					      "Spanner, 4.2.1"},
				     [PRESUMES_ABORT] = {"presumes-abort",
							 "what one member has not heard of may "
							 "stand in the log",
							 "GL, 4"},
				     [LETS_GO_EARLY] = {"lets-go-early",
							"locks are kept until the decision",
							"Spanner, 4.2.1"},
				     [LAST_DECISION_COUNTS] = {"last-decision-counts",
							       "the first decision in the log "
							       "counts",
							       "GL, 4"},
				     {0}},
	.sometimes =
		(const struct sometimes[]){
			[BEGAN_ANEW] = {"a transaction was begun anew"},
			[WAS_IN_DOUBT] = {"a shard in doubt asked"},
			[DECIDED_FOR_IT] = {"a transaction was decided without its gateway"},
			[TOLD_FOR_IT] = {"a decision was told without the gateway"},
			[APPLIED_TWICE] = {"a record was applied twice"},
			{0}},
};
