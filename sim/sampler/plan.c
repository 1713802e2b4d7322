/* See plan.h. */
#include <string.h>

#include "sim/sampler/internal.h"

/* clang-format off */
#define IF(name)     (UINT32_C(1) << OBSTACLE_##name)
#define FIXED_FAULTS (IF(SCHEDULE) | IF(FAULTS) | IF(FAILURES) | IF(NEMESIS))
#define NO_LEADER    (IF(COMMITS) | IF(NO_LEADER))
#define NO_PROGRESS  (FIXED_FAULTS | IF(SAFETY_ONLY) | IF(DELAY_BOUND) | IF(SHORT_RUN) | IF(LOAD))
#define NO_PATTERN   (FIXED_FAULTS | NO_LEADER | IF(OPAQUE) | IF(NO_CUTS) | IF(VOTERS))
#define NO_HANDOVER  (NO_PATTERN | IF(FEW_NODES) | IF(WRITE_ONLY) | IF(NO_READS))

const struct plan plans[PLAN_KINDS] = {
	[PLAN_RANDOM] = {"sampled faults", .obstacles = FIXED_FAULTS},
	[PLAN_TIMEOUTS] = {"default timeouts", .obstacles = IF(LONG_DELAYS)},
	[PLAN_RESTARTS] = {"restarts", .obstacles = IF(NO_RESTARTS)},
	[PLAN_PARTITIONS] = {"partitions", .obstacles = IF(NO_CUTS)},
	[PLAN_MEMBERSHIP] = {
		"membership changes", .obstacles = IF(COMMITS) | IF(NO_CHANGES) | IF(CHANGES_OFF) |
						   IF(QUORUMS) | IF(FAULTS) | IF(FAILURES)},
	[PLAN_OUTAGE] = {
		"lasting faults", NO_PROGRESS,
		.checks_progress = true,
		.length = outage_length, .interval = outage_interval, .faults = outage_sample_faults},
	[PLAN_LASTING] = {
		"lasting cuts", NO_PROGRESS | NO_LEADER | IF(COSTLY) | IF(FEW_NODES),
		.checks_progress = true,
		.length = lasting_length, .interval = lasting_interval, .faults = lasting_sample_fault},
	[PLAN_HANDOVER] = {
		"handovers", NO_HANDOVER | IF(NO_TRANSFERS) | IF(TRANSFERS_OFF),
		.fast_network = true, .one_key = true,
		.length = handovers_length, .interval = handovers_interval, .faults = handovers_sample_faults},
	[PLAN_REPLAY] = {
		"replayed rounds", NO_HANDOVER | IF(NO_DUPLICATES) | IF(CONNECTIONS),
		.fast_network = true, .one_key = true, .needs_datagrams = true,
		.length = handovers_length, .interval = handovers_interval, .faults = handovers_sample_faults},
	[PLAN_RECONFIGURATION] = {
		"rapid changes", NO_PATTERN | IF(NO_REQUESTS) | IF(QUORUMS),
		.fast_network = true, .small_counts = true,
		.length = changes_length, .faults = changes_sample_faults},
	[PLAN_QUIET] = {
		"idle clients", FIXED_FAULTS | IF(LOAD) | NO_LEADER | IF(COSTLY) | IF(NO_RESTARTS) | IF(FIXED_TIMING),
		.checks_progress = true},
};
/* clang-format on */

static void name_subject(char subject[OBLIGATION_SUBJECT_MAX], const struct plan *plan,
			 const struct obstacle *obstacle)
{
	const int length = snprintf(subject, OBLIGATION_SUBJECT_MAX, "%s: %s", plan->name,
				    obstacle->cause);

	assert(length < OBLIGATION_SUBJECT_MAX);
}

void plan_note_omissions(const struct sample *sample, bool is_own_code, struct obligations *run)
{
	char subject[OBLIGATION_SUBJECT_MAX];

	obligations_note(run, OBLIGATION_KIND_SEARCHED, "", 1, 0); /* This counts the runs. */
	for (const struct plan *plan = plans; plan < plans + PLAN_KINDS; plan++) {
		const uint32_t causes = plan->obstacles & sample->stated_obstacles;
		const struct obstacle *first = causes ? &obstacles[lowest_bit(causes)] : NULL;

		if (!first || !first->cause || (first->is_declaration && !is_own_code))
			continue;
		name_subject(subject, plan, first);
		obligations_note(run, OBLIGATION_KIND_SEARCHED, subject, 0, 1);
	}
}

static uint64_t count_omissions(const struct obligations *search, const struct plan *plan,
				const struct obstacle *obstacle)
{
	char subject[OBLIGATION_SUBJECT_MAX];

	if (!obstacle->cause)
		return 0;
	name_subject(subject, plan, obstacle);
	for (const struct obligation *at = search->list; at < search->list + search->count; at++)
		if (at->kind == OBLIGATION_KIND_SEARCHED && strcmp(at->subject, subject) == 0)
			return at->missed;
	return 0;
}

const struct obstacle *plan_omission(const struct obligations *search, enum plan_kind kind)
{
	const uint64_t runs = obligations_total(search, OBLIGATION_KIND_SEARCHED).met;
	const struct obstacle *cause = NULL;
	uint64_t total = 0, most = 0;

	assert(kind < PLAN_KINDS);
	for (uint32_t left = plans[kind].obstacles; left; left &= left - 1) {
		const struct obstacle *obstacle = &obstacles[lowest_bit(left)];
		const uint64_t count = count_omissions(search, &plans[kind], obstacle);

		total += count;
		if (count > most) {
			most = count;
			cause = obstacle;
		}
	}
	return total >= runs ? cause : NULL;
}
