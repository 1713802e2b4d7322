/* What runs leave behind: whole, the same every time, and nothing else. */
#include "tests/tests.h"

#include <jansson.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/check/check.h"
#include "sim/results/io/digest.h"
#include "tests/cli/shell.h"

static const char raft[] = "scenario: 1\n"
			   "name: raft\n"
			   "cluster: {protocol: raft, nodes: 3, app: kv}\n"
			   "workload: {clients: 2, rate: 50/s, arrival: poisson, keys: 3,"
			   " timeout: 500ms, patience: 0s}\n"
			   "run: {duration: 3s, heal: 2500ms, seeds: 1..12}\n"
			   "faults:\n"
			   "  - {at: 800ms, partition: [[leader], [rest]], for: 600ms}\n"
			   "plots: []\n"
			   "expect: [safe, linearizable, live]\n";

/* Nearly every run violates state-machine-safety alone, because the isolated leader lingers. */
static const char hunt[] =
	"scenario: 1\n"
	"name: hunt\n"
	"cluster: {protocol: raft, nodes: 3, app: kv, options: {check_quorum_period: 4x}}\n"
	"workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 5, patience: 0s}\n"
	"run: {duration: 3s, seeds: 1..60}\n"
	"faults:\n"
	"  - {at: 1s, partition: [[leader], [rest]], for: 1s}\n"
	"bugs: [raft.commits-unverified]\n"
	"plots: []\n"
	"expect:\n"
	"  - violation: {of: state-machine-safety, within: 60}\n";

static void begin(void)
{
	shell_begin();
	shell_file("raft.yaml", raft);
	shell_file("hunt.yaml", hunt);
}

/* To draw takes longer than to run: only where pictures are looked at. */
static void begin_with_pictures(void)
{
	begin();
	EQUAL(shell("sed -i /^plots/d raft.yaml"), 0);
}

static void two_runs_leave_the_same_bytes_however_many_jobs(void)
{
	begin_with_pictures();
	EQUAL(shell("$ORDEAL run raft.yaml --out a --jobs 1 --trace > one"), 0);
	EQUAL(shell("$ORDEAL run raft.yaml --out b/c --jobs 3 --trace"), 0);
	EQUAL(shell("diff -r -x .ordeal-manifest a b/c"), 0);
	EQUAL(shell("test $(wc -l < a/raft/runs.csv) -eq 13"), 0);
	EQUAL(shell("cut -d, -f1 a/raft/runs.csv | tail -n +2 | sort -nc"), 0);
	EQUAL(shell("awk -F, '{print NF}' a/raft/runs.csv | sort -u | wc -l | grep -qx 1"), 0);
	EQUAL(shell("$ORDEAL run raft.yaml --out a --jobs 2 --trace > two; cmp one two"), 0);
	EQUAL(shell("diff -r -x .ordeal-manifest a b/c"), 0);
	shell_end();
}

/* Of each seed, whether it has a folder or not. */
static void each_seed_has_all_figures(void)
{
	static const char *const columns[] = {"deadline_ns",
					      "latency_p99_ns",
					      "outage_ns",
					      "leaderless_ns",
					      "avoidable_unavailability_ns",
					      "messages_per_operation",
					      "bytes_per_operation",
					      "events_per_operation",
					      "elections"};
	char line[300];

	begin();
	EQUAL(shell("$ORDEAL run raft.yaml"), 0);
	for (size_t i = 0; i < sizeof(columns) / sizeof(columns[0]); i++) {
		snprintf(line, sizeof(line),
			 "awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == \"%s\") at = i; "
			 "next } at && $at ~ /^[0-9.]+$/ { n++ } END { exit n != 12 }' "
			 "out/raft/runs.csv",
			 columns[i]);
		EQUAL(shell(line), 0);
	}
	/* The same as in the verdict of a seed that has a folder. */
	EQUAL(shell("awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == \"leaderless_ns\") "
		    "at = i } NR == 2 { print \"leaderless\\\": \" $at }' out/raft/runs.csv > "
		    "said && grep -qFf said out/raft/seed-1/verdict.json"),
	      0);
	shell_end();
}

