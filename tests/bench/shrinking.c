/* Time to minimize a failure. */
#include "tests/bench/bench.h"

#include <glob.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/search/shrink/shrink.h"

/* Minimizes every tenth bug of the zoo, with one process per core. */
void bench_shrinking(void)
{
	enum { EACH = 10, BUGS = 100, SEEDS = 20, MINUTE_MS = 60000 };
	double took[BUGS], steps[BUGS];
	unsigned count = 0, scripted = 0;
	glob_t files;

	if (!bench_wanted("shrink") || glob("scenarios/zoo/*.yaml", 0, NULL, &files) != 0)
		return;
	for (size_t i = 0; i < files.gl_pathc && count < BUGS; i += EACH) {
		struct complaints complaints;
		struct scenario *scenario = scenario_read(files.gl_pathv[i], &complaints);
		bool found = false;

		for (uint64_t seed = 1; seed <= SEEDS && !found; seed++) {
			int64_t begins = wall_ms();
			struct shrink_options how = {
				.limits.jobs = (unsigned)sysconf(_SC_NPROCESSORS_ONLN),
				.ends = begins + MINUTE_MS};
			struct shrunk shrunk;

			found = shrink(scenario, seed, &how, &shrunk);
			if (!found)
				continue;
			took[count] = (double)(wall_ms() - begins) / 1000;
			count++;
			if (shrunk.steps < UNTOLD)
				steps[scripted++] = shrunk.steps;
			shrunk_free(&shrunk);
		}
		scenario_free(scenario);
	}
	globfree(&files);
	bench_sort(took, count);
	bench_sort(steps, scripted);
	bench_report("shrink", took[count / 2], "s, median of every tenth bug");
	bench_report("shrink.slowest", took[count - 1], "s");
	bench_report("shrink.steps", steps[scripted / 2],
		     "steps remain, median of the scripted reproducers");
}
