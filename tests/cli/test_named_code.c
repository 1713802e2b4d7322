/*
 * A command that reads runs no code from what it reads. Each kind of code is in the folder `code`,
 * which the test watches: a plug-in or a supervised program cannot create a marker file, but no
 * code can run unless its file is opened.
 */
#include "tests/tests.h"

#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"

#define PLUGIN "cc -w -shared -fPIC -I$HERE $HERE/sim/cli/template/protocol.c -o code/p.so"
#define CHECKS "cc -w -shared -fPIC -I$HERE checks.c -o code/checks.so"
#define NODE   "cp $HERE/tests/external/node.pl code"
#define EXEC   "'touch RAN; exec perl code/node.pl'"
#define SERVER(command, client)                                                                    \
	"cluster: {nodes: 1, app: register}\nserver: {command: " command ", timeout: 50ms, "       \
	"ports: {client: 8080}, client: " client "}\n"

struct kind {
	const char *build, *scenario, *options;
};

static int watch = -1;

/* Returns whether a file in `code` was opened, or the marker was created, since the last call. */
static bool code_ran(void)
{
	alignas(struct inotify_event) char events[4096];
	bool ran = shell("rm RAN") == 0;

	for (ssize_t size; (size = read(watch, events, sizeof(events))) > 0;)
		for (char *at = events; at < events + size;) {
			const struct inotify_event *event = (void *)at;

			ran |= !(event->mask & IN_ISDIR);
			at += sizeof(*event) + event->len;
		}
	return ran;
}

static void begin(const struct kind *kind)
{
	shell_begin();
	shell_file(
		"checks.c",
		"#include \"sim/ordeal.h\"\n"
		"static void check(struct invariant_context *c) { invariant_assert(c, 1, \"\"); }\n"
		"const struct protocol ordeal_protocol = {ORDEAL_VERSION, "
		"sizeof(struct protocol), \"checks\", .attaches_to = \"raft\", .invariants = "
		"(const struct invariant[]){{.name = \"mine\", .summary = \"Mine.\", "
		".check = check}, {0}}};\n");
	char *text = text_printf("scenario: 1\nname: s\n%sworkload: {clients: 2, rate: 20/s}\n"
				 "run: {duration: 2s, seeds: 1..2, strict: false}\n",
				 kind->scenario);

	shell_file("s.yaml", text);
	free(text);
	EQUAL(shell_taking(text_printf("mkdir code && %s", kind->build)), 0);
	char *code = text_printf("%s/code", getenv("T"));

	if (watch >= 0)
		close(watch);
	watch = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	CU_ASSERT(inotify_add_watch(watch, code, IN_OPEN) >= 0);
	free(code);
}

/* Executes a command, which must print the path of a page with the run in the folder `run`. */
static void expect_page_of(const char *run, const char *command)
{
	EQUAL(shell_taking(text_printf(
		      "grep fingerprint %s/verdict.json >wanted && page=$(%s) && test -s $page && "
		      "grep -xFf wanted ${page%%/*}/verdict.json",
		      run, command)),
	      0);
}

static void expect_viewer_row_works(const char *run)
{
	expect_page_of(run, "eval \"$(sed -n 's/^ *viewer  *//p' summary)\"");
}

/* If a command has printed another one, then that one must succeed, and run the code. */
static bool follow_advice(const char *arguments)
{
	if (shell_taking(text_printf("$ORDEAL %s 2>&1 | grep -E \"^    ($ORDEAL|env) \" >advice",
				     arguments)))
		return false;
	code_ran();
	const int status = shell("sh -e advice");

	CU_ASSERT(status == 0 || (status != 2 && strstr(arguments, "merge")));
	CU_ASSERT(code_ran());
	return true;
}

