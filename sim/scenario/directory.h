/*
 * The keys `directory` and `plugins`, which make a scenario independent of Ordeal's working
 * directory. In a file, `directory` is relative to that file. In memory and in the canonical text
 * it is absolute, so only code that stores a scenario's text needs this header.
 */
#ifndef SIM_SCENARIO_DIRECTORY_H
#define SIM_SCENARIO_DIRECTORY_H

#include <stdio.h>

#include "sim/scenario/types.h"

/* Sets the scenario's `directory` from its tree, and loads its `plugins`. Call it before any
 * key outside `regression` is read. */
void directory_resolve(struct reading *reading, const struct node *root);
/* Returns the real path of the directory of the scenario `root` from `file`, or NULL if its key is
 * invalid. The caller frees it. */
char *directory_choose(const struct node *root, const char *file);
/* Makes the key `directory` in the tree of the scenario file `file` absolute, if it is valid. */
void directory_make_absolute(struct node *root, const char *file);

/* The rows of types.c. */
parts_reader read_directory;
parts_writer emit_directory;
schema_maker schema_of_paths;

/*
 * Returns the text of a scenario or a sweep for the file `to`, whose folder must exist. `from` is
 * the file that holds the text now. Either may be NULL, for a text in memory. If the scenario uses
 * files of its directory, the result has a `directory` that leads there. The caller frees it.
 */
char *scenario_text_moved(const char *text, const char *from, const char *to);
/* Likewise for the file of `out`, to which it writes the result. For a pipe, `directory` is
 * absolute. The result also lists the plug-ins that it needs, so it runs without --plugin. */
void scenario_text_save(FILE *out, const char *text, const char *from);
/* Returns a text that Ordeal has written, with `value` for a top-level key, or without the key if
 * `value` is NULL. The caller frees it. */
char *scenario_text_with_key(const char *text, const char *key, const char *value);
/* Returns whether two texts differ at most in `directory`. */
bool scenario_texts_match(const char *a, const char *b);

#endif