static void a_run_leaves_all_that_it_should_and_no_more(void)
{
	begin_with_pictures();
	EQUAL(shell("$ORDEAL run raft.yaml --seed 5"), 0);
	EQUAL(shell("ls -A out"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "latest\nraft\n");
	EQUAL(shell("ls -A out/raft"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), ".ordeal-manifest\nruns.csv\nseed-5\n");
	EQUAL(shell("cd out/latest && ls verdict.json history.jsonl metrics.csv scenario.yaml "
		    "latency.gp latency.dat"),
	      0);
	EQUAL(shell("test -e out/latest/trace.txt"), 1);
	EQUAL(shell("test $(readlink out/latest) = raft/seed-5"), 0);
	EQUAL(shell("grep -c '\"type\":\"invoke\"' out/latest/history.jsonl"), 0);
	CU_ASSERT(atoi(shell_out()) > 50);
	EQUAL(shell("$ORDEAL run raft.yaml --seed 5 --trace && test -s out/latest/trace.txt"), 0);
	EQUAL(shell("grep -rlE \"$T|jobs\" out"), 1);
	shell_end();
}

static const char *text_at(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text ? text : "";
}

static void the_verdict_tells_how_to_run_it_again(void)
{
	char line[1024];

	begin();
	EQUAL(shell("$ORDEAL run raft.yaml --seed 5 --until 1500ms --jobs 2 --trace --out a"), 0);
	json_t *verdict = json_loads(shell_text("a/latest/verdict.json"), 0, NULL);

	CU_ASSERT_STRING_EQUAL(text_at(verdict, "replay"),
			       "ordeal run raft.yaml --until 1500ms --seed 5");
	CU_ASSERT_STRING_EQUAL(text_at(verdict, "verdict"), "holds");
	EQUAL(json_array_size(json_object_get(verdict, "judges")), judge_count);
	EQUAL(strlen(text_at(verdict, "fingerprint")), 16);
	CU_ASSERT_STRING_EQUAL(text_at(verdict, "build"), build_digest);
	snprintf(line, sizeof(line),
		 "ordeal() { $ORDEAL \"$@\"; }; %s --trace --out b && diff -r a b",
		 text_at(verdict, "replay"));
	EQUAL(shell(line), 0);
	json_decref(verdict);
	shell_end();
}

/* Who reaches whom is no column: that it changes is no line either. */
static void a_line_of_the_series_is_a_change(void)
{
	begin();
	EQUAL(shell("sed -i 's/\\[\\[leader\\], \\[rest\\]\\]/[[clients], [n1, n2, n3]]/' "
		    "raft.yaml && "
		    "$ORDEAL run raft.yaml --seed 5 && grep -q 'partition c1 c2' "
		    "out/latest/verdict.json && awk -F, '{now = $3 FS $4 FS $5 FS $6; "
		    "if (now == last[$2]) exit 1; last[$2] = now}' out/latest/series.csv"),
	      0);
	shell_end();
}

/* Summed up, the waits in the table are the verdict's figures, whether they end or not. */
static void a_vote_that_waits_has_a_line(void)
{
	long long sum = 0, longest = 0, open = 0;

	begin();
	EQUAL(shell("$ORDEAL run raft.yaml --seed 5 && test ! -e out/latest/transactions.csv"), 0);
	EQUAL(shell("sed -i 's/raft, nodes: 3, app: kv/twopc, nodes: 3, app: bank/; "
		    "s/partition: [^}]*,/drop: all -> all, type: Decision,/' raft.yaml && "
		    "$ORDEAL run raft.yaml --seed 5 --until 1s"),
	      0);
	EQUAL(shell("awk -F, 'NR > 1 { took = ($6 ? $6 : 1000000000) - $4; sum += took; "
		    "if (!$6) open++; if (took > longest) longest = took } "
		    "END { printf \"%d %d %d\", sum, longest, open }' out/latest/transactions.csv"),
	      0);
	EQUAL(sscanf(shell_out(), "%lld %lld %lld", &sum, &longest, &open), 3);
	json_t *verdict = json_loads(shell_text("out/latest/verdict.json"), 0, NULL);
	const json_t *metrics = json_object_get(verdict, "metrics");

	CU_ASSERT(open > 0 && longest > 0);
	EQUAL(json_integer_value(json_object_get(metrics, "in_doubt")), sum);
	EQUAL(json_integer_value(json_object_get(metrics, "in_doubt_longest")), longest);
	EQUAL(json_integer_value(json_object_get(metrics, "in_doubt_longest_censored")), 1);
	json_decref(verdict);
	shell_end();
}

/* In the same words everywhere: summary, verdict, trace and caption. A heal of all says nothing. */
static void a_heal_of_a_core_is_told(void)
{
	char line[400];

	begin_with_pictures();
	EQUAL(shell("sed -i 's/heal: 2500ms/heal: 2500ms, heal_mode: core/' raft.yaml && "
		    "$ORDEAL run raft.yaml --seed 5 --trace"),
	      0);
	json_t *verdict = json_loads(shell_text("out/latest/verdict.json"), 0, NULL);
	const json_t *heal = json_object_get(verdict, "heal");
	const char *what = text_at(heal, "what");

	EQUAL(json_array_size(json_object_get(heal, "core")), 2);
	EQUAL(json_array_size(json_object_get(heal, "dead")) +
		      json_array_size(json_object_get(heal, "cut")),
	      1);
	EQUAL(strncmp(what, "core n", 6), 0);
	CONTAINS(shell_text("out/latest/trace.txt"), what);
	snprintf(line, sizeof(line),
		 "$ORDEAL run raft.yaml --seed 5 --verbose | grep -qx '  heal  *%s' && "
		 "$ORDEAL report out/latest | grep -q latency && "
		 "grep -q '\"heal: %s\"' out/latest/latency.dat",
		 what, what);
	EQUAL(shell(line), 0);
	EQUAL(shell("sed -i 's/, heal_mode: core//' raft.yaml && $ORDEAL run raft.yaml --seed 5 "
		    "--verbose > "
		    "told && ! grep '^  heal' told && grep -q '\"what\": \"all\"' "
		    "out/latest/verdict.json && ! grep '\"heal: ' out/latest/latency.dat"),
	      0);
	json_decref(verdict);
	shell_end();
}

/* The partition is scheduled; the first nemesis pauses, the second crashes. */
static void a_drawn_fault_names_its_nemesis(void)
{
	unsigned of[3] = {0};
	char line[64];

	begin();
	EQUAL(shell("sed '/^faults:/i nemesis:\\n"
		    "  - {every: 300ms, choose: {pause: 1}, for: 100ms, weather: steady}\\n"
		    "  - {every: 300ms, choose: {crash: 1}, for: 100ms, weather: steady}"
		    "' raft.yaml > drawn.yaml"),
	      0);
	EQUAL(shell("$ORDEAL run drawn.yaml --seed 1 --trace"), 0);
	json_t *verdict = json_loads(shell_text("out/latest/verdict.json"), 0, NULL), *fault;
	size_t i;

	json_array_foreach(json_object_get(verdict, "faults"), i, fault)
	{
		const char *kind = text_at(fault, "fault");
		const json_t *nemesis = json_object_get(fault, "nemesis");
		unsigned expected = !strcmp(kind, "pause") ? 1 : !strcmp(kind, "crash") ? 2 : 0;

		EQUAL(json_is_true(json_object_get(fault, "drawn")), expected != 0);
		EQUAL(nemesis != NULL, expected != 0);
		EQUAL(json_integer_value(nemesis), expected);
		of[expected]++;
	}
	EQUAL(of[0], 1);
	CU_ASSERT(of[1] > 0 && of[2] > 0);
	EQUAL(json_integer_value(json_object_get(verdict, "faults_drawn")), of[1] + of[2]);
	json_decref(verdict);
	EQUAL(shell("grep -c 'fault begins: crash.*, injected by nemesis 2$' out/latest/trace.txt"),
	      0);
	EQUAL(atoi(shell_out()), of[2]);
	EQUAL(shell("grep 'fault begins: partition.*nemesis' out/latest/trace.txt"), 1);
	snprintf(line, sizeof(line), "%u fired (%u from a nemesis)\n", 1 + of[1] + of[2],
		 of[1] + of[2]);
	EQUAL(shell("$ORDEAL run drawn.yaml --seed 1 --verbose"), 0);
	CONTAINS(shell_out(), line);
	EQUAL(shell("$ORDEAL run raft.yaml --seed 1 --verbose"), 0);
	CONTAINS(shell_out(), "1 fired\n");
	shell_end();
}

/* Whatever a nemesis drew stands in the file, which gives the same run with no nemesis. */
static void the_saved_scenario_is_the_same_run(void)
{
	static const char *const files[] = {"raft/chaos",        "abd/chaos",
					    "beyond/lying-sync", "counter/chaos",
					    "single/chaos",      "zoo/84-aborts-prepared"};
	char line[400];

	begin();
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		snprintf(line, sizeof(line),
			 "sed 's/^plots.*//; $a plots: []' $HERE/scenarios/%s.yaml > drawn.yaml; "
			 "for seed in %s; do $ORDEAL run drawn.yaml --seed $seed --out a; "
			 "cp a/latest/scenario.yaml saved.yaml; "
			 "$ORDEAL run saved.yaml --out b 2>> said; "
			 "grep -h fingerprint a/latest/verdict.json b/latest/verdict.json; done "
			 "| grep fingerprint | sort | uniq -c | grep -c '^ *2 '",
			 files[i], SANITIZED ? "1" : "1 2 3");
		EQUAL(shell(line), 0);
		EQUAL(atoi(shell_out()), SANITIZED ? 1 : 3);
		EQUAL(shell("grep -q '^nemesis' drawn.yaml && ! grep '^nemesis' saved.yaml"), 0);
	}
	/* Nor is more said of it than of the run itself. */
	EQUAL(shell("! grep 'warning: for' said"), 0);
	shell_end();
}

