/*
 * Reads a run's folder back.
 *
 * Invariant: a folder that anybody may have edited gives a sentence, never a crash: every number is
 * looked at before it is an index.
 */
#include "sim/results/formats/recorded.h"

#include <errno.h>
#include <jansson.h>
#include <limits.h>
#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/results/io/csv.h"
#include "sim/results/io/json.h"
#include "sim/scenario/metrics/stored_names.h"
#include "sim/scenario/yaml/tree.h"

/* Client processes are numbered consecutively. This slack allows for an excerpt of a history. */
enum { PROCESS_NUMBER_SLACK = 1 << 20 };
/* About 18 years, in nanoseconds. The sum of a few such times does not overflow. */
#define STORED_TIME_MAX (INT64_MAX / 16)

struct reader {
	const char *folder;
	struct recorded *to;
	char *why;
	json_t *without_heal; /* That key of verdict.json, or NULL. */
};

static bool reject(struct reader *reader, const char *format, ...) printf_like(2, 3);
static bool reject(struct reader *reader, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(reader->why, RECORDED_WHY_MAX, format, arguments);
	va_end(arguments);
	return false;
}

static bool read_file(struct reader *reader, const char *name, struct input *input)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", reader->folder, name);
	return input_read(path, RECORDED_FILE_MAX, input) ||
	       reject(reader, "cannot read %.300s: %s", path, input->error);
}

static bool is_there(const struct reader *reader, const char *name)
{
	char path[4096];

	snprintf(path, sizeof(path), "%s/%s", reader->folder, name);
	return access(path, F_OK) == 0 || errno != ENOENT;
}

/* Appends a zeroed element to the array that `list` points to, and returns the element. */
static void *one_more(void *list, size_t count, size_t size)
{
	char *grown = array_reserve(*(void **)list, count, 1, size);

	*(void **)list = grown;
	return memset(grown + count * size, 0, size);
}

/* ---- verdict.json ---------------------------------------------------------------------------- */

static void take_text(char *to, size_t size, const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	snprintf(to, size, "%s", text ? text : "");
}

static nanoseconds time_of(const json_t *object, const char *key)
{
	const json_t *value = json_object_get(object, key);

	json_int_t time = json_is_integer(value) ? json_integer_value(value) : -1;

	return time >= 0 && time <= STORED_TIME_MAX ? time : -1;
}

static void take_bugs(struct recorded *to, const json_t *list)
{
	size_t length = 0;

	for (size_t i = 0; i < json_array_size(list) && length < sizeof(to->bugs); i++) {
		const char *name = json_string_value(json_array_get(list, i));

		length += (size_t)snprintf(to->bugs + length, sizeof(to->bugs) - length, "%s%s",
					   i ? ", " : "", name ? name : "?");
	}
}

static void take_faults(struct recorded *to, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *from = json_array_get(list, i);

		if (time_of(from, "began") < 0)
			continue;
		struct recorded_fault *fault = one_more(&to->faults, to->fault_count,
							sizeof(*fault));

		to->fault_count++;
		fault->began = time_of(from, "began");
		fault->ended = time_of(from, "ended");
		take_text(fault->what, sizeof(fault->what), from, "what");
		take_text(fault->label, sizeof(fault->label), from, "label");
	}
}

/* Where it left nobody behind, the time of the heal says all. */
static void take_heal(struct recorded *to, const json_t *heal)
{
	if (json_array_size(json_object_get(heal, "dead")) +
	    json_array_size(json_object_get(heal, "cut")))
		take_text(to->heal, sizeof(to->heal), heal, "what");
}

/* A judge's name goes into a script: nothing but a name will do. */
static void take_violation(struct recorded *to, const json_t *violation)
{
	const char *process = json_string_value(json_object_get(violation, "process"));
	int number = process && process[0] == 'n' ? atoi(process + 1) : 0;

	take_text(to->judge, sizeof(to->judge), violation, "judge");
	take_text(to->sentence, sizeof(to->sentence), violation, "sentence");
	to->violated = time_of(violation, "time");
	if (to->violated < 0 || to->judge[strspn(to->judge, "abcdefghijklmnopqrstuvwxyz-")])
		to->judge[0] = '\0';
	to->accused = number >= 1 && number <= PROCESSES_MAX ? (int8_t)(number - 1) : -1;
}

