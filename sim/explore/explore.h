/*
 * Explicit-state model checking of a protocol's handlers: visits every state of a small cluster
 * within bounds, and checks the safety invariants in each. See README.md for the design.
 */
#ifndef SIM_EXPLORE_EXPLORE_H
#define SIM_EXPLORE_EXPLORE_H

#include "sim/base/text_buffer.h"
#include "sim/run/verdict/finding.h"

enum { EXPLORE_NODES_MAX = 9, EXPLORE_REQUESTS_MAX = 8 };

/* The events that an execution may contain only a limited number of. */
enum explore_bound {
	BOUND_REQUESTS, /* Operations and retries of clients. */
	BOUND_TIMEOUTS, /* Timers that fire, of all types together. */
	BOUND_CRASHES,  /* A restart needs no bound of its own. */
	BOUND_DELAYS,   /* Postponed fsyncs, inputs during them, and lost responses. */
	BOUND_TIMER,    /* Plus the index of a timer type: the timers of that type that fire. */
	BOUND_COUNT = 16
};
enum { BOUND_MAX = 14, BOUND_UNLIMITED = 15 };

/* The limits on what a node does after one input. */
enum { MOVE_STEPS_MAX = 100, MOVE_CHOICES_MAX = 512, MOVE_MESSAGES_MAX = 1024 };
enum { INPUT_RESULTS_MAX = 65536 };

struct explore_bounds {
	uint8_t of[BOUND_COUNT];
};

/* None of them changes whether a violation is found. */
enum explore_reduction {
	REDUCE_MEMOIZE = 1, /* A transition of a node or of the checkers is computed once. */
	/* A delivery that only adds messages is a state's only step, and the last request is not
	 * spent on a node that ignores it. */
	REDUCE_SUBSUME = 2,
	REDUCE_STALE = 4,    /* A message that can have no further effect leaves the state. */
	REDUCE_SYMMETRY = 8, /* Of the nodes that have done nothing yet, only one moves. */
	REDUCE_ALL = 15
};
enum { REDUCTIONS = 4 };
extern const char *const explore_reduction_names[REDUCTIONS]; /* By bit number. */

struct explore_options {
	bool has_bounds; /* If not, the bounds are raised until another limit is reached. */
	struct explore_bounds bounds;
	bool any_drift;      /* The declared limit on clock drift is ignored. */
	unsigned reductions; /* A set of enum explore_reduction. */
	int64_t ends;        /* A wall_ms() deadline, or 0. */
	uint64_t states_max; /* Over all searches, or 0. */
	size_t memory_max;   /* In bytes, or 0. */
	/* Optional. Called often, with the number of states visited in all searches. */
	void (*progress)(void *context, const struct explore_bounds *bounds, uint64_t states);
	void *progress_context;
};

/* A search that has visited every state within its bounds. */
struct explore_completed {
	struct explore_bounds bounds;
	uint64_t states, transitions;
	unsigned depth;
	double collision; /* An estimate of the probability that two states had the same hash. */
};

enum explore_verdict {
	EXPLORE_NO_VIOLATION, /* Within the bounds in `completed`. */
	EXPLORE_VIOLATED,     /* An ordinary run of `scenario` has confirmed it. */
	EXPLORE_INCONCLUSIVE,
	EXPLORE_REFUSED, /* The protocol is outside the model. */
	EXPLORE_INTERRUPTED
};

enum { EXPLORE_COMPLETED_MAX = 64, EXPLORE_ASSUMPTIONS_MAX = 32, EXPLORE_TEXT_MAX = 400 };

struct exploration {
	enum explore_verdict verdict;
	/* Why it is inconclusive or refused. Otherwise the limit that ended it, or "". */
	char reason[EXPLORE_TEXT_MAX];
	/* The bounds that no other completed bounds include, with the most states first. */
	struct explore_completed completed[EXPLORE_COMPLETED_MAX];
	unsigned completed_count;
	char assumptions[EXPLORE_ASSUMPTIONS_MAX][EXPLORE_TEXT_MAX];
	unsigned assumption_count;
	/* Bit i: assumption i exempts some nodes from the checks, so every summary prints it. */
	uint32_t exempting_assumptions;
	unsigned reductions;           /* Those that applied. */
	struct checker_set applicable; /* The checkers that exploration covers for the protocol. */
	struct checker_set exercised;  /* Those of them that made a check that could have failed. */
	struct checker_set custom;     /* The custom invariants of the protocol. */
	uint64_t reached;              /* The set of `sometimes` points. */
	uint64_t observed; /* The set of enum observation that handlers have reported. */

	/* The path to a violation, confirmed or not. exploration_free() frees the text. */
	char *scenario;
	uint64_t seed; /* The only seed of that scenario. It selects the cluster ID. */
	struct explore_bounds found_within;
	unsigned moves; /* Its length in transitions, each of which has one or more steps. */
	bool shortest;  /* No shorter path within those bounds leads to a violation. */
	struct violation violation;
	struct finding_key finding;

	/* Totals of all searches. */
	uint64_t states, node_states, checker_states, messages, replays;
	size_t memory; /* The peak, in bytes. */
};

/* Explores the cluster of a scenario with its planted bugs and its kinds of operations. */
void explore(const struct scenario *scenario, const struct explore_options *options,
	     struct exploration *result);
void exploration_free(struct exploration *result);

/* Appends text such as "requests 1, timeouts 2, crashes 0, delays 0". */
void explore_bounds_text(const struct protocol *protocol, const struct explore_bounds *bounds,
			 struct text *out);
/* Returns why exploration does not cover a checker that is not `applicable`. */
const char *explore_why_not_checked(unsigned checker);

#endif
