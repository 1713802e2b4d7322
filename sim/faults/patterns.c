/*
 * Fault patterns: sequences of faults that follow a cluster through its elections.
 *
 * Independent faults rarely form such a sequence. A pattern is a table of steps. One pass through
 * it is an episode, which samples its nodes and one of the table's variants. Each step is an event
 * of its own and injects at most one ordinary fault, so a scenario that lists those faults gives
 * the same run. A step whose fault is outside the fault model is skipped.
 */
#include "sim/faults/steps.h"
#include "sim/world/guard/contract.h"

const char *const fault_pattern_names[] = {[PATTERN_NONE] = "none",
					   [PATTERN_REELECTION] = "reelection",
					   [PATTERN_LATE_MESSAGE] = "late_message",
					   [PATTERN_UNACKNOWLEDGED] = "unacknowledged",
					   [PATTERN_QUICK_RESTART] = "quick_restart",
					   [PATTERN_RESTART_IN_FLIGHT] = "restart_in_flight",
					   [PATTERN_HANDOVER] = "handover",
					   [PATTERN_REPLAYED_ROUND] = "replayed_round",
					   [PATTERN_RECONFIGURATION] = "reconfiguration",
					   [PATTERN_CLOCK_FAILOVER] = "clock_failover",
					   [FAULT_PATTERNS] = NULL};

/* ---- The tables ------------------------------------------------------------------------------ */

/* Variants, as bits. A step without any belongs to all of them. */
enum { A = 1, B = 2, C = 4, D = 8, VARIANTS = 4 };

/* clang-format off */

/* The leader is deposed while it is with some followers. It rejoins, and they stay behind. Then it
 * is elected again, or one of them is. In C and D, its old messages reach them late. */
static const struct step reelection[] = {
	{INJECT, FAULT_HOLD, .from = FIRST, .to = PARTNERS, .slot = 2, .only = C | D, .share = 40},
	{INJECT, FAULT_HOLD, .from = PARTNERS, .to = FIRST, .slot = 3, .only = C | D, .share = 50},
	{WAIT_SOME, .only = C | D},
	{INJECT, FAULT_PARTITION, .from = MINORITY},
	{CHANGE, .from = ANY, .percent = 25},
	{.action = WAIT_ELECTION}, {.action = WAIT_SOME}, {.action = WAIT_SHORT},
	{INJECT, FAULT_CUT, .from = PARTNERS, .to = OTHERS, .slot = 1, .both_ways = true},
	{.action = END}, {WAIT_SOME, .only = A | B}, {.action = WAIT_BRIEF},
	{END, .slot = 3}, {.action = WAIT_SHORT}, {.action = WAIT_SHORT}, {END, .slot = 2},
	{.action = WAIT_SOME},
	{INJECT, FAULT_TRANSFER, .from = FIRST, .only = A},
	{INJECT, FAULT_ISOLATE, .from = SUCCESSOR, .only = B | C | D},
	{END, .slot = 1, .only = B | C | D},
	{INJECT, FAULT_BRIDGE, .from = FIRST, .slot = 2, .only = B | C},
	{INJECT, FAULT_BRIDGE, .from = PARTNERS, .slot = 2, .only = D},
	{.action = WAIT_ELECTION}, {.action = WAIT_SHORT},
	{CHANGE, .from = ANY, .percent = 40},
	{.action = WAIT_SOME},
	{.action = FINISH},
};

/* Some messages are kept during one to three failovers. They arrive when a deposed leader has just
 * got its links back, or in B when its successor has just been elected. */
