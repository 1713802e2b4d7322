/*
 * Records, and snapshots that keep them.
 *
 * A snapshot is a memcpy of the arena's used part, and of what a choice source counts. Records are
 * only ever appended to, so a snapshot shares the front of them with the run; when the run goes
 * back and would write over what a kept snapshot still needs, that part moves into the snapshot:
 * its own tail.
 */
#include "sim/base/memory.h"
#include "sim/world/guard/internal.h"

/* ---- Records --------------------------------------------------------------------------------- */

void *records_append(struct world *world, unsigned kind, size_t size)
{
	size_t at = world->records[kind];

	if (unlikely(size > RECORDS_MAX - at))
		world_limit(world, "records");
	world->records[kind] = at + size;
	return memset(region_reserve(&world->outside->records[kind], at + size) + at, 0, size);
}

void *records_at(struct world *world, unsigned kind, size_t offset)
{
	return world->outside->records[kind].base + offset;
}

size_t records_size(const struct world *world, unsigned kind)
{
	return world->records[kind];
}

/* ---- Snapshots ------------------------------------------------------------------------------- */

struct tail {
	size_t shared; /* bytes at the front that the run's records still hold */
	char *bytes;   /* the rest, the snapshot's own */
	size_t size;
};

/* The state of the memory checks that is outside the arena. */
struct checked_memory {
	struct resting resting[RESTING];
	unsigned rested;
	uint64_t blocks_left;
	uint32_t block_debt[PROCESSES_MAX];
};

enum { CACHE_LINE_BYTES = 64 };

struct snapshot {
	struct snapshot *next;
	struct checked_memory checked; /* Only in a run with red zones. */
	struct tail tails[RECORDS_KINDS];
	size_t size;
	/* And what the choice source counts. A copy between aligned addresses is faster. */
	alignas(CACHE_LINE_BYTES) char arena[];
};

/* What of their state sources change in a run goes back with the run. */
static size_t sources_size(const struct world *world)
{
	size_t size = 0;

	for (struct choice_source *source = world->choices.source; source; source = source->then)
		size += source->counts_size;
	return size;
}

static void sources_keep(const struct world *world, char *to)
{
	for (struct choice_source *source = world->choices.source; source; source = source->then)
		if (source->counts_size)
			to = mempcpy(to, source->counts, source->counts_size);
}

static void sources_restore(const struct world *world, const char *from)
{
	for (struct choice_source *source = world->choices.source; source; source = source->then) {
		if (source->counts_size)
			memcpy(source->counts, from, source->counts_size);
		from += source->counts_size;
	}
}

/* AddressSanitizer must not see the copying of red zones. Their patterns are still compared. */
static void checks_keep(struct world *world, struct checked_memory *to)
{
	const struct outside *outside = world->outside;

	permit(world, world->arena.used);
	memcpy(to->resting, outside->resting, sizeof(to->resting));
	memcpy(to->block_debt, outside->block_debt, sizeof(to->block_debt));
	to->rested = outside->rested;
	to->blocks_left = outside->blocks_left;
}

static void checks_restore(struct world *world, const struct checked_memory *from)
{
	struct outside *outside = world->outside;

	permit(world, world->arena.used);
	memcpy(outside->resting, from->resting, sizeof(from->resting));
	memcpy(outside->block_debt, from->block_debt, sizeof(from->block_debt));
	outside->rested = from->rested;
	outside->blocks_left = from->blocks_left;
	/* A handler that has failed leaves these set. */
	outside->received = NULL;
	outside->strayed = false;
}

struct snapshot *world_snapshot(struct world *world)
{
	if (world->setup->traits.out_of_process)
		return NULL;
	size_t size = world->arena.used;
	size_t lines = (sizeof(struct snapshot) + size + sources_size(world)) / CACHE_LINE_BYTES + 1;
	struct snapshot *snapshot = memory_checked(
		aligned_alloc(CACHE_LINE_BYTES, lines * CACHE_LINE_BYTES));

	assert(!world->outside->in_handler);
	memset(snapshot, 0, sizeof(*snapshot));
	snapshot->size = size;
	if (world->outside->zone)
		checks_keep(world, &snapshot->checked);
	memcpy(snapshot->arena, world, size);
	sources_keep(world, snapshot->arena + size);
	for (unsigned kind = 0; kind < RECORDS_KINDS; kind++)
		snapshot->tails[kind].shared = world->records[kind];
	snapshot->next = world->outside->snapshots;
	world->outside->snapshots = snapshot;
	return snapshot;
}

/* The run's records will be cut back to `size`: this snapshot keeps what it shares beyond that. */
static void tail_keep(struct world *world, struct snapshot *snapshot, unsigned kind, size_t size)
{
	struct tail *tail = &snapshot->tails[kind];

	if (tail->shared <= size)
		return;
	size_t more = tail->shared - size;
	char *bytes = memory_checked(malloc(more + tail->size));

	memcpy(bytes, records_at(world, kind, size), more);
	if (tail->size)
		memcpy(bytes + more, tail->bytes, tail->size);
	free(tail->bytes);
	*tail = (struct tail){.shared = size, .bytes = bytes, .size = more + tail->size};
}

void world_restore(struct world *world, struct snapshot *snapshot)
{
	struct outside *outside = world->outside;

	assert(!outside->in_handler);
	for (unsigned kind = 0; kind < RECORDS_KINDS; kind++) {
		struct tail *mine = &snapshot->tails[kind];

		for (struct snapshot *other = outside->snapshots; other; other = other->next)
			if (other != snapshot)
				tail_keep(world, other, kind, mine->shared);
		if (!mine->size)
			continue;
		memcpy(records_at(world, kind, mine->shared), mine->bytes, mine->size);
		mine->shared += mine->size;
		free(mine->bytes);
		mine->bytes = NULL;
		mine->size = 0;
	}
	struct region region = world->arena.region; /* It may have grown since the snapshot. */

	if (outside->zone)
		checks_restore(world, &snapshot->checked);
	memcpy(world, snapshot->arena, snapshot->size);
	world->arena.region = region;
	statics_reset(world);
	sources_restore(world, snapshot->arena + snapshot->size);
}

void snapshot_free(struct world *world, struct snapshot *snapshot)
{
	struct snapshot **at = &world->outside->snapshots;

	if (!snapshot)
		return;
	while (*at != snapshot)
		at = &(*at)->next;
	*at = snapshot->next;
	for (unsigned kind = 0; kind < RECORDS_KINDS; kind++)
		free(snapshot->tails[kind].bytes);
	free(snapshot);
}

size_t snapshot_bytes(const struct snapshot *snapshot)
{
	return snapshot->size;
}
