/* Copies the disk of one file system to another. The cost depends on the number of files, and not
 * on their size, because contents are shared until they change. */
#include "sim/supervisor/files/files.h"

#include <assert.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/supervisor/files/node.h"

/* The files with several names that have been copied so far. */
struct hard_links {
	struct hard_link {
		const struct inode *original;
		struct inode *copy;
	} * list;
	size_t count;
};

void files_freeze(struct files *files)
{
	files_process_crash(files);
	files_sync_all(files);
	for (struct inode *inode = files->disk.inodes; inode; inode = inode->older)
		content_compact(&inode->content);
}

static void copy_attributes(struct inode *copy, const struct inode *original)
{
	copy->mode = original->mode;
	copy->access_time = original->access_time;
	copy->modify_time = original->modify_time;
	copy->change_time = original->change_time;
}

/* Copies anything but a directory. */
static void copy_file(struct inode *directory, const struct entry *entry, struct hard_links *links)
{
	const struct inode *original = entry->inode;

	for (size_t i = 0; original->links > 1 && i < links->count; i++)
		if (links->list[i].original == original) {
			inode_set_entry(directory, entry->name, links->list[i].copy);
			return;
		}
	struct inode *copy = inode_add(directory, entry->name, VOLUME_DISK, original->mode);

	copy_attributes(copy, original);
	content_copy(&copy->content, &original->content);
	if (original->text.size > 0)
		text_append(&copy->text, original->text.bytes, original->text.size);
	if (original->links > 1) {
		links->list = array_reserve(links->list, links->count, 1, sizeof(*links->list));
		links->list[links->count++] = (struct hard_link){original, copy};
	}
}

/* Other volumes are only searched for the folders of the disk. Exposed host files stay in place. */
static void copy_entries(struct inode *directory, const struct inode *original,
			 struct hard_links *links)
{
	for (size_t i = 0; i < original->entry_count; i++) {
		const struct entry *entry = &original->entries[i];
		struct inode *present = inode_entry(directory, entry->name);
		bool on_disk = entry->inode->volume == VOLUME_DISK;

		if (present ? present->volume != entry->inode->volume : !on_disk)
			continue;
		if (!S_ISDIR(entry->inode->mode)) {
			if (on_disk)
				copy_file(directory, entry, links);
			continue;
		}
		if (on_disk && (!present || !S_ISDIR(present->mode)))
			present = inode_add(directory, entry->name, VOLUME_DISK, S_IFDIR);
		if (on_disk)
			copy_attributes(present, entry->inode);
		copy_entries(present, entry->inode, links);
	}
}

void files_copy(struct files *files, const struct files *original)
{
	struct hard_links links = {0};

	assert(files != original);
	copy_entries(files->disk.root, original->disk.root, &links);
	free(links.list);
}
