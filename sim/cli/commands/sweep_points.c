/* See sweep_points.h. */
#include "sim/cli/commands/sweep_points.h"

#include <inttypes.h>
#include <jansson.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/values.h"
#include "sim/cli/print/sweep_notes.h"
#include "sim/results/sweep/quantity.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/schema.h"
#include "sim/scenario/stored/release.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/campaign.h"
#include "sim/search/sweep_runs.h"

bool sweep_parse_vary(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct sweep_arguments *arguments = target;

	return flag_append(arguments->varied, &arguments->varied_count, SWEEP_PARAMETERS_MAX, value,
			   complaint);
}

bool sweep_parse_plot(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct sweep_arguments *arguments = target;

	return flag_append(arguments->plots, &arguments->plot_count, SWEEP_PLOTS_MAX, value,
			   complaint);
}

bool sweep_parse_seeds(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct sweep_arguments *arguments = target;

	if (arguments->has_seeds) {
		snprintf(complaint, COMPLAINT_MAX,
			 "the seeds are given more than once; accepted: one --seeds A..B");
		return false;
	}
	arguments->has_seeds = true;
	return parse_seeds(value, &arguments->seeds[0], &arguments->seeds[1], complaint);
}

bool sweep_plan_expand(struct sweep_plan *plan, const char *argument,
		       const struct sweep_arguments *arguments, const struct short_options *shorts)
{
	const struct experiment_request request = {.argument = argument,
						   .set = &arguments->set,
						   .shorts = shorts,
						   .varied = arguments->varied,
						   .varied_count = arguments->varied_count,
						   .contenders = arguments->contenders,
						   .never_restarts = arguments->never_restarts,
						   .has_axes = true,
						   .checks_limits = true,
						   .skips_limits = arguments->compares_versions};

	return experiment_expand(&plan->experiment, &request);
}

bool sweep_plan_read(struct sweep_plan *plan)
{
	struct experiment *expanded = &plan->experiment;
	char *path = copy_text(expanded->path), *name = defaults_name(path);
	struct complaints complaints = {0};
	bool read = sweep_read(&plan->sweep, path, &expanded->set,
			       (const char *const *)expanded->varied, expanded->varied_count,
			       &complaints);

	if (read) /* The saved copy has another file name. */
		tree_path_default(plan->sweep.base, "name", name);
	else
		scenario_print_errors(path, &complaints, NULL);
	if (expanded->note.size)
		text_add(&plan->notes, "%s", expanded->note.bytes);
	plan->directory = copy_text(dirname(path));
	free(name);
	free(path);
	return read;
}

void sweep_plan_free(struct sweep_plan *plan)
{
	sweep_free(&plan->sweep);
	experiment_free(&plan->experiment);
	free(plan->notes.bytes);
	free(plan->name);
	free(plan->columns);
	free(plan->directory);
}

/* ---- Messages -------------------------------------------------------------------------------- */

/* `messages` maps "LINE COLUMN TEXT" to the list of the points that have this message. */
static void collect(json_t *messages, const struct complaint *list, unsigned count, uint64_t point)
{
	for (unsigned i = 0; i < count; i++) {
		struct text key = {0};

		text_add(&key, "%u %u %s", list[i].line, list[i].column, list[i].text);
		json_t *points = json_object_get(messages, key.bytes);

		if (!points) {
			points = json_array();
			json_object_set_new_nocheck(messages, key.bytes, points);
		}
		json_t *last = json_array_get(points, json_array_size(points) - 1);

		if (!last || (uint64_t)json_integer_value(last) != point)
			json_array_append_new(points, json_integer((json_int_t)point));
		free(key.bytes);
	}
}

static uint64_t point_at(const json_t *points, size_t index)
{
	return (uint64_t)json_integer_value(json_array_get(points, index));
}

/* Describes the values that `points` use of each parameter, omitting parameters of which they use
 * all. Returns the number of points that match the description. */
