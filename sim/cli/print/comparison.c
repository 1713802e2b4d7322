/* See comparison.h. */
#include "sim/cli/print/comparison.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/print/comparison_notes.h"
#include "sim/cli/print/scenario_text.h"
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

/* Prints the parts of the setup that are not in the set `varied`. */
static void print_heading(const struct scenario *first, unsigned varied, FILE *out)
{
	char *brief = scenario_text_brief(first, varied), *faults = scenario_text_faults(first);
	char *line = text_printf("%s%s%s", brief, brief[0] ? "; " : "",
				 varied & SETUP_FAULTS     ? "the faults vary"
				 : setup_has_faults(first) ? faults
							   : "no faults");

	text_wrap(out, 0, 2, line);
	free(line);
	free(faults);
	free(brief);
}

/* Appends those of the protocol's `compared_options` that differ from their defaults. */
static void add_compared_options(const struct scenario *scenario, struct text *line)
{
	const struct cluster_group *group = asked_group(scenario);
	const char *text = group->protocol->compared_options;
	struct node *compared = text ? tree_read(text, strlen(text), &(struct complaints){0})
				     : NULL;

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++) {
		const struct key key = key_of_option(option);

		if (tree_find(compared, option->name))
			emit_key(scenario, &key, group->options, line->size ? "; " : "", line);
	}
	tree_free(compared);
}

/* Adds a contender to the line of its fitted values. `lines` maps each line to a set of labels. */
static void add_fitted(json_t *lines, const struct scenario *scenario, const char *label)
{
	const struct cluster_group *group = root_group(scenario);
	char *scaled = scenario_text_scaled(scenario);
	struct text line = {0};

	if (scaled)
		text_add(&line, "%s", scaled);
	if (group->has_fitted_leader)
		text_add(&line, "%sfirst leader n%u", scaled ? "; " : "", group->leader);
	add_compared_options(scenario, &line);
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
		add_fitted(lines, scenario,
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
		print_heading(first, varied, out);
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
