/*
 * See overlap.h. Arithmetic settles the usual changes of majorities at any cluster size. Otherwise
 * a bounded search tries to divide the shared voters between the two configurations.
 */
#include "sim/check/overlap.h"

enum { SEARCH_STEPS_MAX = 1 << 18 };

/* The number of nodes that a majority of `set` needs from `other`. */
static unsigned needed_from(uint64_t set, uint64_t other)
{
	unsigned majority = count_bits(set) / 2 + 1, own = count_bits(set & ~other);

	return majority > own ? majority - own : 0;
}

static bool majorities_intersect(uint64_t a, uint64_t b)
{
	return a && b && needed_from(a, b) + needed_from(b, a) > count_bits(a & b);
}

struct search {
	const struct group *group;
	const struct voters *voters[2];
	enum quorum_phase phase[2];
	uint64_t found[2];
	unsigned steps;
};

/* A protocol that declares smaller quorums may still use majorities while its voters change, so
 * only sets that are majorities too prove a violation. */
static bool is_quorum(const struct search *search, unsigned side, uint64_t nodes)
{
	static const struct quorums majorities = {.kind = MAJORITIES};
	static const struct group by_majority = {.quorums = &majorities};

	if (search->group->quorums->kind == DECLARED_SIZES &&
	    !voters_hold(&by_majority, search->voters[side], search->phase[side], nodes))
		return false;
	return voters_hold(search->group, search->voters[side], search->phase[side], nodes);
}

/* Removes each node in both `a` and `b` from one of them, while both remain quorums. */
static bool separate(struct search *search, uint64_t a, uint64_t b)
{
	uint64_t shared = a & b, node = shared & -shared;

	if (++search->steps > SEARCH_STEPS_MAX || !is_quorum(search, 0, a) ||
	    !is_quorum(search, 1, b))
		return false;
	if (shared)
		return separate(search, a & ~node, b) || separate(search, a, b & ~node);
	search->found[0] = a;
	search->found[1] = b;
	return true;
}

static uint64_t minimal_quorum(const struct search *search, unsigned side)
{
	uint64_t quorum = search->found[side];

	for (uint64_t left = quorum; left; left &= left - 1)
		if (is_quorum(search, side, quorum & ~(left & -left)))
			quorum &= ~(left & -left);
	return quorum;
}

enum overlap overlap_check(const struct group *group, const struct voters *a,
			   const struct voters *b, uint64_t quorums[2])
{
	struct search search = {.group = group, .voters = {a, b}};

	if (quorums_allow_changes(group->quorums) &&
	    (majorities_intersect(a->set, b->set) || majorities_intersect(a->set, b->also) ||
	     majorities_intersect(a->also, b->set) || majorities_intersect(a->also, b->also)))
		return OVERLAP_ALWAYS;
	for (unsigned side = 0; side < 2; side++) {
		search.phase[side] = PHASE_1;
		search.phase[1 - side] = PHASE_2;
		if (!separate(&search, a->set | a->also, b->set | b->also))
			continue;
		quorums[0] = minimal_quorum(&search, 0);
		quorums[1] = minimal_quorum(&search, 1);
		return OVERLAP_DISJOINT;
	}
	return search.steps > SEARCH_STEPS_MAX ? OVERLAP_UNKNOWN : OVERLAP_ALWAYS;
}