static void expect_nothing_runs(const char *place)
{
	static const char *const readers[] = {
		"view --out $P",
		"view $P",
		"view $P/s",
		"view $P/s/seed-1",
		"view $P/s/seed-1/verdict.json",
		"view $P/s/seed-1/history.jsonl",
		"view $P/study",
		"view $P/study/runs/point-1",
		"report $P --plot-formats svg --html $P/page.html",
		"report $P/s --viewer",
		"report $P/s/seed-1 --from 1 --to 9",
		"report $P/s $P/study/runs/point-1 --compare --plot-formats svg --out both",
		"report $P/study --plot-formats svg --plot 'cdf latency_p99'",
		"report $P/study/runs --viewer",
		"merge $P/fuzz.db",
		"merge $P/fuzz.db --json --into $P/all.db",
		"merge $P/study/*.db --plot-formats svg",
		"lint $P/s/seed-1/scenario.yaml",
		"lint $P/study/scenario.yaml",
		"check $P/s/seed-1/history.jsonl",
		"check $P/s/seed-1/scenario.yaml",
		"explain $P/s/seed-1",
		"explain $P/s/seed-1/scenario.yaml",
		"list $P/s/seed-1/scenario.yaml",
		"schema $P/s/seed-1/scenario.yaml"};

	for (size_t i = 0; i < sizeof(readers) / sizeof(readers[0]); i++) {
		const int status = shell_taking(text_printf("P=%s; $ORDEAL %s", place, readers[i]));

		CU_ASSERT(status >= 0 && status <= 3);
		CU_ASSERT(!strstr(shell_err(), "unknown option"));
		const char *runs_code = code_ran() ? readers[i] : "";

		CU_ASSERT_STRING_EQUAL(runs_code, "");
	}
}

static void cross(struct kind kind)
{
	REQUIRE("viewer");
	begin(&kind);
	setenv("OPTIONS", kind.options ? kind.options : "", 1);
	/* The controls: a command that runs the scenario is noticed. */
	EQUAL(shell("eval $ORDEAL sweep s.yaml $OPTIONS --vary workload.clients=1,2 --seeds 1..1 "
		    "--viewer --plot-formats svg --allow-unknown --dir out/study"),
	      0);
	CU_ASSERT(code_ran());
	const int fuzzed = shell("eval $ORDEAL fuzz s.yaml $OPTIONS --runs 1 --jobs 1 --db "
				 "out/fuzz.db --shrink-budget 1");

	CU_ASSERT(fuzzed != 2);
	CU_ASSERT(code_ran());
	EQUAL(shell("eval $ORDEAL run s.yaml $OPTIONS --no-plots >summary"), 0);
	CU_ASSERT(code_ran());
	EQUAL(shell("cp -a out clean"), 0);
	expect_viewer_row_works("out/s/seed-1");
	CU_ASSERT(code_ran());

	EQUAL(shell("rm -r out && mv clean out && find out -name 'trace.*' -delete -o -name "
		    "run.html -delete && "
		    "cp -a out received"),
	      0);
	expect_nothing_runs("out");
	expect_nothing_runs("received");
	EQUAL(shell("$ORDEAL merge received/fuzz.db"), fuzzed);
	EQUAL(shell("$ORDEAL view received"), 2);
	CU_ASSERT(follow_advice("view received"));
	expect_page_of("received/latest", "sh advice");
	CU_ASSERT(follow_advice("report received/study/runs --viewer"));
	/* A server declares nothing that `lint` needs. */
	const bool declares = !strstr(kind.scenario, "server:") &&
			      !strstr(kind.scenario, "maelstrom:");

	EQUAL(follow_advice("lint received/s/seed-1/scenario.yaml"), declares);
	/* A sweep and a database do not record the option --plugin or the key `plugins`. */
	const bool is_named = strstr(kind.scenario, "protocol: code") ||
			      strstr(kind.scenario, "exec:");

	CU_ASSERT(follow_advice("lint received/study/scenario.yaml") || !is_named);
	CU_ASSERT(follow_advice("merge received/fuzz.db") || !is_named);
	if (strstr(kind.scenario, "exec:"))
		EQUAL(shell("cd received && $ORDEAL merge fuzz.db 2>&1 | grep '^    env' >advice "
			    "&& "
			    "{ sh advice; test $? != 2; }"),
		      0);
	shell_end();
}

