/* See plot_spec.h. */
#include "sim/results/sweep/plot_spec.h"

#include <assert.h>
#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/text_buffer.h"
#include "sim/results/metrics/metrics.h"
#include "sim/results/sweep/sweep_parameter.h"
#include "sim/results/sweep/sweep_subset.h"

#define REFERENCE "reference="

enum { WORDS_MAX = 128, LIST_MAX = 1700 };

static const char forms[] =
	"METRIC vs PARAMETER, METRIC vs METRIC, METRIC vs time, cdf METRIC, heatmap METRIC vs "
	"PARAMETER by PARAMETER, diff METRIC by PARAMETER, bars METRIC vs PARAMETER, or stack "
	"path_latency vs PARAMETER";

struct parser {
	struct plot_spec *spec;
	const struct sweep_plot_parameter *parameters;
	size_t parameter_count;
	const struct metric_columns *protocol_metrics;
	char *error;
	char *words[WORDS_MAX + 1];                  /* Ended by NULL. */
	const char *reference_start, *reference_end; /* That option in the unsplit text, or NULL. */
	size_t next;
	bool used[SWEEP_DATA_PARAMETERS_MAX];
	char *name, *log, *statistic, *base, *ranges[2], *titles[2], *reference, *credit, *window;
	char *layout, *columns, *periods, *table;
};

/* ---- Words ----------------------------------------------------------------------------------- */

/* Splits at spaces outside quotes, and removes the quotes. A quote opens at the start of a word, or
 * after `=` or a comma, so an apostrophe inside a word is an ordinary character. */
static bool split_words(struct parser *parser, const char *text)
{
	char *to = parser->spec->words;
	size_t count = 0;

	if (strlen(text) >= PLOT_SPEC_MAX)
		return sweep_plot_error(parser->error, "it is longer than %d bytes",
					PLOT_SPEC_MAX - 1);
	while (*(text += strspn(text, " \t\r\n"))) {
		const char *start = text;

		if (strcspn(text, " \t\r\n") == strlen("and") &&
		    !strncmp(text, "and", strlen("and"))) {
			parser->spec->next = text + strlen("and");
			break;
		}
		if (count == WORDS_MAX)
			return sweep_plot_error(parser->error, "it has more than %d words",
						WORDS_MAX);
		parser->words[count++] = to;
		for (; *text && !strchr(" \t\r\n", *text); text++) {
			if (!strchr("\"'", *text) || (text > start && !strchr("=,", text[-1]))) {
				*to++ = *text;
				continue;
			}
			const char *end = strchr(text + 1, *text);

			if (!end)
				return sweep_plot_error(parser->error, "a quote is not closed");
			to = mempcpy(to, text + 1, (size_t)(end - text - 1));
			text = end;
		}
		*to++ = '\0';
		if (!strncmp(parser->words[count - 1], REFERENCE, strlen(REFERENCE))) {
			parser->reference_start = start;
			parser->reference_end = text;
		}
	}
	return true;
}

char *plot_spec_with_directory(const char *text, const char *directory)
{
	char error[SWEEP_PLOT_ERROR_MAX];
	struct plot_spec spec;
	struct parser parser = {.spec = &spec, .error = error};
	const char *file = NULL;

	if (!split_words(&parser, text) || !parser.reference_start)
		return copy_text(text);
	for (char **word = parser.words; *word; word++)
		if (!strncmp(*word, REFERENCE, strlen(REFERENCE)))
			file = *word + strlen(REFERENCE);
	assert(file);
	char *path = path_join(directory, file);
	const char *mark = strchr(path, '"') ? "'" : "\"";
	char *result = text_printf("%.*s" REFERENCE "%s%s%s%s",
				   (int)(parser.reference_start - text), text, mark, path, mark,
				   parser.reference_end);

	free(path);
	return result;
}

static char *next_word(struct parser *parser)
{
	return parser->words[parser->next] ? parser->words[parser->next++] : NULL;
}

static bool accept_word(struct parser *parser, const char *word)
{
	const char *next = parser->words[parser->next];

	return next && !strcmp(next, word) && next_word(parser);
}

/* Reports a word that is not among `names`. */
static bool reject_word(struct parser *parser, const char *what, const char *word,
			const char *const *names, size_t count)
{
	const char *near = did_you_mean(word, names, count);
	char list[LIST_MAX] = "";

	if (near)
		return sweep_plot_error(parser->error, "unknown %s \"%.80s\"; did you mean %s?",
					what, word, near);
	for (size_t i = 0, length = 0; i < count && length < sizeof(list); i++)
		length += (size_t)snprintf(list + length, sizeof(list) - length, "%s%s",
					   i ? ", " : "", names[i]);
	return sweep_plot_error(parser->error, "unknown %s \"%.80s\"; accepted: %s", what, word,
				count ? list : "none, because the sweep varies nothing");
}

/* ---- Metrics and parameters ------------------------------------------------------------------ */

/* Sets metric 0 or 1 of the plot. A built-in column hides a protocol's metric of the same name,
 * which hides a derived metric. */
