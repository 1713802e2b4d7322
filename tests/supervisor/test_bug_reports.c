/* The bug report of a server's violation. Its script really runs, outside the simulation. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN    "$ORDEAL run s.yaml --jobs 1 --no-plots "
#define REPORT "out/latest/report/"
/* Runs the command that the page gives. */
#define REPRODUCE "cd " REPORT " && sh -c \"$(sed -n 's/^    \\(sh run.sh\\)/\\1/p' report.md)\""

/* Writes a scenario without clients, whose servers run a script of sh. */
static void write_scenario(const char *script, const char *server, const char *rest)
{
	char text[4000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver:\n  ready: ready\n%s\n  files:\n"
		 "    /etc/store/store.conf: \"mode = careless\\n\"\n    start: |\n      %s\n"
		 "workload: {clients: 0}\nexpect: [safe]\nrun: {duration: 5s, safety_only: "
		 "true}\n%s\n",
		 server ? server : "  command: sh start", script, rest);
	shell_file("s.yaml", text);
}

/* It overwrites synced files without a sync, and refuses to start if it has lost a part. */
static const char careless_server[] =
	"if [ -e a ]; then [ $(cat ? | tr -d B | wc -c) = 0 ] || { echo \"fatal: damaged $(cat ? | "
	"cksum) on $(hostname), $(cat /etc/store/store.conf), user $(id -u)\"; exit 3; }; "
	"else for f in a b c d e f; do printf %8192s | tr ' ' A > $f; done; sync; "
	"printf %8192s | tr ' ' B > /tmp/new; for f in ?; do "
	"dd if=/tmp/new of=$f bs=2000 conv=notrunc status=none; done; fi; "
	"echo ready; exec sleep 100";

/* Compares the bytes that steps.txt calls lost with those that the saved files still have. */
static const char compare_losses[] =
	"import re\n"
	"steps = open('steps.txt').read()\n"
	"for name in 'abcdef':\n"
	"    expected = bytearray(b'B' * 8192)\n"
	"    for at, size, parts in re.findall('/node/' + name + r': \\w+ the write at offset '\n"
	"                                      r'(\\d+), length (\\d+)(.*)', steps):\n"
	"        whole = [(int(at), int(at) + int(size) - 1)]\n"
	"        for first, last in re.findall(r'(\\d+)-(\\d+)', parts) or whole:\n"
	"            expected[int(first):int(last) + 1] = b'A' * (int(last) + 1 - int(first))\n"
	"    assert open('disks/boot/n1/node/' + name, 'rb').read() == expected, name\n"
	"assert 'tore the write' in steps and 'lost the write' in steps\n";

static void run_careless_server(void)
{
	write_scenario(careless_server, NULL,
		       "cluster: {nodes: 1}\nfaults: [{at: 1s, power_cut: n1, for: 100ms}]");
	EQUAL(shell(RUN "--seed 1"), 1);
	CONTAINS(shell_out(), "bug report: out/s/seed-1/report/report.md");
}

static void the_lost_writes_match_the_disk(void)
{
	REQUIRE("supervisor");
	shell_begin();
	run_careless_server();
	shell_file("compare.py", compare_losses);
	EQUAL(shell("cd " REPORT " && python3 - < \"$OLDPWD/compare.py\""), 0);
	const char *page = shell_text(REPORT "report.md");

	CONTAINS(page, "prints the server's log and exit status");
	CONTAINS(page, "1.000000  inject: power_cut n1\n");
	CONTAINS(page, "1.100000  n1 restarts\n");
	CONTAINS(page, "     fatal: damaged ");
	CONTAINS(page, "    mode = careless\n");
	CU_ASSERT_PTR_NULL(strstr(page, "omits these faults")); /* The disks show the power cut. */
	EQUAL(shell("cp -a " REPORT " first && ORDEAL_SUPERVISOR=ptrace " RUN "--seed 1; "
		    "diff -r first " REPORT " && test ! -e out/s/seed-1-before"),
	      0);
	EQUAL(shell("sed -i s/power_cut/crash/ s.yaml && " RUN "--seed 2 --trace && "
		    "test ! -e out/s/seed-2/report"),
	      0);
	shell_end();
}

