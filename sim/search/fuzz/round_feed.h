/*
 * Passes the results of a round's learning runs from the parent to the workers and examiners that
 * stay for the next round. Each replays them on its own copy of the aiming.
 *
 * A struct is copied by fork(), and then describes what that process has seen. A round may be
 * published only after all processes have followed the previous one.
 */
#ifndef SIM_SEARCH_FUZZ_ROUND_FEED_H
#define SIM_SEARCH_FUZZ_ROUND_FEED_H

#include "sim/base/text_buffer.h"
#include "sim/search/aiming/aiming.h"

/* A zeroed one is closed. */
struct round_feed {
	struct round_notice *notice; /* In shared memory; NULL if the feed is closed. */
	int file;                    /* Has the results that belong to the notice. */
	uint32_t round;              /* The number of published rounds that this process knows. */
	uint64_t first, end;         /* The latest one has the runs from `first` to `end` - 1. */
	struct text results;         /* In the parent: those that are not yet published. */
};

/* In the parent, before it starts the processes. The feed stays closed if the system refuses. */
void round_feed_open(struct round_feed *feed);
/* Accepts a closed feed. */
void round_feed_close(struct round_feed *feed);
/* Records the arguments of aiming_add_result() for a learning run, if the feed is open. */
void round_feed_add(struct round_feed *feed, uint64_t run, const struct aiming_result *result,
		    const struct point_count *points);
/* Announces the next runs. Returns false, and announces nothing, if the system refuses. */
bool round_feed_publish(struct round_feed *feed, uint64_t first, uint64_t end);

/* In another process: waits until a further round is published. */
void round_feed_wait(const struct round_feed *feed);
/* Prepares `aiming` for the latest round. Returns false if this process has missed a round. */
bool round_feed_follow(struct round_feed *feed, struct aiming *aiming);

#endif
