/* Access to the supervisor's open files without going home. These functions work in any supervisor.
 */
#ifndef SIM_SUPERVISOR_CARRIER_REOPEN_H
#define SIM_SUPERVISOR_CARRIER_REOPEN_H

#include "sim/supervisor/carrier/carrier.h"

/* Writes the path under which a program can reopen a descriptor of the supervisor. Returns false if
 * /proc is not mounted. */
bool reopen_path(int host_fd, char *path, size_t capacity);

/*
 * Like syscall(), for a call on a regular file that does not depend on the file's offset. `access`
 * is O_RDONLY or O_RDWR, and must be the same for each use of the descriptor. The descriptor must
 * be closed with reopen_close().
 */
long reopen_call(long number, int host_fd, int access, const uint64_t arguments[3]);
void reopen_close(int host_fd);
/* Closes the carrier's copies of closed descriptors, which would keep their files in memory. */
void reopen_drop_stale(struct carrier *carrier);

#endif
