/* The first phase for slow nodes, in which each candidate gets one run, and shortcuts for servers.
 */
#include "sim/search/shrink/shrinking.h"

#include <limits.h>

#include "sim/search/shrink/changes.h"
#include "sim/search/shrink/coarse.h"

static bool end_on_recovery(struct scenario *scenario, unsigned which, unsigned how)
{
	(void)which;
	(void)how;
	scenario->end_on_recovery = true;
	return !scenario->safety_only;
}

/* The wait for liveness is most of a short run, and a violation of safety rarely needs it. */
static void shorten_settling(struct shrinking *at)
{
	const bool about_safety = judges[at->shrunk->is.violation.judge].part_of != PART_OF_LIVE;

	if (about_safety && at->shrunk->is.ended / MILLISECOND > count_of(at, heal_ms))
		take_saving(at, &(struct change){end_on_recovery, 0, 0}, 1);
}

/* Moves the heal as early as a few runs allow. The run is the same until the new heal. */
static void truncate_run(struct shrinking *at)
{
	enum { BISECTIONS = 3 };
	const unsigned before = count_of(at, heal_ms);
	unsigned too_early = 0;

	cut_after_violation(at);
	if (count_of(at, heal_ms) < before)
		return;
	for (unsigned i = 0; i < BISECTIONS && !at->over; i++) {
		unsigned heal = count_of(at, heal_ms), middle = too_early + (heal - too_early) / 2;

		if (take(at, &(struct change){coarse_cut_time, middle, heal - middle}, 1) != 0)
			too_early = middle;
	}
}

static unsigned first_fault_ms(const struct scenario *scenario)
{
	nanoseconds first = scenario->heal;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].at < first)
			first = scenario->faults[i].at;
	return first / MILLISECOND < INT_MAX ? (unsigned)(first / MILLISECOND) : INT_MAX;
}

/* Removes the time between the start of the cluster and its first fault, if that is much. */
static void skip_to_first_fault(struct shrinking *at)
{
	unsigned start = count_of(at, startup_ms), first = count_of(at, first_fault_ms);

	if (first > start && first - start > count_of(at, heal_ms) / 4 && !at->over)
		take_saving(at, &(struct change){coarse_cut_time, start, first - start}, 1);
}

/* A failure usually needs only one key, and only some types of operation. */
void take_kinds_of_steps(struct shrinking *at)
{
	enum { KEY_BITS = 16 };

	take_each(at, coarse_drop_keys, KEY_BITS, 2);
	take_each(at, coarse_drop_operation, OPERATIONS_MAX, 1);
}

/* Truncates the run, which also removes its late faults. Each candidate gets one run. */
void take_big_cuts(struct shrinking *at)
{
	at->one_seed = true;
	truncate_run(at);
	shorten_settling(at);
	/* A race needs few sites, and further stalls at those give it further chances. */
	take_each(at, coarse_drop_sites, COARSE_SITE_BITS + 1, 2);
	at->one_seed = false;
}

/* Removes the time around the remaining faults, and halves the load, likewise. */
void take_big_steps(struct shrinking *at)
{
	const struct change halve[] = {{coarse_reduce_load, COARSE_RATE, 2},
				       {coarse_reduce_load, COARSE_CLIENTS, 2}};

	at->one_seed = true;
	cut_after_violation(at);
	skip_to_first_fault(at);
	for (size_t i = 0; i < sizeof(halve) / sizeof(halve[0]); i++)
		while (!at->over && take_saving(at, &halve[i], 1))
			;
	at->one_seed = false;
}

/* ---- Rounds with few runs -------------------------------------------------------------------- */

bool has_few_runs(const struct shrinking *at)
{
	enum { RUNS = 600 };

	return at->servers && at->shrunk->is.work > at->budget / RUNS;
}

/* Shortens a gap by the smallest step of `closer` that saves 3% of the run. */
static bool noticeably_closer(struct scenario *scenario, unsigned item, unsigned unused)
{
	const nanoseconds goal = scenario->duration - scenario->duration / 32;

	(void)unused;
	while (scenario->duration > goal)
		if (!closer(scenario, item, 2))
			return false;
	return true;
}

/* A gap that cannot lose a small step usually waits for a timeout, so it gets no larger steps. */
bool take_long_gaps(struct shrinking *at, unsigned items)
{
	bool any = false;

	while (items-- > 0 && !at->over) {
		if (take(at, &(struct change){noticeably_closer, items, 0}, 1) != 0)
			continue;
		take(at, (struct change[]){{closer, items, 0}, {closer, items, 1}}, 2);
		any = true;
	}
	return any;
}
