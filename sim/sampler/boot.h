/* Runs that stop a server at one file operation of its first boot: see `at_boot` of struct aim. */
#ifndef SIM_SAMPLER_BOOT_H
#define SIM_SAMPLER_BOOT_H

#include "sim/sampler/internal.h"

/* Call it before the stages. Returns whether the run is brief: it aims at the boot, and the frame
 * leaves its length free. A brief run gets a healthy environment. `aim` may be NULL. */
bool boot_sample_plan(struct sample *sample, const struct aim *aim);

/* Call it after the stages of a brief run. Removes the sampled faults and most of the load. */
void boot_shorten(struct sample *sample, const struct scenario *base, const struct aim *aim);

/* Adds the nemesis for the aim's only target, if the fault model allows restarts. */
void boot_sample_fault(struct sample *sample, const struct aim *aim);

#endif
