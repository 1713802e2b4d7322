/*
 * The commands behind digests. Checkers compare digests, and a traced run keeps the commands too,
 * so that its reports can show the values that conflict. They are kept outside the arena, and do
 * not affect the run.
 */
#ifndef SIM_WORLD_TRACE_VALUES_H
#define SIM_WORLD_TRACE_VALUES_H

#include "sim/world/world.h"

enum { TRACE_VALUE_TEXT_MAX = 256 };

/* Keeps a copy of a command of `group` under its digest. Does nothing unless world_tracing(). */
void trace_value_keep(struct world *world, group_id group, uint64_t digest, const void *bytes,
		      size_t size);

/* Describes the command with this digest for people, as in "operation 4: put k3 = 17 #5f3a9c01".
 * Only the digest is shown if the command was not kept. Returns `text`. */
const char *trace_value_text(struct world *world, uint64_t digest, char text[TRACE_VALUE_TEXT_MAX]);

/* Likewise for an excerpt: a command that is neither text nor an operation shows only its size. */
const char *trace_value_excerpt(struct world *world, uint64_t digest,
				char text[TRACE_VALUE_TEXT_MAX]);

/* Frees all copies. */
void trace_values_forget(struct world *world);

#endif
