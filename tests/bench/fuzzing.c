/* The speed of default fuzzing, and the fraction of its CPU time that the slowest runs take. */
#include "tests/bench/bench.h"

#include <sys/times.h>

#include "sim/base/status.h"
#include "sim/search/fuzz/fuzz.h"
#include "sim/search/fuzz/fuzz_worker.h"

enum { FUZZ_RUNS = 6000 };

/* The caller frees the frames with free_frames(). */
static struct fuzz_options default_options(void)
{
	static struct scenario *frames[FRAMES_MAX];
	int count = frames_add(NULL, frames, 0);

	assert(count > 0);
	return (struct fuzz_options){.frames = frames,
				     .frame_count = (unsigned)count,
				     .seed = 1,
				     .runs = FUZZ_RUNS,
				     .shards = 1,
				     .limits.jobs = 1,
				     .found = "build/found"};
}

static void free_frames(const struct fuzz_options *options)
{
	for (unsigned i = 0; i < options->frame_count; i++)
		scenario_free(options->frames[i]);
}

static void print_replay(FILE *out, const char *path, const struct search_limits *limits)
{
	(void)limits;
	fprintf(out, "build/ordeal run %s", path);
}

/* The parent's work is serial, so its fraction of the CPU time limits the gain from more cores. */
static void report_serial_fraction(void)
{
	enum { PERCENT_LIMIT = 5 };
	struct tms cpu;

	times(&cpu);
	const double parent = (double)(cpu.tms_utime + cpu.tms_stime);
	const double workers = (double)(cpu.tms_cutime + cpu.tms_cstime);

	bench_report_at_most("fuzz.rate.parent", 100 * parent / (parent + workers),
			     "% of the CPU time", PERCENT_LIMIT);
}

/* Searches as `ordeal fuzz` does, with a worker process. Returns the number of events. */
static uint64_t search(void)
{
	static struct fuzz result;
	struct fuzz_options options = default_options();

	options.replay = print_replay;
	fuzz(&options, &result);
	bench_failed |= result.status != STATUS_HELD || result.finding_count != 0;
	report_serial_fraction();
	free_frames(&options);
	return result.events;
}

/* Stores the CPU seconds of each run. The lower of two measurements counts, because the noise of a
 * single one would make the slowest runs look slower. */
static void time_runs(struct theatre *theatre, double seconds[FUZZ_RUNS])
{
	struct fuzz_options options = default_options();

	for (unsigned i = 0; i < 2 * FUZZ_RUNS; i++) {
		unsigned run = i % FUZZ_RUNS;
		struct run_options how = {.seed = fuzz_run_seed(&options, run),
					  .on_suspicion = true};
		struct run_result result;
		double start = bench_cpu_seconds();

		run_scenario(theatre, fuzz_run_frame(&options, run), &how, &result);
		double took = bench_cpu_seconds() - start;

		bench_must_hold("fuzz.tail", &result);
		if (i == run || took < seconds[run])
			seconds[run] = took;
	}
	free_frames(&options);
}

static void measure_tail(struct theatre *theatre)
{
	enum { PERCENT_LIMIT = 16 };
	static double seconds[FUZZ_RUNS];
	double all = 0, slowest = 0;

	time_runs(theatre, seconds);
	bench_sort(seconds, FUZZ_RUNS);
	for (unsigned i = 0; i < FUZZ_RUNS; i++) {
		all += seconds[i];
		slowest += i >= FUZZ_RUNS - FUZZ_RUNS / 100 ? seconds[i] : 0;
	}
	bench_report_at_most("fuzz.tail", 100 * slowest / all,
			     "% of the CPU time in the slowest 1% of the runs", PERCENT_LIMIT);
	bench_report("fuzz.tail.median", seconds[FUZZ_RUNS / 2] * 1e3, "ms per run");
	bench_report("fuzz.tail.slowest", seconds[FUZZ_RUNS - 1] * 1e3, "ms");
}

void bench_fuzzing(void)
{
	if (bench_wanted("fuzz.rate"))
		bench_report("fuzz.rate", bench_rate_with_children(search) / 1e6, "M events/s");
	if (!bench_wanted("fuzz.tail"))
		return;
	struct theatre *theatre = theatre_open(ARENA_BASE);

	measure_tail(theatre);
	theatre_close(theatre);
}
