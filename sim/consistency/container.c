/*
 * Unordered queues, and the part of a stack's check that ignores order.
 *
 * Each dequeued element needs its own enqueue, invoked before the dequeue returned. An element is
 * certainly present from the response of its enqueue to the invocation of its dequeue. A dequeue
 * that found nothing needs a moment at which no element is certainly present, and by which blind
 * dequeues, those with an unknown outcome, can have taken the elements that no dequeue returns.
 * Late enqueues and early dequeues are best for all such moments at once.
 *
 * If an element is enqueued twice, the pairing is a guess. An order is still a proof, but a missing
 * moment is one only if the plain counts rule it out.
 */
#include "sim/consistency/container.h"

#include <assert.h>

/* ---- Pairing dequeues with enqueues ---------------------------------------------------------- */

/* The unpaired stays of each element, as linked lists in the order of invocation. */
struct unpaired {
	struct numbering elements;
	struct element_list {
		uint32_t first, last, last_dequeue;
	} * lists;
	uint32_t *next;
};

static void add_stay(struct container *container, struct unpaired *unpaired, uint32_t call)
{
	const uint32_t known = unpaired->elements.count, stay = container->stay_count++;
	const uint32_t element = number_of(&unpaired->elements,
					   object_told(container->object, call)->value);
	struct element_list *list = &unpaired->lists[element];

	if (element == known)
		*list = (struct element_list){NO_NUMBER, NO_NUMBER, NO_NUMBER};
	container->unique &= element == known;
	container->stays[stay] = (struct stay){call, NO_NUMBER};
	unpaired->next[stay] = NO_NUMBER;
	*(list->first == NO_NUMBER ? &list->first : &unpaired->next[list->last]) = stay;
	list->last = stay;
}

/* Pairs a dequeue with the enqueue that returns first. Returns false if none is left. */
static bool pair_dequeue(struct container *container, struct unpaired *unpaired, uint32_t call)
{
	const struct call *calls = container->object->calls;
	const uint32_t element = number_known(&unpaired->elements,
					      object_told(container->object, call)->result);
	struct element_list *list = element == NO_NUMBER ? NULL : &unpaired->lists[element];

	if (!list || list->first == NO_NUMBER) {
		const uint32_t suspects[] = {call, list ? list->last_dequeue : call};

		opinion_refute(container->room, container->opinion, suspects, 2);
		return false;
	}
	uint32_t best = list->first, before_best = NO_NUMBER;

	for (uint32_t before = best, at; (at = unpaired->next[before]) != NO_NUMBER; before = at) {
		const struct call *enqueue = &calls[container->stays[at].enqueue];
		const uint32_t due = calls[container->stays[best].enqueue].returned;

		room_charge(container->room, STEPS_ELEMENT);
		if (enqueue->invoked > due)
			break;
		if (enqueue->returned < due) {
			best = at;
			before_best = before;
		}
	}
	*(before_best == NO_NUMBER ? &list->first
				   : &unpaired->next[before_best]) = unpaired->next[best];
	if (list->last == best)
		list->last = before_best;
	container->stays[best].dequeue = list->last_dequeue = call;
	return true;
}

static bool pair_calls(struct container *container)
{
	const struct object *object = container->object;
	struct unpaired unpaired = {
		.lists = room_take(container->room, object->count, sizeof(*unpaired.lists)),
		.next = room_take(container->room, object->count, sizeof(uint32_t))};

	numbering_begin(&unpaired.elements, container->room);
	for (uint32_t time = 0; time < object->event_count; time++) {
		const uint32_t call = object->events[time] >> 1;
		const bool returns = object->events[time] & 1;
		const struct told *told = object_told(object, call);

		assert(told->operation != QUEUE_DRAIN);
		if (told->operation == QUEUE_ENQUEUE) {
			if (!returns)
				add_stay(container, &unpaired, call);
		} else if (!call_returned(&object->calls[call])) {
			container->blind[container->blind_count++] = call;
		} else if (returns && !told->result) {
			container->empty[container->empty_count++] = call;
		} else if (returns && !pair_dequeue(container, &unpaired, call)) {
			return false;
		}
	}
	return true;
}

/* ---- Dequeues that found nothing ------------------------------------------------------------- */

/* By moment: the first moment from there on at which the container can be empty. */
struct empty_moments {
	uint32_t *paired;  /* With the pairing that was chosen. */
	uint32_t *counted; /* A lower bound for every pairing. */
};

static struct empty_moments find_empty_moments(struct container *container)
{
	const struct call *calls = container->object->calls;
	const uint32_t events = container->object->event_count;
	int32_t *slack = container->slack = room_zeroed(container->room, events, sizeof(int32_t));
	int32_t *present = room_zeroed(container->room, events, sizeof(int32_t));
	int32_t *size = room_zeroed(container->room, events, sizeof(int32_t));
	struct empty_moments next = {room_take(container->room, events + 1, sizeof(uint32_t)),
				     room_take(container->room, events + 1, sizeof(uint32_t))};

