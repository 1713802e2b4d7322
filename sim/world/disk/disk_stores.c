/*
 * What a disk keeps: the log's records, the cells, the snapshot; and how a write to one of them is
 * settled for ever or taken back.
 *
 * Main invariant: undoing the waiting writes, last first, restores exactly what was there before
 * the first of them; settling one frees what would have undone it.
 */
#include "sim/world/disk/disk_writes.h"
#include "sim/world/disk/internal.h"

enum { FIRST_CELLS = 4 };

/* ---- The log --------------------------------------------------------------------------------- */

uint64_t command_digest(const void *command, size_t size)
{
	return size ? XXH3_64bits(command, size) : 0;
}

struct log_record *record_new(struct world *world, uint64_t index, uint64_t term,
			      const void *command, size_t size, uint64_t digest)
{
	struct log_record *record = arena_take_part(&world->arena, sizeof(*record) + size,
						    sizeof(*record));

	record->holders = 1;
	record->size = (uint32_t)size;
	record->index = index;
	record->term = term;
	record->digest = digest;
	if (size)
		memcpy(record->command, command, size);
	return record;
}

void record_release(struct world *world, struct log_record *record)
{
	if (--record->holders == 0)
		arena_give(&world->arena, record, sizeof(*record) + record->size);
}

struct log_slot *disk_slot(struct world *world, struct disk *disk, uint64_t index)
{
	if (index < disk->log_first || index > disk->log_last)
		return NULL;
	return pages_at(&world->arena, &disk->log, index);
}

struct log_record *world_log(struct world *world, process_id id, uint64_t index)
{
	struct log_slot *slot = disk_slot(world, &world_process(world, id)->disk, index);

	return slot && slot->state == WHOLE ? world_record(world, slot->record) : NULL;
}

void slot_release(struct world *world, const struct log_slot *slot)
{
	if (slot->state != TORN)
		record_release(world, world_record(world, slot->record));
}

void put_slot(struct world *world, struct disk *disk, uint64_t index, struct log_slot slot)
{
	*(struct log_slot *)pages_make(&world->arena, &disk->log, index) = slot;
}

/* ---- Cells ----------------------------------------------------------------------------------- */

void cell_free(struct world *world, ref_t ref)
{
	struct cell *cell = arena_at(&world->arena, ref);

	if (ref)
		arena_give(&world->arena, cell, sizeof(*cell) + cell->size);
}

static uint64_t key_at(struct world *world, const struct disk *disk, uint32_t place)
{
	return ((struct cell *)arena_at(&world->arena, disk->cells[place]))->key;
}

/* A binary search that starts at the last cell. Keys are distinct, so the distance between two keys
 * bounds the distance between their cells. Every other step tries that bound, which is exact if the
 * keys are consecutive, as in the slots of a log. */
static never_inline uint32_t search_cells(struct world *world, const struct disk *disk,
					  uint64_t key)
{
	uint32_t low = 0, high = disk->cell_count, probe = high - 1;
	bool tried_bound = false;

	while (low < high) {
		uint64_t found = key_at(world, disk, probe);
		bool below = found < key, bounded;

		if (found == key)
			return probe;
		if (below) {
			bounded = key - found < high - probe;
			high = bounded ? probe + (uint32_t)(key - found) : high;
			low = probe + 1;
		} else {
			bounded = found - key <= probe - low;
			low = bounded ? probe - (uint32_t)(found - key) : low;
			high = probe;
		}
		tried_bound = bounded && !tried_bound;
		probe = !tried_bound ? (low + high) / 2 : below ? high - 1 : low;
	}
	return low;
}

/* The usual key follows the last one, or is among consecutive keys at the end. */
uint32_t cell_position(struct world *world, const struct disk *disk, uint64_t key)
{
	const uint32_t count = disk->cell_count;

	if (!count || key > key_at(world, disk, count - 1))
		return count;
	const uint64_t distance = key_at(world, disk, count - 1) - key;
	const uint32_t guess = count - 1 - (uint32_t)distance;

	if (distance < count && key_at(world, disk, guess) == key)
		return guess;
	return search_cells(world, disk, key);
}

struct cell *cell_at(struct world *world, const struct disk *disk, uint64_t key)
{
	uint32_t at = cell_position(world, disk, key);
	struct cell *cell = at < disk->cell_count ? arena_at(&world->arena, disk->cells[at]) : NULL;

	return cell && cell->key == key ? cell : NULL;
}

/* Moves the shorter side of the array, because a log drops many cells near its beginning. */
static void remove_cell(struct disk *disk, uint32_t at)
{
	uint32_t after = --disk->cell_count - at;

	if (at >= after) {
		memmove(&disk->cells[at], &disk->cells[at + 1], after * sizeof(ref_t));
		return;
	}
	memmove(disk->cells + 1, disk->cells, at * sizeof(ref_t));
	disk->cells++;
	disk->cell_slack++;
}

/* Makes room after the last cell. The array doubles unless half of it is unused. */
static void make_room_for_cell(struct world *world, struct disk *disk)
{
	uint32_t capacity = disk->cell_capacity;

	if (disk->cell_count >= capacity / 2)
		capacity = capacity ? 2 * capacity : FIRST_CELLS;
	ref_t *cells = arena_take(&world->arena, capacity * sizeof(ref_t));

	if (disk->cell_capacity) {
		memcpy(cells, disk->cells, disk->cell_count * sizeof(ref_t));
		arena_give(&world->arena, disk->cells - disk->cell_slack,
			   disk->cell_capacity * sizeof(ref_t));
	}
	disk->cells = cells;
	disk->cell_slack = 0;
	disk->cell_capacity = capacity;
}

