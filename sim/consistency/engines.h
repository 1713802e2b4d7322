/*
 * What the engines share: one object's calls, and the memory they work in.
 */
#ifndef SIM_CONSISTENCY_ENGINES_H
#define SIM_CONSISTENCY_ENGINES_H

#include <setjmp.h>
#include <string.h>

#include "sim/consistency/models.h"
#include "sim/gnu.h"

/* ---- Memory ---------------------------------------------------------------------------------- */

/*
 * A stack of blocks that are kept from one history to the next, so that a room that is warm asks
 * malloc for nothing. Who takes more than the budget leaves by longjmp, and the object is
 * undecided.
 */
enum { ROOM_BLOCKS = 64 };
struct room {
	struct block {
		char *base;
		size_t size;
	} blocks[ROOM_BLOCKS];
	unsigned block_count, block; /* in use: [0, block] */
	size_t used;                 /* of blocks[block] */
	size_t held, budget;         /* bytes of all blocks */
	jmp_buf spent;
	const char *limit;        /* why it was left */
	uint64_t patience;        /* work that a search may do before it leaves */
	struct check_budget work; /* Remaining for the history being checked. */
};
struct room_mark {
	unsigned block;
	size_t used;
};
void *room_take(struct room *, size_t count, size_t size); /* not zeroed; 16-aligned */
void *room_zeroed(struct room *, size_t count, size_t size);
/* A longer copy; the old one stays taken. */
void *room_grown(struct room *, const void *old, size_t old_count, size_t count, size_t size);
struct room_mark room_marked(const struct room *);
void room_release(struct room *, struct room_mark); /* all taken since */
[[noreturn]] void room_spent(struct room *, const char *limit);
extern const char spent_patience[]; /* such a limit */

/* Budget steps per operation for checking part of a history again with the linear-time engines. */
enum { STEPS_RECHECK = 100 };
/* Budget steps for looking up one element of a set or queue. */
enum { STEPS_ELEMENT = 5 };

/* Spends budget steps, and leaves through room_spent() if none remain. */
static inline void room_charge(struct room *room, uint64_t steps)
{
	if (!check_budget_spend(&room->work, steps))
		room_spent(room, check_limit_work);
}

/* From any number to 0, 1, 2 ... in the order of their first coming. */
struct numbering {
	struct room *room;
	uint64_t *keys;
	uint32_t *numbers;
	size_t room_for; /* a power of two */
	uint32_t count;
	uint64_t last_key;
	uint32_t last_number;
};
void numbering_begin(struct numbering *, struct room *);
uint32_t number_of(struct numbering *, uint64_t key);
/* NO_NUMBER: never seen. */
#define NO_NUMBER UINT32_MAX
uint32_t number_known(const struct numbering *, uint64_t key);

/* Sorts by `by`, stably; returns the array or a copy. */
struct sortable {
	uint64_t by;
	uint32_t what;
};
struct sortable *sorted(struct room *, struct sortable *, size_t count);

/* The operations of those models that are not registers by name. */
enum counter_operation { COUNTER_READ, COUNTER_ADD, COUNTER_ADD_AND_GET };
enum set_operation { SET_ADD, SET_REMOVE, SET_INSERT, SET_DELETE, SET_CONTAINS, SET_READ };

/* ---- One object ------------------------------------------------------------------------------ */

/*
 * Operations in fewer words. Where all of an object's calls are of the first four kinds, it is a
 * register, whatever its model is called: `value` is the number that the state begins with.
 */
enum call_kind {
	CALL_READ,  /* the value is `value` */
	CALL_MISS,  /* the value is not `expected`: a cas that found something else */
	CALL_WRITE, /* it becomes `value` */
	CALL_CAS,   /* from `expected` it becomes `value`; elsewhere it does not happen */
	CALL_OTHER, /* only the model knows */
};
struct call {
	uint64_t value, expected;
	uint32_t invoked, returned; /* positions in the object's own order of events, dense */
	uint32_t index;             /* in the history */
	uint8_t kind;
	uint8_t unused[3];
};

/* READ and MISS change nothing. */
static inline bool call_looks(const struct call *call)
{
	return call->kind <= CALL_MISS;
}
/* Of what kind says so: a value that was there when it took effect; one that it left there. */
static inline bool call_sees(const struct call *call, uint64_t *value)
{
	*value = call->kind == CALL_READ ? call->value : call->expected;
	return call->kind == CALL_READ || call->kind == CALL_CAS;
}
static inline bool call_makes(const struct call *call, uint64_t value)
{
	return (call->kind == CALL_WRITE || call->kind == CALL_CAS) && call->value == value;
}
static inline bool call_returned(const struct call *call)
{
	return call->returned != NEVER_RETURNED;
}

enum { STATE_WORDS = 4 }; /* of a model's state */

/* The structure that holds the elements of a model whose state has no fixed size. */
enum collection {
	COLLECTION_NONE,
	COLLECTION_SET,
	COLLECTION_QUEUE,
	COLLECTION_STACK,
	COLLECTION_BAG
};

struct object;
struct opinion;

