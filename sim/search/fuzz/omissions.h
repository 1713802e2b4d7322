/* The kinds of run that a search has left out, each with its cause and its remedy. */
#ifndef SIM_SEARCH_FUZZ_OMISSIONS_H
#define SIM_SEARCH_FUZZ_OMISSIONS_H

#include <jansson.h>
#include <stdio.h>

#include "sim/check/obligations.h"

/* Prints one line of a summary for each remedy: the three most important, or all with `verbose`. */
void omissions_print(FILE *out, const struct obligations *search, bool verbose);

/* Returns a new array with all of them. */
json_t *omissions_json(const struct obligations *search);

#endif
