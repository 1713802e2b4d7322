/* The points of a sweep, and its text. sweep_read.c builds the structure. See sweep.h. */
#include "sim/scenario/sweep.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/sweep/sweep_tables.h"
#include "sim/scenario/yaml/tree_edit.h"

bool sweep_applies_at(const struct sweep *sweep, uint64_t point, unsigned parameter)
{
	return !sweep->points || !(sweep->points[point].lacks >> parameter & 1);
}

const struct sweep_value *sweep_value_at(const struct sweep *sweep, uint64_t point,
					 unsigned parameter)
{
	static char no_label[] = SWEEP_NO_VALUE;
	static struct node no_settings = {.kind = NODE_MAP};
	static const struct sweep_value none = {no_label, false, &no_settings};
	const struct sweep_parameter *parameters = sweep->parameters;

	if (!sweep_applies_at(sweep, point, parameter))
		return &none;
	point = sweep->points ? sweep->points[point].combination : point;
	for (unsigned later = parameter + 1; later < sweep->parameter_count; later++)
		point /= parameters[later].value_count;
	return &parameters[parameter].values[point % parameters[parameter].value_count];
}

static bool is_case_of(const struct sweep *sweep, uint64_t point, const struct node *entry)
{
	for (unsigned i = 0; i < sweep->parameter_count; i++) {
		const struct node *label = tree_find(tree_find(entry, "where"),
						     sweep->parameters[i].name);

		if (label && strcmp(label->text, sweep_value_at(sweep, point, i)->label) != 0)
			return false;
	}
	return true;
}

static struct node **append_settings(struct node **settings, size_t *count, const struct node *map)
{
	for (struct node *setting = map ? map->first : NULL; setting; setting = setting->next) {
		settings = array_reserve(settings, *count, 1, sizeof(struct node *));
		settings[(*count)++] = setting;
	}
	return settings;
}

/* A case replaces a setting of the file, and yields to an option. Two faults with the same number
 * both stay, which is an error. */
static struct node **append_case(struct node **settings, size_t *count, const struct node *map)
{
	for (struct node *setting = map ? map->first : NULL; setting; setting = setting->next) {
		size_t at = 0;

		while (at < *count && (strcmp(settings[at]->text, setting->text) != 0 ||
				       setting_is_within(setting->text, "faults")))
			at++;
		settings = array_reserve(settings, *count, 1, sizeof(struct node *));
		if (at == *count || settings[at]->line < FIRST_ORIGIN_LINE)
			settings[at] = setting;
		*count += at == *count;
	}
	return settings;
}

bool sweep_cases_set(const struct node *cases, const char *path)
{
	for (const struct node *at = cases ? cases->first : NULL; at; at = at->next) {
		const struct node *set = tree_find(at, "set");

		for (const struct node *key = set && set->kind == NODE_MAP ? set->first : NULL; key;
		     key = key->next)
			if (setting_is_within(path, key->text) ||
			    setting_is_within(key->text, path))
				return true;
	}
	return false;
}

struct node **sweep_settings(const struct sweep *sweep, uint64_t point, size_t *count)
{
	*count = 0;
	struct node **settings = append_settings(NULL, count, sweep->fixed);

	for (unsigned i = 0; i < sweep->parameter_count; i++)
		settings = append_settings(settings, count,
					   sweep_value_at(sweep, point, i)->settings);
	for (const struct node *at = sweep->cases ? sweep->cases->first : NULL; at; at = at->next)
		if (is_case_of(sweep, point, at))
			settings = append_case(settings, count, tree_find(at, "set"));
	return settings;
}

void sweep_add_case(struct sweep *sweep, uint64_t point, struct node *settings)
{
	struct node *entry = tree_append(sweep->cases, tree_new(NODE_MAP, NULL, settings));

	tree_put(entry, "where", &(struct node){.kind = NODE_MAP});
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		if (sweep_applies_at(sweep, point, i))
			tree_put(tree_find(entry, "where"), sweep->parameters[i].name,
				 &(struct node){NODE_TEXT,
						.text = sweep_value_at(sweep, point, i)->label});
	tree_put(entry, "set", settings);
	tree_free(settings);
}

