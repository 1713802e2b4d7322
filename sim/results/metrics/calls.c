/* The calls of a history, and their latencies. */
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/run/experiments/continuation.h"
#include "sim/world/world.h"

struct timed_call *calls_of(struct world *world, nanoseconds timeout, nanoseconds ended,
			    size_t *count)
{
	size_t records = history_count(world);
	struct timed_call *calls = memory_checked(malloc((records + 1) * sizeof(*calls)));
	uint32_t *call_of = memory_checked(malloc((records + 1) * sizeof(*call_of)));
	const struct history_record *history = history_at(world, 0);

	*count = 0;
	for (size_t i = 0; i < records; i++) {
		const struct history_record *record = &history[i];

		if (record->final || record->probe)
			continue;
		if (record->type == HISTORY_INVOKE) {
			call_of[i] = (uint32_t)*count;
			calls[(*count)++] = (struct timed_call){
				.invoked = record->time,
				.ended = ended,
				.outcome = HISTORY_INFO,
				.retried = record->retried,
				.client = request_client(record->id),
				.operation = record->operation,
				.id = record->id};
		} else if (record->type < HISTORY_FAULT_BEGINS &&
			   !history[record->invocation].final) {
			struct timed_call *call = &calls[call_of[record->invocation]];

			call->ended = record->time;
			call->outcome = record->type;
			call->success = record->type == HISTORY_OK &&
					record->time - call->invoked <= timeout;
		}
	}
	free(call_of);
	return calls;
}

size_t calls_undo_heal(const struct world *world, struct timed_call *calls, size_t count)
{
	const struct continuation *continuation = world->setup->continuation;
	size_t corrected = 0;

	for (struct timed_call *call = calls; continuation && call < calls + count; call++) {
		const struct continued_operation *other = continuation_find(continuation, call->id);

		if (!other || (other->ended == call->ended && other->outcome == call->outcome))
			continue;
		call->ended = other->ended;
		call->outcome = other->outcome;
		call->success = other->outcome == HISTORY_OK;
		call->corrected = true;
		corrected++;
	}
	return corrected;
}

/* Sorts by the byte at `shift`, and keeps the order of values in which it is equal. */
static void sort_by_byte(const nanoseconds *from, nanoseconds *to, size_t count, unsigned shift)
{
	enum { DIGITS = 256 };
	size_t next[DIGITS] = {0}, before = 0;

#pragma GCC unroll 8
	for (size_t i = 0; i < count; i++)
		next[(uint8_t)(from[i] >> shift)]++;
#pragma GCC unroll 8
	for (unsigned digit = 0; digit < DIGITS; digit++) {
		size_t these = next[digit];

		next[digit] = before;
		before += these;
	}
#pragma GCC unroll 8
	for (size_t i = 0; i < count; i++)
		to[next[(uint8_t)(from[i] >> shift)]++] = from[i];
}

/* Each latency is sorted for the run, its bucket, its region and its type, so a long list gets a
 * radix sort, with one pass for each byte up to the highest one in which values differ. */
void latencies_sort(nanoseconds *latency, size_t count)
{
	enum { RADIX_SORTED_MIN = 48 };
	uint64_t differing = 0;

	if (count < RADIX_SORTED_MIN) {
		qsort(latency, count, sizeof(*latency), compare_int64);
		return;
	}
	nanoseconds *copy = memory_checked(malloc(count * sizeof(*copy))), *sorted = latency;

	for (size_t i = 0; i < count; i++)
		differing |= (uint64_t)(latency[i] ^ latency[0]);
	assert(latency[0] >= 0 && differing <= INT64_MAX);
	for (unsigned shift = 0; differing; shift += 8, differing >>= 8) {
		nanoseconds *other = sorted == latency ? copy : latency;

		sort_by_byte(sorted, other, count, shift);
		sorted = other;
	}
	if (sorted != latency)
		memcpy(latency, sorted, count * sizeof(*latency));
	free(copy);
}

size_t latencies(const struct timed_call *calls, size_t from, size_t to, nanoseconds *latency)
{
	size_t successes = 0;

	for (size_t i = from; i < to; i++)
		if (calls[i].success)
			latency[successes++] = calls[i].ended - calls[i].invoked;
	latencies_sort(latency, successes);
	return successes;
}

nanoseconds percentile(const nanoseconds *sorted, size_t ok, size_t count, nanoseconds deadline,
		       size_t percent)
{
	size_t rank = (count * percent + 99) / 100;

	return !count ? -1 : rank <= ok ? sorted[rank - 1] : deadline;
}

size_t successes(const struct timed_call *calls, size_t count)
{
	size_t sum = 0;

	for (size_t i = 0; i < count; i++)
		sum += calls[i].success;
	return sum;
}

size_t calls_summarize(const struct timed_call *calls, size_t from, size_t to, nanoseconds *latency,
		       struct metrics *metrics)
{
	const size_t ok = latencies(calls, from, to, latency);
	const nanoseconds deadline = metrics->deadline;
	size_t count = to - from, omitted = 0;

	for (size_t i = from; ok < to - from && i < to; i++) {
		count -= call_is_refusal(&calls[i], deadline);
		omitted += calls[i].omitted;
	}
	double total = (double)(count - ok) * (double)deadline;

	for (size_t i = 0; i < ok; i++)
		total += (double)latency[i];
	metrics->availability = ratio(ok, to - from + omitted);
	metrics->refusals = ratio(to - from - count, to - from);
	metrics->p50 = percentile(latency, ok, count, deadline, 50);
	metrics->p95 = percentile(latency, ok, count, deadline, 95);
	metrics->p99 = percentile(latency, ok, count, deadline, 99);
	metrics->max = percentile(latency, ok, count, deadline, 100);
	metrics->p999 = percentile(latency, ok, count - count / 1000, deadline, 100);
	metrics->mean = count ? (nanoseconds)(total / (double)count) : -1;
	metrics->mean_censored = count ? ok < count : -1;
	return ok;
}
