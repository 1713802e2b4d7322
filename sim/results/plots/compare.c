/*
 * Compares results, seed by seed.
 *
 * Medians are told with their 95% intervals: see struct statistic.
 */
#include "sim/results/plots/compare.h"

#include "sim/base/text.h"
#include "sim/results/plots/picture.h"
#include "sim/results/plots/scripts.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/results/io/csv.h"
#include "sim/results/metrics/statistic.h"
#include "sim/results/plots/tail.h"

#define TAILS_CM        5.9 /* the panel of the tails; in a column it is as wide as that */
#define PANEL_CM        5.4 /* its height */
#define COLUMN_PANEL_CM 4.0
enum { LINES_MAX = 300, DOTS_MAX = 10000 }; /* Per result. */

/* ---- Runs ------------------------------------------------------------------------------------ */

static int by_seed(const void *a, const void *b)
{
	const struct seed_figures *x = a, *y = b;

	return (x->seed > y->seed) - (x->seed < y->seed);
}

static void add(struct compared *to, struct seed_figures figures)
{
	if (isnan(figures.value[FIGURE_REFUSALS])) /* A release before 1.9.0. */
		figures.value[FIGURE_UNREFUSED_P99] = figures.value[FIGURE_P99];
	to->seed = array_reserve(to->seed, to->seeds, 1, sizeof(*to->seed));
	to->seed[to->seeds++] = figures;
}

void compared_add(struct compared *to, const struct recorded *run)
{
	struct seed_figures figures = {.seed = run->seed, .deadline = (double)run->deadline};

	memcpy(figures.value, run->figure, sizeof(figures.value));
	add(to, figures);
	qsort(to->seed, to->seeds, sizeof(*to->seed), by_seed);
}

void compared_free(struct compared *compared)
{
	recorded_free(&compared->run);
	free(compared->seed);
	compared->seed = NULL;
	compared->seeds = 0;
}

/* Positions of the columns of runs.csv; -1 if a column is absent. */
struct table_layout {
	unsigned count;
	int seed, deadline, fingerprint, metric[RUN_FIGURES];
};

static bool read_header(const struct csv_reader *csv, struct table_layout *layout)
{
	char column[FIGURE_COLUMN_MAX];
	bool any = false;

	layout->count = csv->count;
	layout->seed = csv_find_field(csv, "seed");
	layout->fingerprint = csv_find_field(csv, "fingerprint");
	layout->deadline = csv_find_field(csv, "deadline_ns");
	for (unsigned i = 0; i < RUN_FIGURES; i++) {
		layout->metric[i] = csv_find_field(csv, figure_column(&run_figures[i], column));
		any |= layout->metric[i] >= 0;
	}
	if (layout->metric[FIGURE_P99] < 0) /* Release 08a0b99. */
		layout->metric[FIGURE_P99] = csv_find_field(csv, "p99_ns");
	return any && layout->seed >= 0;
}

/* An absent column or an empty field gives NAN. */
static bool read_number(const struct csv_reader *csv, int column, double *value)
{
	char *end;

	*value = NAN;
	if (column < 0 || !csv->field[column][0])
		return true;
	*value = strtod(csv->field[column], &end);
	return !*end && isfinite(*value) && *value >= 0;
}

static bool read_row(struct compared *to, const struct csv_reader *csv,
		     const struct table_layout *layout)
{
	char *end;

	if (csv->count != layout->count || !csv->field[layout->seed][0])
		return false;
	struct seed_figures figures = {.seed = strtoull(csv->field[layout->seed], &end, 10)};

	if (*end || !read_number(csv, layout->deadline, &figures.deadline))
		return false;
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		if (!read_number(csv, layout->metric[i], &figures.value[i]))
			return false;
	if (layout->fingerprint >= 0)
		figures.fingerprint = strtoull(csv->field[layout->fingerprint], NULL, 16);
	add(to, figures);
	return true;
}

