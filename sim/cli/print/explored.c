/* See explored.h. Every form shows "no violation" only together with its conditions. */
#include "sim/cli/print/explored.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/text_buffer.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/print/rows.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/cli/print/run_report.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/results/io/json.h"
#include "sim/world/guard/contract.h"

static const struct protocol *protocol_of(const struct explored *explored)
{
	return explored->scenario->groups[explored->scenario->workload.group].protocol;
}

/* Returns true for a checker that `ordeal run` might apply to the protocol, but exploration does
 * not. */
static bool is_unchecked(const struct explored *explored, unsigned checker)
{
	const struct exploration *result = explored->result;
	bool heard = !judges[checker].hears;

	if (checker >= JUDGES_BUILTIN)
		return checker_set_has(result->custom, checker) &&
		       !checker_set_has(result->applicable, checker);
	for (unsigned i = 0; i < OBSERVATION_COUNT; i++)
		heard |= judges[checker].hears >> i & 1 &&
			 (result->observed >> i & 1 ||
			  protocol_observes(protocol_of(explored), (enum observation)i));
	return heard && !checker_set_has(result->applicable, checker);
}

enum checker_class { CHECKED, UNEXERCISED, UNCHECKED, SOMETIMES, UNRELATED };

static enum checker_class class_of(const struct explored *explored, unsigned checker)
{
	if (!checker_set_has(explored->result->applicable, checker))
		return is_unchecked(explored, checker) ? UNCHECKED : UNRELATED;
	if (judges[checker].sometimes)
		return SOMETIMES;
	return checker_set_has(explored->result->exercised, checker) ? CHECKED : UNEXERCISED;
}

/* Returns a JSON array of the `sometimes` points and invariants that no state has reached. */
static json_t *unreached(const struct explored *explored)
{
	const struct sometimes *points = protocol_of(explored)->sometimes;
	json_t *names = json_array();

	for (unsigned i = 0; points && points[i].name; i++)
		if (!(explored->result->reached >> i & 1))
			json_array_append_new(names, result_json_text(points[i].name));
	for (unsigned i = 0; i < judge_count; i++)
		if (class_of(explored, i) == SOMETIMES &&
		    !checker_set_has(explored->result->exercised, i))
			json_array_append_new(names, result_json_text(judges[i].name));
	return names;
}

/* ---- For people ------------------------------------------------------------------------------ */

static void print_bounds(FILE *out, const char *label, const struct explored *explored,
			 const struct explore_completed *completed)
{
	struct text text = {0};

	explore_bounds_text(protocol_of(explored), &completed->bounds, &text);
	print_row(out, label, "at most %s: %" PRIu64 " state%s, depth %u", text.bytes,
		  completed->states, plural(completed->states), completed->depth);
	free(text.bytes);
}

/* Returns the number of checkers in the class. Unless `out` is NULL, prints their names. */
static unsigned print_checkers(FILE *out, const struct explored *explored, const char *label,
			       enum checker_class class)
{
	struct text names = {0};
	unsigned count = 0;

	for (unsigned i = 0; i < judge_count; i++)
		if (class_of(explored, i) == class)
			text_add(&names, "%s%s", count++ ? ", " : "", judges[i].name);
	if (count && out)
		text_row(out, label, names.bytes);
	free(names.bytes);
	return count;
}

static void print_unreached(FILE *out, const struct explored *explored)
{
	json_t *names = unreached(explored);
	const size_t count = json_array_size(names);

	if (count && !explored->verbose)
		print_row(out, "not reached", "%zu coverage point%s, within these bounds", count,
			  plural(count));
	for (size_t i = 0; explored->verbose && i < count; i++)
		text_row(out, "not reached", json_string_value(json_array_get(names, i)));
	json_decref(names);
}