static void the_real_server_fails_alike(void)
{
	REQUIRE("supervisor namespaces");
	shell_begin();
	run_careless_server();
	EQUAL(shell(REPRODUCE " > \"$OLDPWD/real\""), 1);
	CONTAINS(shell_text("real"), "on n1, mode = careless, user 1000\n");
	CONTAINS(shell_text("real"), "exited with status 3");
	EQUAL(shell("grep -F \"$(grep -o 'fatal: .*' real)\" out/latest/node-log.txt"), 0);
	EQUAL(shell("sh " REPORT "run.sh --on n7"), 2);
	shell_end();
}

static void later_steps_are_repeated(void)
{
	REQUIRE("supervisor namespaces");
	shell_begin();
	write_scenario("mkfifo jobs; echo ready; read job < jobs; "
		       "seq 5000 > copy || { echo \"fatal: no room for $job\"; kill -SEGV $$; }; "
		       "sleep 100",
		       "  command: sh start\n"
		       "  commands: {copy: [sh, -c, 'echo \"$0\" > jobs', \"it's `id` $HOME\"]}",
		       "cluster: {nodes: 1}\nfaults: [{at: 100ms, full_disk: n1, for: 1s}, "
		       "{at: 200ms, run: n1, command: copy}]");
	EQUAL(shell(RUN "--seed 1"), 1);
	EQUAL(shell(REPRODUCE), 1);
	CONTAINS(shell_out(), "No space left on device");
	CONTAINS(shell_out(), "n1| fatal: no room for it's `id` $HOME\n");
	shell_end();
}

/* Redis refuses all writes after a failed sync, which the script cannot cause. */
static void omitted_faults_and_client_errors_are_listed(void)
{
	REQUIRE("supervisor redis");
	shell_begin();
	EQUAL(shell("$ORDEAL run \"$HERE\"/scenarios/bugs/redis-failed-snapshot.yaml --no-plots && "
		    "cp -a out/latest/report sent"),
	      0);
	const char *page = shell_text("sent/report.md");

	CONTAINS(page, "or a request fails");
	CONTAINS(page, "errors that clients got:\n\n    MISCONF ");
	CONTAINS(page, "faults:**\n\n    0.500 s: write_error 100% n1\n\nWith Ordeal");
	EQUAL(shell("cd sent && $ORDEAL run scenario.yaml --no-plots"), 0);
	CONTAINS(shell_out(), "finding: redis/liveness/no-response-after-heal");
	shell_end();
}

/* Each node appends to a file at each start. n3 exits later, while it is ready. */
static void the_disks_show_one_instant(void)
{
	REQUIRE("supervisor");
	shell_begin();
	write_scenario("echo >> starts; echo ready; sleep 0.5; echo >> ticks; "
		       "[ $(hostname) = n3 ] && sleep 3 && touch last && exit 1; exec sleep 100",
		       NULL,
		       "cluster: {nodes: 3}\nfaults: [{at: 1s, crash: n1, for: 100ms}, "
		       "{at: 2s, crash: n2, for: 100ms}]");
	EQUAL(shell(RUN "--seed 1"), 1);
	EQUAL(shell("cd " REPORT "disks && grep -c '' */*/node/starts boot/*/node/ticks && "
		    "ls */*/node/last"),
	      0);
	CU_ASSERT_STRING_EQUAL(
		shell_out(), "boot/n1/node/starts:2\nboot/n2/node/starts:1\nboot/n3/node/starts:1\n"
			     "failure/n1/node/starts:2\nfailure/n2/node/starts:2\n"
			     "failure/n3/node/starts:1\nother-boots/n1/node/starts:1\n"
			     "boot/n1/node/ticks:2\nboot/n2/node/ticks:1\nboot/n3/node/ticks:1\n"
			     "failure/n3/node/last\n");
	CONTAINS(shell_text(REPORT "report.md"), "when n2 restarted at 2.100 s");
	shell_end();
}

