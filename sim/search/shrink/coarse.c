/* See coarse.h. */
#include "sim/search/shrink/coarse.h"

#include <zlib.h>

enum { MILLISECOND = 1000000 };

struct interval {
	nanoseconds from, to;
};

/* Returns the value that `time` has after the interval is removed. */
static nanoseconds moved(nanoseconds time, struct interval cut)
{
	if (time <= cut.from)
		return time;
	return time < cut.to ? cut.from : time - (cut.to - cut.from);
}

/* A fault without a duration has a lasting effect, so it is kept unless the heal follows at once.
 */
static void cut_faults(struct scenario *scenario, struct interval cut)
{
	unsigned kept = 0;

	for (unsigned i = 0; i < scenario->fault_count; i++) {
		struct fault *fault = &scenario->faults[i];
		nanoseconds start = moved(fault->at, cut);
		nanoseconds length = moved(fault->at + fault->lasts, cut) - start;
		bool removed = fault->lasts ? length == 0
					    : fault->at >= cut.from && cut.to == scenario->heal;

		/* A fault with a trigger starts at an unknown time after `at`. */
		if (fault->cue.nth ? fault->at >= cut.from && cut.to == scenario->heal : removed)
			continue;
		fault->at = start;
		fault->lasts = fault->cue.nth ? fault->lasts : length;
		scenario->faults[kept++] = *fault;
	}
	scenario->fault_count = kept;
}

static void cut_script(struct scenario *scenario, struct interval cut)
{
	struct script_step *script = scenario->workload.script;
	unsigned first = 0, count = 0;

	for (unsigned i = 0; i < scenario->workload.script_count; i++) {
		first += script[i].at < cut.from;
		count += script[i].at >= cut.from && script[i].at < cut.to;
		script[i].at = moved(script[i].at, cut);
	}
	if (count)
		drop_steps(scenario, first, count - 1);
}

bool coarse_cut_time(struct scenario *scenario, unsigned from_ms, unsigned length_ms)
{
	struct interval cut = {(nanoseconds)from_ms * MILLISECOND,
			       ((nanoseconds)from_ms + length_ms) * MILLISECOND};

	if (cut.to > scenario->heal)
		cut.to = scenario->heal;
	if (cut.from >= cut.to)
		return false;
	cut_faults(scenario, cut);
	cut_script(scenario, cut);
	for (unsigned i = 0; i < scenario->nemesis_count; i++) {
		nanoseconds *between = scenario->nemeses[i].between;

		between[0] = moved(between[0], cut);
		between[1] = moved(between[1], cut);
	}
	for (unsigned i = 0; i < scenario->workload.rate_point_count; i++)
		scenario->workload.rate_points[i].at = moved(scenario->workload.rate_points[i].at,
							     cut);
	scenario->failures.starts = moved(scenario->failures.starts, cut);
	scenario->workload.starts = moved(scenario->workload.starts, cut);
	scenario->warmup = moved(scenario->warmup, cut);
	scenario->heal = moved(scenario->heal, cut);
	scenario->duration = moved(scenario->duration, cut);
	return true;
}

bool coarse_reduce_load(struct scenario *scenario, unsigned dimension, unsigned divisor)
{
	struct workload_setup *workload = &scenario->workload;

	if (workload->script_count || !workload->clients)
		return false;
	if (dimension == COARSE_RATE) {
		lower_rate(workload, divisor);
		return workload->interval > 0 && workload->interval < scenario->heal;
	}
	unsigned *count = dimension == COARSE_CLIENTS ? &workload->clients : &workload->keys;

	*count /= divisor;
	return *count > 0;
}

/* Keeps the steps for which `(value of the step & mask) != match`. */
static bool filter_script(struct workload_setup *workload, bool by_key, uint32_t mask,
			  uint32_t match)
{
	unsigned before = workload->script_count, kept = 0;

	for (unsigned i = 0; i < before; i++) {
		const struct script_step *step = &workload->script[i];

		if (((by_key ? step->part[0].key : step->part[0].operation) & mask) != match)
			workload->script[kept++] = *step;
	}
	workload->script_count = kept;
	return kept > 0 && kept < before;
}

bool coarse_drop_keys(struct scenario *scenario, unsigned bit, unsigned value)
{
	return filter_script(&scenario->workload, true, UINT32_C(1) << bit, value << bit);
}

bool coarse_drop_sites(struct scenario *scenario, unsigned bit, unsigned value)
{
	unsigned before = scenario->fault_count, stalls = 0;

	scenario->fault_count = 0;
	for (const struct fault *fault = scenario->faults;
	     before && fault < scenario->faults + before; fault++) {
		const char *site = fault->cue.trigger.pattern;
		uLong hash = crc32(0, (const Bytef *)site, (uInt)strlen(site)) %
			     (1U << COARSE_SITE_BITS);

		if (fault_has(fault->kind, FAULT_ON_THREAD) && (hash >> bit & 1) == value)
			continue;
		stalls += fault_has(fault->kind, FAULT_ON_THREAD);
		scenario->faults[scenario->fault_count++] = *fault;
	}
	return scenario->fault_count < before && (stalls || bit == COARSE_SITE_BITS);
}

bool coarse_drop_operation(struct scenario *scenario, unsigned operation, unsigned unused)
{
	(void)unused;
	return filter_script(&scenario->workload, false, UINT32_MAX, operation);
}
