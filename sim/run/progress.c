/*
 * Progress under faults: who promises nothing is safe, and so is who answers nobody. While a
 * majority is up and connected, some operation must succeed within twenty patiences of the protocol
 * and the time that five operations have; and one of each kind that ever did, where many are asked.
 *
 * Nobody innocent may be convicted, so all that could be an excuse is one. The majority is made of
 * processes that no fault but a cut has hit in all that time, and no link was cut or mended in it.
 * What counts was asked late in that time, by clients whom no fault has hit, first of a member of
 * the majority, and they reach each of them: whoever of these leads. A run
 * costs this nothing: it is stopped only where so much time has passed since the last answer.
 */
#include "sim/run/progress.h"

#include "sim/base/text.h"
#include "sim/check/configurations.h"
#include "sim/check/rules.h"
#include "sim/run/context.h"
#include "sim/run/experiments/slowness.h"
#include "sim/world/groups/declarations.h"

enum { GRACE = 10 }; /* Requests in this many protocol timeouts of a window do not count. */
/* So many that links which lose one message in a hundred cannot have lost them all. */
enum { ANY = OPERATIONS_MAX, ANY_IN_VAIN = 5, ONE_KIND_IN_VAIN = 10 };
enum { FAULTS_NAMED = 2, FAULTS_TEXT_MAX = 160 };

/* One look back at a time without success. */
struct silence {
	struct world *world;
	const struct scenario *scenario;
	nanoseconds since, patience;
	const struct progress_watch *watch;
	struct endpoint_set hit; /* by a fault that makes ill */
	uint64_t slowed;         /* The nodes of `hit` that faults have only slowed. */
	uint64_t majority;
	unsigned asked[ANY + 1];  /* in vain, by kind of operation; all together */
	request_id last[ANY + 1]; /* The latest of each count. */
};

/* ---- Who was well ---------------------------------------------------------------------------- */

static void find_hit(struct silence *silence)
{
	uint64_t failed = faults_damaged(silence->world) | silence->watch->starting;

	silence->hit.processes = failed;
	for (unsigned i = 0; i < faults_count(silence->world); i++) {
		const struct fault_state *state = faults_state(silence->world, i);
		bool now = state->state == FAULT_ACTIVE;

		if (fault_has(faults_fault(silence->world, i)->kind, FAULT_SPARES_NODES) ||
		    fault_is_benign_buggify(silence->world, faults_fault(silence->world, i)) ||
		    (!now && (state->state != FAULT_OVER || state->ended < silence->since)))
			continue;
		silence->hit.processes |= state->hit.processes;
		if (!fault_has(faults_fault(silence->world, i)->kind, FAULT_IS_SLOWDOWN))
			failed |= state->hit.processes;
		for (unsigned w = 0; w < CLIENTS_MAX / 64; w++)
			silence->hit.clients[w] |= state->hit.clients[w];
	}
	silence->slowed = silence->hit.processes & ~failed;
}

static bool link_well(struct world *world, endpoint_t from, endpoint_t to)
{
	const struct link *link = world_link(world, from, to);

	return !link->cuts && link->loss <= PROGRESS_LOSS_MOST;
}

static bool connected(struct world *world, endpoint_t a, endpoint_t b)
{
	return a == b || (link_well(world, a, b) && link_well(world, b, a));
}

static bool well(const struct silence *silence, process_id id)
{
	const struct process *process = world_process(silence->world, id);

	return process->status == UP && !(silence->hit.processes >> id & 1);
}

/* Returns whether the nodes of `set` suffice for every group that clients depend on. */
static bool quorum_of_each(const struct silence *silence, uint64_t set)
{
	struct world *world = silence->world;

	for (uint64_t left = world_needed(world, silence->scenario->workload.group); left;
	     left &= left - 1) {
		group_id id = (group_id)lowest_bit(left);
		const struct group *group = &world->groups[id];
		uint64_t missing = first_bits(group->count) << group->first & ~set;

		/* Any missing member may be the one that such a protocol cannot do without. */
		if (missing && group->declared->survives.needs_everyone_back)
			return false;
		if (!world_can_serve(world, id, set) ||
		    !configurations_have_quorums(world, id, set))
			return false;
	}
	return true;
}