static void insert_cell(struct world *world, struct disk *disk, uint32_t at, ref_t ref)
{
	uint32_t after = disk->cell_count - at;

	if (at < after && disk->cell_slack) {
		disk->cells--;
		disk->cell_slack--;
		memmove(disk->cells, disk->cells + 1, at * sizeof(ref_t));
	} else {
		if (disk->cell_slack + disk->cell_count == disk->cell_capacity)
			make_room_for_cell(world, disk);
		memmove(&disk->cells[at + 1], &disk->cells[at], after * sizeof(ref_t));
	}
	disk->cells[at] = ref;
	disk->cell_count++;
}

ref_t cell_exchange(struct world *world, struct disk *disk, uint64_t key, ref_t ref)
{
	uint32_t at = cell_position(world, disk, key);
	bool found = at < disk->cell_count && key_at(world, disk, at) == key;
	ref_t before = found ? disk->cells[at] : 0;

	if (found && !ref)
		remove_cell(disk, at);
	else if (found)
		disk->cells[at] = ref;
	else if (ref)
		insert_cell(world, disk, at, ref);
	return before;
}

/* ---- The snapshot ---------------------------------------------------------------------------- */

static size_t block_size(const struct snapshot_block *block)
{
	return sizeof(*block) + block->header_size + block->image_size;
}

void block_free(struct world *world, ref_t ref)
{
	if (ref)
		arena_give(&world->arena, arena_at(&world->arena, ref),
			   block_size(arena_at(&world->arena, ref)));
}

/* ---- Settling and undoing -------------------------------------------------------------------- */

static void removed_slots_free(struct world *world, const struct disk_write *write)
{
	if (write->count)
		arena_give(&world->arena, arena_at(&world->arena, write->before),
			   write->count * sizeof(struct log_slot));
}

/* Gives back the pages of the log that held nothing but what this write discarded. */
static void drop_pages(struct world *world, struct disk *disk, const struct disk_write *discard)
{
	uint32_t shift = disk->log.shift;
	uint64_t end = (((discard->first + discard->count - 1) >> shift) + 1) << shift;

	if (discard->count)
		pages_drop_below(&world->arena, &disk->log,
				 discard->key < end ? discard->key + 1 : end);
}

void write_settle(struct world *world, struct disk *disk, struct disk_write *write)
{
	const struct log_slot *removed = arena_at(&world->arena, write->before);

	switch ((enum write_kind)write->kind) {
	case WRITE_TRUNCATE:
	case WRITE_DISCARD:
		for (uint32_t i = 0; i < write->count; i++)
			slot_release(world, &removed[i]);
		removed_slots_free(world, write);
		if (write->kind == WRITE_TRUNCATE)
			disk->truncations--;
		else
			drop_pages(world, disk, write);
		break;
	case WRITE_CELL: cell_free(world, write->before); break;
	case WRITE_SNAPSHOT: block_free(world, write->before); break;
	case WRITE_APPEND:
	case WRITE_STAGE: break;
	}
}

uint64_t write_undo(struct world *world, struct disk *disk, struct disk_write *write)
{
	const struct log_slot *removed = arena_at(&world->arena, write->before);

	switch ((enum write_kind)write->kind) {
	case WRITE_APPEND:
		slot_release(world, pages_at(&world->arena, &disk->log, write->key));
		disk->log_last = write->key - 1;
		return write->key;
	case WRITE_TRUNCATE:
		disk->truncations--;
		for (uint32_t i = 0; i < write->count; i++)
			put_slot(world, disk, write->key + i, removed[i]);
		disk->log_last = write->key + write->count - 1;
		break;
	case WRITE_DISCARD:
		for (uint32_t i = 0; i < write->count; i++)
			put_slot(world, disk, write->first + i, removed[i]);
		if (disk->log_last < disk->log_first) /* it had emptied the log */
			disk->log_last = write->first + write->count - 1;
		disk->log_first = write->first;
		break;
	case WRITE_CELL:
		cell_free(world, cell_exchange(world, disk, write->key, write->before));
		return UINT64_MAX;
	case WRITE_STAGE:
		if (disk->staged_size > write->key)
			disk->staged_size = (uint32_t)write->key;
		return UINT64_MAX;
	case WRITE_SNAPSHOT:
		block_free(world, disk->snapshot);
		disk->snapshot = write->before;
		return UINT64_MAX;
	}
	removed_slots_free(world, write);
	return write->kind == WRITE_TRUNCATE ? write->key : write->first;
}

bool write_covers_rot(struct world *world, const struct disk_write *write)
{
	const void *before = arena_at(&world->arena, write->before);
	const struct log_slot *removed = before;

	if (!write->before)
		return false;
	if (write->kind == WRITE_CELL)
		return ((const struct cell *)before)->state == ROTTEN;
	if (write->kind == WRITE_SNAPSHOT)
		return ((const struct snapshot_block *)before)->state == ROTTEN;
	for (uint32_t i = 0; i < write->count; i++)
		if (removed[i].state == ROTTEN)
			return true;
	return false;
}
