/* Aimed runs: the choice of points and parents, and the reproducibility of a search. */
#include "tests/tests.h"

#include "sim/sampler/sampler.h"
#include "sim/search/aiming/aiming.h"
#include "sim/search/frames.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"

#define COMMON "sent AppendEntries"
#define RARE   "wrote snapshot_commit"

enum { SEED = 1000, RARE_RUN = 37 };

static struct scenario *frame_of(const char *text)
{
	struct complaints complaints;
	struct scenario *frame = contended_parse("aimed", text, strlen(text), &complaints);
	struct node *fixed = tree_read(text, strlen(text), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	sampler_attach(frame, fixed, NULL, false);
	tree_free(fixed);
	return frame;
}

static struct scenario *raft_frame(void)
{
	return frame_of("scenario: 1\nname: aimed\nrun: {duration: 2s}\n"
			"cluster: {protocol: raft, nodes: 3, app: kv}\n");
}

/* Every run reaches one point, and RARE_RUN reaches another one too. */
static void add_invented_result(struct aiming *aiming, uint64_t run)
{
	const struct point_count points[] = {{COMMON, 50, 10, 900000}, {RARE, 1, 500000, 500000}};
	const struct aiming_result result = {
		.events = 1000, .heal = 1000000, .point_count = run == RARE_RUN ? 2 : 1};

	aiming_add_result(aiming, run, &result, points);
}

static bool has_target(const struct aim *aim, const char *point)
{
	for (unsigned i = 0; i < aim->target_count; i++)
		if (strcmp(aim->targets[i].point, point) == 0)
			return true;
	return false;
}

static void aims_prefer_the_rare_point_and_the_run_that_reached_it(void)
{
	struct scenario *frame = raft_frame();
	struct aiming *aiming = aiming_new(&frame, 1, SEED);
	const struct aiming_round first = aiming_round_of(aiming, 0);
	const struct aiming_round second = aiming_round_of(aiming, first.end);
	unsigned aimed = 0, at_rare = 0, from_parent = 0, with_trigger = 0;

	for (uint64_t run = 0; run < first.learning_end; run++) {
		CU_ASSERT_PTR_EQUAL(aiming_frame(aiming, run), frame);
		EQUAL(aiming_prepare(aiming, second.first), run);
		add_invented_result(aiming, run);
	}
	EQUAL(aiming_prepare(aiming, second.first), second.first);
	for (uint64_t run = second.first; run < second.end; run++) {
		const struct scenario *chosen = aiming_frame(aiming, run);

		if (!chosen->aim)
			continue;
		char *text = world_text(chosen, SEED + run);

		aimed++;
		at_rare += has_target(chosen->aim, RARE);
		from_parent += chosen->aim->seeds[STAGE_CLUSTER] == SEED + RARE_RUN;
		with_trigger += strstr(text, RARE) != NULL;
		free(text);
	}
	CU_ASSERT(aimed > (second.end - second.first) / 4 && aimed < second.end - second.first);
	CU_ASSERT(at_rare > aimed * 3 / 4 && from_parent > aimed * 3 / 4);
	EQUAL(with_trigger, at_rare);
	aiming_free(aiming);
	scenario_free(frame);
}

/* Forty lines of a banner occur at one time, and one other line occurs later. */
static void a_banner_counts_as_one_moment(void)
{
	enum { BANNER = 40 };
	struct scenario *frame = raft_frame();
	struct aiming *aiming = aiming_new(&frame, 1, SEED);
	struct point_count points[BANNER + 1] = {[BANNER] = {"logged alone", 1, 500000, 500000}};
	const struct aiming_result result = {.heal = 1000000, .point_count = BANNER + 1};
	const struct aiming_round second = aiming_round_of(aiming, aiming_round_of(aiming, 0).end);
	unsigned aimed = 0, at_other = 0;

	for (unsigned i = 0; i < BANNER; i++) {
		points[i] = (struct point_count){.count = 1, .first = 10 * i, .last = 10 * i};
		snprintf(points[i].text, POINT_TEXT_MAX, "logged line %u", i);
	}
	for (uint64_t run = 0; run < second.first; run++)
		aiming_add_result(aiming, run, &result, points);
	EQUAL(aiming_prepare(aiming, second.first), second.first);
	for (uint64_t run = second.first; run < second.end; run++) {
		const struct aim *aim = aiming_frame(aiming, run)->aim;

		aimed += aim != NULL;
		at_other += aim && has_target(aim, "logged alone");
	}
	CU_ASSERT(aimed > 0 && at_other > aimed / 3);
	aiming_free(aiming);
	scenario_free(frame);
}

/* Each replay is also compared with a run of its saved text. */
static void replays_reach_their_point_and_are_saved_with_their_seed(void)
{
	static struct point_count points[POINTS_MAX];
	static struct run_result run, again;
	struct scenario *frame = raft_frame();
	struct aiming *aiming = aiming_new(&frame, 1, SEED);
	struct theatre *theatre = theatre_open(ARENA_BASE);
	unsigned replays = 0, hits = 0;

	for (uint64_t i = 0; i < 256; i++) {
		EQUAL(aiming_prepare(aiming, i), i);
		const struct scenario *chosen = aiming_frame(aiming, i);
		struct run_options options = {.seed = SEED + i,
					      .counts_points = aiming_learns_from(aiming, i)};
		struct complaints complaints;

		run_scenario(theatre, chosen, &options, &run);
		const struct aiming_result result = aiming_result_of(theatre, &options, &run,
								     points);

		aiming_add_result(aiming, i, &result, points);
		if (!chosen->aim || chosen->aim->run_seed == SEED + i)
			continue;
		char *text = world_text(chosen, SEED + i);
		struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);

		CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
		run_scenario(theatre, saved, &(struct run_options){.seed = saved->first_seed},
			     &again);
		EQUAL(again.fingerprint, run.fingerprint);
		replays++;
		hits += result.hit != 0;
		scenario_free(saved);
		free(text);
	}
	CU_ASSERT(replays > 10 && hits > replays * 2 / 3);
	theatre_close(theatre);
	aiming_free(aiming);
	scenario_free(frame);
}