/* Adds each healthy node of `candidates` that is connected with all members of `circle`. */
static uint64_t extend_circle(const struct silence *silence, uint64_t circle, uint64_t candidates)
{
	for (uint64_t each = candidates; each; each &= each - 1) {
		unsigned id = lowest_bit(each);
		bool fits = well(silence, (process_id)id);

		for (uint64_t left = circle; left && fits; left &= left - 1)
			fits = connected(silence->world, (endpoint_t)lowest_bit(left),
					 (endpoint_t)id);
		circle |= fits ? each & -each : 0;
	}
	return circle;
}

/* Returns the healthy leaders that are connected with a healthy quorum of their group. Their
 * followers have no reason to elect another one, so a majority without them cannot be blamed. */
static uint64_t working_leaders(const struct silence *silence)
{
	struct world *world = silence->world;
	uint64_t leaders = 0;

	for (uint64_t left = world_needed(world, silence->scenario->workload.group); left;
	     left &= left - 1) {
		group_id group = (group_id)lowest_bit(left);
		process_id leader = world_leader(world, group);
		uint64_t reached = 0;

		if (leader == NO_PROCESS || !well(silence, leader))
			continue;
		for (uint64_t each = world_members(world, group); each; each &= each - 1)
			reached |= extend_circle(silence, (uint64_t)1 << leader, each & -each);
		if (world_can_decide(world, group, reached) &&
		    configurations_have_quorums(world, group, reached))
			leaders |= (uint64_t)1 << leader;
	}
	return leaders;
}

static bool find_majority(struct silence *silence)
{
	uint64_t all = first_bits(silence->world->process_count);
	uint64_t leaders = working_leaders(silence);

	if (extend_circle(silence, 0, leaders) != leaders)
		return false;
	for (uint64_t each = all; each; each &= each - 1) {
		uint64_t circle = extend_circle(silence,
						extend_circle(silence, leaders, each & -each), all);

		if (count_bits(circle) > count_bits(silence->majority) &&
		    quorum_of_each(silence, circle))
			silence->majority = circle;
	}
	return silence->majority != 0;
}

/* ---- Who was asked --------------------------------------------------------------------------- */

static bool reaches_majority(const struct silence *silence, endpoint_t client)
{
	for (uint64_t left = silence->majority; left; left &= left - 1)
		if (!connected(silence->world, client, (endpoint_t)lowest_bit(left)))
			return false;
	return true;
}

static bool asked_in_vain(const struct silence *silence, const struct history_record *record)
{
	struct world *world = silence->world;
	const struct history_record *began = history_at(world, record->invocation);
	unsigned client = request_client(record->id);

	return began->time >= silence->since + GRACE * silence->patience &&
	       silence->majority >> began->server & 1 &&
	       !(silence->hit.clients[client / 64] >> client % 64 & 1) &&
	       reaches_majority(silence, (endpoint_t)(CLIENT_FIRST + client));
}

/* If each node owns some keys, every transaction of a workload may need the node that is missing.
 */
static bool may_lack_keys(const struct silence *silence)
{
	group_id id = silence->scenario->workload.group;
	const struct protocol *protocol = silence->world->groups[id].protocol;

	return protocol->own_logs && scenario_parts(silence->scenario) &&
	       world_members(silence->world, id) & ~silence->majority;
}

