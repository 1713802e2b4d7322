/* Distinguishes a program that cannot start because a file is missing from one that crashes. An
 * interpreter starts without its script, so only its log shows the difference. */
#ifndef SIM_SUPERVISOR_MISSING_H
#define SIM_SUPERVISOR_MISSING_H

#include "sim/supervisor/node.h"

/* Remembers a log line that reports the absence of a file which the scenario names. */
void missing_note_line(struct node_program *program, const char *line);
/* Call it after the program has failed. Returns true, after adding the effect `error`, if such a
 * line has just preceded the failure, or if the first boot ends with the status 126 or 127. */
bool missing_report(const struct node_program *program);

#endif