static void a_hunt_ends_at_the_first_conviction(void)
{
	begin();
	EQUAL(shell("$ORDEAL run hunt.yaml --out a --jobs 1"), 0);
	CONTAINS(shell_out(), "\nPASS: seed 1 violated state-machine-safety, as expected\n");
	CONTAINS(shell_out(), "finding raft/state-machine-safety/");
	CONTAINS(shell_out(), "> marks the violation");
	CONTAINS(shell_out(), "AppendEntries");
	CONTAINS(shell_out(), "ordeal run hunt.yaml --seed ");
	EQUAL(shell("tail -n 1 a/hunt/runs.csv | grep -q ,violated,state-machine-safety,"), 0);
	EQUAL(shell("grep -c ,violated, a/hunt/runs.csv | grep -qx 1"), 0);
	EQUAL(shell("test -s a/latest/trace.txt"), 0);
	EQUAL(shell("$ORDEAL run hunt.yaml --out b --jobs 4 && diff -r a b"), 0);
	shell_end();
}

/* Two votes of one term: who asked for each, why, and what lay between them. */
static void a_conviction_names_its_facts_and_what_led_to_them(void)
{
	static const char *const led_to[] = {"timer election",        "-> n3  RequestVote  ",
					     "voted in term 1 for n", "n3         CRASHED",
					     "n3         BOOTED",     "-> n3  RequestVote  ",
					     "voted in term 1 for n"};
	const char *at;

	shell_begin();
	EQUAL(shell("$ORDEAL run \"$HERE/scenarios/zoo/01-vote-not-persisted.yaml\""), 0);
	at = strstr(shell_text("out/latest/verdict.json"), "\"led_to\"");
	for (size_t i = 0; at && i < sizeof(led_to) / sizeof(led_to[0]); i++) {
		CONTAINS(at, led_to[i]);
		at = strstr(at, led_to[i]);
		at = at ? at + 1 : at;
	}
	CU_ASSERT_PTR_NOT_NULL(at);
	json_t *verdict = json_loads(shell_text("out/latest/verdict.json"), 0, NULL);
	const json_t *violation = json_object_get(verdict, "violation");
	const json_t *facts = json_object_get(violation, "facts");

	EQUAL(json_array_size(facts), 2);
	CU_ASSERT_STRING_EQUAL(text_at(json_array_get(facts, 0), "process"), "n3");
	CONTAINS(text_at(json_array_get(facts, 1), "what"), "voted for n");
	EQUAL(json_integer_value(json_object_get(json_array_get(facts, 1), "event")),
	      json_integer_value(json_object_get(violation, "event")));
	json_decref(verdict);
	shell_end();
}

