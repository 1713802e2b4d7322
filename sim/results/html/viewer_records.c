/* See viewer_records.h. reports/viewer/README.md specifies the output. */
#include "sim/results/html/viewer_records.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "sim/base/memory.h"
#include "sim/results/html/viewer_state.h"
#include "sim/results/io/json_stream.h"
#include "sim/results/trace/trace_jsonl.h"

enum { ROWS_PER_RECORD = 4096, TYPES_MAX = 1024, MICROSECOND = 1000 };

/* ---- Reading lines --------------------------------------------------------------------------- */

struct reader {
	const char *path;
	FILE *file;
	char *buffer, *error;
	size_t capacity;
	uint64_t number; /* Of the line, from 1. */
	struct json_span line;
};

static bool reader_open(struct reader *reader, const char *path, char *error)
{
	struct stat status;
	bool special = stat(path, &status) == 0 && !S_ISREG(status.st_mode);

	*reader = (struct reader){.path = path, .file = special ? NULL : fopen(path, "re")};
	reader->error = error;
	error[0] = '\0';
	if (!reader->file)
		snprintf(error, VIEWER_ERROR_MAX, "cannot read %s: %s", path,
			 special ? "not a regular file" : strerror(errno));
	return reader->file != NULL;
}

static bool reader_fail(const struct reader *reader, const char *cause)
{
	if (!reader->error[0])
		snprintf(reader->error, VIEWER_ERROR_MAX, "%s:%" PRIu64 ": %s", reader->path,
			 reader->number ? reader->number : 1, cause);
	return false;
}

/* Skips blank lines. */
static bool reader_next(struct reader *reader)
{
	for (ssize_t size;
	     (size = getline(&reader->buffer, &reader->capacity, reader->file)) > 0;) {
		reader->number++;
		while (size && (unsigned char)reader->buffer[size - 1] <= ' ')
			size--;
		reader->line = (struct json_span){reader->buffer, (size_t)size};
		if (reader->line.size)
			return true;
	}
	return feof(reader->file) ? false : reader_fail(reader, strerror(errno));
}

/* Returns false if there was an error. */
static bool reader_close(struct reader *reader)
{
	fclose(reader->file);
	free(reader->buffer);
	return !reader->error[0];
}

/* Sets values[i] to the current line's member keys[i]. Fails if the line is not a JSON object. */
static bool read_members(const struct reader *reader, const struct json_span *keys, unsigned count,
			 struct json_span *values)
{
	struct json_scan scan = scan_begin(reader->line);
	struct json_span key, value;

	memset(values, 0, count * sizeof(*values));
	while (scan.close == '}' && scan_next(&scan, &key, &value))
		for (unsigned i = 0; i < count; i++)
			if (keys[i].size == key.size && keys[i].text[0] == key.text[0] &&
			    !memcmp(keys[i].text, key.text, key.size)) {
				values[i] = value;
				break;
			}
	return (scan.close == '}' && !scan.invalid) ||
	       reader_fail(reader, "invalid record; accepted: one JSON object per line");
}

#define KEY(name)                                                                                  \
	{                                                                                          \
		name, sizeof(name) - 1                                                             \
	}

/* ---- Rows of numbers ------------------------------------------------------------------------- */

struct rows {
	struct json_stream json;
	const char *kind;
	unsigned count;
	uint64_t event, time; /* Of the previous row; the time is in microseconds. */
};

static void rows_flush(struct rows *rows)
{
	if (!rows->count)
		return;
	stream_close(&rows->json, ']');
	stream_close(&rows->json, '}');
	rows->count = 0;
}

static void rows_add(struct rows *rows, const uint64_t *values, unsigned count)
{
	if (!rows->count++) {
		stream_open(&rows->json, NULL, '{');
		stream_text(&rows->json, "kind", rows->kind);
		stream_open(&rows->json, "rows", '[');
	}
	for (unsigned i = 0; i < count; i++)
		stream_u32(&rows->json, NULL, (uint32_t)values[i]);
	if (rows->count == ROWS_PER_RECORD)
		rows_flush(rows);
}

