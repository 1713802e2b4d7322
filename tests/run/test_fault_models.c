/*
 * Fault models that are not Raft's: of who dies of a cut, of a lost message, of a pause, of a delay
 * or of a restart; and of who needs all members.
 *
 * The protocol is a circle of sentries, who believe that a failure detector never errs: each tells
 * the others every 50 ms that it lives, counting, and whoever was silent for 150 ms is dead. Where
 * one of the dead speaks, or a number is left out, an assertion fails. A crash for good is all that
 * they survive.
 */
#include "sim/results/metrics/judgement.h"
#include "sim/world/world.h"
#include "tests/contended.h"
#include "tests/run/stage.h"

#define MS ((nanoseconds)1000000)

/* ---- The protocol ---------------------------------------------------------------------------- */

enum { BEAT = 0, TICK = 0, MEMBERS = 5, ANSWER_BYTES = 64 };
#define EVERY (50 * MS)
#define DEAD  (150 * MS)

static struct plan {
	bool trusts; /* its failure detector; else it takes things as they come */
	bool waits;  /* answers only while it hears all the others */
	/* From then on it answers nobody, or has an assertion fail when it is asked; 0: never. */
	nanoseconds silent, asserts;
} plan;

struct beat {
	uint64_t number;
};
struct sentry {
	uint64_t sent;
	struct {
		uint64_t number;
		nanoseconds at;
	} heard[MEMBERS];
	uint8_t answer[ANSWER_BYTES];
	size_t size;
};

static void on_tick(struct env *env, void *state, uint64_t key)
{
	struct sentry *sentry = state;
	const process_id *members;

	(void)key;
	sentry->sent++;
	for (env_members(env, env_group(env), &members); *members != NO_PROCESS; members++) {
		if (*members == env_self(env))
			continue;
		struct beat *beat = env_send(env, *members, BEAT, 0);

		beat->number = sentry->sent;
	}
	env_arm(env, TICK, 0, EVERY, EVERY);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)boot;
	on_tick(env, state, 0);
}

static void on_beat(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct sentry *sentry = state;
	const struct beat *beat = body;
	uint64_t last = sentry->heard[from].number;
	nanoseconds now = env_now(env);

	(void)count;
	if (plan.trusts && last && beat->number != last) { /* a datagram may come twice */
		ORDEAL_ASSERT(env, beat->number == last + 1);
		ORDEAL_ASSERT(env, now - sentry->heard[from].at < DEAD);
	}
	sentry->heard[from].number = beat->number;
	sentry->heard[from].at = now;
}

static bool hears_all(const struct env *env, const struct sentry *sentry)
{
	const process_id *members;

	for (env_members(env, env_group(env), &members); *members != NO_PROCESS; members++)
		if (*members != env_self(env) && env_now(env) - sentry->heard[*members].at >= DEAD)
			return false;
	return true;
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct sentry *sentry = state;
	const void *answer = env_query(env, request->command, request->size, &sentry->size);

	ORDEAL_ASSERT(env, !plan.asserts || env_now(env) < plan.asserts);
	ORDEAL_ASSERT(env, sentry->size <= ANSWER_BYTES);
	memcpy(sentry->answer, answer, sentry->size);
	if (plan.silent && env_now(env) >= plan.silent)
		return;
	if (!plan.waits || hears_all(env, sentry))
		env_reply(env, request->id, sentry->answer, sentry->size);
}

static const struct field beat_fields[] = {FIELD(struct beat, number, FIELD_NUMBER), {0}};
static struct protocol sentries = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "sentries",
	.state_size = sizeof(struct sentry),
	.boot = on_boot,
	.request = on_request,
	.messages = (const struct message_type[]){[BEAT] = {.name = "Beat",
							    .size = sizeof(struct beat),
							    .fields = beat_fields,
							    .handle = on_beat},
						  {0}},
	.timers = (const struct timer_type[]){[TICK] = {"tick", on_tick}, {0}},
	.inspectors = (const struct inspector[]){{0}},
	.observes = (const unsigned[]){OBSERVATION_COUNT},
};

/* Who survives all that there is. */
static const struct fault_model sturdy = {
	.survives_restart = true, .survives_lost_unsynced = true, .clock_drift_ppm = -1};

/* ---- Runs ------------------------------------------------------------------------------------ */

