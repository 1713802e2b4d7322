/* The README and the manual: their commands work, their links resolve, and they are complete. */
#include "tests/tests.h"

#include <fnmatch.h>
#include <glob.h>
#include <limits.h>

#include "sim/base/text.h"
#include "tests/cli/shell.h"
#include "tests/plugin/page.h"
#include "tests/tree/markdown.h"

static void readme_commands_work(void)
{
	follow_page("README.md", 0, 3, 6);
	EQUAL(shell("test $(wc -w <$HERE/README.md) -lt 1100"), 0);
	shell_end();
}

static void getting_started_commands_work(void)
{
	REQUIRE("viewer");
	follow_page("sim/docs/getting-started.md", 1, 6, 12);
	shell_end();
}

static void history_commands_work(void)
{
	REQUIRE("viewer");
	follow_page("sim/docs/histories.md", 2, 2, 2);
	shell_end();
}

static void exploration_examples_work(void)
{
	follow_page("sim/docs/exploring.md", 0, 2, 7);
	shell_end();
}

static void server_examples_work(void)
{
	follow_page("sim/docs/servers.md", 2, 2, 10);
	follow_page("sim/docs/reference/server-clients.md", 1, 1, 3);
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

/* Prints and frees the errors. */
static void expect_no_errors(struct text *errors)
{
	if (errors->size)
		printf("\n%s", errors->bytes);
	EQUAL(errors->size, 0);
	free(errors->bytes);
}

static const char *text_of(json_t *page)
{
	return json_string_value(json_object_get(page, "text"));
}

/* Returns the README and the manual. */
static json_t *load_manual(void)
{
	json_t *pages = json_object();

	markdown_load(pages, "README.md");
	markdown_load(pages, "sim/docs");
	CU_ASSERT(json_object_size(pages) > 50);
	return pages;
}

/* Returns the broken links in the test's own folder. */
static struct text check_temporary_links(void)
{
	json_t *pages = json_object();
	struct text errors = {0};

	markdown_load(pages, getenv("T"));
	CU_ASSERT(json_object_size(pages) > 0);
	markdown_check_links(pages, &errors);
	json_decref(pages);
	return errors;
}

static void broken_links_are_reported(void)
{
	shell_begin();
	shell_file("a.md", "# A `title`\n[1](#a-title) [2](b.md#here) [3](https://example.com)\n"
			   "![4](c.svg) [5](b.md#comment) [6](#here)\n");
	shell_file("b.md", "```sh\n# comment\n```\n## Here\n");
	struct text errors = check_temporary_links();

	CU_ASSERT_PTR_NOT_NULL_FATAL(errors.bytes);
	CONTAINS(errors.bytes, "/a.md: no #here\n");
	CONTAINS(errors.bytes, "/a.md: no b.md#comment\n");
	CONTAINS(errors.bytes, "/a.md: no file c.svg\n");
	EQUAL(text_line_count(errors.bytes), 3);
	free(errors.bytes);
	shell_end();
}

static void links_resolve(void)
{
	static const char *const roots[] = {"README.md", "sim",     "protocols",
					    "scenarios", "reports", "tests"};
	json_t *pages = json_object();
	struct text errors = {0};

	for (size_t i = 0; i < sizeof(roots) / sizeof(roots[0]); i++)
		markdown_load(pages, roots[i]);
	markdown_check_links(pages, &errors);
	expect_no_errors(&errors);
	json_decref(pages);
}

static void installed_manual_is_whole(void)
{
	shell_begin();
	EQUAL(shell("cd $HERE/ && VERSION=1 sim/packaging/install.sh install $T /usr $ORDEAL"), 0);
	EQUAL(shell("diff -r -x generate.sh -x '*.py' $HERE/sim/docs usr/share/ordeal/sim/docs"),
	      0);
	struct text errors = check_temporary_links();

	expect_no_errors(&errors);
	shell_end();
}

/* Marks the pages that at most `depth` links lead to from `path`. */
static void mark_reached(json_t *pages, const char *path, unsigned depth)
{
	json_t *page = json_object_get(pages, path), *target;
	const char *link;

	if (!page || json_object_get(page, "reached"))
		return;
	json_object_set_new(page, "reached", json_true());
	if (!depth)
		return;
	json_object_foreach (json_object_get(page, "links"), link, target)
		mark_reached(pages, json_string_value(target), depth - 1);
}

/* Links from `start` must reach every page of the manual, through no other file. */
static void expect_all_reached(const char *start, unsigned depth)
{
	json_t *pages = load_manual(), *page;
	struct text errors = {0};
	const char *path;

	mark_reached(pages, start, depth);
	json_object_del(pages, "README.md");
	json_object_foreach (pages, path, page)
		if (!json_object_get(page, "reached"))
			text_add(&errors, "%s does not lead to %s\n", start, path);
	expect_no_errors(&errors);
	json_decref(pages);
}

static void every_page_is_reachable(void)
{
	expect_all_reached("README.md", UINT_MAX);
}

static void contents_list_every_page(void)
{
	expect_all_reached("sim/docs/contents.md", 1);
}

static void the_map_has_every_folder(void)
{
	char *map = markdown_read("sim/README.md"), link[PATH_MAX];
	glob_t folders = {0};

	EQUAL(glob("sim/*/", 0, NULL, &folders), 0);
	for (size_t i = 0; i < folders.gl_pathc; i++) {
		snprintf(link, sizeof(link), "](%s", folders.gl_pathv[i] + strlen("sim/"));
		CONTAINS(map, link);
	}
	globfree(&folders);
	free(map);
}

/* The changelog is not a guide. */
static void the_guides_together_are_short(void)
{
	expect_silence("cd sim/docs\n"
		       "words=$(sed '/^<!-- generated: /,/^<!-- end gen/d' $(ls *.md | grep -vx "
		       "changelog.md) | wc -w)\n"
		       "[ $words -le 20000 ] || echo \"the guides have $words words\"\n");
}

/* Split a longer guide by the reader's task, or move its tables to sim/docs/reference. */
static void guides_are_short(void)
{
	enum { WORDS_MAX = 1500 };
	json_t *pages = load_manual(), *page;
	struct text errors = {0};
	const char *path;

	json_object_foreach (pages, path, page) {
		const unsigned words = markdown_word_count(text_of(page));

		if (fnmatch("sim/docs/*.md", path, FNM_PATHNAME) == 0 &&
		    strcmp(path, "sim/docs/changelog.md") != 0 && words > WORDS_MAX)
			text_add(&errors, "%s has %u words\n", path, words);
	}
	expect_no_errors(&errors);
	json_decref(pages);
}

/* Turn a longer cell into a paragraph. */
static void table_cells_are_short(void)
{
	enum { WORDS_MAX = 50 };
	json_t *pages = load_manual(), *page, *cell;
	struct text errors = {0};
	const char *path;
	size_t i;

	json_object_foreach (pages, path, page)
		json_array_foreach(json_object_get(page, "cells"), i,
				   cell) if (markdown_word_count(json_string_value(cell)) >
					     WORDS_MAX)
			text_add(&errors, "%s:%s\n", path, json_string_value(cell));
	expect_no_errors(&errors);
	json_decref(pages);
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
	{"the examples of exploration print what they show", exploration_examples_work},
	{"the examples of servers print what they show", server_examples_work},
	{"the link check reports missing files, images and headings", broken_links_are_reported},
	{"every link in a Markdown file resolves", links_resolve},
	{"every link in the installed manual resolves", installed_manual_is_whole},
	{"links lead from the README to every page of the manual", every_page_is_reachable},
	{"no guide has more than 1,500 words", guides_are_short},
	{"contents.md lists every page", contents_list_every_page},
	{"without generated tables, the guides have at most 20,000 words",
	 the_guides_together_are_short},
	{"sim/README.md lists every folder", the_map_has_every_folder},
	{"no hand-written table cell has more than 50 words", table_cells_are_short},
	{"every image is used, and a documented command regenerates it",
	 every_image_is_used_and_has_a_command},
	{"a search for a standard term finds its topic", standard_terms_are_found},
	CU_TEST_INFO_NULL,
};
