/*
 * An eventually consistent counter (maelstrom.workload.pn-counter): each final read is the sum of
 * the acknowledged adds and of some subset of the others. Unlike Maelstrom's checker, this one also
 * rejects an earlier read that is outside the range of all adds.
 *
 * Subset sum is NP-complete. The table of sums is a bit set, and adds of equal size are merged, so
 * Maelstrom's few distinct sizes are cheap. Past a fixed number of steps the check is undecided.
 */
#include "sim/histories/workloads/internal.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

enum { SUMS_MAX = 1 << 24, STEPS_MAX = 1 << 29, WORD_BITS = 64 };

/* The values that a read may return: `certain` + `lowest` + a sum of some of `sizes`. Leaving out a
 * negative add raises the sum as much as including a positive one, so all sizes are positive. */
struct possible_values {
	int128_t certain, lowest, highest;
	uint64_t *sizes;
	uint32_t count, acknowledged;
	uint64_t *sums; /* A bit for each sum below `limit`. NULL until it is needed. */
	uint64_t limit;
};

struct counter_check {
	struct workload_check *check;
	int64_t initial;
	uint64_t steps, final_reads;
};

static int64_t integer_of(const struct datum *value)
{
	return value->kind == DATUM_NUMBER ? value->number : 0;
}

static int64_t clamp(int128_t value)
{
	return value > INT64_MAX ? INT64_MAX : value < INT64_MIN ? INT64_MIN : (int64_t)value;
}

static void find_possible_values(struct counter_check *counter,
				 const struct replicated_object *object,
				 const struct recorded_call *read, struct possible_values *values)
{
	free(values->sums);
	*values = (struct possible_values){.certain = counter->initial, .sizes = values->sizes};
	counter->steps += object->add_count;
	for (uint32_t i = 0; i < object->add_count && object->adds[i]->invoked < read->returned;
	     i++) {
		const int128_t amount = integer_of(&object->adds[i]->asked);

		if (object->adds[i]->returned < read->invoked) {
			values->certain += amount;
			values->acknowledged += amount != 0;
		} else if (amount) {
			*(amount < 0 ? &values->lowest : &values->highest) += amount;
			values->sizes[values->count++] = (uint64_t)(amount < 0 ? -amount : amount);
		}
	}
}

/* sums |= sums << shift */
static void include_size(uint64_t *sums, size_t words, uint64_t shift)
{
	const size_t whole = shift / WORD_BITS;
	const unsigned rest = shift % WORD_BITS;

	for (size_t i = words; i-- > whole;) {
		uint64_t shifted = sums[i - whole] << rest;

		if (rest && i > whole)
			shifted |= sums[i - whole - 1] >> (WORD_BITS - rest);
		sums[i] |= shifted;
	}
}

/* N equal sizes are merged into groups of 1, 2, 4 and so on, which can form any count up to N. */
static void find_sums(struct counter_check *counter, struct possible_values *values)
{
	const int128_t range = values->highest - values->lowest;

	values->limit = range < SUMS_MAX ? (uint64_t)range + 1 : SUMS_MAX;
	const size_t words = values->limit / WORD_BITS + 1;

	values->sums = array_new(words, sizeof(*values->sums));
	values->sums[0] = 1;
	qsort(values->sizes, values->count, sizeof(*values->sizes), compare_uint64);
	for (uint32_t i = 0, group = 1; i < values->count && counter->steps < STEPS_MAX;) {
		const uint64_t size = values->sizes[i];
		uint32_t taken = 0;

		if (size >= values->limit)
			break;
		for (; taken < group && i < values->count && values->sizes[i] == size; i++)
			taken++;
		group = i < values->count && values->sizes[i] == size ? 2 * group : 1;
		include_size(values->sums, words, size * taken);
		counter->steps += words;
	}
}

static enum legality is_possible(struct counter_check *counter, struct possible_values *values,
				 int64_t result)
{
	const int128_t difference = result - values->certain, sum = difference - values->lowest;

	if (difference == 0 || difference == values->lowest || difference == values->highest)
		return LEGAL;
	if (difference < values->lowest || difference > values->highest)
		return ILLEGAL;
	if (!values->sums)
		find_sums(counter, values);
	if (sum >= values->limit)
		return UNDECIDED;
	if (values->sums[sum / WORD_BITS] >> (unsigned)(sum % WORD_BITS) & 1)
		return LEGAL;
	return counter->steps < STEPS_MAX ? ILLEGAL : UNDECIDED;
}