static void a_hunt_that_convicts_nobody_or_by_another_judge_fails(void)
{
	begin();
	EQUAL(shell("$ORDEAL run hunt.yaml --until 500ms --seeds 1..3"), 3);
	CONTAINS(shell_out(), "not checked violation: {of: state-machine-safety, within: 60}: "
			      "--until stopped the run early");
	EQUAL(shell("sed '/^faults/,+1d' hunt.yaml > calm.yaml; "
		    "$ORDEAL run calm.yaml --seeds 1..3"),
	      1);
	CONTAINS(shell_out(), "\nFAIL: the expected violation was not found in 3 runs\n");
	CU_ASSERT(!strstr(shell_out(), "\n  violated "));
	EQUAL(shell("sed -i 's/of: state-machine-safety/of: vote-once/' hunt.yaml; "
		    "$ORDEAL run hunt.yaml"),
	      1);
	CONTAINS(shell_out(), "\n  violated state-machine-safety in ");
	shell_end();
}

/* Raft as it is, on disks that lie: nobody claims to survive that, and a file may want to see it.
 */
static void what_the_model_excuses_is_convicted_where_the_file_counts_it(void)
{
	begin();
	EQUAL(shell("cp \"$HERE/scenarios/zoo/raft-trusts-its-disks.yaml\" lies.yaml; "
		    "$ORDEAL run lies.yaml --verbose"),
	      0);
	CONTAINS(shell_out(), ", as expected\n");
	CONTAINS(shell_out(), "met: detected under an fsync that loses data (lying_sync), which is "
			      "outside the fault model");
	EQUAL(shell("sed -i 's/, beyond_model: true//' lies.yaml; $ORDEAL run lies.yaml"), 1);
	CONTAINS(shell_out(), "\nFAIL: the expected violation was not found");
	CONTAINS(shell_out(), "5 runs had a violation outside the protocol's fault model. To count "
			      "it, set `beyond_model: true`");
	shell_end();
}

