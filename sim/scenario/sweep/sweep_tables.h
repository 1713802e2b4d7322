/*
 * The files of round-trip times that a sweep names. The regions and a file's options may vary, so
 * the sweep keeps each file's text instead of its values. Settings keep the path, for the commands
 * that reproduce runs. The points and the saved sweep get the text, which is read only once.
 */
#ifndef SIM_SCENARIO_SWEEP_TABLES_H
#define SIM_SCENARIO_SWEEP_TABLES_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/sweep.h"

/* Makes the file name `name` absolute, and reads that file. The points report an unreadable one. */
void sweep_tables_add(struct sweep *sweep, struct node *name);
/* Replaces the path of each table at or below `node` by the table's name, a newline and its text.
 */
void sweep_tables_embed(const struct sweep *sweep, struct node *node);
/* Appends a comment with the digest of each table that a scenario file cannot hold. */
void sweep_tables_emit_digests(const struct sweep *sweep, struct text *out);

#endif
