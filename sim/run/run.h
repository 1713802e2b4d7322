/*
 * One run: composed from a scenario and a seed, driven to its verdict.
 */
#ifndef SIM_RUN_RUN_H
#define SIM_RUN_RUN_H

#include "sim/check/history/linearizability.h"
#include "sim/check/history/serializability.h"
#include "sim/check/obligations.h"
#include "sim/external/transport/mode.h"
#include "sim/run/twin.h"
#include "sim/scenario/scenario.h"
#include "sim/world/counters.h"

struct stall;

/* Where runs take place, one after the other: the arena, the checker's memory. */
struct theatre;
/* Nearly every bit of an address differs: for another look at a run. */
#define ARENA_ELSEWHERE (ARENA_BASE + (uintptr_t)0x10155555000)
/* Calls out_of_memory() if the memory is not available. */
struct theatre *theatre_open(uintptr_t base);
void theatre_close(struct theatre *);
/* Returns the cost of a run that has begun, in the units of `run.heal_cost`. */
uint64_t run_cost(struct world *world);
/* Returns the set of the targets of the last run's aim at which a fault was injected. */
unsigned theatre_targets_hit(const struct theatre *theatre);
struct world *theatre_world(struct theatre *); /* of the last run; good until the next */
/* As it was run, with all that was drawn for it: likewise. */
const struct scenario *theatre_scenario(const struct theatre *);
/* Returns the sample of that scenario, or NULL if it does not come from a frame. */
const struct sample *theatre_sample(const struct theatre *);

/* A reduced work budget for searches that make many runs, in units of --check-budget. */
enum { CHECK_BUDGET_REDUCED = 100 };

/* The limits that `run`, `fuzz`, `shrink` and `sweep` share. Copy them by assignment, so that a new
 * member reaches every run. */
struct search_limits {
	unsigned jobs;         /* --jobs. A single run ignores it. */
	uint64_t check_budget; /* --check-budget: the work of each history check; 0 if not given. */
};

struct run_options {
	uint64_t seed;
	bool sparse_checks;             /* See struct setup. */
	bool closely;                   /* for a second look: see struct setup */
	bool follows_pass;              /* That look has no failure to confirm under ptrace. */
	FILE *trace;                    /* NULL: none */
	struct trace_sink *trace_sinks; /* Receive the typed trace; or NULL. */
	nanoseconds duration_max;       /* where not 0: the run ends there, unless it ends before */
	uint64_t events_max;            /* where not 0: after so many, likewise */
	uint64_t reduced_budget;        /* if not 0, replaces CHECK_BUDGET_RUN */
	bool on_suspicion;           /* ... but only where there is a reason to doubt the history */
	struct search_limits limits; /* Its check budget overrides the two members above. */
	bool unjudged;               /* no judges at all: to show that they change nothing */
	struct course *notes;        /* If not NULL, records the digest of each event. */
	struct course *held_to;      /* Such a record. The first difference is a violation. */
	struct whereabouts *whereabouts;
	const struct death *death;
	struct choice_source *source;
	void (*digests)(void *context, uint64_t event, uint64_t digest);
	void *digests_context;
	uint32_t digests_every; /* A power of two, or 0: other events may skip `digests`. */
	/* If not NULL, the run heals soon after this time, which `digests` may lower meanwhile. */
	const nanoseconds *heal_after;
	/* See struct check_setup. */
	bool (*goes_on)(void *context, const struct violation *);
	void *goes_on_context;
	/* Receives that context, and a violation of liveness that a drain may still excuse. */
	void (*before_drain)(void *context, const struct violation *);
	bool series; /* sample roles and terms for pictures into RECORDS_SERIES */
	bool load;   /* With `series`: record `load` of struct setup until the heal. */
	/* If not 0, `load` starts after the warm-up, has buckets this wide, and has protocol
	 * metrics. */
	nanoseconds load_width;
	/* Of a run with a series, where not 0: who waits for whom at that moment, before anything
	 * happens then. `look` may not change the world. */
	nanoseconds look_at;
	void (*look)(void *context, struct world *, const struct stall *);
	void *look_context;
	FILE *node_events, *node_replies; /* Record an external program; both may be NULL. */
	/* See struct external_run. */
	uint64_t node_inspect, node_cores;
	const char *node_folder;
	bool few_processes;  /* See struct external_run. */
	bool counts_points;  /* For points_of_run() of sim/faults/points.h. It changes no result. */
	bool verdict_only;   /* The text of a violation need not say whether the system is slow. */
	bool presumes_stuck; /* A missed bound is a violation, even if the system is only slow. */
	bool unmeasured;     /* The caller reads no metric, so the heal needs no continuation. */
	bool may_be_known;   /* The command can pass despite a violation, so it needs evidence. */
	/* If not NULL, the run repeats one that had this policy, from a copy of its scenario. */
	const struct run_policy *policy;
	const struct repetition *repetition; /* If not NULL, the run is part of an experiment. */
};

