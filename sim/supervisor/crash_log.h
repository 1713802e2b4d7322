/* Finds the log line that explains the end of a program, and derives the finding ID from it. */
#ifndef SIM_SUPERVISOR_CRASH_LOG_H
#define SIM_SUPERVISOR_CRASH_LOG_H

#include <stdint.h>

#include "sim/base/log_line.h"
#include "sim/base/text_buffer.h"

enum { CRASH_LOG_FATAL_MAX = 80, CRASH_LOG_SURVIVED = 32 };

/* The lines of one program that may explain its end. It starts zeroed. */
struct crash_log {
	struct crash_log_line {
		char text[LOG_LINE_EXAMINED + 1];
		uint64_t number; /* From 1. It is 0 if there is no line. */
		int64_t time;
		uint64_t site;  /* A hash of the innermost frame of its stack trace, or 0. */
		bool announced; /* A line such as "shutting down" has followed it closely. */
	} lines[SEVERITIES];
	struct crash_log_burst {              /* The latest series of errors without a pause. */
		struct crash_log_line origin; /* Its first cause. */
		enum severity rank;           /* Only a higher one replaces `origin`. */
		int64_t began, ended;
		uint64_t shutdown; /* The number of its last line about a shutdown, or 0. */
		bool lists_causes; /* Indented causes follow, as after Rust's "Caused by:". */
	} burst;
	uint64_t survived[CRASH_LOG_SURVIVED]; /* A hash set of the origins of earlier bursts. */
	uint64_t count; /* Of the lines so far, without those of stack traces. */
	enum severity
		continued; /* The next line completes this one, unless it is SEVERITY_FRAME. */
	/* Python prints the frames, each with its source line, before the exception. */
	enum { TRACEBACK_NONE, TRACEBACK_AT_SITE, TRACEBACK_ELSEWHERE } traceback;
	uint64_t traceback_site;
	const char *memory_error; /* The latest result of log_line_memory_error(), or NULL. */
	int64_t memory_error_at;
	/* The start of the first fatal line. It was the only cause in the IDs of release 1.3.0. */
	char first_fatal[CRASH_LOG_FATAL_MAX];
};

/* Takes note of a line that the program has logged at `now`, in nanoseconds. */
void crash_log_add(struct crash_log *log, const char *line, int64_t now);

/* Whether a line may explain an exit at `now`. */
bool crash_log_explains(const struct crash_log *log, int64_t now);
/* Returns the line that explains an end with this status of wait(), or "". */
const char *crash_log_cause(const struct crash_log *log, int status, int64_t now);

/*
 * Describes a program that has ended at `now`, with the `status` of wait(). Both arguments name the
 * program and its end already. `sentence` gets a quotation of the log. `finding` gets the cause; a
 * newline separates the subject of release 1.3.0 from the words that refine it. A tab precedes
 * further characters for crash_add_tag(), and a second tab its hexadecimal `seed`.
 */
void crash_log_describe(const struct crash_log *log, int status, int64_t now, struct text *sentence,
			struct text *finding);

#endif
