/* The keys that exploration ignores: see ignored.h. */
#include "sim/scenario/ignored/ignored.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

/* Exploration uses these keys and all keys below them, or refuses them. For `run.duration`, see
 * ignored.h. */
static const char *const used[] = {
	"scenario",        "release",        "name",          "directory",
	"plugins",         "bugs",           "server",        "maelstrom",
	"per_node",        "cluster",        "disk.crash",    "disk.torn",
	"workload.mix",    "workload.parts", "workload.keys", "workload.isolation",
	"workload.script", "run.duration",   "expect",        NULL};

/* Returns whether exploration uses the key with this dotted path. */
static bool ignored_exploration_uses(const char *path)
{
	for (const char *const *name = used; *name; name++)
		if (!strncmp(path, *name, strlen(*name)) && strchr(".", path[strlen(*name)]))
			return true;
	return false;
}

static void add_name(struct text *keys, const char *name)
{
	text_add(keys, "%s%s", keys->size ? ", " : "", name);
}

static void add_unused(const struct node *map, const char *prefix, struct text *keys)
{
	for (const struct node *key = map->first; key; key = key->next) {
		const struct key *top = *prefix ? NULL : key_named(IN_SCENARIO, key->text);
		char path[64];

		snprintf(path, sizeof(path), "%s%s%s", prefix, *prefix ? "." : "", key->text);
		if (ignored_exploration_uses(path))
			continue;
		if (top && top->type == TYPE_SECTION)
			add_unused(key->value, path, keys);
		else
			add_name(keys, path);
	}
}

/* The exceptions to `used`. */
static void add_partly_used(const struct scenario *scenario, const struct node *root,
			    struct text *keys)
{
	const struct cluster_group *group = &scenario->groups[0];
	const struct fault_model *survives = &group->protocol->survives;

	if (tree_find(tree_find(root, "cluster"), "group"))
		add_name(keys, "cluster.group");
	if (group->leader)
		add_name(keys, "cluster.leader");
	if (group->servers && group->servers != group->nodes)
		add_name(keys, "cluster.servers");
	if (scenario->disk.crash == CRASH_REORDER && !survives->survives_reordered_unsynced)
		add_name(keys, "disk.crash (outside the fault model)");
	if (tree_find(tree_find(root, "workload"), "keys") && !scenario_parts(scenario) &&
	    !scenario->workload.script_count && scenario->workload.keys > 1)
		add_name(keys, "workload.keys");
	if (scenario->workload.script_count)
		add_name(keys, "workload.script (its times, clients and nodes)");
	for (unsigned i = 0; tree_find(root, "expect") && i < scenario->expectation_count; i++) {
		enum expectation_kind kind = scenario->expect[i].kind;

		if (kind != EXPECT_SAFE && kind != EXPECT_LINEARIZABLE && kind != EXPECT_CONSISTENT)
			text_add(keys, "%sexpect.%s", keys->size ? ", " : "",
				 expectation_forms[kind].name);
	}
}

/* A used key is ignored too if it applies to no run of the scenario. */
static void add_disabled(const struct complaints *complaints, struct text *keys)
{
	for (const char *const *name = used; *name; name++)
		for (unsigned i = 0; i < complaints->odd_count; i++)
			if (strcmp(complaints->odd[i].ignored_key, *name) == 0 &&
			    !(keys->size && strstr(keys->bytes, *name)))
				add_name(keys, *name);
}

void ignored_by_exploration(const struct scenario *scenario, const struct complaints *complaints,
			    struct text *keys)
{
	/* The canonical text has only the keys that differ from their defaults. */
	char *text = scenario_emit(scenario);
	struct complaints *errors = memory_checked(calloc(1, sizeof(*errors)));
	struct node *root = tree_read(text, strlen(text), errors);

	if (root) { /* Otherwise exploration refuses the scenario. */
		add_unused(root, "", keys);
		add_partly_used(scenario, root, keys);
		add_disabled(complaints, keys);
	}
	tree_free(root);
	free(errors);
	free(text);
}
