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
	CONTAINS(shell_out(), "bug report out/s/seed-1/report/report.md");
}

static void the_lost_writes_match_the_disk(void)
{
	REQUIRE("x86-64");
	shell_begin();
	run_careless_server();
	EQUAL(shell("$ORDEAL $(sed -n '$s/.*`ordeal \\(.*\\)`.$/\\1/p' " REPORT "report.md)"), 0);
	CONTAINS(shell_out(), "protocol-crashed (checker)");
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
	REQUIRE("x86-64 namespaces");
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
	REQUIRE("x86-64 namespaces");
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

/* Redis refuses all writes after a failed sync. */
static void client_errors_are_listed(void)
{
	REQUIRE("x86-64 redis");
	shell_begin();
	EQUAL(shell("$ORDEAL run \"$HERE\"/scenarios/bugs/redis-failed-snapshot.yaml --no-plots && "
		    "cp -a out/latest/report sent"),
	      0);
	const char *page = shell_text("sent/report.md");

	CONTAINS(page, "or a request fails");
	CONTAINS(page, "errors that clients got:\n\n    MISCONF ");
	CONTAINS(page, "after the heal succeeded");
	CONTAINS(shell_text("sent/run.sh"), "fail_syncs n1\n\tsleep 0.500\n\toperator");
	EQUAL(shell("cd sent && $ORDEAL run scenario.yaml --no-plots"), 0);
	CONTAINS(shell_out(), "finding redis/liveness/no-response-after-heal");
	shell_end();
}

/* Each node appends to a file at each start. n3 exits later, while it is ready. */
static void the_disks_show_one_instant(void)
{
	REQUIRE("x86-64");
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
	REQUIRE("x86-64");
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
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(
		"[ -e booted ] && exit 1; f=$(printf 'a\\n\\nb'); touch booted \"$f\"; sync; "
		"seq 9000 > \"$f\"; echo ready; exec sleep 100",
		"  command: sh start\n  env: {ODD $(id): a}",
		"cluster: {nodes: 1}\nfaults: [{at: 1s, power_cut: n1, for: 100ms}]");
	EQUAL(shell(RUN "--seed 2"), 1);
	CONTAINS(shell_text(REPORT "report.md"), "$ export 'ODD $(id)=(hidden)'\n");
	CONTAINS(shell_text(REPORT "steps.txt"), " /node/a??b: ");
	CONTAINS(shell_text(REPORT "log.txt"), "sector writes in /node/a??b");
	shell_end();
}

static void placeholders_are_expanded(void)
{
	REQUIRE("x86-64");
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

#define ONE_NODE  "cluster: {nodes: 1}\n"
#define POWER_CUT ONE_NODE "faults: [{at: 1s, power_cut: n1, for: 100ms}]"
#define SET_UP    "  command: sh start\n  setup: [[sh, -c, 'seq 9999 | head -c 4096 | tee a > b']]"
#define ONCE(script)                                                                               \
	"[ -e booted ] && exit 1; touch booted; sync; " script "; echo ready; exec sleep 99"
#define DIRECT "dd if=/dev/zero of=a count=1 oflag=direct conv=notrunc"

static void the_page_says_what_the_failure_needs(void)
{
	static const struct {
		const char *script, *rest, *said[3];
		bool has_caveat;
	} cases[] = {{ONCE(DIRECT "; sync b"),
		      POWER_CUT,
		      {"Only on two devices", "`journaled`", "tee a > b'  # once"},
		      true},
		     {ONCE("sync b; " DIRECT),
		      POWER_CUT,
		      {"loses unsynced data:\n      /node/a\n", "only a fix of recovery"},
		      false},
		     {ONCE("for f in $(seq 30); do : > $f; done; sync; tee $(seq 30) < a > b"),
		      POWER_CUT,
		      {"as zeros:", "within a 4 KiB page"},
		      true},
		     {ONCE("mv a c"),
		      ONE_NODE "faults: [{at: 7s, power_cut: n1, for: 1s}]",
		      {"Only XFS"},
		      true},
		     {ONCE("mv a c"), POWER_CUT, {"Yes, until the next commit"}, false},
		     {ONCE("echo >> b; mv a c; sync -d b"), POWER_CUT, {"Both commit whole"}, true},
		     {ONCE("echo >> a; mv a b; sync ."), POWER_CUT, {"only starts"}, false},
		     {ONCE("mv a c"),
		      ONE_NODE "faults: [{at: 1s, crash: n1, for: 1s}]",
		      {"No unsynced change was lost"},
		      false},
		     {"echo ready; mv a c; mv c a; sync . || kill -SEGV $$; sleep 99",
		      ONE_NODE "faults: [{after: call rename, nth: 2, write_error: n1}]",
		      {"(nth: 2, counted from 0.000 s)", "n1 fails to sync /node\n",
		       "omits these faults"},
		      true}};

	REQUIRE("x86-64");
	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		write_scenario(cases[i].script, SET_UP, cases[i].rest);
		/* Some power cuts lose nothing. */
		shell("for seed in $(seq 9); do " RUN "--set run.duration=9s --seed $seed > log; "
		      "grep -Eq 'lost|crash|fails' " REPORT "steps.txt && break; done; cat log");
		EQUAL(strstr(shell_out(), "ext4 or XFS may not") != NULL, cases[i].has_caveat);
		for (size_t k = 0; k < 3 && cases[i].said[k]; k++)
			CONTAINS(shell_text(REPORT "report.md"), cases[i].said[k]);
	}
	shell_end();
}

static void minimization_prefers_a_kill(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(ONCE("true"), NULL, POWER_CUT);
	EQUAL(shell("$ORDEAL shrink s.yaml --jobs 1 --shrink-budget 1000"), 0);
	CONTAINS(shell_out(), "crash: n1");
	shell_end();
}

/* The replacements of the program fail with the reported status, cannot run, and are missing. */
static void a_server_that_cannot_start_is_no_failure(void)
{
	REQUIRE("x86-64 namespaces");
	shell_begin();
	write_scenario("echo ready; sleep 0.1; echo ERROR planted; exit 1", "  command: toy start",
		       ONE_NODE);
	shell("d=$(mktemp -d /tmp/toy.XXXXXX); cp /bin/sh $d/toy; PATH=$d:$PATH " RUN "> log; "
	      "for change in touch 'cp /bin/false' 'chmod -x' rm; do $change $d/toy; "
	      "sh " REPORT "run.sh --wait 30 > log 2>&1; printf $?; done; rmdir $d");
	CU_ASSERT_STRING_EQUAL(shell_out(), "1222");
	shell_end();
}

static void failing_syncs_are_repeated_and_a_node_stays_down(void)
{
	REQUIRE("x86-64 namespaces strace");
	shell_begin();
	write_scenario(
		"mkfifo jobs; echo ready; read job < jobs; sync start || kill -SEGV $$; sleep 99",
		NULL,
		"cluster: {nodes: 2}\nfaults: [{at: 1s, crash: n2}, {at: 1s, crash: n1, for: 1s}, "
		"{at: 2100ms, write_error: n1}, {at: 2200ms, run: n1, command: [sh, -c, echo > "
		"jobs]}]");
	EQUAL(shell(RUN), 1);
	EQUAL(shell("sh " REPORT "run.sh --wait 30"), 1);
	CONTAINS(shell_out(), "Input/output error");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "n2: starting"));
	shell_end();
}

