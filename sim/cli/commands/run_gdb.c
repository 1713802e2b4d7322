/*
 * See run_gdb.h. A child runs at full speed up to the event, and waits on a socket. Then gdb
 * attaches to it, sets a breakpoint in each handler, and releases it.
 */
#include "sim/cli/commands/run_gdb.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/plugin/plugin.h"
#include "sim/world/trace/trace_text.h"

/* A breakpoint by name is after the prologue, so the arguments are valid. The simulator tracks
 * static data with SIGSEGV, whose code is then SEGV_ACCERR (2). */
static const char stop_script[] =
	"import os\n"
	"def stop_in(address):\n"
	"    try:\n"
	"        block = gdb.block_for_pc(address)\n"
	"        while not block.superblock.is_static:\n"
	"            block = block.superblock\n"
	"        return gdb.Breakpoint(source=block.function.symtab.filename,\n"
	"                              function=block.function.name, internal=True)\n"
	"    except (AttributeError, RuntimeError):\n"
	"        return gdb.Breakpoint('*%d' % address, internal=True)\n"
	"for command in ('handle SIGSEGV nostop noprint pass', 'catch signal SIGSEGV',\n"
	"                'condition $bpnum $_siginfo.si_code != 2'):\n"
	"    gdb.execute(command, to_string=True)\n"
	"stops = [stop_in(address) for address in handlers if address]\n"
	"os.write(channel, b'.')\n"
	"gdb.execute('continue')\n"
	"for stop in stops:\n"
	"    stop.delete()\n";

struct debuggee {
	struct trace_sink sink;
	uint64_t event;
	int channel;
	bool attached;
};

static void on_entry(struct trace_sink *sink, struct world *world, const struct trace_entry *entry)
{
	struct debuggee *debuggee = (struct debuggee *)sink;
	char byte = 0;

	if (entry->head.event < debuggee->event)
		return;
	if (!debuggee->attached) {
		signal(SIGPROF, SIG_IGN); /* Stepping must not count as an endless loop. */
		if (write(debuggee->channel, &byte, 1) != 1 ||
		    read(debuggee->channel, &byte, 1) != 1)
			_exit(STATUS_UNUSABLE);
		debuggee->attached = true;
	}
	trace_print_line(world, entry, stdout);
	fflush(stdout);
	if (entry->head.kind == TRACE_VIOLATION)
		raise(SIGINT); /* gdb stops, and discards the signal. */
}

[[noreturn]] static void run_debuggee(const struct scenario *scenario, uint64_t seed,
				      struct debuggee debuggee)
{
	struct run_options options = {.seed = seed, .closely = true, .trace_sinks = &debuggee.sink};
	static struct run_result result;

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	prctl(PR_SET_PTRACER, getppid()); /* Yama would otherwise refuse gdb, a sibling. */
	run_scenario(memory_checked(theatre_open(ARENA_BASE)), scenario, &options, &result);
	_exit(STATUS_HELD);
}

static void list_handlers(const struct protocol *protocol, struct text *script)
{
	const uintptr_t handlers[] = {
		(uintptr_t)protocol->boot,    (uintptr_t)protocol->request,
		(uintptr_t)protocol->durable, (uintptr_t)protocol->disk_failed,
		(uintptr_t)protocol->applied, (uintptr_t)protocol->disconnected,
		(uintptr_t)protocol->replied, (uintptr_t)protocol->restore};

	for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++)
		text_add(script, "%" PRIuPTR ",", handlers[i]);
	for (const struct message_type *type = protocol->messages; type && type->name; type++)
		text_add(script, "%" PRIuPTR ",", (uintptr_t)type->handle);
	for (const struct timer_type *type = protocol->timers; type && type->name; type++)
		text_add(script, "%" PRIuPTR ",", (uintptr_t)type->fire);
}

static int attach_gdb(const struct scenario *scenario, pid_t debuggee, int channel)
{
	struct text script = {0};
	char id[16];
	pid_t gdb;

	snprintf(id, sizeof(id), "%d", debuggee);
	text_add(&script, "python channel = %d; handlers = {", channel);
	for (unsigned i = 0; i < scenario->group_count; i++)
		list_handlers(plugin_elsewhere(scenario->groups[i].protocol), &script);
	text_add(&script, "}\n%s", stop_script);
	const char *const words[] = {"gdb", "-q", "-iex", "set print symbol-loading off",
				     "-p",  id,   "-ex",  script.bytes,
				     NULL};
	int error = posix_spawnp(&gdb, "gdb", NULL, NULL, (char *const *)(uintptr_t)words, environ);

	free(script.bytes);
	if (error)
		return complain_of("--gdb: cannot start gdb: %s", strerror(error));
	signal(SIGINT, SIG_IGN); /* Ctrl-C is meant for gdb. */
	waitpid(gdb, NULL, 0);
	return STATUS_HELD;
}

int run_in_gdb(const struct scenario *scenario, uint64_t seed, uint64_t event)
{
	int ends[2], status;
	char byte;

	if (scenario->traits.out_of_process)
		return complain_of("%s: --gdb needs a plug-in or a built-in protocol",
				   scenario->path);
	fflush(NULL);
	const pid_t child = socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0 ? fork() : -1;

	if (child < 0)
		return complain_of("--gdb: cannot start a process: %s", strerror(errno));
	close(ends[child != 0]);
	if (!child)
		run_debuggee(scenario, seed,
			     (struct debuggee){{.write = on_entry}, event, ends[1], false});
	if (read(ends[0], &byte, 1) == 1)
		status = attach_gdb(scenario, child, ends[0]);
	else
		status = complain_of("%s: --gdb: seed %" PRIu64 " ends before event %" PRIu64
				     "; accepted: an event number from its trace",
				     scenario->path, seed, event);
	kill(child, SIGKILL);
	waitpid(child, NULL, 0);
	close(ends[0]);
	return status;
}
