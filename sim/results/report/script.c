/* Writes run.sh, which describes the cluster in calls of the functions of cluster.sh. */
#include <inttypes.h>
#include <string.h>

#include "sim/base/shell.h"
#include "sim/results/report/parts.h"

enum { PAUSE_MAX_S = 10, WATCH_MIN_S = 3, WATCH_MAX_S = 30 };

static void write_words(FILE *out, const json_t *words)
{
	for (size_t i = 0; i < json_array_size(words); i++)
		shell_word(out, json_string_value(json_array_get(words, i)));
}

static void write_program(FILE *out, const char *function, const char *node, const json_t *program)
{
	const json_t *words = json_object_get(program, "words");
	const char *name = json_get_text(program, "name");

	fprintf(out, "\t%s %s", function, node);
	shell_word(out, name ? name : "program");
	fputs(" \\\n\t\t", out);
	write_words(out, json_object_get(program, "environment"));
	/* env would take such a path for a variable. */
	if (strchr(json_string_value(json_array_get(words, 0)), '='))
		fputs(" /usr/bin/nice -n 0", out);
	fputs(" \\\n\t\t", out);
	write_words(out, words);
	fputc('\n', out);
}

static void write_servers(FILE *out, const char *node, const json_t *programs)
{
	for (size_t i = 0; i < json_array_size(programs); i++)
		write_program(out, "server", node, json_array_get(programs, i));
}

static void write_ready(FILE *out, const char *node, const json_t *disk)
{
	fprintf(out, "\tready %s", node);
	shell_word(out, json_get_text(disk, "ready") ? json_get_text(disk, "ready") : "");
	fprintf(out, " %" JSON_INTEGER_FORMAT "\n", json_get_integer(disk, "port"));
}

static bool is_step(const json_t *step, const char *type)
{
	return strcmp(json_get_text(step, "type"), type) == 0;
}

/* Whether the node's disk is full at first, or in one of the later steps. */
static bool becomes_full(const json_t *steps, const char *node, const json_t *disk)
{
	bool full = json_is_true(json_object_get(disk, "full"));

	for (size_t i = (size_t)json_get_integer(disk, "step"); i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);

		full |= is_step(step, "disk") && strcmp(json_get_text(step, "node"), node) == 0;
	}
	return full;
}

static void write_machine(FILE *out, const json_t *steps, const char *node, const json_t *disk)
{
	const json_t *paths = json_object_get(disk, "host_paths");
	const json_t *ranges = becomes_full(steps, node, disk) ? json_object_get(disk, "allocated")
							       : NULL;

	fprintf(out, "\tmachine %s %s\n", node, json_get_text(disk, "address"));
	for (size_t i = 0; i < json_array_size(paths); i++) {
		fprintf(out, "\tshare %s", node);
		shell_word(out, json_string_value(json_array_get(paths, i)));
		fputc('\n', out);
	}
	for (size_t i = 0; i < json_array_size(ranges); i++) {
		const json_t *range = json_array_get(ranges, i);

		fprintf(out, "\tallocate %s", node);
		shell_word(out, json_string_value(json_array_get(range, 0)));
		fprintf(out, " %lld %lld\n", json_integer_value(json_array_get(range, 1)),
			json_integer_value(json_array_get(range, 2)));
	}
	if (json_is_true(json_object_get(disk, "full")))
		fprintf(out, "\tfill_disk %s\n", node);
}

static void write_step(FILE *out, const json_t *step)
{
	const char *node = json_get_text(step, "node");

	if (is_step(step, "command")) {
		write_program(out, "operator", node, json_object_get(step, "program"));
	} else if (is_step(step, "disk")) {
		fprintf(out, "\t%s_disk %s\n",
			json_is_true(json_object_get(step, "full")) ? "fill" : "free", node);
	} else {
		fprintf(out, "\tstop %s\n", node);
		write_servers(out, node, json_object_get(step, "programs"));
	}
}

/* Repeats the steps that followed the saved disks. Returns the time of the last one. */
static int64_t write_later_steps(FILE *out, const json_t *steps, const json_t *set)
{
	int64_t time = json_get_integer(set, "time");

	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);
		const json_t *disk = json_object_get(json_object_get(set, "disks"),
						     json_get_text(step, "node"));
		int64_t pause_ms = (json_get_integer(step, "time") - time) / MILLISECOND;

		if (!disk || (int64_t)i < json_get_integer(disk, "step") || is_step(step, "exit") ||
		    is_step(step, "command_end"))
			continue;
		pause_ms = pause_ms > PAUSE_MAX_S * 1000 ? PAUSE_MAX_S * 1000 : pause_ms;
		if (pause_ms > 0)
			fprintf(out, "\tsleep %" PRId64 ".%03" PRId64 "\n", pause_ms / 1000,
				pause_ms % 1000);
		time = json_get_integer(step, "time");
		write_step(out, step);
	}
	return time;
}

static int64_t write_set(FILE *out, const struct report *report, const char *set)
{
	const json_t *steps = json_object_get(report->record, "steps");
	const char *node;
	json_t *disk;

	fprintf(out, "\nfrom_%s() {\n", set);
	json_object_foreach (report_disks(report, set), node, disk)
		write_machine(out, steps, node, disk);
	json_object_foreach (report_disks(report, set), node, disk)
		write_servers(out, node, json_object_get(disk, "programs"));
	json_object_foreach (report_disks(report, set), node, disk)
		write_ready(out, node, disk);
	int64_t time = write_later_steps(out, steps, json_object_get(report->record, set));

	fputs(json_object_size(report_disks(report, set)) ? "}\n" : "\t:\n}\n", out);
	return time;
}

void script_write(FILE *out, const struct report *report)
{
	fputs("#!/bin/sh\n"
	      "# Starts the real servers on copies of the saved disks. report.md has the details.\n"
	      "#\n"
	      "#     sh run.sh [--from boot|failure] [--on NODE] [--wait SECONDS] [COMMAND...]\n"
	      "#\n"
	      "# After the servers are ready and the steps are done, COMMAND runs on NODE; `sh` "
	      "gives you a\n"
	      "# shell there. Then the script waits for SECONDS. Its status is 1 if a server has "
	      "exited.\n"
	      "# To test another build, change the paths below.\n",
	      out);
	int64_t quiet = report->violation->time - write_set(out, report, RECORDER_BOOT);
	int64_t wait = WATCH_MIN_S + quiet / SECOND;

	write_set(out, report, RECORDER_FAILURE);
	fprintf(out, "\nfrom=%s node=n%u seconds=%" PRId64 "\n", report->set, report->node + 1,
		!report->is_outage   ? 0
		: wait > WATCH_MAX_S ? WATCH_MAX_S
				     : wait);
	fputs(". \"$(dirname \"$0\")/cluster.sh\"\nmain \"$@\"\n", out);
}
