/*
 * Finds the cause of a program's end. A server may give up after an injected disk error, or if it
 * needs a call that the supervisor lacks. Either must closely precede the end, and neither excuses
 * a memory fault. If the fault model has `rot`, a node that has met damage may end in any way.
 */
#include <assert.h>
#include <sys/wait.h>

#include "sim/supervisor/node.h"

/* A program that has made this many calls after an unsupported one can do without it. */
enum { CALLS_TO_GIVE_UP = 200 };
/* The status of a Go program that panics, and the most time that it needs to print its stacks. */
enum { PANIC_STATUS = W_EXITCODE(2, 0), PANIC_NS = 100000000 };
/* The status of a script whose command has aborted. */
enum { ABORT_STATUS = W_EXITCODE(128 + SIGABRT, 0) };

/* The time for which a server that gives up may go on serving. */
static int64_t grace_period(const struct supervised_node *node)
{
	return json_get_integer(node->settings, "exit_within");
}

/* A shutdown may also wait for one timeout. */
static int64_t longest_shutdown(const struct supervised_node *node)
{
	return grace_period(node) + json_get_integer(node->settings, "timeout");
}

/* Whether the shutdown that ends now can have started at `time`. */
static bool is_recent(const struct supervised_node *node, int64_t time)
{
	return time >= node->started_at &&
	       delays_subtract(node, time, machine_now(node->machine)) <= longest_shutdown(node);
}

/* Whether a memory fault has just preceded the end of a process. The process may be a child of the
 * program, such as a server below its start script. A SIGBUS that reports a full disk to a handler
 * is a disk error. */
static bool has_recent_fault(const struct node_program *program)
{
	const struct memory_fault *fault = &program->fault;

	if (fault->signal == SIGBUS && fault->time == program->disk_errors.latest_sigbus &&
	    fault->time < fault->ended_at)
		return false;
	return fault->signal &&
	       is_recent(program->node, fault->left_handler ? fault->time : fault->ended_at);
}

/* Whether the program seems to have recovered from that fault. */
static bool has_recovered(const struct node_program *program)
{
	const struct memory_fault *fault = &program->fault;
	const struct files_errors *errors = &program->disk_errors;
	bool in_error_path = errors->first <= fault->time &&
			     is_recent(program->node, errors->first);
	bool is_unlogged_panic = program->status == PANIC_STATUS && !program->log.first_fatal[0] &&
				 fault->ended_at - fault->time <= PANIC_NS;

	if (!fault->left_handler || is_unlogged_panic)
		return false;
	return program->responded_at > fault->time ||
	       (errors->latest > fault->time && !in_error_path);
}

/* The C library aborts after a double free, and its message is lost if stderr is on a full disk. */
static bool is_silent_abort(const struct node_program *program)
{
	return (program->status == ABORT_STATUS ||
		(WIFSIGNALED(program->status) && WTERMSIG(program->status) == SIGABRT)) &&
	       !crash_log_explains(&program->log, program->node->now);
}

/* Returns a call that has just failed for the first time in this run, or one without a name. */
static struct unsupported_call recent_unsupported(const struct supervised_node *node)
{
	const struct unsupported_call *call, *latest = NULL;

	for (size_t i = 0; (call = machine_unsupported(node->machine, i)); i++)
		if (!json_object_get(node->host->unsupported, call->name) &&
		    node->machine->calls - call->calls <= CALLS_TO_GIVE_UP &&
		    is_recent(node, call->time))
			latest = call;
	return latest ? *latest : (struct unsupported_call){0};
}

struct exit_cause exits_find_cause(const struct node_program *program)
{
	const struct supervised_node *node = program->node;

	assert(program->ended);
	assert(node->started_at > 0);
	struct exit_cause cause = {.disk_error_age = TIME_NEVER};
	int64_t error_at = program->disk_errors.latest;
	bool faulted = has_recent_fault(program);

	cause.damaged = files_damage_was_visible(node->files) &&
			json_is_true(json_object_get(json_object_get(node->settings, "survives"),
						     "rot"));
	if (error_at)
		cause.disk_error_age = machine_now(node->machine) - error_at;
	if (faulted && !has_recovered(program))
		cause.fault_signal = program->fault.signal;
	else if (delays_subtract(node, node->clock_origin + program->log.memory_error_at,
				 node->clock_origin + node->now) <= longest_shutdown(node))
		cause.memory_error = program->log.memory_error;
	if (cause.fault_signal || cause.memory_error)
		return cause;
	cause.deliberate = WIFEXITED(program->status) && program->status != ABORT_STATUS &&
			   !(program->status == PANIC_STATUS && program->log.first_fatal[0]);
	cause.excused = is_recent(node, error_at) &&
			delays_subtract(node, error_at, program->responded_at) <=
				grace_period(node);
	if (!cause.excused)
		cause.unsupported = recent_unsupported(node);
	else if (faulted)
		cause.doubt = "a signal handler caught one shortly before the exit";
	else if (is_silent_abort(program))
		cause.doubt = "it aborted without a message on stdout or stderr";
	return cause;
}
