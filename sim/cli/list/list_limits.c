/* `ordeal list limits`: the bounds on a run, on a protocol, on a scenario and on input files. */
#include <inttypes.h>

#include "sim/base/text_filter.h"
#include "sim/cli/list/list_tables.h"
#include "sim/consistency/budget.h"
#include "sim/explore/explore.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/sweep.h"
#include "sim/scenario/yaml/anchors.h"
#include "sim/search/campaign.h"
#include "sim/world/guard/contract.h"
#include "sim/world/network/cost.h"
#include "sim/world/stepping.h"

enum { KIB = 1 << 10, MIB = 1 << 20, GIB = 1 << 30 };

struct limit {
	const char *name;
	uint64_t maximum; /* 0 if the description gives it. */
	const char *unit; /* NULL for bytes. */
	const char *description;
};

/* The names of the simulator's limits are those that an inconclusive run reports. */
static const struct limit run_limits[] = {
	{"events", 0, "", "simulator events in one run (`run.max_events`)"},
	{"arena", (uint64_t)UINT32_MAX + 1, NULL, "all mutable state of one run"},
	{"records", RECORDS_MAX, NULL,
	 "each kind of data that one run records, such as its history or its time series"},
	{"app image", IMAGE_MAX, NULL, "one snapshot of a replicated state machine"},
	{"answer of several parts", ANSWER_MAX, NULL, "the response to one transaction"},
	{"open operations", OPEN_OPERATIONS_MAX, "", "client operations in progress at one time"},
	{"inserted keys", KEYS_MAX, "",
	 "keys of a workload, including those of `workload.inserts`"},
	{"operations with a value size", SIZED_VALUE_COUNT, "",
	 "writes in one run whose `workload.value_size` is above 8B"},
	{"external program", EXTERNAL_TIMEOUT_MS / 1000, " s",
	 "idle time of an external program before its reply; `ORDEAL_EXEC_TIMEOUT` changes it"},
	{"faults", FAULTS_OF_A_RUN_MAX, "", "faults in one run, including those of a nemesis"},
	{"work budget", CHECK_BUDGET_RUN, " units",
	 "work for checking one history. A unit is about 1 ms of CPU time, and `--check-budget` "
	 "raises the limit. JSON output calls this limit `configurations`"},
	{"memory", GIB, NULL, "memory for checking one history"},
	{NULL, 0, NULL, NULL},
};

static const struct limit exploration_limits[] = {
	{"steps of a node after one input", MOVE_STEPS_MAX, "",
	 "its fsyncs, restarts and messages to itself"},
	{"random choices after one input", MOVE_CHOICES_MAX, "",
	 "calls of `env_random`, and points at which a fault can occur"},
	{"messages after one input", MOVE_MESSAGES_MAX, "", "messages to other nodes"},
	{"results of one input", INPUT_RESULTS_MAX, "", "combinations of its random choices"},
	{"messages in the network", UINT16_MAX, "", "messages in one state"},
	{"armed timers of a node", STEPPER_TIMERS_MAX, "", "timers that can fire next"},
	{"clock", INT64_MAX / 2 / 1000000000 / (365 * 86400), " years",
	 "the time on a node's clock, which advances with each timeout"},
	{"work of the history checker", CHECK_BUDGET_RUN, " units",
	 "work for checking one history"},
	{"nondeterminism", 1, " result", "of the same inputs and random choices"},
	{NULL, 0, NULL, NULL},
};

static const struct limit protocol_limits[] = {
	{"effects", EFFECTS_MAX, "", "effects of one handler call (`protocol-crashed`)"},
	{"handler time", HANDLER_SECONDS, " s",
	 "CPU time of one handler call (`protocol-crashed`)"},
	{"total callback time", CALLBACK_TOTAL_SECONDS, " s",
	 "CPU time of one handler call or other callback, including the app functions and "
	 "inspectors that it calls (`protocol-crashed`)"},
	{"node memory", MEMORY_MAX, NULL,
	 "memory that one node holds from `env_alloc` (`protocol-crashed`)"},
	{"command", COMMAND_MAX, NULL, "one command, including its header (`protocol-crashed`)"},
	{"cell", CELL_MAX, NULL, "one durable metadata record (`protocol-crashed`)"},
	{"payload", PAYLOAD_MAX, NULL, "the trailing array of one message (`protocol-crashed`)"},
	{"event burst", BURST_MAX, "",
	 "events in excess of the normal allowance, which for each node is one event per 10 us "
	 "plus 16 per request (`no-storm`)"},
	{"messages in flight", FLIGHT_MAX, "", "messages sent and not yet delivered (`no-storm`)"},
	{"bytes in flight", FLIGHT_BYTES_MAX, NULL,
	 "total size of the messages sent and not yet "
	 "delivered (`no-storm`)"},
	{NULL, 0, NULL, NULL},
};

