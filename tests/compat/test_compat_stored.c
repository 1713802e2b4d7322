/* The stored data of each release opens, with its values. See README.md. */
#include <sqlite3.h>

#include "tests/cli/shell.h"
#include "tests/compat/frozen.h"
#include "tests/compat/shapes.h"
#include "tests/tests.h"

/* For searches whose minimization is not the subject. */
#define BRIEFLY "--jobs 1 --shrink-budget 20"
/* The samples of the release $R in the source tree, which no command has changed. */
#define STORED SAMPLES "/$R"

enum { TEXT_SIZE = 1000 };

/* Runs a check of values.py. */
static void check_values(const char *check, const char *sample, const char *output)
{
	expect_exit(0, "/usr/bin/python3 -B $HERE/tests/compat/values.py %s %s %s", check, sample,
		    output);
}

/* ---- Scenarios and findings ------------------------------------------------------------------ */

static void check_scenarios(void)
{
	expect_exit(0, "cd $R && tar -xzf scenarios.tar.gz && $ORDEAL lint scenarios/*/*.yaml");
	expect_exit(0, "$ORDEAL run $R/results/small/seed-1/scenario.yaml");
}

static void scenarios_lint(void)
{
	frozen_for_each("scenarios.tar.gz", check_scenarios);
	frozen_begin("08a0b99/scenarios.tar.gz");
	expect_exit(0, "tar -xzf scenarios.tar.gz && $ORDEAL run "
		       "scenarios/zoo/counter-counts-twice.yaml --no-plots");
	shell_end();
}

/* The file expects its violation. */
static void check_finding(void)
{
	expect_exit(0, "$ORDEAL run $R/finding.yaml --no-plots");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"verdict\": \"violated\"");
}

static void findings_reproduce(void)
{
	frozen_for_each("finding.yaml", check_finding);
}

/* Builds the frozen project in C as FOLDER/protocol.so, after an edit by sed. */
static void build_plugin(const char *folder, const char *edit)
{
	expect_exit(0,
		    "mkdir -p %s/found && cd %s && tar -xzOf " SAMPLES "/" LATEST
		    "/projects.tar.gz c/protocol.c | "
		    "sed '%s' > protocol.c && cc -I$HERE -shared -fPIC -o protocol.so protocol.c",
		    folder, folder, edit);
}

/* The two versions store the term in different cells, so only an upgrade fails. */
static void a_finding_keeps_its_base(void)
{
	static const char run[] = "cd new && $ORDEAL run found/upgrade-finding.yaml --plugin "
				  "./protocol.so --no-plots --jobs 1 %s";

	frozen_begin(LATEST "/upgrade-finding.yaml");
	build_plugin("old", "");
	build_plugin("new", "s/enum { CELL_TERM }/enum { CELL_TERM = 1 }/");
	expect_exit(0, "mv upgrade-finding.yaml new/found");
	expect_exit(1, run, "--base ../old/protocol.so --json");
	CONTAINS(shell_out(), "primary-backup/log-matching/log-mismatch");
	expect_exit(1, run, "--json");
	CONTAINS(shell_out(), "primary-backup/log-matching/log-mismatch");
	shell_end();
}

/* After a fix, the test also tries the scenario from before minimization. */
static void a_finding_keeps_its_original(void)
{
	static const char run[] = "cd p && $ORDEAL run found/plugin-finding.yaml --plugin "
				  "./protocol.so --no-plots --jobs 1 --json %s";

	frozen_begin(LATEST "/plugin-finding.yaml");
	build_plugin("p", "s/== TORN/== ROTTEN/");
	expect_exit(0, "mv plugin-finding.yaml p/found");
	expect_exit(1, run, "");
	CONTAINS(shell_out(), "primary-backup/liveness/no-response-after-heal");
	build_plugin("p", "");
	expect_exit(
		0, run,
		"--set regression.nearby_runs=10 --set regression.wider_budget=100 > ../now.json");
	expect_exit(0, "grep '\"original_runs\": [1-9]' now.json");
	shell_end();
}

/* Ordeal may add keys, but must write each stored one with its value. `regression.release` is not
 * written again: it selects the defaults when the file is loaded. */
