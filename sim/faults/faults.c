/*
 * The schedule: when faults begin and end.
 *
 * A fault goes from WAITING to ACTIVE to OVER, once. It begins when it is due; where nobody fills
 * one of its roles, it tries again every tenth of a patience, and after five patiences it counts as
 * never fired. It ends when its time is up or at the heal, whichever comes first; after the heal
 * nothing breaks any more. Each beginning and end stands in the history, the fingerprint and the
 * trace.
 */
#include "sim/faults/internal.h"
#include "sim/faults/skew.h"
#include "sim/faults/servers.h"
#include "sim/faults/watches.h"
#include "sim/world/trace/trace.h"

enum { PATIENCES_WAITED = 5, TRIES_A_PATIENCE = 10 };
enum action {
	ACTION_BEGIN,
	ACTION_END,
	ACTION_HEAL,
	ACTION_DRAW,
	ACTION_RESTART,
	ACTION_GLANCE,
	ACTION_FAILURE,
	ACTION_ELECTED,
	ACTION_FOLLOW_UP,
	ACTION_STEP,
	ACTION_COMMANDS,
	ACTION_OPERATOR,
	ACTION_RELEASE,
	ACTION_WAKE
};

static_assert(FAULTS_MAX + NEMESES_MAX + OPERATORS_MAX <= 1 << 10, "both are places of choices");
static_assert(FAULTS_OF_A_RUN_MAX <= 1 << 16, "a fault's number fits beside the action");

static void schedule(struct world *world, nanoseconds time, enum action action, unsigned number)
{
	world_schedule(world, time, FLOOR_FAULTS, (uint32_t)action << 16 | number);
}

static size_t entry_bytes(const struct fault *fault)
{
	return sizeof(struct fault_entry) + fault->part_count * sizeof(struct endpoint_set);
}

static struct fault_entry *add_entry(struct world *world, const struct fault *fault)
{
	struct faults *faults = world->faults;
	struct fault_entry *entry = world_take(world, entry_bytes(fault));

	assert(fault->part_count >= 1 && fault->part_count <= FAULT_PARTS_MAX);
	entry->fault = fault;
	entry->number = faults->count;
	entry->beyond = world_take(world, world->group_count * sizeof(*entry->beyond));
	*(ref_t *)pages_make(&world->arena, &faults->entries,
			     faults->count++) = arena_ref(&world->arena, entry);
	return entry;
}

void faults_add_scheduled(struct world *world, const struct fault *fault)
{
	unsigned number = faults_count(world);
	struct fault_entry *entry = add_entry(world, fault);

	entry->place = number;
	entry->matches_left = fault->cue.nth;
	if (!fault->cue.trigger.kind)
		faults_schedule_begin(world, fault->at, number);
}

void faults_schedule_begin(struct world *world, nanoseconds time, unsigned number)
{
	fault_entry(world, number)->due = time;
	schedule(world, time, ACTION_BEGIN, number);
}

void faults_begin(struct world *world, const struct faults_setup *setup)
{
	struct faults *faults = world_take(world, sizeof(*faults));

	assert(setup->count <= FAULTS_MAX);
	world->faults = faults;
	faults->setup = *setup;
	faults->core = set_everyone(world);
	pages_init(&faults->entries, sizeof(ref_t));
	for (unsigned i = 0; i < world->process_count; i++)
		faults->drift[i] = world->processes[i].clock.ppm;
	for (unsigned i = 0; i < setup->count; i++) {
		const struct fault *fault = timing_sample(world, setup, i);

		if (fault)
			faults_add_scheduled(world, fault);
	}
	skew_begin(world);
	buggify_begin(world);
	failures_begin(world);
	nemeses_begin(world);
	points_begin(world);
	coordinators_begin(world);
	triggers_begin(world);
	watches_begin(world);
	if (setup->heal)
		schedule(world, setup->heal, ACTION_HEAL, 0);
}

unsigned faults_count(const struct world *world)
{
	const struct faults *faults = world->faults;

	return faults ? faults->count : 0; /* a world of a unit test may have none */
}

