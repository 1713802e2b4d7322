/* See version_changes.h. */
#include "sim/cli/print/version_changes.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/cli/print/comparison_notes.h"
#include "sim/cli/print/rows.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/measurement_json.h"
#include "sim/results/sweep/sweep_changes.h"
#include "sim/search/divergence.h"
#include "sim/search/workers/child.h"
#include "sim/world/trace/decode.h"
#include "sim/world/versions/versions.h"

static const char *const version_labels[VERSIONS] = {[VERSION_NEW] = "new", [VERSION_OLD] = "base"};

/* ---- Declarations ---------------------------------------------------------------------------- */

static void add_sentence(json_t *list, char *text)
{
	json_array_append_new(list, result_json_text(text));
	free(text);
}

/* The rows of these lists are numbered in steps and random choices. */
static void list_unmatched(const struct versions *versions, enum version_list list,
			   const char *noun, json_t *differences)
{
	const struct protocol *new = versions->code[VERSION_NEW],
			      *old = versions->code[VERSION_OLD];
	const char *name;
	unsigned count = 0;

	for (; (name = versions_row_name(new, list, count)); count++)
		if (versions->base_row[list][count] == NO_ROW)
			add_sentence(differences, text_printf("the %s %s is new", noun, name));
	for (unsigned row = 0; (name = versions_row_name(old, list, row)); row++)
		if (versions->common_row[list][row] >= count)
			add_sentence(differences, text_printf("the %s %s is gone", noun, name));
}

/* Returns the name of a field that both versions have, but at different offsets; or NULL. */
static const char *moved_field(const struct message_type *is, const struct message_type *was)
{
	for (const struct field *new = is->fields; new &&new->name; new ++)
		for (const struct field *old = was->fields; old && old->name; old++)
			if (!strcmp(new->name, old->name) && new->offset != old->offset &&
			    decode_field_is_used(new))
				return new->name;
	return NULL;
}

static void list_layouts(const struct versions *versions, json_t *differences)
{
	const struct message_type *is = versions->messages[VERSION_NEW];

	for (unsigned row = 0; is[row].name; row++) {
		const char *moved = moved_field(&is[row], &versions->messages[VERSION_OLD][row]);

		if (moved)
			add_sentence(differences, text_printf("the field %s of %s has moved", moved,
							      is[row].name));
		else if (versions->recoded_messages >> row & 1)
			add_sentence(differences, text_printf("%s has other fields", is[row].name));
	}
}

/* Returns a new array of the changed declarations that can make steps differ by themselves. */
static json_t *changed_declarations(const struct versions *versions)
{
	const struct protocol *new = versions->code[VERSION_NEW],
			      *old = versions->code[VERSION_OLD];
	json_t *differences = json_array();

	list_unmatched(versions, LIST_MESSAGES, "message type", differences);
	list_layouts(versions, differences);
	list_unmatched(versions, LIST_TIMERS, "timer", differences);
	list_unmatched(versions, LIST_BUGGIFY, "buggify point", differences);
	for (unsigned row = 0; versions_row_name(new, LIST_OPTIONS, row); row++) {
		const unsigned base = versions->base_row[LIST_OPTIONS][row];
		const struct option *is = &new->options[row];

		if (base != NO_ROW && strcmp(is->fallback, old->options[base].fallback) != 0)
			add_sentence(differences,
				     text_printf("the option %s has another default", is->name));
	}
	return differences;
}

/* ---- Metrics --------------------------------------------------------------------------------- */

/* Returns the value in the unit that is shown. */
static double shown(const struct sweep_change *change, double value)
{
	return change->metric->kind == QUANTITY_FRACTION   ? 100 * value
	       : change->metric->kind == QUANTITY_DURATION ? value / 1e6
							   : value;
}

/* Appends a value with the decimals that give the larger mean three digits. */
static void add_value(struct text *text, const struct sweep_change *change, double value,
		      bool has_sign)
{
	const double largest = shown(change, fmax(change->before.value, change->after.value));
	const int decimals = largest >= 100 && change->metric->kind != QUANTITY_FRACTION ? 0
			     : largest >= 10                                             ? 1
											 : 2;

	if (isfinite(value))
		text_add(text, has_sign ? "%+.*f" : "%.*f", decimals, shown(change, value));
	else
		text_add(text, "?");
}

static void add_mean(struct text *text, const struct sweep_change *change,
		     const struct statistic *mean)
{
	text_add(text, "%s", mean->censoring ? "over " : "");
	add_value(text, change, mean->value, false);
	text_add(text, "%s",
		 change->metric->kind == QUANTITY_FRACTION   ? "%"
		 : change->metric->kind == QUANTITY_DURATION ? " ms"
							     : "");
}

