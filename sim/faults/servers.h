/* The faults that the supervisor carries out on the processes and files of a server. */
#ifndef SIM_FAULTS_SERVERS_H
#define SIM_FAULTS_SERVERS_H

#include "sim/faults/faults.h"

/* The argument of `inject` in struct system_traits. It is valid during that call. */
struct server_fault {
	const struct fault *fault;
	unsigned number;
	bool ends;
	uint32_t seed;                      /* Selects the file of `rot`, and failing reads. */
	const struct file_selection *files; /* With the sampled values of `rot`. */
	bool by_growth;                     /* `rot` prefers the files that have grown. */
	/* A fault of a connection selects one that the node has opened to the first set of nodes,
	 * or accepted from the second. */
	uint64_t connects_to, accepts_from;
};

/* If the heal has left the fault's connection dead, returns the time by which the servers claim to
 * have detected that. Otherwise returns 0. */
nanoseconds faults_detection_deadline(const struct world *world, unsigned number);
/* Returns whether a fault with this number exists, and has the node among its targets. */
bool faults_has_hit(const struct world *world, uint64_t number, process_id node);
/* For the node's handler: the fault with this number has affected the file `path`. `text` says how.
 * Both are copied. */
void faults_affected_file(struct world *world, unsigned number, process_id node, const char *path,
			  const char *text);
/* If the fault is a stall that has ended, appends what happened meanwhile to its description. */
void faults_describe_meanwhile(struct world *world, unsigned number, char text[FAULT_TEXT_MAX]);
/* For the node's handler: a program has read damaged bytes, or may have. */
void faults_note_damage_met(struct world *world, process_id node);
/* For the node's handler: its server has become ready. */
void faults_note_ready(struct world *world, process_id node);
/* Whether a fault has begun and not ended. */
bool faults_any_active(const struct world *world);
/* Records that a call of the node has met its full disk. */
void faults_note_no_space(struct world *world, process_id node);
/* Whether the cluster needs a node that its fault model lets stop on a damaged file, and such a
 * node has met its damage. */
bool faults_damage_explains_outage(struct world *world);
/* Returns the group's restored nodes that may stop on their damaged files. faults_core() omits
 * those that the group can spare. */
uint64_t faults_restored_with_damage(struct world *world, group_id group);
/* Whether nodes that the cluster needs have stopped on damaged files, in any number. */
bool faults_damage_has_stopped_cluster(struct world *world);
/* Ends all faults, even those that a heal has kept, and restarts the members that are down. */
void faults_restore_all(struct world *world);

#endif
