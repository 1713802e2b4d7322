/*
 * The properties of dht that no client observes: a table that ignores every join and leave, or that
 * keeps its old transfers, still serves all requests correctly.
 */
#include "protocols/dht/dht.h"

#include <inttypes.h>

void dht_assert_controller(struct env *env, const struct dht_controller *controller)
{
	const struct dht_config *config = &controller->config;

	ORDEAL_ASSERT(env, controller->wanted != 0);
	ORDEAL_ASSERT(env, !config->complete == (controller->pending != 0));
	if (config->complete)
		ORDEAL_ASSERT(env, controller->wanted == config->groups);
	else
		ORDEAL_ASSERT(env, config->groups != config->previous);
}

/* ---- ring-settles ---------------------------------------------------------------------------- */

/* A crash forgets the request, and a later request of the same group overrides it. */
static void check_request(struct invariant_context *context, const struct dht *dht,
			  const struct dht_controller *controller)
{
	const struct dht_change *change = &dht->requested;
	uint64_t ring = controller->config.groups;
	bool may_be_last = true;

	if (!change->request || controller->changes[dht->group] > change->request)
		return;
	/* The last group cannot leave. One that has requested nothing was always on the ring. */
	for (uint64_t left = ring; left; left &= left - 1)
		may_be_last &= controller->changes[__builtin_ctzll(left)] != 0;
	invariant_assert(context,
			 controller->changes[dht->group] == change->request &&
				 ((ring >> dht->group & 1) == change->joins ||
				  (!change->joins && may_be_last)),
			 "the request of n%u to %s the ring has had no effect", dht->self + 1U,
			 change->joins ? "join" : "leave");
}

static void check_data_node(struct invariant_context *context, const struct dht *dht,
			    const struct dht_config *config)
{
	const struct dht_store *store = &dht->store;
	uint64_t bytes = 0, keys = 0;

	for (unsigned group = 0; group < GROUPS_MAX; group++)
		bytes += store->outgoing[group].size + store->incoming[group].size;
	for (uint64_t slot = 0; slot < store->config.slots; slot++)
		if (!store->slots[slot].serving)
			bytes += store->slots[slot].keys.size + store->slots[slot].sessions.size;
		else
			keys += store->slots[slot].keys.size / sizeof(uint64_t);
	invariant_assert(context, store->config.epoch == config->epoch,
			 "n%u is in epoch %" PRIu64 ", but the controller is in epoch %" PRIu64,
			 dht->self + 1U, store->config.epoch, config->epoch);
	invariant_assert(context, bytes == 0,
			 "n%u keeps %" PRIu64 " bytes of slots that it has released",
			 dht->self + 1U, bytes);
	invariant_assert(context, store->status.keys == keys,
			 "n%u reports %" PRIu64 " keys, but has %" PRIu64, dht->self + 1U,
			 store->status.keys, keys);
	if (!(config->groups >> dht->group & 1))
		invariant_assert(context, store->status.slots == 0,
				 "n%u serves slots, but its group is not on the ring",
				 dht->self + 1U);
}

/* Returns true if `one` has applied a record that `other`, of the same group, has not. */
static bool is_ahead(const struct dht *one, const struct dht *other)
{
	const struct dht_config *store = &one->store.config, *config = &one->controller.config;
	bool ahead = dht_version(store->epoch, store->complete) >
			     dht_version(other->store.config.epoch, other->store.config.complete) ||
		     config->epoch > other->controller.config.epoch;

	for (unsigned group = 0; group < GROUPS_MAX; group++)
		ahead |= one->controller.changes[group] > other->controller.changes[group];
	return ahead;
}

/* A member whose log node has left or fallen silent lags for ever, so each group is represented by
 * its most advanced member. */
static void check_ring(struct invariant_context *context)
{
	const struct dht *latest[GROUPS_MAX] = {0}, *dht = NULL;
	uint64_t groups = 0, slots = 0;

	for (uint64_t left = context->up; left; left &= left - 1) {
		dht = invariant_node(context, (unsigned)__builtin_ctzll(left));
		if (!latest[dht->group] || is_ahead(dht, latest[dht->group]))
			latest[dht->group] = dht;
		groups |= dht_bit(dht->group);
	}
	if (!dht || (dht->data_groups | dht_bit(dht->controller_group)) != groups)
		return;
	const struct dht_controller *controller = &latest[dht->controller_group]->controller;

	for (uint64_t left = context->up; left; left &= left - 1) {
		dht = invariant_node(context, (unsigned)__builtin_ctzll(left));
		if (!(dht->data_groups >> dht->group & 1))
			continue;
		invariant_assert(context, dht->waiting == 0,
				 "n%u still has jobs for %" PRIu64 " request(s)", dht->self + 1U,
				 dht->waiting);
		check_request(context, dht, controller);
		if (dht != latest[dht->group])
			continue;
		check_data_node(context, dht, &controller->config);
		slots += dht->store.status.slots;
	}
	invariant_assert(context, slots == controller->config.slots,
			 "the groups serve %" PRIu64 " slots instead of %" PRIu64, slots,
			 controller->config.slots);
}

const struct invariant dht_invariants[] = {
	{.name = "ring-settles",
	 .summary = "Joins and leaves take effect, every slot gets an owner, and old owners delete "
		    "their copies.",
	 .kind = INVARIANT_EVENTUALLY,
	 .across_groups = true,
	 .check = check_ring},
	{0},
};
