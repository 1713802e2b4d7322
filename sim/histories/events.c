/*
 * From text to events. There are two families: maps (EDN, JSON), read by their keys in any order,
 * and lines (Jepsen's log and history.txt), read by their columns. The columns of both are EDN
 * again, but for what follows the value, and for the nemesis, whose value is anything.
 */
#include "sim/histories/events.h"

#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "sim/histories/log_lines.h"
#include "sim/histories/record.h"
#include "sim/histories/records.h"
#include "sim/histories/table.h"
#include "sim/tables/units.h"

const struct format_kind formats[FORMATS] = {
	[FORMAT_JSONL] = {"jsonl", "Ordeal's history.jsonl: one JSON object per line"},
	[FORMAT_EDN] = {"jepsen-edn", "EDN maps, as used by Jepsen, Knossos, Elle and Porcupine"},
	[FORMAT_JSON] = {"jepsen-json", "a JSON array of objects, as used by elle-cli"},
	[FORMAT_LOG] = {"jepsen-log",
			"jepsen.log or console output: ... jepsen.util: 0 :invoke :read nil"},
	[FORMAT_TXT] = {"jepsen-txt", "Jepsen's history.txt: 0 :invoke :read nil"},
	[FORMAT_RECORDS] = {"records", "JSON lines or a JSON array, with one object per operation"},
	[FORMAT_CSV] = {"csv", "a table with a header, and one row per operation"},
	[FORMAT_PORCUPINE] = {"porcupine",
			      "Porcupine's Operation or Event values, encoded as JSON"},
};

/* ---- Which format? --------------------------------------------------------------------------- */

/* A line of columns: a process, blanks, a keyword. */
static bool is_columns(const char *text)
{
	size_t process = *text == ':' ? strcspn(text, " \t\n") : strspn(text, "0123456789");
	size_t blanks = strspn(text + process, " \t");

	return process && blanks && text[process + blanks] == ':';
}

/* Returns the start of the event in the log line at `text`, or NULL if the line has none. The
 * logger's name is followed by " - " in old logs, ": " in jepsen.log and " " on the console. */
static const char *log_columns(const char *text, const char *end)
{
	static const char *const loggers[] = {"jepsen.util - ", "jepsen.util", "jepsen.print"};
	const char *line_end = memchr(text, '\n', (size_t)(end - text));

	for (size_t i = 0; i < sizeof(loggers) / sizeof(loggers[0]); i++) {
		const char *found = memmem(text, (size_t)((line_end ? line_end : end) - text),
					   loggers[i], strlen(loggers[i]));

		if (!found)
			continue;
		found += strlen(loggers[i]);
		if (i == 0 && ((*found >= '0' && *found <= '9') || *found == ':'))
			return found;
		found += *found == ':';
		found += strspn(found, " \t-");
		if (is_columns(found))
			return found;
	}
	return NULL;
}

/* Past what brackets and maps may stand behind. */
static const char *past_blanks(const char *at)
{
	for (;;) {
		at += strspn(at, " \t\r\n,");
		if (*at != ';')
			return at;
		at += strcspn(at, "\r\n");
	}
}

bool format_empty(const char *text, size_t size)
{
	return past_blanks(text) == text + size;
}

/* A map, tagged or not, #jepsen.history.Op{...}, or something before it that is left out. */
static bool begins_event(const char *at)
{
	if (at[0] == '^' || (at[0] == '#' && (at[1] == '_' || at[1] == '^')))
		return true;
	if (at[0] == '#' && at[1] != '{')
		at = past_blanks(at + 1 + strcspn(at + 1, EDN_DELIMITERS));
	return *at == '{';
}