/* Release 08a0b99 stores the deadline only in scenario.yaml, and omits it if it is one second. The
 * file is read as plain YAML, because reading it as a scenario would load its plug-ins. */
static bool read_legacy_deadline(struct reader *reader)
{
	struct complaints complaints = {0};
	struct input input;

	reader->to->deadline = 1000000000;
	if (!is_there(reader, "scenario.yaml"))
		return true;
	if (!read_file(reader, "scenario.yaml", &input))
		return false;
	struct node *root = tree_read(input.text, input.size, &complaints);
	const struct node *workload = root ? tree_find(root, "workload") : NULL;
	const struct node *timeout = workload ? tree_find(workload, "timeout") : NULL;
	bool valid = root && (!timeout || (timeout->kind == NODE_TEXT &&
					   parse_duration(timeout->text, &reader->to->deadline)));

	tree_free(root);
	free(input.text);
	return (valid && reader->to->deadline <= STORED_TIME_MAX) ||
	       reject(reader, "%.300s/scenario.yaml: cannot read workload.timeout", reader->folder);
}

/* Returns the metrics under their current names. Release 08a0b99 measured only successes. */
static json_t *migrate_metrics(const json_t *root, bool successes_only)
{
	json_t *metrics = json_object_get(root, "metrics"), *value;
	const char *key;

	if (json_number_value(json_object_get(root, "version")) >= METRICS_VERSION)
		return json_incref(metrics);
	json_t *migrated = json_object();

	json_object_foreach (metrics, key, value) {
		const bool is_latency = !strncmp(key, "latency_", strlen("latency_"));
		char *name = stored_column(key +
					   (successes_only && is_latency ? strlen("latency_") : 0));

		json_object_set(migrated, name, value);
		free(name);
	}
	return migrated;
}

double recorded_metric(const struct recorded *run, const char *name)
{
	const json_t *value = json_object_get(run->metrics, name);

	return json_is_number(value) ? json_number_value(value) : NAN;
}

static bool read_verdict(struct reader *reader)
{
	struct recorded *to = reader->to;
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/verdict.json", reader->folder);
	json_t *root = result_json_read(path, RESULT_VERSION, reader->why, RECORDED_WHY_MAX);
	const json_t *metrics = json_object_get(root, "metrics");

	if (!root)
		return false;
	if (!json_is_string(json_object_get(root, "scenario")) || !json_is_object(metrics) ||
	    time_of(root, "ended") < 0) {
		json_decref(root);
		return reject(reader,
			      "%.300s is not a run's verdict: it needs \"scenario\", \"metrics\" "
			      "and the time \"ended\"",
			      path);
	}
	to->deadline = time_of(metrics, "deadline");
	take_text(to->scenario, sizeof(to->scenario), root, "scenario");
	take_text(to->hash, sizeof(to->hash), root, "scenario_hash");
	take_text(to->build, sizeof(to->build), root, "build");
	take_bugs(to, json_object_get(root, "bugs"));
	take_faults(to, json_object_get(root, "faults"));
	take_heal(to, json_object_get(root, "heal"));
	to->seed = (uint64_t)json_integer_value(json_object_get(root, "seed"));
	to->warmup = time_of(root, "warmup");
	to->healed = time_of(root, "healed");
	take_violation(to, json_object_get(root, "violation"));
	to->ended = time_of(root, "ended");
	nanoseconds final_reads = time_of(json_object_get(root, "final_reads"), "duration");

	/* Plots end before the final reads, unless they have to show a violation there. */
	if (final_reads > 0 && final_reads < to->ended && to->violated <= to->ended - final_reads)
		to->ended -= final_reads;
	to->metrics = migrate_metrics(root, to->deadline < 0);
	to->retried = json_number_value(json_object_get(metrics, "retried_without_fault"));
	to->first_operations = json_number_value(json_object_get(metrics, "first_operations"));
	reader->without_heal = json_incref(json_object_get(root, "without_heal"));
	json_decref(root);
	if (to->deadline < 0 && !read_legacy_deadline(reader))
		return false;
	return to->ended > 0
		       ? true
		       : reject(reader,
				"the run in %.300s ended at time 0, so there is nothing to plot",
				reader->folder);
}

