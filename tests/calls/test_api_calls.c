/*
 * Runs generated calls of every function in sim/ordeal.h: see calls.h. The cases run in a child
 * process, so that a crash of the simulator fails only one case. ONLY_CASE=NUMBER repeats a case in
 * this process, and prints its trace.
 */
#include "tests/calls/calls.h"

#include <ctype.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/plugin/plugin.h"
#include "sim/run/run.h"
#include "tests/contended.h"
#include "tests/samples.h"
#include "tests/tests.h"

enum { FAILURES_MAX = 10 };

/* The results, in memory that the child shares. */
static struct tally {
	unsigned next;                 /* The case that runs now. */
	unsigned failures;             /* Of cases. */
	unsigned limited;              /* Cases that ended early, at a limit of the simulator. */
	uint64_t calls;                /* By handlers, in the first run of each case. */
	uint64_t uses[GENERATORS_MAX]; /* By generator. */
} * tally;

static struct theatre *here, *elsewhere;

/* ---- One case -------------------------------------------------------------------------------- */

static bool names_function(const char *text, const char *function)
{
	size_t length = strlen(function);

	for (const char *at = text; (at = strstr(at, function)); at++)
		if (at[length] != '_' && !isalnum((unsigned char)at[length]))
			return true;
	return false;
}

/* Returns what is wrong with the result, or NULL. */
static const char *problem_of(const struct run_result *result)
{
	const char *failure = progress.failure;

	if (!plan.illegal && failure[0])
		return failure;
	if (!plan.illegal) /* A leak or a storm. */
		return result->check.verdict[JUDGE_PROTOCOL_CRASHED] == VIOLATED
			       ? result->check.first.sentence
			       : NULL;
	if (result->check.verdict[JUDGE_PROTOCOL_CRASHED] != VIOLATED)
		return "the illegal call was not reported";
	if (progress.failure_kind == FAILURE_SIGNAL || strstr(failure, "failed the assertion"))
		return failure;
	bool explains = names_function(failure, plan.illegal->function) &&
			strstr(failure, plan.illegal->cause);

	return explains ? NULL : failure;
}

static const char *run_once(struct theatre *theatre, const struct scenario *scenario,
			    const struct run_options *options, struct run_result *result)
{
	progress_reset(options->seed);
	run_scenario(theatre, scenario, options, result);
	return problem_of(result);
}

/* Some cases run again with a trace and memory checks, which must not change the run. */
static const char *run_case(const struct scenario *scenario, uint64_t seed, FILE *trace)
{
	static struct run_result first, second;
	const char *problem = run_once(
		here, scenario,
		&(struct run_options){.seed = seed, .trace = trace, .reduced_budget = 1}, &first);

	tally->calls += progress.calls;
	tally->limited += first.interrupted;
	if (problem || plan.illegal || seed % 8 != 0)
		return problem;
	FILE *discarded = fopen("/dev/null", "w");

	problem = run_once(elsewhere, scenario,
			   &(struct run_options){.seed = seed,
						 .trace = discarded,
						 .reduced_budget = 1,
						 .closely = true,
						 .series = true,
						 .load = true},
			   &second);
	fclose(discarded);
	if (!problem && first.fingerprint != second.fingerprint)
		return "a trace or the memory checks changed the run";
	return problem;
}

static unsigned illegal_count(void)
{
	unsigned count = 0;

	while (illegal_calls[count].run)
		count++;
	return count;
}

static void sample_case(unsigned number, bool illegal)
{
	const unsigned count = (unsigned)illegal_count();

	assert(count > 0);
	plan_sample(samples_seed(number), illegal ? &illegal_calls[number % count] : NULL);
}

static void report_failure(unsigned number, const char *problem)
{
	printf("\nONLY_CASE=%u: %s\n", number, problem);
	if (plan.illegal)
		printf("  expected: %s, %s\n", plan.illegal->function, plan.illegal->cause);
	tally->failures++;
}

static void try_case(unsigned number, bool illegal, FILE *trace)
{
	struct complaints complaints = {0};

	sample_case(number, illegal);
	if (trace)
		fputs(plan.scenario, trace);
	struct scenario *scenario = contended_parse("calls", plan.scenario, strlen(plan.scenario),
						    &complaints);

	if (!scenario) {
		complaints_print(stdout, "calls", plan.scenario, &complaints);
		report_failure(number, "the scenario is invalid");
		return;
	}
	const char *problem = run_case(scenario, samples_seed(number), trace);

	if (problem)
		report_failure(number, problem);
	scenario_free(scenario);
}

/* ---- Many cases ------------------------------------------------------------------------------ */

