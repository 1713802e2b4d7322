/* See model.h. */
#include "sim/explore/model.h"

#include <string.h>

#include "sim/check/shadow_digest.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/world/groups/declarations.h"

/* ---- Refusals -------------------------------------------------------------------------------- */

static const char *cluster_refusal(const struct scenario *scenario)
{
	if (scenario->traits.out_of_process)
		return "its nodes are external programs, whose state Ordeal cannot compare";
	if (scenario->group_count > 1)
		return "the cluster has several groups, and exploration supports one";
	if (scenario->per_node_count)
		return "the scenario has `per_node` settings, and exploration needs equal nodes";
	if (scenario->groups[0].nodes > EXPLORE_NODES_MAX)
		return "the cluster has more than 9 nodes";
	return NULL;
}

static const char *protocol_refusal(const struct protocol *declared)
{
	if (declared->survives.succumbs_to_delays || declared->survives.succumbs_to_pauses)
		return "it depends on clocks: its fault model excludes late messages or pauses";
	if (declared->orders_by_wall_clock)
		return "it depends on clocks: with these options, it orders writes by the wall "
		       "clock";
	if (declared->clock_skew > 0)
		return "it depends on clocks: its fault model bounds their skew";
	if (declared->succumbs_to_reordering)
		return "it needs ordered connections, and exploration reorders messages";
	return NULL;
}

bool model_ignores_clocks(const struct explore_model *model, char reason[EXPLORE_TEXT_MAX])
{
	int32_t drift = model->any_drift ? -1 : model->declared.survives.clock_drift_ppm;

	if (model->holds_leases)
		snprintf(reason, EXPLORE_TEXT_MAX,
			 "it depends on clocks: with these options, a leader holds a lease");
	else if (drift > 0 || (drift == 0 && model->reads_clock))
		snprintf(
			reason, EXPLORE_TEXT_MAX,
			"it depends on clocks: %sits fault model limits clock drift (if its safety "
			"with these options does not depend on time, pass --any-drift)",
			drift ? "" : "a handler reads the time, and ");
	else
		return true;
	return false;
}

/* ---- The scenario ---------------------------------------------------------------------------- */

static void keep_keys(struct node *map, const char *const *names)
{
	for (struct node *key = map ? map->first : NULL, *next; key; key = next) {
		const char *const *name = names;

		next = key->next;
		while (*name && strcmp(*name, key->text) != 0)
			name++;
		if (!*name)
			tree_remove(map, key);
	}
}

static void set_key(struct node *root, const char *path, const char *text)
{
	struct node *key = tree_new(NODE_TEXT, path, root),
		    *value = tree_new(NODE_TEXT, text, root);
	struct node *place = tree_path_make(root, key, &(struct complaints){0});

	assert(place);
	tree_assign(place, value);
	tree_free(key);
	tree_free(value);
}

/* A crash does no more to the disk than the protocol declares that it survives. */
static void limit_crashes(struct disk_setup *disk, const struct fault_model *survives)
{
	if (disk->crash == CRASH_REORDER && !survives->survives_reordered_unsynced)
		disk->crash = CRASH_LOSE_UNSYNCED;
	if (!survives->survives_lost_unsynced)
		disk->crash = CRASH_KEEP;
}

static struct scenario *reduced_scenario(const struct scenario *scenario,
					 struct complaints *complaints)
{
	static const char *const sections[] = {"scenario", "name",     "cluster", "disk",
					       "bugs",     "workload", NULL};
	static const char *const disk[] = {"crash", "torn", NULL};
	static const char *const workload[] = {"keys", "mix", "parts", "isolation", NULL};
	char *text = scenario_emit(scenario), clients[8];
	struct node *root = tree_read(text, strlen(text), complaints);
	struct scenario *reduced = NULL;

	snprintf(clients, sizeof(clients), "%d", EXPLORE_REQUESTS_MAX);
	if (root) {
		keep_keys(root, sections);
		struct node *cluster = tree_find(root, "cluster");

		if (tree_key(cluster, "leader")) /* It only shortens a timeout. */
			tree_remove(cluster, tree_key(cluster, "leader"));
		keep_keys(tree_find(root, "disk"), disk);
		keep_keys(tree_find(root, "workload"), workload);
		set_key(root, "workload.clients", clients);
		set_key(root, "run.duration", "10s");
		reduced = scenario_for_search(scenario->path, root, complaints);
	}
	if (reduced && promises_demand_linearizability(scenario)) {
		reduced->expect[0] = (struct expectation){.kind = EXPECT_LINEARIZABLE};
		reduced->expectation_count = 1;
	}
	tree_free(root);
	free(text);
	return reduced;
}

