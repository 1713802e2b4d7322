/* The faults that one run of the search injects together. They all end at the same time. */
#ifndef SIM_SEARCH_WORST_FAULT_SET_H
#define SIM_SEARCH_WORST_FAULT_SET_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/scenario.h"
#include "sim/search/worst/fault_budget.h"
#include "sim/world/core/pcg.h"

enum slow_part { SLOW_NETWORK, SLOW_DISK, SLOW_CPU, SLOW_PARTS };
enum { FAULT_COMPLEXITY = 4 };  /* A delay or a trigger adds 1. */
enum { SYMMETRY_REGION = 256 }; /* The factor of the region in a node's symmetry. */
enum { SLOW_LEVELS = 9, DELAY_STEPS_MAX = 10, AIMED_NTH_MAX = 3 };

struct set_fault {
	uint8_t delay; /* After the first fault, in steps. */
	uint8_t item;  /* enum budget_item */
	uint8_t node;
	uint8_t peer; /* Of a link, which leads there; otherwise `node`. */
	/* Of a slow node: its enum slow_part, and a level below SLOW_LEVELS. Of a crash: 0, or 1 +
	 * the event at which it aims, and the number of such events that it lets pass. */
	uint8_t variant, level;
};

/* Invariant: it is sorted, its first delay is 0, and a two-way link has `node` < `peer`. */
struct fault_set {
	unsigned count;
	struct set_fault list[BUDGET_ANY];
};

/* What the search knows of a system. */
struct fault_space {
	unsigned nodes;
	bool has_leader; /* Node 0 then stands for `incumbent`, and node K for `followerK`. */
	uint8_t group[PROCESSES_MAX];
	unsigned symmetry[PROCESSES_MAX]; /* Nodes with the same value are interchangeable. */
	unsigned events;                  /* Each message type can be sent and received. */
	const struct message_type *messages;
	bool restarts;
	bool is_built_in; /* Only its small sets are also tried with other nodes. */
	nanoseconds start, end, step, deadline;
};

struct fault_space fault_space_of(const struct scenario *scenario);

/* Restores the invariant after a change. */
void fault_set_sort(struct fault_set *set);
/* Returns a copy with one more fault, or without the fault at an index. */
struct fault_set fault_set_with(const struct fault_set *set, struct set_fault fault);
struct fault_set fault_set_without(const struct fault_set *set, unsigned index);
/* Returns true if the set has faults, none of them twice, and the budget allows it. */
bool fault_set_fits(const struct fault_set *set, const struct fault_space *space,
		    const struct fault_budget *budget);
/* A set with a lower value is easier to understand. */
unsigned fault_set_complexity(const struct fault_set *set);
/* Returns a similar set, which may not fit the budget. */
struct fault_set fault_set_mutate(const struct fault_set *set, const struct fault_space *space,
				  const struct fault_budget *budget, struct pcg32 *random);

/* fault_classes.c: returns up to `most` sets that fit, simplest first. The first
 * `*classes` of them stand for the symmetry classes. The caller frees them. */
struct fault_set *fault_classes_list(const struct fault_space *space,
				     const struct fault_budget *budget, size_t most, size_t *count,
				     size_t *classes);

/* fault_set_text.c: appends the settings ", faults.N: {...}", where N starts at `number`. */
void fault_set_write(const struct fault_set *set, const struct fault_space *space, unsigned number,
		     struct text *out);
/* Returns the set in words. The caller frees them. */
char *fault_set_describe(const struct fault_set *set, const struct fault_space *space);

#endif
