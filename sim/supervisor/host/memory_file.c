#include "sim/supervisor/host/memory_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/supervisor/carrier/reopen.h"
#include "sim/supervisor/host/ranges.h"

/* Descriptors that stay free for the rest of the supervisor. */
enum { SPARE_DESCRIPTORS = 128 };

/* The message lets the simulator recognize a limit of the host, such as `ulimit -f`. */
[[noreturn]] static void fail(void)
{
	perror("cannot store a simulated file");
	out_of_memory();
}

static int64_t call(long number, int fd, uint64_t first, uint64_t second, uint64_t third)
{
	return reopen_call(number, fd, O_RDWR, (uint64_t[]){first, second, third});
}

int memory_file_new(void)
{
	struct rlimit limit;

	carrier_go_home();
	int fd = memfd_create(MEMORY_FILE_NAME, MFD_CLOEXEC);

	if (fd < 0 || getrlimit(RLIMIT_NOFILE, &limit) != 0 ||
	    (rlim_t)fd + SPARE_DESCRIPTORS < limit.rlim_cur)
		return fd;
	close(fd);
	return -1;
}

bool memory_file_inherit(int fd)
{
	return fcntl(fd, F_GET_SEALS) >= 0 && fcntl(fd, F_SETFD, FD_CLOEXEC) == 0;
}

void memory_file_lock(int fd, short type)
{
	carrier_go_home();
	while (fcntl(fd, F_SETLKW, &(struct flock){.l_type = type}) != 0 && errno == EINTR)
		;
}

void memory_file_close(int fd)
{
	reopen_close(fd);
}

void memory_file_read(int fd, void *bytes, size_t size, int64_t offset)
{
	int64_t done = call(SYS_pread64, fd, (uintptr_t)bytes, size, (uint64_t)offset);

	if (done < 0)
		fail();
	memset((char *)bytes + done, 0, size - (size_t)done);
}

void memory_file_write(int fd, const void *bytes, size_t size, int64_t offset)
{
	/* A short write sets no errno, but the next one does. */
	for (size_t done = 0; done < size;) {
		int64_t count = call(SYS_pwrite64, fd, (uintptr_t)bytes + done, size - done,
				     (uint64_t)offset + done);

		if (count <= 0)
			fail();
		done += (size_t)count;
	}
}

void memory_file_resize(int fd, int64_t size)
{
	if (call(SYS_ftruncate, fd, (uint64_t)size, 0, 0) != 0)
		fail();
}

void memory_file_copy(int to, int64_t to_offset, int from, int64_t from_offset, int64_t size)
{
	enum { CHUNK = 1 << 16 };
	static const unsigned char zeros[CHUNK];
	static unsigned char chunk[CHUNK];
	const int64_t end = from_offset + size;

	for (int64_t at = from_offset; (at = memory_file_skip_hole(from, at, end)) < end;) {
		size_t count = (size_t)lesser(CHUNK,
					      lesser(memory_file_skip_data(from, at), end) - at);

		memory_file_read(from, chunk, count, at);
		if (memcmp(chunk, zeros, count) != 0)
			memory_file_write(to, chunk, count, to_offset + at - from_offset);
		at += (int64_t)count;
	}
}

void memory_file_zero(int fd, int64_t from, int64_t to)
{
	if (from < to && call(SYS_fallocate, fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
			      (uint64_t)from, (uint64_t)(to - from)) != 0)
		fail();
}

int64_t memory_file_skip_hole(int fd, int64_t from, int64_t to)
{
	if (from >= to)
		return to;
	int64_t data = call(SYS_lseek, fd, (uint64_t)from, SEEK_DATA, 0);
	if (data < 0)
		return errno == ENXIO ? to : from;
	return data < to ? data : to;
}

int64_t memory_file_skip_data(int fd, int64_t from)
{
	int64_t hole = call(SYS_lseek, fd, (uint64_t)from, SEEK_HOLE, 0);

	if (hole <= from)
		fail();
	return hole;
}
