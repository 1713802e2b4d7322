/* The data directory, the shipped scenarios, and the project that `ordeal init` writes. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

#define INSTALLED "'new [place]/bin/ordeal'"
/* The project's Makefile must find Ordeal without the test runner's variables. */
#define MAKE "env -u ORDEAL -u MAKEFLAGS make -s FUZZ_RUNS=10 "

/* Installs Ordeal and then moves the installation. */
static void install_and_move(void)
{
	EQUAL(shell("(cd $HERE/ && VERSION=1 sim/packaging/install.sh install '' $T/old $ORDEAL) "
		    "&& "
		    "mv old 'new [place]'"),
	      0);
}

static void data_dir_follows_the_executable(void)
{
	shell_begin();
	EQUAL(shell("test \"$($ORDEAL --data-dir)\" -ef $HERE/"), 0);
	install_and_move();
	EQUAL(shell("ln -s " INSTALLED " link && ./link --data-dir"), 0);
	CONTAINS(shell_out(), "/new [place]/share/ordeal\n");
	EQUAL(shell("./link list scenarios"), 0);
	CONTAINS(shell_out(), "\nraft/majority-partition   A partition ");
	EQUAL(shell("rm -r 'new [place]/share' && ./link --data-dir"), 2);
	CONTAINS(shell_err(), "cannot find the data directory");
	EQUAL(shell("./link list scenarios"), 2);
	EQUAL(shell("./link init project"), 2);
	EQUAL(shell("test -e project"), 1);
	EQUAL(shell("./link run $HERE/scenarios/raft/calm.yaml --seed 1 --until 1s --no-plots"), 0);
	shell_end();
}

static void commands_accept_shipped_names(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL lint raft/calm"), 0);
	EQUAL(shell("$ORDEAL fuzz raft/chaos --runs 1"), 0);
	EQUAL(shell("$ORDEAL shrink zoo/01-vote-not-persisted --seed 1"), 0);
	EQUAL(shell("$ORDEAL run zoo/01-vote-not-persisted --no-plots >first"), 0);
	CONTAINS(shell_text("first"), "/ordeal run zoo/01-vote-not-persisted --seed 1\n");
	EQUAL(shell("mkdir elsewhere && cd elsewhere && "
		    "eval \"$(sed -n 's/^ *reproduce  *//p' ../first) --no-plots\""),
	      0);
	CONTAINS(shell_out(), "seed 1 violated vote-once, as expected");
	shell_end();
}

static void existing_file_wins(void)
{
	shell_begin();
	EQUAL(shell("mkdir raft && echo 'not a scenario' >raft/calm && $ORDEAL lint raft/calm"), 2);
	CONTAINS(shell_err(), "raft/calm:1:1: error:");
	EQUAL(shell("rm raft/calm && mkdir raft/calm && $ORDEAL lint raft/calm"), 0);
	shell_end();
}

static void wrong_names_get_suggestions(void)
{
	static const struct {
		const char *line, *message;
	} cases[] = {
		{"$ORDEAL run raft/clam", " raft/calm?"},
		{"$ORDEAL fuzz raft/clam", " raft/calm?"},
		{"$ORDEAL run raft/calm.yaml", " raft/calm?"},
		{"$ORDEAL run scenarios/raft/calm.yaml", " raft/calm?"},
		{"$ORDEAL run zzzzzz", "see: ordeal list scenarios"},
		{"$ORDEAL run calm.yaml", "No such file"},
		{"$ORDEAL run ./raft/calm", "No such file"},
		{"$ORDEAL run raft/../raft/calm", "No such file"},
		{"$ORDEAL raft/calm", "ordeal run raft/calm"},
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(shell(cases[i].line), 2);
		CONTAINS(shell_err(), cases[i].message);
	}
	EQUAL(shell("test -e out"), 1);
	shell_end();
}

static void shipped_baselines_are_read_but_not_written(void)
{
	shell_begin();
	install_and_move();
	EQUAL(shell("cp -r 'new [place]/share/ordeal/scenarios' before"), 0);
	EQUAL(shell(INSTALLED
		    " run raft/idle --no-plots --verbose | grep -E ' baseline.* met(:|$)'"),
	      0);
	EQUAL(shell(INSTALLED " run raft/flaky-links --save-baseline"), 2);
	CONTAINS(shell_err(), "does not change the shipped scenario raft/flaky-links");
	EQUAL(shell("diff -r 'new [place]/share/ordeal/scenarios' before"), 0);
	shell_end();
}

