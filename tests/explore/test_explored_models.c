/*
 * Crosses the mutants of probe_protocol.h with the declarations of the fault model. If ordinary
 * runs violate a mutant, the explorer must find that, refuse the protocol, or print the assumption
 * that names the case. A new declaration in sim/ordeal.h fails this suite until `declarations`
 * lists it.
 */
#include "protocols/registry.h"
#include "sim/explore/explore.h"
#include "sim/plugin/plugin.h"
#include "tests/cli/shell.h"
#include "tests/explore/probe_protocol.h"
#include "tests/protocols/storage_runs.h"

#include <ctype.h>

enum { SEEDS = 60, SAMPLE_ONE_IN = 6 };

/* ---- Declarations ---------------------------------------------------------------------------- */

/* Each row changes one member from its value in probe_protocol(). */
static const struct declaration {
	const char *name;
	size_t offset, size;
	int32_t value;
} declarations[] = {
#define MEMBER(name, path, value)                                                                  \
	{                                                                                          \
		name, offsetof(struct protocol, path), sizeof(((struct protocol *)0)->path), value \
	}
#define OF_MODEL(name, value) MEMBER(#name, survives.name, value)
#define OF_TABLE(name, value) MEMBER(#name, name, value)
	OF_MODEL(survives_restart, false),
	OF_MODEL(survives_lost_unsynced, false),
	OF_MODEL(survives_reordered_unsynced, true),
	OF_MODEL(survives_detected_rot, RECOVERS),
	OF_MODEL(survives_detected_rot, FALLS_SILENT),
	OF_MODEL(survives_wipe, RECOVERS),
	OF_MODEL(survives_wipe, FALLS_SILENT),
	OF_MODEL(survives_wipe, ONLY_LEARNS),
	OF_MODEL(clock_drift_ppm, 0),
	OF_MODEL(clock_drift_ppm, 100),
	OF_MODEL(survives_corruption, true),
	OF_MODEL(forgets_on_restart, true),
	OF_MODEL(succumbs_to_cuts, true),
	OF_MODEL(succumbs_to_loss, true),
	OF_MODEL(succumbs_to_pauses, true),
	OF_MODEL(succumbs_to_delays, true),
	OF_MODEL(needs_everyone_back, true),
	OF_TABLE(survives_silent_rot, true),
	OF_TABLE(succumbs_to_duplicates, true),
	OF_TABLE(succumbs_to_reordering, true),
	OF_TABLE(clock_skew, true),
	OF_TABLE(needs_all_members, true),
	OF_TABLE(needs_first_member, true),
	OF_TABLE(library, true),
};
enum { DECLARATIONS = sizeof(declarations) / sizeof(declarations[0]) };

static void declare(struct protocol *table, const struct declaration *row)
{
	const int64_t value = row->value; /* All supported hosts are little-endian. */

	assert(row->size <= sizeof(value));
	memcpy((char *)table + row->offset, &value, row->size);
}

/* Returns the first row of that member, or NULL. */
static const struct declaration *find_declaration(const char *name, size_t length)
{
	for (const struct declaration *row = declarations; row < declarations + DECLARATIONS; row++)
		if (strlen(row->name) == length && !memcmp(row->name, name, length))
			return row;
	return NULL;
}

/* Checks the members that a line declares, and returns their number. Of struct protocol, only those
 * count that are named like a part of the fault model. */
static unsigned check_members(const char *line, bool all)
{
	unsigned count = 0;

	for (const char *at = line; isalpha((unsigned char)line[1]) && *at && *at != '/'; at++) {
		size_t length = strspn(at, "abcdefghijklmnopqrstuvwxyz_0123456789");

		if (length && (at[length] == ',' || at[length] == ';') &&
		    (all || !strncmp(at, "survives_", 9) || !strncmp(at, "succumbs_", 9))) {
			if (!find_declaration(at, length))
				printf("add %.*s to `declarations`\n", (int)length, at);
			CU_ASSERT_PTR_NOT_NULL(find_declaration(at, length));
			count++;
		}
		at += length ? length - 1 : 0;
	}
	return count;
}

static void every_declaration_is_listed(void)
{
	FILE *header = fopen("sim/ordeal.h", "r");
	bool in_model = false, in_table = false;
	unsigned members = 0;
	char line[256];

	CU_ASSERT_PTR_NOT_NULL_FATAL(header);
	while (fgets(line, sizeof(line), header)) {
		if (line[0] == '\t' && (in_model || in_table))
			members += check_members(line, in_model);
		if (line[0] != '\t' && line[0] != '\n') {
			in_model = strcmp(line, "struct fault_model {\n") == 0;
			in_table = strcmp(line, "struct protocol {\n") == 0;
		}
	}
	CU_ASSERT(members >= 16);
	(void)fclose(header);
}

/* ---- Mutants --------------------------------------------------------------------------------- */

