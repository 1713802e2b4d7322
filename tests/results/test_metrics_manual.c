/* The manual's pages on metrics, plots and output files, and the demo. */
#include "tests/tests.h"

#include "tests/plugin/page.h"
#include "tests/results/fixture.h"

static void examples_run(void)
{
	follow_page("sim/docs/reference/plots.md", 1, 1, 2);
}

/* Between them, these runs write every file and every optional key. */
static void write_samples(void)
{
	shell_file("bank.yaml",
		   "scenario: 1\nname: bank\n"
		   "cluster: {protocol: twopc, nodes: 3, app: bank}\n"
		   "workload: {clients: 4, keys: 2, think: 5ms}\nrun: {duration: 2s}\n"
		   "nemesis: [{every: 300ms, choose: {pause: 1}, for: 50ms, weather: steady}]\n");
	EQUAL(shell("cc -shared -fPIC -I$HERE names.c -o names.so"), 0);
	EQUAL(shell("$ORDEAL run bank.yaml drawn-values.yaml --no-plots --trace --json > 1.json"),
	      0);
	EQUAL(shell("$ORDEAL run names.yaml --plugin ./names.so --no-plots --json > 2.json"), 1);
	EQUAL(shell("$ORDEAL run raft/majority-partition --bug raft.serves-stale-reads --seed 1 "
		    "--until 9s --no-plots --json > 3.json"),
	      1);
	EQUAL(shell("$ORDEAL run bom.yaml --no-plots --save-baseline"), 0);
}

static void every_name_is_documented(void)
{
	fixture_begin();
	write_samples();
	EQUAL(shell("{ for table in out/*/runs.csv out/*/seed-*/*.csv; do head -n 1 $table; done | "
		    "tr , '\\n'; "
		    "grep -Eoh '\"[0-9]*[a-z][a-z_0-9]*\":' ?.json bom.baseline.json "
		    "out/*/seed-*/verdict.json "
		    "out/*/seed-*/history.jsonl out/*/seed-*/messages.jsonl | tr -d '\":'; "
		    "for file in out/*/seed-*/*; do echo ${file##*/}; done; } | "
		    "sed -E 's/^(region|operation)[.][^.]*[.]//' | sort -u > names"),
	      0);
	EQUAL(shell("grep -xc -e voted_ns -e stuck -e asks_again -e digest -e amount -e draws -e "
		    "led -e nemesis -e world names"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "9\n");
	EQUAL(shell("while read -r name; do grep -qF -e \"\\`$name\\`\" -e \"\\`${name%_ns}\\`\" "
		    "$HERE/sim/docs/reference/metrics.md "
		    "$HERE/sim/docs/reference/output-files.md || "
		    "echo $name; done < names"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

static void demo_fits_one_screen(void)
{
	shell_begin();
	EQUAL(shell("ln -s $ORDEAL ordeal && $HERE/reports/demo.sh ./ordeal demo > screen"), 0);
	EQUAL(shell("test $(wc -l < screen) -le 40 && test $(wc -L < screen) -le 100"), 0);
	EQUAL(shell("tail -n 1 screen | grep -x 'plots: demo/index.html'"), 0);
	EQUAL(shell("grep -c '^ *reproduce ' screen; grep -c '<section' demo/index.html"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n10\n");
	EQUAL(shell("grep -rl '^sentence = ' --include='*.gp' demo"), 1); /* No plot is empty. */
	CONTAINS(shell_text("demo/index.html"), "src=\"coordinator-crash/coordinator-crash.svg");
	CONTAINS(shell_text("screen"), "violated linearizability");
	CONTAINS(shell_text("demo/index.html"), "src=\"cap/cap.svg\"");
	CONTAINS(shell_text("screen"),
		 "$ ordeal compare raft paxos 2pc --crash leader\n  protocol ");
	EQUAL(shell("awk '/^<section/ { has = 0 } /^<p>(Command|Reproduce): <code>/ { has = 1 } "
		    "/^<.section/ && !has { exit 1 }' demo/index.html"),
	      0);
	EQUAL(shell("grep -A 3 'ordeal worst' screen | grep -c '^  [12] [a-z]*  *[0-9]'"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	CONTAINS(shell_text("screen"), "Raft 71 to 224 ms; Flexible Paxos ");
	EQUAL(shell("cd demo && grep -q 'src=\"twopc/.*/seed-1/transactions.svg' index.html && "
		    "grep -q 'rate: 100/s' twopc/latest/scenario.yaml && "
		    "{ test ! -d examples || grep -q 'href=\"examples/index.html' index.html; }"),
	      0);
	CONTAINS(shell_text("demo/index.html"), "<h1>Ordeal demo</h1>\n<p>Ordeal runs");
	EQUAL(shell("test -s demo/$(sed -n '/<h2/q; s/.*<img src=\"\\([^\"]*\\).*/\\1/p' "
		    "demo/index.html | grep . || echo none)"),
	      0);
	EQUAL(shell("grep -A 1 '^<h2>[1-9]' demo/index.html | grep -c 'Conclusion.*[0-9]'"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "10\n");
	/* Each percentage in a conclusion is in the first measurement of its section's table. */
	EQUAL(shell("for n in 3 5; do sed -n \"/<h2>$n\\./,/<.section/p\" demo/index.html > part; "
		    "grep Conclusion part | grep -o '[0-9.]*%' | sed 's/\\.0%/%/' > said; "
		    "sed -n 's/.*\"availability\"><span>\\([0-9.]*%\\).*/\\1/p' part | "
		    "sed 's/\\.0%/%/' | cmp - said && test -s said || exit; done"),
	      0);
	EQUAL(shell("grep 'Conclusion.* to [1-9][0-9]* keys' demo/index.html"), 0);
	/* The last section shows the run that the fuzzer reported. */
	EQUAL(shell("run=$(grep -o 'found/[^ ]*\\.yaml' screen) && "
		    "grep \"src=.${run%.yaml}/seed-[0-9]*/messages.svg\" demo/index.html"),
	      0);
	EQUAL(shell("ms=$(awk '$1 == \"raft\" { print $7; exit }' screen) && "
		    "grep \"a longest outage of $ms&nbsp;ms\" demo/index.html"),
	      0);
	CONTAINS(shell_text("demo/index.html"), "raft-majority-partition/seed-1/latency.svg");
	CONTAINS(shell_text("demo/index.html"), "src=\"latency-by-region/latency-by-region.svg");
	CONTAINS(shell_text("demo/index.html"), "src=\"latency-breakdown/latency-breakdown.svg");
	shell_end();
}

static void demo_stops_at_a_wrong_status(void)
{
	shell_begin();
	shell_file("broken", "#!/bin/sh\necho the cause\nexit 3\n");
	EQUAL(shell("chmod +x broken && $HERE/reports/demo.sh ./broken demo"), 1);
	CONTAINS(shell_err(), "the cause\ndemo: exit status 3 instead of 0 from: ./broken run");
	EQUAL(shell("test -e demo/index.html"), 1);
	shell_end();
}

CU_TestInfo metrics_manual_tests[] = {
	{"the examples in plots.md run", examples_run},
	{"the manual documents every file, column and key", every_name_is_documented},
	{"the demo prints one screen and ends with its page", demo_fits_one_screen},
	{"the demo stops at an unexpected exit status", demo_stops_at_a_wrong_status},
	CU_TEST_INFO_NULL,
};
