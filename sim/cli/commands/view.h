/* What `ordeal view` shares with `ordeal run`. */
#ifndef SIM_CLI_COMMANDS_VIEW_H
#define SIM_CLI_COMMANDS_VIEW_H

#include "sim/cli/args/cli.h"
#include "sim/cli/args/experiment.h"
#include "sim/search/campaign.h"

/* Adds the settings that reduce the plain scenario of `protocol` to an election and one write, or
 * to one commit, and stops the run soon after it. */
void view_shorten(const char *protocol, struct setting_list *set, struct short_options *shorts,
		  struct campaign_options *options);

/* run.c: the options of both commands. */
extern const struct flag run_flags[];

struct viewed_result {
	char folder[FOLDER_PATH_MAX]; /* It need not exist, or have a viewer page. */
	const char *out;              /* The value of --out. */
};

/* run.c: reads the arguments of `ordeal view`, and runs their scenario if they name one. Returns
 * STATUS_GO_ON after it has set `result`, which starts as zeros, or else an exit status. */
int run_to_view(int argc, char **argv, struct viewed_result *result);

/* Returns true for a folder, and for the page or the verdict in a result folder. */
bool view_names_result(const char *path);

#endif