static void count_asked(struct silence *silence)
{
	for (size_t i = history_count(silence->world); i-- > 0;) {
		const struct history_record *record = history_at(silence->world, i);

		if (record->time < silence->since)
			break;
		if ((record->type != HISTORY_FAIL && record->type != HISTORY_INFO) ||
		    !asked_in_vain(silence, record))
			continue;
		if (!silence->asked[ANY]++)
			silence->last[ANY] = record->id;
		/* An unavailable node may hold locks that block only some kinds of transaction. */
		if (record->operation >= OPERATION_TRANSACTION &&
		    silence->majority != first_bits(silence->world->process_count))
			continue;
		for (uint32_t left = history_operation_set(silence->world, record); left;
		     left &= left - 1)
			if (!silence->asked[lowest_bit(left)]++)
				silence->last[lowest_bit(left)] = record->id;
	}
}

/* ---- The verdict ----------------------------------------------------------------------------- */

/* " under crash n1 and slow_disk 100x n2" */
static const char *say_faults(struct world *world, char text[FAULTS_TEXT_MAX])
{
	char one[FAULT_TEXT_MAX];
	unsigned named = 0;
	size_t length = 0;

	text[0] = '\0';
	for (unsigned i = 0; i < faults_count(world) && named < FAULTS_NAMED; i++) {
		if (faults_state(world, i)->state != FAULT_ACTIVE)
			continue;
		length += (size_t)snprintf(text + length, FAULTS_TEXT_MAX - length, "%s%.60s",
					   named++ ? " and " : " under ",
					   faults_describe(world, i, one));
	}
	return text;
}

/* A slowed leader that reaches a quorum still sends heartbeats, so most protocols keep it. A claim
 * to replace it applies only if the requests would be owed a result with a healthy leader too: no
 * protocol replaces a slightly slow leader because its clients are cut off. */
static struct missed_bound describe_miss(const struct silence *silence, unsigned operation)
{
	const struct scenario *scenario = silence->scenario;
	const struct cluster_group *group = root_group(scenario);
	struct missed_bound miss = {.request = silence->last[operation],
				    .quorum = silence->majority};
	const bool is_hidden = scenario->traits.may_hide_leader &&
			       !silence->world->observed[SAW_LEADER_ELECTED];
	struct silence healthy = *silence;

	healthy.hit.processes &= ~silence->slowed;
	healthy.majority = healthy.asked[operation] = 0;
	miss.slow_leader = silence->slowed & (is_hidden ? UINT64_MAX : working_leaders(&healthy));
	if (!miss.slow_leader ||
	    !declarations_resolve(group->protocol, group->options).replaces_slow_leader)
		return miss;
	if (find_majority(&healthy))
		count_asked(&healthy);
	miss.is_stuck = healthy.asked[operation] >= ANY_IN_VAIN;
	return miss;
}

static void convict(const struct silence *silence, unsigned operation, nanoseconds served,
		    struct stall *stall)
{
	struct world *world = silence->world;
	const struct app *app = world->groups[silence->scenario->workload.group].app;
	char time[TIME_TEXT_MAX], set[SET_TEXT_MAX], faults[FAULTS_TEXT_MAX];

	stall_capture(world, 0, stall);
	slowness_report(
		world, describe_miss(silence, operation), RULE_NO_PROGRESS,
		"no %.40s has succeeded since %.40s%.160s, although a majority (%.256s) was "
		"healthy and connected and received %u request%s: such a majority must serve a "
		"request within %d protocol timeouts of %lld ms plus %d client timeouts",
		operation == ANY ? "operation" : app->operations[operation].name,
		served ? time_text(served, time) : "the start", say_faults(world, faults),
		set_text(silence->majority, set), silence->asked[operation],
		plural(silence->asked[operation]), PROGRESS_PATIENCES,
		(long long)(silence->patience / 1000000), PROGRESS_TIMEOUTS);
}

/* What never had an answer is for `usefulness` to judge, in a cluster that is well. */
static nanoseconds last_served(const struct silence *silence, unsigned operation)
{
	const uint32_t *weight = silence->scenario->workload.weight;
	nanoseconds last = 0;

	if (operation != ANY) {
		last = weight[operation] ? workload_served(silence->world, operation) : 0;
		return last ? last : silence->world->now;
	}
	for (unsigned i = 0; i < OPERATIONS_MAX; i++)
		if (weight[i] && workload_served(silence->world, i) > last)
			last = workload_served(silence->world, i);
	return last;
}

