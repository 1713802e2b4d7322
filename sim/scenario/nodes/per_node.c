/* See per_node.h. */
#include "sim/scenario/nodes/per_node.h"

#include "sim/base/array.h"
#include "sim/scenario/nodes/message_costs.h"
#include "sim/scenario/nodes/range.h"
#include "sim/scenario/types.h"
#include "sim/world/groups/declarations.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* Returns the bit of a disk or process key in `given`. */
static uint32_t key_bit(const struct key *key)
{
	ptrdiff_t number = key - key_next(IN_NODE, NULL);

	assert(number > 0 && number < 32);
	return (uint32_t)1 << number;
}

static void copy_value(const struct key *key, void *to, const void *from)
{
	memcpy((char *)to + key->offset, (const char *)from + key->offset, key->width);
}

void *per_node_options(const struct scenario *scenario, const struct node_settings *settings)
{
	const struct cluster_group *group = &scenario->groups[settings->group];
	const struct option *options = group->protocol->options;
	size_t size = group->protocol->options_size;
	void *merged = memcpy(array_new(1, size), group->options, size);

	for (unsigned i = 0; options[i].name; i++) {
		struct key key = key_of_option(&options[i]);

		if (settings->option_given[i])
			copy_value(&key, merged, settings->options);
	}
	return merged;
}

/* ---- Options that may differ ----------------------------------------------------------------- */

static bool same_fault_model(const struct fault_model *a, const struct fault_model *b)
{
	return a->survives_restart == b->survives_restart &&
	       a->survives_lost_unsynced == b->survives_lost_unsynced &&
	       a->survives_reordered_unsynced == b->survives_reordered_unsynced &&
	       a->survives_detected_rot == b->survives_detected_rot &&
	       a->survives_wipe == b->survives_wipe && a->clock_drift_ppm == b->clock_drift_ppm &&
	       a->survives_corruption == b->survives_corruption &&
	       a->forgets_on_restart == b->forgets_on_restart &&
	       a->succumbs_to_cuts == b->succumbs_to_cuts &&
	       a->succumbs_to_loss == b->succumbs_to_loss &&
	       a->succumbs_to_pauses == b->succumbs_to_pauses &&
	       a->succumbs_to_delays == b->succumbs_to_delays &&
	       a->needs_everyone_back == b->needs_everyone_back;
}

static bool same_isolation(const char *a, const char *b)
{
	return a == b || (a && b && !strcmp(a, b));
}

static bool same_guarantees(const struct declarations *a, const struct declarations *b)
{
	return a->changes_voters == b->changes_voters &&
	       a->transfers_leadership == b->transfers_leadership &&
	       a->compacts_under_layers == b->compacts_under_layers &&
	       a->inapplicable_checkers == b->inapplicable_checkers &&
	       a->consistency == b->consistency && a->write_copies == b->write_copies &&
	       a->orders_by_wall_clock == b->orders_by_wall_clock &&
	       a->repair_delay == b->repair_delay && a->scrub_interval == b->scrub_interval &&
	       a->leader_responds == b->leader_responds && a->ack_copies == b->ack_copies &&
	       a->nonblocking_crashes == b->nonblocking_crashes &&
	       a->regular_reads == b->regular_reads && a->asked_again == b->asked_again &&
	       same_isolation(a->isolation, b->isolation);
}

/* `size` is one of the protocol's optional functions of its options and the number of nodes. */
static bool same_size(unsigned (*size)(const void *, unsigned), const struct cluster_group *group,
		      const void *options)
{
	return !size || size(group->options, group->nodes) == size(options, group->nodes);
}

/* The checkers know one set of declarations for each group. Returns the part that `options` would
 * change, or NULL. The protocol's functions must be known to return for both sets of options. */
static const char *changed_declaration(const struct cluster_group *group, const void *options)
{
	const struct protocol *protocol = group->protocol;
	struct declarations common = declarations_resolve(protocol, group->options);
	struct declarations own = declarations_resolve(protocol, options);

	if (!same_fault_model(&common.survives, &own.survives) ||
	    common.clock_skew != own.clock_skew)
		return "fault model";
	if (!same_guarantees(&common, &own))
		return "guarantees";
	if (!same_size(protocol->tolerates, group, options) ||
	    !same_size(protocol->fewest_serving, group, options) ||
	    !same_size(protocol->fast_quorum, group, options))
		return "quorum sizes";
	struct member_sets none = {0};
	struct member_sets a = declarations_members(protocol, group->options, group->nodes, none);
	struct member_sets b = declarations_members(protocol, options, group->nodes, none);

	if (a.witnesses != b.witnesses || a.faulty != b.faulty)
		return "witnesses or faulty members";
	return NULL;
}

