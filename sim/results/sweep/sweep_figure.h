/* Computes one plot of a sweep, and writes its data, its script's variables and its caption. */
#ifndef SIM_RESULTS_SWEEP_FIGURE_H
#define SIM_RESULTS_SWEEP_FIGURE_H

#include "sim/base/text_buffer.h"
#include "sim/results/metrics/time_series.h"
#include "sim/results/plots/survival.h"
#include "sim/results/sweep/reference.h"

struct sweep_figure {
	const struct plot_spec *spec;
	const char *text, *table; /* The whole specification, and the path of sweep.csv. */
	const struct sweep_data *data;
	const struct reference *reference; /* It has no series if the plot has no reference. */
	bool column;
	unsigned panel;             /* From 1 in a plot with several panels, and otherwise 0. */
	struct chart_scale *scales; /* See struct chart. */
	/* Of the curves against time. */
	struct text curve_notes;           /* A line of the caption for each. */
	const struct estimator *estimator; /* NULL if there is no curve. */
	nanoseconds timeout;               /* The longest. */
	bool reduced, filled;              /* See struct sweep_cell and time_series_analyze(). */
	bool too_few;                      /* No curve has enough samples for any value. */
	FILE *log;                         /* For warnings; or NULL. */
	FILE *values, *script, *caption;
	/* Totals for the caption, which sweep_figure_values() collects. */
	size_t least_count, most_count; /* Values per plotted point. */
	size_t runs, missing, left_out, censored, failed;
	/* Some value has a confidence interval, and some value has none. */
	bool has_interval, lacks_interval;
	bool lacks_outage;        /* Some point has too few operations for its outage. */
	bool has_estimate;        /* Some point has a value or a bound. */
	double operations_needed; /* The minimum that some point has missed, or 0. */
	bool binned;              /* Some value comes from a histogram, so it is only within 1%. */
	/* Of stacked bars. */
	bool approximate;
};

/* Each returns the script that draws the plot, or NULL if no run has a value to plot. */
const char *const *sweep_curves_write(struct sweep_figure *figure);
const char *const *sweep_heatmap_write(struct sweep_figure *figure);

/* Returns the point with these values of the parameters, or NULL if the table lacks it. */
const struct sweep_data_point *sweep_figure_point(const struct sweep_figure *figure,
						  const uint32_t values[SWEEP_DATA_PARAMETERS_MAX]);

/* Returns the values of a metric (0 or 1) at a point, which may be NULL. With a `base`, they are
 * the differences from its runs with the same seeds. The caller frees the list. */
struct bounded *sweep_figure_values(struct sweep_figure *figure,
				    const struct sweep_data_point *point,
				    const struct sweep_data_point *base, unsigned metric,
				    size_t *count);
/* Returns the plot's statistic of these values. */
struct statistic sweep_figure_statistic(struct sweep_figure *figure,
					const struct sweep_data_point *point,
					const struct sweep_data_point *base, unsigned metric);

/* Returns true if the plot's first metric is a latency in which a refusal counts as the timeout. */
bool sweep_figure_censors_refusals(const struct plot_spec *spec);
/* Returns true if the points of metric 0 or 1 are those of outage_summary_of(), as in the table. */
bool sweep_figure_plots_outage(const struct plot_spec *spec, unsigned metric);
/* Returns true if that metric is one of the transactions in doubt. */
bool sweep_figure_plots_doubt(const struct plot_spec *spec);
/* Returns a static sentence, without its period, if the parameter with this index is fixed as
 * `outcome=unrefused`. Otherwise it returns NULL. */
const char *sweep_figure_omission(const struct sweep_figure *figure, size_t parameter);

/* Parts of a caption: the statistic ("median"), the sample size ("n = 50 seeds"), and sentences on
 * the confidence interval and on the runs that are censored, missing or failed. */
void sweep_figure_describe_statistic(const struct sweep_figure *figure);
void sweep_figure_describe_count(const struct sweep_figure *figure);
/* `subject`, such as "Bars are", starts the sentence if any value has an interval. */
void sweep_figure_describe_interval(const struct sweep_figure *figure, const char *subject);
void sweep_figure_describe_runs(const struct sweep_figure *figure);

/* The bits of doubles that are not negative have the same order as their values. */
union ordered {
	double value;
	uint64_t bits;
};

/* Fills curve `index` with a point's metric against time, and adds the faults of its runs. */
void sweep_series_add_curve(struct sweep_figure *figure, const struct sweep_data_point *point,
			    struct chart *chart, size_t index);
/* Returns the `*count` steps of a point's latency distribution, with lengths as in union ordered.
 * The caller frees them. `*timeout` is the client timeout, or 0 if all operations succeeded. */
struct survivors *sweep_series_latencies(struct sweep_figure *figure,
					 const struct sweep_data_point *point, size_t *count,
					 double *timeout);
/* Writes the caption of either plot. */
void sweep_series_describe(const struct sweep_figure *figure, const struct chart *chart);

/* Writes the plot's first metric for each sample to NAME.runs.csv. Returns false with the folder's
 * error. */
bool sweep_table_write(const struct sweep_figure *figure, struct folder *folder);

/* Stores the parts of the curve's next marker. `point` may be NULL. */
void sweep_stack_add(const struct sweep_data_point *point, uint32_t category,
		     struct chart_curve *curve);
/* Adds the bar of a window of time to the chart's only curve. */
void sweep_stack_add_window(const struct slices *pooled, const struct time_window *window,
			    struct chart *chart);
/* The legend lists the parts, so its title moves to the x axis. Call it after the last marker. */
void sweep_stack_set_titles(const struct sweep_figure *figure, struct chart *chart);
/* Adds to the caption of the bars. */
void sweep_stack_describe(const struct sweep_figure *figure, const struct chart *chart);

#endif
