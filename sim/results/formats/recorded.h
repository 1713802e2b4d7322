/*
 * One run as its folder tells it: what pictures are drawn from, at once or years later.
 */
#ifndef SIM_RESULTS_RECORDED_H
#define SIM_RESULTS_RECORDED_H

#include "sim/results/metrics/metrics.h"

enum {
	RECORDED_NAME_MAX = 80,
	RECORDED_BUGS_MAX = 160,
	RECORDED_WHY_MAX = 400,
	RECORDED_JUDGE_MAX = 28
};

/* The largest history or table that is read from a result folder, in bytes. */
#define RECORDED_FILE_MAX ((size_t)8 << 30)

struct recorded_fault {
	nanoseconds began, ended; /* -1: it lasted until the run's end */
	char what[FAULT_TEXT_MAX];       /* Its kind and target. */
	char label[FAULT_LABEL_MAX + 1]; /* The user's name for it, or empty. */
};

/* From `time` on, this is what the process was. */
enum lane_kind { LANE_FOLLOWER, LANE_CANDIDATE, LANE_LEADER, LANE_DOWN, LANE_PAUSED };
struct recorded_state {
	nanoseconds time;
	uint64_t term;
	unsigned process; /* from 0 */
	enum lane_kind lane;
	bool cut;
};

/* A process that voted for a transaction waits until it has decided. */
struct recorded_vote {
	nanoseconds voted, decided; /* decided: -1 where it never did */
	nanoseconds made;           /* the decision, by whoever was the first; or -1 */
	unsigned process;           /* from 0 */
	unsigned coordinator;       /* from 1; 0: unknown */
	bool commit;
};

/* The effect of a step on the message diagram. */
enum step_effect {
	STEP_PLAIN,
	STEP_NODE_DOWN,
	STEP_NODE_UP,
	STEP_FAULT_BEGIN,
	STEP_FAULT_END,
	STEP_OPERATION,
	STEP_REDIRECT
};

/* What somebody told somebody, or what befell him, or all: as messages.jsonl has it. */
enum { STEPS_MOST = 60, STEP_WORDS_MAX = 160 };
struct recorded_step {
	nanoseconds time;
	int64_t event, sent; /* sent: in which event, -1 where that is not known */
	int from, to;        /* endpoints, or -1 */
	bool lost, led;      /* led: to the violation */
	enum step_effect effect;
	char what[STEP_WORDS_MAX];
};

/* A row of load.csv, with the values of each node in utilization.csv. */
enum load_resource { LOAD_CPU, LOAD_DISK, LOAD_RESOURCES };
struct recorded_load {
	nanoseconds from, to;
	double invoked, retries, completed; /* Counts. */
	double utilization[LOAD_RESOURCES][PROCESSES_MAX], queue[LOAD_RESOURCES][PROCESSES_MAX];
};

struct recorded {
	char scenario[RECORDED_NAME_MAX], hash[24], bugs[RECORDED_BUGS_MAX];
	char build[24]; /* The ID of the build that made the run; "" in early releases. */
	uint64_t seed;
	nanoseconds warmup, healed, ended; /* healed: -1 where it was not */
	char heal[FAULT_TEXT_MAX];         /* "core n2 n3, n1 dead"; "": nobody was left behind */
	struct json_t *metrics;            /* See recorded_metric(). */
	double retried, first_operations;  /* As in struct metrics, but 0 if absent. */
	nanoseconds deadline;              /* of each operation */
	struct timed_call *calls;          /* in order of invocation */
	size_t count;
	struct bucket *buckets;
	unsigned bucket_count;
	nanoseconds width;
	struct recorded_fault *faults; /* that fired */
	unsigned fault_count;
	/* The first violation: its judge, "" for none, and the process, -1 where none is accused.
	 */
	char judge[RECORDED_JUDGE_MAX], sentence[SENTENCE_MAX];
	nanoseconds violated;
	int8_t accused;
	struct recorded_state *states;
	size_t state_count;
	unsigned process_count;
	struct recorded_vote *votes; /* in order of their time */
	size_t vote_count;
	bool leads;                  /* somebody did, some time */
	struct recorded_step *steps; /* none where the run left no trace */
	unsigned step_count;
	struct recorded_load *load; /* Without gaps. None if the run did not record its load. */
	unsigned load_count;
	double busy[LOAD_RESOURCES][PROCESSES_MAX]; /* Seconds, by node. */
	};

/* Reads verdict.json, history.jsonl, metrics.csv, series.csv and, where they are there,
 * transactions.csv, messages.jsonl, load.csv and utilization.csv of a run's folder. Returns false
 * with a message if one is invalid; nothing needs to be freed then. If the run is still in
 * memory, `world` may provide the history, which saves parsing it. Otherwise `world` is NULL. */
bool recorded_read(const char *folder, struct world *world, struct recorded *,
		   char why[RECORDED_WHY_MAX]);
void recorded_free(struct recorded *);
/* Returns the metric with this current name (see stored_names.h), or NAN. */
double recorded_metric(const struct recorded *run, const char *name);
/* "raft-calm", "raft-calm with raft.votes-twice" */
enum { RECORDED_LABEL_MAX = RECORDED_NAME_MAX + RECORDED_BUGS_MAX + 8 };
const char *recorded_label(const struct recorded *, char label[RECORDED_LABEL_MAX]);

static inline double seconds(nanoseconds time)
{
	return (double)time / 1e9;
}

#endif
