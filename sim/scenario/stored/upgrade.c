/*
 * Applies the table of old_defaults.h. A key that the tree states never changes. An omitted key
 * gets the value of its first row after the tree's release, so no row of a key may have an earlier
 * stage than the row before it.
 */
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/yaml/tree_edit.h"

static const struct old_default *first_row_after(unsigned release)
{
	const struct old_default *row = old_defaults;

	for (; row->path && row->changed_in <= release; row++)
		assert(!row[1].path || row[1].changed_in >= row->changed_in);
	return row;
}

bool old_defaults_differ(unsigned release)
{
	return release && first_row_after(release)->path;
}

static const char *value_of(const struct old_default *row, const struct scenario *scenario)
{
	return row->value_for ? row->value_for(scenario) : row->value;
}

static bool runs_protocol(const struct cluster_group *group, const char *name)
{
	return !registry_brought(group->protocol) && !strcmp(group->protocol->name, name);
}

/* Adds the key at `path` below `map`, unless it is there. Returns whether it has done so. */
static bool add_key(struct node *map, const char *path, const char *value)
{
	if (!value || tree_path_find(map, path))
		return false;
	tree_path_default(map, path, value);
	if (value[0] == '{') {
		struct node *place = tree_path_find(map, path);
		struct node *parsed = place ? setting_parse_value(value, place,
								  (char[SETTING_ERROR_MAX]){0})
					    : NULL;

		if (parsed)
			tree_assign(place, parsed);
		tree_free(parsed);
	}
	return true;
}

static void remove_key(struct node *map, const char *path, const struct old_default *row)
{
	const char *name = strrchr(path, '.');
	char *section = text_printf("%.*s", (int)(name - path), path);
	struct node *parent = tree_path_find(map, section);

	if (parent && row->is_removed(parent))
		tree_put(parent, name + 1, NULL);
	free(section);
}

static bool apply_below(struct node *map, const char *path, const struct old_default *row,
			const char *value)
{
	if (row->is_removed)
		remove_key(map, path, row);
	return add_key(map, path, value);
}

/* `scenario` is the probe, or NULL for a row that needs none. Returns whether it has added a key.
 */
static bool apply_row(const struct old_default *row, struct node *root,
		      const struct scenario *scenario)
{
	const bool is_implied = row->implied_by && tree_path_find(root, row->implied_by);
	const char *value = is_implied ? row->value : value_of(row, scenario);
	const bool of_server = setting_is_within(row->path, "server");

	if (of_server ? tree_key(root, "server") != NULL : !setting_is_within(row->path, "cluster"))
		return apply_below(root, row->path, row, value);
	struct node *cluster = tree_find(root, "cluster");
	struct node *group = cluster && cluster->kind == NODE_LIST ? cluster->first : cluster;
	const char *path = of_server ? row->path : row->path + strlen("cluster.");
	bool added = false;

	for (unsigned i = 0; group; group = group->next, i++)
		if (of_server
			    ? tree_key(group, "server") != NULL
			    : !row->protocol || runs_protocol(&scenario->groups[i], row->protocol))
			added |= apply_below(group, path, row, value);
	return added;
}

/* A tree may be valid only with the constant defaults of its release, so they come first. */
enum stage { STAGE_CONSTANT, STAGE_COMPUTED, STAGE_DEPENDENT, STAGES };

static enum stage stage_of(const struct old_default *row)
{
	return row->is_dependent                 ? STAGE_DEPENDENT
	       : row->value_for || row->protocol ? STAGE_COMPUTED
						 : STAGE_CONSTANT;
}

struct node *old_defaults_apply(const char *path, const struct node *root, bool for_search,
				old_defaults_probe *probe, uint64_t *added)
{
	const unsigned release = release_of_tree(root);

	if (!old_defaults_differ(release))
		return NULL;
	const struct old_default *first = first_row_after(release);
	struct node *copy = tree_copy(root, NULL);

	for (enum stage stage = STAGE_CONSTANT; stage < STAGES; stage++) {
		struct scenario *scenario = stage > STAGE_CONSTANT ? probe(path, copy, for_search)
								   : NULL;

		if (stage > STAGE_CONSTANT && !scenario)
			break;
		for (const struct old_default *row = first; row->path; row++) {
			assert(row - old_defaults < 64);
			if (stage_of(row) == stage && !(row->unless && row->unless(root)) &&
			    apply_row(row, copy, scenario))
				*added |= UINT64_C(1) << (row - old_defaults);
		}
		scenario_free(scenario);
	}
	return copy;
}

static bool is_row_of(const struct old_default *row, const struct writing *to)
{
	const char *section = section_names[to->key->section], *name = strrchr(row->path, '.') + 1;

	if (strcmp(name, to->key->name) != 0)
		return false;
	for (unsigned i = 0; row->protocol && i < to->scenario->group_count; i++)
		if (to->base == to->scenario->groups[i].options)
			return runs_protocol(&to->scenario->groups[i], row->protocol);
	return strlen(section) + 1 == (size_t)(name - row->path) &&
	       setting_is_within(row->path, section);
}

static const struct old_default *row_of(const struct writing *to)
{
	const unsigned release = to->scenario ? to->scenario->emitted_release : 0;

	if (!release)
		return NULL;
	for (const struct old_default *row = first_row_after(release); row->path; row++)
		if (is_row_of(row, to) && value_of(row, to->scenario))
			return row;
	return NULL;
}

const char *old_default_of(const struct writing *to)
{
	const struct old_default *row = row_of(to);

	return row ? value_of(row, to->scenario) : NULL;
}

bool old_default_was_added(const struct writing *to)
{
	const struct old_default *row = row_of(to);

	return row && to->scenario->old_defaults >> (row - old_defaults) & 1;
}