static uint64_t describe_values(const struct sweep *sweep, const json_t *points, struct text *out)
{
	uint64_t matching = 1;

	for (unsigned i = 0; i < sweep->parameter_count; i++) {
		const struct sweep_parameter *parameter = &sweep->parameters[i];
		bool *used = memory_checked(calloc(parameter->value_count, sizeof(bool)));
		unsigned count = 0, listed = 0;

		for (size_t n = 0; n < json_array_size(points); n++) {
			if (!sweep_applies_at(sweep, point_at(points, n), i))
				continue;
			bool *flag = &used[sweep_value_at(sweep, point_at(points, n), i) -
					   parameter->values];

			count += !*flag;
			*flag = true;
		}
		for (unsigned v = 0; v < parameter->value_count && count < parameter->value_count;
		     v++) {
			if (used[v] && listed++ == 0)
				text_add(out, "%s%s=%s", out->size ? ", and " : "", parameter->name,
					 parameter->values[v].label);
			else if (used[v])
				text_add(out, " or %s", parameter->values[v].label);
		}
		matching *= count ? count : 1;
		free(used);
	}
	return matching;
}

static void print_points(FILE *out, const struct sweep *sweep, const json_t *points)
{
	size_t count = json_array_size(points);
	struct text values = {0};

	if (count > 1 && describe_values(sweep, points, &values) == count) {
		if (values.size)
			text_wrap(out, (unsigned)fprintf(out, "  at the %zu points with ", count),
				  4, values.bytes);
		else
			fprintf(out, "  at all %zu point%s\n", count, plural(count));
		count = 0;
	}
	for (size_t i = 0; i < count; i++) {
		char *point = sweep_point_text(sweep, point_at(points, i));

		text_wrap(out, (unsigned)fprintf(out, "  at "), 4, point);
		free(point);
	}
	free(values.bytes);
}

static void print_messages(FILE *out, const struct sweep *sweep, json_t *messages, bool errors)
{
	for (void *at = json_object_iter(messages); at; at = json_object_iter_next(messages, at)) {
		struct complaints one = {.count = errors, .odd_count = !errors};
		struct complaint *complaint = errors ? one.list : one.odd;
		char *rest = NULL;

		complaint->line = (unsigned)strtoul(json_object_iter_key(at), &rest, 10);
		complaint->column = (unsigned)strtoul(rest, &rest, 10);
		snprintf(complaint->text, sizeof(complaint->text), "%s", rest + 1);
		complaints_print(out, sweep->path, NULL, &one);
		print_points(out, sweep, json_object_iter_value(at));
	}
}

/* ---- Points ---------------------------------------------------------------------------------- */

/* Extends the table by the point's protocol metrics and classes. Returns true if it has new ones.
 */
static bool add_metrics(struct sweep_plan *plan, const struct scenario *scenario,
			struct complaints *complaints)
{
	unsigned known = plan->metrics.count + plan->metrics.classes.count;

	if (!metric_columns_add_scenario(&plan->metrics, scenario))
		complain(
			complaints, 0, 0,
			"the protocols of the sweep define too many metrics; accepted: at most %d, "
			"and %d regions and operation types",
			METRIC_COLUMNS_MAX, CLASSES_MAX);
	return plan->metrics.count + plan->metrics.classes.count > known;
}

/* The first valid point defines the name, the columns and the default seeds. */
static void compare_with_first(struct sweep_plan *plan, const struct scenario *scenario,
			       struct complaints *complaints)
{
	struct sweep *sweep = &plan->sweep;
	char *columns = sweep_table_header(sweep, scenario, &plan->metrics);

	if (!plan->name) {
		plan->name = copy_text(scenario->name);
		plan->columns = copy_text(columns);
		if (!sweep->has_seeds) {
			sweep->seeds[0] = scenario->first_seed;
			sweep->seeds[1] = scenario->last_seed;
		}
	}
	if (strcmp(columns, plan->columns) != 0)
		complain(complaints, 0, 0,
			 "the keys under `draw` differ between this point and the first one; "
			 "accepted: the same keys at every point");
	if (!sweep->has_seeds &&
	    (scenario->first_seed != sweep->seeds[0] || scenario->last_seed != sweep->seeds[1]))
		complain(complaints, 0, 0,
			 "the seeds differ from those of the first point; give --seeds or "
			 "sweep.seeds");
	free(columns);
	if (add_metrics(plan, scenario, complaints)) {
		free(plan->columns);
		plan->columns = sweep_table_header(sweep, scenario, &plan->metrics);
	}
}

