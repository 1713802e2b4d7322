/*
 * Stores a disk in a memory file, and makes copies of it. The archive has the sparse contents of
 * each file, and then an index. A copy costs only the index, because its files read from the
 * archive until they change.
 */
#include "sim/supervisor/files/files.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/host/memory_file.h"

/* An entry of the index. Its name, its text, its ranges of pages and its own entries follow. */
struct record {
	enum volume volume;
	mode_t mode;
	int64_t access_time, modify_time, change_time;
	int64_t offset, size; /* Of its contents in the memory file. */
	uint64_t link;        /* Of a file with several names: its inode number. Otherwise 0. */
	size_t name_bytes, text_bytes, page_ranges, entries_bytes;
};

/* ---- Writing --------------------------------------------------------------------------------- */

struct writer {
	int fd;
	int64_t end; /* Of the contents so far. */
	struct text index;
};

static void write_entries(struct writer *writer, const struct inode *directory);

/* Other volumes are only searched for the folders of the disk. */
static void write_entry(struct writer *writer, const struct entry *entry)
{
	const struct inode *inode = entry->inode;
	const struct ranges *pages = &inode->content.pages;
	const size_t start = writer->index.size;
	struct record record = {inode->volume,
				inode->mode,
				inode->access_time,
				inode->modify_time,
				inode->change_time,
				.offset = writer->end,
				.size = inode->content.size,
				.link = inode->links > 1 && !S_ISDIR(inode->mode) ? inode->number
										  : 0,
				.name_bytes = strlen(entry->name) + 1,
				.text_bytes = inode->text.size,
				.page_ranges = pages->count};

	if (inode->volume != VOLUME_DISK && !S_ISDIR(inode->mode))
		return;
	text_append(&writer->index, &record, sizeof(record));
	text_append(&writer->index, entry->name, record.name_bytes);
	if (record.text_bytes > 0)
		text_append(&writer->index, inode->text.bytes, record.text_bytes);
	if (pages->count > 0)
		text_append(&writer->index, pages->list, pages->count * sizeof(*pages->list));
	if (record.size > 0)
		memory_file_copy(writer->fd, writer->end, inode->content.fd, 0, record.size);
	writer->end += (record.size + DISK_PAGE - 1) / DISK_PAGE * DISK_PAGE;
	const size_t entries_start = writer->index.size;

	write_entries(writer, inode);
	record.entries_bytes = writer->index.size - entries_start;
	memcpy(writer->index.bytes + start, &record, sizeof(record));
	if (inode->volume != VOLUME_DISK && !record.entries_bytes)
		writer->index.size = start;
}

static void write_entries(struct writer *writer, const struct inode *directory)
{
	for (size_t i = 0; i < directory->entry_count; i++)
		write_entry(writer, &directory->entries[i]);
}

struct files_archive files_archive(struct files *files, int fd, int64_t offset)
{
	struct writer writer = {fd, offset, {0}};

	assert(offset % DISK_PAGE == 0);
	files_process_crash(files);
	files_sync_all(files);
	write_entries(&writer, files->disk.root);
	memory_file_write(fd, writer.index.bytes, writer.index.size, writer.end);
	free(writer.index.bytes);
	return (struct files_archive){fd, writer.end, writer.index.size};
}

/* ---- Reading --------------------------------------------------------------------------------- */

struct reader {
	int fd;
	struct hard_link { /* The files with several names that exist so far. */
		uint64_t link;
		struct inode *inode;
	} * links;
	size_t link_count;
};

static void set_attributes(struct inode *inode, const struct record *record)
{
	inode->mode = record->mode;
	inode->access_time = record->access_time;
	inode->modify_time = record->modify_time;
	inode->change_time = record->change_time;
}

/* Adds anything but a directory. `name` is in the index. */
static void add_file(struct reader *reader, struct inode *directory, const struct record *record,
		     const char *name)
{
	const char *text = name + record->name_bytes;

	for (size_t i = 0; record->link && i < reader->link_count; i++)
		if (reader->links[i].link == record->link) {
			inode_set_entry(directory, name, reader->links[i].inode);
			return;
		}
	struct inode *inode = inode_add(directory, name, VOLUME_DISK, record->mode);
	struct ranges pages = {array_new(record->page_ranges + 1, sizeof(struct range)),
			       record->page_ranges, 0};

	set_attributes(inode, record);
	memcpy(pages.list, text + record->text_bytes, pages.count * sizeof(*pages.list));
	content_borrow(&inode->content, reader->fd, record->offset, record->size, &pages);
	free(pages.list);
	if (record->text_bytes > 0)
		text_append(&inode->text, text, record->text_bytes);
	if (record->link) {
		reader->links = array_reserve(reader->links, reader->link_count, 1,
					      sizeof(*reader->links));
		reader->links[reader->link_count++] = (struct hard_link){record->link, inode};
	}
}

/* Exposed host files stay in place. */
static void add_entries(struct reader *reader, struct inode *directory, const char *at, size_t size)
{
	for (const char *end = at + size; at < end;) {
		struct record record;

		memcpy(&record, at, sizeof(record));
		const char *name = at + sizeof(record);
		const char *entries = name + record.name_bytes + record.text_bytes +
				      record.page_ranges * sizeof(struct range);
		struct inode *present = inode_entry(directory, name);
		bool on_disk = record.volume == VOLUME_DISK;

		at = entries + record.entries_bytes;
		assert(at <= end);
		if (present ? present->volume != record.volume : !on_disk)
			continue;
		if (!S_ISDIR(record.mode)) {
			add_file(reader, directory, &record, name);
			continue;
		}
		if (on_disk && (!present || !S_ISDIR(present->mode)))
			present = inode_add(directory, name, VOLUME_DISK, S_IFDIR);
		if (on_disk)
			set_attributes(present, &record);
		add_entries(reader, present, entries, record.entries_bytes);
	}
}

void files_unpack(struct files *files, struct files_archive archive)
{
	struct reader reader = {.fd = archive.fd};
	char *index = array_new(archive.index_bytes + 1, 1);

	memory_file_read(archive.fd, index, archive.index_bytes, archive.index_offset);
	add_entries(&reader, files->disk.root, index, archive.index_bytes);
	free(reader.links);
	free(index);
}
