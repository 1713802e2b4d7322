/* Applies each kind of change to the lists and items of a scenario. */
#include "sim/search/shrink/shrinking.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/search/shrink/changes.h"
#include "sim/search/shrink/choices.h"
#include "sim/search/shrink/statements.h"

enum { AT_ONCE = 64, ALL = INT_MAX };

/* Candidates that are made ready before any is tried: what comes after the first that is convicted
 * was made in vain. */
static unsigned at_once(const struct shrinking *at)
{
	return 2 * at->options->limits.jobs < AT_ONCE ? 2 * at->options->limits.jobs : AT_ONCE;
}

/* Each of `count` items in each of `ways` ways, from the last item to the first. */
bool take_each(struct shrinking *at, change_maker *make, unsigned count, unsigned ways)
{
	struct change list[AT_ONCE];
	bool any = false;

	for (unsigned i = count * ways; i > 0 && !at->over;) {
		unsigned ready = 0;

		for (unsigned next = i; next > 0 && ready < at_once(at); next--)
			list[ready++] = (struct change){make, (next - 1) / ways,
							ways - 1 - (next - 1) % ways};
		unsigned taken = take(at, list, ready);

		any |= taken < ready;
		i -= taken < ready ? taken + 1 : ready;
	}
	return any;
}

unsigned faults_left(const struct scenario *scenario)
{
	return scenario->fault_count;
}

unsigned steps_left(const struct scenario *scenario)
{
	return scenario->workload.script_count;
}

unsigned bugs_left(const struct scenario *scenario)
{
	unsigned bugs = 0;

	for (unsigned i = 0; i < scenario->group_count * BUG_WORDS; i++)
		bugs += count_bits(scenario->groups[i / BUG_WORDS].bugs[i % BUG_WORDS]);
	return bugs;
}

unsigned members_left(const struct scenario *scenario)
{
	unsigned nodes = 0;

	for (unsigned i = 0; i < scenario->group_count; i++)
		nodes += scenario->groups[i].nodes;
	return nodes;
}

static unsigned overrides_left(const struct scenario *scenario)
{
	return scenario->override_count;
}

unsigned count_of(const struct shrinking *at, unsigned (*left)(const struct scenario *))
{
	struct scenario *scenario = parse(at->shrunk->text);
	unsigned count = left(scenario);

	scenario_free(scenario);
	return count;
}

/* In so many parts at most. */
bool take_from_list(struct shrinking *at, change_maker *make,
		    unsigned (*left)(const struct scenario *), unsigned parts)
{
	unsigned size = count_of(at, left), least = size / parts;
	bool any = false;

	for (; size > least && !at->over; size /= 2) {
		unsigned end = count_of(at, left);

		while (end >= size && !at->over) {
			struct change list[AT_ONCE];
			unsigned ready = 0;

			for (unsigned next = end; next >= size && ready < at_once(at); next -= size)
				list[ready++] = (struct change){make, next - size, size - 1};
			unsigned taken = take(at, list, ready);

			any |= taken < ready;
			end -= (taken < ready ? taken + 1 : ready) * size;
		}
	}
	return any;
}

/* While clients ask on their own, somebody is at it whenever a fault comes: it may come sooner, and
 * of the others few are needed. Of few candidates each may try its luck for longer. */
bool take_the_crowd(struct shrinking *at)
{
	at->luck *= 3;
	bool any = take_from_list(at, drop_faults, faults_left, ALL);

	any |= take_each(at, closer, count_of(at, faults_left) + 1, 3);
	any |= take_each(at, drop_member, count_of(at, members_left), 1);
	any |= take_each(at, fewer_names, 1, FEWER_NAMES);
	at->luck /= 3;
	return any;
}

static bool take_statements(struct shrinking *at)
{
	unsigned count = count_of(at, statements_left);

	if (!count)
		return false;
	bool any = take_each(at, statements_drop, count, 1);

	any |= take_each(at, statements_simplify_pauses, count_of(at, steps_left),
			 STATEMENTS_PAUSE_WAYS);
	return any;
}

bool take_a_round(struct shrinking *at)
{
	enum { SETTINGS = 200, TARGETS = 16 };
	unsigned items;
	bool any = take_from_list(at, drop_faults, faults_left, ALL);

	any |= take_each(at, drop_stall, count_of(at, faults_left), 1);
	any |= take_each(at, milder_fault, count_of(at, faults_left), MILDER_FAULTS);
	any |= take_each(at, simpler_cue, count_of(at, faults_left), SIMPLER_CUES);
	any |= take_each(at, drop_bug, 1 + count_of(at, bugs_left), 1);
	any |= take_from_list(at, drop_steps, steps_left, ALL);
	any |= take_statements(at);
	any |= take_each(at, simpler_app, 1, SIMPLER_APPS);
	any |= take_from_list(at, drop_overrides, overrides_left, ALL);
	any |= take_each(at, drop_member, count_of(at, members_left), 1);
	any |= take_each(at, plain_settings, has_few_runs(at), 1);
	any |= take_each(at, drop_setting, SETTINGS, 2);
	any |= take_each(at, drop_target, count_of(at, faults_left), TARGETS);
	any |= take_each(at, fewer_names, 1, FEWER_NAMES);
	any |= take_each(at, fewer_behind, 2, FEWER_NAMES);
	items = count_of(at, faults_left) + count_of(at, steps_left) + 1;
	any |= has_few_runs(at) ? take_long_gaps(at, items) : take_each(at, closer, items, 3);
	any |= take_each(at, shorter, count_of(at, faults_left), 3);
	any |= take_each(at, certain, count_of(at, faults_left), 3);
	any |= take_each(at, rounder, items, 1);
	any |= take_each(at, drop_script, count_of(at, steps_left) != 0, 1);
	return any;
}

unsigned steps_of(const struct scenario *scenario)
{
	if (scenario->nemesis_count || failures_enabled(&scenario->failures) ||
	    (scenario->workload.clients && !scenario->workload.script_count))
		return UNTOLD;
	return faults_left(scenario) + steps_left(scenario) + overrides_left(scenario);
}

void go_back(struct shrinking *at, char *text, struct convicted is)
{
	free(at->shrunk->text);
	at->shrunk->text = text;
	at->shrunk->is = is;
	update_fallback(at);
}

/*
 * Chance goes: what is left of it are single choices, if they are few enough to be read. From then
 * on the scenario fails whatever is drawn, or nearly so.
 */
void take_chance(struct shrinking *at)
{
	enum { WAYS = 4 };
	struct scenario *scenario = parse(at->shrunk->text);
	uint64_t seed = scenario->first_seed;
	struct without_chance list[WAYS] = {
		{1, false, NULL}, {1, true, NULL}, {seed, false, NULL}, {seed, true, NULL}};
	struct candidate candidates[WAYS] = {0};
	struct convicted before = at->shrunk->is;
	char *text = copy_text(at->shrunk->text);
	unsigned ready = 0;

	choices_written(at, scenario, list, WAYS);
	scenario_free(scenario);
	for (unsigned i = 0; i < WAYS; i++) {
		candidates[ready].text = list[i].text;
		ready += list[i].text != NULL;
	}
	take_text(at, candidates, ready);
	take_from_list(at, drop_overrides, overrides_left, ALL);
	if (count_of(at, overrides_left) > READABLE) {
		go_back(at, text, before);
		return;
	}
	free(text);
	take_each(at, rounder_choice, count_of(at, overrides_left), 3);
}
