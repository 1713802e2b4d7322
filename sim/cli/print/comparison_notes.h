/* The differences between the contenders of a comparison that can affect its table. */
#ifndef SIM_CLI_COMPARISON_NOTES_H
#define SIM_CLI_COMPARISON_NOTES_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/sweep.h"

/* Returns the index of the parameter `protocol`, which the sweep must have. */
unsigned comparison_protocol_axis(const struct sweep *sweep);

/* Appends a line to `notes` for each difference at any point of the valid sweep. */
void comparison_notes_add(const struct sweep *sweep, struct text *notes);

#endif
