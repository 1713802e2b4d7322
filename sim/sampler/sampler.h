/*
 * The configuration sampler of `ordeal fuzz`.
 *
 * A frame is a scenario with a `sampling` record, which lists the keys that stay fixed. For each
 * seed, the sampler chooses values for all other keys. The result is an ordinary scenario.
 */
#ifndef SIM_SAMPLER_SAMPLER_H
#define SIM_SAMPLER_SAMPLER_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* Makes `scenario` a frame in which the keys that occur in the tree `fixed` keep their values. So
 * do the keys that `inherited` fixes, unless it is NULL. `sizes` also allows sampling the voters,
 * servers and quorums. scenario_free() releases the record. */
void sampler_attach(struct scenario *scenario, struct node *fixed, const struct sampling *inherited,
		    bool sizes);

/* Records that the keys fixed so far are the protocol's own choice, which needs no adaptation. */
void sampler_mark_declared(struct scenario *frame);

/* Returns whether the key of `member`, which points into `frame`, stays fixed. */
bool sampler_keeps(const struct scenario *frame, const void *member);

/* Returns a hash of the set of fixed keys. Frames with equal text and hash give equal runs. */
uint64_t sampler_digest(const struct sampling *sampling);

/* Returns whether the protocol replicates one log of arbitrary commands by itself. */
bool sampler_is_log(const struct protocol *protocol);

/* One sampled configuration. */
struct sample;

/* Samples the configuration of `frame` for a seed. `base` is the frame, or the result of its `draw`
 * section. The sample borrows from `base`. Returns NULL if `frame` is an ordinary scenario. */
struct sample *sample_new(const struct scenario *frame, const struct scenario *base, uint64_t seed);
/* The sample owns the scenario. Its `hash` is that of `base`. */
const struct scenario *sample_scenario(const struct sample *sample);
/* Returns whether the load, the delays or the timeouts may be too much for a correct system. */
bool sample_may_stall(const struct sample *sample);
/* Returns whether the sampler has found no values that leave room for progress with the fixed keys.
 * That is an estimate, so the run still gets all checks. */
bool sample_lacks_room(const struct sample *sample);
/* Returns whether the nemeses are those of the frame, and not sampled. */
bool sample_keeps_nemeses(const struct sample *sample);
/* Returns 1 + the index of the nemesis for a target of the frame's aim, or 0 if there is none. */
unsigned sample_aimed_nemesis(const struct sample *sample, unsigned target);
/* Accepts NULL. */
void sample_free(struct sample *sample);

#endif
