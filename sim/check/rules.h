/*
 * Rules: the distinct violations that the checkers report.
 *
 * A rule's `id` is stored in results and in known-findings files, so a released ID never changes.
 * The enum values are internal and must not be stored.
 */
#ifndef SIM_CHECK_RULES_H
#define SIM_CHECK_RULES_H

#include "sim/check/check.h"
#include "sim/world/world.h"

enum rule_id {
	RULE_NONE,
#define RULE(id, checker, name, description) RULE_##id,
#include "sim/check/table.h"
	RULE_COUNT,
	/* All custom invariants share these rules, whose `checker` is JUDGES. */
	RULE_CUSTOM_ALWAYS = RULE_COUNT,
	RULE_CUSTOM_EVENTUALLY,
	RULE_CUSTOM_SOMETIMES,
	RULE_LIMIT
};

struct rule_info {
	const char *id; /* kebab-case; unique among rules and checker names */
	enum judge checker;
	const char *description; /* the violation, in one sentence */
	bool is_liveness;        /* More time could have avoided it. */
};
/* The row of RULE_NONE has empty strings, and JUDGES as its checker. */
extern const struct rule_info rule_table[RULE_LIMIT];

/* Returns the rule whose ID is the `size` bytes at `id`, or RULE_NONE. */
enum rule_id rule_find(const char *id, size_t size);
/* Returns the rule for an `enum anomaly`; RULE_NO_SERIAL_ORDER for ANOMALIES. */
enum rule_id rule_of_anomaly(unsigned anomaly);

/* Sets the `subject` of the next violation. */
void check_subject(struct world *world, const char *format, ...) printf_like(2, 3);
/* Sets the `request` of the next violation, and the time of its invocation. */
void check_request(struct world *world, request_id request, nanoseconds invoked);
/*
 * Reports a violation by `process`, or by the cluster if it is NO_PROCESS. The message consists of
 * the facts passed to check_fact(), followed by `format`, which must be a static string. Stops the
 * run if the rule's checker is in `stop_on`. Does not count a check. With `safety_only`, it ignores
 * a liveness rule.
 */
seldom_called void check_report(struct world *world, enum rule_id rule, process_id process,
				const char *format, ...) printf_like(4, 5);

/* The same for a custom invariant. `message` is copied. */
void check_report_custom(struct world *world, enum judge checker, enum rule_id rule,
			 process_id process, const char *message);

static inline struct fact fact_now(const struct world *world, process_id process)
{
	return (struct fact){world->now, (uint32_t)world->events, process, {0}};
}

/* "3.120 s", into `text`; returns it. */
enum { TIME_TEXT_MAX = 32, SET_TEXT_MAX = 256 };
const char *time_text(nanoseconds, char text[TIME_TEXT_MAX]);
/* "n1, n2", or "nobody". */
const char *set_text(uint64_t processes, char text[SET_TEXT_MAX]);

#endif
