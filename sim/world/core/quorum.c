#include "sim/world/core/quorum.h"

#include "sim/gnu.h"

struct quorums quorums_of_protocol(const struct protocol *protocol)
{
	const uint8_t *lists[PHASES] = {protocol->election_quorums, protocol->commit_quorums};
	struct quorums quorums = {.kind = protocol->needs_all_members ? EVERYONE : MAJORITIES};

	if (!lists[PHASE_1] && !lists[PHASE_2])
		return quorums;
	quorums.kind = DECLARED_SIZES;
	for (unsigned phase = 0; phase < PHASES; phase++) {
		const uint8_t *list = lists[phase];

		for (unsigned voters = 0; voters <= PROCESSES_MAX; voters++)
			quorums.declared[phase][voters] = (uint8_t)(voters / 2 + 1);
		for (unsigned i = 0; list && i < PROCESSES_MAX && list[i]; i++)
			quorums.declared[phase][i + 1] = list[i];
	}
	return quorums;
}

unsigned quorums_fewest_voters(const struct protocol *protocol, unsigned members)
{
	if (protocol->learners_max && members > protocol->members_min + protocol->learners_max)
		return members - protocol->learners_max;
	return protocol->members_min;
}

/* ---- The kinds ------------------------------------------------------------------------------- */

static unsigned weight_of(const struct quorums *quorums, uint64_t set)
{
	unsigned weight = 0;

	for (; set; set &= set - 1)
		weight += quorums->weight[lowest_bit(set)];
	return weight;
}

/* A whole line of the grid that phase takes, row by row or column by column. */
static bool holds_line(const struct quorums *quorums, enum quorum_phase phase, uint64_t set)
{
	unsigned rows = quorums->size[PHASE_1], columns = quorums->size[PHASE_2];
	unsigned lines = quorums->size[phase], length = phase == PHASE_1 ? columns : rows;
	unsigned from = phase == PHASE_1 ? columns : 1, step = phase == PHASE_1 ? 1 : columns;

	for (unsigned line = 0; line < lines; line++) {
		unsigned held = 0;

		while (held < length && set >> (line * from + held * step) & 1)
			held++;
		if (held == length)
			return true;
	}
	return false;
}

bool quorums_hold(const struct quorums *quorums, enum quorum_phase phase, uint64_t of, uint64_t set)
{
	set &= of;
	if (likely(quorums->kind == MAJORITIES))
		return count_bits(set) > count_bits(of) / 2;
	if (quorums->kind == EVERYONE)
		return set == of;
	if (quorums->kind == SIZES)
		return count_bits(set) >= quorums->size[phase];
	if (quorums->kind == DECLARED_SIZES)
		return count_bits(set) >= quorums->declared[phase][count_bits(of)];
	if (quorums->kind == GRID)
		return holds_line(quorums, phase, set);
	return 2 * weight_of(quorums, set) > weight_of(quorums, of);
}

/* ---- How many can be missing ----------------------------------------------------------------- */

static uint64_t heaviest(const struct quorums *quorums, uint64_t set)
{
	uint64_t found = set & -set;

	for (; set; set &= set - 1)
		if (quorums->weight[lowest_bit(set)] > quorums->weight[lowest_bit(found)])
			found = set & -set;
	return found;
}

unsigned quorums_spare(const struct quorums *quorums, enum quorum_phase phase, uint64_t of)
{
	unsigned members = count_bits(of), spare = 0;

	switch ((enum quorum_kind)quorums->kind) {
	case MAJORITIES: return (members - 1) / 2;
	case SIZES: return members - quorums->size[phase];
	case DECLARED_SIZES: return members - quorums->declared[phase][members];
	case GRID: return quorums->size[phase] - 1u; /* one of each line, and none is whole */
	case EVERYONE: return 0;
	case WEIGHTS: break;
	}
	for (uint64_t left = of & ~heaviest(quorums, of); quorums_hold(quorums, phase, of, left);
	     left &= ~heaviest(quorums, left))
		spare++;
	return spare;
}

unsigned quorums_tolerance(const struct quorums *quorums, uint64_t of)
{
	unsigned first = quorums_spare(quorums, PHASE_1, of);
	unsigned second = quorums_spare(quorums, PHASE_2, of);

	return first < second ? first : second;
}

bool quorums_part(const struct quorums *quorums, unsigned members, uint64_t apart[PHASES])
{
	unsigned first = quorums->size[PHASE_1], second = quorums->size[PHASE_2];

	if (quorums->kind != SIZES || first + second > members)
		return false;
	apart[PHASE_1] = first_bits(first);
	apart[PHASE_2] = first_bits(second) << (members - second);
	return true;
}