static bool set_metric(struct parser *parser, unsigned which, const char *word)
{
	struct plot_spec *spec = parser->spec;

	spec->metrics[which] = sweep_metric_find_in(parser->protocol_metrics, word,
						    &spec->protocol_metrics[which]);
	for (size_t i = 0; !spec->metrics[which] && i < SWEEP_DERIVED_METRICS; i++)
		if (!strcmp(word, sweep_derived_metrics[i].name))
			spec->metrics[which] = &sweep_derived_metrics[i];
	return spec->metrics[which] != NULL;
}

/* Makes the plot read `metric` from the series of the runs. */
static void use_series(struct plot_spec *spec, struct sweep_metric metric)
{
	metric.whole_series = true;
	spec->protocol_metrics[0].metric = metric;
	spec->metrics[0] = &spec->protocol_metrics[0].metric;
	spec->series = true;
}

bool plot_spec_reads_series(const struct plot_spec *spec)
{
	return spec->metrics[0]->series_key || (spec->metrics[1] && spec->metrics[1]->series_key);
}

/* Over time, the two metrics of doubt are gauges. Only a latency has a former definition there. */
static struct sweep_metric metric_over_time(const struct sweep_metric *metric)
{
	struct sweep_metric timed = *metric;

	if (sweep_metric_is(metric, "in_doubt"))
		return (struct sweep_metric){"in_doubt", "transactions in doubt", QUANTITY_NUMBER,
					     .series_key = "in_doubt"};
	if (sweep_metric_is(metric, "in_doubt_longest"))
		return (struct sweep_metric){"in_doubt_longest",
					     sweep_metrics[FIGURE_BLOCKED_LONGEST].title,
					     QUANTITY_DURATION, .series_key = "in_doubt_longest"};
	if (sweep_metric_is(metric, "availability") && metric->only.is_former &&
	    !sweep_filter_count(metric->only))
		timed = sweep_metrics[FIGURE_AVAILABILITY];
	return timed;
}

static bool use_time(struct parser *parser)
{
	struct sweep_metric metric = metric_over_time(parser->spec->metrics[0]);
	const char *name = sweep_metric_expand(
		sweep_metric_base(&metric),
		&(struct sweep_filter){.is_former = metric.only.is_former});
	struct estimator storage;

	if (metric.column || estimator_named(name, &storage))
		metric.series_key = sweep_metric_base(&metric);
	if (latency_metric_named(sweep_metric_base(&metric)).kind == LATENCY_TAIL)
		return sweep_plot_error(parser->error,
					"%s is not measured over time; use `vs period`, with or "
					"without periods=1s..2s,2s..3s",
					metric.name);
	parser->spec->form = PLOT_FORM_TIME;
	use_series(parser->spec, metric);
	return metric.series_key ||
	       sweep_plot_error(
		       parser->error,
		       "%s is not measured over time; accepted: throughput, availability, "
		       "timely, in_doubt, in_doubt_longest, "
		       "aborts, latency_mean, latency_max, a percentile such as latency_p90, a "
		       "path_ metric, utilization, disk_utilization, or a protocol's own metric",
		       metric.name);
}

static bool reject_name(struct parser *parser, const char *word, bool parameters, bool metrics)
{
	if (metrics && !fnmatch("@(region|operation|period|outcome).*", word, FNM_EXTMATCH))
		return sweep_plot_error(
			parser->error,
			"unknown metric \"%.120s\"; accepted: a name such as "
			"region.east.operation.put.period.during.latency_p90, with a region and an "
			"operation of this sweep; an outcome is success, refusal, timeout or "
			"unrefused; a period is " PERIODS_ACCEPTED,
			word);
	const char **names = memory_checked(calloc(parser->parameter_count + sweep_metric_count +
							   SWEEP_DERIVED_METRICS +
							   METRIC_COLUMNS_MAX,
						   sizeof(*names)));
	size_t count = 0;

	for (size_t i = 0; parameters && i < parser->parameter_count; i++)
		names[count++] = parser->parameters[i].key;
	for (size_t i = 0; metrics && i < parser->protocol_metrics->count; i++)
		names[count++] = parser->protocol_metrics->list[i].name;
	for (size_t i = 0; metrics && i < sweep_metric_count; i++)
		names[count++] = sweep_metrics[i].name;
	for (size_t i = 0; metrics && i < SWEEP_DERIVED_METRICS; i++)
		names[count++] = sweep_derived_metrics[i].name;
	reject_word(parser,
		    !metrics     ? "parameter"
		    : parameters ? "parameter or metric"
				 : "metric",
		    word, names, count);
	free(names);
	return false;
}

/* Returns the number of parameters whose key is `word` or ends with it, and stores one of them. */
static size_t match_parameters(const struct parser *parser, const char *word, unsigned *found)
{
	size_t matches = 0, length = strlen(word);

	for (unsigned i = 0; i < parser->parameter_count; i++) {
		const char *key = parser->parameters[i].key;
		size_t prefix = strlen(key) - length;

		if (strlen(key) < length || strcmp(key + prefix, word) != 0 ||
		    (prefix && key[prefix - 1] != '.'))
			continue;
		*found = i;
		if (!prefix)
			return 1;
		matches++;
	}
	return matches;
}

