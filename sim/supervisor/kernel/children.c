/* Relations between processes: exit statuses, orphans, wait(), process groups and sessions. */
#include <sys/wait.h>

#include "sim/supervisor/kernel/internal.h"

enum { STATUS_CONTINUED = 0xffff, WAIT_IGNORED_OPTIONS = __WNOTHREAD | __WALL };

static siginfo_t child_info(const struct process *child, int signal, int status)
{
	siginfo_t info = signal_info(signal, CLD_EXITED, child->id);

	if (status == STATUS_CONTINUED) {
		info.si_code = CLD_CONTINUED;
		info.si_status = SIGCONT;
	} else if (WIFSTOPPED(status)) {
		info.si_code = CLD_STOPPED;
		info.si_status = WSTOPSIG(status);
	} else if (WIFSIGNALED(status)) {
		info.si_code = CLD_KILLED;
		info.si_status = WTERMSIG(status);
	} else {
		info.si_status = WEXITSTATUS(status);
	}
	return info;
}

void process_report(struct process *process, int status)
{
	struct process *parent = process->parent;
	siginfo_t info = child_info(process, SIGCHLD, status);

	process->state->unreported = status;
	if (!parent)
		return;
	if (!(parent->state->actions[SIGCHLD - 1].flags & SA_NOCLDSTOP))
		signal_send(parent, NULL, &info);
	wait_queue_wake(&parent->state->children, 0);
}

/* Informs the parent of an ended process, and frees the process if no parent will wait for it. */
static void report_end(struct process *process)
{
	struct process *parent = process->parent;
	siginfo_t info = child_info(process, process->state->exit_signal, process->status);
	const struct signal_action *action;

	if (!parent) {
		process_free(process);
		return;
	}
	action = &parent->state->actions[SIGCHLD - 1];
	/* Unlike other ignored signals, this one does not become pending while it is blocked. */
	if (info.si_signo && !(info.si_signo == SIGCHLD && action->handler == (uintptr_t)SIG_IGN))
		signal_send(parent, NULL, &info);
	wait_queue_wake(&parent->state->children, 0);
	if (action->handler == (uintptr_t)SIG_IGN || action->flags & SA_NOCLDWAIT)
		process_free(process);
}

static void orphan_children(struct process *process)
{
	struct process *reaper = process->parent;

	while (reaper && !reaper->state->subreaper)
		reaper = reaper->parent;
	for (struct process *child = process->machine->processes, *next; child; child = next) {
		siginfo_t info = signal_info(child->state->parent_death_signal, SI_USER,
					     process->id);

		next = child->next;
		if (child->parent != process)
			continue;
		child->parent = reaper;
		child->state->exit_signal = SIGCHLD;
		if (child->ended)
			report_end(child);
		else if (info.si_signo)
			signal_send(child, NULL, &info);
	}
}

void process_end(struct process *process, int status)
{
	fault_note_end(process, status);
	process_dismantle(process, status);
	orphan_children(process);
	if (process->state->ended)
		process->state->ended(process, process->state->context);
	report_end(process);
}

/* ---- wait ---- */

struct wait_request {
	idtype_t type;
	int id, options;
};

struct wait_result {
	siginfo_t info; /* `si_pid` is 0 if no child has changed. */
	int status;
	int64_t cpu_ns;
};

static bool is_awaited(const struct process *child, const struct wait_request *request)
{
	bool is_clone = child->state->exit_signal != SIGCHLD;

	if (!(request->options & __WALL) && is_clone != !!((unsigned)request->options & __WCLONE))
		return false;
	return request->type == P_ALL ||
	       request->id == (request->type == P_PID ? child->id : child->group);
}

static bool has_news(const struct process *child, int options)
{
	int unreported = child->state->unreported;

	if (child->ended)
		return options & WEXITED;
	return unreported && options & (unreported == STATUS_CONTINUED ? WCONTINUED : WSTOPPED);
}

static void collect(struct process *child, int options, struct wait_result *result)
{
	result->status = child->ended ? child->status : child->state->unreported;
	result->info = child_info(child, SIGCHLD, result->status);
	result->cpu_ns = child->state->cpu_ns + child->state->children_cpu_ns;
	if (options & WNOWAIT)
		return;
	child->state->unreported = 0;
	if (child->ended) {
		child->parent->state->children_cpu_ns += result->cpu_ns;
		process_free(child);
	}
}

