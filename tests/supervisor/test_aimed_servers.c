/* The runs that fuzzing samples for a server, with and without an aim. */
#include "tests/tests.h"

#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "sim/sampler/aim.h"
#include "sim/sampler/sampler.h"
#include "sim/search/aiming/aiming.h"
#include "sim/search/frames.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

/* Writes small.yaml for a store that replaces its files by renaming. */
static void begin(void)
{
	shell_begin();
	named_code_allow(NAMED_CODE_ALL);
	EQUAL(shell("cp $BUILT/supervisor/servers/store . && "
		    "sed 's/overwrite/rename/; s/2s/300ms/; s,[.]/store,'$T/store, "
		    "\"$HERE/tests/supervisor/servers/store.yaml\" > small.yaml && "
		    "echo 'workload: {clients: 1, keys: 4, think: 5ms}' >> small.yaml"),
	      0);
}

static struct scenario *read_frame(const char *name)
{
	struct complaints complaints;
	char path[1000];

	snprintf(path, sizeof(path), "%s/%s", getenv("T"), name);
	struct scenario *frame = frame_read(path, &(struct setting_list){0}, &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	return frame;
}

/* Returns the number of violations among runs whose only faults are aimed at the file's sync. */
static unsigned violations_at_the_sync(const char *name)
{
	struct scenario *frame = read_frame(name);
	unsigned violations = 0;

	for (uint64_t seed = 1; seed <= 60; seed++) {
		struct aim aim = {.run_seed = seed,
				  .calm = true,
				  .target_count = 1,
				  .targets = {{"call fsync new", seed, 20, 1000, UINT16_MAX}}};

		for (unsigned stage = 0; stage < SAMPLE_STAGES; stage++)
			aim.seeds[stage] = seed;
		frame->aim = &aim;
		run_scenario(here, frame, &(struct run_options){.seed = seed}, &result);
		frame->aim = NULL;
		CU_ASSERT(result.verdict != UNKNOWN);
		violations += result.verdict == VIOLATED;
		for (unsigned i = 0; i < theatre_scenario(here)->nemesis_count; i++)
			CU_ASSERT(
				trigger_is_server_point(&theatre_scenario(here)->nemeses[i].after));
	}
	external_worker_end();
	scenario_free(frame);
	return violations;
}

/* The store exits if the directory's sync fails too, and only a power cut reveals the loss. */
static void an_ignored_error_is_exposed(void)
{
	REQUIRE("x86-64");
	begin();
	open_theatres();
	EQUAL(shell("sed 's/bug: ../bug: ignored-error/' small.yaml > broken.yaml"), 0);
	CU_ASSERT(violations_at_the_sync("broken.yaml") > 0);
	EQUAL(violations_at_the_sync("small.yaml"), 0);
	close_theatres();
	shell_end();
}

/* Returns whether each nemesis has one fault, which starts after the previous one has ended. */
static bool has_only_absences(const struct scenario *sampled)
{
	nanoseconds end = 1;

	for (unsigned i = 0; i < sampled->nemesis_count; i++) {
		const struct nemesis *nemesis = &sampled->nemeses[i];

		if (nemesis->limit != 1 || nemesis->every.kind != CONSTANT ||
		    nemesis->between[0] < end)
			return false;
		end = nemesis->between[0] + nemesis->every.a + nemesis->lasts.a;
	}
	return sampled->nemesis_count > 0;
}

static void samples_range_from_single_faults_to_a_hostile_start(void)
{
	enum { SAMPLES = 400 };
	unsigned absences = 0, hostile = 0;

	REQUIRE("x86-64");
	begin();
	EQUAL(shell("sed 's/nodes: 1/nodes: 3/; s/300ms/9s/' small.yaml > three.yaml"), 0);
	struct scenario *frame = read_frame("three.yaml");

	for (uint64_t seed = 1; seed <= SAMPLES; seed++) {
		struct sample *sample = sample_new(frame, frame, seed);
		const struct scenario *sampled = sample_scenario(sample);
		const bool lossy = sampled->link.loss || sampled->link.reorder;
		struct complaints complaints;
		char *text = world_text(frame, seed);
		struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);

		CU_ASSERT_PTR_NOT_NULL(saved);
		absences += !lossy && has_only_absences(sampled);
		hostile += lossy && !sampled->nemeses[0].between[0];
		scenario_free(saved);
		free(text);
		sample_free(sample);
	}
	CU_ASSERT(absences > SAMPLES / 10 && hostile > 0 && hostile < SAMPLES / 12);
	scenario_free(frame);
	shell_end();
}

