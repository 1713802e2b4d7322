/* What can be taken from a scenario: see changes.h. */
#include "sim/scenario/fit/fit.h"
#include "sim/scenario/workload/default_load.h"
#include "sim/search/shrink/changes.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/schema.h"
#include "sim/scenario/maelstrom.h"

enum { MILLISECOND = 1000000 };

/* ---- Lists ----------------------------------------------------------------------------------- */

/* Of `count` items, `more` + 1 from `first` on go. */
static bool drop(void *list, unsigned *count, size_t size, unsigned first, unsigned more)
{
	char *items = list;

	if (first + more >= *count)
		return false;
	memmove(items + first * size, items + (first + more + 1) * size,
		(*count - first - more - 1) * size);
	*count -= more + 1;
	return true;
}

bool drop_faults(struct scenario *scenario, unsigned which, unsigned how)
{
	return drop(scenario->faults, &scenario->fault_count, sizeof(struct fault), which, how);
}

bool drop_stall(struct scenario *scenario, unsigned which, unsigned how)
{
	if (which >= scenario->fault_count ||
	    !fault_has(scenario->faults[which].kind, FAULT_ON_THREAD))
		return false;
	const nanoseconds at = scenario->faults[which].at, lasts = scenario->faults[which].lasts;

	for (unsigned i = 0; i < scenario->fault_count; i++) {
		struct fault *later = &scenario->faults[i];

		if (later->cue.nth && later->at > at)
			later->at = later->at - lasts > at ? later->at - lasts : at;
	}
	return drop_faults(scenario, which, how);
}

bool drop_steps(struct scenario *scenario, unsigned which, unsigned how)
{
	struct workload_setup *workload = &scenario->workload;
	bool dropped = drop(workload->script, &workload->script_count, sizeof(struct script_step),
			    which, how);

	if (dropped && !workload->script_count)
		workload->clients = 0; /* else they would ask on their own */
	return dropped;
}

bool drop_script(struct scenario *scenario, unsigned which, unsigned how)
{
	enum { AT_ONCE = 5 * MILLISECOND };

	(void)which, (void)how;
	scenario->workload.script_count = 0;
	scenario->workload.starts = scenario->heal; /* No random operation may replace the script. */
	return scenario->heal <= AT_ONCE;
}

bool drop_overrides(struct scenario *scenario, unsigned which, unsigned how)
{
	return drop(scenario->overrides, &scenario->override_count, sizeof(struct override), which,
		    how);
}

bool drop_bug(struct scenario *scenario, unsigned which, unsigned how)
{
	const struct checker_set before = scenario->stop_on;

	(void)how;
	if (which-- == 0) {
		scenario->stop_on = checker_set_all();
		return !checker_set_equal(scenario->stop_on, before);
	}
	for (unsigned i = 0; i < scenario->group_count * BUG_WORDS; i++) {
		uint64_t *bugs = &scenario->groups[i / BUG_WORDS].bugs[i % BUG_WORDS];

		for (uint64_t left = *bugs; left; left &= left - 1)
			if (which-- == 0) {
				*bugs &= ~(left & -left);
				scenario->names_bugs = scenario_buggy(scenario);
				return true;
			}
	}
	return false;
}

static bool drop_item(struct target *target, unsigned which)
{
	return drop(target->item, &target->count, sizeof(target->item[0]), which, 0);
}

bool drop_target(struct scenario *scenario, unsigned which, unsigned how)
{
	if (which >= scenario->fault_count)
		return false;
	struct fault *fault = &scenario->faults[which];
	unsigned part = 0;

	while (part < fault->part_count && how >= fault->part[part].count)
		how -= fault->part[part++].count;
	return part < fault->part_count && fault->part[part].count > 1 &&
	       drop_item(&fault->part[part], how);
}

/* ---- Processes ------------------------------------------------------------------------------- */

/* Those behind it move up. False: it is meant. */
static bool renumber(endpoint_t *endpoint, unsigned gone)
{
	if (*endpoint == gone)
		return false;
	*endpoint = (endpoint_t)(*endpoint - (*endpoint > gone && *endpoint < CLIENT_FIRST));
	return true;
}

/* An override's two ends, each with the bit of its address that it begins at. */
static const unsigned ends_at[] = {48, 38};

static endpoint_t end_of(const struct override *override, unsigned end)
{
	return override->address >> ends_at[end] & 1023;
}

static void set_end(struct override *override, unsigned end, endpoint_t to)
{
	override->address &= ~((address_t)1023 << ends_at[end]);
	override->address |= (address_t)to << ends_at[end];
}