bool format_guess(const char *text, size_t size, enum format *format)
{
	const char *end = text + size, *at = past_blanks(text);
	bool bracket = *at == '[' || *at == '(';
	const char *map = bracket ? past_blanks(at + 1) : at;

	if (at == end)
		return false;
	if (log_line_is_json(at, at + strcspn(at, "\n"))) {
		*format = FORMAT_LOG;
		return true;
	}
	if (begins_event(map) || (bracket && (*map == ']' || *map == ')'))) {
		const char *key = *map == '{' ? map + 1 + strspn(map + 1, " \t\r\n") : map;

		*format = *map != '{' || *key != '"' || *at == '(' ? FORMAT_EDN
			  : bracket                                ? FORMAT_JSON
								   : FORMAT_JSONL;
		return true;
	}
	if (is_columns(at) || log_line_starts_event(at, NULL)) {
		*format = FORMAT_TXT;
		return true;
	}
	*format = FORMAT_LOG;
	while (at < end && !log_columns(at, end)) {
		const char *line_end = memchr(at, '\n', (size_t)(end - at));

		at = line_end ? line_end + 1 : end;
	}
	return at < end;
}

/* ---- Maps ------------------------------------------------------------------------------------ */

enum member {
	MEMBER_PROCESS,
	MEMBER_TYPE,
	MEMBER_NAME,
	MEMBER_VALUE,
	MEMBER_KEY,
	MEMBER_INDEX,
	MEMBER_TIME,
	MEMBER_RESULT,
	MEMBER_PHASE,
	MEMBER_WHAT,
	MEMBER_VERSION,
	MEMBER_BALANCE,
	MEMBER_CONDITIONS,
	MEMBERS
};
static const char *const member_names[MEMBERS] = {"process",
						  "type",
						  "f",
						  "value",
						  "key",
						  "index",
						  "time",
						  "result",
						  "phase",
						  "what",
						  "ordeal_history",
						  "initial_balance",
						  "conditions"};

/* Fields that Ordeal and Jepsen write, and that do not affect a verdict. */
static const char *const annotations[] = {
	"operation", "client",    "server",   "final",   "final?", "node",
	"error",     "exception", "op-index", "poll-ms", "unseen", "seek-to-beginning?",
	"probe"};

static const char *const type_names[] = {"invoke", "ok", "fail", "info"};

static bool take_type(struct events *events, const struct datum *word, struct event *event)
{
	const struct datum type = field_map_word(events->map, RENAMES_OUTCOME, *word);
	char name[sizeof("invoke")];

	datum_name(&type, name, sizeof(name));
	for (unsigned i = 0; i < sizeof(type_names) / sizeof(type_names[0]); i++) {
		if (strcasecmp(name, type_names[i]) != 0)
			continue;
		event->type = (enum event_type)i;
		return true;
	}
	char *text = datum_format(word);

	notation_trouble(&events->notation,
			 "the event type must be invoke, ok, fail or info, not %.40s", text);
	free(text);
	return false;
}

static void take_process(const struct datum *datum, struct event *event)
{
	event->anonymous = datum->kind == DATUM_NIL;
	if (datum->kind == DATUM_NUMBER)
		event->process = datum->number;
	else
		event->process_name = *datum;
}

static bool is_fault(const struct event *event)
{
	return event->process_name.kind != DATUM_NIL &&
	       (event->type == EVENT_INFO || datum_says(&event->process_name, "nemesis"));
}

/* Converts a decimal number exactly. `unit` is in nanoseconds, and a power of ten. */
static bool to_nanoseconds(const struct datum *datum, int64_t unit, int64_t *time)
{
	char digits[64];
	const char *at = datum->text, *end = at + datum->size;
	char *after;
	bool negative = *at == '-';
	long count = 0, point = -1, exponent = 0;

	for (at += negative; at < end && count < 64; at++)
		if (*at >= '0' && *at <= '9')
			digits[count++] = (char)(*at - '0');
		else if (*at == '.' && point < 0)
			point = count;
		else
			break;
	if (at < end && (*at == 'e' || *at == 'E')) {
		exponent = strtol(at + 1, &after, 10);
		at = after;
	}
	at += at < end && *at == 'M'; /* an exact one of EDN */
	if (!count || at != end || exponent < -99 || exponent > 99)
		return false;
	point = (point < 0 ? count : point) + exponent;
	for (; unit > 1; unit /= 10)
		point++;
	*time = 0;
	for (long i = point < 0 ? point : 0; i < point; i++) {
		int digit = i >= 0 && i < count ? digits[i] : 0;

		if (*time > (INT64_MAX - digit) / 10)
			return false;
		*time = 10 * *time + digit;
	}
	*time = negative ? -*time : *time;
	return true;
}

