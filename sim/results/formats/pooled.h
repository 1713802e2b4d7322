/*
 * Totals over all seeds of a scenario, for the plots that need more than runs.csv has: a histogram
 * of the operations' latencies, and the time that coordinator crashes blocked participants. Most
 * seeds keep no folder, so `ordeal run` adds up the totals and saves them as pooled.json.
 */
#ifndef SIM_RESULTS_POOLED_H
#define SIM_RESULTS_POOLED_H

#include "sim/results/formats/recorded.h"
#include "sim/results/io/folder.h"
#include "sim/results/metrics/slices.h"

enum {
	/* Latencies from about 1 us to 18 min, with 24 bins for each power of two (3% each). */
	POOLED_LATENCY_BINS = 30 * 24,
	/* Downtimes from 1 us to 28 h, with four bins for each power of ten. */
	POOLED_DOWNTIME_BINS = 45
};

/* Sums over the crashes of similar downtime, in seconds. */
struct pooled_crashes {
	uint64_t count;
	double downtime, blocked, blocked_squares;
};

struct pooled {
	uint64_t runs;
	uint64_t fingerprints; /* Their sum, which identifies the runs. */
	/* The operations that were invoked in the measured interval. */
	uint64_t successes[POOLED_LATENCY_BINS], refusals;
	uint64_t timeouts;    /* Before release 1.9.0, they include the refusals. */
	nanoseconds deadline; /* The longest client timeout. */
	struct pooled_crashes crashes[POOLED_DOWNTIME_BINS];
	/* Seconds that the coordinators were running, and that participants waited meanwhile. */
	double coordinator_up, waited;
	/* Only of a single run. They are neither added nor saved. */
	struct operation_totals operations[TOTALS];
};

/* Each stores the totals of one run: the theatre's last one, or one from a folder. */
void pooled_of_run(struct theatre *theatre, const struct run_result *result, struct pooled *pooled);
void pooled_of_recorded(const struct recorded *run, struct pooled *pooled);
void pooled_add(struct pooled *sum, const struct pooled *more);

/* Returns the largest latency in a bin, in nanoseconds. */
double pooled_bin_limit(unsigned bin);
uint64_t pooled_successes(const struct pooled *pooled);

/* The runs that a pooled.json covers: `seed_count` seeds from `first_seed` on. */
struct pooled_source {
	uint64_t first_seed, seed_count;
};

/* Writes pooled.json into an open folder. Returns false with the folder's error. */
bool pooled_write(struct folder *folder, const struct pooled_source *source,
		  const struct pooled *pooled);
/* Reads the pooled.json in `folder`. Returns false with a message if it is missing or invalid. */
bool pooled_read(const char *folder, struct pooled_source *source, struct pooled *pooled,
		 char error[RECORDED_WHY_MAX]);

/* Adds a run's coordinator crashes. It reads only the states, votes and times. */
void pooled_add_crashes(struct pooled *pooled, const struct recorded *run);

#endif
