/* `ordeal check`: checks recorded histories. This file has the options and the output files;
 * sim/histories/file_check.c reads and checks each history. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/print/checked.h"
#include "sim/cli/print/checked_errors.h"
#include "sim/cli/print/checked_page.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/io/folder.h"
#include "sim/scenario/scenario.h"
#include "sim/tables/units.h"

enum { FILE_NAME_MAX = 240, FILE_PATH_MAX = 4096, HISTORY_SIZE_DEFAULT = 1 << 30 };

struct outcomes {
	unsigned passed, violated, undecided; /* Numbers of histories. */
	char words[TEXT_COLUMNS];             /* The verdict of the last one. */
};

struct settings {
	struct outcomes outcomes;
	struct file_check_options check;
	struct pool pool; /* Owns `check.initial`. */
	bool json, times, quiet, verbose;
	const char *out;                           /* NULL: no files */
	char *const *options, *const *options_end; /* The words of the options. */
};

/* ---- Options --------------------------------------------------------------------------------- */

/* "there is no model "x"; did you mean y? accepted: ..." */
static bool no_such(const char *kind, const char *word, const char *const *names, size_t count,
		    char complaint[COMPLAINT_MAX])
{
	const char *near = did_you_mean(word, names, count);
	size_t at = (size_t)snprintf(complaint, COMPLAINT_MAX, "unknown %s%s%s%s;", kind,
				     near ? ", did you mean " : "", near ? near : "",
				     near ? "?" : "");

	at += (size_t)snprintf(complaint + at, COMPLAINT_MAX - at, " accepted:");
	for (size_t i = 0; i < count && at < COMPLAINT_MAX; i++)
		at += (size_t)snprintf(complaint + at, COMPLAINT_MAX - at, "%s %s", i ? "," : "",
				       names[i]);
	return false;
}

static bool take_format(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	const char *names[FORMATS];

	for (unsigned i = 0; i < FORMATS; i++) {
		names[i] = formats[i].name;
		if (strcmp(formats[i].name, value) != 0)
			continue;
		settings->check.format = (enum format)i;
		return settings->check.format_given = true;
	}
	return no_such("format", value, names, FORMATS, complaint);
}

static bool take_model(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	const char *names[SUBJECTS_MAX];
	size_t count = subject_names(names);

	return subject_named(value, &settings->check.subject) ||
	       no_such("model", value, names, count, complaint);
}

static bool take_level(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	const char *names[ISOLATION_LEVELS + 1];
	struct settings *settings = context;

	memcpy(names, isolation_names, sizeof(names));
	names[ISOLATION_LEVELS] = "eventual";
	settings->check.levels = isolation_parse(value);
	settings->check.eventual = strcmp(value, "eventual") == 0;
	settings->check.level_given = settings->check.levels || settings->check.eventual;
	return settings->check.level_given ||
	       no_such("level", value, names, ISOLATION_LEVELS + 1, complaint);
}

static bool take_map(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return field_map_add(target, value, complaint, COMPLAINT_MAX);
}

static bool take_order(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	static const char *const names[] = {"file", "time"};
	struct settings *settings = context;

	for (unsigned i = 0; i < 2; i++)
		if (!strcmp(names[i], value))
			settings->check.order = i ? FILE_ORDER_TIME : FILE_ORDER_POSITION;
	return settings->check.order != FILE_ORDER_DETECTED ||
	       no_such("order", value, names, 2, complaint);
}

/* As EDN writes it, and so as JSON does. */
static bool take_initial(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;
	size_t size = strlen(value);
	char *text = pool_take(&settings->pool, size + 1);
	struct trouble trouble = {0};
	struct notation notation = {.at = memcpy(text, value, size + 1),
				    .end = text + size,
				    .line_begins = text,
				    .line = 1,
				    .pool = &settings->pool,
				    .trouble = &trouble};
	bool more = false;

	settings->check.initial_given = notation_read(&notation, &settings->check.initial) &&
					notation_blanks(&notation, &more) && !more;
	notation_free(&notation);
	if (!settings->check.initial_given)
		snprintf(complaint, COMPLAINT_MAX,
			 "expected one EDN or JSON value, such as 0, \"\", nil, [1 2]");
	return settings->check.initial_given;
}

static bool take_permits(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	enum { PERMITS_MAX = 1000 * 1000 * 1000 };
	uint64_t *permits = target;

	*permits = value[strspn(value, "0123456789")] ? 0 : strtoull(value, NULL, 10);
	if (*permits >= 1 && *permits <= PERMITS_MAX)
		return true;
	snprintf(complaint, COMPLAINT_MAX, "expected an integer from 1 to %d", PERMITS_MAX);
	return false;
}

