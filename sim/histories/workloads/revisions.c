/*
 * The checker of the workload revisions, which the checkers of watches extend. See revisions.h.
 *
 * Revisions give the total order of the operations ("etcd API guarantees", Strict serializability
 * and Revision). So a history is strictly serializable if one revision names one write, revisions
 * agree with real time, and each read returns the latest change up to its revision.
 */
#include "sim/histories/workloads/revisions.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/histories/record_fields.h"

/* ---- Lists of changes ------------------------------------------------------------------------ */

typedef int change_order(const void *left, const void *right);

static int compare(int64_t left, int64_t right)
{
	return (left > right) - (left < right);
}

static int order_by_revision(const void *left, const void *right)
{
	const struct change *a = left, *b = right;

	return a->revision != b->revision ? compare(a->revision, b->revision)
					  : compare(a->key, b->key);
}

static int order_by_key(const void *left, const void *right)
{
	const struct change *a = left, *b = right;

	return a->key != b->key ? compare(a->key, b->key) : compare(a->revision, b->revision);
}

/* Deletions come first. Written values are numbers, so all other values may count as equal. */
static int order_by_value(const void *left, const void *right)
{
	const struct change *a = left, *b = right;

	if (a->key != b->key)
		return compare(a->key, b->key);
	if (a->value->kind != b->value->kind)
		return compare(a->value->kind, b->value->kind);
	return a->value->kind == DATUM_NUMBER ? compare(a->value->number, b->value->number) : 0;
}

/* These three are total orders, so that a report does not depend on the algorithm of qsort(). */
static int order_requests(const void *left, const void *right)
{
	const struct change *a = left, *b = right;
	int order = order_by_value(a, b);

	return order ? order : compare(a->witness->invoked, b->witness->invoked);
}

static int order_reports(const void *left, const void *right)
{
	const struct change *a = left, *b = right;
	int order = order_by_revision(a, b);

	if (!order)
		order = compare(a->witness->returned, b->witness->returned);
	return order ? order : order_by_value(a, b);
}

static int order_orphans(const void *left, const void *right)
{
	const struct change *a = left, *b = right;

	return a->key == b->key && a->witness != b->witness
		       ? compare(a->witness->returned, b->witness->returned)
		       : order_by_key(a, b);
}

static void add(struct changes *changes, struct change change)
{
	changes->items = array_reserve(changes->items, changes->count, 1, sizeof(change));
	changes->items[changes->count++] = change;
}

static void sort(struct changes *changes, change_order *order)
{
	if (changes->count)
		qsort(changes->items, changes->count, sizeof(*changes->items), order);
}

