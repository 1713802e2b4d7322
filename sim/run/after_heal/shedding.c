/*
 * Distinguishes load shedding from errors that a server reports as HTTP 503.
 *
 * Shedding depends on load. So a client repeats the operations that a node has rejected, one at a
 * time and with pauses. A rejection of such a lone request counts if the node then proves that it
 * could have served it. Each rejection that counts lengthens the pause, because a rate limit may
 * be lower than one request per protocol timeout. The one after the longest pause is an error.
 *
 * The simulation is the same with and without checkers.
 */
#include "sim/run/after_heal/retry.h"
#include "sim/run/context.h"
#include "sim/workload/errors.h"

enum {
	SUSPECTS_MAX = 16,
	/* The lone requests for one pause. At the rate of the run so far, they would meet
	 * EXPECTED_REJECTIONS rejections, so a random error is missed with probability e^-8. */
	REQUESTS_MIN = 16,
	EXPECTED_REJECTIONS = 8,
};

/* Two operations of one type, as indexes of their invocations in the history. */
struct suspect {
	size_t rejected; /* The node responded to it with 503. */
	size_t served;   /* The node had served it before, since the last disturbance. */
};

struct shedding {
	struct theatre *theatre;               /* The run. */
	process_id node;                       /* The node under test. */
	struct suspect suspects[SUSPECTS_MAX]; /* A ring with its latest rejections. */
	uint64_t rejections;                   /* All that were added to the ring. */
	uint64_t successes;                    /* The operations that the node has served. */
};

/* Returns whether the node rejected the operation, with no disturbance since the time `since`. */
static bool is_rejected(const struct shedding *shedding, request_id id, nanoseconds since)
{
	const struct workload_error *error = workload_find_error(shedding->theatre->world, id);

	if (!error || !error->unavailable || error->node != shedding->node)
		return false;
	return health_last_disturbance(shedding->theatre, error->time, false).until <= since;
}

static void find_suspects(struct shedding *shedding)
{
	struct world *world = shedding->theatre->world;
	const struct history_record *last_served[OPERATION_READS + 1] = {0};

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_OK && record->server == shedding->node) {
			last_served[record->operation] = history_at(world, record->invocation);
			shedding->successes++;
		}
		if (record->type != HISTORY_INVOKE)
			continue;
		const struct history_record *served = last_served[record->operation];

		if (served && is_rejected(shedding, record->id, served->time))
			shedding->suspects[shedding->rejections++ % SUSPECTS_MAX] =
				(struct suspect){i, served->invocation};
	}
}

/* Repeats an operation of the history at `server`. Returns the node that served it, which a
 * redirect or a retry may have changed, or NO_PROCESS. */
static process_id repeat(struct theatre *theatre, size_t invocation, process_id server)
{
	struct world *world = theatre->world;
	const struct history_record *record = history_at(world, invocation);
	const struct told single = history_told(record);
	struct script_step step = {.server = server,
				   .count = world->setup->parts ? (uint8_t)record->value : 1};

	if (!run_continues(theatre))
		return NO_PROCESS;
	for (unsigned i = 0; i < step.count; i++) {
		const struct told *part = world->setup->parts ? history_part(world, record, i)
							      : &single;

		step.part[i].key = (uint32_t)part->key;
		step.part[i].operation = part->operation;
	}
	const struct tracked_operation *request = retry_send(
		theatre, (struct invocation){.kind = INVOKE_PROBE, .step = &step}, false);

	return request && request->succeeded ? request->server : NO_PROCESS;
}

/* Returns whether the node serves the rejected operation at once. If no node does, another of its
 * type is enough. A standby, for all keys or for this one, and an exhausted quota fail this test.
 */
static bool could_have_served(const struct shedding *shedding, struct suspect suspect)
{
	struct theatre *theatre = shedding->theatre;
	const process_id node = shedding->node;
	uint64_t others = liveness_servers(theatre->world, theatre->scenario) &
			  ~(UINT64_C(1) << node);
	process_id server = repeat(theatre, suspect.rejected, node);

	for (; others && server == NO_PROCESS; others &= others - 1)
		server = repeat(theatre, suspect.rejected, (process_id)lowest_bit(others));
	if (server == NO_PROCESS)
		server = repeat(theatre, suspect.served, node);
	return server == node;
}

/* Sends lone requests with the pauses of a schedule. Returns the first that the node rejects
 * although it could have served it, or 0. It leaves `*turn` at that suspect. */
static request_id find_rejection(const struct shedding *shedding, enum retry_kind kind,
				 unsigned *turn)
{
	struct theatre *theatre = shedding->theatre;
	struct world *world = theatre->world;
	const uint64_t count = shedding->rejections;
	const uint64_t wanted = REQUESTS_MIN + EXPECTED_REJECTIONS * shedding->successes / count;
	struct retry retry = retry_begin(theatre, kind);

	for (; retry.round < wanted && retry_again(&retry, RETRY_FAILED); ++*turn) {
		const struct suspect suspect = shedding->suspects[*turn % count % SUSPECTS_MAX];

		theatre->shedding.pause = retry.pause;
		repeat(theatre, suspect.rejected, shedding->node);
		const request_id id = tracking_operation(world, 0)->id;

		health_poll(world);
		if (is_rejected(shedding, id, retry.began - retry.pause) &&
		    could_have_served(shedding, suspect))
			return id;
	}
	return 0;
}

void run_test_shedding(struct theatre *theatre)
{
	struct world *world = theatre->world;
	uint64_t left = liveness_servers(world, theatre->scenario);

	if (!workload_has_errors(world))
		return;
	health_poll(world);
	const size_t first_record = history_count(world);

	for (; left && !theatre->shedding.error; left &= left - 1) {
		struct shedding shedding = {.theatre = theatre,
					    .node = (process_id)lowest_bit(left)};
		unsigned turn = 0;

		find_suspects(&shedding);
		for (enum retry_kind kind = RETRY_LONE_SHORT;
		     kind <= RETRY_LONE_LONG && shedding.rejections; kind++) {
			theatre->shedding.first_record = first_record;
			theatre->shedding.error = find_rejection(&shedding, kind, &turn);
			if (!theatre->shedding.error)
				break;
		}
	}
}
