/* Stored results open, users' files survive, and users' names stay text. */
#include "tests/tests.h"

#include "tests/results/fixture.h"

static void old_folder(void)
{
	fixture_begin();
	EQUAL(shell("sed -i 's/think: 200ms/timeout: 750ms/' "
		    "old-result/seed-1/scenario.yaml"),
	      0);
	EQUAL(shell("PATH=none $ORDEAL report old-result"), 0);
	CONTAINS(shell_text("old-result/seed-1/ribbon.txt"), "750 ms");
	EQUAL(shell("PATH=none $ORDEAL report old-result old-result --compare"), 0);
	CU_ASSERT_STRING_EQUAL(fixture_field("out/compare/sweep.csv", 1, "deadline_ns"),
			       "750000000");
	EQUAL(shell("printf 'seed,availability,p99_ns\\n1,1,42000000\\n' > "
		    "old-result/runs.csv"),
	      0);
	EQUAL(shell("PATH=none $ORDEAL report old-result old-result --compare"), 0);
	CU_ASSERT_STRING_EQUAL(fixture_field("out/compare/sweep.csv", 1, "v1_p99_ns"), "42000000");
	EQUAL(shell("echo 2,1,many >> old-result/runs.csv; $ORDEAL report old-result "
		    "old-result --compare"),
	      2);
	CONTAINS(shell_err(), "runs.csv:3");
	shell_end();
}

static void old_keys(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run small.yaml --no-plots"), 0);
	EQUAL(shell("for key in $(grep -o '\"[a-z_0-9]*\":' old-result/seed-1/verdict.json "
		    "| sed 's/_per_commit/_per_operation/; s/leader_changes/elections/; "
		    "s/_per_second//' "
		    "| sort -u); do grep -q $key out/latest/verdict.json || exit 1; done"),
	      0);
	CONTAINS(shell_text("out/block/runs.csv"), ",fingerprint,");
	CONTAINS(shell_text("out/block/runs.csv"),
		 ",latency_p50_ns,latency_p95_ns,latency_p99_ns,latency_max_ns,");
	CU_ASSERT(atoll(fixture_field("out/block/runs.csv", 2, "latency_p50_ns")) > 0);
	CU_ASSERT(atoll(fixture_field("out/block/runs.csv", 2, "elections")) > 0);
	shell_end();
}

static void newer_versions(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run bom.yaml --no-plots --save-baseline"), 0);
	EQUAL(shell("sed -i 's/\"version\": 2/\"version\": 3/' bom.baseline.json "
		    "out/latest/verdict.json"),
	      0);
	EQUAL(shell("$ORDEAL run bom.yaml"), 2);
	CONTAINS(shell_err(), "version 3");
	EQUAL(shell("$ORDEAL report out/latest"), 2);
	CONTAINS(shell_err(), "version 3");
	shell_end();
}

static void old_baselines(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run bom.yaml --no-plots"), 3);
	EQUAL(shell("$ORDEAL run older.yaml --no-plots"), 3);
	CONTAINS(shell_out(), "in_doubt_longest");
	EQUAL(shell("sed -i '1s/^/\xef\xbb\xbf/; /p99/d; s/9652438/1000/' older.baseline.json; "
		    "$ORDEAL run older.yaml --no-plots"),
	      1);
	shell_end();
}

static void other_files(void)
{
	fixture_begin();
	EQUAL(shell("echo notes > notes.txt; mkdir in; mv baseline-elsewhere.yaml in; ln "
		    "-s notes.txt link"),
	      0);
	EQUAL(shell("$ORDEAL run in/baseline-elsewhere.yaml --save-baseline"), 2);
	EQUAL(shell("$ORDEAL run small.yaml --junit notes.txt"), 2);
	EQUAL(shell("$ORDEAL run small.yaml --tap link"), 2);
	EQUAL(shell("mkdir -p a/block; cp notes.txt a/block/runs.csv; $ORDEAL run "
		    "small.yaml --out a --no-plots"),
	      0);
	EQUAL(shell("mkdir b; cp notes.txt b/latest; $ORDEAL run small.yaml --out b "
		    "--no-plots"),
	      2);
	EQUAL(shell("mkdir c; cp notes.txt c/compare.txt; $ORDEAL report old-result old-result "
		    "--compare --out c"),
	      2);
	EQUAL(shell("cat notes.txt a/block-before/runs.csv b/latest c/compare.txt"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "notes\nnotes\nnotes\nnotes\n");
	shell_end();
}

static void files_in_folders(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run small.yaml --no-plots --trace && cd out/block && mkdir "
		    "seed-1-old seed-2 && for d in seed-*; do echo notes > $d/mine; done"),
	      0);
	EQUAL(shell("for i in 1 2; do $ORDEAL run small.yaml --no-plots --trace || exit "
		    "1; done"),
	      0);
	EQUAL(shell("cd out/block; ls seed-1-before/mine seed-1-old/mine "
		    "seed-2-before/mine && test ! -e seed-1-before-2"),
	      0);
	shell_end();
}

