/* See report.h. Decides which saved disks show the failure, and lists the report's files. */
#include "sim/results/report/report.h"

#include <limits.h>
#include <stdlib.h>

#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/code/stack.h"
#include "sim/external/external.h"
#include "sim/external/recording.h"
#include "sim/faults/faults.h"
#include "sim/results/io/temporary.h"
#include "sim/results/report/parts.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/sharing/mask.h"

/* A process records one run at a time. */
static struct recording recording;

void report_record_next_run(struct folder *folder, const struct scenario *scenario,
			    const struct check_result *earlier)
{
	if (!earlier->violated || earlier->first.judge == JUDGE_NOT_DETERMINISTIC ||
	    earlier->first.never_started || !scenario->traits.threads ||
	    !folder_create_empty(folder, REPORT_FOLDER))
		return;
	char *path = path_join(folder->now, REPORT_FOLDER);

	free((char *)recording.folder);
	recording = (struct recording){realpath(path, NULL), earlier->first.time,
				       earlier->first.process};
	free(path);
	if (recording.folder)
		external_record_next_run(&recording);
}

/* The script does not repeat damage, so the disks must have it already. */
static bool has_damage_after(const struct report *report, nanoseconds time)
{
	struct world *world = report->run->world;

	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_state *state = faults_state(world, i);

		if (faults_fault(world, i)->kind == FAULT_ROT && state->state == FAULT_OVER &&
		    state->began > time && state->began <= report->violation->time)
			return true;
	}
	return false;
}

/* A crash or an outage needs the steps after the boot. A read is wrong on the disks of the boot
 * only if the operations that it contradicts came earlier: later writes would be missing anyway. */
static void choose_disks(struct report *report)
{
	const struct violation *violation = report->violation;
	const json_t *boot = json_object_get(report->record, RECORDER_BOOT);
	const bool spans_boot = json_object_get(boot, "node") && violation->fact_count > 1 &&
				violation->fact[violation->fact_count - 2].fact.time <=
					json_get_integer(boot, "time");
	const char *name;
	json_t *disk;
	char suspect[8];

	report->is_crash = violation->judge == JUDGE_PROTOCOL_CRASHED;
	report->is_outage = report->is_crash || judges[violation->judge].part_of == PART_OF_LIVE;
	report->set = report->is_outage || spans_boot ? RECORDER_BOOT : RECORDER_FAILURE;
	if (!report->is_crash && has_damage_after(report, json_get_integer(boot, "time")))
		report->set = RECORDER_FAILURE;
	if (!json_object_size(report_disks(report, report->set)))
		report->set = RECORDER_BOOT;
	report->node = violation->process == NO_PROCESS && violation->fact_count
			       ? violation->fact[violation->fact_count - 1].fact.process
			       : violation->process;
	snprintf(suspect, sizeof(suspect), "n%u", (report->node + 1) % 1000);
	if (json_object_get(report_disks(report, report->set), suspect))
		return;
	report->node = 0; /* Clients contact the last group. */
	json_object_foreach (report_disks(report, report->set), name, disk)
		if (strtoul(name + 1, NULL, 10) > report->node)
			report->node = (unsigned)strtoul(name + 1, NULL, 10) - 1;
}

static void write_library(FILE *out, const struct report *report)
{
	(void)report;
	for (const char *const *line = script_cluster; *line; line++)
		fputs(*line, out);
}

void report_write_masked(FILE *out, const char *text)
{
	char *masked = mask_text(text);

	fputs(masked, out);
	free(masked);
}

static void write_steps(FILE *out, const struct report *report)
{
	struct text_stream stream;

	steps_write(text_stream_open(&stream), report, false);
	report_write_masked(out, text_stream_close(&stream));
	free(stream.text);
}

static void write_log(FILE *out, const struct report *report)
{
	const struct text *log = &external_run_diagnostics()->log;

	(void)report;
	fputs("# Each line has the time in seconds, a sequence number and the node.\n", out);
	char *text = text_printf("%.*s", (int)log->size, log->size ? log->bytes : "");

	report_write_masked(out, text);
	free(text);
}

