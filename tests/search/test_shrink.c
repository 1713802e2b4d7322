/* Shrinking: what is left is convicted of the same, and nothing of it can go. */
#include "sim/gnu.h"
#include "sim/search/shrink/coarse.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/tests.h"

#define SHRINK_STALE_READ                                                                          \
	"$ORDEAL shrink --for 1h .links/tree/scenarios/zoo/29-serves-stale-reads.yaml"

/* Several tests examine the same result, so it is computed once. */
static void write_stale_read(const char *file)
{
	static char minimized[8000];

	if (!minimized[0]) {
		EQUAL(shell(SHRINK_STALE_READ " --jobs 1"), 0);
		snprintf(minimized, sizeof(minimized), "%.7999s", shell_out());
	}
	shell_file(file, minimized);
}

static void a_stale_read_takes_two_operations_and_a_partition(void)
{
	shell_begin();
	write_stale_read("small.yaml");
	EQUAL(shell("grep -c '    - {at: .*client:' small.yaml"), 0);
	EQUAL(atoi(shell_out()), 2);
	EQUAL(shell("grep -c '  - {at: .*partition:' small.yaml"), 0);
	EQUAL(atoi(shell_out()), 1);
	/* And how it comes to that: who leads, and what made them so sure. */
	EQUAL(shell("grep -q '^#.*role=leader' small.yaml && "
		    "grep -q '^#.*AppendEntriesReply term=2 success=yes' small.yaml"),
	      0);
	EQUAL(shell("grep -q 'nodes: 3' small.yaml && $ORDEAL run small.yaml"), 0);
	CONTAINS(shell_out(), "violated linearizability, as expected");
	shell_end();
}

static void a_script_replaces_the_keys_that_it_disables(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nbugs: [raft.serves-stale-reads]\n"
			     "cluster: {protocol: raft, nodes: 3, app: register,\n"
			     "  options: {check_quorum_period: 8x}}\n"
			     "workload: {clients: 2, keys: 1, think: 200ms, starts: 5ms, "
			     "random_server: true}\nrun: {duration: 3s, seeds: 1..20}\n"
			     "faults: [{at: 1s, isolate: leader, clients: stay}]\n");
	EQUAL(shell("$ORDEAL shrink s.yaml --jobs 1 --shrink-budget 30 > small.yaml"), 0);
	CONTAINS(shell_text("small.yaml"), "  script:\n");
	EQUAL(shell("$ORDEAL lint small.yaml"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "warning"));
	shell_end();
}

static void nothing_more_can_go(void)
{
	shell_begin();
	write_stale_read("small.yaml");
	EQUAL(shell("for line in $(grep -n '{at:' small.yaml | cut -d: -f1); do "
		    "sed \"${line}d\" small.yaml > less.yaml; "
		    "$ORDEAL run less.yaml --quiet && exit 1; done; true"),
	      0);
	shell_end();
}

static void the_result_depends_on_nothing_but_the_run(void)
{
	shell_begin();
	write_stale_read("one.yaml");
	EQUAL(shell(SHRINK_STALE_READ " --jobs 3 > three.yaml"), 0);
	EQUAL(shell("cmp one.yaml three.yaml"), 0);
	/* What is as small as it can be stays. */
	EQUAL(shell("$ORDEAL shrink one.yaml | sed -n '/^cluster/,$p' > again.yaml && "
		    "sed -n '/^cluster/,$p' one.yaml | cmp - again.yaml"),
	      0);
	shell_end();
}

/* The plug-in fails at its 300th request, so the scenario keeps a rate instead of a script. */
static void a_crowd_stays_a_crowd(void)
{
	shell_begin();
	shell_file("busy.yaml",
		   "scenario: 1\nname: busy\nbugs: [crashes.busy]\n"
		   "cluster: {protocol: crashes, nodes: 1, app: register}\n"
		   "workload: {clients: 4, rate: 500/s, arrival: poisson}\nrun: {duration: 1s}\n");
	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" \"$HERE\"/tests/data/search/crashes.c -o busy.so "
		    "&& "
		    "$ORDEAL shrink --for 1h busy.yaml --plugin ./busy.so > small.yaml"),
	      0);
	EQUAL(shell("grep -q '{at:' small.yaml"), 1);
	EQUAL(shell("grep -q '^# Minimization stopped early' small.yaml"), 1);
	EQUAL(shell("$ORDEAL run small.yaml --plugin ./busy.so --quiet"), 0);
	EQUAL(shell("$ORDEAL shrink --for 1ms busy.yaml --plugin ./busy.so"), 0);
	CONTAINS(shell_out(), "\n# Minimization stopped early");
	shell_end();
}

