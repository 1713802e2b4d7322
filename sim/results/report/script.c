/* Writes run.sh, which describes the cluster in calls of the functions of cluster.sh. */
#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "sim/base/path.h"
#include "sim/base/shell.h"
#include "sim/base/text_buffer.h"
#include "sim/results/report/parts.h"
#include "sim/scenario/sharing/mask.h"

enum { PAUSE_MAX_S = 10, WATCH_MIN_S = 3, WATCH_MAX_S = 30 };

/* ---- Values and paths that the script's user supplies ---------------------------------------- */

/* Returns the length of the name if the scenario states this variable, and otherwise 0. */
static size_t stated_name_length(const json_t *program, const char *assignment)
{
	const size_t length = strcspn(assignment, "=");

	return json_object_getn(json_object_get(program, "env"), assignment, length) ? length : 0;
}

/* The prefix keeps a name such as PATH or `node` apart from the script's own. A name that has
 * several values gets a number for each further one. `taken` has the variables so far. */
static void add_inputs(json_t *inputs, json_t *taken, const char *node, const json_t *program)
{
	const json_t *environment = json_object_get(program, "environment");

	for (size_t i = 0; i < json_array_size(environment); i++) {
		const char *assignment = json_string_value(json_array_get(environment, i));
		const int length = (int)stated_name_length(program, assignment);
		struct text variable = {0};

		if (!length || json_object_get(inputs, assignment))
			continue;
		text_add(&variable, "ENV_");
		for (const char *at = assignment; at < assignment + length; at++)
			text_add(&variable, "%c", isalnum((unsigned char)*at) ? *at : '_');
		const size_t stem = variable.size;

		for (unsigned number = 2; json_object_get(taken, variable.bytes); number++) {
			variable.size = stem;
			text_add(&variable, "_%u", number);
		}
		json_object_set_new(taken, variable.bytes, json_null());
		json_object_set_new(
			inputs, assignment,
			json_pack("{s:s, s:o}", "variable", variable.bytes, "meaning",
				  json_sprintf("%.*s of %s on %s", length, assignment,
					       json_get_text_or(program, "name", "?"), node)));
		free(variable.bytes);
	}
}

/* `holder` is a step or a disk. */
static void add_inputs_of(json_t *inputs, json_t *taken, const char *node, const json_t *holder)
{
	const json_t *programs = json_object_get(holder, "programs");

	for (size_t i = 0; i < json_array_size(programs); i++)
		add_inputs(inputs, taken, node, json_array_get(programs, i));
	add_inputs(inputs, taken, node, json_object_get(holder, "program"));
}

json_t *script_inputs(const struct report *report)
{
	const json_t *steps = json_object_get(report->record, "steps");
	json_t *inputs = json_object(), *taken = json_object(), *disk;
	const char *node;

	json_object_foreach (report_disks(report, RECORDER_BOOT), node, disk)
		add_inputs_of(inputs, taken, node, disk);
	json_object_foreach (report_disks(report, RECORDER_FAILURE), node, disk)
		add_inputs_of(inputs, taken, node, disk);
	for (size_t i = 0; i < json_array_size(steps); i++)
		add_inputs_of(inputs, taken, json_get_text(json_array_get(steps, i), "node"),
			      json_array_get(steps, i));
	json_decref(taken);
	return inputs;
}

static void write_needed_inputs(FILE *out, const struct report *report)
{
	char *folder = realpath(report->folder, NULL);
	const char *assignment;
	json_t *input;

	fputs("project", out);
	if (folder && path_below(report->project, folder)) {
		char *up = path_relative(folder, report->project);

		fprintf(out, " %s", up);
		free(up);
	}
	fputc('\n', out);
	json_object_foreach (report->inputs, assignment, input) {
		fprintf(out, "need %s", json_get_text(input, "variable"));
		shell_word(out, json_get_text(input, "meaning"));
		fputc('\n', out);
	}
	free(folder);
}

/* Like shell_word(), with variables for the project and the home directory. */
static void write_word(FILE *out, const struct report *report, const char *word)
{
	char *marked = mask_paths(word, report->project, "\1", "\2");

	if (!strcmp(marked, word)) {
		shell_word(out, word);
	} else {
		fputs(" \"", out);
		for (const char *at = marked; *at; at++)
			if (*at == '\1' || *at == '\2')
				fputs(*at == '\1' ? "${PROJECT_DIR}" : "${HOME}", out);
			else
				fprintf(out, strchr("\"$\\`", *at) ? "\\%c" : "%c", *at);
		fputc('"', out);
	}
	free(marked);
}

static void write_environment(FILE *out, const struct report *report, const json_t *program)
{
	const json_t *environment = json_object_get(program, "environment");

	for (size_t i = 0; i < json_array_size(environment); i++) {
		const char *assignment = json_string_value(json_array_get(environment, i));
		const int length = (int)stated_name_length(program, assignment);
		char *word = length ? text_printf("%.*s=", length, assignment) : NULL;

		shell_word(out, word ? word : assignment);
		if (word)
			fprintf(out, "\"$%s\"",
				json_get_text(json_object_get(report->inputs, assignment),
					      "variable"));
		free(word);
	}
}

