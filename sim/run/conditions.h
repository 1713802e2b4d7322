/*
 * The conditions of a pass: the facts that weaken a verdict of "holds". One type serves for a run
 * and for the sum of many. The list is sorted, so a sum does not depend on the order of its runs.
 *
 * To add a condition, append a kind here and a row in conditions.c, and call conditions_note()
 * during the run. The summary, the JSON outputs and the databases need no change.
 */
#ifndef SIM_RUN_CONDITIONS_H
#define SIM_RUN_CONDITIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "sim/base/text_buffer.h"

enum condition_kind {
	CONDITION_EXIT_EXCUSED,
	CONDITION_DELAY_SHORTENED,
	/* The subject is a custom invariant, and `count` the number of its assertions. The entry is
	 * a condition only while that is 0, so one assertion in any run cancels it in a sum. */
	CONDITION_NEVER_ASSERTED,
	CONDITION_FAULT_WITHOUT_EFFECT, /* The subject is a kind of fault. */
	/* The subject is an `eventually` invariant that has held, and `count` the runs in which the
	 * sampler had not made the scenario's network faster. It too applies only while that is 0.
	 */
	CONDITION_NEEDS_FASTER_NETWORK,
	CONDITION_NOT_SERVED, /* The subject lists the servers that refuse an operation type. */
	/* The subject is an operation type that was tried before the heal, and `count` the runs in
	 * which it succeeded then. It applies only while that is 0. */
	CONDITION_LATE_SUCCESS,
	CONDITION_ENDED_ON_RECOVERY, /* See `run.end_on_recovery`. */
	/* The subject is an operator's command that has started, and `count` its successes. It
	 * applies only while that is 0. */
	CONDITION_COMMAND_FAILS,
	CONDITION_MEMBERSHIP_UNKNOWN, /* The operator has given up on a membership change. */
	CONDITION_NO_FINAL_READ,      /* The subject lists the nodes that refused theirs. */
	/* The subject is a nemesis that the scenario gives a trigger, and `count` its faults. It
	 * applies only while that is 0. */
	CONDITION_TRIGGER_UNUSED,
	CONDITION_KINDS
};

enum { CONDITION_SUBJECT_MAX = 44, CONDITIONS_MAX = 144 };

struct condition {
	uint32_t kind;                       /* enum condition_kind */
	char subject[CONDITION_SUBJECT_MAX]; /* Empty if the kind has no subjects. */
	uint64_t count;                      /* Occurrences. */
	uint64_t runs;                       /* The runs that noted it. */
};

/* It starts zeroed, and holds no pointers. */
struct conditions {
	unsigned count;
	struct condition list[CONDITIONS_MAX];
};

/* Returns the stable ID of a kind, such as "exit-excused". */
const char *condition_id(enum condition_kind kind);
/* Returns false for an entry that is only kept for sums. Outputs skip such entries. */
bool condition_applies(const struct condition *condition);

/* Returns the entry, and adds it with zero counts if it is new. Returns NULL if the list is full.
 * The pointer is valid until the next call. */
struct condition *conditions_entry(struct conditions *conditions, enum condition_kind kind,
				   const char *subject);
/* Adds `count` occurrences to the conditions of one run. `subject` may be "". */
void conditions_note(struct conditions *run, enum condition_kind kind, const char *subject,
		     uint64_t count);
void conditions_add(struct conditions *sum, const struct conditions *more);

/* Writes one sentence to an empty text, or nothing if no condition applies. Unless `verbose` is
 * set, it omits a long list of subjects. */
void conditions_describe(const struct conditions *conditions, bool verbose, struct text *text);

#endif