static void findings_keep_their_regression_sections(void)
{
	frozen_begin(LATEST "/finding.yaml");
	expect_exit(0, "sed -n '/^regression:/,$p' finding.yaml | grep -v '^  release:' > section");
	expect_exit(0, "$ORDEAL show finding.yaml > shown");
	expect_exit(1, "grep -vxFf shown section");
	shell_end();
}

static void check_saved_findings(void)
{
	expect_exit(0, "tar -xzf $R/found.tar.gz && cp -R found old");
	/* Even a complete minimization, with further examples, must replace no file. The replay
	 * renews the results, and needs gnuplot for their diagram. */
	expect_exit(1, "$ORDEAL fuzz --protocol raft --bug raft.ignores-log --runs 6 %s",
		    strcmp(getenv("R"), LATEST) == 0 ? "--jobs 1" : BRIEFLY);
	CONTAINS(shell_out(), "still failing");
	check_folder_paths("old", "found");
	expect_exit(0, "for file in old/*.yaml; do cmp $file found/${file#old/} || exit; done");
}

static void saved_findings_are_replayed(void)
{
	frozen_for_each("found.tar.gz", check_saved_findings);
}

/* Release 1.6.0 printed these IDs. */
static void illegal_calls_keep_their_ids(void)
{
	frozen_begin("72b5c77c");
	expect_exit(0, "cp 72b5c77c/misuse.* . && cc -shared -fPIC -I$HERE -o misuse.so misuse.c");
	expect_exit(0, "PATH= $ORDEAL fuzz misuse.yaml --runs 100 --jobs 1 --allow-unknown "
		       "--known misuse.txt");
	CONTAINS(shell_out(), " 14 known");
	shell_end();
}

static void stall_sites_keep_their_names(void)
{
	frozen_begin("737a3950");
	expect_exit(0, "cp 737a3950/site.* . && cc -pthread site.c -o site");
	expect_exit(1, "$ORDEAL run site.yaml --no-plots");
	expect_exit(0, "sed -i s/lock2/lock1/ site.yaml && $ORDEAL run site.yaml");
	shell_end();
}

/* ---- Result folders -------------------------------------------------------------------------- */

static void check_history(void)
{
	expect_exit(0, "$ORDEAL check $R/results/small/seed-1/history.jsonl --json > check.json");
	check_json_keys("$R/check.json", "check.json");
	check_values("history", STORED "/check.json", "check.json");
}

static void histories_open(void)
{
	frozen_for_each("check.json", check_history);
}

/* Without gnuplot on PATH, a report writes only the data of its plots. */
static void check_result_folder(void)
{
	expect_exit(0, "cd $R/results && PATH= $ORDEAL report . --html ../index.html");
	expect_exit(0, "cd $R/results/small && { ! test -f pooled.json || test -s tail.dat; }");
	check_values("run", STORED "/results/small/seed-1", "$R/results/small/seed-1");
	if (shell("test -d $R/results/finding") == 0)
		check_values("diagram", STORED "/results/finding/seed-*/messages.jsonl",
			     "$R/results/finding/seed-*/messages.dat");
	if (shell("test -d $R/results/sweep") == 0) {
		expect_exit(0, "cd $R/results/sweep && for name in $(sed -n 's/.*\"name\": "
			       "\"\\(.*\\)\".*/\\1/p' plots.json); do "
			       "test -s $name.dat || exit; done && PATH= $ORDEAL report . --plot "
			       "'latency_p50 vs sync stat=median name=medians'");
		check_values("sweep", STORED "/results/sweep/sweep.csv",
			     "$R/results/sweep/medians.dat");
	}
	expect_exit(0, "cp -R " SAMPLES "/08a0b99/results first && PATH= $ORDEAL report "
		       "$R/results/small first/small --compare --out d");
	check_values("seeds", STORED "/results/small/runs.csv", "d/sweep.csv");
	expect_exit(0,
		    "{ test -d new || $ORDEAL run raft --seeds 1..2 --no-plots --out new; } && "
		    "PATH= $ORDEAL report $R/results/small new/raft --compare --out d | grep -c "
		    "'  pass  ' | grep -x 2 && "
		    "PATH= $ORDEAL report d --plot 'bars v1_availability vs result name=stored'");
	check_values("seeds", STORED "/results/small/runs.csv", "d/sweep.csv");
	check_values("bars", STORED "/results/small/runs.csv", "d/stored.dat");
}

