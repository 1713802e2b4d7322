/*
 * The results of `server.seed`. All supervisors of one Ordeal command share them in one memory
 * file. An entry is valid for the same settings, until a host file that the commands have read or
 * looked for changes.
 */
#ifndef SIM_SUPERVISOR_SEED_CACHE_H
#define SIM_SUPERVISOR_SEED_CACHE_H

#include "sim/supervisor/files/files.h"

/* Names the shared file. Ignores a descriptor that is no memory file. */
void seed_cache_share(int descriptor);

/* Returns false if no entry is valid for the text `settings`. Otherwise the entry's host files
 * count as inputs of the current run, and `archive` lasts until seed_cache_release(). */
bool seed_cache_find(const char *settings, struct files_archive *archive);
/* Adds the disk of `files`, whose processes have been killed, with its `lookups` and the `count`
 * host files that they have read. `archive` is set as above. Returns false if the supervisor has
 * too many descriptors. */
bool seed_cache_add(const char *settings, const struct text *lookups,
		    const struct files_input *inputs, size_t count, struct files *files,
		    struct files_archive *archive);
/* Call it once for each archive, after freeing the file systems that have a copy. */
void seed_cache_release(void);

#endif