/* Appends "29 times as high", "12% lower" or "4.0 points lower". */
static void add_size(struct text *text, const struct sweep_change *change)
{
	const double ratio = change->after.value / change->before.value;
	const char *direction = change->difference.value > 0 ? "higher" : "lower";

	text_add(text, "%s", change->difference.censoring ? "at least " : "");
	if (change->metric->kind == QUANTITY_FRACTION)
		text_add(text, "%.1f points %s", 100 * fabs(change->difference.value), direction);
	else if (!isfinite(ratio))
		text_add(text, "%s", direction);
	else if (ratio >= 2)
		text_add(text, "%.*f times as high", ratio < 10, ratio);
	else
		text_add(text, "%.0f%% %s", 100 * fabs(ratio - 1), direction);
}

/* Appends ", +3.1 (+2.5 to +3.8)", unless censored values leave the difference open. */
static void add_difference(struct text *text, const struct sweep_change *change)
{
	const struct statistic *difference = &change->difference;

	if (isnan(difference->value))
		return;
	text_add(text, ", %s",
		 difference->censoring == CENSORED_AT_LEAST ? "at least "
		 : difference->censoring                    ? "at most "
							    : "");
	add_value(text, change, difference->value, true);
	if (isnan(difference->low) || difference->censoring)
		return;
	text_add(text, " (");
	add_value(text, change, difference->low, true);
	text_add(text, " to ");
	add_value(text, change, difference->high, true);
	text_add(text, ")");
}

static void print_change(FILE *out, const struct sweep_change *change)
{
	const struct statistic *difference = &change->difference;
	const bool is_same = difference->value == 0 && difference->low == 0 &&
			     difference->high == 0;
	struct text text = {0};

	if (!difference->count)
		return;
	add_mean(&text, change, &change->before);
	if (change->before.value != change->after.value ||
	    change->before.censoring != change->after.censoring) {
		text_add(&text, " to ");
		add_mean(&text, change, &change->after);
	}
	text_add(&text, "%s", change->metric->kind == QUANTITY_NUMBER ? " per operation" : "");
	if (is_same)
		text_add(&text, ", unchanged");
	else
		add_difference(&text, change);
	if (sweep_change_is_clear(change)) {
		text_add(&text, ": ");
		add_size(&text, change);
	}
	text_row(out, change->label, text.bytes);
	free(text.bytes);
}

static json_t *metrics_json(const struct sweep_changes *changes)
{
	json_t *object = json_object();

	for (const struct sweep_change *at = changes->of; at < changes->of + SWEEP_CHANGES; at++) {
		const bool is_time = at->metric->kind == QUANTITY_DURATION;

		put(object, at->metric->name,
		    json_pack("{s:o, s:o, s:o}", "base", measurement_json(at->before, is_time),
			      "new", measurement_json(at->after, is_time), "change",
			      measurement_json(at->difference, is_time)));
	}
	return object;
}

/* ---- One pair of points ---------------------------------------------------------------------- */

struct compared_pair {
	char *point;          /* The values of the other parameters, or "". */
	uint64_t seeds, seed; /* Their number, and the first whose runs differ. */
	struct divergence divergence;
	json_t *declarations;
	const struct sweep_changes *changes;
};

/* A real difference in a later seed says more than one of the schedule. */
static void find_divergence(struct compared_pair *pair, const struct sweep *sweep,
			    const struct scenario *scenario, const struct search_limits *limits)
{
	for (uint64_t i = 0; i < pair->seeds && !child_work_cancelled(); i++) {
		const struct divergence found = divergence_find(scenario, sweep->seeds[0] + i,
								limits);

		if (found.kind == DIVERGENCE_NONE ||
		    (found.kind == DIVERGENCE_SCHEDULE && pair->divergence.kind))
			continue;
		pair->divergence = found;
		pair->seed = sweep->seeds[0] + i;
		if (found.kind != DIVERGENCE_SCHEDULE)
			return;
	}
	if (child_work_cancelled())
		pair->divergence.kind = DIVERGENCE_UNFINISHED;
}

static void print_steps(FILE *out, const struct compared_pair *pair)
{
	const struct divergence *found = &pair->divergence;

	fprintf(out, "The first step that differs, in seed %" PRIu64 "%s (time, event, node):\n",
		pair->seed, found->has_fixed_schedule ? " with `schedule: fifo`" : "");
	for (unsigned version = VERSIONS; version-- > 0;)
		text_row(out, version_labels[version],
			 found->lines[version][0] ? found->lines[version] : "(the run has ended)");
	if (!strcmp(found->lines[VERSION_NEW], found->lines[VERSION_OLD]))
		text_row(out, "", "Their bytes differ, so a format may have changed.");
}

