/*
 * A campaign: the seeds of one scenario, run by several processes and merged in the order of the
 * seeds, so that nothing that is written depends on how many processes there were.
 */
#ifndef SIM_SEARCH_CAMPAIGN_H
#define SIM_SEARCH_CAMPAIGN_H

#include "sim/results/files.h"
#include "sim/results/metrics/baseline.h"
#include "sim/scenario/seeds.h"
#include "sim/search/base_failure.h"
#include "sim/search/database/known.h"
#include "sim/search/workers/pool.h"

enum {
	/* Beside the first seed's; runs.csv has all. What no run before was found guilty of keeps
	 * a folder all the same: a common bug hides no rare one. */
	FOLDERS_KEPT_MAX = 10,
	NOTED_MAX = FOLDERS_KEPT_MAX + JUDGES + EXPECTATIONS_MAX
};

struct campaign_options {
	uint64_t first, last;
	struct search_limits limits;
	int64_t ends; /* on the wall clock: until then, one seed after `first` after the other; 0:
		       * to `last` */
	bool stop_on_violation;
	bool trace;             /* of every run that keeps a folder */
	nanoseconds until;      /* 0: each run's own end */
	uint64_t until_event;   /* 0: likewise */
	const char *until_text; /* either, as it was written; NULL: neither */
	uint64_t cores;         /* The nodes of a server that leave core files in those folders. */
	uint64_t inspect;    /* processes whose state is told, of every run that keeps a folder */
	bool column;         /* pictures are as wide as one column of a paper */
	const char *out;     /* NULL: its one run leaves nothing */
	const char *place;   /* below `out`: see folder.h */
	bool without_table;  /* No runs.csv is written. */
	const char *replay;  /* the command that gives a run again, but for its seed */
	const char *program; /* what the command was called by: `replay` begins with "ordeal" */
	struct tally *tally; /* NULL, or takes the figures of all runs that ended by themselves */
	const struct baseline *baseline; /* that they are held to; or NULL, and ... */
	const char *unheld;              /* ... why not */
	/* trace.jsonl holds events trace_first <= e < trace_end. A trace_end of 0 is no bound.
	 * Without `trace`, a bound adds these events to a partial trace (trace_plan.h). */
	uint64_t trace_first, trace_end;
	bool few_processes; /* See struct external_run. */
	bool unmeasured;    /* See struct run_options. */
	/* If `events` is not 0, another process has performed the only run, which passed or reached
	 * its event limit. One checked execution with the same result shows it to be deterministic. */
	struct {
		uint64_t events, fingerprint;
		bool at_limit;
	} prior;
	/* If not NULL, the only run is known to have this violation. One traced execution suffices.
	 */
	const struct violation *confirmed;
	const struct run_policy *policy; /* See struct run_options. */
	bool may_be_known; /* See struct run_options. */
	bool logs_progress; /* Progress lines are printed without a terminal too. */
	/* If not NULL, it replaces the progress line of a long run. */
	void (*show_progress)(void *context, const struct whereabouts *run);
	void *progress_context; /* Its first argument. */
	struct known_findings *known; /* A run with one of these findings passes. May be NULL. */
	bool excuses_base;   /* So does a run with two versions whose failure is the base's own. */
	bool rejects_server; /* It is an error if the server never starts in the first runs. */
	bool passes_excused; /* So does a run with a violation outside the fault model. */
	const char *excluded;         /* What adapt_finding() has removed, or NULL. */
};

/* A run that is worth a second look. */
struct noted {
	uint64_t seed;
	bool kept;      /* it has a folder */
	unsigned first; /* of those that are noted for the same: its place; maybe its own */
	uint64_t alike; /* of the first: how many runs there were, with itself */
	struct run_record record;
};

/* The nearby runs that a regression test has tried. */
struct nearby_counts {
	uint32_t runs, reached;    /* All, and those that reached the situation of the finding. */
	uint32_t other_violations; /* Those that failed with another ID. */
	bool is_doubtful; /* The test passed, but with one of its two conditions. */
	uint64_t other_seed;       /* The first of these. */
	uint32_t original_runs, fresh_runs; /* The wider runs; see wider.h. */
};

enum { KNOWN_LISTED_MAX = 16 };

/* The failed runs that do not fail the campaign. */
struct tolerated {
	uint64_t runs;        /* Their number. */
	unsigned known_count; /* The number of entries in `known`. */
	struct known_runs {
		char id[FINDING_ID_MAX]; /* The finding. */
		uint64_t runs, seed;     /* The number of its runs, and the first of them. */
	} known[KNOWN_LISTED_MAX];       /* The first known findings that occurred. */
	char excluded[2 * REASON_MAX];   /* Why the fault model excludes a saved finding, or "". */
};

/* All runs of the campaign together. */
struct campaign {
	uint64_t first, planned; /* seeds first .. first + planned - 1, unless it ended sooner */
	uint64_t runs, violated, unmet, unknown, died;
	struct base_evidence base_evidence;
	uint64_t excused; /* runs in which a judge objected, and the fault model excused it */
	uint64_t cut_short, ended_before; /* `until`; a conviction is neither */
	uint64_t events, checks[JUDGES], verdicts[JUDGES][VIOLATED + 1];
	nanoseconds simulated;
	struct workload_counts operations;
	uint64_t faults_fired, faults_drawn, faults_never_fired;
	struct obligations obligations;
	struct nearby_counts nearby;
	struct tolerated tolerated; /* Not counted in `violated` and `unknown`. */
	struct campaign_expectation {
		bool judged; /* in any run at all */
		enum fulfilment worst;
		double badness;
		uint64_t seed; /* where; of an expected violation, the first convicted */
		char why[BASELINE_WHY_MAX];
		uint64_t first_seed; /* The first run with the outcome `worst`, and its reason. */
		char first_why[REASON_MAX];
	} expectation[EXPECTATIONS_MAX];
	struct run_record sample; /* the first run */
	unsigned noted_count;
	struct noted noted[NOTED_MAX];
	char plots[PLOTS_NOTE_MAX]; /* what became of the pictures; empty: drawn */
	uint64_t latest;            /* seed of the folder that is worth opening first ... */
	bool kept;                  /* ... if any was written */
	int verdict, status;        /* enum exit_status: of the runs; of all that happened */
	uint64_t final_keys, final_keys_unread; /* Sums of struct final_reads over the runs. */
	bool out_of_memory; /* A run exhausted the machine's memory, which ended the campaign. */
	/* For each checker, the reason in the first run that was unknown or not exercised. */
	char unknown_reason[JUDGES][REASON_MAX], skip_reason[JUDGES][REASON_MAX];
	char broken_guard[SENTENCE_MAX]; /* Of the first run that has one, or "". */
	uint64_t broken_guard_seed;
};

/* Runs it and writes its results; complains about what stopped it. */
void campaign_run(const struct scenario *, const struct campaign_options *, struct campaign *);
/* Returns EXTENT_RUN if a violation or --until ended a run before it had all its evidence. */
enum obligation_extent campaign_extent(const struct campaign *);
/* Returns the next required obligation after `previous` (NULL: the first) that no run met. */
const struct obligation *campaign_unmet_obligation(const struct campaign *,
						   const struct obligation *previous);
/* Performs one seed as `ordeal run` does its first, but writes nothing. `how` has the limits.
 * The result is valid until the next call. This process must have no open theatre. */
const struct campaign *campaign_examine(const struct scenario *, uint64_t seed,
					struct campaign_options how);

#endif
