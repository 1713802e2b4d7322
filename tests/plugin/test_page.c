/* The pages README.md and protocols/WRITING.md. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

static void write_a_protocol(void)
{
	follow_page("protocols/WRITING.md", 9, 6, 14);
	shell_end();
}

static void what_the_readme_shows(void)
{
	follow_page("README.md", 2, 7, 8);
	EQUAL(shell("$ORDEAL lint mine.yaml"), 0);
	CONTAINS(shell_out(), "mine.yaml: sound");
	shell_end();
}

CU_TestInfo page_tests[] = {
	{"the page `write a protocol` is followed to the letter", write_a_protocol},
	{"what README.md shows is what is printed", what_the_readme_shows},
	CU_TEST_INFO_NULL,
};
