/*
 * Isolation levels: their names, and which level implies which. The names and the hierarchy are
 * those of Elle (elle.consistency-model). sim/docs/reference/history-formats.md defines each one.
 */
#ifndef SIM_TRANSACTIONS_LEVELS_H
#define SIM_TRANSACTIONS_LEVELS_H

#include <stddef.h>
#include <stdint.h>

/* No level implies an earlier one, except that repeatable read implies serializability here: the
 * two differ only in predicate reads, which no model has. */
enum isolation_level {
	ISOLATION_STRICT_SERIALIZABLE,
	ISOLATION_SESSION_SERIALIZABLE,
	ISOLATION_SERIALIZABLE,
	ISOLATION_REPEATABLE_READ,
	ISOLATION_STRONG_SNAPSHOT,
	ISOLATION_SESSION_SNAPSHOT,
	ISOLATION_SNAPSHOT,
	ISOLATION_READ_ATOMIC,
	ISOLATION_MONOTONIC_VIEW,
	ISOLATION_STRONG_COMMITTED,
	ISOLATION_SESSION_COMMITTED,
	ISOLATION_READ_COMMITTED,
	ISOLATION_STRONG_UNCOMMITTED,
	ISOLATION_SESSION_UNCOMMITTED,
	ISOLATION_READ_UNCOMMITTED,
	ISOLATION_LEVELS
};

/* A set of levels is a uint32_t of these bits. The empty set means strict serializability. */
#define ISOLATION_BIT(level) ((uint32_t)1 << (level))

/* The order of non-overlapping transactions that a level preserves, from the weakest. */
enum isolation_order { ORDER_NONE, ORDER_SESSION, ORDER_REAL_TIME };

struct isolation_kind {
	const char *name;           /* "snapshot-isolation" */
	const char *noun;           /* "snapshot isolation" */
	const char *holds, *broken; /* The verdicts of `ordeal check`. */
	enum isolation_level base;  /* The same level with ORDER_NONE. */
	enum isolation_order order;
};
extern const struct isolation_kind isolation_levels[ISOLATION_LEVELS];
extern const char *const isolation_names[ISOLATION_LEVELS + 1]; /* Ends with NULL. */

/* Returns the set that a comma-separated list names, or 0 if it is empty or a name is unknown. It
 * also accepts Elle's aliases, such as "PL-2". */
uint32_t isolation_parse(const char *list);

enum { ISOLATION_TEXT_MAX = 400 }; /* Enough for all names. */
/* Writes the names of a set, strongest first, separated by ", ". Returns `text`. */
const char *isolation_format(uint32_t levels, char text[ISOLATION_TEXT_MAX]);

/* Returns whether every history that satisfies `strong` satisfies `weak`. */
bool isolation_implies(enum isolation_level strong, enum isolation_level weak);
/* Likewise for two sets. */
bool isolation_covers(uint32_t strong, uint32_t weak);

#endif
