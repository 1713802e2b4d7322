/* Groups whose nodes run in an external program. */
#ifndef SIM_SCENARIO_EXEC_H
#define SIM_SCENARIO_EXEC_H

#include "sim/scenario/scenario.h"

struct key;
struct node;
struct reading;
struct text;
struct writing;

/* The reader and writer of TYPE_EXEC: see types.h. */
bool read_exec(struct reading *reading, const struct key *key, const struct node *node, void *base);
void emit_exec(const struct writing *to, struct text *out);

/* Validates the key `protocol` of a group that has the key `exec`. */
bool exec_check_name(struct reading *reading, const struct node *node,
		     const struct cluster_group *group);
/* Sets `exec` of a group that names the protocol of an external program. */
bool exec_adopt_command(struct reading *reading, const struct node *node,
			struct cluster_group *group);
/* Makes the last group of a scenario's tree run the command of --exec, if there is one. */
void exec_apply_selection(struct node *root);

/* Returns the first group that runs an external program or a server, or NULL. */
const struct cluster_group *exec_group(const struct scenario *scenario);
/* Returns true if the scenario names a program that was not started, so that its options, bugs,
 * message types and timers are unknown. */
bool exec_is_unchecked(const struct scenario *scenario);
/* Makes such a scenario accept `name` as a message type, a timer and a buggify point. */
void exec_assume_name(const struct scenario *scenario, const char *name);
/* Likewise for the name of a custom invariant. */
void exec_assume_checker(const struct scenario *scenario, const char *name);
/* Returns whether a group runs the command of --exec. */
bool exec_runs_selection(const struct scenario *scenario);
/* Changes a shallow copy of a group, so that its text omits the name, path and command of a plug-in
 * or an external program. The copy must not be freed or run. */
void exec_hide_names(struct cluster_group *);

#endif
