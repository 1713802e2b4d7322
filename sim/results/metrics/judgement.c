/*
 * What a scenario expected, held against what one run was.
 *
 * Invariant: an expectation is met only by something that was looked at. A judge that saw nothing,
 * a figure without operations behind it and a run that was cut short never meet one.
 */
#include "sim/results/metrics/judgement.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <string.h>

#include "sim/run/after_heal/liveness.h"
#include "sim/scenario/metrics/limit.h"
#include "sim/scenario/workload/measures.h"

const char *const fulfilment_names[] = {"met", "not judged", "unknown", "unmet"};

struct found {
	enum fulfilment outcome;
	double badness;
	char *why;
	nanoseconds when; /* it was worst; 0: at no moment more than at others */
	/* The scenario is an inconclusive run of a search, which as a whole owed the evidence. */
	bool is_sample;
};

/* ---- Texts ----------------------------------------------------------------------------------- */

const char *duration_text(nanoseconds time, char text[DURATION_TEXT_MAX])
{
	static const struct {
		const char *name;
		nanoseconds size;
	} units[] = {{"s", 1000000000}, {"ms", 1000000}, {"us", 1000}};

	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
		if (time < units[i].size && time > -units[i].size)
			continue;
		snprintf(text, DURATION_TEXT_MAX, "%.4g%s", (double)time / (double)units[i].size,
			 units[i].name);
		return text;
	}
	snprintf(text, DURATION_TEXT_MAX, "%" PRId64 "ns", time);
	return text;
}

const char *latency_text(nanoseconds latency, nanoseconds deadline, char text[DURATION_TEXT_MAX])
{
	char time[DURATION_TEXT_MAX];

	if (latency < deadline)
		return duration_text(latency, text);
	snprintf(text, DURATION_TEXT_MAX, "over %.24s", duration_text(latency, time));
	return text;
}

static const char *percent_text(double share, char text[DURATION_TEXT_MAX])
{
	snprintf(text, DURATION_TEXT_MAX, "%.4g%%", share * 100);
	return text;
}

/* ---- One expectation ------------------------------------------------------------------------- */

static void find(struct found *finding, enum fulfilment outcome, const char *format, ...)
	printf_like(3, 4);
static void find(struct found *finding, enum fulfilment outcome, const char *format, ...)
{
	va_list arguments;

	if (outcome < finding->outcome)
		return;
	finding->outcome = outcome;
	va_start(arguments, format);
	vsnprintf(finding->why, REASON_MAX, format, arguments);
	va_end(arguments);
}

static const char cut_short[] = "--until stopped the run early";

static bool needs_damaged_node(const struct check_result *check)
{
	return strcmp(check->unknown[JUDGE_LIVENESS], LIVENESS_NEEDS_DAMAGED_NODE) == 0;
}

/* All of a set of judges: violated by one is violated, unknown to one is unknown, and at least one
 * must have seen something. */
static void by_judges(const struct run_result *result, struct checker_set set,
		      struct found *finding)
{
	const struct check_result *check = &result->check;
	bool seen = false;

	for (unsigned i = 0; i < judge_count; i++) {
		if (!checker_set_has(set, i))
			continue;
		seen = seen || check->verdict[i] != NOT_EXERCISED;
		if (check->verdict[i] == VIOLATED)
			find(finding, UNMET, "%s is violated", judges[i].name);
		else if (check->verdict[i] == UNKNOWN)
			find(finding, UNSETTLED, "%s: %s", judges[i].name, check->unknown[i]);
	}
	if (!seen && check->violated)
		find(finding, NOT_JUDGED, "the violation ended the run");
	else if (!seen && result->cut_short)
		find(finding, NOT_JUDGED, cut_short);
	else if (!seen && check->excused)
		find(finding, UNSETTLED, "a violation outside the fault model ended the run");
	else if (!seen && checker_set_has(set, JUDGE_LIVENESS))
		find(finding, needs_damaged_node(check) ? NOT_JUDGED : UNSETTLED,
		     "the expectation has no exercised checker: %s", check->unknown[JUDGE_LIVENESS]);
	else if (!seen && checker_set_has(set, JUDGE_WORKLOAD_PROPERTY))
		find(finding, UNSETTLED, "the expectation has no exercised checker: %s",
		     check->unknown[JUDGE_WORKLOAD_PROPERTY]);
	else if (!seen)
		find(finding, finding->is_sample ? NOT_JUDGED : UNSETTLED,
		     "the expectation has no exercised checker");
}

