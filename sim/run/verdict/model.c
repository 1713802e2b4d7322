/*
 * A protocol declares the faults that it survives (struct fault_model). A violation is inconclusive
 * if another fault has had an effect, and can affect the violated property.
 *
 * A fault in one group also excuses the groups that are layered on it or send requests to it, and
 * its sibling shards. sim/faults/budget.c decides whether an injected fault is outside the model.
 * This file adds the scenario's permanent conditions, and damage that appears after the fault.
 */
#include "sim/run/verdict/model.h"

#include "sim/external/clients/client_errors.h"
#include "sim/faults/skew.h"
#include "sim/run/progress.h"
#include "sim/world/guard/contract.h"

/* The ways in which a fault breaks a protocol's assumptions. */
enum fault_effect {
	CLOCK_RATE = 1, /* A lease or timeout has the wrong length. */
	ASYNCHRONY = 2, /* Messages are lost or late, so a live node seems dead. */
	STATE_LOSS = 4, /* A node forgets state. */
	FALSE_INPUT =
		8, /* A node gets a corrupt message, a wrong time or an unsupported request. */
	ANY_EFFECT = 15,
};

/* A lease that began during a clock drift has expired after this many protocol timeouts. */
enum { DRIFT_PATIENCES = 2 };

static enum fault_effect effect_of(enum fault_number kind)
{
	switch (fault_kinds[kind].needs) {
	case NEEDS_DRIFT: return CLOCK_RATE;
	case NEEDS_RESTART:
	case NEEDS_WRITE_ERRORS:
	case NEEDS_WIPE:
	case NEEDS_DETECTED_ROT:
	case NEEDS_MORE: return STATE_LOSS;
	default:
		return fault_between(kind) || fault_has(kind, FAULT_DUPLICATES) ? ASYNCHRONY
										: FALSE_INPUT;
	}
}

static uint64_t kinds_with(unsigned effects)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (effect_of((enum fault_number)kind) & effects)
			kinds |= (uint64_t)1 << kind;
	return kinds;
}

/* Whether a fault of this kind has destroyed stored data in the group of one of these nodes. */
static bool has_destroyed_data(const struct world *world, enum fault_number kind, uint64_t nodes)
{
	for (; nodes; nodes &= nodes - 1) {
		group_id id = world->processes[lowest_bit(nodes)].group;
		const struct group *group = &world->groups[id];

		if (fault_kinds[kind].evidence == EVIDENCE_LOST_SYNCS ? group->betrayed.count
								      : group->damaged.count)
			return true;
	}
	return false;
}

/* Whether this process itself may have lost state that it relied on. */
static bool may_have_lost_state(const struct world *world, process_id id)
{
	const struct process *process = &world->processes[id];
	const struct fault restart = {.kind = FAULT_CRASH, .lasts = 1};

	if (process->crashes &&
	    (world_declared(world, id)->survives.forgets_on_restart ||
	     fault_beyond(&restart, world_declared(world, id), world->setup->disk.crash, false)))
		return true;
	for (unsigned i = 0; i < faults_count(world); i++) {
		enum fault_number kind = faults_fault(world, i)->kind;

		if (fault_has(kind, FAULT_DESTROYS_DATA) &&
		    has_destroyed_data(world, kind,
				       faults_state(world, i)->hit.processes & process->machine))
			return true;
	}
	return false;
}

/* The effects that can make a correct protocol violate the checker. */
static unsigned relevant_effects(const struct world *world, enum judge checker, process_id process)
{
	switch (judges[checker].excused_by) {
	case EXCUSED_BY_NOTHING: return 0;
	case EXCUSED_BY_OWN_STATE_LOSS:
		if (process != NO_PROCESS && !may_have_lost_state(world, process))
			return FALSE_INPUT;
		return FALSE_INPUT | STATE_LOSS;
	case EXCUSED_BY_STATE_LOSS: return FALSE_INPUT | STATE_LOSS;
	case EXCUSED_BY_ANY_FAULT: return ANY_EFFECT;
	case EXCUSED_BY_ALL_BUT_DRIFT: break;
	}
	return ANY_EFFECT & ~CLOCK_RATE;
}

static bool checks_history(enum judge checker)
{
	return judges[checker].part_of == PART_OF_LINEARIZABLE ||
	       judges[checker].part_of == PART_OF_SEQUENTIAL ||
	       judges[checker].part_of == PART_OF_ISOLATION;
}

static enum claim claim_of(enum judge checker)
{
	return judges[checker].part_of == PART_OF_LIVE ? CLAIM_LIVE : CLAIM_SAFE;
}

/* Whether the protocol reports the votes by which it decides. Votes do not depend on clocks. */
static bool decides_by_votes(const struct protocol *protocol)
{
	return protocol_observes(protocol, SAW_VOTED) ||
	       protocol_observes(protocol, SAW_PROMISED) ||
	       protocol_observes(protocol, SAW_TXN_VOTED);
}

/* Whether the protocol's decisions rest on timeouts: it assumes synchrony, or it changes leaders
 * without a vote. Clock drift then does the same damage as late messages. */
static bool decides_by_timeouts(const struct protocol *protocol)
{
	return protocol->survives.succumbs_to_delays || protocol->survives.succumbs_to_pauses ||
	       (protocol_observes(protocol, SAW_LEADER_ELECTED) && !decides_by_votes(protocol));
}

/* One search for an excuse. */
struct query {
	const struct world *world;
	const struct scenario *scenario;
	enum claim claim;
	unsigned effects;
	bool checks_history;
	struct excuse excuse;
};