static void a_file_name_stays_inside_its_comment(void)
{
	static const char name[] = "a\nbugs: [x]\r\xFF.yaml";

	shell_begin();
	shell_file(name,
		   "scenario: 1\nname: odd\ncluster: {protocol: synod, nodes: 2, app: decree}\n"
		   "run: {duration: 1s}\nbugs: [synod.promises-before-durable]\n");
	EQUAL(shell("$ORDEAL shrink --for 1ms a*.yaml > small.yaml"), 0);
	CONTAINS(shell_text("small.yaml"), "\n# From a bugs: [x] ?.yaml, seed 1, ");
	EQUAL(shell("$ORDEAL run small.yaml --quiet"), 0);
	shell_end();
}

/* Many clients may take fewer events than two. The violation needs only two. */
static void what_is_named_counts_for_more_than_what_happens(void)
{
	REQUIRE_UNSANITIZED("minimization is too slow");
	shell_begin();
	EQUAL(shell("$ORDEAL shrink --for 1h --jobs 1 "
		    "\"$HERE\"/scenarios/zoo/29-serves-stale-reads.yaml > one.yaml"),
	      0);
	EQUAL(shell("grep -q '^  clients: 2$' one.yaml"), 0);
	EQUAL(shell("$ORDEAL shrink --for 1h --jobs 1 one.yaml | sed -n '/^cluster/,$p' > "
		    "again.yaml && "
		    "sed -n '/^cluster/,$p' one.yaml | cmp - again.yaml"),
	      0);
	shell_end();
}

/* A crash has the number of the event behind it, and so has the restart. */
static void its_story_is_told_in_order(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL shrink --for 1h \"$HERE\"/scenarios/zoo/01-vote-not-persisted.yaml > "
		    "small.yaml"),
	      0);
	EQUAL(shell("sed -En 's/^# [ >] *([0-9.]+)s .*/\\1/p' small.yaml > times && "
		    "test -s times && grep -q 'BOOTED\\|restarted' small.yaml && sort -nc times"),
	      0);
	shell_end();
}

/* These quorums never meet, whatever is planted. */
static void what_nobody_has_planted_fails_until_it_is_mended(void)
{
	shell_begin();
	shell_file("apart.yaml", "scenario: 1\nname: apart\n"
				 "cluster: {protocol: multipaxos, nodes: 4, app: register, "
				 "quorums: \"sizes(2, 2)\"}\n"
				 "workload: {clients: 3, rate: 50/s, arrival: poisson, keys: 1}\n"
				 "run: {duration: 3s, heal: 2s}\n"
				 "faults: [{at: 500ms, partition: [[n1, n2], [n3, n4]]}]\n"
				 "bugs: [multipaxos.skips-holes]\n"
				 "expect: [violation: {of: agreement, within: 20}]\n");
	EQUAL(shell("$ORDEAL shrink --for 1h apart.yaml > small.yaml"), 0);
	EQUAL(shell("grep -q '^bugs' small.yaml"), 1);
	EQUAL(shell("$ORDEAL run small.yaml --junit small.xml"), 1);
	CONTAINS(shell_out(), "violated agreement\n");
	CONTAINS(shell_text("small.xml"), "failures=\"1\"");
	EQUAL(shell("$ORDEAL shrink --for 1h small.yaml > again.yaml; "
		    "$ORDEAL run again.yaml --quiet"),
	      1);
	EQUAL(shell("sed 's/quorums: .*/quorums: majorities/' small.yaml > mended.yaml && "
		    "$ORDEAL run mended.yaml --quiet"),
	      0);
	shell_end();
}

static void whom_clients_ask_may_go(void)
{
	REQUIRE_UNSANITIZED("minimization is too slow");
	shell_begin();
	EQUAL(shell("$ORDEAL shrink --for 1h --jobs 1 "
		    "\"$HERE\"/scenarios/zoo/threepc-skips-precommit.yaml > small.yaml"),
	      0);
	EQUAL(shell("grep -q '^  nodes: [23]$' small.yaml"), 0);
	shell_end();
}

