/* The tables of custom invariants: their validation, their event types and their checkers. */
#ifndef SIM_CHECK_INVARIANTS_CATALOG_H
#define SIM_CHECK_INVARIANTS_CATALOG_H

#include "sim/check/check.h"
#include "sim/world/guard/contract.h"

/* Event types are below this number, but not all numbers are types. */
enum { INVARIANT_TYPE_LIMIT = INVARIANT_DELIVERED + MESSAGE_TYPES_MAX };

/* Checks the protocol's event types, and the invariants that are to monitor it, which may be NULL.
 * Returns false with the reason in `why` (CONTRACT_WHY_MAX bytes). */
bool invariants_validate(const struct invariant *invariants, const struct protocol *protocol,
			 char *why);
/* Adds a checker for each valid invariant, unless one has its name. `source` names their origin. */
void invariants_register(const struct invariant *invariants, const char *source);

/* Returns the description of an event type, or NULL if the number is no type in this protocol.
 * It is valid until the next call. */
const struct invariant_event_type *invariants_event_type(const struct protocol *protocol,
							 unsigned type);
/* Returns true if the invariant receives events of this type. */
bool invariants_receives(const struct invariant *invariant, const struct protocol *protocol,
			 unsigned type);

/* For a list of names that are separated by spaces. NULL is an empty list. */
bool invariants_list_has(const char *list, const char *name);
size_t invariants_list_length(const char *list);

#endif