/* Those of timers and disks have one end, and 0 in the other's place. */
static unsigned ends(const struct override *override)
{
	enum choice_kind kind = choice_kind_at(override->address);

	return kind == CHOICE_TIMER || kind == CHOICE_SYNC ? 1 : 2;
}

/* Removes the node from the target. Returns false if the target is empty afterwards. */
static bool remove_node(struct target *target, unsigned gone)
{
	for (unsigned i = target->count; i-- > 0;)
		if (target->item[i].kind == TARGET_ENDPOINT &&
		    !renumber(&target->item[i].endpoint, gone))
			drop_item(target, i);
	return target->count > 0;
}

/* Returns false if the fault cannot do without the node. */
static bool spare_process(struct fault *fault, unsigned gone)
{
	remove_node(&fault->cue.where, gone);
	for (unsigned part = 0; part < fault->part_count; part++)
		if (!remove_node(&fault->part[part], gone))
			return false;
	return true;
}

/* `node` is 1 + a node, or 0 for none. */
static void renumber_optional(uint8_t *node, unsigned gone)
{
	*node = *node == gone + 1 ? 0 : (uint8_t)(*node - (*node > gone));
}

static void forget_placement(struct scenario *scenario, unsigned gone)
{
	struct placement *placement = &scenario->workload.placement;

	renumber_optional(&placement->server, gone);
	for (unsigned i = 0; placement->of_client && i < CLIENTS_MAX; i++)
		renumber_optional(&placement->of_client[i], gone);
	for (unsigned i = 0; i < scenario->group_count; i++)
		renumber_optional(&scenario->groups[i].leader, gone);
}

static void forget_process(struct scenario *scenario, unsigned gone)
{
	struct workload_setup *workload = &scenario->workload;

	for (unsigned i = scenario->fault_count; i-- > 0;)
		if (!spare_process(&scenario->faults[i], gone))
			drop_faults(scenario, i, 0);
	for (size_t i = 0, left = scenario->link_count; i < left; i++) {
		struct link_override *link = &scenario->links[i];

		if (i == 0)
			scenario->link_count = 0;
		if (renumber(&link->from, gone) && renumber(&link->to, gone))
			scenario->links[scenario->link_count++] = *link;
	}
	for (unsigned i = scenario->per_node_count; i-- > 0;)
		if (!renumber(&scenario->per_node[i].node, gone))
			per_node_remove(scenario, i);
	forget_placement(scenario, gone);
	memmove(&scenario->regions.of[gone], &scenario->regions.of[gone + 1],
		(size_t)(CLIENT_FIRST - 1) - gone);
	for (unsigned i = scenario->override_count; i-- > 0;) {
		struct override *override = &scenario->overrides[i];
		bool stays = true;

		for (unsigned end = 0; end < ends(override); end++) {
			endpoint_t endpoint = end_of(override, end);

			stays &= renumber(&endpoint, gone);
			set_end(override, end, endpoint);
		}
		if (!stays)
			drop_overrides(scenario, i, 0);
	}
	for (unsigned i = workload->script_count; i-- > 0;) {
		endpoint_t server = workload->script[i].server;

		if (!renumber(&server, gone))
			drop_steps(scenario, i, 0);
		else
			workload->script[i].server = (process_id)server;
	}
}

/* Member `which`, counted over all groups; of groups on each other's machines, the machine. */
bool drop_member(struct scenario *scenario, unsigned which, unsigned how)
{
	unsigned first = 0, group = 0;

	(void)how;
	while (group < scenario->group_count && which - first >= scenario->groups[group].nodes)
		first += scenario->groups[group++].nodes;
	if (group == scenario->group_count)
		return false;
	/* The nodes of later groups would get other names, which a server's files may contain. */
	if (scenario->traits.static_config && group + 1 < scenario->group_count)
		return false;
	unsigned member = which - first, root = group;

	while (scenario->groups[root].on)
		root = scenario->groups[root].on - 1u;
	first = 0;
	for (unsigned i = 0; i < scenario->group_count; i++) {
		struct cluster_group *of = &scenario->groups[i];
		unsigned base = i;

		while (scenario->groups[base].on)
			base = scenario->groups[base].on - 1u;
		if (base == root && member < of->nodes) {
			bool serves = of->servers && member >= of->nodes - of->servers;

			if (serves && of->servers == 1)
				return false; /* clients would ask any */
			forget_process(scenario, first + member);
			of->voters = of->voters > member ? of->voters - 1 : of->voters;
			of->servers -= serves;
			of->nodes--;
		}
		first += of->nodes;
	}
	return true;
}

