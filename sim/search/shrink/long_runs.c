/* The coarse phase, which shortens a long run with a few large cuts. */
#include "sim/search/shrink/shrinking.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/run/written.h"
#include "sim/search/shrink/changes.h"
#include "sim/search/shrink/coarse.h"

unsigned heal_ms(const struct scenario *scenario)
{
	nanoseconds ms = (scenario->heal + MILLISECOND - 1) / MILLISECOND;

	return ms < INT_MAX ? (unsigned)ms : INT_MAX;
}

/* The time that the cluster gets to start, which no cut removes. */
unsigned startup_ms(const struct scenario *scenario)
{
	nanoseconds ms = 2 * scenario_patience(scenario) / MILLISECOND;

	return ms < heal_ms(scenario) / 4 ? (unsigned)ms : heal_ms(scenario) / 4;
}

static bool is_long(const struct shrinking *at)
{
	return !at->over && at->shrunk->is.events > COARSE_EVENTS;
}

/* Moves the heal to just after the violation. The run is the same until then. */
void cut_after_violation(struct shrinking *at)
{
	nanoseconds ms = at->shrunk->is.violation.time / MILLISECOND + 2;
	unsigned heal = count_of(at, heal_ms);

	if (ms < heal)
		take(at, &(struct change){coarse_cut_time, (unsigned)ms, heal - (unsigned)ms}, 1);
}

/* A cut that saves no events would only leave the later phases less room. */
bool take_saving(struct shrinking *at, const struct change *list, unsigned count)
{
	at->must_save = true;
	bool taken = take(at, list, count) < count;

	at->must_save = false;
	return taken;
}

/* Takes the first of several large cuts that keeps the finding. The cheapest come first. */
static bool take_large_cut(struct shrinking *at)
{
	unsigned start = count_of(at, startup_ms), span = count_of(at, heal_ms) - start;
	const struct change list[] = {
		{coarse_cut_time, start, span - span / 64}, {coarse_reduce_load, COARSE_RATE, 16},
		{coarse_cut_time, start, span - span / 8},  {coarse_reduce_load, COARSE_CLIENTS, 8},
		{coarse_reduce_load, COARSE_RATE, 4},       {coarse_reduce_load, COARSE_KEYS, 16},
		{coarse_cut_time, start, span / 2},         {coarse_reduce_load, COARSE_RATE, 2},
		{coarse_reduce_load, COARSE_CLIENTS, 2},
	};

	return take_saving(at, list, sizeof(list) / sizeof(list[0]));
}

/* Takes the removal of one quarter of the time, for a failure whose causes are far apart. */
static bool take_quarter(struct shrinking *at)
{
	enum { PARTS = 4 };
	unsigned start = count_of(at, startup_ms), length = (count_of(at, heal_ms) - start) / PARTS;
	struct change list[PARTS];

	for (unsigned i = 0; i < PARTS; i++)
		list[i] = (struct change){coarse_cut_time, start + i * length, length};
	return take_saving(at, list, PARTS);
}

/* Repeats large cuts until the run is short or none works with up to `luck_max` times the seeds. */
static void take_coarsely(struct shrinking *at, unsigned luck_max)
{
	enum { FAULT_PARTS = 8 };
	const unsigned luck = at->luck;

	at->coarse = true;
	for (at->luck = 1; is_long(at) && at->luck <= luck_max;) {
		cut_after_violation(at);
		if (!is_long(at) || take_large_cut(at))
			continue;
		if (!count_of(at, faults_left) ||
		    !(take_quarter(at) ||
		      take_from_list(at, drop_faults, faults_left, FAULT_PARTS)))
			at->luck *= 4;
	}
	at->coarse = false;
	at->luck = luck;
}

/* Replaces the current scenario with one that lists the faults of its run, if that still fails. */
static bool list_faults(struct shrinking *at)
{
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct scenario *scenario = parse(at->shrunk->text);

	run_for_events(at, theatre, scenario, (struct run_options){0});
	struct candidate candidate = {
		scenario_written(theatre_world(theatre), theatre_scenario(theatre),
				 scenario->first_seed),
		.seeds = 1, .limits = at->options->limits};

	theatre_close(theatre);
	scenario_free(scenario);
	free(at->shrunk->text);
	at->shrunk->text = candidate.text;
	return reproduces(at, &candidate, &at->shrunk->is);
}

/*
 * A configuration that failed once tends to fail with other seeds too, and some of them fail much
 * earlier. So the cuts are first tried with newly sampled faults, and then with the listed ones.
 */
void shorten_long_run(struct shrinking *at)
{
	enum { LUCK_MAX = 4 };
	struct convicted before = at->shrunk->is;

	if (at->sampled && is_long(at)) {
		char *listed = at->shrunk->text;

		at->shrunk->text = memory_checked(strdup(at->sampled));
		take_coarsely(at, 1);
		if (at->shrunk->is.events < before.events && list_faults(at))
			free(listed);
		else
			go_back(at, listed, before);
	}
	take_coarsely(at, LUCK_MAX);
	free(at->sampled);
	at->sampled = NULL;
}
