/*
 * See seed_cache.h. Other supervisors may be reading from an entry, so the shared file only grows.
 * Once it is full, each supervisor uses a private file, which it empties when that is full too.
 *
 * An entry is its head, an archive and its key. The head is written last, so an entry of a writer
 * that was killed does not count.
 */
#include "sim/supervisor/seed_cache.h"

#include <assert.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/array.h"
#include "sim/supervisor/host/memory_file.h"

enum { SHARED_BYTES = 1 << 30, PRIVATE_BYTES = 256 << 20, PAGE = 4096, STAT_BLOCK = 512 };

struct head {
	int64_t end; /* Where the next entry starts. It is 0 after the last one. */
	int64_t index_offset;
	size_t index_bytes;
	/* The key follows the index. It has the settings, the lookups, an empty string, and each
	 * input with its path after it. */
	size_t key_bytes;
};

static int shared_file = -1, private_file = -1;
static unsigned archives_in_use;

void seed_cache_share(int descriptor)
{
	if (memory_file_inherit(descriptor))
		shared_file = descriptor;
}

static struct head head_at(int fd, int64_t offset)
{
	struct head head;

	memory_file_read(fd, &head, sizeof(head), offset);
	return head;
}

/* ---- Finding --------------------------------------------------------------------------------- */

/* Reads the input at `*at`, and advances that. */
static struct files_input take_input(const char **at)
{
	struct files_input input;

	memcpy(&input, *at, sizeof(input));
	input.path = *at + sizeof(input);
	*at = input.path + strlen(input.path) + 1;
	return input;
}

/* If the key is valid, its inputs become those of the current run. */
static bool use_key(const char *key, size_t size, const char *settings)
{
	const char *inputs = key + strlen(key) + 1, *end = key + size;
	bool valid = strcmp(key, settings) == 0;

	for (; valid && *inputs; inputs += strlen(inputs) + 1)
		valid = files_lookup_is_current(inputs);
	inputs++;
	for (const char *at = inputs; valid && at < end;) {
		struct files_input input = take_input(&at);

		valid = files_input_is_current(&input);
	}
	for (const char *at = inputs; valid && at < end;) {
		struct files_input input = take_input(&at);

		files_repeat_input(&input);
	}
	return valid;
}

static bool find_in(int fd, const char *settings, struct files_archive *archive)
{
	bool found = false;

	if (fd < 0)
		return false;
	memory_file_lock(fd, F_RDLCK);
	for (struct head head = {0}; !found && (head = head_at(fd, head.end)).end;) {
		char *key = array_new(head.key_bytes, 1);

		memory_file_read(fd, key, head.key_bytes,
				 head.index_offset + (int64_t)head.index_bytes);
		found = use_key(key, head.key_bytes, settings);
		*archive = (struct files_archive){fd, head.index_offset, head.index_bytes};
		free(key);
	}
	memory_file_lock(fd, F_UNLCK);
	return found;
}

bool seed_cache_find(const char *settings, struct files_archive *archive)
{
	bool found = find_in(shared_file, settings, archive) ||
		     find_in(private_file, settings, archive);

	archives_in_use += found;
	return found;
}

/* ---- Adding ---------------------------------------------------------------------------------- */

static bool has_room(int fd, int64_t bytes_max)
{
	struct stat status;

	return fstat(fd, &status) == 0 && status.st_blocks * STAT_BLOCK < bytes_max;
}

/* Returns -1 if the supervisor has too many descriptors. */
static int file_for_new_entry(void)
{
	if (has_room(shared_file, SHARED_BYTES))
		return shared_file;
	if (private_file < 0)
		private_file = memory_file_new();
	else if (!archives_in_use && !has_room(private_file, PRIVATE_BYTES))
		memory_file_resize(private_file, 0);
	return private_file;
}

bool seed_cache_add(const char *settings, const struct text *lookups,
		    const struct files_input *inputs, size_t count, struct files *files,
		    struct files_archive *archive)
{
	const int fd = file_for_new_entry();
	struct text key = {0};
	int64_t start = 0;

	if (fd < 0)
		return false;
	text_append(&key, settings, strlen(settings) + 1);
	if (lookups->size > 0)
		text_append(&key, lookups->bytes, lookups->size);
	text_append(&key, "", 1);
	for (size_t i = 0; i < count; i++) {
		text_append(&key, &inputs[i], sizeof(*inputs));
		text_append(&key, inputs[i].path, strlen(inputs[i].path) + 1);
	}
	memory_file_lock(fd, F_WRLCK);
	for (int64_t next; (next = head_at(fd, start).end);)
		start = next;
	memory_file_resize(fd, start);
	*archive = files_archive(files, fd, start + PAGE);
	const int64_t key_offset = archive->index_offset + (int64_t)archive->index_bytes;
	const struct head head = {(key_offset + (int64_t)key.size + PAGE - 1) / PAGE * PAGE,
				  archive->index_offset, archive->index_bytes, key.size};

	memory_file_write(fd, key.bytes, key.size, key_offset);
	memory_file_write(fd, &head, sizeof(head), start);
	memory_file_lock(fd, F_UNLCK);
	free(key.bytes);
	archives_in_use++;
	return true;
}

void seed_cache_release(void)
{
	assert(archives_in_use > 0);
	archives_in_use--;
}
