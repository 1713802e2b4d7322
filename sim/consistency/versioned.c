/*
 * Keys whose operations report versions. The versions give the order of the writes, so each version
 * needs only one writer, one value and a deadline: the first response that shows it or a later
 * version. Every write takes effect just before its deadline, and must have been invoked by then.
 *
 * A version that no completed write reports is a gap. Writes with unknown outcomes fill the gaps,
 * from the last to the first, with backtracking. Revisions may skip, so such a write can also lie
 * unseen between two revisions. A failure that this could repair is left to the search, as are
 * deletes, refused cas operations and responses without a version.
 */
#include "sim/consistency/engines.h"

#include <assert.h>

enum { STEPS_CANDIDATE = 10 }; /* Budget steps for trying one write in one gap. */

/* One version of the key. A member that names a call is NO_NUMBER if there is none. */
struct slot {
	uint32_t writer;
	uint32_t deadline, deadline_call;
	uint32_t refusals;    /* A list of the refused put-ifs that expected this version. */
	uint32_t conditional; /* A list of the put-ifs with unknown outcomes that expect it. */
	uint32_t value_call;  /* The call that fixed `value`. */
	bool has_value;
	uint64_t value;
};

struct versions {
	struct room *room;
	const struct object *object;
	struct opinion *opinion;
	bool counted;               /* Each write raises the version by exactly 1. */
	bool certain;               /* A contradiction found now proves a violation. */
	struct numbering revisions; /* Unless counted: the slot of each reported revision. */
	struct slot *slots;
	uint32_t slot_count, slot_room;
	uint32_t *next;               /* By call: the link of its list. */
	uint32_t *loose, loose_count; /* Puts and cas calls with unknown outcomes, by invocation. */
	uint32_t unknown_count;       /* All writes with unknown outcomes. */
};

/* Always returns false. The suspects may be NO_NUMBER. */
static bool refute(const struct versions *versions, uint32_t a, uint32_t b, uint32_t c)
{
	if (versions->certain)
		opinion_refute(versions->room, versions->opinion, (const uint32_t[]){a, b, c}, 3);
	return false;
}

static bool is_refused(const struct told *told)
{
	return told->operation != VERSIONED_GET && !told->matched;
}

/* Returns true if the call has completed, and has read or written a version. */
static bool shows_version(const struct versions *versions, uint32_t call)
{
	return call_returned(&versions->object->calls[call]) &&
	       !is_refused(object_told(versions->object, call));
}

static uint64_t version_of(const struct versions *versions, const struct told *told)
{
	const bool implied = versions->counted && told->operation == VERSIONED_PUT_IF;

	return told->result == NO_VERSION && implied ? told->expected + 1 : told->result;
}

/* Returns NO_NUMBER for a version without a slot. */
static uint32_t slot_of(const struct versions *versions, uint64_t version)
{
	if (!versions->counted)
		return number_known(&versions->revisions, version);
	return version < versions->slot_room ? (uint32_t)version : NO_NUMBER;
}

static bool applies(const struct versions *versions)
{
	for (uint32_t i = 0; i < versions->object->count; i++) {
		const struct told *told = object_told(versions->object, i);

		if (told->operation == VERSIONED_DELETE)
			return false;
		if (call_returned(&versions->object->calls[i]) &&
		    (is_refused(told) ? told->operation != VERSIONED_PUT_IF
				      : version_of(versions, told) == NO_VERSION))
			return false;
	}
	return true;
}

/* ---- Slots ----------------------------------------------------------------------------------- */

static void number_revisions(struct versions *versions)
{
	const struct object *object = versions->object;
	struct sortable *seen = room_take(versions->room, 2 * (size_t)object->count, sizeof(*seen));
	size_t count = 0;

	for (uint32_t i = 0; i < object->count; i++) {
		const struct told *told = object_told(object, i);

		if (shows_version(versions, i))
			seen[count++] = (struct sortable){told->result, i};
		if (shows_version(versions, i) && told->operation == VERSIONED_PUT_IF)
			seen[count++] = (struct sortable){told->expected, i};
	}
	seen = sorted(versions->room, seen, count);
	numbering_begin(&versions->revisions, versions->room);
	number_of(&versions->revisions, 0);
	for (size_t i = 0; i < count; i++)
		number_of(&versions->revisions, seen[i].by);
}

/* There is room for every version that the writes can reach, and for one that a refusal demands. */
static void make_slots(struct versions *versions)
{
	if (!versions->counted)
		number_revisions(versions);
	versions->slot_room = 1 + (versions->counted ? versions->object->count
						     : versions->revisions.count);
	versions->slots = room_take(versions->room, versions->slot_room + 1, sizeof(struct slot));
	for (uint32_t i = 0; i <= versions->slot_room; i++)
		versions->slots[i] = (struct slot){.writer = NO_NUMBER,
						   .deadline = NEVER_RETURNED,
						   .deadline_call = NO_NUMBER,
						   .refusals = NO_NUMBER,
						   .conditional = NO_NUMBER,
						   .value_call = NO_NUMBER,
						   .has_value = i == 0};
	versions->slot_count = 1;
}

