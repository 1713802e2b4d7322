/*
 * The operations of a run, counted in equal slices of time. A slice holds only sums and a
 * histogram, so slices and runs can be added up before a ratio or a percentile is taken.
 */
#ifndef SIM_RESULTS_SLICES_H
#define SIM_RESULTS_SLICES_H

#include "sim/results/metrics/metrics.h"
#include "sim/scenario/workload/measures.h"

/* The sums before SLICE_STORED are in sweep.csv in this order, which is released. */
enum slice_sum {
	SLICE_INVOKED,
	SLICE_ABORTED,    /* Invoked in the slice, and definitely failed. */
	SLICE_COMPLETED,  /* Successes whose response arrived in the slice. */
	SLICE_WAITING,    /* Operations that were open at its end, */
	SLICE_WAITING_OK, /* those of them that succeeded later, */
	SLICE_WAITING_US, /* and the total latency of these in microseconds. */
	SLICE_STORED,
	SLICE_OK = SLICE_STORED, /* Invoked in the slice, and successful: the total of its bins. */
	SLICE_LATENCY,           /* Their total latency in nanoseconds. */
	SLICE_REFUSED,           /* Invoked in the slice, and refused. Only sweep_cell.c sets it. */
	SLICE_OMITTED,           /* Due in the slice, but omitted: see struct timed_call. */
	SLICE_SECONDS,           /* The measured time. */
	SLICE_VALUE,             /* Of a gauge, which is a utilization or a protocol's metric. */
	SLICE_WEIGHT,            /* The number of the gauge's samples. */
	SLICE_PATH,              /* The first row of the successes' total breakdown. */
	SLICE_SUMS = SLICE_PATH + BREAKDOWN_ROWS
};

/* Bin N holds the latencies within 1% of 1.02^N nanoseconds, and bin 0 the latency 0. */
static constexpr int SLICE_BINS = 2208;

/* The measured operations of a run, in a fixed size. */
struct operation_totals {
	uint32_t invoked, refusals;
	uint64_t omitted;
	uint32_t successes[SLICE_BINS];
};

/* Counts the operations of a finished run: all of them, and those that overlap a fault. */
enum { TOTALS_OF_ALL, TOTALS_DURING_FAULTS, TOTALS };
void operation_totals_count(struct theatre *theatre, const struct run_result *result,
			    struct operation_totals totals[TOTALS]);

struct slice {
	double sum[SLICE_SUMS];
	struct slice_bin {
		unsigned index;
		double count;
	} * bins; /* In any order. An index may repeat. */
	size_t bin_count;
};

struct slices {
	nanoseconds from, until, width; /* The last slice may be shorter, and includes `until`. */
	nanoseconds deadline;           /* The client timeout. */
	struct slice *list;             /* NULL while they are parked. */
	size_t count;
	struct slices_parked {
		int64_t offset;
		size_t size;
	} parked;
};

/* Returns empty slices. The caller calls slices_free(). */
struct slices slices_new(nanoseconds from, nanoseconds until, nanoseconds width,
			 nanoseconds deadline);
void slices_free(struct slices *slices);
/* Returns the start of a slice, or `until` for the index `count`. */
nanoseconds slices_time(const struct slices *slices, size_t index);
/* Returns one sum over the slices from `first` up to, but not including, `end`. */
double slices_total(const struct slices *slices, enum slice_sum sum, size_t first, size_t end);

/* Counts an operation, which may lie partly or wholly outside the slices. */
void slices_add_call(struct slices *slices, const struct timed_call *call);
/* Adds the breakdown of a success to the slice of its invocation, if there is one. */
void slices_add_path(struct slices *slices, const struct operation_path *path);
/* Adds a run, which may be parked. A slice with other times counts at its middle. */
void slices_add(struct slices *sum, const struct slices *run);
/* Counts the omitted operations as invoked, as the availability of a whole period does. */
void slices_include_omitted(struct slices *slices);

/* slices_park.c. Moves the list to a temporary file, so that memory does not grow with the runs of
 * a sweep. The list stays in memory if that file cannot be written. */
void slices_park(struct slices *slices);
/* Returns a copy of parked slices in memory. The caller calls slices_free(). */
struct slices slices_unpark(const struct slices *slices);

/* Returns the sum of several runs, in new slices with the times of `grid`. */
struct slices slices_pool(const struct slices *grid, const struct slices *runs, size_t count);

unsigned slice_bin_of(double latency_ns);
double slice_bin_latency(unsigned index);
/* Adds successes with one latency. It does not change SLICE_INVOKED. */
void slice_add_successes(struct slice *slice, unsigned bin, double count);
/* Adds the successes of the slices from `first` to `end` to a histogram. */
void slices_histogram(const struct slices *slices, size_t first, size_t end,
		      double counts[SLICE_BINS]);
/* Returns the number of their successes in the bins up to and including `bin`. */
double slices_successes_up_to(const struct slices *slices, unsigned bin, size_t first, size_t end);
/* Returns the bin of the success with this rank, counted from 1, or SLICE_BINS if there is none. */
unsigned slice_bin_at_rank(const double counts[SLICE_BINS], double rank);

#endif
