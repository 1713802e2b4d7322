/* The entry point: finds the command and runs it. */
#include <errno.h>
#include <jansson.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/version.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/commands/help.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/digest.h"
#include "sim/results/io/folder.h"
#include "sim/scenario/sharing/masked_output.h"
#include "sim/supervisor/supervisor.h"

static int obey(int argc, char **argv)
{
	if (argc < 2) {
		help_overview(stderr);
		return STATUS_UNUSABLE;
	}
	if (!strcmp(argv[1], "--help") || !strcmp(argv[1], "-h")) {
		help_overview(stdout);
		return STATUS_HELD;
	}
	if (!strcmp(argv[1], "--version")) {
		printf("ordeal %s, build %s\n", ORDEAL_RELEASE, build_digest);
		return STATUS_HELD;
	}
	if (!strcmp(argv[1], "--data-dir")) {
		const char *directory = shipped_require_data_dir();

		if (directory)
			puts(directory);
		return directory ? STATUS_HELD : STATUS_UNUSABLE;
	}
	if (!strcmp(argv[1], EXTERNAL_SUPERVISE_COMMAND))
		return supervisor_main();
	masked_output_begin();
	const struct command *command = command_named(argv[1]);

	if (!command)
		return STATUS_UNUSABLE;
	named_code_allow(command->named_code);
	return command->run(argc - 1, argv + 1);
}

/* Jansson would otherwise drop values silently, or report a syntax error, if memory runs out. */
static void *allocate_json(size_t size)
{
	return memory_checked(malloc(size));
}

static pid_t command_process;

/* The parent of a worker must see the signal, so only the command's own process exits. */
static void on_fatal_signal(int signal)
{
	static const char text[] = "ordeal: internal error: a fatal signal in Ordeal's own code; "
				   "please report it with this command and its input files\n";

	if (getpid() != command_process) {
		raise(signal);
		return;
	}
	(void)!write(STDERR_FILENO, text, strlen(text));
	_exit(STATUS_DEFECT);
}

static void catch_fatal_signals(void)
{
	static const int fatal[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT};
	const struct sigaction action = {.sa_handler = on_fatal_signal,
					 .sa_flags = (int)(SA_RESETHAND | SA_ONSTACK)};

	command_process = getpid();
	for (size_t i = 0; !SANITIZED && i < sizeof(fatal) / sizeof(fatal[0]); i++)
		sigaction(fatal[i], &action, NULL);
}

int main(int argc, char **argv)
{
	catch_fatal_signals();
	json_set_alloc_funcs(allocate_json, free);
	/* A write beyond `ulimit -f` then fails with EFBIG, and is reported like a full disk. */
	signal(SIGXFSZ, SIG_IGN);
	int status = obey(argc, argv);
	const int error = file_flush(stdout) ? 0 : errno;

	external_finish();
	status = gravest(status, external_error_status());
	verdict_line_print(stdout, status);
	if (error || !file_flush(stdout))
		status = gravest(status,
				 complain_of("cannot print: %s", strerror(error ? error : errno)));
	if (plugin_path(0)) /* nothing of a plug-in's runs by itself, at the end neither */
		_exit(status);
	return status;
}
