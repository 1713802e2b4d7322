/*
 * See unstamped.h. The patterns here describe files that exist, so they never change. They must not
 * match a file that a user wrote, which would silently get old defaults.
 */
#include "sim/scenario/stored/unstamped.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/yaml/tree_edit.h"

#define LAST_UNSTAMPED   "1.10.0"
#define FIRST_REGRESSION "1.5.0" /* The first release with the section `regression`. */
#define HEX4             "[0-9a-f][0-9a-f][0-9a-f][0-9a-f]"

enum { COMMENTS_MAX = 4000 }; /* The patterns lie within this many bytes. */

/* Patterns for the start of a sweep or of a scenario for Maelstrom, which have their own layouts.
 */
static const char *const markers[] = {
	"# Written by ordeal @(sweep|maelstrom), which may replace this file.*", NULL};
/* The remaining patterns count only for a file with the layout of scenario_emit(). */
static const char *const comments[] = {"*# From *seed*minimized*from*event*",
				       "*# From *seed*of*events*are*left.*",
				       "# This run was too slow for a liveness bound*", NULL};
static const char *const paths[] = {"*@(+calibrate|/found)/*-" HEX4 HEX4 "?(-+([0-9])).yaml",
				    "*/internal-error-+([0-9]).yaml", NULL};

static bool matches_any(const char *const *patterns, const char *text)
{
	while (*patterns && fnmatch(*patterns, text, FNM_EXTMATCH) != 0)
		patterns++;
	return *patterns != NULL;
}

/* Returns the length of the comments before the first key. */
static size_t comments_length(const char *text)
{
	size_t length = 0;

	while (text[length] && strchr("#\r\n", text[length])) {
		length += strcspn(text + length, "\n");
		length += text[length] != '\0';
	}
	return length;
}

/* Ordeal wrote these keys first or always, and one key on each line. */
static bool has_emitted_layout(const struct node *root)
{
	const struct node *name = tree_key(root, "name"), *run = tree_key(root, "run");
	const struct node *duration = tree_key(tree_find(root, "run"), "duration");

	return root->first == tree_key(root, "scenario") && name && name == root->first->next &&
	       duration && duration->line == run->line + 1;
}

static bool is_counterexample(const struct node *root)
{
	const char *name = tree_find(root, "name")->text;

	return name && !fnmatch("explored-*", name, 0) && tree_key(root, "steps");
}

static bool has_sibling(const char *path, const char *name)
{
	char *folder = path_folder_of(path), *sibling = path_join(folder, name);
	const bool exists = access(sibling, F_OK) == 0;

	free(sibling);
	free(folder);
	return exists;
}

/* A project also has a scenario.yaml, and its owner may have saved a verdict beside it. */
static bool has_stored_path(const char *path)
{
	char *real = realpath(path, NULL);
	const bool stored = real &&
			    (matches_any(paths, real) || (!fnmatch("*/scenario.yaml", real, 0) &&
							  has_sibling(real, "verdict.json") &&
							  has_sibling(real, "metrics.csv")));

	free(real);
	return stored;
}

/* Returns the release of a minimized finding, or NULL for any other tree. Those of 1.5.0 to 1.9.0
 * look alike, but the later ones state each key whose default changed in between. */
static const char *release_of_regression(const struct node *root)
{
	const struct node *regression = tree_find(root, "regression");
	const struct node *release = tree_find(regression, "release");

	if (release && release->text && release->text[0])
		return release->text;
	return tree_find(regression, "timeout") ? FIRST_REGRESSION : NULL;
}

/* Returns NULL for a file that a user wrote. */
static const char *release_of_file(const struct node *root, const char *path, const char *text)
{
	const char *release = release_of_regression(root);

	if (release || tree_find(root, "regression"))
		return release ? release : LAST_UNSTAMPED;
	const size_t length = comments_length(text);
	char *start = memory_checked(strndup(text, length < COMMENTS_MAX ? length : COMMENTS_MAX));
	const bool is_stored = matches_any(markers, start) || tree_find(root, "host_files") ||
			       (has_emitted_layout(root) &&
				(matches_any(comments, start) || is_counterexample(root) ||
				 has_stored_path(path)));

	free(start);
	return is_stored ? LAST_UNSTAMPED : NULL;
}

/* Unlike its finding, an original of 1.6.0 to 1.9.0 does not state `kill_on_timeout`. */
static void stamp_original(struct node *root)
{
	struct node *original = tree_find(tree_find(root, "regression"), "original");
	const char *release = tree_find(root, "release")->text;

	if (original && release)
		tree_path_default(original, "release",
				  strcmp(release, FIRST_REGRESSION) != 0 ? release : "1.9.0");
}

void unstamped_file(struct node *root, const char *path, const char *text)
{
	if (!root || root->kind != NODE_MAP)
		return;
	const char *release = tree_key(root, "release") ? NULL : release_of_file(root, path, text);

	if (release)
		tree_path_default(root, "release", release);
	if (tree_key(root, "regression") && tree_key(root, "release")) {
		stamp_original(root);
		tree_put(tree_find(root, "regression"), "release", NULL);
	}
}

char *unstamped_text(const char *text)
{
	struct node *root = tree_read(text, strlen(text), &(struct complaints){0});
	const char *release = release_of_regression(root);
	char *result = !root || tree_key(root, "release")
			       ? copy_text(text)
			       : scenario_text_with_key(text, "release",
							release ? release : LAST_UNSTAMPED);

	tree_free(root);
	return result;
}
