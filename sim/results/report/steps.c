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
#include "sim/check/rules.h"
#include "sim/faults/commands.h"
#include "sim/faults/servers.h"
#include "sim/results/report/parts.h"
#include "sim/supervisor/files/files.h"

enum { BRIEF_FIRST = 5, BRIEF_LAST = 55, BRIEF_LOSSES = 4 };
enum { FEW_OPERATIONS = 12, VALUE_BYTES_MAX = 120 };

/* At one instant, a fault ends before the next begins, and both precede their effects. */
enum step_kind { FAULT_ENDS, PARTIAL_HEAL, FAULT_BEGINS, NODE_STEP, OPERATION };

struct moment {
	nanoseconds time;
	enum step_kind kind;
	unsigned number; /* Of the fault, of the record's step, or of the operation. */
};

struct steps {
	struct moment *list;
	size_t count;
	json_t *operations; /* Their descriptions. */
	json_t *clients;    /* By the ID of a listed operation: its client. */
	json_t *owners;     /* Its keys are the owners of locks that the cited operations name. */
	json_t *keys;       /* Its keys are those of the cited operations, as JSON texts. */
	json_t *is_context; /* By operation: true if only its key links it to the violation. */
	uint64_t leaders;   /* The nodes that lead at the current step, according to their logs. */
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

/* A history gives a failed comparison the type `ok`, because the server has executed it. */
static const char *outcome_of(const json_t *completion)
{
	const char *type = json_get_text(completion, "type");
	const bool compares = strcmp(json_get_text_or(completion, "f", ""), "cas") == 0;

	if (strcmp(type, "ok") == 0 && json_is_false(json_object_get(completion, "result")))
		return compares ? "comparison failed" : "rejected";
	return strcmp(type, "info") == 0 ? "outcome unknown" : type;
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
	text_add(&text, " -> %s", outcome_of(completion));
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

enum { ID_BYTES = 24 };

static const char *id_of(const json_t *object, const char *member, char id[ID_BYTES])
{
	snprintf(id, ID_BYTES, "%" JSON_INTEGER_FORMAT, json_get_integer(object, member));
	return id;
}

/* The history has only the number within a statement's request ID. */
static const char *operation_of(const json_t *statement, char id[ID_BYTES])
{
	snprintf(id, ID_BYTES, "%" PRIu64,
		 request_number((request_id)json_get_integer(statement, "request")));
	return id;
}

/* An operation matters if the violation cites it, or if it acquires or releases a cited lease. */
static bool matters(struct steps *steps, const struct report *report, const json_t *invocation,
		    const json_t *completion)
{
	const json_t *argument = json_object_get(invocation, "value");
	const json_t *result = json_object_get(completion, "value");
	char id[ID_BYTES];

	if (!is_cited(report->violation, json_get_integer(completion, "time")))
		return json_object_get(argument, "owner") &&
		       json_object_get(steps->owners, id_of(argument, "owner", id));
	json_object_set(steps->owners, id_of(result, "owner", id), json_true());
	json_object_set(steps->owners, id_of(result, "holder", id), json_true());
	return true;
}

static bool is_failing_key(struct steps *steps, const json_t *key, bool cited)
{
	char *name = memory_checked(json_dumps(key ? key : json_null(), JSON_ENCODE_ANY));

	if (cited)
		json_object_set(steps->keys, name, json_true());
	const bool fails = json_object_get(steps->keys, name) != NULL;

	free(name);
	return fails;
}

/* Returns true if the operation shares a key with a cited one, whose keys it records. The value of
 * a transaction is a list of [function, key, value]. */
static bool uses_failing_key(struct steps *steps, const json_t *invocation, bool cited)
{
	const json_t *parts = json_object_get(invocation, "value");
	bool uses = false;

	if (!json_is_array(json_array_get(parts, 0)))
		return is_failing_key(steps, json_object_get(invocation, "key"), cited);
	for (size_t i = 0; i < json_array_size(parts); i++)
		uses |= is_failing_key(steps, json_array_get(json_array_get(parts, i), 1), cited);
	return uses;
}

/* Lists an operation at its completion, or at its invocation if it was open at the violation. */
static void add_operation(struct steps *steps, const struct report *report,
			  const json_t *invocation, const json_t *completion, bool only_related)
{
	const nanoseconds time = json_get_integer(completion, "time");
	const bool is_open = time > report->violation->time;
	const bool is_main = !is_open &&
			     (!only_related || matters(steps, report, invocation, completion));
	char id[ID_BYTES];

	if (!uses_failing_key(steps, invocation, is_cited(report->violation, time)) && !is_main)
		return;
	if (is_main)
		json_object_set(steps->clients, id_of(completion, "operation", id),
				json_object_get(completion, "client"));
	add(steps, report,
	    (struct moment){is_open ? json_get_integer(invocation, "time") : time, OPERATION,
			    (unsigned)json_array_size(steps->operations)});
	json_array_append_new(steps->operations, describe_operation(invocation, completion));
	json_array_append_new(steps->is_context, json_boolean(!is_main));
}

/* Returns the number of completed operations, including those that `only_related` omits. */
static size_t add_operations(struct steps *steps, const struct report *report, bool only_related)
{
	char *path = path_join(report->folder, "history.jsonl"), *line = NULL, id[ID_BYTES];
	FILE *history = fopen(path, "re");
	json_t *open = json_object();
	size_t capacity = 0, count = 0;

	while (history && getline(&line, &capacity, history) > 0) {
		json_t *entry = json_loads(line, 0, NULL);
		const nanoseconds time = json_get_integer(entry, "time");
		const char *type = json_get_text(entry, "client") ? json_get_text(entry, "type")
								  : NULL;

		id_of(entry, "operation", id);
		if (type && strcmp(type, "invoke") == 0) {
			json_object_set(open, id, entry);
			if (!only_related)
				json_object_set(steps->clients, id,
						json_object_get(entry, "client"));
		} else if (type) {
			count += time <= report->violation->time;
			add_operation(steps, report, json_object_get(open, id), entry,
				      only_related);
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

static uint64_t unhealed_nodes(const struct report *report)
{
	return faults_dead(report->run->world) | faults_cut_for_ever(report->run->world);
}

bool steps_have_partial_heal(const struct report *report)
{
	const nanoseconds healed = report->run->record->result.healed;

	return healed && healed <= report->violation->time && unhealed_nodes(report);
}

static bool outlasts_heal(const struct report *report, const struct fault_state *state)
{
	return state->ended == report->run->record->result.healed && state->hit.processes &&
	       !(state->hit.processes & ~unhealed_nodes(report));
}

/* A full disk repeats its fault, and the step `stop` lists the effects of a power cut. */
static bool is_listed(const struct steps *steps, const json_t *step)
{
	char id[ID_BYTES];

	if (step_is(step, "statement"))
		return json_object_get(steps->clients, operation_of(step, id));
	if (step_is(step, "effect"))
		return json_get_integer(step, "effect") >= FILES_FAILED_SYNC;
	return !step_is(step, "disk");
}

static struct steps collect(const struct report *report)
{
	struct world *world = report->run->world;
	const json_t *recorded = json_object_get(report->record, "steps");
	struct steps steps = {.operations = json_array(),
			      .clients = json_object(),
			      .owners = json_object(),
			      .keys = json_object(),
			      .is_context = json_array()};
	const bool is_long = add_operations(&steps, report, true) > FEW_OPERATIONS;

	steps.count = 0; /* That pass has counted the operations, and found owners and keys. */
	add_operations(&steps, report, is_long);
	if (steps_have_partial_heal(report))
		add(&steps, report,
		    (struct moment){report->run->record->result.healed, PARTIAL_HEAL, 0});
	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_state *state = faults_state(world, i);

		if (fault_has_fired(state))
			add(&steps, report, (struct moment){state->began, FAULT_BEGINS, i});
		if (state->state == FAULT_OVER && state->ended > state->began &&
		    fault_kinds[faults_fault(world, i)->kind].lasts &&
		    !outlasts_heal(report, state) && !faults_detection_deadline(world, i))
			add(&steps, report, (struct moment){state->ended, FAULT_ENDS, i});
	}
	for (unsigned i = 0; i < json_array_size(recorded); i++) {
		const json_t *step = json_array_get(recorded, i);

		if (is_listed(&steps, step))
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
	else if (strcmp(type, "effect") == 0)
		text_add(line, "fails to sync %s", json_get_text(step, "path"));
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

static void describe_statement(struct text *line, const struct steps *steps, const json_t *step)
{
	const json_t *pauses = json_object_get(step, "pauses_us");
	char id[ID_BYTES];

	text_add(line, "%s via %s> %s;", json_get_text(steps->clients, operation_of(step, id)),
		 json_get_text(step, "node"), json_get_text(step, "text"));
	for (char *at = line->bytes; (at = strpbrk(at, "\n\t"));)
		*at = ' ';
	if (pauses && strncmp(json_get_text(step, "text"), "BEGIN", strlen("BEGIN")) == 0) {
		text_add(line, " -- pauses before each part and COMMIT, in microseconds:");
		add_value(line, pauses);
	}
}

static void describe_fault(struct text *line, struct world *world, struct moment step,
			   uint64_t leaders)
{
	char text[FAULT_TEXT_MAX], time[TIME_TEXT_MAX];
	struct fault listed = *faults_fault(world, step.number);

	commands_describe_fault(world, step.number, text);
	if (step.kind == FAULT_ENDS)
		faults_describe_meanwhile(world, step.number, text);
	text_add(line, "%s: %s", step.kind == FAULT_BEGINS ? "inject" : "end of", text);
	if (step.kind == FAULT_ENDS)
		return;
	if (!listed.cue.nth) /* It may have the trigger of a nemesis. */
		faults_as_scheduled(world, step.number, &listed);
	if (listed.cue.nth > 1)
		text_add(line, " (nth: %" PRIu32 ", counted from %s)", listed.cue.nth,
			 time_text(listed.at, time));
	for (; leaders; leaders &= leaders - 1)
		text_add(line, "; n%u is leader", lowest_bit(leaders) + 1);
}

static const json_t *recorded_step(const struct report *report, struct moment step)
{
	return step.kind == NODE_STEP
		       ? json_array_get(json_object_get(report->record, "steps"), step.number)
		       : NULL;
}

static void follow_leaders(struct steps *steps, const json_t *step)
{
	if (!step || !(step_is(step, "role") || step_is(step, "stop") || step_is(step, "exit")))
		return;
	steps->leaders &= ~step_node_set(step);
	steps->leaders |= json_is_true(json_object_get(step, "leads")) ? step_node_set(step) : 0;
}

static void write_step(FILE *out, const struct report *report, const struct steps *steps,
		       struct moment step, bool brief)
{
	const json_t *recorded = recorded_step(report, step);
	char heal[FAULT_TEXT_MAX];
	struct text line = {0};

	if (recorded && step_is(recorded, "statement"))
		describe_statement(&line, steps, recorded);
	else if (recorded)
		describe_node_step(&line, recorded);
	else if (step.kind == OPERATION)
		text_add(&line, "%s",
			 json_string_value(json_array_get(steps->operations, step.number)));
	else if (step.kind == PARTIAL_HEAL)
		text_add(&line, "partial heal: %s; it stays so until the end",
			 faults_describe_heal(report->run->world, heal));
	else
		describe_fault(&line, report->run->world, step, steps->leaders);
	text_make_printable(line.bytes);
	fprintf(out, "%3" PRId64 ".%06" PRId64 "  %s\n", step.time / SECOND,
		step.time % SECOND / 1000, line.bytes);
	free(line.bytes);
	write_lines(out, json_object_get(recorded, "lost"), brief ? BRIEF_LOSSES : SIZE_MAX);
	if (!brief)
		write_lines(out, json_object_get(recorded, "writes"), SIZE_MAX);
}

static bool is_context(const struct steps *steps, struct moment step)
{
	return step.kind == OPERATION &&
	       json_is_true(json_array_get(steps->is_context, step.number));
}

static void write_omission(FILE *out, size_t *count)
{
	if (*count)
		fprintf(out, "%12s(%zu more in steps.txt)\n", "", *count);
	*count = 0;
}

void steps_write(FILE *out, const struct report *report, bool brief)
{
	struct steps steps = collect(report);
	/* Context has its own limit, so that it displaces no fault and no cited operation. */
	struct {
		size_t seen, total;
	} context = {0}, others = {0}, *kind;
	size_t omitted = 0;

	for (size_t i = 0; i < steps.count; i++)
		context.total += is_context(&steps, steps.list[i]);
	others.total = steps.count - context.total;
	for (size_t i = 0; i < steps.count; i++) {
		kind = is_context(&steps, steps.list[i]) ? &context : &others;
		follow_leaders(&steps, recorded_step(report, steps.list[i]));
		if (!brief || kind->seen < BRIEF_FIRST || kind->seen + BRIEF_LAST >= kind->total) {
			write_omission(out, &omitted);
			write_step(out, report, &steps, steps.list[i], brief);
		} else {
			omitted++;
		}
		kind->seen++;
	}
	json_decref(steps.keys);
	json_decref(steps.is_context);
	json_decref(steps.operations);
	json_decref(steps.clients);
	json_decref(steps.owners);
	free(steps.list);
}