/* Returns the difference from `*previous` in 32 bits, and stores the value. A larger difference
 * starts a new record that states the value. */
static uint64_t rows_delta(struct rows *rows, uint64_t *previous, uint64_t value, const char *key)
{
	uint64_t delta = value - *previous;

	*previous = value;
	if (delta + INT32_MAX <= UINT32_MAX - 1)
		return delta;
	rows_flush(rows);
	fprintf(rows->json.out, "{\"kind\":\"%s\",\"%s\":%" PRIu64 ",\"rows\":[]}\n", rows->kind,
		key, value);
	return 0;
}

/* ---- The trace ------------------------------------------------------------------------------- */

enum { EVENT, TIME, KIND, FROM, TO, CLASS, TYPE, DEPARTURE, TRACE_KEYS };
static const struct json_span trace_keys[TRACE_KEYS] = {
	KEY("event"), KEY("time"),  KEY("kind"), KEY("from"),
	KEY("to"),    KEY("class"), KEY("type"), KEY("departure_time")};

struct converter {
	struct reader reader;
	FILE *out;
	struct viewer_window *window, *windows_end; /* The current or next window. */
	bool inside;
	struct viewer_state *state;
	struct rows messages;
	char *types[TYPES_MAX];
	unsigned type_count;
};

static void copy_line(struct converter *converter)
{
	rows_flush(&converter->messages);
	fwrite(converter->reader.line.text, 1, converter->reader.line.size, converter->out);
	fputc('\n', converter->out);
}

static unsigned type_number(struct converter *converter, struct json_span name)
{
	unsigned number = 0;

	while (number < converter->type_count && !scan_is(name, converter->types[number]))
		number++;
	if (number < converter->type_count || number == TYPES_MAX)
		return number;
	converter->types[converter->type_count++] = memory_checked(strndup(name.text, name.size));
	rows_flush(&converter->messages);
	fprintf(converter->out, "{\"kind\":\"message-type\",\"type\":%s}\n",
		converter->types[number]);
	return number;
}

/* Nodes count from 0, and clients from PROCESSES_MAX. */
static uint64_t endpoint_number(struct json_span name)
{
	return scan_number(name) - 1 + (name.size > 1 && name.text[1] == 'c' ? PROCESSES_MAX : 0);
}

static void outline_message(struct converter *converter, const struct json_span *values)
{
	struct rows *rows = &converter->messages;
	uint64_t time = scan_number(values[TIME]) / MICROSECOND;
	uint64_t departure = values[DEPARTURE].size ? scan_number(values[DEPARTURE]) / MICROSECOND
						    : time;
	bool lost = scan_is(values[KIND], "\"lost\"") || scan_is(values[KIND], "\"corrupt\"");
	uint64_t row[6];

	row[0] = rows_delta(rows, &rows->event, scan_number(values[EVENT]), "event");
	row[1] = rows_delta(rows, &rows->time, time, "time");
	row[2] = time - departure;
	row[3] = endpoint_number(values[FROM]);
	row[4] = endpoint_number(values[TO]);
	row[5] = 2 * type_number(converter, values[values[TYPE].size ? TYPE : CLASS]) + lost;
	rows_add(rows, row, 6);
}

static bool is_routine(const struct json_span *values)
{
	static const char *const kinds[] = {"\"timer\"", "\"sync\"",    "\"write\"",
					    "\"note\"",  "\"append\"",  "\"apply\"",
					    "\"query\"", "\"restore\"", "\"print\""};

	if (scan_is(values[KIND], "\"observation\""))
		return !scan_is(values[TYPE], "\"leader-elected\"");
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (scan_is(values[KIND], kinds[i]))
			return true;
	return false;
}

