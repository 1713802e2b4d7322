/*
 * Threads and their system calls: the interface for modules that emulate calls.
 *
 * A handler returns the call's result, or -errno. A handler that must wait subscribes to wait
 * queues and returns task_block(). After a wake-up, the deadline or a signal, the handler runs
 * again from its start with the same arguments. Wake-ups may be spurious.
 *
 *     int64_t deadline = task_deadline(task, timeout);
 *     if (has_data(socket))
 *             return copy_data(task, socket);
 *     if (task_now(task) >= deadline)
 *             return -EAGAIN;
 *     task_wait_on(task, &file->waiters);
 *     return task_block(task, deadline, BLOCK_RESTARTABLE);
 */
#ifndef SIM_SUPERVISOR_KERNEL_TASK_H
#define SIM_SUPERVISOR_KERNEL_TASK_H

#include <signal.h>

#include "sim/supervisor/kernel/machine.h"

enum { CALL_ARGUMENTS = 6, TASK_NAME_SIZE = 16 };

/* Results of task_block() that no program sees. Handlers pass them on. Both are negative. */
enum { CALL_BLOCKED = -4000, CALL_RESTART = -4001 };

struct call {
	int number;
	uint64_t arguments[CALL_ARGUMENTS];
	unsigned attempts;    /* 0 when the handler first runs. */
	uint64_t progress[2]; /* For the handler. Starts as 0, and is kept while the call blocks. */
	bool creates;         /* For the machine's observer: the call is about to create a file. */
	int injected_error;   /* An attempt has met this errno of an injected fault, or 0. */
};

/* A thread. */
struct task {
	struct machine *machine;
	struct process *process;
	struct task *next; /* In its process. */
	int id;            /* Virtual. */
	char name[TASK_NAME_SIZE];
	struct call call;
	struct task_state *state; /* Private. */
};

typedef long call_handler(struct task *task, const uint64_t *arguments);

/*
 * Sets the handler of a call, such as SYS_socket, after kernel_start(). Returns the previous
 * handler or NULL, so that the new one can delegate to it. A call without a handler fails with
 * ENOSYS and is listed by machine_unsupported().
 */
call_handler *call_register(int number, call_handler *handler);

/* ---- Memory ---- */

/* Each copies all bytes and returns 0, or returns -EFAULT. Written bytes enter the machine's
 * digest, so clear the padding of structures. */
long task_read(struct task *task, uint64_t address, void *bytes, size_t size);
long task_write(struct task *task, uint64_t address, const void *bytes, size_t size);
/* Copies a string with its zero byte. Returns its length, -EFAULT or -ENAMETOOLONG. */
long task_read_string(struct task *task, uint64_t address, char *text, size_t capacity);

/* Reads a `struct timespec` (`unit` 1) or `struct timeval` (`unit` MICROSECOND). Returns 0, -EFAULT
 * or -EINVAL. A time of more than 100 years becomes TIME_NEVER. */
long task_read_time(struct task *task, uint64_t address, int64_t unit, int64_t *time);
long task_write_time(struct task *task, uint64_t address, int64_t unit, int64_t time);

/* ---- Blocking ---- */

enum block_mode {
	BLOCK_RESTARTABLE, /* After a signal handler: restarts with SA_RESTART, otherwise EINTR. */
	BLOCK_INTERRUPTIBLE,  /* After a signal handler: always EINTR, like poll(). */
	BLOCK_UNINTERRUPTIBLE /* Only a fatal signal ends the wait, like fsync(). */
};

static inline int64_t task_now(const struct task *task)
{
	return machine_now(task->machine);
}
/* Returns the start of the current call plus `timeout`, or TIME_NEVER for TIME_NEVER. */
int64_t task_deadline(const struct task *task, int64_t timeout);
/* Subscribes to a queue until the handler runs again or the call ends. Several are allowed. If the
 * process is killed meanwhile, the handler does not run again, so it must own no memory. */
void task_wait_on(struct task *task, struct wait_queue *queue);
/* Returns CALL_BLOCKED; or -EINTR or CALL_RESTART if a signal interrupts the call. An interruptible
 * wait times out at the first 1 ms tick from `deadline` on. */
long task_block(struct task *task, int64_t deadline, enum block_mode mode);
/* Whether a signal is about to interrupt the call. A partial write then returns its count. */
bool task_interrupted(const struct task *task);

/* ---- Signals. In a set, signal N is bit N - 1. ---- */

/* Replaces the signal mask for the rest of the call, as ppoll() does. Does nothing if `address` is
 * 0. Returns 0, -EINVAL or -EFAULT. */
long task_use_signal_mask(struct task *task, uint64_t address, uint64_t size);
/* Drops the pending signals that are ignored and that the thread's mask no longer blocks. */
void task_discard_ignored_signals(struct task *task);
/* Sends the thread a signal from itself, such as SIGPIPE. */
void task_raise(struct task *task, int signal);
/* For signalfd: the signals that are pending for the thread or its process. */
uint64_t task_pending_signals(const struct task *task);
/* Removes the first pending signal that is in `set`. Returns false if there is none. */
bool task_take_signal(struct task *task, uint64_t set, siginfo_t *info);
/* Is woken with POLLIN when a signal becomes pending anywhere on the machine. */
struct wait_queue *machine_signal_queue(struct machine *machine);

/* ---- Real calls. A program holds no real descriptor, and its real directory is "/". ---- */

/* Makes the thread perform a real call, which must not block, and returns its result. A handler may
 * do so any number of times, with its own call or another. The registers are preserved. */
long task_real_call(struct task *task, int number, const uint64_t arguments[CALL_ARGUMENTS]);
/* Copies up to 64 KiB to memory that the thread can read until its handler returns. Returns the
 * address there, for the arguments of a real call. */
uint64_t task_scratch(struct task *task, const void *bytes, size_t size);
/*
 * Performs mmap() with these arguments, but on the file that the supervisor has open as `host_fd`.
 * The thread reopens it through /proc, so its real permissions must allow that. The kernel handles
 * anonymous mappings itself: a registered handler of SYS_mmap gets only mappings of files.
 */
long task_map_file(struct task *task, int host_fd, const uint64_t arguments[CALL_ARGUMENTS]);

#endif