static const struct limit input_limits[] = {
	{"nodes", PROCESSES_MAX, "", "nodes in a scenario, over all groups"},
	{"groups", GROUPS_MAX, "", "groups in a scenario"},
	{"regions", REGIONS_MAX, "", "network regions in a scenario"},
	{"clients", CLIENTS_MAX, "", "clients in a scenario"},
	{"keys", KEYS_MAX, "", "keys in a workload"},
	{"parts", PARTS_MAX, "", "parts of one transaction"},
	{"scheduled faults", FAULTS_MAX, "", "entries under `faults`"},
	{"nemeses", NEMESES_MAX, "", "entries under `nemesis`"},
	{"expectations", EXPECTATIONS_MAX, "", "entries under `expect`"},
	{"seeds", SEEDS_MAX, "", "seeds of one scenario in one `ordeal run`"},
	{"settings", SETTINGS_MAX, "", "`--set` options of one command"},
	{"sweep parameters", SWEEP_PARAMETERS_MAX, "", "parameters of a sweep"},
	{"sweep points", SWEEP_POINTS_MAX, "", "combinations of parameter values in a sweep"},
	{"sweep runs", SEEDS_MAX, "", "points times seeds of a sweep"},
	{"scenario file", FILE_MAX, NULL, "size of a scenario file, after decompression"},
	{"YAML nesting", NESTING_MAX, "", "levels of nested lists and mappings"},
	{"YAML keys", MAP_KEYS_MAX, "", "keys in one mapping"},
	{"YAML anchors", ANCHORS_MAX, "", "anchors in one file"},
	{"alias values", EXPANDED_NODES_MAX, "", "values that all aliases of a file expand to"},
	{"alias bytes", EXPANDED_BYTES_MAX, NULL, "text that all aliases of a file expand to"},
	{"history file", GIB, NULL,
	 "size of a history for `ordeal check`, after decompression; `--max-size` raises the "
	 "limit"},
	{"known-failures file", (uint64_t)16 * MIB, NULL, "size of the file given to `--known`"},
	{"plug-ins", PLUGINS_MAX, "", "plug-ins loaded by one command"},
	{"protocol options", OPTIONS_MAX, "", "options that one protocol declares"},
	{"timer types", TIMERS_MAX, "", "timer types that one protocol declares"},
	{"message types", MESSAGE_TYPES_MAX, "", "message types that one protocol declares"},
	{"planted bugs", BUGS_MAX, "", "planted bugs that one protocol declares"},
	{NULL, 0, NULL, NULL},
};

static void format_maximum(const struct limit *limit, char *text, size_t size)
{
	uint64_t maximum = limit->maximum;

	if (!maximum)
		snprintf(text, size, "set by the scenario");
	else if (limit->unit)
		snprintf(text, size, "%" PRIu64 "%s", maximum, limit->unit);
	else if (maximum % GIB == 0)
		snprintf(text, size, "%" PRIu64 " GiB", maximum / GIB);
	else if (maximum % MIB == 0)
		snprintf(text, size, "%" PRIu64 " MiB", maximum / MIB);
	else if (maximum % KIB == 0)
		snprintf(text, size, "%" PRIu64 " KiB", maximum / KIB);
	else
		snprintf(text, size, "%" PRIu64 " bytes", maximum);
}

static void print_limits(enum text_format format, const char *consequence,
			 const struct limit *limits)
{
	const struct text_table table = {stdout, format,
					 (const char *const[]){"limit", "maximum", NULL}};
	char maximum[32], description[256];

	text_filter_heading(stdout, "", "%s\n", consequence);
	text_table_begin(&table);
	for (; limits->name; limits++) {
		format_maximum(limits, maximum, sizeof(maximum));
		snprintf(description, sizeof(description), "%s: %s", maximum, limits->description);
		text_table_row(&table, (const char *const[]){limits->name, description});
	}
	if (!text_filter_is_set())
		putchar('\n');
}

void list_limits(enum text_format format)
{
	print_limits(format, "A run that reaches one of these limits is inconclusive:", run_limits);
	print_limits(format, "An exploration also ends at these limits:", exploration_limits);
	print_limits(format,
		     "A protocol that exceeds one of these limits violates the checker in "
		     "parentheses:",
		     protocol_limits);
	print_limits(format, "Input that exceeds one of these limits is rejected:", input_limits);
	if (text_filter_is_set())
		return;
	printf("A trace that `--trace` did not request has at most %d events, and %d MiB per "
	       "file.\n"
	       "A longer run keeps the events around its violation, also in `run.html`.\n",
	       TRACE_EVENTS_MAX, TRACE_BYTES_MAX / MIB);
	printf("A paused node queues up to %d messages and drops the rest.\n", INBOX_MAX);
	printf("`ordeal check` has a default work budget of %d units; its `--memory` sets the "
	       "memory limit.\n",
	       CHECK_BUDGET_FILE);
}
