/* From calls to operations, in the numbers of a model. */
#ifndef SIM_HISTORIES_OPERATIONS_H
#define SIM_HISTORIES_OPERATIONS_H

#include "sim/histories/subject.h"

/* What an operation takes with its invocation and tells with its answer. */
enum part {
	TAKES = 1,     /* a value */
	TELLS = 2,     /* a value */
	COMPARES = 4,  /* takes two: what it expects, and what it writes */
	APPENDS = 8,   /* a string to a string */
	ALL_OF_IT = 16, /* tells all elements */
	BLIND = 32,     /* Its result does not depend on the state. */
	YES_OR_NO = 64, /* Its result is true or false. */
	DEFERRED = 128  /* The family's `complete` converts its values. */
};
unsigned operation_parts(const struct model *, const char *name);

struct object_history {
	struct history history; /* operations by invocation; `source` is the index of the call */
	struct operation *operations;
	uint64_t *elements;
	struct names values;   /* of the numbers that a model only compares */
	struct names keys;     /* of objects, where their keys stand in the values */
	struct datum start;    /* what stood there at first: the number 0 */
	uint64_t start_number; /* which it would have if it had not stood there */
	struct pool pool;      /* For the data of an explanation. */
};

/* Rewrites the calls as `model` reads them; NULL stands for any model of transactions. Call it
 * once, before operations_of_calls(). */
void operations_prepare(struct recording *recording, const struct model *model);

/* Failed calls are left out. False, with `trouble` at a line, where a call makes no sense in the
 * model. */
bool operations_of_calls(const struct recording *, const struct model *, struct object_history *,
			 struct trouble *);
/* Takes ownership of a new list of operations, and renumbers their positions so that each event has
 * its own. Events that share a position, at most `recording->events`, keep the order of the list. */
void object_history_replace(struct object_history *, const struct recording *,
			    struct operation *list, size_t count);
void object_history_free(struct object_history *);

/* Of a kv without cas: may anybody have read what this call of unknown outcome wrote? `effort`:
 * bytes that may still be searched; then it is taken to be so. (unseen.c) */
bool call_may_be_seen(const struct recording *, const struct recorded_call *, size_t *effort);

/* The number that stands for a value which a read of this model returns. */
bool number_of_value(struct object_history *, const struct model *, const struct datum *,
		     uint64_t *number);

/* The same of an answer: a counter's tell how much has come since the start. */
bool number_of_answer(struct object_history *, const struct model *, const struct datum *,
		      uint64_t *number);

/* Rewrites each cas [key old new] as [key [old new]], if all other values are pairs. */
void operations_nest_cas(struct recording *);

/* Can this begin with something else than nothing? (start.c) */
bool start_can_be_said(const struct recording *, const struct subject *);
/* What stood there at first, as the first reads say; nil: nothing. */
struct datum start_of_reads(const struct recording *, const struct subject *);
/* Returns the result of the read that most likely preceded all writes of its key, or nil. The
 * recording owns it. Unlike start_of_reads(), this is too weak to be assumed. */
struct datum start_candidate(const struct recording *, const struct subject *);
/* Returns the line of the first response that shows `value` before any write of it to that key
 * begins, or 0. `value` is one that start_of_reads() can infer. */
unsigned start_first_shown(const struct recording *, const struct subject *,
			   const struct datum *value);

/* What an object's number stands for; NULL: nothing, there is but one. */
const struct datum *key_of_object(const struct recording *, const struct object_history *,
				  uint64_t key);

/* Do the calls of this recording name their key as the first of two: [key value]? Jepsen's
 * independent histories do. */
bool keys_in_values(const struct recording *, const struct model *);

#endif
