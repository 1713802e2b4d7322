/* Cost of whole commands as the length of a run or the size of a sweep grows. */
#include "tests/bench/bench.h"

#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { COST_CPU, COST_MEMORY, COST_HISTORY, COSTS };

/* Runs `ordeal run` on a scenario written to `folder`, and adds its costs to `total`. */
static void add_run_costs(const char *folder, const char *setup, unsigned duration_s,
			  double total[COSTS])
{
	char path[128];
	struct rusage usage = {0};
	struct stat history = {0};
	int status = 1;

	snprintf(path, sizeof(path), "%s/long.yaml", folder);
	FILE *file = fopen(path, "w");

	if (!file)
		exit(70);
	fprintf(file, "scenario: 1\nname: long\n%srun: {duration: %us, seeds: 1}\n", setup,
		duration_s);
	fclose(file);
	fflush(NULL);
	pid_t child = fork();

	if (child == 0) {
		if (freopen("/dev/null", "w", stdout))
			execl("build/ordeal", "ordeal", "run", path, "--no-plots", "--out", folder,
			      (char *)NULL);
		_exit(70);
	}
	snprintf(path, sizeof(path), "%s/long/seed-1/history.jsonl", folder);
	if (child < 0 || wait4(child, &status, 0, &usage) != child || status != 0 ||
	    stat(path, &history) != 0) {
		printf("THE RUN OF %u s FAILED:\n%s", duration_s, setup);
		bench_failed = true;
	}
	/* The kernel's time goes into new pages and files, whose sizes are compared below. On a
	 * virtual machine, a page costs several times as much if no recent process has used it. */
	total[COST_CPU] += (double)usage.ru_utime.tv_sec + (double)usage.ru_utime.tv_usec / 1e6;
	total[COST_MEMORY] += (double)usage.ru_maxrss / 1024;
	total[COST_HISTORY] += (double)history.st_size / (1 << 20);
}

static void measure_run(const char *setup, unsigned duration_s, double total[COSTS])
{
	char command[64], folder[] = "/tmp/ordeal-bench-XXXXXX";

	if (!mkdtemp(folder))
		exit(70);
	add_run_costs(folder, setup, duration_s, total);
	snprintf(command, sizeof(command), "rm -r %s", folder);
	if (system(command) != 0)
		exit(70);
}

/* Compares the costs of 6,000 simulated seconds and of 600. Short runs precede and follow the long
 * one, so that other load on the machine affects both lengths. */
static void run_length_of(const char *name, const char *setup)
{
	constexpr int SHORT_RUNS = 4;
	constexpr int SIZE_GROWTH_MAX = 12;
	static const char *const costs[COSTS] = {"cpu", "memory", "history"};
	double short_runs[COSTS] = {0}, long_run[COSTS] = {0};
	char full[64], unit[96];

	if (!bench_wanted(name))
		return;
	for (unsigned i = 0; i < SHORT_RUNS; i++) {
		if (i == SHORT_RUNS / 2)
			measure_run(setup, 6000, long_run);
		measure_run(setup, 600, short_runs);
	}
	for (unsigned i = 0; i < COSTS; i++) {
		snprintf(full, sizeof(full), "%s.%s", name, costs[i]);
		snprintf(unit, sizeof(unit), "6,000 s (%.1f %s) / 600 s", long_run[i],
			 i == COST_CPU ? "s" : "MiB");
		bench_report_at_most(full, SHORT_RUNS * long_run[i] / short_runs[i], unit,
				     i == COST_CPU ? BENCH_CPU_GROWTH_MAX : SIZE_GROWTH_MAX);
	}
}

static void run_length(const char *protocol, const char *write)
{
	char name[48], setup[256];

	snprintf(name, sizeof(name), "long_%s_%s", protocol, write);
	snprintf(setup, sizeof(setup),
		 "cluster: {protocol: %s, nodes: 5, app: kv}\n"
		 "workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 200, parts: 3,\n"
		 "  mix: {get: 50%%, %s: 50%%}}\n",
		 protocol, write);
	run_length_of(name, setup);
}

