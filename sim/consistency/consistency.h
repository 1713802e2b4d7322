/*
 * The judge of histories: is there an order of the operations that the object's sequential model
 * accepts, and that agrees with real time? (Herlihy and Wing, Linearizability, TOPLAS 12(3) 1990.)
 *
 * It knows no world, no file and no protocol: who has a history, of a run or of a file, fills in
 * operations and asks. The verdict comes with its evidence: an order that holds, or a core that no
 * order explains.
 */
#ifndef SIM_CONSISTENCY_CONSISTENCY_H
#define SIM_CONSISTENCY_CONSISTENCY_H

#include "sim/consistency/budget.h"
#include "sim/ordeal.h"

/* ---- A history ------------------------------------------------------------------------------- */

#define NEVER_RETURNED UINT32_MAX /* an enum holds no more than an int */

/*
 * One operation. Its place in real time is a pair of positions in the order of events, where each
 * invocation and each return has a position of its own; there may be gaps. One that certainly did
 * not happen is no operation: leave it out. One whose outcome is unknown never returned, and has
 * `told.answered` false: it may happen at any time after its invocation, or never.
 *
 * Objects and values are numbers (`told.key`, `.value`, `.expected`, `.result`); who reads names
 * and texts numbers them. 0 is "nothing there", so that a 0 in a file needs another number; the
 * numbers of a counter are themselves, and so are tokens, which begin with 1.
 */
struct operation {
	struct told told;
	uint64_t witness;  /* sorts an order that somebody knows; 0: not in it */
	uint32_t invoked;  /* positions; at most 2^31 */
	uint32_t returned; /* or NEVER_RETURNED */
	uint32_t process;  /* for messages only */
	uint32_t source;   /* likewise: a line of a file, a record of a run */
};

struct history {
	const struct operation *operations; /* in any order, of any number of objects */
	size_t count;
	/* Where a read tells a whole set: its elements are elements[result .. result + value), in
	 * any order, none twice. */
	const uint64_t *elements;
};

/* ---- Models ---------------------------------------------------------------------------------- */

/*
 * The sequential objects (models.c says what each operation does, and which members of `told` it
 * uses). In the order of their tables:
 *   register      read, write
 *   cas-register  read, write, cas
 *   kv            get, put, delete, append, cas      (strings: see ordeal.h)
 *   counter       read, add, add-and-get
 *   set           add, remove, insert, delete, contains, read
 *   queue         enqueue, dequeue
 *   mutex         acquire, release
 *   fenced-lock   acquire, release
 *   consensus     propose
 * models.h declares further containers and locks, and keys with versions.
 */
extern const struct model model_counter, model_set, model_queue, model_mutex, model_fenced_lock;
extern const struct model *const models[]; /* ended by NULL; ordeal.h has those that apps use */
const struct model *model_named(const char *name);           /* NULL: none */
int model_operation(const struct model *, const char *name); /* index; -1: none */

/* The number of a string. Equal strings have equal ones; different ones, almost surely (2^-61 times
 * their length), different ones. What ordeal.h says of appends holds for it. */
uint64_t string_hash(const void *bytes, size_t size);

/* A number for a number, for tables and digests: those of neighbours have nothing in common. */
static inline uint64_t mixed(uint64_t x)
{
	x = (x ^ x >> 32) * 0xd6e8feb86659fd93;
	x = (x ^ x >> 32) * 0xd6e8feb86659fd93;
	return x ^ x >> 32;
}

/* ---- The judge ------------------------------------------------------------------------------- */

enum legality { LEGAL, ILLEGAL, UNDECIDED };

struct judge_limits {
	size_t memory; /* bytes of the room, all in all; 0: a gibibyte */
	bool core;     /* is one wanted? */
	/* Transactions only: once strict serializability is refuted, do not search for an order
	 * that ignores real time. `serializable` may then be UNDECIDED. */
	bool strict_only;
	bool skips_weaker; /* Transactions only: after a violation, check no weaker level. */
	/* Decremented by the check. NULL: a fresh budget of CHECK_BUDGET_FILE units. */
	struct check_budget *budget;
};

enum { CORE_MAX = 20 }; /* operations: more than these explain nothing to anybody */
#define NOBODY UINT32_MAX

struct finding {
	enum legality legality;
	const char *engine;  /* that decided: of several objects, of the hardest one */
	bool by_witness;     /* LEGAL: an order that somebody knew is the proof, for every object */
	uint64_t operations; /* judged: reads of unknown outcome say nothing */
	uint64_t objects, configurations;
	uint64_t key; /* of the object that is illegal first, or undecided */
	/* LEGAL: an order, object by object, as indexes into the history's operations. Holds until
	 * the room is used again. What is unknown and not in it has not happened. */
	const uint32_t *order;
	size_t order_count;
	/*
	 * ILLEGAL, and a core was wanted: what had happened when this operation returned has no
	 * order; what had happened before has one, of each object (of those that are harder than
	 * this one, that is not sure). NOBODY: too little memory.
	 */
	uint32_t accused;
	/*
	 * Operations that no order explains, even if every other one is taken as unknown
	 * (its return forgotten). Minimal: with any one of them taken as unknown too, an order
	 * exists. By invocation; the accused is among them. None: it takes more than CORE_MAX,
	 * or too much effort. Not `core_minimal`: the effort ended before that was sure.
	 */
	const uint32_t *core;
	size_t core_count;
	bool core_minimal;
	/* UNDECIDED: the object has so many returns, and an order of the first `reached`. */
	uint64_t reached, returns;
	const char *limit; /* check_limit_work or check_limit_memory */
};

/* Reusable memory of the judge. */
struct room;
struct room *room_open(void);
void room_close(struct room *);
size_t room_held(const struct room *); /* bytes */

/* The evidence is checked before it is given: an order by order_holds, a core by the judge. */
void judge(struct room *, const struct model *, const struct history *, const struct judge_limits *,
	   struct finding *);

/*
 * The history of an operation's object as it was when the operation returned: what had not returned
 * by then is of unknown outcome. `past` has room for all operations; `at`: where that one stands
 * among them. Returns their number.
 */
size_t past_of(const struct history *, const struct operation *, struct operation *past,
	       size_t *at);

/* Checks one of several altered histories for an explanation, with a fraction of the budget.
 * Returns false if it is illegal or undecided. Overwrites the room. */
bool alternative_is_legal(struct room *, const struct model *, const struct history *,
			  struct check_budget *);

/* Finds a recent value that `read` could legally have returned. Returns false if it is not a read,
 * or if none is found within the budget. Overwrites the room. */
bool other_result(struct room *, const struct model *, const struct history *, uint32_t read,
		  struct check_budget *, uint64_t *result);

/* Is this an order of all that returned, and perhaps more, that the model accepts and that agrees
 * with real time? Each object's operations stand together. Shares nothing with the engines; the
 * order is not in the room. */
bool order_holds(struct room *, const struct model *, const struct history *, const uint32_t *order,
		 size_t count);

#endif
