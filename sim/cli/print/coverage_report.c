/* See coverage_report.h. The manual page geninfo(1) of lcov describes the tracefile format. */
#include "sim/cli/print/coverage_report.h"

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/cli/args/cli.h"
#include "sim/plugin/coverage.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/folder.h"
#include "sim/search/fuzz/fuzz.h"

struct tally {
	size_t reached, all;
};

struct report {
	FILE *tracefile, *uncalled;
	struct tally lines, functions;
};

/* The lines of one source file, sorted. */
struct source {
	const struct covered_line *begin, *end;
};

static int by_place(const void *a, const void *b)
{
	const struct code_line *x = &((const struct covered_line *)a)->code;
	const struct code_line *y = &((const struct covered_line *)b)->code;
	int order = strcmp(x->file, y->file);

	if (!order)
		order = (x->line > y->line) - (x->line < y->line);
	if (!order)
		order = strcmp(x->function, y->function);
	return order ? order
		     : (x->function_address > y->function_address) -
			       (x->function_address < y->function_address);
}

/* Returns false for code that a protocol only includes: system headers and Ordeal's own files. */
static bool is_protocol_source(const char *file)
{
	const char *runtime = strstr(file, "/protocols/foreign/");

	if (runtime && !strchr(runtime + strlen("/protocols/foreign/"), '/'))
		return false;
	return !strstr(file, "/sim/ordeal.h") && strncmp(file, "/usr/include/", 13) != 0 &&
	       strncmp(file, "/usr/lib/", 9) != 0;
}

/* Returns `file` without the working directory and a leading "./". */
static const char *short_name(const char *file)
{
	char directory[PATH_MAX];
	size_t length = getcwd(directory, sizeof(directory)) ? strlen(directory) : 0;

	if (length && !strncmp(file, directory, length) && file[length] == '/')
		file += length + 1;
	while (!strncmp(file, "./", 2))
		file += 2;
	return file;
}

/* Adds the calls of all copies of the function that starts at *at, and moves *at past them. */
static uint64_t sum_calls(const struct covered_line **at, const struct covered_line *end)
{
	const struct code_line *first = &(*at)->code;
	uint64_t calls = 0;

	for (; *at < end && (*at)->code.line == first->line &&
	       !strcmp((*at)->code.function, first->function);
	     ++*at)
		calls += (*at)->code.starts_function ? (*at)->count : 0;
	return calls;
}

static bool is_reached(struct source source)
{
	while (source.begin < source.end && !source.begin->count)
		source.begin++;
	return source.begin < source.end;
}

static void write_functions(struct report *report, struct source source)
{
	const char *name = short_name(source.begin->code.file);
	const bool lists_each = is_reached(source);
	struct tally tally = {0};

	for (const struct covered_line *at = source.begin; at < source.end;) {
		const struct code_line *code = &at->code;

		if (!code->starts_function) {
			at++;
			continue;
		}
		uint64_t calls = sum_calls(&at, source.end);

		fprintf(report->tracefile, "FN:%u,%s\nFNDA:%" PRIu64 ",%s\n", code->line,
			code->function, calls, code->function);
		if (!calls && lists_each)
			fprintf(report->uncalled, "  never called  %s (%s:%u)\n", code->function,
				name, code->line);
		tally.reached += calls != 0;
		tally.all++;
	}
	if (!lists_each && tally.all)
		fprintf(report->uncalled, "  never called  any function of %s\n", name);
	fprintf(report->tracefile, "FNF:%zu\nFNH:%zu\n", tally.all, tally.reached);
	report->functions.reached += tally.reached;
	report->functions.all += tally.all;
}

