/* The life of a system call: dispatch, blocking, further attempts and completion. */
#include <sys/mman.h>

#include "sim/supervisor/kernel/internal.h"

/* Programs see Linux 6.1. They probe later calls, and do without them. */
enum { LAST_CALL_OF_RELEASE = 450 };

/* A thread's place in one wait queue. */
struct subscription {
	struct waiter waiter;
	struct subscription *next;
};

static call_handler *handlers[CALLS_MAX];

call_handler *call_register(int number, call_handler *handler)
{
	call_handler *previous;

	assert(number >= 0);
	assert(number < CALLS_MAX);
	previous = handlers[number];
	handlers[number] = handler;
	return previous;
}

/* ---- Blocking ---- */

static void wake_subscriber(struct waiter *waiter, unsigned events)
{
	(void)events;
	task_wake(waiter->context);
}

static void wake_at_deadline(struct alarm *alarm)
{
	task_wake(alarm->context);
}

int64_t task_deadline(const struct task *task, int64_t timeout)
{
	return time_add(task->state->call_start, timeout < 0 ? 0 : timeout);
}

void task_wait_on(struct task *task, struct wait_queue *queue)
{
	struct task_state *state = task->state;
	struct subscription *subscription = state->spare_subscriptions;

	if (subscription)
		state->spare_subscriptions = subscription->next;
	else
		subscription = array_new(1, sizeof(*subscription));
	*subscription = (struct subscription){{.wake = wake_subscriber, .context = task},
					      state->subscriptions};
	state->subscriptions = subscription;
	wait_queue_add(queue, &subscription->waiter);
}

/*
 * A timeout ends after Linux's default timer slack. A very short one ends at the next tick instead,
 * because runtimes poll with sleeps of microseconds, which would be much of a run's cost.
 */
static int64_t wake_time(const struct task *task, int64_t time)
{
	enum { PRECISE_TIMEOUT_MIN_NS = 100000, TIMER_SLACK_NS = 50000 };

	if (time >= task_deadline(task, PRECISE_TIMEOUT_MIN_NS))
		return time_add(time, TIMER_SLACK_NS);
	int64_t past = (time % TIMER_TICK_NS + task->machine->state->tick_phase) % TIMER_TICK_NS;

	return past > 0 ? time_add(time, TIMER_TICK_NS - past) : time;
}

long task_block_on_clock(struct task *task, int64_t deadline, bool realtime, enum block_mode mode)
{
	struct alarm *timeout = &task->state->timeout;

	if (mode != BLOCK_UNINTERRUPTIBLE && task_interrupted(task))
		return mode == BLOCK_RESTARTABLE ? CALL_RESTART : -EINTR;
	if (mode != BLOCK_UNINTERRUPTIBLE)
		deadline = wake_time(task, deadline);
	timeout->ring = wake_at_deadline;
	timeout->context = task;
	timeout->follows_realtime = realtime;
	alarm_set(timeout, task->machine, deadline);
	return CALL_BLOCKED;
}

long task_block(struct task *task, int64_t deadline, enum block_mode mode)
{
	return task_block_on_clock(task, deadline, false, mode);
}

static void stop_waiting(struct task_state *state)
{
	alarm_cancel(&state->timeout);
	while (state->subscriptions) {
		struct subscription *subscription = state->subscriptions;

		wait_queue_remove(&subscription->waiter);
		state->subscriptions = subscription->next;
		subscription->next = state->spare_subscriptions;
		state->spare_subscriptions = subscription;
	}
}

/* ---- Dispatch ---- */

static void leave_call(struct task_state *state)
{
	struct file *pinned = state->pinned_file;

	stop_waiting(state);
	wait_queue_remove(&state->futex.waiter);
	state->in_call = false;
	state->awaited = 0;
	state->pinned_file = NULL;
	if (pinned)
		file_release(pinned);
}

