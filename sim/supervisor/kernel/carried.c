/* See carried.h. A program must observe the same as under ptrace, or the run is declined. */
#include "sim/supervisor/kernel/carried.h"

#include <sched.h>
#include <sys/mman.h>

#include "sim/base/memory.h"
#include "sim/supervisor/carrier/reopen.h"
#include "sim/supervisor/carrier/switch.h"
#include "sim/supervisor/kernel/addresses.h"
#include "sim/supervisor/kernel/bypass.h"
#include "sim/supervisor/kernel/call_sites.h"
#include "sim/supervisor/kernel/internal.h"

#define ALTSTACK_AUTODISARM (1u << 31)
#define ADDRESSES_TAKEN     "a program uses the addresses of the supervisor"

enum { HUGE_PAGE_BYTES = 2 << 20 };
enum { ALTSTACK_BYTES_MIN = 2048, FRAME_ALTSTACK_OFFSET = 16, ARCH_REQUEST_FEATURE = 0x1023 };

/* ---- Threads and processes ---- */

static struct vectors *new_vectors(void)
{
	return memory_checked(aligned_alloc(alignof(struct vectors), sizeof(struct vectors)));
}

void carried_add_process(struct tracee *child, const struct tracee *parent, uint64_t clone_flags)
{
	if (!carrier_next(NULL))
		call_sites_clear();
	child->vectors = memset(new_vectors(), 0, sizeof(struct vectors));
	child->carrier = carrier_new(child->process, child->vectors);
	if (!parent)
		return;
	child->site = parent->site;
	child->carrier->in_program = true;
	child->carrier->files = parent->carrier->files;
	if (!(clone_flags & CLONE_VM))
		child->altstack = parent->altstack;
}

void carried_add_thread(struct tracee *child, struct tracee *parent,
			const uint64_t arguments[CALL_ARGUMENTS])
{
	carrier_go_to(parent->carrier); /* That stores the vector registers. */
	*child = *parent;
	child->vectors = memcpy(new_vectors(), parent->vectors, sizeof(struct vectors));
	child->altstack = (stack_t){0};
	if (arguments[1])
		child->registers.rsp = arguments[1];
	if (arguments[0] & CLONE_SETTLS)
		child->registers.fs_base = arguments[4];
	tracee_return(child, 0);
}

void carried_note_executed(struct tracee *tracee)
{
	tracee->site = NULL;
	tracee->altstack = (stack_t){0};
	tracee->carrier->altstack = (stack_t){.ss_flags = SS_DISABLE};
	tracee->carrier->files = (struct carrier_files){0};
	tracee->carrier->has_region = false;
	tracee->carrier->in_program = true;
}

void carried_map_region(struct tracee *tracee)
{
	const uint64_t flags = MAP_SHARED | MAP_FIXED_NOREPLACE;
	const uint64_t region[] = {
		REGION_ADDRESS, REGION_BYTES,     PROT_READ | PROT_WRITE | PROT_EXEC,
		flags,          TRACEE_SHARED_FD, 0};
	long address = tracee_call(tracee, SYS_mmap, region);

	if (tracee->stop == STOP_LOST)
		return;
	if ((uint64_t)address != REGION_ADDRESS)
		carriers_decline(ADDRESSES_TAKEN);
	tracee->carrier->has_region = true;
	carrier_go_to(tracee->carrier);
	if (GATE(SYS_mmap, SLOTS_ADDRESS, SLOTS_BYTES, PROT_READ, flags, TRACEE_SHARED_FD,
		 REGION_SLOTS) != SLOTS_ADDRESS)
		carriers_decline(ADDRESSES_TAKEN);
}

void carried_release(struct tracee *tracee)
{
	if (tracee->carrier->loaded == tracee->vectors)
		tracee->carrier->loaded = NULL;
	free(tracee->vectors);
}