static void result_folders_open(void)
{
	frozen_for_each("results", check_result_folder);
}

static void check_trace(void)
{
	expect_exit(0, "$ORDEAL report $R/results/finding/seed-* --viewer");
	check_values("trace", STORED "/results/finding/seed-*/trace.jsonl",
		     "$R/results/finding/seed-*/run.html");
}

/* The releases that have a study also have trace.jsonl. */
static void traces_open(void)
{
	REQUIRE("viewer");
	frozen_for_each("study.yaml", check_trace);
}

static void check_wide_references(void)
{
	expect_exit(0, "cd $R/wide && PATH= $ORDEAL report . && cat inferred.dat declared.dat | "
		       "sed -n '/^# reference-/,/^NaN/p' | grep '^[0-9]' | diff points.txt -");
}

static void wide_references_keep_their_points(void)
{
	frozen_for_each("wide", check_wide_references);
}

/* Selects the values of the curves, without the positions of labels. */
#define PLOTTED "awk '/^# [a-z0-9-]*$/ { on = /(line|points|bounds)-/ } on && /^[0-9]/'"

/* The plots are rendered from the database, and then from its sweep.csv. */
static void check_comparison(void)
{
	static const char *const commands[] = {"merge comparison/sweep.db --dir now", "report now"};

	expect_exit(0, "tar -xzf $R/comparison.tar.gz && cat comparison/availability.dat "
		       "comparison/latency.dat | " PLOTTED " > points && test -s points");
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		expect_exit(0, "rm -f now/*.dat now/*.txt && PATH= $ORDEAL %s", commands[i]);
		expect_exit(0, "cat now/availability.dat now/latency.dat | " PLOTTED
			       " | diff points -");
		CONTAINS(shell_text("now/latency.txt"), "2pc does not replicate");
	}
	expect_exit(0, "cmp comparison/sweep.csv now/sweep.csv");
	expect_exit(0, "PATH= $ORDEAL compare raft 2pc --crash leader --seeds 1..2 --duration 2s "
		       "--rate 20/s --jobs 1 --dir new");
	check_folder_paths("comparison", "new");
	check_metric_columns("comparison/sweep.csv", "new/sweep.csv");
	check_json_keys("comparison/plots.json", "new/plots.json");
}

static void comparisons_open(void)
{
	frozen_for_each("comparison.tar.gz", check_comparison);
}

/* ---- Databases ------------------------------------------------------------------------------- */

/* Merges a copy of $R/NAME.db.gz, which has findings, into now.json. */
static void check_search(const char *name)
{
	expect_exit(0, "gzip -dc $R/%s.db.gz | tee stored.db > %s.db", name, name);
	expect_exit(1, "$ORDEAL merge %s.db --json > now.json", name);
	check_values("search", "stored.db", "now.json");
}

static void check_fuzzing_database(void)
{
	check_search("fuzz");
	expect_exit(0, "$ORDEAL merge fuzz.db --known $R/known.txt");
	if (shell("grep -s '\"examples\"' $R/merge.json") == 0)
		check_values("examples", "$R/merge.json", "now.json");
}

static void fuzzing_databases_open(void)
{
	frozen_for_each("fuzz.db.gz", check_fuzzing_database);
}

static void a_known_file_of_417869f_suppresses_a_new_finding(void)
{
	frozen_begin("417869f");
	expect_exit(0, "sed '/^expect/,/violation/d' 417869f/finding.yaml > bug.yaml");
	expect_exit(1, "$ORDEAL fuzz bug.yaml --runs 8 " BRIEFLY);
	expect_exit(0, "$ORDEAL fuzz bug.yaml --runs 8 --jobs 1 --known 417869f/known.txt");
	shell_end();
}

static void check_sweep_database(void)
{
	expect_exit(
		0,
		"gzip -dc $R/sweep.db.gz > sweep.db && PATH= $ORDEAL merge sweep.db --dir sweep");
	expect_exit(0, "cmp sweep/sweep.csv $R/results/sweep/sweep.csv");
	check_json_keys("$R/results/sweep/plots.json", "sweep/plots.json");
	expect_exit(0, "ls sweep/*.dat");
}

