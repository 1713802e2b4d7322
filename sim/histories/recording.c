/*
 * From events to operations: who answers whom.
 *
 * A process has one open operation; a completion belongs to it. After an unknown outcome a process
 * is done; who comes back all the same is counted, and what was unknown stays so. Events without a
 * process belong to the latest invocation that is still open. A file that does not keep to this is
 * refused, with its line: what a judge would say of it would be no verdict.
 */
#include "sim/histories/recording.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/histories/record_fields.h"

enum { NAMES_MAX = 64, FIRST = 64 };

struct client {
	int64_t process;
	uint32_t open;  /* 1 + index of its call; 0: none */
	uint32_t drain; /* Likewise: the drain within which that call was invoked. */
	bool used;
	bool gone; /* its last outcome was unknown: it ought not to come back */
};

struct pairing {
	struct recording *recording;
	struct client *clients; /* open addressing */
	uint64_t mask;
	struct names names; /* Of named clients. Name n is the process INT64_MIN + n, for now. */
	uint32_t *nameless, nameless_count; /* open calls without a process */
	uint32_t open;
	int64_t index, time;
	unsigned line;
	bool has_index, has_time;
	bool in_seconds; /* times had a fraction, from some event on */
};

/* ---- Tables ---------------------------------------------------------------------------------- */

static struct client *slot_of(const struct pairing *pairing, int64_t process)
{
	uint64_t at = (uint64_t)process * 0x9E3779B97F4A7C15u >> 20;

	while (pairing->clients[at & pairing->mask].used &&
	       pairing->clients[at & pairing->mask].process != process)
		at++;
	return &pairing->clients[at & pairing->mask];
}

static void grow_clients(struct pairing *pairing)
{
	struct client *old = pairing->clients;
	uint64_t count = old ? pairing->mask + 1 : 0, room = count ? 2 * count : FIRST;

	pairing->clients = array_new(room, sizeof(*pairing->clients));
	pairing->mask = room - 1;
	for (uint64_t i = 0; i < count; i++)
		if (old[i].used)
			*slot_of(pairing, old[i].process) = old[i];
	free(old);
}

static struct client *client_of(struct pairing *pairing, int64_t process)
{
	if (!pairing->clients || 2 * (uint64_t)pairing->recording->processes > pairing->mask)
		grow_clients(pairing);
	struct client *client = slot_of(pairing, process);

	if (!client->used) {
		*client = (struct client){.process = process, .used = true};
		pairing->recording->processes++;
	}
	return client;
}

/* ---- Trouble --------------------------------------------------------------------------------- */

/* What is wrong with an event, at its own line. */
static bool wrong(struct pairing *pairing, const char *text)
{
	struct trouble *trouble = &pairing->recording->trouble;

	trouble->line = pairing->line;
	trouble->column = 1;
	snprintf(trouble->text, TROUBLE_MAX, "%s", text);
	return false;
}

static bool wrong_process(struct pairing *pairing, const struct event *event, const char *what,
			  unsigned line)
{
	char who[40] = "an event without a process", where[40] = "", text[TROUBLE_MAX];

	if (event->process_name.kind != DATUM_NIL) {
		char *name = datum_format(&event->process_name);

		snprintf(who, sizeof(who), "process %.30s", name);
		free(name);
	} else if (!event->anonymous) {
		snprintf(who, sizeof(who), "process %" PRId64, event->process);
	}
	if (line)
		snprintf(where, sizeof(where), " (line %u)", line);
	snprintf(text, sizeof(text), "%s %s%s", who, what, where);
	return wrong(pairing, text);
}

/* ---- Events ---------------------------------------------------------------------------------- */

