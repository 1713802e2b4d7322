/* See drain.h. */
#include "sim/run/experiments/drain.h"

#include "sim/base/compare.h"
#include "sim/faults/commands.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/after_heal/responses.h"
#include "sim/run/context.h"
#include "sim/run/experiments/delays.h"
#include "sim/run/experiments/repetition.h"
#include "sim/workload/requests.h"

/* The limits of a wait without any response. A program's events cost far more than a plug-in's. */
enum { PATIENCES_MAX = 2000, EVENTS_MAX = 4000000, PROGRAM_EVENTS_MAX = 20000, EXTENSIONS_MAX = 4 };

/* Returns a number that grows if the node applies a command or uses its disk. A node that is cut
 * off may campaign forever, so only the work of the nodes that must serve counts. */
static uint64_t work_of(struct world *world, const struct drain *drain, process_id id)
{
	const struct process *node = world_process(world, id);
	const uint64_t serving = world->healed ? faults_core(world) : drain->quorum;

	if (serving && !(serving >> id & 1))
		return 0;
	return node->disk.issued + node->disk.syncs + node->applied;
}

static uint64_t work_done(struct world *world, const struct drain *drain)
{
	uint64_t work = 0;

	for (process_id id = 0; id < world->process_count; id++)
		work += work_of(world, drain, id);
	return work;
}

/* Work on a request whose client has hung up is invisible. Returns an upper bound of its duration:
 * the shortest latency of the slowest operation type. */
static nanoseconds service_time(struct world *world)
{
	nanoseconds shortest[OPERATIONS_MAX] = {0}, longest = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type != HISTORY_OK)
			continue;
		nanoseconds *least = &shortest[record->operation % OPERATIONS_MAX];
		nanoseconds latency = record->time - history_at(world, record->invocation)->time;

		*least = *least && *least < latency ? *least : latency;
	}
	for (unsigned i = 0; i < OPERATIONS_MAX; i++)
		longest = greater(longest, shortest[i]);
	return longest;
}

/* Returns whether the work falls below half of `pace`. Periodic writes, unlike a backlog, do not.
 */
static bool work_subsides(struct theatre *theatre, const struct drain *drain, uint64_t pace)
{
	struct world *world = theatre->world;
	const nanoseconds window = LIVENESS_SETTLE_PATIENCES * scenario_patience(theatre->scenario);

	theatre->setup.max_events += world->events;
	for (unsigned i = 0; i < PATIENCES_MAX / LIVENESS_SETTLE_PATIENCES; i++) {
		const uint64_t work = work_done(world, drain);

		liveness_advance(world, window, 0, theatre->result);
		if (2 * (work_done(world, drain) - work) < pace)
			return true;
	}
	return false;
}

struct node_work {
	uint64_t work, term;
	nanoseconds election_ends;
};

/* Updates `nodes`, and returns whether one has worked outside its own elections. */
static bool any_node_worked(struct theatre *theatre, const struct drain *drain,
			    struct node_work *nodes, bool new_terms)
{
	struct world *world = theatre->world;
	bool worked = false;

	for (process_id id = 0; id < world->process_count; id++) {
		const struct process *node = world_process(world, id);
		const uint64_t work = work_of(world, drain, id);

		if (new_terms && node->term != nodes[id].term)
			nodes[id].election_ends = world->now + scenario_patience(theatre->scenario);
		worked |= work != nodes[id].work && world->now > nodes[id].election_ends;
		nodes[id].work = work;
		nodes[id].term = node->term;
	}
	return worked;
}

/* Like liveness_advance(), but pauses just before the event limit, which a response may extend. */
static bool advance(struct theatre *theatre, nanoseconds duration)
{
	struct world *world = theatre->world;
	const int64_t left = (int64_t)theatre->setup.max_events - (int64_t)world->events;

	world_interrupt_at(world, world_work(world) + (uint64_t)greater(left - 1, 1));
	liveness_advance(world, duration, 0, theatre->result);
	return world_take_interrupt(world) || !world->stop;
}

/* Runs until `*done` is set, the cluster is idle or a limit is reached. Returns how long the
 * cluster worked before it became idle, or 0 at a limit. Elections do not count as work. If only
 * work has justified the wait for a settling bound, `*pace` is the work within that time.
 */
