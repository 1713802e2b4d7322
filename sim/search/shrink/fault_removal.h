/*
 * The experiment behind needs and examples: remove a fault, and run again.
 *
 * A set of kinds has one bit for each enum fault_number. A setting or an override counts as the
 * fault with its effect: `network.default.loss` is of the kind `loss`.
 */
#ifndef SIM_SEARCH_SHRINK_FAULT_REMOVAL_H
#define SIM_SEARCH_SHRINK_FAULT_REMOVAL_H

#include "sim/scenario/scenario.h"

static_assert(FAULT_KINDS <= 64, "a set of kinds is one word");
#define FAULT_KIND_BIT(kind) (UINT64_C(1) << (kind))

/* Returns the kinds of fault that the scenario's settings and overrides can cause. */
uint64_t fault_removal_setting_kinds(const struct scenario *scenario);
/* Likewise, with its listed faults. */
uint64_t fault_removal_kinds(const struct scenario *scenario);

#endif