/* Returns the percentage of the frame's samples with stalls. Each sample must be a valid scenario,
 * and its other faults must be in the set `allowed`. */
static unsigned count_stalling(const char *command, uint64_t allowed, nanoseconds longest)
{
	unsigned count = 0;

	EQUAL(shell(command), 0);
	struct scenario *frame = read_frame("f.yaml");

	for (uint64_t seed = 1; seed <= 100; seed++) {
		struct aim aim = {.seeds = {seed},
				  .calm = seed % 4 == 1,
				  .target_count = 1,
				  .targets = {{"site f@lock1", seed, 1, 0, 0}}};
		struct complaints complaints;
		bool stalls = false;

		frame->aim = seed % 2 ? &aim : NULL;
		char *text = world_text(frame, seed);
		struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);

		CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
		for (unsigned i = 0; i < saved->nemesis_count; i++) {
			const struct nemesis *nemesis = &saved->nemeses[i];

			stalls |= nemesis->weight[FAULT_STALL];
			for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
				if (nemesis->weight[kind])
					CU_ASSERT(kind == FAULT_STALL
							  ? distribution_p99(&nemesis->lasts) <=
								    longest
							  : (allowed >> kind & 1) != 0);
		}
		EQUAL(strstr(text, "f@lock1") != NULL, stalls && frame->aim);
		count += stalls;
		scenario_free(saved);
		free(text);
	}
	scenario_free(frame);
	return count;
}

#define NODE(keys)                                                                                 \
	"echo \"{scenario: 1, name: n, maelstrom: {command: $T/store, workload: lin-kv, " keys     \
	"}\" > f.yaml"

static void stalls_are_sampled_within_the_fault_model(void)
{
	const uint64_t partitions = 1 << FAULT_PARTITION | UINT64_C(1) << FAULT_RING;

	REQUIRE("x86-64");
	begin();
	unsigned share = count_stalling("sed 's/nodes: 1/nodes: 3/' small.yaml > f.yaml",
					UINT64_MAX, INT64_MAX);

	CU_ASSERT(share > 15 && share < 45);
	EQUAL(count_stalling(
		      "sed -i '/survives/d; s/^server:/&\\n  survives: {pauses: false}/' f.yaml",
		      UINT64_MAX, 0),
	      0);
	EQUAL(count_stalling(NODE("faults: []}, nemesis: []"), 0, 0), 0);
	CU_ASSERT(count_stalling(NODE("faults: []}"), 0, BRIEF_STALL_MAX) > 15);
	CU_ASSERT(count_stalling(NODE("faults: [partition]}"), partitions, BRIEF_STALL_MAX) > 15);
	CU_ASSERT(count_stalling(NODE("faults: [partition]}, run: {duration: 2ms}"), partitions,
				 BRIEF_STALL_MAX) > 15);
	shell_end();
}

enum { BOOT_POINTS = 12, RENAMES = 4, SURVEY_POINTS = 17, EARLY_RUNS = 24 };

/* Checks that a run at the boot is valid, has one nemesis, and is shorter than without its aim. */
static void check_brief_run(const struct scenario *frame, const struct scenario *aimed,
			    uint64_t seed)
{
	struct complaints complaints;
	struct sample *usual = sample_new(frame, frame, seed);
	char *text = world_text(aimed, seed);
	struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
	EQUAL(saved->nemesis_count, 1);
	CU_ASSERT(2 * saved->duration < sample_scenario(usual)->duration);
	CU_ASSERT(!saved->safety_only);
	scenario_free(saved);
	sample_free(usual);
	free(text);
}

