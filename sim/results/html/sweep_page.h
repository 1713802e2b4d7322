/* The parts of an HTML report that describe a sweep or a comparison. All text is escaped. */
#ifndef SIM_RESULTS_HTML_SWEEP_PAGE_H
#define SIM_RESULTS_HTML_SWEEP_PAGE_H

#include <stdio.h>

#include "sim/results/sweep/sweep_summary.h"

/* Writes sentences as HTML. Text between two backticks on one line becomes a code element. */
void sweep_page_write_prose(FILE *out, const char *text);

/* Returns a title such as "Comparison of raft, paxos and 2pc", which the caller frees. */
char *sweep_page_title(const char *folder, const struct sweep_summary *summary);

/* Writes the command, the setup, the table, its legend and the notes, as far as they exist. */
void sweep_page_write_summary(FILE *out, const char *folder, const struct sweep_summary *summary);
/* Writes text for HTML, masked and escaped. */
void sweep_page_write_text(FILE *out, const char *text);

#endif