static bool check_order(struct pairing *pairing, const struct event *event)
{
	char text[TROUBLE_MAX];

	if (event->has_index && pairing->has_index && event->index <= pairing->index) {
		snprintf(text, sizeof(text), "index %" PRId64 " follows index %" PRId64,
			 event->index, pairing->index);
		return wrong(pairing, text);
	}
	if (event->has_time && pairing->has_time && event->time < pairing->time &&
	    !pairing->recording->backwards++)
		pairing->recording->backwards_line = event->line;
	if (event->has_index)
		pairing->index = event->index;
	if (event->has_time)
		pairing->time = event->time;
	pairing->has_index |= event->has_index;
	pairing->has_time |= event->has_time;
	return true;
}

enum { BILLION = 1000 * 1000 * 1000 };

static bool to_billionths(int64_t *time)
{
	if (*time == INT64_MIN) /* not recorded */
		return true;
	if (*time > INT64_MAX / BILLION || *time < -INT64_MAX / BILLION)
		return false;
	*time *= BILLION;
	return true;
}

static bool not_seconds(struct pairing *pairing)
{
	return wrong(pairing, "a time with a fraction means that all times are seconds, but some "
			      "are too large for that unit");
}

/* Where one time has a fraction, all are seconds: 1 and 1.5, as JavaScript writes them. */
static bool agree_on_unit(struct pairing *pairing, struct event *event)
{
	struct recording *recording = pairing->recording;
	bool good = true;

	if (!event->has_time)
		return true;
	if (event->in_seconds && !pairing->in_seconds) {
		for (uint32_t i = 0; i < recording->count; i++)
			good = good && to_billionths(&recording->calls[i].invoked_time) &&
			       to_billionths(&recording->calls[i].returned_time);
		for (uint32_t i = 0; i < recording->disturbance_count; i++)
			good = good && to_billionths(&recording->disturbances[i].time);
		good = good && to_billionths(&pairing->time);
	} else if (pairing->in_seconds && !event->in_seconds) {
		good = to_billionths(&event->time);
	}
	event->in_seconds = pairing->in_seconds |= event->in_seconds;
	return good || not_seconds(pairing);
}

static int64_t time_of(const struct event *event)
{
	return event->has_time ? event->time : INT64_MIN;
}

static void disturb(struct pairing *pairing, const struct event *event)
{
	struct recording *recording = pairing->recording;

	recording->disturbances = array_reserve(recording->disturbances,
						recording->disturbance_count, 1,
						sizeof(*recording->disturbances));
	recording->disturbances[recording->disturbance_count++] = (struct disturbance){
		.name = event->name,
		.value = event->value,
		.phase = event->phase,
		.what = event->what,
		.time = time_of(event),
		.at = recording->events,
		.line = event->line,
	};
}

static void open_nameless(struct pairing *pairing, uint32_t call)
{
	pairing->nameless = array_reserve(pairing->nameless, pairing->nameless_count, 1,
					  sizeof(*pairing->nameless));
	pairing->nameless[pairing->nameless_count++] = call;
}

static bool ask(struct pairing *pairing, const struct event *event)
{
	struct recording *recording = pairing->recording;
	uint32_t index = recording->count;

	if (event->anonymous) {
		open_nameless(pairing, index);
		if (!recording->processes)
			recording->processes = 1;
	} else {
		struct client *client = client_of(pairing, event->process);

		/* Jepsen's Disque test records the dequeues of a drain within it. */
		if (client->open && datum_says(&event->name, "dequeue") &&
		    recorded_call_is(recording, &recording->calls[client->open - 1], "drain"))
			client->drain = client->open;
		else if (client->open)
			return wrong_process(
				pairing, event,
				"invokes an operation while its previous one is pending",
				recording->calls[client->open - 1].invoked_line);
		recording->came_back += client->gone;
		client->open = index + 1;
		client->gone = false;
	}
	uint32_t name = names_of(&recording->operations, &event->name);

	if (name > NAMES_MAX)
		return wrong(pairing, "more than 64 distinct operation names; the field \"f\" must "
				      "name the operation");
	recording->calls = array_reserve(recording->calls, recording->count, 1,
					 sizeof(*recording->calls));
	recording->calls[recording->count++] = (struct recorded_call){
		.asked = event->value,
		.versions = event->versions,
		.final = event->final,
		.client = event->client,
		.invocation_has_value = event->has_value,
		.process = event->anonymous ? -(int64_t)pairing->nameless_count : event->process,
		.invoked_time = time_of(event),
		.returned_time = INT64_MIN,
		.invoked = recording->events,
		.returned = NEVER_RETURNED,
		.invoked_line = event->line,
		.key = names_of(&recording->keys, &event->key),
		.name = (uint16_t)name,
		.answer = ANSWER_UNKNOWN,
	};
	if (++pairing->open > recording->most_open)
		recording->most_open = pairing->open;
	return true;
}

