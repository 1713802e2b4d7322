/*
 * A sweep in the campaign database (database.h). It uses that file's header, shards, runs, commits
 * and merging, and adds two tables in format version 2:
 *
 *     sweep       one row: the name, the size, the header of sweep.csv and the plots
 *     sweep_rows  for each run, its row of sweep.csv and its failure, if any
 *
 * The only frame is the text of the sweep. Run R (from 1) is at point (R - 1) / seeds, and has the
 * seed campaign.seed + (R - 1) % seeds. The results can be written from the database alone.
 */
#ifndef SIM_SEARCH_DATABASE_SWEEP_H
#define SIM_SEARCH_DATABASE_SWEEP_H

#include "sim/search/database/database.h"

struct sweep_header {
	char *name;
	char *columns; /* The first line of sweep.csv, with its newline. */
	char *plots;   /* JSON. It is the only member that may change when a sweep resumes. */
	uint64_t points, seeds; /* `seeds` is 0 in the database of a fuzzing search. */
};

/* Stored as numbers. */
enum sweep_outcome {
	SWEEP_PASSED,
	SWEEP_VIOLATED,
	SWEEP_UNMET,
	SWEEP_CRASHED,
	SWEEP_KILLED,
	SWEEP_INCONCLUSIVE,
	SWEEP_EXPECTED, /* The violation that the scenario expects. */
	SWEEP_OUTCOMES
};

/* The strings other than `point` are NULL if the run passed. */
struct sweep_failure {
	enum sweep_outcome outcome;
	const char *id; /* A finding ID, or the name of an expectation. */
	const char *message, *point, *reproduce;
	uint64_t run; /* From 1. Only database_sweep_failures() sets it. */
};

/* Like database_begin(). `text` identifies the sweep. Of the options, it uses the first seed, the
 * runs, the shard, the check budget and the deadline. */
struct database *database_sweep_begin(const char *path, const struct fuzz_options *options,
				      const char *text, const struct sweep_header *header,
				      bool resumes);
/* Returns true, after printing why, if replacing `path` would lose resumable runs: an unfinished
 * part of the shard that these arguments describe, or any part of another sweep but its whole. */
bool database_sweep_refuse_unfinished(const char *path, const struct fuzz_options *options,
				      const char *text, const struct sweep_header *header);
/* Returns true if `path` is absent, empty, or the database of any sweep. Otherwise prints why. */
bool database_sweep_may_replace(const char *path);

/* Advances `*run` (from 0, in this shard) to the first run that is missing, and sets `*end` to the
 * next run that is recorded, or else to the number of runs. Returns false after an error. */
bool database_sweep_next_gap(struct database *database, uint64_t *run, uint64_t *end);
#define SWEEP_ALL_POINTS UINT64_MAX
/* Sums the obligations of the committed runs at a point (from 0). SWEEP_ALL_POINTS includes those
 * whose point is unknown. */
void database_sweep_obligations(struct database *database, uint64_t point, struct obligations *sum);
/* Adds those of one run. Call it right before database_sweep_add(), which may commit both. */
void database_sweep_add_obligations(struct database *database, uint64_t point,
				    const struct obligations *run);
/* Calls `take` for each point that has all its runs, and no violation unless `all_known` is set.
 * Returns false after an error. */
bool database_sweep_points(struct database *database, bool all_known,
			   void (*take)(void *context, const char *name,
					const struct obligations *sum),
			   void *context);
/* Like database_add(). `row` ends with a newline, which the cell `series` may follow. */
bool database_sweep_add(struct database *database, const struct performed *run, const char *row,
			const struct sweep_failure *failure);

/* Returns whether a run (from 1) has failed with this ID. */
bool database_sweep_has_failure(struct database *database, uint64_t run, const char *id);

/* Returns NULL for the database of a fuzzing search. The database owns both results. */
const struct sweep_header *database_sweep_header(const struct database *database);
const char *database_sweep_text(const struct database *database);
/* Returns the file to which the text's `directory` is relative. */
const char *database_sweep_path(const struct database *database);
/* Returns the ID of the build that made the runs, and those of its plug-ins, joined by "+". */
const char *database_sweep_build(const struct database *database);
uint64_t database_sweep_run_count(struct database *database);
/* Writes sweep.csv. Returns false if the database cannot be read. */
bool database_sweep_write_table(struct database *database, FILE *out);
/* Calls `take` with the first run of each distinct outcome and ID, ordered by outcome and run, and
 * with the numbers of runs and points that have it. Returns false after an error. */
bool database_sweep_failures(struct database *database,
			     void (*take)(void *context, const struct sweep_failure *first,
					  uint64_t runs, uint64_t points),
			     void *context);

#endif
