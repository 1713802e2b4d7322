/* Findings across searches: replays, further examples and merged reports. */
#include "sim/search/fuzz/examples.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#include <string.h>

#define FUZZ  "$ORDEAL fuzz s.yaml --plugin ./p.so --jobs 1 "
#define FIRST "found/*-????????.yaml"
#define BUILD "cc -shared -fPIC -I\"$HERE\" -o p.so \"$HERE/tests/data/search/forgetful.c\" "

static void begin(const char *build)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\n"
			     "cluster: {protocol: forgetful, nodes: 1, app: register}\n"
			     "workload: {clients: 2, rate: 100/s, arrival: poisson, keys: 1}\n"
			     "run: {duration: 300ms}\nnemesis: []\n");
	EQUAL(shell(build), 0);
}

static void a_finding_is_new_then_failing_then_fixed(void)
{
	begin(BUILD "-DBROKEN");
	EQUAL(shell(FUZZ "--runs 2 --db a.db --verbose"), 1);
	CONTAINS(shell_out(), "  state new\n");
	EQUAL(shell(FUZZ "--runs 3 --db a.db --resume --verbose"), 1);
	CONTAINS(shell_out(), "  state new\n");
	EQUAL(shell(FUZZ "--runs 2 --junit j.xml --db b.db"), 1);
	CONTAINS(shell_out(), "  state still failing\n");
	CONTAINS(shell_text("j.xml"), "<failure message=\"still failing: forgetful/");
	CONTAINS(shell_text("found/index.html"), "still failing:");
	EQUAL(shell("test $(ls found/*.yaml | wc -l) = 1"), 0);
	EQUAL(shell("$ORDEAL merge b.db --verbose"), 1);
	CONTAINS(shell_out(), "  saved         still failing: found/forgetful-linearizability-");
	EQUAL(shell("$ORDEAL merge b.db --json"), 1);
	CONTAINS(shell_out(), "\"state\": \"still failing\"");
	EQUAL(shell("echo linearizability > known; " FUZZ "--runs 2 --known known"), 0);
	CONTAINS(shell_out(), "saved         still failing");
	CONTAINS(shell_out(), "--known also hides other bugs");
	EQUAL(shell("sed -i 's/wider_budget: .*/wider_budget: 20/' " FIRST), 0);
	EQUAL(shell(BUILD "&& " FUZZ "--runs 2 --json --junit j.xml"), 0);
	CONTAINS(shell_out(), "\"state\": \"no longer reproduced\"");
	CONTAINS(shell_text("j.xml"), "no longer reproduced: forgetful/");
	CONTAINS(shell_text("found/index.html"), "no longer reproduced:");
	EQUAL(shell(BUILD "-DBROKEN=2 && " FUZZ "--runs 1 --verbose"), 1);
	CONTAINS(shell_out(), "  state new\n");
	shell_end();
}

/* Selects the lines of a report from its table of steps to the row that follows its evidence. */
#define STEPS                                                                                      \
	"| sed -En '/^  (finding|need[a-z]*|reproduce) /q; /time  *event/,$p' | tr -s ' \\n' ' '"

static void a_report_describes_the_current_code(void)
{
	begin(BUILD "-DBROKEN");
	EQUAL(shell(FUZZ "--runs 1 --shrink-budget 50"), 1);
	EQUAL(shell("sed 's/const void .value =/puts(\"edited\"); &/; 1i #include <stdio.h>' "
		    "\"$HERE/tests/data/search/forgetful.c\" > p.c && "
		    "cc -shared -fPIC -I\"$HERE\" -DBROKEN -o p.so p.c"),
	      0);
	EQUAL(shell(FUZZ "--runs 1 --shrink-budget 50 | tee report " STEPS " > new"), 0);
	CONTAINS(shell_text("new"), ": edited");
	EQUAL(shell("grep '^  needs ' report"), 1);
	EQUAL(shell("grep edited found/forgetful-*/seed-*/trace.txt"), 0);
	EQUAL(shell("$ORDEAL run " FIRST " --plugin ./p.so --no-plots | tee report " STEPS
		    " | cmp - new"),
	      0);
	EQUAL(shell("grep -w safe report"), 1);
	shell_end();
}

