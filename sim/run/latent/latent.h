/* The steps that expose latent damage. Call them inside world_enter(), after the final reads. */
#ifndef SIM_RUN_LATENT_LATENT_H
#define SIM_RUN_LATENT_LATENT_H

#include "sim/run/run.h"

/* A read after the loss of a leader meets OBLIGATION_FAULT_EFFECT for this subject. */
#define LATENT_ROTATION_SUBJECT "run.leader_rotations"

/* Performs `run.leader_rotations`. It must precede the probes, whose writes can repair a replica.
 */
void latent_rotate_leaders(struct theatre *theatre);
/* Performs `run.probe_membership`. It leaves the cluster unsettled, so it follows the probes. */
void latent_probe_membership(struct theatre *theatre);
/* Notes whether transfers work, and requests more if that is in doubt. An election can repair a
 * cluster, so this must be the last step. */
void latent_check_transfers(struct theatre *theatre);
/* Returns whether the target of this transfer won the next election, within a few timeouts. It may
 * be called at any time after the fault has fired. */
bool latent_transfer_completed(const struct theatre *theatre, unsigned fault);

#endif
