/* See sweep_parameter.h. */
#include "sim/results/sweep/sweep_parameter.h"

#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/result_folders.h"
#include "sim/scenario/yaml/tree.h"

static bool is_time(enum quantity_kind kind)
{
	return kind == QUANTITY_DURATION || kind == QUANTITY_RANGE;
}

enum quantity_kind sweep_parameter_kind(const struct sweep_plot_parameter *parameter)
{
	enum quantity_kind common = QUANTITY_TEXT;

	for (size_t i = 0; i < parameter->value_count; i++) {
		enum quantity_kind kind = quantity_parse(parameter->values[i]).kind;

		if (i && kind != common && !(is_time(kind) && is_time(common)))
			return QUANTITY_TEXT;
		common = i && kind != common ? QUANTITY_RANGE : kind;
	}
	return common;
}

bool sweep_parameter_is_numeric(const struct sweep_plot_parameter *parameter)
{
	enum quantity_kind kind = sweep_parameter_kind(parameter);

	return kind != QUANTITY_TEXT && kind != QUANTITY_RANGE;
}

struct unit sweep_parameter_unit(const struct sweep_plot_parameter *parameter)
{
	enum quantity_kind kind = sweep_parameter_kind(parameter);
	double least = INFINITY, largest = 0;

	if (kind == QUANTITY_SIZE || kind == QUANTITY_BANDWIDTH)
		return (struct unit){"", 1};
	for (size_t i = 0; i < parameter->value_count; i++) {
		struct quantity quantity = quantity_parse(parameter->values[i]);

		largest = fmax(largest, fabs(quantity.upper));
		if (quantity.value != 0)
			least = fmin(least, fabs(quantity.value));
	}
	return quantity_unit_of_ticks(kind, least, largest);
}

const char *sweep_parameter_fault_title(const char *table, const char *key)
{
	if (fnmatch("faults.+([0-9]).by", key, FNM_EXTMATCH) != 0)
		return NULL;
	char *folder = path_folder_of(table), *path = result_sweep_scenario(folder ? folder : ".");
	struct input input;
	struct node *root = input_read(path, FILE_MAX, &input)
				    ? tree_read(input.text, input.size, &(struct complaints){0})
				    : NULL;
	const struct node *set = tree_find(tree_find(root, "sweep"), "set");
	const struct node *faults = tree_find(tree_find(set, "faults") ? set : root, "faults");
	const struct node *fault = faults ? faults->first : NULL;

	for (uint64_t n = strtoull(key + strlen("faults."), NULL, 10); fault && n > 1; n--)
		fault = fault->next;
	const char *title = tree_find(fault, "delay")        ? "added delay"
			    : tree_find(fault, "clock_jump") ? "clock jump"
							     : NULL;

	tree_free(root);
	free(input.text);
	free(path);
	free(folder);
	return title;
}

void sweep_parameter_title(const struct sweep_plot_parameter *parameter,
			   char title[SWEEP_LABEL_MAX])
{
	static const struct {
		const char *pattern, *title;
	} special[] = {{"workload.rate", "offered load"},
		       {"workload.timeout", "client timeout"},
		       {"workload.think", "think time"},
		       {"disk.sync", "fsync latency"},
		       {"@(faults|nemesis).*.for", "fault duration"},
		       {"faults.*.at", "fault time"},
		       {"nemesis.*.every", "time between faults"},
		       {"*.mttr", "mean time to repair"},
		       {"*.mtbf", "mean time between failures"}};
	char key[SWEEP_LABEL_MAX], *rest = key;

	if (parameter->title) {
		snprintf(title, SWEEP_LABEL_MAX, "%s", parameter->title);
		return;
	}
	for (size_t i = 0; i < sizeof(special) / sizeof(special[0]); i++)
		if (!fnmatch(special[i].pattern, parameter->key, FNM_EXTMATCH)) {
			snprintf(title, SWEEP_LABEL_MAX, "%s", special[i].title);
			return;
		}
	snprintf(key, sizeof(key), "%s", parameter->key);
	title[0] = '\0';
	for (const char *part; (part = strsep(&rest, "."));) {
		size_t length = strlen(title);

		if (!rest || fnmatch("@(cluster|options|workload|default)", part, FNM_EXTMATCH))
			snprintf(title + length, SWEEP_LABEL_MAX - length, "%s%s",
				 length ? " " : "", part);
	}
	for (char *at = title; (at = strchr(at, '_'));)
		*at = ' ';
}

void sweep_parameter_label(const struct sweep_plot_parameter *parameter, size_t value,
			   bool with_unit, char label[SWEEP_LABEL_MAX])
{
	struct quantity quantity = quantity_parse(parameter->values[value]);
	struct unit unit = sweep_parameter_unit(parameter);
	const char *space = with_unit && is_time(quantity.kind) ? " " : "";
	const char *name = !with_unit ? "" : quantity.kind == QUANTITY_RATE ? "/s" : unit.name;
	struct period period;

	if (!strcmp(parameter->key, "period") && period_parse(parameter->values[value], &period) &&
	    period.kind < PERIOD_TIMES)
		snprintf(label, SWEEP_LABEL_MAX, "%s faults", parameter->values[value]);
	else if (!unit.name[0])
		snprintf(label, SWEEP_LABEL_MAX, "%s",
			 parameter->values[value][0] ? parameter->values[value] : "default");
	else if (quantity.kind == QUANTITY_RANGE)
		snprintf(label, SWEEP_LABEL_MAX, "%.9g–%.9g%s%s", quantity.value / unit.size,
			 quantity.upper / unit.size, space, name);
	else
		snprintf(label, SWEEP_LABEL_MAX, "%.7g%s%s", quantity.value / unit.size, space,
			 name);
}

static bool equals_in(struct quantity quantity, double lower, double upper, double size)
{
	return fabs(lower * size - quantity.value) <= 1e-9 * fabs(quantity.value) &&
	       fabs(upper * size - quantity.upper) <= 1e-9 * fabs(quantity.upper);
}

bool sweep_parameter_matches(const struct sweep_plot_parameter *parameter, size_t value,
			     const char *text)
{
	struct quantity quantity = quantity_parse(parameter->values[value]);
	char *end;
	double lower = strtod(text, &end), upper = lower;

	if (quantity_same(parameter->values[value], text))
		return true;
	if (end == text || quantity.kind == QUANTITY_TEXT)
		return false;
	if (*end == '-' || !strncmp(end, "–", strlen("–")))
		upper = strtod(end + (*end == '-' ? 1 : strlen("–")), &end);
	end += strspn(end, " ");
	if (is_time(quantity.kind) && (!*end || !strcmp(end, "ms")) &&
	    equals_in(quantity, lower, upper, 1e6))
		return true;
	return !*end && equals_in(quantity, lower, upper, sweep_parameter_unit(parameter).size);
}
