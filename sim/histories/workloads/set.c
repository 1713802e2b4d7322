/*
 * An eventually consistent grow-only set, for the workloads g-set and broadcast.
 *
 * The statistics and stable latencies are those of jepsen.checker/set-full. The verdict is
 * stricter: set-full looks for a lost element only in the read that was invoked last, and ignores
 * elements that no client added. Here, every final read must have every known element.
 */
#include "sim/histories/workloads/internal.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

enum { NS_PER_MS = 1000000 };

struct element {
	const struct recorded_call *add;   /* The first one. NULL if no client added the element. */
	const struct recorded_call *known; /* The earliest acknowledgement, or read that has it. */
	const struct recorded_call *last_present, *last_absent; /* Reads, by invocation. */
	const struct recorded_call *current_read;               /* Has it, and is being scanned. */
	bool survives;                                          /* A decisive read has it. */
};

struct set_check {
	struct workload_check *check;
	uint64_t stable, lost, never_read, stale, attempted;
	uint64_t *latencies_ms; /* Of the stable elements, if the history has times. */
	bool timed;

	/* Of the current object. Index 0 is for nil, and for values that no client added. */
	struct names values;
	struct element *elements;
	bool nil_added;
};

static uint32_t size_of(const struct recorded_call *read)
{
	return read->told.kind == DATUM_NIL ? 0 : read->told.size;
}

/* Returns NULL if no client added the value. */
static struct element *element_of(const struct set_check *set, const struct datum *value)
{
	const uint32_t number = names_find(&set->values, value);

	return number || (value->kind == DATUM_NIL && set->nil_added) ? &set->elements[number]
								      : NULL;
}

static void note_known(struct element *element, const struct recorded_call *call)
{
	if (!element->known || call->returned < element->known->returned)
		element->known = call;
}

static void take_adds(struct set_check *set, const struct replicated_object *object)
{
	set->nil_added = false;
	for (uint32_t i = 0; i < object->add_count; i++) {
		const struct recorded_call *add = object->adds[i];
		struct element *element = &set->elements[names_of(&set->values, &add->asked)];

		set->nil_added |= add->asked.kind == DATUM_NIL;
		if (!element->add)
			element->add = add;
		if (add->answer == ANSWER_OK)
			note_known(element, add);
	}
}

static bool take_read(struct set_check *set, const struct recorded_call *read)
{
	const enum datum_kind kind = read->told.kind;
	struct workload_violation *violation;

	if (kind != DATUM_LIST && kind != DATUM_SET && kind != DATUM_NIL)
		return workload_malformed(set->check, read, true, "the result must be a set");
	for (uint32_t i = 0; i < size_of(read); i++) {
		const struct datum *value = &read->told.items[i];
		struct element *element = element_of(set, value);

		if (element && element->add->invoked < read->returned) {
			element->last_present = read;
			element->survives |= read->decisive;
			note_known(element, read);
		} else if ((violation = workload_report(set->check, WORKLOAD_UNEXPECTED_ELEMENT,
							read, element ? element->add : NULL))) {
			workload_describe(violation,
					  "a read returned %s, which no client had added",
					  workload_text_of(value).text);
		}
	}
	return true;
}

static void check_absence(struct set_check *set, struct element *element,
			  const struct recorded_call *read)
{
	struct workload_violation *violation;

	if (!element->known || element->known->returned > read->invoked)
		return;
	const bool lags = read->decisive && element->survives;

	violation = workload_report(set->check,
				    lags ? WORKLOAD_ELEMENT_LAGS : WORKLOAD_MISSING_ELEMENT, read,
				    element->known);
	if (violation)
		workload_describe(violation, "a final read lacks %s, which was %s on line %u",
				  workload_text_of(&element->add->asked).text,
				  workload_operation(set->check, element->known) == REPLICATED_READ
					  ? "read"
					  : "acknowledged",
				  element->known->returned_line);
}

/*
 * Finds the latest read that lacks each element: among all reads, or among the final ones. It goes
 * backwards, and keeps the elements that all reads so far have had. An element stays in that list
 * only if the read contains it, so the time is linear in the total size of the reads.
 */