static void print_conditions(FILE *out, const struct explored *explored)
{
	const struct exploration *result = explored->result;
	double collision = 0;

	for (unsigned i = 0; i < result->completed_count; i++)
		collision += result->completed[i].collision;
	if (result->reason[0])
		print_row(out, "", "higher bounds were not completed: %s", result->reason);
	print_row(out, "collisions",
		  "the probability that a hash collision hid a state is about %.0e", collision);
	for (unsigned i = 0; i < result->assumption_count; i++)
		text_row(out, i ? "" : "assumptions", result->assumptions[i]);
	print_checkers(out, explored, "checked", CHECKED);
	print_checkers(out, explored, "not exercised", UNEXERCISED);
	print_checkers(out, explored, "not checked", UNCHECKED);
}

static void print_no_violation(FILE *out, const struct explored *explored)
{
	const struct exploration *result = explored->result;
	const unsigned count = result->completed_count;

	const unsigned unchecked = print_checkers(NULL, explored, "", UNCHECKED);

	for (unsigned i = 0; i < count && (!i || explored->verbose); i++)
		print_bounds(out, i ? "" : "bounds", explored, &result->completed[i]);
	if (explored->verbose) {
		print_conditions(out, explored);
	} else {
		if (count > 1)
			print_row(out, "",
				  "and %u other set%s; a delay is a postponed fsync or a lost "
				  "response",
				  count - 1, plural(count - 1));
		print_row(out, "not checked",
			  "%u further checker%s that only `run` and `fuzz` can apply, such as "
			  "those of "
			  "liveness",
			  unchecked, plural(unchecked));
		print_row(out, "assumptions",
			  "%u simplifications; --verbose lists them, the checkers and all bounds",
			  result->assumption_count);
		for (unsigned i = 0; i < result->assumption_count; i++)
			if (result->exempting_assumptions >> i & 1)
				text_row(out, "", result->assumptions[i]);
	}
	print_unreached(out, explored);
}

static void print_path(FILE *out, const struct explored *explored)
{
	const struct exploration *result = explored->result;
	struct text bounds = {0};

	explore_bounds_text(protocol_of(explored), &result->found_within, &bounds);
	print_row(out,
		  result->verdict != EXPLORE_VIOLATED ? "unconfirmed"
		  : result->shortest                  ? "shortest path"
						      : "path",
		  "%u move%s, within %s%s", result->moves, plural(result->moves), bounds.bytes,
		  result->shortest ? "" : "; the search for a shorter one did not finish");
	free(bounds.bytes);
	if (explored->file) {
		text_label(out, "reproduce");
		shell_run(out, explored->file);
		fputc('\n', out);
	}
	if (explored->viewer)
		print_unwrapped_row(out, "viewer", "%s", explored->viewer);
}

static void print_verdict(FILE *out, const struct explored *explored)
{
	const struct exploration *result = explored->result;

	if (result->verdict == EXPLORE_NO_VIOLATION) {
		print_no_violation(out, explored);
	} else if (result->verdict == EXPLORE_VIOLATED) {
		run_report_print(out,
				 &(struct run_report){explored->folder, result->violation.sentence,
						      .is_verbose = explored->verbose});
		print_unwrapped_row(out, "finding", "%s", result->finding.id);
	} else if (result->verdict != EXPLORE_INTERRUPTED) {
		text_row(out, "inconclusive", result->reason);
	}
	if (result->scenario)
		print_path(out, explored);
}