static void check_final_read(struct counter_check *counter, struct possible_values *values,
			     const struct recorded_call *read, enum workload_anomaly anomaly)
{
	struct workload_check *check = counter->check;
	const int64_t result = integer_of(&read->told);
	const enum legality legality = is_possible(counter, values, result);
	struct workload_violation *violation;

	counter->final_reads++;
	check->finding->comparisons += values->acknowledged > 0 && legality != ILLEGAL;
	if (legality == UNDECIDED)
		workload_undecided(check,
				   "the adds with unknown outcomes have too many possible sums");
	if (legality == ILLEGAL && (violation = workload_report(check, anomaly, read, NULL)))
		workload_describe(violation,
				  "a final read of %" PRId64 " differs by %+" PRId64
				  " from the sum of the acknowledged adds, %" PRId64 "%s",
				  result, clamp(result - values->certain), clamp(values->certain),
				  values->count ? ", and no other adds explain that" : "");
}

/* While the nodes of a server disagree, a wrong sum may be a mere lag. */
static enum workload_anomaly anomaly_of_wrong_sum(const struct replicated_object *object)
{
	for (uint32_t i = 1; i < object->read_count; i++)
		if (object->reads[i - 1]->decisive &&
		    integer_of(&object->reads[i - 1]->told) != integer_of(&object->reads[i]->told))
			return WORKLOAD_COUNT_LAGS;
	return WORKLOAD_WRONG_FINAL_COUNT;
}

static void check_final_reads(struct counter_check *counter, const struct replicated_object *object)
{
	struct possible_values values = {.sizes = array_new(object->add_count, sizeof(uint64_t))};
	const enum workload_anomaly anomaly = anomaly_of_wrong_sum(object);
	uint32_t last_add_event = 0;
	bool reusable = false; /* All reads after the last add have the same possible values. */

	for (uint32_t i = 0; i < object->add_count; i++) {
		const struct recorded_call *add = object->adds[i];
		const uint32_t end = add->answer == ANSWER_OK ? add->returned : add->invoked;

		last_add_event = end > last_add_event ? end : last_add_event;
	}
	for (uint32_t i = 0; i < object->read_count; i++) {
		if (!object->final[i])
			continue;
		if (!reusable && counter->steps >= STEPS_MAX) {
			workload_undecided(counter->check, "too many final reads overlap the adds");
			break;
		}
		if (!reusable)
			find_possible_values(counter, object, object->reads[i], &values);
		reusable = object->reads[i]->invoked > last_add_event;
		check_final_read(counter, &values, object->reads[i], anomaly);
	}
	free(values.sizes);
	free(values.sums);
}

static bool is_integer(const struct datum *value)
{
	return value->kind == DATUM_NUMBER || value->kind == DATUM_NIL;
}

static bool check_object(void *context, const struct replicated_object *object)
{
	struct counter_check *counter = context;
	struct workload_check *check = counter->check;
	int128_t lowest = counter->initial, highest = counter->initial;
	struct workload_violation *violation;

	for (uint32_t i = 0; i < object->add_count; i++) {
		const struct datum *amount = &object->adds[i]->asked;

		if (!is_integer(amount))
			return workload_malformed(check, object->adds[i], false,
						  "the argument must be a number");
		*(integer_of(amount) < 0 ? &lowest : &highest) += integer_of(amount);
	}
	for (uint32_t i = 0; i < object->read_count; i++) {
		const struct recorded_call *read = object->reads[i];
		const int64_t result = integer_of(&read->told);

		if (!is_integer(&read->told))
			return workload_malformed(check, read, true, "the result must be a number");
		if (!object->final[i] && (result < lowest || result > highest) &&
		    (violation = workload_report(check, WORKLOAD_IMPOSSIBLE_COUNT, read, NULL)))
			workload_describe(violation,
					  "a read returned %" PRId64 ", which is outside the range "
					  "of all adds, %" PRId64 " to %" PRId64,
					  result, clamp(lowest), clamp(highest));
	}
	check_final_reads(counter, object);
	return true;
}

static bool check_counter(struct workload_check *check)
{
	struct counter_check counter = {.check = check,
					.initial = integer_of(&check->recording->start)};
	const bool valid = replicated_check_objects(check, check_object, &counter);

	workload_statistic(check, "final_reads", counter.final_reads);
	return valid;
}

#define COUNTER_CHECKER(workload)                                                                  \
	{                                                                                          \
		.name = (workload),                                                                \
		.operations =                                                                      \
			(const char *const[]){                                                     \
				[REPLICATED_ADD] = "add", [REPLICATED_READ] = "read", NULL},       \
		.essential = 2, .passed = "eventually consistent",                                 \
		.violated = "not eventually consistent", .check = check_counter,                   \
	}
const struct workload_checker checker_of_g_counter = COUNTER_CHECKER("g-counter");
const struct workload_checker checker_of_pn_counter = COUNTER_CHECKER("pn-counter");
