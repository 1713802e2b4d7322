/* The conditions of need_table.h that are no traits. A key under `draw` may have any value. */
#include "sim/scenario/ignored/needs.h"

#include <stdlib.h>
#include <string.h>

#include "sim/scenario/maelstrom.h"
#include "sim/scenario/server.h"
#include "sim/scenario/workload/clients.h"
#include "sim/world/groups/declarations.h"

/* Returns whether the path of a key below `node` has the components `wanted`. A path has a dot
 * before and after each component, and `prefix` is that of `node`. */
static bool has_key(const struct node *node, const char *prefix, const char *wanted)
{
	bool found = strstr(prefix, wanted) != NULL;

	for (const struct node *item = node->first; item && !found; item = item->next) {
		struct text path = {0};

		text_add(&path, "%s%s%s", prefix, item->value ? item->text : "",
			 item->value ? "." : "");
		found = has_key(item->value ? item->value : item, path.bytes, wanted);
		free(path.bytes);
	}
	return found;
}

/* `key` is a path, or its end. `draw` may name it, or set it in the values of a whole section. */
static bool is_drawn(const struct scenario *scenario, const char *key)
{
	char wanted[COMPLAINT_KEY_MAX];

	if (!scenario->draw)
		return false;
	snprintf(wanted, sizeof(wanted), ".%s.", key);
	return has_key(scenario->draw_tree, ".", wanted);
}

/* ---- The system and its workload ------------------------------------------------------------- */

static bool hides_its_files(const struct scenario *scenario)
{
	return scenario->traits.own_files && !scenario->traits.visible_files;
}

static bool has_fixed_voters(const struct scenario *scenario)
{
	const struct cluster_group *group = root_group(scenario);

	return !group->protocol->changes_voters || group->quorums.kind != MAJORITIES ||
	       !declarations_resolve(group->protocol, group_options(group)).changes_voters;
}

static bool cannot_settle(const struct scenario *scenario, unsigned item)
{
	return scenario->traits.never_settles && item < scenario->expectation_count &&
	       scenario->expect[item].after == AFTER_HEAL;
}

static bool keeps_its_keys(const struct scenario *scenario)
{
	return !scenario->workload.writes_per_key;
}

static bool awaits_no_replica(const struct scenario *scenario)
{
	const char *nodes = json_string_value(
		server_setting(scenario, scenario->workload.group, "final_reads"));

	if (scenario->traits.recorded)
		return scenario->traits.no_final_reads;
	return !scenario->workload.parts && (!nodes || strcmp(nodes, "every_node") != 0);
}

static bool has_sentinel(const struct scenario *scenario)
{
	const json_t *client = server_setting(scenario, scenario->workload.group, "client");

	return json_object_get(client, "master_name") != NULL;
}

static bool only_appends(const struct scenario *scenario)
{
	return scenario_workload(scenario) == catalog_workload_named("txn-list-append");
}

static bool never_compares(const struct scenario *scenario)
{
	return only_appends(scenario) ||
	       scenario_workload(scenario) == catalog_workload_named("txn-rw-register");
}

static bool has_no_lists(const struct scenario *scenario)
{
	return scenario_workload(scenario) && !only_appends(scenario);
}

/* ---- The run and the workload ---------------------------------------------------------------- */

static bool skips_liveness(const struct scenario *scenario)
{
	return scenario->safety_only;
}

static bool has_steps(const struct scenario *scenario)
{
	return scenario->step_count != 0;
}

static bool has_no_base(const struct scenario *scenario)
{
	return !scenario->base.name && !scenario->base.is_same_build;
}

static bool has_no_clients(const struct scenario *scenario)
{
	return !scenario->workload.clients && !is_drawn(scenario, "workload.clients");
}

static bool has_script(const struct scenario *scenario)
{
	return scenario->workload.script_count != 0;
}

static bool never_retries(const struct scenario *scenario)
{
	return distribution_is_zero(&scenario->workload.patience) &&
	       !is_drawn(scenario, "workload.patience");
}

static bool never_pauses(const struct scenario *scenario)
{
	return distribution_is_zero(&scenario->workload.pause) &&
	       !is_drawn(scenario, "workload.pause");
}

static bool ignores_partitions(const struct scenario *scenario)
{
	return !scenario->workload.local_transactions &&
	       !is_drawn(scenario, "workload.local_transactions");
}

static bool has_no_warmup(const struct scenario *scenario)
{
	return scenario->warmup <= scenario->workload.starts;
}

static bool has_no_transactions(const struct scenario *scenario)
{
	return !scenario_parts(scenario) && !is_drawn(scenario, "workload.parts") &&
	       !is_drawn(scenario, "app");
}

static bool keeps_unsynced_writes(const struct scenario *scenario)
{
	return scenario->disk.crash == CRASH_KEEP && !is_drawn(scenario, "disk.crash");
}

/* ---- Nemeses --------------------------------------------------------------------------------- */

/* Returns the kinds that a nemesis may inject. A pattern may use any. */
static uint64_t kinds_of(const struct nemesis *nemesis)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		kinds |= (uint64_t)(nemesis->weight[kind] != 0) << kind;
	return kinds && !nemesis->pattern ? kinds : UINT64_MAX >> (64 - FAULT_KINDS);
}

