/*
 * See reopen.h. A carrier reopens a descriptor through /proc at its first use, and keeps the copy
 * in a direct-mapped cache. The copies have high numbers, because the number of the lowest free
 * descriptor reaches the stack of the next program that the carrier executes.
 */
#include "sim/supervisor/carrier/reopen.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sim/supervisor/carrier/switch.h"

/* Entry i of `copy_of` describes the real descriptor FIRST_COPY + i. It is one of these values, or
 * the supervisor's descriptor, which is never 0. */
enum { NO_COPY = 0, STALE_COPY = -1, FIRST_COPY = 64 };

bool reopen_path(int host_fd, char *path, size_t capacity)
{
	static char own_id[16]; /* In a container, it may differ from getpid(). */

	if (!own_id[0] && readlink("/proc/self", own_id, sizeof(own_id) - 1) <= 0)
		return false;
	snprintf(path, capacity, "/proc/%s/fd/%d", own_id, host_fd);
	return true;
}

/* Returns false if the carrier cannot have a copy. */
static bool make_copy(struct carrier *carrier, int host_fd, int access, unsigned slot)
{
	char path[64];

	if (!reopen_path(host_fd, path, sizeof(path)) || carrier_current() != carrier)
		return false;
	long opened = GATE(SYS_openat, (uint64_t)AT_FDCWD, (uintptr_t)path, (uint64_t)access);

	if (opened < 0)
		return false;
	bool moved = GATE(SYS_dup3, (uint64_t)opened, FIRST_COPY + slot, O_CLOEXEC) >= 0;

	GATE(SYS_close, (uint64_t)opened);
	if (moved)
		carrier->files.copy_of[slot] = host_fd;
	return moved;
}

long reopen_call(long number, int host_fd, int access, const uint64_t arguments[3])
{
	struct carrier *carrier = carrier_current();
	unsigned slot = (unsigned)host_fd % CARRIER_FILES;

	if (!carrier || host_fd <= 0 ||
	    (carrier->files.copy_of[slot] != host_fd &&
	     !make_copy(carrier, host_fd, access, slot))) {
		carrier_go_home();
		return syscall(number, (long)host_fd, arguments[0], arguments[1], arguments[2]);
	}
	long result = GATE(number, FIRST_COPY + slot, arguments[0], arguments[1], arguments[2]);

	if (result >= 0)
		return result;
	errno = (int)-result;
	return -1;
}

void reopen_close(int host_fd)
{
	unsigned slot = (unsigned)host_fd % CARRIER_FILES;

	for (struct carrier *carrier = NULL; (carrier = carrier_next(carrier));)
		if (carrier->files.copy_of[slot] == host_fd) {
			carrier->files.copy_of[slot] = STALE_COPY;
			carrier->files.any_stale = true;
		}
	carrier_go_home();
	close(host_fd);
}

void reopen_drop_stale(struct carrier *carrier)
{
	carrier_go_to(carrier);
	for (unsigned slot = 0; slot < CARRIER_FILES; slot++)
		if (carrier->files.copy_of[slot] == STALE_COPY) {
			GATE(SYS_close, FIRST_COPY + slot);
			carrier->files.copy_of[slot] = NO_COPY;
		}
	carrier->files.any_stale = false;
}
