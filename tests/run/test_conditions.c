/* Obligations and conditions in each command. The suite `settings` tests every kind of fault. */
#include "tests/tests.h"

#include "sim/check/obligations.h"
#include "tests/cli/shell.h"

#define RUN  "$ORDEAL run --no-plots --jobs 1 ping.yaml --plugin ./ping.so "
#define FUZZ "$ORDEAL fuzz ping.yaml --plugin ./ping.so "
/* Prints the conditions that `fuzz` or `merge` has written to its input. */
#define TOTALS " --verbose | sed -n '/^  condition /,$p'"

static void begin(const char *flags)
{
	char line[200];

	shell_begin();
	snprintf(
		line, sizeof(line),
		"cc -shared -fPIC -I\"$HERE\" %s \"$HERE\"/tests/data/conditions/ping.c -o ping.so",
		flags);
	EQUAL(shell(line), 0);
	shell_file("ping.yaml", "scenario: 1\nname: ping\nworkload: {clients: 0}\n"
				"cluster: {protocol: ping, nodes: 2, app: register}\n"
				"run: {duration: 1s, seeds: 1, strict: false}\n"
				"expect: [safe, live]\n");
}

/* Runs a command, which must exit with `status` and print `text`, apart from white space. */
static void expect(int status, const char *command, const char *text)
{
	char line[1000];

	snprintf(line, sizeof(line),
		 "{ %s; } >output 2>&1; status=$?; tr -s '\\n ' ' ' <output; exit $status",
		 command);
	EQUAL(shell(line), status);
	CONTAINS(shell_out(), text);
}

static void expect_quiet(const char *command)
{
	EQUAL(shell(command), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "  condition "));
}

static void shorter_delays_do_not_earn_a_pass(void)
{
	begin("-DLATEST");
	expect(0, RUN "--set network.default.latency=40ms", "PASS: safe and live");
	expect(3, RUN "--set network.default.latency=60ms", "true only after Ordeal cut them");
	CONTAINS(shell_out(), "delays shortened");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"gets-reply-delays-shortened\"");
	expect(3, RUN "--set network.default.latency=10s", "true only after Ordeal cut them");
	expect(3, RUN "--set process.service=60ms", "true only after Ordeal cut them");
	expect(3, FUZZ "--runs 30 --jobs 1 --set network.default.latency=60ms",
	       "gets-reply-delays-shortened");
	expect(0, FUZZ "--runs 30 --jobs 1 --set network.default.latency=5ms --found other",
	       "PASS: ");
	expect(0, RUN "--verbose --set network.default.latency=60ms --set run.delay_after_heal=1ms",
	       "delays shortened");
	shell_end();
}

static void a_slow_link_gets_a_longer_wait(void)
{
	begin("");
	expect(0, RUN "--set network.default.latency=20s", "PASS: safe and live");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "shortened"));
	shell_end();
}

static void a_run_names_idle_invariants_and_faults(void)
{
	begin("");
	expect(0,
	       RUN "--set 'faults=[{at: 500ms, for: 10ms, loss: n1 -> n2, share: 100%}, "
		   "{at: 600ms, for: 10ms, crash: n2}]' --verbose",
	       "condition never-asserted: 1 invariant never asserted (on-vote). Add the faults");
	CONTAINS(shell_out(), "1 listed fault never took effect (fault 1: loss). Use a longer");
	CONTAINS(shell_out(), "add fault-never-took-effect to run.waive");
	expect(0, "cat out/latest/verdict.json",
	       "\"conditions\": [ { \"condition\": \"never-asserted\", \"subject\": \"on-vote\", "
	       "\"count\": 0, \"runs\": 1 }, { \"condition\": \"fault-without-effect\", "
	       "\"subject\": \"loss\", \"count\": 1, \"runs\": 1 } ]");
	expect(0, RUN "--seeds 1..3 --json --set 'faults=[{at: 500ms, clock_jump: n1, by: 1s}]'",
	       "\"subject\": \"clock_jump\", \"count\": 3, \"runs\": 3");
	expect(0, RUN, "2 invariants never asserted (on-crash, on-vote)");
	shell_end();
}

