/* The state that the files of this folder share. */
#ifndef SIM_SEARCH_AIMING_INTERNAL_H
#define SIM_SEARCH_AIMING_INTERNAL_H

#include "sim/search/aiming/aiming.h"

enum {
	PARENTS_MAX = 8,
	SLOW_ROUND_RUNS =
		24, /* A slow cluster needs this many runs to show which points are rare. */
	SURVEY_RUNS = 2 * SLOW_ROUND_RUNS,
	TOUR_STOPS = 6,
	/* With fewer rare file changes, the survey has a run for each, and tours only visit the
	 * commits. */
	TOURED_CHANGES_MIN = 16,
};

/* A point can occur during the first boot, and after it. */
enum survey_phase { SURVEY_BOOT, SURVEY_LATER, SURVEY_PHASES };

struct survey_point {
	struct aiming_visit visit;   /* That of the first run to reach the point. */
	bool planned[SURVEY_PHASES]; /* A run aims at the point in this phase. */
};

struct survey_run {
	struct aiming_visit target; /* Its count is 0 if the run is not part of the survey. */
	bool at_boot, full_wait;    /* See struct aim. */
	bool is_brief;              /* The run ends soon after the boot. */
	bool at_recovery;           /* It aims at points of recovery, in place of `target`. */
	unsigned tour;              /* If it is a tour: its number in its frame, from 1. */
};

struct learning_run {
	struct aiming_profile profile;
	bool recorded;
	struct aim aim; /* Set when its round is added to the corpus. */
};

/* A point, as the learning runs of one frame have reached it. */
struct corpus_entry {
	uint64_t point;
	uint64_t frequency;   /* Grows with each run that reaches the point, or aims at it. */
	bool storage;         /* See aim_is_storage_point(). */
	unsigned site_weight; /* 0 unless the point is a site. */
	unsigned parent_count;
	struct parent {
		uint64_t priority; /* The runs with the lowest values are kept. */
		size_t run;        /* An index into `learning`. */
	} parents[PARENTS_MAX];
};

struct corpus {
	struct corpus_entry *entries; /* In the order of their IDs. */
	size_t count, site_count;
	struct survey_point *survey_points; /* Likewise. Runs with stalls add to these too. */
	size_t survey_count;
	struct survey_point *recoveries; /* Likewise, the points of recovery of all runs. */
	size_t recovery_count;
	struct survey_point *changes; /* Likewise, the rare file changes of a ready server. */
	size_t change_count;
	struct survey_point *commits; /* Likewise, its renames, links and removals. */
	size_t commit_count;
	unsigned tours; /* The number that the survey has planned. */
};

struct aiming {
	struct scenario *const *frames;
	unsigned frame_count;
	uint64_t seed;
	bool enabled, slow, surveys;

	struct aiming_point *points;
	size_t point_count;
	struct learning_run *learning; /* In order, through the latest round that was prepared. */
	size_t learning_count;

	struct aiming_round round;             /* The prepared one. */
	size_t round_offset;                   /* The index of its first run in `learning`. */
	struct corpus *corpora;                /* By frame. They contain the earlier rounds. */
	struct survey_run survey[SURVEY_RUNS]; /* By run, through the prepared round. */

	struct aim aim; /* This and the next member are the result of aiming_frame(). */
	struct scenario frame;
};

/* Returns the position of `id` in an array that is sorted by its elements' first member, which is a
 * uint64_t. If it is absent, that is the position at which it belongs. */
size_t aiming_position(const void *array, size_t count, size_t size, uint64_t id);
/* Returns NULL if the point is unknown. */
struct aiming_point *aiming_find_point(const struct aiming *aiming, uint64_t id);
uint64_t aiming_point_id(const struct aiming *aiming, uint64_t run, const char *text);

/* survey.c */

/* Returns whether the frame is that of a server, and lets the search choose its faults. */
bool survey_applies(const struct scenario *frame);
/* Adds the visit's point to a sorted array of candidates, unless it is one. */
void survey_add_visit(struct survey_point **array, size_t *count, const struct aiming_visit *visit);
/* Returns whether a ready server changes a file at the visit's point, and seldom does so. Each boot
 * may make the same call. */
bool survey_is_rare_change(const struct aiming *aiming, const struct aiming_profile *profile,
			   const struct aiming_visit *visit);
/* Returns whether a ready server completes a change of several steps at the visit's point. */
bool survey_is_commit(const struct aiming *aiming, const struct aiming_visit *visit);
/* Sets `survey` for the prepared round. Call it once, when the corpus has all earlier rounds. */
void survey_plan_round(struct aiming *aiming);

/* corpus.c */

/* Returns a random stream that depends only on the first seed, the run and the point. */
struct pcg32 corpus_random(const struct aiming *aiming, uint64_t run, uint64_t point);
/* Adds the learning run `run`, which has the index `index`, to the corpus of its frame. */
void corpus_add(struct aiming *aiming, uint64_t run, size_t index);
/* Sets the aim of a run of the prepared round, and returns true. If the run is not aimed, sets an
 * aim that has the same effect as none, and returns false. */
bool corpus_choose_aim(const struct aiming *aiming, uint64_t run, struct aim *aim);

#endif