const struct sweep_split *plot_spec_split(const struct plot_spec *spec, unsigned kind)
{
	for (unsigned i = 0; i < spec->splits.count; i++)
		if (spec->splits.list[i].kind == kind)
			return &spec->splits.list[i];
	return NULL;
}

struct sweep_filter plot_spec_filter(const struct plot_spec *spec,
				     const struct sweep_metric *metric)
{
	struct sweep_filter filter = metric->only;

	for (unsigned i = 0; i < spec->splits.count; i++) {
		const struct sweep_split *split = &spec->splits.list[i];

		filter.of[split->kind] = split->values[split->fixed < 0 ? split->value_count - 1
									: (unsigned)split->fixed];
	}
	return filter;
}

static bool list_classes(struct parser *parser, struct sweep_split *split)
{
	const struct class_list *classes = &parser->protocol_metrics->classes;

	for (unsigned i = 0; i < classes->count; i++)
		if (classes->list[i].dimension == split->kind)
			split->values[split->value_count++] = classes->list[i].name;
	return split->value_count ||
	       sweep_plot_error(parser->error,
				"the sweep has no metrics by %s; they need %s, and a sweep "
				"that was run by a release after 1.2.0",
				split_names[split->kind],
				split->kind == DIMENSION_REGION ? "clients in network.regions"
								: "clients");
}

/* Sets the values of the parameter `period` from a list with commas. */
static bool list_periods(struct parser *parser, const char *text, struct sweep_split *split)
{
	char *rest = parser->spec->periods;
	struct period period;

	snprintf(rest, sizeof(parser->spec->periods), "%s", text);
	split->value_count = 0;
	for (const char *value; (value = strsep(&rest, ","));) {
		if (!*value || !period_parse(value, &period))
			return sweep_plot_error(
				parser->error,
				"invalid period \"%.80s\"; accepted: " PERIODS_ACCEPTED, value);
		for (unsigned i = 0; i < split->value_count; i++)
			if (quantity_same(split->values[i], value))
				return sweep_plot_error(parser->error,
							"the period %s is given twice", value);
		if (split->value_count == PERIODS_MAX)
			return sweep_plot_error(parser->error, "it has more than %d periods",
						PERIODS_MAX);
		split->values[split->value_count++] = value;
	}
	return true;
}

/* Appends the parameter `region`, `operation`, `period` or `outcome` if `word` names it, unless the
 * sweep varies a key of that name. `value` is that of a `where` clause, or NULL. */
static bool add_split(struct parser *parser, const char *word, const char *value)
{
	struct plot_spec *spec = parser->spec;
	unsigned kind = 0, found;

	while (kind < SPLITS && strcmp(word, split_names[kind]) != 0)
		kind++;
	if (kind == SPLITS || match_parameters(parser, word, &found))
		return true;
	struct sweep_split *split = &spec->splits.list[spec->splits.count++];

	split->kind = kind;
	if (kind == SPLIT_OUTCOME) {
		memcpy(split->values, sweep_outcome_names, sizeof(sweep_outcome_names));
		split->value_count = value ? SWEEP_ANY_OUTCOME : SWEEP_UNREFUSED;
	} else if (kind == SPLIT_PERIOD
			   ? !list_periods(parser, value ? value : "before,during,after", split)
			   : !list_classes(parser, split)) {
		return false;
	}
	spec->parameters[parser->parameter_count++] = (struct sweep_plot_parameter){
		.key = split_names[kind],
		.values = split->values,
		.value_count = split->value_count};
	return true;
}

static bool can_split(const struct sweep_metric *metric)
{
	const char *name = sweep_metric_base(metric);

	return sweep_subset_has_metric(name) || !strcmp(name, "aborts") || !strcmp(name, "latency");
}

static bool can_split_by_outcome(const char *name)
{
	const struct latency_metric latency = latency_metric_named(name);

	return latency.kind == LATENCY_PERCENTILE || latency.kind == LATENCY_MEAN ||
	       !strcmp(name, "latency") || !strcmp(name, "invoked");
}

static bool check_split(const struct parser *parser, const struct sweep_metric *metric,
			unsigned kind)
{
	const bool is_parameter = plot_spec_split(parser->spec, kind) != NULL;

	if (!is_parameter && !metric->only.of[kind])
		return true;
	if (is_parameter && metric->only.of[kind])
		return sweep_plot_error(parser->error, "%s already selects the %s", metric->name,
					split_names[kind]);
	if (kind == SPLIT_PERIOD && parser->spec->form == PLOT_FORM_TIME)
		return sweep_plot_error(parser->error,
					"period does not apply to `vs time`; use xrange");
	if (kind == SPLIT_OUTCOME && !can_split_by_outcome(sweep_metric_base(metric)))
		return sweep_plot_error(
			parser->error,
			"%s is not measured by outcome; accepted: a percentile such "
			"as latency_p99, latency_mean, latency_max, invoked",
			sweep_metric_base(metric));
	return can_split(metric) ||
	       sweep_plot_error(parser->error,
				"%s is not measured by %s; accepted: a percentile such as "
				"latency_p90, latency_mean, latency_max, the path_ and tail_ "
				"metrics, availability, throughput, invoked, aborts",
				sweep_metric_base(metric), split_names[kind]);
}