void carried_seize(struct tracee *tracee)
{
	struct carrier *carrier = tracee->carrier;

	if (tracee->stop == STOP_LOST || (carrier->stopped && carrier->loaded == tracee->vectors)) {
		carrier_go_home();
		return;
	}
	carrier_seize(carrier, tracee->vectors);
	tracee->stop = STOP_CALL;
	tracee->changed = true;
}

/* ---- Memory and real calls ---- */

bool carried_hides(const struct tracee *tracee, const struct iovec *remote, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (unlikely(region_overlaps((uintptr_t)remote[i].iov_base, remote[i].iov_len)))
			return tracee->carrier->in_program;
	return false;
}

bool carried_copy(struct tracee *tracee, bool writes, char *bytes, const struct iovec *remote,
		  size_t count)
{
	if (tracee->carrier->stopped || !region_contains((uintptr_t)bytes)) {
		carrier_go_home();
		return false;
	}
	for (size_t i = 0; i < count; bytes += remote[i++].iov_len) {
		void *address = remote[i].iov_base;

		carrier_go_to(tracee->carrier);
		if (!switch_copy(writes ? address : bytes, writes ? bytes : address,
				 remote[i].iov_len))
			return false;
	}
	return true;
}

static bool copy(struct tracee *tracee, bool writes, void *bytes, uint64_t address, size_t size)
{
	return tracee_copy(tracee, writes, bytes, size,
			   &(struct iovec){(void *)(uintptr_t)address, size}, 1);
}

static bool touches_region(int number, const uint64_t *arguments)
{
	if (number == SYS_mremap && arguments[3] & MREMAP_FIXED &&
	    region_overlaps(arguments[4], arguments[2]))
		return true;
	if (number == SYS_mmap && !arguments[0] && !(arguments[3] & MAP_FIXED))
		return false;
	return (number == SYS_mmap || number == SYS_munmap || number == SYS_mprotect ||
		number == SYS_madvise || number == SYS_mremap || number == SYS_mincore) &&
	       region_overlaps(arguments[0], arguments[1]);
}

/* Whether the region may have changed the result of a call that left the address to Linux. In a
 * moved program, the region only replaces a part of the reservation. */
static bool met_region(int number, const uint64_t *arguments, long result)
{
	const uint64_t huge = UINT64_C(1) << 40;

	if (number == SYS_brk)
		return result <= SLOTS_ADDRESS && arguments[0] >= SLOTS_ADDRESS - PAGE_BYTES;
	if (number != SYS_mmap || arguments[0] || !addresses_obstacle())
		return false;
	if (result < 0)
		return result == -ENOMEM && arguments[1] >= huge;
	return (uint64_t)result > UINT32_MAX && (uint64_t)result < REGION_ADDRESS;
}

long carried_call(struct tracee *tracee, int number, const uint64_t arguments[CALL_ARGUMENTS])
{
	if (touches_region(number, arguments))
		carriers_decline(ADDRESSES_TAKEN);
	carrier_go_to(tracee->carrier);
	long result = switch_gate(number, arguments);

	if (met_region(number, arguments, result))
		carriers_decline(ADDRESSES_TAKEN);
	return result;
}

/* ---- Signal stacks, of which the real thread has only one ---- */

static bool is_on_altstack(const struct tracee *tracee)
{
	return tracee->registers.rsp - 1 - (uintptr_t)tracee->altstack.ss_sp <
	       tracee->altstack.ss_size;
}

static long set_altstack(struct tracee *tracee, uint64_t address)
{
	stack_t wanted;

	if (!copy(tracee, false, &wanted, address, sizeof(wanted)))
		return -EFAULT;
	if (is_on_altstack(tracee))
		return -EPERM;
	if ((unsigned)wanted.ss_flags & ALTSTACK_AUTODISARM)
		carriers_decline("a program uses SS_AUTODISARM");
	if (wanted.ss_flags != SS_DISABLE && wanted.ss_flags != SS_ONSTACK && wanted.ss_flags)
		return -EINVAL;
	if (wanted.ss_flags != SS_DISABLE && wanted.ss_size < ALTSTACK_BYTES_MIN)
		return -ENOMEM;
	tracee->altstack = wanted.ss_flags == SS_DISABLE
				   ? (stack_t){0}
				   : (stack_t){.ss_sp = wanted.ss_sp, .ss_size = wanted.ss_size};
	return 0;
}