static const struct step late_message[] = {
	{INJECT, FAULT_HOLD, .from = ALL_NODES, .to = ALL_NODES, .slot = 2, .only = A, .share = 30, .typed = true},
	{INJECT, FAULT_HOLD, .from = ALL_NODES, .to = ALL_NODES, .slot = 2, .only = B, .share = 5},
	{INJECT, FAULT_REPLAY, .from = ALL_NODES, .to = ALL_NODES, .slot = 2, .only = C | D, .typed = true},
	{INJECT, FAULT_REPLAY, .from = ALL_NODES, .to = ALL_NODES, .slot = 3, .only = C | D, .typed = true},
	{.action = WAIT_SOME},
	{INJECT, FAULT_PARTITION, .from = MINORITY},
	{.action = WAIT_ELECTION}, {.action = WAIT_SOME}, {END, .percent = 85}, {.action = WAIT_SOME}, {.action = END},
	{.action = RECAST},
	{INJECT, FAULT_PARTITION, .from = MINORITY, .only = B | D},
	{WAIT_ELECTION, .only = B | D}, {WAIT_SOME, .only = B | D}, {.action = END}, {WAIT_SOME, .only = B | D},
	{.action = RECAST},
	{INJECT, FAULT_PARTITION, .from = MINORITY},
	{.action = WAIT_ELECTION},
	{.action = WAIT_SHORT}, {WAIT_SOME, .only = A | C | D},
	{INJECT, FAULT_CUT, .from = PARTNERS, .to = OTHERS, .slot = 1, .percent = 60, .both_ways = true},
	{.action = END}, {END, .slot = 2}, {END, .slot = 3},
	{.action = WAIT_SOME},
	{.action = FINISH},
};

/* The cluster changes while a node waits for acknowledgements. In A and B they are late, in C the
 * requests are, and in D one type of message is. Then the node may be deposed before they arrive. */
static const struct step unacknowledged[] = {
	{INJECT, FAULT_HOLD, .from = PEERS, .to = FIRST, .slot = 2, .only = A | B},
	{INJECT, FAULT_HOLD, .from = FIRST, .to = PEERS, .slot = 2, .only = C},
	{INJECT, FAULT_HOLD, .from = ALL_NODES, .to = ALL_NODES, .slot = 2, .only = D, .typed = true},
	{.action = WAIT_SHORT}, {WAIT_SOME, .percent = 40},
	{CHANGE, .from = ANY, .only = A | C | D},
	{.action = WAIT_SHORT}, {WAIT_SOME, .only = A | D, .percent = 50},
	{END, .slot = 2, .only = A, .percent = 60},
	{INJECT, FAULT_CUT, .from = FIRST, .to = PEERS, .slot = 1, .only = A | B | D},
	{INJECT, FAULT_PARTITION, .from = FIRST, .only = B},
	{CHANGE, .from = FIRST, .only = B, .percent = 60},
	{.action = WAIT_ELECTION}, {WAIT_SHORT, .percent = 50},
	{CHANGE, .from = ANY, .only = B | C | D, .percent = 60},
	{.action = WAIT_SOME},
	{.action = END}, {END, .slot = 2},
	{WAIT_SOME, .percent = 50}, {.action = WAIT_SHORT},
	{.action = FINISH},
};

/* Followers restart at once, and the leader cannot remind them of their promises. Except in D, some
 * of them have been campaigning, and their requests arrive right after the restart. */
static const struct step quick_restart[] = {
	{INJECT, FAULT_CUT, .from = FIRST, .to = PARTNERS, .slot = 1, .only = A | B | C},
	{INJECT, FAULT_HOLD, .from = PARTNERS, .to = OTHERS, .slot = 2, .only = A | B},
	{WAIT_LONG, .only = A | B | C}, {WAIT_SOME, .only = A | B | C},
	{INJECT, FAULT_PARTITION, .from = FIRST},
	{INJECT, FAULT_POWER_CUT, .from = OTHERS, .only = A | C, .percent = 85},
	{INJECT, FAULT_POWER_CUT, .from = FOLLOWERS, .only = D},
	{CHANGE, .from = FIRST, .only = B},
	{.action = WAIT_SHORT},
	{END, .slot = 2},
	{.action = WAIT_ELECTION}, {.action = WAIT_LONG},
	{.action = FINISH},
};

/* A node restarts while its messages are in flight, or in C and D while messages to it are. */
static const struct step restart_in_flight[] = {
	{INJECT, FAULT_HOLD, .from = FIRST, .to = PARTNERS, .only = A | B},
	{INJECT, FAULT_HOLD, .from = PEERS, .to = FIRST, .only = C},
	{INJECT, FAULT_REPLAY, .from = PEERS, .to = FIRST, .only = D},
	{.action = WAIT_SHORT}, {WAIT_SOME, .percent = 60},
	{INJECT, FAULT_POWER_CUT, .from = FIRST},
	{.action = WAIT_SHORT}, {.action = WAIT_SOME}, {WAIT_LONG, .only = B},
	{.action = FINISH},
};