/* Applies `where` and the option `periods` to the splits, and checks them against the metrics. */
static bool finish_splits(struct parser *parser)
{
	struct plot_spec *spec = parser->spec;
	const size_t first = parser->parameter_count - spec->splits.count;
	const char *periods = parser->periods;

	for (unsigned i = 0; i < spec->splits.count; i++) {
		struct sweep_split *split = &spec->splits.list[i];

		split->fixed = spec->fixed[first + i];
		if (!periods || split->kind != SPLIT_PERIOD || split->fixed >= 0)
			continue;
		if (!list_periods(parser, periods, split))
			return false;
		spec->parameters[first + i].value_count = split->value_count;
		periods = NULL;
	}
	for (unsigned i = 0; i < 2 && spec->metrics[i]; i++)
		for (unsigned kind = 0; kind < SPLITS; kind++)
			if (!check_split(parser, spec->metrics[i], kind))
				return false;
	return !periods ||
	       sweep_plot_error(parser->error, "periods needs `vs period` or `by period`");
}

static bool use_parameter(struct parser *parser, const char *word, unsigned *found)
{
	if (!add_split(parser, word, NULL))
		return false;
	size_t matches = match_parameters(parser, word, found);

	if (!matches)
		return reject_name(parser, word, true, false);
	if (matches > 1)
		return sweep_plot_error(parser->error,
					"\"%.80s\" matches several parameters; write the whole "
					"key, such as %s",
					word, parser->parameters[*found].key);
	if (parser->used[*found])
		return sweep_plot_error(parser->error, "the parameter %s is used twice",
					parser->parameters[*found].key);
	parser->used[*found] = true;
	return true;
}

static bool find_value(struct parser *parser, unsigned parameter, const char *text, unsigned *found)
{
	const struct sweep_plot_parameter *of = &parser->parameters[parameter];

	for (*found = 0; *found < of->value_count; ++*found)
		if (!strcmp(of->values[*found], text))
			return true;
	for (*found = 0; *found < of->value_count; ++*found)
		if (sweep_parameter_matches(of, *found, text))
			return true;
	return reject_word(parser, "value", text, of->values, of->value_count);
}

/* ---- Clauses --------------------------------------------------------------------------------- */

static bool parse_x(struct parser *parser, const char *word)
{
	struct plot_spec *spec = parser->spec;
	unsigned found = 0;

	if (spec->x >= 0 || spec->series || spec->metrics[1] || spec->form == PLOT_FORM_CDF)
		return sweep_plot_error(parser->error, "unexpected `vs`; accepted: %s", forms);
	const bool is_lines = spec->form == PLOT_FORM_LINES && !spec->bars;
	/* A protocol's metric may have the name `period` or `outcome`. */
	const bool is_metric = is_lines &&
			       (!strcmp(word, split_names[SPLIT_PERIOD]) ||
				!strcmp(word, split_names[SPLIT_OUTCOME])) &&
			       sweep_metric_find_in(parser->protocol_metrics, word,
						    &spec->protocol_metrics[1]);

	if (!is_metric && !add_split(parser, word, NULL))
		return false;
	if (spec->stacked && !strcmp(word, "time") && !match_parameters(parser, word, &found))
		return use_time(parser);
	if (is_lines && !match_parameters(parser, word, &found)) {
		spec->form = PLOT_FORM_TRADEOFF;
		return set_metric(parser, 1, word) ||
		       (!strcmp(word, "time") ? use_time(parser)
					      : reject_name(parser, word, true, true));
	}
	if (!use_parameter(parser, word, &found))
		return false;
	spec->x = (int)found;
	return true;
}

static bool parse_by(struct parser *parser, char *list)
{
	struct plot_spec *spec = parser->spec;

	for (const char *word; (word = strsep(&list, ","));) {
		unsigned found = 0;

		if (!*word && !list) { /* "by a, b" */
			list = next_word(parser);
			continue;
		}
		if (!use_parameter(parser, word, &found))
			return false;
		spec->by[spec->by_count++] = found;
	}
	return true;
}

static bool parse_where(struct parser *parser, char *condition)
{
	const char *key = strsep(&condition, "=");
	unsigned parameter = 0, value = 0;

	if (!condition)
		return sweep_plot_error(parser->error, "expected PARAMETER=VALUE after `where`");
	if (!add_split(parser, key, condition) || !use_parameter(parser, key, &parameter) ||
	    !find_value(parser, parameter, condition, &value))
		return false;
	parser->spec->fixed[parameter] = (int)value;
	return true;
}

