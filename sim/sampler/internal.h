/* The state and the helpers that the stages of the sampler share. */
#ifndef SIM_SAMPLER_INTERNAL_H
#define SIM_SAMPLER_INTERNAL_H

#include "sim/sampler/aim.h"
#include "sim/sampler/plan.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/reader.h"

#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND      INT64_C(1000000000)
#define HOUR        (3600 * SECOND)

/* The largest value of `timeout` in struct sample. */
#define TIMEOUT_LONGEST (HOUR / 100)

enum { SAMPLED_LINKS_MAX = 4, SAMPLED_RATE_POINTS_MAX = 33 };
/* The operations of a run. Even three times as many may all be open at once. */
enum { SAMPLED_OPERATIONS_MOST = 16000 };
enum { HEADER_BYTES = 200 }; /* An estimate of the size of a message without its value. */

/* The overall form of a run's load. */
enum load_shape {
	LOAD_STEADY, /* An open loop for the whole run. */
	LOAD_CLOSED, /* A closed loop. */
	LOAD_BURST,  /* A limited number of operations at a high rate, between idle periods. */
	LOAD_SPARSE, /* Few operations in a long run. */
};

/* The events that a run provides while threads are stalled. */
enum race_plan {
	RACE_NONE,      /* The run has no stalls. */
	RACE_RETURNS,   /* Requests, while a deposed leader learns of its successor. */
	RACE_REQUESTS,  /* Requests and heartbeats, in an otherwise healthy cluster. */
	RACE_FAILOVERS, /* Changes of leader. */
	RACE_FAULTS,    /* The usual faults, and the recovery from them. */
};

/* A summary of the sampled count options. Any of them may limit batching or pipelining. */
struct option_counts {
	int64_t smallest[2]; /* The two smallest values above 0. */
	int64_t growth;      /* The largest ratio of a value to its default, rounded up. */
	/* The smallest value of an option with a large default, such as the size of a table or of a
	 * chunk. 0 if there is none. */
	int64_t capacity;
};

/* A summary of the times and speeds that a frame fixes. Each is 0 if the frame fixes none. */
struct fixed_times {
	nanoseconds delay;      /* A high percentile of the longest latency or sync. */
	nanoseconds round;      /* The fixed part of `round` in struct sample. */
	nanoseconds link_cost;  /* The longest time for which a message occupies a link. */
	nanoseconds cost;       /* The same for a link, a CPU or a disk. */
	bool misfits;           /* Some fixed options are far from the scale of the others. */
	bool replaces_defaults; /* The defaults of the free durations do not suit the fixed keys. */
};

/* The result of making a sample agree with the fixed keys. */
enum misfit {
	MISFIT_NONE,
	MISFIT_OVERLOAD, /* The delays or the load may be too much for the timeouts. */
	MISFIT_NO_ROOM,  /* A correct system may make no progress, even without delays. */
};

struct sample {
	struct scenario scenario; /* A shallow copy of the base, but for the storage below. */
	void *options[GROUPS_MAX];
	struct link_override links[SAMPLED_LINKS_MAX];
	struct rate_point rate_points[SAMPLED_RATE_POINTS_MAX];
	char first_operation[64 + 1];

	const struct sampling *sampling;
	struct pcg32 pcg;
	const struct scenario *base; /* The scenario before sampling. */
	const struct plan *plan;
	/* Sets of enum obstacle_kind. The sampler's own choices cause none of the stated ones. */
	uint64_t obstacles, stated_obstacles;
	nanoseconds usual_patience;  /* That of the default options, scaled for the fixed keys. */
	nanoseconds progress_length; /* The length of a run that checks progress with those. */
	/* The run may get extreme delays, costs and timeouts. Confining them to a quarter of the
	 * runs leaves the others for the liveness checkers. */
	bool harsh;
	/* The run has a small cluster, few operations and a small budget. Most bugs need a few
	 * faults in the right order, and operations cause most events. */
	bool light;
	/* A server gets many overlapping transactions in a closed loop: see transactions.c. */
	bool contended;
	/* A server gets a fast, reliable network: see server.c. */
	bool healthy;
	/* Neither faults nor extreme delays keep a server from starting. Set in all healthy runs.
	 */
	bool clean_start;
	enum race_plan race;
	uint64_t large_value; /* The sampled `value_size` of a server, or 0. */
	bool tests_recovery;  /* Restarts replace the sampled faults: see recovery.h. */
	bool tears_records;   /* Each of those is a power cut during a large write. */

	struct fixed_times fixed;
	enum misfit misfit;
	bool is_retry; /* An earlier sample of this seed did not agree with the fixed keys. */

