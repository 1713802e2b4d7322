/*
 * Two versions of one protocol in one run: the new version, and its base.
 *
 * Invariant: outside a node's own code, the rows of every list have one common numbering. It is
 * that of the new version, followed by the message types and timers that only the base has. Faults,
 * traces and random choices therefore treat both versions alike. The env_ functions translate the
 * numbers that the base passes to them.
 */
#ifndef SIM_WORLD_VERSIONS_VERSIONS_H
#define SIM_WORLD_VERSIONS_VERSIONS_H

#include "sim/base/text_buffer.h"
#include "sim/world/guard/contract.h"
#include "sim/world/message.h"

/* The lists of struct protocol whose rows are matched. */
enum version_list {
	LIST_MESSAGES,
	LIST_TIMERS,
	LIST_OPTIONS,
	LIST_INSPECTORS,
	LIST_BUGS,
	LIST_COVERAGE,
	LIST_BUGGIFY,
	LIST_METRICS,
	LIST_EVENTS,
	VERSION_LISTS
};
/* NO_ROW stands for a row that a version lacks. */
enum { VERSION_ROWS_MAX = BUGS_MAX, NO_ROW = 255, VERSIONS_WHY_MAX = 400 };

/* It is constant once it is built, and lives as long as the process. */
struct versions {
	const struct protocol *code[VERSIONS]; /* The tables that the versions declare. */
	const void *defaults[VERSIONS];        /* Their options structs, with the defaults. */
	/* The same tables in the common numbering, with the observations and the invariants that
	 * both versions have. A message type that a version lacks has no handler. */
	struct protocol table[VERSIONS];
	uint8_t common_row[VERSION_LISTS][VERSION_ROWS_MAX]; /* By the base's row. */
	uint8_t base_row[VERSION_LISTS][VERSION_ROWS_MAX];   /* By the common row. */
	uint64_t recoded_messages; /* The set of types whose layouts differ. */
	uint64_t changed_events; /* The set of types that the base lacks, or reports differently. */
	uint64_t hidden_observations; /* The set of those that only one version declares. */

	/* The storage of `table`. */
	struct message_type messages[VERSIONS][MESSAGE_TYPES_MAX + 1];
	struct timer_type timers[VERSIONS][TIMERS_MAX + 1];
	unsigned observes[OBSERVATION_COUNT + 1];
	struct invariant *invariants;
};

/* ---- match.c --------------------------------------------------------------------------------- */

/* Matches the declarations of two valid tables. The result borrows all arguments. Returns NULL if
 * the versions cannot run together; `why` (VERSIONS_WHY_MAX bytes) then names the difference. */
const struct versions *versions_match(const struct protocol *const code[VERSIONS],
				      const void *const defaults[VERSIONS], char *why);
/* Returns the name of a row in a protocol's own list, or NULL for the row after the last. */
const char *versions_row_name(const struct protocol *protocol, enum version_list list,
			      unsigned row);
/* Returns whether that list has this row, which may be any number. */
bool versions_has_row(const struct protocol *protocol, enum version_list list, unsigned row);

/* ---- recode.c -------------------------------------------------------------------------------- */

/* Returns whether a body of the type `from` is also a body of the type `to`. */
bool versions_same_layout(const struct message_type *from, const struct message_type *to);
/* Fills a zeroed body with `count` trailing elements. Each field gets the value at its position in
 * `sent`, which has at least as many elements. */
void versions_recode(const struct message_type *from, const uint8_t *sent,
		     const struct message_type *to, uint8_t *body, size_t count);

/* ---- options.c ------------------------------------------------------------------------------- */

/* Fills the base's options struct from that of the new version. An option at its default gets the
 * base's own default. Any other value is limited to those that the base accepts. */
void versions_base_options(const struct versions *versions, const void *options, void *base);

#endif