/* Returns the number of changes before `probe`, and of those equal to it if `inclusive`. */
static size_t rank(const struct changes *changes, struct change probe, change_order *order,
		   bool inclusive)
{
	size_t low = 0, high = changes->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (order(&changes->items[middle], &probe) < (int)inclusive)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

size_t revisions_first_after(const struct revisions *revisions, int64_t revision)
{
	return rank(&revisions->by_revision,
		    (struct change){.revision = revision, .key = INT64_MAX}, order_by_revision,
		    true);
}

/* Returns the key's latest change up to the revision, or NULL. */
static const struct change *latest_change(const struct revisions *revisions, int64_t key,
					  int64_t revision)
{
	const struct changes *changes = &revisions->by_key;
	size_t end = rank(changes, (struct change){.revision = revision, .key = key}, order_by_key,
			  true);

	return end && changes->items[end - 1].key == key ? &changes->items[end - 1] : NULL;
}

/* Returns the request for this key and value that follows `skipped` others, if it was invoked
 * before the change was reported. Otherwise returns NULL. */
static const struct change *find_request(const struct revisions *revisions, struct change change,
					 size_t skipped)
{
	const struct changes *requested = &revisions->requested;
	size_t index = rank(requested, change, order_by_value, false) + skipped;
	const struct change *request = index < requested->count ? &requested->items[index] : NULL;

	if (!request || order_by_value(request, &change) != 0)
		return NULL;
	return request->witness->invoked < change.witness->returned ? request : NULL;
}

static bool is_deletion(const struct change *change)
{
	return change->value->kind == DATUM_NIL;
}

const struct change *revisions_find_presence(const struct revisions *revisions, int64_t key,
					     int64_t revision, const struct recorded_call *call)
{
	static const struct datum nil = {.kind = DATUM_NIL};
	const struct change *latest = latest_change(revisions, key, revision);
	const struct change deletion = {.key = key, .value = &nil, .witness = call};

	return !latest || is_deletion(latest) || find_request(revisions, deletion, 0) ? NULL
										      : latest;
}

struct change_text change_text_of(const struct change *change)
{
	struct change_text result;

	snprintf(result.text, sizeof(result.text),
		 "the %s%s of key %" PRId64 " in revision %" PRId64,
		 is_deletion(change) ? "deletion" : "value ",
		 is_deletion(change) ? "" : workload_text_of(change->value).text, change->key,
		 change->revision);
	return result;
}

/* ---- Reading the history --------------------------------------------------------------------- */

static const struct datum *member(const struct datum *map, const char *name, enum datum_kind kind)
{
	const struct datum *found = map->kind == DATUM_MAP ? record_member(map, name) : NULL;

	return found && found->kind == kind ? found : NULL;
}

static bool read_number(const struct datum *map, const char *name, int64_t *number)
{
	const struct datum *found = member(map, name, DATUM_NUMBER);

	*number = found ? found->number : 0;
	return found != NULL;
}

/* Returns whether each item is a list of `numbers` numbers and a value. */
static bool are_tuples(const struct datum *list, uint32_t numbers)
{
	for (uint32_t i = 0; list && list->kind == DATUM_LIST && i < list->size; i++) {
		const struct datum *tuple = &list->items[i];

		if (tuple->kind != DATUM_LIST || tuple->size != numbers + 1 ||
		    tuple->items[0].kind != DATUM_NUMBER ||
		    tuple->items[numbers - 1].kind != DATUM_NUMBER)
			return false;
	}
	return list && list->kind == DATUM_LIST;
}

static bool is_write(const struct revisions *revisions, const struct recorded_call *call)
{
	return workload_operation(revisions->check, call) <= REVISIONS_DELETE ||
	       recorded_call_is(revisions->check->recording, call, "batch");
}

static void note_revision(struct revisions *revisions, const struct recorded_call *call,
			  int64_t revision)
{
	int64_t *highest = &revisions->highest[call - revisions->check->recording->calls];

	*highest = revision > *highest ? revision : *highest;
}

static struct change change_of_pair(const struct datum *pair, int64_t revision,
				    const struct recorded_call *call)
{
	return (struct change){revision, pair->items[0].number, &pair->items[1], call, call};
}

/* Returns whether `all` has each pair of `some`. Deletions count only if `with_deletions`. */
static bool includes(const struct datum *all, const struct datum *some, bool with_deletions)
{
	for (uint32_t i = 0; i < some->size; i++) {
		bool found = !with_deletions && some->items[i].items[1].kind == DATUM_NIL;

		for (uint32_t n = 0; !found && n < all->size; n++)
			found = datum_equal(&some->items[i], &all->items[(i + n) % all->size]);
		if (!found)
			return false;
	}
	return true;
}

static bool read_write(struct revisions *revisions, const struct recorded_call *call)
{
	static const char expectation[] = "the argument must be a list of [key, integer or nil]";
	const struct datum *changes = member(&call->told, "changes", DATUM_LIST);
	int64_t revision;

	if (!are_tuples(&call->asked, 1))
		return workload_malformed(revisions->check, call, false, expectation);
	for (uint32_t i = 0; i < call->asked.size && call->answer != ANSWER_FAIL; i++) {
		struct change change = change_of_pair(&call->asked.items[i], 0, call);

		if (!is_deletion(&change) && change.value->kind != DATUM_NUMBER)
			return workload_malformed(revisions->check, call, false, expectation);
		if (!is_deletion(&change) || call->answer == ANSWER_UNKNOWN)
			add(&revisions->requested, change);
	}
	if (call->answer != ANSWER_OK)
		return true;
	if (!read_number(&call->told, "revision", &revision) || !are_tuples(changes, 1) ||
	    !includes(&call->asked, changes, true) || !includes(changes, &call->asked, false))
		return workload_malformed(revisions->check, call, true,
					  "the result must have \"revision\" and \"changes\": the "
					  "argument's pairs, except deletions of absent keys");
	note_revision(revisions, call, revision);
	for (uint32_t i = 0; i < changes->size; i++)
		add(&revisions->by_revision, change_of_pair(&changes->items[i], revision, call));
	return true;
}

/* Returns the change that a read has returned, whose value may be nil; or NULL as its value. */
static struct change change_of_read(const struct recorded_call *call)
{
	struct change change = {.key = call->asked.number, .witness = call};

	if (call->asked.kind == DATUM_NUMBER &&
	    read_number(&call->told, "modified", &change.revision))
		change.value = record_member(&call->told, "value");
	return change;
}

static bool read_read(struct revisions *revisions, const struct recorded_call *call)
{
	const struct change change = change_of_read(call);
	int64_t revision;

	if (!change.value || !read_number(&call->told, "revision", &revision))
		return workload_malformed(revisions->check, call, true,
					  "the argument must be an integer, and the result must "
					  "have \"revision\", \"value\" and \"modified\"");
	note_revision(revisions, call, revision);
	if (!is_deletion(&change))
		add(&revisions->by_revision, change);
	return true;
}

bool revisions_read_poll(const struct revisions *revisions, const struct recorded_call *call,
			 struct poll *poll)
{
	read_number(&call->told, "delivered", &poll->delivered);
	poll->notifications = member(&call->told, "notifications", DATUM_LIST);
	return call->answer == ANSWER_OK && poll->notifications &&
	       recorded_call_is(revisions->check->recording, call, "poll") &&
	       read_number(&call->told, "watch", &poll->watch) &&
	       read_number(&call->told, "first", &poll->first) &&
	       read_number(&call->told, "last", &poll->last) &&
	       read_number(&call->told, "after", &poll->after);
}

struct change revisions_read_event(const struct datum *event, const struct recorded_call *call)
{
	assert(event->size == 3);
	return (struct change){event->items[0].number, event->items[1].number, &event->items[2],
			       call, NULL};
}

static bool read_notification(struct revisions *revisions, const struct recorded_call *call,
			      const struct datum *notification)
{
	const struct datum *events = member(notification, "events", DATUM_LIST);
	int64_t revision;

	if (read_number(notification, "progress", &revision) ||
	    read_number(notification, "compacted", &revision)) {
		note_revision(revisions, call, revision);
		return !events;
	}
	if (!are_tuples(events, 2))
		return false;
	for (uint32_t i = 0; i < events->size; i++) {
		struct change change = revisions_read_event(&events->items[i], call);

		note_revision(revisions, call, change.revision);
		if (!revisions->lossy || !is_deletion(&change))
			add(&revisions->by_revision, change);
	}
	return true;
}

static bool read_call(struct revisions *revisions, const struct recorded_call *call)
{
	struct poll poll;

	if (is_write(revisions, call))
		return read_write(revisions, call);
	if (call->answer != ANSWER_OK)
		return true;
	if (workload_operation(revisions->check, call) == REVISIONS_READ)
		return read_read(revisions, call);
	if (!recorded_call_is(revisions->check->recording, call, "poll"))
		return true;
	bool valid = revisions_read_poll(revisions, call, &poll);

	for (uint32_t i = 0; valid && i < poll.notifications->size; i++)
		valid = read_notification(revisions, call, &poll.notifications->items[i]);
	return valid ||
	       workload_malformed(
		       revisions->check, call, true,
		       "the result must have \"watch\", \"first\", \"last\", \"after\" and "
		       "\"notifications\", each with \"events\", \"progress\" or "
		       "\"compacted\"");
}

static bool read_history(struct revisions *revisions)
{
	const struct recording *recording = revisions->check->recording;
	struct changes *requested = &revisions->requested;

	for (uint32_t i = 0; i < recording->count; i++)
		if (!read_call(revisions, &recording->calls[i]))
			return false;
	sort(requested, order_requests);
	for (size_t i = 1; i < requested->count; i++)
		if (!is_deletion(&requested->items[i]) &&
		    order_by_value(&requested->items[i - 1], &requested->items[i]) == 0)
			return workload_malformed(revisions->check, requested->items[i].witness,
						  false, "a key must not get the same value twice");
	return true;
}

/* ---- One revision names one write ------------------------------------------------------------ */

static void report_unwritten(struct revisions *revisions, const struct change *change)
{
	bool is_read = workload_operation(revisions->check, change->witness) == REVISIONS_READ;
	struct workload_violation *violation = workload_report(
		revisions->check, is_read ? WORKLOAD_WRONG_READ : WORKLOAD_WRONG_EVENT,
		change->witness, NULL);

	if (violation)
		workload_describe(violation, "a %s returned %s, which no client had requested",
				  is_read ? "read" : "watch", change_text_of(change).text);
}

static void report_conflict(struct revisions *revisions, const struct change *change,
			    const struct change *other, const char *cause)
{
	struct workload_violation *violation = workload_report(
		revisions->check, WORKLOAD_REVISION_CONFLICT, change->witness, other->witness);

	if (violation)
		workload_describe(violation, "%s: %s, and %s on line %u", cause,
				  change_text_of(change).text, change_text_of(other).text,
				  other->witness->returned_line);
}

/* A value identifies its write. Removes the values that have none. */
static void find_writers(struct revisions *revisions)
{
	struct changes *changes = &revisions->by_revision;
	size_t kept = 0;

	for (size_t i = 0; i < changes->count; i++) {
		struct change change = changes->items[i];

		if (!change.writer && !is_deletion(&change)) {
			const struct change *request = find_request(revisions, change, 0);

			if (!request) {
				report_unwritten(revisions, &change);
				continue;
			}
			change.writer = request->writer;
		}
		changes->items[kept++] = change;
	}
	changes->count = kept;
}

/* Gives each write one revision, in `firsts`. If one value of a write with an unknown outcome was
 * seen, the others were written too. */
static void place_writes(struct revisions *revisions, struct change *firsts)
{
	struct changes *changes = &revisions->by_revision;

	for (size_t i = 0, count = changes->count; i < count; i++) {
		const struct change change = changes->items[i];
		const struct recorded_call *writer = change.writer;

		if (!writer)
			continue;
		struct change *first = &firsts[writer - revisions->check->recording->calls];

		if (first->writer && first->revision != change.revision)
			report_conflict(revisions, &change, first, "one write has two revisions");
		if (first->writer)
			continue;
		*first = change;
		for (uint32_t n = 0; writer->answer != ANSWER_OK && n < writer->asked.size; n++) {
			struct change other = change_of_pair(&writer->asked.items[n],
							     change.revision, writer);

			other.witness = change.witness;
			if (!is_deletion(&other))
				add(changes, other);
		}
	}
}

static bool may_delete(const struct recorded_call *writer, int64_t key)
{
	const struct datum *pairs = writer->answer == ANSWER_OK
					    ? record_member(&writer->told, "changes")
					    : &writer->asked;

	for (uint32_t i = 0; i < pairs->size; i++)
		if (pairs->items[i].items[0].number == key &&
		    pairs->items[i].items[1].kind == DATUM_NIL)
			return true;
	return false;
}

/* Appends the consistent ones of `count` reports of one revision to `kept`, once each. */
static void merge_revision(struct revisions *revisions, const struct change *reports, size_t count,
			   struct changes *kept)
{
	const struct change *owner = NULL;

	for (size_t i = 0; i < count; i++)
		if (reports[i].writer &&
		    (!owner || reports[i].witness->returned < owner->witness->returned))
			owner = &reports[i];
	for (size_t i = 0; i < count; i++) {
		struct change change = reports[i];

		if (owner && (change.writer ? change.writer != owner->writer
					    : !may_delete(owner->writer, change.key))) {
			report_conflict(revisions, &change, owner, "two writes have one revision");
			continue;
		}
		change.writer = owner ? owner->writer : NULL;
		if (!kept->count || order_by_revision(&kept->items[kept->count - 1], &change) != 0)
			add(kept, change);
	}
}

static void merge_reports(struct revisions *revisions)
{
	struct changes reports = revisions->by_revision;

	revisions->by_revision = (struct changes){0};
	sort(&reports, order_reports);
	for (size_t first = 0, end = 0; first < reports.count; first = end) {
		while (end < reports.count &&
		       reports.items[end].revision == reports.items[first].revision)
			end++;
		merge_revision(revisions, &reports.items[first], end - first,
			       &revisions->by_revision);
	}
	free(reports.items);
}

/* Each deletion without a writer needs its own request with an unknown outcome. The requests that
 * precede a report include those that precede an earlier report, so a greedy choice is optimal. */
static void explain_deletions(struct revisions *revisions)
{
	struct changes orphans = {0};

	for (size_t i = 0; i < revisions->by_key.count; i++)
		if (!revisions->by_key.items[i].writer)
			add(&orphans, revisions->by_key.items[i]);
	sort(&orphans, order_orphans);
	for (size_t i = 0, used = 0; i < orphans.count; i++) {
		if (i && orphans.items[i].key != orphans.items[i - 1].key)
			used = 0;
		if (find_request(revisions, orphans.items[i], used))
			used++;
		else
			report_unwritten(revisions, &orphans.items[i]);
	}
	free(orphans.items);
}

/* ---- Reads and real time --------------------------------------------------------------------- */

/* Returns whether a write whose revision is unknown may have set the key before its deletion. */
static bool may_be_rewritten(const struct revisions *revisions, const struct change *deletion,
			     const struct change *firsts)
{
	static const struct datum least = {.kind = DATUM_NUMBER, .number = INT64_MIN};
	const struct changes *requested = &revisions->requested;
	size_t i = rank(requested, (struct change){.key = deletion->key, .value = &least},
			order_by_value, false);

	for (; i < requested->count && requested->items[i].key == deletion->key; i++) {
		const struct recorded_call *write = requested->items[i].witness;

		if (!firsts[write - revisions->check->recording->calls].writer &&
		    write->invoked < deletion->witness->returned)
			return true;
	}
	return false;
}

/* A deletion that removed a key has read its presence. */
static void check_presence(struct revisions *revisions, const struct change *deletion,
			   const struct change *firsts)
{
	if (deletion->revision <= 0)
		return;
	const struct change *latest = latest_change(revisions, deletion->key,
						    deletion->revision - 1);

	if ((latest && !is_deletion(latest)) || may_be_rewritten(revisions, deletion, firsts))
		return;
	struct workload_violation *violation = workload_report(
		revisions->check, deletion->writer ? WORKLOAD_WRONG_READ : WORKLOAD_WRONG_EVENT,
		deletion->witness, latest ? latest->witness : NULL);

	if (violation)
		workload_describe(violation,
				  "a deletion in revision %" PRId64 " found its key, despite %s",
				  deletion->revision,
				  latest ? change_text_of(latest).text : "no earlier write");
}

/* A deletion that found no key has read its absence. */
static void check_deletions(struct revisions *revisions, const struct recorded_call *call,
			    int64_t revision)
{
	for (uint32_t i = 0; i < call->asked.size; i++) {
		struct change request = change_of_pair(&call->asked.items[i], revision, call);
		const struct change *present;
		struct workload_violation *violation;

		if (is_deletion(&request) && !may_delete(call, request.key) &&
		    (present = revisions_find_presence(revisions, request.key, revision, call)) &&
		    (violation = workload_report(revisions->check, WORKLOAD_WRONG_READ, call,
						 present->witness)))
			workload_describe(violation,
					  "a deletion at revision %" PRId64
					  " found no key, despite %s",
					  revision, change_text_of(present).text);
	}
}

static void check_read(struct revisions *revisions, const struct recorded_call *call,
		       int64_t revision)
{
	const struct change read = change_of_read(call);

	assert(read.value);
	const struct change *latest = is_deletion(&read)
					      ? revisions_find_presence(revisions, read.key,
									revision, call)
					      : latest_change(revisions, read.key, revision);
	struct workload_violation *violation;

	/* A pass needs a read of a key that has changed. */
	if (latest_change(revisions, read.key, revision))
		revisions->check->finding->comparisons++;
	if (latest && (is_deletion(&read) || latest->revision > read.revision)) {
		violation = workload_report(revisions->check, WORKLOAD_WRONG_READ, call,
					    latest->witness);
		if (violation)
			workload_describe(violation,
					  "a read at revision %" PRId64 " returned %s, despite %s",
					  revision, workload_text_of(read.value).text,
					  change_text_of(latest).text);
	} else if (!is_deletion(&read) && read.revision > revision) {
		violation = workload_report(revisions->check, WORKLOAD_WRONG_READ, call, NULL);
		if (violation)
			workload_describe(violation, "a read at revision %" PRId64 " returned %s",
					  revision, change_text_of(&read).text);
	}
}

/* Returns, for each position in the history, the call with the highest revision among those that
 * have returned before it; or NULL. The caller frees the array. */
static const struct recorded_call **find_highest_calls(const struct revisions *revisions)
{
	const struct recording *recording = revisions->check->recording;
	const struct recorded_call **calls = array_new((size_t)recording->events + 1,
						       sizeof(const struct recorded_call *));

	for (uint32_t i = 0; i < recording->count; i++) {
		if (!revisions->highest[i])
			continue;
		assert(recording->calls[i].returned < recording->events);
		calls[recording->calls[i].returned + 1] = &recording->calls[i];
	}
	for (uint32_t at = 1; at <= recording->events; at++) {
		const struct recorded_call *before = calls[at - 1];

		if (before && (!calls[at] || revisions->highest[calls[at] - recording->calls] <=
						     revisions->highest[before - recording->calls]))
			calls[at] = before;
	}
	return calls;
}

/* `change` is one that the call has made, if its `writer` is set. */
static void check_order(struct revisions *revisions, const struct recorded_call *call,
			const struct change *change, const struct recorded_call *earlier)
{
	const struct recording *recording = revisions->check->recording;
	int64_t revision = change->writer ? change->revision
					  : revisions->highest[call - recording->calls];
	int64_t least = revisions->highest[earlier - recording->calls];

	if (change->writer ? revision > least : revision >= least)
		return;
	struct workload_violation *violation = workload_report(
		revisions->check, WORKLOAD_REVISION_DECREASED, call, earlier);

	if (violation)
		workload_describe(
			violation,
			"a %s has revision %" PRId64 " according to line %u, although line "
			"%u had returned revision %" PRId64 " before it began",
			revisions->check->checker
				->operations[workload_operation(revisions->check, call)],
			revision, (change->writer ? change->witness : call)->returned_line,
			earlier->returned_line, least);
}

static void check_calls(struct revisions *revisions, const struct change *firsts)
{
	const struct recording *recording = revisions->check->recording;
	const struct recorded_call **highest_calls = find_highest_calls(revisions);

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		bool reads = call->answer == ANSWER_OK &&
			     workload_operation(revisions->check, call) == REVISIONS_READ;
		bool writes = call->answer == ANSWER_OK && is_write(revisions, call);

		if (reads)
			check_read(revisions, call, revisions->highest[i]);
		if (writes)
			check_deletions(revisions, call, revisions->highest[i]);
		if ((reads || writes || firsts[i].writer) && highest_calls[call->invoked])
			check_order(revisions, call, &firsts[i], highest_calls[call->invoked]);
	}
	free((void *)highest_calls);
}