static long index_of(const struct aim_target *target)
{
	return strtol(strchr(target->point, '.') + 1, NULL, 10);
}

/* Every run reaches the same invented points. Their names end in their index. */
static void check_survey(struct scenario *frame, uint64_t seed)
{
	const struct aiming_result reached = {
		.heal = 1000000000, .timeout = 100000000, .point_count = SURVEY_POINTS};
	struct aiming *aiming = aiming_new(&frame, 1, seed);
	struct point_count points[SURVEY_POINTS];
	uint64_t covered = 0;

	for (unsigned i = 0; i < SURVEY_POINTS; i++) {
		const nanoseconds time = i < BOOT_POINTS ? i : reached.heal / 2;

		points[i] = (struct point_count){.count = 1, .first = time, .last = time};
		snprintf(points[i].text, POINT_TEXT_MAX, "call %s f.%u",
			 i < RENAMES ? "rename" : "fsync", i);
	}
	for (uint64_t run = 0; run < EARLY_RUNS; run++) {
		EQUAL(aiming_prepare(aiming, run), run);
		const struct scenario *chosen = aiming_frame(aiming, run);

		if (run < 2)
			EQUAL(chosen->aim != NULL, run == 1);
		if (chosen->aim) {
			const long point = index_of(&chosen->aim->targets[0]);

			CU_ASSERT(!(covered >> point & 1));
			EQUAL(chosen->aim->at_boot, point < BOOT_POINTS);
			if (point >= RENAMES && point < BOOT_POINTS)
				EQUAL(covered & first_bits(RENAMES), first_bits(RENAMES));
			covered |= UINT64_C(1) << point;
			if (chosen->aim->at_boot)
				check_brief_run(frame, chosen, seed + run);
		}
		aiming_add_result(aiming, run, &reached, points);
	}
	EQUAL(covered, first_bits(SURVEY_POINTS));
	aiming_free(aiming);
}

/* The points of this server's boot outlast the survey. */
static unsigned count_long_runs_with_full_wait(struct scenario *frame, uint64_t seed)
{
	enum { RUNS = 40 };
	const struct aiming_result reached = {
		.heal = 1000000000, .timeout = 100000000, .point_count = RUNS};
	struct aiming *aiming = aiming_new(&frame, 1, seed);
	struct point_count points[RUNS];
	unsigned count = 0;

	for (unsigned i = 0; i < RUNS; i++) {
		points[i] = (struct point_count){.count = 2, .last = reached.heal / 2};
		snprintf(points[i].text, POINT_TEXT_MAX, "call rename f.%u", i);
	}
	for (uint64_t run = 0; run < RUNS; run++) {
		EQUAL(aiming_prepare(aiming, run), run);
		const struct scenario *chosen = aiming_frame(aiming, run);
		struct sample *sample = sample_new(chosen, frame, seed + run);

		if (!chosen->aim || !chosen->aim->at_boot)
			count += !sample_scenario(sample)->end_on_recovery;
		sample_free(sample);
		aiming_add_result(aiming, run, &reached, points);
	}
	aiming_free(aiming);
	return count;
}

/* Returns the set of the points that the tours of the survey visit. Every run changes `count` files
 * once, and makes the call `frequent` often. */
static uint64_t toured_points(struct scenario *frame, unsigned count, const char *frequent)
{
	const struct aiming_result reached = {
		.heal = 1000000000, .timeout = 100000000, .point_count = count + 1};
	struct aiming *aiming = aiming_new(&frame, 1, 1);
	struct point_count points[64];
	uint64_t toured = 0;

	for (unsigned i = 0; i <= count; i++) {
		points[i] = (struct point_count){.count = i < count ? 1 : 500,
						 .first = reached.heal / 2,
						 .last = reached.heal / 2};
		snprintf(points[i].text, POINT_TEXT_MAX, "call %s f.%u",
			 i < count ? "write" : frequent, i);
	}
	for (uint64_t run = 0; run < EARLY_RUNS; run++) {
		EQUAL(aiming_prepare(aiming, run), run);
		const struct aim *aim = aiming_frame(aiming, run)->aim;

		for (unsigned i = 0; aim && aim->is_tour && i < aim->target_count; i++)
			toured |= UINT64_C(1) << index_of(&aim->targets[i]);
		aiming_add_result(aiming, run, &reached, points);
	}
	aiming_free(aiming);
	return toured;
}

