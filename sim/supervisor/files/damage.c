/*
 * Damage to a file: the fault `rot`.
 *
 * Random damage should hit data on which the server relies. It therefore prefers written files that
 * are also synced or read, which leaves out most configuration and log files. It also hits a
 * nonzero byte, because logs are often preallocated and pages padded.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/supervisor/files/faults.h"

void damage_note_visible(struct files *files)
{
	if (!files->damage_visible)
		files->setup.met_damage();
	files->damage_visible = true;
}

void damage_note_mapping(struct files *files, struct inode *inode)
{
	inode->was_mapped = true;
	if (inode->damage.to > 0)
		damage_note_visible(files);
}

void damage_note_writer(struct inode *inode, const struct process *process, bool maps)
{
	const struct files_setup *setup = &node_files(process->machine)->setup;

	if (!inode->was_written && setup->stores_data)
		inode->was_written = setup->stores_data(process, maps);
}

void damage_note_syncs(struct inode *inode)
{
	const struct content *content = &inode->content;

	if (content->log.first == content->log.count &&
	    content->abandoned.first == content->abandoned.count)
		inode->durable_damage = inode->damage;
}

/* One range cannot have a gap, so a write into its middle changes nothing. */
void damage_note_overwrite(struct inode *inode, struct range bytes)
{
	struct range *damage = &inode->damage;

	assert(bytes.from <= bytes.to);
	if (bytes.from <= damage->from)
		damage->from = greater(damage->from, bytes.to);
	else if (bytes.to >= damage->to)
		damage->to = lesser(damage->to, bytes.from);
	if (damage->from >= damage->to)
		*damage = (struct range){0};
}

bool files_damage_was_visible(const struct files *files)
{
	return files->damage_visible;
}

/* Returns the offset of the byte to damage, or -1 if the file has none. */
static int64_t select_byte(const struct content *content, const struct files_damage *damage)
{
	uint64_t count;

	if (damage->offset >= 0)
		return damage->offset < content->size ? damage->offset : -1;
	content_find_nonzero(content, UINT64_MAX, &count);
	uint64_t index = (uint64_t)((uint128_t)count * damage->position >> 32);

	return count ? content_find_nonzero(content, index - (index == count), &count) : -1;
}

/* Returns the changed bytes, or the first one of a truncation. */
static struct range apply(struct content *content, const struct files_damage *damage,
			  int64_t offset, struct text *description)
{
	unsigned char bytes[DISK_PAGE] = {0};
	int64_t block = offset - offset % DISK_PAGE;
	int64_t block_size = lesser(DISK_PAGE, content->size - block);

	switch (damage->kind) {
	case FILES_FLIP:
		content_read(content, bytes, 1, offset);
		bytes[0] ^= (unsigned char)(1U << damage->bit);
		content_corrupt(content, bytes, 1, offset);
		text_add(description, "flipped bit %u of byte %" PRId64 " of", damage->bit, offset);
		break;
	case FILES_ZERO:
		content_corrupt(content, bytes, (size_t)block_size, block);
		text_add(description, "zeroed bytes %" PRId64 " to %" PRId64 " of", block,
			 block + block_size - 1);
		return (struct range){block, block + block_size};
	case FILES_TRUNCATE:
		text_add(description, "cut off bytes %" PRId64 " to %" PRId64 " of", offset,
			 content->size - 1);
		content_corrupt(content, NULL, 0, offset);
		break;
	}
	return (struct range){offset, offset + 1};
}

enum { RANK_UNUSED, RANK_WRITTEN, RANK_SYNCED, RANK_DATA };

static unsigned rank_of(const struct inode *inode)
{
	if (inode->sync_history == SYNCED_WRITES || (inode->was_written && inode->was_read))
		return RANK_DATA;
	return inode->sync_history ? RANK_SYNCED : inode->was_written ? RANK_WRITTEN : RANK_UNUSED;
}

static bool is_named_file(const struct inode *inode)
{
	return inode->volume == VOLUME_DISK && S_ISREG(inode->mode) && inode->parent;
}

/* Unlike the size or the calls of write(), this also measures preallocated and mapped logs. */
static uint64_t nonzero_bytes(const struct inode *inode)
{
	uint64_t count;

	content_find_nonzero(&inode->content, UINT64_MAX, &count);
	return count;
}

void files_begin_growth(struct files *files)
{
	for (struct inode *inode = files->disk.inodes; inode; inode = inode->older)
		if (is_named_file(inode))
			inode->initial_bytes = nonzero_bytes(inode);
}

/* Returns the index of a file, weighted by growth. If none has grown, returns `choice`. */
static size_t select_by_growth(struct inode *const *inodes, size_t count, uint32_t choice)
{
	uint64_t *sums = array_new(count + 1, sizeof(*sums)), total = 0;
	size_t index = 0;

	for (size_t i = 0; i < count; i++) {
		const uint64_t bytes = nonzero_bytes(inodes[i]);

		total += bytes > inodes[i]->initial_bytes ? bytes - inodes[i]->initial_bytes : 0;
		sums[i] = total;
	}
	while (total && sums[index] <= (uint128_t)total * choice >> 32)
		index++;
	free(sums);
	return total ? index : choice;
}

/* Damages one of the matching files that have at least this rank. */
static struct inode *damage_one(struct files *files, const struct files_damage *damage,
				unsigned rank, struct text *description)
{
	struct inode **matches = NULL, *damaged = NULL;
	size_t count = 0;

	for (struct inode *inode = files->disk.inodes; inode; inode = inode->older) {
		if (!is_named_file(inode) || rank_of(inode) < rank ||
		    !file_faults_match(damage->pattern, inode))
			continue;
		matches = array_reserve(matches, count, 1, sizeof(*matches));
		matches[count++] = inode;
	}
	const size_t first = damage->by_growth ? select_by_growth(matches, count, damage->choice)
					       : damage->choice;

	for (size_t i = 0; i < count && !damaged; i++) {
		struct inode *inode = matches[(first + i) % count];
		int64_t offset = select_byte(&inode->content, damage);

		if (offset < 0 || content_descriptor(&inode->content) < 0)
			continue;
		struct range bytes = apply(&inode->content, damage, offset, description);

		if (inode->damage.to)
			bytes = (struct range){lesser(bytes.from, inode->damage.from),
					       greater(bytes.to, inode->damage.to)};
		inode->damage = inode->durable_damage = bytes;
		damaged = inode;
	}
	free(matches);
	return damaged;
}

bool files_damage(struct files *files, const struct files_damage *damage, struct text *path,
		  struct text *description)
{
	assert(damage->bit < 8);
	if (files->faults_suspended)
		return false;
	unsigned rank = *damage->pattern ? RANK_UNUSED : RANK_DATA;
	struct inode *inode;

	while (!(inode = damage_one(files, damage, rank, description)) && rank > RANK_WRITTEN)
		rank--;
	if (!inode)
		return false;
	if (inode->was_mapped || damage->kind == FILES_TRUNCATE)
		damage_note_visible(files);
	inode_path(inode, path);
	text_add(description, " %s", path->bytes);
	return true;
}
