/*
 * The long look, for a claim that a handful of seeds can't carry: nobody innocent is convicted.
 * (That nobody guilty gets away, `ordeal zoo` shows.)
 *
 * A healthy scenario runs over many seeds, and no judge may object or be unable to tell. A file of
 * the zoo does so with its bug off. One with a bug and no violation expected is a control: it must
 * be as clean with the bug as without.
 *
 * The files after --chaos share N runs with a nemesis. These runs must pass, and the median run must
 * complete enough operations and have enough faults.
 *
 * A line "SUBJECT sometimes: NAME" or "SUBJECT NEVER: NAME" reports each coverage point, and each
 * fault of the declared fault models. soak_coverage.sh checks those lines over all scenarios.
 *
 * What the fault model excuses leaves a run unknown. In a scenario that goes beyond the model, and
 * says so, such runs must be there; in any other they are as bad as all that is unknown.
 *
 * Who only ever says "clean" may be blind. So a canary comes first: a cluster with a known bug,
 * taken for a healthy one, must be found wanting.
 *
 * Two processes share the work; reports are merged in the order of the seeds, and what is printed
 * does not depend on which came first.
 *
 * usage: soak [--seeds N] [SCENARIO...] [--chaos N FILE...]
 */
#include "sim/plugin/named_code.h"
#include "sim/results/metrics/judgement.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"
#include "sim/world/world.h"
#include "tests/contended.h"

#include <inttypes.h>
#include <stdlib.h>

enum { WORKERS = 2, FINDINGS_MAX = 3, PROTOCOLS_MAX = 16 };
enum { COMPLETED_NEEDED = 500, FIRED_NEEDED = 5 }; /* in the median run under a nemesis */
enum { EXIT_GOOD, EXIT_SHORT, EXIT_USAGE, EXIT_INTERRUPTED = 130 };

/* ---- In a worker: runs ----------------------------------------------------------------------- */

struct task {
	const struct scenario *scenario;
	uint64_t runs;
	unsigned worker; /* performs runs worker, worker + WORKERS, ... */
};

struct report {
	struct run_result run;
	char unmet[REASON_MAX]; /* an expectation; or empty */
	uint64_t sometimes[GROUPS_MAX];
	uint64_t fired[FAULT_KINDS];
};

static void note_situations(struct theatre *theatre, struct report *report)
{
	struct world *world = theatre_world(theatre);

	memcpy(report->sometimes, world->sometimes, sizeof(report->sometimes));
	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_state *state = faults_state(world, i);

		if (state->state == FAULT_ACTIVE || state->state == FAULT_OVER)
			report->fired[faults_fault(world, i)->kind]++;
	}
}

static void note_unmet(struct theatre *theatre, const struct scenario *scenario,
		       struct report *report)
{
	char text[EXPECTATION_TEXT_MAX];
	struct judgement judgement;
	struct metrics metrics;

	metrics_of(theatre, scenario, &report->run, &metrics);
	judge_run(scenario, &report->run, &metrics, &judgement);
	metrics_free(&metrics);
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (judgement.outcome[i] >= UNSETTLED && !report->unmet[0])
			snprintf(report->unmet, REASON_MAX, "%s: %.60s",
				 expectation_text(&scenario->expect[i], text), judgement.why[i]);
}

static void work(int to, void *context)
{
	const struct task *task = context;
	struct theatre *theatre = theatre_open(ARENA_BASE);
	static struct report report;

	if (!theatre)
		return;
	for (uint64_t i = task->worker; i < task->runs; i += WORKERS) {
		memset(&report, 0, sizeof(report));
		run_scenario(theatre, task->scenario, &(struct run_options){.seed = 1 + i},
			     &report.run);
		note_situations(theatre, &report);
		note_unmet(theatre, task->scenario, &report);
		if (!child_tell(to, &report, sizeof(report)))
			break;
	}
	theatre_close(theatre);
}

/* ---- In the parent: what they come to -------------------------------------------------------- */

/* How often each value was seen: for medians. */
enum { SPREAD_MAX = 1 << 14 };
struct spread {
	uint32_t times[SPREAD_MAX], seen;
};

static void spread_add(struct spread *spread, uint64_t value)
{
	spread->times[value < SPREAD_MAX ? value : SPREAD_MAX - 1]++;
	spread->seen++;
}

static unsigned median(const struct spread *spread)
{
	unsigned value = 0;

	for (uint64_t below = spread->times[0]; 2 * below < spread->seen;)
		below += spread->times[++value];
	return value;
}

struct tally {
	uint64_t runs, violated, unknown, unmet, excused, events;
	struct workload_counts operations;
	uint64_t checks[JUDGES], fired[FAULT_KINDS], sometimes[GROUPS_MAX];
	struct spread completed_a_run, fired_a_run;
	unsigned finding_count;
	char finding[FINDINGS_MAX][SENTENCE_MAX + 64];
};