/* The checker's half of a model's row. Any member may be 0. The table is in models.c. */
struct model_traits {
	const struct model *model;
	/* Runs before the general search, and may leave the object undecided. */
	void (*engine)(struct room *, const struct object *, struct opinion *);
	/* Sets the kind and the values of a call, in place of the operation's `act`. Returns false
	 * if the call has no effect and no result. */
	bool (*lower)(const struct told *, bool returned, struct call *);
	enum collection collection;
	bool windowed; /* In the first pass of the search, unknown outcomes expire. */
};

/* Returns the default row, which is all zero, for a model without a row, such as a plug-in's. */
const struct model_traits *model_traits(const struct model *);

bool lower_set(const struct told *, bool returned, struct call *);
bool lower_mutex(const struct told *, bool returned, struct call *);
bool lower_versioned(const struct told *, bool returned, struct call *);

struct object {
	const struct model *model;
	const struct model_traits *traits;
	const struct history *history;
	struct call *calls; /* by invocation */
	uint32_t count;
	uint32_t *events; /* by position: number of the call << 1 | does it return? */
	uint32_t event_count, returns;
	bool is_register; /* no call of kind OTHER */
	bool witnessed;   /* some are in an order that somebody knows */
	uint64_t key;
};

/* Returns the operation of a call. Its results count only if call_returned(). */
static inline const struct told *object_told(const struct object *object, uint32_t call)
{
	return &object->history->operations[object->calls[call].index].told;
}

/* One step of the model. A call whose return was forgotten may have had any answer. */
static inline bool step_call(const struct object *object, uint64_t *state, const struct call *call)
{
	struct told told = object->history->operations[call->index].told;

	told.answered &= call_returned(call);
	return object->model->step(state, &told);
}

/* Can it be followed from state to state? Not a queue, nor a set that is read as a whole. */
static inline bool has_states(const struct object *object)
{
	return object->is_register || (object->model->step && !object->traits->collection);
}

/* What an engine says of one object. An engine that can't tell leaves it UNDECIDED. */
enum engine {
	ENGINE_NONE,
	ENGINE_WITNESS,
	ENGINE_ZONES,
	ENGINE_CHAINS,
	ENGINE_QUEUE,
	ENGINE_INCLUSION,
	ENGINE_DECISION,
	ENGINE_UNORDERED,
	ENGINE_STACK,
	ENGINE_PERMITS,
	ENGINE_OWNERS,
	ENGINE_VERSIONS,
	ENGINE_SEARCH, /* the hardest last */
	ENGINES
};
struct opinion {
	enum legality legality;
	enum engine engine;
	uint64_t configurations;
	uint64_t work; /* of a search, in words of configurations looked at */
	uint32_t reached;
	/* LEGAL: calls in order; ILLEGAL: those that may matter to the core, or none: any may. */
	uint32_t *calls;
	size_t count;
};

/* Sets the opinion to ILLEGAL, with those of the `count` suspects that are not NO_NUMBER. */
void opinion_refute(struct room *, struct opinion *, const uint32_t *suspects, size_t count);
/* Sets the opinion to LEGAL, with the calls of `effects` in sorted order. */
void opinion_order(struct room *, struct opinion *, struct sortable *effects, size_t count);

void engine_witness(struct room *, const struct object *, struct opinion *);
void engine_zones(struct room *, const struct object *, struct opinion *);
void engine_queue(struct room *, const struct object *, struct opinion *);
void engine_inclusion(struct room *, const struct object *, struct opinion *);
void engine_decision(struct room *, const struct object *, struct opinion *);
void engine_container(struct room *, const struct object *, struct opinion *);
void engine_semaphore(struct room *, const struct object *, struct opinion *);
void engine_owners(struct room *, const struct object *, struct opinion *);
void engine_versioned(struct room *, const struct object *, struct opinion *);
void engine_overwritten(struct room *, const struct object *, struct opinion *);
void engine_search(struct room *, const struct object *, struct opinion *);

/* By the fastest engine that can tell (judge.c). */
void judge_object(struct room *, const struct object *, struct opinion *);
/*
 * Of an object that was found illegal: the call by whose return it became so; what happened before
 * has an order (earliest.c). The opinion becomes that of this prefix: `calls` that returned by
 * then, and the returns `reached` before it.
 */
uint32_t find_earliest(struct room *, const struct object *, struct opinion *);
/* An object as it was after so many of its events, and each call's number in the whole. */
void object_prefix(struct room *, const struct object *, uint32_t events, struct object *prefix,
		   uint32_t **numbers);
/* Returns the number of events before a position in the history. */
uint32_t events_before(const struct object *, uint32_t position);
/* Then, by that opinion: fills in the finding's core. */
void find_core(struct room *, const struct object *, const struct opinion *, uint32_t accused,
	       struct finding *);

/* order_holds(), within the memory of a judgement under way (verify.c). */
bool replay(struct room *, const struct model *, const struct history *, const uint32_t *order,
	    size_t count);
/* A call as if its return were forgotten. False: then it says nothing. */
bool loosened(const struct object *, const struct call *, struct call *loose);
/* Splits a history into objects. A set bit of `known`, or NULL: only those operations count as
 * returned; the others are taken as unknown. */
struct objects {
	struct object *object;
	size_t count;
};
void split(struct room *, const struct model *, const struct history *, const uint64_t *known,
	   struct objects *);

#endif