static void stage(unsigned nodes, const struct fault_model *survives, const char *more)
{
	struct complaints complaints = {0};
	char text[1000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: test\nshows: A test.\n"
		 "cluster: {protocol: raft, nodes: %u, app: register}\n"
		 "workload: {clients: 3, rate: 20/s, arrival: constant, keys: 1, timeout: 500ms, "
		 "mix: {read: 100%%}}\n%s",
		 nodes, more);
	if (scenario)
		scenario_free(scenario);
	scenario = contended_parse("test", text, strlen(text), &complaints);
	if (!scenario)
		complaints_print(stdout, "test", text, &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	sentries.survives = *survives;
	scenario->groups[0].protocol = &sentries;
	scenario->groups[0].patience = 100 * MS;
}

/* Each accident, what it is called, and the model of who succumbs to it alone. */
static const struct accident {
	const char *lines, *name;
	struct fault_model succumbs;
} accidents[] = {
#define STURDY .survives_restart = true, .survives_lost_unsynced = true, .clock_drift_ppm = -1
#define QUIET  "network: {default: {latency: 1ms}}\nrun: {duration: 6s}\n"
	{QUIET "faults: [{at: 2s, partition: [[n1], [rest]], for: 1s}]\n",
	 "cut links",
	 {STURDY, .succumbs_to_cuts = true}},
	{QUIET "faults: [{at: 2s, isolate: n2, for: 1s}]\n",
	 "cut links",
	 {STURDY, .succumbs_to_loss = true}},
	{QUIET "faults: [{at: 2s, loss: all <-> all, share: 30%, for: 1s}]\n",
	 "lost messages",
	 {STURDY, .succumbs_to_loss = true}},
	{"network: {default: {latency: 1ms, loss: 5%}}\nrun: {duration: 6s}\n",
	 "lost messages",
	 {STURDY, .succumbs_to_loss = true}},
	{QUIET "faults: [{at: 2s, pause: n3, for: 1s}]\n",
	 "pauses",
	 {STURDY, .succumbs_to_pauses = true}},
	{QUIET "faults: [{at: 2s, delay: n1 -> rest, by: 300ms, for: 1s}]\n",
	 "delays",
	 {STURDY, .succumbs_to_delays = true}},
	{QUIET "faults: [{at: 2s, crash: n1, for: 1s}]\n",
	 "a restart",
	 {.survives_lost_unsynced = true, .clock_drift_ppm = -1}},
};
enum { ACCIDENTS = sizeof(accidents) / sizeof(accidents[0]) };

static void an_accident_convicts_only_who_claims_to_survive_it(void)
{
	open_theatres();
	plan = (struct plan){.trusts = true};
	for (unsigned i = 0; i < ACCIDENTS; i++) {
		stage(3, &sturdy, accidents[i].lines);
		run_seed(1);
		EQUAL(result.verdict, VIOLATED);
		EQUAL(result.check.first.judge, JUDGE_PROTOCOL_CRASHED);
		EQUAL(result.beyond[0], '\0');
		stage(3, &accidents[i].succumbs, accidents[i].lines);
		run_seed(1);
		EQUAL(result.verdict, UNKNOWN);
		EQUAL(result.check.excused, 1);
		CONTAINS(result.reason, "the fault model excludes");
		CONTAINS(result.reason, accidents[i].name);
	}
	close_theatres();
}

/* A file may say that it wants to see just that. */
static void what_is_excused_counts_where_the_scenario_says_so(void)
{
	char lines[600];

	open_theatres();
	plan = (struct plan){.trusts = true};
	for (unsigned i = 0; i < 2 * ACCIDENTS; i++) {
		const struct accident *accident = &accidents[i / 2];
		static const struct metrics metrics;
		struct judgement judgement;
		bool counts = i % 2;

		snprintf(lines, sizeof(lines),
			 "%sexpect: [violation: {of: protocol-crashed, within: 1%s}]\n",
			 accident->lines, counts ? ", beyond_model: true" : "");
		stage(3, &accident->succumbs, lines);
		run_seed(1);
		judge_run(scenario, &result, &metrics, &judgement);
		EQUAL(result.verdict, counts ? VIOLATED : UNKNOWN);
		EQUAL(result.check.excused, !counts);
		EQUAL(judgement.outcome[0], counts ? MET : NOT_JUDGED);
		CU_ASSERT(!counts || strstr(judgement.why[0], accident->name));
	}
	/* Of that judge alone; and with the bug off, it is a scenario like any other. */
	snprintf(lines, sizeof(lines),
		 "%sexpect: [violation: {of: liveness, within: 1, beyond_model: true}]\n",
		 accidents[0].lines);
	stage(3, &accidents[0].succumbs, lines);
	run_seed(1);
	EQUAL(result.verdict, UNKNOWN);
	snprintf(lines, sizeof(lines),
		 "%sbugs: []\n"
		 "expect: [violation: {of: protocol-crashed, within: 1, beyond_model: true}]\n",
		 accidents[0].lines);
	stage(3, &accidents[0].succumbs, lines);
	run_seed(1);
	EQUAL(result.verdict, UNKNOWN);
	close_theatres();
}

static void what_does_not_come_between_members_excuses_nothing(void)
{
	static const struct fault_model frail = {STURDY, .succumbs_to_delays = true};
	static const char *const lines[] = {
		QUIET "faults: [{at: 1s, cut: c1 <-> n1, for: 1s}]\n",
		QUIET "faults: [{at: 1s, partition: [[c1], [all]], for: 1s}]\n",
		QUIET "faults: [{at: 4s, partition: [[n1], [rest]], for: 1s}]\n", /* too late */
		("network: {default: {latency: 1ms, loss: 5%}, mode: connections}\n"
		 "run: {duration: 6s}\n"),
	};

	open_theatres();
	plan = (struct plan){.asserts = 3000 * MS};
	for (unsigned i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		stage(3, &frail, lines[i]);
		run_seed(1);
		EQUAL(result.verdict, VIOLATED);
	}
	close_theatres();
}

/* ---- Crashes for good ------------------------------------------------------------------------ */

static const struct fault_model synchronous = {.succumbs_to_delays = true};

static uint64_t down(void)
{
	uint64_t set = 0;

	for (unsigned i = 0; i < theatre_world(here)->process_count; i++)
		set |= (uint64_t)(theatre_world(here)->processes[i].status == DOWN) << i;
	return set;
}

/* What was drawn, scheduled, is the same run. */
static void run_as_scheduled(uint64_t seed)
{
	static struct fault drawn[FAULTS_MAX];
	struct scenario whole = *scenario;
	uint64_t fingerprint = result.fingerprint;

	scenario->faults = drawn;
	scenario->fault_count = faults_count(theatre_world(here));
	scenario->nemesis_count = 0;
	CU_ASSERT_FATAL(scenario->fault_count <= FAULTS_MAX);
	for (unsigned i = 0; i < scenario->fault_count; i++)
		faults_as_scheduled(theatre_world(here), i, &drawn[i]);
	run_seed(seed);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.fingerprint, fingerprint);
	*scenario = whole;
}