static nanoseconds work_off(struct theatre *theatre, struct drain *drain, const bool *done,
			    uint64_t *pace)
{
	struct world *world = theatre->world;
	const nanoseconds patience = scenario_patience(theatre->scenario), began = world->now;
	const uint64_t events = world->setup->traits.out_of_process
					? world->events + PROGRAM_EVENTS_MAX
					: EVENTS_MAX;
	const int64_t limit = (int64_t)world->events + EVENTS_MAX;
	nanoseconds busy = began, responded = began, since = began;
	struct node_work nodes[PROCESSES_MAX] = {0};
	uint64_t work_before = work_done(world, drain);
	unsigned extensions = 0;
	const nanoseconds idle = LIVENESS_RESPONSE_PATIENCES * patience;

	any_node_worked(theatre, drain, nodes, false);
	theatre->setup.max_events = world->events + events;
	while (!*done && world->now < greater(busy, drain->least) + idle) {
		const uint64_t responses = workload_counts(world)->late;
		const uint32_t terms = world->observed[SAW_TERM_ENTERED];
		const nanoseconds delay = world_longest_delay(world);

		drain->busy |= delay > patience; /* A limit may end the next step. */
		if (world->now > greater(responded, drain->least) + PATIENCES_MAX * patience ||
		    !advance(theatre, greater(patience, delay) / 2 + 1))
			return 0;
		if (workload_counts(world)->late != responses) {
			busy = responded = world->now;
			theatre->setup.max_events = (uint64_t)lesser(
				(int64_t)(world->events + events), limit);
		}
		if (any_node_worked(theatre, drain, nodes,
				    world->observed[SAW_TERM_ENTERED] != terms) ||
		    delay > patience)
			busy = world->now;
		drain->busy = busy > began && world->now < busy + idle;
		/* Heartbeats may use up the events before `least`, the upper bound of a backlog
		 * without responses. A busy cluster then continues, and an idle one may recover. */
		if (world->events + 1 >= theatre->setup.max_events && world->now <= drain->least &&
		    extensions++ < EXTENSIONS_MAX) {
			theatre->setup.max_events += events;
			if (!drain->busy)
				break;
		}
		const bool explained = delay > patience || responded == world->now ||
				       world->now <= drain->least;

		if (!explained && world->now < since + LIVENESS_SETTLE_PATIENCES * patience)
			continue;
		if (!explained && work_done(world, drain) > work_before)
			*pace = work_done(world, drain) - work_before;
		since = world->now;
		work_before = work_done(world, drain);
	}
	return busy - began;
}

/* Describes an operation of the overdue one's type. A write after the heal could hide a lost one,
 * so proof.c tests the key later. Before the heal, a node outside the quorum may own the key. */
static struct invocation repeated_invocation(struct theatre *theatre, const struct drain *drain)
{
	struct world *world = theatre->world;
	const struct history_record *overdue = history_invocation(world, drain->id);
	const struct tracked_operation like = {.operation = overdue ? overdue->operation : 0};
	const unsigned type = responses_operation_like(
		&(struct responses){.scenario = theatre->scenario}, &like);
	struct invocation invocation = tracking_invocation(world, type, NO_PROCESS);

	invocation.servers = theatre->entry_servers;
	if (world->healed || !drain->quorum || !overdue)
		return invocation;
	const uint64_t key = world->setup->parts ? history_part(world, overdue, 0)->key
						 : overdue->key;

	invocation.servers = drain->quorum &
			     world->groups[theatre->scenario->workload.group].servers;
	if (drain->quorum == first_bits(world->process_count))
		invocation.key = (uint32_t)(key % theatre->scenario->workload.keys);
	else if (!world->setup->parts)
		invocation.kind = INVOKE_SAMPLED;
	return invocation;
}

/* Gives the cluster the usual time to settle, and to serve an operation like the overdue one, whose
 * client may have needed a retry or a session. Returns whether it did. */
static bool recovers(struct theatre *theatre, const struct drain *drain)
{
	struct world *world = theatre->world;
	const uint64_t successes = workload_counts(world)->ok +
				   (history_invocation(world, drain->id) != NULL);
	const struct invocation invocation = repeated_invocation(theatre, drain);
	struct unsettled state = {.settled = true};

	for (unsigned i = 0; i < LIVENESS_SETTLE_PATIENCES; i++) {
		if (world->healed)
			check_settled(world, theatre->scenario->workload.group, faults_core(world),
				      0, &state);
		if (workload_counts(world)->ok < successes ||
		    (liveness_lacks_leader(&state) && !workload_open(world)))
			workload_invoke(world, invocation);
		else if (state.settled && !commands_busy(world))
			return true;
		liveness_advance(world, scenario_patience(theatre->scenario), 0, theatre->result);
	}
	return false;
}