static bool fix_value(const struct versions *versions, struct slot *slot, uint64_t value,
		      uint32_t call)
{
	if (slot->has_value)
		return slot->value == value || refute(versions, call, slot->value_call, NO_NUMBER);
	slot->has_value = true;
	slot->value = value;
	slot->value_call = call;
	return true;
}

static void lower_deadline(struct slot *slot, uint32_t deadline, uint32_t call)
{
	if (deadline >= slot->deadline)
		return;
	slot->deadline = deadline;
	slot->deadline_call = call;
}

static bool enter_shown(struct versions *versions, uint32_t call)
{
	const struct told *told = object_told(versions->object, call);
	const uint32_t at = slot_of(versions, version_of(versions, told));

	if (at == NO_NUMBER || (at == 0 && told->operation != VERSIONED_GET))
		return refute(versions, call, NO_NUMBER, NO_NUMBER);
	struct slot *slot = &versions->slots[at];

	if (told->operation == VERSIONED_PUT_IF && slot_of(versions, told->expected) != at - 1)
		return refute(versions, call, slot[-1].writer, NO_NUMBER);
	if (told->operation != VERSIONED_GET) {
		if (slot->writer != NO_NUMBER)
			return refute(versions, call, slot->writer, NO_NUMBER);
		slot->writer = call;
	}
	if (versions->slot_count <= at)
		versions->slot_count = at + 1;
	lower_deadline(slot, versions->object->calls[call].returned, call);
	return fix_value(versions, slot, told->value, call);
}

/* Lists a refused call, or a write with an unknown outcome. */
static void enter_other(struct versions *versions, uint32_t call)
{
	const struct told *told = object_told(versions->object, call);
	const bool refused = call_returned(&versions->object->calls[call]);

	assert(told->operation != VERSIONED_GET);
	versions->unknown_count += !refused;
	if (told->operation != VERSIONED_PUT_IF) {
		versions->loose[versions->loose_count++] = call;
		return;
	}
	const uint32_t at = slot_of(versions, told->expected);

	if (at == NO_NUMBER)
		return;
	uint32_t *list = refused ? &versions->slots[at].refusals : &versions->slots[at].conditional;

	versions->next[call] = *list;
	*list = call;
}

static bool enter_calls(struct versions *versions)
{
	for (uint32_t i = 0; i < versions->object->count; i++)
		if (!shows_version(versions, i))
			enter_other(versions, i);
		else if (!enter_shown(versions, i))
			return false;
	for (struct slot *slot = &versions->slots[versions->slot_count - 1]; slot > versions->slots;
	     slot--)
		lower_deadline(slot - 1, slot->deadline, slot->deadline_call);
	return true;
}

/* ---- Time and values ------------------------------------------------------------------------- */

/* A write must begin before its own deadline, and a read before that of the next version. */
static bool meets_deadlines(const struct versions *versions)
{
	for (uint32_t i = 0; i < versions->object->count; i++) {
		const struct told *told = object_told(versions->object, i);

		if (!shows_version(versions, i))
			continue;
		const struct slot *own =
			&versions->slots[slot_of(versions, version_of(versions, told))];
		const struct slot *due = own + (told->operation == VERSIONED_GET);

		if (versions->object->calls[i].invoked > due->deadline)
			return refute(versions, i, due->deadline_call, own->writer);
	}
	return true;
}

/* Returns true if a refused put-if can take effect before its expected version exists. */
static bool precedes_version(const struct versions *versions, uint32_t call, uint32_t at)
{
	return at >= versions->slot_count ||
	       (at > 0 && versions->object->calls[call].invoked < versions->slots[at].deadline);
}

/* Any other refusal needs the next version by its response. That cannot move an earlier deadline,
 * because the deadline of the expected version precedes the refusal. */
static void apply_refusals(struct versions *versions)
{
	for (uint32_t at = 0; at < versions->slot_count; at++)
		for (uint32_t call = versions->slots[at].refusals; call != NO_NUMBER;
		     call = versions->next[call]) {
			if (precedes_version(versions, call, at))
				continue;
			lower_deadline(&versions->slots[at + 1],
				       versions->object->calls[call].returned, call);
			if (versions->slot_count == at + 1)
				versions->slot_count++;
		}
}