static nanoseconds whole(nanoseconds time)
{
	return (time + MILLISECOND - 1) / MILLISECOND * MILLISECOND;
}

/* ---- Settings -------------------------------------------------------------------------------- */

/* What always takes as long is plainer than a default that is drawn. */
static bool is_plain(const struct key *key, const struct distribution *now)
{
	return key->type == TYPE_DISTRIBUTION && now->kind == CONSTANT && now->a &&
	       key->fallback[0] > '9';
}

/* It always takes as long, in whole milliseconds. */
static void to_constant(const struct key *key, struct distribution *now)
{
	if (key->type == TYPE_DISTRIBUTION && now->kind != CONSTANT)
		*now = (struct distribution){.kind = CONSTANT, .a = whole(now->a)};
}

static bool expects_timing_violation(const struct scenario *scenario)
{
	return scenario->expectation_count && scenario->expect[0].of < JUDGES &&
	       judges[scenario->expect[0].of].depends_on_timing;
}

static void to_default(const struct key *key, void *base)
{
	struct scenario *scenario = base;

	if (key->offset == offsetof(struct scenario, workload.clients) ||
	    key->offset == offsetof(struct scenario, workload.keys))
		return; /* see fewer_names */
	/* Without the bound, overload alone could cause the same violation. */
	if (key->offset == offsetof(struct scenario, delay_after_heal) &&
	    expects_timing_violation(scenario))
		return;
	/* A cluster that is too slow for the probes would be inconclusive after the bug is fixed. */
	if (key->offset == offsetof(struct scenario, probe_keys) && scenario->safety_only &&
	    !scenario->probe_keys)
		return;
	/* Without it, every later candidate would be longer. */
	if (key->offset == offsetof(struct scenario, end_on_recovery) &&
	    cluster_cost_of(scenario).slow && !expects_timing_violation(scenario))
		return;
	if (is_plain(key, (const void *)((const char *)base + key->offset)))
		return;
	if (key->offset == offsetof(struct scenario, workload.patience))
		scenario->workload.patience.a = -1;
	else if (key->type == TYPE_TEXT)
		**(char **)(void *)((char *)base + key->offset) = '\0';
	else if (key->offset == offsetof(struct scenario, fit))
		scenario->fit = fit_default(scenario); /* The text states the timeouts that it would scale. */
	else if (key->type == TYPE_RATE_CURVE)
		scenario->workload.rate_point_count = 0; /* The highest rate remains. */
	else if (key->type == TYPE_MESSAGE_COSTS)
		scenario->transport.cost_count = 0;
	else if (key->type == TYPE_MIX)
		memset(scenario->workload.weight, 0, sizeof(scenario->workload.weight));
	else if (!default_load_clear(key, scenario) && key->fallback && !key_derived(key) && key->type < TYPE_SECTION)
		value_read(key, key->fallback, base);
}

/* The `which`-th key that has a default of one value; options of protocols come last. */
static bool set_plainer(struct scenario *scenario, unsigned which, bool constant)
{
	static const enum section sections[] = {IN_NETWORK, IN_DEFAULT_LINK, IN_DISK, IN_CLOCKS,
						IN_PROCESS, IN_WORKLOAD,     IN_RUN};

	for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++)
		for (const struct key *key = NULL; (key = key_next(sections[i], key));)
			if (which-- == 0) {
				if (constant)
					to_constant(key, (void *)((char *)scenario + key->offset));
				else
					to_default(key, scenario);
				derive(scenario);
				return true;
			}
	/* Who is blamed for being late may be so by the options that are taken from him. */
	if (expects_timing_violation(scenario))
		return false;
	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct option *option = scenario->groups[i].protocol->options;

		for (; option && option->name; option++)
			if (which-- == 0) {
				struct key key = key_of_option(option);

				value_read(&key, key.fallback, scenario->groups[i].options);
				return true;
			}
	}
	return false;
}

bool plain_settings(struct scenario *scenario, unsigned which, unsigned how)
{
	static const enum section sections[] = {IN_NETWORK, IN_DEFAULT_LINK, IN_DISK, IN_CLOCKS,
						IN_PROCESS};
	struct distribution *latency = &scenario->link.latency;

	(void)which, (void)how;
	for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++)
		for (const struct key *key = NULL; (key = key_next(sections[i], key));)
			to_default(key, scenario);
	if (!scenario->regions.count)
		*latency = (struct distribution){.kind = CONSTANT,
						 .a = distribution_typical(latency)};
	derive(scenario);
	return true;
}