static bool parse_option(struct parser *parser, char *word)
{
	static const char *const names[] = {"name",   "log",    "stat",    "base",      "xrange",
					    "yrange", "xlabel", "ylabel",  "reference", "credit",
					    "window", "layout", "columns", "periods",   "table"};
	char **const targets[] = {&parser->name,      &parser->log,       &parser->statistic,
				  &parser->base,      &parser->ranges[0], &parser->ranges[1],
				  &parser->titles[0], &parser->titles[1], &parser->reference,
				  &parser->credit,    &parser->window,    &parser->layout,
				  &parser->columns,   &parser->periods,   &parser->table};
	const size_t count = sizeof(names) / sizeof(names[0]);
	const char *key = strsep(&word, "=");

	if (!word)
		return sweep_plot_error(parser->error,
					"unexpected word \"%.80s\"; accepted: vs, by, where, or "
					"OPTION=VALUE (quote a value that has spaces)",
					key);
	for (size_t i = 0; i < count; i++) {
		if (strcmp(key, names[i]) != 0)
			continue;
		if (*targets[i])
			return sweep_plot_error(parser->error, "%s is given twice", key);
		*targets[i] = word;
		return true;
	}
	return reject_word(parser, "option", key, names, count);
}

static bool parse_clause(struct parser *parser, char *word)
{
	if (strcmp(word, "vs") != 0 && strcmp(word, "by") != 0 && strcmp(word, "where") != 0)
		return parse_option(parser, word);
	char *argument = next_word(parser);

	if (!argument)
		return sweep_plot_error(parser->error, "expected a parameter after `%s`", word);
	if (!strcmp(word, "vs"))
		return parse_x(parser, argument);
	return !strcmp(word, "by") ? parse_by(parser, argument) : parse_where(parser, argument);
}

static bool parse_words(struct parser *parser)
{
	struct plot_spec *spec = parser->spec;

	spec->form = accept_word(parser, "cdf")       ? PLOT_FORM_CDF
		     : accept_word(parser, "heatmap") ? PLOT_FORM_HEATMAP
		     : accept_word(parser, "diff")    ? PLOT_FORM_DIFFERENCE
						      : PLOT_FORM_LINES;
	/* In `stack vs nodes`, the first word is a protocol's metric. */
	bool starts_with_metric = parser->words[1] && !strcmp(parser->words[1], "vs") &&
				  set_metric(parser, 0, parser->words[0]);

	spec->stacked = spec->form == PLOT_FORM_LINES && !starts_with_metric &&
			accept_word(parser, "stack");
	spec->bars = spec->stacked ||
		     (spec->form == PLOT_FORM_LINES && accept_word(parser, "bars"));
	char *word = next_word(parser);

	if (!word)
		return sweep_plot_error(parser->error, "expected %s", forms);
	if (!set_metric(parser, 0, word) && spec->form == PLOT_FORM_CDF && !strcmp(word, "latency"))
		use_series(spec,
			   (struct sweep_metric){word, word, QUANTITY_DURATION, .series_key = word,
						 .only.is_former = sweep_metric_counts_refusals(
							 parser->protocol_metrics)});
	if (spec->stacked && !sweep_metric_parts(spec->metrics[0]))
		return sweep_plot_error(parser->error,
					"cannot stack \"%.80s\"; accepted: path_latency for all "
					"operations, or tail_latency for the slowest 1%%",
					word);
	if (!spec->metrics[0])
		return reject_name(parser, word, false, true);
	while ((word = next_word(parser)))
		if (!parse_clause(parser, word))
			return false;
	if ((spec->x < 0 && (spec->form == PLOT_FORM_LINES || spec->form == PLOT_FORM_HEATMAP)) ||
	    (!spec->by_count && spec->form == PLOT_FORM_DIFFERENCE) ||
	    (spec->by_count != 1 && spec->form == PLOT_FORM_HEATMAP))
		return sweep_plot_error(parser->error, "expected %s", forms);
	return true;
}

/* ---- The file name --------------------------------------------------------------------------- */

bool plot_spec_valid_name(const char *name)
{
	for (const char *at = name; *at; at++)
		if (!isalnum((unsigned char)*at) && (at == name || !strchr("_-.", *at)))
			return false;
	return *name && strlen(name) <= PLOT_NAME_MAX;
}

static void extend_name(char name[PLOT_NAME_MAX + 1], const char *keyword, const char *word)
{
	size_t length = strlen(name);

	snprintf(name + length, PLOT_NAME_MAX + 1 - length, "%s%s%s", length ? "-" : "", keyword,
		 word);
	for (char *at = name + length; *at; at++)
		if (!isalnum((unsigned char)*at) && !strchr("_-.", *at))
			*at = '_';
}

static const char *short_key(const struct parser *parser, unsigned parameter)
{
	const char *key = parser->parameters[parameter].key, *dot = strrchr(key, '.');
	unsigned found;

	return dot && match_parameters(parser, dot + 1, &found) == 1 ? dot + 1 : key;
}

static const char *requested_name(const struct sweep_metric *metric)
{
	return metric->requested ? metric->requested : metric->name;
}