/* Who never elects anybody since he was left no time for it is not guilty of the bug. */
static void what_is_left_needs_the_bug(void)
{
	REQUIRE_UNSANITIZED("minimization is too slow");
	shell_begin();
	EQUAL(shell("$ORDEAL shrink --for 1h "
		    "\"$HERE\"/scenarios/zoo/100-refusal-keeps-timer.yaml > small.yaml"),
	      0);
	EQUAL(shell("$ORDEAL run small.yaml --quiet && $ORDEAL run small.yaml --no-bugs"), 0);
	shell_end();
}

static void who_convicts_nobody_cannot_be_shrunk(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL shrink \"$HERE\"/scenarios/raft/calm.yaml --seed 3"), 2);
	CONTAINS(shell_err(), "in seed 3");
	EQUAL(shell("$ORDEAL shrink \"$HERE\"/scenarios/zoo/107-follower-names-itself.yaml > "
		    "small.yaml && "
		    "$ORDEAL run small.yaml --no-plots"),
	      0);
	EQUAL(shell("$ORDEAL shrink"), 2);
	CONTAINS(shell_err(), "shrink needs a scenario or protocol");
	shell_end();
}

static void quorums_go_and_a_share_is_round(void)
{
	shell_begin();
	shell_file("odd.yaml",
		   "scenario: 1\nname: odd\n"
		   "cluster: {protocol: synod, nodes: 5, app: decree, quorums: \"sizes(4, 2)\"}\n"
		   "run: {duration: 1s}\nbugs: [synod.promises-before-durable]\n");
	EQUAL(shell("$ORDEAL shrink --for 1h odd.yaml"), 0);
	CU_ASSERT(!strstr(shell_out(), "quorums:"));
	shell_file("odd.yaml",
		   "scenario: 1\nname: odd\n"
		   "cluster: {protocol: raft, nodes: 3, app: register}\n"
		   "network: {default: {latency: 3ms}}\nworkload: {clients: 0}\n"
		   "run: {duration: 2s, heal: 1800ms, seeds: 1..40}\n"
		   "faults: [{at: 0s, drop: all <-> all, type: AppendEntries, share: 75.9389%}]\n"
		   "bugs: [raft.ignores-log]\n");
	EQUAL(shell("$ORDEAL shrink --for 1h odd.yaml | grep -E 'share: [0-9]+%'"), 0);
	shell_end();
}

static void a_record_that_a_crash_tears_is_told(void)
{
	shell_begin();
	shell_file("torn.yaml",
		   "scenario: 1\nname: torn\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
		   "disk: {sync: 50ms, torn: 100%}\nworkload: {rate: 200/s, arrival: poisson}\n"
		   "run: {duration: 2s}\nfaults: [{at: 1500ms, crash: all}]\nplots: []\n");
	EQUAL(shell("$ORDEAL run torn.yaml --trace && grep CRASHED out/latest/trace.txt"), 0);
	CONTAINS(shell_out(), " (torn write)\n");
	EQUAL(shell("sed -i 's/100%/0%/' torn.yaml && $ORDEAL run torn.yaml --trace && "
		    "! grep '(torn write)' out/latest/trace.txt"),
	      0);
	shell_end();
}

/* A stale read is detected only at the end, so the whole run counts: over 100,000 events. */
static const char long_run[] =
	"scenario: 1\nname: long\ncluster: {protocol: raft, nodes: 3, app: register}\n"
	"workload: {clients: 8, rate: 400/s, arrival: poisson, keys: 4}\n"
	"run: {duration: 38s, heal: 35s, seeds: 1..10}\n"
	"nemesis: [{every: 700ms, for: 500ms, choose: {partition: 1}}]\n"
	"bugs: [raft.serves-stale-reads]\nexpect: [violation: {of: linearizability, within: 10}]\n";

