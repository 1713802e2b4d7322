/* Finds the boundaries and the memory operands of x86-64 instructions. */
#ifndef SIM_CODE_X86_H
#define SIM_CODE_X86_H

#include <stddef.h>
#include <stdint.h>

enum { X86_LENGTH_MAX = 15 };

/* Returns the length of the instruction at the start of `size` bytes, or 0 if it is invalid or
 * incomplete. Stores the length of its prefixes in `opcode_offset`. */
size_t x86_length(const uint8_t *bytes, size_t size, size_t *opcode_offset);

/* These follow the general registers, which are in the order of their encoding. */
enum { X86_RIP = 16, X86_FS_BASE, X86_REGISTERS };

struct x86_access {
	uint64_t addresses[8]; /* It accesses at most `size` bytes at each. Pops are left out. */
	size_t count, size;
	bool is_conditional; /* It tests flags, or jumps to a computed address. */
};
/* Describes the instruction that runs next. Returns false if it traps or has other accesses. */
bool x86_access(const uint8_t code[2 * X86_LENGTH_MAX], const uint64_t registers[X86_REGISTERS],
		struct x86_access *access);

#endif
