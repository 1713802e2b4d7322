/* Speed of external nodes, beside the cost of the pipes that connect them. */
#include "tests/bench/bench.h"

#include <sched.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/external/external.h"
#include "sim/plugin/named_code.h"

#define ETCD_PROGRAM  "build/external/etcd"
#define ETCD_SCENARIO "scenarios/external/etcd-chaos.yaml"

/* LINE_BYTES is about the mean size of etcd's events and replies. */
enum { ROUNDS = 2, ETCD_SEEDS = 3, ROUND_TRIPS = 50000, LINE_BYTES = 170 };

static double seconds(struct timeval time)
{
	return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

double bench_rate_with_children(uint64_t (*work)(void))
{
	int ends[2], status = 1;
	uint64_t count = 0;
	struct rusage usage;

	fflush(NULL);
	if (pipe(ends) != 0)
		exit(70);
	pid_t child = fork();

	if (child == 0) {
		bench_failed = false; /* An earlier benchmark may have set it. */
		count = work();
		fflush(NULL);
		_exit(bench_failed || write(ends[1], &count, sizeof(count)) != sizeof(count));
	}
	bool finished = child > 0 && wait4(child, &status, 0, &usage) == child && status == 0 &&
			read(ends[0], &count, sizeof(count)) == sizeof(count);

	close(ends[0]);
	close(ends[1]);
	bench_failed |= !finished;
	return finished ? (double)count / (seconds(usage.ru_utime) + seconds(usage.ru_stime)) : 0;
}

static uint64_t exchange_lines(void)
{
	int there[2], back[2];
	char line[LINE_BYTES] = {0};
	uint64_t count = 0;

	if (pipe(there) != 0 || pipe(back) != 0)
		_exit(70);
	pid_t echo = fork();

	if (echo < 0)
		_exit(70);
	if (echo == 0) {
		close(there[1]);
		while (read(there[0], line, LINE_BYTES) == LINE_BYTES)
			if (write(back[1], line, LINE_BYTES) != LINE_BYTES)
				break;
		_exit(0);
	}
	close(back[1]);
	while (count < ROUND_TRIPS && write(there[1], line, LINE_BYTES) == LINE_BYTES &&
	       read(back[0], line, LINE_BYTES) == LINE_BYTES)
		count++;
	close(there[1]);
	waitpid(echo, NULL, 0);
	return count;
}

/* Runs like a fuzzing worker, with one program for all runs. Returns the number of events. */
static uint64_t run_etcd(void)
{
	struct complaints complaints = {0};
	struct run_result result;
	uint64_t events = 0;

	named_code_allow(NAMED_CODE_ALL);
	struct scenario *scenario = scenario_read(ETCD_SCENARIO, &complaints);
	struct theatre *theatre = theatre_open(ARENA_BASE);

	if (!scenario || !theatre) {
		printf("%s: DID NOT RUN\n", ETCD_SCENARIO);
		bench_failed = true;
		return 0;
	}
	external_worker_begin();
	for (uint64_t seed = 1; seed <= ETCD_SEEDS; seed++) {
		run_scenario(theatre, scenario, &(struct run_options){.seed = seed}, &result);
		bench_must_hold(ETCD_SCENARIO, &result);
		events += result.events;
	}
	external_worker_end();
	return events;
}

static void report_speeds(const char *etcd_name, const char *pipe_name)
{
	double events = 0, round_trips = 0;

	for (unsigned round = 0; round < ROUNDS; round++) {
		bench_keep_max(&events, bench_rate_with_children(run_etcd));
		bench_keep_max(&round_trips, bench_rate_with_children(exchange_lines));
	}
	bench_report(etcd_name, events, "events/s");
	bench_report(pipe_name, round_trips, "round trips/s");
}

/* Ordeal and the program take turns. If another core is idle, each turn wakes that core, which
 * costs more than the event. So this measures with all cores allowed, and then with one. */
void bench_external(void)
{
	cpu_set_t all, one;

	if (!bench_wanted("external.etcd"))
		return;
	if (access(ETCD_PROGRAM, X_OK) != 0) {
		printf("external.etcd: DID NOT RUN; \"make external\" builds " ETCD_PROGRAM "\n");
		bench_failed = true;
		return;
	}
	report_speeds("external.etcd", "external.pipe_round_trip");
	int cpu = sched_getcpu();

	if (cpu < 0 || sched_getaffinity(0, sizeof(all), &all) != 0)
		return;
	CPU_ZERO(&one);
	CPU_SET((size_t)cpu, &one);
	if (sched_setaffinity(0, sizeof(one), &one) == 0)
		report_speeds("external.etcd.one_core", "external.pipe_round_trip.one_core");
	sched_setaffinity(0, sizeof(all), &all);
}
