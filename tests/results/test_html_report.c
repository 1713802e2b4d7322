/* The page that `ordeal report --html` writes. */
#include "tests/tests.h"

#include "tests/results/fixture.h"

/* Returns true if the page has links, and each one names a file that exists. */
static bool links_resolve(const char *directory)
{
	char line[400];

	snprintf(line, sizeof(line),
		 "cd '%s' && grep -Eo '(src|href)=\"[^#\"]*\"' index.html | cut -d '\"' -f 2 | "
		 "sed 's/%%20/ /g; s/%%23/#/g' > links && test -s links && ! grep -E '^/|:' links "
		 "&& "
		 "while read -r link; do test -s \"$link\" || exit 1; done < links",
		 directory);
	return shell(line) == 0;
}

static void runs_and_comparisons(void)
{
	fixture_begin();
	EQUAL(shell("mkdir -p site/data && mv old-result 'site/data/a #1' && "
		    "$ORDEAL report site/data/a* site/data/a* --compare --out site/data/both "
		    "--html site/data/both/index.html"),
	      0);
	CONTAINS(shell_text("site/data/both/index.html"), "src=\"compare.svg\"");
	EQUAL(shell("$ORDEAL report site/data --plots cdf --html site/dat/index.html"), 0);
	CONTAINS(shell_out(), "page: site/dat/index.html\n");
	const char *page = shell_text("site/dat/index.html");

	CONTAINS(page, "src=\"../data/a%20%231/seed-1/cdf.svg\"");
	CONTAINS(page, "Latency distribution of the operations");
	CONTAINS(page, "src=\"../data/both/compare.svg\"");
	CONTAINS(page, "src=\"../data/both/tail.svg\"");
	CONTAINS(page, "<table>");
	CU_ASSERT_PTR_NULL(strstr(page, "latency.svg"));
	EQUAL(shell("mv site moved"), 0);
	CU_ASSERT(links_resolve("moved/dat"));
	shell_end();
}

static void text_is_escaped(void)
{
	fixture_begin();
	EQUAL(shell("sed -i 's/\"scenario\": \"[^\"]*/\"scenario\": \"<x>\\&/; "
		    "s/\"violation\": null/\"violation\": {\"judge\": \"<x>\", \"sentence\": "
		    "\"<x>\"}/; "
		    "s/\"replay\": \"/&<x>/' old-result/seed-1/verdict.json && "
		    "PATH=none $ORDEAL report old-result --html index.html"),
	      0);
	const char *page = shell_text("index.html");

	CONTAINS(page, "<h2>&lt;x&gt;&amp;, seed 1: holds</h2>");
	CONTAINS(page, "Scenario &lt;x&gt;&amp; (");
	CONTAINS(page, "Violation of &lt;x&gt;:</strong> &lt;x&gt;</p>");
	CONTAINS(page, "Reproduce: <code>&lt;x&gt;");
	CU_ASSERT_PTR_NULL(strstr(page, "<x>"));
	CONTAINS(page, "The latency plot was not rendered");
	CU_ASSERT(links_resolve("."));
	EQUAL(shell(": > old-result/seed-1/history.jsonl; PATH=none $ORDEAL report old-result "
		    "--html index.html"),
	      0);
	CONTAINS(shell_text("index.html"), "leaders.dat");
	CU_ASSERT_PTR_NULL(strstr(shell_text("index.html"), "latency.dat"));
	shell_end();
}

static void only_its_own_page_is_replaced(void)
{
	fixture_begin();
	EQUAL(shell("export PATH=none; $ORDEAL report old-result --html a.html && "
		    "$ORDEAL report old-result --html b.html && $ORDEAL report old-result --html "
		    "b.html"),
	      0);
	EQUAL(shell("cmp a.html b.html"), 0);
	shell_file("mine.html", "<!DOCTYPE html>\n<p>notes\n");
	EQUAL(shell("PATH=none $ORDEAL report old-result --html mine.html"), 2);
	CONTAINS(shell_err(),
		 "cannot write mine.html: it exists and is not a page written by Ordeal");
	CONTAINS(shell_text("mine.html"), "<p>notes");
	EQUAL(shell("PATH=none $ORDEAL report old-result nowhere --html partial.html"), 2);
	EQUAL(shell("test -e partial.html"), 1);
	shell_end();
}

CU_TestInfo html_report_tests[] = {
	{"a page links to the plots of runs and comparisons by relative paths",
	 runs_and_comparisons},
	{"a page escapes all text, and names a plot that was not rendered", text_is_escaped},
	{"a page is reproducible, and replaces only another page", only_its_own_page_is_replaced},
	CU_TEST_INFO_NULL,
};
