/* See circumstances.h. */
#include "sim/search/fuzz/circumstances.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/cut.h"
#include "sim/base/memory.h"
#include "sim/check/steps/broken_guards.h"
#include "sim/external/external.h"
#include "sim/faults/probes.h"
#include "sim/plugin/plugin.h"
#include "sim/run/experiments/reuse.h"
#include "sim/scenario/cost.h"
#include "sim/search/shrink/fault_removal.h"
#include "sim/search/shrink/trial.h"
#include "sim/search/workers/child.h"
#include "sim/world/world.h"

/* Returns the kinds of the faults up to `time`, and of the settings that have had an effect. */
static uint64_t faults_before(struct world *world, const struct scenario *scenario,
			      nanoseconds time)
{
	const struct counters *count = &world->counters;
	const bool is_unused[FAULT_KINDS] = {[FAULT_LOSS] = !count->lost,
					     [FAULT_CORRUPT] = !count->corrupted,
					     [FAULT_DUPLICATE] = !count->duplicated,
					     [FAULT_REORDER] = !count->reordered,
					     [FAULT_CORRUPT_UNDETECTED] = !count->altered,
					     [FAULT_BUGGIFY] = !count->buggified};
	uint64_t kinds = fault_removal_setting_kinds(scenario);

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (is_unused[kind])
			kinds &= ~FAULT_KIND_BIT(kind);
	for (unsigned i = 0; i < faults_count_measured(world); i++)
		if (fault_has_fired(faults_state(world, i)) &&
		    faults_state(world, i)->began <= time)
			kinds |= FAULT_KIND_BIT(faults_fault(world, i)->kind);
	return kinds;
}

static void add_name(struct text *names, const char *name, const char *link, const char *value)
{
	if (names)
		text_add(names, "%s%s%s%s", names->size ? ", " : "", name, link, value);
}

/* Offsets are removed together with jumps, but a clock with an offset never jumps. */
static const char *kind_name(const struct scenario *scenario, unsigned kind)
{
	bool is_offset = kind == FAULT_CLOCK_JUMP && !distribution_is_zero(&scenario->clock_offset);

	for (unsigned i = 0; i < scenario->fault_count; i++)
		is_offset &= scenario->faults[i].kind != kind;
	return is_offset ? "clocks.offset" : fault_name(kind);
}

/* The layout of `settings`. If a range overflows, its members share bits and are not told apart. */
enum { OPTION_BITS = 47, BUG_BITS = 16, DISK_BIT = OPTION_BITS + BUG_BITS };

/* Returns the set that has only `bit`. */
static uint64_t add_setting(unsigned bit, struct text *names, const char *name, const char *link,
			    const char *value)
{
	add_name(names, name, link, value);
	return UINT64_C(1) << bit;
}

/* Returns the options that select other code than their defaults. Sizes and timeouts do not.
 * Each option, or each of its choices, takes one bit from `*next` on. */
static uint64_t options_of(const struct cluster_group *group, unsigned *next, struct text *names)
{
	uint64_t settings = 0;

	for (const struct option *each = group->protocol->options; each && each->name; each++) {
		const uint8_t *stored = (const uint8_t *)group->options + each->offset;
		int64_t number = *stored;

		if (each->kind != OPT_FLAG)
			memcpy(&number, stored, sizeof(number));
		const char *value = each->kind == OPT_CHOICE ? each->choices[number]
				    : each->kind == OPT_FLAG ? (number ? "true" : "false")
							     : NULL;
		const unsigned bit = (*next + (each->kind == OPT_CHOICE ? (unsigned)number : 0)) %
				     OPTION_BITS;

		++*next;
		for (unsigned i = 1; each->kind == OPT_CHOICE && each->choices[i]; i++)
			++*next;
		if (value && strcmp(value, each->fallback) != 0)
			settings |= add_setting(bit, names, each->name, "=", value);
		else if (!value && number > 0 && strcmp(each->fallback, "0") == 0)
			settings |= add_setting(bit, names, each->name, ">", "0");
	}
	return settings;
}