static void print_pair(FILE *out, const struct compared_pair *pair)
{
	const enum divergence_kind kind = pair->divergence.kind;
	struct text list = {0};

	fprintf(out, "\n%s%s", pair->point, pair->point[0] ? ":\n" : "");
	if (kind == DIVERGENCE_NONE) {
		fprintf(out, "Both versions take identical steps in %" PRIu64 " seed%s.\n",
			pair->seeds, plural(pair->seeds));
		return;
	}
	if (kind == DIVERGENCE_STEP)
		print_steps(out, pair);
	else if (kind == DIVERGENCE_SCHEDULE)
		text_row(out, "incomparable",
			 "the scheduling points differ; with `schedule: fifo`, the steps are "
			 "identical");
	else
		text_row(out, "incomparable", "a run did not finish, so its steps are unknown");
	for (size_t i = 0; i < json_array_size(pair->declarations); i++)
		text_add(&list, "%s; ", json_string_value(json_array_get(pair->declarations, i)));
	if (list.size)
		print_row(out, "declarations",
			  "%sso the steps may be incomparable. Only runs with upgrades test "
			  "compatibility.",
			  list.bytes);
	free(list.bytes);
	const size_t truncated = pair->changes->of->truncated;

	if (truncated)
		fprintf(out,
			"A violation ended a run early in %zu of %" PRIu64
			" seed%s, whose metrics are not compared.\n",
			truncated, pair->seeds, plural(pair->seeds));
	if (truncated < pair->seeds)
		fputs("From the base to the new version (means of the seeds, and their paired "
		      "change):\n",
		      out);
	for (unsigned i = 0; i < SWEEP_CHANGES; i++)
		print_change(out, &pair->changes->of[i]);
}

static json_t *pair_json(const struct compared_pair *pair)
{
	static const char *const kinds[] = {"identical", "different", "schedule", "unknown"};
	const struct divergence *found = &pair->divergence;
	json_t *object = json_object();

	put_text(object, "point", pair->point);
	put_text(object, "steps", kinds[found->kind]);
	if (found->kind == DIVERGENCE_STEP)
		put(object, "first_difference",
		    json_pack("{s:I, s:o, s:o}", "seed", (json_int_t)pair->seed, "base",
			      result_json_text(found->lines[VERSION_OLD]), "new",
			      result_json_text(found->lines[VERSION_NEW])));
	json_object_set(object, "declarations", pair->declarations);
	put(object, "metrics", metrics_json(pair->changes));
	return object;
}

/* ---- All pairs ------------------------------------------------------------------------------- */

size_t version_changes_stride(const struct sweep *sweep)
{
	size_t stride = 1;

	for (unsigned i = comparison_protocol_axis(sweep) + 1; i < sweep->parameter_count; i++)
		stride *= sweep->parameters[i].value_count;
	return stride;
}

static char *other_parameters(const struct sweep *sweep, uint64_t point)
{
	struct text text = {0};

	text_append(&text, "", 0);
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		if (i != comparison_protocol_axis(sweep))
			text_add(&text, "%s%s=%s", text.size ? ", " : "", sweep->parameters[i].name,
				 sweep_value_at(sweep, point, i)->label);
	return text.bytes;
}

/* Names the clear changes of the first pair that has any. */
static void summarize(const struct compared_pair *pair, struct text *clear)
{
	if (clear->size || pair->divergence.kind == DIVERGENCE_NONE)
		return;
	for (const struct sweep_change *at = pair->changes->of;
	     at < pair->changes->of + SWEEP_CHANGES; at++)
		if (sweep_change_is_clear(at)) {
			text_add(clear, "%s%s ", clear->size ? ", " : "", at->label);
			add_size(clear, at);
		}
	if (clear->size && pair->point[0])
		text_add(clear, " at %s", pair->point);
}

char *version_changes_report(const struct sweep *sweep, const char *name, const char *folder,
			     const struct search_limits *limits, FILE *out, json_t *document)
{
	const size_t points = (size_t)sweep->point_count, stride = version_changes_stride(sweep);
	struct sweep_changes *changes = sweep_changes_read(folder, points, stride);
	json_t *list = json_array();
	struct text clear = {0};
	bool compares_metrics = false;
	unsigned kinds = 0; /* A set of enum divergence_kind. */

	for (size_t i = 0; changes && i < points; i++) {
		if (i / stride % 2)
			continue;
		struct scenario *scenario = sweep_scenario(sweep, i + stride,
							   &(struct complaints){0});

		assert(scenario);
		struct compared_pair pair = {
			other_parameters(sweep, i), sweep->seeds[1] - sweep->seeds[0] + 1,
			.declarations = changed_declarations(scenario->base.versions),
			.changes = &changes[i]};

		find_divergence(&pair, sweep, scenario, limits);
		kinds |= 1U << pair.divergence.kind;
		compares_metrics |= changes[i].of->truncated < pair.seeds;
		if (out)
			print_pair(out, &pair);
		summarize(&pair, &clear);
		json_array_append_new(list, pair_json(&pair));
		json_decref(pair.declarations);
		free(pair.point);
		scenario_free(scenario);
	}
	put(document, "changes", list);
	char *identical = text_printf("all runs are identical in %s", name);
	char *words = text_printf("%s%s%s",
				  kinds == 1U << DIVERGENCE_NONE ? identical
				  : kinds >> DIVERGENCE_STEP & 1 ? "the versions differ"
								 : "the steps are incomparable",
				  clear.size ? ": "
				  : kinds > 1 && compares_metrics
					  ? ", without a clear change of a metric"
					  : "",
				  clear.size ? clear.bytes : "");

	free(identical);
	free(clear.bytes);
	free(changes);
	return words;
}
