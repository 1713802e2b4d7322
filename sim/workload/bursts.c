/*
 * Makes operations overlap even if a server responds at once. A Poisson arrival goes to a random
 * client, as in Jepsen. Some arrivals are moved back to the time of the previous one, which keeps
 * the mean rate. Half of those go to the same server as the previous one.
 */
#include "sim/workload/internal.h"

enum { BURST_ONE_IN = 4 };
enum decision { DECIDE_CLIENT, DECIDE_BURST, DECIDE_SAME_SERVER };

static uint32_t decide(struct world *world, enum decision decision, uint32_t bound)
{
	return choose_below(
		&world->choices,
		choice_address(CHOICE_SERVER, 0, decision, 0, (uint32_t)workload(world)->arrivals),
		bound);
}

void bursts_schedule_arrival(struct world *world)
{
	const struct workload *w = workload(world);
	const struct slot *latest = w->newest == NOBODY ? NULL : slot_at(world, w->newest);
	uint32_t client = decide(world, DECIDE_CLIENT, w->setup.clients);
	bool joins = latest && history_at(world, latest->record)->time == world->now &&
		     !decide(world, DECIDE_BURST, BURST_ONE_IN) &&
		     turns_find_idle(w, NO_PROCESS, &client);

	assert(w->setup.bound_clients);
	if (joins && decide(world, DECIDE_SAME_SERVER, 2))
		turns_find_idle(w, latest->server, &client);
	schedule(world, joins ? world->now : w->next_arrival, DUE_ARRIVAL, client);
}
