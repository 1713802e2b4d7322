/*
 * Maelstrom's folder of results, for the scripts that read it:
 *
 *     store/WORKLOAD/DATE/   results.edn, node-logs/NODE.log, history.jsonl and verdict.json
 *     store/latest, store/current and store/WORKLOAD/latest: links to it
 *
 * Each test gets a new folder, and only symbolic links are ever replaced. The folder repeats a
 * run's results, so a failure to write it is a warning, and does not change the exit status.
 */
#ifndef SIM_CLI_MAELSTROM_STORE_H
#define SIM_CLI_MAELSTROM_STORE_H

#include <jansson.h>
#include <stdint.h>

struct maelstrom_store {
	const char *folder, *out; /* Of --store and --out. */
	const char *workload;
	const json_t *node_ids;
	unsigned first_node;     /* The number of the first node in the run's log. */
	uint64_t earlier_latest; /* Identifies the link out/latest before the test; 0 if absent. */
};

/* Call it before the test, with all members but the last one set. */
void maelstrom_store_begin(struct maelstrom_store *store);
/* Stores the run in out/latest. `status` is the exit status of the test. */
void maelstrom_store_write(const struct maelstrom_store *store, int status);

#endif