bool drop_setting(struct scenario *scenario, unsigned which, unsigned how)
{
	if (which == 0) {
		scenario->link_count = 0;
		return true;
	}
	if (which == 1) {
		free_regions(&scenario->regions);
		scenario->regions = (struct regions){0};
		if (scenario->workload.placement.rule == PLACEMENT_ANY)
			scenario->workload.placement.rule = PLACEMENT_DEFAULT;
		derive(scenario);
		return true;
	}
	if (which == 2) {
		for (unsigned i = 0; i < scenario->group_count; i++)
			if (scenario->groups[i].protocol->flexible_quorums)
				scenario->groups[i].quorums = (struct quorums){.kind = MAJORITIES};
		return true;
	}
	if (which - 3 < scenario->per_node_count) {
		per_node_remove(scenario, which - 3);
		return true;
	}
	return set_plainer(scenario, which - 3 - scenario->per_node_count, how);
}

/* ---- The state machine ----------------------------------------------------------------------- */

/* Returns the operation of `app` that reads, compares or writes, as `like` does. */
static uint32_t similar_operation(const struct app *app, const struct app_operation *like)
{
	for (uint32_t i = 0; i < operation_count(app); i++)
		if (app->operations[i].reads == like->reads &&
		    app->operations[i].compares == like->compares)
			return i;
	return 0;
}

static void translate_step(struct script_step *step, const struct app *from, const struct app *to)
{
	for (struct script_part *part = step->part; part < step->part + step->count; part++)
		*part = (struct script_part){
			.key = part->key,
			.operation = similar_operation(to, &from->operations[part->operation])};
}

/* A search without a scenario file names its scenarios PROTOCOL-APP. */
static void rename_for_app(struct scenario *scenario, const struct app *from, const struct app *to)
{
	const char *protocol = asked_group(scenario)->protocol->name;
	char *prefix = text_printf("%s-%s-", protocol, from->name), *name = scenario->name;

	if (strncmp(name, prefix, strlen(prefix)) == 0) {
		scenario->name = text_printf("%s-%s-%s", protocol, to->name, name + strlen(prefix));
		free(name);
	}
	free(prefix);
}

bool simpler_app(struct scenario *scenario, unsigned which, unsigned how)
{
	const struct app *from = asked_group(scenario)->app, *to = app_named("register");
	struct workload_setup *workload = &scenario->workload;
	const unsigned parts = scenario_parts(scenario);
	const bool is_replaceable = from && from != to && !scenario_workload(scenario) &&
				    !registry_has_replaced(to);

	(void)which;
	if (!is_replaceable || (how && !parts))
		return false;
	for (unsigned i = 0; i < scenario->group_count; i++) {
		struct cluster_group *group = &scenario->groups[i];

		if (group->app != from)
			continue;
		/* With an app that it does not support, even a correct protocol could fail. */
		if (group->protocol->apps || group->protocol->fuzz_scenarios ||
		    !serves(group->protocol, to))
			return false;
		group->app = to;
	}
	rename_for_app(scenario, from, to);
	workload->parts = !how ? 0 : parts > 1 ? parts : 2;
	for (unsigned i = 0; i < workload->script_count; i++) {
		if (!how)
			workload->script[i].count = 1;
		translate_step(&workload->script[i], from, to);
	}
	memset(workload->weight, 0, sizeof(workload->weight));
	derive(scenario);
	return true;
}

/* ---- Times ----------------------------------------------------------------------------------- */

/* Faults, then steps, then the heal. */
static nanoseconds *time_of(struct scenario *scenario, unsigned item)
{
	struct workload_setup *workload = &scenario->workload;

	if (item < scenario->fault_count)
		return &scenario->faults[item].at;
	item -= scenario->fault_count;
	return item < workload->script_count    ? &workload->script[item].at
	       : item == workload->script_count ? &scenario->heal
						: NULL;
}

/* All that comes with it or later does so that much sooner. */
static void shift(struct scenario *scenario, nanoseconds from, nanoseconds by)
{
	nanoseconds *time;

	for (unsigned i = 0; (time = time_of(scenario, i)); i++)
		if (*time >= from)
			*time -= by;
	scenario->duration -= by;
}

/* A duration that people say, and shorter: 1, 2 or 5 and zeros, from a millisecond on; else none.
 */
