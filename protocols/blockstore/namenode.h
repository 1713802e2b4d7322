/*
 * The name nodes of the block store: a state machine on any replicated log.
 *
 * The files, the blocks and their slots are replicated. Each name node also keeps its own view of
 * which data nodes are alive. The leader's monitor turns that view into log records.
 *
 * Invariant: a (node, stamp) pair that has left a block's slots never returns. So any name node,
 * however stale, may order the deletion of a replica that it knows to be unlisted.
 */
#ifndef PROTOCOLS_BLOCKSTORE_NAMENODE_H
#define PROTOCOLS_BLOCKSTORE_NAMENODE_H

#include "protocols/blockstore/metadata.h"
#include "protocols/common/table.h"

enum namenode_bug {
	NAMENODE_BUG_IGNORES_OPEN_BLOCKS,
	NAMENODE_BUG_TRUSTS_OLD_REPORT,
	NAMENODE_BUG_NEVER_REPAIRS,
};
enum namenode_coverage {
	NAMENODE_BLOCK_ABANDONED,
	NAMENODE_REPLICA_MISSING,
	NAMENODE_STALE_REPLICA,
	NAMENODE_FRAGMENT_MOVED,
	NAMENODE_REPAIR_REASSIGNED,
	NAMENODE_RETIREMENT_WAITED,
	NAMENODE_NODE_RETIRED,
	NAMENODE_RESTORED,
};
enum namenode_metric { NAMENODE_METRIC_LOST_FILES };
enum namenode_buggify { NAMENODE_BUGGIFY_ASSUME_DEAD, NAMENODE_BUGGIFY_SHORT_RECORD };

/* The value of an entry of BS_PLAN is action << 16 | slot << 8 | node. */
enum bs_action {
	BS_ASSIGN,  /* The node rebuilds the slot. NO_PROCESS cancels the slot's repair. */
	BS_ABANDON, /* The lease of an open block has ended. */
	BS_RETIRE,  /* The node's decommissioning is complete. */
};

struct bs_slot {
	uint64_t stamp, repair_stamp;
	uint64_t confirmed; /* The index at which the holder was known to have the fragment. */
	process_id holder;
	process_id target; /* The node that is rebuilding the fragment, or NO_PROCESS. */
	uint8_t unused[6];
};

struct bs_block {
	uint64_t id, key;
	uint64_t holders, targets; /* The sets of the slots' nodes. */
	process_id writer;         /* NO_PROCESS after the block is closed. */
	uint8_t unused[7];
	struct bs_slot slots[];
};

struct namenode {
	/* Replicated. An image holds `head` and the blocks. */
	struct namespace_head {
		struct bs_layout layout;
		uint64_t index;
		uint64_t leaving; /* Nodes that are being decommissioned, or have been. */
		uint64_t retired; /* Those of them that no block needs any more. */
		uint64_t block_count;
	} head;
	struct bs_block **blocks; /* Sorted by ID. */
	size_t capacity;
	struct table files; /* From a key to the ID of its closed block. */

	/* Local. */
	uint64_t degraded; /* The number of blocks that have an empty slot. */
	uint64_t incarnation;
	nanoseconds heard[PROCESSES_MAX], last_heard;
	bool has_heard;
	uint64_t finished[PROCESSES_MAX]; /* The `index` of each node's heartbeats. */
	uint64_t repairing;               /* Nodes that may have repair orders. */
	nanoseconds next_pass;
	uint64_t last_pass_index;
};

static inline size_t namespace_block_size(const struct namenode *names)
{
	return sizeof(struct bs_block) + names->head.layout.width * sizeof(struct bs_slot);
}

/* namespace.c */
/* Returns the position of the first block whose ID is at least `id`. */
size_t namespace_position(const struct namenode *names, uint64_t id);
/* Returns NULL if there is no such block. */
struct bs_block *namespace_find(const struct namenode *names, uint64_t id);
void namespace_locate(const struct namenode *names, const struct bs_block *block,
		      struct bs_location *location);
/* Returns true if the node must not be retired yet. */
bool namespace_needs(struct env *env, const struct namenode *names, process_id node);
/* Applies a record. Returns the block that its response describes, or NULL. */
const struct bs_block *namespace_apply(struct env *env, struct namenode *names,
				       const struct bs_command *command,
				       const struct bs_entry *entries, size_t count);
size_t namespace_image(const struct env *env, const void *state, void *bytes);
void namespace_restore(struct env *env, void *state, uint64_t index, const void *bytes,
		       size_t size);

/* invariants.c */
/* Asserts that the block's slots have different nodes in service, and stamps in the right order. */
void namespace_assert_block(struct env *env, const struct namenode *names,
			    const struct bs_block *block);
/* Asserts that a new or recovered pipeline avoids leaving and suspected nodes, and that a new one
 * starts at its writer and is spread over the racks. */
void namespace_assert_pipeline(struct env *env, const struct namenode *names,
			       const struct bs_block *block, const struct bs_command *command);
/* Asserts that a request to leave or join, or a plan, has taken effect. */
void namespace_assert_applied(struct env *env, const struct namenode *names,
			      const struct bs_command *command, const struct bs_entry *entries,
			      size_t count);
/* Call it after a pass that has planned nothing. Asserts that no repair, retirement or end of a
 * lease is due. `dead` are the nodes that the pass has treated as dead. */
void monitor_assert_idle(struct env *env, const struct namenode *names,
			 const struct bs_command *heartbeat, uint64_t dead);
/* Asserts that a plan ends only expired leases, replaces only dead or leaving nodes, and gives each
 * repair its own node in service. */
void monitor_assert_plan(struct env *env, const struct namenode *names,
			 const struct bs_entry *entries, size_t count, uint64_t dead);
/* Asserts that the nodes `dead` have sent no heartbeat for `dead_after`. */
void monitor_assert_silent(struct env *env, const struct namenode *names,
			   const struct bs_layout *layout, uint64_t dead);

/* placement.c */
/* Returns a candidate in the rack that has the fewest of the nodes `used`, or NO_PROCESS if there
 * is no candidate. `seed` breaks ties. */
process_id placement_choose(const struct bs_layout *layout, uint64_t candidates, uint64_t used,
			    uint64_t seed);

/* monitor.c */
uint64_t monitor_dead_nodes(const struct env *env, const struct namenode *names,
			    const struct bs_layout *layout);
void monitor_heartbeat(struct env *env, struct namenode *names, const struct bs_command *command);
void monitor_report(struct env *env, struct namenode *names, const struct bs_command *command,
		    const struct bs_entry *entries, size_t count);

/* namenode.c */
struct bs_response namenode_response(const struct env *env, const struct namenode *names,
				     const struct bs_command *command);

#endif
