/*
 * See samples.h. An empirical distribution is a piecewise linear quantile function with at most
 * QUANTILES_MAX points. The minimum, the median, p99, p99.9, p99.99 and the maximum are always
 * points. Each further point splits the segment that encloses the largest area with the samples'
 * quantile function, at the sample that is farthest from it. The points therefore gather at the
 * steps between modes. The tail has little area, so it needs the fixed points.
 */
#include "sim/scenario/network/samples.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/compare.h"
#include "sim/scenario/scan.h"
#include "sim/tables/latencies.h"

static const char opening[] = "samples(";

static char *trim(char *text)
{
	text += strspn(text, " \t");
	for (size_t end = strlen(text); end && isblank((unsigned char)text[end - 1]);)
		text[--end] = '\0';
	return text;
}

static bool read_option(const char *name, const char *value, struct table_latencies *samples)
{
	probability_t scale;

	if (!strcmp(name, "column")) {
		samples->column = value;
		return true;
	}
	if (!strcmp(name, "unit"))
		return (samples->unit = table_time_unit(value)) != 0;
	if (!strcmp(name, "decimal")) {
		samples->table.decimal = !strcmp(value, "point") ? MARK_POINT : MARK_COMMA;
		return !strcmp(value, "point") || !strcmp(value, "comma");
	}
	if (strcmp(name, "scale") != 0 || read_probability(value, &scale))
		return false;
	samples->scale = (double)scale / (double)PROBABILITY_ONE;
	return scale != 0;
}

/* `text` follows the opening parenthesis. Returns the file's name, or NULL if the arguments are
 * invalid. The results point into the text. */
static const char *read_arguments(char *text, struct table_latencies *samples)
{
	size_t length = strlen(text);
	bool valid = length && text[length - 1] == ')';

	text[length - valid] = '\0';
	const char *file = trim(strsep(&text, ","));

	while (valid && text) {
		char *value = strsep(&text, ",");
		const char *name = trim(strsep(&value, "="));

		valid = value && read_option(name, trim(value), samples);
	}
	return valid && *file ? file : NULL;
}

static bool read_file(const char *file, const char *scenario_path, struct table_latencies *samples)
{
	const char *slash = scenario_path ? strrchr(scenario_path, '/') : NULL;
	int folder = slash && file[0] != '/' ? (int)(slash + 1 - scenario_path) : 0;
	struct text path = {0};

	text_add(&path, "%.*s%s", folder, folder ? scenario_path : "", file);
	bool valid = table_read_latencies(path.bytes, samples);

	free(path.bytes);
	return valid;
}

/* ---- The quantiles --------------------------------------------------------------------------- */

static int compare_ranks(const void *a, const void *b)
{
	size_t x = *(const size_t *)a, y = *(const size_t *)b;

	return (x > y) - (x < y);
}

/* Returns the sum of the distances of the sorted values between two ranks from the straight line
 * through these. Stores the rank of the farthest one. */
static uint128_t segment_error(const nanoseconds *values, size_t from, size_t to, size_t *farthest)
{
	uint128_t sum = 0;
	uint64_t most = 0;

	for (size_t i = from + 1; i < to; i++) {
		uint128_t rise = (uint128_t)(values[to] - values[from]) * (i - from) / (to - from);
		uint64_t line = (uint64_t)values[from] + (uint64_t)rise,
			 value = (uint64_t)values[i];
		uint64_t distance = line > value ? line - value : value - line;

		sum += distance;
		if (distance > most) {
			most = distance;
			*farthest = i;
		}
	}
	return sum;
}

/* Selects the ranks of the points, in increasing order. Returns their number. */
static size_t select_ranks(const nanoseconds *values, size_t last, size_t ranks[QUANTILES_MAX])
{
	const size_t fixed[] = {
		0, last / 2, last * 99 / 100, last * 999 / 1000, last * 9999 / 10000, last};
	size_t count = 0;

	for (size_t i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++)
		if (!count || fixed[i] > ranks[count - 1])
			ranks[count++] = fixed[i];
	while (count < QUANTILES_MAX) {
		uint128_t worst = 0;

		for (size_t i = 0; i + 1 < count; i++) {
			size_t farthest = 0;
			uint128_t error = segment_error(values, ranks[i], ranks[i + 1], &farthest);

			if (error > worst) {
				worst = error;
				ranks[count] = farthest;
			}
		}
		if (!worst)
			break;
		qsort(ranks, ++count, sizeof(*ranks), compare_ranks);
	}
	return count;
}

/* The sample of rank r among n is the quantile r / (n - 1). The caller frees the text. */
static char *distribution_text(struct table_latencies *samples)
{
	size_t ranks[QUANTILES_MAX], last = samples->count - 1;
	unsigned decimals = 0;
	uint64_t whole = 100;
	struct text text = {0};

	qsort(samples->values, samples->count, sizeof(*samples->values), compare_int64);
	if (samples->values[0] == samples->values[last]) {
		write_duration(samples->values[0], &text);
		return text.bytes;
	}
	size_t count = select_ranks(samples->values, last, ranks);

	/* Adjacent ranks need distinct percentiles. */
	for (; decimals < 2 || whole < 2 * last; decimals++)
		whole *= 10;
	for (size_t i = 0; i < count; i++) {
		text_add(&text, i ? ", p" : "empirical(p");
		write_decimal((ranks[i] * whole + last / 2) / last, decimals, &text);
		text_add(&text, "=");
		write_duration(samples->values[ranks[i]], &text);
	}
	text_add(&text, ")");
	return text.bytes;
}

/* ---- The tree -------------------------------------------------------------------------------- */

static void expand_value(struct node *node, const char *path, struct complaints *complaints)
{
	char *arguments = copy_text(node->text + strlen(opening)), shown[QUOTE_MAX];
	struct table_latencies samples = {.scale = 1};
	const char *file = read_arguments(arguments, &samples);

	if (file && read_file(file, path, &samples)) {
		free(node->text);
		node->text = distribution_text(&samples);
	} else {
		complain(complaints, node->line, node->column, "%s: %s", quote(node->text, shown),
			 file ? samples.table.error
			      : "invalid arguments; accepted: samples(FILE), or with options as in "
				"samples(ping.csv, column=rtt, unit=ms, decimal=comma, scale=50%)");
		node->kind = NODE_BROKEN;
	}
	free(samples.values);
	free(arguments);
}

/* These keys hold the user's own text. */
static bool is_free_text(const struct node *key)
{
	return !strcmp(key->text, "shows") || !strcmp(key->text, "server") ||
	       !strcmp(key->text, "exec");
}

void samples_expand(struct node *tree, const char *path, struct complaints *complaints)
{
	if (tree->kind == NODE_TEXT && !strncmp(tree->text, opening, strlen(opening)))
		expand_value(tree, path, complaints);
	for (struct node *child = tree->first; child; child = child->next)
		if (tree->kind == NODE_LIST)
			samples_expand(child, path, complaints);
		else if (child->value && child->text && !is_free_text(child))
			samples_expand(child->value, path, complaints);
}