/* Returns true if the event is in a window. A window begins with the state of every node. */
static bool enter_window(struct converter *converter, uint64_t event, uint64_t time)
{
	struct viewer_window *window = converter->window;

	/* A lost message can have the next event's number, so one event more does not end it. */
	while (window < converter->windows_end && event > window->last + 1) {
		converter->window = ++window;
		converter->inside = false;
	}
	if (window == converter->windows_end || event > window->last ||
	    (event < window->first && !converter->inside))
		return false;
	if (!converter->inside && window->first) {
		rows_flush(&converter->messages);
		viewer_state_write(converter->state, window->first - 1, time, converter->out);
	}
	if (!converter->inside)
		window->from = time;
	window->until = time;
	converter->inside = true;
	return true;
}

static void convert_record(struct converter *converter, const struct json_span *values)
{
	bool inside = enter_window(converter, scan_number(values[EVENT]),
				   scan_number(values[TIME]));

	if (scan_is(values[KIND], "\"state\"")) {
		bool outlined = viewer_state_merge(converter->state, converter->reader.line);

		if (inside) {
			copy_line(converter);
		} else if (outlined) {
			rows_flush(&converter->messages);
			viewer_state_write_outline(converter->state, converter->reader.line,
						   converter->out);
		}
	} else if (scan_is(values[KIND], "\"gap\"")) {
		viewer_state_forget_logs(converter->state);
		copy_line(converter);
	} else if (!inside && values[CLASS].size) {
		outline_message(converter, values);
	} else if (inside || !is_routine(values)) {
		copy_line(converter);
	}
}

static bool read_header(struct reader *reader)
{
	if (!reader_next(reader) ||
	    !scan_is(scan_member(reader->line, "format"), "\"ordeal-trace\""))
		return reader_fail(reader,
				   "no trace header; accepted: a trace.jsonl of `ordeal run`");
	return scan_number(scan_member(reader->line, "version")) <= TRACE_FORMAT_VERSION ||
	       reader_fail(reader, "this trace needs a newer version of Ordeal");
}

static void read_spans(struct json_span list, struct trace_plan *kept)
{
	struct json_scan spans = scan_begin(list);
	struct json_span key, span, first, last;

	while (kept->count < TRACE_SPANS_MAX && scan_next(&spans, &key, &span)) {
		struct json_scan pair = scan_begin(span);

		if (scan_next(&pair, &key, &first) && scan_next(&pair, &key, &last))
			kept->spans[kept->count++] = (struct trace_span){
				(uint32_t)scan_number(first), (uint32_t)scan_number(last)};
	}
}

bool viewer_trace_range(const char *path, struct viewer_window *range, struct trace_plan *kept,
			char error[VIEWER_ERROR_MAX])
{
	struct reader reader;

	kept->count = 0;
	if (!reader_open(&reader, path, error))
		return false;
	if (read_header(&reader)) {
		struct json_span last = scan_member(reader.line, "last_event");

		range->first = scan_number(scan_member(reader.line, "first_event"));
		range->last = last.size ? scan_number(last) : UINT32_MAX;
		if (scan_member(reader.line, "kept_events").size)
			read_spans(scan_member(reader.line, "kept_events"), kept);
	}
	return reader_close(&reader);
}

uint64_t viewer_event_at(const char *path, uint64_t time)
{
	char error[VIEWER_ERROR_MAX];
	struct reader reader;
	uint64_t event = 0;

	if (!reader_open(&reader, path, error))
		return 0;
	while (reader_next(&reader) && scan_number(scan_member(reader.line, "time")) <= time)
		if (!scan_is(scan_member(reader.line, "kind"), "\"lost\""))
			event = scan_number(scan_member(reader.line, "event"));
	reader_close(&reader);
	return event;
}

static void convert_records(struct converter *converter, const char *fingerprint)
{
	struct reader *reader = &converter->reader;
	struct json_span values[TRACE_KEYS];
	char quoted[32];

	snprintf(quoted, sizeof(quoted), "\"%s\"", fingerprint ? fingerprint : "");
	while (reader_next(reader) && read_members(reader, trace_keys, TRACE_KEYS, values)) {
		convert_record(converter, values);
		if (!scan_is(values[KIND], "\"end\""))
			continue;
		if (fingerprint && !scan_is(scan_member(reader->line, "fingerprint"), quoted))
			reader_fail(reader, "the trace is of another run than verdict.json");
		return;
	}
	reader_fail(reader, "the trace is incomplete: it has no `end` record");
}

