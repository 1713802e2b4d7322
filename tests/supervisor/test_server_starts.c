/* Whether a crashed server starts again, and which programs its start script finds. */
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN  "$ORDEAL run s.yaml --jobs 1 --no-plots "
#define FUZZ "$ORDEAL fuzz s.yaml --jobs 1 --shrink-budget 1 "
/* Release 1.6.0 prints this ID for each of these exits. */
#define ID "server/protocol-crashed/program-exited/79e60aad.575849d9"

/* The server exits if the shell's `condition` holds. $n is the number of the boot. */
static void write_server(const char *condition)
{
	char *text = text_printf(
		"scenario: 1\nname: s\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
		"run: {duration: 3s}\nfaults: [{at: 1s, crash: n1, for: 100ms}]\nnemesis: []\n"
		"expect: [safe, live]\nserver:\n  command: sh start\n  ready: serving\n"
		"  files:\n    start: |\n      echo >> boots; n=$(wc -l < boots)\n"
		"      if %s; then echo 'Error: the leader closed the connection'; exit 1; fi\n"
		"      echo serving; exec sleep 1000\n",
		condition);

	shell_file("s.yaml", text);
	free(text);
}

/* Runs a command, and joins the lines of its two outputs. */
static int joined(const char *command)
{
	char *text = text_printf("%s >all 2>&1; s=$?; tr -s ' \\n' '  ' <all; exit $s", command);
	const int status = shell(text);

	free(text);
	return status;
}

static void a_deliberate_exit_names_restart_on(void)
{
	shell_begin();
	write_server("[ $n = 2 ]");
	EQUAL(joined(RUN), 1);
	CONTAINS(shell_out(), "n1 starts again");
	CONTAINS(shell_out(), "server.restart_on");
	CONTAINS(shell_out(), ID " ");
	CONTAINS(shell_text("out/latest/report/report.md"), "n1 starts again");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"restart\": \"works\"");
	EQUAL(joined("$ORDEAL explain " ID), 0);
	CONTAINS(shell_out(), "can start again");
	CONTAINS(shell_out(), "server.restart_on");
	EQUAL(shell(RUN "--set server.restart_on=^Error"), 3);
	shell_end();
}

static void restarts_are_classified(void)
{
	static const char *const cases[][2] = {
		{"[ $n = 1 ]", "starts again"},
		{"[ $n -le 3 ]", "starts again"},
		{"[ $(date +%S) -lt 6 ]", "starts again"},
		{"[ $n = 2 ] && kill -SEGV $$", "starts again after a restart last lines"},
		{"[ $n = 2 ] && echo serving && sleep 4", "starts again"},
		{"[ $n -ge 2 ] && echo serving && sleep 4", "cannot start again"},
		{"[ $n -ge 2 ] && sleep 10 && [ $n = 2 ]", "starts again"},
		{"[ $n -ge 2 ]", "cannot start again"},
		{"[ $n -ge 2 ] && echo serving && sleep 1", "cannot start again"},
		{"[ $n = 3 ] && sleep 999 || [ $n = 2 ]", "does not become ready"},
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		write_server(cases[i][0]);
		EQUAL(joined(RUN), 1);
		CONTAINS(shell_out(), cases[i][1]);
	}
	shell_end();
}

static void a_server_that_never_starts_is_a_mistake_of_the_scenario(void)
{
	shell_begin();
	write_server("true");
	EQUAL(joined(RUN), 2);
	CONTAINS(shell_out(), "never started");
	CONTAINS(shell_out(), "Error: the leader closed the connection");
	EQUAL(joined(FUZZ "--runs 2"), 2);
	EQUAL(shell("test ! -e found"), 0);
	/* The other files still run. */
	EQUAL(joined(RUN " raft --seed 1"), 2);
	CONTAINS(shell_out(), "1 of 2 scenarios passed");
	/* A failure that depends on the seed is a bug. */
	write_server(
		"[ -s id ] || { od -An -N1 -tu1 /dev/urandom > id; sync; }; [ $(cat id) -lt 90 ]");
	EQUAL(shell("for seed in $(seq 12); do " RUN "--seed $seed; status=$?; "
		    "test $status = 0 || exit $status; done"),
	      1);
	/* A server that was ready once has a bug, even without a fault. */
	write_server("[ $n -ge 2 ] || { echo serving; sleep 0.5; }");
	EQUAL(joined(RUN), 1);
	shell_end();
}

/* The seed decides whether the same exit occurs once, or in every later boot. */
static void a_transient_crash_hides_no_permanent_one(void)
{
	shell_begin();
	write_server("[ $n = 2 ] && [ $(od -An -N1 -tu1 /dev/urandom) -lt 100 ] && :>broken; "
		     "[ $n = 2 -o -e broken ]");
	/* The first run of this search is transient, and a later one is permanent. */
	EQUAL(shell("for seed in $(seq 20); do " FUZZ "--seed $seed --runs 1 --found g$seed >log; "
		    "grep -q 'n1 starts again' log || continue; " FUZZ "--seed $seed --runs 3 "
		    "--found f$seed --db $seed.db >log; grep -q 'n1 cannot start again' log && "
		    "mv $seed.db both.db && break; done"),
	      0);
	EQUAL(shell("$ORDEAL merge both.db --json"), 1);
	CONTAINS(shell_out(), "\"restart\": \"fails\"");
	CONTAINS(shell_out(), "\"" ID "\"");
	EQUAL(joined("$ORDEAL run --no-plots $(grep -o ' f[0-9]*/.*yaml' log | tail -1)"), 1);
	CONTAINS(shell_out(), "cannot start again");
	CONTAINS(shell_text("out/latest/report/report.md"), "n1 cannot start again");
	shell_file("known", ID "\n");
	EQUAL(shell(RUN "--known known"), 0);
	shell_end();
}

static void a_script_that_misses_the_users_program_causes_a_warning(void)
{
	shell_begin();
	write_server("false");
	EQUAL(shell("mkdir old && cp /bin/false old/sleep && cp /bin/true old/own-tool"), 0);
	EQUAL(joined("PATH=$PWD/old:$PATH " RUN "--set 'server.seed=[[sh, -c, sleep 1]]'"), 0);
	CONTAINS(shell_out(), "/old/sleep; scripts get a fixed PATH, so set server.env.PATH");
	EQUAL(joined("PATH=$PWD/old:$PATH " RUN "--set 'server.seed=[[sh, -c, own-tool]]'"), 2);
	CONTAINS(shell_out(), "did not find own-tool");
	EQUAL(joined("PATH=$PWD/old:$PATH " RUN "--set server.env.PATH=/usr/bin:/bin"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "fixed PATH"));
	shell_end();
}

CU_TestInfo server_starts_tests[] = {
	{"a deliberate exit names restart_on", a_deliberate_exit_names_restart_on},
	{"restarts are classified", restarts_are_classified},
	{"a server that never starts is a mistake of the scenario",
	 a_server_that_never_starts_is_a_mistake_of_the_scenario},
	{"a transient crash hides no permanent one", a_transient_crash_hides_no_permanent_one},
	{"a script that misses the user's program causes a warning",
	 a_script_that_misses_the_users_program_causes_a_warning},
	CU_TEST_INFO_NULL};