/* ---- history.jsonl --------------------------------------------------------------------------- */

static enum history_type type_of(const char *name)
{
	return !strcmp(name, "ok")     ? HISTORY_OK
	       : !strcmp(name, "fail") ? HISTORY_FAIL
				       : HISTORY_INFO;
}

/* Which call each client process has open, + 1. */
struct open_calls {
	size_t *of;
	size_t room;
};

static size_t *open_call(struct open_calls *open, size_t process)
{
	while (open->room <= process)
		one_more(&open->of, open->room++, sizeof(*open->of));
	return &open->of[process];
}

/* Skips the nemesis, whose faults are in the verdict, and the final reads. */
static bool take_call(struct recorded *to, const json_t *line, struct open_calls *open)
{
	const json_t *process = json_object_get(line, "process");
	const char *type = json_string_value(json_object_get(line, "type"));
	nanoseconds time = time_of(line, "time");

	if (json_is_string(process) || json_is_true(json_object_get(line, "final")) ||
	    json_is_true(json_object_get(line, "probe")))
		return true;
	if (!json_is_integer(process) || json_integer_value(process) < 0 ||
	    (size_t)json_integer_value(process) >= 2 * to->count + PROCESS_NUMBER_SLACK || !type ||
	    time < 0)
		return false;
	size_t *at = open_call(open, (size_t)json_integer_value(process));

	if (!strcmp(type, "invoke")) {
		struct timed_call *call = one_more(&to->calls, to->count, sizeof(*call));

		*call = (struct timed_call){
			.invoked = time, .ended = to->ended, .outcome = HISTORY_INFO};
		*at = ++to->count;
	} else if (*at) {
		struct timed_call *call = &to->calls[*at - 1];

		if (time < call->invoked)
			return false;
		call->ended = time;
		/* A transaction that the state machine rejects has the type `fail`, but is a
		 * success. */
		call->outcome = json_is_false(json_object_get(line, "result")) ? HISTORY_OK
									       : type_of(type);
		call->success = call->outcome == HISTORY_OK;
		*at = 0;
	}
	return true;
}

/* "n3", "c1", as endpoints; -1: it is none. */
static int endpoint_of(const json_t *line, const char *key)
{
	const char *name = json_string_value(json_object_get(line, key));
	int number = name && name[0] ? atoi(name + 1) - 1 : -1;

	if (number < 0 || number >= (name[0] == 'n' ? PROCESSES_MAX : CLIENTS_MAX))
		return -1;
	return name[0] == 'n' ? number : CLIENT_FIRST + number;
}

/* Release 417869f stores no "kind". In its files, the fixed first words of "what" are the kind. */
static enum step_effect step_effect_of(const json_t *line, const char *what)
{
	static const struct {
		const char *key, *value, *legacy_prefix;
		enum step_effect effect;
	} effects[] = {
		{"kind", "crash", "CRASHED", STEP_NODE_DOWN},
		{"kind", "exit", "CRASHED", STEP_NODE_DOWN},
		{"kind", "pause", "PAUSED", STEP_NODE_DOWN},
		{"kind", "silent", "FELL SILENT", STEP_NODE_DOWN},
		{"kind", "boot", "BOOTED", STEP_NODE_UP},
		{"kind", "resume", "RESUMED", STEP_NODE_UP},
		{"kind", "fault-begin", "fault begins", STEP_FAULT_BEGIN},
		{"kind", "fault-end", "fault ends", STEP_FAULT_END},
		{"class", "redirect", "redirect", STEP_REDIRECT},
		{"operation", NULL, "operation", STEP_OPERATION},
	};
	bool legacy = !json_object_get(line, "kind");

