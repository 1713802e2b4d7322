/* See maelstrom.h. */
#include "sim/scenario/maelstrom.h"

#include <string.h>

#include "protocols/registry.h"
#include "sim/base/array.h"
#include "sim/maelstrom/node_ids.h"
#include "sim/scenario/server.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/server_config/settings.h"

#define KIND(name) (UINT64_C(1) << FAULT_##name)

/* The defaults of Maelstrom's --max-txn-length and --max-writes-per-key. */
enum { TRANSACTION_LENGTH = 4, WRITES_PER_KEY = 16 };

const char *const maelstrom_fault_names[MAELSTROM_FAULTS + 1] = {
	[MAELSTROM_PARTITION] = "partition", [MAELSTROM_KILL] = "kill",
	[MAELSTROM_POWER_CUT] = "power-cut", [MAELSTROM_PAUSE] = "pause",
	[MAELSTROM_CLOCK] = "clock",         [MAELSTROM_LOSS] = "loss",
	[MAELSTROM_DUPLICATE] = "duplicate"};
const char *const maelstrom_topology_names[] = {"grid",  "line",  "total", "tree",
						"tree2", "tree3", "tree4", NULL};

uint64_t maelstrom_fault_kinds(enum maelstrom_fault fault, unsigned nodes)
{
	static const uint64_t kinds[MAELSTROM_FAULTS] = {[MAELSTROM_PARTITION] = KIND(PARTITION) |
										 KIND(RING),
							 [MAELSTROM_KILL] = KIND(CRASH),
							 [MAELSTROM_POWER_CUT] = KIND(POWER_CUT),
							 [MAELSTROM_PAUSE] = KIND(PAUSE),
							 [MAELSTROM_CLOCK] = KIND(CLOCK_JUMP),
							 [MAELSTROM_LOSS] = KIND(LOSS),
							 [MAELSTROM_DUPLICATE] = KIND(DUPLICATE)};
	uint64_t impossible = nodes < fault_kinds[FAULT_RING].parts_min ? KIND(RING) : 0;

	assert(fault < MAELSTROM_FAULTS);
	if (nodes < 2)
		impossible |= KIND(PARTITION) | KIND(LOSS) | KIND(DUPLICATE);
	return kinds[fault] & ~impossible;
}

static const json_t *section_of(const struct scenario *scenario)
{
	return scenario->server ? json_object_get(scenario->server->settings, "maelstrom") : NULL;
}

const struct catalog_workload *scenario_workload(const struct scenario *scenario)
{
	if (!scenario->server)
		return NULL;
	const json_t *section = section_of(scenario);

	return settings_workload(section ? section : scenario->server->settings);
}

bool maelstrom_allows(const struct scenario *scenario, enum maelstrom_fault fault)
{
	assert(section_of(scenario));
	return json_get_integer(section_of(scenario), "faults") >> fault & 1;
}

bool maelstrom_requires_success(const struct scenario *scenario)
{
	assert(section_of(scenario));
	return json_is_true(json_object_get(section_of(scenario), "require_success"));
}

unsigned maelstrom_clients_per_node(const struct scenario *scenario)
{
	assert(section_of(scenario));
	return (unsigned)json_get_integer(section_of(scenario), "clients_per_node");
}

unsigned maelstrom_named_nodes(const struct scenario *scenario)
{
	assert(section_of(scenario));
	return (unsigned)json_array_size(json_object_get(section_of(scenario), "node_ids"));
}

/* ---- Reading --------------------------------------------------------------------------------- */

bool read_maelstrom_faults(struct reading *reading, const struct key *key, const struct node *node,
			   void *base)
{
	struct key as_set = *key;
	uint64_t set = 0;

	as_set.width = sizeof(set);
	return read_set(reading, &as_set, node, &set) &&
	       json_object_set_new(base, key->name, json_integer((json_int_t)set)) == 0;
}

bool read_maelstrom_node_ids(struct reading *reading, const struct key *key,
			     const struct node *node, void *base)
{
	char shown[QUOTE_MAX];

	if (!expect_like(reading, key->name, node, NODE_LIST, "a list such as [east, west]"))
		return false;
	json_t *ids = json_array();

	json_object_set_new(base, key->name, ids);
	for (const struct node *item = node->first; item; item = item->next) {
		if (!expect_like(reading, key->name, item, NODE_TEXT, "a name"))
			return false;
		const char *problem = maelstrom_node_ids_add(ids, item->text);

		if (problem) {
			refuse(reading, item, "%s: the name \"%s\" %s", key->name,
			       quote(item->text, shown), problem);
			return false;
		}
	}
	return true;
}