static void tours_visit_many_rare_changes_or_else_the_commits(void)
{
	REQUIRE("x86-64");
	begin();
	struct scenario *frame = read_frame("small.yaml");

	EQUAL(toured_points(frame, 40, "write"), first_bits(40));
	EQUAL(toured_points(frame, 8, "write"), 0);
	EQUAL(toured_points(frame, 8, "rename"), 1 << 8);
	scenario_free(frame);
	shell_end();
}

static void the_survey_takes_each_point_once(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("sed 's/nodes: 1/nodes: 3/; /^run:/d; /^workload:/d' small.yaml > free.yaml"),
	      0);
	struct scenario *frame = read_frame("free.yaml");

	for (uint64_t seed = 1; seed < 2000; seed += 100)
		check_survey(frame, seed);
	for (uint64_t seed = 1; seed < 10; seed++)
		CU_ASSERT(count_long_runs_with_full_wait(frame, seed) >= 3);
	scenario_free(frame);
	shell_end();
}

/* The first boot creates two files within a millisecond. The faulty version needs both or none. */
static void a_short_search_interrupts_the_first_boot(void)
{
	REQUIRE("x86-64");
	begin();
	shell_file("boot.c",
		   "#include <stdio.h>\n#include <unistd.h>\n"
		   "static void make(const char *name)\n"
		   "{ fclose(fopen(\"new\", \"w\")); rename(\"new\", name); sync(); }\n"
		   "int main(void) {\n"
		   "	if (access(MARKER, F_OK)) { make(\"identity\"); make(\"peers\"); }\n"
		   "	if (access(\"peers\", F_OK)) return 1;\n"
		   "	puts(\"ready\"); fflush(stdout); return pause();\n}\n");
	shell_file("boot.yaml",
		   "scenario: 1\nname: boot\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
		   "server: {command: ./boot, ready: ready, survives: {disk_errors: false}}\n");
	EQUAL(shell("cc -DMARKER='\"peers\"' boot.c -o boot && $ORDEAL fuzz boot.yaml --runs 6 "
		    "--jobs 1"),
	      0);
	EQUAL(shell("cc -DMARKER='\"identity\"' boot.c -o boot && $ORDEAL fuzz boot.yaml --runs 6 "
		    "--jobs 2 --shrink-budget 1 --verbose"),
	      1);
	CONTAINS(shell_out(), "minimized");
	EQUAL(shell("grep 'before: call rename peers' found/*.yaml && ! grep ^nemesis "
		    "found/*.yaml"),
	      0);
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots --jobs 1"), 1);
	shell_end();
}

/* Each boot and each checkpoint replace 18 files. The faulty version cannot recover if a checkpoint
 * has stopped before the last of them. Syncs take no time, so a random stop does not hit that. */
static void a_short_search_interrupts_a_checkpoint(void)
{
	REQUIRE("x86-64");
	begin();
	shell_file("c.c",
		   "#include <stdio.h>\n#include <unistd.h>\n"
		   "static void make(const char *name)\n"
		   "{ fclose(fopen(\"new\", \"w\")); rename(\"new\", name); }\n"
		   "static void checkpoint(const char *marker) {\n"
		   "	for (char name[] = \"g\"; *name < 'x'; ++*name) make(name);\n"
		   "	symlink(\"x\", marker); make(\"z\"); remove(marker); sync();\n}\n"
		   "int main(void) {\n"
		   "	if (readlink(\"running\", (char[9]){0}, 9) > 0 && FAULTY) return 1;\n"
		   "	checkpoint(\"booting\"); puts(\"ready\"); fflush(stdout);\n"
		   "	for (;;) { usleep(300000); checkpoint(\"running\"); }\n}\n");
	shell_file(
		"c.yaml",
		"scenario: 1\nname: c\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
		"run: {duration: 4s}\nserver: {command: ./c, ready: ready, sample_stalls: false,\n"
		"  survives: {disk_errors: false}}\n");
	EQUAL(shell("cc -DFAULTY=0 c.c -o c && $ORDEAL fuzz c.yaml --runs 12 --jobs 1"), 0);
	EQUAL(shell("cc -DFAULTY=1 c.c -o c && $ORDEAL fuzz c.yaml --runs 16 --jobs 1 --fail-fast "
		    "--shrink-budget 1"),
	      1);
	shell_end();
}

