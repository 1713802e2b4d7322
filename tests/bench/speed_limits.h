/*
 * The times and rates at which `make bench` fails on the reference machine. They
 * vary by about 30% between runs, so each limit is at least 1.5 times slower than its value there.
 * The suite `manual_facts` checks that margin for the values in sim/docs/benchmarks.md. On a slower
 * machine, reference.sh scales the limits.
 */
#ifndef TESTS_BENCH_SPEED_LIMITS_H
#define TESTS_BENCH_SPEED_LIMITS_H

enum {
	BENCH_ETCD_SPEED_MIN = 14,       /* Simulated seconds per CPU second. */
	BENCH_MAELSTROM_SPEED_MIN = 55,  /* The same. */
	BENCH_ETCD_RUNS_MIN = 30,        /* Fuzz runs per CPU minute. */
	BENCH_ZOOKEEPER_RUNS_MIN = 4,    /* The same. */
	BENCH_EXPLORE_RATE_MIN = 120000, /* States per CPU second. */
	BENCH_SHRINK_SECONDS_MAX = 35,
	BENCH_TEMPLATE_SECONDS_MAX = 30,
	BENCH_FAILING_TEST_RATIO_MAX = 12,
	BENCH_ISOLATION_SECONDS_MAX = 8,
	BENCH_WORKLOAD_SECONDS_MAX = 2,
	BENCH_MODEL_MS_MAX = 4000,
};

#endif
