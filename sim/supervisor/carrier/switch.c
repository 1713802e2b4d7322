/* See switch.h. The Makefile compiles this file without LTO, which cannot see these symbols. */
#include "sim/supervisor/carrier/switch.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/auxv.h>

volatile struct switch_state switch_state;

#if defined(__linux__) && defined(__x86_64__) && !defined(__ILP32__)

#include <cpuid.h>

static_assert(offsetof(struct switch_state, home) == 48, "the code below has these offsets");
static_assert(offsetof(struct registers, gs_base) == 176, "and these");
static_assert(offsetof(struct place, parked) == 4, "and this one");
static_assert(SIGUSR2 == 12, "and this number");

bool switch_supported(void)
{
	enum { HAS_FSGSBASE = 2, LEAF_XSAVE = 0xd };
	unsigned a, b, c, d;

	return getauxval(AT_HWCAP2) & HAS_FSGSBASE && __get_cpuid(1, &a, &b, &c, &d) &&
	       c & bit_OSXSAVE && __get_cpuid_count(LEAF_XSAVE, 1, &a, &b, &c, &d) &&
	       a & bit_XSAVEOPT;
}

/* clang-format off */
#define STACK          "switch_state(%rip)"
#define THREAD_POINTER "switch_state+8(%rip)"
#define RUNNING        "switch_state+16(%rip)"
#define VECTORS        "switch_state+24(%rip)"
#define TARGET         "switch_state+32(%rip)"
#define WOKEN          "switch_state+40(%rip)"
#define HOME           "switch_state+48(%rip)"

#define FUNCTION(name) "\n.globl " #name "; .type " #name ", @function; " #name ": "
#define SAVE_CONTEXT \
	"push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15; mov %rsp, " STACK ";"
/* The components of `struct vectors`, for `xsave` and `xrstor`. */
#define SELECT_VECTORS "mov $0x800e7, %eax; xor %edx, %edx;"