/* A change in what a process is, for the lanes of the leaders' picture. */
struct series_record {
	nanoseconds time;
	uint64_t term;
	uint8_t process, status, role, cut; /* cut: no link to a quorum */
	uint32_t clients;  /* The offset of its set in RECORDS_CLIENT_SETS. Records share sets. */
	uint64_t unlinked; /* The processes to which it lacks a two-way link. */
};

struct client_set {
	uint64_t set[CLIENTS_MAX / 64];
};
/* Returns the clients that have links to and from the record's process. The world owns the set. */
static inline const struct client_set *series_clients(struct world *world,
						      const struct series_record *record)
{
	return records_at(world, RECORDS_CLIENT_SETS, record->clients);
}

/* The phase that reads every written key. All zero if it was not reached. */
struct final_reads {
	uint32_t keys;   /* Keys that any client tried to write. */
	uint32_t unread; /* Those of them for which no read succeeded. */
	uint64_t operations, events;
	nanoseconds duration;
};

/* The traffic of the probes. Their events and their duration count in struct final_reads. */
struct probe_counts {
	uint64_t operations, messages, node_messages;
};

/* The totals from which the costs per operation are computed. */
struct cost_counts {
	uint64_t messages, bytes, link_bytes, forced_writes, fsyncs;
};
static inline struct cost_counts run_cost_counts(const struct counters *counters)
{
	return (struct cost_counts){.messages = counters->sent,
				    .bytes = counters->bytes,
				    .link_bytes = counters->bytes + counters->record_bytes,
				    /* A crash can cancel a write that was counted as lazy. */
				    .forced_writes = counters->writes > counters->lazy
							     ? counters->writes - counters->lazy
							     : 0,
				    .fsyncs = counters->syncs};
}

/* The first loss of a leader between the warm-up and the heal. It needs run_options.series. */
struct failover {
	enum { FAILOVER_NONE, FAILOVER_LEADER_LOST, FAILOVER_ELECTED, FAILOVER_KNOWN } stage;
	uint32_t terms;                   /* New terms that began before a leader was elected. */
	nanoseconds lost, elected, known; /* The time of each stage that was reached. */
};

enum { REASON_ID_MAX = 64 };

/* `operations`, `counters`, `blocked` and `leader_changes` exclude the final reads. `events`,
 * `fingerprint` and `ended` include them. */
enum { STABLE_LATENCIES = 5 };

struct run_result {
	uint64_t seed;
	enum verdict verdict;             /* VIOLATED, UNKNOWN or HOLDS: of the whole */
	char reason[OBLIGATION_TEXT_MAX]; /* of UNKNOWN: which bound, which fault never fired */
	/* Stable kebab-case ID of `reason`, such as "limit-events". Empty unless UNKNOWN. */
	char reason_id[REASON_ID_MAX];
	bool out_of_check_budget; /* With UNKNOWN: the history check used up its work budget. */
	/* Of a violation that counts only because the scenario says so: what the protocol does not
	 * claim to survive. */
	char beyond[REASON_MAX];
	struct check_result check;
	enum consistency consistency; /* As declared for this run's options. */
	uint32_t isolation;           /* See promises_isolation(). */
	struct linearizability linearizability;
	struct serializability serializability; /* where operations are transactions */
	struct workload_counts operations;
	struct counters counters;
	struct cost_counts costs_at_warmup, costs_at_heal; /* Zero until the run gets there. */
	nanoseconds awaited[2]; /* The ends of the two waits of transactions_await(), or 0. */
	struct blocked blocked;
	struct final_reads final_reads;
	struct probe_counts probes;
	bool interrupted; /* A limit or a violation ended the run before its final reads. */
	uint64_t events, fingerprint;
	uint64_t reply_digest; /* Of an external node. Unlike `fingerprint`, it covers all data. */
	/* The repetitions that have told a slow run from a stuck one, and their events. */
	uint64_t repetitions, repeated_events;
	nanoseconds ended, healed, settled; /* 0: not */
	bool unserved;          /* The run has clients, and no success before the heal. */
	bool cut_short;         /* it ended where the options say, before its own end */
	bool ended_on_recovery; /* `run.end_on_recovery` skipped the liveness checks. */
	uint64_t leader_changes;
	unsigned faults_fired, faults_drawn, faults_never_fired; /* drawn: of those fired */
	struct failover failover;
	struct node_versions versions;
	/* Of Maelstrom's sets: the minimum, median, p95, p99 and maximum. */
	bool has_stable_latencies;
	nanoseconds stable_latencies[STABLE_LATENCIES];
	struct obligations obligations;
	enum supervisor_mode supervisor;
	/* The in-process supervisor failed, and this is the result of a second execution under
	 * ptrace. The callbacks of struct run_options have seen both executions. */
	bool fell_back;
	bool failed_experiment;   /* `check.first` occurred in an experiment, not in this run. */
	bool continuation_failed; /* Metrics include the heal's effects: see continuation.h. */
};

/* Runs it. The world stays as the run left it until the next one: results are read from there. */
void run_scenario(struct theatre *, const struct scenario *, const struct run_options *,
		  struct run_result *);

#endif