static void add(struct query *query, const char *why, nanoseconds since, nanoseconds until)
{
	struct excuse *excuse = &query->excuse;

	if (!why)
		return;
	if (!excuse->why || since < excuse->since) {
		excuse->why = why;
		excuse->since = since;
	}
	if (until > excuse->until)
		excuse->until = until;
}

static void add_faults(struct query *query, group_id id, unsigned effects, nanoseconds until)
{
	nanoseconds since = 0;
	const char *why = faults_beyond(query->world, id, query->claim, kinds_with(effects),
					&since);

	add(query, why, since, until);
}

/* The time after which no lease is affected by an injected drift. */
static nanoseconds drift_expiry(const struct query *query)
{
	nanoseconds ended = 0;

	for (unsigned i = 0; i < faults_count(query->world); i++) {
		const struct fault_state *state = faults_state(query->world, i);

		if (faults_fault(query->world, i)->kind != FAULT_CLOCK_DRIFT)
			continue;
		if (state->state == FAULT_ACTIVE)
			return INT64_MAX;
		if (state->state == FAULT_OVER && state->ended > ended)
			ended = state->ended;
	}
	return ended + DRIFT_PATIENCES * scenario_patience(query->scenario);
}

static void add_drift(struct query *query, group_id id)
{
	const struct protocol *protocol = query->world->groups[id].declared;
	int32_t most = protocol->survives.clock_drift_ppm;
	bool by_timeouts = decides_by_timeouts(protocol);
	bool transient = decides_by_votes(protocol) && !by_timeouts;

	if (!(query->effects & (by_timeouts ? ASYNCHRONY : CLOCK_RATE)))
		return;
	add_faults(query, id, CLOCK_RATE, transient ? drift_expiry(query) : INT64_MAX);
	if (most >= 0 && query->scenario->drift_ppm > most)
		add(query, "the scenario's clocks.drift", 0, INT64_MAX);
}

/* Without the observation, the checkers still count the first voters after a change. */
static void add_unreported_changes(struct query *query, const struct group *group)
{
	const struct world *world = query->world;
	const bool is_reported = protocol_observes(group->protocol, SAW_VOTERS_CHANGED) ||
				 world->observed[SAW_VOTERS_CHANGED];

	if (is_reported || !group->declared->changes_voters || query->scenario->traits.black_box)
		return;
	for (unsigned i = 0; i < faults_count(world); i++)
		if (fault_kinds[faults_fault(world, i)->kind].needs == NEEDS_VOTERS &&
		    fault_has_fired(faults_state(world, i)))
			add(query, "a membership change without the observation voters_changed",
			    faults_state(world, i)->began, INT64_MAX);
}

static void add_group(struct query *query, group_id id)
{
	const struct group *group = &query->world->groups[id];
	const struct fault_model *survives = &group->declared->survives;
	const struct counters *counters = &query->world->counters;
	const struct client_failures *clients = client_errors_failures();
	const nanoseconds skewed = skew_exceeded_at(query->world, id);

	add_faults(query, id, query->effects & ~(unsigned)CLOCK_RATE, INT64_MAX);
	if (query->effects & ASYNCHRONY &&
	    (survives->succumbs_to_loss || survives->succumbs_to_delays) &&
	    scenario_loses(query->scenario, id) && (counters->lost || counters->corrupted))
		add(query, "lost messages", 0, INT64_MAX);
	if (query->effects & ASYNCHRONY && group->declared->succumbs_to_duplicates &&
	    scenario_duplicates(query->scenario) && counters->duplicated)
		add(query, "duplicated messages", 0, INT64_MAX);
	add_drift(query, id);
	if (query->effects & FALSE_INPUT && !query->checks_history)
		add_unreported_changes(query, group);
	if (query->effects & FALSE_INPUT && skewed != INT64_MAX && query->world->wall_errors.read)
		add(query, "clock skew above the declared bound", skewed, INT64_MAX);
	if (query->effects & ASYNCHRONY && query->world->setup->groups[id].traits.vital_clients &&
	    clients->kills)
		add(query, "a killed client program", clients->first_kill, INT64_MAX);
	if (query->effects & FALSE_INPUT && group->altered.count && !survives->survives_corruption)
		add(query, "undetected message corruption", group->altered.since, INT64_MAX);
	if (query->effects & STATE_LOSS && group->restarted.count)
		add(query, "a restart", group->restarted.since, INT64_MAX);
	/* A lying sync does no damage until a crash loses the write. */
	if (query->effects & STATE_LOSS && group->betrayed.count)
		add(query, "an fsync that loses data (lying_sync)", group->betrayed.since,
		    INT64_MAX);
}

struct excuse model_excuse(const struct world *world, const struct scenario *scenario,
			   enum judge checker, process_id process, nanoseconds at)
{
	struct query query = {.world = world,
			      .scenario = scenario,
			      .claim = claim_of(checker),
			      .checks_history = checks_history(checker),
			      .effects = relevant_effects(world, checker, process)};
	group_id group = process == NO_PROCESS ? scenario->workload.group
					       : world->processes[process].group;
	/* A violation of progress concerns the whole window before it. */
	nanoseconds began = checker == JUDGE_PROGRESS ? at - progress_window(scenario) : at;

	for (uint64_t left = world_needed(world, group); left; left &= left - 1)
		add_group(&query, (group_id)lowest_bit(left));
	if (!query.checks_history && began > query.excuse.until)
		query.excuse.why = NULL;
	return query.excuse;
}