	/* Set by sample_cluster(). */
	struct cluster_cost cost;
	struct fault_model model; /* The faults that every group survives. */
	nanoseconds clock_skew;   /* The tightest bound of any group, or 0. */
	bool synchronous;         /* Some group relies on timely, reliable delivery. */
	bool stalls;              /* Some group stalls in a partial partition. */
	bool no_duplicates;       /* Some group's transport never duplicates messages. */
	nanoseconds timeout;      /* An estimate of the shortest failure-detection timeout. */
	nanoseconds recovery;     /* An estimate of the time that one failover takes. */
	struct option_counts counts;
	/* A low estimate of the entries that a replicated log commits in one round trip. 0 if the
	 * cluster has no such log. */
	int64_t log_entries;
	nanoseconds jitter; /* The smallest width of a range option that was narrowed, or 0. */

	/* Set by lasting_sample_plan(): the run's only fault, or NULL. */
	const struct lasting_fault *lasting;
	bool wants_lasting; /* The seed has selected one, even if it does not suit the cluster. */

	/* Set by losses_sample_plan(). */
	bool loses_leaders; /* A nemesis deposes one leader after another. */
	bool stays_short;   /* The run expects few failovers, so it gets little idle time. */

	/* Set by sample_latencies(): a high percentile of one round trip with its disk syncs. */
	nanoseconds round;

	/* Set by sample_workload(). */
	enum load_shape shape;
	nanoseconds interval; /* The mean time between operations, estimated for a closed loop. */
	nanoseconds busy[2];  /* The period in which clients invoke operations. */

	/* Set by sample_faults(): the weight of each kind that a nemesis may choose. All are 0 if
	 * the frame fixes the faults. */
	unsigned fault_weights[FAULT_KINDS];
	unsigned usual_nemeses;                  /* The number of nemeses before those of `race`. */
	unsigned aimed_nemeses[AIM_TARGETS_MAX]; /* See sample_aimed_nemesis(). */

	/* Sampled values may make a correct protocol miss a liveness bound, unless delays get
	 * short. */
	bool overloaded;
	/* The timeouts may not fit each other, so it may miss their bounds even without delays. */
	bool mistuned;
};

/* Returns whether the run has no plan or faults of its own yet, and will check liveness. */
bool sample_is_ordinary(const struct sample *sample);

static inline bool sample_follows(const struct sample *sample, enum plan_kind kind)
{
	return sample->plan == &plans[kind];
}

static inline bool sample_allows(const struct sample *sample, enum plan_kind kind)
{
	return !(plans[kind].obstacles & sample->obstacles);
}

/* obstacles.c: sets both sets of obstacles for the present cluster. Call it before later stages. */
void obstacles_find(struct sample *sample);

/* ---- fixed.c ---- */

/* Returns false if the scheduled faults rule out any others but those of the stated nemeses. */
bool sample_may_add_to_faults(const struct sample *sample);

/* Returns whether the sampler may change a member of sample->scenario. */
bool sample_is_free(const struct sample *sample, const void *member);
bool sample_option_is_free(const struct sample *sample, unsigned group, unsigned option);

/* These ignore the keys that only a protocol's `fuzz_scenarios` fixes. */
bool sample_has_user_keys(const struct sample *sample);
bool sample_user_fixes(const struct sample *sample, const void *member);
bool sample_user_fixes_option(const struct sample *sample, unsigned group, unsigned option);

/* Assigns to a member of sample->scenario, unless its key is fixed. */
#define SAMPLE_SET(sample, member, value)                                                          \
	do {                                                                                       \
		if (sample_is_free(sample, &(sample)->scenario.member))                            \
			(sample)->scenario.member = (value);                                       \
	} while (0)

/* ---- cluster.c ---- */

/* Derives the sample's timeouts and fault model from the present options of its groups. */
void sample_summarize_cluster(struct sample *sample);

/* ---- agreement.c ---- */

/* Sets `fixed`. Call it before the stages. */
void agreement_measure(struct sample *sample);
/* Returns whether a fixed key may need other timeouts than the protocol's defaults. */
bool agreement_has_fixed_times(const struct sample *sample);
/* Multiplies all free duration options by one factor that suits the fixed keys. It needs `timeout`
 * and `synchronous` for the present options. */