	for (size_t i = 0; i < sizeof(effects) / sizeof(effects[0]); i++) {
		const json_t *found = json_object_get(line, effects[i].key);
		const char *text = json_string_value(found), *prefix = effects[i].legacy_prefix;
		bool matches = effects[i].value ? text && !strcmp(text, effects[i].value)
						: found != NULL;

		if (legacy ? !strncmp(what, prefix, strlen(prefix)) : matches)
			return effects[i].effect;
	}
	return STEP_PLAIN;
}

static bool take_step(struct recorded *to, const json_t *line, struct open_calls *open)
{
	struct recorded_step *step = one_more(&to->steps, to->step_count, sizeof(*step));

	(void)open;
	*step = (struct recorded_step){
		.time = time_of(line, "time"),
		.event = time_of(line, "event"),
		.sent = time_of(line, "sent"),
		.from = endpoint_of(line, "from"),
		.to = endpoint_of(line, "to"),
		.lost = json_is_true(json_object_get(line, "lost")),
		.led = json_is_true(json_object_get(line, "led")),
	};
	take_text(step->what, sizeof(step->what), line, "what");
	step->effect = step_effect_of(line, step->what);
	return step->time >= 0 && step->event >= 0 && ++to->step_count <= STEPS_MOST;
}

/* A file of JSON, line by line. */
static bool read_lines(struct reader *reader, const char *name,
		       bool (*take)(struct recorded *, const json_t *, struct open_calls *))
{
	struct open_calls open = {0};
	struct input input;
	bool well = read_file(reader, name, &input);
	char *rest = input.text, *text;

	for (size_t number = 1; well && (text = strsep(&rest, "\n")); number++) {
		if (!text[strspn(text, " \t\r")])
			continue;
		json_t *line = json_loads(text, 0, NULL);

		well = line && take(reader->to, line, &open);
		json_decref(line);
		if (!well)
			reject(reader,
			       "%.250s/%s:%zu: invalid record; accepted: one JSON object per line, "
			       "as `ordeal run` writes it",
			       reader->folder, name, number);
	}
	free(input.text);
	free(open.of);
	return well;
}

/* ---- Tables ---------------------------------------------------------------------------------- */

/* Returns -1 if the field is empty, or is not a time or a count. */
static nanoseconds number_of(const char *field)
{
	char *end;
	long long number = strtoll(field, &end, 10);

	return end > field && !end[strspn(end, " ")] && number >= 0 && number <= STORED_TIME_MAX
		       ? number
		       : -1;
}

/* Unversioned folders do not quote a role that contains commas. Joins its `extra` + 1 parts. */
static void join_role(struct csv_reader *csv, unsigned role, unsigned extra)
{
	for (unsigned i = 1; i <= extra; i++)
		csv->field[role + i][-1] = ',';
	csv->count -= extra;
	for (unsigned i = role + 1; i < csv->count; i++)
		csv->field[i] = csv->field[i + extra];
}

/* `types` has a letter for each column that `take` reads: 'n' for a number, which may be empty, and
 * 't' for text. Later columns are ignored. */
static bool read_table(struct reader *reader, const char *name, const char *types,
		       bool (*take)(struct recorded *, char **field))
{
	struct input input;

	if (!read_file(reader, name, &input))
		return false;
	struct csv_reader csv = {.next = input.text};
	bool valid = csv_next_row(&csv) && number_of(csv.field[0]) < 0;
	unsigned columns = csv.count > strlen(types) ? csv.count : (unsigned)strlen(types);
	int role = csv_find_field(&csv, "role");

	while (valid && csv_next_row(&csv)) {
		if (role >= 0 && csv.count > columns)
			join_role(&csv, (unsigned)role, csv.count - columns);
		valid = csv.count == columns;
		for (unsigned i = 0; valid && types[i]; i++)
			valid = types[i] == 't' || !csv.field[i][0] || number_of(csv.field[i]) >= 0;
		valid = valid && take(reader->to, csv.field);
	}
	free(input.text);
	return valid || reject(reader,
			       "%.250s/%s:%zu: invalid row; accepted: a header and rows of %zu "
			       "comma-separated fields, as `ordeal run` writes them",
			       reader->folder, name, csv.row, strlen(types));
}