/* ---- The check ------------------------------------------------------------------------------- */

bool revisions_check(struct revisions *revisions)
{
	const size_t calls = (size_t)revisions->check->recording->count + 1;

	revisions->highest = array_new(calls, sizeof(*revisions->highest));
	if (!read_history(revisions))
		return false;
	struct change *firsts = array_new(calls, sizeof(*firsts));

	find_writers(revisions);
	place_writes(revisions, firsts);
	merge_reports(revisions);
	for (size_t i = 0; i < revisions->by_revision.count; i++)
		add(&revisions->by_key, revisions->by_revision.items[i]);
	sort(&revisions->by_key, order_by_key);
	explain_deletions(revisions);
	check_calls(revisions, firsts);
	for (size_t i = 0; i < revisions->by_revision.count; i++)
		if (is_deletion(&revisions->by_revision.items[i]))
			check_presence(revisions, &revisions->by_revision.items[i], firsts);
	workload_statistic(revisions->check, "changes", revisions->by_revision.count);
	free(firsts);
	return true;
}

void revisions_free(struct revisions *revisions)
{
	free(revisions->by_revision.items);
	free(revisions->by_key.items);
	free(revisions->requested.items);
	free(revisions->highest);
}

static bool check_revisions(struct workload_check *check)
{
	struct revisions revisions = {.check = check};
	bool valid = revisions_check(&revisions);

	workload_verified(check, "the revisions order all operations, and agree with real time");
	revisions_free(&revisions);
	return valid;
}

const struct workload_checker checker_of_revisions = {
	.name = "revisions",
	.operations = (const char *const[]){"write", "delete", "read", "batch", "compact", NULL},
	.needs_name = true,
	.passed = "valid",
	.violated = "invalid",
	.no_evidence = "no client read a changed key",
	.check = check_revisions,
};
