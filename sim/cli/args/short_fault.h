/*
 * The value of a fault's option as an item of a scenario's `faults`.
 *
 * The short form is TARGET[=AMOUNT][@TIME]. The words of a summary or a report are accepted too, as
 * in "30% n1 -> all, for 2s" and "leader <-> rest (by: 30ms) from 4s to 7s". The reader of
 * scenarios parses the target and validates all values, so a file and an option mean the same.
 */
#ifndef SIM_CLI_SHORT_FAULT_H
#define SIM_CLI_SHORT_FAULT_H

#include <jansson.h>

#include "sim/cli/args/cli.h"
#include "sim/ordeal.h"

struct fault_timing {
	nanoseconds at, lasts; /* `lasts` is 0 for a fault that lasts until the heal. */
};

/* Returns the alternatives of a value with commas, as a new object that maps a label to a fault.
 * "leader=1s,2s@3s" has "leader=1s@3s" and "leader=2s@3s". "n1,n2" is one fault of both nodes. */
json_t *short_fault_alternatives(const char *value);

/* Returns the fault as YAML, or NULL for `none` and `0`. The caller frees it. `name` is that of the
 * option. `timing` has the defaults, and receives the fault's times. Returns NULL with a message if
 * the syntax is invalid. */
char *short_fault_text(const char *name, const char *value, struct fault_timing *timing,
		       char complaint[COMPLAINT_MAX]);

#endif
