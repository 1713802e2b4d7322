/*
 * Who decides in a group, as text: majorities, sizes(4, 2), grid(2, 3), weights(3, 1, 1). What they
 * mean stands in sim/world/core/quorum.h.
 *
 * Invariant: reading what was written gives the same quorums.
 */
#include "protocols/registry.h"
#include "sim/base/text.h"
#include "sim/scenario/scan.h"
#include "sim/scenario/types.h"
#include "sim/world/core/quorum_text.h"

#include <string.h>

/* How many numbers a kind has: of WEIGHTS, one for each voter. */
static unsigned numbers_of(unsigned kind)
{
	return kind == MAJORITIES ? 0 : kind == WEIGHTS ? PROCESSES_MAX : PHASES;
}

/* "(4, 2)" into numbers; NULL where it is none. */
static const char *read_numbers(const char *text, uint8_t *numbers, unsigned most, unsigned *count)
{
	for (*count = 0; *count < most && *text == (*count ? ',' : '('); (*count)++) {
		uint128_t number;

		text += strspn(text + 1, " ") + 1;
		text = scan_decimal(text, 0, &number);
		if (!text || number == 0 || number > PROCESSES_MAX)
			return NULL;
		numbers[*count] = (uint8_t)number;
	}
	return *count && !strcmp(text, ")") ? text : NULL;
}

const char *read_quorums(const struct key *key, const char *text, void *base)
{
	struct quorums *quorums = (struct quorums *)(void *)((char *)base + key->offset);
	unsigned kind = 0, count = 0;
	size_t name = strcspn(text, "(");

	while (kind < EVERYONE && (strlen(quorum_kind_names[kind]) != name ||
				   strncmp(quorum_kind_names[kind], text, name) != 0))
		kind++;
	if (kind == EVERYONE)
		return "is not a known quorum system";
	struct quorums read = {.kind = (uint8_t)kind};
	uint8_t *numbers = kind == WEIGHTS ? read.weight : read.size;
	unsigned most = numbers_of(kind);

	if (most ? !read_numbers(text + name, numbers, most, &count) : text[name] != 0)
		return "has invalid arguments (each must be a whole number from 1 to 64)";
	if (kind != WEIGHTS && count != most)
		return "needs two numbers";
	*quorums = read;
	return NULL;
}

void write_quorums(const struct key *key, const void *base, struct text *out)
{
	const struct quorums *quorums = (const struct quorums *)(const void *)((const char *)base +
									       key->offset);
	char text[QUORUM_TEXT_MAX];

	text_add(out, "%s", quorums_text(quorums, text));
}

/* ---- With the group that they are of --------------------------------------------------------- */

static unsigned voters_of(const struct cluster_group *group)
{
	return group->voters ? group->voters : group->nodes;
}

/* So many voters do they need; 0: any number. */
static unsigned voters_needed(const struct quorums *quorums)
{
	if (quorums->kind == GRID)
		return (unsigned)quorums->size[PHASE_1] * quorums->size[PHASE_2];
	return quorums->kind == WEIGHTS
		       ? (unsigned)strnlen((const char *)quorums->weight, sizeof(quorums->weight))
		       : 0;
}

static bool has_declared_sizes(const struct protocol *protocol)
{
	return protocol->election_quorums || protocol->commit_quorums;
}

/* A scenario may restate the sizes that the protocol declares for its number of voters. */
static bool supports_quorums(const struct cluster_group *group, bool are_stated)
{
	const struct quorums own = quorums_of_protocol(group->protocol), *stated = &group->quorums;

	if (stated->kind == MAJORITIES)
		return !are_stated || own.kind == MAJORITIES;
	if (group->protocol->flexible_quorums)
		return true;
	return stated->kind == SIZES &&
	       stated->size[PHASE_1] == own.declared[PHASE_1][voters_of(group)] &&
	       stated->size[PHASE_2] == own.declared[PHASE_2][voters_of(group)];
}