/* ---- The cluster and its steps --------------------------------------------------------------- */

static void write_program(FILE *out, const struct report *report, const char *function,
			  const char *node, const json_t *program)
{
	const json_t *words = json_object_get(program, "words");
	const char *name = json_get_text(program, "name");

	fprintf(out, "\t%s %s", function, node);
	write_word(out, report, name ? name : "program");
	fputs(" \\\n\t\t", out);
	write_environment(out, report, program);
	/* env would take such a path for a variable. */
	if (strchr(json_string_value(json_array_get(words, 0)), '='))
		fputs(" /usr/bin/nice -n 0", out);
	fputs(" \\\n\t\t", out);
	for (size_t i = 0; i < json_array_size(words); i++)
		write_word(out, report, json_string_value(json_array_get(words, i)));
	fputc('\n', out);
}

static void write_servers(FILE *out, const struct report *report, const char *node,
			  const json_t *programs)
{
	for (size_t i = 0; i < json_array_size(programs); i++)
		write_program(out, report, "server", node, json_array_get(programs, i));
}

static void write_ready(FILE *out, const char *node, const json_t *disk)
{
	fprintf(out, "\tready %s", node);
	shell_word(out, json_get_text(disk, "ready") ? json_get_text(disk, "ready") : "");
	fprintf(out, " %" JSON_INTEGER_FORMAT "\n", json_get_integer(disk, "port"));
}

/* Whether the node's disk is full at first, or in one of the later steps. */
static bool becomes_full(const json_t *steps, const char *node, const json_t *disk)
{
	bool full = json_is_true(json_object_get(disk, "full"));

	for (size_t i = (size_t)json_get_integer(disk, "step"); i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);

		full |= step_is(step, "disk") && strcmp(json_get_text(step, "node"), node) == 0;
	}
	return full;
}

/* A host's program becomes visible when it first starts, so the last disk lists all of them. */
static void write_machine(FILE *out, const struct report *report, const char *node,
			  const json_t *disk)
{
	const json_t *steps = json_object_get(report->record, "steps");
	const json_t *last = json_object_get(report_disks(report, RECORDER_FAILURE), node);
	const json_t *paths = json_object_get(last ? last : disk, "host_paths");
	const json_t *ranges = becomes_full(steps, node, disk) ? json_object_get(disk, "allocated")
							       : NULL;

	fprintf(out, "\tmachine %s %s\n", node, json_get_text(disk, "address"));
	for (size_t i = 0; i < json_array_size(paths); i++) {
		fprintf(out, "\tshare %s", node);
		write_word(out, report, json_string_value(json_array_get(paths, i)));
		fputc('\n', out);
	}
	for (size_t i = 0; i < json_array_size(ranges); i++) {
		const json_t *range = json_array_get(ranges, i);

		fprintf(out, "\tallocate %s", node);
		write_word(out, report, json_string_value(json_array_get(range, 0)));
		fprintf(out, " %lld %lld\n", json_integer_value(json_array_get(range, 1)),
			json_integer_value(json_array_get(range, 2)));
	}
	if (json_is_true(json_object_get(disk, "full")))
		fprintf(out, "\tfill_disk %s\n", node);
}

static void write_step(FILE *out, const struct report *report, const json_t *step)
{
	const char *node = json_get_text(step, "node");

	if (step_is(step, "command")) {
		write_program(out, report, "operator", node, json_object_get(step, "program"));
	} else if (step_is(step, "disk")) {
		fprintf(out, "\t%s_disk %s\n",
			json_is_true(json_object_get(step, "full")) ? "fill" : "free", node);
	} else if (step_is(step, "exit")) {
		fprintf(out, "\tstop %s excused\n", node);
	} else {
		fprintf(out, "\tstop %s\n", node);
		write_servers(out, report, node, json_object_get(step, "programs"));
	}
}

/* strace attaches to running processes, and cannot hit the instant after a trigger. */
bool script_fails_syncs(const struct report *report, unsigned fault)
{
	const struct fault_state *state = faults_state(report->run->world, fault);
	const json_t *boot = json_object_get(report->record, RECORDER_BOOT);
	struct fault listed;

	if (!report_has_fault(report, state) || state->began <= json_get_integer(boot, "time"))
		return false;
	faults_as_scheduled(report->run->world, fault, &listed);
	return listed.kind == FAULT_WRITE_ERROR && !listed.cue.nth &&
	       listed.amount == fault_kinds[FAULT_WRITE_ERROR].amount_max;
}

/* The state of the script after its steps so far. */
struct position {
	int64_t time;
	uint64_t failing; /* The nodes whose syncs fail. */
};

static void write_sleep(FILE *out, struct position *at, int64_t until)
{
	int64_t pause_ms = (until - at->time) / MILLISECOND;

	pause_ms = pause_ms > PAUSE_MAX_S * 1000 ? PAUSE_MAX_S * 1000 : pause_ms;
	if (pause_ms > 0)
		fprintf(out, "\tsleep %" PRId64 ".%03" PRId64 "\n", pause_ms / 1000,
			pause_ms % 1000);
	at->time = until;
}

