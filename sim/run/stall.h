/* A run that does not finish: who waits, and since when, at the moment when it is given up. */
#ifndef SIM_RUN_STALL_H
#define SIM_RUN_STALL_H

#include "sim/run/run.h"
#include "sim/workload/tracking.h"

enum { STALL_OPERATIONS = 4, STALL_TEXT_MAX = 400 };

/* What else there is to tell (processes, links), the world still tells once the run is over. */
struct stall {
	bool stalled; /* else the rest is zero, but for: */
	uint32_t elections_before_heal;
	nanoseconds at, healed;       /* 0: not yet */
	uint64_t elections, given_up; /* since the heal; operations */
	unsigned open;                /* operations; the oldest of them: */
	unsigned told;
	struct open_operation operation[STALL_OPERATIONS];
	uint64_t answered; /* the number of the operation that was answered last; 0: none */
	nanoseconds answered_at;
	struct tracked_operation unanswered; /* The subject of the violation, if it has one. */
};

/* Of the theatre's last run. */
const struct stall *theatre_stall(const struct theatre *);
void stall_capture(struct world *, nanoseconds healed, struct stall *);
/* Makes an operation the subject of a captured stall and of the next violation. Writes a
 * description to `text`: "get k0 (operation 7 of c1, sent to n2, n3)". */
void stall_blame(struct world *, const struct scenario *, const struct tracked_operation *,
		 struct stall *, char text[STALL_TEXT_MAX]);
/* Captures the run's stall, and blames an operation of the history that waited at `server`. */
void stall_blame_invocation(struct theatre *, const struct history_record *invocation, process_id server, char text[STALL_TEXT_MAX]);

#endif
