/* The nodes of a group that has two versions: see versions.h. */
#ifndef SIM_WORLD_VERSIONS_NODES_H
#define SIM_WORLD_VERSIONS_NODES_H

#include "sim/world/versions/versions.h"
#include "sim/world/world.h"

/* Returns the versions of the node's group, or NULL if it has only one. */
static inline const struct versions *versions_of(const struct process *process)
{
	return process->world->setup->groups[process->group].versions;
}

/* Translates a valid row of the node's own code to the common numbering. Returns NO_ROW if the new
 * version lacks it, which never happens to a message type or a timer. */
static inline unsigned versions_common_row(const struct process *process, enum version_list list,
					   unsigned row)
{
	return unlikely(process->version) ? versions_of(process)->common_row[list][row] : row;
}
/* The inverse. Returns NO_ROW if the node's code lacks the row. */
static inline unsigned versions_own_row(const struct process *process, enum version_list list,
					unsigned row)
{
	return unlikely(process->version) ? versions_of(process)->base_row[list][row] : row;
}

/* Returns the type of a protocol message, as its sender declares it. */
static inline const struct message_type *versions_message_type(const struct world *world,
							       const struct env_message *message)
{
	const struct protocol *table = world->groups[message->group].protocol;

	if (unlikely(message->from_base))
		table = &world->setup->groups[message->group].versions->table[VERSION_OLD];
	return &table->messages[message->type];
}

/* Makes a node that is about to boot run the version that world_upgrade() has selected. */
void versions_prepare_boot(struct world *world, struct process *process);
/* Returns whether the node's version has a handler for the message. */
bool versions_understands(const struct process *process, const struct env_message *message);
/* Returns the message in the layout of `version`. If the result is not `message` itself, it is a
 * copy, which the caller frees. */
struct env_message *versions_message_for(struct world *world, struct env_message *message,
					 enum code_version version);
/* Evaluates an inspector of the new version on a node that runs the base. A named value gets its
 * number in the new version. Returns 0 if the base lacks the inspector. */
uint64_t versions_inspect_base(struct process *process, const struct inspector *inspector);

#endif