/* The call that an answer belongs to, now closed; NULL, after trouble, where there is none. */
static struct recorded_call *asked_by(struct pairing *pairing, const struct event *event)
{
	struct recorded_call *calls = pairing->recording->calls;

	if (event->anonymous) {
		if (pairing->nameless_count > 1 && !pairing->recording->ambiguous_line)
			pairing->recording->ambiguous_line = event->line;
		if (pairing->nameless_count)
			return &calls[pairing->nameless[--pairing->nameless_count]];
	} else {
		struct client *client = client_of(pairing, event->process);
		uint32_t open = client->open;

		client->open = client->drain;
		if (client->drain && datum_says(&event->name, "drain")) {
			open = client->drain; /* Its last dequeue has no response. */
			client->open = 0;
			pairing->open--;
		}
		client->drain = 0;
		client->gone = event->type == EVENT_INFO;
		if (open)
			return &calls[open - 1];
	}
	pairing->recording->lacks_invocations = !pairing->recording->count;
	wrong_process(pairing, event, "completes an operation that was not invoked", 0);
	return NULL;
}

static bool answer(struct pairing *pairing, const struct event *event)
{
	struct recording *recording = pairing->recording;
	struct recorded_call *call = asked_by(pairing, event);

	if (!call)
		return false;
	if (event->name.kind != DATUM_NIL &&
	    names_find(&recording->operations, &event->name) != call->name)
		return wrong_process(pairing, event,
				     "completes a different operation than it invoked",
				     call->invoked_line);
	if (event->key.kind != DATUM_NIL && names_find(&recording->keys, &event->key) != call->key)
		return wrong_process(pairing, event,
				     "completes an operation on a different key than it invoked",
				     call->invoked_line);
	pairing->open--;
	call->returned_line = event->line;
	call->returned_time = time_of(event);
	call->untrue = event->untrue;
	call->final |= event->final;
	call->decisive = event->decisive;
	call->overdue = event->overdue;
	call->unseen = event->unseen;
	call->completion_has_value = event->has_value;
	call->conditions = event->conditions;
	if (event->versions)
		version_fields_merge(version_fields_ensure(&call->versions, &recording->pool),
				     event->versions);
	if (event->type == EVENT_INFO)
		return true;
	call->answer = event->type == EVENT_OK ? ANSWER_OK : ANSWER_FAIL;
	call->told = event->value;
	call->returned = recording->events;
	return true;
}

static bool take(struct pairing *pairing, struct event *event)
{
	pairing->line = event->line;
	if (!agree_on_unit(pairing, event) || !check_order(pairing, event))
		return false;
	if (event->nemesis && event->type != EVENT_INFO)
		return wrong(pairing, "the events of the nemesis must have the type info");
	if (names_find(&pairing->names, &event->process_name))
		event->nemesis = false;
	if (!event->nemesis && event->process_name.kind != DATUM_NIL)
		event->process = INT64_MIN + names_of(&pairing->names, &event->process_name);
	if (event->nemesis)
		disturb(pairing, event);
	else if (event->type == EVENT_INVOKE ? !ask(pairing, event) : !answer(pairing, event))
		return false;
	if (++pairing->recording->events == NEVER_RETURNED)
		return wrong(pairing, "the history exceeds the limit of 2^32 events");
	return true;
}