static bool injects_shape(const struct nemesis *nemesis, enum fault_shape shape)
{
	for (uint64_t left = kinds_of(nemesis); left; left &= left - 1)
		if (fault_kinds[lowest_bit(left)].shape == shape)
			return true;
	return false;
}

static bool has_no_link_faults(const struct scenario *scenario, unsigned item)
{
	return !injects_shape(&scenario->nemeses[item], FAULT_ON_LINKS);
}

static bool has_no_parts(const struct scenario *scenario, unsigned item)
{
	return !injects_shape(&scenario->nemeses[item], FAULT_ON_PARTS);
}

static bool has_no_partitions(const struct scenario *scenario, unsigned item)
{
	return !(kinds_of(&scenario->nemeses[item]) >> FAULT_PARTITION & 1);
}

static bool damages_no_files(const struct scenario *scenario, unsigned item)
{
	return !scenario->traits.visible_files ||
	       !(kinds_of(&scenario->nemeses[item]) >> FAULT_ROT & 1);
}

static bool has_no_amounts(const struct scenario *scenario, unsigned item)
{
	const struct nemesis *nemesis = &scenario->nemeses[item];

	for (uint64_t left = kinds_of(nemesis); left; left &= left - 1) {
		const struct fault_kind *kind = &fault_kinds[lowest_bit(left)];

		if (nemesis_fails_call(nemesis, lowest_bit(left)))
			continue;
		/* Wide amounts also allow fewer voters. */
		if (kind->needs == NEEDS_VOTERS ||
		    (kind->amount != AMOUNT_NONE && kind->amount != AMOUNT_CHOICE &&
		     kind->amount != AMOUNT_COUNT))
			return false;
	}
	return true;
}

static bool has_no_durations(const struct scenario *scenario, unsigned item)
{
	for (uint64_t left = kinds_of(&scenario->nemeses[item]); left; left &= left - 1)
		if (fault_kinds[lowest_bit(left)].lasts)
			return false;
	return true;
}

static bool has_no_end_event(const struct scenario *scenario, unsigned item)
{
	return !scenario->nemeses[item].until.kind;
}

static bool has_no_trigger(const struct scenario *scenario, unsigned item)
{
	return !scenario->nemeses[item].after.kind;
}

static bool has_no_bursts(const struct scenario *scenario, unsigned item)
{
	return scenario->nemeses[item].burst <= 1;
}

static bool shares_no_choices(const struct scenario *scenario, unsigned item)
{
	(void)item;
	return !scenario->strategy.guided && distribution_is_zero(&scenario->voters_change) &&
	       distribution_is_zero(&scenario->voters_replace);
}

static bool never_waits(const struct scenario *scenario, unsigned item)
{
	const struct nemesis *nemesis = &scenario->nemeses[item];

	return !nemesis->after.kind && nemesis->burst <= 1 && !nemesis->repeat && !nemesis->pattern;
}

/* ---- Links ----------------------------------------------------------------------------------- */

static bool may_inject(const struct scenario *scenario, enum fault_number kind)
{
	bool may = false;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		may |= scenario->faults[i].kind == kind;
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		may |= kinds_of(&scenario->nemeses[i]) >> kind & 1;
	return may || is_drawn(scenario, fault_name(kind));
}

static bool never_reorders(const struct scenario *scenario)
{
	bool reorders = scenario->link.reorder || may_inject(scenario, FAULT_REORDER);

	for (size_t i = 0; i < scenario->link_count; i++)
		reorders |= scenario->links[i].link.reorder != 0;
	return !reorders;
}

static bool has_unlimited_links(const struct scenario *scenario)
{
	const struct regions *regions = &scenario->regions;
	bool limited = scenario->link.bandwidth || may_inject(scenario, FAULT_BANDWIDTH);

	for (size_t i = 0; i < scenario->link_count; i++)
		limited |= scenario->links[i].link.bandwidth != 0;
	for (unsigned i = 0; i < regions->count * regions->count; i++)
		limited |= regions->bandwidth[i / regions->count][i % regions->count] > 0;
	return !limited;
}

/* ---- The table ------------------------------------------------------------------------------- */

#define TRAIT(name, value)       .trait = offsetof(struct system_traits, name), .wanted = (value)
#define HAS(name)                TRAIT(name, true)
#define LACKS(name)              TRAIT(name, false)
#define UNLESS(function)         .is_unmet = (function)
#define UNLESS_ITEM(function)    .is_unmet_for = (function)
#define NEMESIS_UNLESS(function) UNLESS_ITEM(function), .resettable = true
#define CLIENT_KEY(name)         .part = {IN_SERVER, "client", .member = (name)}
#define KIND(name)               (UINT64_C(1) << FAULT_##name)

const struct key_need key_needs[KEY_NEEDS] = {
#define KEY_NEED(name, condition, ...) {condition, .reason = __VA_ARGS__},
#include "sim/scenario/ignored/need_table.h"
};
