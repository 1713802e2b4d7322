/* The protocols of `ordeal compare`, and the options that each of them gets. */
#ifndef SIM_CLI_CONTENDERS_H
#define SIM_CLI_CONTENDERS_H

#include "sim/scenario/sweep.h"
#include "sim/search/plain.h"

struct contenders {
	const struct protocol *list[PLAIN_PROTOCOLS_MAX];
	const char *labels[PLAIN_PROTOCOLS_MAX]; /* As the user wrote them. */
	unsigned count;
	const char *file; /* The scenario in place of the plain one, or NULL. */
};

/* Returns whether the protocol has an option of this name. */
bool contender_has_option(const struct protocol *protocol, const char *name);

/* Moves each fixed setting of `cluster.options` to the contenders that have the option. The sweep's
 * parameter `protocol` lists the contenders. If none has it, all get it, so that it is an
 * error. Unless `notes` is NULL, it gets a line for each option that some contenders lack. */
void contenders_distribute_options(const struct contenders *all, struct sweep *sweep,
				   struct text *notes);

#endif
