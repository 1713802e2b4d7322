/*
 * Compares `ordeal check --json` on every history in tests/data with the results that releases
 * 1.3.0 and 1.4.0 gave: see README.md.
 */
#include <jansson.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

/* The latest release has a record of every history, and the earlier one of those that it knew. */
#define RECORD         "tests/compat/samples/90c6f51d/verdicts.jsonl"
#define EARLIER_RECORD "tests/compat/samples/11997ba5/verdicts.jsonl"
/* Every file in the two folders of histories, and any other file that is named like a history. */
#define LIST_HISTORIES                                                                             \
	"cd \"$HERE\"/tests/data && find * -type f \\( -path 'histories/*' -o -path 'check/*' -o " \
	"-name 'history*' -o -name '*.edn' -o -name '*.edn.gz' \\) ! -name LICENSE "               \
	"! -name README.md ! -name verdicts.tsv | LC_ALL=C sort"

/* A result that differs from the record, because the recorded one was wrong. */
static const struct correction {
	const char *file, *reason;
	const char *values; /* They replace the recorded ones. null: the key need not be present. */
} corrections[] = {
	{"check/stale-counter.edn", "A pause before the last read does not name a workload.",
	 "{'status':1,'verdict':'not linearizable','model':'counter','engine':'search',"
	 "'anomalies':null,'statistics':null}"},
	{"check/keyed-counter.edn", "The pairs hold the keys of counters, not elements of a set.",
	 "{'status':0,'verdict':'linearizable','model':'counter','engine':'search','objects':2,"
	 "'accused':null,'core':null,'core_minimal':null,'could_have_returned':null,"
	 "'faults_near':null,'warnings':[]}"},
	{"check/nested-input.jsonl", "The input was not opened, although the output was.",
	 "{'status':0,'verdict':'linearizable','accused':null,'core':null,'core_minimal':null,"
	 "'could_have_returned':null,'faults_near':null}"},
	{"check/short-read.edn", "Elle accepts [:r key] in an invocation.",
	 "{'status':0,'verdict':'strictly serializable'}"},
	{"check/envelope.json", "The records are in an enclosing object.",
	 "{'status':0,'verdict':'linearizable'}"},
	{"check/zero.edn", "A read of nil refutes the inferred initial value 0.",
	 "{'verdict':'serializable, but not in real time','initial':null,'engine':null,"
	 "'dependencies':null,'anomalies':null,'levels':{'serializable':'holds'}}"},
};
enum { CORRECTIONS = sizeof(corrections) / sizeof(corrections[0]), COMMAND_SIZE = 1000 };

/* Removes text for people, and counts of work, which change with each optimization. */
static void remove_unstable(json_t *json)
{
	static const char *const keys[] = {"message", "reason", "budget_steps", "configurations",
					   "reached"};

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		json_object_del(json, keys[i]);
	for (void *at = json_object_iter(json); at; at = json_object_iter_next(json, at))
		remove_unstable(json_object_iter_value(at));
	for (size_t i = 0; i < json_array_size(json); i++)
		remove_unstable(json_array_get(json, i));
}

/* Returns the report of `program`, with the key "status" added. */
static json_t *result_of(const char *program, const char *file)
{
	char command[COMMAND_SIZE];

	snprintf(command, sizeof(command),
		 "cd \"$HERE\"/tests/data && %s check --json --check-budget 300 '%s'", program,
		 file);
	const int status = shell(command);
	json_t *result = *shell_out() ? json_loads(shell_out(), 0, NULL)
				      : json_pack("{ss}", "file", file);

	json_object_set_new(result, "status", json_integer(status));
	remove_unstable(result);
	return result;
}

/* A later release may add keys. It may also append to the lists of anomalies and warnings. */
static bool keeps(json_t *actual, json_t *recorded, const char *key)
{
	const bool may_grow = !strcmp(key, "anomalies") || !strcmp(key, "warnings");
	bool kept = actual && json_typeof(actual) == json_typeof(recorded) &&
		    (may_grow || json_array_size(actual) == json_array_size(recorded));

	for (void *at = json_object_iter(recorded); at; at = json_object_iter_next(recorded, at))
		kept = kept && keeps(json_object_get(actual, json_object_iter_key(at)),
				     json_object_iter_value(at), json_object_iter_key(at));
	for (size_t i = 0; i < json_array_size(recorded); i++)
		kept = kept && keeps(json_array_get(actual, i), json_array_get(recorded, i), "");
	return kept && (json_is_object(recorded) || json_is_array(recorded) ||
			json_equal(actual, recorded));
}