static bool take_bucket(struct recorded *to, char **field)
{
	struct bucket *bucket = one_more(&to->buckets, to->bucket_count, sizeof(*bucket));
	nanoseconds from = number_of(field[0]);

	if (to->bucket_count == 1)
		to->width = from;
	if (from < 0 || to->width > STORED_TIME_MAX / 2 || from != to->bucket_count * to->width ||
	    to->bucket_count >= BUCKETS_MAX)
		return false;
	to->bucket_count++;
	*bucket = (struct bucket){
		.invoked = (uint32_t)number_of(field[1]),
		.ok = (uint32_t)number_of(field[2]),
		.p50 = number_of(field[3]),
		.p99 = number_of(field[4]),
		.faulty = number_of(field[5]),
		.avoidable = number_of(field[6]),
	};
	return true;
}

static enum lane_kind lane_named(const char *status, const char *role)
{
	if (strcmp(status, "up") != 0)
		return strcmp(status, "paused") ? LANE_DOWN : LANE_PAUSED;
	if (!strcmp(role, "leader"))
		return LANE_LEADER;
	return strstr(role, "candidate") ? LANE_CANDIDATE : LANE_FOLLOWER;
}

/* "n3": 3; 0: it is none. */
static unsigned process_of(const char *field)
{
	unsigned long process = field[0] == 'n' ? strtoul(field + 1, NULL, 10) : 0;

	return process <= PROCESSES_MAX ? (unsigned)process : 0;
}

static bool take_state(struct recorded *to, char **field)
{
	struct recorded_state *state = one_more(&to->states, to->state_count, sizeof(*state));
	unsigned process = process_of(field[1]);

	if (process == 0)
		return false;
	if (number_of(field[0]) > to->ended)
		return true; /* During the final reads. */
	to->state_count++;
	*state = (struct recorded_state){
		.time = number_of(field[0]),
		.process = process - 1,
		.lane = lane_named(field[2], field[3]),
		.term = strtoull(field[4], NULL, 10),
		.cut = !strcmp(field[5], "cut"),
	};
	to->leads |= state->lane == LANE_LEADER;
	if (process > to->process_count)
		to->process_count = process;
	return true;
}

/* Of a process that the series knows, no earlier than the vote before it, and decided later if at
 * all. */
static bool take_vote(struct recorded *to, char **field)
{
	struct recorded_vote *vote = one_more(&to->votes, to->vote_count, sizeof(*vote));
	unsigned process = process_of(field[2]);
	bool committed = !strcmp(field[6], "committed");

	*vote = (struct recorded_vote){
		.voted = number_of(field[3]),
		.made = number_of(field[4]),
		.decided = number_of(field[5]),
		.process = process - 1,
		.coordinator = process_of(field[1]),
		.commit = committed,
	};
	if (process == 0 || process > to->process_count || vote->voted < 0 ||
	    vote->voted > to->ended || vote->decided > to->ended ||
	    (to->vote_count && vote->voted < vote[-1].voted))
		return false;
	to->vote_count++;
	if (!*field[5])
		return !*field[6];
	return vote->decided >= vote->voted && (committed || !strcmp(field[6], "aborted"));
}

static bool take_load(struct recorded *to, char **field)
{
	nanoseconds start = to->load_count ? to->load[to->load_count - 1].to : 0;
	struct recorded_load row = {.from = number_of(field[0]),
				    .to = number_of(field[1]),
				    .invoked = (double)number_of(field[2]),
				    .retries = (double)number_of(field[3]),
				    .completed = (double)number_of(field[4])};

	if (row.from != start || row.to <= row.from || to->load_count == BUCKETS_MAX ||
	    fmin(row.invoked, fmin(row.retries, row.completed)) < 0)
		return false;
	*(struct recorded_load *)one_more(&to->load, to->load_count++, sizeof(row)) = row;
	return true;
}

/* Returns -1 unless the field is a number from 0 to `most`. */
static double decimal_of(const char *field, double most)
{
	char *end;
	double number = strtod(field, &end);

	return end > field && !end[strspn(end, " ")] && number >= 0 && number <= most ? number : -1;
}

