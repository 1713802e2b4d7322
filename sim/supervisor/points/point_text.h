/* The patterns of points. sim/server_config/file_pattern.h defines those of paths. */
#ifndef SIM_SUPERVISOR_POINTS_POINT_TEXT_H
#define SIM_SUPERVISOR_POINTS_POINT_TEXT_H

/* With "call fdatasync " in front, a derived pattern fits POINT_TEXT_MAX of sim/faults. */
enum { POINT_PATTERN_BYTES = 112 };

/* Returns whether the pattern matches some part of the line. `*` stands for any text, and every
 * other character for itself. */
bool point_matches_line(const char *pattern, const char *line);

/* Each derives a pattern that matches its input, and also inputs that differ only in numbers, IDs,
 * times, addresses and random names. The pattern is printable ASCII. */
void point_pattern_of_path(const char *path, char pattern[POINT_PATTERN_BYTES]);
/* Returns false if the line has no message of its own, like a line of a stack trace. */
bool point_pattern_of_line(const char *line, char pattern[POINT_PATTERN_BYTES]);

#endif