static bool apply_comparisons(const struct versions *versions)
{
	for (uint32_t at = 1; at < versions->slot_count; at++) {
		const uint32_t writer = versions->slots[at].writer;

		if (writer != NO_NUMBER &&
		    object_told(versions->object, writer)->operation == VERSIONED_CAS &&
		    !fix_value(versions, &versions->slots[at - 1],
			       object_told(versions->object, writer)->expected, writer))
			return false;
	}
	return true;
}

/* ---- Gaps ------------------------------------------------------------------------------------ */

static bool can_fill(const struct versions *versions, const struct slot *slot, uint32_t call)
{
	return versions->object->calls[call].invoked < slot->deadline &&
	       (!slot->has_value || slot->value == object_told(versions->object, call)->value);
}

/* Returns a put-if that can fill the gap, or NO_NUMBER. It could fill no other. */
static uint32_t find_conditional(const struct versions *versions, const struct slot *slot)
{
	uint32_t call = slot[-1].conditional;

	for (; call != NO_NUMBER && !can_fill(versions, slot, call); call = versions->next[call])
		room_charge(versions->room, STEPS_CANDIDATE);
	return call;
}

/* Finds a gap that no write can fill, which backtracking would take long to prove. With `any`, a
 * put-if counts regardless of its condition. */
static bool gaps_have_writers(const struct versions *versions, bool any)
{
	const struct object *object = versions->object;
	uint32_t *first = room_take(versions->room, object->count, sizeof(uint32_t));
	struct numbering values;

	numbering_begin(&values, versions->room);
	for (uint32_t i = 0; i < object->count; i++) {
		const struct told *told = object_told(object, i);
		const uint32_t known = values.count;

		if (!call_returned(&object->calls[i]) &&
		    (any || told->operation != VERSIONED_PUT_IF) &&
		    number_of(&values, told->value) == known)
			first[known] = i;
	}
	for (uint32_t at = 1; at < versions->slot_count; at++) {
		const struct slot *slot = &versions->slots[at];

		if (slot->writer != NO_NUMBER || find_conditional(versions, slot) != NO_NUMBER)
			continue;
		const uint32_t value = slot->has_value ? number_known(&values, slot->value) : 0;

		if (value >= values.count || !can_fill(versions, slot, first[value]))
			return refute(versions, slot->deadline_call, slot->value_call,
				      slot[-1].deadline_call);
	}
	return true;
}

/* The choice for one gap. */
struct gap {
	struct slot *slot;
	uint32_t untried;  /* The indexes in `loose` below this one remain to be tried. */
	uint32_t start;    /* No unused index from this one on was invoked in time. */
	bool shares;       /* The writer is loose[untried]. */
	bool fixed_before; /* The writer is a cas that fixed the previous version's value. */
};

struct filling {
	bool *used;      /* By index in `loose`. */
	uint32_t *later; /* By index in `loose`: the next identical write, or NO_NUMBER. */
};

static uint32_t *link_identical(const struct versions *versions)
{
	uint32_t *later = room_take(versions->room, versions->loose_count, sizeof(uint32_t));
	uint32_t *last = room_take(versions->room, versions->loose_count, sizeof(uint32_t));
	struct numbering values, kinds;

	numbering_begin(&values, versions->room);
	numbering_begin(&kinds, versions->room);
	for (uint32_t i = versions->loose_count; i-- > 0;) {
		const struct told *told = object_told(versions->object, versions->loose[i]);
		const uint64_t old = told->operation == VERSIONED_CAS
					     ? number_of(&values, told->expected)
					     : NO_NUMBER;
		const uint32_t known = kinds.count;
		const uint32_t kind = number_of(&kinds,
						old << 32 | number_of(&values, told->value));

		later[i] = kind == known ? NO_NUMBER : last[kind];
		last[kind] = i;
	}
	return later;
}

/* Of identical writes, only the latest that is in time is tried: the others fit earlier gaps. */
static bool choose_next(const struct versions *versions, struct filling *filling, struct gap *gap)
{
	struct slot *before = gap->slot - 1;

	while (gap->untried > 0) {
		const uint32_t at = --gap->untried, later = filling->later[at];
		const struct told *told = object_told(versions->object, versions->loose[at]);
		const bool compares = told->operation == VERSIONED_CAS;

		room_charge(versions->room, STEPS_CANDIDATE);
		if (++versions->opinion->work > versions->room->patience)
			room_spent(versions->room, spent_patience);
		if (filling->used[at] || !can_fill(versions, gap->slot, versions->loose[at]) ||
		    (later < gap->start && !filling->used[later]) ||
		    (compares && before->has_value && before->value != told->expected))
			continue;
		gap->shares = filling->used[at] = true;
		gap->slot->writer = versions->loose[at];
		gap->fixed_before = compares && !before->has_value;
		if (gap->fixed_before)
			fix_value(versions, before, told->expected, versions->loose[at]);
		return true;
	}
	return false;
}

