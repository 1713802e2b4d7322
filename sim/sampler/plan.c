/* See plan.h. */
#include "sim/sampler/internal.h"

/* clang-format off */
const struct plan plans[PLAN_KINDS] = {
	[PLAN_OUTAGE] = {
		.checks_progress = true,
		.length = outage_length, .interval = outage_interval, .faults = outage_sample_faults},
	[PLAN_LASTING] = {
		.checks_progress = true,
		.length = lasting_length, .interval = lasting_interval, .faults = lasting_sample_fault},
	[PLAN_HANDOVER] = {
		.fast_network = true, .one_key = true,
		.length = handovers_length, .interval = handovers_interval, .faults = handovers_sample_faults},
	[PLAN_REPLAY] = {
		.fast_network = true, .one_key = true, .needs_datagrams = true,
		.length = handovers_length, .interval = handovers_interval, .faults = handovers_sample_faults},
	[PLAN_RECONFIGURATION] = {
		.fast_network = true, .small_counts = true,
		.length = changes_length, .faults = changes_sample_faults},
	[PLAN_QUIET] = {
		.checks_progress = true},
};
/* clang-format on */
