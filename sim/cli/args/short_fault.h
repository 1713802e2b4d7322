/* The value of --crash, --partition and --pause, NODES[@TIME], as an item of a scenario's `faults`.
 */
#ifndef SIM_CLI_SHORT_FAULT_H
#define SIM_CLI_SHORT_FAULT_H

#include "sim/cli/args/cli.h"
#include "sim/ordeal.h"

struct fault_timing {
	nanoseconds at, lasts; /* `lasts` is 0 for a fault that lasts until the heal. */
};

/* Returns the length of the first fault in a list with commas. On an axis, `n1,n2` is two values.
 * Otherwise it is one fault of both nodes, which ends only after its time. */
size_t short_fault_length(const char *list, bool is_axis);

/* Returns the earliest stated start after 0 in such a list, or INT64_MAX. */
nanoseconds short_fault_first_time(const char *list);

/* Returns the fault as YAML, or NULL for `none` and `0`. The caller frees it. `kind` is the
 * name of a fault kind. `timing` has the defaults, and receives the fault's times. Returns NULL
 * with a message if the syntax is invalid; the reader of scenarios validates the targets. */
char *short_fault_text(const char *kind, const char *value, struct fault_timing *timing,
		       char complaint[COMPLAINT_MAX]);

#endif