#define RESTARTS   "faults: [{at: 1ms, crash: n1, for: 20ms}]"
#define THEN(what) "faults: [{at: 15ms, " what "}, {at: 16ms, crash: n1, for: 20ms}]"
#define CLIENTS    "clients: 2, think: 'uniform(0s, 4ms)', backoff: 'uniform(1ms, 8ms)', operations: 2"
#define WRITERS    CLIENTS ", mix: {write: 100%}"
#define NO_RESTART "never restarts"

static const struct mutant {
	const char *settings; /* Of the ordinary runs. The explorer gets the default scenario. */
	/* A part of the assumption that names the case. If it is not printed, the violation must
	 * be found. */
	const char *assumption;
	const char *declared[2]; /* The declarations without which the violation is excused. */
	const char *workload;
} mutants[PROBES] = {
	[PROBE_NONE] = {.settings = RESTARTS, .workload = WRITERS},
	[PROBE_NODE_DOWN] = {.settings = "faults: [{at: 1ms, crash: n1}]"},
	[PROBE_INPUT_WHILE_DOWN] = {.settings = "faults: [{at: 1ms, crash: n3}]"},
	[PROBE_RESTART] = {.settings = RESTARTS, NO_RESTART},
	[PROBE_SPLIT_HANDLER] = {.settings = RESTARTS "\ndisk: {crash: keep}", NO_RESTART},
	[PROBE_LOST_WRITE] = {.settings = RESTARTS, NO_RESTART},
	[PROBE_REORDERED_WRITES] = {.settings = "faults: [{at: 5ms, crash: n1, for: 20ms}]\n"
						"disk: {crash: reorder, sync: 20ms}",
				    "`disk.crash: reorder`",
				    {"survives_reordered_unsynced"}},
	[PROBE_TORN_RECORD] = {.settings = RESTARTS, NO_RESTART},
	[PROBE_WIPE] = {.settings = "faults: [{at: 1ms, wipe: n1, for: 20ms}]",
			"not wiped",
			{"survives_wipe"}},
	[PROBE_ROT] = {.settings = THEN("rot: n1, record: 1"),
		       "corrupt data",
		       {"survives_detected_rot"}},
	[PROBE_SILENT_ROT] = {.settings = THEN("rot: n1"),
			      "corrupt data",
			      {"survives_detected_rot", "survives_silent_rot"}},
	[PROBE_DISK_ERROR] = {.settings = "faults: [{at: 0s, write_error: n1, share: 100%}]",
			      "do not fail"},
	[PROBE_DUPLICATE] = {.settings = "network: {default: {duplicate: 50%}}"},
	[PROBE_REORDERED_MESSAGES] = {.settings = ""},
	[PROBE_CORRUPT_MESSAGE] = {.settings = "network: {default: {corrupt_undetected: 50%}}",
				   "not corrupted",
				   {"survives_corruption"}},
	[PROBE_DISCONNECT] = {.settings = THEN("pause: n3") "\nnetwork: {mode: connections}",
			      "`disconnected`"},
	[PROBE_ELAPSED_TIME] = {.settings = "", "clock advances only"},
	[PROBE_WALL_CLOCK] = {.settings = "faults: [{at: 0s, clock_jump: n1, by: 1s}]",
			      "wall clock"},
	[PROBE_HEAL] = {.settings = "", "env_workload_active()"},
	[PROBE_COMMON_CLUSTER_ID] = {.settings = ""},
	[PROBE_RARE_CLUSTER_ID] = {.settings = "", "env_cluster_id()"},
	[PROBE_SMALL_RANDOM] = {.settings = ""},
	[PROBE_LARGE_RANDOM] = {.settings = "", "env_random()"},
	[PROBE_BUGGIFY] = {.settings = "buggify: 100%", "Buggify"},
	[PROBE_OPTION] = {.settings = "draw: {cluster.options.fails: [true]}", "options are fixed"},
	[PROBE_OVERFLOW] = {.settings = ""},
	[PROBE_USE_AFTER_FREE] = {.settings = ""},
	[PROBE_LEAK] = {.settings = ""},
	[PROBE_POINTER_KEYS] = {.settings = ""},
	[PROBE_EVIDENCE] = {.settings = ""},
	[PROBE_LATE_RETRY] = {.settings = "", .workload = WRITERS},
	[PROBE_SECOND_KEY] = {.settings = "", "one of: write k0.", .workload = WRITERS},
	[PROBE_SAME_CLIENT] = {.settings = "",
			       "its own client",
			       .workload = "clients: 1, mix: {write: 100%}"},
	[PROBE_SESSION] = {.settings = "", "without a session", .workload = WRITERS},
	[PROBE_TRANSFER] = {.settings = "faults: [{at: 5ms, transfer: n2}]", "leadership transfer"},
};

