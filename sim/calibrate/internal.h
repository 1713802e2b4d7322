/* The state that the trials of one calibration share. All times are simulated. */
#ifndef SIM_CALIBRATE_INTERNAL_H
#define SIM_CALIBRATE_INTERNAL_H

#include <inttypes.h>

#include "sim/base/compare.h"
#include "sim/base/status.h"
#include "sim/external/clients/client_errors.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/judgement.h"
#include "sim/run/verdict/finding.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/server.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/server_config/settings.h"

#define MILLISECOND INT64_C(1000000)
#define SECOND      INT64_C(1000000000)
/* Formats a time exactly, for a scenario. */
#define NS "%" PRId64 "ns"
/* A rounded time for people. The text lives until the end of the enclosing block. */
#define SHOWN(time) duration_text(time, (char[DURATION_TEXT_MAX]){0})

enum { LIGHT_OPERATIONS = 40 };

/* With `workload.operations`, a run lasts until they have ended. Otherwise it lasts until the
 * system has recovered: the nodes are ready, each group has its leader, and new writes succeed. */
struct trial_result {
	enum { RUN_DIED, RUN_PASSED, RUN_STUCK, RUN_DEGRADED, RUN_VIOLATED, RUN_UNKNOWN } outcome;
	nanoseconds since;                /* The start of the awaited recovery, or -1. */
	nanoseconds ready, led, served;   /* The time from then to each of its parts, or -1. */
	nanoseconds healed, ended;        /* `healed` is 0 without a heal. */
	nanoseconds latency_sum, last_ok; /* Of the operations in `ok`. */
	nanoseconds middle; /* The time in which the middle half of `workload.operations` ended. */
	/* Operations that have ended. A recovery counts only those invoked after `served`. */
	unsigned completed, ok, unanswered;
	uint32_t
		failing_types; /* The operation types that were tried often, and never succeeded. */
	uint64_t spare_nodes;  /* The nodes without which their group has a quorum. */
	bool stalled; /* After `since`, an available node has not served a request promptly. */
	char refusing[OBLIGATION_SUBJECT_MAX]; /* The nodes that have missed `not-served`. */
	bool all_serve;                        /* The run has met that obligation. */
	bool fault_missed, client_failed, unpadded;
	struct finding_key finding;
	char reason[SENTENCE_MAX], client_error[CLIENT_ERROR_TEXT_MAX];
	char log_error[SENTENCE_MAX]; /* The last error that a node logged after the fault began. */
	size_t log_size;              /* The bytes of the nodes' log, which follow in the pipe. */
};

struct calibration {
	struct scenario *scenario;
	struct node *file; /* The user's scenario. */
	struct node *base; /* The same without faults, and with the measurements so far. */
	struct node *last; /* The scenario of the latest run, whose result is `seen`. */
	struct trial_result seen, baseline; /* `baseline` is a light load without faults. */
	bool serves;
	bool awaits_effect; /* A run ends once its fault has had an effect, or is over. */
	bool only_checks;   /* A run measures nothing, and heals at its `run.duration`. */
	const char *out;
	nanoseconds bound;                    /* The longest wait for a recovery. */
	nanoseconds interval, client_timeout; /* Of the light load. */
	nanoseconds boot, latency, failover;
	nanoseconds detection; /* The shortest time to replace an isolated leader, or 0. */
	nanoseconds outage;    /* The longest boot, failover or restart. */
	int64_t value_limit;   /* The bytes of the largest stored value, or 0 if unknown. */
	struct text log;       /* The nodes' output in the runs that awaited a recovery. */
	json_t *rows;          /* The finished trials. */
	json_t *row;           /* The current trial in the document. */
	json_t *settings;      /* The advice, by key path. */
	int status;
};

enum trial_outcome { PASSED, SKIPPED, WARNING, FAILED, MISCONFIGURED, INCONCLUSIVE };

/* Runs the scenario, fills `seen`, and extends `log`. */
void calibrate_observe(struct calibration *state, const struct scenario *scenario);

/* Applies settings, which are given as the entries of a YAML mapping in flow style. */
void calibrate_set(struct node *root, const char *format, ...) printf_like(2, 3);
/* Makes `last` a new copy of `base`, and returns it. */
struct node *calibrate_prepare(struct calibration *state);
/* Returns `last` as a scenario, which the caller frees. Returns NULL, and makes `seen`
 * inconclusive, if the file's other keys forbid the trial. */
struct scenario *calibrate_read_last(struct calibration *state);
/* Runs `last`, and returns whether it has passed. */
bool calibrate_run(struct calibration *state);
/* Sets the outcome of the current trial, and the text of its measurement. */
void calibrate_report(struct calibration *state, enum trial_outcome outcome, const char *format,
		      ...) printf_like(3, 4);
/* Reports and saves the latest run, which has not passed. */
void calibrate_fail(struct calibration *state);

/* Performs all trials, and appends their rows. */
void calibrate_trials(struct calibration *state);
/* Measures the CPU time of a search with the advice of the other trials, so it comes last. */
void calibrate_try_cost(struct calibration *state);
/* Sets a key of the clients' server in the advice and in later runs. It takes over `value`. */
void calibrate_advise_server(struct calibration *state, const char *key, json_t *value);
/* Returns the settings of a group's server, or NULL if it has none. */
json_t *calibrate_server(const struct calibration *state, unsigned group);
/* Notes the length of an outage, and lets later runs of a server wait for that long. */
void calibrate_note_outage(struct calibration *state, nanoseconds outage);
/* Proposes a load for a system that completes one operation per `period`. */
void calibrate_advise_load(struct calibration *state, nanoseconds period);
/* These three rows need no run of their own. */
void calibrate_check_patterns(struct calibration *state);
void calibrate_check_timeout(struct calibration *state);
void calibrate_check_duration(struct calibration *state);

#endif