/* ---- A file ---------------------------------------------------------------------------------- */

static void count_answers(struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++) {
		uint8_t answer = recording->calls[i].answer;

		recording->ok += answer == ANSWER_OK;
		recording->failed += answer == ANSWER_FAIL;
		recording->unknown += answer == ANSWER_UNKNOWN;
	}
}

/* Gives named clients their numbers: the number at the end of each name if all those are distinct
 * and no client is unnamed, and otherwise unused ones. */
static void number_named_clients(const struct pairing *pairing)
{
	struct recording *recording = pairing->recording;
	const struct names *names = &pairing->names;
	const int64_t last_named = INT64_MIN + names->count;
	struct names numbers = {0};
	int64_t unused = 0;

	for (uint32_t i = 0; i < names->count; i++) {
		struct datum number = {.kind = DATUM_NUMBER,
				       .number = process_trailing_number(&names->data[i])};

		if (number.number >= 0)
			names_of(&numbers, &number);
	}
	for (uint32_t i = 0; i < recording->count; i++)
		if (recording->calls[i].process >= unused &&
		    recording->calls[i].process < INT32_MAX)
			unused = recording->calls[i].process + 1;
	for (uint32_t i = 0; i < recording->count; i++) {
		int64_t *process = &recording->calls[i].process;

		if (*process > last_named)
			continue;
		int64_t index = *process - INT64_MIN - 1;

		*process = !unused && numbers.count == names->count ? numbers.data[index].number
								    : unused + index;
	}
	names_free(&numbers);
}

static bool end_reading(struct pairing *pairing, struct events *events)
{
	struct recording *recording = pairing->recording;

	recording->strange = events->strange;
	recording->fields = events->fields;
	count_answers(recording);
	if (pairing->names.count)
		number_named_clients(pairing);
	names_free(&pairing->names);
	events_end(events);
	free(pairing->clients);
	free(pairing->nameless);
	return recording->trouble.line == 0;
}

static bool read_in_order(struct recording *recording, enum format format,
			  const struct field_map *map, char *text, size_t size)
{
	struct events events;
	struct event event;

	*recording = (struct recording){.format = format};
	events_begin(&events, format, map, text, size, &recording->pool, &recording->trouble);
	struct pairing pairing = {.recording = recording};

	while (events_next(&events, &event) && take(&pairing, &event))
		;
	return end_reading(&pairing, &events);
}

/* ---- A file in any order --------------------------------------------------------------------- */

struct dated {
	struct event event;
	uint32_t place;
};

static int by_date(const void *a, const void *b)
{
	const struct dated *x = a, *y = b;

	if (x->event.time != y->event.time)
		return x->event.time < y->event.time ? -1 : 1;
	return x->place < y->place ? -1 : x->place > y->place;
}

/* Who says nothing of time, as a fault may, was there when the event before it was. */
static bool date(struct pairing *pairing, struct event *event)
{
	pairing->line = event->line;
	if (!event->has_time && !event->nemesis && event->type != EVENT_INFO)
		return wrong(pairing, "this event has no time, which --order time requires");
	if (!event->has_time) {
		event->time = pairing->time;
		event->in_seconds = pairing->in_seconds;
	} else if (!agree_on_unit(pairing, event)) {
		return false;
	}
	pairing->recording->backwards += pairing->has_time && event->time < pairing->time;
	pairing->time = event->time;
	return pairing->has_time = true;
}

/* Of two at the same time, the order of the file tells; backwards, if it begins with the newest. */
static void sort_dated(struct dated *list, uint32_t count)
{
	bool newest_first = count && list[0].event.time > list[count - 1].event.time;

	for (uint32_t i = 0; i < count; i++)
		list[i].place = newest_first ? count - i : i;
	if (count)
		qsort(list, count, sizeof(*list), by_date);
}

