/* See comparison.h. */
#include "sim/cli/print/comparison.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/print/comparison_notes.h"
#include "sim/cli/print/scenario_text.h"
#include "sim/cli/print/stated_settings.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/setup_parts.h"

static char *nodes_text(const struct scenario *scenario)
{
	return text_printf("%u", scenario_nodes(scenario));
}

static char *interval_text(const struct scenario *scenario)
{
	struct text text = {0};

	text_add(&text, "from ");
	write_duration(scenario->warmup, &text);
	text_add(&text, " to ");
	write_duration(scenario->heal, &text);
	return text.bytes;
}

static const struct {
	const char *label;
	enum setup_part part;
	char *(*describe)(const struct scenario *scenario);
} setup_rows[] = {{"nodes", SETUP_NODES, nodes_text},
		  {"load", SETUP_LOAD, scenario_text_load},
		  {"network", SETUP_NETWORK, scenario_text_network},
		  {"faults", SETUP_FAULTS, scenario_text_faults},
		  {"measured", SETUP_INTERVAL, interval_text}};

/* Adds the setup to `lines` and `caption`, and prints it unless `out` is NULL. */
static void describe_setup(const struct scenario *last, unsigned varied, FILE *out,
			   struct text *lines, struct text *caption)
{
	for (size_t i = 0; i < sizeof(setup_rows) / sizeof(setup_rows[0]); i++) {
		char *text = setup_rows[i].describe(last);
		const bool varies = varied & setup_rows[i].part;
		char *line = text_printf("%s%s", varies ? "varied; in the last row: " : "", text);

		if (out)
			text_row(out, setup_rows[i].label, line);
		text_add(lines, "%s: %s\n", setup_rows[i].label, line);
		text_add(caption, "%s%c%s: %s%.250s.", caption->size ? " " : "",
			 toupper(setup_rows[i].label[0]), setup_rows[i].label + 1,
			 varies ? "varied; with the last value: " : "", text);
		free(line);
		free(text);
	}
}

/* Returns whether a value of an axis has set `path`. The axis of `compare` replaces the whole
 * cluster, so only the keys that Ordeal has added to it count. */
static bool is_set_by(const struct sweep *sweep, const char *axis, const struct sweep_value *value,
		      const char *path)
{
	const bool has_contenders = !strcmp(axis, "protocol");
	const struct node *stated = tree_path_find(sweep->base, path);
	bool is_set = false, is_given = stated && stated->line;

	for (const struct node *key = value->settings->first; key; key = key->next) {
		is_set |= setting_is_within(path, key->text) || setting_is_within(key->text, path);
		is_given |= setting_is_within(key->text, "cluster.options") &&
			    setting_is_within(path, key->text);
	}
	for (const struct node *key = sweep->fixed->first; key; key = key->next)
		is_given |= setting_is_within(path, key->text);
	return is_set && !(has_contenders && is_given);
}

/* Adds the point's settings that no axis has set. Returns whether the point injects nothing. */
static bool add_shared_settings(const struct sweep *sweep, uint64_t point,
				const struct scenario *scenario, struct node *shared)
{
	struct node *settings = stated_settings(scenario);
	bool is_calm = !setup_has_faults(scenario) && !scenario->link.loss;

	for (const struct node *key = settings->first; key; key = key->next) {
		/* `compare` implies this value, and reports its effects as `fitted`. */
		bool is_omitted = !strcmp(key->text, "run.fit") &&
				  !strcmp(key->value->text, "full");

		is_omitted |= sweep_cases_set(sweep->cases, key->text);
		for (unsigned i = 0; i < sweep->parameter_count; i++) {
			if (!is_set_by(sweep, sweep->parameters[i].name,
				       sweep_value_at(sweep, point, i), key->text))
				continue;
			is_omitted = true;
			is_calm &= setting_is_within(key->text, "cluster") ||
				   !strcmp(key->text, "workload.parts") ||
				   !strcmp(key->text, "run.versions");
		}
		if (!is_omitted)
			tree_put(shared, key->text, key->value);
	}
	tree_free(settings);
	return is_calm;
}

