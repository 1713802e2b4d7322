/*
 * A power cut leaves each sector as it was at some point since the file's last sync, and the size
 * as it was at another such point. A point is an index into the log: the changes from it on are
 * lost. Reverting them from the newest to the oldest restores that state.
 */
#include "sim/supervisor/files/undo.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/supervisor/host/memory_file.h"
#include "sim/supervisor/host/ranges.h"
#include "sim/world/core/pcg.h"

static int64_t next_multiple(int64_t offset, int64_t unit)
{
	return (offset / unit + 1) * unit;
}

static void add_piece(struct undo *change, struct undo_piece piece)
{
	change->pieces = array_reserve(change->pieces, change->piece_count, 1, sizeof(piece));
	change->pieces[change->piece_count++] = piece;
}

int64_t undo_truncated_from(const struct disk *disk, int64_t size)
{
	return disk->model == FILES_ORDERED || size % DISK_PAGE == 0
		       ? size
		       : next_multiple(size, DISK_PAGE);
}

void undo_save(struct undo *change, int fd)
{
	static const unsigned char zeros[DISK_PAGE];
	unsigned char bytes[DISK_PAGE];
	int64_t to = lesser(change->to, change->old_size);

	for (int64_t at = change->from; at < to;) {
		size_t size = (size_t)(lesser(to, next_multiple(at, DISK_PAGE)) - at);
		memory_file_read(fd, bytes, size, at);
		if (memcmp(bytes, zeros, size) == 0) {
			at = memory_file_skip_hole(fd, at + (int64_t)size, to);
			continue;
		}
		unsigned char *copy = memcpy(memory_checked(malloc(size)), bytes, size);
		add_piece(change, (struct undo_piece){at, size, copy});
		at += (int64_t)size;
	}
}

void undo_append(struct undo_log *log, const struct undo *change)
{
	if (log->first > 0 && log->first >= log->count / 2) {
		log->count -= log->first;
		memmove(log->changes, log->changes + log->first, log->count * sizeof(*change));
		log->first = 0;
	}
	log->changes = array_reserve(log->changes, log->count, 1, sizeof(*change));
	log->changes[log->count++] = *change;
}

static void free_pieces(struct undo *change)
{
	for (size_t i = 0; i < change->piece_count; i++)
		free(change->pieces[i].bytes);
	free(change->pieces);
}

void undo_drop_oldest(struct undo_log *log)
{
	assert(log->first < log->count);
	free_pieces(&log->changes[log->first++]);
}

void undo_clear(struct undo_log *log)
{
	while (log->first < log->count)
		undo_drop_oldest(log);
	free(log->changes);
	*log = (struct undo_log){0};
}

void undo_split(struct undo_log *log, struct undo *change)
{
	size_t next = 0;

	assert(change->kind != UNDO_RESIZE);
	for (int64_t at = change->from; at < change->to; at = next_multiple(at, DISK_PAGE)) {
		/* Zeroing has changed only its pieces, and may span terabytes. */
		if (change->kind == UNDO_ZERO && next == change->piece_count)
			break;
		if (change->kind == UNDO_ZERO)
			at = change->pieces[next].offset;
		struct undo part = {.kind = UNDO_WRITE,
				    .direct = change->direct,
				    .sequence = change->sequence,
				    .time = change->time,
				    .from = at,
				    .to = lesser(change->to, next_multiple(at, DISK_PAGE)),
				    .old_size = change->old_size};
		if (at > change->from)
			part.old_size = greater(part.old_size, at);
		if (change->recorded_size > part.old_size && change->recorded_size < part.to)
			part.recorded_size = change->recorded_size;
		if (change->layout_end == next_multiple(at, DISK_PAGE))
			part.layout_end = change->layout_end;
		while (next < change->piece_count && change->pieces[next].offset < part.to)
			add_piece(&part, change->pieces[next++]);
		undo_append(log, &part);
	}
	assert(next == change->piece_count);
	change->piece_count = 0;
}

void undo_clip(struct undo_log *log, int64_t size)
{
	size_t kept = log->first;

	for (size_t i = log->first; i < log->count; i++) {
		struct undo *change = &log->changes[i];
		struct undo_piece *piece = change->pieces;
		assert(change->piece_count <= 1);
		if (change->from >= size) {
			free_pieces(change);
			continue;
		}
		change->to = lesser(change->to, size);
		if (piece)
			piece->size = (size_t)lesser((int64_t)piece->size, size - piece->offset);
		log->changes[kept++] = *change;
	}
	log->count = kept;
}

void undo_move(struct undo_log *target, struct undo_log *source, int64_t from, int64_t to)
{
	struct undo_log moved = {0};
	size_t kept = source->first;

	for (size_t i = source->first; i < source->count; i++) {
		int64_t page = source->changes[i].from / DISK_PAGE;
		if (page >= from / DISK_PAGE && page <= (to - 1) / DISK_PAGE)
			undo_append(&moved, &source->changes[i]);
		else
			source->changes[kept++] = source->changes[i];
	}
	source->count = kept;
	if (moved.count == 0)
		return;
	for (size_t i = target->first; i < target->count; i++)
		undo_append(&moved, &target->changes[i]);
	free(target->changes);
	*target = moved;
}