/* A line counts as often as its most frequent block, summed over the copies of its function. */
static uint64_t sum_executions(const struct covered_line **at, const struct covered_line *end)
{
	const unsigned line = (*at)->code.line;
	uint64_t sum = 0;

	while (*at < end && (*at)->code.line == line) {
		uint64_t copy = (*at)->code.function_address, most = 0;

		for (;
		     *at < end && (*at)->code.line == line && (*at)->code.function_address == copy;
		     ++*at)
			most = (*at)->count > most ? (*at)->count : most;
		sum += most;
	}
	return sum;
}

static void write_lines(struct report *report, struct source source)
{
	struct tally tally = {0};

	for (const struct covered_line *at = source.begin; at < source.end; tally.all++) {
		unsigned line = at->code.line;
		uint64_t count = sum_executions(&at, source.end);

		fprintf(report->tracefile, "DA:%u,%" PRIu64 "\n", line, count);
		tally.reached += count != 0;
	}
	fprintf(report->tracefile, "LF:%zu\nLH:%zu\n", tally.all, tally.reached);
	report->lines.reached += tally.reached;
	report->lines.all += tally.all;
}

static void write_sources(struct report *report)
{
	size_t count;
	struct covered_line *lines = coverage_collect(&count);

	qsort(lines, count, sizeof(*lines), by_place);
	for (struct source source = {lines, lines}; source.begin < lines + count;
	     source.begin = source.end) {
		const char *file = source.begin->code.file;

		while (source.end < lines + count && !strcmp(source.end->code.file, file))
			source.end++;
		if (!is_protocol_source(file))
			continue;
		fprintf(report->tracefile, "TN:\nSF:%s\n", file);
		write_functions(report, source);
		write_lines(report, source);
		fputs("end_of_record\n", report->tracefile);
	}
	free(lines);
}

static void print_tally(const char *label, struct tally tally)
{
	size_t thousandths = tally.all ? 1000 * tally.reached / tally.all : 0;

	printf("  %-13s %zu of %zu reached (%zu.%zu%%)\n", label, tally.reached, tally.all,
	       thousandths / 10, thousandths % 10);
}

static FILE *begin_tracefile(struct folder *place, const char *path)
{
	return folder_may_replace(place, path, FILE_KIND_LCOV) ? file_begin(place, path) : NULL;
}

static bool tests_code_in_process(const struct fuzz_options *options)
{
	for (unsigned i = 0; i < options->frame_count; i++)
		if (!options->frames[i]->traits.out_of_process)
			return true;
	return plugin_path(0) != NULL;
}

int coverage_report_begin(const char *path, const struct fuzz_options *options)
{
	if (!tests_code_in_process(options))
		return complain_of(
			"--coverage cannot count the lines of a separate program; "
			"accepted: a plug-in in C or C++. In a Python or Go project, run "
			"`make coverage`. Otherwise start the program under its language's "
			"coverage tool; see \"Code coverage\" in reference/findings.md");
	const unsigned workers = options->limits.jobs;
	char why[COVERAGE_WHY_MAX];
	struct folder place;
	FILE *file = begin_tracefile(&place, path);

	if (!file)
		return complain_of("--coverage: %s", place.error);
	file_discard(&place, file);
	return coverage_open(workers, why) ? STATUS_GO_ON : complain_of("--coverage: %s", why);
}

int coverage_report_end(const char *path, bool prints)
{
	struct folder place;
	char *uncalled = NULL;
	size_t size;
	struct report report = {.tracefile = begin_tracefile(&place, path),
				.uncalled = memory_checked(open_memstream(&uncalled, &size))};

	if (report.tracefile)
		write_sources(&report);
	bool written = report.tracefile && file_commit(&place, report.tracefile);

	if (fclose(report.uncalled) != 0)
		out_of_memory();
	if (written && prints) {
		printf("\ncode coverage, written to %s\n", path);
		print_tally("lines", report.lines);
		print_tally("functions", report.functions);
		fputs(uncalled, stdout);
	}
	free(uncalled);
	coverage_close();
	return written ? STATUS_HELD : complain_of("--coverage: %s", place.error);
}
