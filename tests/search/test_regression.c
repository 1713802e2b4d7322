/* Saved findings as regression tests: numbering, nearby runs, and the last phase of minimization.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/regression/nearby.h"
#include "sim/regression/numbering.h"
#include "sim/run/run.h"
#include "sim/run/written.h"
#include "sim/search/shrink/shrinking.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define BUILD "cc -shared -fPIC -I\"$HERE\" -o p.so \"$HERE/tests/data/search/overlap.c\" "
#define RUN   "&& $ORDEAL run small.yaml --no-plots "
#define RAFT  "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: register}\n"

static void save_finding(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\n"
			     "cluster: {protocol: overlap, nodes: 1, app: register}\n"
			     "workload: {clients: 0}\n"
			     "run: {duration: 300ms, seeds: 1..200, safety_only: true}\n");
	EQUAL(shell(BUILD "&& $ORDEAL shrink s.yaml --plugin ./p.so --jobs 1 --shrink-budget 300 | "
			  "sed 's/nearby_runs: .*/nearby_runs: 500/' > small.yaml"),
	      0);
	CONTAINS(shell_text("small.yaml"), "  reproduces: ");
}

static void a_saved_finding_has_no_ignored_keys(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL shrink raft/majority-partition --bug raft.serves-stale-reads "
		    "--set run.probe_leaders=true --jobs 1 "
		    "--shrink-budget 1 > small.yaml"),
	      0);
	CONTAINS(shell_text("small.yaml"), "safety_only: true");
	EQUAL(shell("$ORDEAL show small.yaml 2>&1 | grep warning"), 1);
	shell_end();
}

static void a_finding_fails_until_it_is_fixed(void)
{
	save_finding();
	EQUAL(shell(BUILD "-DREORDER " RUN "--set regression.nearby_runs=0"), 1);
	EQUAL(shell(": " RUN "--set 'regression={}'"), 0);
	EQUAL(shell(BUILD "-DFLUSH_MS=120 " RUN "--set regression.nearby_runs=0"), 0);
	EQUAL(shell(": " RUN "--jobs 1 > one; : " RUN "--jobs 3 | cmp - one"), 0);
	CONTAINS(shell_text("one"), "because the recorded run had no violation");
	EQUAL(shell("$(sed -n 's/^ *reproduce  *//p' one)"), 1);
	EQUAL(shell("$ORDEAL run out/latest/scenario.yaml --out again"), 1);
	EQUAL(shell("$ORDEAL shrink small.yaml --shrink-budget 10"), 0);
	EQUAL(shell("mkdir found && cp small.yaml found/overlap-x-00000000.yaml && "
		    "$ORDEAL fuzz s.yaml --plugin ./p.so --runs 1 | grep 'still failing'"),
	      0);
	EQUAL(shell(BUILD "-DFIXED " RUN), 0);
	CONTAINS(shell_out(), "500 without the finding; 500 had all its faults and checks");
	EQUAL(shell(BUILD "-DFIXED -DOTHER " RUN "--json --set regression.reproduces=20%"), 0);
	CONTAINS(shell_out(), "\"other-violation\"");
	CONTAINS(shell_out(), "\"other_seed\"");
	shell_end();
}

static void a_finding_survives_a_reworded_assertion(void)
{
	save_finding();
	EQUAL(shell("$ORDEAL show small.yaml 2>&1 | grep warning"), 1);
	EQUAL(shell("sed s/flushing/busy/ \"$HERE/tests/data/search/overlap.c\" > p.c && "
		    "cc -shared -fPIC -I\"$HERE\" -DFLUSH_MS=120 -o p.so p.c " RUN),
	      1);
	CONTAINS(shell_out(), "500 tried");
	if (by_level(false, true, true)) {
		EQUAL(shell(BUILD "-DFIXED -DHANGS && " SHORT_CPU_LIMITS
				  "$ORDEAL run small.yaml --no-plots"),
		      1);
		CONTAINS(shell_out(), "because the recorded run had no violation");
	}
	shell_end();
}