static void a_trigger_that_causes_no_fault_is_named(void)
{
	begin("");
	EQUAL(shell("echo 'nemesis: [{every: 50ms, after: sent, for: 1ms, choose: {pause: 1}}, "
		    "{every: 50ms, after: restart, choose: {pause: 1}}]' >>ping.yaml"),
	      0);
	expect(0, RUN "--seeds 1..3", "1 trigger never caused a fault (nemesis 2)");
	expect(0, FUZZ "--runs 10 --jobs 1 --strategy random",
	       "1 trigger never caused a fault (nemesis 2)");
	expect(0, RUN "--seeds 1..3 --set 'faults=[{at: 500ms, for: 10ms, crash: n2}]'",
	       "PASS: safe and live");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "trigger"));
	shell_end();
}

/* Only some runs have a crash, and one of them is enough for `on-crash`. */
static void fuzzing_totals_do_not_depend_on_how_the_runs_are_divided(void)
{
	begin("");
	expect(0, FUZZ "--runs 40 --jobs 1" TOTALS " | tee whole",
	       "1 invariant never asserted (on-vote).");
	CONTAINS(shell_out(), "had no effect");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "trigger")); /* The nemeses are sampled. */
	EQUAL(shell(FUZZ "--runs 40 --jobs 3" TOTALS " | cmp whole"), 0);
	EQUAL(shell(FUZZ "--runs 15 --jobs 1 --db r.db && " FUZZ
			 "--runs 40 --jobs 1 --db r.db --resume" TOTALS " | cmp whole"),
	      0);
	EQUAL(shell("for i in 1 2; do " FUZZ "--runs 40 --jobs 1 --shard $i/2 --db $i.db; done && "
		    "$ORDEAL merge 1.db 2.db" TOTALS " | cmp whole"),
	      0);
	shell_end();
}

#define IDLE_TRIGGER "nemesis: [{every: 50ms, after: restart, choose: {pause: 1}}]"

static void every_command_applies_the_same_policy(void)
{
	static const char *const commands[] = {
		RUN "--seeds 1..2",
		FUZZ "--runs 2 --jobs 1",
		FUZZ "--runs 2 --jobs 1 --db f.db; $ORDEAL merge f.db",
		"$ORDEAL sweep ping.yaml --plugin ./ping.so --jobs 1 --dir s",
		"$ORDEAL merge s",
	};
	static const struct {
		const char *keys, *text;
		int status;
	} policies[] = {
		{"strict: false", "1 trigger never caused a fault (nemesis 1)", 0},
		{"strict: true, waive: [never-asserted]", "trigger-never-fired: ", 3},
		{"strict: true, waive: [never-asserted, trigger-never-fired]", NULL, 0},
	};
	char line[400];

	begin("");
	for (unsigned p = 0; p < sizeof(policies) / sizeof(*policies); p++) {
		snprintf(line, sizeof(line),
			 "rm -rf s f.db; sed -i '/^run:/,$d' ping.yaml; echo 'run: {duration: 1s, "
			 "%s}\n"
			 "expect: [safe, live]\n" IDLE_TRIGGER "\n"
			 "sweep: {vary: {cluster.nodes: [2, 3]}, seeds: 1, plots: []}' >>ping.yaml",
			 policies[p].keys);
		EQUAL(shell(line), 0);
		for (unsigned i = 0; i < sizeof(commands) / sizeof(*commands); i++)
			if (policies[p].text)
				expect(policies[p].status, commands[i], policies[p].text);
			else
				expect_quiet(commands[i]);
		expect(policies[p].status != 0, "$ORDEAL zoo ping.yaml --plugin ./ping.so --jobs 1",
		       "control");
	}
	shell_end();
}

#define STRICT "--set run.strict=true --set run.waive=never-asserted "

