/*
 * Claims on files that a library writes in place, such as SQLite databases. Several processes may
 * claim the same file. On a file system without locks, a claim protects nothing.
 */
#ifndef SIM_RESULTS_FILE_CLAIM_H
#define SIM_RESULTS_FILE_CLAIM_H

/* Creates `path` if it is absent, and claims it. Returns a descriptor, or -1 after printing an
 * error. Closing the descriptor ends the claim, and also drops this process's POSIX locks on the
 * file, so close the library's handle first. */
int file_claim(const char *path);

/* Returns true if `path` is absent, or if it is not claimed and `check` returns true. No process
 * can claim the file during that call. Otherwise it prints the reason, or `check` does. */
bool file_check_unclaimed(const char *path, bool (*check)(const void *context),
			  const void *context);

#endif
