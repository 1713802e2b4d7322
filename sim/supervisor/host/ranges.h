/* A set of integers, stored as sorted intervals that neither overlap nor touch. */
#ifndef SIM_SUPERVISOR_HOST_RANGES_H
#define SIM_SUPERVISOR_HOST_RANGES_H

#include <stddef.h>
#include <stdint.h>

#include "sim/base/compare.h"

struct range {
	int64_t from, to; /* `to` is excluded. */
};

/* It starts zeroed, and the owner frees `list`. */
struct ranges {
	struct range *list;
	size_t count;
	int64_t total; /* The number of members. */
};

/* Returns the number of members in [from, to). */
int64_t ranges_count(const struct ranges *set, int64_t from, int64_t to);
void ranges_add(struct ranges *set, int64_t from, int64_t to);
void ranges_remove(struct ranges *set, int64_t from, int64_t to);

#endif
