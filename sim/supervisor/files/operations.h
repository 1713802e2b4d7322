/* Describes the system calls that operate on a node's own disk. This changes no state. */
#ifndef SIM_SUPERVISOR_FILES_OPERATIONS_H
#define SIM_SUPERVISOR_FILES_OPERATIONS_H

#include "sim/supervisor/files/files.h"

struct task;

/* Returns the family of the thread's current call, or FILE_OPERATIONS if it is in none. */
enum file_operation file_operation_of(const struct task *task);
/* Replaces the texts with the absolute paths of the call's files on the node's own disk, and
 * returns their number. Call it before the call's first attempt, and optionally after its last. */
unsigned file_operation_paths(struct task *task, bool finished, struct text paths[2]);

#endif