static bool take_time_unit(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	static const char *const names[] = {"ns", "us", "ms", "s"};
	int64_t *unit = target;

	*unit = table_time_unit(value);
	return (*unit && *unit <= TABLE_SECOND) || no_such("unit", value, names, 4, complaint);
}

static const struct flag flags[] = {
	{"format", "NAME", "file format; see `ordeal list formats` (default: detected)",
	 .parse = take_format},
	{"model", "NAME", "data model; see `ordeal list models` (default: detected)",
	 .parse = take_model},
	{"permits", "N",
	 "number of permits of a semaphore, or most nested acquires of a reentrant-lock; without "
	 "--model, a history of acquires and releases is then checked as a semaphore",
	 FLAG_PARSER(take_permits, uint64_t, check.permits)},
	{"level", "NAME",
	 "isolation level for transactions: strict-serializable (default), serializable, "
	 "repeatable-read, snapshot-isolation, read-atomic, monotonic-atomic-view, "
	 "read-committed, read-uncommitted, or a strong- or strong-session- variant; for a "
	 "grow-only set or a counter: eventual, which allows stale reads",
	 .parse = take_level},
	{"map", "PAIRS",
	 "the file's names for fields, outcomes or operations, such as "
	 "call=t0,return=t1,ok=200,write=PUT; may be repeated",
	 FLAG_PARSER(take_map, struct field_map, check.map)},
	{"order", "NAME",
	 "order of events: file or time (default: file, unless a complete set of timestamps "
	 "contradicts it)",
	 .parse = take_order},
	{"time-unit", "UNIT",
	 "unit of the times, which matters for locks and watches: ns, us, ms or s (default: ns, or "
	 "s if a time has a fraction)",
	 FLAG_PARSER(take_time_unit, int64_t, check.map.time_unit)},
	{"initial", "VALUE",
	 "initial value of each key (default: nil; without [key value] pairs, also an empty or "
	 "zero "
	 "value that the first reads agree on)",
	 .parse = take_initial},
	{"memory", "SIZE",
	 "memory limit of the checker, such as 500MB; if it is reached, the verdict is unknown "
	 "(default: 1GiB)",
	 PARSE_SIZE(check.memory)},
	{"budget", "SIZE", "the same as --memory", PARSE_SIZE(check.memory)},
	{"check-budget", "N",
	 "work limit for each history, in units of about 1 ms of CPU (default: 5000)",
	 PARSE_WORK_BUDGET(check.budget_units)},
	{"max-size", "SIZE", "largest history to read, after decompression (default: 1GiB)",
	 PARSE_SIZE(check.size_max)},
	{"json", NULL, "print one line of JSON for each file",
	 .at = offsetof(struct settings, json)},
	{"out", "DIR",
	 "write FILE.json to DIR, and for each violation a diagram FILE.svg and a page FILE.html",
	 .at = offsetof(struct settings, out)},
	{"times", NULL, "print how long reading and checking took",
	 .at = offsetof(struct settings, times)},
	{"verbose", NULL, "also print the concurrency, and the algorithm that decided",
	 .at = offsetof(struct settings, verbose)},
	{"quiet", NULL, "print only warnings for histories that pass",
	 .at = offsetof(struct settings, quiet)},
	{.name = NULL},
};

/* ---- Files left behind ----------------------------------------------------------------------- */

/* A name for what is written about a file: its path, in one piece. */
static void name_of(const char *path, char name[FILE_NAME_MAX])
{
	path += strspn(path, "./");
	snprintf(name, FILE_NAME_MAX, "%.200s", strcmp(path, "-") ? path : "stdin");
	for (char *c = name; *c; c++)
		if (*c == '/')
			*c = '-';
}

static void write_page(FILE *out, const struct file_check *checked, const struct settings *settings)
{
	struct text_stream stream;
	FILE *line = text_stream_open(&stream);

	fputs("ordeal check", line);
	for (char *const *word = settings->options; word < settings->options_end; word++)
		if (!strcmp(*word, "--out"))
			word++;
		else
			shell_word(line, *word);
	shell_word(line, checked->path);
	char *command = text_stream_close(&stream);

	checked_write_page(out, checked, command);
	free(command);
}