static void plugin_by_option(void)
{
	cross((struct kind){PLUGIN, "cluster: {protocol: primary-backup, nodes: 3, app: kv}\n",
			    "--plugin code/p.so"});
}

static void plugin_by_path(void)
{
	cross((struct kind){PLUGIN, "cluster: {protocol: code/p.so, nodes: 3, app: kv}\n", NULL});
}

static void checker_plugin(void)
{
	cross((struct kind){
		CHECKS, "plugins: [code/checks.so]\ncluster: {protocol: raft, nodes: 3, app: kv}\n",
		NULL});
}

static void external_node(void)
{
	cross((struct kind){NODE, "cluster: {exec: " EXEC ", nodes: 1, app: register}\n", NULL});
}

static void external_node_by_option(void)
{
	cross((struct kind){NODE, "cluster: {nodes: 1, app: register}\n", "--exec " EXEC});
}

static void server(void)
{
	REQUIRE("x86-64");
	cross((struct kind){"cp $BUILT/supervisor/clients/store code",
			    SERVER("code/store", "{type: http, read: {path: '/kv/{{key}}', value: "
						 "'value=([^ ]*)'}, write: {path: '/kv/{{key}}', "
						 "body: '{{value}}'}}"),
			    NULL});
}

static void client_program(void)
{
	REQUIRE("x86-64");
	cross((struct kind){
		"cp $BUILT/supervisor/clients/store . && "
		"cp $HERE/tests/supervisor/clients/client.py code",
		SERVER("./store",
		       "{type: program, command: '/usr/bin/python3 -S {{cwd}}/code/client.py'}"),
		NULL});
}

static void maelstrom_program(void)
{
	REQUIRE("x86-64");
	cross((struct kind){"cp $BUILT/maelstrom/programs/ids code",
			    "cluster: {nodes: 1}\n"
			    "maelstrom: {command: code/ids, workload: unique-ids}\n",
			    NULL});
}

/* The command line allows the new version, and not the base that the file names. */
static void expect_base_skipped(struct kind kind)
{
	static const char *const readers[] = {"lint s.yaml", "view out/s", "merge fuzz.db"};
	static const int statuses[] = {0, 2, -1};

	REQUIRE("viewer");
	begin(&kind);
	setenv("OPTIONS", kind.options, 1);
	EQUAL(shell("eval $ORDEAL run s.yaml $OPTIONS --no-plots >summary"), 0);
	CU_ASSERT(code_ran());
	expect_viewer_row_works("out/s/seed-1");
	const int fuzzed = shell(
		"eval $ORDEAL fuzz s.yaml $OPTIONS --runs 1 --jobs 1 --db fuzz.db");

	code_ran();
	for (size_t i = 0; i < sizeof(readers) / sizeof(readers[0]); i++) {
		EQUAL(shell_taking(text_printf("eval $ORDEAL %s $OPTIONS", readers[i])),
		      statuses[i] < 0 ? fuzzed : statuses[i]);
		CU_ASSERT_FALSE(code_ran());
	}
	shell_end();
}

#define UPGRADE "faults: [{at: 1s, upgrade: n1}]\n"

static void base_versions(void)
{
	expect_base_skipped((struct kind){
		PLUGIN " && cp code/p.so new.so",
		"base: code/p.so\ncluster: {protocol: primary-backup, nodes: 3, app: kv}\n" UPGRADE,
		"--plugin ./new.so"});
	expect_base_skipped((struct kind){NODE " && cp code/node.pl .",
					  "base: " EXEC
					  "\ncluster: {nodes: 1, app: register}\n" UPGRADE,
					  "--exec 'perl node.pl'"});
}