/* Returns the settings of a section `server` that has only a command. */
static json_t *default_settings(struct reading *reading)
{
	static const char text[] = "{name: maelstrom, command: node}";
	struct node *tree = tree_read(text, strlen(text), reading->complaints);
	json_t *settings = server_read_section(reading, IN_SERVER, tree);

	tree_free(tree);
	return settings;
}

bool read_maelstrom(struct reading *reading, const struct key *key, const struct node *node,
		    void *base)
{
	static const char *const shared[] = {"command",    "env",           "allow_races",
					     "assertions", "sample_stalls", NULL};
	struct scenario *scenario = base;
	unsigned errors = reading->complaints->count;

	if (scenario->server) {
		refuse(reading, node,
		       "maelstrom: the section `server` describes the nodes already; remove one of "
		       "them");
		return false;
	}
	struct server *server = scenario->server = array_new(1, sizeof(*server));

	server->maelstrom = true;
	if (!expect_section(reading, key->name, node, IN_MAELSTROM))
		return false;
	json_t *section = server_read_section(reading, IN_MAELSTROM, node);

	server->tree = tree_copy(node, NULL);
	if (reading->complaints->count == errors) {
		server->settings = default_settings(reading);
		json_object_set(server->settings, "maelstrom", section);
		for (const char *const *name = shared; *name; name++)
			json_object_set(server->settings, *name, json_object_get(section, *name));
	}
	json_decref(section);
	return true;
}

/* ---- The protocol ---------------------------------------------------------------------------- */

static json_t *fault_model(const struct scenario *scenario)
{
	bool power_cuts = maelstrom_allows(scenario, MAELSTROM_POWER_CUT);
	bool partitions = maelstrom_allows(scenario, MAELSTROM_PARTITION);

	return json_pack("{s:b, s:b, s:b, s:b, s:b, s:b, s:b, s:i, s:b, s:b}", "restart",
			 power_cuts || maelstrom_allows(scenario, MAELSTROM_KILL), "lost_unsynced",
			 true, "reordered_unsynced", true, "partitions", partitions, "loss",
			 partitions || maelstrom_allows(scenario, MAELSTROM_LOSS), "pauses",
			 maelstrom_allows(scenario, MAELSTROM_PAUSE), "clock_jumps",
			 maelstrom_allows(scenario, MAELSTROM_CLOCK), "clock_drift_ppm", 0,
			 "disk_errors", false, "needs_everyone_back", true);
}

static json_int_t avoided_faults(const struct scenario *scenario)
{
	uint64_t avoided = (UINT64_C(1) << FAULT_KINDS) - 1;

	static_assert(FAULT_KINDS < 64, "a JSON integer holds the set");
	for (unsigned fault = 0; fault < MAELSTROM_FAULTS; fault++)
		if (maelstrom_allows(scenario, fault))
			avoided &= ~maelstrom_fault_kinds(fault, PROCESSES_MAX);
	return (json_int_t)avoided;
}

void maelstrom_adopt_app(struct reading *reading, const struct node *map,
			 struct cluster_group *group)
{
	const struct catalog_workload *workload = scenario_workload(reading->scenario);

	if (tree_key(map, "app"))
		refuse(reading, tree_key(map, "app"),
		       "app: %s.workload determines the app; remove this key",
		       section_of(reading->scenario) ? "maelstrom" : "server");
	group->app = workload->app ? app_named(workload->app) : catalog_recorded_app(workload);
}

void maelstrom_adopt(struct reading *reading, const struct node *map, struct cluster_group *group)
{
	enum { TIMEOUT_NS = 1000000000 };
	const struct scenario *scenario = reading->scenario;
	const struct catalog_workload *workload = scenario_workload(scenario);

	assert(!workload->servers_only);
	maelstrom_adopt_app(reading, map, group);
	json_object_set_new(scenario->server->settings, "declarations",
			    json_pack("{s:s, s:s, s:s, s:i, s:[s s s], s:o, s:{s:s, s:I}}",
				      "summary", "a program for Maelstrom", "state_machine",
				      workload->app ? workload->app : "register", "consistency",
				      workload->app ? "linearizable" : "eventual", "timeout",
				      TIMEOUT_NS, "features", "crash", "end", "files", "survives",
				      fault_model(scenario), "maelstrom", "workload",
				      workload->name, "avoided_faults", avoided_faults(scenario)));
}

/* ---- The workload ---------------------------------------------------------------------------- */