bool compared_table(struct compared *to, const char *path, char why[RECORDED_WHY_MAX])
{
	struct table_layout layout;
	struct input input;

	if (!input_read(path, RECORDED_FILE_MAX, &input)) {
		snprintf(why, RECORDED_WHY_MAX, "cannot read %.200s: %s", path, input.error);
		return false;
	}
	struct csv_reader csv = {.next = input.text};
	bool valid = csv_next_row(&csv) && read_header(&csv, &layout);

	while (valid && csv_next_row(&csv))
		valid = read_row(to, &csv, &layout);
	free(input.text);
	if (!valid)
		snprintf(why, RECORDED_WHY_MAX,
			 "%.200s:%zu: invalid row; accepted: a header that names `seed` and the "
			 "metrics, then rows of as many comma-separated fields, with numbers such "
			 "as 0.95",
			 path, csv.row);
	else if (to->seeds)
		qsort(to->seed, to->seeds, sizeof(*to->seed), by_seed);
	return valid;
}

const struct seed_figures *compared_seed(const struct compared *compared, uint64_t seed)
{
	struct seed_figures sought = {.seed = seed};

	return bsearch(&sought, compared->seed, compared->seeds, sizeof(sought), by_seed);
}

bool compared_matches(const struct compared *compared, const struct pooled_source *source,
		      const struct pooled *pooled)
{
	uint64_t count = 0, sum = 0;

	for (size_t i = 0; i < compared->seeds; i++)
		if (compared->seed[i].seed - source->first_seed < source->seed_count) {
			count++;
			sum += compared->seed[i].fingerprint;
		}
	return count == source->seed_count && sum == pooled->fingerprints;
}

/* ---- Medians --------------------------------------------------------------------------------- */

struct estimate {
	struct statistic of;
	size_t count;  /* what it rests on */
	size_t bounds; /* of them: differences to what took over its deadline, and so maybe more */
};

/* ---- Figures, each over all seeds ------------------------------------------------------------ */

/* The first two are drawn. */
enum figure { P99, AVAILABILITY, OUTAGE, ONSET, MESSAGES, FIGURES };
static const struct {
	unsigned from; /* among those of a run */
	double scale;
	const char *name, *unit, *difference;
} spoken[FIGURES] = {
	[P99] = {FIGURE_UNREFUSED_P99, 1e-6, "p99 latency", " ms", " ms"},
	[AVAILABILITY] = {FIGURE_AVAILABILITY, 100, "availability", "%", " percentage points"},
	[OUTAGE] = {FIGURE_SERVICE_GAP, 1e-6, "longest gap", " ms", " ms"},
	[ONSET] = {FIGURE_OUTAGE, 1e-6, "outage at fault onset", " ms", " ms"},
	[MESSAGES] = {FIGURE_MESSAGES, 1, "messages per operation", "", ""},
};

static double figure_of(const struct seed_figures *seed, enum figure figure)
{
	if (figure == OUTAGE && isnan(seed->value[FIGURE_OUTAGE]))
		return NAN; /* The run had no fault. */
	return seed->value[spoken[figure].from] * spoken[figure].scale;
}

/* A latency that is the deadline is a lower bound: see metrics.h. */
static bool is_over(const struct compared *of, enum figure figure, const struct seed_figures *seed)
{
	double deadline = isfinite(seed->deadline) ? seed->deadline : (double)of->run.deadline;

	return figure == P99 && seed->value[FIGURE_UNREFUSED_P99] >= deadline;
}

/* Returns the smallest value that is only a lower bound, or INFINITY. Each seed may have its own
 * deadline. */
static double least_censored(const struct compared *of, enum figure figure)
{
	double least = INFINITY;

	for (size_t i = 0; i < of->seeds; i++)
		if (is_over(of, figure, &of->seed[i]))
			least = fmin(least, figure_of(&of->seed[i], figure));
	return least;
}

/* Of one result, or, with `base`, of its differences to that one over the seeds of both; where both
 * took over their deadlines nobody knows it. */
static struct estimate estimate_figure(const struct compared *of, const struct compared *base,
				       enum figure figure)
{
	struct bounded *values = array_new(of->seeds + 1, sizeof(*values));
	size_t count = 0, bounds = 0;

