/* See members.h. */
#include "sim/scenario/nodes/members.h"

#include "sim/base/text.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"
#include "sim/world/guard/guard.h"

struct query {
	const struct scenario *scenario;
	const struct cluster_group *group;
	struct member_sets sets;
};

static void collect_sets(void *context)
{
	struct query *query = context;

	for (const struct cluster_group *layer = query->group; layer && layer->protocol;
	     layer = layer->on ? &query->scenario->groups[layer->on - 1] : NULL)
		query->sets = declarations_members(layer->protocol, layer->options, layer->nodes,
						   query->sets);
}

/* Returns the rest of a sentence that starts with "it declares", or NULL. */
static const char *find_error(const struct cluster_group *group, struct member_sets sets)
{
	uint64_t all = first_bits(group->nodes), declared = sets.witnesses | sets.faulty;
	uint64_t voters = group->voters ? first_bits(group->voters) : all;
	const struct quorums quorums = group->quorums.kind == MAJORITIES &&
						       !group->protocol->needs_all_members
					       ? quorums_of_protocol(group->protocol)
					       : group->quorums;
	bool few_serve = group->servers && group->servers < group->nodes;

	if (declared & ~all)
		return "a witness or faulty member outside the group; bit 0 is its first member";
	if (sets.witnesses & sets.faulty)
		return "a member both a witness and faulty; accepted: disjoint sets";
	if (sets.faulty && count_bits(voters & ~declared) < 2)
		return "too many faulty members; agreement needs two correct voters with data";
	if (sets.faulty && (quorums_hold(&quorums, PHASE_1, voters, sets.faulty) ||
			    quorums_hold(&quorums, PHASE_2, voters, sets.faulty)))
		return "faulty members that are a quorum; every quorum needs a correct voter";
	if (!(voters & ~declared))
		return "every voter a witness; at least one must hold data";
	if (few_serve && !((all & ~declared) >> (group->nodes - group->servers)))
		return "every node that serves clients a witness or faulty; increase `servers`";
	if (sets.faulty && (group->protocol->ballots != BALLOTS_CLASSIC ||
			    protocol_observes(group->protocol, SAW_TXN_VOTED)))
		return "faulty members, which need classic ballots and no SAW_TXN_VOTED";
	return NULL;
}

void members_validate(struct reading *reading, const struct node *place,
		      const struct cluster_group *group)
{
	struct query query = {.scenario = reading->scenario, .group = group};
	const struct protocol *protocol = group->protocol;
	char how[GUARD_HOW_MAX];

	if (!group->nodes || !(protocol->witnesses || protocol->faulty || group->on))
		return;
	if (!guard_call(collect_sets, &query, how))
		refuse(reading, place, "the `witnesses` or `faulty` function of %s %s",
		       protocol->name, how);
	else if (find_error(group, query.sets))
		refuse(reading, place, "with %u node%s, %s declares %s", group->nodes,
		       plural(group->nodes), protocol->name, find_error(group, query.sets));
}