void agreement_scale_options(struct sample *sample);
/* Returns whether the fixed length is only a few of the timeouts that the fixed delays need. */
bool agreement_lacks_time(const struct sample *sample);
/* Returns the longest round trip that a fixed `workload.timeout` allows, or an hour. */
nanoseconds agreement_longest_round(const struct sample *sample);
/* Each returns its last argument, or a longer time if the fixed costs or backoff need one. */
nanoseconds agreement_interval(const struct sample *sample, nanoseconds interval);
nanoseconds agreement_timeout(const struct sample *sample, nanoseconds timeout);
/* Call these after the stages. The first returns a value for `run.delay_after_heal` that ends an
 * overload and shortens no stated delay, or 0 if there is none. */
nanoseconds agreement_delay_bound(const struct sample *sample);
bool agreement_is_overloaded(const struct sample *sample);
enum misfit agreement_misfit(const struct sample *sample);

/* ---- random.c. C does not order the evaluation of operands, so use one call per expression. ----
 */

bool sample_chance(struct sample *sample, unsigned percent);
/* Both bounds are included. A `most` below `least` gives `least`. */
int64_t sample_uniform(struct sample *sample, int64_t least, int64_t most);
/* Log-uniform, rounded to two significant digits within the bounds. `least` is raised to 1. */
int64_t sample_log(struct sample *sample, int64_t least, int64_t most);
/* Returns an index with a probability that is proportional to its weight. */
unsigned sample_weighted(struct sample *sample, const unsigned *weights, size_t count);
#define SAMPLE_PICK(sample, ...)                                                                   \
	sample_weighted(sample, (const unsigned[]){__VA_ARGS__},                                   \
			sizeof((const unsigned[]){__VA_ARGS__}) / sizeof(unsigned))
/* A log-uniform probability between two bounds in parts per million. */
probability_t sample_probability(struct sample *sample, int64_t least_ppm, int64_t most_ppm);
/* A distribution of a random family whose 99th percentile is about `high`, at most an hour. If
 * `bounded` is set, no value exceeds `high`. */
struct distribution sample_distribution(struct sample *sample, nanoseconds high, bool bounded);
/* Rounds a value that is not negative down to two significant digits. */
int64_t sample_round(int64_t value);

static inline int64_t sample_clamp(int64_t value, int64_t least, int64_t most)
{
	return value < least ? least : value > most ? most : value;
}

/* ---- The stages, in order. Each one may depend on the results of the earlier ones. ---- */

void sample_cluster(struct sample *sample);   /* cluster.c: sizes, quorums and protocol options */
void sample_latencies(struct sample *sample); /* environment.c: network, fsync and clocks */
void sample_workload(struct sample *sample);  /* workload.c: run length, load and clients */
void sample_topology(struct sample *sample);  /* environment.c: regions and unusual links */
void sample_costs(struct sample *sample);     /* environment.c: processing time and bandwidth */
void sample_faults(struct sample *sample);    /* faults.c */

/* workload.c: returns false if the scenario's own times would not fit another length. */
bool sample_length_is_free(const struct sample *sample);
/* workload.c: sets the duration and the heal of such a scenario. Both come after its warm-up. */
void sample_set_length(struct sample *sample, nanoseconds length);

/* workload.c: returns whether corruption or reordering is too frequent for the progress checker. */
bool sample_has_erratic_links(const struct sample *sample);

/* workload.c: returns whether the run is long enough for the progress checker to report. */
bool sample_checks_progress(const struct sample *sample);

/* workload.c: returns a value for `run.delay_after_heal` with which the backlog drains in time. */
nanoseconds sample_recovery_delay(const struct sample *sample);

/* environment.c: returns the longest round trip that allows an election. */
nanoseconds sample_longest_round(const struct sample *sample);

/* environment.c: high percentiles of a sync on the slowest disk, and of the time for which one
 * message or write occupies the slowest CPU or disk. */
nanoseconds sample_slowest_sync(const struct scenario *scenario);
nanoseconds sample_slowest_node(const struct scenario *scenario);
/* environment.c: returns the time per message or write at which a node would always be busy. */
nanoseconds sample_saturating_cost(const struct sample *sample);

/* environment.c: returns whether the nodes of some group are clients of another group. */
bool sample_has_asking_group(const struct scenario *scenario);

/* sample.c: returns whether some group elects a leader. */
bool sample_has_elections(const struct scenario *scenario);

/* faults.c: adds a nemesis without kinds or times. */
struct nemesis *sample_add_nemesis(struct sample *sample);
/* faults.c: returns whether a nemesis may have the targets `leader` and `follower`. */
bool sample_has_leader(const struct scenario *scenario);

