/* Anonymous memory files. After their creation they fail only if memory runs out, which ends the
 * process through out_of_memory(). */
#ifndef SIM_SUPERVISOR_HOST_MEMORY_FILE_H
#define SIM_SUPERVISOR_HOST_MEMORY_FILE_H

#include <stddef.h>
#include <stdint.h>

/* The name of these files in /proc/PID/maps, after "/memfd:". */
#define MEMORY_FILE_NAME "ordeal-file"

/* Returns a descriptor, or -1 if the supervisor has too many. */
int memory_file_new(void);
/* Returns whether an inherited descriptor is a memory file, and then hides it from programs. */
bool memory_file_inherit(int fd);
/* Waits for a lock on a file that other supervisors use too: F_RDLCK, F_WRLCK or F_UNLCK. */
void memory_file_lock(int fd, short type);
/* Use it in place of close(). */
void memory_file_close(int fd);
/* Bytes beyond the end read as zero. */
void memory_file_read(int fd, void *bytes, size_t size, int64_t offset);
void memory_file_write(int fd, const void *bytes, size_t size, int64_t offset);
void memory_file_resize(int fd, int64_t size);
/* Copies `size` bytes to a range that is a hole. Holes and long runs of zeros are not written. */
void memory_file_copy(int to, int64_t to_offset, int from, int64_t from_offset, int64_t size);
void memory_file_zero(int fd, int64_t from, int64_t to);
/* Returns the first offset in [from, to) that is not in a hole, or `to`. A page stops being a hole
 * when it is written, or read through a mapping. If the host gives huge pages to shared memory, its
 * neighbours do too. */
int64_t memory_file_skip_hole(int fd, int64_t from, int64_t to);
/* Returns the first offset after `from` that is in a hole, or the size. `from` is not in a hole. */
int64_t memory_file_skip_data(int fd, int64_t from);

#endif
