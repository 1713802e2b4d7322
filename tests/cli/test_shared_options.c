/* Options that several commands share: `--json` of fuzz, `--fail-fast`, and the groups of help. */
#include <jansson.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

#define FUZZ "$ORDEAL fuzz --protocol raft --jobs 1 --runs 30 --shrink-budget 200 --json "
#define BUG  "--bug raft.ignores-log --fail-fast "

static json_t *run_for_json(const char *line, int status)
{
	EQUAL(shell(line), status);
	json_t *document = json_loads(shell_out(), 0, NULL);

	CU_ASSERT_PTR_NOT_NULL_FATAL(document);
	EQUAL(json_integer_value(json_object_get(document, "status")), status);
	return document;
}

static void fuzz_prints_its_totals(void)
{
	json_int_t runs = 0, events = 0;
	json_t *findings = NULL;
	char totals[100];

	shell_begin();
	json_t *document = run_for_json(FUZZ, 0);

	EQUAL(json_unpack(document, "{s:I, s:I, s:o, s:{s:{}}}", "runs", &runs, "events", &events,
			  "findings", &findings, "checkers", "linearizability"),
	      0);
	EQUAL(runs, 30);
	CU_ASSERT(json_is_array(findings) && !json_array_size(findings));
	EQUAL(shell("$ORDEAL fuzz --protocol raft --jobs 1 --runs 30 --verbose"), 0);
	snprintf(totals, sizeof(totals), " %" JSON_INTEGER_FORMAT " events\n", events);
	CONTAINS(shell_out(), totals);
	CONTAINS(shell_out(), "PASS: no findings in 30 runs\n");
	EQUAL(shell(FUZZ "--junit -"), 2);
	EQUAL(shell(FUZZ "--worlds"), 2);
	json_decref(document);
	shell_end();
}

static void a_finding_can_be_reproduced_and_suppressed(void)
{
	const char *id = "", *checker = "", *command = "";
	int known = true;
	char line[1000];

	shell_begin();
	json_t *document = run_for_json(FUZZ BUG, 1);

	EQUAL(json_unpack(document, "{s:[{s:s, s:s, s:s, s:b}]}", "findings", "finding", &id,
			  "checker", &checker, "reproduce", &command, "known", &known),
	      0);
	CU_ASSERT(!known);
	CU_ASSERT_FATAL(strncmp(command, "ordeal run ", strlen("ordeal run ")) == 0);
	snprintf(line, sizeof(line), "$ORDEAL%s --no-plots", command + strlen("ordeal"));
	EQUAL(shell(line), 0); /* The scenario of a planted bug expects its violation. */
	CONTAINS(shell_out(), id);
	shell_file("known", checker);
	json_decref(document);
	shell(FUZZ BUG "--known known");
	CONTAINS(shell_out(), "\"known\": true");
	shell_end();
}

static void both_spellings_stop_a_run_at_the_first_failure(void)
{
#define RUN                                                                                        \
	"$ORDEAL run raft/majority-partition --bug raft.serves-stale-reads --seeds 1..9 --jobs 1 " \
	"--no-plots --json "
	shell_begin();
	EQUAL(shell(RUN "--fail-fast"), 1);
	CONTAINS(shell_out(), "\"run\": 1,");
	EQUAL(shell(RUN "--stop-on-violation"), 1);
	CONTAINS(shell_out(), "\"run\": 1,");
	shell_end();
}

static void help_groups_the_commands(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL help"), 0);
	CONTAINS(shell_out(), "\nTest:\n  ordeal run ");
	CONTAINS(shell_out(), "\nSearch:\n  ordeal fuzz ");
	CONTAINS(shell_out(), "\nResults:\n  ordeal view ");
	CONTAINS(shell_out(), "\nReference:\n  ordeal list ");
	shell_end();
}

CU_TestInfo shared_options_tests[] = {
	{"fuzz --json has the totals of the text", fuzz_prints_its_totals},
	{"a finding of fuzz --json can be reproduced and suppressed",
	 a_finding_can_be_reproduced_and_suppressed},
	{"both spellings stop a run at the first failure",
	 both_spellings_stop_a_run_at_the_first_failure},
	{"help groups the commands by task", help_groups_the_commands},
	CU_TEST_INFO_NULL,
};