static void with_its_bug_off_a_hunt_turns_to_safe(void)
{
	begin();
	EQUAL(shell("$ORDEAL run hunt.yaml --no-bugs --seeds 1..10 --verbose"), 0);
	CONTAINS(shell_out(), "\nPASS: safe in 10 runs");
	CONTAINS(shell_out(),
		 "safe                               met: no planted bug is enabled, so no ");
	CU_ASSERT(!strstr(shell_out(), "violation: {of:"));
	EQUAL(shell("grep -q '\"expected\": \"safe\"' out/latest/verdict.json"), 0);
	EQUAL(shell("grep -q 'run hunt.yaml --no-bugs --seed 1' out/latest/verdict.json"), 0);
	EQUAL(shell("grep -q '\"bugs\": \\[\\]' out/latest/verdict.json"), 0);
	shell_end();
}

static void each_violated_run_keeps_a_folder_up_to_ten(void)
{
	begin();
	EQUAL(shell("sed -i 's/^  - violation.*/  - safe/' hunt.yaml; $ORDEAL run hunt.yaml"), 1);
	CONTAINS(shell_out(), " runs violated state-machine-safety");
	EQUAL(shell("n=$(grep -c ,violated, out/hunt/runs.csv); k=$(ls -d out/hunt/seed-* | wc "
		    "-l); "
		    "test $n -gt 10 -a $k -eq 11"),
	      0);
	EQUAL(shell("for f in out/hunt/seed-*; do test $f = out/hunt/seed-1 || "
		    "test -s $f/trace.txt || exit 1; done"),
	      0);
	shell_end();
}