/* Unlike in a group of checkers, a lack of evidence in a complete run is a failure. */
static void by_one_checker(const struct run_result *result, unsigned checker, struct found *finding)
{
	if (result->check.verdict[checker] == NOT_EXERCISED && result->verdict == HOLDS &&
	    !result->cut_short)
		find(finding, UNMET, "%s: %s", judges[checker].name,
		     result->check.unknown[checker]);
	else
		by_judges(result, checker_set_of(checker), finding);
}

static struct checker_set checkers_in(enum checker_part part)
{
	struct checker_set set = checker_set_empty();

	for (unsigned i = 0; i < judge_count; i++)
		if (judges[i].part_of == part)
			checker_set_add(&set, i);
	return set;
}

/* They include `liveness`, because a single replica converges if the cluster settles. */
static struct checker_set eventual_checkers(void)
{
	struct checker_set set = checker_set_empty();

	for (unsigned i = 0; i < judge_count; i++)
		if (judges[i].eventual)
			checker_set_add(&set, i);
	return set;
}

static void by_consistency(const struct run_result *result, enum consistency consistency,
			   struct found *finding)
{
	switch (consistency) {
	case CONSISTENCY_LINEARIZABLE:
		by_judges(result, checkers_in(PART_OF_LINEARIZABLE), finding);
		break;
	case CONSISTENCY_SEQUENTIAL:
		by_judges(result, checkers_in(PART_OF_SEQUENTIAL), finding);
		break;
	case CONSISTENCY_EVENTUAL: by_judges(result, eventual_checkers(), finding); break;
	}
}

/* An isolation level replaces strict serializability, and adds to a weaker consistency. */
static void by_declaration(const struct run_result *result, struct found *finding)
{
	struct checker_set set = checkers_in(PART_OF_ISOLATION);

	checker_set_add(&set,
			JUDGE_SERIALIZABILITY); /* It runs instead if the scenario demands it. */
	if (result->isolation)
		by_judges(result, set, finding);
	for (unsigned i = 0; i < judge_count && result->isolation; i++)
		if (result->check.verdict[i] == VIOLATED &&
		    (judges[i].part_of == PART_OF_SEQUENTIAL ||
		     (judges[i].eventual && result->consistency == CONSISTENCY_EVENTUAL)))
			find(finding, UNMET, "%s is violated", judges[i].name);
	if (!result->isolation)
		by_consistency(result, result->consistency, finding);
}

/* Progress before the heal does not meet `live`: the liveness phase must have run as well. */
static void by_liveness(const struct run_result *result, struct found *finding)
{
	by_judges(result, checker_set_of(JUDGE_LIVENESS), finding);
	by_judges(result, checkers_in(PART_OF_LIVE), finding);
}

static double seconds(nanoseconds time)
{
	return (double)time / 1e9;
}

static bool is_stated(const char *selector)
{
	return selector && *selector;
}

static bool selects_operations(const struct expectation *expect)
{
	return is_stated(expect->region) || is_stated(expect->operation) ||
	       is_stated(expect->period);
}

static void by_availability(const struct expectation *expect, const struct metrics *metrics,
			    const struct selected_metrics *selected, struct found *finding)
{
	double share = expect->outside_faults ? selected->availability_outside
					      : selected->availability;
	char text[DURATION_TEXT_MAX];

	if (!isfinite(share)) {
		find(finding, UNSETTLED,
		     "no operation was invoked after the warm-up while no fault was active");
		return;
	}
	/* A threshold is a whole number of 2^-32: half a step is its rounding. */
	bool enough = share * (double)PROBABILITY_ONE + 0.5 >= (double)expect->min;

	finding->badness = -share;
	/* The longest gap is measured only for all operations together. */
	if (enough || selects_operations(expect))
		find(finding, enough ? MET : UNMET, "%s succeeded", percent_text(share, text));
	else
		find(finding, UNMET,
		     "%s succeeded; the longest gap between successes was from %.3f s to %.3f s",
		     percent_text(share, text), seconds(metrics->silence[0]),
		     seconds(metrics->silence[1]));
	finding->when = metrics->silence[1];
}

