/* The examples in the help of each command exit with the status that their comments imply. */
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/commands/commands.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

/* The full level omits the commands whose examples are dear. */
static bool is_tried(const struct command *command)
{
	static const char *const quick[] = {"show", "fuzz", NULL};
	static const char *const dear[] = {"calibrate", "compare", "explore", "maelstrom",
					   "shrink",    "sweep",   "zoo",     NULL};

	return by_level(text_is_among(command->name, quick), !text_is_among(command->name, dear),
			true);
}

static void every_example_works(void)
{
	struct text line = {0};

	text_add(&line, "$HERE/tests/cli/help_examples.sh");
	for (const struct command *const *command = commands; *command; command++)
		if (is_tried(*command))
			text_add(&line, " %s", (*command)->name);
	shell_begin();
	EQUAL(shell(line.bytes), 0);
	fputs(shell_out(), stdout);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
	free(line.bytes);
}

CU_TestInfo help_examples_tests[] = {{"every example works", every_example_works},
				     CU_TEST_INFO_NULL};
