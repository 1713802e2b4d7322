/* See storage_metrics.h. */
#include "sim/results/metrics/storage_metrics.h"

#include "sim/check/write_index.h"
#include "sim/faults/probes.h"
#include "sim/world/world.h"

#include <math.h>

/* ---- Stale reads ----------------------------------------------------------------------------- */

/* Returns the time from the acknowledgement of the earliest write that the read missed to the
 * read's invocation, or -1 if the read is not stale. `index` is NULL if no read is. */
static nanoseconds age_of(struct world *world, const struct write_index *index, size_t position)
{
	const struct history_record *read = history_at(world, position);
	const struct history_record *invocation = history_at(world, read->invocation);

	if (!index)
		return -1;
	const struct history_record *missed =
		write_index_find(index, read->key, read->result, position, 0).replaced;

	return missed && missed < invocation ? invocation->time - missed->time : -1;
}

void storage_metrics_of_reads(struct world *world, const struct scenario *scenario,
			      const struct run_result *result, struct metrics *metrics)
{
	const struct app *app = scenario->groups[scenario->workload.group].app;
	bool linearizable = result->check.verdict[JUDGE_LINEARIZABILITY] == HOLDS;
	uint64_t reads = 0, stale = 0;
	double total_age = 0;

	metrics->stale_reads = NAN;
	metrics->stale_age = metrics->stale_age_max = metrics->lost_keys = -1;
	if (!app || world->setup->parts)
		return;
	struct write_index *index = linearizable ? NULL : write_index_open(world, app);
	const struct history_record *history = history_at(world, 0);

	for (size_t i = 0, count = history_count(world); i < count; i++) {
		const struct history_record *record = &history[i];

		if (record->type != HISTORY_OK || !write_index_is_read(app, record))
			continue;
		nanoseconds invoked = history_at(world, record->invocation)->time;
		nanoseconds age = age_of(world, index, i);

		if (record->final) {
			metrics->lost_keys += (metrics->lost_keys < 0) +
					      (age >= 0 && !record->bypassed_replicas);
		} else if (invoked >= scenario->warmup && invoked < scenario->heal) {
			reads++;
			stale += age >= 0;
			total_age += age > 0 ? (double)age : 0;
			if (age > metrics->stale_age_max)
				metrics->stale_age_max = age;
		}
	}
	write_index_close(index);
	if (reads)
		metrics->stale_reads = (double)stale / (double)reads;
	if (stale)
		metrics->stale_age = (nanoseconds)(total_age / (double)stale);
}

/* ---- The sides of a partition ---------------------------------------------------------------- */

struct side_counts {
	uint64_t invoked, ok;
};

static size_t first_call_from(const struct timed_call *calls, size_t count, nanoseconds time)
{
	size_t low = 0;

	while (low < count) {
		size_t middle = low + (count - low) / 2;

		if (calls[middle].invoked < time)
			low = middle + 1;
		else
			count = middle;
	}
	return low;
}

/* Adds the operations that the clients of each part invoked during a partition, except those that
 * could wait for its end. */
static void count_sides(struct world *world, const struct workload_setup *workload, unsigned fault,
			const struct timed_call *calls, size_t count, struct side_counts sides[2])
{
	const struct fault_state *state = faults_state(world, fault);
	uint64_t members = world_members(world, workload->group);
	size_t first = first_call_from(calls, count, state->began);
	size_t end = state->state == FAULT_OVER
			     ? first_call_from(calls, count, state->ended - workload->timeout)
			     : count;

	for (unsigned part = 0; part < faults_fault(world, fault)->part_count; part++) {
		const struct endpoint_set *hit = faults_part(world, fault, part);
		bool majority = 2 * count_bits(hit->processes & members) > count_bits(members);

		for (size_t i = first; i < end; i++)
			if (hit->clients[calls[i].client / 64] >> calls[i].client % 64 & 1) {
				sides[majority].invoked += 1 + (uint64_t)calls[i].omitted;
				sides[majority].ok += calls[i].success;
			}
	}
}

static double availability_of(struct side_counts side)
{
	return side.invoked ? (double)side.ok / (double)side.invoked : NAN;
}

void storage_metrics_of_partitions(struct world *world, const struct scenario *scenario,
				   const struct timed_call *calls, size_t count,
				   struct metrics *metrics)
{
	struct side_counts sides[2] = {{0}};

	for (unsigned i = 0; i < faults_count_measured(world); i++) {
		const struct fault_state *state = faults_state(world, i);

		if (faults_fault(world, i)->kind == FAULT_PARTITION && fault_has_fired(state))
			count_sides(world, &scenario->workload, i, calls, count, sides);
	}
	metrics->availability_minority = availability_of(sides[false]);
	metrics->availability_majority = availability_of(sides[true]);
}
