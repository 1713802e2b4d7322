/* See viewer.h. */
#include "sim/results/html/viewer.h"
#include "sim/external/external.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/json_read.h"
#include "sim/base/text_buffer.h"
#include "sim/check/check.h"
#include "sim/results/html/viewer_history.h"
#include "sim/results/html/viewer_records.h"
#include "sim/results/io/json.h"
#include "sim/results/io/node_log.h"
#include "sim/results/metrics/judgement.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/scenario/yaml/tree.h"

/* The default window keeps AFTER events after the violation. A conflicting event outside it gets a
 * window of its own, and so does the last response before a stall. */
enum { AFTER = 2000, BEFORE_FACT = 1000, AFTER_FACT = 100, AFTER_PROGRESS = 4000 };
enum { TEXT_FILE_MAX = 4 << 20, VIEWER_PATH_MAX = FOLDER_PATH_MAX + 32 };

static_assert((int)VIEWER_ERROR_MAX == (int)FOLDER_ERROR_MAX, "one buffer serves both");

struct source {
	struct folder *folder;
	const struct viewer_options *options;
	char trace[VIEWER_PATH_MAX], history[VIEWER_PATH_MAX];
	json_t *verdict, *violation;
	struct viewer_windows windows;
	struct trace_plan kept; /* The spans of a partial trace. */
};

static uint64_t number_of(const json_t *object, const char *key)
{
	json_int_t number = json_integer_value(json_object_get(object, key));

	return number > 0 ? (uint64_t)number : 0;
}

static uint64_t minus(uint64_t a, uint64_t b)
{
	return a > b ? a - b : 0;
}

/* ---- Windows --------------------------------------------------------------------------------- */

/* Returns the event that best explains the verdict; 0 for a run that passed. */
static uint64_t focus_event(const struct source *source)
{
	const json_t *facts = json_object_get(source->violation, "facts");
	const json_t *stall = json_object_get(source->verdict, "stall");
	uint64_t event = 0;

	for (size_t i = 0; i < json_array_size(facts); i++)
		if (number_of(json_array_get(facts, i), "event") > event)
			event = number_of(json_array_get(facts, i), "event");
	if (!event)
		event = number_of(source->violation, "event");
	if (!event && json_is_object(stall))
		event = viewer_event_at(source->trace, number_of(stall, "at"));
	if (!event && strcmp(json_get_text_or(source->verdict, "verdict", ""), "holds") != 0)
		event = number_of(source->verdict, "events");
	return event;
}

static uint64_t event_of(const struct source *source, struct viewer_bound bound)
{
	return bound.kind == VIEWER_TIME ? viewer_event_at(source->trace, bound.value)
					 : bound.value;
}

/* Narrows `range` to the last span of a partial trace that begins at or before `event`. */
static struct viewer_window kept_range(const struct trace_plan *kept, struct viewer_window range,
				       uint64_t event)
{
	for (unsigned i = 0; i < kept->count && kept->spans[i].first <= event; i++)
		range = (struct viewer_window){.first = kept->spans[i].first,
					       .last = kept->spans[i].last};
	return range;
}

/* Returns the main window, which may exceed the events in `range` only at the user's request. */
static struct viewer_window main_window(const struct source *source, struct viewer_window range)
{
	const struct viewer_options *options = source->options;
	struct viewer_window window = {.first = event_of(source, options->from),
				       .last = event_of(source, options->to)};

	range = kept_range(&source->kept, range,
			   options->from.kind ? window.first
			   : options->to.kind ? window.last
					      : focus_event(source));
	if (!options->from.kind && !options->to.kind) {
		window.last = focus_event(source) + AFTER;
		if (window.last < range.first + VIEWER_WINDOW_DEFAULT)
			window.last = range.first + VIEWER_WINDOW_DEFAULT;
	} else if (!options->to.kind) {
		window.last = window.first + VIEWER_WINDOW_DEFAULT;
	}
	if (window.last > range.last)
		window.last = range.last;
	if (!options->from.kind)
		window.first = minus(window.last, VIEWER_WINDOW_DEFAULT);
	if (window.first < range.first)
		window.first = range.first;
	return window;
}

static int by_first_event(const void *a, const void *b)
{
	const struct viewer_window *left = a, *right = b;

	return (left->first > right->first) - (left->first < right->first);
}