/* Without writes, this search cannot find the bug again. */
#define BLIND FUZZ "--runs 2 --set 'workload.mix={read: 100%}' "

static void a_saved_finding_can_fail_the_search(void)
{
	begin(BUILD "-DBROKEN");
	EQUAL(shell(FUZZ "--runs 2"), 1);
	EQUAL(shell(BLIND "--shard 1/2 --db 1.db"), 1);
	shell(BLIND "--shard 2/2 --db 2.db");
	EQUAL(shell("$ORDEAL merge 1.db 2.db"), 1);
	CONTAINS(shell_out(), "1 saved finding did not pass");
	EQUAL(shell(BLIND "--json --junit j.xml"), 1);
	CONTAINS(shell_out(), "\"status\": 1");
	CONTAINS(shell_text("j.xml"), "<failure message=\"still failing: ");
	EQUAL(shell("mkdir shards && cp -r found shards/1 && sed -i 's/^directory: .*/directory: "
		    "..\\/../' shards/1/*.yaml && " BLIND "--found shards"),
	      1);
	EQUAL(shell("echo linearizability > known; " BLIND "--known known"), 0);
	CONTAINS(shell_out(), ".yaml (known)");
	EQUAL(shell("sed -i 's/nearby_runs: .*/nearby_runs: 0/' " FIRST " && " BUILD "&& " BLIND),
	      0);
	EQUAL(shell("sed -i 's/nearby_runs: .*/nearby_runs: 0/' shards/1/*.yaml && " BLIND
		    "--prune-saved --found shards && ls shards/1/*.yaml"),
	      0);
	CONTAINS(shell_out(), "no longer reproduced: shards/1/");
	EQUAL(shell("sed -i 's/^run:/&\\n  max_events: 2/; /^  max_events/d' " FIRST "; " BLIND),
	      3);
	CONTAINS(shell_out(), "not replayed: ");
	EQUAL(shell(BLIND "--allow-unknown"), 0);
	shell_end();
}

static void two_bugs_with_one_id_keep_their_files(void)
{
	begin(BUILD);
	EQUAL(shell(FUZZ "--runs 2 --bug forgetful.drops-writes; cp " FIRST " first"), 0);
	EQUAL(shell(FUZZ "--runs 2 --bug forgetful.drops-later-writes --verbose"), 1);
	CONTAINS(shell_out(), "-2.yaml --plugin");
	CU_ASSERT(!strstr(shell_out(), "still failing"));
	EQUAL(shell("cmp first " FIRST " && grep drops-later found/*-2.yaml"), 0);
	EQUAL(shell("mv found/*-2.yaml first && cp first " FIRST), 0);
	EQUAL(shell(FUZZ "--runs 2 --bug forgetful.drops-writes"), 1);
	EQUAL(shell("cmp first " FIRST " && grep drops-writes found/*-2.yaml"), 0);
	EQUAL(shell("sed -i 's/^name: .*/name: same/' first found/*.yaml && "
		    "$ORDEAL run found/*.yaml first && test $(ls -d out/same* | wc -l) = 3"),
	      0);
	shell_end();
}

static void an_unusable_file_does_not_stop_the_search(void)
{
	begin(BUILD);
	EQUAL(shell("mkdir found && echo [ | tee found/forgetful-a-00000000.yaml "
		    "found/other-a-00000000.yaml && mkfifo found/forgetful-b-00000000.yaml"),
	      0);
	EQUAL(shell(FUZZ "--runs 2"), 3);
	CONTAINS(shell_out(), "not replayed: found/forgetful-a-00000000.yaml");
	CU_ASSERT(!strstr(shell_out(), "found/other"));
	shell_end();
}

#define TWO_FILES                                                                                  \
	"sed '$a bugs: [forgetful.drops-later-writes]' s.yaml > t.yaml; "                          \
	"echo 'bugs: [forgetful.drops-writes]' >> s.yaml; "

