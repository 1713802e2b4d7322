/*
 * Detects the crash of a process that a server has started. Such processes end all the time, so
 * only a memory fault, an abort or a runtime's report counts. exits.c has the excuses.
 */
#include <assert.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/base/array.h"
#include "sim/base/cut.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/findings/findings.h"
#include "sim/supervisor/node.h"
#include "sim/supervisor/recorder.h"

struct node_program *descendants_owner(const struct process *process)
{
	struct supervised_node *node = process->machine->config.host;

	for (unsigned i = 0; node->installed && i < node->program_count; i++)
		if (process->owner == &node->programs[i])
			return &node->programs[i];
	return NULL;
}

/* "FATAL" or an exception does not suffice, because workers also end so if their client leaves. */
static bool reports_defect(const char *line, int exit_status)
{
	static const struct {
		const char *pattern;
		int exit_status; /* 0 stands for any. */
	} reports[] = {{"panic: *", 0},
		       {"fatal error: *", 2},
		       {"*thread *panicked at *", 0},
		       {"*AssertionError*", 0},
		       {"*assertion[ :]*fail*", 0},
		       {"*] Check failed: *", 0},
		       {"*: ThreadSanitizer: *", 0},
		       {"*ERROR: AddressSanitizer*", 0}};

	for (size_t i = 0; i < sizeof(reports) / sizeof(reports[0]); i++)
		if ((!reports[i].exit_status || reports[i].exit_status == exit_status) &&
		    fnmatch(reports[i].pattern, line, FNM_CASEFOLD) == 0)
			return true;
	return false;
}

/* Also fills the child's log. */
static bool has_crashed(struct node_program *child, const struct process_ending *ending)
{
	const int exit_status = WIFEXITED(child->status) ? WEXITSTATUS(child->status) : 0;
	bool failed = WIFSIGNALED(child->status) && WTERMSIG(child->status) == SIGABRT;
	char *output = copy_text(ending->last_output);

	for (char *rest = output, *line; (line = strsep(&rest, "\n"));) {
		crash_log_add(&child->log, line, child->node->now);
		failed |= exit_status && reports_defect(line, exit_status);
	}
	free(output);
	if (ending->fault.signal && !ending->fault.left_handler)
		return !ending->killed;
	return (exit_status && child->log.memory_error) || (failed && !ending->told_to_end);
}

/* A start script may run another program until its assertion holds, to wait for a peer. */
static bool may_be_polling(const struct process *process, const struct crashed_child *crash)
{
	const struct supervised_node *node = crash->program.node;

	return !node->ready &&
	       (node->group->has_ready ||
		json_object_get(json_object_get(node->settings, "ports"), "client")) &&
	       !crash->program.fault.signal && !crash->cause.memory_error && process->parent &&
	       strcmp(process->executable, process->parent->executable) != 0;
}

void descendants_on_end(const struct process *process, const struct process_ending *ending)
{
	struct node_program *owner = descendants_owner(process);
	struct supervised_node *node = process->machine->config.host;

	findings_flush(node, process);
	if (!owner)
		return;
	if (ending->fault.signal)
		owner->fault = ending->fault;
	if (process->responded_at > owner->responded_at)
		owner->responded_at = process->responded_at;
	if (process == owner->process && !node->crashed_child.program.ended)
		recorder_ending(process, ending);
	if (process == owner->process || owner->ended || node->crashed_child.program.ended ||
	    (!ending->status && !ending->fault.signal))
		return;
	struct crashed_child crash = {.program = {.node = node,
						  .name = node->crashed_child.name,
						  .ended = true,
						  .status = ending->status,
						  .ended_at = machine_now(node->machine),
						  .disk_errors = owner->disk_errors,
						  .fault = ending->fault,
						  .responded_at = process->responded_at}};

	if (!has_crashed(&crash.program, ending))
		return;
	char end[NODE_CAUSE_MAX];

	crash.cause = exits_find_cause(&crash.program);
	cut_format(crash.name, sizeof(crash.name), "a child process of %s", owner->name);
	programs_describe_end(ending->status, end, sizeof(end));
	effect_with_text("log", NULL, "[crash] process %d (%s) %s", process->id,
			 basename(process->executable), end);
	if (crash.cause.damaged || crash.cause.excused || may_be_polling(process, &crash) ||
	    (node->in_transit && crash.cause.deliberate) ||
	    json_is_true(json_object_get(node->settings, "allow_child_crashes")))
		effect_with_text("result", "excused_child_crashes", "%s %s", crash.name, end);
	else
		node->crashed_child = crash;
	if (node->crashed_child.program.ended)
		recorder_ending(process, ending);
}

bool descendants_report(struct supervised_node *node)
{
	struct crashed_child *crash = &node->crashed_child;
	char end[NODE_CAUSE_MAX];

	if (!crash->program.ended)
		return false;
	assert(!crash->cause.excused);
	programs_describe_end(crash->program.status, end, sizeof(end));
	recorder_ended(&crash->program, "exit", end);
	effect_with_text("warn", NULL,
			 "if a child process may fail by design, set server.allow_child_crashes");
	node_report_end(&crash->program, end, &crash->cause);
	crash->program.ended = false;
	return true;
}

bool descendants_is_server(const struct process *process)
{
	return descendants_owner(process) != NULL;
}