/* Adds a window from shortly before an event, unless the main window has the event. */
static void add_window(struct source *source, struct viewer_window range, uint64_t event,
		       uint64_t after)
{
	uint64_t first = minus(event, BEFORE_FACT), last = event + after;
	struct viewer_windows *windows = &source->windows;

	range = kept_range(&source->kept, range, event);
	if (windows->count < VIEWER_WINDOWS_MAX && event >= range.first && event <= range.last &&
	    (event < windows->list[0].first || event > windows->list[0].last))
		windows->list[windows->count++] = (struct viewer_window){
			.first = first > range.first ? first : range.first,
			.last = last < range.last ? last : range.last};
}

/* Adds the windows that explain the verdict, and joins windows that touch. */
static void add_fact_windows(struct source *source, struct viewer_window range)
{
	const json_t *facts = json_object_get(source->violation, "facts");
	const json_t *stall = json_object_get(source->verdict, "stall");
	struct viewer_window *list = source->windows.list;
	unsigned joined = 0;

	source->windows.count = 1;
	for (size_t i = 0; i < json_array_size(facts); i++)
		add_window(source, range, number_of(json_array_get(facts, i), "event"), AFTER_FACT);
	if (json_is_object(stall))
		add_window(source, range,
			   viewer_event_at(source->trace, number_of(stall, "last_answer")),
			   AFTER_PROGRESS);
	unsigned count = source->windows.count;

	qsort(list, count, sizeof(*list), by_first_event);
	for (unsigned i = 1; i < count; i++)
		if (list[i].first > list[joined].last + 2)
			list[++joined] = list[i];
		else if (list[i].last > list[joined].last)
			list[joined].last = list[i].last;
	source->windows.count = joined + 1;
}

static bool choose_windows(struct source *source)
{
	uint64_t events = number_of(source->verdict, "events");
	char *error = source->folder->error;
	struct viewer_window range;

	if (!viewer_trace_range(source->trace, &range, &source->kept, error))
		return false;
	if (range.last > events)
		range.last = events;
	struct viewer_window window = main_window(source, range);
	bool requested = source->options->from.kind || source->options->to.kind;
	const struct viewer_bound *from = &source->options->from, *to = &source->options->to;
	uint64_t ended = number_of(source->verdict, "ended");
	char duration[DURATION_TEXT_MAX];

	if (from->kind == VIEWER_TIME && from->value > ended)
		snprintf(error, FOLDER_ERROR_MAX,
			 "%s: --from is after the end of the run; accepted: times up to %s",
			 source->folder->path, duration_text((nanoseconds)ended, duration));
	else if ((requested && window.first > window.last) ||
		 (from->kind && from->kind == to->kind && from->value > to->value))
		snprintf(error, FOLDER_ERROR_MAX,
			 "%s: --from and --to select no event; accepted: events %" PRIu64
			 " to %" PRIu64,
			 source->folder->path, range.first, range.last);
	else if (minus(window.last, window.first) > VIEWER_WINDOW_MAX)
		snprintf(error, FOLDER_ERROR_MAX,
			 "%s: --from and --to select %" PRIu64 " events; accepted: at most %d",
			 source->folder->path, window.last - window.first, VIEWER_WINDOW_MAX);
	source->windows.list[0] = window;
	if (window.first <= window.last)
		add_fact_windows(source, range);
	return !error[0];
}

/* ---- The description ------------------------------------------------------------------------- */

static json_t *file_json(const struct source *source, const char *name)
{
	char path[VIEWER_PATH_MAX];
	struct input input;

	snprintf(path, sizeof(path), "%s/%s", source->folder->now, name);
	if (file_is_stream(path) || !input_read(path, TEXT_FILE_MAX, &input))
		return json_null();
	json_t *json = json_stringn(input.text, input.size);

	free(input.text);
	return json ? json : json_null();
}

/* Returns the items of a list in the scenario as objects, with only their scalar members. */
static json_t *items_json(const struct node *list)
{
	json_t *items = json_array();

	for (const struct node *item = list ? list->first : NULL; item; item = item->next) {
		json_t *members = json_object();

		for (const struct node *key = item->first; key; key = key->next)
			if (key->value && key->value->kind == NODE_TEXT)
				json_object_set_new(members, key->text,
						    json_string(key->value->text));
		json_array_append_new(items, members);
	}
	return items;
}