static void the_command_line_allows_its_code(void)
{
	REQUIRE("viewer");
	begin(&(struct kind){PLUGIN " && " NODE,
			     "cluster: {protocol: code/p.so, nodes: 3, app: kv}\n", NULL});
	EQUAL(shell("$ORDEAL lint s.yaml --plugin code/p.so && $ORDEAL run s.yaml --no-plots && "
		    "$ORDEAL report out/latest --from 1 --plugin code/p.so && "
		    "rm out/latest/run.html && $ORDEAL view out --plugin code/p.so"),
	      0);
	EQUAL(shell("$ORDEAL run --exec " EXEC " --nodes 1 --seed 1 --no-plots && "
		    "$ORDEAL view out --exec " EXEC),
	      0);
	shell_end();
}

static void lint_checks_what_it_can(void)
{
	begin(&(struct kind){PLUGIN,
			     "plugins: [code/p.so]\ncluster: {protocol: primary-backup, nodes: 3, "
			     "app: own, options: {own: 1}}\ndisk: {sync: soon}\n",
			     NULL});
	EQUAL(shell("$ORDEAL lint s.yaml raft/calm 2>errors"), 2);
	CONTAINS(shell_out(), "raft/calm: valid");
	CONTAINS(shell_text("errors"), "s.yaml:3:");
	CONTAINS(shell_text("errors"), "s.yaml:5:");
	CU_ASSERT(!strstr(shell_text("errors"), "s.yaml:4:"));
	EQUAL(shell("$ORDEAL lint s.yaml --set 'sweep.vary={cluster.protocol: [raft, code/p.so]}'"),
	      2);
	EQUAL(shell("sed -i /^disk/d s.yaml && $ORDEAL lint s.yaml"), 0);
	CONTAINS(shell_out(), "code/p.so");
	EQUAL(shell("sed s/p.so/typo.so/ s.yaml >typo.yaml && $ORDEAL lint typo.yaml"), 2);
	CU_ASSERT_FALSE(code_ran());
	shell_end();
}

static void viewer_row_of_a_built_in_protocol(void)
{
	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell("$ORDEAL run raft --seeds 3..4 --crash leader --no-plots >summary"), 0);
	expect_viewer_row_works("out/latest");
	shell_end();
}

static void printed_commands_keep_the_options(void)
{
	REQUIRE("viewer");
	begin(&(struct kind){PLUGIN, "cluster: {protocol: code/p.so, nodes: 3, app: kv}\n", NULL});
	EQUAL(shell("$ORDEAL run s.yaml --seed 7 --crash n2 --set disk.sync=3ms --bug "
		    "primary-backup.reads-from-backup --until 300ms --no-plots --allow-unknown "
		    "--out other >summary && cp -rL other/latest run && rm s.yaml"),
	      0);
	expect_viewer_row_works("run");
	EQUAL(shell("test ! -e out && $ORDEAL view run 2>&1 | tail -1 >advice"), 0);
	expect_page_of("run", "sh advice");
	shell_end();
}

/* ---- gnuplot --------------------------------------------------------------------------------- */

#define REPORT "$ORDEAL report --plot-formats svg "

static void no_stored_script_runs(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run raft --seeds 1..2 --duration 2s --out a && " REPORT "a && "
		    "$ORDEAL run paxos --seeds 1..2 --duration 2s --no-plots --out b && "
		    "$ORDEAL sweep raft --nodes 1,3 --seeds 1..2 --duration 2s --plot-formats svg "
		    "--dir s && " REPORT "--compare a b --out c"),
	      0);
	EQUAL(shell("for script in $(find . -name '*.gp'); do "
		    "echo \"system('touch $T/RAN')\" >>$script; done; "
		    "for name in .gnuplot gnuplotrc s/.gnuplot s/gnuplotrc s/style.gp; do "
		    "echo \"system('touch $T/RAN')\" >$name; done"),
	      0);
	EQUAL(shell("(cd a/latest && gnuplot -d latency.gp) && rm RAN"), 0); /* The control. */
	EQUAL(shell(REPORT "a s && " REPORT "--compare a b --out c && "
			   "$ORDEAL merge s/*.db --plot-formats svg && test ! -e RAN"),
	      0);
	shell_end();
}

