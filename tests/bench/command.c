/* The speed of a whole `ordeal run` command, including its start, metrics and result files. */
#include "tests/bench/bench.h"

#include <stdlib.h>
#include <string.h>

#define NAME "command.raft_n3_100wps"

enum { SEEDS = 21 };

static unsigned seed;

/* Runs the command for `seed`, and returns the number of events that it prints. */
static uint64_t run_command(void)
{
	char line[256];
	uint64_t events = 0;

	snprintf(line, sizeof(line),
		 "exec build/ordeal run tests/bench/scenarios/raft_n3_100wps.yaml --seed %u "
		 "--no-plots --verbose --out build/bench-command",
		 seed);
	FILE *output = popen(line, "r"); /* NOLINT(cert-env33-c): only a number varies. */

	while (output && fgets(line, sizeof(line), output))
		if (strstr(line, " events in "))
			events = strtoull(strrchr(line, ':') + 1, NULL, 10);
	bench_failed |= !output || pclose(output) != 0 || !events;
	return events;
}

void bench_command(void)
{
	double rates[SEEDS];

	if (!bench_wanted(NAME))
		return;
	for (seed = 1; seed <= SEEDS; seed++)
		rates[seed - 1] = bench_rate_with_children(run_command);
	bench_sort(rates, SEEDS);
	if (rates[0] > 0)
		bench_report(NAME, rates[SEEDS / 2] / 1e6, "M events/s, median");
	else
		printf("%s: DID NOT PASS\n", NAME);
}