	for (size_t i = 0; i < of->seeds; i++) {
		const struct seed_figures *other = base ? compared_seed(base, of->seed[i].seed)
							: NULL;
		double value = figure_of(&of->seed[i], figure);
		unsigned over = is_over(of, figure, &of->seed[i]);

		if (base) {
			over += other && is_over(base, figure, other);
			value = other && over < 2 ? value - figure_of(other, figure) : NAN;
		}
		if (!isfinite(value))
			continue;
		values[count++] = (struct bounded){value, value};
		bounds += base && over;
	}
	struct estimate estimate = {statistic_of(values, count, STATISTIC_MEDIAN), count, bounds};

	free(values);
	return estimate;
}

/* ---- Data ------------------------------------------------------------------------------------ */

/* A line for each seed, through all results that have it. */
static void write_pairs(const struct compared *list, unsigned count, FILE *out)
{
	size_t step = list[0].seeds / LINES_MAX + 1;

	begin_block(out, "pairs", "result, p99 (ms), availability (%), seed");
	fputs("NaN NaN NaN NaN\n", out);
	for (size_t s = 0; s < list[0].seeds; s += step) {
		for (unsigned i = 0; i < count; i++) {
			const struct seed_figures *seed = compared_seed(&list[i],
									list[0].seed[s].seed);

			if (seed)
				fprintf(out, "%u %.6f %.6f %" PRIu64 "\n", i, figure_of(seed, P99),
					figure_of(seed, AVAILABILITY), seed->seed);
		}
		fputc('\n', out);
	}
	end_block(out);
}

static void write_seeds(const struct compared *list, unsigned count, FILE *out)
{
	for (unsigned i = 0; i < count; i++) {
		size_t step = list[i].seeds / DOTS_MAX + 1;
		char name[16];

		snprintf(name, sizeof(name), "seeds-%c", 'A' + (int)i);
		begin_block(out, name,
			    "result, p99 (ms), availability (%), seed, 1 if p99 is censored");
		for (size_t s = 0; s < list[i].seeds; s += step)
			fprintf(out, "%u %.6f %.6f %" PRIu64 " %d\n", i,
				figure_of(&list[i].seed[s], P99),
				figure_of(&list[i].seed[s], AVAILABILITY), list[i].seed[s].seed,
				is_over(&list[i], P99, &list[i].seed[s]));
		end_block(out);
	}
}

/* Unlike estimate_figure(), this tells whether the median and its limits are censored. */
static struct statistic median_of(const struct compared *of, enum figure figure)
{
	struct bounded *values = memory_checked(calloc(of->seeds + 1, sizeof(*values)));
	size_t count = 0;

	for (size_t i = 0; i < of->seeds; i++) {
		double value = figure_of(&of->seed[i], figure);

		if (isfinite(value))
			values[count++] = (struct bounded){
				value, is_over(of, figure, &of->seed[i]) ? INFINITY : value};
	}
	struct statistic median = statistic_of(values, count, STATISTIC_MEDIAN);

	free(values);
	return median;
}

static void write_medians(const struct compared *list, unsigned count, FILE *out)
{
	static const char *const names[] = {"median-p99", "median-availability"};

	for (unsigned figure = P99; figure <= AVAILABILITY; figure++) {
		begin_block(out, names[figure],
			    "result, median, 95% interval: low, high (the median if there are too "
			    "few seeds), 1 if the median is censored, 1 if the upper limit is");
		for (unsigned i = 0; i < count; i++) {
			struct statistic median = median_of(&list[i], (enum figure)figure);

			if (median.count)
				fprintf(out, "%u %.6f %.6f %.6f %d %d\n", i, median.value,
					isfinite(median.low) ? median.low : median.value,
					isfinite(median.high) ? median.high : median.value,
					median.censoring != CENSORED_NOT,
					median.censoring != CENSORED_NOT || isinf(median.high));
		}
		end_block(out);
	}
}

/* ---- Sizes ----------------------------------------------------------------------------------- */

