/*
 * The properties of dynamo that no client observes. A client sees only the latest sibling, and
 * anti-entropy hides wrong merges and missing hints, so the nodes assert them directly.
 */
#include "protocols/dynamo/dynamo.h"

#include "protocols/common/mix.h"

#include <string.h>

/* ---- Objects --------------------------------------------------------------------------------- */

static bool vector_covers(const struct object *object, struct object_dot dot)
{
	for (unsigned i = 0; i < object->actor_count; i++)
		if (object->vector[i].actor == dot.actor)
			return object->vector[i].counter >= dot.counter;
	return false;
}

/* A full vector has lost its lowest actors. */
static bool may_be_truncated(const struct object *object)
{
	return object->actor_count == OBJECT_ACTORS_MAX;
}

static bool has_version(const struct object *object, const struct object_version *version)
{
	for (unsigned i = 0; i < object->version_count; i++)
		if (object->versions[i].write == version->write &&
		    object->versions[i].timestamp == version->timestamp)
			return true;
	return false;
}

void dynamo_assert_object(struct env *env, const struct dynamo *dynamo, const struct object *object)
{
	bool has_vector = dynamo->options->conflicts == DYNAMO_VERSION_VECTORS;

	ORDEAL_ASSERT(env, object->version_count <= dynamo->siblings);
	for (unsigned i = 1; i < object->actor_count; i++)
		ORDEAL_ASSERT(env, object->vector[i - 1].actor > object->vector[i].actor);
	for (unsigned i = 1; i < object->version_count; i++) {
		const struct object_version *later = &object->versions[i - 1], *earlier = later + 1;

		ORDEAL_ASSERT(env, later->timestamp >= earlier->timestamp);
		if (later->timestamp == earlier->timestamp)
			ORDEAL_ASSERT(env, later->write > earlier->write);
	}
	if (!has_vector || may_be_truncated(object) || BUG(env, DYNAMO_BUG_DROPS_SIBLINGS))
		return;
	for (unsigned i = 0; i < object->version_count; i++) {
		ORDEAL_ASSERT(env, object->versions[i].dot.counter > 0);
		ORDEAL_ASSERT(env, vector_covers(object, object->versions[i].dot));
	}
}

void dynamo_assert_merged(struct env *env, const struct object *merged, const struct object *other)
{
	unsigned at = 0;

	if (may_be_truncated(merged))
		return;
	for (const struct object_dot *dot = other->vector; dot < other->vector + other->actor_count;
	     dot++) {
		while (at < merged->actor_count && merged->vector[at].actor != dot->actor)
			at++;
		ORDEAL_ASSERT(env, at < merged->actor_count);
		ORDEAL_ASSERT(env, merged->vector[at].counter >= dot->counter);
	}
	/* A version that `other` has superseded does not return. */
	for (unsigned i = 0; i < merged->version_count; i++)
		if (vector_covers(other, merged->versions[i].dot))
			ORDEAL_ASSERT(env, has_version(other, &merged->versions[i]));
}

/* ---- Records --------------------------------------------------------------------------------- */

static bool is_past_grace(const struct env *env, const struct dynamo *dynamo,
			  const struct object *object)
{
	nanoseconds grace = dynamo->options->tombstone_grace;

	return grace && object_is_deleted(object) &&
	       object->versions[0].timestamp < env_wall(env) - grace;
}

void dynamo_assert_hinted(struct env *env, struct dynamo *dynamo, uint64_t key, uint64_t replicas,
			  const struct object *write)
{
	struct dynamo_record record;

	for (; replicas; replicas &= replicas - 1)
		ORDEAL_ASSERT(env, dynamo_next_hint(env, (process_id)__builtin_ctzll(replicas),
						    key) == key);
	ORDEAL_ASSERT(env, dynamo->handoff_armed);
	if (dynamo->options->tombstone_grace || BUG(env, DYNAMO_BUG_DROPS_TOMBSTONES) ||
	    BUG(env, DYNAMO_BUG_DROPS_SIBLINGS))
		return;
	dynamo_load(env, dynamo, key, &record);
	object_merge(&record.object, write, dynamo->siblings);
	if (!may_be_truncated(&record.object))
		ORDEAL_ASSERT(env, object_digest(&record.object) == record.digest);
}

void dynamo_assert_purged(struct env *env, struct dynamo *dynamo)
{
	enum { CHECKED_CELLS_MAX = 16 }; /* A second pass would slow a larger store down. */
	struct dynamo_record record;

	if (env_cell_count(env) > CHECKED_CELLS_MAX)
		return;
	for (unsigned leaf = 0; leaf < DYNAMO_LEAVES; leaf++) {
		uint64_t key = dynamo->leaves[dynamo->self - dynamo->first][leaf]
				       ? dynamo_next_key(env, leaf, 0)
				       : DYNAMO_NO_KEY;

		if (key == DYNAMO_NO_KEY)
			continue;
		dynamo_load(env, dynamo, key, &record);
		ORDEAL_ASSERT(env, !is_past_grace(env, dynamo, &record.object));
	}
}