#define TWO_RUNS "$ORDEAL fuzz s.yaml --runs 2 --jobs 1 "

/* The boot has one point, so only the second run is brief. No node matches the command's target. */
static void brief_runs_do_not_count_while_evidence_is_missing(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
			     "server:\n  command: sh -c 'echo >f; echo up; exec sleep 9999'\n"
			     "  roles: {leader: up}\n  survives: {disk_errors: false}\n"
			     "  commands: {a: {command: echo, when: settled, target: follower}}\n");
	EQUAL(shell(TWO_RUNS), 0);
	CONTAINS(shell_out(), "2 runs, ");
	EQUAL(shell(TWO_RUNS "--set run.strict=true"), 3);
	CONTAINS(shell_out(), "3 runs, ");
	shell_end();
}

#define FUZZ "$ORDEAL fuzz small.yaml --jobs 1 "

/* `merge` fails if two databases have different fingerprints for one run. */
static void shards_and_resuming_give_the_same_search(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell(FUZZ "--runs 56 --db whole.db --verbose | grep -v '^  states' > whole"), 0);
	EQUAL(shell("grep '^  triggers  *[1-9][0-9]* seen, [1-9][0-9]* hit' whole"), 0);
	EQUAL(shell("for runs in 30 56; do " FUZZ "--runs $runs --db resumed.db --resume || exit; "
		    "done; $ORDEAL merge whole.db resumed.db"),
	      0);
	EQUAL(shell("for i in 1 2; do " FUZZ "--runs 56 --shard $i/2 --db $i.db || exit; done; "
		    "$ORDEAL merge 1.db 2.db --verbose | grep -v '^  states' | cmp - whole"),
	      0);
	shell_end();
}

static void runs_without_an_early_success_are_counted(void)
{
	REQUIRE("x86-64");
	begin();
	shell(FUZZ "--runs 2 --set network.default.latency=160ms --db slow.db");
	CONTAINS(shell_out(), "2 runs had no successful operation before the heal");
	shell("$ORDEAL merge slow.db --json");
	CONTAINS(shell_out(), "\"unserved_runs\": 2");
	EQUAL(shell(FUZZ "--runs 1 --set network.default.latency=1ms --set disk.sync=1ms --set "
			 "nemesis=[] --json"),
	      0);
	CONTAINS(shell_out(), "\"unserved_runs\": 0");
	shell_end();
}

CU_TestInfo aimed_servers_tests[] = {
	{"stalls are sampled within the fault model", stalls_are_sampled_within_the_fault_model},
	{"runs without an early success are counted", runs_without_an_early_success_are_counted},
	{"an aimed error and a power cut expose an ignored error", an_ignored_error_is_exposed},
	{"samples range from single faults to a hostile start",
	 samples_range_from_single_faults_to_a_hostile_start},
	{"shards and resuming give the same search", shards_and_resuming_give_the_same_search},
	{"brief runs do not count while evidence is missing",
	 brief_runs_do_not_count_while_evidence_is_missing},
	{"the survey takes each point once", the_survey_takes_each_point_once},
	{"tours visit many rare changes, or else the commits",
	 tours_visit_many_rare_changes_or_else_the_commits},
	{"a short search interrupts the first boot", a_short_search_interrupts_the_first_boot},
	{"a short search interrupts a checkpoint", a_short_search_interrupts_a_checkpoint},
	CU_TEST_INFO_NULL,
};
