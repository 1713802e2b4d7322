/* The response to a failed allocation outside a run. A run uses its arena, not malloc. */
#ifndef SIM_BASE_MEMORY_H
#define SIM_BASE_MEMORY_H

/* The exit status after memory runs out: the result is inconclusive. */
enum { MEMORY_EXIT_STATUS = 3 };

/* Prints a message that names the address space limit, if one is set, and ends the process with
 * MEMORY_EXIT_STATUS. It allocates nothing, and is safe in a forked child. */
[[noreturn]] void out_of_memory(void);

/* Returns `allocation`, or calls out_of_memory() if it is NULL: memory_checked(malloc(n)). */
static inline void *memory_checked(void *allocation)
{
	if (!allocation)
		out_of_memory();
	return allocation;
}

#endif
