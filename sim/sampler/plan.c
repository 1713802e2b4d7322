/* See plan.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/compare.h"
#include "sim/sampler/internal.h"

/* clang-format off */
#define IF(name)     (UINT64_C(1) << OBSTACLE_##name)
#define FIXED_FAULTS (IF(SCHEDULE) | IF(FAULTS) | IF(FAILURES) | IF(NEMESIS))
#define NO_LEADER    (IF(COMMITS) | IF(NO_LEADER))
#define NO_PROGRESS  (FIXED_FAULTS | IF(SAFETY_ONLY) | IF(DELAY_BOUND) | IF(SHORT_RUN) | IF(LOAD) | \
		      IF(NO_LOAD) | IF(LOSSY) | IF(EVENT_LIMIT))
#define NO_PATTERN   (FIXED_FAULTS | NO_LEADER | IF(OPAQUE) | IF(NO_CUTS) | IF(VOTERS))
#define NO_HANDOVER  (NO_PATTERN | IF(FEW_NODES) | IF(WRITE_ONLY) | IF(NO_READS))

const struct plan plans[PLAN_KINDS] = {
	[PLAN_RANDOM] = {"sampled faults", .obstacles = FIXED_FAULTS},
	[PLAN_TIMEOUTS] = {"default timeouts", .obstacles = IF(SCALED)},
	[PLAN_RESTARTS] = {"restarts", .obstacles = IF(NO_RESTARTS)},
	[PLAN_PARTITIONS] = {"partitions", .obstacles = IF(NO_CUTS)},
	[PLAN_MEMBERSHIP] = {
		"membership changes", .obstacles = IF(COMMITS) | IF(NO_CHANGES) | IF(CHANGES_OFF) |
						   IF(QUORUMS) | IF(VOTERS_OFF) | IF(FAULTS) | IF(FAILURES)},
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
	[PLAN_CLOCK_FAILOVER] = {
		"clock failovers", NO_HANDOVER,
		.fast_network = true, .one_key = true,
		.length = handovers_length, .interval = handovers_interval, .faults = handovers_sample_jumps},
	[PLAN_RECONFIGURATION] = {
		"rapid changes", NO_PATTERN | IF(NO_REQUESTS) | IF(QUORUMS),
		.fast_network = true, .small_counts = true,
		.length = changes_length, .faults = changes_sample_faults},
	[PLAN_QUIET] = {
		"idle clients", FIXED_FAULTS | IF(NO_LOAD) | NO_LEADER | IF(COSTLY) | IF(NO_RESTARTS) | IF(FIXED_TIMING),
		.checks_progress = true},
	[PLAN_DENSE] = {
		"dense load", FIXED_FAULTS | IF(NO_LOAD) | IF(COSTLY) | IF(SAFETY_ONLY) | IF(FIXED_TIMING),
		.checks_progress = true,
		.length = dense_length, .interval = dense_interval, .faults = dense_sample_faults},
	[PLAN_LATE_RETRIES] = {
		"late retries", NO_PATTERN | IF(FEW_NODES) | IF(NO_LOAD) | IF(COSTLY) | IF(NO_RETRIES) |
				IF(FIXED_TIMING) | IF(FIXED_TIMEOUT) | IF(FIXED_PATIENCE),
		.checks_progress = true,
		.length = retries_length, .interval = retries_interval, .faults = retries_sample_faults},
	[PLAN_LARGE_VALUES] = {"large values", .obstacles = IF(FIXED_VALUES) | IF(SMALL_VALUES)},
};
/* clang-format on */

bool sample_is_ordinary(const struct sample *sample)
{
	const bool has_own_faults = sample->lasting || sample->loses_leaders || sample->race;

	return sample_follows(sample, PLAN_RANDOM) && !has_own_faults && !sample->harsh &&
	       !sample_may_stall(sample);
}

/* A subject is "PLAN: CAUSE;", and for a short run also the needed seconds. Returns its length. */
static size_t name_subject(char subject[OBLIGATION_SUBJECT_MAX], const struct plan *plan,
			   enum obstacle_kind kind)
{
	const int length = snprintf(subject, OBLIGATION_SUBJECT_MAX, "%s: %s;", plan->name,
				    obstacles[kind].cause);

	assert(length < OBLIGATION_SUBJECT_MAX);
	return (size_t)length;
}

static void note_obstacle(const struct sample *sample, const struct plan *plan,
			  enum obstacle_kind kind, struct obligations *run)
{
	char subject[OBLIGATION_SUBJECT_MAX];
	const size_t length = name_subject(subject, plan, kind);
	const bool applies = sample->obstacles >> kind & 1;

	if (kind == OBSTACLE_SHORT_RUN)
		snprintf(subject + length, sizeof(subject) - length, "%" PRId64,
			 sample->progress_length / SECOND + 1);
	obligations_note(run, OBLIGATION_KIND_SEARCHED, subject, !applies, applies);
}

void plan_note_omissions(const struct sample *sample, bool is_own_code, struct obligations *run)
{
	for (const struct plan *plan = plans; plan < plans + PLAN_KINDS; plan++) {
		const uint64_t causes = plan->obstacles & sample->stated_obstacles;
		const struct obstacle *first = causes ? &obstacles[lowest_bit(causes)] : NULL;

		if (!first || !first->cause)
			continue;
		if (first->is_declaration ? is_own_code : sample_has_user_keys(sample))
			note_obstacle(sample, plan, lowest_bit(causes), run);
	}
}

/* Returns the largest number in the subjects of this obstacle, 0 if they have none, or -1 if it has
 * not ruled the plan out. */
static int64_t find_obstacle(const struct obligations *search, const struct plan *plan,
			     enum obstacle_kind kind)
{
	char subject[OBLIGATION_SUBJECT_MAX];
	const size_t length = name_subject(subject, plan, kind);
	int64_t number = -1;

	for (const struct obligation *at = search->list; at < search->list + search->count; at++)
		if (at->kind == OBLIGATION_KIND_SEARCHED && !at->met &&
		    strncmp(at->subject, subject, length) == 0)
			number = greater(number, strtoll(at->subject + length, NULL, 10));
	return number;
}

struct plan_omission plan_omission(const struct obligations *search, enum plan_kind kind)
{
	struct plan_omission omission = {0};

	assert(kind < PLAN_KINDS);
	for (uint64_t left = plans[kind].obstacles; left && !omission.cause; left &= left - 1) {
		const struct obstacle *obstacle = &obstacles[lowest_bit(left)];
		const int64_t seconds = obstacle->cause ? find_obstacle(search, &plans[kind],
									lowest_bit(left))
							: -1;

		if (seconds < 0)
			continue;
		omission.cause = obstacle->cause;
		if (seconds)
			snprintf(omission.remedy, sizeof(omission.remedy), "%s %" PRId64 "s",
				 obstacle->remedy, seconds);
		else
			snprintf(omission.remedy, sizeof(omission.remedy), "%s", obstacle->remedy);
	}
	return omission;
}
