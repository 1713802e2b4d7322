/* The options of `ordeal run`, which `ordeal view` shares. */
#ifndef SIM_CLI_COMMANDS_RUN_OPTIONS_H
#define SIM_CLI_COMMANDS_RUN_OPTIONS_H

#include <jansson.h>

#include "sim/cli/args/bugs.h"
#include "sim/cli/args/experiment.h"
#include "sim/cli/print/reports.h"
#include "sim/cli/summary/run_verdicts.h"
#include "sim/search/campaign.h"

/* The macros that define flags need this name. */
struct settings {
	unsigned seeds_given; /* The number of --seed and --seeds options. */
	bool range_given;     /* --seeds has a last seed. */
	unsigned inspected;   /* The highest node number in --inspect and --core. */
	bool quiet, verbose, json, bugs_off, plots_off;
	bool save;         /* --save-baseline. */
	int64_t budget_ms; /* The wall-clock time for all scenarios, or 0 for no limit. */
	bool gdb;
	unsigned long long gdb_event;
	bool viewer; /* The most relevant run gets a viewer page. */
	struct reports reports;
	struct bug_list bugs;
	struct setting_list set;
	struct short_options shorts;
	const char *known_path;
	struct campaign_options campaign;

	/* Only `ordeal view` sets these two. */
	char *viewed;        /* It receives the folder with the page, and nothing is printed. */
	const char *variant; /* It replaces the options in the name of the result folder. */

	/* The state of run_operands(). */
	bool document; /* The standard output is reserved for a document or a path. */
	json_t *files; /* The entry of --json for each scenario. */
	struct run_verdicts verdicts;
	struct experiment current; /* `set` and `shorts`, expanded for the current scenario. */
	struct known_findings *known;
};

extern const struct flag run_flags[];

/* Returns the settings without any option. */
struct settings run_options_default(void);

/* Returns STATUS_GO_ON, or reports options that cannot be combined. */
int run_options_check(const struct settings *settings);

#endif