static void apply(const struct correction *correction, json_t *recorded)
{
	char text[COMMAND_SIZE];

	snprintf(text, sizeof(text), "%s", correction->values);
	for (char *quote = text; (quote = strchr(quote, '\''));)
		*quote = '"';
	json_t *values = json_loads(text, 0, NULL);

	CU_ASSERT_FATAL(values && *correction->reason);
	for (void *at = json_object_iter(values); at; at = json_object_iter_next(values, at))
		if (json_is_null(json_object_iter_value(at)))
			json_object_del(recorded, json_object_iter_key(at));
		else
			json_object_set(recorded, json_object_iter_key(at),
					json_object_iter_value(at));
	json_decref(values);
}

/* Returns the recorded results by the names of their files. */
static json_t *read_records(const char *path)
{
	json_t *records = json_object();
	char command[COMMAND_SIZE];

	snprintf(command, sizeof(command), "cat \"$HERE\"/%s", path);
	EQUAL(shell(command), 0);
	for (const char *line = shell_out(); *line; line = strchr(line, '\n') + 1) {
		json_t *record = json_loadb(line, strcspn(line, "\n"), 0, NULL);

		CU_ASSERT_FATAL(record != NULL);
		json_object_set_new(records, json_string_value(json_object_get(record, "file")),
				    record);
	}
	return records;
}

static void report_missing_record(const char *file)
{
	const char *release = getenv("RECORD_WITH");

	CU_FAIL("a history has no record");
	if (!release) {
		printf("\n  %s has no record; see tests/compat/README.md\n", file);
		return;
	}
	json_t *result = result_of(release, file);
	char *text = json_dumps(result, JSON_COMPACT);

	shell_file("result", text);
	EQUAL(shell("{ cat result && echo; } >> \"$HERE\"/" RECORD), 0);
	free(text);
	json_decref(result);
}

/* Returns whether the record needed a correction. */
static bool compare(const char *file, json_t *actual, json_t *recorded)
{
	const bool corrected = !keeps(actual, recorded, "");

	for (size_t i = 0; corrected && i < CORRECTIONS; i++)
		if (strcmp(corrections[i].file, file) == 0)
			apply(&corrections[i], recorded);
	if (!keeps(actual, recorded, "")) {
		printf("\n  expected: ");
		json_dumpf(recorded, stdout, JSON_COMPACT);
		printf("\n  actual:   ");
		json_dumpf(actual, stdout, JSON_COMPACT);
		CU_FAIL("a result differs from its record");
	}
	return corrected;
}

static void histories_keep_their_results(void)
{
	unsigned compared = 0, corrected = 0;

	shell_begin();
	json_t *records = read_records(RECORD), *earlier = read_records(EARLIER_RECORD);

	EQUAL(shell(LIST_HISTORIES), 0);
	char *files = strdup(shell_out()), *rest = NULL;

	for (char *file = strtok_r(files, "\n", &rest); file; file = strtok_r(NULL, "\n", &rest)) {
		json_t *recorded = json_object_get(records, file);

		if (!recorded) {
			report_missing_record(file);
			continue;
		}
		json_t *actual = result_of("$ORDEAL", file);
		bool changed = compare(file, actual, recorded);

		if (json_object_get(earlier, file))
			changed |= compare(file, actual, json_object_get(earlier, file));
		corrected += changed;
		compared++;
		json_decref(actual);
	}
	EQUAL(compared, json_object_size(records));
	EQUAL(corrected, CORRECTIONS);
	free(files);
	json_decref(records);
	json_decref(earlier);
	shell_end();
}

static void both_names_of_a_cycle_are_reported(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL check --json \"$HERE\"/tests/data/check/nonadjacent.edn"), 1);
	CONTAINS(shell_out(), "{\"name\":\"G-nonadjacent\",");
	CONTAINS(shell_out(), "{\"name\":\"G2-item\",\"refutes\":\"repeatable read\",");
	shell_end();
}

CU_TestInfo compat_verdicts_tests[] = {
	{"each history in tests/data has the result of 1.3.0, or a listed correction",
	 histories_keep_their_results},
	{"a G-nonadjacent cycle also has the name G2-item, as in 1.2.0",
	 both_names_of_a_cycle_are_reported},
	CU_TEST_INFO_NULL,
};