static bool clean(const struct tally *tally)
{
	return tally->runs && !tally->violated && !tally->unknown && !tally->unmet;
}

/* Adds one to the other; findings and what a single run was stay behind. */
static void add_tally(struct tally *sum, const struct tally *tally)
{
	sum->runs += tally->runs;
	sum->violated += tally->violated;
	sum->unknown += tally->unknown;
	sum->unmet += tally->unmet;
	sum->events += tally->events;
	sum->operations.invoked += tally->operations.invoked;
	sum->operations.ok += tally->operations.ok;
	for (unsigned i = 0; i < judge_count; i++)
		sum->checks[i] += tally->checks[i];
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		sum->fired[i] += tally->fired[i];
}

/* The first few; the totals tell of the others. */
static void find(struct tally *tally, uint64_t seed, const char *what, const char *why)
{
	if (tally->finding_count < FINDINGS_MAX)
		snprintf(tally->finding[tally->finding_count++], sizeof(tally->finding[0]),
			 "seed %" PRIu64 " %s: %s", seed, what, why);
}

/* Does a nemesis do more than the protocol claims to survive? */
static bool goes_beyond(const struct scenario *scenario)
{
	bool beyond = false;

	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		beyond |= scenario->nemeses[i].beyond_model;
	return beyond;
}

static void add_run(struct tally *tally, const struct scenario *scenario,
		    const struct report *report)
{
	const struct run_result *run = &report->run;

	tally->runs++;
	tally->events += run->events;
	spread_add(&tally->completed_a_run, run->operations.ok);
	spread_add(&tally->fired_a_run, run->faults_fired);
	tally->operations.invoked += run->operations.invoked;
	tally->operations.ok += run->operations.ok;
	for (unsigned i = 0; i < judge_count; i++)
		tally->checks[i] += run->check.checks[i];
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		tally->fired[i] += report->fired[i];
	for (unsigned i = 0; i < GROUPS_MAX; i++)
		tally->sometimes[i] |= report->sometimes[i];
	if (run->check.violated) {
		tally->violated++;
		find(tally, run->seed, "has a violation", run->check.first.sentence);
	} else if (run->check.excused && goes_beyond(scenario)) {
		tally->excused++;
	} else if (run->verdict != HOLDS) {
		tally->unknown++;
		find(tally, run->seed, "is inconclusive", run->reason);
	} else if (report->unmet[0]) {
		tally->unmet++;
		find(tally, run->seed, "has an unmet expectation", report->unmet);
	}
}

[[noreturn]] static void give_up(struct child *workers, int status, const char *why)
{
	for (unsigned w = 0; w < WORKERS; w++)
		child_kill(&workers[w]);
	printf("\nsoak: %s\n", why);
	exit(status);
}

static void run_many(const struct scenario *scenario, uint64_t runs, struct tally *tally)
{
	struct task tasks[WORKERS];
	struct child workers[WORKERS] = {0};
	struct progress progress;
	static struct report report;

	memset(tally, 0, sizeof(*tally));
	for (unsigned w = 0; w < WORKERS; w++) {
		tasks[w] = (struct task){scenario, runs, w};
		if (!child_start(&workers[w], work, &tasks[w]))
			give_up(workers, EXIT_SHORT, "cannot start a worker process");
	}
	progress_begin(&progress);
	for (uint64_t i = 0; i < runs; i++) {
		switch (child_read(&workers[i % WORKERS], &report, sizeof(report))) {
		case HEARD: add_run(tally, scenario, &report); break;
		case HEARD_NOTHING_MORE:
			printf("died at run %" PRIu64, i);
			give_up(workers, EXIT_SHORT, "a worker died");
		case HEARD_INTERRUPT: give_up(workers, EXIT_INTERRUPTED, "interrupted");
		}
		progress_show(&progress, scenario->name, i + 1, runs, 0);
	}
	progress_end(&progress);
	for (unsigned w = 0; w < WORKERS; w++)
		child_end(&workers[w]);
}

static void turn_bugs_off(struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->group_count; i++)
		memset(scenario->groups[i].bugs, 0, sizeof(scenario->groups[i].bugs));
}

/* ---- The canary ------------------------------------------------------------------------------ */

static struct scenario *parse(const char *text)
{
	struct complaints complaints = {0};
	struct scenario *scenario = contended_parse("canary", text, strlen(text), &complaints);

	if (!scenario) {
		complaints_print(stdout, "canary", text, &complaints);
		exit(EXIT_SHORT);
	}
	return scenario;
}

