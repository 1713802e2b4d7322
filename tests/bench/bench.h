/* Shared parts of `make bench`. sim/docs/benchmarks.md describes the measurements. */
#ifndef TESTS_BENCH_BENCH_H
#define TESTS_BENCH_BENCH_H

#include <stdio.h>

#include "sim/run/run.h"
#include "tests/bench/speed_limits.h"

/* A benchmark reports the best of this many rounds, because other load only ever slows it. */
static constexpr int BENCH_ROUNDS = 10;

/* The most CPU time for ten times the duration of a run, as a multiple. Quadratic growth gives 100.
 */
enum { BENCH_CPU_GROWTH_MAX = 17 };

/* The standard workload. */
#define BENCH_WRITES_100 "clients: 4, rate: 100/s, arrival: poisson, keys: 10, mix: {write: 100%}"

/* A hash table with a controller and two data groups, each on a Raft log of three nodes. */
#define BENCH_DHT_GROUP(name, app)                                                                 \
	"{group: " name "-log, protocol: raft, nodes: 3, app: none}, "                             \
	"{group: " name ", protocol: dht, \"on\": " name "-log, app: " app "}"
#define BENCH_DHT(app)                                                                             \
	"[" BENCH_DHT_GROUP("config",                                                              \
			    app) ", " BENCH_DHT_GROUP("a", app) ", " BENCH_DHT_GROUP("b", app) "]"

/* A block store of six data nodes, whose name nodes are on a Raft log of three nodes. */
#define BENCH_BLOCKSTORE(app, options)                                                             \
	"[{group: log, protocol: raft, nodes: 3, app: none}, "                                     \
	"{group: names, protocol: namenode, \"on\": log, app: none}, "                             \
	"{group: data, protocol: blockstore, nodes: 6, asks: [names], app: " app                   \
	", options: {" options "}}]"

/* Set it if a run fails or a limit is exceeded. The program then exits with status 1. */
extern bool bench_failed;

/* Returns whether the command line selects the benchmark. A line of steps.txt must match `name`. */
bool bench_wanted(const char *name);
/* Prints one result, and adds it to the output file. */
void bench_report(const char *name, double value, const char *unit);
/* Reports a result, and sets bench_failed if it is above `limit`. */
void bench_report_at_most(const char *name, double value, const char *unit, double limit);
/* The same for a time, whose limit is scaled to this machine: see speed_limits.h. */
void bench_report_time(const char *name, double value, const char *unit, double limit);
/* Reports a rate, and sets bench_failed if it is below `limit`, scaled to this machine. */
void bench_report_rate(const char *name, double value, const char *unit, double limit);
/* Returns the CPU time of this thread, in seconds. */
double bench_cpu_seconds(void);
/* Calls `work` in a child process. Returns its result per CPU second of that process and all its
 * descendants, or 0 after an error. */
double bench_rate_with_children(uint64_t (*work)(void));
/* Raises `*max` to `value`. */
void bench_keep_max(double *max, double value);
/* Sorts in ascending order. */
void bench_sort(double *values, size_t count);
/* Prints an error and sets bench_failed unless the run passed. */
void bench_must_hold(const char *name, const struct run_result *result);

/* Returns a scenario with the standard network and disk, which the caller frees. `cluster` and
 * `workload` are the contents of YAML maps, and `rest` has whole lines. Exits after an error. */
struct scenario *bench_scenario(const char *cluster, const char *workload, const char *rest);
/* The same for Raft. `nodes` is "nodes: 3", for example. */
struct scenario *bench_raft_scenario(const char *nodes, const char *workload, const char *rest);

/* The groups of benchmarks, each in the file of its name. */
void bench_availability(struct theatre *theatre);
void bench_command(void);
void bench_exploration(void);
void bench_external(void);
void bench_fuzzing(void);
void bench_histories(void);
void bench_isolation(void);
void bench_models(void);
void bench_witness(struct theatre *theatre);
void bench_workload_checkers(void);
void bench_maelstrom(void);
void bench_plugins(void);
void bench_scaling(void);
void bench_servers(void);
void bench_shrinking(void);
void bench_simulation(struct theatre *theatre);
void bench_templates(void);

#endif
