/* Performs the runs of a sweep in worker processes, and records them in its database. */
#ifndef SIM_SEARCH_SWEEP_RUNS_H
#define SIM_SEARCH_SWEEP_RUNS_H

#include "sim/results/metrics/judgement.h"
#include "sim/results/metrics/protocol_metrics.h"
#include "sim/results/metrics/run_series.h"
#include "sim/scenario/sweep.h"
#include "sim/search/database/database_sweep.h"

struct sweep_job {
	const struct sweep *sweep; /* All its points are valid, and it has seeds. */
	/* The shard, the jobs, the deadline, the check budget and the open database. */
	const struct fuzz_options *options;
	/* Prints the command that reproduces a run. */
	void (*print_command)(const void *context, FILE *out, uint64_t point, uint64_t seed);
	const void *context;
	const struct metric_columns *metrics; /* The protocol metrics of all points. */
	const struct series_request *series;
	nanoseconds longest; /* The longest measured interval of any point. */
	/* If it is not NULL, it receives each run that this process stores. */
	void (*observe)(void *observer, uint64_t point, const struct run_record *record);
	void *observer;
	/* In a comparison of versions, the points from the base to the new version. Otherwise 0. */
	uint64_t version_stride;
};

/* Returns the first line of sweep.csv. `scenario` is any point's. The caller frees the string. */
char *sweep_table_header(const struct sweep *sweep, const struct scenario *scenario,
			 const struct metric_columns *metrics);

/* Does the shard's runs that the database lacks, until the deadline. Returns STATUS_HELD whatever
 * their verdicts are, or else the status of the interrupt or error that stopped it. */
int sweep_run(const struct sweep_job *job);

#endif
