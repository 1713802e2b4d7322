/*
 * The region: one memory file with the code, data, heap and stack of an in-process supervisor. The
 * supervisor and all its programs map it at the same address. The simulator creates it, and maps
 * only the mailbox.
 */
#ifndef SIM_SUPERVISOR_CARRIER_REGION_H
#define SIM_SUPERVISOR_CARRIER_REGION_H

#include <stdatomic.h>
#include <stdint.h>

/* Far above the heap of a position-independent program, and inside the range that the sanitizers
 * leave to such programs. */
#define REGION_ADDRESS UINT64_C(0x567000000000)
#define REGION_BYTES   (UINT64_C(16) << 30)

/* Offsets in the region. The supervisor's executable starts at 0. */
enum {
	REGION_SLOTS = 64 << 20,
	REGION_MAILBOX = 65 << 20,
	REGION_STACK_END = 120 << 20,
	REGION_HEAP = 128 << 20
};
/* Programs map REGION_SLOTS a second time, where a jump with a 32-bit address reaches it. Programs
 * can read it, so it lies as far from a null pointer as possible. */
enum { SLOTS_ADDRESS = 0x7ff40000, SLOTS_BYTES = 0x10000 };

/* The supervisor inherits the region as this descriptor. Without it, the supervisor uses ptrace. */
enum { REGION_DESCRIPTOR = 9 };
/* The name of the region, and of the shared memory of a machine, in /proc/PID/maps. */
#define REGION_NAME "ordeal-vdso"

static inline bool region_contains(uint64_t address)
{
	return address - REGION_ADDRESS < REGION_BYTES;
}

/* Whether a range of a program's addresses overlaps the region or the slots. */
static inline bool region_overlaps(uint64_t address, uint64_t size)
{
	return region_contains(address) || REGION_ADDRESS - address < size ||
	       address - SLOTS_ADDRESS < SLOTS_BYTES || SLOTS_ADDRESS - address < size;
}

/* ---- The mailbox, which replaces the pipes after the hello reply ---- */

enum {
	CARRIERS_MAX = 1024,
	MAILBOX_NODES = 64, /* As a node number: the event is for no node. */
	MAILBOX_BYTES = 32 << 20,
	MAILBOX_REASON_MAX = 160
};

/* Where a carrier waits for the supervisor. */
struct place {
	atomic_int turn;   /* A futex. Storing 1 resumes the supervisor on this carrier. */
	atomic_int parked; /* The carrier waits for `turn`. */
};

enum mailbox_failure {
	MAILBOX_WORKING,
	MAILBOX_DECLINED, /* The run needs ptrace. */
	MAILBOX_KILLED    /* A program was killed from outside. */
};

/* A stray write of a program can change any of this, so the simulator trusts none of it. */
struct mailbox {
	atomic_int replied; /* A futex. */
	uint32_t node;      /* Of the event. */
	uint64_t size;      /* Of the event, and then of its reply. */
	uint64_t slices;    /* Counts the times that a thread has continued. */
	/* The supervisor sets these two before it exits. */
	enum mailbox_failure failure;
	char reason[MAILBOX_REASON_MAX];
	/* The carrier that ran last for each node. If it is not parked, the simulator resumes the
	 * supervisor at home, with SIGUSR2. */
	uint32_t place_of[MAILBOX_NODES + 1];
	struct place places[CARRIERS_MAX];
	char bytes[MAILBOX_BYTES];
};

#endif
