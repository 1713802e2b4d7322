/* Saved states of an in-process supervisor and of all its programs. See README.md. */
#ifndef SIM_SUPERVISOR_CHECKPOINT_CHECKPOINT_H
#define SIM_SUPERVISOR_CHECKPOINT_CHECKPOINT_H

#include "sim/supervisor/kernel/machine.h"

/*
 * Saves the state between two events under a new `id`, or does nothing if that is impossible.
 * `machines` lists all machines, and may contain NULL. The files up to `shared_fd_max` belong to
 * other processes too, and keep their contents. Checkpoints that have not been used for the longest
 * time make room.
 */
void checkpoint_save(uint64_t id, struct machine *const *machines, size_t count, int shared_fd_max);

/* Call it between runs. Returns false, and changes nothing, if the checkpoint is not available.
 * Otherwise all static and allocated memory is as it was at checkpoint_save(). */
bool checkpoint_restore(uint64_t id);

#endif
