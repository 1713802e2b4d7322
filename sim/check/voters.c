/*
 * Who decides at which index, where voters change during a run.
 *
 * Invariant: the ledger keeps each set of voters with the first index or slot that it decides, the
 * latest first, and all processes say the same of one index: for they learn it from what was
 * decided before.
 */
#include "sim/base/cut.h"
#include "sim/check/configurations.h"
#include "sim/check/overlap.h"
#include "sim/check/shadow_digest.h"
#include "sim/world/core/quorum_text.h"

#include <inttypes.h>

struct change {
	struct voters voters;
	struct fact fact;
	ref_t earlier;
};

static struct change *change_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

static void add_change(struct world *world, ref_t *at, struct voters voters, struct fact fact)
{
	struct change *change = arena_bump(&world->arena, sizeof(*change));

	*change = (struct change){voters, fact, *at};
	*at = arena_ref(&world->arena, change);
}

struct voters ledger_voters(const struct world *world, const struct ledger *ledger, uint64_t index)
{
	ref_t at = group_ledger(world, ledger)->changes;

	if (!at)
		return world->groups[ledger->group].first_voters;
	while (change_at(world, at)->voters.from > index)
		at = change_at(world, at)->earlier;
	return change_at(world, at)->voters;
}

struct voters voters_of_log(const struct world *world, const struct ledger *ledger, ref_t tip)
{
	struct voters voters = ledger_voters(world, ledger, UINT64_MAX);

	for (; voters.from > 1; voters = ledger_voters(world, ledger, voters.from - 1)) {
		const struct position *change = pages_find(&world->arena, &ledger->positions,
							   voters.from - 1);

		if (!change || !change->committed || entry_holds(world, tip, change->committed))
			break;
	}
	return voters;
}

/*
 * Most libraries switch to new voters when they apply the change. A node then lags by at most one
 * change: the next one is proposed only after this one is committed, and a node that knows of that
 * commit does not campaign until it has applied it. The previous voters are safe only if their
 * quorums intersect those of the new ones. A report that repeats the voters is not a change.
 */
struct voters voters_lagging(const struct world *world, const struct ledger *ledger, uint64_t index,
			     uint64_t adopted)
{
	const struct voters current = ledger_voters(world, ledger, index);
	const struct group *group = &world->groups[ledger->group];
	uint64_t quorums[2];

	for (struct voters it = current; it.from > adopted;) {
		it = ledger_voters(world, ledger, it.from - 1);
		if (voters_equal(&it, &current))
			continue;
		if (overlap_check(group, &it, &current, quorums) == OVERLAP_DISJOINT)
			break;
		return it;
	}
	return current;
}

bool ledger_is_quorum(const struct world *world, const struct ledger *ledger, uint64_t index,
		      enum quorum_phase phase, uint64_t set)
{
	if (likely(!group_ledger(world, ledger)->changes))
		return world_is_quorum(world, ledger->group, phase, set);
	struct voters voters = ledger_voters(world, ledger, index);

	return voters_hold(&world->groups[ledger->group], &voters, phase, set);
}

void voters_explain_shortfall(struct world *world, const struct ledger *ledger,
			      struct voters voters, enum quorum_phase phase, uint64_t set)
{
	const struct group *group = &world->groups[ledger->group];
	uint64_t members = world_members(world, ledger->group);
	uint64_t all = (voters.set | voters.also) & members, missing = all & ~set;
	struct violation *next = &check_texts(world)->next;
	char *fact = next->fact[next->newest_fact].what;
	char system[QUORUM_TEXT_MAX], all_names[SET_TEXT_MAX], missing_names[SET_TEXT_MAX];

	assert(next->fact_count);
	if (group->quorums->kind == MAJORITIES && all == members && !voters.also)
		return;
	for (uint64_t left = missing; left; left &= left - 1)
		if (voters_hold(group, &voters, phase, set | (missing & ~(left & -left))))
			missing &= ~(left & -left);
	cut_format(fact + strlen(fact), FACT_TEXT_MAX - strlen(fact),
		   "; %s would complete a phase %d quorum of %s over %s",
		   set_text(missing, missing_names), phase == PHASE_1 ? 1 : 2,
		   quorums_text(group->quorums, system), set_text(all, all_names));
}

void judged_voters(struct world *world, const struct judged *judged, struct voters voters)
{
	struct ledger *ledger = group_ledger(world, judged->ledger);
	char names[SET_TEXT_MAX];
	ref_t *at = &ledger->changes;

	if (!*at) /* those of the beginning */
		add_change(world, at, world->groups[ledger->group].first_voters, (struct fact){0});
	while (change_at(world, *at)->voters.from > voters.from)
		at = &change_at(world, *at)->earlier;
	const struct change *known = change_at(world, *at);

	if (known->voters.from < voters.from) {
		add_change(world, at, voters, fact_now(world, judged->id));
		return;
	}
	check_of(world)->checks[JUDGE_AGREEMENT]++;
	if (known->voters.set == voters.set && known->voters.also == voters.also)
		return;
	check_fact(world, &known->fact, "reported that the voters from index %" PRIu64 " are %s",
		   voters.from, set_text(known->voters.set, names));
	check_fact_now(world, judged->id, "reported that they are %s", set_text(voters.set, names));
	check_report(world, RULE_CONFLICTING_VOTERS, judged->id,
		     "all nodes must report the same voters for an index");
}

uint64_t voters_shadow_digest(const struct world *world, const struct ledger *ledger)
{
	uint64_t digest = 0;

	for (ref_t at = ledger->changes; at; at = change_at(world, at)->earlier) {
		const struct voters *voters = &change_at(world, at)->voters;

		digest += DIGEST_OF(voters->from, voters->set, voters->also);
	}
	return digest;
}

struct voters voters_of_node(const struct world *world, const struct judged *judged)
{
	const struct ledger *ledger = group_ledger(world, judged->ledger);

	return ledger->configurations ? judged->configuration
				      : ledger_voters(world, ledger, judged->applied + 1);
}

bool voters_ever_held(const struct world *world, const struct judged *judged, uint64_t index,
		      enum quorum_phase phase, uint64_t set)
{
	const struct ledger *ledger = group_ledger(world, judged->ledger);
	const struct group *group = &world->groups[ledger->group];
	struct voters voters = voters_of_node(world, judged);

	set |= world->faulty; /* See members/filter.c. */
	if (voters_hold(group, &voters, phase, set))
		return true;
	for (; index; index = voters.from ? voters.from - 1 : 0) {
		voters = ledger_voters(world, ledger, index);
		if (voters_hold(group, &voters, phase, set))
			return true;
	}
	return false;
}
