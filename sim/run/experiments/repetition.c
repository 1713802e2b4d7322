/* See repetition.h. */
#include "sim/run/experiments/repetition.h"

#include <string.h>
#include <sys/time.h>

#include "sim/base/memory.h"
#include "sim/external/transport/hosting.h"
#include "sim/run/context.h"
#include "sim/run/experiments/reuse.h"
#include "sim/run/phase.h"
#include "sim/run/written.h"
#include "sim/search/workers/child.h"
#include "sim/world/trace/printed.h"

enum { FURTHER_EVENTS = 4000000, FURTHER_PROGRAM_EVENTS = 200000 };

struct repetition_call {
	const struct theatre *original;
	const struct repetition *repetition;
	struct safety_record *record;
	const struct death *death; /* The end of earlier attempts, or NULL. */
	bool copies_library;       /* The program runs in the child's copy of the interpreter. */
};

static void repeat_in_child(int parent, void *context)
{
	const struct repetition_call *call = context;
	struct repetition own = *call->repetition;
	const struct repetition *repetition = &own;
	const struct run_options *original = call->original->options;
	struct run_options options = {.seed = call->original->setup.seed,
				      .closely = repetition->closely,
				      .duration_max = repetition->stop,
				      .reduced_budget = original->reduced_budget,
				      .on_suspicion = original->on_suspicion,
				      .limits = original->limits,
				      .unjudged = !repetition->checks_safety &&
						  !safety_is_checked(call->original, repetition),
				      .series = repetition->is_continuation,
				      .goes_on = safety_note_violation,
				      .goes_on_context = call->record,
				      .whereabouts = &call->record->whereabouts,
				      .death = call->death,
				      .policy = &call->original->policy,
				      .repetition = repetition};
	static struct run_result result;
	static struct scenario scenario;
	static char any_crash[] = "*";

	/* The output of this run's programs must not reach the inherited trace. */
	printed_trace(call->original->world, false);
	scenario = *(repetition->control ? repetition->control : call->original->given);
	if (repetition->survives_crashes) /* Only a run with a list is prepared for crashes. */
		scenario.known_crashes = any_crash;
	if (!repetition->control) {
		memcpy(own.awaited, call->original->result->awaited, sizeof(own.awaited));
		options.seed = original->seed;
		options.source = original->source;
		options.heal_after = original->heal_after;
	}
	if (repetition->prepare)
		repetition->prepare(repetition->state);
	struct theatre *theatre = theatre_open(ARENA_BASE);

	if (call->copies_library)
		hosting_use_copy();
	run_scenario(theatre, &scenario, &options, &result);
	safety_note_guard(call->record, theatre->world);
	if (repetition->conclude)
		repetition->conclude(theatre, repetition->state);
	struct experiment_reply reply = {.events = result.events};

	memcpy(reply.state, repetition->state, repetition->size);
	child_tell(parent, &reply, sizeof(reply));
}

/* Returns whether the child has replied. If a copy of the library fails, the program's processes
 * take over. If the child dies twice in the same call of a plug-in, a third attempt reports that
 * call as a crash. */
static bool call_child(const struct theatre *theatre, const struct repetition *repetition,
		       struct experiment_result *result)
{
	struct experiment_reply *reply = &result->reply;
	struct safety_record *record = memory_checked(shared_memory(sizeof(*record)));
	struct repetition_call call = {theatre, repetition, record, NULL, hosting_can_copy()};
	bool has_replied = child_call(repeat_in_child, &call, reply, sizeof(*reply));

	if (!has_replied && call.copies_library) {
		call.copies_library = false;
		*record = (struct safety_record){0};
		has_replied = child_call(repeat_in_child, &call, reply, sizeof(*reply));
	}
	const struct death death = {record->whereabouts, "terminated its process"};

	if (!has_replied && (death.at.in_handler || death.at.function)) {
		has_replied = child_call(repeat_in_child, &call, reply, sizeof(*reply));
		call.death = &death;
		if (!has_replied && record->whereabouts.handlers == death.at.handlers)
			child_call(repeat_in_child, &call, reply, sizeof(*reply));
	}
	result->record = *record;
	shared_memory_free(record, sizeof(*record));
	if (has_replied)
		reuse_keep(theatre, repetition, result);
	return has_replied;
}