/* Of the default expectations, `live` needs checks that Maelstrom does not have. */
static void replace_liveness(struct scenario *scenario)
{
	struct expectation *last = &scenario->expect[scenario->expectation_count - 1];

	assert(last->kind == EXPECT_LIVE);
	if (scenario->safety_only || !scenario->workload.clients) {
		scenario->expectation_count--;
	} else {
		last->kind = EXPECT_HOLDS;
		last->of = JUDGE_USEFULNESS;
	}
}

static void set_maelstrom_defaults(struct scenario *scenario, const struct node *root)
{
	scenario->workload.bound_clients = scenario->workload.serial_clients = true;
	scenario->workload.bursts = true;
	if (!tree_find(root, "expect"))
		replace_liveness(scenario);
}

/* A client of a recorded workload may have a state, such as a position in a log. */
static void set_server_defaults(struct scenario *scenario, const struct node *given)
{
	const struct catalog_workload *workload = scenario_workload(scenario);

	scenario->workload.serial_clients = !workload->app;
	if (workload->timeout && !tree_find(given, "timeout"))
		scenario->workload.timeout = workload->timeout;
}

uint32_t maelstrom_writes_per_key(const struct scenario *scenario)
{
	const struct catalog_workload *workload = scenario_workload(scenario);
	const json_t *section = section_of(scenario);

	if (!workload || !(workload->transactions || workload->rotates_keys))
		return 0;
	return section ? (uint32_t)json_get_integer(section, "writes_per_key") : WRITES_PER_KEY;
}

void maelstrom_check_generator(struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct catalog_workload *workload = scenario_workload(scenario);
	const uint32_t usual = maelstrom_writes_per_key(scenario);

	if (tree_find(tree_find(root, "workload"), "repeats_keys") &&
	    !(workload && workload->transactions))
		refuse(reading, place_in(root, "workload", "repeats_keys"),
		       "repeats_keys: it needs the transactions of a server or a Maelstrom "
		       "program; "
		       "remove this key");
	if (scenario->workload.writes_per_key != usual && (!usual || section_of(scenario)))
		refuse(reading, place_in(root, "workload", "writes_per_key"), "writes_per_key: %s",
		       usual ? "set maelstrom.writes_per_key instead"
			     : "it needs a server's workload that replaces keys; remove this key");
}

void maelstrom_defaults(struct reading *reading, const struct node *root)
{
	struct scenario *scenario = reading->scenario;
	const struct catalog_workload *workload = scenario_workload(scenario);
	const json_t *section = section_of(scenario);
	const struct node *given = tree_find(root, "workload");

	if (!workload)
		return;
	if (section)
		set_maelstrom_defaults(scenario, root);
	else
		set_server_defaults(scenario, given);
	scenario->workload.values = workload->values;
	if (!tree_find(given, "repeats_keys"))
		scenario->workload.repeats_keys = true;
	if (!tree_find(given, "writes_per_key"))
		scenario->workload.writes_per_key = maelstrom_writes_per_key(scenario);
	if (workload->transactions && !tree_find(given, "parts"))
		scenario->workload.parts = TRANSACTION_LENGTH;
	if (workload->mix && !tree_find(given, "mix")) {
		struct node *mix = tree_read(workload->mix, strlen(workload->mix),
					     reading->complaints);

		read_key(reading, key_named(IN_WORKLOAD, "mix"), mix, scenario);
		tree_free(mix);
	}
}

void maelstrom_check(struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct catalog_workload *workload = scenario_workload(scenario);
	const struct app_operation *operations = asked_group(scenario)->app->operations;
	unsigned names = section_of(scenario) ? maelstrom_named_nodes(scenario) : 0;

	if (names && names < scenario_nodes(scenario))
		refuse(reading, place_in(root, "maelstrom", "node_ids"),
		       "node_ids: the list has %u of %u nodes; accepted: a name for each node",
		       names, scenario_nodes(scenario));
	if (workload->transactions != (scenario->workload.parts != 0))
		refuse(reading, place_in(root, "workload", "parts"),
		       "parts: the workload %s has %s transactions; accepted: %s", workload->name,
		       workload->transactions ? "only" : "no",
		       workload->transactions ? "at least 1" : "0");
	for (unsigned i = 0; workload->transactions && operations[i].name; i++) {
		bool used = scenario->workload.weight[i] != 0;

		for (unsigned step = 0; step < scenario->workload.script_count; step++)
			for (unsigned part = 0; part < scenario->workload.script[step].count;
			     part++)
				used |= scenario->workload.script[step].part[part].operation == i;
		if (used && !strstr(workload->mix, operations[i].name))
			refuse(reading, place_in(root, "workload", "mix"),
			       "workload: %s has no operation \"%s\"; accepted: those of %s",
			       workload->name, operations[i].name, workload->mix);
	}
}