static bool validate_points(struct sweep_plan *plan, FILE *warnings)
{
	const struct sweep *sweep = &plan->sweep;
	json_t *errors = json_object(), *notes = json_object();
	struct complaints complaints;
	struct sweep_loads loads = {0};
	uint64_t invalid = 0;
	bool skips_limits = false;

	for (uint64_t point = 0; point < sweep->point_count; point++) {
		struct scenario *scenario = sweep_scenario(sweep, point, &complaints);

		if (scenario) {
			own_code_add(scenario);
			compare_with_first(plan, scenario, &complaints);
			for (unsigned i = 0; i < scenario->expectation_count; i++)
				skips_limits |= scenario->expect[i].skipped;
			sweep_loads_add(&loads, sweep, point, scenario);
			plan->longest = greater(plan->longest, scenario->heal - scenario->warmup);
		}
		invalid += complaints.count > 0;
		collect(errors, complaints.list, complaints.count, point);
		if (!complaints.count)
			collect(notes, complaints.odd, complaints.odd_count, point);
		scenario_free(scenario);
	}
	sweep_loads_end(&loads, &plan->notes);
	if (skips_limits)
		text_add(&plan->notes, "The shipped limits on performance are for the unchanged "
				       "scenario, so they were not checked.\n");
	fflush(stdout);
	print_messages(stderr, sweep, errors, true);
	if (invalid)
		complain_of("%s: %" PRIu64 " of %" PRIu64 " point%s %s invalid", sweep->path,
			    invalid, sweep->point_count, plural(sweep->point_count),
			    invalid == 1 ? "is" : "are");
	else
		print_messages(warnings, sweep, notes, false);
	json_decref(errors);
	json_decref(notes);
	return invalid == 0 && own_code_end(sweep->path);
}

/* ---- The whole sweep ------------------------------------------------------------------------- */

static bool validate_size(const struct sweep *sweep)
{
	if (sweep->seeds[1] - sweep->seeds[0] < SEEDS_MAX / sweep->point_count)
		return true;
	complain_of("%s: the sweep has %" PRIu64 " point%s and %" PRIu64
		    " seed%s; accepted: at most %" PRIu64 " runs",
		    sweep->path, sweep->point_count, plural(sweep->point_count),
		    sweep->seeds[1] - sweep->seeds[0] + 1,
		    plural(sweep->seeds[1] - sweep->seeds[0] + 1), SEEDS_MAX);
	return false;
}

/* A second column of the same name would make sweep.csv ambiguous. */
static bool validate_names(const struct sweep_plan *plan)
{
	const char *rest = plan->columns;

	for (unsigned i = 0; i < plan->sweep.parameter_count; i++) {
		const char *name = plan->sweep.parameters[i].name;
		size_t length = strlen(name);

		rest += length;
		for (const char *at = rest; at; at = strchr(at + 1, ','))
			if (!strncmp(at + 1, name, length) && strchr(",\n", at[1 + length])) {
				complain_of("%s: the parameter \"%s\" has the name of a column of "
					    "runs.csv; accepted: any other name",
					    plan->sweep.path, name);
				return false;
			}
		rest++;
	}
	return true;
}

/* Two spellings of one quantity, such as 1ms and 1000us, would be the same point twice. */
static bool validate_distinct(const struct sweep *sweep, const struct sweep_parameter *parameter)
{
	struct quantity *seen = memory_checked(calloc(parameter->value_count, sizeof(*seen)));
	bool distinct = true;

	for (unsigned i = 0; distinct && i < parameter->value_count; i++) {
		if (!parameter->values[i].labelled)
			seen[i] = quantity_parse(parameter->values[i].label);
		for (unsigned j = 0; distinct && j < i && seen[i].kind != QUANTITY_TEXT; j++) {
			distinct = seen[i].kind != seen[j].kind || seen[i].value != seen[j].value ||
				   seen[i].upper != seen[j].upper;
			if (!distinct)
				complain_of("%s: %s: \"%s\" and \"%s\" are the same value; "
					    "accepted: each value once",
					    sweep->path, parameter->name,
					    parameter->values[j].label, parameter->values[i].label);
		}
	}
	free(seen);
	return distinct;
}

