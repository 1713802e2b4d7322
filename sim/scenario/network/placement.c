/* See placement.h. The canonical text names nodes and clients in place of regions. */
#include "sim/scenario/network/placement.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/json_schema.h"
#include "sim/scenario/nodes/range.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/workload/default_load.h"
#include "sim/world/guard/contract.h"

enum { OPERATION_TYPES = OPERATION_READS + 1 };

/* ---- Regions and operation types ------------------------------------------------------------- */

int scenario_region_named(const struct scenario *scenario, const char *name)
{
	for (unsigned i = 0; i < scenario->regions.count; i++)
		if (!strcmp(scenario->regions.name[i], name))
			return (int)i;
	return -1;
}

static uint32_t regions_of_endpoints(const struct scenario *scenario, unsigned first,
				     unsigned count)
{
	uint32_t set = 0;

	for (unsigned i = 0; scenario->regions.count && i < count; i++)
		set |= 1u << scenario->regions.of[first + i] >> 1;
	return set;
}

uint32_t scenario_client_regions(const struct scenario *scenario)
{
	return regions_of_endpoints(scenario, CLIENT_FIRST, scenario->workload.clients);
}

uint32_t scenario_operation_types(const struct scenario *scenario)
{
	const struct workload_setup *workload = &scenario->workload;
	const struct app *app = asked_group(scenario)->app;
	uint32_t used = script_operations(workload), types = 0;

	if (!app || !workload->clients)
		return 0;
	for (unsigned i = 0; workload->read_modify_write && i < operation_count(app); i++)
		if (app->operations[i].reads) { /* It precedes each write. */
			used |= 1u << i;
			break;
		}
	for (unsigned i = 0; i < operation_count(app); i++) {
		const struct app_operation *operation = &app->operations[i];

		/* `draw` may replace the mix. */
		if (!workload->weight[i] && !(used >> i & 1) && !scenario->draw)
			continue;
		if (operation->parts || !scenario_parts(scenario))
			types |= 1u << i;
		else
			types |= 1u << (operation->reads ? OPERATION_READS : OPERATION_TRANSACTION);
	}
	return types;
}

const char *scenario_operation_name(const struct scenario *scenario, unsigned type)
{
	return type == OPERATION_READS ? "read_only_txn"
				       : history_operation(asked_group(scenario)->app, type)->name;
}

int scenario_operation_named(const struct scenario *scenario, const char *name)
{
	for (uint32_t left = scenario_operation_types(scenario); left; left &= left - 1)
		if (!strcmp(scenario_operation_name(scenario, lowest_bit(left)), name))
			return (int)lowest_bit(left);
	return -1;
}

static void check_selection(struct reading *reading, const struct node *map, const char *key,
			    const char *value)
{
	const struct scenario *scenario = reading->scenario;
	bool region = !strcmp(key, "region");
	uint32_t set = region ? scenario_client_regions(scenario)
			      : scenario_operation_types(scenario);
	const char *names[REGIONS_MAX + OPERATION_TYPES];
	size_t count = 0;

	if (!value || !*value || !tree_find(map, key))
		return;
	for (; set; set &= set - 1) {
		names[count] = region ? scenario->regions.name[lowest_bit(set)]
				      : scenario_operation_name(scenario, lowest_bit(set));
		if (!strcmp(names[count++], value))
			return;
	}
	refuse_name(reading, region ? "region with clients" : "operation of this workload",
		    tree_find(map, key), names, count);
}

/* `expect` is a list, or one item. An item with keys is a mapping of one name to these keys. */
static void check_expectations(struct reading *reading, const struct node *list)
{
	const struct node *item = list && list->kind == NODE_LIST ? list->first : list;

	for (; item; item = item == list ? NULL : item->next) {
		const struct node *map = item->kind == NODE_MAP ? item->first->value : NULL;
		const struct node *region = tree_find(map, "region");
		const struct node *operation = tree_find(map, "operation");

		check_selection(reading, map, "region", region ? region->text : NULL);
		check_selection(reading, map, "operation", operation ? operation->text : NULL);
	}
}

/* ---- workload.server ------------------------------------------------------------------------- */

/* Returns ENDPOINTS if the node is not the name of a node or client. */
static endpoint_t endpoint_named(const struct node *node)
{
	static const struct key key = {
		.name = "server", .type = TYPE_ENDPOINT, .width = sizeof(endpoint_t)};
	endpoint_t endpoint;

	return value_read(&key, node->text, &endpoint) ? ENDPOINTS : endpoint;
}