struct command_cost {
	double cpu_s, peak_mib; /* Of all its processes together, and of the largest one. */
};

/* Runs a shell command in which $D is `folder` and $OPTIONS has the options that all share. */
static struct command_cost measure_command(const char *folder, const char *command)
{
	struct rusage usage = {0};
	int status = 1;

	fflush(NULL);
	pid_t child = fork();

	if (child == 0) {
		if (setenv("D", folder, 1) == 0 &&
		    setenv("OPTIONS", "--no-plots --jobs 1", 1) == 0 &&
		    freopen("/dev/null", "w", stdout))
			execl("/bin/sh", "sh", "-ec", command, (char *)NULL);
		_exit(70);
	}
	if (child < 0 || wait4(child, &status, 0, &usage) != child || status != 0) {
		printf("FAILED: %s\n", command);
		bench_failed = true;
	}
	return (struct command_cost){
		(double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
			(double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6,
		(double)usage.ru_maxrss / 1024};
}

static void report_ratio(const char *name, double value, double base, const char *what,
			 double limit)
{
	char unit[128];

	snprintf(unit, sizeof(unit), "%s (%.2f / %.2f)", what, value, base);
	bench_report_at_most(name, value / base, unit, limit);
}

#define SWEEP_SIZES    "3,5,7"
#define SWEEP_TIMEOUTS "150ms..200ms,150ms..300ms,200ms..400ms,300ms..600ms"
#define SWEEP_COMMAND                                                                              \
	"build/ordeal sweep $D/failover.yaml --out $D $OPTIONS --vary cluster.nodes=" SWEEP_SIZES  \
	" --vary cluster.options.election_timeout=" SWEEP_TIMEOUTS

/* Fails if a sweep of 12 points and 100 seeds needs more than 1.5 times the CPU time of 12 `ordeal
 * run` commands with the same runs, or if ten times the seeds need 1.2 times the memory. The runs
 * are short, so that the cost of recording a run shows. */
static void sweep_cost(void)
{
	constexpr int SWEEP_ROUNDS = 3;
	const double cpu_ratio_max = 1.5, memory_ratio_max = 1.2;
	static const char separately[] =
		"for n in $(echo " SWEEP_SIZES " | tr , ' '); do"
		" for t in $(echo " SWEEP_TIMEOUTS " | tr , ' '); do"
		" build/ordeal run $D/failover.yaml --out $D $OPTIONS --seeds 1..100"
		" --set cluster.nodes=$n --set cluster.options.election_timeout=$t; done; done";
	char folder[] = "/tmp/ordeal-bench-XXXXXX";
	struct command_cost sweep = {0};
	double sweep_s = 0, run_s = 0;

	if (!bench_wanted("sweep_1200"))
		return;
	if (!mkdtemp(folder))
		exit(70);
	measure_command(folder, "echo '{scenario: 1, name: failover, run: {duration: 4s},"
				" cluster: {protocol: raft, nodes: 3, app: kv},"
				" faults: [{at: 2s, crash: leader}]}' > $D/failover.yaml");
	for (unsigned round = 0; round < SWEEP_ROUNDS; round++) {
		run_s += measure_command(folder, separately).cpu_s / SWEEP_ROUNDS;
		sweep = measure_command(folder, SWEEP_COMMAND " --seeds 1..100");
		sweep_s += sweep.cpu_s / SWEEP_ROUNDS;
	}
	report_ratio("sweep_1200.cpu", sweep_s, run_s, "sweep / run, CPU s", cpu_ratio_max);
	report_ratio("sweep_1200.memory",
		     measure_command(folder, SWEEP_COMMAND " --seeds 1..1000").peak_mib,
		     sweep.peak_mib, "12,000 / 1,200 runs, peak MiB", memory_ratio_max);
	measure_command(folder, "rm -r $D");
}

/* Returns the mean CPU time and the peak memory of a comparison, with and without its plots. The
 * two commands alternate, so that other load on the machine affects both. */
static void measure_comparison(const char *folder, unsigned seeds, struct command_cost *plotted,
			       struct command_cost *plain)
{
	constexpr unsigned ROUNDS = 3;
	char command[160];

	*plotted = *plain = (struct command_cost){};
	for (unsigned i = 0; i < 2 * ROUNDS; i++) {
		struct command_cost *total = i % 2 ? plain : plotted;

		snprintf(command, sizeof(command),
			 "build/ordeal compare raft paxos 2pc --crash leader --seeds 1..%u "
			 "--jobs 1 --out $D %s",
			 seeds, total == plain ? "--no-plots" : "");
		const struct command_cost cost = measure_command(folder, command);

		total->cpu_s += cost.cpu_s / ROUNDS;
		bench_keep_max(&total->peak_mib, cost.peak_mib);
		/* Without gnuplot, the command succeeds and draws nothing. */
		measure_command(folder,
				total == plain ? "rm -r $D/*" : "ls $D/*/latency.png; rm -r $D/*");
	}
}

/* Fails if the plots of a comparison cost more CPU time than its runs, or if ten times the seeds
 * need 1.25 times the memory. */
static void comparison_cost(void)
{
	constexpr double CPU_RATIO_MAX = 2;
	constexpr double MEMORY_RATIO_MAX = 1.25;
	static const char what[] = "with / without plots, CPU s";
	char folder[] = "/tmp/ordeal-bench-XXXXXX";
	struct command_cost few, many, plain;

	if (!bench_wanted("compare_plots"))
		return;
	if (!mkdtemp(folder))
		exit(70);
	measure_comparison(folder, 10, &few, &plain);
	report_ratio("compare_plots.cpu_10", few.cpu_s, plain.cpu_s, what, CPU_RATIO_MAX);
	measure_comparison(folder, 100, &many, &plain);
	report_ratio("compare_plots.cpu_100", many.cpu_s, plain.cpu_s, what, CPU_RATIO_MAX);
	report_ratio("compare_plots.memory", many.peak_mib, few.peak_mib,
		     "100 / 10 seeds, peak MiB", MEMORY_RATIO_MAX);
	measure_command(folder, "rm -r $D");
}

void bench_scaling(void)
{
	sweep_cost();
	comparison_cost();
	run_length("twopc", "put");
	run_length("twopc", "append");
	run_length("paxoscommit", "append");
	run_length("zab", "put");
	run_length_of("long_epaxos",
		      "cluster: {protocol: epaxos, nodes: 5, app: kv}\n"
		      "workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 200,\n"
		      "  mix: {get: 50%, put: 50%}}\n"
		      "faults: [{at: 1s, crash: n5}]\n");
	run_length_of("long_blockstore",
		      "workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 200,\n"
		      "  mix: {get: 50%, put: 50%}}\n"
		      "cluster: " BENCH_BLOCKSTORE("kv", "k: 3, m: 2") "\n");
	run_length_of("long_dynamo",
		      "cluster: {protocol: dynamo, nodes: 5, app: kv,\n"
		      "  options: {conflicts: version-vectors}}\n"
		      "workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 200}\n");
	run_length_of(
		"long_dht",
		"cluster: " BENCH_DHT(
			"kv") "\n"
			      "workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 200,\n"
			      "  mix: {get: 50%, put: 50%}, voters_change: 5s}\n");
	run_length_of(
		"long_primarybackup",
		"cluster: [{group: views, protocol: raft, nodes: 3, app: views},\n"
		"  {group: store, protocol: primarybackup, nodes: 3, asks: [views], app: kv}]\n"
		"workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 200,\n"
		"  mix: {get: 50%, put: 50%}}\n");
}