/* The leader transfers its role while it hears from no voter, so two nodes lead without any timeout.
 * In B and C, old acknowledgements reach it after its successor has committed. In D the transfer
 * comes first, for a leader that waits until its heir has caught up. */
static const struct step handover[] = {
	{.action = IF_LEADS},
	{INJECT, FAULT_TRANSFER, .from = HEIR, .only = D},
	{WAIT_SHORT, .only = D},
	{INJECT, FAULT_CUT, .from = VOTERS, .to = UNAWARE, .only = A | D},
	{INJECT, FAULT_DELAY, .from = VOTERS, .to = UNAWARE, .only = B | C},
	{WAIT_SHORT, .only = C},
	{INJECT, FAULT_TRANSFER, .from = HEIR, .only = A | B | C},
	{.action = WAIT_LONG}, {WAIT_SOME, .only = B | C},
	{.action = FINISH},
};

/* The leader hears nothing while new requests queue up. Then it gets copies of earlier requests, and
 * of the replies that completed them. In A and B it has transferred its role meanwhile. In C and D
 * the others elect a leader, and in D a pause keeps the old one from stepping down. */
static const struct step replayed_round[] = {
	{.action = IF_LEADS},
	{INJECT, FAULT_REPLAY, .from = PEERS, .to = FIRST, .slot = 2},
	{.action = WAIT_LONG},
	{INJECT, FAULT_CUT, .from = PEERS, .to = FIRST},
	{INJECT, FAULT_TRANSFER, .from = HEIR, .only = A | B},
	{INJECT, FAULT_CUT, .from = FIRST, .to = PEERS, .slot = 1, .only = C},
	{INJECT, FAULT_PAUSE, .from = FIRST, .slot = 1, .only = D},
	{WAIT_ELECTION, .only = C | D}, {.action = WAIT_SOME},
	{END, .slot = 1}, {.action = WAIT_BRIEF},
	{.action = FINISH},
};

/* The wall clocks of the other nodes jump ahead after the leader is cut off, so a promise that they
 * time by those clocks ends early. In D, some of them are already campaigning. */
static const struct step clock_failover[] = {
	{.action = IF_LEADS},
	{INJECT, FAULT_CUT, .from = FIRST, .to = PARTNERS, .slot = 1, .only = D},
	{WAIT_LONG, .only = D},
	{INJECT, FAULT_CUT, .from = FIRST, .to = PEERS, .both_ways = true},
	{.action = WAIT_SHORT}, {WAIT_SOME, .only = C},
	{INJECT, FAULT_CLOCK_JUMP, .from = PEERS},
	{.action = WAIT_ELECTION}, {.action = WAIT_LONG},
	{.action = FINISH},
};

/* clang-format on */

static const struct step *const tables[FAULT_PATTERNS] = {
	[PATTERN_REELECTION] = reelection,
	[PATTERN_LATE_MESSAGE] = late_message,
	[PATTERN_UNACKNOWLEDGED] = unacknowledged,
	[PATTERN_QUICK_RESTART] = quick_restart,
	[PATTERN_RESTART_IN_FLIGHT] = restart_in_flight,
	[PATTERN_HANDOVER] = handover,
	[PATTERN_REPLAYED_ROUND] = replayed_round,
	[PATTERN_RECONFIGURATION] = changes_steps,
	[PATTERN_CLOCK_FAILOVER] = clock_failover};

/* ---- Roles ----------------------------------------------------------------------------------- */

/* The state of one step. */
struct turn {
	struct world *world;
	unsigned number; /* Of the nemesis. */
	const struct nemesis *nemesis;
	struct episode *episode;
	uint32_t draw;
};

enum {
	CHOOSE_GROUP,
	CHOOSE_FIRST,
	CHOOSE_COUNT,
	CHOOSE_PARTNERS,
	CHOOSE_VARIANT,
	CHOOSE_STEP,
	CHOOSE_ROLE
};

static struct turn turn_of(struct world *world, unsigned number, uint32_t draw)
{
	struct faults *faults = world->faults;

