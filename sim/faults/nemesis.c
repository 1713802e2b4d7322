/*
 * The nemesis: faults that nobody has scheduled, drawn one after the other while the run goes on.
 *
 * Each draw has an address made of the nemesis, what is drawn, and the draw's number, so that a
 * fault that is taken away (an override of DRAW_FIRES), or finds nobody, moves no other. Of several
 * kinds the one whose exponential clock rings first is taken: a kind that is left out changes only
 * the draws that it had won.
 *
 * What makes runs differ is not only where faults fall. Each run has a mix of its own: of every
 * kind a coin says whether it takes part, for a fault that is there all the time can hide what its
 * absence would show (swarm testing: Groce et al., ISSTA 2012). And the weather changes: stretches
 * of calm, in which things recover, and storms, in which accidents meet.
 */
#include "sim/faults/internal.h"
#include "sim/faults/watches.h"
#include "sim/workload/pauses.h"
#include "sim/world/situation.h"

enum {
	MILLISECOND = 1000000,
	STORM = 4,         /* times as many faults as in fair weather */
	STRETCH_LEAST = 2, /* draws of fair weather that a stretch is as long as */
	STRETCH_MOST = 8,
};
#define RACE INT64_C(1000000000000) /* mean time until the clock of a kind of weight 1 rings */

static_assert(FAULT_KINDS <= 64, "a kind is a type of a choice, and a bit of a set");

const char *const weather_names[] = {
	[WEATHER_CHANGING] = "changing", [WEATHER_STEADY] = "steady", NULL};

const char *const amounts_names[] = {[AMOUNTS_USUAL] = "usual", [AMOUNTS_WIDE] = "wide", NULL};

const char *const link_direction_names[] = {[DIRECTION_RANDOM] = "random",
					    [DIRECTION_OUTBOUND] = "outbound",
					    [DIRECTION_INBOUND] = "inbound",
					    [DIRECTION_BOTH] = "both", NULL};

/* ---- Which kinds ----------------------------------------------------------------------------- */

static uint32_t weight_of(const struct nemesis *nemesis, unsigned kind)
{
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		if (nemesis->weight[i])
			return nemesis->weight[kind];
	return !fault_kinds[kind].opt_in;
}

/* One of a set of kinds, by their weights. */
static enum fault_number draw_kind(struct world *world, unsigned number, uint64_t kinds,
				   enum draw what, uint32_t draw)
{
	const struct faults *faults = world->faults;
	const struct nemesis *nemesis = &faults->setup.nemeses[number];
	nanoseconds first = INT64_MAX;
	unsigned winner = 0;

	for (; kinds; kinds &= kinds - 1) {
		unsigned kind = lowest_bit(kinds);
		struct distribution clock = {.kind = EXPONENTIAL,
					     .a = RACE / weight_of(nemesis, kind)};
		nanoseconds rings = choose_duration(&world->choices,
						    draw_address(number, what, kind, draw), &clock);

		if (rings < first) {
			first = rings;
			winner = kind;
		}
	}
	return (enum fault_number)winner;
}

/* Those that take part in this run. */
static uint64_t draw_members(struct world *world, unsigned number)
{
	const struct faults *faults = world->faults;
	const struct nemesis *nemesis = &faults->setup.nemeses[number];
	uint64_t may = 0, members = 0;

	for (uint64_t left = budget_kinds(world, nemesis); left; left &= left - 1)
		if (weight_of(nemesis, lowest_bit(left)))
			may |= left & -left;
	if (!nemesis->swarm || !may)
		return may;
	for (uint64_t left = may; left; left &= left - 1)
		if (choose_below(&world->choices,
				 draw_address(number, DRAW_MEMBER, lowest_bit(left), 0), 2))
			members |= left & -left;
	if (!members)
		members = (uint64_t)1 << draw_kind(world, number, may, DRAW_LAST_MEMBER, 0);
	return members;
}

/* ---- When ------------------------------------------------------------------------------------ */

/* The weather at this draw. A stretch is so many draws long, whatever the length of the run: the
 * first half hour of ten is that of a run of half an hour. */