const struct endpoint_set *faults_part(const struct world *world, unsigned number, unsigned part)
{
	assert(part < faults_fault(world, number)->part_count);
	return &fault_entry(world, number)->hit[part];
}

const struct fault *faults_fault(const struct world *world, unsigned number)
{
	assert(number < faults_count(world));
	return fault_entry(world, number)->fault;
}

const struct fault_state *faults_state(const struct world *world, unsigned number)
{
	assert(number < faults_count(world));
	return &fault_entry(world, number)->state;
}

unsigned faults_drawn_by(const struct world *world, unsigned number)
{
	const struct faults *faults = world->faults;
	const struct nemesis *nemesis = drawn_by(world, fault_entry(world, number));
	unsigned position = 0;

	for (unsigned i = 0; nemesis && i < faults->setup.nemesis_count; i++) {
		const struct nemesis *other = &faults->setup.nemeses[i];
		bool is_later = other->planned == nemesis->planned ? other > nemesis : other->planned;

		if (!is_later)
			position++;
	}
	return position;
}

struct fault_entry *faults_next_active(const struct world *world, unsigned *at)
{
	const struct faults *faults = world->faults;

	for (; *at < faults->count; *at += 64 - *at % 64) {
		uint64_t later = faults->active[*at / 64] >> *at % 64;

		if (later) {
			*at += lowest_bit(later) + 1;
			return fault_entry(world, *at - 1);
		}
	}
	return NULL;
}

const struct fault_entry *next_active(const struct world *world, enum fault_number kind,
				      unsigned *at)
{
	const struct fault_entry *entry = faults_next_active(world, at);

	while (entry && entry->fault->kind != kind)
		entry = faults_next_active(world, at);
	return entry;
}

static void set_active(struct world *world, unsigned number, bool active)
{
	struct faults *faults = world->faults;
	uint64_t *word = &faults->active[number / 64], bit = (uint64_t)1 << number % 64;

	assert(active == (fault_entry(world, number)->state.state == FAULT_ACTIVE));
	*word = active ? *word | bit : *word & ~bit;
}

const char *faults_beyond(const struct world *world, group_id group, enum claim claim,
			  uint64_t kinds, nanoseconds *since)
{
	const struct faults *faults = world->faults;
	const char *beyond = faults && claim == CLAIM_LIVE && kinds >> FAULT_CRASH & 1
				     ? budget_abandoned(world, group)
				     : NULL;

	if (beyond)
		*since = faults->gone_since;
	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_entry *entry = fault_entry(world, i);
		const struct fault_state *state = &entry->state;
		bool fired = fault_has_fired(state);

		if (!fired || !(kinds >> entry->fault->kind & 1) || !entry->beyond[group][claim] ||
		    (beyond && state->began >= *since) || !faults_entry_had_effect(world, entry) ||
		    servers_damage_is_unmet(world, entry))
			continue;
		beyond = entry->beyond[group][claim];
		*since = state->began;
	}
	return beyond;
}

/* ---- Beginning and end ----------------------------------------------------------------------- */

/* To the history, the fingerprint and the trace. */
static void tell(struct world *world, unsigned number, enum history_type type)
{
	struct fault_entry *entry = fault_entry(world, number);
	enum fault_number kind = entry->fault->kind;
	uint32_t index = (uint32_t)history_count(world);
	struct history_record *record = history_append(world);
	char text[FAULT_TEXT_MAX], drawn[40] = "";

	if (type == HISTORY_FAULT_BEGINS)
		entry->record = index;
	*record = (struct history_record){
		.time = world->now,
		.process = number,
		.invocation = entry->record,
		.type = (uint8_t)type,
		.operation = (uint8_t)kind,
		.key = entry->state.hit.processes,
	};
	world_digest(world, (uint64_t)type << 32 | (uint64_t)kind << 16 | number,
		     entry->state.hit.processes);
	if (!world_tracing(world))
		return;
	if (faults_drawn_by(world, number) && drawn_by(world, entry)->planned)
		snprintf(drawn, sizeof(drawn), ", requested by the workload");
	else if (faults_drawn_by(world, number))
		snprintf(drawn, sizeof(drawn), ", injected by nemesis %u",
			 faults_drawn_by(world, number));
	char description[sizeof(text) + sizeof(drawn)];
	struct trace_entry traced = {
		.head.kind = type == HISTORY_FAULT_BEGINS ? TRACE_FAULT_BEGIN : TRACE_FAULT_END,
		.head.from = ENDPOINTS,
		.number = number,
		.name = fault_name(kind),
		.text = description,
		.nodes = entry->state.hit.processes,
	};

	snprintf(description, sizeof(description), "%s%s", faults_describe(world, number, text),
		 drawn);
	faults_describe_meanwhile(world, number, description);
	trace_emit(world, traced);
}