static void a_long_run_shrinks_within_a_small_deterministic_budget(void)
{
	unsigned long before = 0, after = 0;
	char *end;

	shell_begin();
	shell_file("long.yaml", long_run);
	EQUAL(shell("$ORDEAL shrink long.yaml --shrink-budget 300 --jobs 1 > one.yaml && "
		    "$ORDEAL shrink long.yaml --shrink-budget 300 --jobs 3 > three.yaml && "
		    "cmp one.yaml three.yaml && $ORDEAL run one.yaml --quiet --no-plots"),
	      0);
	CONTAINS(shell_text("one.yaml"), "\n# Minimization stopped early");
	EQUAL(shell("sed -n 's/.*minimized from \\([0-9]*\\) to \\([0-9]*\\).*/\\1 \\2/p' "
		    "one.yaml"),
	      0);
	before = strtoul(shell_out(), &end, 10);
	after = strtoul(end, NULL, 10);
	CU_ASSERT(before > 100000 && after > 0 && after < before / 5);
	shell_end();
}

static void fuzzing_saves_the_same_finding_for_any_number_of_jobs(void)
{
	shell_begin();
	EQUAL(shell("for jobs in 1 3; do $ORDEAL fuzz .links/tree/scenarios/zoo/29-serves-*.yaml "
		    "--runs 8 --shrink-budget 20 --jobs $jobs --found $jobs; done; "
		    "cat 1/*.yaml > one && cat 3/*.yaml | cmp - one"),
	      0);
	CONTAINS(shell_text("one"), "\n# Minimization stopped early");
	EQUAL(shell("$ORDEAL fuzz --runs 1 --shrink-budget 0"), 2);
	shell_end();
}

static void cutting_time_moves_shortens_and_drops_faults(void)
{
	static const char text[] =
		"scenario: 1\nname: cut\ncluster: {protocol: raft, nodes: 5, app: register}\n"
		"run: {duration: 12s, heal: 10s}\nfaults:\n"
		"  - {at: 1s, pause: n1, for: 2s}\n  - {at: 3s, pause: n2, for: 1s}\n"
		"  - {at: 4s, crash: n3}\n  - {at: 8s, pause: n4, for: 1s}\n";
	struct complaints complaints;
	struct scenario *scenario = contended_parse("cut", text, strlen(text), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	CU_ASSERT(coarse_cut_time(scenario, 2000, 4000));
	char *cut = scenario_emit(scenario);

	CONTAINS(cut, "  - {at: 1s, pause: n1, for: 1s}\n  - {at: 2s, crash: n3}\n"
		      "  - {at: 4s, pause: n4, for: 1s}\n");
	CONTAINS(cut, "duration: 8s\n");
	CONTAINS(cut, "heal: 6s\n");
	CU_ASSERT(!coarse_cut_time(scenario, 6000, 1000));
	free(cut);
	scenario_free(scenario);
}

CU_TestInfo shrink_tests[] = {
	{"a long run shrinks within a small deterministic budget",
	 a_long_run_shrinks_within_a_small_deterministic_budget},
	{"fuzzing saves the same finding for any number of jobs",
	 fuzzing_saves_the_same_finding_for_any_number_of_jobs},
	{"cutting time moves, shortens and drops faults",
	 cutting_time_moves_shortens_and_drops_faults},
	{"a stale read takes two operations and a partition",
	 a_stale_read_takes_two_operations_and_a_partition},
	{"a script replaces the keys that it disables",
	 a_script_replaces_the_keys_that_it_disables},
	{"nothing more can go", nothing_more_can_go},
	{"the result depends on nothing but the run", the_result_depends_on_nothing_but_the_run},
	{"a crowd that it takes stays a crowd", a_crowd_stays_a_crowd},
	{"a file name stays inside its comment", a_file_name_stays_inside_its_comment},
	{"what is named counts for more than what happens",
	 what_is_named_counts_for_more_than_what_happens},
	{"its story is told in order", its_story_is_told_in_order},
	{"what nobody has planted fails until it is mended",
	 what_nobody_has_planted_fails_until_it_is_mended},
	{"whom clients ask may go, too", whom_clients_ask_may_go},
	{"what is left needs the bug", what_is_left_needs_the_bug},
	{"who convicts nobody cannot be shrunk", who_convicts_nobody_cannot_be_shrunk},
	{"quorums go, and a share is round", quorums_go_and_a_share_is_round},
	{"a record that a crash tears is told", a_record_that_a_crash_tears_is_told},
	CU_TEST_INFO_NULL,
};
