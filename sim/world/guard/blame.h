/*
 * Decides whether a fatal signal is a defect of the system under test or of the simulator.
 *
 * A signal in the simulator's code is the simulator's, and ends the process. A plug-in can also
 * cause one, by an invalid argument or a stray write. Such a signal is first reported as the
 * plug-in's crash and kept as a suspect, which sim/run then tests by repeating the run.
 */
#ifndef SIM_WORLD_GUARD_BLAME_H
#define SIM_WORLD_GUARD_BLAME_H

#include <signal.h>
#include <stdint.h>

struct world;

/* A fatal signal in the simulator's code, during a callback of a plug-in. */
struct blame_suspect {
	uintptr_t site;   /* The innermost instruction of the simulator. 0: there is no suspect. */
	uint64_t handler; /* The number of handlers that the run had begun. */
	int signal;       /* Such as SIGSEGV. */
};

/* For a signal handler, after backtrace_note_signal(). Returns true if the running callback is to
 * be reported as crashed. Otherwise the process must end, and its whereabouts have the site. */
bool blame_callback(struct world *world, const siginfo_t *info, bool in_callback);

/* Returns and forgets the latest suspect of this process. After arguments_watch(), a signal is a
 * suspect only if it occurred in a call with valid arguments. */
struct blame_suspect blame_take_suspect(void);

/* Ends the process with `signal`, as a defect of the simulator at `site`. `world` may be NULL. */
[[noreturn]] void blame_simulator(struct world *world, uintptr_t site, int signal);

#endif
