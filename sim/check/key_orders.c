/*
 * See key_orders.h. The orders of a key form a tree, which is a chain if all replicas agree.
 *
 * Replicas may execute commuting writes in different orders, and may skip a write that a later one
 * replaces. So two orders are compared only if they consist of the same writes, and only by the
 * value that a read returns.
 */
#include "sim/check/key_orders.h"

#include "sim/consistency/consistency.h"
#include "sim/workload/history.h"

#include <inttypes.h>

struct key_order {
	uint64_t sequence, set; /* Hashes of the writes, with and without their order. */
	uint64_t value;         /* The result of a read after them, if `readable`. */
	request_id operation;   /* The last write. */
	struct fact fact;       /* The first execution in this order. */
	ref_t before;
	bool readable;
};

static struct key_order *order_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

const char *key_orders_name_operation(struct world *world, request_id operation,
				      char text[OPERATION_TEXT_MAX])
{
	const struct history_record *invocation = history_invocation(world, operation);
	const struct app *app = world->groups[world->group_count - 1].app;

	if (!operation)
		return "a command without an ID";
	if (invocation && app)
		snprintf(text, OPERATION_TEXT_MAX, "operation %" PRIu64 " (%.24s)",
			 request_number(operation),
			 history_operation(app, invocation->operation)->name);
	else
		snprintf(text, OPERATION_TEXT_MAX, "request %" PRIu64, request_number(operation));
	return text;
}

/* Names the first two writes that the orders have swapped since they last had the same writes. */
static void report_orders(struct world *world, const struct key_write *write,
			  const struct key_order *other, const struct key_order *own)
{
	char first[OPERATION_TEXT_MAX], second[OPERATION_TEXT_MAX];
	const struct key_order *a = other, *b = own;

	while (a->before && b->before &&
	       order_at(world, a->before)->set != order_at(world, b->before)->set) {
		a = order_at(world, a->before);
		b = order_at(world, b->before);
	}
	const char *earlier = key_orders_name_operation(world, a->operation, first);
	const char *later = key_orders_name_operation(world, b->operation, second);

	check_fact(world, &other->fact, "had executed %s before %s on k%" PRIu64, earlier, later,
		   write->key);
	check_fact_now(world, write->node,
		       "had executed them in the opposite order, and had a different value");
	check_report(world, RULE_EXECUTION_ORDERS_DIFFER, write->node,
		     "replicas must execute conflicting writes in the same order");
}

static void read_value(struct world *world, const struct key_write *write, struct key_order *order)
{
	alignas(max_align_t) uint8_t answer[ANSWER_MAX];
	struct told told;
	size_t size;

	order->readable = world_app_read_into(world, write->node, write->key, &told, answer,
					      &size) &&
			  told.key == write->key;
	order->value = order->readable ? told.result : 0;
}

ref_t key_orders_extend(struct world *world, struct key_orders *orders, ref_t before,
			const struct key_write *write)
{
	uint64_t empty = mixed(write->key + 1),
		 hash = mixed(write->digest + mixed(write->operation));
	uint64_t sequence = mixed((before ? order_at(world, before)->sequence : empty) + hash);
	ref_t ref = ref_map_get(&orders->by_sequence, sequence);

	if (ref) {
		const struct key_order *known = order_at(world, ref);

		check_count(world, JUDGE_REPLICA_AGREEMENT,
			    before && known->readable && known->fact.process != write->node);
		return ref;
	}
	struct key_order *order = arena_bump(&world->arena, sizeof(*order));

	*order = (struct key_order){.sequence = sequence,
				    .set = (before ? order_at(world, before)->set : empty) + hash,
				    .operation = write->operation,
				    .fact = fact_now(world, write->node),
				    .before = before};
	read_value(world, write, order);
	ref = arena_ref(&world->arena, order);
	ref_map_put(&world->arena, &orders->by_sequence, sequence, ref);
	ref_t same_writes = ref_map_get(&orders->by_set, order->set);

	if (!same_writes) {
		ref_map_put(&world->arena, &orders->by_set, order->set, ref);
		return ref;
	}
	check_count(world, JUDGE_REPLICA_AGREEMENT, order->readable);
	if (order_at(world, same_writes)->value != order->value)
		report_orders(world, write, order_at(world, same_writes), order);
	return ref;
}
