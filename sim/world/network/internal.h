/* Sending, delivering and losing messages. Only sim/world includes this header. */
#ifndef SIM_WORLD_NETWORK_INTERNAL_H
#define SIM_WORLD_NETWORK_INTERNAL_H

#include "sim/world/kernel.h"
#include "sim/world/path/hooks.h"
#include "sim/world/trace/internal.h"

/* ---- network.c ------------------------------------------------------------------------------- */

struct env_message *message_new(struct world *, enum message_kind, endpoint_t from, endpoint_t to,
				size_t size);
/* A request, or what one group proposes to another. */
struct env_message *request_new(struct world *, enum message_kind, endpoint_t from, process_id to,
				const struct request *);
void message_attach(struct world *, struct env_message *, struct log_record *);
void message_free(struct world *, struct env_message *);
struct env_message *message_copy(struct world *, const struct env_message *);
/* False if a second copy of the message would make a client misbehave. */
bool network_may_duplicate(const struct world *, const struct link *, const struct env_message *);
/* Returns such a copy, and counts it. */
struct env_message *network_duplicate(struct world *, const struct link *,
				      const struct env_message *);
void network_send(struct world *, struct env_message *);
bool network_deliver(struct world *, struct env_message *); /* whether it was an event */
/* Would this message come before one that was sent earlier on the same connection? */
bool network_overtakes(const struct env_message *, const struct env_message *other);
void network_forget(struct world *, process_id);
void network_break(struct world *, endpoint_t from, endpoint_t to); /* a connection */
void network_tell_broken(struct world *, endpoint_t whom, endpoint_t peer);
void network_init(struct world *);
/* Gone on its way, for one of the reasons that are counted; frees it. */
void network_lose(struct world *, struct link *, struct env_message *, enum trace_kind,
		  uint64_t *counter);
const struct link_setup *link_setup(const struct world *, const struct link *);
ref_t *message_records(struct world *, struct env_message *);
void message_digest_records(struct world *, struct env_message *);

/* The message is handled now, by a process or a client. */
static always_inline void message_delivered(struct world *world, struct env_message *message)
{
	world->counters.delivered++;
	caused_by(world, message->sent);
	PATH_NOTE(path_message_delivered, world, message);
	message->at = world->now;
	fingerprint(world, &message->records_digest,
		    sizeof(*message) - offsetof(struct env_message, records_digest) +
			    message->size);
	trace_message(world, TRACE_DELIVER, message);
	report_message(world, message->to, ACTIVITY_RECEIVED, message);
	if (unlikely(world->outside->deliveries != NULL))
		world->outside->deliveries(world->outside->deliveries_context, message);
}

/* ---- late.c ---------------------------------------------------------------------------------- */

/* Offers a datagram to a link that has a wire. Returns true if the link keeps the message itself.
 */
bool late_take(struct world *, struct link *, struct env_message *, address_t);
/* Sends the messages that no fault keeps any longer. */
void late_release(struct world *, const struct link *, struct wire *);

/* ---- retransmission.c ------------------------------------------------------------------------ */

/* These are called for a message on a connection, before it gets its place. `base` is the address
 * of its choices, and `arrival` the time at which it would arrive if nothing had been lost. */

/* Returns the time for which the lost message waits if only the timer repairs it. */
nanoseconds retransmission_timeout(struct world *world, const struct link *link,
				   const struct env_message *message, address_t base);
/* Returns the time that the timer adds to `retransmit`. */
nanoseconds retransmission_round_trip(struct world *world, const struct link *link,
				      const struct env_message *message);
/* Records the loss, and sets `link->recovers`. */
void retransmission_note_loss(struct world *world, struct link *link, nanoseconds arrival);
/* Lets a message that is not lost reveal the earlier losses. It may lower `link->last`. */
void retransmission_reveal(struct world *world, struct link *link,
			   const struct env_message *message, address_t base, nanoseconds arrival);

/* ---- wire.c, alter.c ------------------------------------------------------------------------- */

/*
 * Puts it on the wire, which may keep it waiting. False: it is gone. `address` is that of the
 * message's choices, of no kind.
 */
bool wire_take(struct world *, struct link *, struct env_message *, address_t address,
	       nanoseconds *waits);
/* Returns the time until a message on a connection is retransmitted, or 0 if it is not corrupted.
 */
nanoseconds wire_corruption_timeout(struct world *world, const struct link *link,
				    address_t address);
void wire_heal(struct world *, struct wire *);
/* Changes one field of the message. Returns false if it has none. */
bool message_alter(struct world *, struct env_message *, address_t address);

/* ---- Accidents of messages ------------------------------------------------------------------- */

/* A second duration of the same message (a duplicate's latency, how long it is held back or sent
 * again) has a place of its own: overrides count what happens at a place. */
#define SECOND_DURATION ((address_t)512 << 38)
static_assert(BASE_ENDPOINTS + SHARED_PLACES <= 512, "the bit is free");

static inline address_t of_kind(address_t address, enum choice_kind kind)
{
	return address | (address_t)kind << 58;
}

/* An accident of chance 0 is asked about too: an override may bring it; not once all is healed. */
static always_inline bool accident(const struct world *world, address_t address,
				   enum choice_kind kind, probability_t chance)
{
	if (likely(!chance &&
		   (!choice_is_asked(&world->choices, of_kind(0, kind)) || world->healed)))
		return false;
	return choose_chance(&world->choices, of_kind(address, kind), chance);
}

static inline void harm_note(const struct world *world, struct harm *harm)
{
	if (!harm->count++)
		harm->since = world->now;
}

#endif
