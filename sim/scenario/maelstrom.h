/* The section `maelstrom`. It is a short form of `server`, and is stored in the same struct. */
#ifndef SIM_SCENARIO_MAELSTROM_H
#define SIM_SCENARIO_MAELSTROM_H

#include "sim/scenario/types.h"
#include "sim/workload/catalog/catalog.h"

/* The values of `maelstrom.faults`. */
enum maelstrom_fault {
	MAELSTROM_PARTITION,
	MAELSTROM_KILL,
	MAELSTROM_POWER_CUT,
	MAELSTROM_PAUSE,
	MAELSTROM_CLOCK,
	MAELSTROM_LOSS,
	MAELSTROM_DUPLICATE,
	MAELSTROM_FAULTS
};
/* Both end with NULL. */
extern const char *const maelstrom_fault_names[MAELSTROM_FAULTS + 1];
extern const char *const maelstrom_topology_names[];

/* Returns the set of enum fault_number that one of these faults stands for in such a cluster. */
uint64_t maelstrom_fault_kinds(enum maelstrom_fault fault, unsigned nodes);

/* Returns the workload of the section `maelstrom` or `server`, or NULL if there is none. */
const struct catalog_workload *scenario_workload(const struct scenario *scenario);
/* Returns the default of `workload.writes_per_key`. */
uint32_t maelstrom_writes_per_key(const struct scenario *scenario);
/* Refuses `workload.repeats_keys` and `workload.writes_per_key` if they do not apply. */
void maelstrom_check_generator(struct reading *reading, const struct node *root);
/* Returns whether `maelstrom.faults` lists the fault. The scenario must have the section. */
bool maelstrom_allows(const struct scenario *scenario, enum maelstrom_fault fault);
/* These return the keys `require_success` and `clients_per_node` of that section. */
bool maelstrom_requires_success(const struct scenario *scenario);
unsigned maelstrom_clients_per_node(const struct scenario *scenario);
/* Returns the length of its key `node_ids`, or 0 without that key. */
unsigned maelstrom_named_nodes(const struct scenario *scenario);

/* ---- For the reader -------------------------------------------------------------------------- */

parts_reader read_maelstrom, read_maelstrom_faults, read_maelstrom_node_ids;
/* Completes the supervisor's settings and the group's app, as a part of server_adopt(). */
void maelstrom_adopt(struct reading *reading, const struct node *map, struct cluster_group *group);
/* Gives the group the app of scenario_workload(), and rejects the key `app` in `map`. */
void maelstrom_adopt_app(struct reading *reading, const struct node *map,
			 struct cluster_group *group);
/* Sets the defaults of scenario_workload(), if there is one. */
void maelstrom_defaults(struct reading *reading, const struct node *root);
/* Reports the keys of other sections that do not fit scenario_workload(). */
void maelstrom_check(struct reading *reading, const struct node *root);

#endif