bool viewer_copy_trace(const char *path, const char *fingerprint, struct viewer_windows *windows,
		       FILE *out, char error[VIEWER_ERROR_MAX])
{
	struct converter converter = {.out = out,
				      .window = windows->list,
				      .windows_end = windows->list + windows->count,
				      .messages = {.json.out = out, .kind = "message-rows"}};

	if (!reader_open(&converter.reader, path, error))
		return false;
	converter.state = viewer_state_new();
	if (read_header(&converter.reader)) {
		copy_line(&converter);
		convert_records(&converter, fingerprint);
	}
	rows_flush(&converter.messages);
	viewer_state_free(converter.state);
	while (converter.type_count)
		free(converter.types[--converter.type_count]);
	return reader_close(&converter.reader);
}

/* ---- The history ----------------------------------------------------------------------------- */

enum { OPERATION, OUTCOME, AT, VALUE, RESULT, FINAL, PROBE, HISTORY_KEYS };
static const struct json_span history_keys[HISTORY_KEYS] = {
	KEY("operation"), KEY("type"),  KEY("time"), KEY("value"),
	KEY("result"),    KEY("final"), KEY("probe")};

static bool is_in_window(const struct viewer_windows *windows, uint64_t time)
{
	for (unsigned i = 0; i < windows->count; i++)
		if (time >= windows->list[i].from && time <= windows->list[i].until)
			return true;
	return false;
}

/* A transaction that the state machine rejects has the type `fail`, but is a success. */
static uint64_t outcome_number(const struct json_span *values)
{
	if (scan_is(values[OUTCOME], "\"invoke\""))
		return scan_is(values[FINAL], "true") || scan_is(values[PROBE], "true") ? 4 : 0;
	if (scan_is(values[OUTCOME], "\"ok\"") || scan_is(values[RESULT], "false"))
		return 1;
	return scan_is(values[OUTCOME], "\"fail\"") ? 2 : 3;
}

/* The value is also passed as text, because JavaScript would round a large number. */
static void copy_operation(const struct reader *reader, const struct json_span *values, FILE *out)
{
	struct json_span value = values[VALUE];
	struct json_stream json = {.out = out};
	char *text = memory_checked(strndup(value.size ? value.text : "", value.size));

	stream_open(&json, NULL, '{');
	stream_text(&json, "kind", "operation");
	stream_u32(&json, "line", (uint32_t)reader->number);
	stream_text(&json, "value", text);
	stream_u32(&json, "outcome", (uint32_t)outcome_number(values));
	fputs(",\"record\":", out);
	fwrite(reader->line.text, 1, reader->line.size, out);
	stream_close(&json, '}');
	free(text);
}

bool viewer_copy_history(const char *path, const struct viewer_windows *windows, FILE *out,
			 char error[VIEWER_ERROR_MAX])
{
	struct rows rows = {.json.out = out, .kind = "operation-rows"};
	struct json_span values[HISTORY_KEYS];
	struct reader reader;

	if (!reader_open(&reader, path, error))
		return false;
	while (reader_next(&reader) && read_members(&reader, history_keys, HISTORY_KEYS, values)) {
		uint64_t time = scan_number(values[AT]), row[3];

		if (!values[OPERATION].size)
			continue;
		if (is_in_window(windows, time)) {
			rows_flush(&rows);
			copy_operation(&reader, values, out);
			continue;
		}
		row[0] = rows_delta(&rows, &rows.event, scan_number(values[OPERATION]), "event");
		row[1] = rows_delta(&rows, &rows.time, time / MICROSECOND, "time");
		row[2] = outcome_number(values);
		rows_add(&rows, row, 3);
	}
	rows_flush(&rows);
	return reader_close(&reader);
}
