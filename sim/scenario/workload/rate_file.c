/* Converts a CSV file of rates into the list of points that `workload.rate` accepts. */
#include "sim/scenario/setting.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/tables/rates.h"

#include <stdlib.h>
#include <string.h>

static bool ends_with(const char *text, const char *suffix)
{
	size_t length = strlen(text), suffix_length = strlen(suffix);

	return length >= suffix_length && !strcasecmp(text + length - suffix_length, suffix);
}

bool csv_file_is_named(const struct node *node)
{
	return node->kind == NODE_TEXT &&
	       (ends_with(node->text, ".csv") || ends_with(node->text, ".csv.gz"));
}

char *csv_file_path(const struct node *name, const char *scenario_path)
{
	const char *slash = strrchr(scenario_path, '/');
	bool beside = slash && name->text[0] != '/' && name->line < FIRST_ORIGIN_LINE;
	struct text path = {0};

	text_add(&path, "%.*s%s", beside ? (int)(slash + 1 - scenario_path) : 0, scenario_path,
		 name->text);
	return path.bytes;
}

static void add_value(struct node *item, const char *name, const struct rate_point *point)
{
	struct text value = {0};

	value_write(key_named(IN_RATE_POINT, name), point, &value);
	tree_append(item, tree_new(NODE_TEXT, name, item))->value = tree_new(NODE_TEXT, value.bytes,
									     item);
	free(value.bytes);
}

static void assign_points(struct node *name, const struct table_rates *rates)
{
	struct node *list = tree_new(NODE_LIST, NULL, name);

	for (size_t i = 0; i < rates->count; i++) {
		struct rate_point point = {.at = rates->points[i].at,
					   .interval = rates->points[i].interval,
					   .ramp = rates->points[i].ramp};
		struct node *item = tree_append(list, tree_new(NODE_MAP, NULL, name));

		add_value(item, "at", &point);
		add_value(item, "rate", &point);
		if (point.ramp && i) /* The first point has no earlier one to ramp from. */
			add_value(item, "ramp", &point);
	}
	tree_assign(name, list);
	tree_free(list);
}

bool rate_file_expand(struct node *name, const char *scenario_path, struct complaints *complaints)
{
	const struct key *rate = key_named(IN_RATE_POINT, "rate");
	struct table_rates rates = {.count_max = RATE_POINTS_MAX,
				    .at_max = key_named(IN_RATE_POINT, "at")->max,
				    .interval_min = rate->min,
				    .interval_max = rate->max};
	char *path = csv_file_path(name, scenario_path);
	bool read = table_read_rates(path, &rates);

	if (read)
		assign_points(name, &rates);
	else
		complain(complaints, name->line, name->column, "rate: %s", rates.table.error);
	free(rates.points);
	free(path);
	return read;
}