/* Nearly all runs are convicted by one judge, a few by another. */
static void a_common_bug_hides_no_rare_one(void)
{
	begin();
	EQUAL(shell("sed -i 's/^  - violation.*/  - safe/; "
		    "s/commits-unverified/truncates-matching-suffix/' "
		    "hunt.yaml; $ORDEAL run hunt.yaml --seeds 1..100 > told"),
	      1);
	EQUAL(shell("cut -d, -f3 out/hunt/runs.csv | sort -u | grep - > judges; "
		    "test $(wc -l < judges) -gt 1"),
	      0);
	EQUAL(shell("for judge in $(cat judges); do grep -hA1 '\"violation\": {' "
		    "out/hunt/seed-*/verdict.json | grep -q $judge || exit 1; done"),
	      0);
	/* Each finding is printed once, with all of its seeds. */
	EQUAL(shell("for judge in $(cat judges); do "
		    "grep -c \"^  finding  *raft/$judge/\" told; done | sort -u"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "1\n");
	CONTAINS(shell_text("told"), "\n  seen in seeds ");
	shell_end();
}

/* A look ends or asks; another bug makes another run: neither takes the place of what was found. */
static void looking_into_a_run_replaces_nothing(void)
{
	static const char *const looks[] = {"--until 1500ms",         "--until 300 --inspect all",
					    "--inspect n2",           "--no-bugs",
					    "--bug raft.ignores-log", "--until 1s --seeds 1..9"};
	char line[200];

	begin();
	EQUAL(shell("sed -i 's/^  - violation.*/  - safe/' hunt.yaml; "
		    "$ORDEAL run hunt.yaml --seeds 1..9; cp -r out/hunt before"),
	      0);
	EQUAL(shell("seed=$(grep -m 1 ,violated, before/runs.csv | cut -d, -f1); echo $seed > "
		    "seed"),
	      0);
	for (size_t i = 0; i < sizeof(looks) / sizeof(looks[0]); i++) {
		snprintf(line, sizeof(line), "$ORDEAL run hunt.yaml %s %s; diff -r before out/hunt",
			 strstr(looks[i], "--seeds") ? "" : "--seed $(cat seed)", looks[i]);
		EQUAL(shell(line), 0);
	}
	EQUAL(shell("test -s out/hunt+until-1500ms/seed-$(cat seed)/verdict.json"), 0);
	EQUAL(shell("$ORDEAL run hunt.yaml --seed $(cat seed) --trace; diff -r before out/hunt"),
	      0);
	shell_end();
}

/* A seed dies with a change of the scenario or the code; what it once found does not. */
static void what_did_not_hold_steps_aside_for_another_run(void)
{
	begin();
	EQUAL(shell("sed -i 's/^  - violation.*/  - safe/' hunt.yaml; "
		    "$ORDEAL run hunt.yaml --seeds 1..9; cp -r out/hunt before; "
		    "sed -i 's/^bugs.*//' hunt.yaml; $ORDEAL run hunt.yaml --seeds 1..9"),
	      0);
	EQUAL(shell("for f in before/seed-*; do grep -q '\"verdict\": \"violated\"' "
		    "$f/verdict.json || continue; diff -r $f out/hunt/$(basename $f)-before || "
		    "exit 1; "
		    "done; ls -d out/hunt/*-before; ls -d out/hunt/seed-? | grep -qx "
		    "out/hunt/seed-1"),
	      0);
	EQUAL(shell("seed=$(grep -m 1 ,violated, before/runs.csv | cut -d, -f1); "
		    "$ORDEAL run hunt.yaml --seed $seed"),
	      0);
	CONTAINS(shell_out(), "-before: violated, in build ");
	shell_end();
}

static void many_can_step_aside(void)
{
	begin();
	EQUAL(shell("for rate in 50 60 70 80 50 60; do sed \"s/rate: 50/rate: $rate/; "
		    "s/^expect.*/expect: [availability: {min: 100%}]/\" raft.yaml > unmet.yaml; "
		    "$ORDEAL run unmet.yaml --seed 1 --quiet && exit 9; done; "
		    "grep -h '\"fingerprint\"' out/raft/seed-1*/verdict.json | sort -u | wc -l"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out() + strlen(shell_out()) - 2, "4\n");
	EQUAL(shell("$ORDEAL run raft.yaml --seed 1"), 0);
	CONTAINS(shell_out(), "seed-1-before-4: unmet, in build ");
	EQUAL(shell("$ORDEAL run raft.yaml --seed 1 --verbose"), 0);
	CONTAINS(shell_out(), "seed-1-before: unmet, in build ");
	CONTAINS(shell_out(), "seed-1-before-3: unmet, in build ");
	shell_end();
}

static void one_seed_leaves_the_table_of_many_alone(void)
{
	begin();
	EQUAL(shell("$ORDEAL run raft.yaml --seeds 1..4 && cp out/raft/runs.csv ."), 0);
	EQUAL(shell("$ORDEAL run raft.yaml --seed 3 && cmp runs.csv out/raft/runs.csv"), 0);
	EQUAL(shell("ls -d out/raft/seed-1 out/raft/seed-3"), 0);
	shell_end();
}

static void a_missed_expectation_is_told(void)
{
	begin();
	EQUAL(shell("sed -i 's/^expect.*/expect: [{availability: {min: 100%}}]/; "
		    "s/for: 600ms/for: 1600ms/' raft.yaml; $ORDEAL run raft.yaml --seed 1"),
	      1);
	CONTAINS(shell_out(), " succeeded; the longest gap between successes was from 0.");
	EQUAL(shell("$ORDEAL run raft.yaml --seed 1 --verbose"), 1);
	CONTAINS(shell_out(), "cluster state at 1.");
	CONTAINS(shell_out(), " s; active faults: partition n");
	CONTAINS(shell_out(), "waiting since 0.");
	shell_end();
}

static void without_gnuplot_the_verdict_is_the_same(void)
{
	begin_with_pictures();
	EQUAL(shell("$ORDEAL run raft.yaml --seed 1 --out a --verbose"), 0);
	CONTAINS(shell_out(), "latency.svg");
	EQUAL(shell("mkdir none; PATH=none $ORDEAL run raft.yaml --seed 1 --out b"), 0);
	CONTAINS(shell_out(), "plots skipped");
	EQUAL(shell("cmp a/latest/verdict.json b/latest/verdict.json"), 0);
	EQUAL(shell("cmp a/latest/latency.dat b/latest/latency.dat"), 0);
	EQUAL(shell("test -e b/latest/latency.svg"), 1);
	shell_end();
}

static void an_output_folder_that_takes_nothing_is_refused(void)
{
	begin();
	shell_file("file", "");
	EQUAL(shell("$ORDEAL run raft.yaml --out file"), 2);
	CONTAINS(shell_err(), "cannot write file");
	EQUAL(shell("$ORDEAL run raft.yaml --out file/below"), 2);
	EQUAL(shell("$ORDEAL run raft.yaml --out /proc/none --seed 1"), 2);
	if (geteuid() != 0) {
		EQUAL(shell("mkdir locked && chmod 555 locked; "
			    "$ORDEAL run raft.yaml --out locked"),
		      2);
		CONTAINS(shell_err(), "Permission denied");
	}
	shell_end();
}

/* A limit on the size of files stands in for a disk that is full: writes fail half way. */
static void a_disk_that_fills_up_leaves_nothing_half_written(void)
{
	begin_with_pictures();
	EQUAL(shell("trap '' XFSZ; ulimit -f 12; $ORDEAL run raft.yaml --seeds 1..3"), 2);
	CONTAINS(shell_err(), "cannot write out/raft/seed-1/");
	CONTAINS(shell_out(), "\nINCONCLUSIVE: an error occurred; safe, linearizable and live");
	EQUAL(shell("ls -A out/raft"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(),
			       ".ordeal-manifest\npooled.json\nruns.csv\ntotals.csv\n");
	EQUAL(shell("$ORDEAL run raft.yaml --seed 1 && cp -r out before; "
		    "trap '' XFSZ; ulimit -f 2; $ORDEAL run raft.yaml --seed 1"),
	      2);
	EQUAL(shell("diff -r before out"), 0);
	shell_end();
}

static void a_full_disk_keeps_the_conviction_on_the_terminal(void)
{
	begin();
	EQUAL(shell("{ trap '' XFSZ; ulimit -f 2; $ORDEAL run hunt.yaml; echo status $?; } | cat"),
	      0);
	CONTAINS(shell_out(), "status 2\n");
	CONTAINS(shell_out(), "violated state-machine-safety, as expected");
	CONTAINS(shell_out(), "all nodes must apply the same command");
	CONTAINS(shell_out(), "ordeal run hunt.yaml --seed ");
	EQUAL(shell("find out -name 'seed-*' -o -name '.ordeal-tmp-*' | grep ."), 1);
	/* What is printed goes to a full disk as well. */
	EQUAL(shell("$ORDEAL run hunt.yaml > /dev/full"), 2);
	CONTAINS(shell_err(), "violated state-machine-safety, as expected");
	CONTAINS(shell_err(), "all nodes must apply the same command");
	CONTAINS(shell_err(), "ordeal run hunt.yaml --seed ");
	shell_end();
}

static void an_interrupt_keeps_what_was_finished(void)
{
	static char *const many[] = {"ordeal",       "run",    "raft.yaml", "--seeds",
				     "1..100000000", "--jobs", "2",         NULL};
	int status = 0;

	begin();
	pid_t pid = shell_start(many);

	CU_ASSERT(shell_until("test $(cat out/raft/.ordeal-tmp-* | wc -l) -gt 3"));
	kill(pid, SIGINT);
	CU_ASSERT(waitpid(pid, &status, 0) == pid);
	CU_ASSERT(WIFEXITED(status));
	EQUAL(WEXITSTATUS(status), 130);
	EQUAL(shell("ls -A out/raft"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(),
			       ".ordeal-manifest\npooled.json\nruns.csv\nseed-1\ntotals.csv\n");
	EQUAL(shell("test -s out/latest/verdict.json"), 0);
	EQUAL(shell("awk -F, 'NR == 1 { n = NF } NF != n { exit 1 }' out/raft/runs.csv"), 0);
	EQUAL(shell("test $(wc -l < out/raft/runs.csv) -gt 2"), 0);
	shell_end();
}

/* Waits until the process has a child, and returns it. Returns 0 if the process ends first. */
static pid_t child_of(pid_t pid)
{
	char line[160];

	snprintf(line, sizeof(line),
		 "p=%d; grep . /proc/$p/task/$p/children || grep -q '^State:.Z' /proc/$p/status",
		 (int)pid);
	CU_ASSERT(shell_until(line));
	return atoi(shell_out());
}

/* Runs so many seeds, and kills a worker; false: it came too late, they were through. */
static bool kill_a_worker(const char *seeds, int *status)
{
	char range[32];
	char *const some[] = {(char[]){"ordeal"},
			      (char[]){"run"},
			      (char[]){"raft.yaml"},
			      (char[]){"--seeds"},
			      range,
			      (char[]){"--jobs"},
			      (char[]){"1"},
			      NULL};

	snprintf(range, sizeof(range), "1..%s", seeds);
	shell("rm -rf out");
	pid_t pid = shell_start(some);

	CU_ASSERT(shell_until("test -e out/raft/seed-1"));
	pid_t worker = child_of(pid);

	if (worker > 0)
		kill(worker, SIGSEGV);
	CU_ASSERT(waitpid(pid, status, 0) == pid);
	return shell("grep -q ,died, out/raft/runs.csv") == 0;
}

static void a_worker_that_dies_is_told_and_the_other_runs_go_on(void)
{
	static const char *const seeds[] = {"600", "6000", "60000"};
	unsigned tried = 0;
	int status = 0;

	begin();
	while (!kill_a_worker(seeds[tried], &status) && tried < 2)
		tried++;
	EQUAL(WEXITSTATUS(status), 70);
	EQUAL(shell("grep -c ,died, out/raft/runs.csv | grep -qx 1"), 0);
	EQUAL(shell("awk -F, 'NR == 1 { n = NF } NF != n { exit 1 }' out/raft/runs.csv"), 0);
	EQUAL(shell("wc -l < out/raft/runs.csv"), 0);
	EQUAL(atoi(shell_out()), atoi(seeds[tried]) + 1);
	shell_end();
}

static void a_stall_is_told(void)
{
	begin();
	shell_file(
		"churn.yaml",
		"scenario: 1\nname: churn\ncluster: {protocol: raft, nodes: 3, app: kv, options: "
		"{heartbeat: 400ms}}\nworkload: {clients: 2, rate: 20/s, arrival: poisson}\n"
		"run: {duration: 2s, warmup: 0s, seeds: 1}\nplots: []\n");
	EQUAL(shell("$ORDEAL run churn.yaml --verbose"), 1);
	CONTAINS(shell_out(), "\nFAIL: seed 1 violated liveness");
	CONTAINS(shell_out(), "after the heal\n  | last response: operation ");
	CONTAINS(shell_out(), "  | open operations: ");
	CONTAINS(shell_out(), " n3 up, role=");
	CONTAINS(shell_out(), "waits for timer");
	CONTAINS(shell_out(), "timer election after ");
	json_t *verdict = json_loads(shell_text("out/latest/verdict.json"), 0, NULL);
	json_t *stall = json_object_get(verdict, "stall");
	json_t *last = json_array_get(json_object_get(stall, "processes"), 2);
	json_t *heard = json_array_get(json_object_get(last, "heard"), 1);

	CU_ASSERT(json_integer_value(json_object_get(stall, "elections_since_heal")) > 5);
	CU_ASSERT_STRING_EQUAL(text_at(last, "process"), "n3");
	CU_ASSERT_STRING_EQUAL(text_at(last, "status"), "up");
	CU_ASSERT(strlen(text_at(last, "role")) > 0);
	CU_ASSERT(json_integer_value(json_object_get(last, "term")) > 5);
	CU_ASSERT_STRING_EQUAL(text_at(heard, "from"), "n2");
	CU_ASSERT(strlen(text_at(heard, "message")) > 0);
	CU_ASSERT(json_integer_value(json_object_get(heard, "at")) > 0);
	json_decref(verdict);
	EQUAL(shell("sed 's/2s,/2s, max_events: 60,/; s/{heartbeat: 400ms}/{}/' churn.yaml > "
		    "short.yaml && "
		    "$ORDEAL run short.yaml --verbose"),
	      3);
	CONTAINS(shell_out(), "the limit 'events' was reached");
	CONTAINS(shell_out(), " waiting since ");
	CONTAINS(shell_out(), ", sent to n");
	EQUAL(shell("$ORDEAL run raft.yaml --seed 1 && ! grep stall out/latest/verdict.json"), 0);
	shell_end();
}

CU_TestInfo results_tests[] = {
	{"two runs leave the same bytes, however many jobs",
	 two_runs_leave_the_same_bytes_however_many_jobs},
	{"a run leaves all that it should, and no more",
	 a_run_leaves_all_that_it_should_and_no_more},
	{"each seed has all figures in runs.csv", each_seed_has_all_figures},
	{"the verdict tells how to run it again", the_verdict_tells_how_to_run_it_again},
	{"each vote that waited for a decision has a line, and they add up",
	 a_vote_that_waits_has_a_line},
	{"a line of the series is a change", a_line_of_the_series_is_a_change},
	{"a heal of a core is told in the same words everywhere", a_heal_of_a_core_is_told},
	{"a drawn fault names its nemesis", a_drawn_fault_names_its_nemesis},
	{"the saved scenario is the same run", the_saved_scenario_is_the_same_run},
	{"a hunt ends at the first conviction", a_hunt_ends_at_the_first_conviction},
	{"a conviction names its facts and what led to them",
	 a_conviction_names_its_facts_and_what_led_to_them},
	{"a hunt that convicts nobody, or by another judge, fails",
	 a_hunt_that_convicts_nobody_or_by_another_judge_fails},
	{"what the fault model excuses is convicted where the file counts it",
	 what_the_model_excuses_is_convicted_where_the_file_counts_it},
	{"with its bug off a hunt turns to safe", with_its_bug_off_a_hunt_turns_to_safe},
	{"each violated run keeps a folder, up to ten", each_violated_run_keeps_a_folder_up_to_ten},
	{"a common bug hides no rare one", a_common_bug_hides_no_rare_one},
	{"looking into a run replaces nothing", looking_into_a_run_replaces_nothing},
	{"what did not hold steps aside for another run",
	 what_did_not_hold_steps_aside_for_another_run},
	{"many can step aside", many_can_step_aside},
	{"one seed leaves the table of many alone", one_seed_leaves_the_table_of_many_alone},
	{"a run that does not finish tells who waits for whom", a_stall_is_told},
	{"an unmet expectation tells when, under which faults, and who waited for whom",
	 a_missed_expectation_is_told},
	{"without gnuplot the verdict is the same", without_gnuplot_the_verdict_is_the_same},
	{"an output folder that takes nothing is refused",
	 an_output_folder_that_takes_nothing_is_refused},
	{"a disk that fills up leaves nothing half written",
	 a_disk_that_fills_up_leaves_nothing_half_written},
	{"a full disk keeps the conviction on the terminal",
	 a_full_disk_keeps_the_conviction_on_the_terminal},
	{"an interrupt keeps what was finished", an_interrupt_keeps_what_was_finished},
	{"a worker that dies is told, and the other runs go on",
	 a_worker_that_dies_is_told_and_the_other_runs_go_on},
	CU_TEST_INFO_NULL,
};