static void find_extent(const struct compared *list, unsigned count, enum figure figure,
			double *least, double *most)
{
	*least = INFINITY;
	*most = -INFINITY;
	for (unsigned i = 0; i < count; i++)
		for (size_t s = 0; s < list[i].seeds; s++) {
			*least = fmin(*least, figure_of(&list[i].seed[s], figure));
			*most = fmax(*most, figure_of(&list[i].seed[s], figure));
		}
	if (!isfinite(*least))
		*least = *most = 1;
}

/* Returns false if every p99 is absent or only a bound, so that its panel would show nothing. */
static bool has_exact_p99(const struct compared *list, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		for (size_t s = 0; s < list[i].seeds; s++)
			if (isfinite(figure_of(&list[i].seed[s], P99)) &&
			    !is_over(&list[i], P99, &list[i].seed[s]))
				return true;
	return false;
}

/* A linear axis starts at 0. Censored values need room for their arrows. */
static void write_p99_axis(const struct compared *list, unsigned count, double cm, FILE *out)
{
	double least, most, timeout = INFINITY;

	find_extent(list, count, P99, &least, &most);
	for (unsigned i = 0; i < count; i++)
		timeout = fmin(timeout, least_censored(&list[i], P99));
	bool logarithmic = least > 0 && most > 20 * least;
	double margin = isfinite(timeout) ? 0.14 : 0.06;
	double from = logarithmic ? least / 1.4 : 0;
	double to = logarithmic ? most * pow(most / from, margin) : fmax(most * (1 + margin), 1e-3);

	fprintf(out, "p99_min = %g\np99_max = %g\np99_log = %d\ntimeout = %g\n", from, to,
		logarithmic, isfinite(timeout) ? timeout : 0);
	if (!logarithmic)
		return;
	fputs("p99_", out);
	write_ticks('y', from, to, cm, out);
}

static void write_sizes(const struct compared *list, unsigned count, bool column, FILE *out)
{
	double high = column ? COLUMN_PANEL_CM : PANEL_CM,
	       wide = column ? inner_cm(true) : TAILS_CM;
	struct tail_range range = {0, 0, 0};
	bool timeouts = false;
	double least, most;

	for (unsigned i = 0; i < count; i++) {
		tail_widen(&range, &list[i].pooled);
		timeouts |= list[i].pooled.timeouts > 0;
	}
	fprintf(out, "panel = %g\nwide = %g\nhas_timeouts = %d\n", high, wide, timeouts);
	tail_write_axes(range, wide, high, out);
	fprintf(out, "has_p99 = %d\n", has_exact_p99(list, count));
	write_p99_axis(list, count, high, out);
	find_extent(list, count, AVAILABILITY, &least, &most);
	double span = fmax(most - least, 0.5);

	fprintf(out, "ok_min = %g\nok_max = %g\n", most - 1.08 * span, most + 0.04 * span);
}

/* ---- Words ----------------------------------------------------------------------------------- */

/* Four of them, but all that stand before the point. */
static int digits(double value)
{
	return fabs(value) < 9999.5 ? 4 : 6;
}

/* " (19 of 50 seeds; 17.2 to over 1000)": what it rests on, where that is not all, and its
 * interval, if it has one. */
static void say_ground(const struct estimate *estimate, size_t seeds, bool difference,
		       double deadline, FILE *out)
{
	bool interval = isfinite(estimate->of.low) && estimate->of.low < deadline;
	const char *between = "";

	if (estimate->count == seeds && !interval && !estimate->bounds)
		return;
	fputs(" (", out);
	if (estimate->count < seeds) {
		fprintf(out, "%zu of %zu seed%s", estimate->count, seeds, plural(seeds));
		between = "; ";
	}
	if (interval) {
		fprintf(out, difference ? "%s%+.*g to %s%+.*g" : "%s%.*g to %s%.*g", between,
			digits(estimate->of.low), estimate->of.low,
			estimate->of.high < deadline ? "" : "over ", digits(estimate->of.high),
			estimate->of.high);
		between = "; ";
	}
	if (difference && estimate->bounds)
		fprintf(out, "%s%zu censored by a timeout", between, estimate->bounds);
	fputc(')', out);
}

