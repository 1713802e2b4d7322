/* See file_kind.h. A file is recognized by its format's fixed markers and not parsed, so that a
 * damaged one, such as a baseline with a merge conflict, can be replaced. */
#include "sim/results/io/file_kind.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/input.h"
#include "sim/base/memory.h"

enum { SAMPLE_SIZE = 4 << 20 };

static const struct {
	const char *name;
	const char *prefix;     /* The file starts with this text ... */
	const char *markers[2]; /* ... and contains both of these. */
} kinds[FILE_KINDS] = {
	[FILE_KIND_BASELINE] = {"a baseline", "{", {"\"world\"", "\"seeds\""}},
	[FILE_KIND_RUNS_TABLE] = {"a table of runs", "seed,verdict,", {"", ""}},
	[FILE_KIND_POOLED] = {"a file of pooled results", "{", {"\"fingerprints\"", ""}},
	[FILE_KIND_TOTALS] = {"a table of totals", FILE_TOTALS_HEADER, {"", ""}},
	[FILE_KIND_COMPARED_TABLE] = {"a table of compared results",
				      "result,seed,",
				      {",series\n", ""}},
	[FILE_KIND_JUNIT] = {"a JUnit report", "<", {"<testsuite", ""}},
	[FILE_KIND_TAP] = {"a TAP report", "TAP version ", {"", ""}},
	[FILE_KIND_PLOT_DATA] = {"a plot's data", "# ", {"\nNaN NaN", ""}},
	[FILE_KIND_PLOT_SCRIPT] = {"a plot's script", "# gnuplot ", {"", ""}},
	[FILE_KIND_PLOT_CAPTION] = {"a plot's caption", "", {"", ""}},
	[FILE_KIND_PLOT_SVG] = {"a plot", "<", {"GNUPLOT", ""}},
	[FILE_KIND_HTML_REPORT] = {"a page written by Ordeal",
				   "<!DOCTYPE html>",
				   {"<meta name=\"generator\" content=\"Ordeal\">", ""}},
	[FILE_KIND_VIEWER] = {"a page of the trace viewer",
			      "<!DOCTYPE html>",
			      {"<meta name=\"generator\" content=\"Ordeal trace viewer\">", ""}},
	[FILE_KIND_SWEEP_TABLE] = {"a sweep's table", "", {",seed,verdict,judge,", ""}},
	[FILE_KIND_SWEEP_SCENARIO] = {"a sweep's saved scenario",
				      FILE_SWEEP_SCENARIO_MARKER,
				      {"", ""}},
	[FILE_KIND_MAELSTROM_SCENARIO] = {"a scenario of `ordeal maelstrom`",
					  FILE_MAELSTROM_SCENARIO_MARKER,
					  {"", ""}},
	[FILE_KIND_ZOO_CSV] = {"a CSV table of the zoo", "bug,protocol,judge,", {"", ""}},
	[FILE_KIND_ZOO_MARKDOWN] = {"a Markdown table of the zoo",
				    "| bug ",
				    {" | events ", " | others |\n"}},
	[FILE_KIND_CHECK_REPORT] = {"a report of ordeal check",
				    "{",
				    {"\"verdict\":\"", "\"operations\":{\"all\":"}},
	[FILE_KIND_CHECK_DIAGRAM] =
		{"a diagram of a history",
		 "<svg ",
		 {"font-family=\"Helvetica, Arial, sans-serif\" font-size=\"11\">\n",
		  "\n<rect width=\"100%\" height=\"100%\" fill=\"#FFFFFF\"/>\n"}},
	/* Cairo writes a background chunk, which few other programs do. */
	[FILE_KIND_PLOT_PNG] = {"a plot", "\x89PNG", {"\6bKGD", "IDAT"}},
	[FILE_KIND_PLOT_PDF] = {"a plot", "%PDF", {"/CreationDate (D:" FILE_PLOT_PDF_DATE, ""}},
	[FILE_KIND_LCOV] = {"an lcov tracefile", "TN:", {"\nSF:", ""}},
};

const char *file_kind_name(enum file_kind kind)
{
	return kinds[kind].name;
}

bool file_is_stream(const char *path)
{
	struct stat status;

	if (!fnmatch("@(/dev/std*|/dev/fd/*|/proc/*/fd/*)", path, FNM_EXTMATCH))
		return true;
	return stat(path, &status) == 0 && !S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode);
}

/* Returns the decoded text of a small file, or the first bytes of a large or binary one, in which
 * spaces replace null bytes. The caller frees it. */
static char *read_sample(const char *path, bool binary)
{
	struct input input;

	if (!binary && input_read(path, SAMPLE_SIZE, &input))
		return input.text;
	char *text = memory_checked(calloc(SAMPLE_SIZE + 1, 1));
	FILE *file = fopen(path, "re");

	if (file) {
		size_t size = fread(text, 1, SAMPLE_SIZE, file);

		for (size_t i = 0; binary && i < size; i++)
			if (!text[i])
				text[i] = ' ';
		fclose(file);
	}
	return text;
}

/* A line of every caption ends with "ordeal 1.2.0.", or with "ordeal 1." in early releases. */
static bool has_caption_signature(const char *text)
{
	static const char name[] = "ordeal ";

	for (const char *at = text; (at = strstr(at, name));) {
		at += strlen(name);
		size_t length = strspn(at, "0123456789.");

		if (length > 1 && at[length - 1] == '.' && at[length] == '\n')
			return true;
	}
	return false;
}

bool file_kind_matches(const char *path, enum file_kind kind)
{
	struct stat status;

	if (stat(path, &status) != 0 || file_is_stream(path) ||
	    (S_ISREG(status.st_mode) && status.st_size == 0))
		return true;
	char *text = read_sample(path, kind == FILE_KIND_PLOT_PNG || kind == FILE_KIND_PLOT_PDF);
	const char *start = text + strspn(text, " \t\r\n"), *prefix = kinds[kind].prefix;
	bool matches = !strncmp(start, prefix, strlen(prefix)) &&
		       strstr(start, kinds[kind].markers[0]) &&
		       strstr(start, kinds[kind].markers[1]) &&
		       (kind != FILE_KIND_PLOT_CAPTION || has_caption_signature(text));

	free(text);
	return matches;
}
