/* Classifies the lines that programs log. Finding IDs depend on these functions, so a change of
 * their results changes IDs that users have stored. */
#ifndef SIM_BASE_LOG_LINE_H
#define SIM_BASE_LOG_LINE_H

#include <stddef.h>

enum severity {
	SEVERITY_FRAME, /* A line of a stack trace, or an empty one. */
	SEVERITY_ROUTINE,
	SEVERITY_WARNING, /* Also a failure that is not called an error: "cannot open x". */
	SEVERITY_ERROR,
	SEVERITY_FATAL,
	SEVERITY_ASSERTION, /* The expression that follows a generic heading of a fatal error. */
	SEVERITIES
};

/* Only this many bytes of a line are examined. */
enum { LOG_LINE_EXAMINED = 600 };

/* Returns the place of the first of the lower-case `phrases` that the whole line has in any case,
 * or NULL. */
const char *log_line_find(const char *line, const char *const *phrases, size_t count);

/* Estimates the severity of a line from its keywords, in any case and at any indentation. */
enum severity log_line_severity(const char *line);
/* The severity for quoting a line, on which no ID depends. A keyword must be a word, unlike those
 * in "failover" and "error_if_exists", and the level WARN or WRN makes a warning. */
enum severity log_line_quoted_severity(const char *line);

/* Whether the line has a level below that of an error, such as INFO. */
bool log_line_has_low_level(const char *line);
/* Whether the line only announces an exit, as "[ERROR] Aborting" or "shutting down" does. */
bool log_line_is_farewell(const char *line);
/* Whether the line names no cause, as in "startup failed" or "Exiting JVM with code 1". */
bool log_line_is_generic(const char *line);

/* If a runtime reports a memory error in this line, returns a constant name for it, such as "a
 * sanitizer's report". Otherwise returns NULL. A leak is no such error. */
const char *log_line_memory_error(const char *line);

/* Stores the words that identify a line's message, with a space before each. It omits punctuation,
 * log levels, and all that may differ between runs: numbers, addresses, times, node names and
 * most temporary names. */
void log_line_words(const char *line, char words[LOG_LINE_EXAMINED + 2]);
/* Whether log_line_words() would store a word. */
bool log_line_has_words(const char *line);
/* Stores the names of the function and file in a line of a stack trace, without folders. Returns
 * false if the line has none, or if they belong to the runtime of the language. */
bool log_line_frame_words(const char *line, char words[LOG_LINE_EXAMINED + 2]);

#endif
