/* Reads all seeds of saved results, and merges their tables into the table of a sweep. */
#ifndef SIM_RESULTS_COMPARED_H
#define SIM_RESULTS_COMPARED_H

#include "sim/results/formats/pooled.h"
#include "sim/results/io/result_folders.h"

enum { COMPARED_MAX = 7 }; /* The number of colours that can be told apart. */
enum { COMPARED_NAME_MAX = 256 };

struct compared_row {
	uint64_t seed, fingerprint; /* The fingerprint is 0 if it is unknown. */
	const char **cells;         /* One for each column. They point into the table's text. */
	char *totals;               /* The run's cell of the column `series`, or NULL. */
};

struct compared {
	const char *path;             /* As the user gave it. */
	char name[COMPARED_NAME_MAX]; /* See compared_name_all(). */
	struct recorded run;          /* The first run that has a folder. */
	struct pooled pooled;         /* Of all seeds, or of those that kept their data. */
	char *text;                   /* runs.csv, or a table that was made from the run folders. */
	char **columns;               /* Their current names. */
	unsigned column_count;
	struct compared_row *rows; /* Ordered by seed. */
	size_t seeds;
};

/*
 * Reads the result at `path` into a zeroed `compared`, which borrows `path`. `found` lists its run
 * folders, and is not empty. A folder whose seed runs.csv lacks is skipped, because it may be of
 * another version of the scenario. Returns false with a message if a file is invalid or the runs
 * are of several scenarios. In either case, the caller calls compared_free().
 */
[[nodiscard]] bool compared_read(struct compared *compared, const char *path,
				 const struct result_folders *found, char why[FOLDER_ERROR_MAX]);
void compared_free(struct compared *compared);

/* Gives the results distinct names: their paths without the leading and trailing parts that all
 * share. For example, out/raft+nodes=5 and out/paxos+nodes=5 become "raft" and "paxos". */
void compared_name_all(struct compared *list, unsigned count);
bool compared_share_build(const struct compared *list, unsigned count);
/* Returns the number of seeds that have measurements, but no totals from which to pool them. */
size_t compared_seeds_without_totals(const struct compared *compared);

/* Writes the sweep.csv of named results. Its only parameter is `result`. It has the columns of this
 * release and those of every result, with empty cells for the values that a result lacks. */
void compared_write_table(const struct compared *list, unsigned count, FILE *out);

#endif
