/* Generators of the functions for custom invariants. */
#include "tests/calls/calls.h"

/* A monitor stops after a false assertion, so few are false. */
static bool assert_condition(struct callback *call)
{
	bool condition = below(call, 200) != 0;

	CHECK(call, invariant_assert(call->context, condition, "%*s", (int)below(call, 600),
				     "false\n") == condition);
	return true;
}

/* The monitor's state holds copies of earlier events, which are zeroed at first. */
static bool link_event(struct callback *call)
{
	struct invariant_event *copies = call->context->state;

	for (unsigned left = below(call, 6); left > 0; left--)
		invariant_link(call->context, below(call, 4) ? &copies[below(call, KEPT)] : NULL);
	if (call->event)
		copies[below(call, KEPT)] = *call->event;
	return true;
}

static bool first_event(struct callback *call)
{
	if (!call->event)
		return false;
	const struct invariant_event *first = invariant_first(call->context, any_key(call));

	CHECK(call, !first || first->number <= call->event->number);
	CHECK(call,
	      !first || !first->size || first->digest == command_digest(first->data, first->size));
	return true;
}

static bool record(struct callback *call)
{
	uint64_t key = any_key(call);
	size_t size = key % 4 * 1000;
	uint8_t *bytes = invariant_record(call->context, key, size);

	CHECK(call, bytes == invariant_record(call->context, key, size));
	CHECK(call, !size || (bytes[0] == bytes[size - 1] && bytes[0] <= 1));
	memset(bytes, 1, size);
	return true;
}

static bool read_node(struct callback *call)
{
	unsigned id = is_extreme(call) ? UINT32_MAX : below(call, call->context->node_count + 1);
	const struct node *node = invariant_node(call->context, id);

	CHECK(call, !node == (id >= PROCESSES_MAX || !(call->context->up >> id & 1)));
	CHECK(call, invariant_inspect(call->context, id, "role") == (node ? node->role : 0));
	return true;
}

const struct generator monitor_generators[] = {
	{"invariant_assert", IN_MONITOR, 2, assert_condition},
	{"invariant_link", IN_MONITOR, 1, link_event},
	{"invariant_first", IN_MONITOR, 1, first_event},
	{"invariant_record", IN_MONITOR, 1, record},
	{"invariant_node invariant_inspect", IN_MONITOR, 1, read_node},
	{0},
};