bool repetition_perform(const struct theatre *theatre, const struct repetition *repetition)
{
	struct experiment_result result = {0};

	assert(!theatre->options->repetition);
	assert(repetition->size <= sizeof(result.reply.state));
	if (repetition->phase)
		phase_enter(theatre, repetition->phase, true);
	const bool has_replied = reuse_find(theatre, repetition, &result) ||
				 call_child(theatre, repetition, &result);

	safety_keep(theatre, repetition, &result.record);
	if (repetition->phase)
		phase_update(theatre);
	theatre->result->repetitions++;
	theatre->result->repeated_events += result.reply.events;
	if (has_replied)
		memcpy(repetition->state, result.reply.state, repetition->size);
	else if (repetition->awaits_response)
		obligations_miss(&theatre->result->obligations, OBLIGATION_REQUEST_ANSWERED, "",
				 "a response was overdue, and the process that waited for it died");
	return has_replied;
}

struct repetition_copy {
	struct theatre *theatre;
	struct run_options options;
	struct itimerval watchdog; /* It ends an endless handler. A child inherits no timer. */
};

static void resume_copy(int parent, void *context)
{
	const struct repetition_copy *copy = context;
	struct world *world = copy->theatre->world;
	const uint64_t successes = workload_counts(world)->ok;
	const char *limit;

	setitimer(ITIMER_PROF, &copy->watchdog, NULL);
	copy->theatre->options = &copy->options;
	run_stop_observing(copy->theatre);
	if (world_enter(world, repetition_resume, copy->theatre, &limit) == RAN_UNTIL &&
	    world->check && workload_counts(world)->ok > successes)
		world_enter(world, run_check_history, copy->theatre, &limit);
	safety_note_guard(copy->options.goes_on_context, world);
	child_tell(parent, &(bool){true}, sizeof(bool));
}

bool repetition_branch(struct theatre *theatre, const struct repetition *repetition)
{
	assert(repetition->stop == theatre->world->now);
	assert(!repetition->size);
	if (theatre->scenario->traits.out_of_process)
		return repetition_perform(theatre, repetition);
	struct safety_record *record = memory_checked(shared_memory(sizeof(*record)));
	struct repetition_copy copy = {theatre, .options = {.reduced_budget = CHECK_BUDGET_REDUCED,
							    .goes_on = safety_note_violation,
							    .goes_on_context = record,
							    .repetition = repetition}};
	struct whereabouts *shared = theatre->options->whereabouts;
	const struct whereabouts before = shared ? *shared : (struct whereabouts){0};
	bool finished = false;

	getitimer(ITIMER_PROF, &copy.watchdog);
	child_call(resume_copy, &copy, &finished, sizeof(finished));
	if (shared)
		*shared = before;
	safety_keep(theatre, repetition, record);
	shared_memory_free(record, sizeof(*record));
	return finished || repetition_perform(theatre, repetition);
}

void repetition_resume(struct world *world, void *context)
{
	struct theatre *theatre = context;
	const struct repetition *repetition = theatre->options->repetition;
	static struct run_options unlimited;

	assert(world == theatre->world);
	if (!repetition->resume)
		return;
	unlimited = *theatre->options;
	unlimited.duration_max = 0;
	theatre->options = &unlimited;
	theatre->result->cut_short = false;
	repetition->resume(theatre, repetition->state);
}

void repetition_extend_limit(struct theatre *theatre)
{
	const bool is_program = theatre->scenario->traits.out_of_process;

	assert(theatre->options->repetition);
	run_bound_events(theatre, theatre->world->events +
					  (is_program ? FURTHER_PROGRAM_EVENTS : FURTHER_EVENTS));
}

void repetition_ignore_final_reads(struct theatre *theatre)
{
	assert(theatre->options->repetition);
	((struct safety_record *)theatre->options->goes_on_context)->ignores_final_reads = true;
}

struct scenario *repetition_control(const struct theatre *theatre)
{
	static struct scenario control;

	control = *theatre->scenario;
	scenario_drop_random_faults(&control);
	control.fault_count = control.override_count = 0;
	control.regression = (struct regression){0};
	return &control;
}