static void learning_runs_become_rare(void)
{
	struct scenario *frame = raft_frame();
	struct aiming *aiming = aiming_new(&frame, 1, SEED);
	struct aiming_round round = {0};
	uint64_t learning = 0;

	while (round.end < 1000000) {
		uint64_t first = round.end;

		round = aiming_round_of(aiming, first);
		EQUAL(round.first, first);
		CU_ASSERT(round.learning_end > first && round.learning_end <= round.end);
		learning += round.learning_end - first;
	}
	CU_ASSERT(learning < round.end / 50);
	EQUAL(aiming_round_of(aiming, UINT64_MAX - 1).end, UINT64_MAX);
	aiming_free(aiming);
	scenario_free(frame);
}

#define FUZZ "$ORDEAL fuzz --protocol abd --seed 77 "

/* Compares the scenarios for several jobs, and the summaries for shards and resuming. */
static void jobs_shards_and_resuming_give_the_same_search(void)
{
	shell_begin();
	EQUAL(shell(FUZZ "--runs 400 --jobs 1 --worlds --verbose > one && " FUZZ
			 "--runs 400 --jobs 3 --worlds --verbose | cmp - one"),
	      0);
	EQUAL(shell("grep '^  triggers  *[1-9][0-9]* seen, [1-9][0-9]* hit' one"), 0);
	EQUAL(shell("sed -n '/^abd: 400 runs/,$p' one > summary"), 0);
	EQUAL(shell("for runs in 100 200 400; do " FUZZ "--runs $runs --db resumed.db --resume "
		    "--verbose > resumed || exit; done; cmp resumed summary"),
	      0);
	EQUAL(shell("for i in 1 2 3; do " FUZZ "--runs 400 --shard $i/3 --db $i.db || exit; done; "
		    "$ORDEAL merge 1.db 2.db 3.db --verbose | grep -v '^  states' > merged; "
		    "grep -v '^  states' summary | cmp - merged"),
	      0);
	shell_end();
}

#define SQL(file, statement)                                                                       \
	"python3 -c \"import sqlite3; print(*sqlite3.connect('" file "', isolation_level=None)"    \
	".execute('" statement "').fetchone() or '')\""
#define RESUMED FUZZ "--runs 200 --jobs 1 --db resumed.db --resume"

/* `merge` fails if two databases have different fingerprints for one run. */
static void damaged_points_are_learned_again(void)
{
	static const char *const damages[] = {SQL("resumed.db", "UPDATE points SET point = NULL"),
					      SQL("resumed.db", "DELETE FROM points WHERE id % 2")};

	shell_begin();
	EQUAL(shell(FUZZ "--runs 200 --db whole.db && " FUZZ "--runs 140 --db part.db"), 0);
	for (size_t i = 0; i < sizeof(damages) / sizeof(*damages); i++) {
		EQUAL(shell("cp part.db resumed.db"), 0);
		EQUAL(shell(damages[i]), 0);
		EQUAL(shell(RESUMED " && $ORDEAL merge whole.db resumed.db"), 0);
	}
	shell_end();
}

