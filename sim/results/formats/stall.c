/*
 * Who waits for whom in a run that did not finish: for verdict.json, and, read from there, for a
 * person.
 */
#include "sim/faults/servers.h"
#include "sim/results/formats/stall.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/external/external.h"
#include "sim/results/io/json.h"
#include "sim/world/guard/contract.h"
#include "sim/world/world.h"

enum { HEARD_SHOWN = 4 };

static json_t *name_of(endpoint_t endpoint)
{
	char name[8];

	return json_string(endpoint_name(endpoint, name));
}

/* ---- For the machine ------------------------------------------------------------------------- */

static json_t *waiting_json(const struct app *app, const struct stall *stall)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < stall->told; i++) {
		const struct open_operation *of = &stall->operation[i];
		json_t *object = json_object();

		put(object, "client", name_of((endpoint_t)(CLIENT_FIRST + request_client(of->id))));
		put(object, "operation", json_integer((json_int_t)request_number(of->id)));
		put(object, "asks",
		    result_json_format("%s k%" PRIu64, history_operation(app, of->operation)->name,
				 of->key));
		put(object, "since", json_integer(of->since));
		put(object, "asked", name_of(of->server));
		put(object, "times", json_integer(of->asked));
		put(object, "asks_again",
		    of->asks_at < 0 ? json_null() : json_integer(of->asks_at));
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *unanswered_json(const struct app *app, const struct tracked_operation *of)
{
	json_t *object = json_object(), *servers = json_array();

	for (uint64_t left = of->servers; left; left &= left - 1)
		json_array_append_new(servers, name_of((endpoint_t)lowest_bit(left)));
	put(object, "client", name_of((endpoint_t)(CLIENT_FIRST + request_client(of->id))));
	put(object, "operation", json_integer((json_int_t)request_number(of->id)));
	put(object, "asks",
	    result_json_format("%s k%" PRIu64, history_operation(app, of->operation)->name, of->key));
	put(object, "since", json_integer(of->invoked));
	put(object, "asked", name_of(of->server));
	put(object, "times", of->attempts ? json_integer(of->attempts) : json_null());
	put(object, "servers", servers);
	return object;
}

static json_t *heard_json(struct world *world, process_id id)
{
	json_t *list = json_array();

	for (unsigned from = 0; from < CLIENT_FIRST + world->client_count; from++) {
		const struct link *link;

		if (from == world->process_count)
			from = CLIENT_FIRST;
		link = from == id || from >= CLIENT_FIRST + world->client_count
			       ? NULL
			       : world_link(world, (endpoint_t)from, id);
		if (!link || (link->delivered < 0 && from >= CLIENT_FIRST))
			continue;
		const char *sort = message_sort_name(world_protocol(world, id),
						     link->delivered_sort);
		json_t *object = json_object();

		put(object, "from", name_of((endpoint_t)from));
		put(object, "message", link->delivered < 0 ? json_null() : result_json_text(sort));
		put(object, "at",
		    link->delivered < 0 ? json_null() : json_integer(link->delivered));
		put(object, "cut", json_boolean(link->cuts > 0));
		json_array_append_new(list, object);
	}
	return list;
}

/* An inspector's value, by its name where it has one; null where there is none. */
static json_t *inspected(struct world *world, process_id id, const char *name)
{
	const struct inspector *i = world_protocol(world, id)->inspectors;

	while (i && i->name && strcmp(i->name, name) != 0)
		i++;
	if (!i || !i->name || !process_lives(world_process(world, id)))
		return json_null();
	uint64_t value = world_inspect(world, id, name, 0), names = 0;

	while (i->values && i->values[names])
		names++;
	return value < names ? result_json_text(i->values[value]) : json_integer((json_int_t)value);
}

/* An external program with its own state machine need not report the commands that it applies. */
static bool reports_applied(struct world *world, const struct process *process)
{
	bool any = !external_traits(process->code)->out_of_process || !process->protocol->serves;

	for (unsigned id = 0; id < world->process_count; id++)
		any |= world->processes[id].group == process->group && world->processes[id].applied;
	return any;
}

static bool reports_elections(const struct world *world)
{
	bool any = false;

	for (unsigned i = 0; i < world->group_count; i++)
		any |= protocol_observes(world->groups[i].protocol, SAW_LEADER_ELECTED);
	return any;
}

static json_t *processes_json(struct world *world)
{
	json_t *list = json_array();

	for (unsigned id = 0; id < world->process_count; id++) {
		const struct process *process = world_process(world, (process_id)id);
		json_t *object = json_object();

		put(object, "process", name_of((endpoint_t)id));
		put(object, "status", json_string(status_names[process->status]));
		put(object, "role", inspected(world, (process_id)id, "role"));
		put(object, "term", inspected(world, (process_id)id, "term"));
		put(object, "applied", json_integer((json_int_t)process->applied));
		if (!reports_applied(world, process))
			put(object, "reports_applied", json_false());
		put(object, "heard", heard_json(world, (process_id)id));
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *faults_json(struct world *world)
{
	char text[FAULT_TEXT_MAX];
	json_t *list = json_array();

	for (unsigned i = 0; i < faults_count(world); i++)
		if (faults_state(world, i)->state == FAULT_ACTIVE || faults_detection_deadline(world, i))
			json_array_append_new(list,
					      result_json_text(faults_describe(world, i, text)));
	return list;
}

json_t *stall_json(struct world *world, const struct app *app, const struct stall *stall)
{
	json_t *object = json_object();

	put(object, "at", json_integer(stall->at));
	put(object, "faults", faults_json(world));
	put(object, "healed", stall->healed ? json_integer(stall->healed) : json_null());
	put(object, "elections_since_heal", json_integer((json_int_t)stall->elections));
	if (!reports_elections(world))
		put(object, "reports_elections", json_false());
	put(object, "given_up_since_heal", json_integer((json_int_t)stall->given_up));
	put(object, "last_answered",
	    stall->answered ? json_integer((json_int_t)stall->answered) : json_null());
	put(object, "last_answer",
	    stall->answered ? json_integer(stall->answered_at) : json_null());
	put(object, "open", json_integer(stall->open));
	put(object, "waiting", waiting_json(app, stall));
	if (stall->unanswered.id)
		put(object, "unanswered", unanswered_json(app, &stall->unanswered));
	put(object, "processes", processes_json(world));
	return object;
}

/* ---- For a person ---------------------------------------------------------------------------- */

static double seconds(const json_t *object, const char *key)
{
	return (double)json_get_integer(object, key) / 1e9;
}

/* One line of the report. It is continued on further lines if it exceeds TEXT_COLUMNS. */
struct report_line {
	FILE *out;
	size_t column;
};

/* Appends `separator` and a phrase. The line is broken only between phrases. */
static void append(struct report_line *line, const char *separator, const char *format, ...)
	printf_like(3, 4);
static void append(struct report_line *line, const char *separator, const char *format, ...)
{
	static const char continuation[] = "    |      ";
	char *phrase;
	va_list arguments;

	va_start(arguments, format);
	int length = vasprintf(&phrase, format, arguments);
	va_end(arguments);
	if (length < 0)
		out_of_memory();
	if (line->column && line->column + strlen(separator) + (size_t)length >= TEXT_COLUMNS) {
		fprintf(line->out, "%.*s\n", (int)strcspn(separator, " "), separator);
		separator = continuation;
		line->column = 0;
	}
	fprintf(line->out, "%s%s", separator, phrase);
	line->column += strlen(separator) + (size_t)length;
	free(phrase);
}

static void print_answers(FILE *out, const json_t *stall)
{
	const bool healed = json_is_integer(json_object_get(stall, "healed"));
	const json_t *faults = json_object_get(stall, "faults");
	struct report_line line = {out, 0};

	append(&line, "    ", "cluster state at %.3f s", seconds(stall, "at"));
	if (healed)
		append(&line, ", ", "%.3f s after the heal",
		       seconds(stall, "at") - seconds(stall, "healed"));
	for (size_t i = 0; i < json_array_size(faults); i++)
		append(&line, i ? ", " : "; ", "%s%s",
		       i ? "" : "active faults: ", json_string_value(json_array_get(faults, i)));
	if (json_is_integer(json_object_get(stall, "last_answer")))
		fprintf(out, "\n    | last response: operation %lld at %.3f s\n",
			(long long)json_get_integer(stall, "last_answered"),
			seconds(stall, "last_answer"));
	else
		fputs("\n    | no client has received a response\n", out);
	fprintf(out, "    | open operations: %lld; since the %s, timeouts: %lld",
		(long long)json_get_integer(stall, "open"), healed ? "heal" : "start",
		(long long)json_get_integer(stall, "given_up_since_heal"));
	if (!json_is_false(json_object_get(stall, "reports_elections")))
		fprintf(out, ", elections: %lld",
			(long long)json_get_integer(stall, "elections_since_heal"));
	fputc('\n', out);
}

static void print_operation(FILE *out, const json_t *of, const char *state)
{
	struct report_line line = {out, 0};

	append(&line, "    | ", "%-4s %s since %.3f s: %s (operation %lld)",
	       json_get_text_or(of, "client", ""), state, seconds(of, "since"),
	       json_get_text_or(of, "asks", ""), (long long)json_get_integer(of, "operation"));
	append(&line, ", ", "sent to %s", json_get_text_or(of, "asked", ""));
	if (json_is_integer(json_object_get(of, "asks_again")))
		append(&line, ", ", "waiting to retry");
	if (json_get_integer(of, "times") > 1)
		append(&line, ", ", "%lld attempts", (long long)json_get_integer(of, "times"));
	fputc('\n', out);
}

static int latest_first(const void *a, const void *b)
{
	const json_t *x = *(json_t *const *)a, *y = *(json_t *const *)b;
	json_int_t of_x = json_is_integer(json_object_get(x, "at")) ? json_get_integer(x, "at")
								    : -1;
	json_int_t of_y = json_is_integer(json_object_get(y, "at")) ? json_get_integer(y, "at")
								    : -1;

	return of_x != of_y
		       ? (of_x < of_y) - (of_x > of_y)
		       : strcmp(json_get_text_or(x, "from", ""), json_get_text_or(y, "from", ""));
}

/* Lists the last message from each node. Client requests say nothing about a protocol's progress.
 */
static void print_heard(struct report_line *line, const json_t *list)
{
	size_t all = json_array_size(list), count = 0;
	json_t **sorted = array_new(all + 1, sizeof(*sorted));

	for (size_t i = 0; i < all; i++)
		if (json_get_text_or(json_array_get(list, i), "from", "")[0] == 'n')
			sorted[count++] = json_array_get(list, i);
	qsort(sorted, count, sizeof(json_t *), latest_first);
	for (size_t i = 0; i < count && i < HEARD_SHOWN; i++) {
		const json_t *of = sorted[i];
		const char *separator = i ? ", " : "; ", *heading = i ? "" : "last received: ";
		const char *cut = json_is_true(json_object_get(of, "cut")) ? " (link cut)" : "";

		if (json_is_integer(json_object_get(of, "at")))
			append(line, separator, "%s%s from %s at %.3f s%s", heading,
			       json_get_text_or(of, "message", ""),
			       json_get_text_or(of, "from", ""), seconds(of, "at"), cut);
		else
			append(line, separator, "%snothing from %s%s", heading,
			       json_get_text_or(of, "from", ""), cut);
	}
	free(sorted);
}

static void print_process(FILE *out, const json_t *of)
{
	const char *status = json_get_text_or(of, "status", ""),
		   *role = json_get_text_or(of, "role", "");
	struct report_line line = {out, 0};

	append(&line, "    | ", "%-4s", json_get_text_or(of, "process", ""));
	if (strcmp(status, "up") != 0 || !role[0])
		append(&line, " ", "%s", status);
	if (role[0])
		append(&line, " ", "%s", role);
	if (json_is_integer(json_object_get(of, "term")))
		append(&line, " ", "in term %lld", (long long)json_get_integer(of, "term"));
	if (!json_is_false(json_object_get(of, "reports_applied")))
		append(&line, ", ", "applied %lld", (long long)json_get_integer(of, "applied"));
	print_heard(&line, json_object_get(of, "heard"));
	fputc('\n', out);
}

void stall_print(FILE *out, const json_t *stall, bool with_nodes)
{
	const json_t *waiting = json_object_get(stall, "waiting");
	const json_t *processes = json_object_get(stall, "processes");

	print_answers(out, stall);
	if (json_object_get(stall, "unanswered"))
		print_operation(out, json_object_get(stall, "unanswered"), "unanswered");
	for (size_t i = 0; i < json_array_size(waiting); i++)
		print_operation(out, json_array_get(waiting, i), "waiting");
	for (size_t i = 0; with_nodes && i < json_array_size(processes); i++)
		print_process(out, json_array_get(processes, i));
}