static void failed_writes(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL report old-result --plots latency && cp -r old-result copy"), 0);
	EQUAL(shell("trap '' XFSZ; ulimit -f 2; $ORDEAL report old-result --plots latency"), 2);
	EQUAL(shell("mkdir bin; printf '#!/bin/sh\\necho > latency.svg; exit 1\\n' > "
		    "bin/gnuplot; chmod +x bin/gnuplot; PATH=$T/bin $ORDEAL report "
		    "old-result --plots latency"),
	      2);
	EQUAL(shell("diff -r old-result copy"), 0);
	shell_end();
}

static void scenario_names(void)
{
	fixture_begin();
	EQUAL(shell("mkdir out; mv old-result out/crash-before-commit; PATH=none $ORDEAL "
		    "report out"),
	      0);
	shell_end();
}

static void plugin_names(void)
{
	fixture_begin();
	EQUAL(shell("cc -shared -fPIC -I$HERE names.c -o names.so"), 0);
	EQUAL(shell("$ORDEAL run names.yaml --plugin ./names.so --bug "
		    "names.read/write-race --no-plots"),
	      1);
	CU_ASSERT_STRING_EQUAL(
		fixture_field("out/names+names.read%2Fwrite-race/seed-1/series.csv", 1, "role"),
		"passive, waiting");
	EQUAL(shell("PATH=none $ORDEAL report out"), 0);
	/* Released builds wrote the role without quotes. */
	EQUAL(shell("sed -i 's/\"//g' out/latest/series.csv; PATH=none $ORDEAL report out"), 0);
	shell_end();
}

static void quoted_names(void)
{
	fixture_begin();
	shell_file("edit.sed", "s/passive, waiting/=1+\\\\\"2\\\\n/\n"
			       "s/read.write-race/a'\\\\\"`touch ran`<\\&/\n");
	shell_file("bug", "names.a'\"`touch ran`<&");
	EQUAL(shell("sed -i -f edit.sed names.c && cc -shared -fPIC -I$HERE names.c -o "
		    "names.so"),
	      0);
	EQUAL(shell("$ORDEAL run names.yaml --plugin ./names.so --bug \"$(cat bug)\" "
		    "--no-plots --junit j.xml"),
	      1);
	CU_ASSERT_STRING_EQUAL(fixture_field("out/latest/series.csv", 1, "role"), "'=1+\"2 ");
	CONTAINS(shell_text("j.xml"), "names.a&#39;&quot;`touch ran`&lt;&amp;");
	EQUAL(shell("$ORDEAL report out/names* old-result --compare"), 0);
	CONTAINS(shell_text("out/compare/tail.svg"), "touch ran");
	EQUAL(shell("test ! -e ran -a ! -e out/compare/ran"), 0);
	shell_end();
}

CU_TestInfo result_files_tests[] = {
	{"a result of release 08a0b99 opens with its deadline and metrics", old_folder},
	{"every key and column of release 08a0b99 is written", old_keys},
	{"a newer result or baseline is refused", newer_versions},
	{"a baseline may have a byte order mark or lack metrics", old_baselines},
	{"no output replaces a file of another kind", other_files},
	{"a user's files in result folders survive another run", files_in_folders},
	{"a failed write leaves the earlier plot whole", failed_writes},
	{"a report finds a scenario with -before in its name", scenario_names},
	{"a comma in a role and a slash in a bug stay text", plugin_names},
	{"quotes, backticks and formulas in names stay text", quoted_names},
	CU_TEST_INFO_NULL,
};
