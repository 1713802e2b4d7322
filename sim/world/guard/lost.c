/*
 * Memory that a process has lost: blocks that it holds, and that nothing points to any more.
 *
 * Whoever runs for long dies of it, and no run here is long enough to show that. So what a process
 * can reach is looked through, from its state, its app's, the keys of its timers and, of a library,
 * its static data on. All that might be a pointer counts as one, to whichever byte of a block:
 * nobody is accused for keeping memory in a way of his own.
 */
#include "sim/world/guard/backtrace.h"
#include "sim/world/guard/internal.h"

struct piece { /* a block */
	uintptr_t first, end;
	uint32_t next; /* of those reached, but not looked through yet: 1 + its place, 0: none */
	bool reached;
};
struct search {
	struct piece *pieces; /* by address */
	size_t count;
	size_t alignment; /* Of the pointers that this pass finds, in bytes. */
	uint32_t next;
};

/* ---- By address ------------------------------------------------------------------------------ */

/* The greatest of a heap stands at its top; all but `at` are in order. */
static void sink(struct piece *heap, size_t at, size_t count)
{
	struct piece sinking = heap[at];

	for (size_t below; (below = 2 * at + 1) < count; at = below) {
		below += below + 1 < count && heap[below + 1].first > heap[below].first;
		if (heap[below].first <= sinking.first)
			break;
		heap[at] = heap[below];
	}
	heap[at] = sinking;
}

static void sort(struct piece *heap, size_t count)
{
	for (size_t at = count / 2; at-- > 0;)
		sink(heap, at, count);
	while (count-- > 1) {
		struct piece last = heap[count];

		heap[count] = heap[0];
		heap[0] = last;
		sink(heap, 0, count);
	}
}

/* ---- What can be reached --------------------------------------------------------------------- */

static void reach(struct search *search, uint64_t word)
{
	size_t low = 0, high = search->count;

	if (word < search->pieces[0].first || word > search->pieces[high - 1].end)
		return;
	while (high - low > 1) {
		size_t middle = (low + high) / 2;

		if (search->pieces[middle].first <= word)
			low = middle;
		else
			high = middle;
	}
	struct piece *piece = &search->pieces[low];

	if (word > piece->end || piece->reached)
		return;
	piece->reached = true;
	piece->next = search->next;
	search->next = (uint32_t)low + 1;
}

static void look_through(struct search *search, const void *memory, size_t size)
{
	uint64_t word;

	for (size_t at = 0; at + sizeof(word) <= size; at += search->alignment) {
		memcpy(&word, (const char *)memory + at, sizeof(word));
		reach(search, word);
	}
}

static void look_from(struct search *search, const struct process *process)
{
	const struct world *world = process->world;
	const struct app *app = world->groups[process->group].app;

	look_through(search, process->state, process->protocol->state_size);
	if (app)
		look_through(search, process->app, app->state_size);
	const struct timer_type *timers = process->protocol->timers;
	const void *page;
	size_t size;

	for (unsigned next = 0; (page = library_page(process, &next, &size));)
		look_through(search, page, size);
	for (unsigned type = 0; timers && timers[type].name; type++)
		for (ref_t at = process->timers[type]; at;) {
			const struct timer *timer = arena_at(&world->arena, at);

			reach(search, timer->key);
			at = timer->next;
		}
	while (search->next) {
		const struct piece *piece = &search->pieces[search->next - 1];

		search->next = piece->next;
		look_through(search, (const void *)piece->first, piece->end - piece->first);
	}
}

/* Marks the blocks that the process reaches by pointers with this alignment. Returns whether those
 * are all. */
static bool reaches_all(struct search *search, const struct process *process, size_t alignment)
{
	for (size_t i = 0; i < search->count; i++)
		search->pieces[i].reached = false;
	search->alignment = alignment;
	look_from(search, process);
	for (size_t i = 0; i < search->count; i++)
		if (!search->pieces[i].reached)
			return false;
	return true;
}

uint64_t world_lost_memory(struct world *world, process_id id)
{
	const struct process *process = world_process(world, id);
	struct search search = {0};
	uint64_t lost = 0;
	size_t size;

	/* A list of steps can end at any time, and such output may hold the only pointer. */
	if (world->outside->stepped && stepper_has_pending_output(world, id))
		return 0;
	for (const void *at = NULL; (at = memory_next(process, at, &size));)
		search.count++;
	if (!search.count)
		return 0;
	search.pieces = arena_take(&world->arena, search.count * sizeof(struct piece));
	struct piece *piece = search.pieces;

	for (const void *at = NULL; (at = memory_next(process, at, &size)); piece++)
		*piece = (struct piece){.first = (uintptr_t)at, .end = (uintptr_t)at + size};
	sort(search.pieces, search.count);
	/* A packed struct may hold a pointer at any address, but that pass is slower. */
	if (!reaches_all(&search, process, sizeof(void *)))
		reaches_all(&search, process, 1);
	for (size_t i = 0; i < search.count; i++)
		if (!search.pieces[i].reached && lost++ == 0)
			backtrace_emit_block(world, process, (const void *)search.pieces[i].first);
	arena_give(&world->arena, search.pieces, search.count * sizeof(struct piece));
	return lost;
}
