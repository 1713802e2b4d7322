/*
 * The changes of a store with revisions, as far as a history reveals them. revisions.c collects
 * them and checks the writes and reads, and watches.c checks the polls against them.
 *
 * Invariant: a change is listed only if a successful operation has reported it. hidden_writes.c
 * searches for the other changes that the results require.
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

/* The keys `first` to `last` have only reported changes in the revisions (after, until]. */
struct quiet_span {
	int64_t first, last, after, until;
};

struct quiet_spans {
	struct quiet_span *items;
	size_t count;
};

#define REVISION_NONE INT64_MIN

struct revisions {
	struct workload_check *check;
	bool lossy; /* A watch may skip changes, and reports any revision at which a key is absent.
		     */
	/* Equal changes are listed once. `by_key` also has the deletions that were requested
	 * together with a reported value, although they may have found no key. */
	struct changes by_revision, by_key;
	struct changes
		requested; /* The pairs of the requests that did not fail, by key and value. */
	struct changes unknown_keys; /* The keys of those with an unknown outcome, in order. */
	struct changes
		hidden; /* The pairs of hidden writes, each with a revision that precedes it. */
	struct changes
		facts; /* `by_key`, and without a writer, each observed absence or presence. */
	struct quiet_spans read_spans, watched_spans;
	int64_t *highest; /* By call: the highest revision in its result, or REVISION_NONE. */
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
/* Completes the check, after the polls have added their facts and spans. */
void revisions_check_facts(struct revisions *revisions);
void revisions_free(struct revisions *revisions);

/* Returns false if the call is no successful poll, or lacks a part. */
bool revisions_read_poll(const struct revisions *revisions, const struct recorded_call *call,
			 struct poll *poll);
/* Returns the change that [revision, key, value] reports. revisions_check() has validated it. */
struct change revisions_read_event(const struct datum *event, const struct recorded_call *call);

/* Returns the index in `by_revision` of the first change after `revision`. */
size_t revisions_first_after(const struct revisions *revisions, int64_t revision);
/* Returns the index in `by_revision` of the change with this revision and key, or SIZE_MAX. */
size_t revisions_index_of(const struct revisions *revisions, const struct change *change);
/* Records that `absence.witness` has found no key at the revision. */
void revisions_note_absence(struct revisions *revisions, struct change absence);

/* Returns facts that no hidden writes can explain together with the others. The caller frees the
 * items. An empty list proves nothing if the budget has run out. */
struct changes hidden_writes_place(struct revisions *revisions, bool with_watches);

static inline int order_of(int64_t left, int64_t right)
{
	return (left > right) - (left < right);
}

typedef int change_order(const void *left, const void *right);
change_order change_order_by_revision, change_order_by_key; /* The other member breaks ties. */
void changes_add(struct changes *changes, struct change change);
void changes_sort(struct changes *changes, change_order *order);
/* Returns the number of changes before `probe`, and of those equal to it if `inclusive`. */
size_t changes_rank(const struct changes *changes, struct change probe, change_order *order,
		    bool inclusive);
/* Ignores an empty span. */
void quiet_spans_add(struct quiet_spans *spans, struct quiet_span span);
bool change_is_deletion(const struct change *change);

/* Returns words such as "the deletion of key 3 in revision 8". */
struct change_text {
	char text[160];
};
struct change_text change_text_of(const struct change *change);

#endif