/* Returns false if the scenario reader refuses the combination. */
static bool parse_case(enum probe probe, const char *settings)
{
	const char *workload = mutants[probe].workload;
	char text[600];

	snprintf(text, sizeof(text),
		 "cluster: {protocol: probe, nodes: 3, app: register}\nworkload: {%s}\n"
		 "run: {duration: 60ms, heal: %s, safety_only: true}\n%s\n",
		 workload ? workload : "clients: 0", probe == PROBE_HEAL ? "1ms" : "50ms",
		 settings);
	if (*storage_error(text))
		return false;
	storage_parse("%s", text);
	return true;
}

static bool runs_are_violated(enum probe probe)
{
	struct run_options options = {.closely = true};

	if (!parse_case(probe, mutants[probe].settings))
		return false;
	here = theatre_open(ARENA_BASE);
	do {
		options.seed++;
		run_scenario(here, scenario, &options, &result);
	} while (!result.check.violated && options.seed < SEEDS);
	theatre_close(here);
	return result.check.violated;
}

static bool is_named(const struct exploration *explored, const char *assumption)
{
	for (unsigned i = 0; assumption && i < explored->assumption_count; i++)
		if (strstr(explored->assumptions[i], assumption))
			return true;
	return false;
}

/* Returns the error in the explorer's result, or NULL. `result` has the violation of the runs. */
static const char *explorer_error(enum probe probe, bool may_refuse)
{
	static struct exploration explored;
	struct explore_options options = {.has_bounds = true, .reductions = REDUCE_ALL};
	uint8_t *bounds = memset(options.bounds.of, BOUND_UNLIMITED, BOUND_COUNT);

	bounds[BOUND_REQUESTS] = mutants[probe].workload ? 3 : 0;
	bounds[BOUND_CRASHES] = !mutants[probe].workload;
	bounds[BOUND_DELAYS] = 0;
	CU_ASSERT_FATAL(parse_case(probe, ""));
	explore(scenario, &options, &explored);
	exploration_free(&explored);
	if (explored.verdict == EXPLORE_VIOLATED)
		return probe != PROBE_NONE &&
				       explored.violation.rule_id == result.check.first.rule_id
			       ? NULL
			       : explored.violation.sentence;
	if (explored.verdict != EXPLORE_NO_VIOLATION)
		return explored.verdict == EXPLORE_REFUSED && may_refuse ? NULL : explored.reason;
	if (probe == PROBE_NONE || is_named(&explored, mutants[probe].assumption))
		return NULL;
	/* Without restarts, the explorer's nodes never read their disks. */
	return probe == PROBE_REORDERED_WRITES && is_named(&explored, NO_RESTART)
		       ? NULL
		       : "the explorer passes, and no assumption names the case";
}

/* `changed_member` may be NULL. Ordinary runs must then violate the mutant. */
static void check_case(enum probe probe, const struct declaration *changed_member)
{
	struct protocol *table = probe_protocol(probe);
	const char *const *declared = mutants[probe].declared, *error = NULL;

	for (unsigned i = 0; i < 2 && declared[i]; i++)
		declare(table, find_declaration(declared[i], strlen(declared[i])));
	if (changed_member)
		declare(table, changed_member);
	protocols[0] = table;
	bool violated = runs_are_violated(probe);

	if (violated && probe == PROBE_NONE)
		error = result.check.first.sentence;
	else if (violated || probe == PROBE_NONE)
		error = explorer_error(probe, changed_member != NULL);
	else if (!changed_member)
		error = "no ordinary run violates it";
	if (error)
		printf("probe %u with %s: %s\n", probe,
		       changed_member ? changed_member->name : "its own declarations", error);
	CU_ASSERT_PTR_NULL(error);
}

/* Memory is checked only while a plug-in is loaded. */
static void load_any_plug_in(void)
{
	char why[PLUGIN_WHY_MAX], path[400];

	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" \"$HERE\"/tests/explore/programs/redirects.c "
		    "-o any.so"),
	      0);
	snprintf(path, sizeof(path), "%s/any.so", getenv("T"));
	CU_ASSERT_FATAL(plugin_load(path, why));
}

static void each_violation_is_found_refused_or_named(void)
{
	const struct protocol *replaced = protocols[0];

	shell_begin();
	load_any_plug_in();
	for (unsigned probe = 0; probe < PROBES; probe++) {
		CU_ASSERT_PTR_NOT_NULL_FATAL(mutants[probe].settings);
		check_case((enum probe)probe, NULL);
		/* The first two declarations change how nodes crash, so they are never left out. */
		for (unsigned i = 0; i < DECLARATIONS; i++)
			if (test_level() == LEVEL_ALL || (i < 2 && probe <= PROBE_SPLIT_HANDLER) ||
			    (probe + i) % SAMPLE_ONE_IN == 0)
				check_case((enum probe)probe, &declarations[i]);
	}
	scenario_free(scenario);
	scenario = NULL;
	protocols[0] = replaced;
	shell_end();
}

CU_TestInfo explored_models_tests[] = {
	{"every declaration of the fault model is listed", every_declaration_is_listed},
	{"each violation of ordinary runs is found, refused or named",
	 each_violation_is_found_refused_or_named},
	CU_TEST_INFO_NULL};
