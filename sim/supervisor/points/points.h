/*
 * The points of a server: its file operations, its socket calls, its log lines and its sites. This
 * file matches them against the triggers of an event, and counts them for the run's census.
 * sim/external/points.c is the other side.
 */
#ifndef SIM_SUPERVISOR_POINTS_POINTS_H
#define SIM_SUPERVISOR_POINTS_POINTS_H

#include "sim/supervisor/node.h"

/* The first call precedes the handling of a node's event. The second adds the effects `matched`. */
void points_begin_event(struct supervised_node *node, struct packed event);
void points_end_event(void);
/* Makes the node's machine report its calls if the event needs them. Call it for a new machine. */
void points_attach(const struct supervised_node *node);
/* The server has written a log line. */
void points_note_line(struct supervised_node *node, const char *line);
/* A thread has begun to stall at the point at which the node has halted. */
void points_note_stall(struct supervised_node *node);
/* If the node has halted at a socket call, returns its connection. Otherwise returns 0. */
uint64_t points_halted_connection(const struct supervised_node *node);
/* The server has ended. Its last lines are rare, but no fault at them could affect it, so the
 * census drops those of this instant. */
void points_note_exit(const struct supervised_node *node);
/* Adds the effects `point` with the run's census, and clears it. */
void points_end_run(void);

#endif
