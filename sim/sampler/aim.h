/*
 * An aim makes the sampler reuse the configuration of an earlier run, and inject faults at points
 * that this run has reached. sim/search/aiming chooses the aims.
 */
#ifndef SIM_SAMPLER_AIM_H
#define SIM_SAMPLER_AIM_H

#include "sim/scenario/scenario.h"

/* The stages of the sampler, in order. Each has a random stream of its own. */
enum sample_stage {
	STAGE_OUTLINE, /* The scenario's `draw` section, and whether the run is light or harsh. */
	STAGE_CLUSTER,
	STAGE_LATENCIES,
	STAGE_WORKLOAD,
	STAGE_TOPOLOGY,
	STAGE_COSTS,
	STAGE_FAULTS,
	STAGE_STRATEGY,
	SAMPLE_STAGES
};

enum { AIM_TARGETS_MAX = 8 };

/* A point, and how the earlier run reached it. */
struct aim_target {
	const char *point; /* Borrowed. It is a value for a nemesis's `after`. */
	uint64_t seed;     /* Selects the faults and their timing. */
	uint16_t count;    /* How often the point occurred. At least 1. */
	/* Its first and last occurrence, as fractions of the time until the heal. UINT16_MAX is 1.
	 */
	uint16_t first, last;
};

struct aim {
	uint64_t seeds[SAMPLE_STAGES]; /* Each stage samples as it does for that seed. */
	uint64_t run_seed;             /* Decides the random events of the run itself. */
	uint64_t own_seed;             /* The run's seed in the search. It is never inherited. */
	bool calm;                     /* The nemeses of the targets replace the sampled ones. */
	/* A node stops just before the only target, a file operation of its first boot. The
	 * target's times are fractions of the protocol's longest timeout. */
	bool at_boot;
	bool is_tour;   /* A node stops once before each target, in their order. */
	bool full_wait; /* The run gets all liveness checks. It is never inherited. */
	unsigned target_count;
	struct aim_target targets[AIM_TARGETS_MAX];
};

/* Returns whether a search should aim the runs of this frame. */
bool aim_applies(const struct scenario *frame);

/* Returns false if such a frame fixes its faults, so that targets have no effect. */
bool aim_adds_faults(const struct scenario *frame);

/* Returns whether the point is a disk write or a file operation. */
bool aim_is_storage_point(const char *point);

/* Returns whether the point is a file operation of a server's recovery. A run that aims at one gets
 * restarts in place of its sampled faults. */
bool aim_is_recovery(const char *point);

/* Returns whether the point is a site in the code of a server. Its aimed faults are stalls. */
bool aim_is_site(const char *point);

/* Returns the seed from which a stage samples in the frame's run with `seed`. */
static inline uint64_t aim_stage_seed(const struct scenario *frame, uint64_t seed,
				      enum sample_stage stage)
{
	return frame->aim ? frame->aim->seeds[stage] : seed;
}

/* Returns the seed with which the frame's run with `seed` is simulated. */
static inline uint64_t aim_run_seed(const struct scenario *frame, uint64_t seed)
{
	return frame->aim ? frame->aim->run_seed : seed;
}

#endif