/* Converts an RFC 3339 time to nanoseconds since 1970. */
static bool take_date(const struct datum *datum, struct event *event)
{
	static const char tag[] = "#inst \""; /* EDN's form of such a time. */
	char text[RECORD_NAME_MAX];
	long double seconds;

	datum_name(datum, text, sizeof(text));
	if (!strncmp(text, tag, strlen(tag))) {
		memmove(text, text + strlen(tag), strlen(text) - strlen(tag) + 1);
		text[strcspn(text, "\"")] = '\0';
	}
	if (!table_parse_date(text, &seconds) || seconds < -9e9L || seconds > 9e9L)
		return false;
	event->time = (int64_t)(seconds * 1e9L + 0.5L);
	return event->in_seconds = true;
}

/* Without --time-unit, an integer is kept, and a number with a fraction is in seconds. Either may
 * be quoted. */
static bool take_time(struct events *events, const struct datum *field, struct event *event)
{
	struct notation *notation = &events->notation;
	const struct datum time = table_cell_value(notation->pool, *field);
	const int64_t unit = events->map ? events->map->time_unit : 0;

	event->has_time = time.kind != DATUM_NIL;
	event->in_seconds = time.kind == DATUM_WORD || unit;
	events->fields.has_time_unit |= unit != 0;
	events->fields.assumes_seconds |= time.kind == DATUM_WORD && !unit;
	if (time.kind == DATUM_NUMBER)
		return !ckd_mul(&event->time, time.number, unit ? unit : 1) ||
		       notation_trouble(notation, "this time is too large for the unit of "
						  "--time-unit; accepted: up to 292 years");
	return !event->has_time ||
	       (time.kind == DATUM_WORD &&
		to_nanoseconds(&time, unit ? unit : TABLE_SECOND, &event->time)) ||
	       (events->fields.has_time_unit = take_date(&time, event)) ||
	       notation_trouble(notation,
				"a time must be an integer, seconds with a fraction such as "
				"12.345, or a time such as 2024-05-01T12:00:00.25Z; for another "
				"unit, pass --time-unit");
}

void field_summary_note(struct field_summary *fields, struct datum name, unsigned line)
{
	for (size_t i = 0; i < sizeof(annotations) / sizeof(annotations[0]); i++)
		if (datum_says(&name, annotations[i]))
			return;
	for (unsigned i = 0; i < fields->unrecognized_count; i++)
		if (datum_equal(&name, &fields->unrecognized[i]))
			return;
	if (!fields->unrecognized_count)
		fields->unrecognized_line = line;
	if (fields->unrecognized_count < UNRECOGNIZED_MAX)
		fields->unrecognized[fields->unrecognized_count++] = name;
}

/* Skips a field's value, but keeps it if it is a version or the error of a conditional put. */
static bool skip_value(struct events *events, const struct datum *name, struct event *event)
{
	struct notation *notation = &events->notation;
	const char *start = notation->at;
	struct version_fields fields = {.reply = REPLY_NONE};

	if (!notation_skip(notation))
		return false;
	if (datum_says(name, "operation") ||
	    datum_says(name, "server")) /* Frequent in history.jsonl. */
		return true;
	start += strspn(start, " \t\r\n");
	const struct datum text = datum_of_text(DATUM_WORD, start, (size_t)(notation->at - start));

	if (version_fields_take(&fields, name, &text, ROLE_EITHER))
		version_fields_merge(version_fields_ensure(&event->versions, notation->pool),
				     &fields);
	return true;
}

