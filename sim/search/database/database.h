/*
 * The database of fuzzing: what was asked, what was run, and what came of it, in one file of
 * SQLite, to go on from after any end, kill -9 among them.
 *
 *     campaign  what was asked: of which build, from which seed, in how many shards
 *     frames    the scenarios whose worlds are run, each with all that is drawn
 *     shards    of which of them there are runs here, and how many all shards were to do together
 *     runs      a line a run: run i is a world of frame (i - 1) % frames; `finding` is the run that
 *               found the same first, and `situations` has those that are new in the shard
 *     findings  what that run found, and where it was filed
 *     saved     the results of replaying earlier findings, and further examples
 *     examples  the needs of the files of each finding
 *     budgets   the work that each finding has left for further examples
 *     totals    over the runs of a shard
 *     points    the points that learning runs have reached, and whether a fault has hit each
 *     profiles  the points of each learning run, also of those that belong to other shards
 *
 * PRAGMA user_version holds the format version. Any build can merge and summarize a database; only
 * the build that created it can resume it.
 *
 * Invariant: the runs of a shard are its first, without a gap, and findings and totals are theirs.
 * The exception is a finding from a run that --for left uncounted, which has no row in `runs`.
 * A finding is saved before it is minimized, with `steps` above UNTOLD. Until then, `filed` counts
 * the killed minimizations, and afterwards the finished ones. A resumed search minimizes each
 * finding that has no finished one. It also repeats the runs whose process died.
 *
 * It has a journal beside it only while a second's runs are being written: SQLite's other way, a
 * log, needs memory that all readers share, which several machines do not. So a file may be looked
 * at, and merged, from anywhere while it grows.
 */
#ifndef SIM_SEARCH_DATABASE_H
#define SIM_SEARCH_DATABASE_H

#include "sim/search/aiming/aiming.h"
#include "sim/search/database/situations.h"
#include "sim/search/database/totals.h"

struct performed {
	uint64_t run; /* from 1 */
	unsigned frame;
	uint64_t seed;
	enum verdict verdict;
	uint64_t fingerprint, events;
	const struct found *found; /* NULL: nothing */
	const struct found *news;  /* that it has shown first; or NULL */
	const uint32_t *situations;
	unsigned situation_count;
};

/* All that fail have complained, and what is kept stays as it is.
 *
 * Begins one for what is asked; with `resumes`, goes on with one that was begun for the same, if
 * there is any. The options stay the caller's, and must stay. NULL: it fails. */
struct database *database_begin(const char *path, const struct fuzz_options *, bool resumes);
/* What it has, into a `struct fuzz` without any runs, whose totals are kept from then on; `to_gap`:
 * of runs and findings only what comes before the first gap. */
bool database_read(struct database *, struct fuzz *, struct situations *, bool to_gap);
/* Once the run counts in the totals. It is safe a second later, with a new finding at once. */
bool database_add(struct database *, const struct performed *);
/* Where a finding stands now, which is safe at once. */
bool database_file(struct database *, const struct found *);
/* Replaces the table `saved`, unless `database` is NULL. An error fails the next call too. */
void database_store_saved(struct database *database, const struct fuzz *fuzz);
/* Likewise for the table `examples`. */
void database_store_examples(struct database *database, const struct fuzz *fuzz);
/* Likewise for the finding's row of the table `budgets`. */
void database_store_budget(struct database *database, const struct found *finding);
bool database_keep(struct database *); /* all that was told is safe */
/* Calls database_keep() if the open transaction is a second old. */
bool database_keep_if_due(struct database *database);
void database_end(struct database *);

/* Adds the stored points to `aiming`, and stores its points at each later commit. NULL ends that.
 */
void database_use_aiming(struct database *database, struct aiming *aiming);
/* Both need database_use_aiming(), and refer to its prepared round. Runs are numbered from 0. */
bool database_add_profile(struct database *database, uint64_t run);
bool database_read_profiles(struct database *database, struct aiming_round round);

/* Opens the target of database_merge(): a new file, or a temporary one if `path` is NULL. Only
 * `known` is used of the options, which must outlive the database. Returns NULL on failure. */
struct database *database_merge_begin(const char *path, const struct fuzz_options *);
/* Describes the files merged so far. It starts zeroed. */
struct merged {
	uint64_t again;  /* runs that were in another file already */
	uint64_t others; /* of them, those that are not the same run: nothing is deterministic */
	char first[400]; /* of those */
	unsigned empty_files;
	unsigned shards; /* 0 if all files were empty. The database then has no tables. */
	struct search_limits limits;
	const char *other_build; /* Their build, or NULL if it is this one. The database owns it. */
	struct scenario *frames[FRAMES_MAX];
	unsigned frame_count; /* 0 if this build cannot parse them all. */
};
void database_merged_free(struct merged *);
/* Adds a file, which stays as it is. Of a shard that is in several the longest counts. */
bool database_merge(struct database *, const char *path, struct merged *);
/* Calls `take` for each shard that has not done its part of the runs that were asked for; where
 * that was a time, for each that has done nothing. */
void database_lacks(struct database *,
		    void (*take)(void *context, unsigned shard, uint64_t runs, uint64_t of),
		    void *context);

#endif