static long emulate_sigaltstack(struct tracee *tracee, uint64_t wanted, uint64_t old_address)
{
	stack_t old;

	memset(&old, 0, sizeof(old));
	old.ss_sp = tracee->altstack.ss_sp;
	old.ss_size = tracee->altstack.ss_size;
	old.ss_flags = !old.ss_size ? SS_DISABLE : is_on_altstack(tracee) ? SS_ONSTACK : 0;
	long error = wanted ? set_altstack(tracee, wanted) : 0;

	if (error || !old_address)
		return error;
	return copy(tracee, true, &old, old_address, sizeof(old)) ? 0 : -EFAULT;
}

void carried_install_altstack(struct tracee *tracee)
{
	stack_t wanted = tracee->altstack, *real = &tracee->carrier->altstack;

	wanted.ss_flags = wanted.ss_size ? 0 : SS_DISABLE;
	if (real->ss_sp == wanted.ss_sp && real->ss_size == wanted.ss_size &&
	    real->ss_flags == wanted.ss_flags)
		return;
	if (tracee_call(tracee, SYS_sigaltstack, (uint64_t[CALL_ARGUMENTS]){(uintptr_t)&wanted}) &&
	    tracee->stop != STOP_LOST)
		carriers_decline("this computer refuses the signal stack of a program");
	*real = wanted;
}

void carried_restore_altstack(struct tracee *tracee, uint64_t frame)
{
	tracee->carrier->altstack.ss_flags = -1;
	set_altstack(tracee, frame + FRAME_ALTSTACK_OFFSET); /* Linux ignores errors here too. */
}

/* ---- Running ---- */

/* Go and the JVM grow their heaps with such mappings. Huge pages save most of their page faults. */
static bool commits_heap(const uint64_t mmap_arguments[CALL_ARGUMENTS])
{
	return mmap_arguments[1] >= HUGE_PAGE_BYTES && mmap_arguments[2] & PROT_WRITE &&
	       (mmap_arguments[3] & (MAP_FIXED | MAP_NORESERVE)) == MAP_FIXED;
}

/* Returns the call's result. The threads of a carrier must not share its real thread's state. */
static long perform_bypassed(struct tracee *tracee, int number, const uint64_t *arguments)
{
	if (number == SYS_sigaltstack)
		return emulate_sigaltstack(tracee, arguments[0], arguments[1]);
	if (number == SYS_arch_prctl) {
		if (arguments[0] == ARCH_REQUEST_FEATURE)
			carriers_decline("a program uses AMX");
		tracee_complete(tracee);
		return (long)tracee->registers.rax;
	}
	long result = carried_call(tracee, number, arguments);

	if (number == SYS_mmap && result > 0 && commits_heap(arguments))
		GATE(SYS_madvise, arguments[0], arguments[1], MADV_HUGEPAGE);
	return result;
}

/* Completes the stopped call and returns true if a rule of bypass.h matches it. */
static bool perform_quietly(struct tracee *tracee)
{
	const struct registers *r = &tracee->registers;
	const uint64_t arguments[] = {r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9};
	const int number = (int)r->orig_rax;

	for (size_t i = 0; i < BYPASS_RULES; i++) {
		const struct bypass_rule *rule = &bypass_rules[i];
		const uint64_t value = arguments[rule->argument] & rule->mask;

		if (number != rule->number || value < rule->least || value > rule->most)
			continue;
		tracee_return(tracee, rule->error ? -rule->error
						  : perform_bypassed(tracee, number, arguments));
		return true;
	}
	return false;
}

/* Patches the site of a call that has stopped under ptrace. Writable code may change or be copied,
 * so it is left alone. */
