/*
 * A failure detector for the commit protocols. It is not eventually perfect in the sense of Chandra
 * and Toueg (Unreliable Failure Detectors for Reliable Distributed Systems, JACM 43(2), 1996): its
 * timeout never grows, so it can suspect a slow peer again and again.
 *
 * It sends nothing until a wait for a peer times out. It then watches that peer, and pings it until
 * it responds. After DETECTOR_PINGS unanswered pings, the peer is suspected. The node then refuses
 * new transactions that need the peer, and gives up those without a vote, which frees their locks.
 *
 * Invariant: a suspicion never decides a transaction that has votes, so a wrong one is safe.
 */
#ifndef PROTOCOLS_COMMON_DETECTOR_H
#define PROTOCOLS_COMMON_DETECTOR_H

#include "protocols/common/work.h"

/* With the first timeout, these pings take as long as the TRIES of a coordinator. */
enum { DETECTOR_PINGS_PER_TIMEOUT = 4, DETECTOR_PINGS = (TRIES - 1) * DETECTOR_PINGS_PER_TIMEOUT };

/* The indexes of the detector's rows in a protocol's tables of messages and timers. */
struct detector_types {
	unsigned ping, pong, timer;
};

struct detector {
	struct detector_types types;
	uint8_t pings[PROCESSES_MAX]; /* The unanswered pings of each watched peer, up to 255. */
};

#define DETECTOR_OPTION                                                                            \
	{                                                                                          \
		.name = "detector",                                                                \
		.help = "ping a peer after a timeout, and suspect it after 12 unanswered pings; "  \
			"transactions that need it are then refused until it responds",            \
		.fallback = "true", .kind = OPT_FLAG,                                              \
		.offset = offsetof(struct commit_options, detector)                                \
	}
#define DETECTOR_MESSAGES_TABLE(ping, pong)                                                        \
	[ping] = {.name = "Ping", .handle = detector_on_ping}, [pong] = {                          \
								       .name = "Pong",             \
								       .handle = detector_on_pong}
#define DETECTOR_TIMERS_TABLE(timer) [timer] = {"ping", detector_on_timer}

struct commit_node;

/* Sets the hooks if the option `detector` is set. A restarted node tells its peers that it is back.
 */
void detector_boot(struct env *env, struct commit_node *node, struct detector_types types,
		   enum boot boot);

void detector_on_ping(struct env *env, void *state, process_id from, const void *body,
		      size_t count);
void detector_on_pong(struct env *env, void *state, process_id from, const void *body,
		      size_t count);
void detector_on_timer(struct env *env, void *state, uint64_t peer);

#endif