/* Skips the field "client", and keeps the number of a name such as "c12". */
static bool take_client(struct notation *notation, struct event *event)
{
	const char *text = notation->at + strspn(notation->at, " \t\r\n");

	if (text[0] == '"' && text[1] == 'c') {
		unsigned long number = strtoul(text + 2, NULL, 10);

		event->client = number <= UINT16_MAX ? (uint16_t)number : 0;
	}
	return notation_skip(notation);
}

static bool take_mark(struct notation *notation, bool *is_set)
{
	struct datum mark = {.kind = DATUM_NIL};
	bool good = notation_read(notation, &mark);

	*is_set = mark.kind == DATUM_TRUE;
	return good;
}

/* Skips a field that is not in `member_names`. "Key" and "KEY" are read in place of a missing key.
 */
static bool take_other(struct events *events, const struct datum *name, struct event *event)
{
	if (event->key.kind == DATUM_NIL && (datum_says(name, "Key") || datum_says(name, "KEY"))) {
		if (!events->fields.key_case_line)
			events->fields.key_case_line = event->line;
		return notation_read(&events->notation, &event->key);
	}
	if (datum_says(name, "final") || datum_says(name, "final?"))
		return take_mark(&events->notation, &event->final);
	if (events->fields.is_simulated && datum_says(name, "decisive"))
		return take_mark(&events->notation, &event->decisive);
	if (events->fields.is_simulated && datum_says(name, "overdue"))
		return take_mark(&events->notation, &event->overdue);
	if (events->fields.is_simulated && datum_says(name, "safety_only"))
		return take_mark(&events->notation, &events->fields.safety_only);
	event->unseen |= datum_says(name, "unseen");
	events->fields.is_of_server |= datum_says(name, "server_workload");
	if (datum_says(name, "maelstrom_workload") || datum_says(name, "server_workload"))
		return notation_read(&events->notation, &events->fields.maelstrom_workload);
	if (datum_says(name, "client"))
		return take_client(&events->notation, event);
	field_summary_note(&events->fields, *name, event->line);
	return skip_value(events, name, event);
}

static bool take_member(struct events *events, enum member member, struct event *event)
{
	struct notation *notation = &events->notation;
	struct datum datum = {.kind = DATUM_NIL};
	bool more;

	if (!notation_blanks(notation, &more))
		return false;
	const char *start = notation->at;

	if (!notation_read(notation, &datum))
		return false;
	size_t size = (size_t)(notation->at - start);

	/* A time with an exponent is in seconds, even if its value is an integer. */
	if (member == MEMBER_TIME && datum.kind == DATUM_NUMBER &&
	    (memchr(start, 'e', size) || memchr(start, 'E', size)))
		datum = datum_of_text(DATUM_WORD, start, size);
	switch (member) {
	case MEMBER_PROCESS: take_process(&datum, event); break;
	case MEMBER_TYPE: return take_type(events, &datum, event);
	case MEMBER_NAME: event->name = datum; break;
	case MEMBER_VALUE: event->value = datum; break;
	case MEMBER_KEY: event->key = datum; break;
	case MEMBER_PHASE: event->phase = datum; break;
	case MEMBER_WHAT: event->what = datum; break;
	case MEMBER_RESULT:
		event->untrue = datum.kind == DATUM_FALSE;
		if (version_reply_named(&datum))
			version_fields_ensure(&event->versions, notation->pool)->reply =
				version_reply_named(&datum);
		if (datum.kind > DATUM_TRUE)
			field_summary_note(&events->fields,
					   datum_of_text(DATUM_STRING, "result", strlen("result")),
					   event->line);
		break;
	case MEMBER_VERSION:
		events->fields.is_simulated = true;
		return (datum.kind == DATUM_NUMBER && datum.number >= 1 &&
			datum.number <= HISTORY_READER_VERSION) ||
		       notation_trouble(notation,
					"unsupported history version; this Ordeal reads up to "
					"version %d, so a newer release may be needed",
					HISTORY_READER_VERSION);
	case MEMBER_BALANCE: events->fields.initial_balance = datum; break;
	case MEMBER_CONDITIONS:
		event->conditions = memcpy(pool_take(notation->pool, sizeof(datum)), &datum,
					   sizeof(datum));
		break;
	case MEMBER_INDEX:
		event->has_index = datum.kind == DATUM_NUMBER;
		event->index = event->has_index ? datum.number : 0;
		break;
	case MEMBER_TIME: return take_time(events, &datum, event);
	case MEMBERS: break;
	}
	return true;
}