	return (struct turn){world, number, &faults->setup.nemeses[number],
			     &faults->nemeses[number].episode, draw};
}

static address_t address_of(const struct turn *turn, unsigned choice)
{
	return draw_address(turn->number, DRAW_PATTERN, choice, turn->draw * PROCESSES_MAX);
}

static uint32_t below(const struct turn *turn, unsigned choice, uint32_t bound)
{
	return choose_below(&turn->world->choices, address_of(turn, choice), bound);
}

static bool has_elections(const struct turn *turn)
{
	return protocol_has_leader(turn->world->groups[turn->episode->group].protocol);
}

static uint64_t leader_set(const struct turn *turn)
{
	process_id leader = world_leader(turn->world, turn->episode->group);

	return leader == NO_PROCESS ? 0 : (uint64_t)1 << leader;
}

/* Chooses FIRST, unless `first` names it, and PARTNERS. Returns false if there is no leader. */
static bool cast(const struct turn *turn, uint64_t first)
{
	struct world *world = turn->world;
	struct episode *episode = turn->episode;
	uint64_t members = world_members(world, episode->group);
	unsigned minority = world_minority(world, episode->group);

	if (!first)
		first = has_elections(turn)
				? leader_set(turn)
				: set_choose(world, address_of(turn, CHOOSE_FIRST), members, 1);
	if (!first)
		return false;
	unsigned count = minority > 2 ? 1 + below(turn, CHOOSE_COUNT, minority - 1) : 1;

	episode->first = set_machines(world, first);
	episode->partners = set_machines(world, set_choose(world, address_of(turn, CHOOSE_PARTNERS),
							   members & ~episode->first, count));
	episode->old_voters = world->groups[episode->group].voters.set;
	episode->applied = world_process(world, (process_id)lowest_bit(first))->applied;
	return true;
}

static uint64_t nodes_of(const struct turn *turn, enum role role)
{
	struct world *world = turn->world;
	const struct episode *episode = turn->episode;
	uint64_t peers = set_everyone(world) & ~episode->first;
	uint64_t both = episode->first | episode->partners;
	uint64_t voters = peers & world->groups[episode->group].voters.set;
	uint64_t heirs = voters & episode->partners ? voters & episode->partners : voters;

	switch (role) {
	case FIRST: return episode->first;
	case PARTNERS: return episode->partners;
	case MINORITY:
		return world_can_decide(world, episode->group, set_everyone(world) & ~both)
			       ? both
			       : episode->first;
	case OTHERS: return peers & ~episode->partners;
	case PEERS: return peers;
	case FOLLOWERS: return peers & world_members(world, episode->group);
	case SUCCESSOR: return peers & leader_set(turn);
	case VOTERS: return voters;
	case HEIR: return heirs & -heirs;
	case UNAWARE: return world_members(world, episode->group) & ~voters;
	case ALL_NODES: return set_everyone(world);
	case NO_PARTNER: return set_everyone(world) & ~episode->partners;
	case ANY: return 0;
	default: return changes_nodes(world, episode, role, address_of(turn, CHOOSE_ROLE));
	}
}

static void select_partner(const struct turn *turn, enum role role)
{
	const uint64_t nodes = nodes_of(turn, role);
	const address_t address = address_of(turn, CHOOSE_PARTNERS);

	if (nodes)
		turn->episode->partners = set_machines(turn->world,
						       set_choose(turn->world, address, nodes, 1));
}

/* ---- Faults ---------------------------------------------------------------------------------- */

static void add_nodes(struct target *target, uint64_t nodes)
{
	for (; nodes; nodes &= nodes - 1)
		target->item[target->count++] = (struct target_item){
			TARGET_ENDPOINT, (endpoint_t)lowest_bit(nodes), 0};
}

/* Gives each other machine a part of its own, so that only `nodes` can reach a quorum. */
static void add_spokes(const struct turn *turn, uint64_t nodes, struct fault *fault)
{
	uint64_t left = set_everyone(turn->world) & ~nodes;

	for (unsigned i = 0; left; i++) {
		uint64_t machine = set_machines(turn->world, left & -left);

		add_nodes(&fault->part[1 + i % (FAULT_PARTS_MAX - 1)], machine);
		fault->part_count += fault->part_count < FAULT_PARTS_MAX;
		left &= ~machine;
	}
}

