/* poll(), ppoll(), select() and pselect(). */
#include <sys/resource.h>

#include "sim/supervisor/net/internal.h"

enum { SET_KINDS = 3, WORD_BITS = 64 };

/* The timeout of a call, and where the call writes the time that is left. */
struct timeout {
	int64_t deadline;
	uint64_t address; /* 0: nowhere. */
	int64_t unit;
};

static long read_timeout(struct task *task, uint64_t address, int64_t unit, struct timeout *timeout)
{
	int64_t duration = TIME_NEVER;
	long error = address ? task_read_time(task, address, unit, &duration) : 0;

	*timeout = (struct timeout){error ? 0 : task_deadline(task, duration), address, unit};
	return error;
}

/* Whether a call that found `ready` descriptors returns now. As on Linux, a signal interrupts a
 * call that found none even if its timeout is zero, and an ignored one is dropped. */
static bool is_finished(struct task *task, long ready, const struct timeout *timeout)
{
	if (ready)
		return true;
	if (task_interrupted(task))
		return false;
	task_discard_ignored_signals(task);
	return task_now(task) >= timeout->deadline;
}

static long report_time_left(struct task *task, long result, const struct timeout *timeout)
{
	int64_t left = timeout->deadline - task_now(task);

	if (result != CALL_BLOCKED && timeout->address && timeout->deadline != TIME_NEVER)
		task_write_time(task, timeout->address, timeout->unit, left > 0 ? left : 0);
	return result;
}

/* ---- poll() ---- */

static long poll_entries(struct task *task, struct pollfd *entries, size_t count)
{
	long ready = 0;

	for (size_t i = 0; i < count; i++) {
		struct file *file = descriptor_file(task->process, entries[i].fd);
		unsigned wanted = (unsigned short)entries[i].events | POLLERR | POLLHUP;

		entries[i].revents = (short)(file                ? file_poll(file, task) & wanted
					     : entries[i].fd < 0 ? 0
								 : POLLNVAL);
		ready += entries[i].revents != 0;
	}
	return ready;
}

static long wait_for_entries(struct task *task, const struct pollfd *entries, size_t count,
			     int64_t deadline)
{
	for (size_t i = 0; i < count; i++) {
		struct file *file = descriptor_file(task->process, entries[i].fd);

		if (file)
			task_wait_on(task, &file->waiters);
	}
	return task_block(task, deadline, BLOCK_INTERRUPTIBLE);
}

static long poll_until(struct task *task, const uint64_t *arguments, const struct timeout *timeout)
{
	size_t count = (unsigned)arguments[1], size = count * sizeof(struct pollfd);

	if (count > process_limit(task->process, RLIMIT_NOFILE))
		return -EINVAL;
	struct pollfd *entries = array_new(count, sizeof(*entries));
	long result = count ? task_read(task, arguments[0], entries, size) : 0;

	if (!result) {
		result = poll_entries(task, entries, count);
		if (!is_finished(task, result, timeout))
			result = wait_for_entries(task, entries, count, timeout->deadline);
		if (result != CALL_BLOCKED && count &&
		    task_write(task, arguments[0], entries, size))
			result = -EFAULT;
	}
	free(entries);
	return report_time_left(task, result, timeout);
}

static long call_poll(struct task *task, const uint64_t *arguments)
{
	int milliseconds = (int)arguments[2];
	struct timeout timeout = {
		.deadline = task_deadline(task, milliseconds < 0 ? TIME_NEVER
								 : milliseconds * MILLISECOND)};
	long error;

	if (task->call.number == SYS_ppoll &&
	    ((error = read_timeout(task, arguments[2], 1, &timeout)) ||
	     (error = task_use_signal_mask(task, arguments[3], arguments[4]))))
		return error;
	return poll_until(task, arguments, &timeout);
}

/* ---- select() ---- */

/* The events that put a descriptor into the sets for reading, writing and exceptions. */
static const short set_events[SET_KINDS] = {READABLE | POLLRDBAND | POLLHUP | POLLERR,
					    WRITABLE | POLLWRBAND | POLLERR, POLLPRI};

/* Keeps only the ready descriptors in the sets, each of which has `words` words. Lists all their
 * descriptors in `entries`. Returns the number of bits that remain, or -EBADF. */
static long filter_sets(struct task *task, uint64_t *sets, size_t words, struct pollfd *entries,
			size_t count)
{
	long ready = 0;

	for (size_t i = 0; i < words * WORD_BITS; i++) {
		uint64_t bit = UINT64_C(1) << i % WORD_BITS, *word = sets + i / WORD_BITS;
		bool listed = i < count && (word[0] | word[words] | word[2 * words]) & bit;
		struct file *file = listed ? descriptor_file(task->process, (int)i) : NULL;
		unsigned events = file ? file_poll(file, task) : 0;

		if (listed && !file)
			return -EBADF;
		entries[i].fd = listed ? (int)i : -1;
		for (size_t kind = 0; kind < SET_KINDS; kind++) {
			if (!(events & (unsigned)set_events[kind]))
				word[kind * words] &= ~bit;
			ready += (word[kind * words] & bit) != 0;
		}
	}
	return ready;
}

static long select_until(struct task *task, const uint64_t *arguments,
			 const struct timeout *timeout)
{
	if ((int)arguments[0] < 0)
		return -EINVAL;
	size_t table = ((size_t)descriptor_end(task->process) / WORD_BITS + 1) * WORD_BITS;
	size_t count = smaller_size((unsigned)arguments[0], table);
	size_t words = (count + WORD_BITS - 1) / WORD_BITS, size = words * sizeof(uint64_t);
	uint64_t *sets = array_new(SET_KINDS * words, sizeof(*sets));
	struct pollfd *entries = array_new(words * WORD_BITS, sizeof(*entries));
	long result = 0;

	for (size_t kind = 0; kind < SET_KINDS && words && !result; kind++)
		if (arguments[1 + kind])
			result = task_read(task, arguments[1 + kind], sets + kind * words, size);
	if (!result)
		result = filter_sets(task, sets, words, entries, count);
	if (!is_finished(task, result, timeout))
		result = wait_for_entries(task, entries, count, timeout->deadline);
	for (size_t kind = 0; kind < SET_KINDS && words && result >= 0; kind++)
		if (arguments[1 + kind] &&
		    task_write(task, arguments[1 + kind], sets + kind * words, size))
			result = -EFAULT;
	free(sets);
	free(entries);
	return report_time_left(task, result, timeout);
}

static long call_select(struct task *task, const uint64_t *arguments)
{
	bool has_mask = task->call.number == SYS_pselect6;
	struct timeout timeout;
	uint64_t mask[2]; /* Its address and size. */
	long error = read_timeout(task, arguments[4], has_mask ? 1 : MICROSECOND, &timeout);

	if (!error && has_mask && arguments[5] &&
	    !(error = task_read(task, arguments[5], mask, sizeof(mask))))
		error = task_use_signal_mask(task, mask[0], mask[1]);
	return error ? error : select_until(task, arguments, &timeout);
}

void poll_register(void)
{
	call_register(SYS_ppoll, call_poll);
	call_register(SYS_pselect6, call_select);
#if KERNEL_SUPPORTED
	call_register(SYS_poll, call_poll);
	call_register(SYS_select, call_select);
#endif
}
