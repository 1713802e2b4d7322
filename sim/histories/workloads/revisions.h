/*
 * The changes of a store with revisions, as far as a history reveals them. revisions.c collects
 * them and checks the writes and reads, and watches.c checks the polls against them.
 *
 * Invariant: a change is listed only if a successful operation has reported it. A write with an
 * unknown outcome that nothing reports can explain a result, but no result has to show it.
 */
#ifndef SIM_HISTORIES_WORKLOADS_REVISIONS_H
#define SIM_HISTORIES_WORKLOADS_REVISIONS_H

#include "sim/histories/workloads/internal.h"

/* The operations of all three checkers start with these. */
enum { REVISIONS_WRITE, REVISIONS_DELETE, REVISIONS_READ };

struct change {
	int64_t revision, key;
	const struct datum *value;           /* It is nil for a deletion. */
	const struct recorded_call *witness; /* The operation that reported it. */
	const struct recorded_call *writer;  /* NULL if it is not known. */
};

struct changes {
	struct change *items;
	size_t count;
};

struct revisions {
	struct workload_check *check;
	bool lossy; /* A watch may skip changes, and reports any revision at which a key is absent.
		     */
	struct changes by_revision, by_key; /* The same changes. Equal ones are listed once. */
	/* The changes that were requested and did not fail, by key and value. Their revision is 0,
	 * and the deletions are only those with an unknown outcome. */
	struct changes requested;
	int64_t *highest; /* By call: the highest revision in its result, or 0. */
};

/* The parts of a poll's result. */
struct poll {
	int64_t watch, first, last, after;
	int64_t delivered; /* The revision of the watch's start or latest event; 0 if not recorded.
			    */
	const struct datum *notifications;
};

/* Returns false and fills the check's trouble if an operation is malformed. Call revisions_free()
 * in either case. */
bool revisions_check(struct revisions *revisions);
void revisions_free(struct revisions *revisions);

/* Returns false if the call is no successful poll, or lacks a part. */
bool revisions_read_poll(const struct revisions *revisions, const struct recorded_call *call,
			 struct poll *poll);
/* Returns the change that [revision, key, value] reports. revisions_check() has validated it. */
struct change revisions_read_event(const struct datum *event, const struct recorded_call *call);

/* Returns the index in `by_revision` of the first change after `revision`. */
size_t revisions_first_after(const struct revisions *revisions, int64_t revision);
/* Returns the change of the key that contradicts its absence at the revision, or NULL. `call` is
 * the operation that found it absent. */
const struct change *revisions_find_presence(const struct revisions *revisions, int64_t key,
					     int64_t revision, const struct recorded_call *call);

/* Returns words such as "the deletion of key 3 in revision 8". */
struct change_text {
	char text[160];
};
struct change_text change_text_of(const struct change *change);

#endif
