/*
 * See watches.h. A halt changes the run, so a scenario that lists the run's faults must repeat
 * every halt. A nemesis's fault therefore keeps its trigger, and a nemesis halts a node only if a
 * dry run shows that its fault can start.
 */
#include "sim/faults/watches.h"
#include "sim/faults/internal.h"

enum { MILLISECOND = 1000000, ROUND_LENGTH = 50 * MILLISECOND };

/* The matches of a nemesis's trigger on one node. */
struct matches {
	nanoseconds since, latest; /* The only matches from `since` on were at `latest`. */
	uint32_t count;            /* Their number. */
};

/* The current attempt of a nemesis. */
struct attempt {
	const struct trigger *trigger;
	uint32_t draw, remaining;
	nanoseconds begins, wait;
	struct matches *matches; /* By node. */
};

struct watches {
	struct attempt attempts[NEMESES_MAX + OPERATORS_MAX];
	uint16_t holds[PROCESSES_MAX]; /* The faults for which each node has halted. */
	uint64_t listed_halts;         /* The halted nodes whose halt is part of a fault. */
	bool has_unlisted_halt;
	uint64_t rounds; /* The attempts and listed faults that sample a site. */
};

bool watches_start_at_boot(const struct nemesis *nemesis)
{
	if (!trigger_is_server_point(&nemesis->after) || nemesis->between[0])
		return false;
	return nemesis->limit == 1 && distribution_is_zero(&nemesis->every);
}

void watches_begin(struct world *world)
{
	struct faults *faults = world->faults;
	const struct faults_setup *setup = &faults->setup;
	bool used = false;

	for (unsigned i = 0; i < setup->count; i++)
		used |= trigger_is_server_point(&setup->list[i].cue.trigger);
	for (unsigned i = 0; i < setup->nemesis_count; i++)
		used |= trigger_is_server_point(&setup->nemeses[i].after) ||
			trigger_is_server_point(&setup->nemeses[i].until) ||
			setup->nemeses[i].weight[FAULT_STALL];
	if (!used)
		return;
	faults->watches = world_take(world, sizeof(*faults->watches));
	for (unsigned i = 0; i < setup->count; i++)
		faults->watches->rounds += trigger_samples_site(&setup->list[i].cue.trigger);
	for (unsigned i = 0; i < setup->nemesis_count; i++) {
		struct attempt *attempt = &faults->watches->attempts[i];

		attempt->matches = world_take(world, world->process_count * sizeof(struct matches));
		if (faults->nemeses[i].kinds && watches_start_at_boot(&setup->nemeses[i])) {
			watches_arm(world, i, faults->nemeses[i].draws++);
			attempt->begins = 0;
		}
	}
}

void watches_arm(struct world *world, unsigned nemesis, uint32_t draw)
{
	struct faults *faults = world->faults;
	const struct nemesis *setup = &faults->setup.nemeses[nemesis];
	struct attempt *attempt = &faults->watches->attempts[nemesis];
	static const struct trigger any_site = {.kind = TRIGGER_SITE};
	bool has_point = trigger_is_server_point(&setup->after);

	attempt->trigger = has_point ? &setup->after : &any_site;
	faults->watches->rounds += trigger_samples_site(attempt->trigger);
	attempt->draw = draw;
	attempt->wait = choose_duration(&world->choices, draw_address(nemesis, DRAW_WAIT, 0, draw),
					&setup->wait);
	if (nemesis_draws_stall(world, nemesis, draw))
		attempt->wait = 0;
	if (attempt->remaining)
		return;
	attempt->remaining = has_point && setup->nth ? setup->nth : 1;
	/* A listed fault would also count the earlier events of this nanosecond. */
	attempt->begins = world->now + 1;
	memset(attempt->matches, 0, world->process_count * sizeof(*attempt->matches));
}

/* ---- The triggers that wait ------------------------------------------------------------------ */