static int write_file(const struct file_check *checked, const struct settings *settings,
		      const char *path, enum file_kind kind)
{
	struct folder file;
	FILE *out = file_begin(&file, path);

	if (!out)
		return complain_of("%s", file.error);
	if (kind == FILE_KIND_CHECK_DIAGRAM)
		explanation_draw(out, &checked->explanation);
	else if (kind == FILE_KIND_VIEWER)
		write_page(out, checked, settings);
	else
		checked_print_json(out, checked, false);
	return file_commit(&file, out) ? STATUS_HELD : complain_of("%s", file.error);
}

/* Writes none of a history's files if one of them would replace a file of another kind. */
static int write_files(const struct file_check *checked, const struct settings *settings)
{
	enum { OUTPUTS = 3 };
	bool explained = checked->explanation.count > 0;
	bool violated = checked_status(checked) == STATUS_VIOLATED;
	const struct {
		const char *ending;
		enum file_kind kind;
		bool wanted;
	} outputs[OUTPUTS] = {
		{"json", FILE_KIND_CHECK_REPORT, true},
		{"svg", FILE_KIND_CHECK_DIAGRAM, explained},
		{"html", FILE_KIND_VIEWER, viewer_is_included() && (explained || violated)},
	};
	char name[FILE_NAME_MAX], paths[OUTPUTS][FILE_PATH_MAX];
	struct folder folder = {0};
	int status = STATUS_HELD;

	name_of(checked->path, name);
	for (unsigned i = 0; i < OUTPUTS; i++) {
		snprintf(paths[i], FILE_PATH_MAX, "%.3000s/%s.%s", settings->out, name,
			 outputs[i].ending);
		if (outputs[i].wanted && !folder_may_replace(&folder, paths[i], outputs[i].kind))
			return complain_of("%s", folder.error);
	}
	for (unsigned i = 0; i < OUTPUTS && status == STATUS_HELD; i++)
		if (outputs[i].wanted)
			status = write_file(checked, settings, paths[i], outputs[i].kind);
	return status;
}

/* ---- All of them ----------------------------------------------------------------------------- */

static int tell(const struct file_check *checked, struct settings *settings)
{
	int status = checked_status(checked);
	const char *checker = checked->subject.workload ? "workload-property"
			      : checked->subject.model  ? "linearizability"
							: "isolation";

	settings->outcomes.passed += status == STATUS_HELD;
	settings->outcomes.violated += status == STATUS_VIOLATED;
	settings->outcomes.undecided += status == STATUS_INCONCLUSIVE;
	snprintf(settings->outcomes.words, sizeof(settings->outcomes.words), "%s",
		 caveats_void_pass(checked) ? "no result depends on a write, so nothing was tested"
					    : file_check_verdict(checked).words);
	checked_print_warnings(checked->path, checked->caveats, CAVEATS);
	if (settings->quiet && status == STATUS_HELD)
		; /* as it was asked for */
	else if (settings->json)
		checked_print_json(stdout, checked, settings->times);
	else
		checked_print(stdout, checked, settings->times, settings->verbose);
	if (!settings->json && status != STATUS_HELD)
		rule_advice_print_command(
			stdout, status == STATUS_VIOLATED ? checker : "history-undecided", NULL);
	return settings->out ? gravest(status, write_files(checked, settings)) : status;
}

/* Returns false after printing an error. */
static bool read_history(struct file_check *checked, const struct file_check_options *options)
{
	struct file_check_error error;
	struct trouble trouble;
	bool read = file_check_read(checked, options, &error);

	if (!read)
		checked_print_error(checked, options, &error);
	/* Also after an error, which a misnamed field may have caused. */
	if (!fields_check(&checked->recording, &checked->subject, checked->warnings, &trouble)) {
		checked_print_trouble(checked->path, &trouble);
		return false;
	}
	checked_print_warnings(checked->path, checked->warnings, FIELD_WARNINGS);
	return read;
}

static int check_file(struct room *room, const char *path, struct settings *settings)
{
	struct file_check *checked = memory_checked(calloc(1, sizeof(*checked)));
	struct file_check_error error;
	int status;

	checked->path = path;
	if (!read_history(checked, &settings->check))
		status = STATUS_UNUSABLE;
	else if (!file_check_run(room, checked, &settings->check, &error))
		status = checked_print_error(checked, &settings->check, &error);
	else
		status = tell(checked, settings);
	file_check_free(checked);
	free(checked);
	return status;
}