static void sweep_databases_open(void)
{
	frozen_for_each("sweep.db.gz", check_sweep_database);
}

/* The series is long enough to have parts. The plots are rendered from the database, and then from
 * its sweep.csv. */
static void check_subsets(void)
{
	static const char *const commands[] = {"merge sweep.db --dir now", "report now"};

	expect_exit(0, "gzip -dc $R/subsets/sweep.db.gz > sweep.db");
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		expect_exit(0, "PATH= $ORDEAL %s", commands[i]);
		expect_exit(0, "diff $R/subsets/periods.runs.csv now && "
			       "diff $R/subsets/tails.runs.csv now");
		expect_exit(0, "grep -q '^# part-01' now/paths.dat && rm now/*.dat now/*.runs.csv");
	}
}

static void subsets_keep_their_values(void)
{
	frozen_for_each("subsets", check_subsets);
}

/* The search was interrupted, so its database also has candidates for further examples. */
static void check_examples(void)
{
	check_search("examples");
	check_json_keys("$R/examples.json", "now.json");
	check_values("examples", "$R/examples.json", "now.json");
}

static void examples_of_a_finding_open(void)
{
	frozen_for_each("examples.db.gz", check_examples);
}

/* Gives the finding of now.db the budget of the finding in outage.db that repeats an outage. */
static void import_budget(void)
{
	char path[TEXT_SIZE];
	sqlite3 *database = NULL;
	char *statements = sqlite3_mprintf(
		"ATTACH '%q/outage.db' AS old; DELETE FROM main.budgets;"
		"INSERT INTO main.budgets (id, work_left, tried_runs, same_outage)"
		" SELECT (SELECT id FROM main.findings), work_left, tried_runs, same_outage"
		" FROM old.budgets WHERE same_outage != ''",
		getenv("T"));

	snprintf(path, sizeof(path), "%s/now.db", getenv("T"));
	EQUAL(sqlite3_open(path, &database), SQLITE_OK);
	EQUAL(sqlite3_exec(database, statements, NULL, NULL, NULL), SQLITE_OK);
	sqlite3_close(database);
	sqlite3_free(statements);
}

/* Only --resume reads the table `budgets`, and only in a database of the same build. */
static void budgets_open(void)
{
	static const char fuzz[] =
		"PATH= $ORDEAL fuzz --protocol raft --bug raft.ignores-log --runs 6 " BRIEFLY
		" --db now.db %s";

	frozen_begin("49a3fbaa/outage.*");
	expect_exit(1, "gzip -d outage.db.gz && $ORDEAL merge outage.db --json > now.json");
	check_json_keys("outage.json", "now.json");
	CONTAINS(shell_text("now.json"), "server/liveness/no-response-when-settled");
	CONTAINS(shell_text("now.json"), "server/usefulness/never-succeeds/write");
	expect_exit(1, fuzz, "");
	import_budget();
	expect_exit(1, fuzz, "--resume");
	CONTAINS(shell_out(), "[server/liveness/no-response-when-settled]");
	shell_end();
}

/* ---- Servers and Maelstrom programs ---------------------------------------------------------- */

/* `{{cwd}}` is the working directory, also if the scenario is in another one. With `directory: .`,
 * it is the scenario's folder. */
static void server_scenarios_run(void)
{
	frozen_begin("11997ba5/server.py");
	expect_exit(0, "mkdir below && cp " SAMPLES "/11997ba5/server.yaml below");
	expect_exit(0, "$ORDEAL run below/server.yaml --no-plots");
	expect_exit(0, "mv server.py below && cp " SAMPLES "/90c6f51d/server.yaml below");
	expect_exit(
		0,
		"$ORDEAL run below/server.yaml --no-plots --set faults=[] --set run.duration=1s");
	shell_end();
}

static void a_server_database_without_findings_opens(void)
{
	frozen_begin("11997ba5/server.db.gz");
	expect_exit(0, "gzip -d server.db.gz && cp server.db stored.db && $ORDEAL merge server.db "
		       "--json > now.json");
	check_values("search", "stored.db", "now.json");
	shell_end();
}

static void a_server_finding_reproduces(void)
{
	frozen_begin(LATEST "/volatile.yaml " LATEST "/server-finding.yaml");
	expect_exit(1, "mkdir found && mv server-finding.yaml found && $ORDEAL run "
		       "found/server-finding.yaml --no-plots --json");
	CONTAINS(shell_out(), "server/linearizability/not-linearizable");
	shell_end();
}