static void look_at_the_sky(struct world *world, unsigned number)
{
	static const unsigned rates[] = {0, 1, 1, STORM};
	struct faults *faults = world->faults;
	struct nemesis_state *state = &faults->nemeses[number];
	const struct nemesis *nemesis = &faults->setup.nemeses[number];

	if (nemesis->weather == WEATHER_STEADY || state->stretch--)
		return;
	uint32_t n = state->stretches++;

	state->rate =
		rates[choose_below(&world->choices, draw_address(number, DRAW_WEATHER, 0, n), 4)];
	state->stretch = STRETCH_LEAST + choose_below(&world->choices,
						      draw_address(number, DRAW_STRETCH, 0, n),
						      STRETCH_MOST - STRETCH_LEAST + 1);
	state->stretch = state->stretch * (state->rate ? state->rate : 1) - 1;
}

static void schedule_next(struct world *world, unsigned number, nanoseconds after)
{
	const struct faults *faults = world->faults;
	const struct nemesis_state *state = &faults->nemeses[number];
	const struct nemesis *nemesis = &faults->setup.nemeses[number];
	nanoseconds pause = choose_duration(&world->choices,
					    draw_address(number, DRAW_INTERVAL, 0, state->draws),
					    &nemesis->every) /
			    (state->rate ? state->rate : 1);

	if (pause < MILLISECOND)
		pause = MILLISECOND;
	if (after + pause <= nemesis->between[1])
		faults_schedule_draw(world, after + pause, number);
}

/* ---- Whom ------------------------------------------------------------------------------------ */

static void add_item(struct target *target, enum target_kind kind, endpoint_t endpoint)
{
	target->item[target->count++] = (struct target_item){(uint16_t)kind, endpoint, 0};
}

static void aim_at_a_role(struct world *world, unsigned number, uint32_t draw,
			  struct target *target)
{
	static const enum target_kind roles[] = {TARGET_LEADER, TARGET_FOLLOWER, TARGET_RANDOM,
						 TARGET_RANDOM_MINORITY, TARGET_ALL};
	uint32_t role = choose_below(&world->choices, draw_address(number, DRAW_ROLE, 0, draw),
				     sizeof(roles) / sizeof(roles[0]));

	add_item(target, roles[role], 0);
}

static bool takes_all(const struct target *target)
{
	for (unsigned i = 0; i < target->count; i++)
		if (target->item[i].kind == TARGET_ALL)
			return true;
	return false;
}

/* Gives each node of the group, or each server, a part in random order. Many nodes share parts. */
static void line_up(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	const struct faults *faults = world->faults;
	uint64_t left = faults_hit_servers(world) ? set_everyone(world)
						  : world_members(world, faults->setup.group);

	for (uint32_t place = 0; left; place++) {
		uint64_t next = set_choose(
			world, draw_address(number, DRAW_ORDER, 0, draw * PROCESSES_MAX + place),
			left, 1);

		add_item(&fault->part[place % FAULT_PARTS_MAX], TARGET_ENDPOINT,
			 (endpoint_t)lowest_bit(next));
		if (fault->part_count < FAULT_PARTS_MAX)
			fault->part_count++;
		left &= ~next;
	}
}

/* True with that probability. A probability of 0 makes no random choice. */
static bool happens(struct world *world, address_t address, probability_t chance)
{
	return chance && choose_chance(&world->choices, address, chance);
}

/* The first part gets c1 and the last part c2, so that both have a client. A part can name only
 * TARGET_ITEMS_MAX endpoints, and further clients keep all their links. */
static void split_clients(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	for (unsigned i = 0; i < world->client_count && i + world->process_count < TARGET_ITEMS_MAX;
	     i++) {
		uint32_t part = i < 2 ? i * (fault->part_count - 1)
				      : choose_below(
						&world->choices,
						draw_address(number, DRAW_CLIENT_PART, i, draw),
						fault->part_count);

		add_item(&fault->part[part], TARGET_ENDPOINT, (endpoint_t)(CLIENT_FIRST + i));
	}
}