static void describe_scenario(const struct source *source, json_t *description)
{
	json_t *text = file_json(source, "scenario.yaml");
	struct node *root = json_is_string(text)
				    ? tree_read(json_string_value(text), json_string_length(text),
						&(struct complaints){0})
				    : NULL;
	char *path = text_printf("%s/scenario.yaml", source->folder->now);
	char *masked = root ? mask_scenario(json_string_value(text), path) : NULL;

	put(description, "scenario", masked ? json_string(masked) : json_null());
	put(description, "faults", items_json(tree_find(root, "faults")));
	put(description, "overrides", items_json(tree_find(root, "overrides")));
	tree_free(root);
	json_decref(text);
	free(masked);
	free(path);
}

/* Returns the last lines of the nodes' log as reports/viewer/types.d.ts describes them, or NULL. */
static json_t *log_json(const struct source *source)
{
	enum { FILE_BYTES_MAX = 64 << 20, SHOWN_BYTES_MAX = 4 << 20 };
	char path[VIEWER_PATH_MAX];
	struct input input;

	snprintf(path, sizeof(path), "%s/" EXTERNAL_LOG_FILE, source->folder->now);
	if (file_is_stream(path) || !input_read(path, FILE_BYTES_MAX, &input))
		return NULL;
	char *rest = input.size <= SHOWN_BYTES_MAX
			     ? input.text
			     : strchr(input.text + input.size - SHOWN_BYTES_MAX, '\n');
	json_t *json = json_array();
	struct node_log_line line;

	while (rest)
		if (node_log_parse(strsep(&rest, "\n"), &line))
			json_array_append_new(json,
					      json_pack("[I I i o]", (json_int_t)line.time_us,
							(json_int_t)line.event, (int)line.node,
							result_json_text(line.text)));
	free(input.text);
	return json;
}

static json_t *describe(const struct source *source)
{
	const char *checker = json_get_text_or(source->violation, "judge", "");
	enum judge number = (enum judge)judge_named(checker, strlen(checker));
	json_t *description = json_object(), *windows = json_array();

	put(description, "title",
	    json_sprintf("%s, seed %" PRIu64 ": %s%s%s",
			 json_get_text_or(source->verdict, "scenario", ""),
			 (uint64_t)json_integer_value(json_object_get(source->verdict, "seed")),
			 checker, checker[0] ? " " : "",
			 json_get_text_or(source->verdict, "verdict", "")));
	put(description, "message",
	    json_string(checker[0] ? json_get_text_or(source->violation, "sentence", "")
				   : json_get_text_or(source->verdict, "because", "")));
	put(description, "command", json_string(json_get_text_or(source->verdict, "replay", "")));
	json_object_set(description, "verdict", source->verdict);
	describe_scenario(source, description);
	json_object_set_new(description, "log", log_json(source));
	for (unsigned i = 0; i < source->windows.count; i++) {
		const struct viewer_window *window = &source->windows.list[i];

		json_array_append_new(windows, json_pack("{s:I, s:I, s:I, s:I}", "first",
							 (json_int_t)window->first, "last",
							 (json_int_t)window->last, "from",
							 (json_int_t)window->from, "until",
							 (json_int_t)window->until));
	}
	put(description, "windows", windows);
	put(description, "kept", trace_plan_json(&source->kept));
	if (source->options->notes)
		json_object_set(description, "notes", source->options->notes);
	if (number == JUDGE_LINEARIZABILITY || number == JUDGE_SERIALIZABILITY ||
	    number == JUDGE_WORKLOAD_PROPERTY || number == JUDGE_ISOLATION) {
		uint32_t levels = number == JUDGE_ISOLATION
					  ? isolation_parse(json_get_text_or(source->verdict,
									     "isolation", ""))
					  : 0;
		json_t *counterexample = viewer_explain_history(source->history, levels);

		put(description, "counterexample", counterexample ? counterexample : json_null());
	}
	return description;
}

/* ---- Notes ----------------------------------------------------------------------------------- */

static bool is_note(json_t *note)
{
	json_t *at;
	const char *text;

	return json_unpack(note, "{s:o, s:s !}", "at", &at, "text", &text) == 0 &&
	       (json_is_object(at) || (json_is_integer(at) && json_integer_value(at) >= 0));
}

