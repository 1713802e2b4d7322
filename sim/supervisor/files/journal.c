#include "sim/supervisor/files/journal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/encoding.h"
#include "sim/world/core/pcg.h"

struct operation {
	uint64_t sequence;
	int64_t time;
	/* It survives only together with all earlier operations. Otherwise a file could lose both
	 * of its names, or a directory could become its own ancestor. */
	bool barrier;
	size_t count;
	struct logged_step {
		struct inode *directory, *before, *after;
		char *name;
	} steps[2];
};

static struct inode *hold_if_any(struct inode *inode)
{
	return inode ? inode_hold(inode) : NULL;
}

static void operation_free(struct operation *operation)
{
	for (size_t i = 0; i < operation->count; i++) {
		inode_release(operation->steps[i].directory);
		inode_release(operation->steps[i].before);
		inode_release(operation->steps[i].after);
		free(operation->steps[i].name);
	}
}

static bool is_durable(const struct disk *disk, const struct operation *operation)
{
	return operation->sequence <= disk->committed ||
	       operation->sequence <= operation->steps[0].directory->synced;
}

static void forget_durable(struct disk *disk)
{
	size_t kept = 0;

	for (size_t i = 0; i < disk->operation_count; i++) {
		struct operation *operation = &disk->operations[i];
		if (disk_written_back(disk, operation->time) &&
		    operation->sequence > disk->committed)
			disk->committed = operation->sequence;
		if (is_durable(disk, operation))
			operation_free(operation);
		else
			disk->operations[kept++] = *operation;
	}
	disk->operation_count = disk->operations_after_pruning = kept;
}

/* An inode that has lost its last name no longer counts against the disk's capacity. */
static void discount(struct inode *inode)
{
	if (inode && S_ISREG(inode->mode))
		content_set_counted(&inode->content, inode->links > 0);
}

void journal_perform(const struct journal_step *steps, size_t count)
{
	struct disk *disk = steps[0].directory->disk;
	struct operation operation = {++disk->sequence, disk->now, .count = count};

	assert(count == 1 || count == 2);
	if (steps[0].inode && !steps[0].inode->name && steps[0].inode->content.size == 0)
		steps[0].inode->content.last_layout_change = operation.sequence; /* A creation. */
	for (size_t i = 0; i < count; i++)
		operation.steps[i] = (struct logged_step){
			inode_hold(steps[i].directory),
			hold_if_any(inode_entry(steps[i].directory, steps[i].name)),
			hold_if_any(steps[i].inode), copy_text(steps[i].name)};
	for (size_t i = 0; i < count; i++)
		inode_set_entry(steps[i].directory, steps[i].name, steps[i].inode);
	if (count == 2 && operation.steps[1].before && steps[1].inode)
		steps[1].inode->replaced_at = operation.sequence;
	operation.barrier = steps[0].directory != steps[count - 1].directory;
	for (size_t i = 0; i < count; i++) {
		struct inode *touched[] = {operation.steps[i].before, operation.steps[i].after};
		for (size_t k = 0; k < 2; k++) {
			if (!touched[k])
				continue;
			touched[k]->change_time = disk->wall;
			touched[k]->last_change = operation.sequence;
			operation.barrier |= S_ISDIR(touched[k]->mode) && touched[k]->links == 0;
			discount(touched[k]);
		}
	}
	for (size_t i = 0; i < count; i++) {
		inode_modified(steps[i].directory);
		if (operation.barrier)
			steps[i].directory->barrier = operation.sequence;
	}
	if (steps[0].directory->volume != VOLUME_DISK) {
		operation_free(&operation);
		return;
	}
	if (disk->operation_count >= 2 * disk->operations_after_pruning + 8)
		forget_durable(disk);
	disk->operations = array_reserve(disk->operations, disk->operation_count, 1,
					 sizeof(operation));
	disk->operations[disk->operation_count++] = operation;
}

/* ext4 and XFS commit their journal only up to the latest metadata that the sync needs. */
static uint64_t commit_point(const struct inode *inode, struct sync_request request)
{
	if (inode->disk->model == FILES_POSIX)
		return inode->barrier;
	if (inode->disk->model == FILES_ORDERED || S_ISDIR(inode->mode))
		return inode->last_change;
	uint64_t layout = content_last_layout_change(&inode->content, request.bytes);
	return request.data_only || layout > inode->last_change ? layout : inode->last_change;
}

struct journal_sync journal_sync_start(struct inode *inode, struct sync_request request)
{
	return (struct journal_sync){.sequence = inode->disk->sequence,
				     .commit = commit_point(inode, request),
				     .bytes = request.bytes};
}

void journal_sync_finish(struct inode *inode, struct journal_sync sync)
{
	struct disk *disk = inode->disk;

	if (sync.bytes.from < sync.bytes.to && disk->model != FILES_ORDERED)
		content_range_synced(&inode->content, sync.sequence, sync.bytes);
	else
		content_synced(&inode->content, sync.sequence);
	if (sync.sequence > inode->synced)
		inode->synced = sync.sequence;
	if (sync.bytes.from >= sync.bytes.to && sync.sequence > disk->last_flush)
		disk->last_flush = sync.sequence;
	if (sync.commit > disk->last_commit && sync.commit > disk->committed)
		disk->last_commit = sync.sequence;
	if (sync.commit > disk->committed)
		disk->committed = sync.commit;
}