static bool supports_learners(const struct protocol *protocol)
{
	return protocol->learners || protocol->changes_voters || protocol->flexible_quorums;
}

static const char *own_quorum_text(const struct protocol *protocol)
{
	if (has_declared_sizes(protocol))
		return "the sizes that it declares";
	if (protocol->tolerates)
		return "the nodes that its options select";
	return protocol->needs_all_members ? "all its nodes" : "a majority of its nodes";
}

/* Returns the advice for the user's own protocol, and "" for a built-in one or a server. */
static const char *if_editable(const struct cluster_group *group, const char *advice)
{
	return group->exec || registry_brought(group->protocol) ? advice : "";
}

void check_quorums(struct reading *reading, const struct node *map,
		   const struct cluster_group *group)
{
	const struct quorums *quorums = &group->quorums;
	const struct node *place = tree_find(map, "quorums");
	unsigned voters = voters_of(group), needed = voters_needed(quorums);
	const unsigned learners_max = group->protocol->learners_max;

	if (group->voters > group->nodes && group->nodes)
		refuse(reading, tree_find(map, "voters"),
		       "voters: %u is more than the number of nodes; accepted: at most %u",
		       group->voters, group->nodes);
	else if (group->servers > group->nodes && group->nodes)
		refuse(reading, tree_find(map, "servers"),
		       "servers: %u is more than the number of nodes; accepted: at most %u",
		       group->servers, group->nodes);
	else if (group->protocol->needs_all_members && place && quorums->kind == MAJORITIES)
		refuse(reading, place,
		       "%s needs all its nodes and does not use majorities; remove the quorums key",
		       group->protocol->name);
	else if (!supports_quorums(group, place != NULL))
		refuse(reading, place, "%s always uses %s as its quorum; remove the quorums key%s",
		       group->protocol->name, own_quorum_text(group->protocol),
		       if_editable(group, ", or declare `flexible_quorums`, or these sizes in "
					  "`election_quorums` and `commit_quorums`"));
	else if (group->voters && !supports_learners(group->protocol))
		refuse(reading, tree_find(map, "voters"),
		       "voters: %s does not support learners; remove this key%s",
		       group->protocol->name,
		       if_editable(group, group->exec ? ", or declare the feature `learners`, or "
							"`voters` for membership changes"
						      : ", or declare `learners`"));
	else if (learners_max && group->nodes > voters + learners_max)
		refuse(reading, tree_find(map, "voters"),
		       "voters: %s supports at most %u learner%s; accepted: at least %u",
		       group->protocol->name, learners_max, plural(learners_max),
		       group->nodes - learners_max);
	else if (voters && needed && needed != voters)
		refuse(reading, place,
		       "quorums: this quorum system needs %u voter%s, but the group has %u; "
		       "accepted: a system for %u voter%s",
		       needed, plural(needed), voters, voters, plural(voters));
	else if (voters && quorums->kind == SIZES &&
		 (quorums->size[PHASE_1] > voters || quorums->size[PHASE_2] > voters))
		refuse(reading, place,
		       "quorums: a quorum is larger than the number of voters; accepted: sizes of "
		       "at most %u",
		       voters);
}

static void add_names(struct text *out, uint64_t set, unsigned first)
{
	const char *comma = "";

	for (; set; set &= set - 1, comma = ", ")
		text_add(out, "%sn%u", comma, first + lowest_bit(set) + 1);
}

bool quorums_apart(const struct scenario *scenario, const struct cluster_group *group,
		   struct text *names)
{
	uint64_t apart[PHASES];
	unsigned first = 0;

	if (!quorums_part(&group->quorums, voters_of(group), apart))
		return false;
	for (const struct cluster_group *other = scenario->groups; other < group; other++)
		first += other->nodes;
	text_add(names, "the phase 1 quorum (");
	add_names(names, apart[PHASE_1], first);
	text_add(names, ") and the phase 2 quorum (");
	add_names(names, apart[PHASE_2], first);
	text_add(names, ")");
	return true;
}