static enum member member_of(const struct field_map *map, const struct datum *key)
{
	unsigned member = 0;

	if (map && map->count) {
		for (; member < MEMBERS; member++) {
			const char *source = field_map_source(map, member_names[member]);

			if (source && datum_says(key, source))
				return (enum member)member;
		}
		member = member_of(NULL, key);
		return member < MEMBERS && field_map_source(map, member_names[member])
			       ? MEMBERS
			       : (enum member)member;
	}
	while (member < MEMBERS && !datum_says(key, member_names[member]))
		member++;
	return (enum member)member;
}

static bool read_members(struct events *events, struct event *event)
{
	struct notation *notation = &events->notation;
	unsigned seen = 0, noted = events->fields.unrecognized_count;
	struct datum key;
	bool more;

	for (bool first = true;; first = false) {
		if (!notation_item(notation, '}', first, &more) ||
		    (more && (!notation_read(notation, &key) || !notation_colon(notation))))
			return false;
		if (!more)
			break;
		enum member member = member_of(events->map, &key);

		if (seen >> member & 1 && member < MEMBERS)
			return notation_trouble(notation,
						"the field \"%s\" occurs twice in this event",
						member_names[member]);
		seen |= 1u << member;
		events->fields.has_event_field |= member < MEMBERS;
		if (member < MEMBERS)
			events->mapped |= field_map_bit(events->map, member_names[member]);
		if (member == MEMBERS ? !take_other(events, &key, event)
				      : !take_member(events, member, event))
			return false;
	}
	if (event->versions)
		version_fields_assign(event->versions,
				      event->type == EVENT_INVOKE ? ROLE_CONDITION : ROLE_RESULT);
	event->has_value = seen >> MEMBER_VALUE & 1;
	event->nemesis = is_fault(event);
	if (event->nemesis ||
	    event->type > EVENT_OK) /* Faults and errors carry arbitrary fields. */
		events->fields.unrecognized_count = noted;
	return seen >> MEMBER_TYPE & 1 ||
	       notation_trouble(notation,
				"this event has no \"type\" field; for one record per operation, "
				"name the times with --map call=NAME,return=NAME");
}

static bool next_map(struct events *events, struct event *event)
{
	struct notation *notation = &events->notation;
	bool more;

	if (events->closing) {
		if (!notation_item(notation, events->closing, events->first, &more))
			return false;
		events->first = false;
		if (!more) {
			events->closing = 0;
			if (notation_blanks(notation, &more) && more)
				notation_trouble(notation,
						 "unexpected text after the closing bracket");
			return false;
		}
	} else if (!notation_blanks(notation, &more) || !more) {
		return false;
	}
	event->line = notation->line;
	event->anonymous = true;
	if (*notation->at == '#' && !notation->json) /* #jepsen.history.Op{...} */
		notation->at += 1 + strcspn(notation->at + 1, EDN_DELIMITERS);
	if (!notation_blanks(notation, &more))
		return false;
	if (*notation->at != '{')
		return notation_trouble(notation, "an event must be a map: {...}");
	notation->at++;
	return read_members(events, event);
}

/* ---- Lines ----------------------------------------------------------------------------------- */

/* One of the first columns; `what` is missing where the line ends. */
static bool read_column(struct notation *notation, const char *what, struct datum *datum)
{
	bool more;

	if (!notation_blanks(notation, &more))
		return false;
	return more ? notation_read(notation, datum)
		    : notation_trouble(notation, "the line ends before its %s", what);
}