static void listed_faults_need_evidence(void)
{
	begin("");
	expect(3, RUN STRICT "--json --set 'faults=[{at: 0.5s, clock_jump: n1, by: 1s}]'",
	       "\"subject\": \"fault 1: clock_jump\", \"status\": \"inconclusive\", \"met\": 0, "
	       "\"missed\": 1");
	expect(0, RUN STRICT "--verbose --set 'faults=[{at: 0.5s, crash: n1, for: 1ms}]'",
	       "met fault-never-took-effect, fault 1: crash: 1 of 1");
	expect(0, RUN "--set 'nemesis=[{every: 1h, choose: {pause: 1}}]'",
	       "1 listed fault never took effect (nemesis 1: pause)");
	expect(3, RUN "--set 'faults=[{at: 0.4s, crash: all}, {at: 0.5s, crash: random}]'",
	       "matched no target");
	expect(0,
	       RUN "--set 'faults=[{at: 0.4s, crash: all}, {at: 0.5s, crash: random}]' --set "
		   "run.waive=fault-never-fired --verbose",
	       "1 scheduled fault never fired (crash)");
	expect(0, "$ORDEAL run raft/calm --seed 1 --no-plots --verbose", "met not-served: 1 of 1");
	expect(2, RUN "--set run.waive=fault-fire", "fault-never-fired");
	shell_end();
}

static void one_file_is_no_evidence_for_another(void)
{
	begin("");
	EQUAL(shell("echo '" IDLE_TRIGGER "' >>ping.yaml; sed s/restart/sent/ ping.yaml >b.yaml"),
	      0);
	expect(3, FUZZ STRICT "b.yaml --runs 8 --jobs 1", "(file 1, nemesis 1)");
	shell_file("known", "_/unknown/trigger-never-fired\n");
	EQUAL(shell(FUZZ STRICT "b.yaml --runs 8 --jobs 1 --known known"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "can match nothing"));
	shell_end();
}

#define MOCK "$ORDEAL fuzz mock.yaml --jobs 1 --shrink-budget 1 --set server.vars.bug="