static size_t first_invalid_plot(struct sweep_plan *plan, char error[SWEEP_PLOT_ERROR_MAX])
{
	const struct sweep *sweep = &plan->sweep;
	struct sweep_plot_parameter parameters[SWEEP_PARAMETERS_MAX];
	const char **labels[SWEEP_PARAMETERS_MAX];

	for (unsigned i = 0; i < sweep->parameter_count; i++) {
		const struct sweep_parameter *parameter = &sweep->parameters[i];

		labels[i] = memory_checked(calloc(parameter->value_count, sizeof(char *)));
		for (unsigned v = 0; v < parameter->value_count; v++)
			labels[i][v] = parameter->values[v].label;
		parameters[i] = (struct sweep_plot_parameter){
			.key = parameter->name,
			.values = labels[i],
			.value_count = parameter->value_count};
	}
	size_t invalid = sweep_plots_check(plan->plots, plan->plot_count, parameters,
					   sweep->parameter_count, &plan->metrics, &plan->series,
					   error);

	for (unsigned i = 0; i < sweep->parameter_count; i++)
		free(labels[i]);
	return invalid;
}

static bool validate_plots(struct sweep_plan *plan, const struct sweep_arguments *arguments)
{
	const struct sweep *sweep = &plan->sweep;
	const bool is_stored = release_was_tolerant(release_of_tree(sweep->base));
	struct complaints complaints = {0};
	char error[SWEEP_PLOT_ERROR_MAX];

	plan->plot_count = arguments->plot_count ? arguments->plot_count : sweep->plot_count;
	for (unsigned i = 0; i < plan->plot_count; i++)
		plan->plots[i] = arguments->plot_count
					 ? (struct sweep_plot_request){.spec = arguments->plots[i]}
					 : (struct sweep_plot_request){sweep->plots[i].spec,
								       plan->directory, is_stored};
	size_t invalid = first_invalid_plot(plan, error);

	if (invalid == plan->plot_count)
		return true;
	if (arguments->plot_count) {
		complain_of("--plot %s: %s", plan->plots[invalid].spec, error);
		return false;
	}
	complain(&complaints, sweep->plots[invalid].line, sweep->plots[invalid].column, "%s",
		 error);
	setting_name_origins(sweep->options, &complaints);
	scenario_print_errors(sweep->path, &complaints, NULL);
	return false;
}

bool sweep_plan_validate(struct sweep_plan *plan, const struct sweep_arguments *arguments,
			 FILE *warnings)
{
	enum { COMPARED_SEEDS = 10 };
	struct sweep *sweep = &plan->sweep;

	if (!sweep->parameter_count) {
		complain_of("%s: nothing is varied; accepted: a list such as --nodes 3,5, --vary "
			    "KEY=V1,V2, or `vary` in the "
			    "file's `sweep` section. To plot one configuration, give one value",
			    sweep->path);
		return false;
	}
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		if (!validate_distinct(sweep, &sweep->parameters[i]))
			return false;
	if (arguments->has_seeds) {
		sweep->has_seeds = true;
		memcpy(sweep->seeds, arguments->seeds, sizeof(sweep->seeds));
	}
	if (!validate_size(sweep) || !validate_points(plan, warnings))
		return false;
	/* A change needs an interval, and a scenario for tests often has only a few seeds. */
	if (arguments->compares_versions && !sweep->has_seeds &&
	    sweep->seeds[1] - sweep->seeds[0] < COMPARED_SEEDS &&
	    sweep->seeds[0] < INT64_MAX - COMPARED_SEEDS)
		sweep->seeds[1] = sweep->seeds[0] + COMPARED_SEEDS - 1;
	sweep->has_seeds = true;
	return validate_size(sweep) && validate_names(plan) && validate_plots(plan, arguments);
}
