/* See broken_guards.h. */
#include "sim/check/steps/broken_guards.h"

#include "sim/check/ledger.h"

struct broken_guard {
	struct violation violation;
	struct broken_guard *next; /* In the order of the reports, with the advisory ones last. */
};

void guard_v2_count(struct world *world, enum judge checker, process_id node)
{
	assert(judges[checker].checks_guards);
	check_count(world, checker, world_protocol(world, node)->enforces_guards_v2);
}

void guard_v2_report(struct world *world, enum rule_id rule, process_id node,
		     const char *requirement)
{
	assert(judges[rule_table[rule].checker].checks_guards);
	check_texts(world)->next.is_advisory = !world_protocol(world, node)->enforces_guards_v2;
	check_report(world, rule, node, "%s", requirement);
}

void broken_guards_keep(struct world *world, const struct violation *violation)
{
	struct broken_guard **at = &check_of(world)->broken_guards;

	assert(judges[violation->judge].checks_guards);
	assert(violation->process != NO_PROCESS);
	for (; *at && (violation->is_advisory || !(*at)->violation.is_advisory); at = &(*at)->next)
		if ((*at)->violation.rule_id == violation->rule_id)
			return;
	struct broken_guard *added = arena_bump(&world->arena, sizeof(*added));

	added->violation = *violation;
	added->next = *at;
	*at = added;
	for (at = &added->next; *at; at = &(*at)->next)
		if ((*at)->violation.rule_id == violation->rule_id) {
			*at = (*at)->next;
			return;
		}
}

static bool is_violation(const struct world *world, const struct violation *broken,
			 struct checker_set wanted)
{
	const struct protocol *protocol = world_protocol(world, broken->process);

	if (broken->is_advisory)
		return false;
	if (!checker_set_is_empty(wanted))
		return checker_set_has(wanted, broken->judge);
	return (protocol->enforces_guards || protocol->enforces_guards_v2) &&
	       !check_convicted(world);
}

void broken_guards_conclude(struct world *world, struct checker_set wanted,
			    struct obligations *obligations)
{
	struct check *check = check_of(world);

	if (!check)
		return;
	for (const struct broken_guard *it = check->broken_guards; it; it = it->next) {
		const struct violation *broken = &it->violation;

		if (is_violation(world, broken, wanted)) {
			check_record(world, broken, !check_convicted(world));
			continue;
		}
		if (!broken->is_advisory) {
			checker_set_add(&check->voided, broken->judge);
			check->skipped[broken->judge] =
				"a guard was broken, but is not a violation here";
		}
		if (!check_convicted(world))
			obligations_note(obligations, OBLIGATION_GUARDS_HOLD,
					 rule_table[broken->rule_id].id, 0, 1);
	}
}

const struct violation *broken_guards_first(const struct world *world)
{
	const struct broken_guard *first = check_of(world)->broken_guards;

	return first ? &first->violation : NULL;
}
