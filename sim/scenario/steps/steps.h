/* The entries of a scenario's `steps`. sim/docs/reference/findings.md describes their text. */
#ifndef SIM_SCENARIO_STEPS_H
#define SIM_SCENARIO_STEPS_H

#include "sim/scenario/scenario.h"

enum step_kind {
	STEP_BOOT,    /* boot n1 */
	STEP_CRASH,   /* crash n1 */
	STEP_SYNC,    /* sync n1 */
	STEP_LOCAL,   /* loopback n1 */
	STEP_FIRE,    /* fire retry key 7 at n1 */
	STEP_DELIVER, /* deliver Prepare 2 from n1 to n2 */
	STEP_INVOKE,  /* invoke write k0 from c1 to n1 */
	STEP_RETRY,   /* retry operation 1 at n2 */
	STEP_KINDS
};

enum { STEP_CHOICES_MAX = 16 };

struct scenario_step {
	enum step_kind kind;
	endpoint_t from, to; /* `to` is the node that acts, or the receiver. */
	unsigned type;       /* The timer's index, or the message_sort(). */
	/* The timer's key, the message's number among those of its type on its link, or the
	 * operation's number. */
	uint64_t number;
	/* If not, `number` is the timer's position among those of its type in stepper_timers(). */
	bool has_key;
	uint32_t crash_point; /* See struct crash_points. 0 if the node does not crash there. */
	/* The results of the step's random choices. Those beyond the list are 0. */
	unsigned choice_count;
	uint32_t choices[STEP_CHOICES_MAX];
	struct script_step operation; /* Of STEP_INVOKE. */
};

#endif