static void by_heal(const struct scenario *scenario, const struct expectation *expect,
		    const struct run_result *result, struct found *finding)
{
	char text[DURATION_TEXT_MAX];

	if (!result->healed && result->check.violated) {
		find(finding, NOT_JUDGED, "the violation ended the run");
	} else if (!result->healed) {
		find(finding, UNSETTLED, "the run ended before the heal");
	} else if (scenario->traits.never_settles) {
		find(finding, result->check.violated ? NOT_JUDGED : UNSETTLED,
		     "a program for Maelstrom need not settle after the heal; use after: fault");
	} else if (result->ended_on_recovery) {
		find(finding, UNSETTLED, "run.end_on_recovery ended the run before it had settled");
	} else if (!result->settled) {
		find(finding, UNMET, "the cluster had not recovered when the run ended");
	} else {
		nanoseconds took = result->settled - result->healed;

		finding->badness = (double)took;
		find(finding, took <= expect->within ? MET : UNMET, "recovered %s after the heal",
		     duration_text(took, text));
		finding->when = result->settled;
	}
}

static void by_outages(const struct expectation *expect, const struct metrics *metrics,
		       struct found *finding)
{
	char text[DURATION_TEXT_MAX];
	nanoseconds slowest = -1;
	unsigned of = 0;

	for (unsigned i = 0; i < metrics->outage_count; i++) {
		nanoseconds took = metrics->outages[i].recovered_after;

		if (took < 0) {
			find(finding, UNMET, "did not recover after fault %u ended",
			     metrics->outages[i].fault + 1);
			finding->when = metrics->silence[1];
			return;
		}
		if (took > slowest) {
			slowest = took;
			of = metrics->outages[i].fault + 1;
		}
	}
	if (metrics->outage_count == 0) {
		find(finding, UNSETTLED, "no fault fired");
		return;
	}
	finding->badness = (double)slowest;
	find(finding, slowest <= expect->within ? MET : UNMET,
	     "the slowest recovery took %s, after fault %u ended", duration_text(slowest, text),
	     of);
	finding->when = metrics->silence[1];
}

static bool covers(const char *wider, const char *narrower)
{
	return !is_stated(wider) || (narrower && !strcmp(wider, narrower));
}

/* Returns true if another expectation bounds the refusals among the operations of `latency`. */
static bool limits_refusals(const struct scenario *scenario, const struct expectation *latency)
{
	for (const struct expectation *other = scenario->expect;
	     other < scenario->expect + scenario->expectation_count; other++) {
		if (other->skipped)
			continue;
		if (other->kind == EXPECT_LIMIT && !strcmp(other->metric, "refusals") &&
		    *other->most_text)
			return true;
		if (other->kind == EXPECT_AVAILABILITY && !other->outside_faults &&
		    covers(other->region, latency->region) &&
		    covers(other->operation, latency->operation) &&
		    covers(other->period, latency->period))
			return true;
	}
	return false;
}

/* A lower bound is within no limit. A system could meet any limit by refusing its slow operations,
 * so it may refuse only as many as the percentile leaves out, unless its availability is limited.
 */
static void by_latency_limit(const struct scenario *scenario, const struct expectation *expect,
			     unsigned index, const struct selected_metrics *selected,
			     struct found *finding)
{
	const struct latency_limit limit = latency_limit_of(expect, index);
	const double value = selected->latency[index];
	const struct latency_metric metric = latency_metric_named(limit.metric);
	const bool is_percentile = metric.kind == LATENCY_PERCENTILE;
	const double left_out = is_percentile ? 1 - metric.millionths / (double)PERCENTILE_MAX : 0;
	const bool is_bound = is_percentile ? value >= (double)scenario->workload.timeout
					    : selected->has_timeouts;
	char text[DURATION_TEXT_MAX], refused[DURATION_TEXT_MAX];