/* The first KILLS processes that the search forks end with SIGKILL. */
static void a_killed_learning_run_changes_no_other_run(void)
{
	shell_begin();
	shell_file("kill.c", "#include <pthread.h>\n#include <signal.h>\nstatic int forks;\n"
			     "static void count(void) { forks++; }\n"
			     "static void child(void) { if (forks <= KILLS) raise(SIGKILL); }\n"
			     "__attribute__((constructor)) static void begin(void)\n"
			     "{ pthread_atfork(count, 0, child); }\n");
	EQUAL(shell("cc -DKILLS=2 -shared -fPIC -o kill.so kill.c && " FUZZ
		    "--runs 200 --db whole.db"),
	      0);
	EQUAL(shell("LD_PRELOAD=./kill.so " RESUMED), 3);
	CONTAINS(shell_out(), "[abd/died/signal-9]");
	EQUAL(shell(SQL("resumed.db",
			"SELECT count(*) FROM profiles WHERE events = 0") " | grep -x 0"),
	      0);
	EQUAL(shell(RESUMED " && $ORDEAL merge whole.db resumed.db"), 0);
	/* If its repetition is killed too, the search stops, and can be resumed. */
	EQUAL(shell("rm resumed.db* && cc -DKILLS=9999 -shared -fPIC -o kill.so kill.c"), 0);
	EQUAL(shell("LD_PRELOAD=./kill.so " RESUMED), 3);
	CONTAINS(shell_err(), "the worker was killed twice in run 1,");
	EQUAL(shell(RESUMED " && $ORDEAL merge whole.db resumed.db"), 0);
	shell_end();
}

static void a_scenario_with_fixed_faults_gets_no_replays(void)
{
	shell_begin();
	EQUAL(shell(FUZZ "--runs 200 --set run.duration=1s --set 'faults=[{at: 9ms, crash: n1, "
			 "for: 9ms}]' --db a.db && " SQL(
				 "a.db",
				 "SELECT count(DISTINCT fingerprint) FROM runs") " | grep -x 200"),
	      0);
	shell_end();
}

static void the_random_strategy_does_not_aim(void)
{
	shell_begin();
	EQUAL(shell(FUZZ "--runs 200 --strategy random --worlds --verbose > all"), 0);
	EQUAL(shell("grep '^  triggers' all"), 1);
	EQUAL(shell("$ORDEAL fuzz --protocol abd --seed 276 --runs 1 --strategy random --json | "
		    "grep '\"points\": 0'"),
	      0);
	shell_end();
}

static void an_unsynced_abort_gets_an_isolated_voter_and_a_power_cut(void)
{
	struct scenario *frame = frame_of("scenario: 1\nname: aimed\nrun: {duration: 2s}\n"
					  "cluster: {protocol: twopc, nodes: 3, app: kv}\n");
	unsigned pairs = 0;

	for (uint64_t seed = 1; seed <= 40; seed++) {
		struct aim aim = {.calm = true,
				  .target_count = 1,
				  .targets = {{"wrote unsynced_abort", seed, 20, 0, UINT16_MAX}}};
		struct complaints complaints = {0};

		for (unsigned stage = 0; stage < SAMPLE_STAGES; stage++)
			aim.seeds[stage] = seed;
		frame->aim = &aim;
		char *text = world_text(frame, seed);
		struct scenario *run = scenario_parse("aimed", text, strlen(text), &complaints);

		frame->aim = NULL;
		CU_ASSERT_PTR_NOT_NULL_FATAL(run);
		const struct nemesis *cut = &run->nemeses[0], *isolation = &run->nemeses[1];

		if (run->nemesis_count == 2 && cut->after.kind == TRIGGER_WROTE) {
			pairs++;
			CU_ASSERT(cut->weight[FAULT_POWER_CUT] && !cut->wait.a && !cut->wait.b);
			CU_ASSERT(isolation->weight[FAULT_ISOLATE] > 0);
			EQUAL(isolation->after.kind, TRIGGER_OBSERVED);
			EQUAL(isolation->until.kind, TRIGGER_WROTE);
		}
		scenario_free(run);
		free(text);
	}
	CU_ASSERT(pairs >= 4);
	scenario_free(frame);
}

CU_TestInfo aiming_tests[] = {
	{"aims prefer the rare point and the run that reached it",
	 aims_prefer_the_rare_point_and_the_run_that_reached_it},
	{"an unsynced abort gets an isolated voter and a power cut",
	 an_unsynced_abort_gets_an_isolated_voter_and_a_power_cut},
	{"a banner counts as one moment", a_banner_counts_as_one_moment},
	{"replays reach their point, and are saved with their seed",
	 replays_reach_their_point_and_are_saved_with_their_seed},
	{"learning runs become rare", learning_runs_become_rare},
	{"jobs, shards and resuming give the same search",
	 jobs_shards_and_resuming_give_the_same_search},
	{"damaged points are learned again", damaged_points_are_learned_again},
	{"a killed learning run changes no other run", a_killed_learning_run_changes_no_other_run},
	{"a scenario with fixed faults gets no replays",
	 a_scenario_with_fixed_faults_gets_no_replays},
	{"the random strategy does not aim", the_random_strategy_does_not_aim},
	CU_TEST_INFO_NULL,
};