	for (uint32_t i = 0; i < container->blind_count; i++)
		slack[calls[container->blind[i]].invoked]++;
	for (uint32_t i = 0; i < container->stay_count; i++) {
		const struct stay *stay = &container->stays[i];
		const uint32_t from = calls[stay->enqueue].returned;

		if (stay->dequeue == NO_NUMBER) {
			if (from != NEVER_RETURNED)
				slack[from]--;
			continue;
		}
		const uint32_t to = calls[stay->dequeue].invoked;

		size[to]--;
		if (from != NEVER_RETURNED)
			size[from]++;
		if (from < to) {
			present[from]++;
			present[to]--;
		}
	}
	for (uint32_t i = 1; i < events; i++) {
		slack[i] += slack[i - 1];
		present[i] += present[i - 1];
		size[i] += size[i - 1];
	}
	next.paired[events] = next.counted[events] = NEVER_RETURNED;
	for (uint32_t i = events; i-- > 0;) {
		next.paired[i] = !present[i] && slack[i] >= 0 ? i : next.paired[i + 1];
		next.counted[i] = size[i] <= slack[i] ? i : next.counted[i + 1];
	}
	return next;
}

static enum legality place_empty_dequeues(struct container *container)
{
	const struct empty_moments next = find_empty_moments(container);
	enum legality legality = LEGAL;

	for (uint32_t i = 0; i < container->empty_count; i++) {
		const struct call *call = &container->object->calls[container->empty[i]];

		container->moments[i] = next.paired[call->invoked];
		container_place(container, container->empty[i], container->moments[i], PHASE_EMPTY,
				0);
		if (container->moments[i] < call->returned)
			continue;
		if (container->unique || next.counted[call->invoked] >= call->returned)
			return ILLEGAL;
		legality = UNDECIDED;
	}
	return legality;
}

/* ---- The order ------------------------------------------------------------------------------- */

/* An element whose enqueue and dequeue overlap passes through without affecting any other. */
static void place_passing_elements(struct container *container)
{
	const struct call *calls = container->object->calls;

	for (uint32_t i = 0; i < container->stay_count; i++) {
		const struct stay *stay = &container->stays[i];

		if (stay->dequeue == NO_NUMBER ||
		    calls[stay->enqueue].returned < calls[stay->dequeue].invoked)
			continue;
		const uint32_t in = calls[stay->enqueue].invoked,
			       out = calls[stay->dequeue].invoked;

		container_place(container, stay->enqueue, in > out ? in : out, PHASE_PASS, 0);
		container_place(container, stay->dequeue, in > out ? in : out, PHASE_PASS, 1);
	}
}

static void place_staying_elements(struct container *container)
{
	const struct call *calls = container->object->calls;
	struct sortable *left = room_take(container->room, container->stay_count, sizeof(*left));
	uint32_t left_count = 0;

	for (uint32_t i = 0; i < container->stay_count; i++) {
		const struct stay *stay = &container->stays[i];
		const uint32_t from = calls[stay->enqueue].returned;
		const uint32_t to = stay->dequeue == NO_NUMBER ? NEVER_RETURNED
							       : calls[stay->dequeue].invoked;

		if (from >= to)
			continue;
		container_place(container, stay->enqueue, from - 1, PHASE_ADD, 0);
		if (stay->dequeue == NO_NUMBER)
			left[left_count++] = (struct sortable){from, i};
		else
			container_place(container, stay->dequeue, to, PHASE_REMOVE, 0);
	}
	left = sorted(container->room, left, left_count);
	for (uint32_t i = 0; i < left_count && i < container->blind_count; i++) {
		const uint32_t invoked = calls[container->blind[i]].invoked;

		container_place(container, container->blind[i],
				invoked > left[i].by ? invoked : (uint32_t)left[i].by, PHASE_REMOVE,
				0);
	}
}

void engine_container(struct room *room, const struct object *object, struct opinion *opinion)
{
	const bool is_stack = object->traits->collection == COLLECTION_STACK;
	struct container container = {
		.room = room,
		.object = object,
		.opinion = opinion,
		.stays = room_take(room, object->count, sizeof(struct stay)),
		.blind = room_take(room, object->count, sizeof(uint32_t)),
		.empty = room_take(room, object->count, sizeof(uint32_t)),
		.moments = room_take(room, object->count, sizeof(uint32_t)),
		.effects = room_take(room, object->count, sizeof(struct sortable)),
		.unique = true};

	opinion->engine = is_stack ? ENGINE_STACK : ENGINE_UNORDERED;
	if (!pair_calls(&container))
		return;
	enum legality legality = place_empty_dequeues(&container);

	if (legality == LEGAL && is_stack)
		legality = container.unique ? stack_arrange(&container) : UNDECIDED;
	else if (legality == LEGAL)
		place_staying_elements(&container);
	if (legality == LEGAL) {
		place_passing_elements(&container);
		opinion_order(room, opinion, container.effects, container.effect_count);
	}
	opinion->legality = legality;
}
