/*
 * Metrics of a class of operations: those of the clients in one region, or those of one type. The
 * CSV column of such a metric is DIMENSION.CLASS.METRIC, such as region.east.latency_p50_ns.
 */
#ifndef SIM_RESULTS_BREAKDOWN_H
#define SIM_RESULTS_BREAKDOWN_H

#include "sim/scenario/scenario.h"

enum dimension { DIMENSION_REGION, DIMENSION_OPERATION, DIMENSIONS };
extern const char *const dimension_names[DIMENSIONS]; /* "region", "operation" */

/* Each has the definition of the run's metric of the same name, except that CLASS_INVOKED counts
 * only the measured interval. The order of the columns is released. */
enum class_metric {
	CLASS_INVOKED,
	CLASS_AVAILABILITY,
	CLASS_P50,
	CLASS_P95,
	CLASS_P99,
	CLASS_MAX,
	CLASS_THROUGHPUT,
	CLASS_METRICS
};
extern const char *const class_metric_names[CLASS_METRICS]; /* "latency_p50" */

static inline bool class_metric_is_time(unsigned metric)
{
	return metric >= CLASS_P50 && metric <= CLASS_MAX;
}

/* A run has at most 34 classes. The points of a sweep may have more together. */
enum { CLASSES_MAX = 64, CLASS_NAME_MAX = 64, CLASS_COLUMN_SIZE = CLASS_NAME_MAX + 32 };

/* A list of distinct classes. It starts zeroed. */
struct class_list {
	unsigned count;
	struct operation_class {
		uint8_t dimension;             /* enum dimension */
		char name[CLASS_NAME_MAX + 1]; /* Letters, digits, - and _. */
	} list[CLASSES_MAX];
};

/* Returns the index of a class, or the list's count if it is absent. */
unsigned class_list_find(const struct class_list *list, const struct operation_class *which);
/* Returns the number of classes of one dimension. */
unsigned class_list_count(const struct class_list *list, enum dimension dimension);
/* Appends the scenario's regions with clients, and its operation types. Returns false if they do
 * not all fit. */
bool class_list_add_scenario(struct class_list *list, const struct scenario *scenario);
/* Appends the classes whose columns a CSV header has. */
void class_list_add_header(struct class_list *list, const char *header);
/* Stores the name of a CSV column in `text`, and returns it. */
const char *class_column(const struct operation_class *which, unsigned metric,
			 char text[CLASS_COLUMN_SIZE]);

/* The metrics of some operations, by enum class_metric. NAN if there is no operation to measure. */
struct class_values {
	double of[CLASS_METRICS];
};

struct breakdown {
	struct class_list classes;
	struct class_values values[CLASSES_MAX];
};

/* Returns the run's value of a metric, or NAN. */
double breakdown_get(const struct breakdown *breakdown, const struct operation_class *which,
		     unsigned metric);

struct timed_call;

/* Sets `list` to the classes of one operation: its region and its type, if it has them. */
void class_list_of_call(struct class_list *list, const struct scenario *scenario,
			const struct timed_call *call);

/* The operations of a run. */
struct breakdown_input {
	const struct scenario *scenario;
	const struct timed_call *calls; /* In order of invocation. */
	size_t first, end;              /* Those that were invoked in the measured interval. */
	nanoseconds from, until;        /* The measured interval. */
};

/* Computes the metrics of all classes of the scenario. */
void breakdown_compute(const struct breakdown_input *input, struct breakdown *breakdown);

/* The operations that an expectation's keys `region` and `operation` select. */
struct selection {
	int region, operation; /* Indexes, or -1 for any. */
};

struct selection selection_of(const struct scenario *scenario, const struct expectation *expect);
/* Sets `list` to the scenario's classes, and stores the selection of each. */
void class_list_of_scenario(struct class_list *list, const struct scenario *scenario,
			    struct selection selections[CLASSES_MAX]);

#endif
