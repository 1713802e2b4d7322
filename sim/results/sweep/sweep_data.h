/* Reads sweep.csv for plotting. The columns before `seed` are the parameters. The file is read a
 * line at a time, and only the plotted metrics are kept. */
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
	double partial_outage; /* That metric, or NAN. */
	bool is_excused;       /* It has a violation outside the fault model. */
	bool splits_decision;  /* It violates `one-decision`, excused or not. */
	bool binned;           /* A metric comes from a histogram, so it is only within 1%. */
};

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
	bool lacks_totals;                      /* Some value of a metric has no `totals`. */
	bool has_total_outage;                  /* The table has that column. */
	bool has_series;                        /* Some run has recorded more than its totals. */
	double fewest_operations, most_retried; /* Of the means of the points. */
	double most_refusals;                   /* Of all runs; 0 if the table lacks that column. */
	double most_first_operations;           /* Of all runs. See struct metrics. */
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

/* Reads the table at `path` with up to two metrics; the others are NULL. Unless `splits` is NULL,
 * each row gives a sample for each combination of their values. Returns false with a message if it
 * is invalid or has no rows. Call sweep_data_free() in either case. */
bool sweep_data_read(const char *path, const struct sweep_metric *const metrics[2],
		     const struct sweep_splits *splits, struct sweep_data *data,
		     char error[SWEEP_PLOT_ERROR_MAX]);
/* Likewise for each of `count` metrics alone, into the element of `data` with its index. It parses
 * the table only once. */
bool sweep_data_read_each(const char *path, const struct sweep_metric *const *metrics, size_t count,
			  struct sweep_data *data, char error[SWEEP_PLOT_ERROR_MAX]);
void sweep_data_free(struct sweep_data *data);

/* Summarizes the outages of a point. Its first metric must be `total_outage`. */
struct outage_summary sweep_data_outages(const struct sweep_data_point *point);

/* Formats a message into `error`, and returns false. */
bool sweep_plot_error(char error[SWEEP_PLOT_ERROR_MAX], const char *format, ...) printf_like(2, 3);

#endif
