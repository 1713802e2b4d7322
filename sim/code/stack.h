/* Call stacks of stopped threads. Unwinding is cheap, and naming the frames is a separate step. */
#ifndef SIM_CODE_STACK_H
#define SIM_CODE_STACK_H

#include <jansson.h>
#include <stdint.h>

/* DWARF's numbers of the x86-64 registers. */
enum { CODE_RBP = 6, CODE_RSP = 7, CODE_RIP = 16, CODE_REGISTERS };

struct code_thread {
	int host_id; /* The real ID of the thread. */
	uint64_t registers[CODE_REGISTERS];
	bool (*read)(void *context, uint64_t address, uint64_t *word);
	void *context;
};

/* Returns a new array of frames, the innermost first: {path, address, interrupted}. The address is
 * that in the file, and a signal handler has interrupted the frame. It is empty without libdw. */
json_t *code_unwind(struct code_thread *thread);
/* Returns a new array of texts such as "raft::append (log.cc:12)". It adds inlined calls, and omits
 * runtime libraries. It is empty if no function has a name, or, with `needs_evidence`, if there is
 * neither a source line nor a signal handler. */
json_t *code_name_frames(const json_t *frames, bool needs_evidence);

#endif