	finding->badness = fmax(finding->badness, value / (double)limit.most);
	percent_text(selected->refusals, refused);
	if (isnan(value) && is_bound)
		find(finding, UNMET, "%s is absent, because no operation succeeded", limit.metric);
	else if (isnan(value) && selected->refusals == 1)
		find(finding, UNSETTLED, "%s is absent, because all were refused", limit.metric);
	else if (isnan(value))
		find(finding, UNSETTLED, "the run did not record %s", limit.metric);
	else if (is_bound || value > (double)limit.most)
		find(finding, UNMET, "%s is %s%s%s", limit.metric, is_bound ? "over " : "",
		     duration_text((nanoseconds)value, text),
		     is_bound ? ", because operations timed out" : "");
	else if (selected->refusals > left_out + 1e-9 && !limits_refusals(scenario, expect))
		find(finding, UNSETTLED,
		     "%s is %s, but omits the %s that were refused; also limit the availability, "
		     "as in `availability: {min: %.0f%%}`",
		     limit.metric, duration_text((nanoseconds)value, text), refused,
		     floor(100 * selected->availability));
	else
		find(finding, MET, "%s is %s", limit.metric,
		     duration_text((nanoseconds)value, text));
}

static void by_latency(const struct scenario *scenario, const struct expectation *expect,
		       const struct selected_metrics *selected, struct found *finding)
{
	for (unsigned i = 0; i < LATENCY_LIMITS; i++)
		if (latency_limit_of(expect, i).most)
			by_latency_limit(scenario, expect, i, selected, finding);
}

/* Returns a value in the notation of its limit. */
static const char *limit_text(enum limit_unit unit, double value, char text[DURATION_TEXT_MAX])
{
	if (unit == LIMIT_DURATION)
		return duration_text((nanoseconds)value, text);
	if (unit == LIMIT_FRACTION)
		return percent_text(value, text);
	snprintf(text, DURATION_TEXT_MAX, "%.6g%s", value, unit == LIMIT_RATE ? "/s" : "");
	return text;
}

static void by_limit(const struct expectation *expect, const struct metrics *metrics,
		     struct found *finding)
{
	const struct limit limit = limit_of(expect);
	const struct run_figure *flag = limit.censored_by ? figure_named(limit.censored_by) : NULL;
	const double value = figure_value(metrics, figure_named(limit.metric));
	const bool is_bound = flag && figure_value(metrics, flag) > 0;
	const bool is_outside = value > limit.most || (value < limit.least && !is_bound);
	const bool is_open = is_bound && (isfinite(limit.most) || value < limit.least);
	char text[DURATION_TEXT_MAX];

	finding->badness = isnan(value) ? 0 : isfinite(limit.most) ? value : -value;
	finding->when = metrics->silence[1];
	if (isnan(value) && metrics->outage_too_few > 0 && strstr(limit.metric, "outage"))
		find(finding, UNSETTLED, "too few operations to measure %s; raise workload.rate",
		     limit.metric);
	else if (isnan(value))
		find(finding, UNSETTLED, "the run has no value of %s", limit.metric);
	else
		find(finding, is_outside ? UNMET : is_open ? UNSETTLED : MET, "%s is %s%s%s",
		     limit.metric, is_bound ? "over " : "", limit_text(limit.unit, value, text),
		     is_bound ? ", and had not ended" : "");
}

static void by_messages(const struct expectation *expect, const struct metrics *metrics,
			struct found *finding)
{
	double sent = metrics->messages_per_operation;

	if (!isfinite(sent)) {
		find(finding, UNSETTLED, "no operation succeeded");
		return;
	}
	finding->badness = sent;
	find(finding, sent <= (double)expect->most ? MET : UNMET,
	     "%.4g messages per successful operation", sent);
}

static void by_elections(const struct expectation *expect, const struct run_result *result,
			 const struct metrics *metrics, struct found *finding)
{
	finding->badness = (double)result->leader_changes;
	find(finding, result->leader_changes <= expect->most ? MET : UNMET,
	     "%" PRIu64 " election%s won", result->leader_changes,
	     result->leader_changes == 1 ? "" : "s");
	finding->when = metrics->silence[1]; /* while nobody led */
}