void comparison_print_heading(const struct sweep *sweep, const char *name, FILE *out)
{
	struct scenario *first = sweep_scenario(sweep, 0, &(struct complaints){0});
	struct node *shared = tree_new(NODE_MAP, NULL, sweep->base);
	unsigned varied = 0;
	bool is_calm = !sweep->cases;

	for (uint64_t point = 0; point < sweep->point_count; point++) {
		struct scenario *scenario = sweep_scenario(sweep, point, &(struct complaints){0});

		assert(first && scenario);
		varied |= setup_differences(first, scenario);
		is_calm &= add_shared_settings(sweep, point, scenario, shared);
		scenario_free(scenario);
	}
	char *brief = scenario_text_brief(first, varied), *faults = scenario_text_faults(first);
	char *start = text_printf("%s%s%s", name, *name && *brief ? ": " : "", brief);

	stated_settings_print_heading(out, out, start,
				      varied & SETUP_FAULTS     ? "the faults vary"
				      : setup_has_faults(first) ? faults
								: NULL,
				      shared, is_calm && !shared->count);
	fflush(out);
	free(start);
	free(faults);
	free(brief);
	tree_free(shared);
	scenario_free(first);
}

/* Appends those of the protocol's `compared_options` that are neither varied nor the default. */
static void add_compared_options(const struct sweep *sweep, const struct scenario *scenario,
				 struct text *line)
{
	const struct cluster_group *group = asked_group(scenario);
	const char *text = group->protocol->compared_options;
	struct node *compared = text ? tree_read(text, strlen(text), &(struct complaints){0})
				     : NULL;

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++) {
		const struct key key = key_of_option(option);

		if (tree_find(compared, option->name) && !sweep_varies_option(sweep, option->name))
			emit_key(scenario, &key, group->options, line->size ? "; " : "", line);
	}
	tree_free(compared);
}

/* Adds a contender to the line of its fitted values. `lines` maps each line to a set of labels. */
static void add_fitted(const struct sweep *sweep, json_t *lines, const struct scenario *scenario,
		       const char *label)
{
	const struct cluster_group *group = root_group(scenario);
	char *scaled = scenario_text_scaled(scenario);
	struct text line = {0};

	if (scaled)
		text_add(&line, "%s", scaled);
	if (group->has_fitted_leader)
		text_add(&line, "%sfirst leader n%u", scaled ? "; " : "", group->leader);
	add_compared_options(sweep, scenario, &line);
	if (line.size && !json_object_get(lines, line.bytes))
		json_object_set_new_nocheck(lines, line.bytes, json_object());
	if (line.size)
		json_object_set_new_nocheck(json_object_get(lines, line.bytes), label, json_true());
	free(line.bytes);
	free(scaled);
}

/* Adds each distinct set of fitted values to `setup`, in the order of the points, and prints it
 * unless `out` is NULL. */
static void describe_fitted(const struct sweep *sweep, FILE *out, struct text *setup)
{
	json_t *lines = json_object();
	struct complaints ignored;

	for (uint64_t point = 0; point < sweep->point_count; point++) {
		struct scenario *scenario = sweep_scenario(sweep, point, &ignored);

		assert(scenario);
		add_fitted(sweep, lines, scenario,
			   sweep_value_at(sweep, point, comparison_protocol_axis(sweep))->label);
		scenario_free(scenario);
	}
	for (void *at = json_object_iter(lines); at; at = json_object_iter_next(lines, at)) {
		json_t *labels = json_object_iter_value(at);
		struct text line = {0};

		for (void *label = json_object_iter(labels); label;
		     label = json_object_iter_next(labels, label))
			text_add(&line, "%s%s", line.size ? ", " : "", json_object_iter_key(label));
		text_add(&line, ": %s", json_object_iter_key(at));
		if (out)
			text_row(out, "fitted", line.bytes);
		text_add(setup, "fitted: %s\n", line.bytes);
		free(line.bytes);
	}
	json_decref(lines);
}

char *comparison_describe(struct sweep *sweep, FILE *out, bool verbose)
{
	struct complaints ignored;
	struct scenario *first = sweep_scenario(sweep, 0, &ignored);
	struct scenario *last = sweep_scenario(sweep, sweep->point_count - 1, &ignored);
	struct text lines = {0}, caption = {0};

	assert(first && last);
	const unsigned varied = setup_differences(first, last);

	if (out)
		comparison_print_heading(sweep, "", out);
	describe_setup(last, varied, verbose ? out : NULL, &lines, &caption);
	describe_fitted(sweep, out, &lines);
	if (out)
		fflush(out);
	tree_put(sweep->base, "shows", &(struct node){NODE_TEXT, .text = caption.bytes});
	free(caption.bytes);
	scenario_free(first);
	scenario_free(last);
	return lines.bytes;
}
