/* The module's own side of the faults of single files. files.h has the host's side. */
#ifndef SIM_SUPERVISOR_FILES_FAULTS_H
#define SIM_SUPERVISOR_FILES_FAULTS_H

#include "sim/supervisor/files/node.h"

/* faults.c */

/* Whether a pattern of files.h matches. `inode` is NULL for the whole disk. */
bool file_faults_match(const char *pattern, const struct inode *inode);
/* Returns 1 + the ID of a fault that stalls a sync of `inode`, or 0. Each stalls only one. */
unsigned file_faults_stall(struct files *files, const struct inode *inode);
/* Returns how many of the `size` bytes at `offset` can be read, or -EIO if none can. */
long file_faults_read(struct files *files, struct inode *inode, size_t size, int64_t offset);
/* Returns -EIO if a fault fails this change of a directory or of a file's size, and otherwise 0. */
int file_faults_metadata(const struct inode *inode);
void file_faults_free(struct files *files);

/* damage.c */

/* Records that a program has seen damage, or may see it without a further call. */
void damage_note_visible(struct files *files);
/* Records that a program maps or executes the file, and can then read it without a call. */
void damage_note_mapping(struct files *files, struct inode *inode);
/* Records that a process has written to the file, or mapped it for writing. */
void damage_note_writer(struct inode *inode, const struct process *process, bool maps);
/* Call it before each write or truncation, and before a power cut. */
void damage_note_syncs(struct inode *inode);
/* Records that a write or a truncation has replaced these bytes. */
void damage_note_overwrite(struct inode *inode, struct range bytes);

#endif