/* Each text would create the marker in one kind of gnuplot string, or as a file's name. */
static void stored_text_stays_text(void)
{
	static const char *const texts[] = {"`>$T/RAN`",
					    "'.system('>$T/RAN').'",
					    "''.system(''>$T/RAN'').''",
					    "\".system('>$T/RAN').\"",
					    "x\n!>$T/RAN\n",
					    "<>$T/RAN #"};

	shell_begin();
	shell_file(
		"spoil.pl",
		"use JSON::PP; my $json = JSON::PP->new->allow_nonref; local $/;\n"
		"my ($text, $pattern) = ($ENV{TEXT}, shift);\n"
		"for my $path (@ARGV) { open my $file, '<', $path or die; $_ = <$file>;\n"
		"my $quoted = $path =~ /csv$/ ? '\"' . $text =~ s/\"/\"\"/gr . '\"'\n"
		"  : $json->encode($text);\n"
		"s/$pattern/$quoted/g or die $path; open $file, '>', $path; print $file $_; }\n");
	EQUAL(shell("$ORDEAL run zoo/06-ignores-log --set expect=[safe] --trace --no-plots --out "
		    "a; "
		    "$ORDEAL run raft --crash leader --seeds 1..2 --no-plots --out b && "
		    "$ORDEAL sweep raft --nodes 1,3 --vary disk.sync=1ms,2ms --seeds 1..2 "
		    "--duration 2s --plot-formats svg --dir s --plot 'latency_p50 vs nodes by "
		    "sync' "
		    "--plot 'heatmap latency_p50 vs nodes by sync' && mkdir clean && mv a b s "
		    "clean"),
	      0);
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		setenv("TEXT", texts[i], 1);
		EQUAL(shell("rm -rf a b c s && cp -a clean/* . && perl spoil.pl "
			    "'\"(scenario|protocol|what|label|judge|sentence|build)\": "
			    "\\K\"[^\"]*\"' "
			    "a/latest/verdict.json b/*/seed-*/verdict.json && "
			    "perl spoil.pl '(?m)^2ms(?=,)' s/sweep.csv"),
		      0);
		EQUAL(shell(REPORT "a b && " REPORT "--compare a/latest b/latest --out c"), 0);
		/* A value in sweep.csv cannot contain a line break. */
		EQUAL(shell(REPORT "s && " REPORT "s --plot 'bars latency_p50 vs sync by nodes'"),
		      strchr(texts[i], '\n') ? 2 : 0);
		EQUAL(shell("perl spoil.pl '\"name\": \\K\"[^\"]*\"' s/plots.json && " REPORT "s"),
		      2);
		EQUAL(shell("test ! -e RAN"), 0);
	}
	shell_end();
}

CU_TestInfo named_code_tests[] = {
	{"no reader loads a plug-in that --plugin gave to the run", plugin_by_option},
	{"no reader loads a plug-in that a scenario names", plugin_by_path},
	{"no reader loads a plug-in with checkers", checker_plugin},
	{"no reader starts an external node that a scenario names", external_node},
	{"no reader starts an external node that --exec gave to the run", external_node_by_option},
	{"no reader starts a server", server},
	{"no reader starts a client program", client_program},
	{"no reader starts a program for Maelstrom", maelstrom_program},
	{"no reader loads a base that a file names", base_versions},
	{"a reader runs the code on its command line", the_command_line_allows_its_code},
	{"lint reports the errors that need no plug-in", lint_checks_what_it_can},
	{"the row `viewer` works for a built-in protocol", viewer_row_of_a_built_in_protocol},
	{"the printed commands keep the options of the run", printed_commands_keep_the_options},
	{"no stored gnuplot script runs", no_stored_script_runs},
	{"stored text stays text in a gnuplot script", stored_text_stays_text},
	CU_TEST_INFO_NULL,
};