static void project_passes_and_detects_its_bug(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init \"it's/a project\""), 0);
	CONTAINS(shell_out(), "make -C 'it'\\''s/a project' test\n");
	EQUAL(shell("mv it*/a* 'a project' && cd a* && echo 'plots: []' >>scenario.yaml"), 0);
	EQUAL(shell(MAKE "-C 'a project' test CFLAGS='-Wall -Wextra -Wconversion -Werror'"), 0);
	CONTAINS(shell_out(), "PASS: safe, linearizable and live in 10 runs");
	CONTAINS(shell_out(), "10 runs, ");
	CONTAINS(shell_out(), "no findings");
	EQUAL(shell(MAKE "-C 'a project' test BUG=primary-backup.reads-from-backup"), 2);
	CONTAINS(shell_out(), " violated linearizability");
	CONTAINS(shell_out(), "reproduce ./ordeal run scenario.yaml --bug ");
	EQUAL(shell(MAKE "-C 'a project' test BUG=primary-backup.sends-unsynced"), 2);
	CONTAINS(shell_out(), " violated primary-syncs-first");
	EQUAL(shell("sed -i 's/env_is_quorum(.*)/holders != 0/' a*/protocol.c && " MAKE
		    "-C a* test"),
	      2);
	CONTAINS(shell_out(), " violated commit-durable");
	/* An included file can change while protocol.c does not. */
	EQUAL(shell("cd a* && echo '#error edited' >own.h && " MAKE "CPPFLAGS='-include own.h'"),
	      2);
	CONTAINS(shell_err(), "edited");
	CONTAINS(shell_text("a project/.gitignore"), "/ordeal\n");
	CONTAINS(shell_text("a project/.github/workflows/ci.yml"), "ORDEAL_SOURCE: ''");
	shell_end();
}

static void project_works_with_an_installation(void)
{
	shell_begin();
	install_and_move();
	EQUAL(shell(INSTALLED " init x && " MAKE "-C x fuzz"), 0);
	CONTAINS(shell_out(), "no findings");
	/* After a move, the link dangles and the Makefile falls back on PATH. */
	EQUAL(shell("mv 'new [place]' newer && " MAKE "-C x clean && "
		    "PATH=$T/newer/bin:$PATH " MAKE "-C x fuzz"),
	      0);
	CONTAINS(shell_out(), "no findings");
	shell_end();
}

static void init_never_overwrites(void)
{
	shell_begin();
	EQUAL(shell("mkdir x && echo mine >x/README.md && ln -s nowhere x/Makefile"), 0);
	EQUAL(shell("$ORDEAL init x"), 2);
	CONTAINS(shell_err(), "x/README.md already exists");
	CONTAINS(shell_err(), "x/Makefile already exists");
	EQUAL(shell("LC_ALL=C ls -A x && cat x/README.md"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "Makefile\nREADME.md\nmine\n");
	EQUAL(shell("mkdir y && cd y && echo mine >notes && $ORDEAL init . && test -s notes"), 0);
	EQUAL(shell("$ORDEAL init y/"), 2);
	EQUAL(shell("$ORDEAL init"), 2);
	EQUAL(shell("$ORDEAL init ''"), 2);
	EQUAL(shell("$ORDEAL init a b"), 2);
	shell_end();
}

static void failed_init_leaves_nothing(void)
{
	shell_begin();
	EQUAL(shell("mkdir x && : >x/.github && $ORDEAL init x"), 2);
	CONTAINS(shell_err(), "/x/.github/workflows: Not a directory");
	EQUAL(shell("ls -A x"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), ".github\n");
	EQUAL(shell("trap '' XFSZ; ulimit -f 1; $ORDEAL init new/project"), 2);
	CONTAINS(shell_err(), "cannot write new/project/protocol.c");
	EQUAL(shell("test -e new"), 1);
	shell_end();
}

static void shown_scenarios_are_valid(void)
{
	shell_begin();
	EQUAL(shell("for file in $(grep -l reference= $HERE/scenarios/*/*.yaml); do "
		    "$ORDEAL show $file >mine.yaml && $ORDEAL lint mine.yaml || exit; done"),
	      0);
	EQUAL(shell("mkdir 'a \"b' && cp $HERE/scenarios/storage/stale-reads.* a* && "
		    "$ORDEAL show a*/*.yaml >mine.yaml && $ORDEAL lint mine.yaml"),
	      0);
	shell_end();
}

CU_TestInfo shipped_tests[] = {
	{"the data directory is found relative to the executable", data_dir_follows_the_executable},
	{"commands accept the name of a shipped scenario", commands_accept_shipped_names},
	{"an existing file wins over a shipped name", existing_file_wins},
	{"a wrong name gets a suggestion", wrong_names_get_suggestions},
	{"shipped baselines are read but not written", shipped_baselines_are_read_but_not_written},
	{"a new project passes, and fails with its planted bug",
	 project_passes_and_detects_its_bug},
	{"a new project works with an installed Ordeal", project_works_with_an_installation},
	{"init never overwrites a file", init_never_overwrites},
	{"init removes its files after an error", failed_init_leaves_nothing},
	{"a shown sweep finds the files beside its original", shown_scenarios_are_valid},
	CU_TEST_INFO_NULL,
};
