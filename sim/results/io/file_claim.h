/*
 * Claims on files that a library writes in place, such as SQLite databases. A claimed file cannot
 * be deleted through file_remove_unclaimed(). Several processes may claim the same file. On a file
 * system without locks, a claim protects nothing.
 */
#ifndef SIM_RESULTS_FILE_CLAIM_H
#define SIM_RESULTS_FILE_CLAIM_H

/* Creates `path` if it is absent, and claims it. Returns a descriptor, or -1 after printing an
 * error. Closing the descriptor ends the claim, and also drops this process's POSIX locks on the
 * file, so close the library's handle first. */
int file_claim(const char *path);

/* Deletes `path`, if it exists, unless it is claimed or `may_remove` returns false. No process can
 * claim the file during that call. Returns false after printing why the file stays; `may_remove`
 * prints its own reason. */
bool file_remove_unclaimed(const char *path, bool (*may_remove)(const void *context),
			   const void *context);

#endif