/* Returns 1 + the node, or 0 after an error. `others` lists the other accepted values. */
static uint8_t read_server_name(struct reading *reading, const struct node *node,
				const char *others)
{
	const struct scenario *scenario = reading->scenario;
	unsigned first = first_node(scenario, scenario->workload.group);
	unsigned nodes = asked_group(scenario)->nodes;
	endpoint_t server = endpoint_named(node);
	char shown[QUOTE_MAX];

	if (server - first < nodes)
		return (uint8_t)(server + 1);
	if (nodes)
		refuse(reading, node,
		       "server: clients cannot send requests to \"%s\"; accepted: %sn%u to n%u",
		       quote(node->text, shown), others, first + 1, first + nodes);
	return 0;
}

static void assign_clients(struct reading *reading, const struct node *item, uint8_t server)
{
	const struct scenario *scenario = reading->scenario;
	uint8_t *of_client = scenario->workload.placement.of_client;
	struct endpoint_range range;
	const bool is_range = !range_parse(item->text, &range);
	const int region = scenario_region_named(scenario, item->text);
	char shown[QUOTE_MAX];
	bool any = false, repeated = false;

	if (range_refuse_malformed(reading, item, item->text))
		return;
	for (unsigned i = 0; i < scenario->workload.clients; i++) {
		const unsigned client = CLIENT_FIRST + i;

		if (is_range ? client < range.first || client > range.last
			     : region < 0 || scenario->regions.of[client] != region + 1)
			continue;
		any = true;
		repeated |= of_client[i] != 0;
		of_client[i] = server;
	}
	if (!any)
		refuse(reading, item,
		       "server: \"%s\" names no client; accepted: c1 to c%u, or a region that has "
		       "clients",
		       quote(item->text, shown), scenario->workload.clients);
	else if (is_range && !is_endpoint(scenario, range.last))
		refuse(reading, item,
		       "server: \"%s\" ends after the last client; accepted: c1 to c%u",
		       quote(item->text, shown), scenario->workload.clients);
	if (repeated)
		refuse(reading, item,
		       "server: \"%s\" names a client again; accepted: one server per client",
		       quote(item->text, shown));
}

bool read_placement(struct reading *reading, const struct key *key, const struct node *node,
		    void *base)
{
	struct placement *placement = &((struct scenario *)base)->workload.placement;

	if (node->kind == NODE_TEXT && !strcmp(node->text, "any")) {
		placement->rule = PLACEMENT_ANY;
		return true;
	}
	placement->rule = PLACEMENT_NEAREST;
	if (node->kind == NODE_TEXT) {
		if (strcmp(node->text, "nearest") != 0)
			placement->server = read_server_name(reading, node, "any, nearest, or ");
		return true;
	}
	if (!expect_like(reading, key->name, node, NODE_MAP, value_types[key->type].accepts))
		return false;
	placement->of_client = array_new(CLIENTS_MAX, sizeof(*placement->of_client));
	for (const struct node *entry = node->first; entry; entry = entry->next) {
		uint8_t server = read_server_name(reading, entry, "");

		if (!expect_like(reading, key->name, entry->value, NODE_LIST,
				 "a list of clients and regions, such as [c1, east]"))
			continue;
		for (const struct node *item = entry->value->first; item; item = item->next)
			if (expect_kind(reading, key->name, item, NODE_TEXT))
				assign_clients(reading, item, server);
	}
	return true;
}

void emit_placement(const struct writing *to, struct text *out)
{
	const struct workload_setup *workload = &to->scenario->workload;
	const struct placement *placement = &workload->placement;

	for (unsigned server = 1; placement->of_client && server <= PROCESSES_MAX; server++) {
		size_t before = out->size;

		for (unsigned i = 0; i < workload->clients; i++) {
			if (placement->of_client[i] != server)
				continue;
			if (out->size == before)
				text_add(out, "%sn%u: [c%u", to->lead, server, i + 1);
			else
				text_add(out, ", c%u", i + 1);
		}
		if (out->size > before)
			text_add(out, "]");
	}
	if (placement->server)
		text_add(out, "n%u", placement->server);
	else if (!out->size && placement_is_set(placement))
		text_add(out, "nearest");
	else if (!out->size && !old_default_was_added(to) &&
		 (placement->rule == PLACEMENT_ANY || default_load_is_nearest(to->scenario)))
		text_add(out, "any");
}

