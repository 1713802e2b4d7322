/* Measures the CPU time of runs in a child process. Unlike the other measurements, these depend on
 * the computer. Errors and violations of those runs are ignored. */
#ifndef SIM_CALIBRATE_CPU_H
#define SIM_CALIBRATE_CPU_H

#include "sim/scenario/scenario.h"

/* The CPU time of one event, of one node's boot, and of one simulated second of an idle node. */
struct cpu_costs {
	nanoseconds event, boot, idle;
	nanoseconds load; /* That of the whole time after `workload.starts`. */
};

/* Runs a scenario without faults until its heal. The cluster must be idle from `booted` until
 * `workload.starts`. Returns false if the run has ended early. */
bool cpu_measure_costs(const struct scenario *scenario, nanoseconds booted,
		       struct cpu_costs *costs);

/* The sums over the first runs of a search. */
struct cpu_search {
	int64_t runs, boots;
	nanoseconds cpu, simulated, after_heal;
	nanoseconds node_time; /* The simulated time of each run, multiplied by its nodes. */
	nanoseconds idle_most; /* The least CPU time per node and simulated second in any run. */
	bool unfinished;       /* The last run was stopped at the limit of CPU time. */
};

/* Performs unaimed runs of `ordeal fuzz` for this frame. Returns false if that has failed. */
bool cpu_measure_search(struct scenario *frame, struct cpu_search *search);

#endif