/* Clients keep all their links, are in one of the parts, or are split among the parts. */
void nemesis_place_clients(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	const struct faults *faults = world->faults;

	if (happens(world, draw_address(number, DRAW_SPLIT, 0, draw),
		    faults->setup.nemeses[number].split_clients)) {
		split_clients(world, number, draw, fault);
		return;
	}
	uint32_t part = choose_below(&world->choices, draw_address(number, DRAW_CLIENTS, 0, draw),
				     2 * fault->part_count);

	if (part < fault->part_count && !world->setup->traits.spares_clients)
		add_item(&fault->part[part], TARGET_CLIENTS, 0);
}

static void aim_at_parts(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	if (fault->kind == FAULT_RING || fault->kind == FAULT_CHAIN) {
		fault->part[0] = (struct target){0};
		fault->part_count = 0;
		line_up(world, number, draw, fault);
		nemesis_place_clients(world, number, draw, fault);
		return;
	}
	if (takes_all(&fault->part[0]))
		fault->part[0] = (struct target){1, {{TARGET_RANDOM_MINORITY, 0, 0}}};
	fault->part_count = fault_kinds[fault->kind].parts_min;
	for (unsigned part = 1; part + 1 < fault->part_count; part++)
		add_item(&fault->part[part], TARGET_RANDOM_MINORITY, 0);
	add_item(&fault->part[fault->part_count - 1], TARGET_REST, 0);
	nemesis_place_clients(world, number, draw, fault);
}

/* Selects the links between the target and one node, or all other nodes and perhaps the clients. */
static void aim_at_links(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	const struct faults *faults = world->faults;
	uint32_t direction = faults->setup.nemeses[number].direction;
	struct target *others = &fault->part[1];

	if (direction == DIRECTION_RANDOM)
		direction = DIRECTION_OUTBOUND +
			    choose_below(&world->choices, draw_address(number, DRAW_WAY, 0, draw), 3);
	fault->part_count = 2;
	if (happens(world, draw_address(number, DRAW_SINGLE_LINK, 0, draw),
		    faults->setup.nemeses[number].single_link)) {
		if (takes_all(&fault->part[0]))
			fault->part[0] = (struct target){1, {{TARGET_RANDOM, 0, 0}}};
		add_item(others, TARGET_RANDOM, 0);
	} else {
		add_item(others, takes_all(&fault->part[0]) ? TARGET_ALL : TARGET_REST, 0);
		if (choose_below(&world->choices, draw_address(number, DRAW_CLIENTS, 0, draw), 2) &&
		    !fault_kinds[fault->kind].spares_clients &&
		    !world->setup->traits.spares_clients)
			add_item(others, TARGET_CLIENTS, 0);
	}
	fault->both_ways = direction == DIRECTION_BOTH;
	if (direction == DIRECTION_INBOUND) {
		struct target from = fault->part[0];

		fault->part[0] = *others;
		*others = from;
	}
}

/* At a point, the peer may be any node, because the call determines the connection. */
static void aim_at_connection(const struct nemesis *nemesis, struct fault *fault)
{
	if (takes_all(&fault->part[0]))
		fault->part[0] = (struct target){1, {{TARGET_RANDOM, 0, 0}}};
	add_item(&fault->part[1], nemesis->after.kind == TRIGGER_CALL ? TARGET_REST : TARGET_RANDOM, 0);
	fault->part_count = 2;
	fault->both_ways = true;
}

/* Who is alone has links to clients, and no others. */
static void aim_at_clients_links(struct fault *fault)
{
	bool spared = fault_kinds[fault->kind].spares_clients;

	fault->part_count = 2;
	fault->both_ways = true;
	add_item(&fault->part[1], spared ? TARGET_REST : TARGET_CLIENTS, 0);
}