json_t *viewer_read_notes(const char *path, char error[FOLDER_ERROR_MAX])
{
	static const char accepted[] =
		"accepted: [{\"at\": EVENT or PATTERN, \"text\": TEXT}, ...]";
	struct input input;
	json_error_t problem;
	size_t valid = 0;

	if (!input_read(path, TEXT_FILE_MAX, &input)) {
		snprintf(error, FOLDER_ERROR_MAX, "%.2000s: %.200s", path, input.error);
		return NULL;
	}
	json_t *notes = json_loadb(input.text, input.size, JSON_REJECT_DUPLICATES, &problem);

	free(input.text);
	while (valid < json_array_size(notes) && is_note(json_array_get(notes, valid)))
		valid++;
	if (json_is_array(notes) && valid == json_array_size(notes))
		return notes;
	if (notes)
		snprintf(error, FOLDER_ERROR_MAX, "%.2000s: note %zu is invalid; %s", path,
			 valid + 1, accepted);
	else
		snprintf(error, FOLDER_ERROR_MAX, "%.2000s:%d: %s; %s", path, problem.line,
			 problem.text, accepted);
	json_decref(notes);
	return NULL;
}

/* ---- The page -------------------------------------------------------------------------------- */

static bool write_page(struct source *source)
{
	struct folder *folder = source->folder;
	struct text_stream stream;
	FILE *memory = text_stream_open(&stream);
	/* The trace of a new run is its own, even if nondeterminism gave it another fingerprint. */
	const char *fingerprint = strcmp(folder->now, folder->path) != 0
					  ? NULL
					  : json_get_text_or(source->verdict, "fingerprint", "");
	bool read = viewer_copy_trace(source->trace, fingerprint, &source->windows, memory,
				      folder->error) &&
		    viewer_copy_history(source->history, &source->windows, memory, folder->error);
	char *records = text_stream_close(&stream);
	json_t *description = read ? describe(source) : NULL;
	FILE *out = read ? folder_file(folder, VIEWER_FILE) : NULL;

	if (out)
		viewer_page_write(out, description, records);
	json_decref(description);
	free(records);
	return out && folder_close(folder, out, VIEWER_FILE);
}

struct viewer_window viewer_requested_events(const struct viewer_options *options)
{
	const struct viewer_bound *from = &options->from, *to = &options->to;

	if (from->kind == VIEWER_TIME || to->kind == VIEWER_TIME)
		return (struct viewer_window){.last = UINT32_MAX};
	if (!from->kind && !to->kind)
		return (struct viewer_window){0};
	return (struct viewer_window){
		.first = from->kind ? from->value : minus(to->value, VIEWER_WINDOW_DEFAULT),
		.last = to->kind ? to->value : from->value + VIEWER_WINDOW_DEFAULT};
}

bool viewer_trace_lacks(const char *path, const struct viewer_options *options)
{
	struct viewer_window wanted = viewer_requested_events(options), range;
	char error[VIEWER_ERROR_MAX];
	struct trace_plan kept;

	if (!viewer_trace_range(path, &range, &kept, error) || !kept.count)
		return false;
	range = kept_range(&kept, range, wanted.first);
	return wanted.last > range.last && range.last != kept.spans[kept.count - 1].last;
}

bool viewer_write(struct folder *folder, const struct viewer_options *options)
{
	struct source source = {.folder = folder, .options = options};
	char path[VIEWER_PATH_MAX];

	snprintf(path, sizeof(path), "%s/" VIEWER_FILE, folder->now);
	if (!folder_may_replace(folder, path, FILE_KIND_VIEWER))
		return false;
	snprintf(source.history, sizeof(source.history), "%s/history.jsonl", folder->now);
	snprintf(source.trace, sizeof(source.trace), "%s%s",
		 options->trace ? options->trace : folder->now,
		 options->trace ? "" : "/trace.jsonl");
	snprintf(path, sizeof(path), "%s/verdict.json", folder->now);
	source.verdict = result_json_read(path, RESULT_VERSION, folder->error, FOLDER_ERROR_MAX);
	source.violation = json_object_get(source.verdict, "violation");
	bool written = source.verdict && choose_windows(&source) && write_page(&source);

	json_decref(source.verdict);
	return written;
}
