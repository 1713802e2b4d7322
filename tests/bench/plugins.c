/* Speed of plug-ins. */
#include "tests/bench/bench.h"

#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/plugin/plugin.h"

[[noreturn]] static void load_and_run(const char *path, const char *cluster, const char *workload,
				      int answer)
{
	double events = 0;
	char why[PLUGIN_WHY_MAX];
	struct run_result result;

	if (!plugin_load(path, why)) {
		fprintf(stderr, "%s: %s\n", path, why);
		_exit(1);
	}
	struct theatre *theatre = theatre_open(ARENA_BASE);
	struct scenario *scenario = bench_scenario(cluster, workload, "run: {duration: 60s}");

	for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
		struct run_options options = {.seed = 1, .duration_max = scenario->duration};
		double start = bench_cpu_seconds();

		run_scenario(theatre, scenario, &options, &result);
		bench_keep_max(&events,
			       (double)result.events / 1e6 / (bench_cpu_seconds() - start));
	}
	bench_must_hold(path, &result);
	fflush(stdout);
	_exit(bench_failed || write(answer, &events, sizeof(events)) != sizeof(events));
}

/* Returns millions of events per second, or 0 after an error. It uses a child process, because a
 * plug-in cannot be unloaded. */
static double pace_of(const char *path, const char *cluster, const char *workload)
{
	int ends[2], status = 1;
	double events = 0;

	fflush(NULL);
	if (pipe(ends) != 0)
		exit(70);
	pid_t child = fork();

	if (child == 0) {
		bench_failed = false; /* An earlier benchmark may have set it. */
		load_and_run(path, cluster, workload, ends[1]);
	}
	if (child < 0 || waitpid(child, &status, 0) != child || status != 0 ||
	    read(ends[0], &events, sizeof(events)) != sizeof(events)) {
		printf("%s: DID NOT RUN\n", path);
		bench_failed = true;
	}
	close(ends[0]);
	close(ends[1]);
	return events;
}

/* tests/plugin/outside/tally.c, with `bytes` of additional static data. */
static double pace_of_tally(unsigned bytes)
{
	char command[600], folder[] = "/tmp/ordeal-bench-XXXXXX", path[60];

	if (!mkdtemp(folder))
		exit(70);
	snprintf(path, sizeof(path), "%s/tally.so", folder);
	snprintf(command, sizeof(command),
		 "echo 'char more[%u] = {1};' > %s/more.c && cc -O2 -shared -fPIC -I. -o %s "
		 "tests/plugin/outside/tally.c %s/more.c",
		 bytes, folder, path, folder);
	double events = system(command) != 0
				? 0
				: pace_of(path, "protocol: tally-keeper, nodes: 1",
					  "clients: 4, rate: 1000/s, arrival: poisson, keys: 1");

	snprintf(command, sizeof(command), "rm -r %s", folder);
	if (system(command) != 0)
		exit(70);
	return events;
}

void bench_plugins(void)
{
	if (bench_wanted("plug_in")) {
		double events = pace_of_tally(1);

		bench_report("plug_in", events, "M events/s");
		bench_report("plug_in.static_128k", pace_of_tally(128 << 10) / events,
			     "of that rate, with 128 KB of static data");
	}
	if (bench_wanted("libraft"))
		bench_report("libraft",
			     pace_of("build/foreign/libraft.so", "protocol: libraft, nodes: 3",
				     BENCH_WRITES_100),
			     "M events/s");
}
