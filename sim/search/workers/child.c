/*
 * Child processes. Each has a process group of its own, so that a key pressed in the terminal
 * reaches the parent alone, and the parent ends a child with everything that the child started.
 *
 * Invariant: an interrupt is seen only where the parent waits. It blocks the signals and polls a
 * signalfd beside the pipe: nothing happens inside a signal handler, and none is missed.
 */
#include "sim/search/workers/child.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/external/transport/hosting.h"
#include "sim/search/workers/progress.h"

enum { PIPE_ROOM = 1 << 19 };

/* The process's own, as signals are: which end it, and where they are read. */
static sigset_t interrupting;
static int signals = -1;

static int64_t wait_deadline_ms = INT64_MAX;
static bool memory_exhausted;

/* What whoever started us has us ignore (nohup does) stays ignored. */
bool interrupts_watch(void)
{
	static const int all[] = {SIGINT, SIGTERM, SIGHUP};
	struct sigaction action;

	sigemptyset(&interrupting);
	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
		if (sigaction(all[i], NULL, &action) == 0 && action.sa_handler != SIG_IGN)
			sigaddset(&interrupting, all[i]);
	if (sigprocmask(SIG_BLOCK, &interrupting, NULL) != 0)
		return false;
	signals = signalfd(-1, &interrupting, SFD_CLOEXEC);
	return signals >= 0;
}

bool was_interrupted(void)
{
	struct pollfd waiting = {signals, POLLIN, 0};

	return poll(&waiting, 1, 0) > 0;
}

void child_set_deadline(int64_t deadline_ms)
{
	wait_deadline_ms = deadline_ms ? deadline_ms : INT64_MAX;
}

bool child_has_deadline(void)
{
	return wait_deadline_ms != INT64_MAX;
}

bool child_deadline_passed(void)
{
	return wall_ms() >= wait_deadline_ms;
}

bool child_ran_out_of_memory(void)
{
	return memory_exhausted;
}

bool child_work_cancelled(void)
{
	return memory_exhausted || child_deadline_passed() || was_interrupted() ||
	       external_error_status();
}

/* The poll() timeout that expires at `ends_ms` or at the deadline, whichever is earlier. During
 * a task, this shows its progress, and the timeout expires in time for the next update. */
static int timeout_ms(int64_t ends_ms)
{
	int64_t left = (ends_ms < wait_deadline_ms ? ends_ms : wait_deadline_ms) - wall_ms();

	if (progress_task_poll() && left > PROGRESS_UPDATE_MS)
		return PROGRESS_UPDATE_MS;
	return left < 0 ? 0 : left < INT_MAX ? (int)left : INT_MAX;
}

void *shared_memory(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	return memory == MAP_FAILED ? NULL : memory;
}

void shared_memory_free(void *memory, size_t size)
{
	munmap(memory, size);
}

bool child_start(struct child *child, void (*work)(int to, void *context), void *context)
{
	int ends[2];

	*child = (struct child){0};
	fflush(NULL);
	if (pipe2(ends, O_CLOEXEC) != 0)
		return false;
	/* Children are heard in turn: with room, the others go on while one has a long run. */
	(void)fcntl(ends[1], F_SETPIPE_SZ, PIPE_ROOM);
	pid_t parent = getpid(), pid = fork();

	if (pid < 0) {
		close(ends[0]), close(ends[1]);
		return false;
	}
	if (pid > 0) {
		setpgid(pid, pid);
		external_worker_started(pid);
		close(ends[1]);
		*child = (struct child){pid, ends[0]};
		return true;
	}
	setpgid(0, 0);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(1);
	sigprocmask(SIG_UNBLOCK, &interrupting, NULL);
	close(ends[0]);
	external_worker_begin();
	work(ends[1], context);
	external_worker_end();
	fflush(NULL);
	_exit(0);
}

void child_start_or_exit(struct child *child, void (*work)(int to, void *context), void *context)
{
	if (child_start(child, work, context))
		return;
	if (errno == ENOMEM)
		out_of_memory();
	complain_of("cannot start a worker process: %s; try fewer --jobs", strerror(errno));
	_exit(STATUS_INCONCLUSIVE);
}

bool child_tell(int to, const void *bytes, size_t size)
{
	for (const char *at = bytes; size;) {
		ssize_t wrote = write(to, at, size);

		if (wrote < 0 && errno == EINTR)
			continue;
		if (wrote <= 0)
			return false;
		at += wrote;
		size -= (size_t)wrote;
	}
	return true;
}

bool child_speaks(const struct child *child, int64_t ends)
{
	struct pollfd waiting[] = {{signals, POLLIN, 0}, {child->from, POLLIN, 0}};

	for (int left; (left = timeout_ms(ends)) > 0;)
		if (poll(waiting, 2, left) > 0)
			return true;
	return false;
}

enum heard child_read(struct child *child, void *bytes, size_t size)
{
	for (char *at = bytes; size;) {
		struct pollfd waiting[] = {{signals, POLLIN, 0}, {child->from, POLLIN, 0}};

		if (poll(waiting, 2, timeout_ms(INT64_MAX)) < 0 && errno != EINTR)
			return HEARD_NOTHING_MORE;
		if (waiting[0].revents & POLLIN)
			return HEARD_INTERRUPT;
		if (!waiting[1].revents && child_deadline_passed())
			return HEARD_INTERRUPT;
		if (!waiting[1].revents)
			continue;
		ssize_t got = read(child->from, at, size);

		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0)
			return HEARD_NOTHING_MORE;
		at += got;
		size -= (size_t)got;
	}
	return HEARD;
}

bool child_call(void (*work)(int to, void *context), void *context, void *result, size_t size)
{
	struct child child;
	ssize_t got;

	assert(size > 0 && size <= PIPE_BUF);
	child_start_or_exit(&child, work, context);
	while ((got = read(child.from, result, size)) < 0 && errno == EINTR)
		;
	child_end(&child);
	return got == (ssize_t)size;
}

int child_end(struct child *child)
{
	int status = 0;

	if (!child->pid)
		return 0;
	close(child->from);
	while (waitpid(child->pid, &status, 0) < 0 && errno == EINTR)
		;
	external_worker_reaped(child->pid);
	const bool library_failed = hosting_explains_death(child->pid);

	if (library_failed) /* No keeper ends the processes that a library has started. */
		kill(-child->pid, SIGKILL);
	child->pid = 0;
	if (library_failed) /* It may have exited with any status. */
		return SIGABRT;
	memory_exhausted |= WIFEXITED(status) && WEXITSTATUS(status) == MEMORY_EXIT_STATUS;
	return WIFSIGNALED(status) ? WTERMSIG(status) : -WEXITSTATUS(status);
}

void child_stop(const struct child *child)
{
	if (!child->pid)
		return;
	external_worker_stop(child->pid);
	kill(-child->pid, SIGKILL);
	kill(child->pid, SIGKILL);
}

void child_kill(struct child *child)
{
	child_stop(child);
	child_end(child);
}
