/* The IDs of a machine's processes, and the facts that a process received at its start. */
#ifndef SIM_SUPERVISOR_KERNEL_IDENTITY_H
#define SIM_SUPERVISOR_KERNEL_IDENTITY_H

#include "sim/supervisor/kernel/machine.h"

/* Returns the latest ID of a process or thread. */
int machine_last_id(const struct machine *machine);
/* Gives later processes and threads IDs above `id`. */
void machine_skip_ids(struct machine *machine, int id);

/* Appends the auxiliary vector of the process's program, as /proc/PID/auxv shows it. */
void process_auxiliary_vector(const struct process *process, struct text *out);

/* Appends the lines of /proc/PID/status from SigPnd to SigCgt. */
void task_describe_signals(const struct task *task, struct text *out);

#endif