static void a_search_exercises_what_it_claims(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/selftest/mock/* ."), 0);
	expect(3,
	       MOCK "silent-watches --set server.workload=watches --set run.safety_only=true "
		    "--runs 4 --db w.db",
	       "[_/unknown/consistency-never-checked]");
	expect(3, "$ORDEAL merge w.db", "consistency-never-checked: ");
	expect(0, "$ORDEAL merge w.db --allow-unknown", "consistency-never-checked: ");
	expect(1,
	       MOCK "read-only-after-restart --set 'faults=[{at: 2s, crash: n1, for: 100ms}]' "
		    "--runs 16 --shard 2/2 --fail-fast",
	       "usefulness");
	shell_end();
}

#define SLOW_RAFT                                                                                  \
	"$ORDEAL fuzz --protocol raft --jobs 1 --runs 1 --set run.safety_only=true "               \
	"--set network.default.latency=2s --set cluster.nodes=3 --set cluster.voters=3 "           \
	"--set cluster.options.election_timeout=150ms..300ms --set run.duration=1s "

static void an_overloaded_sample_owes_no_success(void)
{
	shell_begin();
	expect(0, SLOW_RAFT "--verbose", "waived operation-never-succeeded");
	expect(3, SLOW_RAFT "--set run.strict=true", "operation-never-succeeded: ");
	shell_end();
}

#define UNPROBED                                                                                   \
	"$ORDEAL run raft/calm --seed 1 --no-plots --set run.strict=true --set run.probe_keys=0"
#define UNHEALED "$ORDEAL fuzz raft --runs 25 --jobs 1 --set run.max_events=20"

static void skipped_checks_are_no_evidence(void)
{
	shell_begin();
	expect(3, UNPROBED, "never-probed: ");
	expect(0, UNPROBED " --set run.waive=never-probed --verbose", "had no run with probes");
	expect(3, UNHEALED, "liveness-never-checked: ");
	shell_end();
}

#define STRICTLY " --jobs 1 --set run.strict=true"

static void a_clean_pass_is_quiet(void)
{
	shell_begin();
	expect_quiet("$ORDEAL fuzz --protocol raft --runs 20" STRICTLY);
	expect_quiet("$ORDEAL fuzz --protocol multipaxos --runs 10" STRICTLY);
	expect_quiet("$ORDEAL fuzz --protocol twopc --runs 10 --db f.db" STRICTLY);
	expect(0, "$ORDEAL merge f.db --verbose", "had no effect");
	expect_quiet("$ORDEAL run paxos/calm --seed 1 --no-plots --set "
		     "run.delay_after_heal=1ms" STRICTLY);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"never-asserted\"");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"delay-shortened\"");
	shell_end();
}

#define SWEEP "$ORDEAL sweep ping.yaml --plugin ./ping.so --jobs 1 --no-plots "
#define NEVER "inconclusive at pauses=never, fault-never-took-effect"

/* At the point `rare`, only some seeds have a fault. Each shard has one seed of each point. */
static void each_point_of_a_sweep_needs_its_own_evidence(void)
{
	begin("");
	EQUAL(shell("echo 'sweep: {seeds: 1..4, vary: {pauses: {\n"
		    "  rare: {nemesis: [{every: exponential(mean=1s), choose: {pause: 1}}]},\n"
		    "  never: {nemesis: [{every: 1h, choose: {pause: 1}}]}}}}' >>ping.yaml"),
	      0);
	expect(0, SWEEP "--dir lax",
	       "fault-never-took-effect: at pauses=never: 1 listed fault never");
	expect(3, SWEEP STRICT "--dir whole", NEVER);
	expect(0, "sed -E 's/,.*(series|\"),([^,]*).*/:\\2/' whole/sweep.csv | uniq",
	       "pauses:conditions rare: never:fault-never-took-effect");
	EQUAL(shell("for i in 1 2 3 4; do " SWEEP STRICT
		    "--shard $i/4 --db $i.db --dir s >log; echo $?; done | sort -u | xargs"),
	      0);
	CONTAINS(shell_out(), "0 3");
	expect(3, "$ORDEAL merge ?.db 1.db --dir merged", NEVER);
	expect(3, SWEEP STRICT "--dir whole --resume", NEVER);
	EQUAL(shell("cmp whole/sweep.csv merged/sweep.csv"), 0);
	expect(0, "$ORDEAL merge whole --allow-unknown", NEVER);
	shell_end();
}

#define LAZY "lazy.yaml --plugin ./lazy.so --jobs 1 "

static void begin_lazy(void)
{
	shell_begin();
	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" \"$HERE\"/tests/data/conditions/lazy.c -o "
		    "lazy.so"),
	      0);
	shell_file("lazy.yaml",
		   "scenario: 1\nname: lazy\n"
		   "cluster: {protocol: lazy, nodes: 1, app: register}\n"
		   "workload: {clients: 2, think: 50ms, timeout: 500ms, patience: 200ms}\n"
		   "run: {duration: 1s, seeds: 1}\nfaults: [{at: 500ms, crash: n1, for: 10ms}]\n");
}

static void conflicting_declarations_get_one_error(void)
{
	begin_lazy();
	EQUAL(shell("sed 's/single_key_only/moves_keys/; /moves_keys/a .observes = (const "
		    "unsigned[]){SAW_TXN_BEGUN, "
		    "OBSERVATION_COUNT},' \"$HERE\"/tests/data/conditions/lazy.c >both.c && "
		    "cc -shared -fPIC -I\"$HERE\" both.c -o lazy.so"),
	      0);
	EQUAL(shell("for n in 0 2; do $ORDEAL run " LAZY "--set workload.parts=$n; done"), 2);
	CONTAINS(shell_err(), "txn_begun");
	CONTAINS(shell_err(), "moves_keys");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "parts:"));
	shell_end();
}

