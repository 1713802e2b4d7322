/* The option for the size of the tables of jobs and branches, and the report of a full table. */
#ifndef PROTOCOLS_COMMON_CAPACITY_H
#define PROTOCOLS_COMMON_CAPACITY_H

#include "protocols/common/work.h"

/* A boot resumes all transactions in one handler, whose effects are limited. */
enum { CAPACITY_MAX = 1024 };

#define CAPACITY_OPTION                                                                            \
	{                                                                                          \
		.name = "capacity",                                                                \
		.help = "maximum transactions that a node coordinates for clients, and in which "  \
			"it participates",                                                         \
		.fallback = "1024", .kind = OPT_COUNT,                                             \
		.offset = offsetof(struct commit_options, capacity), .min = 1, .max = CAPACITY_MAX \
	}

/* Sets the manager's capacity and the hook. */
void capacity_boot(const struct env *env, struct work *work);

#endif
