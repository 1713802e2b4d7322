/*
 *     file_changes SEED
 *
 * Makes a seeded sequence of changes and syncs in the working directory, and prints each result.
 * test_real_disks.c then cuts the power.
 */
#include <sys/mman.h>
#include <time.h>

#include "file_changes.h"
#include "file_helpers.h"

enum { PAGE = 4096, TICK_NS = 4000000 };

static unsigned long random_state;
static char data[CHANGES_FILE_MAX];

static long below(long limit)
{
	random_state = random_state * 6364136223846793005u + 1442695040888963407u;
	return (long)((random_state >> 32) * (unsigned long)limit >> 32);
}

static const char *random_file(void)
{
	return changed_paths[below(3) ? below(2) : below(CHANGES_FILES)];
}

static const char *random_directory(void)
{
	return changed_paths[CHANGES_FILES + below(2)];
}

static long random_offset(void)
{
	return below(3) ? below(CHANGES_FILE_MAX) : below(CHANGES_FILE_MAX / PAGE) * PAGE;
}

/* Returns the size of a range that starts at `from`, and stays within the largest file. */
static long random_size(long from)
{
	long size = 1 + below(below(2) ? 600 : 2 * PAGE);

	return size < CHANGES_FILE_MAX - from ? size : CHANGES_FILE_MAX - from;
}

/* Returns just after the start of a tick, at which time stamps differ from all earlier ones. */
static void await_tick(void)
{
	struct timespec start, now;

	clock_gettime(CLOCK_REALTIME, &start);
	do {
		clock_gettime(CLOCK_REALTIME, &now);
		nanosleep(&(struct timespec){0, TICK_NS - now.tv_nsec % TICK_NS}, NULL);
		clock_gettime(CLOCK_REALTIME_COARSE, &now);
	} while (now.tv_sec == start.tv_sec ? now.tv_nsec <= start.tv_nsec
					    : now.tv_sec < start.tv_sec);
}

static int open_file(int flags)
{
	const char *path = random_file();

	dprintf(1, "%s, flags %#o: ", path, (unsigned)flags);
	return open(path, O_RDWR | flags, 0644);
}

static void write_file(void)
{
	static const int flags[] = {0, 0, 0, 0, 0, O_TRUNC, O_DSYNC, O_DSYNC, O_SYNC};
	int fd = open_file(O_CREAT | flags[below(sizeof(flags) / sizeof(*flags))]);
	long end = lseek(fd, 0, SEEK_END), from = random_offset();

	if (end > 0 && below(3))
		from = end < CHANGES_FILE_MAX && below(2) ? end : below(end);
	long size = random_size(from);
	dprintf(1, "'%c' at %ld: ", data[0], from);
	SHOW(pwrite(fd, data, (size_t)size, from));
	close(fd);
}

static void store_and_sync(int fd, long from)
{
	char *mapping = mmap(NULL, CHANGES_FILE_MAX, PROT_WRITE, MAP_SHARED, fd, 0);

	if (from < lseek(fd, 0, SEEK_END))
		mapping[from] = data[0];
	SHOW(msync(mapping + from / PAGE * PAGE, PAGE, MS_SYNC));
	munmap(mapping, CHANGES_FILE_MAX);
}

/* sync_file_range() stands for the writeback that Linux may start at any time. */
static void change_file(void)
{
	enum {
		WRITE_BACK = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE |
			     SYNC_FILE_RANGE_WAIT_AFTER
	};
	int fd = open_file(0);
	long from = random_offset(), size = random_size(from);

	dprintf(1, "from %ld, size %ld: ", from, size);
	switch (fd < 0 ? -1 : below(15)) {
	case -1: SHOW(fd); break;
	case 0:
	case 1:
	case 2: SHOW(ftruncate(fd, from)); break;
	case 3: SHOW(fallocate(fd, 0, from, size)); break;
	case 4: SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, from, size)); break;
	case 5: SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, from, size)); break;
	case 6:
	case 7: SHOW(fsync(fd)); break;
	case 8:
	case 9: SHOW(fdatasync(fd)); break;
	case 10: store_and_sync(fd, from); break;
	case 11: SHOW(sync_file_range(fd, from, size, WRITE_BACK)); break;
	case 12: SHOW(fallocate(fd, FALLOC_FL_ZERO_RANGE, from, size)); break;
	default: SHOW(sync_file_range(fd, 0, 0, WRITE_BACK));
	}
	close(fd);
}

static void change_name(void)
{
	const char *from = random_file(), *to = random_file();

	dprintf(1, "from %s, to %s: ", from, to);
	switch (below(5)) {
	case 0: SHOW(link(from, to)); break;
	case 1: SHOW(unlink(from)); break;
	case 2: SHOW(renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_EXCHANGE)); break;
	default: SHOW(rename(from, to));
	}
}

/* XFS has its own error for a directory that is not empty, so only success is printed. */
static void change_directory(void)
{
	const char *from = random_directory(), *to = random_directory();
	int fd = open(below(2) ? "." : from, O_RDONLY);

	dprintf(1, "from %s, to %s: ", from, to);
	switch (below(5)) {
	case 0: SHOW(mkdir(from, 0755)); break;
	case 1: SHOW(rmdir(from) == 0); break;
	case 2: SHOW(rename(from, to) == 0); break;
	default: SHOW(fsync(fd));
	}
	close(fd);
}

int main(int argc, char **argv)
{
	static void (*const changes[])(void) = {
		write_file,  write_file,  write_file,  write_file,  change_file,      change_file,
		change_file, change_file, change_name, change_name, change_directory, await_tick};

	if (argc != 2)
		return 2;
	random_state = strtoul(argv[1], NULL, 10) * 0x9e3779b97f4a7c15u;
	await_tick();
	memset(data, '.', sizeof(data));
	SHOW(mkdir("d", 0755));
	for (int i = 0; i < 2; i++) {
		int fd = open(changed_paths[i], O_RDWR | O_CREAT, 0644);
		SHOW(write(fd, data, (size_t)below(CHANGES_FILE_MAX)));
		close(fd);
	}
	SHOW(syncfs(open(".", O_RDONLY)));
	for (long i = 0, count = 3 + below(12); i < count; i++) {
		memset(data, 'a' + (int)i, sizeof(data));
		changes[below(sizeof(changes) / sizeof(*changes))]();
	}
	return 0;
}
