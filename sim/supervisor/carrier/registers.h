/* The registers of a thread on x86-64. */
#ifndef SIM_SUPERVISOR_CARRIER_REGISTERS_H
#define SIM_SUPERVISOR_CARRIER_REGISTERS_H

#include <stdint.h>

/* PTRACE_GETREGS and PTRACE_SETREGS, which not every architecture declares. */
enum { GET_REGISTERS = 12, SET_REGISTERS = 13 };
enum { SYSCALL_INSTRUCTION_BYTES = 2 };

/* The `struct user_regs_struct` of x86-64, so that the module compiles on any architecture. */
struct registers {
	uint64_t r15, r14, r13, r12, rbp, rbx, r11, r10, r9, r8, rax, rcx, rdx, rsi, rdi;
	uint64_t orig_rax, rip, cs, eflags, rsp, ss, fs_base, gs_base, ds, es, fs, gs;
};

/* The x87, SSE, AVX, AVX-512 and APX registers, in the standard format of `xsave`. */
struct vectors {
	alignas(64) unsigned char bytes[2688];
};

#endif
