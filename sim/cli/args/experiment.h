/*
 * Expands a scenario argument and its short options to a scenario, settings and axes, such as --set
 * and --vary give. Nothing below the command line knows the short forms.
 */
#ifndef SIM_CLI_EXPERIMENT_H
#define SIM_CLI_EXPERIMENT_H

#include "sim/cli/args/contenders.h"
#include "sim/cli/args/short_options.h"
#include "sim/scenario/sweep.h"

/* The user's words. */
struct experiment_request {
	const char *argument; /* NULL for the sampled scenarios of a search. */
	const struct setting_list *set;
	const struct short_options *shorts;
	const char *const *varied; /* The arguments of --vary. */
	unsigned varied_count;
	const struct contenders *contenders; /* Those of `ordeal compare`, or NULL. */
	bool never_restarts; /* A protocol on some axis does not survive a restart. */
	bool is_search;      /* The command samples the keys that the scenario omits. */
	bool has_axes;       /* The command accepts a list of values. */
	bool checks_limits;  /* The command checks limits on performance. */
	bool skips_limits;   /* It skips them all, because it reports changes instead. */
	bool is_copied;      /* The scenario will be stored without its baseline. */
};

/* It owns its members. */
struct experiment {
	char *path; /* For scenario_read_tree(). NULL if the argument is. */
	struct setting_list set;
	char *varied[SWEEP_PARAMETERS_MAX + SHORT_OPTIONS_MAX];
	unsigned varied_count;
	struct text note; /* A line about the times that all points share, or empty. */
};

/* Fills `experiment`. Returns false after printing an error. Call experiment_free() either way. */
bool experiment_expand(struct experiment *experiment, const struct experiment_request *request);
void experiment_free(struct experiment *experiment);

/* For a command with one scenario and no axes: expands `set`, in place of `request.set`.
 * Returns STATUS_GO_ON, or STATUS_UNUSABLE after printing an error. */
int experiment_add_settings(struct experiment_request request, struct setting_list *set);

#endif