/* Validates the node's options as if they were the group's, and raises the group's timeout. */
static void check_options(struct reading *reading, const struct node *map,
			  const struct node_settings *settings)
{
	struct scenario *scenario = reading->scenario;
	struct cluster_group *group = &scenario->groups[settings->group], common = *group;
	const char *protocol = group->protocol->name;

	group->options = per_node_options(scenario, settings);
	bool valid = group_recheck(scenario, group);
	const char *changed = valid ? changed_declaration(&common, group->options) : NULL;

	if (!valid)
		refuse(reading, map,
		       "options: %s fails with these options; set them in cluster.options to see "
		       "why",
		       protocol);
	else if (changed)
		refuse(reading, map,
		       "options: these options change the %s of %s, which all nodes share; set "
		       "them in cluster.options",
		       changed, protocol);
	else if (group->unsound[0] && strcmp(group->unsound, common.unsound) != 0)
		warn_of(reading, map, "options of %s: %s", protocol, group->unsound);
	if (valid && group->patience > common.patience)
		common.patience = common.node_patience = group->patience;
	free(group->options);
	*group = common;
}

/* ---- Reading --------------------------------------------------------------------------------- */

static void read_node_options(struct reading *reading, const struct node *map,
			      struct node_settings *settings)
{
	struct cluster_group scratch = {
		.protocol = reading->scenario->groups[settings->group].protocol};
	const struct option *options = scratch.protocol ? scratch.protocol->options : NULL;
	unsigned count = 0;

	read_options(reading, key_named(IN_CLUSTER, "options"), map, &scratch);
	while (options && options[count].name)
		count++;
	if (reading->complaints->count || !count || !map->count) {
		free(scratch.options);
		return;
	}
	settings->options = scratch.options;
	settings->option_given = array_new(count, sizeof(bool));
	for (unsigned i = 0; i < count; i++)
		settings->option_given[i] = tree_find(map, options[i].name) != NULL;
	check_options(reading, map, settings);
}

static void read_node(struct reading *reading, enum section section, const char *name,
		      const struct node *map, struct node_settings *settings)
{
	if (!expect_section(reading, name, map, section))
		return;
	for (const struct node *entry = map->first; entry; entry = entry->next) {
		const struct key *key = key_named(section, entry->text);

		if (!key)
			refuse_key(reading, entry, section, NULL, 0);
		else if (key->type == TYPE_SECTION)
			read_node(reading, key->inner, key->name, entry->value, settings);
		else if (key->type == TYPE_NODE_OPTIONS)
			read_node_options(reading, entry->value, settings);
		else if (read_key(reading, key, entry->value, &settings->values))
			settings->given |= key_bit(key);
	}
}

static int by_node(const void *a, const void *b)
{
	return ((const struct node_settings *)a)->node - ((const struct node_settings *)b)->node;
}

/* Gives each node of the range the settings of `entry`. An error is reported only once. */
static void read_nodes(struct reading *reading, const struct node *entry,
		       struct endpoint_range range)
{
	struct scenario *scenario = reading->scenario;
	const unsigned errors = reading->complaints->count;

	for (endpoint_t at = range.first; at <= range.last && reading->complaints->count == errors;
	     at++) {
		struct node_settings *settings = &scenario->per_node[scenario->per_node_count];

		settings->node = at;
		settings->group = 0;
		while (first_node(scenario, settings->group + 1u) <= at)
			settings->group++;
		read_node(reading, IN_NODE, entry->text, entry->value, settings);
		scenario->per_node_count += settings->given || settings->options;
	}
}