/* The process is the first column, type and name follow, then the value; more may follow. */
static bool read_columns(struct events *events, struct event *event)
{
	struct notation *notation = &events->notation;
	struct datum process = {.kind = DATUM_NIL}, type = process;

	if (!read_column(notation, "process", &process) || !read_column(notation, "type", &type) ||
	    !take_type(events, &type, event) || !read_column(notation, "operation", &event->name))
		return false;
	take_process(&process, event);
	event->nemesis = is_fault(event);
	if (!event->nemesis)
		return read_column(notation, "value", &event->value);
	notation->at += strspn(notation->at, " \t");
	size_t size = (size_t)(notation->end - notation->at);

	if (size && size < UINT32_MAX)
		event->value = datum_of_text(DATUM_WORD, notation->at, size);
	if (datum_says(&event->value, "nil"))
		event->value.kind = DATUM_NIL;
	return true;
}

/* Reads one line as if it were all: what is beyond it is restored by the caller. */
static bool read_line(struct events *events, const char *columns, char *line_end,
		      struct event *event)
{
	struct notation *notation = &events->notation;
	const char *end = notation->end;
	char kept = *line_end;

	*line_end = '\0';
	notation->at = columns;
	notation->end = line_end;
	event->line = notation->line;
	bool good = read_columns(events, event);

	event->has_value = events->fields.has_event_field = true;
	events->in_error_text = event->nemesis || notation->at[strspn(notation->at, " \r")];
	if (good && !event->nemesis && event->type <= EVENT_OK &&
	    !events->fields.extra_column_line && notation->at[strspn(notation->at, " \t\r")])
		events->fields.extra_column_line = event->line;
	*line_end = kept;
	notation->end = end;
	return good;
}

/* Reads the message of a line of a JSON log. Sets *found if that message is an event. */
static bool read_json_line(struct events *events, const char *line, char *line_end,
			   struct event *event, bool *found)
{
	struct notation *notation = &events->notation;
	char *message;

	if (!log_line_json_message(notation, line, line_end, &message))
		return false;
	*found = message && is_columns(message);
	if (!*found)
		return true;
	notation->line_begins = message;
	bool good = read_line(events, message, message + strcspn(message, "\n"), event);

	notation->line_begins = line;
	notation->at = line_end;
	return good;
}

/* Reads a line that is not blank. Sets *found if it holds an event, and otherwise skips it. */
static bool read_or_skip_line(struct events *events, const char *line, char *line_end,
			      struct event *event, bool *found)
{
	const char *columns = line;
	bool good = true;

	if (events->format == FORMAT_LOG && log_line_is_json(line, line_end)) {
		good = read_json_line(events, line, line_end, event, found);
	} else {
		if (events->format == FORMAT_LOG)
			columns = log_columns(line, line_end);
		else if (events->in_error_text && !log_line_starts_event(line, events->map))
			columns = NULL;
		*found = columns != NULL;
		good = !columns || read_line(events, columns, line_end, event);
	}
	if (*found || !good)
		return good;
	events->strange++;
	events->fields.last_skipped_line = events->notation.line;
	if (!events->fields.skipped_event_line && log_line_may_hide_event(line, line_end))
		events->fields.skipped_event_line = events->notation.line;
	return true;
}

static bool next_line(struct events *events, struct event *event)
{
	struct notation *notation = &events->notation;

	while (notation->at < notation->end) {
		const char *line = notation->at;
		char *line_end = (char *)memchr(line, '\n', (size_t)(notation->end - line));
		bool last = !line_end, good = true;

		if (last) /* the byte 0 behind the text */
			line_end = (char *)(uintptr_t)notation->end;
		notation->line_begins = line;
		bool blank = strspn(line, " \t\r") >= (size_t)(line_end - line);
		bool event_here = false;

		if (!blank)
			good = read_or_skip_line(events, line, line_end, event, &event_here);
		if (good && !blank && last && !log_line_is_json(line, line_end))
			good = notation_trouble(notation,
						"the last line has no newline, so the file may be "
						"truncated; add a newline if it is complete");
		if (!good)
			return false;
		notation->at = line_end + !last;
		notation->line++;
		if (event_here)
			return true;
	}
	return false;
}

