/* Writes a set of faults as YAML and in words. The links of one node become one entry. */
#include "sim/search/worst/fault_set.h"

#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/tree_edit.h"

/* The factors of a slow disk or CPU. A delay is this many 2,000ths of the clients' deadline. */
static const unsigned slow_factors[SLOW_LEVELS] = {10, 20, 30, 60, 100, 200, 300, 600, 1000};

struct set_entry {
	struct set_fault fault;
	uint64_t from, to; /* Sets of nodes. */
};

/* Returns the remaining links at a node that are like `first`, and marks them in `members`. */
static struct set_entry star_of(const struct fault_set *set, uint64_t left, struct set_fault first,
				bool at_peer, uint64_t *members)
{
	const unsigned center = at_peer ? first.peer : first.node;
	const bool is_inbound = at_peer && first.item == BUDGET_ONE_WAY;
	uint64_t others = 0;

	for (*members = 0; left; left &= left - 1) {
		const struct set_fault *at = &set->list[lowest_bit(left)];

		if (at->item != first.item || at->delay != first.delay ||
		    !((at->node == center && !is_inbound) ||
		      (at->peer == center && (is_inbound || first.item == BUDGET_LINK))))
			continue;
		others |= UINT64_C(1) << (at->node == center ? at->peer : at->node);
		*members |= UINT64_C(1) << lowest_bit(left);
	}
	return (struct set_entry){first, is_inbound ? others : UINT64_C(1) << center,
				  is_inbound ? UINT64_C(1) << center : others};
}

/* Removes the faults of the next entry from `left`, which is a set of indexes. */
static struct set_entry take_entry(const struct fault_set *set, uint64_t *left)
{
	const struct set_fault first = set->list[lowest_bit(*left)];
	uint64_t members[2];
	const struct set_entry stars[2] = {star_of(set, *left, first, false, &members[0]),
					   star_of(set, *left, first, true, &members[1])};
	const bool larger = count_bits(members[1]) > count_bits(members[0]);

	*left &= ~members[larger];
	return stars[larger];
}

static void add_names(const struct fault_space *space, uint64_t nodes, bool in_words,
		      struct text *out)
{
	for (; nodes; nodes &= nodes - 1) {
		const unsigned node = lowest_bit(nodes);

		if (!space->has_leader)
			text_add(out, "n%u", node + 1);
		else if (node)
			text_add(out, "%s%u", target_names[TARGET_FOLLOWER], node);
		else
			text_add(out, "%s",
				 in_words ? "the leader" : target_names[TARGET_INCUMBENT]);
		text_add(out, "%s", nodes & (nodes - 1) ? "+" : "");
	}
}

static void add_slow_amount(const struct fault_space *space, struct set_fault fault,
			    struct text *out)
{
	if (fault.variant == SLOW_NETWORK)
		write_duration(greater(space->deadline / 2000, 1) * slow_factors[fault.level], out);
	else
		text_add(out, "%ux", slow_factors[fault.level]);
}

/* Returns an event such as "sent Prepare", which the caller frees. */
static char *aimed_event(const struct fault_space *space, struct set_fault fault)
{
	return text_printf("%s %s",
			   trigger_names[fault.variant % 2 ? TRIGGER_SENT : TRIGGER_RECEIVED],
			   space->messages[(fault.variant - 1) / 2].name);
}

static void write_set_entry(const struct fault_space *space, struct set_entry entry,
			    struct text *out)
{
	static const unsigned slow_kinds[SLOW_PARTS] = {FAULT_DELAY, FAULT_SLOW_DISK,
							FAULT_SLOW_CPU};
	const struct set_fault fault = entry.fault;
	const nanoseconds start = space->start + fault.delay * space->step;
	const unsigned kind = fault.item == BUDGET_SLOW    ? slow_kinds[fault.variant]
			      : fault.item == BUDGET_CRASH ? FAULT_CRASH
							   : FAULT_CUT;

	text_add(out, "{%s: ", fault_name(kind));
	add_names(space, entry.from, false, out);
	if (kind == FAULT_CUT) {
		text_add(out, "%s", fault.item == BUDGET_LINK ? " <-> " : " -> ");
		add_names(space, entry.to, false, out);
	} else if (kind != FAULT_CRASH) {
		text_add(out, ", %s: ", fault_kinds[kind].amount_key);
		add_slow_amount(space, fault, out);
	} else if (fault.variant) {
		char *event = aimed_event(space, fault);

		text_add(out, ", nth: %u, after: ", fault.level + 1u);
		tree_write_text(event, out);
		free(event);
	}
	text_add(out, ", at: ");
	write_duration(start, out);
	if (kind != FAULT_CRASH || space->restarts) {
		text_add(out, ", for: ");
		write_duration(space->end - start, out);
	}
	text_add(out, "}");
}

void fault_set_write(const struct fault_set *set, const struct fault_space *space, unsigned number,
		     struct text *out)
{
	for (uint64_t left = first_bits(set->count); left;) {
		text_add(out, ", faults.%u: ", number++);
		write_set_entry(space, take_entry(set, &left), out);
	}
}

static void describe_set_entry(const struct fault_space *space, struct set_entry entry,
			       struct text *out)
{
	static const char *const verbs[BUDGET_ITEMS] = {"crash ", "cut ", "", ""};
	static const char *const slow_parts[SLOW_PARTS] = {"'s links are ", "'s disk is ",
							   "'s CPU is "};
	const struct set_fault fault = entry.fault;

	text_add(out, "%s", verbs[fault.item]);
	add_names(space, entry.from, true, out);
	if (fault.item == BUDGET_SLOW) {
		text_add(out, "%s", slow_parts[fault.variant]);
		add_slow_amount(space, fault, out);
		text_add(out, " slower");
	} else if (fault.item != BUDGET_CRASH) {
		text_add(out, "%s", fault.item == BUDGET_LINK ? " from " : " cannot reach ");
		add_names(space, entry.to, true, out);
	} else if (fault.variant) {
		char *event = aimed_event(space, fault);

		text_add(out, " after %s has %s", space->has_leader ? "a node" : "it", event);
		if (fault.level)
			text_add(out, " %u times", fault.level + 1u);
		free(event);
	}
}

char *fault_set_describe(const struct fault_set *set, const struct fault_space *space)
{
	struct text words = {};
	unsigned delay = 0;

	for (uint64_t left = first_bits(set->count); left;) {
		const struct set_entry entry = take_entry(set, &left);

		text_add(&words, "%s", words.size ? "; " : "");
		if (entry.fault.delay != delay) {
			write_duration((entry.fault.delay - delay) * space->step, &words);
			text_add(&words, " later, ");
		}
		delay = entry.fault.delay;
		describe_set_entry(space, entry, &words);
	}
	return words.bytes ? words.bytes : copy_text("none");
}