bool read_per_node(struct reading *reading, const struct key *key, const struct node *map,
		   void *base)
{
	struct scenario *scenario = base;
	unsigned nodes = scenario_nodes(scenario);
	uint64_t seen = 0;

	/* If the number of nodes is unknown, the cluster has an error. */
	if (!expect_like(reading, key->name, map, NODE_MAP, value_types[key->type].accepts) ||
	    !nodes || nodes > PROCESSES_MAX)
		return false;
	scenario->per_node = array_new(nodes, sizeof(*scenario->per_node));
	for (const struct node *entry = map->first; entry; entry = entry->next) {
		struct endpoint_range range;
		const bool exists = !range_parse(entry->text, &range) && range.last < nodes;
		const uint64_t named = exists ? first_bits(range.last - range.first + 1u)
							<< range.first
					      : 0;
		char shown[QUOTE_MAX];

		if (range_refuse_malformed(reading, entry, entry->text))
			continue;
		if (!named || seen & named) {
			refuse(reading, entry,
			       "per_node: \"%s\" is not a valid node; accepted: n1 to n%u, each "
			       "once",
			       quote(entry->text, shown), nodes);
			continue;
		}
		seen |= named;
		read_nodes(reading, entry, range);
	}
	qsort(scenario->per_node, scenario->per_node_count, sizeof(*scenario->per_node), by_node);
	return true;
}

/* ---- Writing --------------------------------------------------------------------------------- */

/* Writes the heading of `section` before its first value. */
static void emit_value(const char *lead, const struct key *section, bool *first,
		       const struct key *key, const void *base, struct text *out)
{
	if (*first)
		text_add(out, "%s  %s:", lead, section->name);
	*first = false;
	text_add(out, "%s    %s: ", lead, key->name);
	value_write(key, base, out);
}

static void emit_node_section(const struct writing *to, const struct node_settings *settings,
			      const struct key *section, struct text *out)
{
	const struct option *options = to->scenario->groups[settings->group].protocol->options;
	bool first = true, is_options = section->type == TYPE_NODE_OPTIONS;

	for (const struct key *key = NULL; !is_options && (key = key_next(section->inner, key));)
		if (settings->given & key_bit(key))
			emit_value(to->lead, section, &first, key, &settings->values, out);
	for (unsigned i = 0; is_options && settings->options && options[i].name; i++) {
		struct key key = key_of_option(&options[i]);

		if (settings->option_given[i])
			emit_value(to->lead, section, &first, &key, settings->options, out);
	}
}

void emit_per_node(const struct writing *to, struct text *out)
{
	for (unsigned i = 0; i < to->scenario->per_node_count; i++) {
		const struct node_settings *settings = &to->scenario->per_node[i];
		char name[8];

		text_add(out, "%s%s:", to->lead, endpoint_name(settings->node, name));
		for (const struct key *section = NULL; (section = key_next(IN_NODE, section));)
			emit_node_section(to, settings, section, out);
	}
}

/* ---- Use ------------------------------------------------------------------------------------- */

static void copy_given(const struct node_settings *settings, enum section section,
		       struct node_setup *to)
{
	for (const struct key *key = NULL; (key = key_next(section, key));)
		if (settings->given & key_bit(key)) {
			copy_value(key, to, &settings->values);
			if (section == IN_NODE_PROCESS)
				to->transport.own_costs |= message_cost_bit(key->name);
		}
}

const struct node_setup *per_node_resolve(const struct scenario *scenario,
					  struct node_setups *setups)
{
	if (!scenario->per_node_count)
		return NULL;
	node_setups_free(setups);
	for (unsigned id = 0; id < PROCESSES_MAX; id++)
		setups->of[id] = (struct node_setup){
			.disk = scenario->disk,
			.transport = scenario->transport,
			.cpu = {scenario->service, scenario->service_bandwidth}};
	for (unsigned i = 0; i < scenario->per_node_count; i++) {
		const struct node_settings *settings = &scenario->per_node[i];
		struct node_setup *to = &setups->of[settings->node];

		assert(settings->node - first_node(scenario, settings->group) <
		       scenario->groups[settings->group].nodes);
		copy_given(settings, IN_NODE_DISK, to);
		copy_given(settings, IN_NODE_PROCESS, to);
		if (settings->options)
			to->options = setups->options[settings->node] = per_node_options(scenario,
											 settings);
	}
	return setups->of;
}

void node_setups_free(struct node_setups *setups)
{
	for (unsigned id = 0; id < PROCESSES_MAX; id++) {
		free(setups->options[id]);
		setups->options[id] = NULL;
	}
}

void per_node_remove(struct scenario *scenario, unsigned index)
{
	struct node_settings *settings = &scenario->per_node[index];

	assert(index < scenario->per_node_count);
	free(settings->options);
	free(settings->option_given);
	memmove(settings, settings + 1, (--scenario->per_node_count - index) * sizeof(*settings));
}

void per_node_free(struct scenario *scenario)
{
	while (scenario->per_node_count)
		per_node_remove(scenario, 0);
	free(scenario->per_node);
}
