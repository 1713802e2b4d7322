/* A user's text leaves every result file valid and complete. awkward_text.py has the cases. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define SCRIPT "python3 $HERE/tests/results/awkward_text.py $ORDEAL run check"

static void result_files_are_valid(void)
{
	shell_begin();
	const int status = shell(
		by_level(false, true, true) ? SCRIPT " plots stall fuzz sweep calibrate" : SCRIPT);

	if (status != 0)
		printf("\n%s%s", shell_out(), shell_err());
	EQUAL(status, 0);
	shell_end();
}

CU_TestInfo awkward_text_tests[] = {
	{"result files are valid with any text of a user", result_files_are_valid},
	CU_TEST_INFO_NULL,
};