static bool choose_first(const struct versions *versions, struct filling *filling, struct gap *gap,
			 uint32_t start)
{
	const struct call *calls = versions->object->calls;

	while (start > 0 && (filling->used[start - 1] ||
			     calls[versions->loose[start - 1]].invoked > gap->slot->deadline)) {
		room_charge(versions->room, STEPS_CANDIDATE);
		start--;
	}
	*gap = (struct gap){.slot = gap->slot, .untried = start, .start = start};
	gap->slot->writer = find_conditional(versions, gap->slot);
	return gap->slot->writer != NO_NUMBER || choose_next(versions, filling, gap);
}

/* A put-if uses nothing that another gap needs, so it has no better alternative. */
static bool choose_again(const struct versions *versions, struct filling *filling, struct gap *gap)
{
	room_charge(versions->room, STEPS_CANDIDATE);
	if (!gap->shares)
		return false;
	filling->used[gap->untried] = false;
	if (gap->fixed_before)
		gap->slot[-1].has_value = false;
	return choose_next(versions, filling, gap);
}

static bool fill_gaps(const struct versions *versions)
{
	struct gap *gaps = room_take(versions->room, versions->slot_count, sizeof(*gaps));
	struct filling filling = {room_zeroed(versions->room, versions->loose_count, sizeof(bool)),
				  link_identical(versions)};
	uint32_t count = 0;

	for (uint32_t at = versions->slot_count; at-- > 1;)
		if (versions->slots[at].writer == NO_NUMBER)
			gaps[count++].slot = &versions->slots[at];
	if (count > versions->unknown_count)
		return refute(versions, gaps[0].slot->deadline_call, NO_NUMBER, NO_NUMBER);
	for (uint32_t at = 0; at < count; at++) {
		bool chosen = choose_first(versions, &filling, &gaps[at],
					   at ? gaps[at - 1].start : versions->loose_count);

		while (!chosen && at > 0)
			chosen = choose_again(versions, &filling, &gaps[--at]);
		if (!chosen)
			return refute(versions, NO_NUMBER, NO_NUMBER, NO_NUMBER);
	}
	return true;
}

/* ---- The order ------------------------------------------------------------------------------- */

/* Sorts by time, then by version, and puts a write before its readers. Times are doubled, so that
 * a write fits just before its deadline. */
static struct sortable effect(uint64_t doubled_time, uint32_t at, bool reads, uint32_t call)
{
	return (struct sortable){doubled_time << 31 | (uint64_t)at << 1 | reads, call};
}

static void write_order(const struct versions *versions)
{
	const struct object *object = versions->object;
	struct sortable *effects = room_take(versions->room, object->count, sizeof(*effects));
	uint32_t count = 0;

	for (uint32_t at = 1; at < versions->slot_count; at++)
		effects[count++] = effect(2 * (uint64_t)versions->slots[at].deadline - 1, at, false,
					  versions->slots[at].writer);
	for (uint32_t i = 0; i < object->count; i++) {
		const struct told *told = object_told(object, i);
		const uint32_t invoked = object->calls[i].invoked;
		uint32_t at = 0;

		if (!call_returned(&object->calls[i]))
			continue;
		if (told->operation == VERSIONED_GET)
			at = slot_of(versions, told->result);
		else if (!is_refused(told))
			continue;
		else if (!precedes_version(versions, i, slot_of(versions, told->expected)))
			at = slot_of(versions, told->expected) + 1;
		const uint32_t written = at ? versions->slots[at].deadline : 0;

		effects[count++] = effect(written > invoked ? 2 * (uint64_t)written - 1
							    : 2 * (uint64_t)invoked,
					  at, true, i);
	}
	opinion_order(versions->room, versions->opinion, effects, count);
}

void engine_versioned(struct room *room, const struct object *object, struct opinion *opinion)
{
	struct versions versions = {.room = room,
				    .object = object,
				    .opinion = opinion,
				    .counted = object->model == &model_versioned_kv,
				    .certain = true};

	if (!applies(&versions))
		return;
	opinion->engine = ENGINE_VERSIONS;
	versions.next = room_take(room, object->count, sizeof(uint32_t));
	versions.loose = room_take(room, object->count, sizeof(uint32_t));
	make_slots(&versions);
	if (!enter_calls(&versions) || !meets_deadlines(&versions) ||
	    (!versions.counted && !gaps_have_writers(&versions, true)))
		return;
	versions.certain = versions.counted || !versions.unknown_count;
	apply_refusals(&versions);
	if (meets_deadlines(&versions) && apply_comparisons(&versions) &&
	    gaps_have_writers(&versions, false) && fill_gaps(&versions))
		write_order(&versions);
}