static long wait_for_child(struct task *task, const struct wait_request *request,
			   struct wait_result *result)
{
	bool any = false;

	memset(result, 0, sizeof(*result));
	for (struct process *child = task->machine->processes; child; child = child->next) {
		if (child->parent != task->process || !is_awaited(child, request))
			continue;
		if (has_news(child, request->options)) {
			collect(child, request->options, result);
			return 0;
		}
		any |= !child->ended;
	}
	if (!any)
		return -ECHILD;
	if (request->options & WNOHANG)
		return 0;
	task_wait_on(task, &task->process->state->children);
	return task_block(task, TIME_NEVER, BLOCK_RESTARTABLE);
}

static long sys_wait4(struct task *task, const uint64_t *arguments)
{
	int id = (int)arguments[0];
	struct wait_request request = {P_PID, id, (int)arguments[2] | WEXITED};
	struct wait_result result;
	long error;

	if ((unsigned)arguments[2] &
	    ~(WNOHANG | WUNTRACED | WCONTINUED | __WCLONE | WAIT_IGNORED_OPTIONS))
		return -EINVAL;
	if (id == INT32_MIN)
		return -ESRCH;
	if (id <= 0) {
		request.type = id == -1 ? P_ALL : P_PGID;
		request.id = id ? -id : task->process->group;
	}
	error = wait_for_child(task, &request, &result);
	if (error || !result.info.si_pid)
		return error;
	if ((arguments[1] &&
	     task_write(task, arguments[1], &result.status, sizeof(result.status))) ||
	    (arguments[3] && task_write_usage(task, arguments[3], result.cpu_ns)))
		return -EFAULT;
	return result.info.si_pid;
}

static long sys_waitid(struct task *task, const uint64_t *arguments)
{
	struct wait_request request = {(idtype_t)arguments[0], (int)arguments[1],
				       (int)arguments[3]};
	struct wait_result result;
	long error;

	if (!(request.options & (WEXITED | WSTOPPED | WCONTINUED)) ||
	    (request.type != P_ALL && request.type != P_PID && request.type != P_PGID))
		return -EINVAL;
	if (request.type == P_PGID && !request.id)
		request.id = task->process->group;
	error = wait_for_child(task, &request, &result);
	if (error)
		return error;
	if (arguments[2] && task_write(task, arguments[2], &result.info, sizeof(result.info)))
		return -EFAULT;
	return arguments[4] ? task_write_usage(task, arguments[4], result.cpu_ns) : 0;
}

/* ---- Groups and sessions ---- */

static struct process *named_process(struct task *task, uint64_t id)
{
	return (int)id ? process_find(task->machine, (int)id) : task->process;
}

static bool group_exists(const struct process *member_of_session, int group)
{
	for (struct process *other = member_of_session->machine->processes; other;
	     other = other->next)
		if (other->group == group && other->session == member_of_session->session)
			return true;
	return false;
}

static long sys_getpgid(struct task *task, const uint64_t *arguments)
{
	struct process *process = named_process(
		task, task->call.number == SYS_getpgrp ? 0 : arguments[0]);

	if (!process)
		return -ESRCH;
	return task->call.number == SYS_getsid ? process->session : process->group;
}

static long sys_setpgid(struct task *task, const uint64_t *arguments)
{
	struct process *process = named_process(task, arguments[0]);
	int group = (int)arguments[1];

	if (group < 0)
		return -EINVAL;
	if (!process || (process != task->process && process->parent != task->process))
		return -ESRCH;
	if (process->session != task->process->session || process->session == process->id)
		return -EPERM;
	if (process != task->process && process->state->executed)
		return -EACCES;
	if (group && group != process->id && !group_exists(process, group))
		return -EPERM;
	process->group = group ? group : process->id;
	return 0;
}

static long sys_setsid(struct task *task, const uint64_t *arguments)
{
	struct process *process = task->process;

	(void)arguments;
	if (group_exists(process, process->id))
		return -EPERM;
	process->group = process->session = process->id;
	return process->id;
}

const struct call_entry wait_calls[] = {
	{SYS_wait4, sys_wait4},     {SYS_waitid, sys_waitid},
	{SYS_getpgid, sys_getpgid}, {SYS_getpgrp, sys_getpgid},
	{SYS_getsid, sys_getpgid},  {SYS_setpgid, sys_setpgid},
	{SYS_setsid, sys_setsid},   {0, NULL},
};
