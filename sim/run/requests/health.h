/* Decides whether a fault, an election or the network can explain why a request waited. */
#ifndef SIM_RUN_REQUESTS_HEALTH_H
#define SIM_RUN_REQUESTS_HEALTH_H

#include "sim/run/run.h"
#include "sim/world/world.h"

struct health_period {
	nanoseconds from, until;
};

/* It starts zeroed. */
struct health {
	nanoseconds changed; /* The last event of a fault, election or change of a node's status. */
	uint64_t losses;     /* tracking_losses() at that time. */
	nanoseconds first_elections; /* The last time at which a group got its first leader. */
	/* The periods with lost or late messages, missing nodes or a change of leader, in order. */
	struct pages periods;
	uint32_t period_count;
	nanoseconds polled; /* The time of the last health_poll(), and its findings: */
	uint64_t polled_losses;
	bool incomplete; /* A node was not running, or the heal had left it out. */
};

/* Returns the shortest time after which a node may give up on a peer. For a protocol that declares
 * none, that is half of its longest timeout. */
nanoseconds health_shortest_timeout(const struct scenario *scenario);

/* Records the disturbances since the previous call. More calls locate them more precisely. */
void health_poll(struct world *world);
/* Call after each event of a fault and each change of a node's status. */
void health_note_change(struct theatre *theatre);
/* Call at each election, before run_note_election(). */
void health_note_election(struct theatre *theatre, process_id leader);

/* Returns the time since which the cluster has been undisturbed, or INT64_MAX if it is disturbed.
 * With `outages`, a lasting crash, pause or partition disturbs it only when it begins or ends. */
nanoseconds health_calm_since(const struct theatre *theatre, bool outages);
/* Returns whether a recent fault, or an earlier one with lasting effects, may justify an exit now.
 * The ordinary losses of the network do not. */
bool health_explains_exit(const struct theatre *theatre);
/* Of the disturbances that began by `time`, returns the one that ends last, or zeros. An active
 * fault ends at INT64_MAX. Call health_poll() first. A short stall lasts for at most half of the
 * shortest timeout. */
struct health_period health_last_disturbance(const struct theatre *theatre, nanoseconds time,
					     bool ignores_short_stalls);

#endif
