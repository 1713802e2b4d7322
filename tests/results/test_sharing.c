/* Files for sharing contain no value of an environment variable, and no path of the user. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

/* The project is in the home directory. Its name needs quotes in a shell. */
#define IN_PROJECT "export HOME=\"$(pwd -P)/home\"; cd \"$HOME/my work\" && "
#define OPTIONS    " --jobs 1 --no-plots "
#define SETTINGS                                                                                   \
	"--set server.env.OPTION=Zq-option --set \"cluster.b.server.env={GROUP: Zq it's}\" "
#define RUN    "$ORDEAL run \"$PWD/s.yaml\" --seed 1" OPTIONS SETTINGS
#define REPORT "out/latest/report/"

/* Each value starts with Zq. The server prints the long ones, and refuses to restart. */
static const char scenario[] =
	"cat > s.yaml <<END\n"
	"scenario: 1\nname: s\n"
	"server:\n"
	"  command: [sh, $PWD/server.sh, $HOME/tool]\n"
	"  ready: serving\n"
	"  env:\n"
	"    SHORT: Zq\n"
	"    LOGGED: 'Zq\"logged\\value'\n"
	"    per.node: Zq-of-node-{{node}}\n"
	"    LINES: |\n      Zq-first-line\n      Zq-second-line\n"
	"  processes: [{name: agent, command: sleep 100, env: {AGENT: Zq3}}]\n"
	"  commands: {show: printenv LOGGED}\n"
	"cluster:\n"
	"  - {group: a, nodes: 1, server: {env: {OWN: Zq4}}}\n"
	"  - {group: b, nodes: 1}\n"
	"workload: {clients: 0}\n"
	"expect: [safe]\n"
	"run: {duration: 2s, safety_only: true}\n"
	"faults:\n"
	"  - {at: 500ms, run: n1, command: show}\n"
	"  - {at: 1s, crash: n1, for: 100ms}\n"
	"END\n";
static const char server[] =
	"printf '%s\\n' \"$0 $1 $LINES $OPTION\"\n"
	"mkdir lock || { printf 'fatal: %s is locked\\n' \"$LOGGED\"; exit 3; }\n"
	"echo serving; exec sleep 100\n";

/* Prints each file that has a value or the home directory. It unpacks the records of a viewer. */
static const char search[] =
	"import base64, os, re, sys, zlib\n"
	"for name in sys.argv[1:]:\n"
	"    text = open(name, 'rb').read()\n"
	"    assert text, name\n"
	"    packed = re.search(rb'<script id=\"records\"[^>]*>([^<]*)', text)\n"
	"    if packed:\n"
	"        text = text[:packed.start()] + zlib.decompress(base64.b64decode(packed[1]))\n"
	"    folder = os.environ['HOME'].encode()\n"
	"    for leak in re.findall(b'.{0,60}(?:Zq|%s).{0,30}' % re.escape(folder), text):\n"
	"        print(name, leak)\n";

static void begin_project(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("mkdir -p 'home/my work' && touch home/tool"), 0);
	shell_file("search.py", search);
	shell_file("write.sh", scenario);
	shell_file("home/my work/server.sh", server);
	EQUAL(shell(IN_PROJECT "sh ../../write.sh"), 0);
}

static const char *leaks_in(const char *files)
{
	char line[1000];

	snprintf(line, sizeof(line), IN_PROJECT "python3 ../../search.py %s", files);
	EQUAL(shell(line), 0);
	return shell_out();
}

static void expect_no_leak(const char *files)
{
	const char *leaks = leaks_in(files);

	if (leaks[0])
		fputs(leaks, stderr);
	CU_ASSERT_STRING_EQUAL(leaks, "");
}

static void a_failure_hides_values_and_paths(void)
{
	begin_project();
	EQUAL(shell(IN_PROJECT "ORDEAL_MASK_OUTPUT=1 " RUN "--junit j.xml --tap t.tap >log 2>&1"),
	      1);
	EQUAL(shell(IN_PROJECT "ls out > names; cd / && $ORDEAL report \"$OLDPWD/out/latest\" "
			       "--html \"$OLDPWD/page.html\""),
	      0);
	expect_no_leak("log names j.xml t.tap page.html out/latest/run.html " REPORT "*.md " REPORT
		       "*.sh " REPORT "*.txt " REPORT "*.yaml");
	EQUAL(shell(IN_PROJECT "for name in SHORT LOGGED per.node LINES AGENT OWN OPTION GROUP; do "
			       "for file in out/latest/run.html " REPORT "run.sh " REPORT
			       "scenario.yaml; do grep -q $name $file || exit; done; done"),
	      0);
	CONTAINS(shell_text("home/my work/" REPORT "log.txt"), "./server.sh ~/tool ");
	/* The user's own files keep the values, and the search can find them. */
	CONTAINS(leaks_in("out/latest/scenario.yaml"), "Zq-option");
	EQUAL(shell(IN_PROJECT "grep fingerprint out/latest/verdict.json > first; "
			       "$ORDEAL run out/latest/scenario.yaml" OPTIONS "; test $? = 1 && "
			       "grep fingerprint out/latest/verdict.json | cmp - first"),
	      0);
	shell_end();
}

static void a_pass_hides_values_and_paths(void)
{
	begin_project();
	EQUAL(shell(IN_PROJECT RUN "--set faults.2=null --viewer --junit j.xml --out ../../out"),
	      0);
	expect_no_leak("j.xml ../../out/latest/run.html");
	shell_end();
}

