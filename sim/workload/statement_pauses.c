/*
 * The pauses between the statements of a transaction. A server's computation takes no simulated
 * time, so without pauses its transactions would rarely overlap.
 *
 * The pauses are kept until the end of the run, so that minimization can list them in a script.
 */
#include <string.h>

#include "sim/workload/internal.h"

enum { NANOSECONDS_PER_US = 1000, PAUSE_STREAM = 1 /* 0 is the number of parts. */ };

struct statement_pauses {
	uint32_t us[2 * PARTS_MAX - 1]; /* A page needs a size that is a power of two. */
	uint32_t any;
};

void statement_pauses_begin(struct workload *w)
{
	pages_init(&w->statement_pauses, sizeof(struct statement_pauses));
}

static uint32_t sample_pause(const struct workload_setup *setup, struct pcg32 *pcg)
{
	if (pcg32_next(pcg) >= setup->pause_probability)
		return 0;
	nanoseconds us = distribution_draw(&setup->pause, pcg) / NANOSECONDS_PER_US;

	return us < UINT32_MAX ? (uint32_t)us : UINT32_MAX;
}

/* The probes after the heal have no pauses, so that they do not delay the liveness check. */
void statement_pauses_choose(struct world *world, const struct slot *slot,
			     const struct script_step *step, unsigned count)
{
	struct workload *w = workload(world);
	const struct distribution *pause = &w->setup.pause;

	assert(count <= PARTS_MAX);
	if (!step && (w->stopped || (pause->kind == CONSTANT && !pause->a)))
		return;
	struct pcg32 pcg = choice_pcg(
		&world->choices, address(CHOICE_PARTS, slot->client, PAUSE_STREAM, slot->ordinal));
	struct statement_pauses chosen = {0};

	for (unsigned i = 0; i <= count; i++) {
		if (step)
			chosen.us[i] = i < count ? step->part[i].pause_us : step->commit_pause_us;
		else
			chosen.us[i] = sample_pause(&w->setup, &pcg);
		chosen.any |= chosen.us[i] != 0;
	}
	if (chosen.any)
		memcpy(pages_make(&world->arena, &w->statement_pauses, request_number(slot->id)),
		       &chosen, sizeof(chosen));
}

const uint32_t *workload_statement_pauses(struct world *world, request_id id)
{
	const struct statement_pauses *pauses = pages_find(
		&world->arena, &workload(world)->statement_pauses, request_number(id));

	return pauses && pauses->any ? pauses->us : NULL;
}
