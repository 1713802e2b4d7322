/* Append-only records of a run, such as its history. They are stored outside the arena. */
#ifndef SIM_WORLD_RECORDS_H
#define SIM_WORLD_RECORDS_H

#include <stddef.h>

struct world;

enum {
	RECORDS_HISTORY,
	RECORDS_PARTS, /* struct told, of transactions */
	RECORDS_VALUES,
	RECORDS_SERIES,
	RECORDS_CAUSES,
	RECORDS_CLIENT_SETS, /* struct client_set, of RECORDS_SERIES */
	RECORDS_RESULTS,     /* Strings: see history_keep_result(). */
	RECORDS_KINDS
};
enum { RECORDS_MAX = 1 << 30, IMAGE_MAX = 1 << 28 }; /* bytes of each kind; of an app's image */

/* A run of bytes that grows up to RECORDS_MAX; the world keeps `size` of the branch that it is on.
 */
void *records_append(struct world *, unsigned kind,
		     size_t size); /* room for so many bytes, zeroed */
void *records_at(struct world *, unsigned kind, size_t offset);
size_t records_size(const struct world *, unsigned kind);

#endif