static void set_verdict(const struct explored *explored, bool allows_unknown)
{
	const struct exploration *result = explored->result;
	const unsigned count = result->completed_count,
		       checked = print_checkers(NULL, explored, "", CHECKED),
		       idle = print_checkers(NULL, explored, "", UNEXERCISED);

	if (result->verdict == EXPLORE_VIOLATED)
		verdict_line_set(STATUS_VIOLATED, "an execution violates %s",
				 judges[result->violation.judge].name);
	else if (result->verdict == EXPLORE_NO_VIOLATION)
		verdict_line_set(STATUS_HELD,
				 "no violation in %u exhaustive search%s (%u checker%s; %u more "
				 "had nothing to check)",
				 count, count == 1 ? "" : "es", checked, plural(checked), idle);
	else if (result->verdict == EXPLORE_INTERRUPTED)
		verdict_line_set(STATUS_INTERRUPTED, "the exploration did not finish");
	else
		verdict_line_set(allows_unknown ? STATUS_HELD : STATUS_INCONCLUSIVE,
				 "the exploration reached no verdict%s",
				 allows_unknown ? VERDICT_LINE_ALLOWED : "");
}

void explored_print(FILE *out, const struct explored *explored, bool allows_unknown)
{
	const struct exploration *result = explored->result;
	const bool is_limited = result->verdict == EXPLORE_NO_VIOLATION && result->reason[0];
	unsigned nodes = explored->scenario->groups[0].nodes;

	fprintf(out, "%s: %u node%s; visited %" PRIu64 " state%s in %.1f CPU s and %.0f MB%s%s\n",
		protocol_of(explored)->name, nodes, plural(nodes), result->states,
		plural(result->states), explored->cpu_seconds, (double)result->memory / 1e6,
		is_limited ? ", until " : "", is_limited ? result->reason : "");
	if (explored->verbose)
		print_row(out, "states",
			  "%" PRIu64 " of nodes, %" PRIu64 " of checkers; %" PRIu64
			  " messages, %" PRIu64 " replays in the simulator",
			  result->node_states, result->checker_states, result->messages,
			  result->replays);
	print_verdict(out, explored);
	if (result->verdict == EXPLORE_VIOLATED)
		rule_advice_print_command(out, result->finding.id, NULL);
	else if (result->verdict == EXPLORE_INCONCLUSIVE)
		rule_advice_print_command(out, "exploration-undecided", NULL);
	set_verdict(explored, allows_unknown);
}

void explored_report(struct reports *reports, const struct explored *explored)
{
	enum explore_verdict verdict = explored->result->verdict;
	struct one_case one = {.group = protocol_of(explored)->name, .name = "explore"};
	struct text_stream stream;
	struct explored whole = *explored;

	whole.verbose |= verdict ==
			 EXPLORE_NO_VIOLATION; /* A report has room for all conditions. */
	print_verdict(text_stream_open(&stream), &whole);
	char *text = text_stream_close(&stream);

	one.text = text;
	one.outcome = verdict == EXPLORE_NO_VIOLATION  ? CASE_HELD
		      : verdict == EXPLORE_VIOLATED    ? CASE_FAILED
		      : verdict == EXPLORE_INTERRUPTED ? CASE_ERROR
						       : CASE_INCONCLUSIVE;
	reports_add(reports, &one);
	free(text);
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static json_t *bound_json(unsigned value)
{
	return value == BOUND_UNLIMITED ? json_null() : json_integer(value);
}

static json_t *bounds_json(const struct explored *explored, const struct explore_bounds *bounds)
{
	const struct timer_type *types = protocol_of(explored)->timers;
	json_t *object = json_object(), *timers = json_object();

	put(object, "requests", bound_json(bounds->of[BOUND_REQUESTS]));
	put(object, "timeouts", bound_json(bounds->of[BOUND_TIMEOUTS]));
	put(object, "crashes", bound_json(bounds->of[BOUND_CRASHES]));
	put(object, "delays", bound_json(bounds->of[BOUND_DELAYS]));
	for (unsigned i = 0; types && types[i].name && BOUND_TIMER + i < BOUND_COUNT; i++)
		if (bounds->of[BOUND_TIMER + i] != BOUND_UNLIMITED)
			put_count(timers, types[i].name, bounds->of[BOUND_TIMER + i]);
	put(object, "timers", timers);
	return object;
}

static json_t *completed_json(const struct explored *explored)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < explored->result->completed_count; i++) {
		const struct explore_completed *completed = &explored->result->completed[i];
		json_t *item = json_object();

		put(item, "bounds", bounds_json(explored, &completed->bounds));
		put_count(item, "states", completed->states);
		put_count(item, "transitions", completed->transitions);
		put_count(item, "depth", completed->depth);
		put(item, "collision_probability", json_real(completed->collision));
		json_array_append_new(list, item);
	}
	return list;
}