void call_abandon(struct task *task)
{
	struct task_state *state = task->state;

	leave_call(state);
	while (state->spare_subscriptions) {
		struct subscription *subscription = state->spare_subscriptions;

		state->spare_subscriptions = subscription->next;
		free(subscription);
	}
}

void call_begin(struct task *task)
{
	const struct registers *registers = &task->state->tracee.registers;

	task->call = (struct call){.number = (int)registers->orig_rax,
				   .arguments = {registers->rdi, registers->rsi, registers->rdx,
						 registers->r10, registers->r8, registers->r9}};
	task->state->call_start = task_now(task);
	task->state->in_call = true;
	if (unlikely(task->process->state->fault.thread == task->id))
		fault_observe_call(task);
}

long call_forward(struct task *task, int number, const uint64_t *arguments)
{
	return handlers[number] ? handlers[number](task, arguments) : -ENOSYS;
}

static long dispatch(struct task *task)
{
	int number = task->call.number;

	if (number == SYS_mmap && task->call.arguments[3] & MAP_ANONYMOUS)
		return sys_mmap_anonymous(task, task->call.arguments);
	if (likely(number >= 0 && number < CALLS_MAX && handlers[number]))
		return handlers[number](task, task->call.arguments);
	if (!call_name(number))
		machine_note_unsupported(task->machine, "system call %d", number);
	else if (number <= LAST_CALL_OF_RELEASE)
		machine_note_unsupported(task->machine, "%s", call_name(number));
	return -ENOSYS;
}

/* Whether a call did work that a loop which only waits would not repeat. */
static bool makes_progress(int number, long result)
{
	switch (number) {
	case SYS_read:
	case SYS_readv:
	case SYS_pread64:
	case SYS_preadv:
	case SYS_write:
	case SYS_writev:
	case SYS_pwrite64:
	case SYS_pwritev:
	case SYS_recvfrom:
	case SYS_recvmsg:
	case SYS_sendto:
	case SYS_sendmsg:
	case SYS_getdents64: return result > 0;
	case SYS_openat:
	case SYS_close:
	case SYS_mmap:
	case SYS_clone: return result >= 0;
	default: return false;
	}
}

static void finish(struct task *task, long result)
{
	struct task_state *state = task->state;

	if (unlikely(task->machine->observer != NULL))
		task->machine->observer(task, true);
	if (unlikely(task->call.injected_error) && task->machine->on_injected_error)
		task->machine->on_injected_error(task, result);
	leave_call(state);
	call_record(task, result);
	if (makes_progress(task->call.number, result))
		machine_note_progress(task->machine);
	if (result == CALL_PASSED)
		state->passing = true;
	else if (result != CALL_REPLACED)
		tracee_return(&state->tracee, result == CALL_RESTART ? -EINTR : result);
	/* Linux applies a temporary mask to a handler only if the signal interrupted the call. */
	if (state->mask_is_temporary && result != -EINTR) {
		state->mask_is_temporary = false;
		signal_set_mask(task, state->saved_mask);
	}
	if (result == CALL_RESTART || result == -EINTR)
		signals_deliver(task, result == CALL_RESTART);
}

void call_attempt(struct task *task)
{
	long result;

	assert(task->state->in_call);
	stop_waiting(task->state);
	task->machine->state->scratch_used = 0;
	if (task->machine->injected_error)
		*task->machine->injected_error = 0;
	result = dispatch(task);
	if (result == CALL_GONE)
		return;
	if (task->machine->injected_error && unlikely(*task->machine->injected_error))
		task->call.injected_error = *task->machine->injected_error;
	if (result != CALL_BLOCKED) {
		finish(task, result);
		return;
	}
	task->call.attempts++;
	if (task->call.number != SYS_sched_yield)
		task->state->yields = 0;
	task_suspend(task);
}

long task_real_call(struct task *task, int number, const uint64_t arguments[CALL_ARGUMENTS])
{
	if (task->state->passing)
		tracee_complete(&task->state->tracee);
	task->state->passing = false;
	return tracee_call(&task->state->tracee, number, arguments);
}
