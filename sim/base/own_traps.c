/* See own_traps.h. */
#include "sim/base/own_traps.h"

#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

#if defined(__x86_64__) && !defined(__ILP32__)
#include <cpuid.h>
#define HAS_TRAPS 1
#else
#define HAS_TRAPS 0
#endif

enum { ARCH_SET_CPUID = 0x1012 };

enum trapped_instruction trapped_instruction_at(const unsigned char *code)
{
	if (code[0] != 0x0f)
		return TRAPPED_OTHER;
	if (code[1] == 0x01)
		return code[2] == 0xf9 ? TRAPPED_RDTSCP : TRAPPED_OTHER;
	return code[1] == 0xa2 ? TRAPPED_CPUID : code[1] == 0x31 ? TRAPPED_RDTSC : TRAPPED_OTHER;
}

static struct sigaction previous_action;

static void program_processor(bool traps)
{
#if HAS_TRAPS
	prctl(PR_SET_TSC, traps ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
	syscall(SYS_arch_prctl, ARCH_SET_CPUID, (long)!traps);
#endif
	(void)traps;
}

#if HAS_TRAPS
static void perform_own(enum trapped_instruction instruction, greg_t *registers)
{
	unsigned a = (unsigned)registers[REG_RAX], b, c = (unsigned)registers[REG_RCX], d;

	program_processor(false);
	if (instruction == TRAPPED_CPUID) {
		__cpuid_count(a, c, a, b, c, d);
		registers[REG_RBX] = b;
	} else {
		uint64_t ticks = instruction == TRAPPED_RDTSC ? __builtin_ia32_rdtsc()
							      : __builtin_ia32_rdtscp(&c);

		a = (unsigned)ticks;
		d = (unsigned)(ticks >> 32);
	}
	program_processor(true);
	registers[REG_RAX] = a;
	registers[REG_RDX] = d;
	if (instruction != TRAPPED_RDTSC)
		registers[REG_RCX] = c;
	registers[REG_RIP] += instruction == TRAPPED_RDTSCP ? 3 : 2;
}
#endif

static void own_fault(int signal, siginfo_t *info, void *context)
{
#if HAS_TRAPS
	greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
	enum trapped_instruction instruction =
		info->si_code == SI_KERNEL ? trapped_instruction_at((void *)registers[REG_RIP])
					   : TRAPPED_OTHER;
	int saved_errno = errno;

	if (instruction != TRAPPED_OTHER) {
		perform_own(instruction, registers);
		errno = saved_errno;
		return;
	}
#endif
	(void)context;
	sigaction(signal, &previous_action, NULL); /* A real fault now repeats. */
	if (info->si_code <= 0)
		raise(signal);
}

void own_traps_set(bool traps)
{
	struct sigaction action = {.sa_sigaction = own_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};
	static bool trapping;

	if (traps == trapping)
		return;
	trapping = traps;
	if (traps)
		sigaction(SIGSEGV, &action, &previous_action);
	program_processor(traps);
	if (!traps)
		sigaction(SIGSEGV, &previous_action, NULL);
}
