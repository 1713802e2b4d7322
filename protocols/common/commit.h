/*
 * The optional mechanisms that the built-in commit protocols add to work.h: retries.h, overload.h,
 * detector.h, backoff.h and capacity.h. Options turn them off. work.c and manager.c need none of
 * them, and call them only through hooks.
 *
 * A protocol's state begins with a struct commit_node, and its options with a struct
 * commit_options.
 */
#ifndef PROTOCOLS_COMMON_COMMIT_H
#define PROTOCOLS_COMMON_COMMIT_H

#include "protocols/common/backoff.h"
#include "protocols/common/capacity.h"
#include "protocols/common/completions.h"
#include "protocols/common/detector.h"
#include "protocols/common/overload.h"
#include "protocols/common/retries.h"

struct commit_node {
	struct work work;
	struct completions completions;
	struct detector detector;
	nanoseconds sheds_until; /* See overload.h. */
};

struct commit_options {
	struct work_options work;
	int64_t completions, capacity;
	uint8_t detector, backoff;
};

static inline const struct commit_options *commit_options_of(const struct env *env)
{
	return env_options(env);
}

/* All options but BACKOFF_OPTION, which does not suit every protocol. */
#define COMMIT_OPTIONS_TABLE RETRIES_OPTION, DETECTOR_OPTION, CAPACITY_OPTION

enum {
	COMMIT_REPEATED_RESULT = WORK_SITUATIONS,
	COMMIT_SUSPECTED,
	COMMIT_TABLE_FULL,
	COMMIT_TOO_OLD,
	COMMIT_OVERLOADED,
	COMMIT_SITUATIONS
};
#define COMMIT_SITUATIONS_TABLE                                                                    \
	WORK_SITUATIONS_TABLE,                                                                     \
		[COMMIT_REPEATED_RESULT] = {"a participant repeated an earlier attempt's result"}, \
		[COMMIT_SUSPECTED] = {"a node suspected a silent peer"},                           \
		[COMMIT_TABLE_FULL] = {"limit: the option capacity"},                              \
		[COMMIT_TOO_OLD] = {"limit: the option completions"},                              \
		[COMMIT_OVERLOADED] = {"an overloaded node shed its load"}

/* Only the table of twopc has these planted bugs. Those of the other protocols end sooner. */
enum {
	EVICTS_COMPLETIONS = WORK_BUGS + 16,
	FORGETS_REJECTIONS,
	SUSPECTS_FOREVER,
	BACKOFF_GIVES_UP,
	EVICTS_PREPARED,
	SHEDS_FOREVER,
	COMMIT_BUGS
};

/* Starts the mechanisms that the options select. Call it before work_boot(). */
static inline void commit_boot(struct env *env, struct commit_node *node,
			       struct detector_types types, enum boot boot)
{
	retries_boot(env, node);
	detector_boot(env, node, types, boot);
	capacity_boot(env, &node->work);
}

/* For the protocol's `declare`. Its table must have `asked_again = HAPPENS_ONCE`. */
static inline void commit_declare(const struct commit_options *options, struct detector_types types,
				  struct declarations *declared)
{
	if (!options->completions)
		declared->asked_again = HAPPENS_TWICE;
	if (!options->detector)
		declared->unused_messages |= UINT64_C(1) << types.ping | UINT64_C(1) << types.pong;
}

#endif