#define CANARY                                                                                     \
	"scenario: 1\n"                                                                            \
	"name: canary\n"                                                                           \
	"cluster: {protocol: raft, nodes: 3, app: register}\n"                                     \
	"network: {default: {latency: \"uniform(1ms, 5ms)\"}}\n"                                   \
	"workload: {clients: 2, rate: 50/s, arrival: poisson, keys: 2,\n"                          \
	"  mix: {read: 50%, write: 50%}}\n"                                                        \
	"faults: [{at: 1s, partition: [[follower], [rest]], for: 2s}]\n"                           \
	"bugs: [raft.ignores-log]\n"

/* Twenty seeds each: of a bug as if it were health, of health, and of a run that has no room to
 * end.
 */
static bool canary(void)
{
	struct scenario *sick = parse(CANARY "run: {duration: 5s}\nexpect: [safe]\n");
	struct scenario *stunted = parse(CANARY "run: {duration: 5s, max_events: 100}\n"
						"expect: [safe]\n");
	struct tally tally;
	bool sees = true;

	run_many(sick, 20, &tally);
	sees &= !clean(&tally) && tally.violated > 0 && tally.finding_count > 0;
	turn_bugs_off(sick);
	run_many(sick, 20, &tally);
	sees &= clean(&tally);
	run_many(stunted, 20, &tally);
	sees &= !clean(&tally) && tally.unknown == 20;
	scenario_free(sick);
	scenario_free(stunted);
	return sees;
}

/* ---- Over all scenarios ---------------------------------------------------------------------- */

struct soak {
	uint64_t seeds, runs, operations, checks;
	unsigned shortfalls;
	unsigned protocol_count;
	struct situations {
		const struct protocol *protocol;
		uint64_t seen;
	} protocols[PROTOCOLS_MAX];
	struct chaos {
		struct tally sum;
		uint64_t kinds; /* of faults, that some nemesis may draw */
	} chaos;
};

static void add_situations(struct soak *soak, const struct scenario *scenario,
			   const struct tally *tally)
{
	for (unsigned g = 0; g < scenario->group_count; g++) {
		unsigned at = 0;

		while (at < soak->protocol_count &&
		       soak->protocols[at].protocol != scenario->groups[g].protocol)
			at++;
		if (at == PROTOCOLS_MAX)
			continue;
		if (at == soak->protocol_count)
			soak->protocols[soak->protocol_count++].protocol =
				scenario->groups[g].protocol;
		soak->protocols[at].seen |= tally->sometimes[g];
	}
}

static void print_numbers(const struct tally *tally)
{
	printf("  runs %" PRIu64 ", events %" PRIu64 ", operations %" PRIu64 " of %" PRIu64 "\n",
	       tally->runs, tally->events, tally->operations.ok, tally->operations.invoked);
	fputs("  faults fired:", stdout);
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		if (tally->fired[i])
			printf(" %s %" PRIu64, fault_kinds[i].name, tally->fired[i]);
	fputs("\n  checks:", stdout);
	for (unsigned i = 0; i < judge_count; i++)
		if (tally->checks[i])
			printf(" %s %" PRIu64, judges[i].name, tally->checks[i]);
	fputc('\n', stdout);
}

static void print_findings(const struct tally *tally)
{
	for (unsigned i = 0; i < tally->finding_count; i++)
		printf("  %s\n", tally->finding[i]);
}

/* Ends the line that names the scenario. */
static void conclude(struct soak *soak, const struct tally *tally)
{
	soak->runs += tally->runs;
	soak->operations += tally->operations.ok;
	for (unsigned i = 0; i < judge_count; i++)
		soak->checks += tally->checks[i];
	soak->shortfalls += !clean(tally);
	printf("%s: %" PRIu64 " runs, %" PRIu64 " violated, %" PRIu64 " unknown, %" PRIu64
	       " unmet\n",
	       clean(tally) ? "clean" : "NOT CLEAN", tally->runs, tally->violated, tally->unknown,
	       tally->unmet);
	print_findings(tally);
}

/* A known bug is turned off, but for a control's; what a protocol does wrong as it is has no
 * health to look at. */
static void soak_healthy(struct soak *soak, struct scenario *scenario)
{
	struct tally tally;

	if (scenario_hunts(scenario))
		turn_bugs_off(scenario);
	if (scenario_hunts(scenario))
		return;
	printf("%s ", scenario->name);
	run_many(scenario, soak->seeds, &tally);
	conclude(soak, &tally);
	if (goes_beyond(scenario)) {
		printf("  violations outside the fault model: %" PRIu64 "%s\n", tally.excused,
		       tally.excused ? "" : ": NONE");
		soak->shortfalls += !tally.excused;
	}
	print_numbers(&tally);
	add_situations(soak, scenario, &tally);
	fflush(stdout);
}

