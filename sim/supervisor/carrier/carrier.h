/*
 * Moves the supervisor between processes. It is always one thread of control, but it runs either at
 * home, in its own process, or on a carrier. A carrier is the only real thread of a traced process.
 *
 * Code on a carrier may make any system call: the call stops under ptrace, and the supervisor
 * continues at home. So does a fault. The only rule is that memory from mmap() exists only at home.
 */
#ifndef SIM_SUPERVISOR_CARRIER_CARRIER_H
#define SIM_SUPERVISOR_CARRIER_CARRIER_H

#include <signal.h>
#include <sys/types.h>

#include "sim/base/text_buffer.h"
#include "sim/supervisor/carrier/region.h"
#include "sim/supervisor/carrier/registers.h"

enum { CARRIER_FILES = 64 };

struct carrier {
	pid_t id;        /* 0 if the entry is free. */
	bool stopped;    /* Under ptrace. Otherwise it runs, or is parked. */
	bool has_region; /* False from execve() until the caller has mapped the region. */
	bool in_program; /* False until the first execve(), whose arguments lie in the region. */
	/* If it is stopped: where its real vector registers belong, or NULL. */
	struct vectors *loaded;
	stack_t altstack; /* The real signal stack. `ss_flags` is -1 if that is unknown. */
	/* For the report that it was killed from outside: the virtual ID, and a thread's name. */
	int shown_id;
	char shown_name[16];
	struct carrier_files { /* See reopen.c. */
		int copy_of[CARRIER_FILES];
		bool any_stale;
	} files;
};

/* Whether this is the image, in which the other functions work. */
static inline bool carriers_enabled(void)
{
	return region_contains((uintptr_t)region_contains);
}

/* Must be the image's first call. It blocks SIGCHLD and SIGUSR2. */
void carriers_start(void);
/* Ends the supervisor, and makes the simulator repeat the run under ptrace. */
[[noreturn]] void carriers_decline(const char *reason);

/* Waits for the first event after the hello reply. The event is valid until the next exchange. */
struct text carriers_receive(void);
/* Passes a reply to the simulator, and waits for the next event. */
struct text carriers_exchange(const struct text *reply);

/* Registers a process that has the region, and is stopped under ptrace. */
struct carrier *carrier_new(pid_t id, struct vectors *loaded);
/* Forgets a process, if it is a carrier. Call it at home. */
void carrier_free(pid_t id);
/* Iterates over the carriers, from NULL to NULL. */
struct carrier *carrier_next(struct carrier *carrier);

/* Returns the carrier on which the supervisor runs, or NULL at home. It works in any supervisor. */
struct carrier *carrier_current(void);
/* Continues at home, which is faster than a stop at a system call. It works in any supervisor. */
void carrier_go_home(void);
/* Whether the supervisor has left home. A signal handler there must then do nothing. */
bool carrier_is_away(void);
/* Continues on the carrier, which stores its vector registers if it is stopped. */
void carrier_go_to(struct carrier *carrier);
/* Stops the carrier under ptrace before a call, with these vector registers. Continues at home. */
void carrier_seize(struct carrier *carrier, struct vectors *vectors);

enum carrier_stop {
	CARRIER_JUMPED, /* To switch_call(). */
	/* After these, the carrier is stopped, and the supervisor is at home. */
	CARRIER_AT_CALL,
	CARRIER_AT_FAULT,
	CARRIER_AT_SPIN
};
/* Begins a time slice, in which carrier_run() may use `limit_ms` of CPU time in all. */
void carrier_begin_slice(struct carrier *carrier, unsigned limit_ms);
/* Whether the slice has exceeded its limit. */
bool carrier_slice_expired(void);
/* Runs a program's thread on the carrier. `fault` is set for CARRIER_AT_FAULT. */
enum carrier_stop carrier_run(struct carrier *carrier, struct registers *registers,
			      struct vectors *vectors, siginfo_t *fault);

#endif