/* Sets the first part: `nodes`, or else the nemesis's target, or else a random role. */
static void aim_at_nodes(struct world *world, unsigned number, uint32_t draw, uint64_t nodes,
			 struct fault *fault)
{
	const struct faults *faults = world->faults;
	const struct target *own = &faults->setup.nemeses[number].target;
	struct target *target = &fault->part[0];
	/* If a trigger or burst suggests nodes, half of the power cuts affect only those. */
	bool whole = fault->kind == FAULT_POWER_CUT && !own->count &&
		     (!nodes ||
		      choose_below(&world->choices, draw_address(number, DRAW_ROLE, 0, draw), 2));

	if (whole || nodes == set_everyone(world)) {
		add_item(target, TARGET_ALL, 0);
	} else if (nodes) {
		for (; nodes; nodes &= nodes - 1)
			add_item(target, TARGET_ENDPOINT, (endpoint_t)lowest_bit(nodes));
	} else if (own->count) {
		*target = *own;
	} else {
		aim_at_a_role(world, number, draw, target);
	}
}

static void aim(struct world *world, unsigned number, uint32_t draw, uint64_t nodes,
		struct fault *fault)
{
	const struct faults *faults = world->faults;
	enum fault_shape shape = fault_kinds[fault->kind].shape;

	fault->part_count = 1;
	aim_at_nodes(world, number, draw, nodes, fault);
	if (shape == FAULT_ON_PROCESSES)
		return;
	if (world->process_count == 1)
		aim_at_clients_links(fault);
	else if (fault_has(fault->kind, FAULT_ON_CONNECTION))
		aim_at_connection(&faults->setup.nemeses[number], fault);
	else if (shape == FAULT_ON_PARTS)
		aim_at_parts(world, number, draw, fault);
	else
		aim_at_links(world, number, draw, fault);
}

/* ---- One fault ------------------------------------------------------------------------------- */

/* False where there is no amount that the protocol survives. */
static bool draw_amount(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	const struct faults *faults = world->faults;
	const struct fault_kind *kind = &fault_kinds[fault->kind];
	struct distribution above = {.kind = UNIFORM};
	int64_t amounts[2];

	if (kind->amount == AMOUNT_NONE)
		return true;
	if (nemesis_fails_call(&faults->setup.nemeses[number], fault->kind)) {
		fault->amount = (int64_t)PROBABILITY_ONE;
		return true;
	}
	if (faults->setup.nemeses[number].amounts == AMOUNTS_WIDE &&
	    kind->amount != AMOUNT_CHOICE && kind->amount != AMOUNT_COUNT)
		return amounts_sample_wide(world, number, draw, fault);
	if (!budget_amounts(world, kind, &faults->setup.nemeses[number], amounts))
		return false;
	above.b = amounts[1] - amounts[0];
	fault->amount = amounts[0] + choose_duration(&world->choices,
						     draw_address(number, DRAW_AMOUNT,
								  (unsigned)fault->kind, draw),
						     &above);
	if (fault->amount > amounts[1])
		fault->amount = amounts[1]; /* a source may say anything */
	if (kind->amount == AMOUNT_DURATION)
		fault->amount -= fault->amount % MILLISECOND; /* as a person would say it */
	return true;
}

/* Is the message type unused with the options of every group that has it? */
static bool is_unused(const struct world *world, const char *type)
{
	for (unsigned i = 0; i < world->group_count; i++) {
		unsigned sort = message_sort_named(world->groups[i].protocol, type);

		if (sort < MESSAGE_SORTS && !(world->groups[i].unused_messages >> sort & 1))
			return false;
	}
	return true;
}

static unsigned remove_unused(const struct world *world, const char **types, unsigned count)
{
	unsigned kept = 0;

	for (unsigned i = 0; i < count; i++)
		if (!is_unused(world, types[i]))
			types[kept++] = types[i];
	return kept;
}

bool nemesis_sample_type(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	const char *types[GROUPS_MAX * MESSAGE_TYPES_MAX + MESSAGE_KINDS];
	unsigned count = 0;

	for (unsigned group = 0; group < world->group_count && fault_meets(fault, 0); group++)
		count = message_names_add(world->groups[group].protocol, types, count);
	count = remove_unused(world, types, count);
	for (unsigned kind = MESSAGE_REQUEST; kind < MESSAGE_KINDS; kind++)
		if (fault_meets(fault, MESSAGE_TYPES_MAX + kind))
			types[count++] = message_sort_name(world->groups[0].protocol,
							   MESSAGE_TYPES_MAX + kind);
	if (!count)
		return false;
	fault->type = types[choose_below(&world->choices, draw_address(number, DRAW_TYPE, 0, draw),
					 count)];
	return true;
}