/* weights.c */
enum weight_use {
	FOR_NEMESIS,  /* An ordinary nemesis. With 0, no other column selects the kind. */
	FOR_FAILOVER, /* Deposes the leader without stopping it. */
	FOR_BURST,    /* Accompanies a failover, and affects its leases and promises. */
	FOR_POINT,    /* Is injected at a point of an aimed run. */
	FOR_ABSENCE,  /* Keeps a server away while the others serve. */
	WEIGHT_USES
};
extern const struct weight_row {
	bool is_stated;              /* The table has a row for this kind. */
	uint8_t weight[WEIGHT_USES]; /* By enum weight_use. */
} weight_rows[FAULT_KINDS];
/* Copies one column, with 0 where `usable` has 0, and returns its sum. `usable` may be NULL. */
unsigned weights_select(enum weight_use, const unsigned *usable, unsigned weights[FAULT_KINDS]);
/* Returns a random kind from one column, whether it is usable or not. */
unsigned weights_sample(struct sample *sample, enum weight_use use);

/* upgrades.c: adds a nemesis that upgrades one node at a time, even if the frame fixes the faults.
 */
void upgrades_sample_rollout(struct sample *sample);

/* aim.c: adds a nemesis for each target, unless the frame fixes the faults. */
void aim_sample_faults(struct sample *sample, const struct aim *aim);

/* server.c: changes the weights of fault kinds, and adds nemeses, if the nodes are unmodified
 * servers or have similar features. Other samples are not affected. */
void server_adjust_kinds(const struct scenario *scenario, unsigned weights[FAULT_KINDS]);
/* Returns `kind`, or a similar kind that can depose the leader of unmodified servers. */
unsigned server_vary_failover(struct sample *sample, const unsigned weights[FAULT_KINDS],
			      unsigned kind);
void server_sample_faults(struct sample *sample, const unsigned weights[FAULT_KINDS]);
/* Returns whether the fault model allows dead and reset connections. It needs `fault_weights`. */
bool server_may_break_connections(const struct sample *sample);
/* May add a nemesis of such faults, or replace the others with it. */
void server_sample_connections(struct sample *sample);

/* server.c: sets `healthy` and `clean_start`, and moves the nemeses past a clean start. */
void server_sample_health(struct sample *sample);
void server_delay_faults(struct sample *sample);
/* server.c: in some healthy runs, samples all nemeses so that one node at a time is absent for a
 * failover or two. Returns whether it has done so. */
bool server_sample_absences(struct sample *sample, const unsigned weights[FAULT_KINDS]);

/* server.c: returns `budget`, or more events if a server's run has high fixed costs. */
int64_t server_raise_budget(const struct sample *sample, int64_t budget);

/* races.c: sets `race` if the frame allows stalls, and adds the plan's nemeses after all others. */
void races_sample_plan(struct sample *sample, const struct scenario *frame);
void races_sample_faults(struct sample *sample);
/* races.c: adds the plan's nemeses for the target's site, or for sampled sites if that is NULL. */
void races_add_stalls(struct sample *sample, const struct aim_target *target);

static inline bool races_replace_faults(const struct sample *sample)
{
	return sample->race != RACE_NONE && sample->race != RACE_FAULTS;
}
static inline bool races_change_leaders(const struct sample *sample)
{
	return sample->race == RACE_FAILOVERS || sample->race == RACE_RETURNS;
}

/* transactions.c: the first and the last change nothing unless a server runs transactions. The
 * second samples the clients of a contended run, and returns its budget of events. */
bool transactions_sample_contention(struct sample *sample);
int64_t transactions_sample_budget(struct sample *sample);
void transactions_sample(struct sample *sample, int64_t budget);
/* transactions.c: moves the sampled nemeses of a contended run to its last quarter. */
void transactions_delay_faults(struct sample *sample);

/* maelstrom.c: replaces all stages if the nodes are programs for Maelstrom. Otherwise returns
 * false, and changes nothing. */
bool sample_maelstrom(struct sample *sample, const struct scenario *frame);

/* latent.c: sets `large_value`. It precedes the stages. */
void latent_sample_value_size(struct sample *sample);
/* With large values, may replace the nemeses by one absence after which a node needs a snapshot. */
void latent_sample_lag(struct sample *sample);
/* latent.c: returns `operations`, or fewer if large values make them expensive. */
int64_t latent_limit_operations(const struct sample *sample, int64_t operations);
/* latent.c: samples the leader rotation and the membership probe. It follows the stages. */
void latent_sample_steps(struct sample *sample);

/* losses.c: the first follows sample_cluster(). If it has set `loses_leaders`, the second adds a
 * nemesis, or replaces the others with it. */
void losses_sample_plan(struct sample *sample);
void losses_sample_faults(struct sample *sample);

