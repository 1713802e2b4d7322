/*
 * Threads that run on a carrier (see ../carrier/README.md). Their registers are in memory, and they
 * become real threads under ptrace only for clone(), execve() and signal frames. tracee.c calls
 * these functions for each tracee that has a carrier.
 */
#ifndef SIM_SUPERVISOR_KERNEL_CARRIED_H
#define SIM_SUPERVISOR_KERNEL_CARRIED_H

#include "sim/supervisor/kernel/tracee.h"

/* Gives a new real process, which is stopped, its carrier. `parent` is NULL for tracee_spawn(). */
void carried_add_process(struct tracee *child, const struct tracee *parent, uint64_t clone_flags);
/* Performs a clone() that creates a thread. */
void carried_add_thread(struct tracee *child, struct tracee *parent,
			const uint64_t arguments[CALL_ARGUMENTS]);
/* Call these two after execve(): at once, and when `syscall_address` is valid. */
void carried_note_executed(struct tracee *tracee);
void carried_map_region(struct tracee *tracee);
void carried_release(struct tracee *tracee);

/* Like tracee_run() and tracee_call(). The call must not be clone() or execve(). */
enum tracee_stop carried_run(struct tracee *tracee, unsigned spin_limit_ms);
long carried_call(struct tracee *tracee, int number, const uint64_t arguments[CALL_ARGUMENTS]);
/* Whether a range is in the region, which must seem unmapped to the program. */
bool carried_hides(const struct tracee *tracee, const struct iovec *remote, size_t count);
/* Returns false if the caller must copy with a system call, for example after a fault. */
bool carried_copy(struct tracee *tracee, bool writes, char *bytes, const struct iovec *remote,
		  size_t count);

/* Makes the thread the carrier's real one, which is stopped under ptrace. Continues at home. */
void carried_seize(struct tracee *tracee);
/* Call these before Linux builds a signal frame, and after it has performed rt_sigreturn(). */
void carried_install_altstack(struct tracee *tracee);
void carried_restore_altstack(struct tracee *tracee, uint64_t frame);

#endif