/* Returns false if the cluster has no nodes for some part of the fault. */
static bool aim(const struct turn *turn, const struct step *step, struct fault *fault)
{
	uint64_t from = nodes_of(turn, step->from), to = nodes_of(turn, step->to);

	if (step->kind == FAULT_POWER_CUT)
		from &= world_members(turn->world, turn->episode->group);
	if (step->kind == FAULT_PARTITION)
		to = set_everyone(turn->world) & ~from;
	fault->part_count = to ? 2 : 1;
	add_nodes(&fault->part[0], from);
	add_nodes(&fault->part[1], to);
	if (step->kind == FAULT_BRIDGE)
		add_spokes(turn, from, fault);
	if (!from || fault->part_count < fault_kinds[step->kind].parts_min)
		return false;
	if (step->kind == FAULT_PARTITION)
		nemesis_place_clients(turn->world, turn->number, turn->draw, fault);
	return to || fault_kinds[step->kind].shape != FAULT_ON_LINKS;
}

static nanoseconds sample_pause(const struct turn *turn, const struct distribution *pause)
{
	return choose_duration(&turn->world->choices,
			       draw_address(turn->number, DRAW_WAIT, 0, turn->draw), pause);
}

/* Connections cannot hold messages, but a delay of all of them has a similar effect. */
static bool holds_by_delay(const struct turn *turn, const struct step *step)
{
	return step->kind == FAULT_HOLD && turn->world->setup->connections && !step->share &&
	       !step->typed;
}

static bool inject(const struct turn *turn, const struct step *step)
{
	const nanoseconds until_ended = INT64_C(1000) * 3600 * 1000000000; /* The longest run. */
	const struct fault_kind *kind = &fault_kinds[step->kind];
	struct world *world = turn->world;
	const struct faults *faults = world->faults;
	struct fault fault = {.kind = step->kind,
			      .at = world->now,
			      .amount = kind->amount_fallback,
			      .both_ways = step->both_ways};

	if (step->share)
		fault.amount = ((int64_t)PROBABILITY_ONE * step->share + 50) / 100;
	if (holds_by_delay(turn, step))
		fault.kind = FAULT_DELAY;
	if (fault.kind == FAULT_DELAY)
		fault.amount = 1 + sample_pause(turn, &turn->nemesis->lasts) %
					   fault_kinds[FAULT_DELAY].amount_max;
	if (!(budget_kinds(world, turn->nemesis) >> fault.kind & 1) || !aim(turn, step, &fault) ||
	    (step->typed && !nemesis_sample_type(world, turn->number, turn->draw, &fault)) ||
	    (fault_asks_leader(step->kind) && turn->episode->group != faults->setup.group))
		return false;
	bool ends_itself = !kind->lasts || step->kind == FAULT_POWER_CUT;

	if (kind->lasts)
		fault.lasts = ends_itself ? 1 + sample_pause(turn, &turn->nemesis->wait) / 8
					  : until_ended;
	if (!nemesis_fire(world, turn->number, turn->draw, &fault, 0))
		return false;
	if (!ends_itself) {
		assert(!turn->episode->slots[step->slot]);
		turn->episode->slots[step->slot] = faults_count(world);
	}
	return true;
}

/* Records a request for the conditions of later steps. If it has fired, it is the latest fault. */
static void note_request(const struct turn *turn, enum fault_number kind, bool fired)
{
	const struct world *world = turn->world;
	const uint64_t nodes = fired ? faults_part(world, faults_count(world) - 1, 0)->processes
				     : 0;

	if (kind == FAULT_TRANSFER)
		turn->episode->heir = nodes;
	else
		turn->episode->new_voters = nodes;
	turn->episode->compacted = turn->episode->was_joint = false;
}

static void end_slot(const struct turn *turn, unsigned slot)
{
	assert(slot < EPISODE_SLOTS);
	unsigned *fault = &turn->episode->slots[slot];

	if (*fault)
		compound_end_early(turn->world, *fault - 1);
	*fault = 0;
}

