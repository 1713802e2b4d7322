/* Reads the log and the faults in the result folder of an external program. */
#include "sim/base/text_buffer.h"
#include "sim/results/formats/program_errors.h"
#include "sim/results/formats/verdict_load.h"
#include "sim/results/io/node_log.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

static void log_lines_are_parsed(void)
{
	static const char *const others[] = {"",
					     "[lines are omitted here]",
					     "   1.250000 #317 n2",
					     "   1.250000 #317 n",
					     "   1.250000 317 n2 a",
					     "  -1.250000 #317 n2 a",
					     "99999999999999999999.000000 #1 n1 a"};
	struct node_log_line line;

	CU_ASSERT_FATAL(node_log_parse("  12.000080 #317 n10   2.000000 #1 n1 a", &line));
	EQUAL(line.time_us, 12000080);
	EQUAL(line.event, 317);
	EQUAL(line.node, 10);
	CU_ASSERT_STRING_EQUAL(line.text, "  2.000000 #1 n1 a");
	CU_ASSERT_FATAL(node_log_parse("86400.000000 #0 n0 ", &line));
	CU_ASSERT_STRING_EQUAL(line.text, "");
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		CU_ASSERT_FALSE(node_log_parse(others[i], &line));
}

static void expect_power_cut(const char *violation)
{
	char verdict[1000], printed[1000] = "";
	FILE *out = fmemopen(printed, sizeof(printed), "w");

	shell_begin();
	snprintf(verdict, sizeof(verdict), "{\"inputs\": {}, \"violation\": {%s}}", violation);
	shell_file("verdict.json", verdict);
	program_errors_print(out, getenv("T"), true, false);
	fclose(out);
	CU_ASSERT_STRING_EQUAL(printed, "  power cut at 1.001 s: lost a write\n"
					"  fault: power_cut n0 at 1.001 s\n");
	shell_end();
}

static void faults_come_from_fields(void)
{
	expect_power_cut(
		"\"led_to\": [\"   0.500000       3  ## n1 notes: lost the vote\"], \"faults\": ["
		"{\"time\": 1001000000, \"lost_write\": true, \"what\": \"lost a write\"},"
		"{\"time\": 1001000000, \"lost_write\": false, \"what\": \"power_cut n1\"}]");
}

static void faults_of_earlier_releases_are_read(void)
{
	expect_power_cut("\"led_to\": [\"   1.001000       7  ## n1 notes: lost a write\","
			 "\"   1.001000       7  ## fault begins: power_cut n1\","
			 "\"   2.000000       8  n1  -> c1  refusal: ## fault begins: crash\","
			 "\"   2.000000       9  ## n1 notes: client: it notes: lost all\"]");
}

#define LOSS "{\"lost_write\": true, \"what\": \"lost a write\"},"

static void losses_hide_no_fault(void)
{
	char printed[1000] = "";
	FILE *out = fmemopen(printed, sizeof(printed), "w");

	shell_begin();
	shell_file("verdict.json",
		   "{\"inputs\": {}, \"violation\": {\"faults\": [" LOSS LOSS LOSS LOSS
		   "{\"what\": \"power_cut n1\"}]}}");
	program_errors_print(out, getenv("T"), false, false);
	fclose(out);
	CONTAINS(printed, "fault: power_cut n1");
	shell_end();
}

/* Returns the violation as verdict_load() completes it. The caller frees it. */
static json_t *loaded_violation(const char *members)
{
	char *text = text_printf("{\"violation\": {%s}}", members);

	shell_begin();
	shell_file("verdict.json", text);
	json_t *verdict = verdict_load(getenv("T"));
	json_t *violation = json_incref(json_object_get(verdict, "violation"));

	json_decref(verdict);
	free(text);
	shell_end();
	return violation;
}

#define LINES                                                                                      \
	"\"led_to\": [\"   1.000000       7  ## further losses are in node-log.txt\","             \
	"\"   2.000000       8  n1     crashed in on_timer (mine.c:3)\"]"

static void only_old_verdicts_are_searched(void)
{
	json_t *old = loaded_violation(LINES);
	json_t *current = loaded_violation(LINES ", \"stack_start\": null");

	EQUAL(json_integer_value(json_object_get(old, "stack_start")), 1);
	CU_ASSERT(json_is_true(json_object_get(old, "further_losses")));
	CU_ASSERT(json_is_null(json_object_get(current, "stack_start")));
	CU_ASSERT_PTR_NULL(json_object_get(current, "further_losses"));
	json_decref(current);
	json_decref(old);
}

static void the_lines_after_a_fatal_error_are_printed(void)
{
	char printed[2000] = "";
	FILE *out = fmemopen(printed, sizeof(printed), "w");

	shell_begin();
	shell_file("verdict.json", "{\"violation\": {\"judge\": \"protocol-crashed\", "
				   "\"process\": \"n1\", \"time\": 1000000000}}");
	EQUAL(shell("{ printf 'serving\\nSTORE PANIC\\n!!!\\n\\nthe vote file is empty\\n\\n'; "
		    "seq -f 'dump %g.' 200; } | sed 's/^/   1.000000 #1 n1 /' >node-log.txt"),
	      0);
	program_errors_print(out, getenv("T"), false, false);
	fclose(out);
	CONTAINS(printed, "STORE PANIC");
	CONTAINS(printed, "the vote file is empty");
	CONTAINS(printed, "dump 200.");
	CU_ASSERT(!strstr(printed, "dump 100."));
	shell_end();
}

CU_TestInfo program_errors_tests[] = {
	{"lost writes do not displace a finding's faults", losses_hide_no_fault},
	{"the lines of node-log.txt are parsed, and others are refused", log_lines_are_parsed},
	{"a finding's faults come from fields", faults_come_from_fields},
	{"a finding of an earlier release lists its faults, and no quoted ones",
	 faults_of_earlier_releases_are_read},
	{"only an old verdict's lines are searched for its stack and losses",
	 only_old_verdicts_are_searched},
	{"the lines after a fatal error are printed, despite a long dump",
	 the_lines_after_a_fatal_error_are_printed},
	CU_TEST_INFO_NULL,
};
