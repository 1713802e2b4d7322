/*
 * The choices of a run, one by one: instead of "5% of all messages are lost", this one and that one
 * are. Whatever does not matter can then be taken away, and what is left can be read.
 */
#ifndef SIM_SEARCH_CHOICES_H
#define SIM_SEARCH_CHOICES_H

#include "sim/scenario/scenario.h"

/*
 * The run of the scenario's first seed without chance: its network has no accidents of its own any
 * more and one latency, and what else is drawn comes from `seed`. With `choices`, its `overrides`
 * say what the old seed has said of messages, timers and disks. Canonical texts, malloced; NULL:
 * there are more choices than anybody could go through.
 */
struct without_chance {
	uint64_t seed;
	bool choices;
	char *text;
};
/* Has its network accidents of its own, or its disks? */
bool has_chance(const struct scenario *);
struct shrinking;
void choices_written(struct shrinking *, const struct scenario *, struct without_chance *,
		     unsigned count);

#endif
