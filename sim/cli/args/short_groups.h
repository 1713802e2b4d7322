/* The values of --regions and --reads, which stand for more than one key or for a whole mapping. */
#ifndef SIM_CLI_SHORT_GROUPS_H
#define SIM_CLI_SHORT_GROUPS_H

#include "sim/cli/args/cli.h"
#include "sim/ordeal.h"

/* The values of `network.regions` and `network.rtt`. */
struct short_regions {
	char *list;        /* YAML. The caller frees it. */
	const char *table; /* Static. */
	unsigned count;
};

/* Reads a number of regions, or their names with commas. Returns false with a message. */
bool short_regions_parse(const char *value, struct short_regions *regions,
			 char complaint[COMPLAINT_MAX]);

/* Returns the `workload.mix` for a percentage of reads, or NULL with a message. The caller frees
 * it. */
char *short_reads_mix(const char *value, const struct app *app, char complaint[COMPLAINT_MAX]);

#endif
