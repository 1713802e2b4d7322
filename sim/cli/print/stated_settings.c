/* See stated_settings.h. It walks the schema, so a new key appears without a change here. */
#include "sim/cli/print/stated_settings.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/defaults.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"

enum { VALUE_LENGTH_MAX = 64 };

struct setting_walk {
	const struct scenario *scenario;
	struct node *found;
};

static bool matches(const char *pattern, const char *path)
{
	return fnmatch(pattern, path, FNM_EXTMATCH) == 0;
}

/* The settings of a program may contain environment variables, also as NAME=VALUE in a command. */
static bool may_be_secret(const char *path, const struct node *value, const char *text)
{
	return matches("?(*.)@(server|maelstrom|exec|base)?(.*)", path) &&
	       (strpbrk(text, value->kind == NODE_TEXT ? "=" : "={") ||
		matches("*.@(env|vars|files|password|headers|connect)?(.*)", path));
}

static void add_text(struct setting_walk *walk, const char *path, const char *text)
{
	tree_put(walk->found, path, &(struct node){NODE_TEXT, .text = (char *)(uintptr_t)text});
}

static void add_value(struct setting_walk *walk, const char *path, const struct node *value);

/* Adds all parts of a mapping or list, or else those that an option of their own has set. */
static void add_parts(struct setting_walk *walk, const char *path, const struct node *whole,
		      bool all)
{
	unsigned number = 1;

	for (const struct node *item = whole->first; item; item = item->next, number++) {
		const struct node *value = item->value ? item->value : item;
		char *inner = item->value ? text_printf("%s.%s", path, item->text)
					  : text_printf("%s.%u", path, number);

		if (all || (value->line >= FIRST_ORIGIN_LINE && value->line != whole->line))
			add_value(walk, inner, value);
		else
			add_parts(walk, inner, value, false);
		free(inner);
	}
}

static void add_value(struct setting_walk *walk, const char *path, const struct node *value)
{
	char *text = setting_value_text(value);

	if (strlen(text) <= VALUE_LENGTH_MAX && !may_be_secret(path, value, text) &&
	    strcmp(path, "draw") != 0) {
		add_text(walk, path, text);
	} else if (value->kind == NODE_MAP && matches("@(!(*.*)|cluster*.server)", path)) {
		add_parts(walk, path, value, true);
	} else {
		add_text(walk, path, "...");
		add_parts(walk, path, value, false);
	}
	free(text);
}

static bool has_equal_weights(const struct node *kinds)
{
	for (const struct node *kind = kinds->first; kind; kind = kind->next)
		if (kind->value && !tree_equal(kind->value, kinds->first->value))
			return false;
	return true;
}

/* Returns whether the key affects no run, or whether another part of a summary states it. */
static bool needs_no_mention(const struct scenario *scenario, const char *path,
			     const struct node *value)
{
	const struct workload_setup *load = &scenario->workload;
	const bool is_generated = !scenario->step_count && !load->script_count;
	const struct cluster_group *group = scenario->groups;

	return matches("@(scenario|name|shows|directory|plugins|host_files|regression|expect|plots|"
		       "sweep|bugs|run.seeds|cluster.@(protocol|nodes)|network.default.loss|faults|"
		       "failures.@(fault|mtbf|mttr)|nemesis.*.@(every|for|target))",
		       path) ||
	       (matches("nemesis.*.choose", path) && has_equal_weights(value)) ||
	       (matches("release", path) && !scenario->old_defaults) ||
	       (matches("cluster.app", path) && !scenario->traits.black_box &&
		group->app == defaults_app(group->protocol)) ||
	       (matches("network.default.latency", path) && !scenario->regions.count) ||
	       (matches("workload.rate", path) && !load->rate_point_count) ||
	       (matches("workload.parts", path) && load->parts == 2 && is_generated &&
		load->arrival != ARRIVAL_CLOSED) ||
	       (matches("workload.@(clients|arrival)", path) && is_generated &&
		(load->arrival == ARRIVAL_CLOSED || !load->clients));
}

static void add_key(struct setting_walk *walk, const char *prefix, const struct key *key,
		    const struct node *map, const void *base);