__asm__(".pushsection .text;"
FUNCTION(switch_setup)
	"rdfsbase %rax; mov %rax, " THREAD_POINTER "; ret;"
FUNCTION(switch_start)
	"mov %rsi, %rsp; xor %edx, %edx; jmp *%rdi;"
FUNCTION(switch_suspend)
	SAVE_CONTEXT "mov %rdx, %rsp; mov %rdi, %rax; mov %rsi, %rdi; call *%rax; ud2;"
FUNCTION(switch_stop)
	SAVE_CONTEXT SELECT_VECTORS "xrstor64 (%rdi); mov $39, %eax; syscall; ud2;" /* getpid */

FUNCTION(switch_run)
	SAVE_CONTEXT "mov %rdi, " RUNNING "; mov %rsi, " VECTORS ";"
FUNCTION(switch_load)
	SELECT_VECTORS "xrstor64 (%rsi);"
	"mov 168(%rdi), %rax; wrfsbase %rax; mov 176(%rdi), %rax; wrgsbase %rax;"
	"mov 128(%rdi), %rax; mov %rax, " TARGET "; pushq 144(%rdi); popfq;"
	"mov 0(%rdi), %r15; mov 8(%rdi), %r14; mov 16(%rdi), %r13; mov 24(%rdi), %r12;"
	"mov 32(%rdi), %rbp; mov 40(%rdi), %rbx; mov 48(%rdi), %r11; mov 56(%rdi), %r10;"
	"mov 64(%rdi), %r9; mov 72(%rdi), %r8; mov 80(%rdi), %rax; mov 88(%rdi), %rcx;"
	"mov 96(%rdi), %rdx; mov 104(%rdi), %rsi; mov 152(%rdi), %rsp; mov 112(%rdi), %rdi;"
	"jmp *" TARGET ";"

/* Like `syscall`, this may change only rcx and r11, and must not use the program's stack. */
FUNCTION(switch_call)
	"mov " RUNNING ", %r11;"
	"mov %r15, 0(%r11); mov %r14, 8(%r11); mov %r13, 16(%r11); mov %r12, 24(%r11);"
	"mov %rbp, 32(%r11); mov %rbx, 40(%r11); mov %r10, 56(%r11); mov %r9, 64(%r11);"
	"mov %r8, 72(%r11); mov %rax, 80(%r11); mov %rcx, 88(%r11); mov %rdx, 96(%r11);"
	"mov %rsi, 104(%r11); mov %rdi, 112(%r11); mov %rsp, 152(%r11);"
	"mov " STACK ", %rsp; pushfq; popq 144(%r11); cld;"
	"rdfsbase %rax; mov %rax, 168(%r11); rdgsbase %rax; mov %rax, 176(%r11);"
	"mov " VECTORS ", %rdi;"
FUNCTION(switch_enter)
	"test %rdi, %rdi; jz 1f;" SELECT_VECTORS "xsaveopt64 (%rdi);"
	"1: mov " THREAD_POINTER ", %rax; wrfsbase %rax; ldmxcsr default_mxcsr(%rip);"
FUNCTION(switch_resume)
	"mov " STACK ", %rsp; pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp; ret;"

FUNCTION(switch_copy)
	"mov %rdx, %rcx;"
FUNCTION(switch_copying)
	"rep movsb; mov $1, %eax; ret;"
FUNCTION(switch_copy_failed)
	"xor %eax, %eax; ret;"

FUNCTION(switch_gate)
	"mov %rdi, %rax; mov (%rsi), %rdi; mov 16(%rsi), %rdx; mov 24(%rsi), %r10;"
	"mov 32(%rsi), %r8; mov 40(%rsi), %r9; mov 8(%rsi), %rsi; syscall; ret;"
FUNCTION(switch_hand_over)
	SAVE_CONTEXT "mov %rsi, %rbx; movl $0, (%rbx); movl $1, 4(%rbx); test %rdi, %rdi; jz 1f;"
	"movl $1, (%rdi); mov $1, %esi; mov $1, %edx; mov $202, %eax; syscall; jmp 2f;" /* wake */
	"1: mov " HOME ", %rdi; mov $12, %esi; mov $62, %eax; syscall;"                 /* kill */
	"2: cmpl $0, (%rbx); jne 3f;"
	"mov %rbx, %rdi; xor %esi, %esi; xor %edx, %edx; xor %r10d, %r10d;"
	"mov $202, %eax; syscall; jmp 2b;"                                              /* wait */
	"3: movl $0, 4(%rbx); mov %rbx, " WOKEN "; jmp switch_resume;"
FUNCTION(switch_gate_end)
	"ud2; default_mxcsr: .long 0x1f80; .popsection");
/* clang-format on */

#else /* Nothing calls these, because switch_supported() is false. */

/* clang-format off */
bool switch_supported(void) { return false; }
void switch_setup(void) { abort(); }
void switch_start(uint64_t entry, void *stack) { (void)entry, (void)stack, abort(); }
void switch_suspend(void (*next)(uintptr_t), uintptr_t argument, void *stack_end)
	{ (void)next, (void)argument, (void)stack_end, abort(); }
void switch_hand_over(atomic_int *other, struct place *own) { (void)other, (void)own, abort(); }
void switch_run(struct registers *registers, struct vectors *vectors)
	{ (void)registers, (void)vectors, abort(); }
void switch_stop(const struct vectors *vectors) { (void)vectors, abort(); }
void switch_resume(void) { abort(); }
void switch_load(const struct registers *registers, const struct vectors *vectors)
	{ (void)registers, (void)vectors, abort(); }
void switch_call(void) { abort(); }
void switch_enter(void) { abort(); }
bool switch_copy(void *to, const void *from, size_t size)
	{ (void)to, (void)from, (void)size, abort(); }
void switch_copying(void) { abort(); }
void switch_copy_failed(void) { abort(); }
long switch_gate(long number, const uint64_t arguments[6])
	{ (void)number, (void)arguments, abort(); }
void switch_gate_end(void) { abort(); }
/* clang-format on */

#endif