static void find_absences(struct set_check *set, const struct replicated_object *object,
			  bool only_final)
{
	uint32_t *pending = array_new((size_t)set->values.count + 1, sizeof(*pending));
	uint32_t count = 0;

	for (uint32_t number = !set->nil_added; number <= set->values.count; number++) {
		set->elements[number].current_read = NULL;
		pending[count++] = number;
	}
	for (uint32_t r = object->read_count; count && r--;) {
		const struct recorded_call *read = object->reads[r];
		uint32_t kept = 0;

		if (only_final && !object->final[r])
			continue;
		for (uint32_t i = 0; i < size_of(read); i++) {
			struct element *element = element_of(set, &read->told.items[i]);

			if (element)
				element->current_read = read;
		}
		for (uint32_t i = 0; i < count; i++) {
			struct element *element = &set->elements[pending[i]];

			if (only_final && element->known &&
			    element->known->returned < read->invoked)
				set->check->finding->comparisons++;
			if (element->current_read == read)
				pending[kept++] = pending[i];
			else if (only_final)
				check_absence(set, element, read);
			else if (read->returned > element->add->invoked)
				element->last_absent = read;
		}
		count = kept;
	}
	free(pending);
}

static void classify(struct set_check *set, const struct element *element)
{
	const struct recorded_call *absent = element->last_absent;
	uint64_t latency_ms = 0;

	set->attempted++;
	if (!element->last_present ||
	    (absent && absent->invoked > element->last_present->invoked)) {
		const bool lost = absent && element->known &&
				  element->known->returned < absent->invoked;

		*(lost ? &set->lost : &set->never_read) += 1;
		return;
	}
	if (set->timed && absent && absent->invoked_time >= element->known->returned_time)
		latency_ms = (uint64_t)(((int128_t)absent->invoked_time + 1 -
					 element->known->returned_time) /
					NS_PER_MS);
	set->stale += set->timed ? latency_ms > 0
				 : absent && absent->invoked > element->known->returned;
	set->latencies_ms[set->stable++] = latency_ms;
}

static bool check_object(void *context, const struct replicated_object *object)
{
	struct set_check *set = context;
	bool valid = true;

	set->elements = array_new((size_t)object->add_count + 1, sizeof(*set->elements));
	take_adds(set, object);
	for (uint32_t i = 0; valid && i < object->read_count; i++)
		valid = take_read(set, object->reads[i]);
	if (valid) {
		find_absences(set, object, true);
		find_absences(set, object, false);
		for (uint32_t number = !set->nil_added; number <= set->values.count; number++)
			classify(set, &set->elements[number]);
	}
	names_free(&set->values);
	free(set->elements);
	return valid;
}

static void summarize(struct set_check *set)
{
	struct workload_finding *finding = set->check->finding;

	workload_statistic(set->check, "attempted", set->attempted);
	workload_statistic(set->check, "stable", set->stable);
	workload_statistic(set->check, "lost", set->lost);
	workload_statistic(set->check, "never_read", set->never_read);
	workload_statistic(set->check, "stale", set->stale);
	finding->has_latencies = set->timed && set->stable;
	if (!finding->has_latencies)
		return;
	qsort(set->latencies_ms, set->stable, sizeof(*set->latencies_ms), compare_uint64);
	for (unsigned i = 0; i < WORKLOAD_QUANTILES; i++) {
		const uint64_t rank = set->stable * workload_quantiles[i] / 100;

		finding->stable_latencies_ms[i] =
			set->latencies_ms[rank < set->stable ? rank : set->stable - 1];
	}
}

static bool check_set(struct workload_check *check)
{
	const struct recording *recording = check->recording;
	/* The times of events are nanoseconds in Jepsen and in Ordeal. Records have any unit. */
	struct set_check set = {.check = check,
				.timed = !format_has_records(recording->format) &&
					 recording_is_timed(recording),
				.latencies_ms = array_new(recording->count, sizeof(uint64_t))};
	const bool valid = replicated_check_objects(check, check_object, &set);

	summarize(&set);
	free(set.latencies_ms);
	return valid;
}

#define SET_CHECKER(workload, add)                                                                 \
	{                                                                                          \
		.name = (workload),                                                                \
		.operations =                                                                      \
			(const char *const[]){                                                     \
				[REPLICATED_ADD] = (add), [REPLICATED_READ] = "read", NULL},       \
		.essential = 2, .passed = "eventually consistent",                                 \
		.violated = "not eventually consistent", .check = check_set,                       \
	}
const struct workload_checker checker_of_broadcast = SET_CHECKER("broadcast", "broadcast");
const struct workload_checker checker_of_g_set = SET_CHECKER("g-set", "add");