/* Kinds of faults that a nemesis may draw in this scenario. */
static uint64_t kinds_survived(const struct scenario *scenario)
{
	uint64_t kinds = 0;

	for (unsigned i = 0; i < FAULT_KINDS; i++) {
		const struct fault fault = {.kind = (enum fault_number)i};
		bool beyond = fault_kinds[i].opt_in;

		for (unsigned g = 0; g < scenario->group_count; g++)
			beyond |= group_excludes(scenario, &scenario->groups[g], &fault) != NULL;
		kinds |= (uint64_t)!beyond << i;
	}
	return kinds;
}

static void soak_under_nemesis(struct soak *soak, const struct scenario *scenario, uint64_t runs)
{
	struct chaos *chaos = &soak->chaos;
	struct tally tally;

	printf("%s ", scenario->name);
	run_many(scenario, runs, &tally);
	conclude(soak, &tally);
	print_numbers(&tally);
	unsigned completed = median(&tally.completed_a_run), fired = median(&tally.fired_a_run);
	bool enough = completed >= COMPLETED_NEEDED && fired >= FIRED_NEEDED;

	printf("  the median run: %u operations completed, %u faults fired%s\n", completed, fired,
	       enough ? "" : ": TOO FEW");
	soak->shortfalls += !enough;
	add_situations(soak, scenario, &tally);
	add_tally(&chaos->sum, &tally);
	chaos->kinds |= kinds_survived(scenario);
	fflush(stdout);
}

static void print_chaos(struct soak *soak)
{
	const struct chaos *chaos = &soak->chaos;
	const struct tally *sum = &chaos->sum;

	if (!sum->runs)
		return;
	printf("with a nemesis: %" PRIu64 " runs, %" PRIu64 " violated, %" PRIu64
	       " unknown, %" PRIu64 " unmet\n",
	       sum->runs, sum->violated, sum->unknown, sum->unmet);
	print_numbers(sum);
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		if (chaos->kinds >> i & 1)
			printf("nemesis %s: %s\n", sum->fired[i] ? "sometimes" : "NEVER",
			       fault_kinds[i].name);
}

static void print_situations(struct soak *soak)
{
	for (unsigned i = 0; i < soak->protocol_count; i++) {
		const struct situations *of = &soak->protocols[i];
		const struct sometimes *list = of->protocol->sometimes;

		for (unsigned s = 0; list && list[s].name; s++) {
			bool seen = of->seen >> s & 1;

			printf("%s %s: %s\n", of->protocol->name, seen ? "sometimes" : "NEVER",
			       list[s].name);
		}
	}
}

static struct scenario *read_file(const char *path)
{
	struct complaints complaints = {0};
	struct scenario *scenario = scenario_read(path, &complaints);

	if (!scenario) {
		complaints_print(stdout, path, NULL, &complaints);
		exit(EXIT_USAGE);
	}
	return scenario;
}

/* `runs` under a nemesis; 0: it has none. */
static void soak_file(struct soak *soak, const char *path, uint64_t runs)
{
	struct scenario *scenario = read_file(path);

	if (runs)
		soak_under_nemesis(soak, scenario, runs);
	else
		soak_healthy(soak, scenario);
	scenario_free(scenario);
}

static int usage(void)
{
	fprintf(stderr, "usage: soak [--seeds N] [SCENARIO...] [--chaos N FILE...]\n");
	return EXIT_USAGE;
}

int main(int argc, char **argv)
{
	static struct soak soak = {.seeds = 1000};
	uint64_t runs = 0; /* of each file that follows, under its nemesis */

	named_code_allow(NAMED_CODE_PLUGINS);
	if (argc < 2)
		return usage();
	if (!interrupts_watch() || !canary()) {
		printf("soak: the planted bug was not detected, so no result could be trusted\n");
		return EXIT_SHORT;
	}
	for (int at = 1; at < argc; at++) {
		bool more = at + 1 < argc;

		if (!strcmp(argv[at], "--seeds") && more) {
			soak.seeds = strtoull(argv[++at], NULL, 10);
		} else if (!strcmp(argv[at], "--chaos") && at + 2 < argc) {
			uint64_t files = (uint64_t)(argc - at - 2);

			runs = (strtoull(argv[++at], NULL, 10) + files - 1) / files;
		} else if (argv[at][0] == '-') {
			return usage();
		} else {
			soak_file(&soak, argv[at], runs);
		}
	}
	print_chaos(&soak);
	print_situations(&soak);
	printf("%" PRIu64 " runs; %" PRIu64 " operations completed; %" PRIu64
	       " checks; %u steps failed\n",
	       soak.runs, soak.operations, soak.checks, soak.shortfalls);
	return soak.shortfalls ? EXIT_SHORT : EXIT_GOOD;
}