/* Of one result; or, with `base`, of the differences to that one, over `seeds` of both. */
static void say_figure(const struct compared *of, const struct compared *base, size_t seeds,
		       enum figure figure, FILE *out)
{
	struct estimate estimate = estimate_figure(of, base, figure);
	double deadline = base ? INFINITY : least_censored(of, figure);

	fprintf(out, "  %-23s", spoken[figure].name);
	if (!estimate.count) {
		bool censored = base && figure == P99 && isfinite(least_censored(of, figure)) &&
				isfinite(least_censored(base, figure));

		fputs(censored ? " unknown: both p99 values exceed the timeout\n"
			       : " not available\n",
		      out);
		return;
	}
	fprintf(out, base ? " %s%+.*g%s" : " %s%.*g%s", estimate.of.value < deadline ? "" : "over ",
		digits(estimate.of.value), estimate.of.value,
		base ? spoken[figure].difference : spoken[figure].unit);
	say_ground(&estimate, seeds, base != NULL, deadline, out);
	fputc('\n', out);
}

static size_t shared_seeds(const struct compared *a, const struct compared *b)
{
	size_t count = 0;

	for (size_t i = 0; i < a->seeds; i++)
		count += compared_seed(b, a->seed[i].seed) != NULL;
	return count;
}

/* Where there was no fault, there was no outage. */
static bool anybody_knows(const struct compared *list, unsigned count, enum figure figure)
{
	for (unsigned i = 0; i < count; i++)
		for (size_t s = 0; s < list[i].seeds; s++)
			if (isfinite(figure_of(&list[i].seed[s], figure)))
				return true;
	return false;
}

/* Two results of one scenario, before and after a change, differ by where they are. */
static const char *name_of(const struct compared *list, unsigned count, unsigned which,
			   char label[RECORDED_LABEL_MAX])
{
	char other[RECORDED_LABEL_MAX];
	const char *path = list[which].path;

	recorded_label(&list[which].run, label);
	for (unsigned i = 0; i < count; i++) {
		if (!path || i == which || strcmp(label, recorded_label(&list[i].run, other)) != 0)
			continue;
		size_t length = strlen(path), most = RECORDED_LABEL_MAX - 1;

		snprintf(label, RECORDED_LABEL_MAX, "%s",
			 length > most ? path + length - most : path);
		break;
	}
	return label;
}

static bool has_word(const char *name, const char *word)
{
	for (const char *at = name; (at = strstr(at, word)); at++)
		if ((at == name || !isalnum((unsigned char)at[-1])) &&
		    !isalnum((unsigned char)at[strlen(word)]))
			return true;
	return false;
}

/* Joins the words of a name that some other name lacks. Returns false unless they are a tag. */
static bool find_own_words(const struct compared *list, unsigned count, unsigned which,
			   struct compare_tag *tag)
{
	char name[RECORDED_LABEL_MAX], other[RECORDED_LABEL_MAX], *rest = name;
	size_t size = 0;

	name_of(list, count, which, name);
	for (char *word; size < sizeof(tag->text) && (word = strsep(&rest, " -_/+=."));) {
		bool is_own = false;

		for (unsigned i = 0; *word && i < count; i++)
			is_own |= !has_word(name_of(list, count, i, other), word);
		for (const char *at = word; is_own && *at; at++)
			if (!isalnum((unsigned char)*at))
				return false;
		if (is_own)
			size += (size_t)snprintf(tag->text + size, sizeof(tag->text) - size, "%s%s",
						 size ? "-" : "", word);
	}
	return size > 1 && size < sizeof(tag->text);
}

struct compare_tag compare_tag(const struct compared *list, unsigned count, unsigned which)
{
	struct compare_tag tags[COMPARED_MAX] = {{""}};
	bool named = true;