static void check_bug_report(void)
{
	expect_exit(0, "tar -xzf $R/report.tar.gz");
	expect_exit(1, "$ORDEAL check report/history.jsonl");
	expect_exit(1, "$ORDEAL run report/scenario.yaml --no-plots");
	check_folder_paths("report", "out/latest/report");
	check_record_keys("report/history.jsonl", "out/latest/report/history.jsonl");
	expect_exit(1, "$ORDEAL run $R/volatile.yaml --no-plots");
	check_json_keys("$R/server-verdict.json", "out/latest/verdict.json");
	shell_file("known", "server/linearizability/not-linearizable\n");
	check_search("server");
	expect_exit(0, "$ORDEAL merge server.db --known known");
}

static void bug_reports_open(void)
{
	frozen_for_each("report.tar.gz", check_bug_report);
}

static void check_maelstrom_store(void)
{
	expect_exit(0, "tar -xzf $R/store.tar.gz");
	expect_exit(0, "$ORDEAL check store/latest --json > now.json && ln -s $(realpath "
		       "store/latest) old");
	expect_exit(
		0,
		"grep \"\\\"ok\\\": *$(grep -c '\"type\":\"ok\"' old/history.jsonl),\" now.json");
	expect_exit(0, "cp $BUILT/maelstrom/programs/ids . && $ORDEAL maelstrom test -w unique-ids "
		       "--bin ./ids --node-count 2 --time-limit 1 --rate 5 --no-plots -- clock");
	expect_exit(0, "! test store/latest -ef old && test store/latest -ef store/current && "
		       "test store/latest -ef store/unique-ids/latest");
	check_folder_paths("old", "store/latest");
	check_json_keys("old/verdict.json", "store/latest/verdict.json");
	check_record_keys("old/history.jsonl", "store/latest/history.jsonl");
	/* The keys of results.edn keep their order, and scripts read its last line. */
	expect_exit(0, "grep -o ':[a-z?-]*' old/results.edn > keys");
	expect_exit(1, "grep -o ':[a-z?-]*' store/latest/results.edn | diff keys - | grep '^<'");
	expect_exit(0, "tail -n 1 old/results.edn > last && tail -n 1 store/latest/results.edn | "
		       "cmp last");
}

static void maelstrom_stores_open(void)
{
	frozen_for_each("store.tar.gz", check_maelstrom_store);
}

CU_TestInfo compat_stored_tests[] = {
	{"the shipped scenarios of each release lint", scenarios_lint},
	{"findings reproduce", findings_reproduce},
	{"a finding keeps its base", a_finding_keeps_its_base},
	{"a finding keeps its original scenario", a_finding_keeps_its_original},
	{"a finding keeps its regression section", findings_keep_their_regression_sections},
	{"a folder of findings is replayed and kept", saved_findings_are_replayed},
	{"illegal calls keep their finding IDs", illegal_calls_keep_their_ids},
	{"a stall site names the same place", stall_sites_keep_their_names},
	{"histories keep their operations", histories_open},
	{"result folders keep their values", result_folders_open},
	{"the viewer has every record of a trace", traces_open},
	{"wide reference files keep their points", wide_references_keep_their_points},
	{"a comparison opens, and a new one has its files", comparisons_open},
	{"fuzzing databases and known files keep their findings", fuzzing_databases_open},
	{"a known file of 417869f suppresses a new finding",
	 a_known_file_of_417869f_suppresses_a_new_finding},
	{"sweep databases keep their rows", sweep_databases_open},
	{"subsets keep their values", subsets_keep_their_values},
	{"the examples of an interrupted search open", examples_of_a_finding_open},
	{"a database with budgets opens", budgets_open},
	{"the scenarios of servers run", server_scenarios_run},
	{"a server's database without findings opens", a_server_database_without_findings_opens},
	{"a server's finding reproduces", a_server_finding_reproduces},
	{"a server's bug report and database open, and keep their files", bug_reports_open},
	{"a Maelstrom store opens, and a new test adds the same files", maelstrom_stores_open},
	CU_TEST_INFO_NULL,
};