json_t *schema_of_placement(const struct key *key)
{
	(void)key;
	return json_any_of(json_matching("any|nearest|n[1-9][0-9]?"),
			   json_pack("{s:s, s:{}, s:{s:{s:s}}, s:b}", "type", "object",
				     "properties", "patternProperties", "^n[1-9][0-9]?$", "type",
				     "array", "additionalProperties", 0));
}

/* ---- cluster.leader -------------------------------------------------------------------------- */

/* The regions are read later, so placement_check() resolves the name. */
bool read_leader(struct reading *reading, const struct key *key, const struct node *node,
		 void *base)
{
	(void)base;
	return expect_like(reading, key->name, node, NODE_TEXT, value_types[key->type].accepts);
}

void emit_leader(const struct writing *to, struct text *out)
{
	const struct cluster_group *group = to->base;

	if (group->leader)
		text_add(out, "n%u", group->leader);
}

static const struct node *leader_node(const struct node *root, unsigned group)
{
	const struct node *map = tree_find(root, "cluster");

	if (map && map->kind == NODE_LIST)
		for (map = map->first; map && group; group--)
			map = map->next;
	return tree_find(map, "leader");
}

static void resolve_leader(struct reading *reading, const struct node *node, unsigned index)
{
	struct scenario *scenario = reading->scenario;
	struct cluster_group *group = &scenario->groups[index];
	unsigned first = first_node(scenario, index);
	unsigned end = first + (group->voters ? group->voters : group->nodes);
	endpoint_t named = endpoint_named(node);
	int region = named == ENDPOINTS ? scenario_region_named(scenario, node->text) : -1;
	char shown[QUOTE_MAX];

	for (unsigned id = first; id < end && !group->leader; id++)
		if (region < 0 ? id == named : scenario->regions.of[id] == region + 1)
			group->leader = (uint8_t)(id + 1);
	if (!group->leader)
		refuse(reading, node,
		       "leader: \"%s\" names no voter of this group; accepted: n%u to n%u, or a "
		       "region that has one of them",
		       quote(node->text, shown), first + 1, end);
}

/* ---- The whole scenario ---------------------------------------------------------------------- */

void placement_check(struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (leader_node(root, i))
			resolve_leader(reading, leader_node(root, i), i);
	if (scenario->workload.random_server && placement_is_set(&scenario->workload.placement))
		refuse(reading, place_in(root, "workload", "random_server"),
		       "random_server: this key contradicts workload.server; remove one of them");
	if (scenario->traits.bound_clients && placement_is_set(&scenario->workload.placement))
		refuse(reading, place_in(root, "workload", "server"),
		       "server: Maelstrom's clients are assigned to the nodes in turn; remove this "
		       "key, and place c1 near n1, c2 near n2, and so on");
	check_expectations(reading, tree_find(root, "expect"));
}

static bool reports_elections(const struct cluster_group *group)
{
	return group->protocol && protocol_observes(group->protocol, SAW_LEADER_ELECTED);
}

/* A run checks the key only if the protocol reports its elections. */
static void warn_of_leader(const struct reading *reading, const struct node *node,
			   const struct cluster_group *group)
{
	if (reading->scenario->traits.black_box)
		warn_of(reading, node,
			"leader: this key has no effect, because a server sets its own timeouts");
	else if (!reports_elections(group))
		warn_of(reading, node,
			"leader: this key may have no effect, because the protocol reports no "
			"elections");
}

/* Such a client has the default link to every node, however far apart the nodes are. */
static void warn_of_clients_without_region(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	unsigned count = 0, first = 0;

	if (!scenario->regions.count || !placement_is_set(&scenario->workload.placement))
		return;
	for (unsigned i = 0; i < scenario->workload.clients; i++)
		if (!scenario->regions.of[CLIENT_FIRST + i] && !count++)
			first = i;
	if (count)
		warn_of(reading, place_in(root, "network", "regions"),
			"regions: %u of %u clients, starting with c%u, are in no region; they "
			"reach "
			"all nodes with the default latency, and count in no region's metrics",
			count, scenario->workload.clients, first + 1);
}

void placement_warn(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;

	if (reading->complaints->count)
		return;
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (scenario->groups[i].leader)
			warn_of_leader(reading, leader_node(root, i), &scenario->groups[i]);
	warn_of_clients_without_region(reading, root);
}