static uint64_t settings_of(const struct scenario *scenario, enum judge checker, struct text *names)
{
	/* Minimization keeps the options of a timing violation, and seldom reaches those of slow
	 * nodes. */
	const bool has_options = !judges[checker].depends_on_timing &&
				 !cluster_cost_of(scenario).slow;
	uint64_t settings = 0;

	for (unsigned i = 0, next = 0; i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];

		if (protocol_repeated(scenario, i))
			continue;
		settings |= has_options ? options_of(group, &next, names) : 0;
		for (unsigned bug = 0; bug < 64 * BUG_WORDS; bug++)
			if (group->bugs[bug / 64] >> bug % 64 & 1)
				settings |= add_setting(OPTION_BITS + bug % BUG_BITS, names,
							"planted bug", " ",
							group->protocol->bugs[bug].name);
	}
	return settings;
}

struct circumstances circumstances_of(struct theatre *theatre, const struct violation *violation,
				      struct text *names)
{
	assert(violation->judge < JUDGES);
	struct world *world = theatre_world(theatre);
	const struct scenario *scenario = theatre_scenario(theatre);
	const uint64_t kinds = faults_before(world, scenario, violation->time);
	const struct violation *guard = broken_guards_first(world);
	const bool is_healed_in_part = judges[violation->judge].part_of == PART_OF_LIVE &&
				       (faults_dead(world) | faults_cut_for_ever(world));
	struct circumstances result = {.faults = kinds};

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (kinds & FAULT_KIND_BIT(kind))
			add_name(names, kind_name(scenario, kind), "", "");
	if (!kinds)
		add_name(names, is_healed_in_part ? "a partial heal" : "no fault", "", "");
	if (kinds && world->counters.crashes && scenario->disk.crash == CRASH_REORDER)
		result.settings = add_setting(DISK_BIT, names, "disk.crash", "=", "reorder");
	result.settings |= settings_of(scenario, violation->judge, names);
	if (guard && guard->time <= violation->time && guard->rule_id != violation->rule_id) {
		result.guard = guard->rule_id + 1;
		add_name(names, "broken guard", " ", rule_table[guard->rule_id].id);
	}
	return result;
}

struct measurement {
	struct finding_example example;
	const char *text;
	const struct search_limits *limits;
};

static void measure_in_child(int to, void *context)
{
	struct measurement *task = context;
	struct finding_example *example = &task->example;
	struct complaints complaints;
	static struct run_result result;
	struct finding_key finding;
	struct text names = {0};

	external_isolate_errors();
	plugin_refuse_named();
	struct scenario *scenario = task->text ? scenario_parse("example", task->text,
								strlen(task->text), &complaints)
					       : scenario_read(example->path, &complaints);

	if (!scenario)
		return;
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct run_options how = {.seed = scenario->first_seed, .limits = *task->limits};

	reuse_allow(true);
	run_candidate(theatre, scenario, &how, example->id, &result, &finding);
	if (result.check.violated && strcmp(finding.id, example->id) == 0) {
		example->needs = circumstances_of(theatre, &result.check.first, &names);
		cut_format(example->description, sizeof(example->description), "%s", names.bytes);
		child_tell(to, example, sizeof(*example));
	}
	free(names.bytes);
	theatre_close(theatre);
	scenario_free(scenario);
}

bool circumstances_measure(struct finding_example *example, const char *text,
			   const struct search_limits *limits)
{
	struct measurement task = {*example, text, limits};
	struct child child = {0};
	const bool measured = !child_work_cancelled() &&
			      child_start(&child, measure_in_child, &task) &&
			      child_read(&child, &task.example, sizeof(task.example)) == HEARD;

	child_kill(&child);
	if (measured)
		*example = task.example;
	return measured;
}