	for (unsigned i = 0; named && i < count; i++) {
		named = find_own_words(list, count, i, &tags[i]);
		for (unsigned j = 0; j < i; j++)
			named &= strcmp(tags[i].text, tags[j].text) != 0;
	}
	return named ? tags[which] : (struct compare_tag){{(char)('A' + which)}};
}

/* Writes the reasons why a result's medians may mislead. */
static void write_warnings(const struct compared *of, const char *tag, FILE *out)
{
	const struct pooled *pooled = &of->pooled;
	const uint64_t all = pooled_successes(pooled) + pooled->timeouts;
	const size_t needed = statistic_values_needed(990);
	uint64_t slower = pooled->timeouts;
	unsigned bin = POOLED_LATENCY_BINS;

	while (bin && slower <= all / 100)
		slower += pooled->successes[--bin];
	if (all && all < needed * pooled->runs && bin < POOLED_LATENCY_BINS) {
		fprintf(out, "%s has fewer than %zu operations per seed, so its p99 may be too low.\n",
			tag, needed);
		if (all >= needed)
			fprintf(out, "  The p99 of all %" PRIu64 " operations is %.*g ms.\n", all,
				digits(pooled_bin_limit(bin) / 1e6), pooled_bin_limit(bin) / 1e6);
	}
	metrics_warn_of_retries(tag, of->run.retried, out);
	metrics_warn_of_first_operations(tag, of->run.first_operations, out);
}

void compare_words(const struct compared *list, unsigned count, FILE *out)
{
	char label[RECORDED_LABEL_MAX];

	for (unsigned i = 0; i < count; i++) {
		fprintf(out, "%s: %s, %zu seed%s\n", compare_tag(list, count, i).text,
			name_of(list, count, i, label), list[i].seeds, plural(list[i].seeds));
		for (unsigned figure = 0; figure < FIGURES; figure++)
			if (anybody_knows(list, count, (enum figure)figure))
				say_figure(&list[i], NULL, list[i].seeds, (enum figure)figure, out);
	}
	for (unsigned i = 1; i < count; i++) {
		size_t shared = shared_seeds(&list[i], &list[0]);

		fprintf(out, "%s minus %s, paired over %zu common seed%s\n",
			compare_tag(list, count, i).text, compare_tag(list, count, 0).text, shared,
			shared == 1 ? "" : "s");
		if (!shared)
			fputs("  no differences can be computed without a common seed\n", out);
		for (unsigned figure = 0; shared && figure < FIGURES; figure++)
			if (anybody_knows(list, count, (enum figure)figure))
				say_figure(&list[i], &list[0], shared, (enum figure)figure, out);
	}
	for (unsigned i = 0; i < count; i++)
		if (list[i].run.successes_only)
			fprintf(out,
				"%s is from an older release: its p99 counts only successful "
				"operations.\n",
				compare_tag(list, count, i).text);
	for (unsigned i = 0; i < count; i++)
		if (list[i].pooled.runs < list[i].seeds)
			fprintf(out,
				"%s has latencies for only %" PRIu64
				" of %zu seed%s; run all seeds with "
				"one command to plot them.\n",
				compare_tag(list, count, i).text, list[i].pooled.runs, list[i].seeds,
				plural(list[i].seeds));
	for (unsigned i = 0; i < count; i++)
		write_warnings(&list[i], compare_tag(list, count, i).text, out);
	fputs("Values are medians over seeds. Ranges are 95% confidence intervals (from 6 seeds "
	      "up).\n",
	      out);
}

