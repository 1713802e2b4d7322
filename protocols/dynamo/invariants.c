/*
 * The invariants of objects. A client sees only the latest sibling, and anti-entropy repairs many
 * wrong merges, so a node asserts them whenever it merges or stores an object.
 */
#include "protocols/dynamo/dynamo.h"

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