static void the_steps_show_roles_and_a_partial_heal(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("echo ready; sleep {{id}}; echo leads {{id}}; sleep 5; exit 1",
		       "  command: sh start\n  roles: {leader: 'leads ([0-9])'}\n  survives: "
		       "{restart: false}",
		       "cluster: {nodes: 3}\nfaults: [{at: 1500ms, isolate: n1}]");
	EQUAL(shell(RUN
		    "--set run.heal_mode=core --set run.heal=4s --set run.duration=9s --seed 11"),
	      1);
	const char *page = shell_text(REPORT "report.md");

	CONTAINS(page, " n1; n1 is leader\n");
	CONTAINS(page, "n2: becomes leader in term 2\n");
	CONTAINS(page, "n1 cut off; it stays so");
	CU_ASSERT_PTR_NULL(strstr(page, "end of:"));
	shell_end();
}

/* The client takes each successful write for a mismatch. */
static void the_steps_show_a_failed_comparison(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("\"$HERE\"/tests/search/programs/prepare.sh server none"), 0);
	EQUAL(shell(RUN "--seed 1 --set 'workload.mix={cas: 100%}' --set 'server.client.cas={path: "
			"\"/write/{{key}}/{{value}}?{{expected}}\", mismatch: ^200}'"),
	      1);
	CONTAINS(shell_text(REPORT "report.md"), "-> comparison failed");
	shell_end();
}