static void a_symptom_keeps_different_examples(void)
{
	begin(BUILD);
	EQUAL(shell(TWO_FILES FUZZ
		    "t.yaml t.yaml t.yaml t.yaml t.yaml t.yaml --runs 35 --junit j.xml --db a.db"),
	      1);
	CONTAINS(strstr(shell_out(), "\n  also "), "-2.yaml\n");
	CONTAINS(shell_text("j.xml"), "<failure message=\"new: ");
	EQUAL(shell("$ORDEAL merge a.db --verbose"), 1);
	CONTAINS(shell_out(), "-2/seed-");
	CONTAINS(shell_out(), "  saved         new: found/");
	EQUAL(shell("grep drops-writes " FIRST " && grep drops-later found/*-2.yaml && "
		    "test ! -e found/*-3.yaml"),
	      0);
	shell_end();
}

#define BOTH "$ORDEAL fuzz crash.yaml clock.yaml --plugin ./p.so --shrink-budget 200 "

/* Odd runs have a crash, and even runs a clock jump. */
static void begin_two_causes(void)
{
	begin(BUILD "-DTWO_CAUSES");
	EQUAL(shell("sed '$a faults: [{at: 100ms, crash: n1, for: 1ms}]' s.yaml > crash.yaml && "
		    "sed '$a faults: [{at: 100ms, clock_jump: n1, by: 1h}]' s.yaml > clock.yaml"),
	      0);
}

static void expect_two_causes(const char *command)
{
	EQUAL(shell(command), 1);
	CONTAINS(shell_out(), "\nFAIL: 1 finding in ");
	CONTAINS(shell_out(), " 1 crash fault\n");
	CONTAINS(shell_out(), "also an example with clock_jump: found/");
	EQUAL(shell("find found -name 'forgetful-*.yaml' | wc -l | grep -x 2"), 0);
}

static void each_cause_gets_one_example(void)
{
	begin_two_causes();
	expect_two_causes(BOTH "--runs 12 --jobs 1");
	EQUAL(shell("cat found/*.yaml > expected; rm -r found"), 0);
	EQUAL(shell(BOTH "--runs 1 --db a.db"), 1);
	expect_two_causes(BOTH "--runs 8 --jobs 3 --db a.db --resume");
	expect_two_causes(BOTH "--runs 12 --jobs 2 --db a.db --resume");
	expect_two_causes(BOTH "--runs 12 --jobs 1"); /* It reuses the earlier files. */
	EQUAL(shell("cat found/*.yaml | cmp - expected && rm -r found"), 0);
	expect_two_causes(BOTH "--runs 12 --jobs 1 --for 1h");
	shell_end();
}

#define TWO_RUNS BOTH "--runs 2 --jobs 1 --db a.db --resume"

/* Only the last run has the second cause. Each child process needs a pipe, and the signal comes at
 * the last one before the second example is saved. */
static void an_interrupted_example_is_resumed(void)
{
	REQUIRE("strace");
	begin_two_causes();
	expect_two_causes("strace -o calls -e 'trace=/^(pipe|rename)' " TWO_RUNS);
	EQUAL(shell("rm -r found a.db; n=$(sed /-2.yaml/q calls | grep -c ^pipe); "
		    "strace -o calls -e inject=/^pipe:signal=INT:when=$n " TWO_RUNS
		    "; test -e " FIRST " && test ! -e found/*-2.yaml"),
	      0);
	expect_two_causes(TWO_RUNS);
	shell_end();
}

static void merge_lists_the_causes_of_all_shards(void)
{
	begin_two_causes();
	expect_two_causes("for i in 1 2; do " BOTH "--runs 8 --jobs 1 --shard $i/2 --db $i.db "
			  "--found found/$i > log; done; $ORDEAL merge 2.db 1.db");
	EQUAL(shell("rm -r found; $ORDEAL merge 1.db 2.db 1.db --json"), 1);
	CONTAINS(shell_out(), "\"description\": \"clock_jump\"");
	shell_end();
}

