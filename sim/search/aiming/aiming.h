/*
 * Chooses the aim of each run of a search from the points that earlier runs have reached. README.md
 * describes the method. Runs are numbered from 0, and run i belongs to frame i % frame_count.
 */
#ifndef SIM_SEARCH_AIMING_AIMING_H
#define SIM_SEARCH_AIMING_AIMING_H

#include "sim/faults/points.h"
#include "sim/run/run.h"
#include "sim/sampler/aim.h"

struct aiming;

/* The frames must outlive the result. `seed` is that of each frame's first run. Never fails. */
struct aiming *aiming_new(struct scenario *const *frames, unsigned frame_count, uint64_t seed);
/* Accepts NULL. */
void aiming_free(struct aiming *aiming);

/* ---- Rounds ---- */

/* The runs from `first` to `end` - 1. Those below `learning_end` are learning runs. */
struct aiming_round {
	uint64_t first, learning_end, end;
};

/* Returns the round of a run. If no frame is aimed, one round without learning has all runs. */
struct aiming_round aiming_round_of(const struct aiming *aiming, uint64_t run);

/* Prepares aiming_frame() for the round of `run`, and returns `run`. If an earlier round lacks a
 * profile, prepares that round instead, and returns its first run that lacks one. */
uint64_t aiming_prepare(struct aiming *aiming, uint64_t run);

/* Returns the frame of a run of the prepared round, with its `aim` if the run is aimed. The result
 * is valid until the next call. */
const struct scenario *aiming_frame(struct aiming *aiming, uint64_t run);

/* Returns whether some run of the prepared round aims at the first boot of a server. */
bool aiming_surveys_boot(const struct aiming *aiming);
/* Counts the runs before `end`, through the prepared round, that such an aim makes brief. */
uint64_t aiming_brief_runs(const struct aiming *aiming, uint64_t end);

/* ---- Profiles: the points that a learning run has reached ---- */

/* One point of a profile. Databases store arrays of it. The members are those of an aim_target. */
struct aiming_visit {
	uint64_t point; /* The ID. */
	uint16_t count, first, last;
	uint16_t boot; /* Like `first`, but as a fraction of the protocol's longest timeout. */
};

struct aiming_profile {
	uint64_t events;
	unsigned count;
	struct aiming_visit *visits;
};

/* Returns whether a run of the prepared round is a learning run, and so must count its points. */
bool aiming_learns_from(const struct aiming *aiming, uint64_t run);
/* Returns the profile of a learning run of the prepared round, or NULL if none is recorded. */
const struct aiming_profile *aiming_profile_of(const struct aiming *aiming, uint64_t run);
/* Records a copy for such a run, unless it has a profile. Ignores a profile with an invalid visit
 * or point, so that its run is repeated. */
void aiming_add_profile(struct aiming *aiming, uint64_t run, const struct aiming_profile *profile);

/* What a finished run contributes. It has no pointers, so a worker can send it. */
struct aiming_result {
	uint64_t events;
	nanoseconds heal, timeout; /* The latter is the protocol's longest. */
	unsigned hit;              /* The set of the aim's targets at which a fault was injected. */
	unsigned point_count;      /* 0 unless it is a learning run without a failure. */
};

/* Describes the run that the theatre has just finished. Writes its points to `points` if
 * `options->counts_points` was set. */
struct aiming_result aiming_result_of(struct theatre *theatre, const struct run_options *options,
				      const struct run_result *run,
				      struct point_count points[POINTS_MAX]);
/* Records the result of a run of the prepared round: its hits and, if it is learning, its profile.
 */
void aiming_add_result(struct aiming *aiming, uint64_t run, const struct aiming_result *result,
		       const struct point_count *points);

/* ---- The points of all frames ---- */

struct aiming_point {
	uint64_t id; /* A hash of the protocol's name and the text. */
	char *text;
	bool hit;
	bool changed; /* It is new, or newly hit. The caller may clear this. */
};

/* Returns all points in the order of their IDs. The array is valid until a point is added. */
struct aiming_point *aiming_points(const struct aiming *aiming, size_t *count);
/* Returns the point with this ID, which is added if it is new. It gets a copy of `text`. */
struct aiming_point *aiming_add_point(struct aiming *aiming, uint64_t id, const char *text);

#endif
