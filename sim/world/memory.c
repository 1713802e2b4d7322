/*
 * What a process may write to: its state and its app's, for the whole run, and blocks that it takes
 * and gives back, which are gone when it crashes.
 *
 * Where a run is looked at closely, a zone lies on both sides of each, and what is given back rests
 * for a while before anybody gets it again: zones.c looks at both. What a process holds is counted
 * without them, so that nothing depends on who looks.
 */
#include <inttypes.h>

#include "sim/base/text.h"
#include "sim/world/guard/backtrace.h"
#include "sim/world/guard/internal.h"

struct block {
	ref_t next, before; /* of the same process */
	uint64_t size;      /* what was asked for, and this header; 0: given back */
};
static_assert(sizeof(struct block) == ARENA_ALIGN, "blocks stay aligned");
static_assert(MEMORY_MAX < (uint64_t)1 << 31, "a block's class is below the arena's end");

/* Where somebody looks closely, zones lie on both sides. */
static void *fenced(const struct world *world, void *memory, size_t size)
{
	if (unlikely(world->outside->zone)) {
		zone_close((uint8_t *)memory - ZONE);
		zone_close((uint8_t *)memory + size);
	}
	return memory;
}

/* ---- For the whole run ----------------------------------------------------------------------- */

void *memory_for_run(struct world *world, size_t size)
{
	size_t zone = world->outside->zone;
	uint8_t *memory = arena_bump(&world->arena, size + 2 * zone);

	return fenced(world, memory + zone, size);
}

/* ---- Blocks ---------------------------------------------------------------------------------- */

static struct block *block_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

static void *memory_of(const struct world *world, struct block *block)
{
	return (uint8_t *)(block + 1) + world->outside->zone;
}

static struct block *block_of(const struct world *world, const void *memory)
{
	return (struct block *)((uintptr_t)memory - world->outside->zone - sizeof(struct block));
}

static bool is_block_offset(const struct world *world, uintptr_t offset)
{
	return offset % ARENA_ALIGN == 0 && offset >= sizeof(*world) && offset < world->arena.used;
}

/* Returns true if `memory` is a live block of the process. A run with memory checks searches the
 * process's list, within its budget. Otherwise it checks in constant time that the block's
 * predecessor links to it. */
static bool is_held(const struct process *process, const void *memory)
{
	const struct world *world = process->world;
	uintptr_t offset = (uintptr_t)block_of(world, memory) - (uintptr_t)world;
	size_t size;

	if (unlikely(world->outside->zone) && world->outside->blocks_left) {
		const void *held = memory_next(process, NULL, &size);

		while (held && held != memory)
			held = memory_next(process, held, &size);
		return held != NULL;
	}
	if (!is_block_offset(world, offset) || !block_of(world, memory)->size)
		return false;
	ref_t before = block_of(world, memory)->before;

	if (!before)
		return process->blocks == offset;
	return is_block_offset(world, before) && block_at(world, before)->next == offset;
}

/* Returns the block of `memory`. A double or invalid free ends the run. */
static struct block *held_block(struct process *process, const char *call, const void *memory)
{
	struct world *world = process->world;

	if (unlikely(!is_held(process, memory))) {
		backtrace_emit_current(world, process);
		backtrace_emit_block(world, process, memory);
		fail_run(world, FAILURE_INVALID_FREE, "free",
			 "%s and freed memory that it does not own (invalid or double free)", call);
	}
	return block_of(world, memory);
}

static void release(struct world *world, struct block *block)
{
	size_t whole = block->size + 2 * world->outside->zone;

	permit(block, whole);
	block->size = 0;
	arena_give(&world->arena, block, whole);
}

static void must_have_memory(const struct env *env, const char *what)
{
	const struct outside *outside = process_of(env)->world->outside;

	if (unlikely(!outside->effects_max && !outside->question.takes_memory && outside->foreign))
		effects_refused(env, what);
}

/* `call` starts the message of an error. */
static void *allocate(struct env *env, const char *call, size_t size)
{
	struct process *process = process_of(env);
	struct world *world = process->world;
	struct arena *arena = &world->arena;

	must_have_memory(env, call);
	if (unlikely(size > MEMORY_MAX ||
		     process->memory + sizeof(struct block) + size > MEMORY_MAX)) {
		backtrace_emit_current(world, process);
		fail_run(world, FAILURE_MEMORY_LIMIT, "alloc",
			 "%s and requested %zu byte%s of memory while holding %" PRIu64
			 " (the limit per node is %d)",
			 call, size, plural(size), process->memory, MEMORY_MAX);
	}
	struct block *block = arena_take(arena, sizeof(*block) + size + 2 * world->outside->zone);
	ref_t ref = arena_ref(arena, block);

	block->size = sizeof(*block) + size;
	process->memory += block->size;
	block->next = process->blocks;
	if (block->next)
		block_at(world, block->next)->before = ref;
	process->blocks = ref;
	if (unlikely(world->outside->trace != NULL))
		backtrace_note_allocation(world, memory_of(world, block));
	return fenced(world, memory_of(world, block), size);
}

void *env_alloc(struct env *env, size_t size)
{
	return allocate(env, "called env_alloc", size);
}

void env_free(struct env *env, void *memory)
{
	struct process *process = process_of(env);
	struct world *world = process->world;

	must_have_memory(env, "called env_free");
	if (!memory)
		return;
	struct block *block = held_block(process, "called env_free", memory);

	if (block->next)
		block_at(world, block->next)->before = block->before;
	if (block->before)
		block_at(world, block->before)->next = block->next;
	else
		process->blocks = block->next;
	process->memory -= block->size;
	if (unlikely(world->outside->trace != NULL))
		backtrace_note_free(world, memory);
	if (unlikely(world->outside->zone))
		memory = zones_rest(world, memory, block->size - sizeof(*block));
	if (memory)
		release(world, block_of(world, memory));
}

void *env_realloc(struct env *env, void *memory, size_t size)
{
	const char *call = "called env_realloc";
	size_t held = memory ? held_block(process_of(env), call, memory)->size -
				       sizeof(struct block)
			     : 0;
	void *moved = allocate(env, call, size);

	if (!memory)
		return moved;
	memcpy(moved, memory, held < size ? held : size);
	env_free(env, memory);
	return moved;
}

void *memory_next(const struct process *process, const void *memory, size_t *size)
{
	struct world *world = process->world;
	ref_t ref = memory ? block_of(world, memory)->next : process->blocks;

	if (!ref)
		return NULL;
	*size = block_at(world, ref)->size - sizeof(struct block);
	return memory_of(world, block_at(world, ref));
}

void process_memory_free(struct world *world, struct process *process)
{
	while (process->blocks) {
		struct block *block = block_at(world, process->blocks);

		process->blocks = block->next;
		release(world, block);
	}
	process->memory = 0;
}
