/* The supervisor of unmodified servers: an external program for sim/external. */
#ifndef SIM_SUPERVISOR_SUPERVISOR_H
#define SIM_SUPERVISOR_SUPERVISOR_H

/* Reads events from descriptor 3 and replies on descriptor 4, until the input ends. Each follows
 * its size, a uint32_t. If the process has inherited a region (see carrier/region.h), only the
 * hello event uses them. Returns the exit status. The process must do nothing else. */
int supervisor_main(void);

#endif