/* A link to the test's folder is replaced by a directory between two copies of the disk. */
static void unusual_files_stay_in_the_folder(void)
{
	REQUIRE("supervisor");
	shell_begin();
	write_scenario(
		"[ -e sparse ] && { rm d; mkdir d; echo x > d/escaped; "
		"printf 'fatal: ```\\r# <b>\\n'; exit 1; }; "
		"ln -s \"$1/outside\" d; echo x > sparse; truncate -s 1G sparse; ln sparse twin; "
		"chmod 640 sparse; truncate -s 100G huge; mkdir shut; touch shut/x \"$(printf "
		"'a\\nb\\377')\" setuid; chmod 4755 setuid; chmod 0 shut; echo ready; exec sleep "
		"100",
		"  command: sh start {{cwd}}",
		"cluster: {nodes: 1}\nfaults: [{at: 1s, crash: n1, for: 100ms}]");
	EQUAL(shell("mkdir outside; touch outside/kept; " RUN "--seed 1; " RUN "--seed 1"), 1);
	EQUAL(shell("ls outside out/s; cd " REPORT
		    "disks/boot/n1/node; test -L d && test -f a?b* && "
		    "test $(du -k sparse | cut -f1) -lt 1000 && stat -c '%a %h %s' sparse setuid"),
	      0);
	CONTAINS(shell_out(), "outside:\nkept\n");
	CONTAINS(shell_out(), "640 2 1073741824\n755 1 0\n");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "escaped"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "before"));
	CONTAINS(shell_text(REPORT "report.md"), "disks/boot/n1/node/huge is left out");
	CONTAINS(shell_text(REPORT "report.md"), "shut has another mode: 0700 in place of 0000");
	EQUAL(shell("grep '<b>' " REPORT "report.md | grep -v '^    '"), 1);
	EQUAL(shell("grep -c \"$(printf '\\r')\" " REPORT "report.md"), 1);
	shell_end();
}

static void names_and_values_stay_text(void)
{
	REQUIRE("supervisor");
	shell_begin();
	write_scenario(
		"[ -e booted ] && exit 1; f=$(printf 'a\\n\\nb'); touch booted \"$f\"; sync; "
		"seq 9000 > \"$f\"; echo ready; exec sleep 100",
		"  command: sh start\n  env: {ODD: a $(id)}",
		"cluster: {nodes: 1}\nfaults: [{at: 1s, power_cut: n1, for: 100ms}]");
	EQUAL(shell(RUN "--seed 2"), 1);
	CONTAINS(shell_text(REPORT "report.md"), "$ export 'ODD=a $(id)'\n");
	CONTAINS(shell_text(REPORT "steps.txt"), " /node/a??b: ");
	CONTAINS(shell_text(REPORT "log.txt"), "sector writes in /node/a??b");
	shell_end();
}

static void placeholders_are_expanded(void)
{
	REQUIRE("supervisor");
	shell_begin();
	write_scenario("echo ready; sleep 2", "  command: sh start\n  vars: {bin: /bin}",
		       "cluster: {nodes: 1}\n"
		       "faults: [{at: 1s, run: n1, command: '{{bin}}/echo {{node}} \"a > b\"'}]");
	EQUAL(shell(RUN "--seed 1"), 1);
	CONTAINS(shell_text(REPORT "report.md"), "inject: run n1\n");
	CONTAINS(shell_text(REPORT "report.md"), "n1 runs: /bin/echo n1 'a > b'\n");
	CONTAINS(shell_text(REPORT "report.md"), "n1: echo succeeded\n");
	EQUAL(shell("cd " REPORT " && grep -F '{{' report.md steps.txt log.txt run.sh"), 1);
	shell_end();
}

CU_TestInfo bug_reports_tests[] = {
	{"the listed lost writes match the saved disk", the_lost_writes_match_the_disk},
	{"the page's command makes the real server fail alike", the_real_server_fails_alike},
	{"the script repeats a full disk and a command", later_steps_are_repeated},
	{"the page lists client errors, and the faults that the script omits",
	 omitted_faults_and_client_errors_are_listed},
	{"the saved disks show one instant of the cluster", the_disks_show_one_instant},
	{"unusual files and text stay in their place", unusual_files_stay_in_the_folder},
	{"a file's name stays on its line, and a value in its quotes", names_and_values_stay_text},
	{"a command's placeholders are expanded", placeholders_are_expanded},
	CU_TEST_INFO_NULL,
};