static uint64_t named_nodes(const struct target *target)
{
	uint64_t nodes = 0;

	for (unsigned i = 0; i < target->count; i++)
		if (target->item[i].kind == TARGET_ENDPOINT &&
		    target->item[i].endpoint < CLIENT_FIRST)
			nodes |= UINT64_C(1) << target->item[i].endpoint;
	return nodes;
}

/* Returns the nodes on which the fault's trigger counts. */
static uint64_t watched_nodes(const struct fault *fault)
{
	uint64_t nodes = named_nodes(&fault->cue.where);

	for (unsigned part = 0; part < fault->part_count && !fault->cue.where.count; part++)
		nodes |= named_nodes(&fault->part[part]);
	return nodes ? nodes : UINT64_MAX;
}

/* The points of a stall count only on the nodes that currently have its role. */
static bool may_stall(struct world *world, struct fault_entry *entry, process_id node)
{
	return faults_resolve(world, entry) && set_has(&entry->hit[0], node);
}

static bool is_waiting(const struct world *world, const struct fault_entry *entry, process_id node)
{
	return entry->matches_left && entry->fault->at <= world->now &&
	       watched_nodes(entry->fault) >> node & 1;
}

static unsigned add_listed(struct world *world, process_id node, struct point_watch *watches)
{
	const struct faults *faults = world->faults;
	unsigned count = 0;

	for (unsigned i = 0; i < faults->setup.count && i < faults->count; i++) {
		struct fault_entry *entry = fault_entry(world, i);
		const struct cue *cue = &entry->fault->cue;

		if (trigger_is_server_point(&cue->trigger) && is_waiting(world, entry, node) &&
		    (entry->fault->kind != FAULT_STALL || may_stall(world, entry, node)))
			watches[count++] = (struct point_watch){&cue->trigger, entry->matches_left,
								!cue->wait, WATCH_LISTED, i};
	}
	return count;
}

static uint64_t target_nodes(const struct nemesis *nemesis, process_id node)
{
	return nemesis->target.count ? 0 : UINT64_C(1) << node;
}

/* The steps of a pattern come later, so a pattern needs no halt. */
static struct point_watch watch_of_attempt(struct world *world, process_id node, unsigned number)
{
	struct faults *faults = world->faults;
	const struct nemesis *nemesis = &faults->setup.nemeses[number];
	const struct attempt *attempt = &faults->watches->attempts[number];
	struct point_watch watch = {attempt->trigger, attempt->remaining,
				    !attempt->wait && !nemesis->pattern, WATCH_AFTER, number};
	const struct fired_point current = faults->next_point;

	faults->next_point = (struct fired_point){.node = node, .nth = 1};
	if (watch.halts &&
	    !nemesis_can_inject(world, number, attempt->draw, target_nodes(nemesis, node)))
		watch.remaining = 0;
	faults->next_point = current;
	return watch;
}

uint64_t watches_round(const struct world *world)
{
	const struct faults *faults = world->faults;
	uint64_t rounds = faults->watches->rounds;

	return rounds ? rounds + (uint64_t)(world->now / ROUND_LENGTH) : 0;
}

unsigned watches_of_node(struct world *world, process_id node,
			 struct point_watch watches[WATCHES_MAX])
{
	const struct faults *faults = world->faults;

	if (!faults || !faults->watches || faults->healed)
		return 0;
	unsigned count = add_listed(world, node, watches);

	for (unsigned i = 0; i < faults->setup.nemesis_count; i++) {
		const struct nemesis *nemesis = &faults->setup.nemeses[i];
		const struct nemesis_state *state = &faults->nemeses[i];

		if (state->until.remaining && trigger_is_server_point(&nemesis->until))
			watches[count++] = (struct point_watch){
				&nemesis->until, state->until.remaining, false, WATCH_UNTIL, i};
		if (faults->watches->attempts[i].remaining &&
		    world->now >= faults->watches->attempts[i].begins &&
		    world->now <= nemesis->between[1])
			watches[count++] = watch_of_attempt(world, node, i);
	}
	return count;
}

