/* The ID and the report of a plug-in's fatal signal name the function. */
#include "tests/cli/shell.h"
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

#include "sim/run/verdict/finding.h"
#include "sim/world/guard/crash.h"

#define EARLIER_ID "mine/protocol-crashed/fatal-signal/dccad9a0"
#define FUZZ                                                                                       \
	"$ORDEAL fuzz mine.yaml --plugin ./mine.so --jobs 1 --runs 1 --shrink-budget 1 --known "   \
	"known"

static void build(const char *call, const char *flags)
{
	char command[200];

	plug_in_write(
		"#include <string.h>\n"
		"static char *volatile nowhere;\n"
		"static void first(void) { *nowhere = 1; }\n"
		"static void second(void) { volatile size_t size = strlen(nowhere); }\n"
		"static void endless(volatile char *p) { char c = *p; endless(&c); *p = c; }\n",
		call, ".state_size = 8");
	snprintf(command, sizeof(command),
		 "rm -rf found; cc -I\"$HERE\" -w -shared -fPIC %s mine.c -o mine.so", flags);
	EQUAL(shell(command), 0);
}

static void functions_have_distinct_ids(void)
{
	shell_begin();
	shell_file("mine.yaml", mine_yaml);
	shell_file("known", "");
	build("first();", "-g -O2");
	EQUAL(shell(FUZZ), 1);
	CONTAINS(shell_out(), "at first (mine.c:4)");
	EQUAL(shell("sed -n 's/^# Finding: //p' found/*.yaml > known"), 0);
	CONTAINS(shell_text("known"), EARLIER_ID ".");
	build("first();", "-O0");
	EQUAL(shell(FUZZ), 0);
	build("second();", "-g -O2");
	EQUAL(shell(FUZZ), 1);
	CONTAINS(shell_out(), "at second (mine.c:5)");
	EQUAL(shell("sed -i 's/dccad9a0\\.[0-9a-f]*/dccad9a0/' found/*.yaml && $ORDEAL run "
		    "found/*.yaml --jobs 1 --no-plots"),
	      1);
	shell_file("known", EARLIER_ID);
	EQUAL(shell(FUZZ), 0);
	build("endless(state);", "-g");
	EQUAL(shell("ulimit -Ss 8192; " FUZZ), 0);
	CONTAINS(shell_out(), "known " EARLIER_ID ", in 1 run");
	shell_end();
}

static void the_function_follows_an_earlier_tag(void)
{
	char subject[CRASH_SUBJECT_MAX] = "no ?";
	struct finding_key earlier, key, parsed;

	crash_add_tag(subject, "\xC3\xA9", 2, 0);
	finding_key_set(&earlier, "mine", "protocol-crashed", "assertion-failed", subject);
	crash_add_function(subject, "main.first");
	finding_key_set(&key, "mine", "protocol-crashed", "assertion-failed", subject);
	CU_ASSERT(finding_matches(&earlier, &key));
	CU_ASSERT(!finding_matches(&key, &earlier));
	CU_ASSERT(finding_key_parse(&parsed, key.id));
}

CU_TestInfo crash_sites_tests[] = {
	{"two functions have distinct IDs, which the ID of 1.5.0 matches",
	 functions_have_distinct_ids},
	{"the function follows an earlier tag", the_function_follows_an_earlier_tag},
	CU_TEST_INFO_NULL};