/* Starts and ends the periods of failing syncs, up to the time `until`. They may overlap. */
static void write_sync_faults(FILE *out, const struct report *report, struct position *at,
			      int64_t until)
{
	for (int64_t now = at->time, next; now <= until; now = next) {
		uint64_t failing = 0;

		next = INT64_MAX;
		for (unsigned i = 0; i < faults_count(report->run->world); i++) {
			const struct fault_state *state = faults_state(report->run->world, i);
			const int64_t end = state->state == FAULT_OVER ? state->ended : INT64_MAX;
			const int64_t change = state->began > now ? state->began : end;

			if (end <= now || !script_fails_syncs(report, i))
				continue;
			failing |= state->began <= now ? state->hit.processes : 0;
			next = change < next ? change : next;
		}
		for (uint64_t left = failing ^ at->failing; left; left &= left - 1) {
			write_sleep(out, at, now);
			fprintf(out, "\t%s_syncs n%u\n",
				failing & left & -left ? "fail" : "restore", lowest_bit(left) + 1);
		}
		at->failing = failing;
	}
}

static bool is_repeated(const struct report *report, const json_t *step)
{
	if (step_is(step, "exit"))
		return json_get_integer(step, "time") < report->violation->time;
	return step_is(step, "start") || step_is(step, "stop") || step_is(step, "command") ||
	       step_is(step, "disk");
}

/* Repeats the steps that followed the disks of the boot. Returns the time of the last one. */
static int64_t write_later_steps(FILE *out, const struct report *report)
{
	const json_t *boot = json_object_get(report->record, RECORDER_BOOT), *step;
	struct position at = {.time = json_get_integer(boot, "time")};
	size_t index;

	json_array_foreach(json_object_get(report->record, "steps"), index, step)
	{
		const json_t *disk = json_object_get(json_object_get(boot, "disks"),
						     json_get_text(step, "node"));

		if (!disk || (int64_t)index < json_get_integer(disk, "step") ||
		    !is_repeated(report, step))
			continue;
		write_sync_faults(out, report, &at, json_get_integer(step, "time"));
		write_sleep(out, &at, json_get_integer(step, "time"));
		write_step(out, report, step);
		if (step_is(step, "start")) /* strace must attach again. */
			at.failing &= ~step_node_set(step);
	}
	write_sync_faults(out, report, &at, report->violation->time);
	return at.time;
}

static int64_t write_set(FILE *out, const struct report *report, const char *set)
{
	const bool is_boot = strcmp(set, RECORDER_BOOT) == 0;
	const char *node;
	json_t *disk;

	fprintf(out, "\nfrom_%s() {\n", set);
	json_object_foreach (report_disks(report, set), node, disk)
		write_machine(out, report, node, disk);
	json_object_foreach (report_disks(report, set), node, disk)
		if (is_boot && json_is_true(json_object_get(disk, "down")))
			fprintf(out, "\techo '== %s: down, as in the run'\n", node);
		else
			write_servers(out, report, node, json_object_get(disk, "programs"));
	json_object_foreach (report_disks(report, set), node, disk)
		if (!is_boot || !json_is_true(json_object_get(disk, "down")))
			write_ready(out, node, disk);
	int64_t time = is_boot ? write_later_steps(out, report) : 0;

	fputs(json_object_size(report_disks(report, set)) ? "}\n" : "\t:\n}\n", out);
	return time;
}

static void write_reported_exit(FILE *out, const struct report *report)
{
	const json_t *step, *last = NULL;
	size_t index;

	json_array_foreach(json_object_get(report->record, "steps"), index,
			   step) if (step_is(step, "exit")) last = step;
	if (!last)
		return;
	fprintf(out, "reported_exit %" JSON_INTEGER_FORMAT, json_get_integer(last, "status"));
	char *cause = mask_text(json_get_text_or(last, "cause", ""));

	shell_word(out, cause);
	fputc('\n', out);
	free(cause);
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
	      "exited,\n"
	      "# and 2 if one could not start for another reason than the reported one.\n"
	      "# To test another build, change the paths below. Disks that the failing build has\n"
	      "# written can test only a fix of recovery. The script applies no simulated "
	      "settings.\n",
	      out);
	struct text_stream causes;

	causes_print(text_stream_open(&causes), "# The run had: ", report->causes, false);
	report_write_masked(out, text_stream_close(&causes));
	free(causes.text);
	int64_t quiet = report->violation->time - write_set(out, report, RECORDER_BOOT);
	int64_t wait = WATCH_MIN_S + quiet / SECOND;

	write_set(out, report, RECORDER_FAILURE);
	fprintf(out, "\nfrom=%s node=n%u seconds=%" PRId64 "\n", report->set, report->node + 1,
		!report->is_outage   ? 0
		: wait > WATCH_MAX_S ? WATCH_MAX_S
				     : wait);
	fputs(". \"$(dirname \"$0\")/cluster.sh\"\n", out);
	write_needed_inputs(out, report);
	write_reported_exit(out, report);
	fputs("main \"$@\"\n", out);
}