static bool bounds_a_metric(const struct expectation *expect)
{
	return expect->kind >= EXPECT_AVAILABILITY && expect->kind <= EXPECT_LIMIT;
}

/* A metric of part of a run does not meet a bound on the whole run. After a limit it does not miss
 * one either, except for the number of elections, which only grows. */
static void discount_partial_metric(const struct expectation *expect,
				    const struct run_result *result, struct found *finding)
{
	if (result->check.violated) {
		find(finding, NOT_JUDGED, "the violation ended the run");
	} else if (finding->outcome != UNMET ||
		   (expect->kind != EXPECT_ELECTIONS && !result->check.excused)) {
		finding->outcome = UNSETTLED;
		find(finding, UNSETTLED, "the run ended early: %.100s", result->reason);
	}
}

/* Checks an expectation of availability or latency against the operations that it selects. */
static void by_selection(const struct scenario *scenario, const struct expectation *expect,
			 const struct metrics *metrics, const struct selected_metrics *selected,
			 struct found *finding)
{
	char reason[REASON_MAX];

	if (selected->invoked == 0) {
		find(finding, UNSETTLED, "no %soperation was invoked after the warm-up",
		     selects_operations(expect) ? "selected " : "");
		return;
	}
	if (expect->kind == EXPECT_AVAILABILITY) {
		by_availability(expect, metrics, selected, finding);
	} else {
		by_latency(scenario, expect, selected, finding);
		finding->when = metrics->slowest_ended;
	}
	if (!selects_operations(expect))
		return;
	snprintf(reason, sizeof(reason), "%s", finding->why);
	find(finding, finding->outcome, "%s%s%s%s%s: %s",
	     *expect->operation ? expect->operation : "operations", *expect->region ? " in " : "",
	     expect->region, *expect->period ? ", period " : "", expect->period, reason);
}

/* `index` is the expectation's place in the scenario. */
static void judge_expectation(const struct scenario *scenario, const struct expectation *expect,
			      unsigned index, const struct run_result *result,
			      const struct metrics *metrics, struct found *finding)
{
	switch (expect->kind) {
	case EXPECT_SAFE: by_judges(result, checkers_in(PART_OF_SAFE), finding); break;
	case EXPECT_LINEARIZABLE: by_consistency(result, CONSISTENCY_LINEARIZABLE, finding); break;
	case EXPECT_CONSISTENT:
		by_declaration(result, finding);
		/* No other checker sees the data of a recorded workload. */
		if (scenario->traits.recorded)
			by_judges(result, checker_set_of(JUDGE_WORKLOAD_PROPERTY), finding);
		break;
	case EXPECT_HOLDS: by_one_checker(result, expect->of, finding); break;
	case EXPECT_LIVE: by_liveness(result, finding); break;
	case EXPECT_AVAILABILITY:
	case EXPECT_LATENCY:
		by_selection(scenario, expect, metrics, &metrics->selected[index], finding);
		break;
	case EXPECT_RECOVERS:
		if (expect->after == AFTER_HEAL)
			by_heal(scenario, expect, result, finding);
		else
			by_outages(expect, metrics, finding);
		break;
	case EXPECT_MESSAGES: by_messages(expect, metrics, finding); break;
	case EXPECT_ELECTIONS: by_elections(expect, result, metrics, finding); break;
	case EXPECT_LIMIT: by_limit(expect, metrics, finding); break;
	case EXPECT_BASELINE:
		find(finding, NOT_JUDGED, "a baseline is checked over all seeds, not per run");
		break;
	case EXPECT_VIOLATION: break; /* judge_violation */
	}
	if (result->interrupted && bounds_a_metric(expect))
		discount_partial_metric(expect, result, finding);
}