static json_t *checkers_json(const struct explored *explored)
{
	json_t *object = json_object(), *checked = json_array(), *unexercised = json_array();
	json_t *unchecked = json_object();

	for (unsigned i = 0; i < judge_count; i++) {
		enum checker_class class = class_of(explored, i);

		if (class == CHECKED || class == UNEXERCISED)
			json_array_append_new(class == CHECKED ? checked : unexercised,
					      result_json_text(judges[i].name));
		else if (class != SOMETIMES)
			put_text(unchecked, judges[i].name, explore_why_not_checked(i));
	}
	put(object, "checked", checked);
	put(object, "not_exercised", unexercised);
	put(object, "not_checked", unchecked);
	return object;
}

static json_t *path_json(const struct explored *explored)
{
	const struct exploration *result = explored->result;
	json_t *object = json_object();

	put_text(object, "id", result->finding.id);
	put_text(object, "checker", judges[result->violation.judge].name);
	put_text(object, "message", result->violation.sentence);
	put(object, "bounds", bounds_json(explored, &result->found_within));
	put_count(object, "moves", result->moves);
	put(object, "shortest", json_boolean(result->shortest));
	put_text(object, "file", explored->file);
	put_text(object, "viewer", explored->viewer);
	return object;
}

static void put_conditions(json_t *root, const struct explored *explored)
{
	const struct exploration *result = explored->result;
	json_t *assumptions = json_array(), *reductions = json_array();

	for (unsigned i = 0; i < result->assumption_count; i++)
		json_array_append_new(assumptions, result_json_text(result->assumptions[i]));
	for (unsigned i = 0; i < REDUCTIONS; i++)
		if (result->reductions >> i & 1)
			json_array_append_new(reductions, json_string(explore_reduction_names[i]));
	put(root, "completed", completed_json(explored));
	put(root, "assumptions", assumptions);
	put(root, "reductions", reductions);
	put(root, "checkers", checkers_json(explored));
	put(root, "unreachable",
	    result->verdict == EXPLORE_NO_VIOLATION ? unreached(explored) : json_null());
}

void explored_print_json(FILE *out, const struct explored *explored)
{
	const struct exploration *result = explored->result;
	bool violated = result->verdict == EXPLORE_VIOLATED;
	json_t *root = json_object();

	put_count(root, "version", 1);
	put_text(root, "protocol", protocol_of(explored)->name);
	put_count(root, "nodes", explored->scenario->groups[0].nodes);
	put_text(root, "verdict",
		 violated                                  ? "violated"
		 : result->verdict == EXPLORE_NO_VIOLATION ? "holds"
							   : "unknown");
	put_text(root, "reason",
		 result->verdict == EXPLORE_INTERRUPTED ? "interrupted" : result->reason);
	put(root, "counterexample", violated ? path_json(explored) : json_null());
	put(root, "unconfirmed", !violated && result->scenario ? path_json(explored) : json_null());
	put_conditions(root, explored);
	put_count(root, "states", result->states);
	put_count(root, "node_states", result->node_states);
	put_count(root, "checker_states", result->checker_states);
	put_count(root, "memory_bytes", result->memory);
	put(root, "cpu_seconds", json_real(explored->cpu_seconds));
	put_text(root, "scenario", explored->scenario->name);
	json_dumpf(root, out, JSON_INDENT(2) | JSON_REAL_PRECISION(3));
	fputc('\n', out);
	json_decref(root);
}