/* With few clients, a window has too few requests. So it extends back to the last success, as long
 * as no fault began or ended, no link changed and no server was starting. */
static void extend_window(struct silence *silence, nanoseconds last_success)
{
	const struct world *world = silence->world;
	nanoseconds since = last_success > world->cut_changed ? last_success : world->cut_changed;

	if (silence->watch->startup_seen > since)
		since = silence->watch->startup_seen;
	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_state *state = faults_state(world, i);
		nanoseconds changed = state->state == FAULT_OVER ? state->ended + 1 : state->began;

		if (changed > since)
			since = changed;
	}
	if (since < silence->since)
		silence->since = since;
}

/* Returns when to look again. */
static nanoseconds look(struct silence *silence, nanoseconds bound, struct stall *stall)
{
	nanoseconds now = silence->world->now, next = now + bound;
	bool known = false;

	for (unsigned i = ANY + 1; i-- > 0;) {
		nanoseconds last = last_served(silence, i);

		if (last + bound > now) {
			check_count(silence->world, JUDGE_PROGRESS, i == ANY);
			next = last + bound < next ? last + bound : next;
			continue;
		}
		if (!known && silence->world->cut_changed <= silence->since) {
			if (i == ANY)
				extend_window(silence, last);
			find_hit(silence);
			if (find_majority(silence) && !may_lack_keys(silence))
				count_asked(silence);
		}
		known = true;
		if (silence->asked[i] >= (i == ANY ? ANY_IN_VAIN : ONE_KIND_IN_VAIN)) {
			check_count(silence->world, JUDGE_PROGRESS, i == ANY);
			convict(silence, i, last, stall);
			return now + bound; /* where the run goes on all the same */
		}
		next = now + silence->patience;
	}
	return next;
}

/* The time of a server's start depends on the disk. `liveness` limits the number of its syncs. */
static void note_starting_servers(struct world *world, struct progress_watch *watch,
				  nanoseconds window)
{
	if (watch->startup_seen + window <= world->now)
		watch->starting = 0;
	for (process_id id = 0; id < world->process_count; id++) {
		const struct process *node = world_process(world, id);

		if (node->status == UP && node->disk.syncing &&
		    world_inspect(world, id, "awaits_readiness", 0)) {
			watch->starting |= (uint64_t)1 << id;
			watch->startup_seen = world->now;
		}
	}
}

void safety_phase(struct world *world, const struct scenario *scenario, nanoseconds until,
		  struct progress_watch *watch, struct stall *stall)
{
	nanoseconds patience = scenario_patience(scenario);
	nanoseconds bound = progress_window(scenario);
	const char *no_deadlines = world->setup->traits.no_deadlines;
	const char *exempt = no_deadlines ? no_deadlines : scenario_overload_reason(scenario);
	const char *limit;

	if (exempt)
		check_skipped(world, JUDGE_PROGRESS, exempt);
	else if (!scenario->workload.clients)
		check_skipped(world, JUDGE_PROGRESS, "the scenario has no clients");
	else if (scenario->heal <= bound)
		check_skipped(world, JUDGE_PROGRESS,
			      "the heal comes within 20 protocol timeouts plus 5 client timeouts");
	if (!watch->next)
		watch->next = bound;
	while (watch->next < until && scenario->workload.clients && !exempt) {
		world_run(world, watch->next, &limit);
		if (world->stop)
			return;
		if (scenario->traits.slow_start)
			note_starting_servers(world, watch, bound);
		struct silence silence = {.world = world,
					  .scenario = scenario,
					  .since = world->now - bound,
					  .patience = patience,
					  .watch = watch};

		watch->next = look(&silence, bound, stall);
		check_skipped(world, JUDGE_PROGRESS,
			      "no healthy, connected majority received enough requests");
	}
	if (!world->stop)
		world_run(world, until, &limit);
}
