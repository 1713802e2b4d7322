/*
 * Requires that today's output has the keys, columns and files of a sample. It may have more. Paths
 * start in the test's folder, and may use the shell's variables.
 */
#ifndef TESTS_COMPAT_SHAPES_H
#define TESTS_COMPAT_SHAPES_H

/* Each key must keep its type. A verdict and an identifier must also keep their value. */
void check_json_keys(const char *sample, const char *current);
/* Each kind of record in a JSON Lines file must keep its keys and their types. */
void check_record_keys(const char *sample, const char *current);
/* The columns of `sample` must be the first columns of `current`. */
void check_csv_columns(const char *sample, const char *current);
/* The same for runs.csv and sweep.csv. A column of version 1, or its successor, may be anywhere. */
void check_metric_columns(const char *sample, const char *current);
/* Each path below the folder `sample` must also exist below `current`. */
void check_folder_paths(const char *sample, const char *current);

#endif