struct scenario *sweep_scenario(const struct sweep *sweep, uint64_t point,
				struct complaints *complaints)
{
	return sweep_scenario_with(sweep, point, NULL, complaints);
}

struct scenario *sweep_scenario_with(const struct sweep *sweep, uint64_t point,
				     const struct node *more, struct complaints *complaints)
{
	size_t count;
	struct node **settings = append_case(sweep_settings(sweep, point, &count), &count, more);
	struct node *root = tree_copy(sweep->base, NULL);
	struct scenario *scenario = NULL;

	complaints->count = complaints->odd_count = 0;
	settings_apply(root, settings, count, complaints);
	sweep_tables_embed(sweep, root);
	if (!complaints->count)
		scenario = scenario_from_tree(sweep->path, root, complaints);
	setting_name_origins(sweep->options, complaints);
	tree_free(root);
	free(settings);
	return scenario;
}

char *sweep_point_text(const struct sweep *sweep, uint64_t point)
{
	struct text text = {0};

	text_add(&text, "%s", "");
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		text_add(&text, "%s%s=%s", i ? ", " : "", sweep->parameters[i].name,
			 sweep_value_at(sweep, point, i)->label);
	return text.bytes;
}

static void emit_entry(const struct sweep *sweep, const char *indent, const char *name,
		       const struct node *value, struct text *out)
{
	struct node *copy = tree_copy(value, NULL);

	sweep_tables_embed(sweep, copy);
	text_add(out, "%s", indent);
	tree_write_text(name, out);
	text_add(out, ": ");
	tree_write(copy, out);
	tree_free(copy);
	text_add(out, "\n");
}

static void emit_parameter(const struct sweep *sweep, const struct sweep_parameter *parameter,
			   struct text *out)
{
	bool labelled = false;

	for (unsigned i = 0; i < parameter->value_count; i++)
		labelled |= parameter->values[i].labelled;
	text_add(out, "    %s:%s", parameter->name, labelled ? "\n" : " [");
	for (unsigned i = 0; i < parameter->value_count; i++) {
		const struct sweep_value *value = &parameter->values[i];
		const struct node *node = parameter->is_key ? value->settings->first->value
							    : value->settings;

		if (labelled) {
			emit_entry(sweep, "      ", value->label, node, out);
			continue;
		}
		tree_write(node, out);
		text_add(out, i + 1 < parameter->value_count ? ", " : "]\n");
	}
}

char *sweep_emit(const struct sweep *sweep)
{
	struct text out = {0};

	for (const struct node *key = sweep->base->first; key; key = key->next) {
		emit_entry(sweep, "", key->text, key->value, &out);
		if (!strcmp(key->text, "scenario") && !tree_key(sweep->base, "release"))
			text_add(&out, "release: " ORDEAL_RELEASE "\n");
	}
	sweep_tables_emit_digests(sweep, &out);
	text_add(&out, "sweep:\n");
	if (sweep->has_seeds)
		text_add(&out, "  seeds: %" PRIu64 "..%" PRIu64 "\n", sweep->seeds[0],
			 sweep->seeds[1]);
	if (sweep->fixed->count)
		emit_entry(sweep, "  ", "set", sweep->fixed, &out);
	text_add(&out, "  vary:\n");
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		emit_parameter(sweep, &sweep->parameters[i], &out);
	for (const struct node *at = sweep->cases ? sweep->cases->first : NULL; at; at = at->next) {
		struct node *copy = tree_copy(at, NULL);

		sweep_tables_embed(sweep, copy);
		text_add(&out, "%s    - ", at == sweep->cases->first ? "  cases:\n" : "");
		tree_write(copy, &out);
		tree_free(copy);
		text_add(&out, "\n");
	}
	return out.bytes;
}