static nanoseconds nicer(nanoseconds than)
{
	nanoseconds best = 0;

	for (nanoseconds unit = MILLISECOND; unit < than; unit *= 10)
		for (unsigned i = 0; i < 3; i++)
			if ((nanoseconds[]){1, 2, 5}[i] * unit < than)
				best = (nanoseconds[]){1, 2, 5}[i] * unit;
	return best;
}

/* In few steps, or in one. */
static nanoseconds shortened(nanoseconds than, unsigned how)
{
	return how == 0 ? 0 : how == 1 ? nicer(nicer(nicer(than))) : nicer(than);
}

bool closer(struct scenario *scenario, unsigned which, unsigned how)
{
	nanoseconds *time = time_of(scenario, which), *other, before = 0;

	if (!time)
		return false;
	for (unsigned i = 0; (other = time_of(scenario, i)); i++)
		if (*other<*time && * other> before)
			before = *other;
	nanoseconds gap = shortened(*time - before, how);
	nanoseconds sooner = gap ? whole(before + gap) : before;

	if (sooner >= *time)
		return false;
	shift(scenario, *time, *time - sooner);
	return true;
}

bool rounder(struct scenario *scenario, unsigned which, unsigned how)
{
	nanoseconds *time = time_of(scenario, which);

	(void)how;
	if (!time)
		return false;
	shift(scenario, *time, *time - whole(*time));
	return true;
}

bool shorter(struct scenario *scenario, unsigned which, unsigned how)
{
	if (which >= scenario->fault_count || !scenario->faults[which].lasts)
		return false;
	scenario->faults[which].lasts = shortened(scenario->faults[which].lasts, how);
	return scenario->faults[which].lasts ||
	       !fault_has(scenario->faults[which].kind, FAULT_ON_THREAD);
}

bool simpler_cue(struct scenario *scenario, unsigned which, unsigned how)
{
	enum { FIRST_OF_THE_RUN, FIRST, HALF, PREVIOUS, NO_WAIT, ROUND_WAIT, OWN_NODES };
	static_assert(OWN_NODES + 1 == SIMPLER_CUES, "the caller tries every step");

	if (which >= scenario->fault_count || !scenario->faults[which].cue.nth)
		return false;
	struct fault *fault = &scenario->faults[which];
	struct cue *cue = &fault->cue;
	const struct cue before = *cue;
	nanoseconds at = fault->at;

	switch (how) {
	case FIRST_OF_THE_RUN:
		fault->at = 0;
		cue->nth = 1;
		break;
	case FIRST: cue->nth = 1; break;
	case HALF: cue->nth -= cue->nth / 2; break;
	case PREVIOUS: cue->nth -= cue->nth > 1; break;
	case NO_WAIT: cue->wait = 0; break;
	case ROUND_WAIT: cue->wait = whole(cue->wait); break;
	default: cue->where.count = 0; break;
	}
	return fault->at != at || cue->nth != before.nth || cue->wait != before.wait ||
	       cue->where.count != before.where.count;
}

bool certain(struct scenario *scenario, unsigned which, unsigned how)
{
	if (which >= scenario->fault_count)
		return false;
	struct fault *fault = &scenario->faults[which];
	const struct fault_kind *kind = &fault_kinds[fault->kind];
	int64_t before = fault->amount, parts = (int64_t[]){1, 10, 100}[how];

	if (kind->amount != AMOUNT_SHARE)
		return false;
	/* Less one, for a round share is rounded itself. */
	int64_t taken = (before - 1) * parts / kind->amount_max + 1;

	fault->amount = (taken * kind->amount_max + parts / 2) / parts;
	return fault->amount != before;
}

/* A milder fault does less damage, or is more common and easier to cause on a real machine. */
bool milder_fault(struct scenario *scenario, unsigned which, unsigned how)
{
	static const struct {
		enum fault_number from, to;
		bool needs_kernel; /* Other nodes can hardly tell the two apart. */
	} pairs[MILDER_FAULTS] = {{FAULT_WIPE, FAULT_CRASH, false},
				  {FAULT_WIPE, FAULT_POWER_CUT, true},
				  {FAULT_POWER_CUT, FAULT_CRASH, false},
				  {FAULT_PAUSE, FAULT_FREEZE, true},
				  {FAULT_WRITE_ERROR, FAULT_FULL_DISK, true},
				  {FAULT_CORRUPT_UNDETECTED, FAULT_CORRUPT, false}};

	if (which >= scenario->fault_count || scenario->faults[which].kind != pairs[how].from ||
	    (pairs[how].needs_kernel && !scenario->traits.visible_files))
		return false;
	scenario->faults[which].kind = pairs[how].to;
	return true;
}

