/*
 * Liveness, in three parts. Within thirty patiences of the protocol, and the time that an operation
 * has, the healed cluster settles: an operation begun after the heal was answered, none is open,
 * members agree, and no leader was elected for one and a half patiences. Then every client asks
 * once more, and where all was healed every one is answered. And until the scenario ends it stays
 * so: an election makes it settle anew.
 */
#include "sim/run/liveness.h"

enum {
	PROBES_A_PATIENCE = 4,
	CALM = PROBES_A_PATIENCE * 3 / 2, /* probes without an election */
	PATIENCES = 30,                   /* from the heal to a settled cluster */
	TRIES = 4,                        /* of what has never succeeded */
};

struct watch {
	struct world *world;
	const struct scenario *scenario;
	struct run_result *result;
	struct stall *stall;
	nanoseconds patience, deadline;
	uint64_t asked_before_heal; /* operations */
	uint32_t elections;
	unsigned calm; /* probes since the last of them */
	struct unsettled state;
	bool answered; /* an operation that was begun after the heal */
	/* The last round, in which every client asks once more. */
	bool asking, everyone_answered;
	uint64_t asked, answers_before;
	nanoseconds asking_until;
	unsigned tries[OPERATIONS_MAX];
	bool in_vain;
	nanoseconds trying_until;
};

/* Answers that came too late for their client are answers all the same; and who is told that his
 * session is over was heard. */
static uint64_t answers(struct world *world)
{
	const struct workload_counts *counts = workload_counts(world);

	return counts->ok + counts->failed + counts->late + counts->sessions_over;
}

static void look(struct watch *watch)
{
	struct world *world = watch->world;

	watch->answered = watch->scenario->workload.clients == 0 ||
			  workload_freshest(world) > watch->asked_before_heal;
	if (!watch->answered)
		workload_probe(world); /* silence is no proof of life */
	check_settled(world, watch->scenario->workload.group, faults_core(world),
		      workload_open(world), &watch->state);
	if (world->observed[SAW_LEADER_ELECTED] != watch->elections) {
		watch->elections = world->observed[SAW_LEADER_ELECTED];
		watch->calm = 0;
		watch->asking = watch->everyone_answered = false;
		watch->result->settled = 0;
	} else if (watch->answered && watch->state.settled && ++watch->calm > CALM &&
		   !watch->result->settled) {
		watch->result->settled = world->now;
	}
}

/* Whoever may talk to a server that is down, cut off or rightly silent need not be answered. */
static bool all_can_be_answered(const struct watch *watch)
{
	struct world *world = watch->world;

	for (unsigned id = 0; id < world->process_count; id++)
		if (!(faults_core(world) >> id & 1) ||
		    world_process(world, (process_id)id)->status == SILENT)
			return false;
	return true;
}

static void ask_everyone(struct watch *watch)
{
	struct world *world = watch->world;

	watch->asking = true;
	watch->asked = 0;
	watch->answers_before = answers(world);
	watch->asking_until = world->now + watch->scenario->workload.timeout + 4 * watch->patience;
	while (watch->asked < watch->scenario->workload.clients && workload_probe(world))
		watch->asked++;
}

/* False: somebody was not answered. */
static bool heard_everyone(struct watch *watch)
{
	if (answers(watch->world) - watch->answers_before >= watch->asked)
		watch->everyone_answered = true;
	else if (watch->world->now >= watch->asking_until)
		watch->everyone_answered = !all_can_be_answered(watch);
	return watch->everyone_answered || watch->world->now < watch->asking_until;
}

/* ---- Does each operation work? --------------------------------------------------------------- */

/* The next of those that can be asked, one after the other; NO_PROCESS: there is nobody. Where each
 * keeps what no other does, nobody else answers for who is gone. */
static process_id next_server(const struct watch *watch, unsigned tries)
{
	struct world *world = watch->world;
	const struct group *group = &world->groups[watch->scenario->workload.group];
	uint64_t servers = group->servers;
	unsigned first = (unsigned)lowest_bit(servers), count = count_bits(servers);

	if (group->protocol->own_logs && !all_can_be_answered(watch))
		return NO_PROCESS;
	for (unsigned i = 0; i < count; i++) {
		process_id id = (process_id)(first + (tries + i) % count);

		if (faults_core(world) >> id & 1 && world_process(world, id)->status != SILENT)
			return id;
	}
	return NO_PROCESS;
}

/* Is that operation what it asks, or one of its parts? */
static bool concerns(struct world *world, const struct history_record *record, unsigned operation)
{
	for (uint64_t i = 0; world->setup->parts && i < record->value; i++)
		if (history_part(world, record, i)->operation == operation)
			return true;
	return record->operation == operation;
}