static void a_trigger_survives_another_period(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\n"
		   "cluster: {protocol: overlap, nodes: 1, app: register}\n"
		   "workload: {clients: 0}\nfaults: [{at: 1700ms, pause: n1, for: 20ms}]\n"
		   "run: {duration: 2s, seeds: 1..300, safety_only: true}\n");
	EQUAL(shell(BUILD "-DFIXED -DPERIODIC && $ORDEAL shrink s.yaml --plugin ./p.so --jobs 1 "
			  "--shrink-budget 3000 > small.yaml"),
	      0);
	CONTAINS(shell_text("small.yaml"), "after: timer flush");
	EQUAL(shell(BUILD "-DFIXED -DPERIODIC -DFLUSH_MS=10 " RUN "--set regression.nearby_runs=0"),
	      1);
	shell_end();
}

#define AT_FLUSH                                                                                   \
	"--set run.duration=400ms --set 'faults=[{after: timer flush, pause: n1, for: 1ms}]' "

static void a_fault_that_cannot_fire_is_a_condition(void)
{
	save_finding();
	EQUAL(shell(BUILD "-DFIXED " RUN AT_FLUSH "--json"), 0);
	CU_ASSERT(!strstr(shell_out(), "\"condition\": \"situation-not-reached"));
	EQUAL(shell(BUILD "-DNO_FLUSH " RUN AT_FLUSH "--json"), 0);
	CONTAINS(shell_out(), "\"condition\": \"situation-not-reached");
	EQUAL(shell(": " RUN AT_FLUSH "--quiet --junit j.xml"), 0);
	CONTAINS(shell_out(), "0 had all its faults and checks");
	CONTAINS(shell_text("j.xml"), "had no run that reached");
	EQUAL(shell("mkdir moved && cp p.so moved && { grep -v ^directory: small.yaml; "
		    "echo 'directory: [..]'; } > moved/a.yaml && $ORDEAL show moved/a.yaml 2>&1"),
	      0);
	CONTAINS(shell_out(), "the programs come from");
	EQUAL(shell(": " RUN AT_FLUSH "--set 'regression={}'"), 3);
	EQUAL(shell(": " RUN "--set regression.finding=overlap/misspelled/rule"), 2);
	shell_end();
}

static void bisection_names_the_commit_with_the_bug(void)
{
	save_finding();
	shell_file("test.sh", BUILD "$(cat flags) " RUN "--quiet\n");
	EQUAL(shell("export HERE ORDEAL; git init -q . && for flags in -DFIXED '-DFIXED -DREORDER' "
		    "'-DFIXED -DFLUSH_MS=80' -DFLUSH_MS=80 '-DFLUSH_MS=120 -DREORDER' "
		    "-DFLUSH_MS=120 -DREORDER -g; do echo \"$flags\" > flags && git add flags && "
		    "git -c user.name=test -c user.email=test@example.invalid commit -qm "
		    "\"[$flags]\"; "
		    "done && git bisect start HEAD HEAD~7 >&2 && git bisect run sh test.sh >&2 && "
		    "git log -1 --format=%s refs/bisect/bad"),
	      0);
	CONTAINS(shell_out(), "[-DFLUSH_MS=80]");
	shell_end();
}

static struct scenario *parsed(const char *text)
{
	struct complaints complaints;
	struct scenario *scenario = contended_parse("s", text, strlen(text), &complaints);

	if (!scenario)
		printf("\n%s%s\n", text, complaints.list[0].text);
	CU_ASSERT_FATAL(scenario != NULL);
	return scenario;
}

