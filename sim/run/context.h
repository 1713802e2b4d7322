/* The state of a run outside the arena, shared by the files of sim/run. */
#ifndef SIM_RUN_CONTEXT_H
#define SIM_RUN_CONTEXT_H

#include "sim/run/after_heal/liveness.h"
#include "sim/run/message_loop.h"
#include "sim/run/progress.h"
#include "sim/run/requests/health.h"
#include "sim/run/requests/held.h"
#include "sim/run/series.h"
#include "sim/run/stall.h"
#include "sim/run/verdict/model.h"
#include "sim/run/verdict/policy.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/scenario/promises.h"
#include "sim/world/schedules.h"
#include "sim/world/world.h"

/* Storage that is too large to clear for each run. A run fills a buffer before it points to it. */
struct run_buffers {
	void *own_options[GROUPS_MAX]; /* A copy of each protocol's options. */
	struct scenario guided;        /* A copy of the scenario with an earlier heal. */
	struct nemesis nemeses[NEMESES_MAX + OPERATORS_MAX];
	struct node_setups nodes;
	struct load_series *load;
};

/* Only the first three members outlast a run. One assignment in lay_out() clears all others. */
struct theatre {
	struct world *world;
	struct linearizability_room *room;
	struct run_buffers *buffers;

	struct setup setup;
	const struct scenario *given;       /* The argument of run_scenario(). */
	const struct scenario *scenario;    /* The caller's scenario, `drawn` or `guided`. */
	struct scenario *drawn;             /* The scenario with its random values filled in. */
	struct scenario *nearby;            /* That of a nearby run, or NULL. */
	struct choice_numbering *numbering; /* NULL unless the recorded one differs. */
	struct sample *sample; /* The configuration that the fuzzer sampled, or NULL. */
	struct run_policy policy;
	const struct run_options *options;
	struct overrides overrides;
	struct scheduler scheduler;
	struct run_result *result;
	struct stall stall;
	struct message_loop message_loop;
	struct health health;
	struct held_pause pause;
	const struct missed_bound *miss; /* Private to experiments/slowness.c. */
	struct violation in_experiment;  /* Private to experiments/safety.c. */
	struct series series;
	struct known_crashes *crashes;   /* In the arena. NULL until the first one. */
	struct progress_watch *progress; /* In the arena. */
	struct checker_set awaited;      /* Expected violations that have not occurred yet. */
	const char *history_reason_id;   /* Why the history check is inconclusive, or NULL. */
	uint64_t measured_events;        /* Events before the final reads. */
	nanoseconds measured_until;      /* Time at which the final reads began. */
	bool stepped;                    /* A stepper drives the run: see steps.h. */
	unsigned failed_step;            /* The number of a step that was impossible, or 0. */
	/* If it is not empty, the checks' requests start only at these servers. A client could
	 * otherwise spend a whole bound on those that the heal left out. */
	uint64_t entry_servers;
	uint64_t elected_groups; /* The groups that have elected a leader. */
	struct failover_count {
		process_id leaders[GROUPS_MAX]; /* The latest leader of each of those groups. */
		uint32_t under_load;            /* Changes of leader before the heal. */
		uint32_t idle;                  /* Others, which count if an operation follows. */
		size_t record;                  /* The history's length at the latest change. */
	} failovers;
	struct {
		size_t first_record; /* The history's length before the experiment, or 0. */
		request_id error;    /* The lone request whose status 503 is an error, or 0. */
		nanoseconds pause;   /* The idle time before that request. */
	} shedding;                  /* The result of run_test_shedding(). */
	bool heal_is_due;            /* The run has reached the time of its heal. */
	bool measured;               /* The result has the counters that metrics use. */
	bool all_nodes_serve;        /* The service check has found no node that refuses a type. */
	bool has_read_back;          /* The final reads are over, and complete. */
	bool exited_undisturbed;     /* No fault explains the exit of a node. */
	bool probe_failed;           /* A request of the probes has kept failing. */
	bool slow;        /* The sampled run has ended, because it was too slow for a bound. */
	bool looked;      /* run_options.look has been called. */
	bool parted;      /* The run has diverged from run_options.held_to. */
	bool failed;      /* The protocol crashed, or a handler did not return. */
	bool inexcusable; /* The violation being reported is independent of all excusing faults. */
};

static inline struct theatre *theatre_of(const struct world *world)
{
	return (struct theatre *)((uintptr_t)world->setup - offsetof(struct theatre, setup));
}

static inline bool run_continues(const struct theatre *theatre)
{
	return !theatre->world->stop && !theatre->result->cut_short;
}