/* What became of an operation whenever it was asked. */
static void convict_operation(const struct watch *watch, unsigned operation)
{
	struct world *world = watch->world;
	const struct app *app = world->groups[watch->scenario->workload.group].app;
	unsigned became[HISTORY_INFO + 1] = {0};

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type <= HISTORY_INFO && concerns(world, record, operation))
			became[record->type]++;
	}
	check_violated(world, JUDGE_USEFULNESS, NO_PROCESS,
		       "%s has never succeeded: asked %u times, refused %u times, answered with "
		       "\"not done\" %u times, left unknown %u times, in the settled cluster too, "
		       "where one server after the other was asked %d times",
		       app->operations[operation].name, became[HISTORY_INVOKE],
		       became[HISTORY_FAIL], became[HISTORY_OK], became[HISTORY_INFO], TRIES);
}

static unsigned operations_done(struct world *world, const struct workload_setup *workload)
{
	unsigned mix = 0;

	for (unsigned i = 0; i < OPERATIONS_MAX; i++)
		mix += workload->clients && workload->weight[i];
	return mix - count_bits(workload_undone(world));
}

/* Whatever has not succeeded under faults is asked for again, one thing at a time: else they would
 * be in each other's way. False: the answer is not known yet. */
static bool tried_everything(struct watch *watch)
{
	struct world *world = watch->world;
	uint32_t undone = workload_undone(world);

	if (!undone || next_server(watch, 0) == NO_PROCESS)
		return true;
	if (world->now < watch->trying_until && workload_open(world))
		return false;
	for (uint32_t left = undone; left; left &= left - 1) {
		unsigned operation = lowest_bit(left), *tries = &watch->tries[operation];

		if (*tries == TRIES)
			continue;
		watch->trying_until = watch->asking_until = world->now +
							    watch->scenario->workload.timeout +
							    4 * watch->patience;
		*tries += workload_ask(world, operation, next_server(watch, *tries));
		return false;
	}
	for (; undone; undone &= undone - 1)
		convict_operation(watch, lowest_bit(undone));
	watch->in_vain = true;
	return true;
}

/* ---- Is it over? ----------------------------------------------------------------------------- */

static void convict(const struct watch *watch, const char *why)
{
	const struct run_result *result = watch->result;

	stall_capture(watch->world, result->healed, watch->stall);
	check_violated(watch->world, JUDGE_LIVENESS, NO_PROCESS,
		       "%s, %lld ms after the heal at %lld ms: within thirty times the protocol's "
		       "patience of %lld ms, and the time that an operation has, a healed cluster "
		       "answers and agrees",
		       why, (long long)((watch->world->now - result->healed) / 1000000),
		       (long long)(result->healed / 1000000),
		       (long long)(watch->patience / 1000000));
}

/* Returns whether there is nothing more to wait for. */
static bool over(struct watch *watch)
{
	const struct run_result *result = watch->result;
	nanoseconds now = watch->world->now;

	if (result->settled && !watch->asking)
		ask_everyone(watch);
	if (watch->asking && !watch->everyone_answered && !heard_everyone(watch)) {
		convict(watch,
			"an operation that was begun in the settled cluster is not answered");
		return true;
	}
	if (watch->everyone_answered && !tried_everything(watch))
		return false;
	if (watch->in_vain)
		return true;
	if (watch->everyone_answered && watch->state.settled && now >= watch->scenario->duration)
		return true;
	if (now <
	    (result->settled ? watch->asking_until + PATIENCES * watch->patience : watch->deadline))
		return false;
	if (result->settled && watch->state.settled)
		return false; /* only the scenario's end is waited for */
	if (!watch->answered)
		convict(watch, "no operation that was begun after the heal is answered");
	else
		convict(watch, !watch->state.settled ? watch->state.why
			       : watch->elections    ? "leaders were still changing"
						     : "it came to rest only now and then");
	return true;
}

void liveness_phase(struct world *world, const struct scenario *scenario, nanoseconds until,
		    struct run_result *result, struct stall *stall)
{
	nanoseconds patience = scenario_patience(scenario);
	struct watch watch = {
		.world = world,
		.scenario = scenario,
		.result = result,
		.stall = stall,
		.patience = patience,
		.deadline = world->now + PATIENCES * patience + scenario->workload.timeout,
		.asked_before_heal = workload_counts(world)->invoked,
		.elections = world->observed[SAW_LEADER_ELECTED],
	};
	const char *limit;

	result->healed = world->now;
	stall->elections_before_heal = world->observed[SAW_LEADER_ELECTED];
	do {
		nanoseconds next = world->now + patience / PROBES_A_PATIENCE;

		result->cut_short = until && next > until;
		world_run(world, result->cut_short ? until : next, &limit);
		result->cut_short &= !world->stop;
		if (world->stop || result->cut_short)
			return;
		look(&watch);
	} while (!over(&watch));
	check_count(world, JUDGE_LIVENESS, 1);
	check_count(world, JUDGE_USEFULNESS, operations_done(world, &scenario->workload));
	if (!world->stop) {
		check_convergence(world, scenario->workload.group, faults_core(world));
		check_memory(world);
		if (watch.state.settled) /* else somebody may be about to hear of the decision */
			check_locks(world, faults_core(world));
		check_conservation(world, scenario->workload.group, faults_core(world),
				   scenario->workload.keys);
	}
}
