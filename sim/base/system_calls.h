/* The names of Linux's system calls on x86-64, and a binary log of calls with its text. */
#ifndef SIM_BASE_SYSTEM_CALLS_H
#define SIM_BASE_SYSTEM_CALLS_H

#include <stdint.h>

#include "sim/base/text_buffer.h"

/* Returns the name of a call, or NULL for an unknown number. */
const char *call_name(int number);
/* Returns how many leading arguments of a call are meaningful. That excludes optional ones, whose
 * registers may hold anything. */
unsigned call_argument_count(int number);

enum logged_call_kind {
	LOGGED_RETURNED,
	LOGGED_INTERRUPTED,
	LOGGED_NO_RESULT, /* The call did not return, or its result is not known yet. */
	LOGGED_SIGNAL     /* `number` is a signal, and `result` the interrupted address. */
};

/* In a log, each entry is followed by its arguments, of 8 bytes each. */
struct logged_call {
	int64_t time_ns, result;
	int32_t thread, number;
	uint32_t digest; /* Of all calls so far, including their data. */
	uint16_t kind, argument_count;
};
static_assert(sizeof(struct logged_call) == 32, "logs are hashed, so an entry has no padding");

/* Appends one line for each entry of a log, which need not be aligned. For example:
 * 1.000250000 101 read(0x3, 0x7ffff7ff0000, 0x400) = 12 #5be0cd19 */
void call_log_to_text(struct text *out, const char *log, size_t size);

#endif