/* Samples the message type or the buggify point if the kind requires one. */
static bool draw_type(struct world *world, unsigned number, uint32_t draw, struct fault *fault)
{
	if (fault->kind == FAULT_BUGGIFY) {
		fault->type = buggify_random_point(world, draw_address(number, DRAW_TYPE, 0, draw));
		return fault->type != NULL;
	}
	return !fault_kinds[fault->kind].typed || nemesis_sample_type(world, number, draw, fault);
}

bool nemesis_fire(struct world *world, unsigned number, uint32_t draw, struct fault *fault,
		  uint32_t repetition)
{
	struct faults *faults = world->faults;
	const struct nemesis *nemesis = &faults->setup.nemeses[number];
	struct nemesis_state *state = &faults->nemeses[number];
	bool ends = fault->kind != FAULT_CRASH || nemesis->beyond_model || !budget_for_good(world);

	if (nemesis->limit && state->injected == nemesis->limit)
		return false;
	if (fault->kind == FAULT_STALL && pauses_are_quiet(world))
		return false;
	if (fault_kinds[fault->kind].lasts && ends && !fault->lasts)
		fault->lasts = 1 + choose_duration(&world->choices,
						   draw_address(number, DRAW_LASTS, 0, draw),
						   &nemesis->lasts);
	if (fault->kind == FAULT_STALL && !nemesis->beyond_model && budget_shortens_stalls(world))
		fault->lasts = fault->lasts < BRIEF_STALL_MAX ? fault->lasts : BRIEF_STALL_MAX;
	if (!faults_fire_now(world, FAULTS_MAX + number, draw * PROCESSES_MAX, repetition, fault))
		return false;
	state->injected++;
	if (nemesis->until.kind)
		triggers_arm_until(world, number, draw);
	return true;
}

bool nemesis_inject(struct world *world, unsigned number, uint32_t draw, uint64_t kinds,
		    uint64_t nodes)
{
	const struct faults *faults = world->faults;
	struct fault fault = {.at = world->now};

	fault.kind = draw_kind(world, number, kinds, DRAW_KIND, draw);
	if (fault.kind == FAULT_PARTITION && faults->setup.nemeses[number].shapes == SHAPES_JEPSEN)
		return shapes_inject(world, number, draw);
	aim(world, number, draw, nodes, &fault);
	if (fault.kind == FAULT_RUN &&
	    !commands_sample(world, number, draw,
			     nodes || faults->setup.nemeses[number].target.count, &fault))
		return false;
	return draw_type(world, number, draw, &fault) && draw_amount(world, number, draw, &fault) &&
	       (fault.kind != FAULT_UPGRADE || upgrades_aim(world, number, draw, &fault)) &&
	       nemesis_fire(world, number, draw, &fault, 0);
}

bool nemesis_draws_stall(struct world *world, unsigned number, uint32_t draw)
{
	const struct faults *faults = world->faults;
	uint64_t kinds = faults->nemeses[number].kinds;

	return kinds >> FAULT_STALL & 1 && draw_kind(world, number, kinds, DRAW_KIND, draw) == FAULT_STALL;
}

bool nemesis_can_inject(struct world *world, unsigned number, uint32_t draw, uint64_t nodes)
{
	struct faults *faults = world->faults;

	faults->dry_run = DRY_RUN;
	nemesis_inject(world, number, draw, faults->nemeses[number].kinds, nodes);
	bool passed = faults->dry_run == DRY_RUN_PASSED;

	faults->dry_run = NO_DRY_RUN;
	return passed;
}