/* ---- Steps ----------------------------------------------------------------------------------- */

static void continue_after(const struct turn *turn, nanoseconds pause)
{
	struct world *world = turn->world;

	turn->episode->due = compound_free_time(world, world->now + (pause ? pause : 1));
	faults_schedule_step(world, turn->episode->due, turn->number);
}

/* Returns the time until the next step. */
static nanoseconds pause_of(const struct turn *turn, enum step_action action)
{
	enum { FRACTIONS = 64, PAUSES_PER_ELECTION = 3 };
	const struct nemesis *nemesis = turn->nemesis;

	switch (action) {
	case WAIT_SHORT: return sample_pause(turn, &nemesis->wait);
	case WAIT_BRIEF:
	case WAIT_SOME:
		return sample_pause(turn, &nemesis->lasts) / FRACTIONS *
		       (1 +
			below(turn, CHOOSE_COUNT, FRACTIONS / (action == WAIT_BRIEF ? 4U : 1U)));
	case WAIT_LONG: return sample_pause(turn, &nemesis->lasts);
	case WAIT_ELECTION:
		return sample_pause(turn, &nemesis->lasts) *
		       (has_elections(turn) ? PAUSES_PER_ELECTION : 1);
	default: return 0;
	}
}

/* Schedules the next test of the awaited condition. Returns false if the wait is over. */
static bool keep_waiting(const struct turn *turn)
{
	enum { TESTS_PER_TIMEOUT = 64 };
	const struct faults *faults = turn->world->faults;
	const struct episode *episode = turn->episode;

	if (!episode->current || episode->current->action != WAIT_UNTIL ||
	    turn->world->now >= episode->deadline ||
	    changes_reached(turn->world, episode, episode->current->condition))
		return false;
	continue_after(turn, faults->setup.patience / TESTS_PER_TIMEOUT);
	return true;
}

/* Starts a wait for a condition or for events. Returns the time until the episode is due again. */
static nanoseconds begin_wait(const struct turn *turn, const struct step *step)
{
	enum { MESSAGES_PER_NODE = 3 };
	const struct faults *faults = turn->world->faults;
	const nanoseconds longest = pause_of(turn, WAIT_LONG) +
				    step->timeouts * faults->setup.patience;
	struct episode *episode = turn->episode;

	episode->deadline = turn->world->now + longest;
	if (step->action == WAIT_UNTIL)
		return 0;
	episode->watched = nodes_of(turn, step->from);
	episode->events_left = 1;
	if (step->action == WAIT_MESSAGES)
		episode->events_left += below(turn, CHOOSE_COUNT,
					      1 + MESSAGES_PER_NODE * count_bits(episode->watched));
	return longest;
}

static bool is_taken(const struct turn *turn, const struct step *step)
{
	if (step->only && !(step->only >> turn->episode->variant & 1))
		return false;
	return !step->percent || below(turn, CHOOSE_STEP, 100) < step->percent;
}

static bool finishes(const struct turn *turn, const struct step *step)
{
	if (step->action == IF_LEADS)
		return has_elections(turn) && !(leader_set(turn) & turn->episode->first);
	if (step->action == REQUIRE)
		return !changes_reached(turn->world, turn->episode, step->condition);
	return step->action == FINISH;
}

/* Returns the next step to perform. Each step that it considers gets a draw of its own. */
static const struct step *next_step(struct turn *turn, struct nemesis_state *state)
{
	struct table_position *position = &turn->episode->tables[turn->episode->depth];
	const struct step *step;

	do {
		turn->draw = state->draws++;
		step = &position->steps[position->next++];
	} while (!is_taken(turn, step));
	while (step->action == ONE_OF) {
		turn->draw = state->draws++;
		unsigned left = below(turn, CHOOSE_STEP, 100);

		for (step = step->steps; left >= step->weight; step++)
			left -= step->weight;
	}
	return step;
}