bool rounder_choice(struct scenario *scenario, unsigned which, unsigned how)
{
	static const uint64_t units[] = {MILLISECOND, MILLISECOND / 10, MILLISECOND / 100};
	uint64_t *value = &scenario->overrides[which].value;

	if (which >= scenario->override_count || *value <= 1)
		return false;
	*value = (*value + units[how] - 1) / units[how] * units[how];
	return true;
}

/* ---- Names ----------------------------------------------------------------------------------- */

/* A new number for each that is met, in order; `known`: of each old one its new one, or 0. */
static uint32_t renamed(uint32_t *known, uint32_t old, uint32_t *count)
{
	if (!known[old])
		known[old] = ++*count;
	return known[old] - 1;
}

/* How many of the idle are left: few at first, then more, then all but one; all: that is none. */
static unsigned fewer(unsigned idle, unsigned how)
{
	unsigned step = (idle + FEWER_NAMES - 1) / FEWER_NAMES;
	unsigned gone = how ? 1 + (FEWER_NAMES - 1 - how) * step : idle;

	return gone < idle ? idle - gone : how ? idle : 0;
}

bool fewer_behind(struct scenario *scenario, unsigned which, unsigned how)
{
	struct workload_setup *workload = &scenario->workload;
	unsigned *count = which ? &workload->keys : &workload->clients, named = 0;

	for (unsigned i = 0; i < workload->script_count; i++) {
		const struct script_step *step = &workload->script[i];

		for (unsigned part = 0; part < step->count; part++) {
			unsigned name = which ? step->part[part].key : step->client;

			named = name < named ? named : name + 1;
		}
	}
	if (!named || fewer(*count - named, how) == *count - named)
		return false;
	*count = named + fewer(*count - named, how);
	return true;
}

void lower_rate(struct workload_setup *workload, unsigned divisor)
{
	workload->interval *= divisor;
	for (unsigned i = 0; i < workload->rate_point_count; i++)
		workload->rate_points[i].interval *= divisor;
}

bool fewer_names(struct scenario *scenario, unsigned which, unsigned how)
{
	struct workload_setup *workload = &scenario->workload;
	uint32_t clients = 0, keys = 0, idle;

	if (!workload->clients)
		value_read(key_named(IN_WORKLOAD, "keys"), key_named(IN_WORKLOAD, "keys")->fallback,
			   scenario);
	if (which || scenario->link_count)
		return !workload->clients;
	if (!workload->script_count) {
		lower_rate(workload, how == 0 ? 2 : 1);
		workload->clients -= how == 1 ? workload->clients / 2
					      : how == 2 && workload->clients > 1;
		return !workload->clients || workload->interval || how;
	}
	uint8_t region[CLIENTS_MAX] = {0};

	uint32_t *client = array_new(CLIENTS_MAX, sizeof(*client));
	uint32_t *key = array_new(KEYS_MAX, sizeof(*key));

	for (unsigned i = 0; i < workload->script_count; i++) {
		struct script_step *step = &workload->script[i];

		step->client = (uint16_t)renamed(client, step->client, &clients);
		for (unsigned part = 0; part < step->count; part++)
			step->part[part].key = renamed(key, step->part[part].key, &keys);
	}
	for (unsigned i = scenario->override_count; i-- > 0;) {
		struct override *override = &scenario->overrides[i];

		for (unsigned end = 0; end < ends(override); end++) {
			unsigned old = end_of(override, end) - (unsigned)CLIENT_FIRST;

			if (end_of(override, end) < CLIENT_FIRST)
				continue;
			if (!client[old] || client[old] > BASE_CLIENTS) {
				drop_overrides(scenario, i, 0);
				break;
			}
			set_end(override, end, (endpoint_t)(CLIENT_FIRST + client[old] - 1));
		}
	}
	for (unsigned i = 0; i < CLIENTS_MAX; i++)
		if (client[i])
			region[client[i] - 1] = scenario->regions.of[CLIENT_FIRST + i];
	memcpy(&scenario->regions.of[CLIENT_FIRST], region, sizeof(region));
	free(client);
	free(key);
	idle = workload->clients - clients;
	workload->clients = clients + fewer(idle, how);
	if (how == 0)
		workload->keys = keys;
	return how == 0 || fewer(idle, how) < idle;
}