/* The points that one power cut has selected for a file. */
struct cut {
	uint64_t last_flush; /* Of the disk. */
	const struct undo *changes;
	size_t count;
	uint64_t seed;
	size_t size_point;
	/* The first lost truncation, or `count`. From the offset `removed` on, later writes went to
	 * new blocks, so no sector's point there is later. */
	size_t latest;
	int64_t removed;
	/* Each `unit` bytes have their own point. If it is 0, all sectors have `point`, except that
	 * those below `tear` keep one more change. */
	int64_t unit, tear;
	size_t point;
};

static size_t random_point(struct pcg32 *random, size_t first, size_t last)
{
	return first + (size_t)(pcg32_next64(random) % (last - first + 1));
}

static bool is_lost(const struct cut *cut, size_t index, int64_t offset)
{
	if (index >= cut->latest && offset >= cut->removed)
		return true;
	if (cut->unit == 0)
		return index >= cut->point + (offset < cut->tear);
	struct pcg32 random = pcg32_seeded(cut->seed, (uint64_t)(offset / cut->unit));
	/* The first outputs of neighbouring streams are correlated. */
	random = pcg32_seeded(pcg32_next64(&random), PCG32_DEFAULT_STREAM);
	uint32_t pick = pcg32_below(&random, 8);
	return pick < 3 || (pick < 5 && index >= random_point(&random, 0, cut->count));
}

/* Returns the earliest point that the committed directory operations allow for the size. */
static size_t earliest_size_point(const struct cut *cut, const struct disk *disk)
{
	size_t point = 0;

	for (size_t i = 0; i < cut->count && disk->model != FILES_POSIX; i++)
		if (cut->changes[i].sequence <= disk->committed &&
		    (disk->model == FILES_ORDERED || cut->changes[i].kind == UNDO_RESIZE))
			point = i + 1;
	return point;
}

static void select_points(struct cut *cut, const struct disk *disk)
{
	enum { NOTHING, NOTHING_TOO, EVERYTHING, PREFIX, PAGES, SECTORS, STYLES = SECTORS + 3 };
	struct pcg32 random = pcg32_seeded(cut->seed, UINT64_MAX);
	size_t earliest = earliest_size_point(cut, disk);
	uint32_t style = cut->seed ? pcg32_below(&random, STYLES) : NOTHING;

	if (disk->model == FILES_ORDERED && style > PREFIX)
		style = PREFIX;
	if (style < EVERYTHING) {
		cut->size_point = earliest;
		cut->point = disk->model == FILES_ORDERED ? earliest : 0;
		return;
	}
	bool whole = style == EVERYTHING || (style > PREFIX && pcg32_below(&random, 2));
	cut->point = whole ? cut->count : random_point(&random, earliest, cut->count);
	cut->size_point = cut->point;
	cut->unit = style == PAGES ? DISK_PAGE : style >= SECTORS ? DISK_SECTOR : 0;
	if (cut->point == cut->count || cut->changes[cut->point].kind != UNDO_WRITE)
		return;
	const struct undo *torn = &cut->changes[cut->point];
	/* Writing back an earlier page may extend the file into the gap before the write. */
	int64_t start = disk->model == FILES_ORDERED ? torn->from
						     : lesser(torn->from, torn->old_size);
	int64_t tear = (int64_t)random_point(&random, (size_t)start, (size_t)torn->to - 1);
	tear -= tear % DISK_SECTOR;
	if (torn->recorded_size && disk->model != FILES_ORDERED && pcg32_below(&random, 2))
		tear = torn->recorded_size;
	cut->tear = tear > start ? tear : 0;
}

static bool truncates(const struct undo *change)
{
	return change->kind == UNDO_RESIZE && change->from < change->old_size;
}

/* Reverts the lost sectors of a change below `limit`. */
static void revert(const struct cut *cut, size_t index, int fd, int64_t limit,
		   struct undo_loss *loss)
{
	const struct undo *change = &cut->changes[index];
	int64_t to = change->kind == UNDO_WRITE ? lesser(change->to, limit) : 0;
	int64_t lost_from = change->from;

	for (int64_t at = change->from; at < to; at = next_multiple(at, DISK_SECTOR)) {
		bool lost = is_lost(cut, index, at);
		loss->sectors++;
		loss->lost_sectors += lost || at >= loss->size;
		if (!lost) {
			memory_file_zero(fd, lost_from, at);
			lost_from = next_multiple(at, DISK_SECTOR);
		}
	}
	memory_file_zero(fd, lost_from, to);
	for (size_t i = 0; i < change->piece_count; i++) {
		const struct undo_piece *piece = &change->pieces[i];
		int64_t end = lesser(piece->offset + (int64_t)piece->size, limit);
		for (int64_t at = piece->offset; at < end; at = next_multiple(at, DISK_SECTOR)) {
			size_t size = (size_t)(lesser(end, next_multiple(at, DISK_SECTOR)) - at);
			if (is_lost(cut, index, at))
				memory_file_write(fd, piece->bytes + (at - piece->offset), size,
						  at);
		}
	}
}