/* ---- The custom invariants ------------------------------------------------------------------- */

static bool has_common_options(struct invariant_context *context, unsigned node)
{
	const struct dynamo_options *common = context->options;
	const struct dynamo_options *own =
		((const struct dynamo *)invariant_node(context, node))->options;

	return own->n == common->n && own->virtual_nodes == common->virtual_nodes &&
	       own->conflicts == common->conflicts && own->anti_entropy == common->anti_entropy &&
	       own->tombstone_grace == common->tombstone_grace;
}

/* With a grace period, each node purges by its own clock, so the trees may differ for any time. */
static void check_trees(struct invariant_context *context)
{
	const struct dynamo_options *options = context->options;

	if (!options->anti_entropy || options->tombstone_grace)
		return;
	for (uint64_t left = context->up; left; left &= left - 1)
		if (!has_common_options(context, (unsigned)__builtin_ctzll(left)))
			return;
	for (uint64_t left = context->up; left; left &= left - 1) {
		const struct dynamo *one = invariant_node(context, (unsigned)__builtin_ctzll(left));

		for (uint64_t later = left & (left - 1); later; later &= later - 1) {
			const struct dynamo *other = invariant_node(
				context, (unsigned)__builtin_ctzll(later));

			invariant_assert(context,
					 memcmp(one->leaves[other->self - one->first],
						other->leaves[one->self - one->first],
						sizeof(*one->leaves)) == 0,
					 "n%u and n%u have different versions of their common keys",
					 one->self + 1U, other->self + 1U);
		}
	}
}

/* The next purge must be due well before the deadline of 30 timeouts. The state is each node's
 * number of purges at the first check, plus 1. */
static void check_purges(struct invariant_context *context)
{
	nanoseconds timeout = pace_longest(
		((const struct dynamo_options *)context->options)->retry);
	uint64_t *awaited = context->state;

	for (uint64_t left = context->up; left; left &= left - 1) {
		unsigned node = (unsigned)__builtin_ctzll(left);
		const struct dynamo *dynamo = invariant_node(context, node);

		invariant_assert(context, dynamo->open == 0, "n%u still has an open operation",
				 node + 1);
		if (!dynamo->options->tombstone_grace ||
		    dynamo_purge_interval(dynamo->options) > 10 * timeout)
			continue;
		if (!awaited[node])
			awaited[node] = dynamo->purges + 1;
		invariant_assert(context, dynamo->purges >= awaited[node],
				 "n%u has stopped purging tombstones", node + 1);
	}
}

enum { STORED_BITS = 1 << 16 };

/*
 * The state is a Bloom filter of the objects that each replica has stored from a Handoff, so its
 * size does not depend on the run's length. A collision can hide a violation, but not cause one.
 */
static void check_hints(struct invariant_context *context, const struct invariant_event *event)
{
	bool is_stored = event->type == DYNAMO_EVENT_HANDOFF_STORED;
	uint64_t key = event->fields[0], digest = event->fields[1];
	unsigned replica = is_stored ? event->node : (unsigned)event->fields[2];
	unsigned bit = (unsigned)(mix_after(mix_after(mix(replica), key), digest) % STORED_BITS);
	uint64_t *word = (uint64_t *)context->state + bit / 64;

	if (is_stored)
		*word |= dynamo_bit(bit % 64);
	else
		invariant_assert(context, *word >> bit % 64 & 1,
				 "n%u deleted its hint of k%llu for n%u, but no handoff has made "
				 "that version of the record durable there",
				 event->node + 1U, (unsigned long long)key, replica + 1);
}

const struct invariant_event_type dynamo_events[] = {
	[DYNAMO_EVENT_HANDOFF_STORED] = {.name = "handoff_stored",
					 .fields = {"key", "digest"},
					 .durable = true},
	[DYNAMO_EVENT_HINT_DROPPED] = {.name = "hint_dropped",
				       .fields = {"key", "digest", "replica"}},
	{0},
};

const struct invariant dynamo_invariants[] = {
	{.name = "trees-agree",
	 .summary = "Replicas end with the same siblings, tombstones and version vectors.",
	 .kind = INVARIANT_EVENTUALLY,
	 .check = check_trees},
	{.name = "storage-reclaimed",
	 .summary = "If all nodes are up, they delete the records that no node needs any more.",
	 .kind = INVARIANT_EVENTUALLY,
	 .state_size = PROCESSES_MAX * sizeof(uint64_t),
	 .check = check_purges},
	{.name = "hints-delivered",
	 .summary = "A node deletes a hint only after its replica has stored the current record.",
	 .events = "handoff_stored hint_dropped",
	 .on_event = check_hints,
	 .state_size = STORED_BITS / 8},
	{0},
};
