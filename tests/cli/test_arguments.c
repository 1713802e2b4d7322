/* Options without their values, and the limit on seeds. */
#include "tests/tests.h"

#include "sim/cli/commands/commands.h"
#include "tests/cli/shell.h"

enum { LINE_SIZE = 300 };

static void an_option_is_not_a_value(void)
{
	char line[LINE_SIZE];
	unsigned checked = 0;

	shell_begin();
	for (const struct command *const *command = commands; *command; command++)
		for (const struct flag *flag = (*command)->flags; flag->name; flag++) {
			if (!flag->argument)
				continue;
			snprintf(line, sizeof(line), "$ORDEAL %s --%s --help", (*command)->name,
				 flag->name);
			EQUAL(shell(line), 2);
			snprintf(line, sizeof(line), "--%s needs a value", flag->name);
			CONTAINS(shell_err(), line);
			checked++;
		}
	CU_ASSERT(checked > 50);
	EQUAL(shell("$ORDEAL run raft/calm --tap -h"), 2);
	EQUAL(shell("$ORDEAL run --tap -- raft/calm"), 2);
	EQUAL(shell("ls | grep ."), 1);
	shell_end();
}

static void values_may_start_with_a_dash(void)
{
	shell_begin();
	shell_file("read.edn", "{:process 0 :type :invoke :f :read :value nil}\n"
			       "{:process 0 :type :ok :f :read :value -1}\n");
	EQUAL(shell("$ORDEAL check read.edn --initial -1"), 3);
	EQUAL(shell("$ORDEAL check read.edn --initial -2"), 1);
	EQUAL(shell("$ORDEAL run raft/calm --seed 1 --until 10ms --no-plots --allow-unknown "
		    "--tap - --junit=--j --out -o; test -s ./--j && test -d ./-o"),
	      0);
	CONTAINS(shell_out(), "TAP version");
	shell_end();
}

static void a_scenario_has_at_most_a_billion_seeds(void)
{
	shell_begin();
	shell_file("a.yaml", "scenario: 1\nname: a\ncluster: {protocol: raft, nodes: 1, app: kv}\n"
			     "run: {duration: 1s, seeds: 1..1000000001}\n");
	EQUAL(shell("$ORDEAL lint a.yaml"), 2);
	CONTAINS(shell_err(), "a.yaml:4:28: error: seeds:");
	CONTAINS(shell_err(), "more than a billion seeds");
	EQUAL(shell("$ORDEAL lint a.yaml --set run.seeds=0..1000000000"), 2);
	EQUAL(shell("$ORDEAL lint a.yaml --set run.seeds=2..1000000001"), 0);
	shell_end();
}

static void help_says_that_plugins_run(void)
{
	shell_begin();
	EQUAL(shell("for name in run fuzz shrink sweep zoo show view; do $ORDEAL help "
		    "$name | "
		    "tr '\\n' ' ' | grep -qE 'names a plug-in.* runs (its|that) code' || exit; "
		    "done"),
	      0);
	shell_end();
}

/* Ajv's strict mode rejects a keyword that draft-07 lacks. */
static void help_names_the_schema_extension(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL schema | grep -q '\"enumDescriptions\"'"), 0);
	EQUAL(shell("$ORDEAL help schema | tr '\\n' ' '"), 0);
	CONTAINS(shell_out(), "`enumDescriptions`");
	CONTAINS(shell_out(), "`strict: false`");
	shell_end();
}

static void a_binary_file_is_not_quoted(void)
{
	static const char *const names[] = {"run", "fuzz", "lint", "shrink",
					    "sweep --vary disk.sync=1ms,2ms"};
	char line[LINE_SIZE];

	shell_begin();
	EQUAL(shell("printf '\\177ELF\\2\\1\\1\\0' >plugin.so; printf 'SQLite\\0\\20\\0' >a.db; "
		    "printf 'name: \\265\\355\\n' >latin.yaml"),
	      0);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		snprintf(line, sizeof(line), "$ORDEAL %s ./plugin.so", names[i]);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), "--plugin");
		CU_ASSERT_PTR_NULL(strstr(shell_err(), "ELF"));
	}
	EQUAL(shell("$ORDEAL fuzz a.db"), 2);
	CONTAINS(shell_err(), "this is a binary file");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "SQLite"));
	EQUAL(shell("$ORDEAL lint latin.yaml"), 2);
	CONTAINS(shell_err(), "  name: ?"
			      "?\n");
	shell_end();
}

CU_TestInfo arguments_tests[] = {
	{"no option takes the next option as its value", an_option_is_not_a_value},
	{"negative numbers, - and --flag=--value are values", values_may_start_with_a_dash},
	{"a scenario has at most a billion seeds", a_scenario_has_at_most_a_billion_seeds},
	{"the help of each command says that a named plug-in runs", help_says_that_plugins_run},
	{"the help names the keyword that the schema adds to draft-07",
	 help_names_the_schema_extension},
	{"a binary file given as a scenario is not quoted", a_binary_file_is_not_quoted},
	CU_TEST_INFO_NULL,
};
