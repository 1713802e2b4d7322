/*
 * Determinism, shown: runs every scenario that is named (one seed, its first ten simulated seconds)
 * twice, the second time closely, with its arena elsewhere, then with a trace, then with no judges.
 * All must have one fingerprint; it is printed, so that builds can be compared. Over many seeds it
 * is the fingerprints' own digest that is printed. With --once each run is made once: for a slow
 * build, whose fingerprints are then compared with those of a build that looked at all.
 *
 * usage: fingerprints [--strict] [--once] [--start SECONDS] [--seeds N] FILE...
 *
 * --start replaces the ten seconds, and skips the run of the whole scenario that follows them.
 * --strict states `run.strict: true`, and checks that the whole scenario meets its obligations.
 */
#include "sim/check/invariants/monitors.h"
#include "sim/plugin/named_code.h"
#include "sim/run/run.h"
#include "sim/world/world.h"

#include <inttypes.h>
#include <stdlib.h>

static struct theatre *here, *elsewhere;
static FILE *nowhere;
static bool once, start_only, strict;
static nanoseconds start_seconds = 10;

/* A run that a judge stopped early has no unjudged twin; whether it convicted or was excused. */
static bool stopped(void)
{
	return theatre_world(here)->stop;
}

/* Repeats the last run, whose result is `judged`, without checkers. A custom liveness invariant
 * prolongs a run until it holds, so `judged` is then replaced with the common part. That
 * excludes the probes, which follow the wait. */
static void run_unjudged(const struct scenario *scenario, struct run_options options,
			 struct run_result *judged, struct run_result *unjudged)
{
	bool has_invariants = !checker_set_is_empty(custom_monitors_checkers(theatre_world(here)));
	struct scenario without_probes = *scenario;

	if (has_invariants) {
		without_probes.probe_keys = 0;
		scenario = &without_probes;
		run_scenario(here, scenario, &options, judged);
	}
	options.unjudged = true;
	run_scenario(here, scenario, &options, unjudged);
	if (!has_invariants || judged->events <= unjudged->events)
		return;
	options.unjudged = false;
	options.events_max = unjudged->events;
	run_scenario(here, scenario, &options, judged);
}

/* Returns whether a summary would print no condition. It runs more of the scenario's seeds only while
 * evidence is missing, so most scenarios cost nothing. */
static bool meets_obligations(const struct scenario *scenario, struct obligations sum)
{
	struct run_options options = {.seed = scenario->first_seed};
	struct run_result result;
	struct text text = {0};

	for (; options.seed <= scenario->last_seed && obligations_failed(&sum, EXTENT_SEEDS, NULL);
	     options.seed++) {
		run_scenario(elsewhere, scenario, &options, &result);
		obligations_add(&sum, &result.obligations);
	}
	obligations_describe_conditions(&sum, false, &text);
	if (text.size)
		printf("%s: %s\n", scenario->path, text.bytes);
	free(text.bytes);
	return !text.size;
}

/* The whole run, its liveness phase too, judged and not. */
static bool whole(const struct scenario *scenario, uint64_t seed, uint64_t *digest)
{
	struct run_options options = {.seed = seed};
	struct run_result judged, unjudged;

	run_scenario(here, scenario, &options, &judged);
	if (stopped())
		return true;
	if (strict && !meets_obligations(scenario, judged.obligations))
		return false;
	*digest = (*digest ^ judged.fingerprint) * 0x9E3779B97F4A7C15u;
	if (once)
		return true;
	run_unjudged(scenario, options, &judged, &unjudged);
	if (judged.fingerprint == unjudged.fingerprint)
		return true;
	printf("%s seed %" PRIu64 ": as a whole %016" PRIx64 ", without checkers %016" PRIx64 "\n",
	       scenario->path, seed, judged.fingerprint, unjudged.fingerprint);
	return false;
}

/* The first ten seconds again: closely and elsewhere, traced, and unjudged. */
static bool again(const struct scenario *scenario, struct run_options options,
		  struct course *course, uint64_t expected, bool early)
{
	struct run_result closely, traced, unjudged;

	options.held_to = course;
	options.closely = true;
	run_scenario(elsewhere, scenario, &options, &closely);
	options.held_to = NULL;
	options.closely = false;
	if (closely.fingerprint != expected ||
	    closely.check.verdict[JUDGE_NOT_DETERMINISTIC] != HOLDS) {
		printf("%s seed %" PRIu64 ": %s\n", scenario->path, options.seed,
		       closely.check.first.sentence);
		return false;
	}
	options.trace = nowhere;
	run_scenario(here, scenario, &options, &traced);
	options.trace = NULL;
	struct run_result judged = traced;

	run_unjudged(scenario, options, &judged, &unjudged);
	if (traced.fingerprint == expected && (early || unjudged.fingerprint == judged.fingerprint))
		return true;
	printf("%s seed %" PRIu64 ": %016" PRIx64 ", traced %016" PRIx64
	       ", without checkers %016" PRIx64 "\n",
	       scenario->path, options.seed, expected, traced.fingerprint, unjudged.fingerprint);
	return false;
}

/* Mixes the run's fingerprint into `digest`. */
static bool one(const struct scenario *scenario, uint64_t seed, uint64_t *digest)
{
	struct course course = {0};
	struct run_options options = {.seed = seed, .duration_max = start_seconds * 1000000000};
	struct run_result first;

	options.notes = &course;
	run_scenario(here, scenario, &options, &first);
	options.notes = NULL;
	bool early = stopped();
	bool equal = once || again(scenario, options, &course, first.fingerprint, early);

	course_free(&course);
	*digest = (*digest ^ first.fingerprint) * 0x9E3779B97F4A7C15u;
	return equal && (early || start_only || whole(scenario, seed, digest));
}

int main(int argc, char **argv)
{
	uint64_t seeds = 1;
	bool equal = true;
	int first = 1;

	named_code_allow(NAMED_CODE_PLUGINS);
	strict = first < argc && !strcmp(argv[first], "--strict");
	first += strict;
	if (first < argc && !strcmp(argv[first], "--once")) {
		once = true;
		first++;
	}
	if (first + 1 < argc && !strcmp(argv[first], "--start")) {
		start_only = true;
		start_seconds = atoi(argv[first + 1]);
		first += 2;
	}
	if (first + 1 < argc && !strcmp(argv[first], "--seeds")) {
		seeds = strtoull(argv[first + 1], NULL, 10);
		first += 2;
	}
	here = theatre_open(ARENA_BASE);
	elsewhere = theatre_open(ARENA_ELSEWHERE);
	nowhere = fopen("/dev/null", "w");
	if (!here || !elsewhere || !nowhere || first >= argc) {
		fprintf(stderr,
			"usage: fingerprints [--strict] [--once] [--start SECONDS] [--seeds N] "
			"FILE...\n");
		return 2;
	}
	for (int i = first; i < argc; i++) {
		struct complaints complaints = {0};
		struct scenario *scenario = scenario_read(argv[i], &complaints);

		if (!scenario) {
			complaints_print(stdout, argv[i], NULL, &complaints);
			return 2;
		}
		uint64_t digest = 0;

		scenario->states_strict |= strict && scenario->strict;
		for (uint64_t seed = 1; seed <= seeds; seed++)
			equal &= one(scenario, seed, &digest);
		printf("%016" PRIx64 "  %s\n", digest, argv[i]);
		fflush(stdout);
		scenario_free(scenario);
	}
	fclose(nowhere);
	theatre_close(here);
	theatre_close(elsewhere);
	return !equal;
}
