/*
 * See carrier.h. Exactly one process runs the supervisor. While that is a carrier, home waits in
 * wait_at_home() on a stack of its own. It then uses no library function, because even `errno`
 * belongs to the supervisor.
 */
#include "sim/supervisor/carrier/carrier.h"

#include <assert.h>
#include <elf.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "sim/supervisor/carrier/switch.h"

#define MAILBOX      ((struct mailbox *)(uintptr_t)(REGION_ADDRESS + REGION_MAILBOX))
#define AT(variable) ((uintptr_t) & (variable))

enum { USER_CODE_SEGMENT = 0x33, USER_DATA_SEGMENT = 0x2b, PLAIN_FLAGS = 0x202 };

/* Entry 0 stays free, so that place 0 is never parked. */
static struct carrier carriers[CARRIERS_MAX], *carriers_end = carriers + 1;
static alignas(64) char home_stack[1 << 16];

/* Home reads these while the supervisor is away. */
static struct carrier *volatile current;
static volatile bool away, seizing;
static volatile struct {
	unsigned limit_ms;
	bool expired;
} slice;
/* Home writes these before it resumes the supervisor. */
static volatile enum carrier_stop last_stop;
static siginfo_t last_fault;

static struct place *place_of(const struct carrier *carrier)
{
	return &MAILBOX->places[carrier - carriers];
}

/* ---- Failures ---- */

/* The end of home kills the carriers, and closes the pipes of the simulator. */
[[noreturn]] static void fail(enum mailbox_failure failure)
{
	MAILBOX->failure = failure;
	for (;;)
		GATE(SYS_exit_group, EXIT_FAILURE);
}

[[noreturn]] static void decline_at_home(const char *reason)
{
	snprintf(MAILBOX->reason, sizeof(MAILBOX->reason), "%s", reason);
	fail(MAILBOX_DECLINED);
}

void carriers_decline(const char *reason)
{
	carrier_go_home();
	decline_at_home(reason);
}

[[noreturn]] static void report_killed(const struct carrier *carrier)
{
	snprintf(MAILBOX->reason, sizeof(MAILBOX->reason),
		 "process %d (%.15s) was killed from outside Ordeal, perhaps for lack of memory",
		 carrier->shown_id, carrier->shown_name);
	fail(MAILBOX_KILLED);
}

/* ---- Home, while the supervisor is away ---- */

[[noreturn]] static void resume_at_home(void)
{
	current = NULL;
	away = false;
	switch_state.woken = NULL;
	switch_resume();
}

/* The supervisor's own code has stopped on a carrier, so home repeats the instruction. */
[[noreturn]] static void adopt(uint64_t id, struct registers *registers, bool at_call)
{
	static struct vectors vectors;
	struct iovec buffer = {&vectors, sizeof(vectors)};

	GATE(SYS_ptrace, PTRACE_GETREGSET, id, NT_X86_XSTATE, AT(buffer));
	if (at_call) {
		registers->rip -= SYSCALL_INSTRUCTION_BYTES;
		registers->rax = registers->orig_rax;
	} else if (registers->rip == (uintptr_t)switch_copying) {
		registers->rip = (uintptr_t)switch_copy_failed;
	}
	current = NULL;
	away = false;
	switch_load(registers, &vectors);
}

/* Tells a signal that an instruction caused from one that a real process sent. */
static bool is_fault(uint64_t id, int signal)
{
	if (signal != SIGSEGV && signal != SIGBUS && signal != SIGFPE && signal != SIGILL &&
	    signal != SIGTRAP && signal != SIGSYS)
		return false;
	return !GATE(SYS_ptrace, PTRACE_GETSIGINFO, id, 0, AT(last_fault)) &&
	       last_fault.si_code > 0;
}

