/*
 * Does a protocol's table add up? Asked before anything of it is run: a table that lies (padding
 * that would leak into fingerprints, an option outside its struct) is refused with a sentence.
 */
#ifndef SIM_WORLD_CONTRACT_H
#define SIM_WORLD_CONTRACT_H

#include "sim/world/world.h"

enum {
	CONTRACT_WHY_MAX = 240,
	OPTIONS_MAX = 64,
	BUGS_MAX = 64 * BUG_WORDS,
	TIMERS_MAX = 64,
	BUGGIFY_POINTS_MAX = 64,
	BUGGIFY_NAME_MAX = 40,
	MODEL_STATE_MAX = 32
};

/* False, with the reason in `why` (CONTRACT_WHY_MAX bytes), where the table does not keep the
 * contract of sim/ordeal.h. All its texts are read: who points nowhere dies here, and not when they
 * are printed. */
bool contract_kept(const struct protocol *, char *why);
/* Does it say that it makes this observation? */
bool protocol_observes(const struct protocol *, enum observation);
/* Returns its inspector "role" if that has the value "leader", and otherwise NULL. */
const struct inspector *protocol_leader_inspector(const struct protocol *protocol);
/* Returns whether it reports SAW_LEADER_ELECTED, or has that inspector. */
bool protocol_has_leader(const struct protocol *protocol);
/* Returns whether it declares that it has one member, or a member that no node can replace. */
bool protocol_has_fixed_leader(const struct protocol *protocol);
/* Do its messages promise anything that can be looked for on a disk? */
bool protocol_tells_promises(const struct protocol *);
/* Returns whether a field or an observation can tie this promise to a write. */
bool protocol_checks_promise(const struct protocol *protocol, const struct message_type *type);

/* The number of entries in its `buggify` table. */
unsigned buggify_point_count(const struct protocol *);
/* The index of the point with that name, or BUGGIFY_POINTS_MAX if it has none. */
unsigned buggify_point_named(const struct protocol *, const char *name);
/* Appends the names of its points that are not yet among the `count` names, and returns the new
 * count. There must be room for BUGGIFY_POINTS_MAX more. */
unsigned buggify_names_add(const struct protocol *, const char **names, unsigned count);

#endif
