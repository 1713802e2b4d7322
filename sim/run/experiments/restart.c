/* See restart.h. */
#include "sim/run/experiments/restart.h"

#include "sim/base/compare.h"
#include "sim/base/cut.h"
#include "sim/check/rules.h"
#include "sim/external/external.h"
#include "sim/faults/servers.h"
#include "sim/run/context.h"
#include "sim/run/experiments/repetition.h"

/* A restarted node must stay ready for one protocol timeout, plus up to EXTRA_TIMEOUTS_MAX. */
enum { RESTART_ATTEMPTS = 3, POLLS_PER_TIMEOUT = 8, EXTRA_TIMEOUTS_MAX = 8, EVENTS_MAX = 200000 };

struct restart_trial {
	process_id node;              /* It has crashed. */
	enum restart_outcome outcome; /* The result. */
};

static void stay_down(struct world *world, process_id node)
{
	(void)world;
	(void)node;
}

/* A start has succeeded once the node stays ready. A boot may be slow, or fail only after a while.
 * The run until the crash was long enough for both, so its length extends the waits. */
static enum restart_outcome await_start(struct theatre *theatre, process_id node,
					nanoseconds crashed_at)
{
	struct world *world = theatre->world;
	const nanoseconds timeout = scenario_patience(theatre->scenario);
	const nanoseconds deadline = world->now + LIVENESS_RESPONSE_PATIENCES * timeout +
				     crashed_at;
	const nanoseconds enough = timeout + lesser(crashed_at, EXTRA_TIMEOUTS_MAX * timeout);
	const nanoseconds poll = timeout / POLLS_PER_TIMEOUT + 1;

	for (nanoseconds ready_for = 0; ready_for <= enough;) {
		if (!run_advance(theatre, poll))
			return RESTART_UNKNOWN;
		if (world_process(world, node)->status == DOWN)
			return RESTART_FAILS;
		if (!world_inspect(world, node, "awaits_readiness", 0))
			ready_for += poll;
		else if (world->now >= deadline)
			return RESTART_NOT_READY;
	}
	return RESTART_WORKS;
}

/* The pauses grow, because a start may depend on an election or on the end of a lease. */
static void restart_repeatedly(struct theatre *theatre, void *state)
{
	static struct above without_restarts;
	struct world *world = theatre->world;
	struct restart_trial *trial = state;
	const nanoseconds timeout = scenario_patience(theatre->scenario);
	enum restart_outcome outcome = RESTART_FAILS;

	if (world_process(world, trial->node)->status != DOWN)
		return;
	external_isolate_errors();
	without_restarts = *world->above;
	without_restarts.exited = stay_down;
	world->above = &without_restarts;
	theatre->setup.max_events = world->events + EVENTS_MAX;
	workload_stop(world);
	for (unsigned i = 0; i < RESTART_ATTEMPTS && outcome == RESTART_FAILS; i++) {
		const uint32_t boots = world_process(world, trial->node)->boots;

		run_advance(theatre, i * timeout);
		faults_restore_all(world);
		outcome = await_start(theatre, trial->node, theatre->options->repetition->stop);
		if (world_process(world, trial->node)->boots == boots)
			return; /* The node has left the cluster. */
	}
	trial->outcome = outcome;
}

static bool applies(const struct theatre *theatre, const struct violation *violation)
{
	const bool has_ended = violation->rule_id == RULE_PROGRAM_EXITED ||
			       violation->rule_id == RULE_FATAL_SIGNAL;

	if (!has_ended || violation->process == NO_PROCESS || theatre->options->repetition)
		return false;
	return theatre->scenario->traits.configurable &&
	       world_declared(theatre->world, violation->process)->survives.survives_restart;
}

const char *const restart_texts[] = {
	[RESTART_WORKS] = "starts again after a restart",
	[RESTART_NOT_READY] = "runs after a restart, but does not become ready",
	[RESTART_FAILS] = "cannot start again: three restarts fail, even without faults"};

static bool has_never_started(struct world *world, const struct violation *violation)
{
	if (violation->rule_id != RULE_PROGRAM_EXITED || violation->restart != RESTART_FAILS ||
	    world->counters.sent || world_process(world, violation->process)->boots > 1)
		return false;
	for (unsigned i = 0; i < faults_count(world); i++)
		if (fault_has_fired(faults_state(world, i)))
			return false;
	/* A server without a sign of readiness counts as started after its first event. */
	return world_inspect(world, violation->process, "awaits_readiness", world->now == 0);
}

bool restart_test(const struct theatre *theatre, struct violation *violation,
		  char clause[SENTENCE_MAX / 2])
{
	struct restart_trial trial = {.node = violation->process};

	if (!applies(theatre, violation))
		return false;
	repetition_perform(theatre, &(struct repetition){.phase = REPETITION_DRAIN,
							 .stop = theatre->world->now + 1,
							 .survives_crashes = true,
							 .resume = restart_repeatedly,
							 .state = &trial,
							 .size = sizeof(trial)});
	if (trial.outcome == RESTART_UNKNOWN)
		return false;
	const bool works = trial.outcome == RESTART_WORKS;

	violation->restart = trial.outcome;
	violation->never_started = has_never_started(theatre->world, violation);
	cut_format(
		clause, SENTENCE_MAX / 2, "; n%u %s%s", trial.node + 1U,
		violation->never_started ? "has never started, although no fault has occurred"
					 : restart_texts[trial.outcome],
		works && violation->rule_id == RULE_PROGRAM_EXITED
			? "; if the exit is deliberate, match its log line with server.restart_on"
			: "");
	return true;
}