/* Calls liveness_advance() with the run's limit. Returns whether the run continues. */
static inline bool run_advance(struct theatre *theatre, nanoseconds duration)
{
	return liveness_advance(theatre->world, duration, theatre->options->duration_max,
				theatre->result);
}

/* The strongest consistency checker that the protocol or the scenario calls for. */
static inline enum judge run_history_checker(const struct theatre *theatre)
{
	enum consistency declared = theatre->result->consistency;
	uint32_t levels = theatre->result->isolation;

	if (theatre->scenario->traits.recorded)
		return JUDGE_WORKLOAD_PROPERTY;
	if (!isolation_covers(levels, 0) && !promises_demand_linearizability(theatre->scenario))
		return JUDGE_ISOLATION;
	if (declared == CONSISTENCY_LINEARIZABLE || levels ||
	    promises_demand_linearizability(theatre->scenario))
		return theatre->setup.parts ? JUDGE_SERIALIZABILITY : JUDGE_LINEARIZABILITY;
	return declared == CONSISTENCY_SEQUENTIAL ? JUDGE_SEQUENTIAL : JUDGE_CONVERGENCE;
}

/* run.c: turns off the trace, the callbacks and the checks of liveness for the rest of the run.
 * No violation ends it. */
void run_stop_observing(struct theatre *);

/* fault_phase.c: runs until `until`, or heals early because a budget is spent or a guided run has
 * stopped reaching new coverage points. Returns whether it healed early. Call it inside
 * world_enter(). */
bool run_fault_phase(struct theatre *, nanoseconds until);

/* after_heal/heal.c: heals the faults, and runs all later phases. Call it inside world_enter(),
 * after workload_stop(). */
void run_heal(struct theatre *);
/* Only heals the faults, and waits until the servers can have noticed. Returns whether the run
 * continues. */
bool run_heal_faults(struct theatre *);
/* Sets the event limit to `most`, or to run_options.events_max if that is lower. */
void run_bound_events(struct theatre *, uint64_t most);
/* Copies the counters that metrics use into the result. The final reads do not add to them. */
void run_end_measurement(struct theatre *);

/* after_heal/missing_reads.c: runs the final reads, and notes the missing ones. Call it inside
 * world_enter().
 */
void run_read_back(struct theatre *);
/* Notes whether the finished run has read back its data. */
void run_note_final_reads(struct theatre *);

/* after_heal/repairs.c: continues the run until a block store has rebuilt its missing fragments,
 * and checks `block-repair`. Call it inside world_enter(), after the final reads. */
void run_await_repairs(struct theatre *);

/* invariants.c: starts the monitors of all custom invariants that apply to the run's groups. */
void run_add_invariants(struct theatre *);
/* Continues the run until its `eventually` invariants hold, or their time is up. Call it inside
 * world_enter(), after the final reads. */
void run_await_invariants(struct theatre *);

/* after_heal/probes.c: checks that keys can be written and that each operation type succeeds. In a
 * cluster that has not `settled`, it gives up on a request sooner. Call it inside world_enter(),
 * after all other phases. */
void run_probes(struct theatre *, bool settled);

/* requests/dropped.c: starts to follow every request. Call it after workload_begin(). */
void run_watch_requests(struct theatre *);
/* Reports the requests that a healthy node did not answer in time. Call it inside world_enter(),
 * after the last phase. */
void run_check_requests(struct theatre *);

/* after_heal/shedding.c: tests whether each node's responses with status 503 depend on its load.
 * Call it after the probes of a settled cluster. */
void run_test_shedding(struct theatre *);
/* requests/outcomes.c: notes the hang-ups and errors of an undisturbed cluster, after the run. */
void run_check_outcomes(struct theatre *);

/* steps.c: takes the scenario's steps, in place of all phases. Call it inside world_enter(). */
void run_take_steps(struct theatre *);
/* verdict/blocking.c: checks `non-blocking` on the finished run. */
void run_check_blocking(struct theatre *);

/* verdict/history_check.c: checks the recorded history, which may be partial. It calls the app's
 * code, so it is a body for world_enter(), with the theatre as its context. */
void run_check_history(struct world *, void *context);

/* verdict/conclusion.c: fills in the verdict and its reason. `limit` names the limit that ended the
 * run, or is NULL. */
void run_conclude(struct theatre *, const char *limit);

/* verdict/evidence.c: notes the obligations of the finished run. It needs the checkers' verdicts.
 */
void run_note_evidence(struct theatre *);
/* Notes the limits that the protocols have reached so far. Call it once, at the heal. */
void run_note_limits(struct theatre *);
/* Counts a change of leader. Call it at each election, before run_note_election(). */
void run_count_failover(struct theatre *, process_id leader);
/* Compares the winner of each group's first election with `cluster.leader`. */
void run_note_election(struct theatre *, process_id leader);

#endif
