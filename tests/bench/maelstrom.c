/* Speed of a program for Maelstrom: three nodes in C, at 100 operations per second. */
#include "tests/bench/bench.h"

#include <string.h>

#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "tests/contended.h"

#define NAME "maelstrom.lin-kv"

enum { ROUNDS = 3 };

/* Returns the simulated microseconds. */
static uint64_t run_store(void)
{
	static const char text[] = "scenario: 1\nname: store\n"
				   "maelstrom: {command: build/maelstrom/store primary}\n"
				   "cluster: {nodes: 3}\n"
				   "workload: {clients: 6, rate: 100/s, arrival: poisson}\n"
				   "run: {duration: 60s}\n";
	static struct complaints complaints;
	struct run_result result;

	named_code_allow(NAMED_CODE_ALL);
	struct scenario *scenario = contended_parse(NAME, text, strlen(text), &complaints);

	if (!scenario) {
		bench_failed = true;
		return 0;
	}
	external_worker_begin();
	run_scenario(theatre_open(ARENA_BASE), scenario, &(struct run_options){.seed = 1}, &result);
	bench_must_hold(NAME, &result);
	external_worker_end();
	return (uint64_t)result.ended / 1000;
}

void bench_maelstrom(void)
{
	double speed = 0;

	if (!bench_wanted(NAME))
		return;
	for (unsigned round = 0; round < ROUNDS; round++)
		bench_keep_max(&speed, bench_rate_with_children(run_store) / 1e6);
	bench_report_rate(NAME, speed, "simulated s/s", BENCH_MAELSTROM_SPEED_MIN);
}
