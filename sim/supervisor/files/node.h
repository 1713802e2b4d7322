/* The state of one node's file system, and of each process in it. */
#ifndef SIM_SUPERVISOR_FILES_NODE_H
#define SIM_SUPERVISOR_FILES_NODE_H

#include "sim/supervisor/files/inode.h"
#include "sim/supervisor/files/sync.h"

struct files {
	struct files_setup setup;
	struct disk disk;
	int64_t clock_offset; /* `disk.now` minus the monotonic clock of this boot. */
	struct sync_queue syncs;
	struct file_fault *faults; /* The active ones: see faults.c. */
	size_t fault_count;
	bool faults_suspended, damage_visible;
	char **exposed; /* The arguments of files_expose(). */
	size_t exposed_count;
};

struct process_files {
	struct inode *directory; /* The working directory. */
	mode_t umask;
	struct files_errors *errors; /* See files_record_errors(). It may be NULL. */
	struct async_context *contexts;
	struct ranges protected_holes; /* Addresses; see holes.h. */
	uint64_t hole_changes;         /* Those of the disk that `protected_holes` reflects. */
};

/* Returns the machine's file system, and brings its clocks up to date. */
struct files *node_files(const struct machine *machine);
struct process_files *node_process(const struct process *process);

#endif