/* Does a judge object, or a figure miss what is expected of it? */
static void judge_violation(const struct scenario *scenario, const struct expectation *expect,
			    const struct run_result *result, const struct metrics *metrics,
			    struct found *finding)
{
	if (expect->of < JUDGES && result->check.verdict[expect->of] == VIOLATED) {
		if (result->beyond[0] && expect->of == (uint32_t)result->check.first.judge)
			find(finding, MET, "detected under %.80s, which is outside the fault model",
			     result->beyond);
		else
			find(finding, MET, "detected");
		return;
	}
	for (unsigned i = 0; i < scenario->expectation_count && !result->cut_short; i++) {
		const struct expectation *figure = &scenario->expect[i];
		struct found missed = {.outcome = MET, .why = finding->why};

		if (expect->of != (uint32_t)figure->kind - EXPECT_FIGURE + JUDGES)
			continue;
		judge_expectation(scenario, figure, i, result, metrics, &missed);
		if (missed.outcome == UNMET) {
			finding->when = missed.when;
			return; /* what was measured says why */
		}
	}
	find(finding, NOT_JUDGED, result->cut_short ? cut_short : "not detected in this run");
}

/* ---- A run ----------------------------------------------------------------------------------- */

/* Does it speak of the whole run? A safety judge speaks of every moment. */
static bool needs_the_end(const struct expectation *expect)
{
	return expect->kind == EXPECT_LIVE || bounds_a_metric(expect);
}

struct expectation judged_expectation(const struct scenario *scenario, unsigned i)
{
	struct expectation expect = scenario->expect[i];

	if (expect.kind == EXPECT_VIOLATION && !scenario_hunts(scenario))
		expect.kind = EXPECT_SAFE;
	return expect;
}

void judge_run(const struct scenario *scenario, const struct run_result *result,
	       const struct metrics *metrics, struct judgement *judgement)
{
	bool hunts = scenario_hunts(scenario);

	memset(judgement, 0, sizeof(*judgement));
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		struct expectation expect = judged_expectation(scenario, i);
		struct found finding = {.outcome = MET, .why = judgement->why[i]};

		finding.is_sample = regression_is_finding(&scenario->regression) &&
				    regression_checker(&scenario->regression) == JUDGES;
		if (expect.kind != scenario->expect[i].kind)
			find(&finding, MET,
			     "no planted bug is enabled, so no violation of %s is expected",
			     objector_name(expect.of));
		if (hunts && expect.kind != EXPECT_VIOLATION)
			find(&finding, NOT_JUDGED, "a planted bug is enabled");
		else if (expect.skipped)
			find(&finding, NOT_JUDGED, EXPECTATION_SKIPPED);
		else if (result->cut_short && needs_the_end(&expect))
			find(&finding, NOT_JUDGED, cut_short);
		else if (expect.kind == EXPECT_VIOLATION)
			judge_violation(scenario, &expect, result, metrics, &finding);
		else
			judge_expectation(scenario, &expect, i, result, metrics, &finding);
		if (scenario->step_count && !strcmp(judgement->why[i], cut_short))
			snprintf(judgement->why[i], sizeof(judgement->why[i]),
				 "the run ended with its steps");
		judgement->outcome[i] = finding.outcome;
		judgement->badness[i] = finding.badness;
		if (!judgement->worst_moment &&
		    finding.outcome == (expect.kind == EXPECT_VIOLATION ? MET : UNMET))
			judgement->worst_moment = finding.when;
	}
}

const char *missed_figure(const struct scenario *scenario, const struct run_record *record)
{
	const struct judgement *judgement = &record->judgement;

	for (unsigned i = 0; i < scenario->expectation_count && scenario_hunts(scenario); i++)
		if (scenario->expect[i].kind == EXPECT_VIOLATION &&
		    scenario->expect[i].of >= JUDGES && judgement->outcome[i] == MET)
			return judgement->why[i];
	return NULL;
}

bool worth_keeping(const struct scenario *scenario, const struct run_record *record)
{
	if (record->result.verdict == VIOLATED || record->result.check.violated)
		return true;
	if (scenario_hunts(scenario))
		return missed_figure(scenario, record) != NULL;
	if (record->result.verdict == UNKNOWN)
		return true;
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (record->judgement.outcome[i] >= UNSETTLED)
			return true;
	return false;
}
