/* The state of a directed link between two endpoints. */
#ifndef SIM_WORLD_NETWORK_LINK_H
#define SIM_WORLD_NETWORK_LINK_H

#include "sim/ordeal.h"
#include "sim/world/core/arena.h"
#include "sim/world/core/distribution.h"

struct link {          /* directed */
	uint32_t cuts; /* how many faults cut it: healing one never mends what another still cuts */
	uint32_t place;        /* of the last message of a FIFO connection ... */
	uint32_t broken_place; /* ... and of the last before it broke */
	ref_t wire;            /* struct wire; 0: an ideal one */
	probability_t loss, duplicate, reorder;
	ref_t recovery;            /* See retransmission.c. It is 0 until the first loss. */
	nanoseconds slower;        /* added to every latency: its distance, and what faults add */
	nanoseconds last;          /* delivery of the last message of a FIFO connection */
	uint32_t setup;            /* 0: the default; then `links`, then `between` */
	uint32_t lost;             /* messages that it lost, for whatever reason */
	nanoseconds delivered;     /* when it last delivered anything; -1: never */
	uint32_t newest_departure; /* The highest `departed` that it has delivered to a node. */
	uint16_t delivered_sort;   /* The message_sort() of its last delivery. */
	bool connecting; /* A connection attempt will fail, and its sender has not been told yet. */
	bool recovers;   /* It has a loss that a later message can reveal. */
};

/* The messages that a `hold` or `replay` fault keeps on one link: see late.c. */
enum { LATE_MESSAGES_MAX = 1024 }; /* Further messages are not kept. */
struct late_list {
	probability_t chance; /* That a message is kept. The list is delivered once this is 0. */
	uint64_t sorts;       /* The set of message_sort() values to which `chance` applies. */
	ref_t first, last;
	uint32_t count, released;
};

/* What few links have: wire.c says what each does to a message. */
struct wire {
	probability_t corrupt, alter;
	uint64_t bandwidth, buffer;
	uint64_t pace;       /* the bandwidth at which ... */
	nanoseconds free;    /* ... it will have sent off all that it was given, by then */
	nanoseconds stretch; /* of a flaky link: in each such stretch of time it is out or not */
	uint64_t stretches;  /* the number of the one it has looked at last, from 1 ... */
	bool out;            /* ... and whether it is out in that */
	bool charges_sender; /* Messages pass cpu_send(). */
	bool sender_sped_up; /* The sender's queue has just become shorter. */
	ref_t drops;         /* probability_t, by message_sort; 0: none */
	struct late_list held, replayed;
};

#endif