/* What is written about one file must not replace what was written about another. */
static bool names_differ(int count, char **paths)
{
	char one[FILE_NAME_MAX], other[FILE_NAME_MAX];

	for (int i = 0; i < count; i++) {
		name_of(paths[i], one);
		for (int j = 0; j < i; j++) {
			name_of(paths[j], other);
			if (strcmp(one, other) != 0)
				continue;
			complain_of("%s and %s would both be written to %s.json", paths[j],
				    paths[i], one);
			return false;
		}
	}
	return true;
}

static void set_verdict(const struct outcomes *outcomes, unsigned all)
{
	const int status = outcomes->violated    ? STATUS_VIOLATED
			   : outcomes->undecided ? STATUS_INCONCLUSIVE
						 : STATUS_HELD;

	if (!outcomes->passed && status == STATUS_HELD)
		return; /* No file could be read. */
	if (all == 1)
		verdict_line_set(status, "%s", outcomes->words);
	else if (outcomes->violated)
		verdict_line_set(status, "a violation in %u of %u histories", outcomes->violated,
				 all);
	else
		verdict_line_set(status, "%u of %u histories passed", outcomes->passed, all);
}

static int check_files(int count, char **paths, struct settings *settings)
{
	int status = STATUS_HELD;

	if (!count)
		return complain_of("check needs a history file; see: ordeal help check");
	if (settings->out && !names_differ(count, paths))
		return STATUS_UNUSABLE;
	struct room *room = room_open();

	for (int i = 0; i < count; i++)
		status = gravest(status, check_file(room, paths[i], settings));
	room_close(room);
	if (!settings->json && !(settings->quiet && status == STATUS_HELD))
		set_verdict(&settings->outcomes, (unsigned)count);
	return status;
}

static int run_check(int argc, char **argv)
{
	struct settings settings = {
		.check = {.size_max = HISTORY_SIZE_DEFAULT, .budget_units = CHECK_BUDGET_FILE}};
	int at = 0, status = command_read_options(&check_command, argc, argv, &settings, &at);

	settings.options = argv + 1;
	settings.options_end = argv + at;
	if (status == STATUS_GO_ON)
		status = check_files(argc - at, argv + at, &settings);
	pool_free(&settings.pool);
	return status;
}

static const char *const examples[] = {
	"ordeal check out/raft-calm/seed-1/history.jsonl",
	"check the history of a simulated run",
	"ordeal check store/*/history.edn --out checked",
	"check Jepsen histories, and write a diagram of each violation to checked/",
	"ordeal check store/latest",
	"check the result folder of a Maelstrom test",
	"ordeal check operations.csv --map call=t0,return=t1",
	"check a table whose call and return times are in the columns t0 and t1",
	"ordeal check --model set --format jepsen-edn -",
	"read standard input, with an explicit format and model",
	NULL,
};
static const struct command_status statuses[] = {
	{STATUS_HELD, "every history is linearizable, or satisfies --level or its workload"},
	{STATUS_VIOLATED, "a history has a violation"},
	{STATUS_UNUSABLE, "invalid arguments, a malformed history, or an output error"},
	{STATUS_INCONCLUSIVE, "a work or memory limit was reached, or no operation has a result"},
	{0, NULL},
};
const struct command check_command = {
	.name = "check",
	.usage = "check HISTORY... [OPTION...]",
	.summary = "check recorded histories for consistency",
	.what = "Checks a recorded history for linearizability, or a history of transactions for "
		"strict serializability. The history can come from Ordeal, Jepsen, Knossos, Elle "
		"or Porcupine, or be your own JSON or CSV file with one record per operation. The "
		"format, data model and initial value are detected and "
		"printed.\n\n"
		"A history of one of Maelstrom's other workloads, such as broadcast or kafka, is "
		"checked for that workload's property. HISTORY may also be a result folder.\n\n"
		"A failed operation is ignored. An operation with an unknown outcome (type `info`, "
		"or no response) may take effect at any time after its invocation, or never.\n\n"
		"For a violation, the report shows a minimal set of operations that have no valid "
		"order, the values that their reads could have returned, and nearby faults. If "
		"that set has more than 20 operations, it shows only the first response that makes "
		"the history invalid.\n\n"
		"Files may be UTF-8 or UTF-16, and compressed with gzip. Unrecognized fields and "
		"missing keys or values give a warning. So does a pass that rests on a guess, on "
		"skipped input or on no results. A malformed history, or one with no values, is "
		"an error.\n",
	.statuses = statuses,
	.examples = examples,
	.flags = flags,
	.run = run_check,
};
