/*
 * Temporary files and directories. Their hidden names identify the process that has created them,
 * so that a later command can delete those of a killed one.
 *
 * Invariant: a process is taken to have ended only if it had this boot of the kernel and this
 * process namespace, and no running process has its ID. The files of another machine or container
 * stay.
 */
#ifndef SIM_RESULTS_IO_TEMPORARY_H
#define SIM_RESULTS_IO_TEMPORARY_H

/* Returns the start of this process's temporary names. Any text may follow it. */
const char *temporary_prefix(void);
bool temporary_has_name(const char *name);

/* Deletes the temporary files of ended processes in `folder`, and up to `depth` levels below it. */
void temporary_delete_abandoned(const char *folder, unsigned depth);

/* Deletes a file, or a directory with all its contents. It follows no symbolic link. */
void file_delete_tree(const char *path);

#endif
