/* Only `ordeal explain` gives the line that declares a checker inapplicable. */
#include "sim/check/check.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

/* Each node votes twice in a term. The file `members` is added to the hello reply. */
static void write_program(void)
{
	shell_begin();
	shell_file("node.sh",
		   "exec <&3 >&4; read -r event\n"
		   "echo '{'$(cat members)'\"version\":1,\"name\":\"twice\",\"timeout\":100000000,"
		   "\"observes\":[\"voted\"]}'\n"
		   "vote='{\"do\":\"observe\",\"type\":\"voted\",\"fields\":'\n"
		   "while read -r event; do echo \"[$vote[1,0]},$vote[1,1]}]\"; done\n");
	shell_file("twice.yaml", "scenario: 1\nname: twice\n"
				 "cluster: {exec: sh node.sh, nodes: 2, app: register}\n"
				 "run: {duration: 100ms, seeds: 1}\n");
}

static void the_line_is_in_the_language_of_the_sdk(void)
{
	static const char *const cases[][2] = {
		{"\"sdk\":\"python\",", " inapplicable_checkers=[\"vote-once\"],\n"},
		{"\"sdk\":\"go\",", " InapplicableCheckers: []string{\"vote-once\"},\n"},
		{"\"sdk\":\"java\",", " .inapplicableCheckers(\"vote-once\")\n"},
		{"\"sdk\":\"rust\",", " inapplicable_checkers: &[\"vote-once\"],\n"},
		{"\"inapplicable_checkers\":[\"log-terms\"],",
		 " \"inapplicable_checkers\": [\"log-terms\", \"vote-once\"],\n"},
	};
	const size_t last = sizeof(cases) / sizeof(cases[0]) - 1;

	write_program();
	for (size_t i = 0; i <= last; i++) {
		shell_file("members", cases[i][0]);
		EQUAL(shell("$ORDEAL explain vote-once"), 0);
		CU_ASSERT(i == last || strstr(shell_out(), cases[i][1]));
		EQUAL(shell("$ORDEAL explain twice/vote-once --exec 'sh node.sh'"), 0);
		CONTAINS(shell_out(), "a correct design may differ");
		CONTAINS(shell_out(), cases[i][1]);
	}
	/* With the line, only a property fails, and it has no such advice. */
	shell_file("members", cases[last][1]);
	EQUAL(shell("$ORDEAL run twice.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "finding twice/liveness/");
	EQUAL(shell("$ORDEAL explain liveness"), 0);
	CU_ASSERT(!strstr(shell_out(), "inapplicable"));
	shell_end();
}

static void reports_only_point_to_the_advice(void)
{
	static const char *const commands[] = {
		"$ORDEAL run twice.yaml --no-plots",
		"$ORDEAL fuzz --exec 'sh node.sh' --runs 1 --jobs 1",
		"$ORDEAL explore --protocol synod --bug synod.minority-quorum --requests 1"};

	write_program();
	shell_file("members", "");
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		EQUAL(shell(commands[i]), 1);
		CONTAINS(shell_out(), "ordeal explain ");
		CU_ASSERT(!strstr(shell_out(), "inapplicable"));
	}
	EQUAL(shell("$ORDEAL explain synod/shows-safe"), 0);
	CONTAINS(shell_out(), "To exclude a fault: ");
	CONTAINS(shell_out(),
		 " .inapplicable_checkers = (const char *const[]){\"shows-safe\", NULL},\n");
	shell_end();
}

static void every_rule_may_be_declared_inapplicable(void)
{
	char members[4096] = "\"inapplicable_checkers\":[", *end = members + strlen(members);

	for (unsigned i = 0; i < JUDGES_BUILTIN; i++)
		if (judges[i].checks == ALGORITHM_RULE)
			end += sprintf(end, "\"%s\",", judges[i].name);
	sprintf(end - 1, "],");
	write_program();
	shell_file("members", members);
	EQUAL(shell("$ORDEAL run twice.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "finding twice/liveness/");
	shell_end();
}

CU_TestInfo rule_advice_tests[] = {
	{"the line is in the language of the sdk", the_line_is_in_the_language_of_the_sdk},
	{"reports only point to the advice", reports_only_point_to_the_advice},
	{"every rule may be declared inapplicable", every_rule_may_be_declared_inapplicable},
	CU_TEST_INFO_NULL,
};
