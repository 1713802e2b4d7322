/*
 * The cost of bytes: nominal sizes of messages and disk writes, and the time to transfer them.
 *
 * A value is always stored as one 8-byte number. If the scenario sets a larger value size, the
 * workload takes its values from a reserved range of numbers, and each occurrence of such a number
 * in a message or a disk write counts as that size. Protocols copy commands, responses and
 * snapshots without interpreting them, so all of them are charged alike and need no support.
 */
#ifndef SIM_WORLD_COST_H
#define SIM_WORLD_COST_H

#include "sim/world/world.h"

/* The reserved range. It lies above every simulated time, and JSON readers represent it exactly. */
#define SIZED_VALUE_FIRST UINT64_C(7000000000000000)
#define SIZED_VALUE_COUNT (UINT64_C(1) << 32)

/* The bytes that a log record's index and term add to its command. */
enum { RECORD_OVERHEAD = 2 * sizeof(uint64_t) };

static inline bool cost_is_sized_value(uint64_t number)
{
	return number - SIZED_VALUE_FIRST < SIZED_VALUE_COUNT;
}

static inline bool cost_sizes_values(const struct world *world)
{
	return world->setup->value_size > sizeof(uint64_t);
}

/* Returns `size`, plus the bytes that the values in it stand for. `bytes` may be NULL if `size` is
 * 0. */
uint64_t cost_size(const struct world *world, const void *bytes, size_t size);
/* Returns the nominal size of the message's body and records. */
uint64_t cost_message_size(struct world *world, struct env_message *message);
/* Returns the part of that size that the message's values add. */
uint64_t cost_message_value_bytes(struct world *world, struct env_message *message);
/* Returns the size of the attached log records, without the extra bytes of their values. */
uint64_t cost_message_record_bytes(struct world *world, struct env_message *message);
/* Returns the time for `bytes` at `bandwidth` bytes per second, rounded up. `bandwidth` is not 0.
 */
nanoseconds cost_transfer_time(uint64_t bytes, uint64_t bandwidth);
/* Returns the end of work that takes `duration` and waits for earlier work until `busy_until`. */
static inline nanoseconds cost_queued_until(const struct world *world, nanoseconds busy_until,
					    nanoseconds duration)
{
	nanoseconds end = (busy_until > world->now ? busy_until : world->now) + duration;

	return end < DURATION_MAX ? end : DURATION_MAX;
}

/* Generates an app's command as world_app_draw() does. */
typedef size_t cost_command_generator(struct world *, group_id, const struct drawn *,
				      void *command);
/* Generates a command whose value, if it has one, comes from the reserved range. Returns its size.
 */
size_t cost_generate_command(struct world *world, group_id group, const struct drawn *drawn,
			     void *command, cost_command_generator *generate);

/* The name in `process.messages` of the requests whose kind is REQUEST_WRITE. */
#define COST_WRITE_REQUEST "write_request"

#endif