/* ---- Matches --------------------------------------------------------------------------------- */

/*
 * Minimization shifts the points in time. A fault still meets its point after a shift in either
 * direction if it starts to count halfway from the previous match. That time is rounded if it can.
 */
static nanoseconds counting_start(nanoseconds preferred, nanoseconds now)
{
	nanoseconds rounded = (preferred + MILLISECOND - 1) / MILLISECOND * MILLISECOND;

	assert(preferred <= now);
	return rounded <= now ? rounded : preferred;
}

static void begin_instant(struct matches *matches, nanoseconds begins, nanoseconds now)
{
	if (matches->count && matches->latest == now)
		return;
	nanoseconds preferred = matches->count ? now - (now - matches->latest) / 2 : begins;

	*matches = (struct matches){counting_start(preferred, now), now, 0};
}

static const char *keep_text(struct world *world, const char *text)
{
	return memcpy(world_take(world, strlen(text) + 1), text, strlen(text) + 1);
}

/* Adds the site, if there is one. A sampled hit is the first of its site for some time.
 * If gcc 12 inlines this with LTO, it wrongly reports an overflow of `world->arena`. */
static never_inline struct fired_point with_site(struct world *world,
						 const struct point_watch *watch,
						 struct fired_point point,
						 const struct site_match *site)
{
	if (!*site->name)
		return point;
	struct site_match *kept = world_take(world, sizeof(*kept));

	*kept = (struct site_match){keep_text(world, site->name), keep_text(world, site->path),
				    site->address, site->unreached};
	point.site = kept;
	if (trigger_samples_site(watch->trigger))
		point.since = counting_start(world->now - site->unreached / 2, world->now);
	return point;
}

static void report_to_nemesis(struct world *world, process_id node, const struct point_watch *watch,
			      uint32_t count, nanoseconds start, const struct site_match *site)
{
	struct faults *faults = world->faults;
	const struct nemesis *nemesis = &faults->setup.nemeses[watch->number];
	const struct attempt *attempt = &faults->watches->attempts[watch->number];
	uint32_t *remaining = &faults->watches->attempts[watch->number].remaining;
	struct matches *matches = &attempt->matches[node];

	begin_instant(matches, attempt->begins, world->now);
	if (!watch->remaining || count < watch->remaining) {
		matches->count += count;
		*remaining = count < *remaining ? *remaining - count : 1;
		return;
	}
	*remaining = 0;
	if (start + attempt->wait > nemesis->between[1])
		return;
	const struct fired_point point = {node, matches->count + watch->remaining, matches->since,
					  attempt->wait, NULL};

	compound_schedule(world,
			  (struct follow_up){.cause = FOLLOWS_POINT,
					     .nemesis = watch->number,
					     .draw = attempt->draw,
					     .nodes = target_nodes(nemesis, node),
					     .point = with_site(world, watch, point, site)},
			  start + attempt->wait);
}

static void report_to_listed(struct world *world, process_id node, const struct point_watch *watch,
			     uint32_t count, nanoseconds start, const struct site_match *site)
{
	struct fault_entry *entry = fault_entry(world, watch->number);

	entry->matches_left -= count < entry->matches_left ? count : entry->matches_left;
	entry->point = with_site(world, watch, (struct fired_point){.node = node}, site);
	if (!entry->matches_left)
		faults_schedule_begin(world, start + entry->fault->cue.wait, watch->number);
}

void watches_count_event(struct world *world, process_id node, enum activity activity,
			 unsigned type)
{
	const struct faults *faults = world->faults;
	const group_id group = world_process(world, node)->group;

	for (unsigned i = 0; i < faults->setup.count && i < faults->count; i++) {
		const struct fault_entry *entry = fault_entry(world, i);
		const struct trigger *trigger = &entry->fault->cue.trigger;

		if (trigger->kind == TRIGGER_SENT + (unsigned)activity &&
		    (!trigger->name || trigger->types[group] >> type & 1) &&
		    is_waiting(world, entry, node))
			report_to_listed(world, node,
					 &(struct point_watch){.trigger = trigger, .number = i}, 1,
					 world->now, &(struct site_match){.name = ""});
	}
}

