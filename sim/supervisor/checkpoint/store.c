/* See store.h. An extent is a struct range and its bytes. An empty one ends the copy. */
#include "sim/supervisor/checkpoint/store.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <unistd.h>

enum { PAGE = 4096, PAGES_PER_QUERY = 4096 };

static bool save_extent(struct store *store, int fd, struct range extent)
{
	size_t size = (size_t)(extent.to - extent.from);

	if (sizeof(extent) + size > store->capacity - store->size)
		return false;
	char *bytes = mempcpy(store->bytes + store->size, &extent, sizeof(extent));

	store->size += sizeof(extent) + size;
	return !size || pread(fd, bytes, size, extent.from) == (ssize_t)size;
}

/* Writes the extent at `*position`, and advances that. Returns false after an error. */
static bool restore_extent(const struct store *store, size_t *position, int fd,
			   struct range *extent)
{
	memcpy(extent, store->bytes + *position, sizeof(*extent));
	const char *bytes = store->bytes + *position + sizeof(*extent);
	size_t size = (size_t)(extent->to - extent->from);

	*position += sizeof(*extent) + size;
	return !size || pwrite(fd, bytes, size, extent->from) == (ssize_t)size;
}

/* ---- Files ----------------------------------------------------------------------------------- */

bool store_save_file(struct store *store, int fd, struct range range)
{
	for (struct range extent = {0, range.from}; extent.to < range.to;) {
		extent.from = lseek(fd, extent.to, SEEK_DATA);
		if (extent.from < 0 && errno != ENXIO)
			return false;
		if (extent.from < 0 || extent.from >= range.to)
			break;
		extent.to = lesser(lseek(fd, extent.from, SEEK_HOLE), range.to);
		if (extent.to <= extent.from || !save_extent(store, fd, extent))
			return false;
	}
	return save_extent(store, fd, (struct range){range.to, range.to});
}

bool store_restore_file(const struct store *store, size_t position, int fd, struct range range)
{
	struct range extent;

	for (int64_t done = range.from; done < range.to; done = extent.to) {
		if (!restore_extent(store, &position, fd, &extent))
			return false;
		/* A hole at the end of a file includes the rest of its last page. */
		int64_t end = (extent.from + PAGE - 1) / PAGE * PAGE;

		if (done < extent.from && fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
						    done, end - done) != 0)
			return false;
	}
	return true;
}

/* ---- Mappings -------------------------------------------------------------------------------- */

static int open_memory(const struct frozen *process)
{
	char path[32];

	snprintf(path, sizeof(path), "/proc/%d/mem", process->id);
	return open(path, O_RDWR | O_CLOEXEC);
}

/* Sets the lowest bit for each page that may hold data. A page in swap looks like a hole. */
static bool find_used_pages(const struct frozen *process, int64_t address, int64_t count,
			    unsigned char used[PAGES_PER_QUERY])
{
	const uint64_t arguments[CALL_ARGUMENTS] = {(uint64_t)address, (uint64_t)count * PAGE,
						    (uintptr_t)used};
	struct sysinfo host;

	if (frozen_call(process, SYS_mincore, arguments) != 0 || sysinfo(&host) != 0)
		return false;
	if (host.freeswap != host.totalswap)
		memset(used, 1, PAGES_PER_QUERY);
	return true;
}

bool store_save_mapping(struct store *store, const struct frozen *process, struct range addresses)
{
	unsigned char used[PAGES_PER_QUERY]; /* The process has the supervisor's stack too. */
	int fd = open_memory(process);
	bool saved = fd >= 0;

	for (int64_t at = addresses.from; saved && at < addresses.to;
	     at += (int64_t)PAGES_PER_QUERY * PAGE) {
		int64_t count = lesser(PAGES_PER_QUERY, (addresses.to - at) / PAGE);

		saved = find_used_pages(process, at, count, used);
		for (int64_t first = 0, end; saved && first < count; first = end + 1) {
			for (end = first; end < count && used[end] & 1;)
				end++;
			saved = end == first ||
				save_extent(store, fd,
					    (struct range){at + first * PAGE, at + end * PAGE});
		}
	}
	if (fd >= 0)
		close(fd);
	return saved && save_extent(store, -1, (struct range){addresses.to, addresses.to});
}

bool store_restore_mapping(const struct store *store, size_t position, const struct frozen *process,
			   struct range addresses)
{
	const uint64_t remove[CALL_ARGUMENTS] = {
		(uint64_t)addresses.from, (uint64_t)(addresses.to - addresses.from), MADV_REMOVE};
	int fd = open_memory(process);
	bool restored = fd >= 0 && frozen_call(process, SYS_madvise, remove) == 0;

	for (struct range extent = {0}; restored && extent.to < addresses.to;)
		restored = restore_extent(store, &position, fd, &extent);
	if (fd >= 0)
		close(fd);
	return restored;
}
