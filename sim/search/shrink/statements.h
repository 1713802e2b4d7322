/* Changes within the transactions of a server's script. */
#ifndef SIM_SEARCH_SHRINK_STATEMENTS_H
#define SIM_SEARCH_SHRINK_STATEMENTS_H

#include "sim/search/shrink/changes.h"

/* Returns the number of parts in the script, or 0 unless it has a few transactions of a server. */
unsigned statements_left(const struct scenario *scenario);
/* Removes part `which` of all parts. Its pause is added to the next one. */
change_maker statements_drop;
/* Removes the pauses of step `which`, or (1) rounds them to milliseconds. */
enum { STATEMENTS_PAUSE_WAYS = 2 };
change_maker statements_simplify_pauses;

#endif