void watches_report(struct world *world, process_id node, const struct point_watch *watch,
		    uint32_t count, nanoseconds ahead, const struct site_match *site)
{
	struct faults *faults = world->faults;
	nanoseconds start = world->now + (watch->halts ? 0 : ahead);
	bool fires = watch->remaining && count >= watch->remaining;

	if (watch->owner == WATCH_LISTED) {
		report_to_listed(world, node, watch, count, start, site);
	} else if (watch->owner == WATCH_AFTER) {
		report_to_nemesis(world, node, watch, count, start, site);
	} else {
		faults->nemeses[watch->number].until.remaining -= fires ? watch->remaining : count;
		if (fires)
			compound_end_all(world, watch->number);
	}
	if (!fires || !watch->halts)
		return;
	faults->watches->holds[node]++;
	faults->watches->listed_halts |= (uint64_t)(watch->owner == WATCH_LISTED) << node;
	faults_schedule_release(world, node);
}

/* ---- The fault ------------------------------------------------------------------------------- */

bool watches_inject(struct world *world, const struct follow_up *next)
{
	struct faults *faults = world->faults;
	const struct nemesis *nemesis = &faults->setup.nemeses[next->nemesis];
	unsigned number = faults->count;

	if (!nemesis->pattern)
		faults->next_point = next->point;
	bool started = compound_start(world, next->nemesis, next->draw, next->nodes);

	faults->next_point = (struct fired_point){0};
	if (faults->count > number && !nemesis->pattern && !next->point.wait)
		faults->watches->listed_halts |= UINT64_C(1) << next->point.node;
	return started;
}

void watches_release(struct world *world, process_id node)
{
	struct faults *faults = world->faults;
	struct watches *watches = faults->watches;

	assert(watches->holds[node]);
	if (--watches->holds[node])
		return;
	watches->has_unlisted_halt |= !(watches->listed_halts >> node & 1);
	watches->listed_halts &= ~(UINT64_C(1) << node);
}

bool watches_hold(const struct world *world, process_id node)
{
	const struct faults *faults = world->faults;

	return faults && faults->watches && faults->watches->holds[node];
}

bool watches_can_be_listed(const struct world *world)
{
	const struct faults *faults = world->faults;

	return !faults || !faults->watches || !faults->watches->has_unlisted_halt;
}

void watches_pin_site(const struct world *world, unsigned number, struct fault *copy)
{
	const struct fired_point *point = &fault_entry(world, number)->point;

	if (!point->site || !trigger_samples_site(&copy->cue.trigger))
		return;
	snprintf(copy->cue.trigger.pattern, POINT_TEXT_MAX, "%s", point->site->name);
	copy->at = point->since;
	copy->cue.nth = 1;
	if (watched_nodes(copy) != UINT64_C(1) << point->node)
		copy->cue.where = (struct target){1, {{TARGET_ENDPOINT, point->node, 0}}};
}

void watches_list(const struct world *world, const struct fault_entry *entry, struct fault *fault)
{
	const struct faults *faults = world->faults;
	const struct fired_point *point = &entry->point;

	if (!point->nth)
		return;
	fault->at = point->since;
	fault->cue = (struct cue){
		.trigger = *faults->watches->attempts[entry->place - FAULTS_MAX].trigger,
		.nth = point->nth,
		.wait = point->wait};
	if (watched_nodes(fault) != UINT64_C(1) << point->node)
		fault->cue.where = (struct target){1, {{TARGET_ENDPOINT, point->node, 0}}};
	watches_pin_site(world, entry->number, fault);
}