/* The default name repeats the specification, such as "failover-vs-election_timeout-by-nodes". */
static bool set_name(struct parser *parser)
{
	static const char *const prefixes[] = {"", "", "cdf-", "heatmap-", "diff-", ""};
	struct plot_spec *spec = parser->spec;

	spec->named = parser->name != NULL;
	if (spec->named) {
		snprintf(spec->name, sizeof(spec->name), "%s", parser->name);
		return plot_spec_valid_name(parser->name) ||
		       sweep_plot_error(parser->error,
					"invalid name; accepted: up to %d letters, digits and the "
					"characters _-. that start with a letter or digit",
					PLOT_NAME_MAX);
	}
	assert(spec->metrics[0]); /* Every form has a metric. */
	extend_name(spec->name,
		    spec->stacked ? "stack-"
		    : spec->bars  ? "bars-"
				  : prefixes[spec->form],
		    requested_name(spec->metrics[0]));
	if (spec->form == PLOT_FORM_TIME)
		extend_name(spec->name, "vs-", "time");
	if (spec->metrics[1] || spec->x >= 0)
		extend_name(spec->name, "vs-",
			    spec->metrics[1] ? requested_name(spec->metrics[1])
					     : short_key(parser, (unsigned)spec->x));
	for (unsigned i = 0; i < spec->by_count; i++)
		extend_name(spec->name, i ? "" : "by-", short_key(parser, spec->by[i]));
	for (size_t i = 0; i < parser->parameter_count; i++)
		if (spec->fixed[i] >= 0)
			extend_name(spec->name, "", parser->parameters[i].values[spec->fixed[i]]);
	if (parser->statistic)
		extend_name(spec->name, "", parser->statistic);
	if (parser->window)
		extend_name(spec->name, "", parser->window);
	return true;
}

/* ---- Roles of the parameters ----------------------------------------------------------------- */

/* A trade-off curve follows the numeric parameter with the most values that has no other role. */
static void choose_path(struct parser *parser)
{
	size_t most = 0;

	for (unsigned i = 0; i < parser->parameter_count; i++) {
		const struct sweep_plot_parameter *parameter = &parser->parameters[i];

		if (parser->used[i] || parameter->value_count < 2 ||
		    parameter->value_count < most ||
		    sweep_parameter_kind(parameter) == QUANTITY_TEXT)
			continue;
		most = parameter->value_count;
		parser->spec->x = (int)i;
	}
	if (most)
		parser->used[parser->spec->x] = true;
}

/* Without `vs`, the compared parameter moves to the x axis. */
static bool choose_base(struct parser *parser)
{
	struct plot_spec *spec = parser->spec;

	spec->compared = spec->by[0];
	if (parser->parameters[spec->compared].value_count < 2)
		return sweep_plot_error(parser->error, "a difference needs two values of %s",
					parser->parameters[spec->compared].key);
	if (spec->x < 0) {
		spec->x = (int)spec->compared;
		memmove(spec->by, spec->by + 1, --spec->by_count * sizeof(spec->by[0]));
	}
	return !parser->base || find_value(parser, spec->compared, parser->base, &spec->base);
}

static bool assign_roles(struct parser *parser)
{
	struct plot_spec *spec = parser->spec;
	bool difference = spec->form == PLOT_FORM_DIFFERENCE;
	double curves = 1;

	if (spec->form == PLOT_FORM_TRADEOFF)
		choose_path(parser);
	if (difference && !choose_base(parser))
		return false;
	for (unsigned i = 0; i < parser->parameter_count; i++) {
		const struct sweep_plot_parameter *parameter = &parser->parameters[i];

		if (parser->used[i])
			continue;
		if (parameter->value_count < 2)
			spec->fixed[i] = 0;
		else if (spec->form != PLOT_FORM_HEATMAP)
			spec->by[spec->by_count++] = i;
		else
			return sweep_plot_error(parser->error,
						"a heat map shows two parameters; select a value "
						"of the others, as in `where %s=%s`",
						parameter->key, parameter->values[0]);
	}
	for (unsigned i = 0; i < spec->by_count; i++)
		curves *= (double)(parser->parameters[spec->by[i]].value_count -
				   (difference && spec->by[i] == spec->compared));
	if (spec->stacked && spec->form == PLOT_FORM_TIME && spec->by_count)
		return sweep_plot_error(parser->error,
					"a stack against time shows one point; select it as in "
					"`where %s=%s`, and add other panels with `and`",
					parser->parameters[spec->by[0]].key,
					parser->parameters[spec->by[0]].values[0]);
	return curves <= (double)PLOT_CURVES_MAX || spec->form == PLOT_FORM_HEATMAP ||
	       sweep_plot_error(parser->error,
				"it would have %.0f curves; accepted: at most %d; select values "
				"with `where PARAMETER=VALUE`, or use a heat map",
				curves, PLOT_CURVES_MAX);
}

/* ---- Options --------------------------------------------------------------------------------- */

enum quantity_kind plot_spec_axis_kind(const struct plot_spec *spec,
				       const struct sweep_plot_parameter *parameters, unsigned axis)
{
	if (spec->form == PLOT_FORM_HEATMAP)
		return QUANTITY_TEXT;
	if (spec->form == PLOT_FORM_CDF)
		return axis ? QUANTITY_FRACTION : spec->metrics[0]->kind;
	if (!axis && spec->form == PLOT_FORM_TIME)
		return QUANTITY_DURATION;
	if (axis || spec->form == PLOT_FORM_TRADEOFF)
		return spec->metrics[!axis]->kind;
	return !spec->bars && sweep_parameter_is_numeric(&parameters[spec->x])
		       ? sweep_parameter_kind(&parameters[spec->x])
		       : QUANTITY_TEXT;
}