static void add_section(struct setting_walk *walk, const char *prefix, enum section section,
			const struct node *map, const void *base)
{
	for (const struct key *key = NULL; (key = key_next(section, key));)
		add_key(walk, prefix, key, map, base);
}

/* Adds the groups or the nemeses. A single one may be a mapping in place of a list. */
static void add_items(struct setting_walk *walk, const struct key *key, const struct node *list)
{
	const struct scenario *scenario = walk->scenario;
	const bool is_cluster = key->inner == IN_CLUSTER;
	const unsigned count = is_cluster ? scenario->group_count : scenario->nemesis_count;
	const struct node *item = list->kind == NODE_LIST ? list->first : list;

	for (unsigned i = 0; item && i < count; i++, item = item->next) {
		char *prefix = !is_cluster ? text_printf("nemesis.%u.", i + 1)
			       : count > 1 ? text_printf("cluster.%s.", scenario->groups[i].name)
					   : copy_text("cluster.");

		for (const struct key *inner = NULL; (inner = key_next(key->inner, inner));)
			if (strcmp(inner->name, "group") != 0)
				add_key(walk, prefix, inner, item,
					is_cluster ? (const void *)&scenario->groups[i]
						   : &scenario->nemeses[i]);
		free(prefix);
	}
}

static void add_key(struct setting_walk *walk, const char *prefix, const struct key *key,
		    const struct node *map, const void *base)
{
	const struct node *value = tree_find(map, key->name);

	if (!value)
		return;
	char *path = text_printf("%s%s", prefix, key->name), *inner = text_printf("%s.", path);
	const struct cluster_group *group = key->type == TYPE_OPTIONS ? base : NULL;
	struct text canonical = {0};

	if (needs_no_mention(walk->scenario, path, value)) {
		/* Nothing is added. */
	} else if (key->type == TYPE_NEMESES || key->inner == IN_CLUSTER) {
		add_items(walk, key, value);
	} else if (key->type == TYPE_SECTION) {
		add_section(walk, inner, key->inner, value, base);
	} else if (group) {
		for (const struct option *at = group->protocol->options; at && at->name; at++) {
			const struct key option = key_of_option(at);

			add_key(walk, inner, &option, value, group->options);
		}
	} else if (value->line && emit_key(walk->scenario, key, base, "\n", &canonical)) {
		add_value(walk, path, value); /* Ordeal's own text has no lines. */
	}
	free(canonical.bytes);
	free(inner);
	free(path);
}

struct node *stated_settings(const struct scenario *scenario)
{
	struct setting_walk walk = {scenario, tree_new(NODE_MAP, NULL, &(struct node){0})};
	struct text bugs = {0};

	if (scenario_buggy(scenario)) { /* --bug changes the scenario after it was read. */
		emit_bugs(&(struct writing){.scenario = scenario}, &bugs);
		add_text(&walk, "bugs", bugs.bytes);
	}
	add_section(&walk, "", IN_SCENARIO, scenario->tree, scenario);
	free(bugs.bytes);
	return walk.found;
}

void stated_settings_print_heading(FILE *out, FILE *rows, const char *start, const char *faults,
				   const struct node *settings, bool is_calm)
{
	struct text list = {0}, line = {0};

	for (const struct node *key = settings->first; key; key = key->next)
		text_add(&list, "%s%s=%s", list.size ? ", " : "", key->text, key->value->text);
	const char *const labels[] = {"faults", "settings"};
	const char *const parts[] = {faults ? faults : is_calm ? "no faults" : NULL, list.bytes};
	unsigned next = 0;

	text_add(&line, "%s", start);
	for (; next < 2 && (!parts[next] || line.size + 2 + strlen(parts[next]) <= TEXT_COLUMNS);
	     next++)
		if (parts[next])
			text_add(&line, "%s%s", line.size ? "; " : "", parts[next]);
	text_wrap(out, 0, 2, line.bytes);
	for (; next < 2; next++)
		if (parts[next])
			text_row(rows, labels[next], parts[next]);
	free(line.bytes);
	free(list.bytes);
}
