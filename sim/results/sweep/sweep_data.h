/* Reads sweep.csv for tables and plots. The columns before `seed` are the parameters. The file is
 * read a line at a time, and only the wanted metrics are kept. Their slices are parked. */
#ifndef SIM_RESULTS_SWEEP_DATA_H
#define SIM_RESULTS_SWEEP_DATA_H

#include <stdint.h>

#include "sim/results/metrics/outage_summary.h"
#include "sim/results/sweep/sweep_cell.h"
#include "sim/results/sweep/sweep_metric.h"
#include "sim/results/sweep/sweep_plots.h"
#include "sim/world/path/path.h"

/* The parameter columns of a table, and with them the splits. */
enum { SWEEP_DATA_COLUMNS_MAX = 32, SWEEP_DATA_PARAMETERS_MAX = SWEEP_DATA_COLUMNS_MAX + SPLITS };

/* From the best to the worst. A run whose worker died is inconclusive. */
enum sample_verdict {
	SAMPLE_HOLDS,
	SAMPLE_INCONCLUSIVE,
	SAMPLE_UNMET,
	SAMPLE_VIOLATED,
	SAMPLE_VERDICTS
};

struct sweep_sample {
	uint64_t seed;
	struct bounded metric[2];  /* NAN if the run has no value. */
	struct sweep_cell *series; /* Only with `whole_series`. The metric's value is then 0. */
	struct slices totals[2]; /* One slice of operations if the metric can be pooled, or none. */
	double operations, retried; /* NAN and 0 if unknown. See struct metrics for the latter. */
	/* Only if the first metric has parts. Each is NAN if the run has no value. */
	double parts[PATH_PARTS], approximate, availability;
	uint32_t point;
	enum sample_verdict verdict;
	double outage_share;                     /* That metric, or NAN. */
	bool outage_too_few, has_former_partial; /* The latter: its v1_partial_outage is above 0. */
	bool is_truncated;                       /* A violation ended it early. */
	bool is_left_out; /* It therefore has no value, because the table also has whole runs. */
	bool is_excused;  /* It has a violation outside the fault model. */
	bool splits_decision; /* It violates `one-decision`, excused or not. */
	bool binned;          /* A metric comes from a histogram, so it is only within 1%. */
};

/* The index of SWEEP_NO_VALUE. A plot shows such a point at every value of the parameter. */
constexpr uint32_t SWEEP_ANY_VALUE = UINT32_MAX;

/* One combination of parameter values. */
struct sweep_data_point {
	uint32_t value[SWEEP_DATA_PARAMETERS_MAX]; /* Indexes into the parameters' values. */
	const struct sweep_sample *samples;        /* Ordered by seed. */
	size_t sample_count;
};

struct sweep_data {
	struct metric_columns protocol_metrics; /* Those that the table has. */
	/* Values are in order of first appearance. */
	struct sweep_plot_parameter parameters[SWEEP_DATA_PARAMETERS_MAX];
	size_t parameter_count;
	struct sweep_data_point *points;
	size_t point_count;
	struct sweep_sample *samples;
	size_t sample_count, run_count;
	size_t saved_runs; /* The runs that SWEEP_ANY_VALUE has made unnecessary. */
	bool lacks_totals; /* Some value of a metric has no `totals`. */

	bool has_only_successes;                /* Some run has no other latencies. */
	bool has_series;                        /* Some run has recorded more than its totals. */
	double fewest_operations, most_retried; /* Of the means of the points. */
	double most[RUN_FIGURES]; /* The greatest value of each metric in any run, or 0. */
	bool has_faults,
		has_whole_run; /* A fault fired in some run; no violation truncated some run. */
	double most_first_operations; /* Of all runs. See struct metrics. */
};

/* The splits that a plot uses as parameters. They follow the parameters of the table. */
struct sweep_splits {
	unsigned count;
	struct sweep_split {
		unsigned kind; /* An index into split_names. */
		const char *values[CLASSES_MAX];
		unsigned value_count;
		int fixed; /* The only value that is read, or -1. */
	} list[SPLITS];
};

/* Up to two metrics; the others are NULL. Each row gives a sample for each combination of the
 * splits' values. */
struct sweep_view {
	const struct sweep_metric *metrics[2];
	struct sweep_splits splits;
	struct sweep_data data;
	char error[SWEEP_PLOT_ERROR_MAX]; /* Empty unless the table is invalid for this view. */
};

/* Fills several views in one pass over the table. `shape` is its view without metrics, or NULL if
 * that is the one to be read. The caller calls sweep_data_free() for each. */
void sweep_data_read(const char *path, const struct sweep_data *shape,
		     struct sweep_view *const *views, size_t count);
void sweep_data_free(struct sweep_data *data);

/* Returns the text of a parameter's value at a point. */
const char *sweep_data_value(const struct sweep_data *data, const struct sweep_data_point *point,
			     size_t parameter);

/* Summarizes the outages of a point. Its first metric must be one for sweep_metric_is_outage(). */
struct outage_summary sweep_data_outages(const struct sweep_data_point *point);
/* Returns true if most of its runs have a partial outage of version 1, whose length is unknown. */
bool sweep_data_has_former_partial(const struct sweep_data_point *point);

/* Formats a message into `error`, and returns false. */
bool sweep_plot_error(char error[SWEEP_PLOT_ERROR_MAX], const char *format, ...) printf_like(2, 3);

#endif