static bool set_statistic(struct parser *parser)
{
	const char *text = parser->spec->stacked ? "mean" : parser->statistic;
	struct plot_spec *spec = parser->spec;
	/* The median of a fraction hides rare outages: it is 100% if most runs have none. Only
	 * the runs with an outage have its share. */
	bool has_fraction = spec->form != PLOT_FORM_CDF &&
			    !sweep_metric_is(spec->metrics[0], "outage_share") &&
			    (spec->metrics[0]->kind == QUANTITY_FRACTION ||
			     (spec->metrics[1] && spec->metrics[1]->kind == QUANTITY_FRACTION));

	spec->has_statistic = text != NULL;
	spec->statistic = (text ? !strcmp(text, "mean")
				: has_fraction || spec->form == PLOT_FORM_TIME)
				  ? STATISTIC_MEAN
				  : STATISTIC_MEDIAN;
	if (!text || !strcmp(text, "mean") || !strcmp(text, "median"))
		return true;
	if (fnmatch("p[1-9]?([0-9])?(.[0-9])", text, FNM_EXTMATCH) != 0)
		return sweep_plot_error(parser->error, "invalid stat; accepted: median, mean, or a "
						       "percentile from p1 to p99.9");
	spec->statistic = (unsigned)lround(10 * strtod(text + 1, NULL));
	return true;
}

/* The y scale of a heat map is its colour scale. */
static bool set_scales(struct parser *parser)
{
	struct plot_spec *spec = parser->spec;

	if (!parser->log)
		return true;
	if (fnmatch("@(x|y|xy|none)", parser->log, FNM_EXTMATCH) != 0)
		return sweep_plot_error(parser->error, "invalid log; accepted: x, y, xy, none");
	for (unsigned axis = 0; axis < 2; axis++)
		spec->axes[axis].scale = strchr(parser->log, "xy"[axis]) ? AXIS_SCALE_LOG
									 : AXIS_SCALE_LINEAR;
	if (spec->axes[0].scale == AXIS_SCALE_LOG &&
	    plot_spec_axis_kind(spec, parser->parameters, 0) == QUANTITY_TEXT)
		return sweep_plot_error(parser->error, "log=x needs a numeric x axis");
	if (spec->axes[1].scale == AXIS_SCALE_LOG && spec->bars)
		return sweep_plot_error(parser->error, "bars start at 0, so log=y is invalid");
	return spec->axes[1].scale != AXIS_SCALE_LOG || spec->form != PLOT_FORM_DIFFERENCE ||
	       sweep_plot_error(parser->error, "a difference can be negative, so log=y is invalid");
}

static bool set_range(struct parser *parser, unsigned axis)
{
	struct axis_options *options = &parser->spec->axes[axis];
	enum quantity_kind kind = plot_spec_axis_kind(parser->spec, parser->parameters, axis);
	char *ends[2] = {parser->ranges[axis], strstr(parser->ranges[axis], "..")};
	bool valid = ends[1] != NULL;

	if (kind == QUANTITY_TEXT)
		return sweep_plot_error(parser->error, "%crange needs a numeric axis", "xy"[axis]);
	if (valid) {
		*ends[1] = '\0';
		ends[1] += 2;
	}
	for (unsigned i = 0; valid && i < 2; i++) {
		struct quantity end = quantity_parse(ends[i]);
		bool needs_unit = kind == QUANTITY_DURATION || kind == QUANTITY_FRACTION;

		options->range[i] = end.value;
		valid = end.kind == kind ||
			(end.kind == QUANTITY_NUMBER && (!needs_unit || end.value == 0));
	}
	options->has_range = true;
	if (!valid || options->range[0] >= options->range[1])
		return sweep_plot_error(parser->error,
					"invalid %crange; accepted: an increasing range such as %s",
					"xy"[axis],
					kind == QUANTITY_DURATION   ? "100ms..2s"
					: kind == QUANTITY_FRACTION ? "90%..100%"
								    : "0..500");
	return options->scale != AXIS_SCALE_LOG || options->range[0] > 0 ||
	       sweep_plot_error(parser->error, "a logarithmic %crange must start above 0",
				"xy"[axis]);
}

static bool set_window(struct parser *parser)
{
	struct quantity width = quantity_parse(parser->window);

	if (parser->spec->form != PLOT_FORM_TIME)
		return sweep_plot_error(parser->error, "window applies only to METRIC vs time");
	if (width.kind != QUANTITY_DURATION || width.value < 1e3 || width.value > 1e18)
		return sweep_plot_error(
			parser->error,
			"invalid window; accepted: a duration of at least 1us, such as 200ms");
	parser->spec->window = llround(width.value);
	return true;
}

