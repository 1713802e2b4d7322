/* A late signal of the watchdog does not change the outcome of a real call. */
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/supervisor/kernel/tracee.h"
#include "tests/skip.h"
#include "tests/tests.h"

static void end_process(pid_t process)
{
	EQUAL(kill(process, SIGKILL), 0);
	tracee_reap(process);
}

/* Linux interrupts clone() if a signal is pending. The repetition uses another instruction. */
static void an_interrupted_clone_starts_the_child_at_the_call(void)
{
	static const unsigned char instruction[] = {0x0f, 0x05}; /* syscall */
	struct tracee parent, child;

	REQUIRE("x86-64");
	void *code = mmap(NULL, sizeof(instruction), PROT_READ | PROT_WRITE | PROT_EXEC,
			  MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (code == MAP_FAILED)
		skip_test("this host forbids writable code");
	memcpy(code, instruction, sizeof(instruction));
	const enum spawn_failure failure = tracee_spawn(&parent, STDERR_FILENO);

	munmap(code, sizeof(instruction));
	if (failure != SPAWN_OK)
		skip_test("this host cannot trace programs");
	const struct registers call = parent.registers;

	parent.syscall_address = (uintptr_t)code;
	EQUAL(kill(parent.process, SIGSTOP), 0);
	const long error = tracee_clone(&parent, (uint64_t[CALL_ARGUMENTS]){CLONE_PARENT | SIGCHLD},
					false, &child);

	EQUAL(error, 0);
	if (!error) {
		EQUAL(child.registers.rip, call.rip);
		EQUAL(child.registers.rcx, call.rcx);
		EQUAL(child.registers.rax, 0);
		end_process(child.process);
	}
	end_process(parent.process);
}

CU_TestInfo tracee_tests[] = {
	{"an interrupted clone starts the child at the call",
	 an_interrupted_clone_starts_the_child_at_the_call},
	CU_TEST_INFO_NULL,
};
