/* The reports of ThreadSanitizer and of Go's race detector. */
#ifndef SIM_SUPERVISOR_FINDINGS_RACE_REPORT_H
#define SIM_SUPERVISOR_FINDINGS_RACE_REPORT_H

#include <stdint.h>

#include "sim/base/text_buffer.h"

/* The line before and after each report. */
#define RACE_REPORT_BANNER "=================="

/* It starts zeroed. The owner frees `text.bytes`. */
struct race_report {
	struct text text; /* Such as "data race in f and g". Empty until a report begins. */
	uint64_t id;      /* A sum of hashes, so the order of the stacks does not matter. */
	unsigned stacks;  /* Those that count for the ID. */
	bool wants_site;  /* The current stack counts, and has had only library frames. */
	char *site;       /* The best frame of the current stack so far, or NULL. */
};

/* Reads a line, which it may modify. Returns true if the line ends a report. */
bool race_report_add(struct race_report *report, char *line);
/* Adds the current stack to `text` and `id`. Call it before using them. */
void race_report_end_stack(struct race_report *report);

#endif
