/* The lines of node-log.txt, such as "   1.250000 #317 n2 text". diagnostics_add_log() writes them.
 */
#ifndef SIM_RESULTS_NODE_LOG_H
#define SIM_RESULTS_NODE_LOG_H

#include <stdint.h>

struct node_log_line {
	int64_t time_us, event;
	unsigned node;    /* The number in the program's name of the node, which may start at n0. */
	const char *text; /* Points to the rest of the parsed line. */
};

/* Returns false if the line belongs to no node, as the mark of omitted lines does. */
bool node_log_parse(const char *line, struct node_log_line *parsed);

#endif
