/*
 * An operator's commands: programs that run on the nodes of unmodified servers. They prepare the
 * cluster, act as the fault `run`, or change the membership. sim/docs/servers.md has the
 * rules.
 */
#ifndef SIM_FAULTS_COMMANDS_H
#define SIM_FAULTS_COMMANDS_H

#include "sim/faults/faults.h"

/* The names of these three enums are the values of the scenario's keys. Each ends with NULL. */
enum command_when { COMMAND_ANY, COMMAND_SCHEDULED, COMMAND_READY, COMMAND_SETTLED };
extern const char *const command_when_names[];
enum command_task { PERFORMS_NONE, PERFORMS_ADMIT, PERFORMS_DISMISS, PERFORMS_TRANSFER };
extern const char *const command_task_names[];
enum command_place { ON_RANDOM, ON_LEADER, ON_FOLLOWER, ON_ALL, ON_MEMBER, ON_NODES };
extern const char *const command_place_names[]; /* ON_NODES has no name. */

enum { COMMANDS_MAX = 16, COMMAND_RESULT_MAX = 240 };

/* An entry of `server.commands`. */
struct named_command {
	struct command_line line;
	enum command_when when;
	enum command_task performs;
	enum command_place place;
	uint64_t nodes; /* With ON_NODES. */
};

/* One execution of a command. It lasts until the run ends. */
struct command_run {
	struct command_line line;
	process_id node;
	process_id member; /* The node that {{member.NAME}} describes, or NO_PROCESS. */
	bool last_attempt; /* Its failure makes the run inconclusive. */
	/* commands_start() sets the rest. */
	enum { RUN_QUEUED, RUN_STARTED, RUN_SUCCEEDED, RUN_FAILED } state;
	uint32_t id, incarnation;
	char result[COMMAND_RESULT_MAX]; /* How it ended, and its last line of output. */
	struct command_run *earlier;
};

/* The commands of one group of servers. */
struct command_table {
	struct named_command list[COMMANDS_MAX];
	unsigned count;
	/* A handler that starts the struct command_run in `run`. */
	void (*start)(struct env *env, void *state, const void *run);
};

/* Returns the first command with this task, or NULL. `table` may be NULL. */
const struct named_command *commands_performing(const struct command_table *table,
						enum command_task task);
/* Returns whether a nemesis may choose this entry for the fault `run`. */
static inline bool command_is_sampled(const struct named_command *command)
{
	return command->when == COMMAND_ANY && command->performs == PERFORMS_NONE;
}

/* Returns the current members that match the command's `target`. */
uint64_t commands_allowed_nodes(struct world *, group_id, const struct named_command *);

/* Starts a copy of `run` right after the current event, and returns that copy. */
const struct command_run *commands_start(struct world *world, struct command_run run);
/* Returns false once the command has ended. If its node has stopped, it has failed. */
bool commands_running(struct world *world, const struct command_run *run);
/* For the node's handler: reports the end of the run with this `id`. Returns false if no such
 * run is in progress. */
bool commands_ended(struct world *world, uint64_t id, bool succeeded, const char *result);
/* Returns the latest execution, or NULL. */
const struct command_run *commands_latest(const struct world *world);

/* Boots the nodes that are members at the start. Call it after workload_begin(). */
void commands_boot(struct world *world);
/* Returns whether clients and nemeses still wait for the commands with COMMAND_READY. */
bool commands_preparing(const struct world *world);
/* Returns whether the preparation has failed on a slow network, and was repeated on a fast one. */
bool commands_postponed(const struct world *world);
/* Returns whether the healed cluster must wait for a command before it counts as settled. */
bool commands_busy(struct world *world);

/* membership.c */

/* Returns the servers that are not known to be members, except for a leader. They need not run. */
uint64_t membership_outsiders(struct world *world);
/* Returns whether the operator has given up on a change after the heal. */
bool membership_abandoned(const struct world *world);
/* Returns whether the node is joining or leaving, so that its server may exit. */
bool membership_in_transit(const struct world *world, process_id node);
/* Returns whether the node has been admitted, and has not been ready since. */
bool membership_joins(const struct world *world, process_id node);

/* Like faults_describe(), but omits a command line, whose placeholders only the node can expand. */
const char *commands_describe_fault(struct world *, unsigned number, char text[FAULT_TEXT_MAX]);

#endif