static bool take_utilization(struct recorded *to, char **field)
{
	nanoseconds from = number_of(field[0]);
	unsigned process = process_of(field[2]);

	if (!to->load_count || from < 0 || !process || from / to->load[0].to >= to->load_count)
		return false;
	struct recorded_load *row = &to->load[from / to->load[0].to];

	for (unsigned i = 0; i < LOAD_RESOURCES; i++) {
		double utilization = decimal_of(field[3 + 2 * i], 1);
		double queue = decimal_of(field[4 + 2 * i], UINT32_MAX);

		if (utilization < 0 || queue < 0)
			return false;
		row->utilization[i][process - 1] = utilization;
		row->queue[i][process - 1] = queue;
		to->busy[i][process - 1] += utilization * seconds(row->to - row->from);
	}
	return true;
}

static bool read_load(struct reader *reader)
{
	return !is_there(reader, "load.csv") ||
	       (read_table(reader, "load.csv", "nnnnn", take_load) &&
		read_table(reader, "utilization.csv", "nnttttt", take_utilization));
}

/* ---- The whole ------------------------------------------------------------------------------- */

static bool read_calls(struct reader *reader, struct world *world)
{
	struct recorded *to = reader->to;

	if (!world)
		return read_lines(reader, "history.jsonl", take_call);
	to->calls = calls_of(world, to->deadline, to->ended, &to->count);
	return true;
}

/* Like calls_undo_heal(). An excerpt of a history may lack the operations. */
static bool undo_heal(struct reader *reader)
{
	for (size_t i = 0; i < json_array_size(reader->without_heal); i++) {
		json_int_t index, ended;
		const char *type;

		if (json_unpack(json_array_get(reader->without_heal, i), "[I, s, I]", &index, &type,
				&ended) ||
		    index < 0 || ended > STORED_TIME_MAX)
			return reject(reader,
				      "%.250s/verdict.json: invalid \"without_heal\"; accepted: a "
				      "list of [operation, type, time]",
				      reader->folder);
		if ((size_t)index >= reader->to->count || ended < reader->to->calls[index].invoked)
			continue;
		struct timed_call *call = &reader->to->calls[index];

		call->ended = ended;
		call->outcome = type_of(type);
		call->success = call->outcome == HISTORY_OK;
		call->corrected = true;
	}
	return true;
}

bool recorded_read(const char *folder, struct world *world, struct recorded *to,
		   char why[RECORDED_WHY_MAX])
{
	struct reader reader = {folder, to, why, NULL};

	*to = (struct recorded){.ended = 0};
	why[0] = '\0';
	const bool has_calls = read_verdict(&reader) && read_calls(&reader, world) &&
			       undo_heal(&reader);

	json_decref(reader.without_heal);
	if (has_calls && read_table(&reader, "metrics.csv", "nnnnnnn", take_bucket) &&
	    read_table(&reader, "series.csv", "nttttt", take_state) && read_load(&reader) &&
	    (!is_there(&reader, "transactions.csv") ||
	     read_table(&reader, "transactions.csv", "tttnnnt", take_vote)) &&
	    (!is_there(&reader, "messages.jsonl") ||
	     read_lines(&reader, "messages.jsonl", take_step))) {
		if (!to->width) /* one bucket has all */
			to->width = to->ended;
		to->count = calls_drop_censored(to->calls, to->count, to->deadline, to->ended);
		return true;
	}
	recorded_free(to);
	return false;
}

void recorded_free(struct recorded *recorded)
{
	json_decref(recorded->metrics);
	free(recorded->calls);
	free(recorded->buckets);
	free(recorded->faults);
	free(recorded->states);
	free(recorded->votes);
	free(recorded->steps);
	free(recorded->load);
	*recorded = (struct recorded){.ended = 0};
}

const char *recorded_label(const struct recorded *recorded, char label[RECORDED_LABEL_MAX])
{
	snprintf(label, RECORDED_LABEL_MAX, "%s%s%s", recorded->scenario,
		 recorded->bugs[0] ? " with " : "", recorded->bugs);
	return label;
}