/* Adds the bytes of [from, to) that the file does not keep of a change. */
static void find_lost(const struct cut *cut, size_t index, struct range bytes, int64_t size,
		      struct ranges *lost)
{
	for (int64_t at = bytes.from; at < bytes.to; at = next_multiple(at, DISK_SECTOR)) {
		int64_t end = lesser(bytes.to, next_multiple(at, DISK_SECTOR));
		int64_t start = is_lost(cut, index, at) ? at : greater(at, size);

		if (start < end)
			ranges_add(lost, start, end);
	}
}

/* Classifies the loss of some bytes of a change, in a file that ends up with this size. */
static enum files_effect effect_of(const struct cut *cut, const struct undo *change,
				   struct range lost, int64_t size)
{
	if (change->direct && change->sequence <= cut->last_flush)
		return FILES_LOST_FLUSHED_DATA;
	if (greater(lost.from, change->old_size) < lesser(lost.to, size))
		return FILES_ZEROED_APPEND;
	if ((lost.from > change->from && lost.from % DISK_PAGE) ||
	    (lost.to < change->to && lost.to % DISK_PAGE))
		return FILES_TORN_PAGE;
	return FILES_LOST_DATA;
}

/* Describes a change if a part of it below `limit` is lost. */
static void describe_loss(const struct cut *cut, size_t index, int64_t limit,
			  struct undo_loss *loss)
{
	const struct undo *change = &cut->changes[index];
	struct ranges lost = {0};

	if (change->kind == UNDO_RESIZE && index >= cut->size_point) {
		loss->effects |= 1u << FILES_LOST_DATA;
		text_add(&loss->changes,
			 "lost the change of its size from %" PRId64 " to %" PRId64 "\n",
			 change->old_size, change->from);
	}
	if (change->kind == UNDO_WRITE)
		find_lost(cut, index, (struct range){change->from, lesser(change->to, limit)},
			  loss->size, &lost);
	for (size_t i = 0; change->kind == UNDO_ZERO && i < change->piece_count; i++) {
		const struct undo_piece *piece = &change->pieces[i];
		int64_t end = lesser(piece->offset + (int64_t)piece->size, limit);

		find_lost(cut, index, (struct range){piece->offset, end}, INT64_MAX, &lost);
	}
	if (!lost.count)
		return;
	const bool torn = lost.total < change->to - change->from;

	loss->oldest = change->sequence;
	for (size_t i = 0; i < lost.count; i++)
		loss->effects |= 1u << effect_of(cut, change, lost.list[i], loss->size);
	text_add(&loss->changes, "%s the %s at offset %" PRId64 ", length %" PRId64,
		 torn ? "tore" : "lost", change->kind == UNDO_WRITE ? "write" : "zeroing",
		 change->from, change->to - change->from);
	for (size_t i = 0; torn && i < lost.count; i++)
		text_add(&loss->changes, "%s%" PRId64 "-%" PRId64, i ? ", " : "; lost bytes ",
			 lost.list[i].from, lost.list[i].to - 1);
	text_add(&loss->changes, "\n");
	free(lost.list);
}

struct undo_loss undo_power_cut(const struct undo_log *log, const struct disk *disk, int fd,
				int64_t size, uint64_t seed)
{
	assert(log->first < log->count);
	struct cut cut = {.changes = log->changes + log->first,
			  .count = log->count - log->first,
			  .last_flush = disk->last_flush,
			  .seed = seed};
	struct undo_loss loss = {.old_size = size, .size = size};
	int64_t limit = INT64_MAX; /* A surviving truncation has removed the bytes from here on. */

	select_points(&cut, disk);
	if (cut.size_point < cut.count)
		loss.size = greater(cut.changes[cut.size_point].old_size, cut.tear);
	cut.latest = cut.size_point;
	while (cut.latest < cut.count && !truncates(&cut.changes[cut.latest]))
		cut.latest++;
	if (cut.latest < cut.count)
		cut.removed = undo_truncated_from(disk, cut.changes[cut.latest].from);
	for (size_t i = cut.count; i-- > 0;) {
		if (i < cut.latest && truncates(&cut.changes[i])) {
			limit = lesser(limit, undo_truncated_from(disk, cut.changes[i].from));
			continue;
		}
		revert(&cut, i, fd, limit, &loss);
		if (disk->lost_writes)
			describe_loss(&cut, i, limit, &loss);
	}
	memory_file_resize(fd, loss.size);
	return loss;
}
