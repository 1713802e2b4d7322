/* Apps, layered groups and changes of voters. Only sim/world includes this header. */
#ifndef SIM_WORLD_GROUPS_INTERNAL_H
#define SIM_WORLD_GROUPS_INTERNAL_H

#include "sim/world/kernel.h"

/* ---- apps.c, parts.c --------------------------------------------------------------------------
 */

/* Around each call of its functions. `takes_memory`: it gets an env, for that. */
void app_begin(struct world *, const struct app *, struct process *, const char *function,
	       bool takes_memory);
/* Of one operation, or of one part of a transaction. */
typedef size_t app_function(struct process *, const void *command, size_t, void *answer);
unsigned part_keys(struct process *, const void *command, size_t, uint64_t *keys);
/* Of a client's command, be it of several parts. */
unsigned app_keys(struct process *, const void *command, size_t, uint64_t *keys);
bool part_reads(struct process *, const void *command, size_t);
bool app_allows(struct process *, const void *command, size_t);
size_t app_does_parts(struct process *, const void *command, size_t, void *answer, app_function *);

/* ---- voters.c -------------------------------------------------------------------------------- */

/* A process has learnt who will decide. They do, for faults and the heal, when a quorum of them has
 * applied all before: who alone has may crash, and then those of before are needed. */
void voters_change(struct world *, const struct process *, struct voters);
void voters_take_over(struct world *, struct group *);
static inline void voters_reach(struct world *world, struct group *group, uint64_t applied)
{
	if (unlikely(applied + 1 >= group->next_voters.from))
		voters_take_over(world, group);
}

/* ---- groups.c -------------------------------------------------------------------------------- */

void machine_join(struct world *, struct process *, unsigned member);
/* The member that a proposal came to knows a better one. */
void proposal_redirected(struct process *, request_id, process_id whom);
/* To whoever stands on this member's group, on its machine. */
void hand_up(struct process *, uint64_t index, const void *command, size_t size);
void handle_applied(struct process *, const struct env_message *);
/* What is applied is told in order of index, whatever is chosen to happen next. */
bool applied_overtakes(const struct env_message *, const struct env_message *other);

/* ---- asks.c ---------------------------------------------------------------------------------- */

/* An answer, a redirect or a refusal has reached a process that had asked. */
void handle_reply(struct process *, const struct env_message *);

/* leaders.c: records that the node has become leader, and notifies the other modules. */
void leaders_note_election(struct world *, struct process *, uint64_t term);
void leaders_note_step_down(struct world *, struct process *);
/* leaders.c: detects an election after a handler of a node with `polls_role`. */
void leaders_poll_role(struct world *, struct process *);

#endif