static void masking_damages_nothing(void)
{
	begin_project();
	shell_file("records.py",
		   "import base64, json, re, sys, zlib\n"
		   "packed = re.search(b'id=\"records\"[^>]*>([^<]*)', sys.stdin.buffer.read())\n"
		   "lines = zlib.decompress(base64.b64decode(packed[1])).splitlines()\n"
		   "assert all('kind' in json.loads(line) for line in lines) and lines\n");
	EQUAL(shell(IN_PROJECT RUN
		    "--set name=my-store --set server.env.NAME=my-store --junit j.xml "
		    "--set \"server.env.LOG='{\\\"format\\\": \\\"json\\\"}'\""),
	      1);
	EQUAL(shell(IN_PROJECT "python3 ../../records.py <out/latest/run.html && "
			       "grep -q 'classname=\"my-store' j.xml"),
	      0);
	shell_end();
}

static void indexes_hide_values_and_paths(void)
{
	begin_project();
	EQUAL(shell(IN_PROJECT
		    "export ORDEAL_MASK_OUTPUT=1; $ORDEAL sweep \"$PWD/s.yaml\" --jobs 1 "
		    "--seeds 1..1 --vary server.env.AXIS=one=Zq5,two=Zq6 " SETTINGS
		    "--junit sweep.xml > log 2>&1"),
	      1);
	expect_no_leak("log sweep.xml out/*/index.html out/*/runs/*/*/run.html");
	EQUAL(shell(IN_PROJECT "ORDEAL_MASK_OUTPUT=1 $ORDEAL merge out/*/sweep.db --junit "
			       "merge.xml > log 2>&1"),
	      1);
	expect_no_leak("log merge.xml");
	EQUAL(shell(IN_PROJECT "export ORDEAL_MASK_OUTPUT=1; $ORDEAL fuzz \"$PWD/s.yaml\" --jobs 1 "
			       "--runs 2 --shrink-budget 5 " SETTINGS
			       "--junit fuzz.xml > log 2>&1"),
	      1);
	expect_no_leak("log fuzz.xml found/index.html found/*/*/run.html found/*/*/report/*.yaml");
	CONTAINS(leaks_in("found/*.yaml"), "Zq-option");
	shell_end();
}

static void a_page_of_maelstrom_hides_the_path(void)
{
	begin_project();
	EQUAL(shell(IN_PROJECT "cp $BUILT/maelstrom/programs/ids . && PATH=$PATH:/Zq RUST_LOG=Zq "
			       "$ORDEAL maelstrom test -w echo --bin \"$PWD/ids\" --node-count 1 "
			       "--time-limit 2"),
	      1);
	expect_no_leak("out/latest/run.html");
	CONTAINS(leaks_in("out/latest/scenario.yaml"), "/Zq");
	shell_end();
}

static void a_shared_scenario_needs_its_values(void)
{
	begin_project();
	EQUAL(shell(IN_PROJECT RUN
		    "> log; cp " REPORT "scenario.yaml sent.yaml; "
		    "grep -n SHORT sent.yaml | sed 's/:.*/:/; s/^/sent.yaml:/' > place; "
		    "$ORDEAL run sent.yaml" OPTIONS "2> errors"),
	      2);
	EQUAL(shell(IN_PROJECT "grep -F \"$(cat place)\" errors | grep SHORT"), 0);
	EQUAL(shell(IN_PROJECT "$ORDEAL run s.yaml --set 'server.env.A=(hidden)'"), 2);
	EQUAL(shell(IN_PROJECT "sed -i 's/(hidden)/x/g' sent.yaml; $ORDEAL run sent.yaml" OPTIONS),
	      1);
	CONTAINS(shell_out(), "fatal: x is locked");
	shell_end();
}

static void the_script_takes_values_from_its_environment(void)
{
	REQUIRE("namespaces");
	begin_project();
	EQUAL(shell(IN_PROJECT RUN "> log; sh " REPORT "run.sh"), 2);
	CONTAINS(shell_err(), "ENV_per_node_2");
	EQUAL(shell(IN_PROJECT "sh " REPORT
			       "run.sh 2>&1 | sed -n \"/export/s/\\.\\.\\./'a b'/p\" > "
			       "values; . ./values; cd /; sh \"$OLDPWD/\"" REPORT "run.sh"),
	      1);
	CONTAINS(shell_out(), "fatal: a b is locked");
	/* The recipient has the project in another place. */
	EQUAL(shell(IN_PROJECT ". ./values; mkdir ../other; mv server.sh " REPORT " ../other; "
			       "cd ../other; sh report/run.sh"),
	      1);
	CONTAINS(shell_out(), "/other/server.sh");
	shell_end();
}

CU_TestInfo sharing_tests[] = {
	{"the files of a failure hide values and paths", a_failure_hides_values_and_paths},
	{"the files of a pass hide values and paths", a_pass_hides_values_and_paths},
	{"masking damages no record and no name", masking_damages_nothing},
	{"the files of a sweep and a search hide values and paths", indexes_hide_values_and_paths},
	{"a page of maelstrom hides the user's PATH", a_page_of_maelstrom_hides_the_path},
	{"a shared scenario is refused until it has its values",
	 a_shared_scenario_needs_its_values},
	{"the script takes the values from its environment",
	 the_script_takes_values_from_its_environment},
	CU_TEST_INFO_NULL,
};