/* The simulator checks calls, and guards queries, only after a plug-in was loaded. */
static void try_cases(unsigned end, bool illegal, FILE *trace)
{
	const char *programs = getenv("TEST_PROGRAMS");
	char path[4096], why[PLUGIN_WHY_MAX];

	snprintf(path, sizeof(path), "%s/hotstuff.so", programs ? programs : "build/programs");
	if (!plugin_path(0) && !plugin_load(path, why)) {
		printf("\n%s: %s\n", path, why);
		tally->failures = FAILURES_MAX;
	}
	protocols_register();
	here = theatre_open(ARENA_BASE);
	elsewhere = theatre_open(ARENA_ELSEWHERE);
	for (; tally->next < end && tally->failures < FAILURES_MAX; tally->next++)
		try_case(tally->next, illegal, trace);
	theatre_close(elsewhere);
	theatre_close(here);
}

/* Returns false if ONLY_CASE has selected one case instead. */
static bool try_all(unsigned count, bool illegal)
{
	const char *only = getenv("ONLY_CASE");

	if (!tally)
		tally = mmap(NULL, sizeof(*tally), PROT_READ | PROT_WRITE,
			     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	CU_ASSERT_FATAL(tally != MAP_FAILED);
	*tally = (struct tally){.next = only ? (unsigned)strtoul(only, NULL, 10) : 0};
	generator_uses = tally->uses;
	generators_list();
	if (only)
		try_cases(tally->next + 1, illegal, stdout);
	while (!only && tally->next < count && tally->failures < FAILURES_MAX) {
		int status = 0;

		fflush(NULL);
		pid_t child = fork();

		if (child == 0) {
			try_cases(count, illegal, NULL);
			exit(0);
		}
		CU_ASSERT_FATAL(child > 0 && waitpid(child, &status, 0) == child);
		if (status != 0) {
			sample_case(tally->next, illegal);
			report_failure(tally->next++, "the simulator crashed");
		}
	}
	EQUAL(tally->failures, 0);
	return !only;
}

static void legal_calls_do_what_the_manual_says(void)
{
	const unsigned count = samples_count(40, 400, 20000);

	if (!try_all(count, false))
		return;
	printf(" %u cases, %llu calls, %u reached a limit,", tally->next,
	       (unsigned long long)tally->calls, tally->limited);
	CU_ASSERT(tally->limited <= count / 5);
	for (unsigned i = 0; i < generator_count; i++) {
		if (!tally->uses[i])
			printf("\n  no case has called %s", generators[i]->functions);
		CU_ASSERT(tally->uses[i] > 0);
	}
}

static void each_illegal_call_is_named_and_explained(void)
{
	try_all(illegal_count() * samples_count(1, 3, 20), true);
}

/* ---- The header ------------------------------------------------------------------------------ */

static bool has_generator(const char *function)
{
	for (unsigned i = 0; i < generator_count; i++)
		if (names_function(generators[i]->functions, function))
			return true;
	return strcmp(function, "env_failed") == 0; /* It ends the run, so illegal.c calls it. */
}

/* Returns true if a query makes the call illegally, or may make it. */
static bool is_tried_in_query(const char *function)
{
	for (const struct illegal_call *call = illegal_calls; call->run; call++)
		if (call->place == IN_QUERY && strcmp(call->function, function) == 0)
			return true;
	return names_function("env_note env_failed env_erasure_code", function);
}

/* A declaration starts in the first column. Returns false if the line declares no function. */
static bool declared_function(const char *line, char name[64])
{
	const char *end = line + strcspn(line, "({=;/"), *start = end;

	if (!isalpha((unsigned char)line[0]) || *end != '(')
		return false;
	while (start > line && (isalnum((unsigned char)start[-1]) || start[-1] == '_'))
		start--;
	snprintf(name, 64, "%.*s", (int)(end - start), start);
	return start < end;
}

static void every_function_of_the_header_has_a_generator(void)
{
	FILE *header = fopen("sim/ordeal.h", "r");
	char line[256], name[64];
	unsigned count = 0;

	CU_ASSERT_FATAL(header != NULL);
	generators_list();
	while (fgets(line, sizeof(line), header)) {
		if (!declared_function(line, name))
			continue;
		bool has_effect = strstr(line, "(struct env *") != NULL;
		bool covered = has_generator(name) && (!has_effect || is_tried_in_query(name));

		if (!covered)
			printf("\n  %s needs a generator, and a row in illegal.c if it has an "
			       "effect",
			       name);
		CU_ASSERT(covered);
		count++;
	}
	fclose(header);
	CU_ASSERT(count >= 97);
}

CU_TestInfo api_calls_tests[] = {
	{"every function of the header has a generator",
	 every_function_of_the_header_has_a_generator},
	{"legal calls do what the manual says", legal_calls_do_what_the_manual_says},
	{"each illegal call is named and explained", each_illegal_call_is_named_and_explained},
	CU_TEST_INFO_NULL,
};