void faults_end(struct world *world, unsigned number)
{
	struct fault_entry *entry = fault_entry(world, number);

	assert(entry->state.state == FAULT_ACTIVE);
	faults_record_effect(world, entry);
	entry->state.state = FAULT_OVER;
	entry->state.ended = world->now;
	set_active(world, number, false);
	tell(world, number, HISTORY_FAULT_ENDS);
	if (fault_kinds[entry->fault->kind].end)
		fault_kinds[entry->fault->kind].end(world, entry->fault, entry->hit);
	compound_ended(world, number);
}

static void join(struct endpoint_set *all, const struct endpoint_set *part)
{
	all->processes |= part->processes;
	for (unsigned i = 0; i < CLIENTS_MAX / 64; i++)
		all->clients[i] |= part->clients[i];
}

/* Resolves the fault's targets. Returns false if it has none that it may affect. */
static bool find_targets(struct world *world, struct fault_entry *entry)
{
	const struct faults *faults = world->faults;
	const bool is_stall = fault_has(entry->fault->kind, FAULT_ON_THREAD);

	/* A node may lose its role in the event in which it halts for a stall. */
	if (is_stall && !faults->dry_run && watches_hold(world, entry->point.node))
		entry->hit[0] = (struct endpoint_set){.processes = UINT64_MAX};
	else if (!faults_resolve(world, entry))
		return false;
	if (is_stall) { /* Only the thread at its point can stall. */
		entry->hit[0].processes &= UINT64_C(1) << entry->point.node;
		if (!entry->hit[0].processes || (drawn_by(world, entry) && !entry->point.nth))
			return false;
	}
	if (drawn_by(world, entry) && (commands_preparing(world) || !budget_trim(world, entry)))
		return false;
	return entry->fault->kind != FAULT_RUN || commands_trim(world, entry);
}

/* Returns false if the fault has no target, or changes nothing. */
static bool fire(struct world *world, unsigned number)
{
	struct fault_entry *entry = fault_entry(world, number);

	if (!find_targets(world, entry)) /* It may replace the fault with a weaker one. */
		return false;
	const struct fault *fault = entry->fault;
	const struct fault_kind *kind = &fault_kinds[fault->kind];

	for (unsigned group = 0; group < world->group_count; group++)
		for (enum claim claim = 0; claim < CLAIMS; claim++)
			entry->beyond[group][claim] = budget_beyond(world, entry, (group_id)group,
								    claim);
	entry->state = (struct fault_state){.state = FAULT_ACTIVE, .began = world->now};
	set_active(world, number, true);
	for (unsigned part = 0; part < fault->part_count; part++)
		join(&entry->state.hit, &entry->hit[part]);
	faults_watch_effect(world, entry);
	if (!kind->begin(world, fault, entry->hit)) {
		entry->state = (struct fault_state){.state = FAULT_WAITING};
		set_active(world, number, false);
		return false;
	}
	budget_note(world, entry);
	tell(world, number, HISTORY_FAULT_BEGINS);
	if (!kind->lasts)
		faults_end(world, number);
	else if (fault->lasts)
		schedule(world, world->now + fault->lasts, ACTION_END, number);
	return true;
}

static bool begin_fault(struct world *world, unsigned number)
{
	struct faults *faults = world->faults;
	struct fault_entry *entry = fault_entry(world, number);
	nanoseconds pause = faults->setup.patience / TRIES_A_PATIENCE + 1;

	if (entry->state.state != FAULT_WAITING)
		return false;
	if (fire(world, number))
		return true;
	entry->is_overdue = true;
	if (world->now - entry->due >= PATIENCES_WAITED * faults->setup.patience)
		entry->state.state = FAULT_NEVER_FIRED;
	else
		schedule(world, world->now + pause, ACTION_BEGIN, number);
	return false;
}

