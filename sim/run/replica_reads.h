/* Final reads on every node of a server, whose replicas may lag. Call them inside world_enter(). */
#ifndef SIM_RUN_REPLICA_READS_H
#define SIM_RUN_REPLICA_READS_H

#include "sim/run/run.h"
#include "sim/workload/final_reads.h"

/* Returns whether `server.final_reads` is `every_node`, explicitly or by default. */
bool replica_reads_wanted(const struct scenario *scenario);

/* Reads keys on each available node, and checks that they converge: all written keys if that is
 * wanted, and else those whose final read has lacked an acknowledged write. The ordinary final
 * reads must be over. */
void replica_reads_run(struct theatre *theatre, const struct final_reads_progress *progress);

/* read_back.c: reads each unread key once, starting at a member of `servers`. Returns false if the
 * run has ended or the reads are stuck. */
bool run_read_round(struct theatre *theatre, const struct final_reads_progress *progress,
		    uint64_t servers);

/* Rounds of reads, with growing pauses, until `server.replica_lag` has passed. */
struct replica_wait {
	nanoseconds deadline;
	unsigned round; /* From 0. */
	bool is_last;   /* The current round began at the deadline or later. */
};
struct replica_wait replica_wait_begin(const struct theatre *theatre);
/* Waits for the next round. Returns false if the run has ended. */
bool replica_wait_pause(struct theatre *theatre, struct replica_wait *wait);

/* A node may refuse reads for good, so the rounds do not wait long for one. */
static inline bool replica_wait_accepts_refusals(const struct replica_wait *wait)
{
	enum { REFUSED_ROUNDS = 4 };

	return wait->is_last || wait->round >= REFUSED_ROUNDS - 1;
}

/* Warns that these nodes served no final read, if the scenario asks for such reads explicitly. */
void replica_reads_note_refusals(struct theatre *theatre, uint64_t nodes);

/* Returns the running servers with damaged files. They may fail their reads, but must not return
 * damaged data. Those that liveness_servers() omits may also lag. */
uint64_t replica_reads_damaged_nodes(const struct theatre *theatre);
/* Warns of those `nodes` that have served no read since the history's record with index `first`. */
void replica_reads_note_unread(struct theatre *theatre, uint64_t nodes, size_t first);

#endif
