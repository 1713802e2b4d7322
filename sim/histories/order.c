/*
 * Which order is the order in time: that of the file, or that of its times?
 *
 * Mostly a file is written as things happen, and its order is the truth. Some write an operation
 * when it is over, question and answer together; then only the times tell. They are believed where
 * they are whole: each question and each answer has one, and no answer is earlier than its
 * question. Of two events at the same time nobody knows which came first: so questions come before
 * answers, and nothing is thought to be over before the other began.
 */
#include "sim/histories/recording.h"

#include <stdlib.h>

#include "sim/base/memory.h"

struct moment {
	int64_t time;
	bool answers;
	uint32_t call;
};

static bool is_timed(int64_t time)
{
	return time != INT64_MIN;
}

bool recording_is_timed(const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (!is_timed(call->invoked_time) ||
		    (call->returned != NEVER_RETURNED &&
		     (!is_timed(call->returned_time) || call->returned_time < call->invoked_time)))
			return false;
	}
	return true;
}

static int by_time(const void *a, const void *b)
{
	const struct moment *x = a, *y = b;

	if (x->time != y->time)
		return x->time < y->time ? -1 : 1;
	if (x->answers != y->answers)
		return x->answers ? 1 : -1;
	return x->call < y->call ? -1 : x->call > y->call;
}

static int by_position(const void *a, const void *b)
{
	const struct recorded_call *x = a, *y = b;

	return x->invoked < y->invoked ? -1 : x->invoked > y->invoked;
}

/* The position of the first event that is not earlier. */
static uint32_t position_at(const struct moment *moments, uint32_t count, int64_t time)
{
	uint32_t low = 0, high = count;

	while (low < high) {
		uint32_t middle = low + (high - low) / 2;

		if (moments[middle].time < time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void recording_sort(struct recording *recording)
{
	struct moment *moments = memory_checked(
		malloc((2 * (size_t)recording->count + 1) * sizeof(*moments)));
	uint32_t count = 0, open = 0;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		moments[count++] = (struct moment){call->invoked_time, false, i};
		if (is_timed(call->returned_time)) /* of an unknown outcome, too: it is given up */
			moments[count++] = (struct moment){call->returned_time, true, i};
	}
	qsort(moments, count, sizeof(*moments), by_time);
	recording->most_open = 0;
	for (uint32_t at = 0; at < count; at++) {
		struct recorded_call *call = &recording->calls[moments[at].call];

		open += moments[at].answers ? -1u : 1;
		if (open > recording->most_open)
			recording->most_open = open;
		if (!moments[at].answers)
			call->invoked = at;
		else if (call->returned != NEVER_RETURNED)
			call->returned = at;
	}
	for (uint32_t i = 0; i < recording->disturbance_count; i++)
		if (is_timed(recording->disturbances[i].time))
			recording->disturbances[i].at = position_at(
				moments, count, recording->disturbances[i].time);
	qsort(recording->calls, recording->count, sizeof(*recording->calls), by_position);
	free(moments);
	recording->by_time = true;
}