/* ---- A file ---------------------------------------------------------------------------------- */

void events_normalize_line_ends(char *text, size_t size)
{
	if (memchr(text, '\n', size))
		return;
	for (size_t i = 0; i < size; i++)
		if (text[i] == '\r')
			text[i] = '\n';
}

void events_begin(struct events *events, enum format format, const struct field_map *map,
		  char *text, size_t size, struct pool *pool, struct trouble *trouble)
{
	struct notation *notation = &events->notation;
	bool more;

	events_normalize_line_ends(text, size);
	*events = (struct events){.format = format, .first = true, .map = map};
	*trouble = (struct trouble){0};
	notation->at = notation->line_begins = text;
	notation->end = text + size;
	notation->line = 1;
	notation->json = format == FORMAT_JSONL || format == FORMAT_JSON;
	notation->pool = pool;
	notation->trouble = trouble;
	if (format_has_records(format)) {
		records_read(events);
		return;
	}
	if (format == FORMAT_LOG || format == FORMAT_TXT || !notation_blanks(notation, &more))
		return;
	if (*notation->at == '[' || (*notation->at == '(' && format == FORMAT_EDN))
		events->closing = *notation->at++ == '[' ? ']' : ')';
}

static bool format_has_field(enum format format, const char *name)
{
	if (format_has_records(format))
		return strcmp(name, "type") != 0 && strcmp(name, "time") != 0 &&
		       strcmp(name, "index") != 0;
	for (unsigned i = 0; format != FORMAT_LOG && format != FORMAT_TXT && i < MEMBERS; i++)
		if (!strcmp(name, member_names[i]))
			return true;
	return false;
}

bool events_check_map(struct events *events, uint64_t found, unsigned line,
		      const struct datum *names, size_t count)
{
	const struct field_renaming *missing = field_map_missing(events->map, found);
	struct trouble *trouble = events->notation.trouble;

	if (!missing)
		return true;
	*trouble = (struct trouble){.line = line, .column = 1};
	if (!format_has_field(events->format, missing->ours)) {
		snprintf(trouble->text, sizeof(trouble->text),
			 "--map %s=%s: the format %s has no field \"%s\" to rename", missing->ours,
			 missing->theirs, formats[events->format].name, missing->ours);
		return false;
	}
	snprintf(trouble->text, sizeof(trouble->text),
		 "--map %s=%.60s: no %s has the field \"%.60s\"", missing->ours, missing->theirs,
		 format_has_records(events->format) ? "record" : "event", missing->theirs);
	trouble_append_names(trouble, "; the file has ", names, count);
	return false;
}

void trouble_append_names(struct trouble *trouble, const char *heading, const struct datum *names,
			  size_t count)
{
	bool fits = true;

	for (size_t i = 0; fits && i < count; i++) {
		char *name = datum_format(&names[i]);
		size_t used = strlen(trouble->text);
		const char *separator = i ? ", " : heading;

		fits = used + strlen(separator) + strlen(name) < sizeof(trouble->text);
		snprintf(trouble->text + used, sizeof(trouble->text) - used, "%s%s", separator,
			 fits ? name : "...");
		free(name);
	}
}

bool events_next(struct events *events, struct event *event)
{
	if (events->notation.trouble->line)
		return false;
	if (events->records)
		return records_next(events, event);
	*event = (struct event){0};
	bool found = events->format == FORMAT_LOG || events->format == FORMAT_TXT
			     ? next_line(events, event)
			     : next_map(events, event);

	event->name = field_map_word(events->map, RENAMES_OPERATION, event->name);
	if (found && !events->first_line)
		events->first_line = event->line;
	if (!found && events->first_line && !events->notation.trouble->line)
		events_check_map(events, events->mapped, events->first_line,
				 events->fields.unrecognized, events->fields.unrecognized_count);
	return found;
}

void events_end(struct events *events)
{
	records_free(events->records);
	notation_free(&events->notation);
}
