/*
 * A bounded table of completion records: the results of recent requests, by request ID. With it, a
 * retried write takes effect once. The records are from RIFL (Lee et al., Implementing
 * Linearizability at Large Scale and Low Latency, SOSP 2015), which keeps each one until its client
 * acknowledges it or loses its lease.
 *
 * This table instead evicts its lowest ID when it is full. Invariant: each request that was ever
 * added is in the table, or is at most `evicted`. The table depends only on the sequence of calls,
 * so replicas can share it.
 */
#ifndef PROTOCOLS_COMMON_COMPLETIONS_H
#define PROTOCOLS_COMMON_COMPLETIONS_H

#include "sim/ordeal.h"

/* A table also evicts records while its results have more bytes than this. */
enum { COMPLETIONS_BYTES_MAX = 1 << 20 };

struct completion {
	request_id request;
	size_t size;  /* Of the result, in bytes. */
	void *result; /* The table owns it. NULL if `size` is 0. */
};

/* A zeroed table is empty. */
struct completions {
	struct completion *records; /* Those from `first` to before `end`, by ascending ID. */
	uint32_t first, end, allocated;
	size_t bytes;       /* Of all results. */
	request_id evicted; /* A request up to this one may have completed without a record. */
};

/* Returns the ID in the header of a client's command. */
request_id completions_request_of(const void *command);

/* Returns the request's record, or NULL. The pointer is valid until the table changes. */
const struct completion *completions_find(const struct completions *table, request_id request);

/* Copies a result into the table, which then keeps at most `capacity` records. Does nothing if the
 * request has a record, or is at most `evicted`. */
void completions_add(struct env *env, struct completions *table, uint64_t capacity,
		     request_id request, const void *result, size_t size);

/* Frees the records, and leaves the table empty. */
void completions_clear(struct env *env, struct completions *table);

/* Writes the table to `bytes` unless that is NULL. Returns the size of this image. */
size_t completions_image(const struct completions *table, void *bytes);

/* Adds the contents of an image, as completions_add() does. Returns the size of that image. */
size_t completions_merge(struct env *env, struct completions *table, uint64_t capacity,
			 const void *bytes);

#endif