/* The client takes the last write of k0 for a failed comparison, but a final read sees it. */
static void the_steps_have_every_operation_on_the_key(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("\"$HERE\"/tests/search/programs/prepare.sh server none && "
		    "sed -i '/^workload/d' s.yaml && "
		    "op() { echo \"  - {at: ${1}0ms, client: c1, asks: n1, to: $2}\"; } && "
		    "{ printf 'workload:\\n  clients: 1\\n  keys: 2\\n  script:\\n'; "
		    "for i in $(seq 20 2 38); do op $i 'write k0'; "
		    "op $((i + 1)) 'read k1'; done; op 45 'cas k0'; } >>s.yaml"),
	      0);
	EQUAL(shell(RUN "--seed 1 --set 'server.client.cas={path: "
			"\"/write/{{key}}/{{value}}?{{expected}}\", mismatch: ^200}'"),
	      1);
	EQUAL(shell("test $(grep -c ': write k0 ' " REPORT "report.md) = 10"), 0);
	EQUAL(shell("grep 'read k1' " REPORT "steps.txt"), 1);
	shell_end();
}

static void the_steps_show_the_grant_of_a_lease(void)
{
	REQUIRE("x86-64 etcd");
	shell_begin();
	EQUAL(shell("$ORDEAL run bugs/etcd-stalled-leader --jobs 1 --no-plots && cd " REPORT " && "
		    "owner=$(sed -n 's/.*renew -> ok.*\\(\"owner\":[0-9]*,\\).*/\\1/p' steps.txt) "
		    "&& "
		    "grep \"acquire.*${owner:?}\" report.md"),
	      0);
	shell_end();
}

static void the_page_shows_statements_and_levels(void)
{
	REQUIRE("x86-64 postgres");
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nserver:\n"
		   "  seed: initdb -D data -U postgres -A trust --no-sync --no-locale "
		   "--wal-segsize=1\n"
		   "  command: postgres -D data --shared_buffers=8MB\n  ready: ready to accept\n"
		   "  client: {type: postgres, isolation: repeatable-read}\n" ONE_NODE
		   "run: {duration: 2s, safety_only: true}\n"
		   "workload:\n  clients: 2\n  isolation: [serializable]\n  script:\n"
		   "  - {at: 500ms, client: c1, asks: n1, to: append k2 = 1}\n"
		   "  - {at: 1s, client: c1, asks: n1, to: get k0 + pause 90ms + append k1 = 2}\n"
		   "  - {at: 1030ms, client: c2, asks: n1, to: get k1 + append k0 = 3}\n");
	EQUAL(shell(RUN), 1);
	CONTAINS(shell_text(REPORT "report.md"),
		 "Requested isolation level: REPEATABLE READ\n"
		 "    Checked isolation level: serializable\n    create: CREATE TABLE");
	CONTAINS(shell_text(REPORT "report.md"), "microseconds: [0,90000,0]");
	shell("awk '$1 >= 1 && $4 == \"n1>\" { printf \"%s %s \", $2, $5 }' " REPORT "steps.txt");
	CU_ASSERT_STRING_EQUAL(shell_out(), "c1 BEGIN c1 SELECT c2 SET c2 BEGIN c2 SELECT c2 "
					    "INSERT c2 COMMIT; c1 INSERT c1 COMMIT; ");
	shell_end();
}

CU_TestInfo bug_reports_tests[] = {
	{"the listed lost writes match the saved disk", the_lost_writes_match_the_disk},
	{"the page's command makes the real server fail alike", the_real_server_fails_alike},
	{"the script repeats a full disk and a command", later_steps_are_repeated},
	{"the page lists client errors", client_errors_are_listed},
	{"the saved disks show one instant of the cluster", the_disks_show_one_instant},
	{"unusual files and text stay in their place", unusual_files_stay_in_the_folder},
	{"a file's name stays on its line, and a variable in its quotes",
	 names_and_values_stay_text},
	{"a command's placeholders are expanded", placeholders_are_expanded},
	{"the page says what the failure needs", the_page_says_what_the_failure_needs},
	{"minimization prefers a kill", minimization_prefers_a_kill},
	{"a server that cannot start is no failure", a_server_that_cannot_start_is_no_failure},
	{"failing syncs are repeated and a node stays down",
	 failing_syncs_are_repeated_and_a_node_stays_down},
	{"the steps show roles and a partial heal", the_steps_show_roles_and_a_partial_heal},
	{"the steps show a failed comparison", the_steps_show_a_failed_comparison},
	{"the steps show the grant of a lease", the_steps_show_the_grant_of_a_lease},
	{"the page shows statements and levels", the_page_shows_statements_and_levels},
	{"the steps have every operation on the key", the_steps_have_every_operation_on_the_key},
	CU_TEST_INFO_NULL,
};
