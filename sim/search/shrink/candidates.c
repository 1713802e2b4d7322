/* Turns changes into candidates, and keeps the first one that reproduces the finding. */
#include "sim/search/shrink/shrinking.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/search/shrink/changes.h"
#include "sim/search/workers/progress.h"

/* True if `text` is a valid scenario that differs from `before` after it is read back. The reader
 * may derive a removed value again, and such a candidate would be accepted in every round. */
static bool is_new_scenario(const char *text, const char *before)
{
	struct scenario *scenario = strcmp(text, before) != 0 ? parse(text) : NULL;
	char *normalized = scenario ? scenario_emit(scenario) : NULL;
	bool differs = normalized && strcmp(normalized, before) != 0;

	scenario_free(scenario);
	free(normalized);
	return differs;
}

void free_spare(struct shrinking *at)
{
	if (at->spare)
		scenario_free(at->spare);
	free(at->spare_text);
	at->spare = NULL;
	at->spare_text = NULL;
}

/* Returns the current scenario, which the caller frees. */
static struct scenario *take_spare(struct shrinking *at)
{
	struct scenario *scenario = NULL;

	if (at->spare && strcmp(at->spare_text, at->shrunk->text) == 0) {
		scenario = at->spare;
		at->spare = NULL;
	}
	free_spare(at);
	return scenario ? scenario : parse(at->shrunk->text);
}

/* Returns NULL if the change has no effect, is invalid, or lengthens the settings. */
static char *changed(struct shrinking *at, const struct change *change)
{
	const char *before = at->shrunk->text;
	struct scenario *scenario = take_spare(at);
	static unsigned char original[sizeof(*scenario)];

	memcpy(original, scenario, sizeof(original));
	char *text = change->make(scenario, change->which, change->how) ? scenario_emit(scenario)
									: NULL;

	/* Most settings are absent. Parsing again for each of them would take most of a round. */
	if (change->make == drop_setting && (!text || strcmp(text, before) == 0) &&
	    memcmp(original, scenario, sizeof(original)) == 0) {
		at->spare = scenario;
		at->spare_text = copy_text(before);
	} else {
		scenario_free(scenario);
	}
	if (text &&
	    (change->make != drop_setting || text_line_count(text) <= text_line_count(before)) &&
	    is_new_scenario(text, before))
		return text;
	free(text);
	return NULL;
}

/*
 * Whoever asks less sends other messages, and of those others are lost or late: where a violation
 * takes some luck, a smaller run needs it anew. So each candidate has several seeds, and all of
 * them about as many events.
 */
static unsigned seeds_for(uint64_t events)
{
	enum { EVENTS = 100000, SEEDS = 16 };

	return events * SEEDS < EVENTS ? SEEDS : 1 + (unsigned)(EVENTS / events);
}

/* The budget should last for a few hundred candidates. */
static unsigned slow_seeds(const struct shrinking *at)
{
	enum { CANDIDATES = 300, SEEDS = 16 };
	uint64_t usual = (uint64_t)SHRINK_BUDGET_USUAL * TRIAL_UNIT_WORK;
	uint64_t budget = at->budget == UINT64_MAX ? 3 * usual : at->budget;
	uint64_t seeds = budget / CANDIDATES / (at->shrunk->is.work + 1);

	return !seeds ? 1 : seeds < SEEDS ? (unsigned)seeds : SEEDS;
}

static char *with_seed(const char *text, uint64_t seed)
{
	struct scenario *scenario = parse(text);

	scenario->first_seed = scenario->last_seed = seed;
	char *with = scenario_emit(scenario);

	scenario_free(scenario);
	return with;
}

static void limit_candidate(const struct shrinking *at, struct candidate *candidate)
{
	enum { COARSE_SEEDS = 64, SLACK = 1000 };
	uint64_t events = at->shrunk->is.events;

	candidate->needs_bug = at->needs_bug;
	candidate->needs_upgrade = at->needs_upgrade;
	candidate->is_livelock = at->is_livelock;
	candidate->is_tentative = at->is_tentative;
	candidate->limits = at->options->limits;
	if (at->slow) {
		candidate->seeds = slow_seeds(at) * at->luck;
		candidate->events_max = at->must_save ? events : events + events / 2 + SLACK / 10;
	} else if (at->coarse) {
		candidate->seeds = COARSE_SEEDS * at->luck;
		candidate->events_max = at->must_save ? events - events / 8 : events + SLACK;
		candidate->events_total = events * at->luck;
	} else {
		candidate->seeds = seeds_for(events) * at->luck;
		/* A change may lengthen a short run, because later changes make up for it. */
		candidate->events_max = events > COARSE_EVENTS ? events + 3 * COARSE_EVENTS + SLACK
							       : 4 * events + SLACK;
	}
	if (at->one_seed)
		candidate->seeds = 1;
	if (at->bounded && candidate->events_max > at->events_max)
		candidate->events_max = at->events_max + 1;
}

static unsigned stalls_left(const struct scenario *scenario)
{
	unsigned stalls = 0;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		stalls += fault_has(scenario->faults[i].kind, FAULT_ON_THREAD);
	return stalls;
}

void update_fallback(struct shrinking *at)
{
	const unsigned stalls = at->fallback && !at->stalls ? 0 : count_of(at, stalls_left);

	if (!at->fallback)
		at->events_max = at->shrunk->was.events;
	/* A thread that no longer stalls sends more messages, but the race is easier to see. */
	if (stalls < at->stalls && at->shrunk->is.events > at->events_max)
		at->events_max = at->shrunk->is.events;
	if (at->shrunk->is.events > at->events_max)
		return;
	at->stalls = stalls;
	free(at->fallback);
	at->fallback = memory_checked(strdup(at->shrunk->text));
	at->fallback_result = at->shrunk->is;
}

/* Of candidates that are ready, the first that is convicted of the same; else `count`. */
unsigned take_text(struct shrinking *at, struct candidate *candidates, unsigned count)
{
	struct shrunk *shrunk = at->shrunk;
	struct convicted convicted;
	unsigned found;

	for (unsigned i = 0; i < count; i++)
		limit_candidate(at, &candidates[i]);
	found = trials(candidates, count, &at->limits, &shrunk->finding, &convicted);
	shrunk->trials += found < count ? found + 1 : count;
	if (found < count) {
		free(shrunk->text);
		shrunk->text = with_seed(candidates[found].text, convicted.seed);
		shrunk->is = convicted;
		update_fallback(at);
		budget_update(at);
	}
	for (unsigned i = 0; i < count; i++)
		free(candidates[i].text);
	progress_show(&at->progress, "", shrunk->trials, 0, at->options->ends);
	at->over = !trial_can_start(&at->limits);
	return found;
}

/* Applies the first change that keeps the finding. Returns its index, or `count` if there is none.
 * Writing a candidate often costs more than its runs, so few are written ahead. */
unsigned take(struct shrinking *at, const struct change *list, unsigned count)
{
	const unsigned ahead = 4 * at->limits.jobs - 3;
	struct candidate *candidates = array_new(ahead, sizeof(*candidates));
	unsigned *place = array_new(ahead + 1, sizeof(*place)), next = 0, taken;

	do {
		unsigned ready = 0;

		for (; next < count && ready < ahead; next++) {
			candidates[ready] = (struct candidate){.text = changed(at, &list[next])};
			place[ready] = next;
			ready += candidates[ready].text != NULL;
		}
		place[ready] = count;
		taken = place[take_text(at, candidates, ready)];
	} while (taken == count && next < count && !at->over);
	free(candidates);
	free(place);
	return taken;
}
