/* See blame.h. */
#include "sim/world/guard/blame.h"

#include <dlfcn.h>
#include <stdlib.h>

#include "sim/world/guard/arguments.h"
#include "sim/world/guard/backtrace.h"
#include "sim/world/guard/guard.h"
#include "sim/world/guard/internal.h"

static struct blame_suspect suspect;

static bool is_in_command(const void *code)
{
	Dl_info of_code, of_command;

	return dladdr(code, &of_code) && dladdr(&suspect, &of_command) &&
	       of_code.dli_fbase == of_command.dli_fbase;
}

/* Returns the innermost frame outside the system's libraries, if the command contains it. */
static uintptr_t simulator_site(const struct world *world, const struct signal_stack *stack)
{
	for (int i = 0; i < stack->count; i++) {
		const void *code = (const void *)((uintptr_t)stack->returns[i] - 1);

		if (is_in_command(code))
			return (uintptr_t)code;
		if (backtrace_is_in_plugin(world, code))
			break;
	}
	return 0;
}

/* The functions of ordeal.h have dynamic symbols. So do those of a sanitizer's runtime. */
static bool is_in_api_call(const struct signal_stack *stack)
{
	Dl_info info;

	for (int i = 0; i < stack->count; i++) {
		const void *code = (const void *)((uintptr_t)stack->returns[i] - 1);

		if (dladdr(code, &info) && info.dli_sname &&
		    strncmp(info.dli_sname, "env_", strlen("env_")) == 0)
			return true;
	}
	return false;
}

/* A plug-in has a pointer into its node's struct process, which therefore has no red zone. */
static bool nodes_are_intact(const struct world *world)
{
	for (process_id id = 0; id < world->process_count; id++)
		if (world->processes[id].world != world || world->processes[id].id != id)
			return false;
	return true;
}

/* Returns whether data has replaced a pointer or a return address. x86-64 reports no address for
 * such a fault, and other processors report one that no process can have. */
static bool follows_overwritten_pointer(const siginfo_t *info)
{
	const bool is_access = info->si_signo == SIGSEGV || info->si_signo == SIGBUS;

	return is_access && (info->si_code == SI_KERNEL ||
			     (info->si_code > 0 && (uintptr_t)info->si_addr >> ADDRESS_BITS));
}

static bool may_be_plugin_callback(const struct world *world)
{
	const struct outside *outside = world->outside;

	if (!world->setup->static_count)
		return false;
	if (outside->invariant || outside->question.function)
		return true;
	return !is_in_command((const void *)(uintptr_t)outside->current->protocol->boot);
}

bool blame_callback(struct world *world, const siginfo_t *info, bool in_callback)
{
	const struct signal_stack stack = backtrace_signal_stack();
	/* Red zones miss a write into a node, the stack or a buffer of the simulator. */
	const bool is_overwritten = !nodes_are_intact(world) || follows_overwritten_pointer(info);
	const uintptr_t site = is_overwritten ? 0 : simulator_site(world, &stack);

	if (in_callback && may_be_plugin_callback(world)) {
		if (!stack.overflowed && !arguments_may_explain(world, info, &stack))
			suspect = (struct blame_suspect){site, world->outside->here->handlers,
							 info->si_signo};
		return true;
	}
	/* A built-in protocol is under test too, although the command contains its code. */
	const bool in_protocol = in_callback && !world->setup->traits.out_of_process;

	if (in_protocol &&
	    (stack.overflowed || world->outside->question.function || !is_in_api_call(&stack)))
		return true;
	world->outside->here->defect_site = site;
	return false;
}

struct blame_suspect blame_take_suspect(void)
{
	const struct blame_suspect taken = suspect;

	suspect = (struct blame_suspect){0};
	return taken;
}

[[noreturn]] void blame_simulator(struct world *world, uintptr_t site, int signal)
{
	if (world && nodes_are_intact(world))
		world->outside->here->defect_site = site;
	guard_stand_down();
	raise(signal);
	abort();
}
