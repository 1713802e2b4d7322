/*
 * The one-line specification of a plot of a sweep:
 *
 *     METRIC vs PARAMETER [by PARAMETER,...]
 *     METRIC vs METRIC [by PARAMETER,...]
 *     METRIC vs time [by PARAMETER,...]
 *     bars METRIC vs PARAMETER [by PARAMETER,...]
 *     stack path_latency|tail_latency vs PARAMETER [by PARAMETER,...]
 *     stack path_latency vs time
 *     cdf METRIC|latency [by PARAMETER,...]
 *     heatmap METRIC vs PARAMETER by PARAMETER
 *     diff METRIC [vs PARAMETER] by PARAMETER,...
 *
 * `where PARAMETER=VALUE` and OPTION=VALUE may follow. `and` starts another panel of the same plot.
 * The splits `region`, `operation` and `period` can be used as parameters.
 * Invariant: every varied parameter has one role, so runs of different points are never pooled.
 */
#ifndef SIM_RESULTS_PLOT_SPEC_H
#define SIM_RESULTS_PLOT_SPEC_H

#include "sim/results/sweep/sweep_data.h"

enum { PLOT_SPEC_MAX = 2048, PLOT_NAME_MAX = 100, PLOT_CURVES_MAX = 14, PLOT_PANELS_MAX = 8 };

enum plot_form {
	PLOT_FORM_LINES,
	PLOT_FORM_TRADEOFF, /* A metric against a metric. */
	PLOT_FORM_CDF,
	PLOT_FORM_HEATMAP,
	PLOT_FORM_DIFFERENCE,
	PLOT_FORM_TIME
};

/* A long reference file has a row for each point, and a wide one a column for each series. */
enum reference_layout { REFERENCE_AUTO, REFERENCE_LONG, REFERENCE_WIDE };

enum axis_scale { AXIS_SCALE_AUTO, AXIS_SCALE_LINEAR, AXIS_SCALE_LOG };

struct axis_options {
	const char *title; /* NULL selects the default. */
	enum axis_scale scale;
	bool has_range;
	double range[2]; /* In the base unit of the axis. */
};

/* Parameters and values are indexes into `parameters`. Strings point into `words`, so the struct
 * must not be copied. */
struct plot_spec {
	enum plot_form form;
	bool bars;          /* PLOT_FORM_LINES is drawn as groups of bars. */
	bool stacked;       /* The bars are divided into their metric's parts. */
	bool series;        /* It is `METRIC vs time` or `cdf latency`. */
	nanoseconds window; /* The width of windows of time, or 0 to choose it. */
	/* Those that plot_spec_parse() was given, followed by the splits. */
	struct sweep_plot_parameter parameters[SWEEP_DATA_PARAMETERS_MAX];
	struct sweep_splits splits;
	bool table;                            /* The values of each run are also written as CSV. */
	const struct sweep_metric *metrics[2]; /* y, and the x of a trade-off. */
	int x;                                 /* The parameter that varies along a curve, or -1. */
	unsigned by[SWEEP_DATA_PARAMETERS_MAX], by_count; /* These distinguish curves or rows. */
	int fixed[SWEEP_DATA_PARAMETERS_MAX];             /* The selected value, or -1. */
	unsigned compared, base;        /* A difference subtracts this value of this parameter. */
	unsigned statistic;             /* See statistic_of(). */
	bool has_statistic;             /* The user chose it. */
	struct axis_options axes[2];    /* x and y. */
	const char *reference, *credit; /* Or NULL. */
	const char *columns;            /* Of the reference, separated by commas; or NULL. */
	enum reference_layout layout;
	char name[PLOT_NAME_MAX + 1]; /* The stem of the plot's files. */
	bool named;                   /* The user chose it. */
	const char *next;             /* The rest of the parsed text after `and`, or NULL. */
	char words[PLOT_SPEC_MAX], periods[PLOT_SPEC_MAX];
	struct sweep_protocol_metric protocol_metrics[2]; /* Storage for `metrics`. */
};

/* Parses the first panel. Returns false with a message if `text` is not a valid plot of a sweep
 * with these parameters. */
bool plot_spec_parse(const char *text, const struct sweep_plot_parameter *parameters,
		     size_t parameter_count, const struct metric_columns *protocol_metrics,
		     struct plot_spec *spec, char error[SWEEP_PLOT_ERROR_MAX]);

/* Returns `text` with a relative `reference=` file placed below `directory`. The caller frees it.
 */
char *plot_spec_with_directory(const char *text, const char *directory);

/* Returns true if the panel needs SWEEP_SERIES_COLUMN. */
bool plot_spec_reads_series(const struct plot_spec *spec);

/* Returns the split of this kind, or NULL unless the panel uses it as a parameter. */
const struct sweep_split *plot_spec_split(const struct plot_spec *spec, unsigned kind);
/* Returns the last subset of the operations for which the plot shows the metric. */
struct sweep_filter plot_spec_filter(const struct plot_spec *spec,
				     const struct sweep_metric *metric);

/* Returns the kind of quantity on an axis: 0 for x, 1 for y. Categories are QUANTITY_TEXT. */
enum quantity_kind plot_spec_axis_kind(const struct plot_spec *spec,
				       const struct sweep_plot_parameter *parameters,
				       unsigned axis);

/* Returns true if `name` is allowed as the stem of a plot's files. */
bool plot_spec_valid_name(const char *name);

#endif
