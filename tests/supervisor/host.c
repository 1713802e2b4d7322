/* The minimal host of supervised_run(). */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/system_calls.h"
#include "sim/supervisor/files/files.h"
#include "sim/supervisor/kernel/file.h"
#include "sim/supervisor/net/net.h"
#include "tests/supervisor/harness.h"

#define START_NS         (100 * SECOND)
#define REALTIME_NS      (1700000000 * SECOND)
#define DEFAULT_DURATION (600 * SECOND)

enum { DIGEST_DIGITS = 16 };

struct host {
	struct machine *machine;
	struct files *files;
	struct alarm sync;
	int64_t sync_ns;
	unsigned syncs; /* Unfinished ones. */
	bool ended;
	int status;
	struct text out;
};

static void add_line(void *context, const char *line, size_t size)
{
	struct host *host = context;
	size_t start = host->out.size;

	text_add(&host->out, "%.*s\n", (int)size, line);
	if (strcmp(host->out.bytes + start, "fault: full_disk\n") == 0)
		files_set_error(host->files, ENOSPC);
	if (strcmp(host->out.bytes + start, "fault: none\n") == 0)
		files_set_error(host->files, 0);
}

static void note_end(struct process *process, void *context)
{
	struct host *host = context;

	host->ended = true;
	host->status = process->status;
}

static void finish_sync(struct alarm *alarm)
{
	struct host *host = alarm->context;

	for (; host->syncs; host->syncs--)
		files_sync_done(host->files, FILES_SYNCED);
}

static void start_sync(struct machine *machine)
{
	struct host *host = machine->config.host;

	if (!host->syncs++)
		alarm_set(&host->sync, machine, machine_now(machine) + host->sync_ns);
}

static void drop_packet(struct machine *machine, const struct net_packet *packet)
{
	(void)machine, (void)packet;
}

static bool refuse_like_linux(struct machine *machine, uint16_t port)
{
	(void)machine, (void)port;
	return true;
}

static bool start(struct host *host, const struct supervised *run)
{
	static const char *const environment[] = {"PATH=/usr/local/bin:/usr/bin:/bin",
						  "HOME=" FILES_HOME, NULL};
	struct file *console = console_create(host->machine, add_line, host);
	struct process *process;

	host->sync = (struct alarm){.ring = finish_sync, .context = host};
	host->sync_ns = run->sync_ns ? run->sync_ns : MILLISECOND;
	host->files = files_new(&(struct files_setup){.sync = start_sync});
	for (const char *const *argument = run->arguments; *argument; argument++)
		if (**argument == '/')
			files_expose(host->files, *argument);
	net_boot(host->machine, &(struct net_setup){.node_count = 1,
						    .seed = run->seed,
						    .send = drop_packet,
						    .refuses_closed_port = refuse_like_linux});
	files_boot(host->files, host->machine);
	process = process_start(host->machine,
				&(struct process_config){.arguments = run->arguments,
							 .environment = environment,
							 .directory = FILES_HOME,
							 .streams = {NULL, console, console},
							 .ended = note_end,
							 .context = host});
	if (!process)
		text_add(&host->out, "failure: %s\n", strerror(errno));
	file_release(console);
	return process;
}

static void run_until(struct host *host, int64_t end)
{
	struct machine *machine = host->machine;

	while (!host->ended && !machine->failure && machine_now(machine) < end) {
		int64_t next;

		machine_run(machine, machine_now(machine) + MILLISECOND);
		net_flush(machine);
		next = machine_run(machine, machine_now(machine) - 1);
		machine_advance(machine, next < end ? next : end);
	}
}

static void describe_end(struct host *host)
{
	const struct unsupported_call *call;

	if (host->machine->failure)
		text_add(&host->out, "failure: %s\n", host->machine->failure);
	else if (!host->ended)
		text_add(&host->out, "still running\n");
	else if (WIFEXITED(host->status))
		text_add(&host->out, "exit %d\n", WEXITSTATUS(host->status));
	else
		text_add(&host->out, "signal %d\n", WTERMSIG(host->status));
	for (size_t i = 0; (call = machine_unsupported(host->machine, i)); i++)
		text_add(&host->out, "unsupported: %s\n", call->name);
}

static void write_call_log(const char *path, const struct text *log)
{
	FILE *file = memory_checked(fopen(path, "w"));
	struct text lines = {0};

	call_log_to_text(&lines, log->bytes, log->size);
	fwrite(lines.bytes, 1, lines.size, file);
	fclose(file);
	free(lines.bytes);
}

/* Runs in the child. Prints the digest and the transcript. */
static void supervise(const struct supervised *run, FILE *report)
{
	const char *refusal = kernel_start();
	struct host host = {0};
	struct text log = {0};

	if (refusal) {
		fprintf(report, "%0*dfailure: %s\n", DIGEST_DIGITS, 0, refusal);
		return;
	}
	net_register();
	files_register();
	host.machine = machine_create(&(struct machine_config){.hostname = "n1",
							       .seed = run->seed,
							       .monotonic_ns = START_NS,
							       .realtime_ns = REALTIME_NS,
							       .spin_limit_ms = run->spin_limit_ms,
							       .call_log = &log,
							       .host = &host});
	if (start(&host, run)) {
		if (run->event) {
			run_until(&host, START_NS + run->event_ns);
			run->event(host.machine, &host.out);
		}
		run_until(&host,
			  START_NS + (run->duration_ns ? run->duration_ns : DEFAULT_DURATION));
		describe_end(&host);
	}
	fprintf(report, "%0*" PRIx64 "%s", DIGEST_DIGITS, host.machine->digest, host.out.bytes);
	machine_kill(host.machine);
	net_shutdown(host.machine);
	files_free(host.files);
	machine_destroy(host.machine);
	free(host.out.bytes);
	if (run->call_log)
		write_call_log(run->call_log, &log);
	free(log.bytes);
}

char *supervised_run(const struct supervised *run, uint64_t *digest)
{
	char digits[DIGEST_DIGITS + 1] = {0}, chunk[4096];
	struct text transcript = {0};
	int ends[2], status = -1;
	FILE *report;
	pid_t child;

	fflush(NULL);
	if (pipe(ends) || (child = fork()) < 0)
		return copy_text("failure: cannot fork\n");
	report = fdopen(ends[!child], child ? "r" : "w");
	close(ends[!!child]);
	if (!child) {
		supervise(run, report);
		_exit(fclose(report) != 0);
	}
	if (fread(digits, 1, DIGEST_DIGITS, report) && digest)
		*digest = strtoull(digits, NULL, 16);
	text_append(&transcript, "", 0);
	for (size_t size; (size = fread(chunk, 1, sizeof(chunk), report));)
		text_append(&transcript, chunk, size);
	fclose(report);
	if (waitpid(child, &status, 0) < 0 || status)
		text_add(&transcript, "failure: the supervisor ended with status %#x\n",
			 (unsigned)status);
	return transcript.bytes;
}
