/* `workload.rate`: one rate, a list of points in time, or the name of a file of such points. */
#include "sim/workload/rate_curve.h"
#include "sim/base/array.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"

#include <string.h>

const char *read_point_rate(const struct key *key, const char *text, void *base)
{
	if (!strcmp(text, "none"))
		return "is not a rate";
	return read_rate(key, strcmp(text, "0/s") != 0 ? text : "none", base);
}

void write_point_rate(const struct key *key, const void *base, struct text *out)
{
	nanoseconds interval;

	memcpy(&interval, (const char *)base + key->offset, sizeof(interval));
	if (interval)
		write_rate(key, base, out);
	else
		text_add(out, "0/s");
}

static bool read_point(struct reading *reading, const struct node *item,
		       struct workload_setup *workload)
{
	unsigned errors = reading->complaints->count;
	struct rate_point *point = &workload->rate_points[workload->rate_point_count++];

	if (!expect_section(reading, "rate", item, IN_RATE_POINT))
		return false;
	read_section(reading, IN_RATE_POINT, item, item, point);
	if (reading->complaints->count != errors)
		return false;
	if (point == workload->rate_points && point->ramp)
		refuse(reading, item,
		       "rate: a ramp needs an earlier point; add one, such as {at: 0s, rate: 0/s}");
	if (point > workload->rate_points && point->at < point[-1].at)
		refuse(reading, item,
		       "rate: this point is earlier than the previous one; accepted: points in "
		       "time "
		       "order");
	if (point->interval && (!workload->interval || point->interval < workload->interval))
		workload->interval = point->interval;
	return reading->complaints->count == errors;
}

static bool read_points(struct reading *reading, const struct node *list,
			struct workload_setup *workload)
{
	if (!expect_few(reading, "rate", list, NODE_LIST, RATE_POINTS_MAX))
		return false;
	workload->rate_points = array_new(list->count, sizeof(*workload->rate_points));
	for (const struct node *item = list->first; item; item = item->next)
		if (!read_point(reading, item, workload))
			return false;
	if (!workload->interval)
		refuse(reading, list,
		       "rate: no operation would start; accepted: at least one point above 0/s");
	return workload->interval != 0;
}

static struct key constant_rate_key(const struct key *key)
{
	struct key constant = *key;

	constant.type = TYPE_RATE;
	return constant;
}

bool read_rate_curve(struct reading *reading, const struct key *key, const struct node *node,
		     void *base)
{
	struct scenario *scenario = base;
	struct key constant = constant_rate_key(key);

	if (node->kind == NODE_LIST)
		return read_points(reading, node, &scenario->workload);
	if (!expect_like(reading, key->name, node, NODE_TEXT, value_types[key->type].accepts))
		return false;
	if (!csv_file_is_named(node))
		return read_key(reading, &constant, node, base);
	struct node *list = tree_copy(node, NULL);
	bool read = rate_file_expand(list, scenario->path, reading->complaints) &&
		    read_points(reading, list, &scenario->workload);

	tree_free(list);
	return read;
}

void rate_curve_warn(const struct reading *reading, const struct node *root)
{
	const struct workload_setup *workload = &reading->scenario->workload;
	struct rate_cursor cursor;

	if (reading->complaints->count || !workload->rate_point_count)
		return;
	rate_cursor_begin(&cursor, workload->rate_points, workload->rate_point_count,
			  workload->starts);
	nanoseconds first = rate_cursor_advance(&cursor, 1);

	if (first < 0 || first >= reading->scenario->heal)
		warn_of(reading, place_in(root, "workload", "rate"),
			"rate: it is 0 from workload.starts to the heal, so the workload invokes "
			"no "
			"operation; its times count from the start of the run");
}

void emit_rate_curve(const struct writing *to, struct text *out)
{
	const struct workload_setup *workload = &to->scenario->workload;
	struct key constant = constant_rate_key(to->key);

	if (workload->interval && !workload->rate_point_count)
		value_write(&constant, to->base, out);
	for (unsigned i = 0; i < workload->rate_point_count; i++) {
		const struct rate_point *point = &workload->rate_points[i];

		text_add(out, "%s- {at: ", to->lead);
		write_duration(point->at, out);
		text_add(out, ", rate: ");
		value_write(key_named(IN_RATE_POINT, "rate"), point, out);
		text_add(out, point->ramp ? ", ramp: true}" : "}");
	}
}
