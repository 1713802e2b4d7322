/* Runs lines of sh in a folder of their own, for the tests of the command. */
#include "tests/cli/shell.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "tests/skip.h"

enum { TEXT_MAX = 1 << 20 };

static char folder[PATH_MAX];

static const char *path_of(const char *name, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%.3000s/%.1000s", folder, name);
	return path;
}

static const char *read_into(char *text, const char *name)
{
	char path[PATH_MAX];
	FILE *file = fopen(path_of(name, path), "re");
	size_t size = file ? fread(text, 1, TEXT_MAX - 1, file) : 0;

	if (file)
		fclose(file);
	text[size] = '\0';
	return text;
}

/* By a link in the folder: lines of sh need no quotes then, wherever the tree stands. */
static void name_it(const char *variable, const char *target, const char *name)
{
	char path[PATH_MAX];

	if (symlink(target, path_of(name, path)) != 0)
		abort();
	setenv(variable, path, 1);
}

/* The command prints the folder's path, and tests search what it prints. A name from mkdtemp()
 * could match a pattern such as "n2" by chance, so the random part uses only rare capitals. */
static void make_folder(void)
{
	static const char letters[] = "JKQVWXYZ";
	const char *place = getenv("TMPDIR");

	for (;;) {
		unsigned char suffix[7] = {0};

		if (getentropy(suffix, sizeof(suffix) - 1) != 0)
			abort();
		for (size_t i = 0; i < sizeof(suffix) - 1; i++)
			suffix[i] = (unsigned char)letters[suffix[i] % (sizeof(letters) - 1)];
		snprintf(folder, sizeof(folder), "%.1000s/ordeal-test-%s", place ? place : P_tmpdir,
			 suffix);
		if (mkdir(folder, 0700) == 0)
			return;
		if (errno != EEXIST)
			abort();
	}
}

void shell_begin(void)
{
	static char command[PATH_MAX];
	const char *given = getenv("ORDEAL");
	const char *programs = getenv("TEST_PROGRAMS");
	char here[PATH_MAX], path[PATH_MAX];

	if (!realpath(".", here))
		abort();
	if (!command[0] && !realpath(given ? given : "build/ordeal", command))
		fprintf(stderr, "there is no command %s: set ORDEAL\n", command);
	shell_end();
	make_folder();
	setenv("T", folder, 1);
	unsetenv("DISPLAY"); /* `ordeal view` would open a browser. */
	unsetenv("WAYLAND_DISPLAY");
	unsetenv("BROWSER");
	/* Detecting leaks, or C++'s duplicate definitions, takes longer than most commands.
	 * Allocation stacks and a large quarantine make each fork expensive. */
	setenv("ASAN_OPTIONS",
	       "detect_leaks=0:detect_odr_violation=0:malloc_context_size=0:quarantine_size_mb=2",
	       0);
	if (mkdir(path_of(".links", path), 0777) != 0)
		abort();
	name_it("HERE", here, ".links/tree");
	name_it("ORDEAL", command, ".links/ordeal");
	if (realpath(programs ? programs : "build/programs", path))
		name_it("BUILT", path, ".links/built");
}

void shell_end(void)
{
	if (folder[0] && system("rm -rf \"$T\"") != 0)
		fprintf(stderr, "%s remains\n", folder);
	folder[0] = '\0';
}

void shell_file(const char *name, const char *text)
{
	char path[PATH_MAX];
	FILE *file = fopen(path_of(name, path), "we");

	if (!file)
		abort();
	fputs(text, file);
	fclose(file);
}

int shell(const char *line)
{
	char whole[4096];

	if (snprintf(whole, sizeof(whole), "cd \"$T\" && { %s\n} >.stdout 2>.stderr", line) >=
	    (int)sizeof(whole)) {
		fprintf(stderr, "shell(): the line exceeds %zu bytes: %s\n", sizeof(whole), line);
		abort();
	}
	int status = system(whole);

	skip_if_refused();
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

const char *shell_out(void)
{
	static char text[TEXT_MAX];

	return read_into(text, ".stdout");
}

const char *shell_err(void)
{
	static char text[TEXT_MAX];

	return read_into(text, ".stderr");
}

const char *shell_text(const char *name)
{
	static char text[TEXT_MAX];

	return read_into(text, name);
}

pid_t shell_start(char *const arguments[])
{
	pid_t pid = fork();

	if (pid != 0)
		return pid;
	int nowhere = open("/dev/null", O_RDWR | O_CLOEXEC);

	if (chdir(folder) != 0)
		_exit(126);
	dup2(nowhere, STDOUT_FILENO);
	dup2(nowhere, STDERR_FILENO);
	signal(SIGINT, SIG_DFL);
	execv(getenv("ORDEAL"), arguments);
	_exit(127);
}

int shell_until(const char *line)
{
	time_t began = time(NULL);

	while (shell(line) != 0) {
		if (time(NULL) - began > 600)
			return 0;
		usleep(5000);
	}
	return 1;
}

int shell_taking(char *line)
{
	const int status = shell(line);

	free(line);
	return status;
}