static void copy_history(FILE *out, const struct report *report)
{
	char *path = path_join(report->folder, "history.jsonl");
	FILE *history = fopen(path, "re");
	char *line = NULL;

	for (size_t room = 0; history && getline(&line, &room, history) > 0;)
		report_write_masked(out, line);
	free(line);
	if (history)
		fclose(history);
	free(path);
}

static void write_scenario(FILE *out, const struct report *report)
{
	char *from = path_join(report->folder, "scenario.yaml");
	char *to = path_join(report->folder, REPORT_FOLDER "/scenario.yaml");
	struct input input;

	if (input_read(from, INT_MAX, &input)) {
		char *moved = scenario_text_moved(input.text, from, to);
		char *masked = mask_scenario(moved, to);

		fputs(masked ? masked : "", out);
		free(masked);
		free(moved);
		free(input.text);
	}
	free(to);
	free(from);
}

static const struct {
	const char *name;
	void (*write)(FILE *out, const struct report *report);
} files[] = {{REPORT_PAGE, page_write},
	     {REPORT_FOLDER "/run.sh", script_write},
	     {REPORT_FOLDER "/cluster.sh", write_library},
	     {REPORT_FOLDER "/steps.txt", write_steps},
	     {REPORT_FOLDER "/log.txt", write_log},
	     {REPORT_FOLDER "/history.jsonl", copy_history},
	     {REPORT_FOLDER "/scenario.yaml", write_scenario}};

static bool write_files(struct folder *folder, const struct report *report)
{
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		FILE *file = folder_file(folder, files[i].name);

		if (!file)
			return false;
		files[i].write(file, report);
		if (!folder_close(folder, file, files[i].name))
			return false;
	}
	return true;
}

/* An ordinary exit needs evidence, because the stack of a shell or an interpreter says nothing. */
static json_t *named_stacks(json_t *record)
{
	json_t *all = json_object_get(record, "stalls"), *named = json_array(), *stack;
	size_t index;

	json_array_append(all, json_object_get(record, "crash"));
	json_array_foreach(all, index, stack)
	{
		json_t *frames = code_name_frames(json_object_get(stack, "frames"),
						  strcmp(json_get_text(stack, "of"), "exit") == 0);

		json_object_set_new(stack, "frames", frames);
		if (json_array_size(frames))
			json_array_append(named, stack);
	}
	return named;
}

json_t *report_verdict_members(const struct finished *run)
{
	struct report report = {.run = run, .violation = &run->record->result.check.first};

	if (!recording.folder || !run->record->result.check.violated)
		return NULL;
	char *path = path_join(recording.folder, RECORDER_FILE);

	report.record = json_load_file(path, 0, NULL);
	json_t *caveats = run->scenario->traits.bug_reports ? needs_caveats(&report) : NULL;
	json_t *stacks = named_stacks(report.record);
	json_t *members = json_pack("{s:O*, s:O*}", "disk_caveats",
				    json_array_size(caveats) ? caveats : NULL, "stacks",
				    json_array_size(stacks) ? stacks : NULL);

	json_decref(caveats);
	json_decref(stacks);
	json_decref(report.record);
	free(path);
	return members;
}

bool report_write(struct folder *folder, const struct finished *run)
{
	const struct check_result *check = &run->record->result.check;
	struct report report = {.run = run, .violation = &check->first, .folder = folder->now};
	bool written = true;

	if (!recording.folder)
		return true;
	char *path = path_join(recording.folder, RECORDER_FILE);

	report.record = json_load_file(path, 0, NULL);
	remove(path);
	if (json_object_size(report_disks(&report, RECORDER_BOOT)) && check->violated &&
	    run->scenario->traits.bug_reports && check->first.judge != JUDGE_NOT_DETERMINISTIC &&
	    check->first.time == recording.time && !run->record->result.failed_experiment) {
		choose_disks(&report);
		report.causes = causes_of_run(run->world, run->scenario, &run->record->result);
		report.project = mask_project(run->scenario->directory);
		report.inputs = script_inputs(&report);
		written = write_files(folder, &report);
		json_decref(report.inputs);
		free(report.project);
		json_decref(report.causes);
	} else {
		file_delete_tree(recording.folder);
	}
	json_decref(report.record);
	free(path);
	free((char *)recording.folder);
	recording.folder = NULL;
	return written;
}