/* Performs the step, and schedules the next one. Returns whether a fault has started. */
static bool perform(const struct turn *turn, const struct step *step, uint64_t own_kinds)
{
	struct episode *episode = turn->episode;
	nanoseconds pause = 0;
	bool fired = false;

	switch (step->action) {
	case INJECT:
		fired = inject(turn, step);
		if (fault_asks_leader(step->kind))
			note_request(turn, step->kind, fired);
		break;
	case CHANGE:
		fired = nemesis_inject(turn->world, turn->number, turn->draw, own_kinds,
				       nodes_of(turn, step->from));
		break;
	case END: end_slot(turn, step->slot); break;
	case RECAST: cast(turn, 0); break;
	case SELECT: select_partner(turn, step->from); break;
	case PERFORM:
		assert(episode->depth + 1 < EPISODE_TABLES);
		episode->tables[++episode->depth] = (struct table_position){.steps = step->steps};
		break;
	case RETURN:
		assert(episode->depth > 0);
		episode->depth--;
		break;
	case REPEAT:
		if (!changes_reached(turn->world, episode, step->condition))
			episode->tables[episode->depth].next = 0;
		break;
	case WAIT_UNTIL:
	case WAIT_OBSERVED:
	case WAIT_MESSAGES: pause = begin_wait(turn, step); break;
	default: pause = pause_of(turn, step->action);
	}
	continue_after(turn, pause);
	return fired;
}

void pattern_start(struct world *world, unsigned nemesis, uint32_t draw, uint64_t nodes)
{
	const struct faults *faults = world->faults;
	const struct turn turn = turn_of(world, nemesis, draw);
	uint64_t groups = faults->setup.groups | (uint64_t)1 << faults->setup.group;

	if (turn.episode->running)
		return;
	*turn.episode = (struct episode){
		.tables = {{.steps = tables[turn.nemesis->pattern]}},
		.variant = (uint8_t)below(&turn, CHOOSE_VARIANT, VARIANTS),
		.group = nodes ? world_process(world, (process_id)lowest_bit(nodes))->group
			       : (group_id)lowest_bit(set_choose(
					 world, address_of(&turn, CHOOSE_GROUP), groups, 1))};
	turn.episode->running = cast(&turn, nodes);
	if (turn.episode->running)
		continue_after(&turn, 0);
}

bool pattern_due(struct world *world, unsigned nemesis)
{
	struct faults *faults = world->faults;
	struct nemesis_state *state = &faults->nemeses[nemesis];
	struct episode *episode = &state->episode;
	struct turn turn = turn_of(world, nemesis, state->draws);

	if (!episode->running || world->now != episode->due || keep_waiting(&turn))
		return false;
	const struct step *step = next_step(&turn, state);

	episode->current = step;
	episode->events_left = 0;
	episode->awaits_election = step->action == WAIT_ELECTION;
	if (finishes(&turn, step) || world->now > turn.nemesis->between[1]) {
		for (unsigned slot = 0; slot < EPISODE_SLOTS; slot++)
			end_slot(&turn, slot);
		episode->running = episode->awaits_election = false;
		return false;
	}
	return perform(&turn, step, state->kinds);
}

static bool awaits(const struct step *step, enum activity activity, unsigned type)
{
	if (step->action == WAIT_MESSAGES)
		return activity == ACTIVITY_RECEIVED && type < MESSAGE_TYPES_MAX;
	return activity == ACTIVITY_OBSERVED && type == step->observation;
}

void patterns_count_event(struct world *world, process_id node, enum activity activity,
			  unsigned type)
{
	const struct faults *faults = world->faults;

	for (unsigned i = 0; i < faults->setup.nemesis_count; i++) {
		const struct turn turn = turn_of(world, i, 0);
		struct episode *episode = turn.episode;

		if (activity == ACTIVITY_OBSERVED && episode->first >> node & 1)
			changes_observe(world, episode, (enum observation)type);
		if (episode->events_left && episode->watched >> node & 1 &&
		    awaits(episode->current, activity, type) && --episode->events_left == 0)
			continue_after(&turn, 0);
	}
}

void patterns_elected(struct world *world, process_id leader)
{
	const struct faults *faults = world->faults;

	for (unsigned i = 0; i < faults->setup.nemesis_count; i++) {
		const struct turn turn = turn_of(world, i, 0);

		if (!turn.episode->awaits_election ||
		    turn.episode->group != world_process(world, leader)->group)
			continue;
		turn.episode->awaits_election = false;
		continue_after(&turn, 0);
	}
}