static void periodic_writes_do_not_excuse_an_outage(void)
{
	begin_lazy();
	expect(1, "$ORDEAL run " LAZY "--no-plots --set run.waive=request-slow",
	       "violated liveness");
	expect(0,
	       "$ORDEAL run " LAZY "--no-plots --set run.waive=request-slow --set "
	       "cluster.options.replays=true --set expect=[safe]",
	       "PASS: safe");
	shell_end();
}

static void a_search_names_its_slow_runs(void)
{
	begin_lazy();
	expect(0,
	       "$ORDEAL fuzz " LAZY
	       "--runs 5 --set cluster.options.replays=true --set cluster.options.livelocks=false",
	       "slow, but not stuck");
	expect(3,
	       "$ORDEAL fuzz " LAZY
	       "--runs 20 --set cluster.options.replays=true --set cluster.options.livelocks=false",
	       "liveness-never-checked: ");
	expect(1,
	       "$ORDEAL fuzz " LAZY "--runs 30 --fail-fast --shrink-budget 1 "
	       "--set cluster.options.livelocks=true --set workload.timeout=200ms",
	       "livelock");
	shell_end();
}

#define LAZY_SWEEP                                                                                 \
	"$ORDEAL sweep " LAZY "--no-plots --vary workload.keys=1,2 --set run.strict=true --set "   \
	"'nemesis=[{every: 1h, choose: {pause: 1}}]' "

static void a_point_with_known_violations_owes_evidence(void)
{
	begin_lazy();
	shell_file("known.txt", "lazy/liveness/no-response-after-heal\n");
	expect(1, LAZY_SWEEP, "2 violated");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "inconclusive"));
	expect(3, LAZY_SWEEP "--known known.txt", "workload.keys=2, fault-never-took-effect");
	shell_end();
}

static void a_full_list_loses_no_miss(void)
{
	struct obligations run = {.strictness = STRICTNESS_STATED};
	char subject[16];

	for (unsigned i = 0; i < 2 * OBLIGATIONS_MAX; i++) {
		snprintf(subject, sizeof(subject), "%u", i);
		obligations_note(&run, OBLIGATION_FAULT_FIRES, subject, 1, 0);
	}
	CU_ASSERT_PTR_NULL(obligations_failed(&run, EXTENT_RUN, NULL));
	obligations_note(&run, OBLIGATION_NODE_SERVES, "n1", 0, 1);
	CU_ASSERT_PTR_NOT_NULL(obligations_failed(&run, EXTENT_RUN, NULL));
}

CU_TestInfo conditions_tests[] = {
	{"shorter delays do not earn a pass", shorter_delays_do_not_earn_a_pass},
	{"a slow link gets a longer wait", a_slow_link_gets_a_longer_wait},
	{"a run names idle invariants and faults", a_run_names_idle_invariants_and_faults},
	{"a trigger that causes no fault is named", a_trigger_that_causes_no_fault_is_named},
	{"fuzzing totals do not depend on how the runs are divided",
	 fuzzing_totals_do_not_depend_on_how_the_runs_are_divided},
	{"every command applies the same policy", every_command_applies_the_same_policy},
	{"listed faults need evidence", listed_faults_need_evidence},
	{"one file is no evidence for another", one_file_is_no_evidence_for_another},
	{"an overloaded sample owes no success", an_overloaded_sample_owes_no_success},
	{"a full list loses no miss", a_full_list_loses_no_miss},
	{"a search exercises what it claims", a_search_exercises_what_it_claims},
	{"skipped checks are no evidence", skipped_checks_are_no_evidence},
	{"a clean pass is quiet", a_clean_pass_is_quiet},
	{"each point of a sweep needs its own evidence",
	 each_point_of_a_sweep_needs_its_own_evidence},
	{"periodic writes do not excuse an outage", periodic_writes_do_not_excuse_an_outage},
	{"a search names its slow runs", a_search_names_its_slow_runs},
	{"a point with known violations owes evidence",
	 a_point_with_known_violations_owes_evidence},
	{"conflicting declarations get one error", conflicting_declarations_get_one_error},
	CU_TEST_INFO_NULL};
