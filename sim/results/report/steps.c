/* Merges the simulator's faults, the supervisor's steps and client operations, by time. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/cut.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/shell.h"
#include "sim/faults/commands.h"
#include "sim/results/report/parts.h"

enum { BRIEF_FIRST = 5, BRIEF_LAST = 25, BRIEF_LOSSES = 4 };
enum { FEW_OPERATIONS = 12, VALUE_BYTES_MAX = 120 };

/* At one instant, a fault ends before the next begins, and both precede their effects. */
enum step_kind { FAULT_ENDS, FAULT_BEGINS, NODE_STEP, OPERATION };

struct moment {
	nanoseconds time;
	enum step_kind kind;
	unsigned number; /* Of the fault, of the record's step, or of the operation. */
};

struct steps {
	struct moment *list;
	size_t count;
	json_t *operations; /* Their descriptions. */
};

static void add(struct steps *steps, const struct report *report, struct moment step)
{
	if (step.time > report->violation->time)
		return;
	steps->list = array_reserve(steps->list, steps->count, 1, sizeof(step));
	steps->list[steps->count++] = step;
}

static int by_time(const void *left, const void *right)
{
	const struct moment *a = left, *b = right;

	if (a->time != b->time)
		return a->time < b->time ? -1 : 1;
	if (a->kind != b->kind)
		return a->kind < b->kind ? -1 : 1;
	return a->number < b->number ? -1 : a->number > b->number;
}

/* ---- Client operations ----------------------------------------------------------------------- */

static void add_value(struct text *text, const json_t *value)
{
	char *json = json_is_null(value) ? NULL : json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
	char shown[VALUE_BYTES_MAX];

	if (!json)
		return;
	cut_format(shown, sizeof(shown), "%s",
		   json_is_string(value) ? json_string_value(value) : json);
	text_add(text, " %s", shown);
	free(json);
}

/* The arguments are lines of history.jsonl. */
static json_t *describe_operation(const json_t *invocation, const json_t *completion)
{
	const char *type = json_get_text(completion, "type"),
		   *server = json_get_text(completion, "server");
	const json_t *argument = json_object_get(invocation, "value");
	const json_t *result = json_object_get(completion, "value");
	struct text text = {0};

	text_add(&text, "%s%s%s:", json_get_text(completion, "client"), server ? " via " : "",
		 server ? server : "");
	add_value(&text, json_object_get(completion, "f"));
	add_value(&text, json_object_get(completion, "key"));
	add_value(&text, argument);
	text_add(&text, " -> %s", strcmp(type, "info") == 0 ? "outcome unknown" : type);
	if (strcmp(type, "ok") == 0 && json_is_null(result) && json_is_null(argument))
		text_add(&text, " null");
	else if (strcmp(type, "ok") == 0 && !json_equal(argument, result))
		add_value(&text, result);
	const nanoseconds invoked = json_get_integer(invocation, "time");

	text_add(&text, " (invoked at %" PRId64 ".%06" PRId64 ")", invoked / SECOND,
		 invoked % SECOND / 1000);
	text_make_printable(text.bytes);
	json_t *description = json_string(text.bytes);

	free(text.bytes);
	return description;
}

static bool is_cited(const struct violation *violation, nanoseconds time)
{
	for (unsigned i = 0; i < violation->fact_count; i++)
		if (violation->fact[i].fact.time == time)
			return true;
	return false;
}

/* Adds each operation at its completion. Returns their number, including those that `only_cited`
 * omits. */
static size_t add_operations(struct steps *steps, const struct report *report, bool only_cited)
{
	char *path = path_join(report->folder, "history.jsonl"), *line = NULL, id[24];
	FILE *history = fopen(path, "re");
	json_t *open = json_object();
	size_t capacity = 0, count = 0;

	while (history && getline(&line, &capacity, history) > 0) {
		json_t *entry = json_loads(line, 0, NULL);
		const nanoseconds time = json_get_integer(entry, "time");
		const char *type = json_get_text(entry, "client") ? json_get_text(entry, "type")
								  : NULL;

		snprintf(id, sizeof(id), "%" JSON_INTEGER_FORMAT,
			 json_get_integer(entry, "operation"));
		if (type && strcmp(type, "invoke") == 0) {
			json_object_set(open, id, entry);
		} else if (type && time <= report->violation->time) {
			count++;
			if (!only_cited || is_cited(report->violation, time)) {
				add(steps, report,
				    (struct moment){time, OPERATION,
						    (unsigned)json_array_size(steps->operations)});
				json_array_append_new(
					steps->operations,
					describe_operation(json_object_get(open, id), entry));
			}
			json_object_del(open, id);
		}
		json_decref(entry);
	}
	if (history)
		fclose(history);
	json_decref(open);
	free(line);
	free(path);
	return count;
}

