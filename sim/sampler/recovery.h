/* Runs that restart a server many times, to test its recovery: with torn records in its files, or
 * with faults at the file operations of the recovery itself. */
#ifndef SIM_SAMPLER_RECOVERY_H
#define SIM_SAMPLER_RECOVERY_H

#include "sim/sampler/internal.h"

/* A smaller value lies in at most two sectors, so a power cut cannot remove its middle. */
enum { TEARABLE_VALUE_MIN = 1000 };

/* Call it before the stages. A tour, or a run whose aim has a point of recovery, gets a healthy
 * environment. `aim` may be NULL. */
void recovery_sample_plan(struct sample *sample, const struct aim *aim);

/* Call it after latent_sample_value_size(). Selects some runs whose values can be torn. */
void recovery_sample_tears(struct sample *sample);

/* Call it after the stages. If one of the above has selected the run, and the fault model allows
 * it, replaces the sampled faults by restarts. */
void recovery_sample_restarts(struct sample *sample);

/* Makes the nemesis of a target, which is a point of recovery, wait during some of these restarts.
 */
void recovery_sample_attempts(struct sample *sample, const struct aim *aim, unsigned target,
			      struct nemesis *nemesis);

/* Replaces the faults by a tour: one stop before each of the aim's file operations, in turn. */
void recovery_sample_tour(struct sample *sample, const struct aim *aim);

#endif