static bool read_by_time(struct recording *recording, enum format format,
			 const struct field_map *map, char *text, size_t size)
{
	struct events events;
	struct event event;
	struct dated *list = NULL;
	uint32_t count = 0;

	*recording = (struct recording){.format = format};
	events_begin(&events, format, map, text, size, &recording->pool, &recording->trouble);
	struct pairing pairing = {.recording = recording}, dating = pairing;

	while (events_next(&events, &event) && date(&dating, &event)) {
		list = array_reserve(list, count, 1, sizeof(*list));
		list[count++].event = event;
	}
	bool seconds = dating.in_seconds && !recording->trouble.line;

	/* Those before the first that had a fraction. */
	for (uint32_t i = 0; seconds && i < count && !list[i].event.in_seconds; i++) {
		list[i].event.in_seconds = true;
		if (!to_billionths(&list[i].event.time))
			not_seconds(&dating);
	}
	sort_dated(list, count);
	for (uint32_t i = 0; i < count && !recording->trouble.line; i++) {
		list[i].event.has_index = false; /* by time alone */
		take(&pairing, &list[i].event);
	}
	free(list);
	return end_reading(&pairing, &events);
}

bool recording_read_as(struct recording *recording, enum format format, const struct field_map *map,
		       bool by_time, char *text, size_t size)
{
	if (!format_has_records(format))
		return (by_time ? read_by_time : read_in_order)(recording, format, map, text, size);
	bool good = read_in_order(recording, format, map, text, size);

	/* Records may be in any order, so neither count points to a problem. */
	recording->backwards = recording->came_back = 0;
	if (good && recording->count)
		recording_sort(recording);
	return good;
}

bool recording_read(struct recording *recording, enum format format, char *text, size_t size)
{
	return recording_read_as(recording, format, NULL, false, text, size);
}

void recording_free(struct recording *recording)
{
	free(recording->calls);
	free(recording->disturbances);
	names_free(&recording->operations);
	names_free(&recording->keys);
	pool_free(&recording->pool);
	*recording = (struct recording){0};
}

void recording_set_answer(struct recording *recording, struct recorded_call *call,
			  enum answer outcome)
{
	uint32_t *const counts[] = {[ANSWER_OK] = &recording->ok,
				    [ANSWER_FAIL] = &recording->failed,
				    [ANSWER_UNKNOWN] = &recording->unknown};

	--*counts[call->answer];
	++*counts[outcome];
	call->answer = (uint8_t)outcome;
	if (outcome == ANSWER_UNKNOWN)
		call->returned = NEVER_RETURNED;
}

bool recorded_call_is(const struct recording *recording, const struct recorded_call *call,
		      const char *name)
{
	return call->name && datum_says(&recording->operations.data[call->name - 1], name);
}

bool call_trouble(const struct recording *recording, const struct recorded_call *call, bool answer,
		  const char *what, struct trouble *trouble)
{
	char name[64] = "";

	if (call->name)
		datum_name(&recording->operations.data[call->name - 1], name, sizeof(name));
	trouble->line = answer ? call->returned_line : call->invoked_line;
	trouble->column = 1;
	snprintf(trouble->text, TROUBLE_MAX, "%s%s%s", name, name[0] ? ": " : "", what);
	return false;
}

const char *recorded_call_lines(const struct recorded_call *call, char text[RECORDED_LINES_MAX])
{
	if (call->returned == NEVER_RETURNED || call->returned_line == call->invoked_line)
		snprintf(text, RECORDED_LINES_MAX, "%u", call->invoked_line);
	else
		snprintf(text, RECORDED_LINES_MAX, "%u-%u", call->invoked_line,
			 call->returned_line);
	return text;
}

bool recording_has_operation(const struct recording *recording, const char *name)
{
	for (uint32_t i = 0; i < recording->operations.count; i++)
		if (datum_says(&recording->operations.data[i], name))
			return true;
	return false;
}