static void continue_without_load(struct theatre *theatre, struct drain *drain)
{
	struct world *world = theatre->world;
	const bool *done = requests_await_result(world, drain->id);
	uint32_t unanswered = 0;
	uint64_t pace = 0;
	process_id server = NO_PROCESS;
	const bool hang_up = theatre->scenario->traits.clients_hang_up;

	for (uint32_t i = 0, count = requests_finish(world); i < count; i++) {
		const struct slow_request *request = requests_slow(world, i);

		unanswered += !request->answered;
		if (drain->goal != DRAIN_RESPONSE || request->id != drain->id)
			continue;
		/* A node may send one response for a request and its retry. */
		if (request->sent == drain->sent || (!hang_up && request->server == server)) {
			done = &request->answered;
			server = request->server;
		}
	}
	if (hang_up) {
		nanoseconds each = service_time(world);

		/* No request may have completed, or only the fast ones. */
		if (!each || drain->goal == DRAIN_RESPONSE)
			each = greater(each, scenario_patience(theatre->scenario));
		drain->least = greater(drain->least, world->now + 2 * each * unanswered);
	}
	for (process_id id = 0; id < world->process_count; id++)
		if (world_process(world, id)->disk.syncing &&
		    world_process(world, id)->disk.sync_due >
			    world->now + scenario_patience(theatre->scenario))
			drain->syncing |= UINT64_C(1) << id;
	if (drain->before_heal) /* A thread may be stalled. */
		faults_heal(world);
	tracking_begin(world, 0, false);
	const uint32_t terms = world->observed[SAW_TERM_ENTERED];
	const nanoseconds worked = work_off(theatre, drain, done, &pace);
	/* An election or a full buffer may rightly lose a request that was only queued. */
	const bool disturbed = !tracking_same_leader(world) || !tracking_lossless(world) ||
			       world->observed[SAW_TERM_ENTERED] != terms;
	/* Brief work may be that of a failing request or of an election. */
	const bool had_backlog =
		worked > (drain->id || disturbed ? scenario_patience(theatre->scenario) : 0);

	if (!*done && !(drain->goal == DRAIN_RESPONSE && disturbed) &&
	    !(drain->goal == DRAIN_RECOVERY && had_backlog && recovers(theatre, drain)))
		return;
	const nanoseconds completed = world->now;

	if (drain->goal != DRAIN_RECOVERY || !pace || work_subsides(theatre, drain, pace))
		drain->completed = completed;
}

/* Repeats the check that has failed. A slow leader keeps its followers even if a cut separates it
 * from the clients or from a faster node, so that case heals all faults. */
static void continue_with_fast_disks(struct theatre *theatre, struct drain *drain)
{
	struct world *world = theatre->world;

	if (drain->before_heal) {
		workload_stop(world);
		faults_heal(world);
		theatre->result->healed = world->now;
	}
	delays_shorten_syncs(theatre);
	theatre->setup.max_events = world->events + theatre->scenario->max_events;
	theatre->result->settled = 0;
	if (world->healed ? liveness_await_settling(world, theatre->scenario, 0, theatre->result,
						    &theatre->stall)
			  : recovers(theatre, drain))
		drain->completed = world->now;
}

static void resume_drain(struct theatre *theatre, void *state)
{
	struct drain *drain = state;

	if (drain->goal == DRAIN_FAST_DISKS)
		continue_with_fast_disks(theatre, drain);
	else
		continue_without_load(theatre, drain);
	if (drain->completed && drain->needs_proof)
		proof_check_service(theatre, drain->id, &drain->proof);
}

bool drain_completes(const struct theatre *theatre, struct drain *drain)
{
	struct world *world = theatre->world;
	const request_id next = request_name(workload_counts(world)->invoked + 1, 0);
	const struct repetition repetition = {
		.phase = REPETITION_DRAIN,
		.stop = drain->stop,
		.patient_from = drain->id ? drain->id : next,
		.heals_all = drain->before_heal || !world->healed,
		.change = drain->goal == DRAIN_FAST_DISKS ? "with fast disks" : "without load",
		.awaits_response = true,
		.resume = resume_drain,
		.state = drain,
		.size = sizeof(*drain)};

	assert(!drain->completed && !drain->proof.refutation[0]);
	drain->failed = !repetition_perform(theatre, &repetition);
	return drain->completed && !drain->proof.refutation[0];
}