/* One injection attempt: now, or after the nemesis's trigger. Returns whether a fault started. */
static bool draw_fault(struct world *world, unsigned number, uint32_t draw)
{
	const struct faults *faults = world->faults;

	if (!faults->setup.nemeses[number].after.kind)
		return compound_start(world, number, draw, 0);
	triggers_arm_after(world, number, draw);
	return false;
}

bool nemesis_due(struct world *world, unsigned number)
{
	struct faults *faults = world->faults;
	struct nemesis_state *state = &faults->nemeses[number];
	uint32_t draw = state->draws++;
	address_t fires = draw_address(number, DRAW_FIRES, 0, draw);

	look_at_the_sky(world, number);
	schedule_next(world, number, world->now);
	return state->rate && choose_chance(&world->choices, fires, PROBABILITY_ONE) &&
	       draw_fault(world, number, draw);
}

bool nemesis_after_election(struct world *world, unsigned number)
{
	struct faults *faults = world->faults;
	struct nemesis_state *state = &faults->nemeses[number];
	address_t address = draw_address(number, DRAW_AFTER_ELECTION, 0,
					 (uint32_t)world->elections);

	/* A transfer causes the next election, so on a fast network this could repeat without end.
	 */
	if (faults->count >= FAULTS_OF_A_RUN_MAX / 2)
		return false;
	return choose_chance(&world->choices, address,
			     faults->setup.nemeses[number].after_election) &&
	       draw_fault(world, number, state->draws++);
}

/* ---- Where it is worth it -------------------------------------------------------------------- */

/* Returns whether the run is in a new abstract state. Only an event can change that state. */
static bool is_news(struct world *world)
{
	struct faults *faults = world->faults;

	if (faults->glanced == world->events + 1)
		return false;
	faults->glanced = world->events + 1;
	uint32_t now = situation(world) % (MET_MAX * 64);
	uint64_t bit = (uint64_t)1 << now % 64, *word = &faults->met[now / 64];
	bool new = !(*word & bit);

	*word |= bit;
	return new;
}

/* A fault at a random time mostly finds the cluster in its steady state. The guided nemeses
 * therefore take turns to check for a new state, and inject an extra fault in a few of those. */
bool nemeses_glance(struct world *world)
{
	enum { EVERY = 2 * MILLISECOND, ONE_IN = 25 };
	struct faults *faults = world->faults;
	uint32_t glance = faults->glances++;
	unsigned number = faults->guided[glance % faults->guided_count];
	address_t strikes = draw_address(number, DRAW_STRIKES, 0, glance);
	bool injects = is_news(world) && faults->nemeses[number].kinds &&
		       choose_chance(&world->choices, strikes, PROBABILITY_ONE / ONE_IN);
	nanoseconds skipped = 0;

	/* Nothing changes before the next queued item, unless a choice source reorders the queue. */
	if (!injects && !world->choices.source && world->queue.count &&
	    queue_next_time(&world->queue) > world->now)
		skipped = (queue_next_time(&world->queue) - world->now - 1) / EVERY;
	faults->glances += (uint32_t)skipped;
	faults_schedule_glance(world, world->now + (skipped + 1) * EVERY);
	return injects && draw_fault(world, number, faults->nemeses[number].draws++);
}

void nemeses_begin(struct world *world)
{
	struct faults *faults = world->faults;
	unsigned count = faults->setup.nemesis_count;

	assert(count <= NEMESES_MAX + OPERATORS_MAX);
	if (count)
		faults->nemeses = world_take(world, count * sizeof(*faults->nemeses));
	for (unsigned i = 0; i < count && faults->setup.guided; i++)
		if (!faults->setup.nemeses[i].aimed)
			faults->guided[faults->guided_count++] = (uint8_t)i;
	if (faults->guided_count)
		faults_schedule_glance(world, 0);
	for (unsigned i = 0; i < count; i++) {
		struct nemesis_state *state = &faults->nemeses[i];
		nanoseconds begins = faults->setup.nemeses[i].between[0];

		state->kinds = draw_members(world, i);
		state->rate = 1;
		if (state->kinds && !watches_start_at_boot(&faults->setup.nemeses[i]))
			schedule_next(world, i, begins);
	}
}
