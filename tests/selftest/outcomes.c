/* See outcomes.h. The expected values follow sim/docs/reference/metrics.md, and use no code of
 * sim/results.
 */
#include "tests/selftest/outcomes.h"

#include <jansson.h>
#include <math.h>
#include <zlib.h>

#include "sim/base/encoding.h"
#include "sim/results/metrics/metrics.h"
#include "tests/results/fixture.h"
#include "tests/tests.h"

enum { OPERATIONS_MOST = 4096, RECORDS_MOST = 16 << 20 };
/* The numbers are those of the viewer's rows. */
enum outcome_code { INVOKED, SUCCEEDED, FAILED, UNANSWERED, FINAL_READ };

static struct {
	json_t *verdict;
	nanoseconds warmup, until, ended, deadline;
	unsigned count, totals[FINAL_READ]; /* Without the final reads. */
	struct expected {
		nanoseconds invoked, ended;
		enum outcome_code outcome, actual; /* Without the heal, and in the history. */
		bool final, corrected;
	} list[OPERATIONS_MOST]; /* By operation number. */
} run;

static json_int_t integer(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

static bool is_text(const json_t *object, const char *key, const char *text)
{
	const char *value = json_string_value(json_object_get(object, key));

	return value && !strcmp(value, text);
}

/* Returns the JSON value at `*at` as a new reference and advances, or NULL at the end. */
static json_t *next_line(const char **at)
{
	size_t length = strcspn(*at, "\n");
	json_t *line = json_loadb(*at, length, JSON_ALLOW_NUL, NULL);

	*at += length + ((*at)[length] != '\0');
	return line;
}

static void read_history(void)
{
	const char *at = shell_text("out/latest/history.jsonl");

	for (json_t *line; (line = next_line(&at)); json_decref(line)) {
		json_int_t number = integer(line, "operation");
		struct expected *operation = &run.list[number % OPERATIONS_MOST];

		CU_ASSERT(number < OPERATIONS_MOST);
		if (number && is_text(line, "type", "invoke")) {
			operation->invoked = integer(line, "time");
			operation->final = json_is_true(json_object_get(line, "final")) ||
					   json_is_true(json_object_get(line, "probe"));
			run.totals[INVOKED] += !operation->final;
			run.count++;
		} else if (number) {
			bool rejected = json_is_false(json_object_get(line, "result"));

			operation->ended = integer(line, "time");
			operation->outcome = is_text(line, "type", "ok") || rejected ? SUCCEEDED
					     : is_text(line, "type", "fail")         ? FAILED
										     : UNANSWERED;
			operation->actual = operation->outcome;
			run.totals[operation->outcome] += !operation->final;
		}
	}
}

static void read_corrections(void)
{
	const json_t *list = json_object_get(run.verdict, "without_heal");
	json_int_t position = 0, index, time;
	const char *type;
	size_t next = 0;

	for (struct expected *one = run.list + 1; one <= run.list + run.count; one++) {
		if (one->final ||
		    json_unpack(json_array_get(list, next), "[I, s, I]", &index, &type, &time) ||
		    index != position++)
			continue;
		CU_ASSERT(one->invoked <= run.until && one->ended >= run.until);
		one->ended = time;
		one->outcome = !strcmp(type, "ok")     ? SUCCEEDED
			       : !strcmp(type, "fail") ? FAILED
						       : UNANSWERED;
		one->corrected = true;
		next++;
	}
}

/* Returns true if the operation was invoked in the period and counts in metrics. */
static bool counts(const struct expected *operation, nanoseconds from, nanoseconds to)
{
	bool censored = !operation->corrected && operation->outcome == UNANSWERED &&
			operation->ended >= run.ended &&
			operation->invoked + run.deadline > run.ended;

	return !operation->final && !censored && operation->invoked >= from &&
	       operation->invoked < to && operation->invoked <= run.until;
}

/* Counts the operations of a period that have the outcome; INVOKED selects all. */
static unsigned count_of(enum outcome_code outcome, nanoseconds from, nanoseconds to)
{
	unsigned count = 0;

	for (unsigned i = 1; i <= run.count; i++)
		count += counts(&run.list[i], from, to) &&
			 (outcome == INVOKED || run.list[i].outcome == outcome);
	return count;
}

static double availability(void)
{
	return (double)count_of(SUCCEEDED, run.warmup, INT64_MAX) /
	       count_of(INVOKED, run.warmup, INT64_MAX);
}

/* The files have six significant digits. */
static bool is_close(double a, double b)
{
	return (isnan(a) && isnan(b)) || fabs(a - b) <= 1e-5 * fabs(b) + 1e-6;
}

static double json_metric(const json_t *metrics, const char *name)
{
	const json_t *value = json_object_get(metrics, name);

	return json_is_number(value) ? json_number_value(value) : NAN;
}

static const char *const total_names[] = {"invoked", "ok", "failed", "unknown"};

static bool totals_agree(const json_t *object)
{
	bool agree = true;

	for (unsigned i = 0; i < FINAL_READ; i++)
		agree &= integer(json_object_get(object, "operations"), total_names[i]) ==
			 run.totals[i];
	return agree;
}

static bool verdict_agrees(void)
{
	return totals_agree(run.verdict) &&
	       is_close(json_metric(json_object_get(run.verdict, "metrics"), "availability"),
			availability());
}

static bool summary_agrees(void)
{
	static const char label[] = "\n  availability ";
	const char *text = shell_text("summary.txt"), *row = strstr(text, label);
	char first[64], second[64];

	snprintf(first, sizeof(first), " %u invoked: %u ok (", run.totals[INVOKED],
		 run.totals[SUCCEEDED]);
	snprintf(second, sizeof(second), "), %u failed, %u unknown", run.totals[FAILED],
		 run.totals[UNANSWERED]);
	return strstr(text, first) && strstr(text, second) &&
	       (row ? fabs(strtod(row + strlen(label), NULL) - 100 * availability()) < 0.0101
		    : isnan(availability()));
}

static double csv_number(const char *column)
{
	const char *field = fixture_field("out/runs/runs.csv", 1, column);

	return field[0] ? strtod(field, NULL) : NAN;
}

static bool runs_table_agrees(void)
{
	const json_t *metrics = json_object_get(run.verdict, "metrics");
	char column[FIGURE_COLUMN_MAX];
	bool agree = true;

	for (unsigned i = 0; i < FINAL_READ; i++)
		agree &= csv_number(total_names[i]) == run.totals[i];
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		agree &= json_object_get(metrics, run_figures[i].name) &&
			 is_close(csv_number(figure_column(&run_figures[i], column)),
				  json_metric(metrics, run_figures[i].name));
	return agree;
}

/* Returns the start of the next line. */
static const char *after_line(const char *at)
{
	at += strcspn(at, "\n");
	return at + (*at != '\0');
}

static bool buckets_agree(void)
{
	const char *at = after_line(shell_text("out/latest/metrics.csv"));
	bool agree = *at != '\0';

	for (char *end; *at; at = after_line(at)) {
		nanoseconds from = strtoll(at, &end, 10);
		nanoseconds to = *after_line(at) ? strtoll(after_line(at), NULL, 10) : INT64_MAX;

		agree &= strtol(end + 1, &end, 10) == count_of(INVOKED, from, to);
		agree &= strtol(end + 1, &end, 10) == count_of(SUCCEEDED, from, to);
	}
	return agree;
}

/* Returns the first row of a block in a plot's data file, or "". */
static const char *plot_block(const char *file, const char *heading)
{
	const char *at = strstr(shell_text(file), heading);

	return at ? after_line(after_line(at)) : "";
}

static bool latency_plot_agrees(void)
{
	static const char *const headings[] = {NULL, "# ok\n", "# fail\n", "# unknown\n"};
	bool agree = true;

	for (unsigned outcome = SUCCEEDED; outcome < FINAL_READ; outcome++) {
		const char *at = plot_block("out/latest/latency.dat", headings[outcome]);

		for (const struct expected *one = run.list + 1; one <= run.list + run.count;
		     one++) {
			char *end;

			if (one->outcome != outcome || !counts(one, 0, INT64_MAX))
				continue;
			agree &= is_close(strtod(at, &end), (double)one->invoked / 1e9);
			agree &= is_close(strtod(end, NULL),
					  (double)(one->ended - one->invoked) / 1e6);
			at = after_line(at);
		}
		agree &= !strncmp(at, "NaN", 3);
	}
	return agree;
}

/* The block has one row per bucket, and then one for the end of the last bucket. */
static bool availability_plot_agrees(void)
{
	const char *at = plot_block("out/latest/availability.dat", "# buckets\n");
	bool agree = *at != '\0';

	for (char *end; *at && *after_line(at) != 'N'; at = after_line(at)) {
		nanoseconds from = llrint(strtod(at, &end) * 1e9);
		bool last = *after_line(after_line(at)) == 'N';
		nanoseconds to = last ? INT64_MAX : llrint(strtod(after_line(at), NULL) * 1e9);
		unsigned invoked = count_of(INVOKED, from, to);

		agree &= is_close(strtod(end, NULL),
				  invoked ? 100.0 * count_of(SUCCEEDED, from, to) / invoked : 0);
	}
	return agree;
}

/* The last row of the curve has the fraction of the unrefused operations that succeeded. */
static bool cdf_plot_agrees(void)
{
	double percent = 0;
	unsigned unrefused = 0;

	for (const struct expected *one = run.list + 1; one <= run.list + run.count; one++)
		unrefused += counts(one, run.warmup, INT64_MAX) &&
			     (one->outcome == SUCCEEDED ||
			      one->ended - one->invoked >= run.deadline);
	for (const char *at = plot_block("out/latest/cdf.dat", "# all\n"); *at && *at != 'N';
	     at = after_line(at))
		percent = strtod(at + strcspn(at, " "), NULL);
	return is_close(percent,
			unrefused ? 100.0 * count_of(SUCCEEDED, run.warmup, INT64_MAX) / unrefused
				  : 0);
}

/* Returns the records of run.html, which the caller frees. */
static char *viewer_records(void)
{
	static const char tag[] = "type=\"application/octet-stream\">";
	const char *at = strstr(shell_text("out/latest/run.html"), tag);
	char *packed = strdup(at ? at + strlen(tag) : ""), *records = malloc(RECORDS_MOST + 1);
	size_t size = strcspn(packed, "<");
	uLongf length = RECORDS_MOST;

	if (!base64_decode(packed, &size) ||
	    uncompress((Bytef *)records, &length, (const Bytef *)packed, size) != Z_OK)
		length = 0;
	records[length] = '\0';
	free(packed);
	return records;
}

static bool viewer_code_agrees(json_int_t number, json_int_t code)
{
	const struct expected *operation = &run.list[number % OPERATIONS_MOST];

	return code == operation->actual || code == (operation->final ? FINAL_READ : INVOKED);
}

static bool viewer_agrees(void)
{
	char *records = viewer_records();
	const char *at = records;
	uint32_t number = 0, agreeing = 0;

	for (json_t *line; (line = next_line(&at)); json_decref(line)) {
		const json_t *rows = is_text(line, "kind", "operation-rows")
					     ? json_object_get(line, "rows")
					     : NULL;

		if (is_text(line, "kind", "operation"))
			agreeing += viewer_code_agrees(
				integer(json_object_get(line, "record"), "operation"),
				integer(line, "outcome"));
		for (size_t i = 0; i < json_array_size(rows); i += 3) {
			number += (uint32_t)json_integer_value(json_array_get(rows, i));
			agreeing += viewer_code_agrees(
				number, json_integer_value(json_array_get(rows, i + 2)));
		}
	}
	free(records);
	return agreeing == 2 * run.count;
}

const char *outcomes_disagreement(void)
{
	static const struct {
		const char *file;
		bool (*agrees)(void);
	} outputs[] = {{"verdict.json", verdict_agrees},
		       {"summary.txt", summary_agrees},
		       {"runs.csv", runs_table_agrees},
		       {"metrics.csv", buckets_agree},
		       {"latency.dat", latency_plot_agrees},
		       {"availability.dat", availability_plot_agrees},
		       {"cdf.dat", cdf_plot_agrees},
		       {"run.html", viewer_agrees}};
	const char *file = "";

	memset(&run, 0, sizeof(run));
	run.verdict = json_loads(shell_text("out/latest/verdict.json"), 0, NULL);
	run.warmup = integer(run.verdict, "warmup");
	run.ended = integer(run.verdict, "ended") -
		    integer(json_object_get(run.verdict, "final_reads"), "duration");
	run.until = integer(run.verdict, "healed") ? integer(run.verdict, "healed") : run.ended;
	run.deadline = integer(json_object_get(run.verdict, "metrics"), "deadline");
	read_history();
	read_corrections();
	for (size_t i = 0; i < sizeof(outputs) / sizeof(outputs[0]) && !file[0]; i++)
		file = outputs[i].agrees() ? "" : outputs[i].file;
	json_decref(run.verdict);
	return run.count ? file : "history.jsonl";
}
