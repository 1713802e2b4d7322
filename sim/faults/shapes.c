/*
 * The partitions of a nemesis with `shapes: jepsen`. They follow `grudge` in
 * jepsen.nemesis.combined and `majorities-ring` in jepsen.nemesis.
 *
 * A split is one `partition`. A ring of majorities is a `ring` if each node has two neighbours, and
 * otherwise one `cut` for each node, so that a saved scenario can list it.
 */
#include "sim/faults/internal.h"

enum shape { SHAPE_ONE, SHAPE_THIRD, SHAPE_HALVES, SHAPE_RING, SHAPES };
enum { RING_NODES_MIN = 3, PERFECT_RING_NODES_MAX = 5 };

const char *const shapes_names[] = {[SHAPES_TARGET] = "target", [SHAPES_JEPSEN] = "jepsen", NULL};

/* One attempt of a nemesis. */
struct attempt {
	struct world *world;
	unsigned nemesis;
	uint32_t draw;
	uint64_t nodes;
	unsigned choices; /* The number of nodes that have been chosen. */
};

static process_id choose_node(struct attempt *attempt, uint64_t set)
{
	enum { CHOICES_MAX = PROCESSES_MAX * PROCESSES_MAX };
	uint32_t ordinal = attempt->draw * CHOICES_MAX + attempt->choices++;

	assert(set && attempt->choices <= CHOICES_MAX);
	return (process_id)lowest_bit(set_choose(
		attempt->world, draw_address(attempt->nemesis, DRAW_SHAPE, 1, ordinal), set, 1));
}

/* Removes a random node from the set, and adds it to the target. */
static process_id move_node(struct attempt *attempt, uint64_t *set, struct target *target)
{
	process_id node = choose_node(attempt, *set);

	*set &= ~((uint64_t)1 << node);
	target->item[target->count++] = (struct target_item){TARGET_ENDPOINT, node, 0};
	return node;
}

static bool inject_parts(struct attempt *attempt, struct fault *fault)
{
	nemesis_place_clients(attempt->world, attempt->nemesis, attempt->draw, fault);
	return nemesis_fire(attempt->world, attempt->nemesis, attempt->draw, fault, 0);
}

static bool inject_split(struct attempt *attempt, unsigned size)
{
	struct fault fault = {.kind = FAULT_PARTITION,
			      .at = attempt->world->now,
			      .part_count = 2,
			      .part[1] = {1, {{TARGET_REST, 0, 0}}}};

	assert(size > 0 && size < count_bits(attempt->nodes));
	for (uint64_t left = attempt->nodes; size--;)
		move_node(attempt, &left, &fault.part[0]);
	return inject_parts(attempt, &fault);
}

/* ---- Rings of majorities --------------------------------------------------------------------- */

/* Returns the nodes of a set that have the fewest links. */
static uint64_t least_connected(const uint64_t *hears, uint64_t set)
{
	unsigned fewest = PROCESSES_MAX;
	uint64_t least = 0;

	for (; set; set &= set - 1) {
		unsigned links = count_bits(hears[lowest_bit(set)]);

		if (links < fewest) {
			fewest = links;
			least = 0;
		}
		if (links == fewest)
			least |= set & -set;
	}
	return least;
}

/* Links the least connected nodes in both directions, until each node hears a majority. */
static void connect_majorities(struct attempt *attempt, uint64_t *hears)
{
	unsigned majority = count_bits(attempt->nodes) / 2 + 1;

	for (;;) {
		process_id a = choose_node(attempt, least_connected(hears, attempt->nodes));

		if (count_bits(hears[a]) >= majority)
			return;
		process_id b = choose_node(attempt,
					   least_connected(hears, attempt->nodes & ~hears[a]));

		hears[a] |= (uint64_t)1 << b;
		hears[b] |= (uint64_t)1 << a;
	}
}

/* Of three nodes, each one hears only its predecessor. */
static void connect_one_way(struct attempt *attempt, uint64_t *hears)
{
	process_id first = (process_id)lowest_bit(attempt->nodes);
	uint64_t others = attempt->nodes & ~hears[first];
	process_id second = choose_node(attempt, others);
	process_id third = (process_id)lowest_bit(others & ~hears[second]);

	hears[second] |= (uint64_t)1 << first;
	hears[third] |= (uint64_t)1 << second;
	hears[first] |= (uint64_t)1 << third;
}

struct fault shapes_cut(const struct world *world, uint64_t senders, process_id receiver)
{
	struct fault fault = {.kind = FAULT_CUT,
			      .at = world->now,
			      .part_count = 2,
			      .part[1] = {1, {{TARGET_ENDPOINT, receiver, 0}}}};

	assert(senders && !(senders >> receiver & 1));
	for (; senders; senders &= senders - 1)
		fault.part[0].item[fault.part[0].count++] = (struct target_item){
			TARGET_ENDPOINT, (endpoint_t)lowest_bit(senders), 0};
	return fault;
}

/* `hears` has, for each node, the set of nodes whose messages reach it. Each cut is an event of its
 * own, as it is in a saved scenario. */
static bool inject_cuts(struct attempt *attempt, const uint64_t *hears)
{
	bool started = false;

	for (uint64_t left = attempt->nodes; left; left &= left - 1) {
		process_id node = (process_id)lowest_bit(left);
		uint64_t senders = attempt->nodes & ~hears[node];

		if (senders && started) {
			compound_add_cut(attempt->world, senders, node);
		} else if (senders) {
			struct fault fault = shapes_cut(attempt->world, senders, node);

			started = nemesis_fire(attempt->world, attempt->nemesis, attempt->draw,
					       &fault, 0);
			if (!started)
				break;
		}
	}
	return started;
}

static bool inject_ring(struct attempt *attempt)
{
	unsigned count = count_bits(attempt->nodes);
	uint64_t hears[PROCESSES_MAX];

	if (count > RING_NODES_MIN && count <= PERFECT_RING_NODES_MAX) {
		struct fault fault = {.kind = FAULT_RING, .at = attempt->world->now};

		for (uint64_t left = attempt->nodes; left;)
			move_node(attempt, &left, &fault.part[fault.part_count++]);
		return inject_parts(attempt, &fault);
	}
	for (unsigned node = 0; node < PROCESSES_MAX; node++)
		hears[node] = (uint64_t)1 << node;
	if (count == RING_NODES_MIN)
		connect_one_way(attempt, hears);
	else
		connect_majorities(attempt, hears);
	return inject_cuts(attempt, hears);
}

/* Jepsen cuts nothing for a third of up to three nodes, or a ring of two. This isolates one node.
 */
bool shapes_inject(struct world *world, unsigned nemesis, uint32_t draw)
{
	const struct faults *faults = world->faults;
	struct attempt attempt = {.world = world,
				  .nemesis = nemesis,
				  .draw = draw,
				  .nodes = world_members(world, faults->setup.group)};
	unsigned count = count_bits(attempt.nodes), third = (count - 1) / 3;
	uint32_t shape = choose_below(&world->choices, draw_address(nemesis, DRAW_SHAPE, 0, draw),
				      SHAPES);

	if (count < 2)
		return false;
	if (shape == SHAPE_RING && count >= RING_NODES_MIN)
		return inject_ring(&attempt);
	if (shape == SHAPE_THIRD && third)
		return inject_split(&attempt, third);
	return inject_split(&attempt, shape == SHAPE_HALVES ? count / 2 : 1);
}