/* Returns if the stop was for a signal from a real process, which the caller discards. */
static void examine_stop(struct carrier *carrier, int status)
{
	uint64_t id = (uint64_t)carrier->id;
	bool at_call = status >> 16 == PTRACE_EVENT_SECCOMP;
	bool at_fault = !at_call && is_fault(id, WSTOPSIG(status));
	struct registers *running = switch_state.running, registers = {0};

	if (carrier != current || !(at_call || at_fault || (slice.expired && running)))
		return;
	if (!seizing && GATE(SYS_ptrace, GET_REGISTERS, id, 0, AT(registers)))
		report_killed(carrier);
	bool in_region = region_contains(registers.rip);

	if (in_region && !at_call && !at_fault)
		return;
	if (!seizing && in_region == (running != NULL))
		decline_at_home("a program has disturbed the supervisor's code or data");
	carrier->stopped = true;
	carrier->loaded = NULL;
	if (in_region)
		adopt(id, &registers, at_call || WSTOPSIG(status) == SIGSYS);
	if (running)
		*running = registers;
	last_stop = at_call ? CARRIER_AT_CALL : at_fault ? CARRIER_AT_FAULT : CARRIER_AT_SPIN;
	resume_at_home();
}

static void examine_children(void)
{
	int status = 0;

	for (long id; (id = GATE(SYS_wait4, UINT64_MAX, AT(status), WNOHANG | __WALL)) > 0;) {
		struct carrier *carrier = carriers + 1;

		while (carrier < carriers_end && carrier->id != id)
			carrier++;
		if (carrier == carriers_end)
			continue;
		if (!WIFSTOPPED(status))
			report_killed(carrier);
		examine_stop(carrier, status);
		GATE(SYS_ptrace, PTRACE_CONT, (uint64_t)id);
	}
}

/* Interrupts a thread whose slice has lasted too long. */
static void watch_slice(void)
{
	enum { CLOCK_SHIFT = 3, CLOCK_SCHEDULED = 2 }; /* As in clock_getcpuclockid(). */
	static uint64_t slices_seen;
	static int64_t cpu_ms_seen;
	const struct carrier *carrier = current;
	struct timespec time = {0};

	if (!carrier || GATE(SYS_clock_gettime,
			     ~(uint64_t)carrier->id << CLOCK_SHIFT | CLOCK_SCHEDULED, AT(time)))
		return;
	int64_t cpu_ms = time.tv_sec * 1000 + time.tv_nsec / 1000000;

	if (MAILBOX->slices != slices_seen) {
		slices_seen = MAILBOX->slices;
		cpu_ms_seen = cpu_ms;
	} else if (cpu_ms - cpu_ms_seen >= slice.limit_ms) {
		slice.expired = true;
		if (switch_state.running)
			GATE(SYS_kill, (uint64_t)carrier->id, SIGSTOP);
	}
}

[[noreturn]] static void wait_at_home(uintptr_t unused)
{
	const uint64_t awaited = 1u << (SIGCHLD - 1) | 1u << (SIGUSR2 - 1) | 1u << (SIGALRM - 1);

	for ((void)unused;;) {
		long signal = GATE(SYS_rt_sigtimedwait, AT(awaited), 0, 0, sizeof(awaited));

		if (signal == SIGUSR2)
			resume_at_home();
		if (signal == SIGALRM)
			watch_slice();
		examine_children(); /* Also after SIGALRM, because SIGCHLD is not queued. */
	}
}

[[noreturn]] static void wake_and_wait(uintptr_t futex)
{
	atomic_store((atomic_int *)futex, 1);
	GATE(SYS_futex, futex, FUTEX_WAKE, 1);
	wait_at_home(0);
}

[[noreturn]] static void continue_and_wait(uintptr_t id)
{
	GATE(SYS_ptrace, PTRACE_CONT, id);
	wait_at_home(0);
}

/* ---- Moving ---- */

static void leave_home(void (*next)(uintptr_t), uintptr_t argument)
{
	away = true;
	switch_suspend(next, argument, home_stack + sizeof(home_stack));
}

static void note_arrival(void)
{
	const struct place *woken = switch_state.woken;

	current = woken ? &carriers[woken - MAILBOX->places] : NULL;
}

/* Wakes the simulator or a carrier. NULL stands for home. */
static void hand_over(atomic_int *futex)
{
	if (current)
		switch_hand_over(futex, place_of(current));
	else
		leave_home(wake_and_wait, (uintptr_t)futex);
	note_arrival();
}

struct carrier *carrier_current(void)
{
	return current;
}

bool carrier_is_away(void)
{
	return away;
}

void carrier_go_home(void)
{
	if (current)
		hand_over(NULL);
}