/* Retries the faults that wait for a coordinator. Returns whether any has started. */
static bool wake_faults(struct world *world)
{
	struct faults *faults = world->faults;
	bool fired = false;

	for (unsigned i = 0; i < faults->setup.count && i < faults->count; i++) {
		const struct fault_entry *entry = fault_entry(world, i);

		if (entry->state.state == FAULT_WAITING && entry->is_overdue &&
		    faults_need_coordinator(world, entry->fault))
			fired |= fire(world, i);
	}
	for (unsigned i = 0; i < faults->setup.nemesis_count; i++) {
		uint32_t postponed = faults->nemeses[i].postponed;

		faults->nemeses[i].postponed = 0;
		if (postponed && world->now <= faults->setup.nemeses[i].between[1])
			fired |= compound_start(world, i, postponed - 1, 0);
	}
	return fired;
}

void faults_schedule_wake(struct world *world, nanoseconds time)
{
	schedule(world, time, ACTION_WAKE, 0);
}

void faults_schedule_release(struct world *world, process_id node)
{
	schedule(world, world->now, ACTION_RELEASE, node);
}

void faults_schedule_draw(struct world *world, nanoseconds time, unsigned nemesis)
{
	schedule(world, time, ACTION_DRAW, nemesis);
}

void faults_schedule_end(struct world *world, nanoseconds time, unsigned number)
{
	schedule(world, time, ACTION_END, number);
}

void faults_schedule_follow_up(struct world *world, nanoseconds time, unsigned slot)
{
	schedule(world, time, ACTION_FOLLOW_UP, slot);
}

void faults_schedule_step(struct world *world, nanoseconds time, unsigned nemesis)
{
	schedule(world, time, ACTION_STEP, nemesis);
}

void faults_schedule_glance(struct world *world, nanoseconds time)
{
	schedule(world, time, ACTION_GLANCE, 0);
}

void faults_schedule_commands(struct world *world)
{
	schedule(world, world->now, ACTION_COMMANDS, 0);
}

void faults_schedule_operator(struct world *world, nanoseconds time)
{
	schedule(world, time, ACTION_OPERATOR, 0);
}

/* In ns. A scheduled copy of a fault at the very time of the election would precede the election. */
enum { REACTION_TIME = 1000 };

struct fault_entry *fault_entry_of(const struct world *world, const struct endpoint_set *hit)
{
	const void *start = (const char *)hit - offsetof(struct fault_entry, hit);

	return fault_entry(world, ((const struct fault_entry *)start)->number);
}

void faults_elected(struct world *world, process_id leader)
{
	struct faults *faults = world->faults;

	if (!faults)
		return;
	voters_note_election(world, leader);
	for (unsigned at = 0; faults->watches && next_active(world, FAULT_STALL, &at);)
		fault_entry(world, at - 1)->elected = leader + 1U;
	patterns_elected(world, leader);
	if (world_process(world, leader)->group != faults->setup.group)
		return;
	for (unsigned i = 0; i < faults->setup.nemesis_count; i++)
		if (faults->setup.nemeses[i].after_election && faults->nemeses[i].kinds)
			schedule(world, world->now + REACTION_TIME, ACTION_ELECTED, i);
}

void faults_schedule_failure(struct world *world, nanoseconds time, unsigned number)
{
	schedule(world, time, ACTION_FAILURE, number);
}