static bool set_layout(struct parser *parser)
{
	if (!parser->layout)
		return true;
	if (!parser->reference)
		return sweep_plot_error(parser->error, "layout needs reference=FILE");
	parser->spec->layout = !strcmp(parser->layout, "wide") ? REFERENCE_WIDE : REFERENCE_LONG;
	return parser->spec->layout == REFERENCE_WIDE || !strcmp(parser->layout, "long") ||
	       sweep_plot_error(parser->error, "invalid layout; accepted: long, wide");
}

static bool set_table(struct parser *parser)
{
	struct plot_spec *spec = parser->spec;

	if (!parser->table || !strcmp(parser->table, "false"))
		return true;
	spec->table = true;
	if (strcmp(parser->table, "true") != 0)
		return sweep_plot_error(parser->error, "invalid table; accepted: true, false");
	return (!spec->series && !spec->metrics[1]) ||
	       sweep_plot_error(parser->error,
				"table needs one value for each run, as in METRIC vs PARAMETER");
}

static bool set_options(struct parser *parser)
{
	struct plot_spec *spec = parser->spec;

	if (parser->base && spec->form != PLOT_FORM_DIFFERENCE)
		return sweep_plot_error(parser->error, "base applies only to diff");
	if (parser->statistic && spec->form == PLOT_FORM_CDF)
		return sweep_plot_error(parser->error, "stat does not apply to cdf");
	if (parser->statistic && spec->stacked && strcmp(parser->statistic, "mean") != 0)
		return sweep_plot_error(parser->error,
					"only means add up, so stack needs stat=mean");
	if (parser->statistic && spec->series && strcmp(parser->statistic, "mean") != 0 &&
	    latency_metric_named(spec->metrics[0]->series_key).kind == LATENCY_PATH)
		return sweep_plot_error(parser->error,
					"a breakdown against time pools the seeds; remove stat");
	if (parser->reference &&
	    (spec->form == PLOT_FORM_HEATMAP || spec->form == PLOT_FORM_DIFFERENCE))
		return sweep_plot_error(parser->error,
					"reference does not apply to heatmap or diff");
	if (parser->reference && spec->bars)
		return sweep_plot_error(parser->error, "reference does not apply to bars");
	if (parser->credit && !parser->reference)
		return sweep_plot_error(parser->error, "credit needs reference=FILE");
	if (parser->columns && !parser->reference)
		return sweep_plot_error(parser->error, "columns needs reference=FILE");
	spec->reference = parser->reference;
	spec->credit = parser->credit;
	spec->columns = parser->columns;
	if (!set_statistic(parser) || !set_scales(parser) || !set_layout(parser) ||
	    !set_table(parser) || (parser->window && !set_window(parser)))
		return false;
	for (unsigned axis = 0; axis < 2; axis++) {
		spec->axes[axis].title = parser->titles[axis];
		if (parser->ranges[axis] && !set_range(parser, axis))
			return false;
	}
	return true;
}

static bool parse_panel(const char *text, struct parser parser)
{
	*parser.spec = (struct plot_spec){.x = -1};
	for (size_t i = 0; i < parser.parameter_count; i++)
		parser.spec->parameters[i] = parser.parameters[i];
	parser.parameters = parser.spec->parameters;
	memset(parser.spec->fixed, -1, sizeof(parser.spec->fixed));
	return split_words(&parser, text) && parse_words(&parser) && finish_splits(&parser) &&
	       set_name(&parser) && assign_roles(&parser) && set_options(&parser);
}

static bool check_panels(struct plot_spec *first, struct parser parser)
{
	const char *next = first->next;
	struct plot_spec panel;

	parser.spec = &panel;
	for (unsigned count = 2; next; count++, next = panel.next) {
		if (count > PLOT_PANELS_MAX)
			return sweep_plot_error(parser.error, "it has more than %d panels",
						PLOT_PANELS_MAX);
		if (!parse_panel(next, parser))
			return false;
		if (first->form == PLOT_FORM_HEATMAP || panel.form == PLOT_FORM_HEATMAP)
			return sweep_plot_error(parser.error, "a heat map cannot be a panel");
		if (panel.table)
			return sweep_plot_error(parser.error,
						"only the first panel can have a table");
		if (panel.named || panel.reference)
			return sweep_plot_error(
				parser.error,
				"only the first panel can have a name or a reference");
	}
	return true;
}

bool plot_spec_parse(const char *text, const struct sweep_plot_parameter *parameters,
		     size_t parameter_count, const struct metric_columns *protocol_metrics,
		     struct plot_spec *spec, char error[SWEEP_PLOT_ERROR_MAX])
{
	char cause[SWEEP_PLOT_ERROR_MAX];
	struct parser parser = {.spec = spec,
				.parameters = parameters,
				.parameter_count = parameter_count,
				.protocol_metrics = protocol_metrics,
				.error = cause};

	if (parameter_count > SWEEP_DATA_COLUMNS_MAX)
		return sweep_plot_error(error, "a plot can have at most %d parameters",
					SWEEP_DATA_COLUMNS_MAX);
	return (parse_panel(text, parser) && check_panels(spec, parser)) ||
	       sweep_plot_error(error, "plot \"%.60s%s\": %s", text, strlen(text) > 60 ? "..." : "",
				cause);
}