static void names_keep_their_numbers(void)
{
	struct scenario *scenario = parsed(RAFT "run: {duration: 1s}\n");

	numbering_record(scenario);
	CONTAINS(scenario->regression.names[NAMED_TIMER], "election, heartbeat");
	CU_ASSERT(!numbering_restore(scenario));
	scenario_free(scenario);
	scenario = parsed(RAFT
			  "run: {duration: 1s}\nregression: {timers: \"old name, election\", "
			  "messages: \"AppendEntries, RequestVoteReply, Gone, RequestVote\"}\n");
	struct choice_numbering *numbering = numbering_restore(scenario);

	CU_ASSERT_FATAL(numbering != NULL);
	CU_ASSERT(!memcmp(numbering->number[NAMED_TIMER][2], (uint8_t[]){1, 0}, 2));
	CU_ASSERT(!memcmp(numbering->number[NAMED_MESSAGE][2], (uint8_t[]){3, 1, 0, 2, 4}, 5));
	free(numbering);
	scenario_free(scenario);
}

static void faults_and_overrides_follow_a_rename(void)
{
	static const struct {
		const char *recorded, *used, *current;
	} cases[] = {{"Ballot, RequestVoteReply", "Ballot", "sent RequestVote,"},
		     {"RequestVoteReply", "RequestVoteReply", "sent RequestVoteReply,"},
		     {"Removed, RequestVote", "Removed", NULL},
		     {"Ballot", "Misspelled", NULL}};
	struct complaints complaints;
	char text[512];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 RAFT "run: {duration: 1s}\nfaults: [{after: sent %s, crash: n1}]\n"
			      "overrides: [{choice: timer, of: beat, from: n1, nth: 1, is: 1ms}]\n"
			      "regression: {messages: \"%s\", timers: \"election, beat\"}\n",
			 cases[i].used, cases[i].recorded);
		struct scenario *scenario = contended_parse("s", text, strlen(text), &complaints);

		EQUAL(!scenario, !cases[i].current);
		if (scenario && cases[i].current) {
			char *written = scenario_emit(scenario);

			CONTAINS(written, cases[i].current);
			CONTAINS(written, "of: heartbeat");
			free(written);
		}
		scenario_free(scenario);
	}
}

/* The reader checks that each nearby scenario is valid. */
static void a_nearby_run_equals_its_written_scenario(void)
{
	struct scenario *recorded = parsed(
		RAFT
		"workload: {clients: 1, script: [{at: 0s, client: c1, asks: n1, to: write k0}, "
		"{at: 399ms, client: c1, asks: n2, to: read k0}]}\n"
		"run: {duration: 400ms, seeds: 9223372036854775800}\n"
		"faults: [{at: 1ms, pause: n3, for: 1ms}, {at: 400ms, crash: n1}, "
		"{after: sent RequestVote, where: all, wait: 2ms, isolate: n2, for: 50ms}]\n"
		"overrides: [{choice: timer, of: election, from: n1, nth: 1, is: 191ms}]\n"
		"regression: {finding: raft/vote-once/double-vote, nearby_runs: 9, "
		"timeout: 250ms, timers: \"heartbeat, election\"}\n");
	struct theatre *theatre = theatre_open(ARENA_BASE);
	static struct run_result nearby, again;
	unsigned fired = 0, runs = samples_count(100, 1000, 10000);

	for (unsigned nth = 0; nth < runs; nth++) {
		const uint64_t seed = nearby_seed(recorded, samples_seed(nth));

		run_scenario(theatre, recorded, &(struct run_options){.seed = seed}, &nearby);
		fired += fault_has_fired(faults_state(theatre_world(theatre), 2));
		char *text = scenario_written(theatre_world(theatre), theatre_scenario(theatre),
					      seed);
		struct scenario *written = parsed(text);

		run_scenario(theatre, written, &(struct run_options){.seed = written->first_seed},
			     &again);
		EQUAL(again.fingerprint, nearby.fingerprint);
		CU_ASSERT(!nearby.check.violated);
		scenario_free(written);
		free(text);
	}
	CU_ASSERT(fired > runs / 2);
	theatre_close(theatre);
	scenario_free(recorded);
}

