/*
 * Decides when a result may be replaced. No other code deletes or overwrites one.
 *
 * Invariant: a new result gets its documented path, and the previous one is renamed to NAME-before,
 * NAME-before-2 and so on. It is deleted only if it is the unedited output of the same source, and
 * the new one is complete and has all its seeds and files. A command's input is never moved or
 * deleted.
 */
#ifndef SIM_RESULTS_IO_REPLACEMENT_H
#define SIM_RESULTS_IO_REPLACEMENT_H

#include "sim/results/io/folder.h"

/* ---- The result of a command ----------------------------------------------------------------- */

struct seed_range {
	uint64_t first, last;
};

struct replacement {
	const char *folder;
	const char *members; /* An extended pattern of fnmatch() for the result's entries. */
	const char *table;   /* The member that has a row for each run, or NULL. */
	/* The source is the command's scenario file, if `input` names one, together with a text for
	 * all else that distinguishes the experiment. */
	const char *input, *command;

	enum {
		REPLACES_ALL,
		ADDS_TO_SAME_SOURCE, /* The previous result stays in place if it has this source. */
		REPLACES_SHARD       /* Other commands may replace other members meanwhile. */
	} mode;

	/* replacement_begin() sets the rest. */
	char source[32];
	char *previous; /* The folder of the previous result, or NULL. */
	int lock;
};

/* Waits for other commands that write the result, and moves the previous one to a folder of its
 * own. Returns STATUS_GO_ON, or an exit status after printing an error. */
int replacement_begin(struct replacement *replacement);
/* Deletes the previous result or prints where it is. It returns to its place if the command has
 * written nothing. `seeds` are those of the new rows, or zeros if the source implies them. */
void replacement_end(struct replacement *replacement, struct seed_range seeds, bool is_complete);
/* Returns true if a command has completed the result in this folder. */
bool replacement_is_finished(const char *folder);

/* ---- The parts of a result ------------------------------------------------------------------- */

/* Renames the complete file `from` to `path`, and keeps an edited predecessor under another name.
 * Like the next two functions, it returns false and sets errno if a rename fails. */
bool replacement_put_file(const char *from, const char *path);
/* Likewise for the folder of a run. It also keeps a predecessor that is a different failed run. */
bool replacement_put_run(const char *from, const char *path);
/* Renames a file or directory to the next free name with "-before". */
bool replacement_keep(const char *path);

/* Deletes an outdated file or directory, or renames it if it has been edited. */
void replacement_retire(const char *path);
/* Renames the folder of a run whose repetition gets none. */
void replacement_retire_run(const char *path);
/* Retires the entries that match `members`, and deletes the folder if nothing else remains. */
void replacement_retire_all(const char *folder, const char *members);

/* Returns the path of the nth renamed predecessor of a folder, from 1. The caller frees it. */
char *replacement_before(const char *path, unsigned nth);

/* The members of a scenario's folder. */
#define SCENARIO_MEMBERS                                                                           \
	"@(seed-+([0-9])|runs.csv|totals.csv|pooled.json|tail.@(dat|gp|txt|svg|png|pdf))"

#endif
