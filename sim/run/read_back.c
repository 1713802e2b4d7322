/*
 * The last phase of a run: rounds of final reads, until every written key has been read.
 *
 * A key that stays unread although the cluster should serve it makes the history check
 * inconclusive, because a lost write to that key would go unnoticed.
 */
#include "sim/run/read_back.h"

#include "sim/run/context.h"
#include "sim/run/liveness.h"
#include "sim/run/maelstrom.h"
#include "sim/run/replica_reads.h"
#include "sim/workload/final_reads.h"
#include "sim/world/world.h"

enum {
	READERS = 8,          /* Concurrent reads in the first round. Retries are sequential. */
	FUTILE_ROUNDS = 4,    /* Consecutive rounds without a success that end the phase. */
	FUTILE_TIMEOUTS = 32, /* The same bound within one round, in read timeouts. */
	POLLS_PER_PATIENCE = 16,
};

/* Waits for the end of the round. Returns false if the run ended or the reads are stuck. */
static bool await_round(struct theatre *theatre, const struct final_reads_progress *progress)
{
	struct world *world = theatre->world;
	struct run_result *result = theatre->result;
	nanoseconds poll = scenario_patience(theatre->scenario) / POLLS_PER_PATIENCE + 1;
	nanoseconds timeout = liveness_response_time(theatre->scenario), last_success = world->now;
	uint32_t unread = progress->unread;

	while (progress->readers && (world->now - last_success) / FUTILE_TIMEOUTS < timeout) {
		bool running = liveness_advance(world, poll, theatre->options->duration_max,
						result);

		if (progress->unread < unread)
			last_success = world->now;
		unread = progress->unread;
		if (unread < result->final_reads.unread) /* Keys may be read more than once. */
			result->final_reads.unread = unread;
		if (!running)
			return false;
	}
	return !progress->readers;
}

bool run_read_round(struct theatre *theatre, const struct final_reads_progress *progress,
		    uint64_t servers)
{
	final_reads_start_round(theatre->world, servers, READERS, false);
	return await_round(theatre, progress);
}

/* Describes the last operation with an unknown outcome, with its first and last server. */
static struct tracked_operation last_timeout(struct world *world)
{
	size_t index = history_count(world) - 1;

	while (history_at(world, index)->type != HISTORY_INFO)
		index--;
	const struct history_record *end = history_at(world, index);
	const struct history_record *start = history_at(world, end->invocation);

	return (struct tracked_operation){
		.id = start->id,
		.invoked = start->time,
		.key = world->setup->parts ? history_part(world, start, 0)->key : start->key,
		.servers = (uint64_t)1 << start->server | (uint64_t)1 << end->server,
		.operation = start->operation,
		.server = end->server};
}

static void report_unread(struct theatre *theatre, const struct final_reads_progress *progress)
{
	char reason[REASON_MAX];

	if (progress->timeouts && liveness_all_available(theatre->world)) {
		struct tracked_operation read = last_timeout(theatre->world);

		liveness_report_unanswered(theatre->world, theatre->scenario, theatre->result,
					   &read, &theatre->stall);
		return;
	}
	snprintf(reason, sizeof(reason), "%u of %u written keys could not be read after the heal",
		 progress->unread, progress->keys);
	check_unknown(theatre->world, run_history_checker(theatre), reason);
	theatre->history_reason_id = "final-reads";
}

/* A damaged node may fail its reads, but must not return damaged data. It may also hang, so it gets
 * the other keys only after it has responded for the first. */
static void read_damaged_node(struct theatre *theatre, const struct final_reads_progress *progress,
			      process_id node)
{
	struct world *world = theatre->world;
	uint32_t key = 0;

	assert(!progress->readers);
	if (!final_reads_next_written(world, &key))
		return;
	final_reads_stop_retries(world);
	final_reads_repeat(world, key);
	if (!run_read_round(theatre, progress, (uint64_t)1 << node) || progress->timeouts)
		return;
	for (key++; final_reads_next_written(world, &key); key++)
		final_reads_repeat(world, key);
	run_read_round(theatre, progress, (uint64_t)1 << node);
}

static bool reads_can_continue(const struct theatre *theatre,
			       const struct final_reads_progress *progress)
{
	return !progress->readers && !theatre->world->stop && !theatre->result->cut_short;
}

void run_read_back(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;
	struct run_result *result = theatre->result;
	/* Without a deadline for recovery, keys may remain unread. */
	bool lenient = world_machine_model(world, 0)->no_deadlines != NULL;
	const struct final_reads_progress *progress = final_reads_begin(
		world, lenient ? scenario->workload.timeout : liveness_response_time(scenario));
	uint64_t servers = liveness_servers(world, scenario);
	bool required = progress->in_mix && liveness_serves_all_keys(world, scenario) &&
			!liveness_exemption(world, scenario) && !lenient;
	unsigned futile = 0, futile_most = required ? FUTILE_ROUNDS : lenient ? 2 : 1;
	const size_t first = history_count(world);
	bool repeats = false;

	result->final_reads.keys = result->final_reads.unread = progress->keys;
	if (!progress->possible || !servers)
		return;
	for (unsigned round = 0; progress->unread && futile < futile_most; round++) {
		uint32_t unread = progress->unread;
		uint64_t expired = workload_counts(world)->sessions_over;

		if (futile && !repeats &&
		    !liveness_advance(world, scenario_patience(scenario) << futile,
				      theatre->options->duration_max, result))
			break;
		final_reads_start_round(world, servers, round && required ? 1 : READERS, repeats);
		if (!await_round(theatre, progress))
			break;
		/* A server that forwards requests learns only now that its own session expired. */
		repeats = !repeats && round && workload_counts(world)->sessions_over > expired;
		futile = progress->unread < unread ? 0 : futile + !repeats;
	}
	if (progress->unread && required && !liveness_exemption(world, scenario) && !world->stop &&
	    !result->cut_short)
		report_unread(theatre, progress);
	if (!scenario->server)
		return;
	if (!progress->unread && reads_can_continue(theatre, progress) &&
	    (replica_reads_wanted(scenario) || (!lenient && world->setup->parts)))
		replica_reads_run(theatre, progress);
	const uint64_t damaged = progress->keys ? replica_reads_damaged_nodes(theatre) : 0;

	for (uint64_t left = damaged; left && reads_can_continue(theatre, progress);
	     left &= left - 1)
		read_damaged_node(theatre, progress, (process_id)lowest_bit(left));
	replica_reads_note_unread(theatre, damaged, first);
}

const struct history_record *read_back_request(struct theatre *theatre,
					       const struct script_step *step)
{
	struct world *world = theatre->world;

	if (!maelstrom_await_operations(theatre))
		return NULL;
	size_t index = history_count(world) + 1;

	final_reads_invoke(world, step);
	if (!maelstrom_await_operations(theatre))
		return NULL;
	while (history_at(world, index)->type > HISTORY_INFO)
		index++;
	return history_at(world, index);
}
