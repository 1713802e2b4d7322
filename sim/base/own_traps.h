/*
 * `rdtsc` and `cpuid` fault in supervised programs. Linux reprograms the processor whenever it
 * switches between such a thread and an ordinary one. In a virtual machine, that triples the cost
 * of a switch. A process that takes turns with those programs therefore makes them fault too.
 */
#ifndef SIM_BASE_OWN_TRAPS_H
#define SIM_BASE_OWN_TRAPS_H

/* Makes the instructions fault in this process, or stops that. A handler of SIGSEGV performs them,
 * and leaves other faults to the previous handler. A child must stop it before execve(). */
void own_traps_set(bool traps);

enum trapped_instruction { TRAPPED_OTHER, TRAPPED_CPUID, TRAPPED_RDTSC, TRAPPED_RDTSCP };
/* `code` has 2 bytes, or 3 if it begins with 0f 01. */
enum trapped_instruction trapped_instruction_at(const unsigned char *code);

#endif