bool faults_fire_now(struct world *world, unsigned place, uint32_t ordinal, uint32_t repetition,
		     const struct fault *fault)
{
	struct faults *faults = world->faults;
	struct fault *kept;
	struct fault_entry *entry;

	if (faults->count == FAULTS_OF_A_RUN_MAX)
		world_limit(world, "faults");
	kept = world_take(world, sizeof(*kept));
	*kept = *fault;
	entry = add_entry(world, kept);
	entry->place = place;
	entry->ordinal = ordinal;
	entry->repetition = repetition;
	entry->point = faults->next_point;
	if (faults->dry_run) {
		/* A ring of three nodes would cut no link. */
		if (fault->part_count >= fault_kinds[fault->kind].parts_min &&
		    find_targets(world, entry))
			faults->dry_run = DRY_RUN_PASSED;
	} else if (fire(world, faults->count - 1)) {
		faults->next_point = (struct fired_point){0};
		return true;
	}
	faults->count--;
	arena_give(&world->arena, (void *)entry->beyond,
		   world->group_count * sizeof(*entry->beyond));
	arena_give(&world->arena, entry, entry_bytes(kept));
	arena_give(&world->arena, kept, sizeof(*kept));
	return false;
}

/* ---- Who ends himself ------------------------------------------------------------------------ */

/* A node that keeps crashing restarts less and less often. */
enum { CRASHES_PER_DOUBLING = 3, KNOWN_CRASHES_MAX = 48 };
enum { RESTARTS_AFTER = 100000000 }; /* ns: as service managers have it that are told nothing */

void faults_exited(struct world *world, process_id id)
{
	const struct faults *faults = world->faults;
	/* A server that has been removed may exit again after each restart. */
	nanoseconds pause = membership_in_transit(world, id) ? faults->setup.patience / 2
							     : RESTARTS_AFTER;

	if (faults->known_crashes[id] && id != lowest_bit(world_process(world, id)->machine))
		return; /* It restarts with its machine. */
	schedule(world, world->now + (pause << faults->known_crashes[id] / CRASHES_PER_DOUBLING),
		 ACTION_RESTART, id);
}

bool faults_admit_crash(struct world *world, process_id id)
{
	static const struct fault crash = {.kind = FAULT_CRASH, .lasts = 1, .part_count = 1};
	struct faults *faults = world->faults;
	struct fault_entry *entry = world_take(world, sizeof(*entry) + sizeof(entry->hit[0]));

	entry->fault = &crash;
	entry->hit[0].processes = world_process(world, id)->machine;
	for (uint64_t left = entry->hit[0].processes; left; left &= left - 1) {
		const struct process *node = &world->processes[lowest_bit(left)];

		if (!world_declared(world, node->id)->survives.survives_restart ||
		    budget_beyond(world, entry, node->group, CLAIM_SAFE) ||
		    ++faults->known_crashes[node->id] > KNOWN_CRASHES_MAX)
			return false;
	}
	budget_note(world, entry);
	return true;
}

static bool start_again(struct world *world, process_id id)
{
	const struct process *process = world_process(world, id);
	uint32_t boots = process->boots;

	if (process->exited)
		faults_release(world, id);
	return process->boots != boots;
}

/* ---- What is due ----------------------------------------------------------------------------- */

bool faults_due(struct world *world, uint32_t argument)
{
	struct faults *faults = world->faults;
	unsigned number = argument & 0xFFFF;

	switch ((enum action)(argument >> 16)) {
	case ACTION_BEGIN: return begin_fault(world, number);
	case ACTION_END:
		if (fault_entry(world, number)->state.state != FAULT_ACTIVE)
			return false;
		faults_end(world, number);
		return true;
	case ACTION_DRAW: return !faults->healed && nemesis_due(world, number);
	case ACTION_RESTART: return start_again(world, (process_id)number);
	case ACTION_GLANCE: return !faults->healed && nemeses_glance(world);
	case ACTION_FAILURE: return !faults->healed && failure_due(world, number);
	case ACTION_ELECTED: return !faults->healed && nemesis_after_election(world, number);
	case ACTION_FOLLOW_UP: return !faults->healed && compound_due(world, number);
	case ACTION_STEP: return !faults->healed && pattern_due(world, number);
	case ACTION_COMMANDS: commands_deliver(world); return true;
	case ACTION_OPERATOR: return commands_poll(world);
	case ACTION_RELEASE: watches_release(world, (process_id)number); return false;
	case ACTION_WAKE: return !faults->healed && wake_faults(world);
	case ACTION_HEAL: break;
	}
	if (faults->healed)
		return false;
	faults_heal(world);
	return true;
}
