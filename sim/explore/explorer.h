/* The state that the files of sim/explore share. README.md defines the terms. */
#ifndef SIM_EXPLORE_EXPLORER_H
#define SIM_EXPLORE_EXPLORER_H

#include <setjmp.h>

#include "sim/explore/model.h"
#include "sim/explore/table.h"
#include "sim/run/steps.h"
#include "sim/world/state_digest.h"

/* Node states, checker states, messages and moves are numbered from 1. */

/* An input of a node: its kind, and an argument in the low 16 bits. */
enum input_kind {
	INPUT_MESSAGE = 0 << 16, /* The argument is the message, which may be a request. */
	INPUT_TIMER = 1 << 16,   /* The argument is an index into stepper_timers(). */
	INPUT_CRASH = 2 << 16,
	/* The node restarts, or finishes a delayed fsync or the work of its first boot. */
	INPUT_RESUME = 3 << 16,
	INPUT_BOOT = 4 << 16, /* The first boot: see boot_input(). */
	INPUT_ARGUMENT = 0xFFFF
};

/* The seed selects the cluster ID. */
static inline uint32_t boot_input(unsigned node, unsigned seed)
{
	return INPUT_BOOT | seed << 8 | node;
}

static inline unsigned boot_seed(uint32_t input)
{
	assert(input >= INPUT_BOOT);
	return (input & INPUT_ARGUMENT) >> 8;
}

struct message {
	uint64_t digest;
	uint64_t request;    /* The digest of a request without its receiver. */
	size_t packed;       /* The offset of its bytes in `message_bytes`. */
	process_id to, from; /* `from` equals `to` in a request. */
	/* Of a request: the number of its operation, and its index in the model, which is
	 * MODEL_OPERATIONS_MAX while it is known only as a retry. Otherwise both are 0. */
	uint8_t number, operation;
};

struct node_state {
	uint64_t digest;
	uint32_t origin;              /* A move that leads here. */
	uint32_t first_out, first_in; /* Lists of the moves that a search has used. */
	uint32_t visited;             /* For stale.c. */
	uint32_t timers, timer_count; /* The types of its armed timers, in `timer_types`. */
	bool syncing;                 /* An fsync is in progress. */
	bool booting;                 /* Its first boot has left work, which it does first. */
	bool down : 1;
	bool may_restart : 1; /* It is down, but not for good. */
	bool leaks : 1;       /* It holds memory that it cannot reach. */
};

struct checker_state {
	uint64_t digest;
	uint64_t history;   /* See driven_digest(). */
	uint8_t invoked;    /* The number of operations. */
	uint8_t retriable;  /* Bit i stands for operation i + 1. */
	bool counts_timers; /* A timeout can change it. */
};

/* One result of one input in one node state. The results of an input are consecutive. */
struct move {
	uint64_t events; /* A digest of what the checkers and clients see; 0 if that is nothing. */
	uint32_t from, to, input;
	uint32_t sent;    /* The offset of its messages in `sent`, which are sorted. */
	uint32_t choices; /* The offset of its choices in `choices`. */
	uint32_t next_out, next_in;
	uint16_t sent_count, choice_count;
	process_id node;
	uint8_t crashes, delays;           /* The faults that occur during it. */
	bool last : 1;                     /* No further result follows. */
	bool used : 1;                     /* It is in the lists of `from` and `to`. */
	bool may_crash : 1, may_delay : 1; /* Of a first result: a fault can interrupt the input. */
	bool idle : 1;   /* It changes no node, and has no output and no event besides a request. */
	bool random : 1; /* It depends on env_random(). */
	bool simple : 1; /* It has only one step. */
	bool failed : 1; /* Protocol code has crashed. */
	uint64_t sometimes;
};

/* The moves from the start, beginning with one boot of each node. */
struct path {
	uint32_t *moves;
	size_t length;
};

/* Why a search ended. */
enum search_end {
	SEARCH_COMPLETE,
	SEARCH_VIOLATION,
	SEARCH_OUT_OF_WORK, /* It reached the limit of this one search. */
	SEARCH_OUT_OF_MEMORY,
	SEARCH_OUT_OF_TIME, /* Or out of states. */
	SEARCH_INTERRUPTED,
	SEARCH_MODEL_CHANGED, /* All states are invalid: see struct explore_model. */
	SEARCH_FAILED         /* `failure` has the reason. */
};

struct explorer {
	struct explore_model *model;
	const struct explore_options *options;
	struct replayer *replayer;
	unsigned reductions; /* Of the current search. */

	struct message *messages;
	struct node_state *node_states;
	struct checker_state *checker_states;
	struct move *moves;
	uint16_t *sent;
	uint32_t *choices;
	uint16_t *timer_types;
	size_t message_count, node_state_count, checker_state_count, move_count;
	size_t sent_count, choice_count, timer_type_count;
	struct text message_bytes;
	struct table message_ids, node_state_ids, checker_state_ids; /* By digest. */
	struct table node_memo, checker_memo, request_memo;
	uint64_t *dropped; /* Keys of `node_memo`: see stale.c. */
	size_t dropped_count;
	struct path stale_pending, stale_live; /* Lists of node states. */
	uint32_t visit;

	struct checker_set applicable, exercised, custom;
	bool checks_every_event; /* A custom invariant has a `check`. */
	uint64_t monitored;      /* The set of enum observation that custom invariants receive. */
	uint64_t sometimes, observed; /* See struct exploration. */
	uint64_t states, replays;     /* Of all searches. */
	size_t memory_peak;

	struct path path;           /* To the current state, or to a violation. */
	struct violation violation; /* After SEARCH_VIOLATION. */
	char failure[EXPLORE_TEXT_MAX];
	jmp_buf abort; /* Set while a search runs. */
};

/* The arguments must outlive the explorer. Call replay_open() next. */
struct explorer *explorer_open(struct explore_model *model, const struct explore_options *options);
void explorer_close(struct explorer *explorer);

/* Ends the current search. It must not be called inside world_enter(). */
[[noreturn]] static inline void search_abort(struct explorer *explorer, enum search_end end)
{
	longjmp(explorer->abort, (int)end);
}

/* ---- search.c -------------------------------------------------------------------------------- */

struct search_result {
	struct explore_completed completed; /* Also of an incomplete search. */
	uint64_t work;                      /* A deterministic estimate of its cost, in states. */
	unsigned binding; /* The set of enum explore_bound that have prevented a move. */
};

/* Searches breadth first. `work_max` may be 0. After a violation, `path` leads to it. */
enum search_end search_run(struct explorer *explorer, const struct explore_bounds *bounds,
			   uint64_t work_max, struct search_result *result);

/* ---- ladder.c -------------------------------------------------------------------------------- */

/* Searches with growing bounds. Fills in `completed` and `found_within`. Returns SEARCH_COMPLETE if
 * no bound can be raised any further. */
enum search_end ladder_climb(struct explorer *explorer, struct exploration *result);

/* ---- counterexample.c ------------------------------------------------------------------------ */

/* After a violation: looks for a shortest path, and writes it as a scenario into `result`. */
void counterexample_write(struct explorer *explorer, struct exploration *result);
/* Runs that scenario as `ordeal run` does, and sets the verdict. No explorer may be open. */
void counterexample_confirm(struct exploration *result);

#endif