/* ---- Operations ------------------------------------------------------------------------------ */

/* Returns false if there is no room. */
static bool add_operation(struct explore_model *model, const struct script_step *operation)
{
	for (unsigned i = 0; i < model->operation_count; i++)
		if (model->operations[i].count == operation->count &&
		    !memcmp(model->operations[i].part, operation->part,
			    operation->count * sizeof(operation->part[0])))
			return true;
	if (model->operation_count == MODEL_OPERATIONS_MAX)
		return false;
	model->operations[model->operation_count++] = *operation;
	return true;
}

/* An operation of the mix uses k0, and a transaction uses the first keys. */
static bool list_operations(struct explore_model *model, const struct scenario *scenario)
{
	const struct workload_setup *workload = &scenario->workload;
	const struct app *app = scenario->groups[0].app;
	bool fits = true;

	for (unsigned i = 0; i < workload->script_count && fits; i++)
		fits = add_operation(model, &workload->script[i]);
	for (unsigned kind = 0; !workload->script_count && kind < operation_count(app); kind++) {
		unsigned parts = app->operations[kind].parts ? app->operations[kind].parts
							     : workload->parts;
		struct script_step operation = {.count = 1, .part[0].operation = kind};

		while (operation.count < parts && operation.count < workload->keys &&
		       operation.count < PARTS_MAX) {
			operation.part[operation.count].key = operation.count;
			operation.part[operation.count++].operation = kind;
		}
		if (workload->weight[kind])
			fits &= add_operation(model, &operation);
	}
	return fits;
}

/* ---- The model ------------------------------------------------------------------------------- */

/* The invariants that another plug-in attaches are not covered by the protocol's declaration. */
static bool is_symmetric(const struct explore_model *model)
{
	const struct cluster_group *group = &model->scenario->groups[0];

	return model->declared.symmetric && !plugin_attaches_to(group->protocol) &&
	       !group->protocol->witnesses && !group->protocol->faulty &&
	       (!group->voters || group->voters == group->nodes) &&
	       (!group->servers || group->servers == group->nodes) &&
	       group->quorums.kind == MAJORITIES;
}

bool model_open(struct explore_model *model, const struct scenario *scenario,
		char reason[EXPLORE_TEXT_MAX])
{
	const struct cluster_group *group = &scenario->groups[0];
	const char *refusal = cluster_refusal(scenario);
	struct complaints complaints = {0};

	*model = (struct explore_model){.nodes = group->nodes};
	if (!refusal) {
		model->declared = group_options(group)
					  ? declarations_apply(group->protocol, group->options)
					  : *group->protocol;
		refusal = protocol_refusal(&model->declared);
	}
	if (!refusal && !list_operations(model, scenario))
		refusal = "workload.script has more than 16 different operations";
	if (!refusal && !(model->scenario = reduced_scenario(scenario, &complaints)))
		refusal = complaints.list[0].text;
	if (refusal) {
		snprintf(reason, EXPLORE_TEXT_MAX, "%.*s", EXPLORE_TEXT_MAX - 1, refusal);
		return false;
	}
	limit_crashes(&model->scenario->disk, &model->declared.survives);
	model->duplicates = !model->declared.succumbs_to_duplicates;
	model->restarts = model->declared.survives.survives_restart &&
			  !model->declared.survives.forgets_on_restart;
	model->symmetric = is_symmetric(model);
	return true;
}

void model_close(struct explore_model *model)
{
	scenario_free(model->scenario);
}

/* ---- Checkers -------------------------------------------------------------------------------- */

struct checker_set model_checkers(const struct explore_model *model, struct checker_set custom)
{
	struct checker_set set = checker_set_empty();

	for (unsigned i = 0; i < judge_count; i++)
		if (i < JUDGES_BUILTIN
			    ? shadow_digest_covers(&model->declared, i)
			    : checker_set_has(custom, i) && judges[i].part_of != PART_OF_LIVE)
			checker_set_add(&set, i);
	for (const char *const *name = model->declared.inapplicable_checkers; name && *name; name++)
		if (judge_named(*name, strlen(*name)) < JUDGES)
			checker_set_remove(&set, judge_named(*name, strlen(*name)));
	return set;
}

const char *explore_why_not_checked(unsigned checker)
{
	if (judges[checker].part_of == PART_OF_LIVE || judges[checker].needs_settling)
		return "it needs time to pass, or a settled cluster";
	if (checker >= JUDGES_BUILTIN)
		return "it belongs to another protocol";
	if (shadow_digest_covers(&(struct protocol){0}, checker))
		return "it does not apply to this protocol";
	return "exploration does not support it";
}