static void write_caption(const struct compared *list, unsigned count, FILE *out)
{
	bool has_p99 = has_exact_p99(list, count);

	fputs("Comparison of latency and availability. The first panel shows the fraction of all "
	      "seeds' operations that took at least a given latency (CCDF), on logarithmic axes. "
	      "Latencies omit refusals. Timeouts stay in the tail until the deadline, where an "
	      "open "
	      "circle shows their fraction. ",
	      out);
	fputs(has_p99 ? "The other panels show the p99 latency and the availability of each seed."
		      : "The second panel shows the availability of each seed. No seed has a p99 "
			"latency below the timeout.",
	      out);
	fputs(" Grey lines join runs with the same seed. A black triangle marks the median, with "
	      "its 95% confidence interval (distribution-free, from binomial order statistics) if "
	      "there are at least 6 seeds.",
	      out);
	fputs(has_p99 ? " An open marker or an arrow is a p99 beyond the timeout. If both runs of "
			"a seed have such a p99, that seed is left out of the p99 difference.\n"
		      : "\n",
	      out);
	compare_words(list, count, out);
	fputs("First panel:\n", out);
	for (unsigned i = 0; i < count; i++) {
		fprintf(out, "  %s (%s): ", compare_tag(list, count, i).text, list[i].run.hash);
		tail_describe(&list[i].pooled, out);
		fputc('\n', out);
	}
	compare_caption_end(list, count, out);
}

void compare_caption_end(const struct compared *list, unsigned count, FILE *out)
{
	bool same = true;

	for (unsigned i = 1; i < count; i++)
		same &= !strcmp(list[i].run.build, list[0].run.build);
	for (unsigned i = 0; !same && i < count; i++) {
		fprintf(out, "%s: ", compare_tag(list, count, i).text);
		plot_caption_end(out, list[i].run.build);
	}
	if (same)
		plot_caption_end(out, list[0].run.build);
}

/* ---- The whole ------------------------------------------------------------------------------- */

static void write_data(const struct compared *list, unsigned count, FILE *out)
{
	for (unsigned i = 0; i < count; i++)
		tail_write_data(&list[i].pooled, (char)('A' + i), out);
	write_pairs(list, count, out);
	write_seeds(list, count, out);
	write_medians(list, count, out);
}

/* For the legend; what is too long for the picture is cut short. Where results come from strangers,
 * so do names: gnuplot shall read no command in one. */
static void write_names(const struct compared *list, unsigned count, bool column, FILE *out)
{
	int room = (int)(((column ? COLUMN_CM : inner_cm(false)) - 1.3) / LETTER_CM);
	char label[RECORDED_LABEL_MAX];

	fprintf(out, "array names[%u]\narray tags[%u]\n", count, count);
	for (unsigned i = 0; i < count; i++) {
		fprintf(out, "tags[%u] = '%s'\n", i + 1, compare_tag(list, count, i).text);
		name_of(list, count, i, label);
		for (char *at = label; *at; at++)
			if (strchr("'\\`@", *at) || (unsigned char)*at < ' ')
				*at = '?';
		bool cut = (int)strlen(label) > room;

		fprintf(out, "names[%u] = '%.*s%s'\n", i + 1, cut ? room - 3 : room, label,
			cut ? "..." : "");
	}
}

void compare_script_begin(const char *name, const struct compared *list, unsigned count,
			  bool column, FILE *out)
{
	script_begin(out, name, column);
	fprintf(out, "x_max = 1\nlanes = 0\nhas_fault = 0\nhas_heal = 0\nresults = %u\n", count);
	write_names(list, count, column, out);
}

static void write_script(const struct compared *list, unsigned count, bool column, FILE *out)
{
	compare_script_begin("compare", list, count, column, out);
	write_sizes(list, count, column, out);
	script_end(out, script_compare);
}

enum plots_outcome compare_draw(struct folder *folder, const struct compared *list, unsigned count,
				bool column, FILE *say)
{
	static const struct {
		const char *name;
		void (*write)(const struct compared *, unsigned, FILE *);
	} files[] = {{"compare.dat", write_data},
		     {"compare.gp", NULL}, /* it alone must know how wide */
		     {"compare.txt", write_caption}};

	if (!plot_may_write(folder, "compare"))
		return PLOTS_UNWRITTEN;
	for (unsigned i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		FILE *out = folder_file(folder, files[i].name);

		if (!out)
			return PLOTS_UNWRITTEN;
		if (files[i].write)
			files[i].write(list, count, out);
		else
			write_script(list, count, column, out);
		if (!folder_close(folder, out, files[i].name))
			return PLOTS_UNWRITTEN;
	}
	return picture_draw(folder, "compare", say);
}