void journal_commit_all(struct disk *disk)
{
	disk->committed = disk->sequence;
	forget_durable(disk);
}

/* `name` is an entry of the inode, or NULL. A loss takes one line, even if a name has a newline. */
static void add_path(struct text *out, const struct inode *inode, const char *name)
{
	size_t start = out->size;

	if (!name || inode->parent != inode)
		inode_path(inode, out);
	if (name)
		text_add(out, "/%s", name);
	text_make_printable(out->bytes + start);
}

void journal_observe(enum files_effect effect, const struct inode *inode, const char *name)
{
	struct text path = {0};

	if (!inode->disk->observer)
		return;
	add_path(&path, inode, name);
	inode->disk->observer(effect, path.bytes);
	free(path.bytes);
}

static enum files_effect effect_of_losing(const struct operation *operation)
{
	const int64_t ext4_commit_ns = INT64_C(5000000000);
	const struct disk *disk = operation->steps[0].directory->disk;

	if (operation->sequence <= disk->last_commit)
		return FILES_LOST_COMMITTED_NAME;
	return disk->now - operation->time > ext4_commit_ns ? FILES_LOST_OLD_NAME : FILES_LOST_NAME;
}

/* Reverts an operation, unless a later one that survives has changed one of its names again. */
static bool revert(const struct operation *operation, struct text *losses)
{
	const struct logged_step *steps = operation->steps;

	for (size_t i = 0; i < operation->count; i++)
		if (inode_entry(steps[i].directory, steps[i].name) != steps[i].after)
			return false;
	for (size_t i = operation->count; i-- > 0;)
		inode_set_entry(steps[i].directory, steps[i].name, steps[i].before);
	for (size_t i = 0; i < operation->count; i++)
		discount(steps[i].before);
	if (operation->count == 2 && steps[1].after)
		steps[1].after->replaced_at = 0;
	journal_observe(effect_of_losing(operation), steps[0].directory, steps[0].name);
	if (!losses)
		return true;
	text_add(losses, "lost the unsynced %s of ",
		 operation->count == 2 ? "rename"
		 : steps[0].after      ? "creation"
				       : "removal");
	add_path(losses, steps[0].directory, steps[0].name);
	if (operation->count == 2) {
		text_add(losses, " to ");
		add_path(losses, steps[1].directory, steps[1].name);
	}
	text_add(losses, "\n");
	return true;
}

static void cut_operations(struct disk *disk, uint64_t seed, struct text *losses)
{
	enum { NOTHING, PREFIX, SUBSET, STYLES = SUBSET + 2 };
	struct pcg32 random = pcg32_seeded(seed, PCG32_DEFAULT_STREAM);
	uint32_t style = seed ? pcg32_below(&random, STYLES) : NOTHING;
	size_t prefix = 0;

	forget_durable(disk);
	if (style == PREFIX || (style >= SUBSET && disk->model != FILES_POSIX))
		prefix = (size_t)(pcg32_next64(&random) % (disk->operation_count + 1));
	bool subset = style >= SUBSET && disk->model == FILES_POSIX;
	for (size_t i = disk->operation_count; i-- > prefix;) {
		const struct operation *operation = &disk->operations[i];
		bool lost = !(subset && pcg32_below(&random, 2)) && revert(operation, losses);
		if (!lost && operation->barrier)
			break;
	}
	if (prefix > 0)
		disk->committed = disk->operations[prefix - 1].sequence;
	while (disk->operation_count > 0)
		operation_free(&disk->operations[--disk->operation_count]);
	disk->operations_after_pruning = 0;
}

static void report_loss(const struct inode *inode, struct undo_loss loss, struct text *losses)
{
	if (loss.lost_sectors == 0 && loss.size == loss.old_size)
		return;
	text_add(losses, "lost %" PRIu64 " of %" PRIu64 " unsynced sector writes in ",
		 loss.lost_sectors, loss.sectors);
	add_path(losses, inode, NULL);
	if (loss.size != loss.old_size)
		text_add(losses, "; its size went from %" PRId64 " to %" PRId64, loss.old_size,
			 loss.size);
	text_add(losses, "\n");
}

/* Puts the file's path before each line of `changes`, which it frees. */
static void list_lost_writes(const struct inode *inode, struct text changes)
{
	for (char *rest = changes.bytes, *line; (line = strsep(&rest, "\n")) && *line;) {
		add_path(inode->disk->lost_writes, inode, NULL);
		text_add(inode->disk->lost_writes, ": %s\n", line);
	}
	free(changes.bytes);
}

void journal_power_cut(struct disk *disk, uint64_t seed, struct text *losses)
{
	cut_operations(disk, seed, losses);
	for (struct inode *inode = disk->inodes; inode; inode = inode->older) {
		if (inode->volume != VOLUME_DISK || !S_ISREG(inode->mode))
			continue;
		struct pcg32 random = pcg32_seeded(seed + inode->number, inode->number);
		struct undo_loss loss = content_power_cut(&inode->content,
							  seed ? pcg32_next64(&random) | 1 : 0);
		if (losses)
			report_loss(inode, loss, losses);
		list_lost_writes(inode, loss.changes);
		if (loss.oldest && loss.oldest < inode->replaced_at)
			loss.effects = 1u << FILES_LOST_REPLACEMENT;
		for (enum files_effect effect = 0; effect < FILES_EFFECTS; effect++)
			if (loss.effects >> effect & 1)
				journal_observe(effect, inode, NULL);
	}
}
