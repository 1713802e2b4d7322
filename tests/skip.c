/* See skip.h. kernel_start() appends each refusal to the file that REFUSALS names. */
#include "tests/skip.h"

#include <assert.h>
#include <limits.h>
#include <setjmp.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/gnu.h"
#include "sim/supervisor/kernel/machine.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define REFUSALS "ORDEAL_TEST_REFUSALS"

enum { REASON_SIZE = 400 };

static struct {
	pid_t runner;
	jmp_buf end_of_test;
	char path[PATH_MAX];
	char refusal[REASON_SIZE]; /* The host's reason, or "" if it can trace programs. */
} state;

static void remove_refusals(void)
{
	if (getpid() == state.runner)
		unlink(state.path);
}

void skip_probe_host(void)
{
	const char *folder = getenv("TMPDIR");

	state.runner = getpid();
	snprintf(state.path, sizeof(state.path), "%s/ordeal-refusals-XXXXXX",
		 folder ? folder : P_tmpdir);
	int file = mkstemp(state.path);

	if (file < 0 || fchmod(file, 0622) != 0) { /* Some tests change their user. */
		perror(state.path);
		exit(2);
	}
	setenv(REFUSALS, state.path, 1);
	pid_t child = fork();

	if (child == 0)
		_exit(kernel_start() != NULL);
	waitpid(child, NULL, 0);
	if (read(file, state.refusal, sizeof(state.refusal) - 1) > 0) {
		state.refusal[strcspn(state.refusal, "\n")] = '\0';
		atexit(remove_refusals);
	} else { /* Any later refusal is the test's own doing, or a bug. */
		unsetenv(REFUSALS);
		remove_refusals();
	}
	close(file);
}

void skip_if_refused(void)
{
	struct stat status;

	if (state.refusal[0] && getpid() == state.runner && stat(state.path, &status) == 0 &&
	    status.st_size > 0)
		skip_test(state.refusal);
}

/* tests/step.sh counts the lines with each label. */
[[noreturn]] static void end_test(const char *label, const char *reason)
{
	assert(getpid() == state.runner);
	printf("\n%s: %s\n", label, reason);
	longjmp(state.end_of_test, 1);
}

void skip_test(const char *reason)
{
	end_test("SKIPPED", reason);
}

void test_require_unsanitized(const char *reason)
{
	if (SANITIZED)
		end_test("NOT FOR THIS BUILD", reason);
}

/* A skipped test does not reach its own clean-up, so its folder and variables are removed here. */
void skip_run_test(void (*test)(void))
{
	size_t count = 0;

	while (environ[count])
		count++;
	char *variables[count + 1]; /* glibc never frees these strings. */

	memcpy(variables, environ, sizeof(variables));
	if (state.refusal[0] && truncate(state.path, 0) != 0)
		abort();
	if (setjmp(state.end_of_test) == 0) {
		const unsigned assertions = CU_get_number_of_asserts();

		test();
		skip_if_refused();
		if (CU_get_number_of_asserts() == assertions)
			CU_FAIL("the test has asserted nothing");
		return;
	}
	shell_end();
	clearenv();
	for (char **variable = variables; *variable; variable++)
		putenv(*variable);
}

void test_require(const char *groups)
{
	char command[200], reason[REASON_SIZE] = "needs ";
	const size_t start = strlen(reason);

	snprintf(command, sizeof(command), "sim/packaging/dependencies.sh probe %s", groups);
	FILE *probe = popen(command, "re");

	assert(probe); /* CUnit would count this as an assertion of the test. */
	bool listed = fgets(reason + start, (int)(sizeof(reason) - start), probe) != NULL;

	if (pclose(probe) == 0)
		return;
	CU_ASSERT_FATAL(listed);
	reason[strcspn(reason, "\n")] = '\0';
	skip_test(reason);
}