static void only_a_few_unexplained_runs_are_minimized(void)
{
	static struct fuzz fuzz;
	static struct scenario frame;
	const struct fuzz_options options = {.frames = (struct scenario *[]){&frame}};
	struct found finding = {.key.id = "id", .path = "first", .work_left = 1};
	struct example_faults rivals;
	static const struct {
		struct circumstances run;
		unsigned rivals;
		bool gets_last_try;
	} cases[] = {{{3, 1, 7}, 1, false}, {{7, 3, 7}, 1, false}, {{6, 1, 7}, 1, true},
		     {{3, 2, 7}, 0, true},  {{3, 1, 8}, 0, true},  {{3, 1, 0}, 0, true}};

	examples_add(&options, &fuzz, &(struct finding_example){"first", "id", {3, 1, 7}, "needs"});
	examples_add(&options, &fuzz, &(struct finding_example){"other", "id2", {0}, "no fault"});
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct circumstances *run = &cases[i].run;

		finding.tried_runs = EXAMPLES_TRIED_MAX;
		CU_ASSERT(!examples_want(&options, &fuzz, &finding, run, &rivals));
		finding.tried_runs--;
		EQUAL(examples_want(&options, &fuzz, &finding, run, &rivals),
		      cases[i].gets_last_try);
		finding.tried_runs = 0;
		CU_ASSERT(examples_want(&options, &fuzz, &finding, run, &rivals));
		EQUAL(rivals.count, cases[i].rivals);
	}
	examples_add(&options, &fuzz, &(struct finding_example){"calm", "id", {0}, "no fault"});
	CU_ASSERT(!examples_want(&options, &fuzz, &finding, &(struct circumstances){0}, &rivals));
	for (unsigned i = 0; i <= EXAMPLES_PER_ID_MAX; i++) {
		EQUAL(examples_want(&options, &fuzz, &finding, &cases[0].run, &rivals),
		      i < EXAMPLES_PER_ID_MAX);
		examples_add(&options, &fuzz, &(struct finding_example){.id = "id"});
	}
}

static void merge_writes_one_page(void)
{
	begin(BUILD);
	EQUAL(shell("sed '$a bugs: [forgetful.crashes]' s.yaml > t.yaml; for i in 1 2; do " FUZZ
		    "t.yaml --bug forgetful.drops-writes --runs 4 --shard $i/2 --db $i.db "
		    "--found found/$i; done"),
	      1);
	EQUAL(shell("$ORDEAL merge 1.db 2.db"), 1);
	CONTAINS(shell_out(), " found/index.html\n");
	CU_ASSERT(!strstr(shell_out(), "differs from"));
	CONTAINS(shell_text("found/index.html"), "href=\"1/forgetful-linearizability-");
	CONTAINS(shell_text("found/index.html"), "href=\"2/forgetful-protocol-crashed-");
	EQUAL(shell("$ORDEAL merge 1.db --json --dir page | python3 -m json.tool"), 0);
	CONTAINS(shell_text("page/index.html"), "href=\"../found/1/");
	EQUAL(shell(BUILD "-DBROKEN && $ORDEAL merge 1.db 2.db --plugin ./p.so"), 1);
	CONTAINS(shell_out(), "differs from");
	shell_end();
}

CU_TestInfo saved_tests[] = {
	{"a finding is new, then failing, then fixed", a_finding_is_new_then_failing_then_fixed},
	{"a report describes the current code", a_report_describes_the_current_code},
	{"a saved finding can fail the search", a_saved_finding_can_fail_the_search},
	{"two bugs with one ID keep their files", two_bugs_with_one_id_keep_their_files},
	{"an unusable file does not stop the search", an_unusable_file_does_not_stop_the_search},
	{"a symptom keeps different examples", a_symptom_keeps_different_examples},
	{"each cause gets one example", each_cause_gets_one_example},
	{"an interrupted example is resumed", an_interrupted_example_is_resumed},
	{"merge lists the causes of all shards", merge_lists_the_causes_of_all_shards},
	{"only a few unexplained runs are minimized", only_a_few_unexplained_runs_are_minimized},
	{"merge writes one page", merge_writes_one_page},
	CU_TEST_INFO_NULL,
};