/* Minimization can remove the mix from a scenario with such a script. */
static void a_script_selects_the_model_of_transactions(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: twopc, nodes: 3, app: kv}\n"
			     "workload: {clients: 1, parts: 2, script: [\n"
			     "  {at: 0s, client: c1, asks: n3, to: put k0 + get k1},\n"
			     "  {at: 50ms, client: c1, asks: n1, to: get k0 + get k1}]}\n"
			     "run: {duration: 100ms}\nplots: []\n");
	EQUAL(shell("$ORDEAL run s.yaml && $ORDEAL check out/latest/history.jsonl"), 0);
	EQUAL(shell("$ORDEAL run s.yaml --set 'workload.mix={append: 100%}'"), 2);
	shell_end();
}

/* Without these changes, the first finding would violate liveness after its fix. */
static void minimization_prefers_safety_checks_and_roles(void)
{
	shell_begin();
	shell_file("s.yaml",
		   RAFT "workload: {clients: 0}\nrun: {duration: 600ms, seeds: 1..20, fit: none}\n"
			"plots: []\n");
	EQUAL(shell("$ORDEAL shrink s.yaml --set network.default.latency=180ms --set "
		    "'bugs=[raft.counts-old-votes]' --shrink-budget 500 > small.yaml " RUN RUN
		    "--no-bugs"),
	      0);
	EQUAL(shell("sed 's/leader, c1/n1, c1/; s/within: 3/within: 30/' "
		    "\"$HERE/scenarios/zoo/29-serves-stale-reads.yaml\" > named.yaml && "
		    "grep -q 'n1, c1' named.yaml && for first in 1 101 201 301 401; do "
		    "$ORDEAL shrink named.yaml --shrink-budget 5000 --set "
		    "run.seeds=$first..$((first + 99)) | "
		    "grep -F '[leader' && break; done"),
	      0);
	CONTAINS(shell_out(), "[leader");
	shell_end();
}

#define STALL "{after: site, stall: n1, for: 1ms}, "

/* Each row is a scenario that minimization reaches, and the limit on events after it. */
static void fewer_stalls_may_have_more_events(void)
{
	static const struct {
		const char *faults;
		uint64_t events, limit;
	} steps[] = {{STALL STALL, 100, 100},
		     {STALL STALL, 150, 100},
		     {STALL, 120, 120},
		     {STALL, 130, 120}};
	char text[1000];
	struct shrunk shrunk = {.text = text, .was.events = steps[0].events};
	struct shrinking at = {.shrunk = &shrunk};

	for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: s\nserver: {command: sleep 9}\ncluster: {nodes: 1}\n"
			 "workload: {clients: 0}\nrun: {duration: 1s}\nfaults: [%s]\n",
			 steps[i].faults);
		shrunk.is.events = steps[i].events;
		update_fallback(&at);
		EQUAL(at.events_max, steps[i].limit);
		EQUAL(at.fallback_result.events, steps[i].limit);
	}
	free(at.fallback);
}

CU_TestInfo regression_tests[] = {
	{"a finding fails until it is fixed", a_finding_fails_until_it_is_fixed},
	{"a fault that cannot fire is a condition", a_fault_that_cannot_fire_is_a_condition},
	{"bisection names the commit with the bug", bisection_names_the_commit_with_the_bug},
	{"a trigger survives another period of its timer", a_trigger_survives_another_period},
	{"a finding survives a reworded assertion", a_finding_survives_a_reworded_assertion},
	{"faults and overrides follow a rename", faults_and_overrides_follow_a_rename},
	{"names keep their numbers", names_keep_their_numbers},
	{"a nearby run equals its written scenario", a_nearby_run_equals_its_written_scenario},
	{"a script selects the model of transactions", a_script_selects_the_model_of_transactions},
	{"minimization prefers safety checks and roles",
	 minimization_prefers_safety_checks_and_roles},
	{"a minimized run with fewer stalls may have more events",
	 fewer_stalls_may_have_more_events},
	{"a saved finding has no ignored keys", a_saved_finding_has_no_ignored_keys},
	CU_TEST_INFO_NULL,
};