/* options.c: samples the options of one group. */
void sample_options(struct sample *sample, unsigned group);
/* Returns whether the protocol calls its options unsound only as another node's clock sees them. */
bool sample_drift_is_unsound(const struct sample *sample, unsigned group);
/* options.c: scales a range down to the option's maximum. Clamping its ends could make them equal,
 * and nodes with equal election timeouts may split every vote. */
void sample_fit_range(const struct option *option, int64_t range[2]);
/* options.c: returns the default of a count or a duration, or the lower end of a range's. */
int64_t sample_option_default(const struct option *option);
/* options.c: updates `counts->smallest` with a positive value. */
void sample_note_smallest(struct option_counts *counts, int64_t value);

/* ---- slow.c. Except for the first two, call these only if `sample->cost.slow` is set. ---- */

/* Returns whether a run costs much even if it has few events, because of boots or idle time. */
bool slow_has_fixed_costs(const struct sample *sample);
unsigned slow_largest_group(const struct protocol *protocol);
/* Returns the smallest budget of events for three nodes, which is at most `usual`. */
int64_t slow_least_budget(const struct sample *sample, int64_t usual);
/* Each of these returns its last argument, or a value that suits the cluster's costs better. */
int64_t slow_limit_budget(const struct sample *sample, int64_t budget);
nanoseconds slow_limit_length(const struct sample *sample, nanoseconds heal);
unsigned slow_limit_outages(const struct sample *sample, unsigned weight);
/* Sets `run.max_events` to at most `usual_most`, and adapts `run.heal_events`. */
void slow_limit_events(struct sample *sample, int64_t budget, int64_t usual_most);
/* Adapts the sampled nemeses: some faults occur in every run, and restarts stay affordable. */
void slow_limit_faults(struct sample *sample);

/* sample.c: returns whether the scenario has faults, links or operations that name endpoints. */
bool sample_names_endpoints(const struct sample *sample);

/* ---- lasting.c ------------------------------------------------------------------------------- */

/* Sets `lasting` for some seeds, and makes their runs light. Call it before the stages. */
void lasting_sample_plan(struct sample *sample, uint64_t seed);
/* Clears `lasting` if the sampled cluster owes no progress under that fault. */
void lasting_check_cluster(struct sample *sample);
/* Returns whether a finished sample should have checked progress under such a fault, but cannot. */
bool lasting_is_missed(const struct sample *sample);

/* ---- changes.c ------------------------------------------------------------------------------- */

/* Returns whether to replace this finished sample by one of PLAN_RECONFIGURATION. */
bool changes_sample_plan(struct sample *sample);
/* May enlarge a small cluster, so that old and new quorums can be disjoint. */
void changes_add_spares(struct sample *sample);
/* Returns whether a change of membership may take too long for the liveness checkers. */
bool changes_are_slow(const struct sample *sample);

/* ---- handovers.c ----------------------------------------------------------------------------- */

/* May select one of the plans of handovers.c. Call it after the cluster has been sampled. */
void handovers_sample_plan(struct sample *sample);

/* ---- dense.c --------------------------------------------------------------------------------- */

/* May select PLAN_DENSE for a run without another plan. Call it after the cluster has been sampled.
 */
void dense_sample_plan(struct sample *sample);

/* ---- retries.c ------------------------------------------------------------------------------- */

/* Likewise for PLAN_LATE_RETRIES. */
void retries_sample_plan(struct sample *sample);

/* ---- outage.c -------------------------------------------------------------------------------- */

/* Turns a finished run into one of PLAN_QUIET. */
void outage_sample_quiet(struct sample *sample);

/* ---- The functions of struct plan ------------------------------------------------------------ */

nanoseconds outage_length(struct sample *sample);
nanoseconds outage_interval(struct sample *sample);
bool outage_sample_faults(struct sample *sample);
nanoseconds lasting_length(struct sample *sample);
nanoseconds lasting_interval(struct sample *sample);
bool lasting_sample_fault(struct sample *sample);
nanoseconds handovers_length(struct sample *sample);
nanoseconds handovers_interval(struct sample *sample);
bool handovers_sample_faults(struct sample *sample);
bool handovers_sample_jumps(struct sample *sample);
nanoseconds changes_length(struct sample *sample);
bool changes_sample_faults(struct sample *sample);
nanoseconds dense_length(struct sample *sample);
nanoseconds dense_interval(struct sample *sample);
bool dense_sample_faults(struct sample *sample);
nanoseconds retries_length(struct sample *sample);
nanoseconds retries_interval(struct sample *sample);
bool retries_sample_faults(struct sample *sample);

#endif