void carrier_go_to(struct carrier *carrier)
{
	if (likely(current == carrier))
		return;
	assert(carrier->has_region);
	if (!carrier->stopped) {
		hand_over(&place_of(carrier)->turn);
		return;
	}
	struct registers registers = {.rip = (uintptr_t)switch_enter,
				      .rdi = (uintptr_t)carrier->loaded,
				      .orig_rax = UINT64_MAX,
				      .eflags = PLAIN_FLAGS,
				      .cs = USER_CODE_SEGMENT,
				      .ss = USER_DATA_SEGMENT};

	carrier_go_home();
	if (GATE(SYS_ptrace, SET_REGISTERS, (uint64_t)carrier->id, 0, AT(registers)))
		report_killed(carrier);
	carrier->stopped = false;
	current = carrier;
	leave_home(continue_and_wait, (uintptr_t)carrier->id);
}

void carrier_seize(struct carrier *carrier, struct vectors *vectors)
{
	carrier_go_to(carrier);
	seizing = true;
	switch_stop(vectors);
	seizing = false;
	carrier->loaded = vectors;
}

/* ---- Running programs ---- */

void carrier_begin_slice(struct carrier *carrier, unsigned limit_ms)
{
	assert(MAILBOX->node <= MAILBOX_NODES);
	MAILBOX->place_of[MAILBOX->node] = (uint32_t)(carrier - carriers);
	MAILBOX->slices++;
	slice.limit_ms = limit_ms;
	slice.expired = false;
}

bool carrier_slice_expired(void)
{
	return slice.expired;
}

enum carrier_stop carrier_run(struct carrier *carrier, struct registers *registers,
			      struct vectors *vectors, siginfo_t *fault)
{
	carrier_go_to(carrier);
	switch_run(registers, vectors);
	switch_state.running = NULL;
	if (likely(current))
		return CARRIER_JUMPED;
	carrier->loaded = vectors;
	if (last_stop == CARRIER_AT_FAULT)
		*fault = last_fault;
	return last_stop;
}

/* ---- The table of carriers ---- */

struct carrier *carrier_new(pid_t id, struct vectors *loaded)
{
	struct carrier *carrier = carriers + 1;

	while (carrier < carriers_end && carrier->id)
		carrier++;
	if (carrier == carriers + CARRIERS_MAX)
		carriers_decline("the nodes have over 1,000 processes");
	carriers_end += carrier == carriers_end;
	*carrier = (struct carrier){.id = id,
				    .stopped = true,
				    .has_region = true,
				    .loaded = loaded,
				    .altstack.ss_flags = -1};
	return carrier;
}

struct carrier *carrier_next(struct carrier *carrier)
{
	for (carrier = carrier ? carrier + 1 : carriers + 1; carrier < carriers_end; carrier++)
		if (carrier->id)
			return carrier;
	return NULL;
}

void carrier_free(pid_t id)
{
	assert(!current);
	for (struct carrier *carrier = NULL; (carrier = carrier_next(carrier));)
		if (carrier->id == id) {
			carrier->id = 0;
			atomic_store(&place_of(carrier)->parked, 0);
		}
}

/* ---- The simulator ---- */

void carriers_start(void)
{
	sigset_t awaited;

	assert(carriers_enabled());
	switch_setup();
	switch_state.home = getpid();
	fcntl(REGION_DESCRIPTOR, F_SETFD, FD_CLOEXEC);
	sigemptyset(&awaited);
	sigaddset(&awaited, SIGCHLD);
	sigaddset(&awaited, SIGUSR2);
	sigprocmask(SIG_BLOCK, &awaited, NULL);
	void *block = malloc(1);

	if (!region_contains(switch_state.thread_pointer) || !region_contains((uintptr_t)block))
		carriers_decline("this build's C library keeps its memory outside the supervisor");
	free(block);
}

struct text carriers_receive(void)
{
	carrier_go_home();
	leave_home(wait_at_home, 0);
	note_arrival();
	return (struct text){MAILBOX->bytes, MAILBOX->size, 0};
}

struct text carriers_exchange(const struct text *reply)
{
	assert(reply->size <= MAILBOX_BYTES);
	if (reply->size)
		memcpy(MAILBOX->bytes, reply->bytes, reply->size);
	MAILBOX->size = reply->size;
	hand_over(&MAILBOX->replied);
	return (struct text){MAILBOX->bytes, MAILBOX->size, 0};
}