/* ---- The list -------------------------------------------------------------------------------- */

static struct steps collect(const struct report *report)
{
	struct world *world = report->run->world;
	const json_t *recorded = json_object_get(report->record, "steps");
	struct steps steps = {.operations = json_array()};

	if (add_operations(&steps, report, true) <= FEW_OPERATIONS) {
		steps.count = 0;
		add_operations(&steps, report, false);
	}
	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_state *state = faults_state(world, i);

		if (fault_has_fired(state))
			add(&steps, report, (struct moment){state->began, FAULT_BEGINS, i});
		if (state->state == FAULT_OVER && state->ended > state->began &&
		    fault_kinds[faults_fault(world, i)->kind].lasts)
			add(&steps, report, (struct moment){state->ended, FAULT_ENDS, i});
	}
	for (unsigned i = 0; i < json_array_size(recorded); i++) {
		const json_t *step = json_array_get(recorded, i);

		if (strcmp(json_get_text(step, "type"), "disk") != 0) /* It repeats a fault. */
			add(&steps, report,
			    (struct moment){json_get_integer(step, "time"), NODE_STEP, i});
	}
	if (steps.count)
		qsort(steps.list, steps.count, sizeof(*steps.list), by_time);
	return steps;
}

static void write_lines(FILE *out, const json_t *lines, size_t limit)
{
	for (size_t i = 0; i < json_array_size(lines) && i < limit; i++)
		fprintf(out, "%14s%s\n", "", json_string_value(json_array_get(lines, i)));
	if (json_array_size(lines) > limit)
		fprintf(out, "%14s(%zu more in steps.txt)\n", "", json_array_size(lines) - limit);
}

static void describe_node_step(struct text *line, const json_t *step)
{
	const char *type = json_get_text(step, "type");
	const json_t *words = json_object_get(json_object_get(step, "program"), "words");

	text_add(line, json_get_text(step, "text") ? "%s: " : "%s ", json_get_text(step, "node"));
	if (strcmp(type, "start") == 0)
		text_add(line, "%s",
			 json_is_true(json_object_get(step, "empty")) ? "starts with an empty disk"
			 : json_is_true(json_object_get(step, "first")) ? "starts"
									: "restarts");
	else if (strcmp(type, "stop") == 0)
		text_add(line, "stops");
	else if (strcmp(type, "command") == 0)
		text_add(line, "runs:");
	else
		text_add(line, "%s", json_get_text(step, "text"));
	struct text quoted = {0};
	FILE *out = memory_checked(open_memstream(&quoted.bytes, &quoted.size));

	for (size_t i = 0; i < json_array_size(words); i++)
		shell_word(out, json_string_value(json_array_get(words, i)));
	if (fclose(out) != 0)
		out_of_memory();
	text_add(line, "%s", quoted.bytes);
	free(quoted.bytes);
}

static void write_step(FILE *out, const struct report *report, const json_t *operations,
		       struct moment step, bool brief)
{
	const json_t *recorded = step.kind == NODE_STEP
					 ? json_array_get(json_object_get(report->record, "steps"),
							  step.number)
					 : NULL;
	char fault[FAULT_TEXT_MAX];
	struct text line = {0};

	if (recorded)
		describe_node_step(&line, recorded);
	else if (step.kind == OPERATION)
		text_add(&line, "%s", json_string_value(json_array_get(operations, step.number)));
	else
		text_add(&line, "%s: %s", step.kind == FAULT_BEGINS ? "inject" : "end of",
			 commands_describe_fault(report->run->world, step.number, fault));
	text_make_printable(line.bytes);
	fprintf(out, "%3" PRId64 ".%06" PRId64 "  %s\n", step.time / SECOND,
		step.time % SECOND / 1000, line.bytes);
	free(line.bytes);
	write_lines(out, json_object_get(recorded, "lost"), brief ? BRIEF_LOSSES : SIZE_MAX);
	if (!brief)
		write_lines(out, json_object_get(recorded, "writes"), SIZE_MAX);
}

void steps_write(FILE *out, const struct report *report, bool brief)
{
	struct steps steps = collect(report);

	for (size_t i = 0; i < steps.count; i++)
		if (!brief || i < BRIEF_FIRST || i + BRIEF_LAST >= steps.count)
			write_step(out, report, steps.operations, steps.list[i], brief);
		else if (i == BRIEF_FIRST)
			fprintf(out, "%12s(%zu more in steps.txt)\n", "",
				steps.count - BRIEF_FIRST - BRIEF_LAST);
	json_decref(steps.operations);
	free(steps.list);
}