static void patch_site(struct tracee *tracee)
{
	uint64_t after = tracee->registers.rip, number = tracee->registers.orig_rax, word;
	uint64_t from = after - SYSCALL_INSTRUCTION_BYTES - CODE_BEFORE_SITE;
	uint8_t code[CODE_AROUND_SITE];

	tracee->site = NULL;
	if (number == SYS_execve || number == SYS_exit_group ||
	    after - tracee->syscall_address < PAGE_BYTES ||
	    !copy(tracee, false, code, from, sizeof(code)) ||
	    copy(tracee, true, code + CODE_BEFORE_SITE, from + CODE_BEFORE_SITE, 1))
		return;
	const struct call_site *site = call_site_for(after, number, code);

	if (!site)
		return;
	memcpy(&word, code + (site->start - from), sizeof(word));
	memcpy(&word, site->patch, sizeof(site->patch));
	tracee_poke(tracee, site->start, word);
	tracee->site = site;
}

/* If the thread has faulted inside a patch, returns where it continues. Otherwise returns 0. */
static uint64_t moved_instruction(struct tracee *tracee)
{
	uint64_t address = tracee->registers.rip;
	uint8_t code[SITE_PATCH_BYTES];

	for (const struct call_site *site = NULL; (site = call_site_covering(address, site));)
		if (copy(tracee, false, code, site->start, sizeof(code)) &&
		    memcmp(code, site->patch, sizeof(code)) == 0)
			return call_site_moved(site, address);
	return 0;
}

/* Completes the registers as a stop at `syscall` would show them. */
static void note_jump(struct tracee *tracee)
{
	struct registers *registers = &tracee->registers;

	tracee->site = (const struct call_site *)(uintptr_t)registers->rcx;
	registers->rip = registers->rcx = tracee->site->after;
	registers->r11 = registers->eflags;
	registers->orig_rax = registers->rax;
	registers->rax = (uint64_t)-ENOSYS;
}

/* Runs the thread to its next call, or to a fault or spin of its own code. */
static enum tracee_stop run_to_stop(struct tracee *tracee)
{
	struct registers *registers = &tracee->registers;

	if (tracee->site && registers->rip == tracee->site->after)
		registers->rip = tracee->site->resume;
	for (uint64_t moved;; registers->rip = moved) {
		enum carrier_stop stop = carrier_run(tracee->carrier, registers, tracee->vectors,
						     &tracee->fault);

		tracee->changed = false;
		if (likely(stop == CARRIER_JUMPED)) {
			note_jump(tracee);
			return STOP_CALL;
		}
		if (stop == CARRIER_AT_FAULT && tracee->fault.si_signo == SIGSYS) {
			tracee_recover_call(tracee);
			if (tracee->stop == STOP_LOST)
				return STOP_LOST;
			stop = CARRIER_AT_CALL;
		}
		if (stop == CARRIER_AT_CALL) {
			patch_site(tracee);
			return STOP_CALL;
		}
		if (stop == CARRIER_AT_SPIN)
			return STOP_SPIN;
		if (!(moved = moved_instruction(tracee)))
			return STOP_FAULT;
	}
}

enum tracee_stop carried_run(struct tracee *tracee, unsigned spin_limit_ms)
{
	if (tracee->stop == STOP_CALL && tracee->registers.orig_rax != UINT64_MAX)
		tracee_complete(tracee); /* The handler has returned CALL_PASSED. */
	if (tracee->stop == STOP_LOST)
		return STOP_LOST;
	if (unlikely(tracee->carrier->files.any_stale))
		reopen_drop_stale(tracee->carrier);
	carrier_begin_slice(tracee->carrier, spin_limit_ms);
	do
		tracee->stop = carrier_slice_expired() ? STOP_SPIN : run_to_stop(tracee);
	while (tracee->stop == STOP_CALL && perform_quietly(tracee) && tracee->stop != STOP_LOST);
	return tracee->stop;
}
