/* Events for custom invariants: those of env_report(), and those of the simulator. */
#ifndef SIM_WORLD_REPORTS_H
#define SIM_WORLD_REPORTS_H

#include "sim/world/world.h"

/* The name of a delivery's event type is this prefix and the name of the message type. */
#define REPORT_DELIVERY_PREFIX "delivered_"

/* An event in the arena. Its bytes follow it. */
struct report {
	struct report *next; /* For the owner's queue. */
	struct invariant_event event;
};

/* Returns a copy of the event and its bytes, which the caller owns. */
struct report *report_new(struct world *world, const struct invariant_event *event);
/* Returns a digest of the event without its time, its number and its node. */
uint64_t report_digest(const struct report *report);
void report_free(struct world *world, struct report *report);

/* Reports that the node is about to handle the message, if `monitored_messages` has its type. */
void report_delivery(struct world *world, const struct process *process,
		     const struct env_message *message);

/* Returns the number of the type's fields. */
unsigned report_field_count(const struct invariant_event_type *type);

enum { REPORT_TEXT_MAX = 600 };
/* Writes "reported decided slot=3 value=7", or "received Vote from n2 term=3" for a delivery.
 * `type` describes the event's type. */
void report_describe(const struct invariant_event_type *type, const struct invariant_event *event,
		     char text[REPORT_TEXT_MAX]);

#endif
