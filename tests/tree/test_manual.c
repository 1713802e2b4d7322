/* The README and the manual: their commands work, their links resolve, and they are complete. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

static void readme_commands_work(void)
{
	follow_page("README.md", 0, 1, 2);
	EQUAL(shell("test $(wc -w <$HERE/README.md) -le 1000"), 0);
	shell_end();
}

static void getting_started_commands_work(void)
{
	follow_page("sim/docs/getting-started.md", 1, 6, 10);
	shell_end();
}

static void history_commands_work(void)
{
	REQUIRE("viewer");
	follow_page("sim/docs/histories.md", 2, 2, 2);
	follow_page("sim/docs/reference/models.md", 1, 1, 2);
	follow_page("sim/docs/reference/maelstrom-workloads.md", 1, 1, 1);
	follow_page("sim/docs/reference/isolation-levels.md", 0, 2, 1);
	shell_end();
}

/* Fails if the script prints anything. It runs at the top of the source tree. */
static void expect_silence(const char *script)
{
	shell_begin();
	shell_file("script", script);
	EQUAL(shell("cd $HERE/ && sh \"$T/script\" 2>&1"), 0);
	printf("%s", shell_out());
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

/*
 * Defines the shell function `broken_links PATH...`. It prints each relative link or image, in the
 * Markdown files below the paths, whose file or heading does not exist.
 */
#define BROKEN_LINKS                                                                               \
	"anchors() {\n"                                                                            \
	"  sed -n '/^```/,/^```/d; s/^##* //p' $1 | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9_\\n-'\n"     \
	"}\n"                                                                                      \
	"broken_links() {\n"                                                                       \
	"  find \"$@\" -name '*.md' | while read -r page; do\n"                                    \
	"    grep -o ']([^): ]*)' $page | tr -d '])(' | sort -u |\n"                               \
	"    while IFS='#' read -r to part; do\n"                                                  \
	"      target=${page%/*}/${to:-${page##*/}}\n"                                             \
	"      [ -e $target ] || { echo \"$page: no file $to\"; continue; }\n"                     \
	"      [ -z \"$part\" ] || anchors $target | grep -qx -e $part ||\n"                       \
	"        echo \"$page: no $to#$part\"\n"                                                   \
	"    done\n"                                                                               \
	"  done\n"                                                                                 \
	"}\n"

static void broken_links_are_reported(void)
{
	shell_begin();
	shell_file("script", BROKEN_LINKS "broken_links . | LC_ALL=C sort\n");
	shell_file("a.md", "# A `title`\n[1](#a-title) [2](b.md#here) [3](https://example.com)\n"
			   "![4](c.svg) [5](b.md#comment) [6](#here)\n");
	shell_file("b.md", "```sh\n# comment\n```\n## Here\n");
	EQUAL(shell("sh script 2>&1"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "./a.md: no #here\n./a.md: no b.md#comment\n"
					    "./a.md: no file c.svg\n");
	shell_end();
}

static void links_resolve(void)
{
	expect_silence(BROKEN_LINKS
		       "broken_links ./README.md sim protocols scenarios reports tests\n");
}

static void installed_links_resolve(void)
{
	expect_silence(BROKEN_LINKS
		       "set -e\n"
		       "VERSION=1 sim/packaging/install.sh install $T/stage /usr $ORDEAL >$T/log\n"
		       "diff -r -x generate.sh sim/docs $T/stage/usr/share/ordeal/sim/docs\n"
		       "cd $T/stage/usr/share/ordeal\n"
		       "set +e\n"
		       "broken_links .\n");
}

/*
 * A bookmark or a script may name any of these pages, which release 1.3.0 installed. A page that
 * moves leaves a short one behind, which links to the new place.
 */
static void released_pages_remain(void)
{
	expect_silence(
		"for page in architecture benchmarks checkers clusters commands \\\n"
		"  commit-protocols compatibility coordination cost-model exploring \\\n"
		"  external-nodes faults fuzzing getting-started glossary gray-failures \\\n"
		"  histories invariants layered-protocols leaderless libraft maelstrom \\\n"
		"  metrics nemesis output-files papers plots plugin-api protocols \\\n"
		"  replication-protocols scenarios servers slow-nodes storage-studies \\\n"
		"  storage studies sweeps testing-a-library trace-format viewer wide-area \\\n"
		"  workloads writing-a-protocol zoo; do\n"
		"  [ -s sim/docs/$page.md ] || echo \"missing: $page.md\"\n"
		"done\n");
}

/*
 * Follows links from the README through the pages of the manual, and through no other file.
 * They must reach every page, except those that have moved, which they must not reach.
 */
static void every_page_is_reachable(void)
{
	expect_silence(
		"visit() {\n"
		"  echo $1 >>$T/seen\n"
		"  for to in $(grep -o ']([^):# ]*\\.md' $1 | cut -c 3- | sort -u); do\n"
		"    page=$(realpath -sm --relative-to=. $(dirname $1)/$to)\n"
		"    case $page in sim/docs/*) grep -qxF $page $T/seen || visit $page; esac\n"
		"  done\n"
		"}\n"
		"visit README.md\n"
		"grep -rl --include='*.md' '^This page has moved to ' sim/docs >$T/moved\n"
		"grep -xFf $T/seen $T/moved | sed 's/^/moved, but still linked: /'\n"
		"find sim/docs -name '*.md' | grep -vxF -f $T/seen -f $T/moved |\n"
		"  sed 's/^/not reachable: /'\n");
}

/* Split a longer guide by the reader's task, or move its tables to sim/docs/reference. */
static void guides_are_short(void)
{
	expect_silence("for page in sim/docs/*.md; do\n"
		       "  words=$(wc -w <$page)\n"
		       "  [ $words -le 3500 ] || echo \"$page has $words words\"\n"
		       "done\n");
}

/* One command of reports/README.md copies all images named raft-election-*. */
static void every_image_is_used_and_has_a_command(void)
{
	expect_silence(
		"for image in reports/story/*.svg; do\n"
		"  grep -rqF \"$image)\" README.md sim/docs scenarios ||\n"
		"    echo \"not used: $image\"\n"
		"  name=$(basename $image .svg | sed 's/^raft-election-.*/raft-election-*/')\n"
		"  tr ' /.;' '\\n' <reports/README.md | grep -qxF \"$name\" ||\n"
		"    echo \"no command: $image\"\n"
		"done\n");
}

static void standard_terms_are_found(void)
{
	expect_silence("for term in 'fsync latency' 'one-way packet loss' 'exit code' \\\n"
		       "  'suppress a known failure' 'columns of runs.csv' 'clock skew' \\\n"
		       "  'reproduce a failure' 'minimize a failure' 'membership change' \\\n"
		       "  'which invariants are checked' 'performance regression' coverage; do\n"
		       "  grep -rqF \"$term\" sim/docs || echo \"not found: $term\"\n"
		       "done\n");
}

CU_TestInfo manual_tests[] = {
	{"the README's commands print what it shows", readme_commands_work},
	{"the commands of Getting started print what it shows", getting_started_commands_work},
	{"the commands of Checking histories print what it shows", history_commands_work},
	{"the link check reports missing files, images and headings", broken_links_are_reported},
	{"every link in a Markdown file resolves", links_resolve},
	{"every link in the installed manual resolves", installed_links_resolve},
	{"every page of release 1.3.0 keeps its name", released_pages_remain},
	{"links lead from the README to every page of the manual", every_page_is_reachable},
	{"no guide has more than 3,500 words", guides_are_short},
	{"every image is used, and a documented command regenerates it",
	 every_image_is_used_and_has_a_command},
	{"a search for a standard term finds its topic", standard_terms_are_found},
	CU_TEST_INFO_NULL,
};