/* Whatever a nemesis draws, for whom a failure detector never errs it never does. */
static void who_survives_no_restart_dies_for_good(void)
{
	unsigned crashes = 0;

	open_theatres();
	plan = (struct plan){.trusts = true};
	for (uint64_t seed = 1; seed <= 20; seed++) {
		stage(5, &synchronous,
		      QUIET
		      "nemesis: [{every: exponential(mean=100ms), for: 200ms, swarm: false}]\n");
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(count_bits(down()) <= 2);
		EQUAL(count_bits(down()), theatre_world(here)->counters.crashes);
		crashes += count_bits(down());
		run_as_scheduled(seed);
	}
	CU_ASSERT(crashes > 10);
	close_theatres();
}

static void a_scheduled_crash_for_good_is_within_the_model(void)
{
	open_theatres();
	plan = (struct plan){.trusts = true};
	stage(3, &synchronous, QUIET "faults: [{at: 2s, crash: n2}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(down(), 2);
	EQUAL(faults_core(theatre_world(here)), 5);
	plan.asserts = 3000 * MS;
	run_seed(1);
	EQUAL(result.verdict, VIOLATED);
	/* Where it does come back, only what is found from then on is excused. */
	for (unsigned lasts = 500; lasts <= 1500; lasts += 1000) {
		char lines[200];

		snprintf(lines, sizeof(lines), QUIET "faults: [{at: 2s, crash: n2, for: %ums}]\n",
			 lasts);
		stage(3, &synchronous, lines);
		plan = (struct plan){.asserts = 3000 * MS};
		run_seed(1);
		EQUAL(result.verdict, lasts > 1000 ? VIOLATED : UNKNOWN);
	}
	/* Nobody goes on without a quorum; but nobody may say anything false, either. */
	plan = (struct plan){.trusts = true, .waits = true};
	stage(3, &synchronous, QUIET "faults: [{at: 2s, crash: [n1, n2]}]\n");
	run_seed(1);
	EQUAL(result.verdict, UNKNOWN);
	CONTAINS(result.reason, "permanent crashes of more than a minority");
	plan.asserts = 3000 * MS;
	run_seed(1);
	EQUAL(result.verdict, VIOLATED);
	stage(3, &synchronous, QUIET "faults: [{at: 2s, crash: all}]\n");
	run_seed(1);
	EQUAL(result.verdict, UNKNOWN);
	EQUAL(down(), 7);
	close_theatres();
}

/* Else the heal itself would be what it does not survive. */
static void who_succumbs_to_cuts_is_left_none_by_the_heal(void)
{
	open_theatres();
	plan = (struct plan){.trusts = true};
	for (uint64_t seed = 1; seed <= 10; seed++) {
		stage(5, &synchronous, "run: {duration: 8s, heal: 6s, heal_mode: core}\n");
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		EQUAL(count_bits(faults_core(theatre_world(here))), 3);
		EQUAL(faults_cut_for_ever(theatre_world(here)), 0);
	}
	close_theatres();
}

/* ---- Who needs all members ------------------------------------------------------------------- */

static void play_needy(bool needs, const char *lines)
{
	stage(3, &sturdy, lines);
	sentries.needs_all_members = needs;
	run_seed(1);
	sentries.needs_all_members = false;
}

static void who_needs_all_may_wait_for_them(void)
{
	static const char one_down[] =
		"run: {duration: 20s, heal: 18s}\nfaults: [{at: 1s, crash: n3, for: 15s}]\n";

	open_theatres();
	plan = (struct plan){.waits = true};
	play_needy(true, one_down);
	EQUAL(result.verdict, HOLDS);
	play_needy(false, one_down);
	EQUAL(result.verdict, VIOLATED);
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	/* But not once they are back: before the heal, and after it. */
	plan.silent = 2000 * MS;
	play_needy(true,
		   "run: {duration: 20s, heal: 18s}\nfaults: [{at: 1s, crash: n3, for: 2s}]\n");
	EQUAL(result.verdict, VIOLATED);
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	play_needy(true, one_down);
	EQUAL(result.verdict, VIOLATED);
	EQUAL(result.check.first.judge, JUDGE_LIVENESS);
	/* Nor may it say anything false meanwhile. */
	plan = (struct plan){.waits = true, .asserts = 3000 * MS};
	play_needy(true, one_down);
	EQUAL(result.verdict, VIOLATED);
	close_theatres();
}

static void a_core_of_who_needs_all_is_all(void)
{
	static const char lines[] = "run: {duration: 8s, heal: 6s, heal_mode: core}\n"
				    "faults: [{at: 1s, isolate: random_minority, for: 2s}]\n";

	open_theatres();
	plan = (struct plan){.waits = true};
	play_needy(true, lines);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.faults_fired, 1);
	EQUAL(faults_core(theatre_world(here)), 7);
	play_needy(false, lines);
	EQUAL(count_bits(faults_core(theatre_world(here))), 2);
	close_theatres();
}

CU_TestInfo fault_models_tests[] = {
	{"an accident convicts only who claims to survive it",
	 an_accident_convicts_only_who_claims_to_survive_it},
	{"what is excused counts where the scenario says so",
	 what_is_excused_counts_where_the_scenario_says_so},
	{"what does not come between members excuses nothing",
	 what_does_not_come_between_members_excuses_nothing},
	{"who survives no restart dies for good, and only a minority does",
	 who_survives_no_restart_dies_for_good},
	{"a scheduled crash for good is within the model",
	 a_scheduled_crash_for_good_is_within_the_model},
	{"who succumbs to cuts is left none by the heal",
	 who_succumbs_to_cuts_is_left_none_by_the_heal},
	{"who needs all members may wait for them, and no longer", who_needs_all_may_wait_for_them},
	{"a heal leaves all to who needs all", a_core_of_who_needs_all_is_all},
	CU_TEST_INFO_NULL,
};
