/* Threads that run without a system call: a wait loop yields, and an endless loop is reported. */
#include "sim/base/memory.h"
#include "sim/supervisor/kernel/internal.h"
#include "sim/supervisor/kernel/loop.h"

/* A step takes about 20 us, so examining a computation slows it by a few percent. */
enum { STEPS_MIN = 24, STEPS_PER_MS = 2, STEPS_PER_TURN_MAX = 16, TURNS_BEFORE_WARNING = 250 };
enum { LAST_STEPS_MIN = 1000, LAST_STEPS_PER_MS = 8 }; /* Before a thread is reported. */
enum { STEPS_PER_MS_AFTER_SPIN = 10 };

static unsigned steps_per_ms = STEPS_PER_MS; /* It affects only the speed. */

void spin_forget(struct task *task)
{
	free(task->state->loop);
	task->state->loop = NULL;
}

enum tracee_stop spin_run(struct task *task, unsigned limit_ms)
{
	struct task_state *state = task->state;
	struct pcg32 *schedule = &task->machine->state->schedule;
	bool is_alone = task->machine->state->last_runner == task->id;

	task->machine->state->last_runner = task->id;
	/* The thread moves on a little in each turn, because it may hold a lock in a part of its
	 * loop. */
	if (unlikely(state->loop != NULL)) {
		if (loop_continue(state->loop,
				  is_alone ? 0 : 1 + pcg32_below(schedule, STEPS_PER_TURN_MAX)))
			return STOP_SPIN;
		spin_forget(task);
	}
	for (unsigned used_ms = 0, ms = 1; tracee_run(&state->tracee, ms) == STOP_SPIN;) {
		struct pcg32 unused = *schedule; /* A failed search must not change the schedule. */
		struct loop loop = {.tracee = &state->tracee, .seed = pcg32_next64(&unused)};
		bool is_last = (used_ms += ms) >= limit_ms;
		bool waits = loop_find(&loop,
				       is_last ? LAST_STEPS_MIN + LAST_STEPS_PER_MS * limit_ms
					       : STEPS_MIN + steps_per_ms * ms);

		state->loop_address = loop.head;
		if (waits) {
			*schedule = unused;
			state->loop = memcpy(array_new(1, sizeof(loop)), &loop, sizeof(loop));
			state->loop_turns = 0;
			steps_per_ms = STEPS_PER_MS_AFTER_SPIN;
			tracee_expect_spins();
		}
		if (waits || is_last)
			return state->tracee.stop == STOP_LOST ? STOP_LOST : STOP_SPIN;
		ms = used_ms < limit_ms - used_ms ? used_ms : limit_ms - used_ms;
	}
	return state->tracee.stop;
}

/* Whether only another thread or a signal can make this thread do something new. */
static bool is_stuck(const struct task *task)
{
	const struct task_state *state = task->state;

	if (state->loop)
		return !state->parked &&
		       state->loop_turns > TURNS_BEFORE_WARNING + state->loop->length;
	return state->in_call && !state->ready && !state->timeout.machine && !state->parked &&
	       (state->futex.waiter.queue || task->call.number == SYS_pause ||
		task->call.number == SYS_wait4);
}

static bool is_endless(const struct task *task)
{
	const struct process_state *own = task->process->state;
	bool has_handler = false;

	/* Another thread or process gets some time to end this one. */
	if (own->timers || (task->machine->state->task_count > 1 && !is_stuck(task)))
		return false;
	for (int i = 0; i < SIGNALS; i++) /* The C library handles the signals 32 and 33 itself. */
		has_handler |= i != 31 && i != 32 && own->actions[i].handler > (uintptr_t)SIG_IGN;
	if (!task->state->loop->is_conditional && !has_handler)
		return true;
	for (const struct process *process = task->machine->processes; process;
	     process = process->next) {
		if (process != task->process && !has_handler && !own->mapping_count)
			continue;
		for (const struct task *other = process->tasks; other; other = other->next)
			if (other != task &&
			    (process->state->timers || process->frozen || !is_stuck(other)))
				return false;
	}
	return true;
}

/* The caller frees the result. */
static char *describe(const struct task *task)
{
	struct text text = {0};

	describe_address(task->process, task->state->loop_address, &text);
	text_add(&text, ": thread %d (%s)", task->id, task->name);
	return text.bytes;
}

void spin_handle(struct task *task)
{
	struct machine *machine = task->machine;
	struct task_state *state = task->state;
	char *place = NULL;

	if (!state->loop && machine->state->stall_count) {
		stall_park(task); /* The stalled thread may hold a spin lock. */
	} else if (!state->loop) {
		machine_fail(machine, "spin loop in %s used %u ms of CPU time",
			     place = describe(task), machine->config.spin_limit_ms);
	} else if (is_endless(task)) {
		machine_fail(machine, "spin loop in %s can never leave it", place = describe(task));
	} else {
		/* The longest turn takes about 1 ms, so a warning needs over 0.2 s of waiting. */
		/* A stalled thread may hold the lock, which is not the program's fault. */
		if (state->yields == YIELD_DOUBLINGS_MAX && !machine->state->stall_count &&
		    ++state->spin_turns == TURNS_BEFORE_WARNING && !machine->long_spin)
			machine->long_spin = describe(task);
		task_block(task, task_now(task) + ((int64_t)CALL_COST_NS << state->yields),
			   BLOCK_UNINTERRUPTIBLE);
		task_suspend(task);
		state->yields += state->yields < YIELD_DOUBLINGS_MAX;
		state->loop_turns++;
	}
	free(place);
}
