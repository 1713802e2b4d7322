/* See invariant_guard.h. */
#include "sim/world/guard/invariant_guard.h"

#include <stdarg.h>

#include "sim/base/cut.h"
#include "sim/world/guard/guard.h"
#include "sim/world/guard/internal.h"

/* Every run compares this many bytes of a lent state. A run with memory checks compares all of it,
 * and the node's allocated blocks. */
enum { BYTES_ALWAYS_COMPARED = 1024 };

static uint64_t digest_node(struct world *world, process_id id)
{
	const struct process *node = world_process(world, id);
	struct outside *outside = world->outside;
	size_t size = node->protocol->state_size;

	if (!outside->zone)
		return XXH3_64bits(node->state,
				   size < BYTES_ALWAYS_COMPARED ? size : BYTES_ALWAYS_COMPARED);
	uint64_t digest = XXH3_64bits(node->state, size);

	for (const void *block = NULL; (block = memory_next(node, block, &size));)
		digest = XXH3_64bits_withSeed(block, size, digest);
	return digest;
}

static uint64_t digest_options(const struct invariant_guard *guard)
{
	const struct group_setup *group = &guard->world->setup->groups[guard->group];
	size_t size = group->protocol->options_size;

	return guard->world->outside->zone && size ? XXH3_64bits(group->options, size) : 0;
}

static void begin_question(struct world *world)
{
	question_guard(world, "invariant", world->outside->invariant, NULL, false);
}

void invariant_guard_begin(struct invariant_guard *guard, struct world *world, const char *name,
			   group_id group)
{
	assert(!world->outside->in_handler);
	guard->world = world;
	guard->group = group;
	guard->lent = 0;
	guard->block_count = 0;
	guard->options_digest = digest_options(guard);
	guard->was_foreign = world->outside->foreign;
	world->outside->foreign = true;
	world->outside->invariant = name;
	world->outside->callback_ticks = 0;
	begin_question(world);
}

static void check_memory(struct invariant_guard *guard)
{
	struct world *world = guard->world;
	const char *variable;
	char name[8];

	for (uint64_t left = guard->lent; left; left &= left - 1) {
		process_id node = (process_id)lowest_bit(left);

		if (digest_node(world, node) != guard->digests[node])
			fail_run(world, FAILURE_INVALID_WRITE, "read-only",
				 "wrote to the state of %s, which is read-only",
				 endpoint_name(node, name));
	}
	if (digest_options(guard) != guard->options_digest)
		fail_run(world, FAILURE_INVALID_WRITE, "read-only",
			 "wrote to the options, which are read-only");
	for (unsigned i = 0; i < guard->block_count && i < INVARIANT_GUARD_BLOCKS; i++)
		zones_check_block(world, guard->blocks[i].memory, guard->blocks[i].size, "state");
	if (statics_revert(&variable))
		fail_run(world, FAILURE_INVALID_WRITE, "static",
			 "modified %.60s in its plug-in's static data; keep it in the monitor's "
			 "state",
			 variable ? variable : "a variable");
}

void invariant_guard_end(struct invariant_guard *guard)
{
	struct outside *outside = guard->world->outside;

	check_memory(guard);
	question_answered(guard->world);
	outside->invariant = NULL;
	outside->foreign = guard->was_foreign;
	if (!outside->foreign)
		outside->effects_max = EFFECTS_MAX;
}

void *invariant_guard_allocate(struct world *world, size_t size)
{
	return memory_for_run(world, size);
}

void invariant_guard_own(struct invariant_guard *guard, const void *memory, size_t size)
{
	if (!guard->world->outside->zone)
		return;
	unsigned slot = guard->block_count++ % INVARIANT_GUARD_BLOCKS;

	if (guard->block_count > INVARIANT_GUARD_BLOCKS)
		zones_check_block(guard->world, guard->blocks[slot].memory,
				  guard->blocks[slot].size, "state");
	guard->blocks[slot].memory = memory;
	guard->blocks[slot].size = size;
}

const void *invariant_guard_lend(struct invariant_guard *guard, process_id node)
{
	if (!(guard->lent >> node & 1))
		guard->digests[node] = digest_node(guard->world, node);
	guard->lent |= UINT64_C(1) << node;
	return world_process(guard->world, node)->state;
}

uint64_t invariant_guard_inspect(struct invariant_guard *guard, process_id node,
				 const struct inspector *inspector)
{
	struct outside *outside = guard->world->outside;
	const char *name = outside->invariant;

	/* The inspector is not part of the invariant: its crash or hang is the protocol's. */
	outside->invariant = outside->question.function = NULL;
	uint64_t value = inspector_value(world_process(guard->world, node), inspector);

	outside->invariant = name;
	begin_question(guard->world);
	guard_check_total_time(guard->world);
	return value;
}

void invariant_guard_fail(struct invariant_guard *guard, enum failure_kind kind, const char *detail,
			  const char *format, ...)
{
	char how[GUARD_HOW_MAX];
	va_list arguments;

	va_start(arguments, format);
	cut_vformat(how, sizeof(how), format, arguments);
	va_end(arguments);
	fail_run(guard->world, kind, detail, "%s", how);
}
