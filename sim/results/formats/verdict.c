/*
 * verdict.json: what one run has shown, with everything that its reader needs to doubt it: what was
 * expected, what each judge saw, which faults fired, and the command that gives the run again.
 *
 * Invariant: keys stand in the order of this file, times are whole nanoseconds, and 64-bit hashes
 * are hexadecimal text, because many readers of JSON hold numbers as doubles.
 */
#include <inttypes.h>
#include <jansson.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/check/rules.h"
#include "sim/external/clients/client_errors.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/results/formats/stall.h"
#include "sim/results/formats/writers.h"
#include "sim/results/io/digest.h"
#include "sim/results/io/json.h"
#include "sim/results/story/story.h"
#include "sim/results/trace/causes.h"
#include "sim/results/trace/evidence.h"
#include "sim/scenario/base/base.h"

/* A time that may not have been: -1. */
static void put_time(json_t *object, const char *key, nanoseconds time)
{
	put(object, key, time < 0 ? json_null() : json_integer(time));
}

static void put_share(json_t *object, const char *key, double share)
{
	put(object, key, isfinite(share) ? json_real(share) : json_null());
}

static void put_hash(json_t *object, const char *key, uint64_t hash)
{
	char text[20];

	snprintf(text, sizeof(text), "%016" PRIx64, hash);
	put(object, key, json_string(text));
}

/* ---- Parts ----------------------------------------------------------------------------------- */

static json_t *bugs_json(const struct scenario *scenario)
{
	json_t *list = json_array();

	for (unsigned g = 0; g < scenario->group_count; g++) {
		const struct cluster_group *group = &scenario->groups[g];

		if (!group->protocol->bugs || protocol_repeated(scenario, g))
			continue;
		for (unsigned i = 0; group->protocol->bugs[i].name; i++)
			if (group->bugs[i / 64] >> i % 64 & 1)
				json_array_append_new(list,
						      json_sprintf("%s.%s", group->protocol->name,
								   group->protocol->bugs[i].name));
	}
	return list;
}

static json_t *expectations_json(const struct scenario *scenario, const struct run_record *record)
{
	char text[EXPECTATION_TEXT_MAX];
	json_t *list = json_array();

	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		struct expectation judged = judged_expectation(scenario, i);
		json_t *object = json_object();

		put_text(object, "expected", expectation_text(&judged, text));
		put_text(object, "outcome", fulfilment_names[record->judgement.outcome[i]]);
		put_text(object, "because", record->judgement.why[i]);
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *violation_json(struct world *world, const struct run_result *result,
			      const char *trace)
{
	const struct check_result *check = &result->check;
	const struct violation *first = &check->first;

	if (!check->violated)
		return json_null();
	json_t *object = json_object();

	put_text(object, "judge", judges[first->judge].name);
	put_text(object, "rule", judges[first->judge].rule);
	put_text(object, "source", judges[first->judge].source);
	put_text(object, "sentence", first->sentence);
	put(object, "process",
	    first->process == NO_PROCESS ? json_null() : json_sprintf("n%d", first->process + 1));
	put_time(object, "time", first->time);
	put(object, "event", first->event ? json_integer((json_int_t)first->event) : json_null());
	put_count(object, "of", check->violations);
	if (first->fact_count)
		put(object, "facts", facts_json(first));
	evidence_add_to_json(world, first, trace, object);
	if (result->failed_experiment) { /* The trace has the events of another execution. */
		put(object, "in_repetition", json_true());
		json_array_clear(json_object_get(object, "led_to"));
		put(object, "stack_start", json_null());
	}
	return object;
}

static void put_story(json_t *root, const struct finished *run)
{
	FILE *spool = run->trace ? trace_spool_open(run->trace) : NULL;

	if (!spool)
		return;
	json_t *story = story_of_run(run->world, run->scenario, &run->record->result, spool);

	if (story)
		put(root, "story", story);
	fclose(spool);
}

static json_t *judges_json(const struct check_result *check)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < judge_count; i++) {
		json_t *object = json_object();

		put_text(object, "judge", judges[i].name);
		put_text(object, "verdict", verdict_names[check->verdict[i]]);
		put_count(object, "checks", check->checks[i]);
		if (check->verdict[i] == UNKNOWN || check->verdict[i] == NOT_EXERCISED)
			put_text(object, "because", check->unknown[i]);
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *linearizability_json(const struct linearizability *found)
{
	json_t *object = json_object();

	put_text(object, "verdict", verdict_names[found->verdict]);
	put_count(object, "operations", found->operations);
	put_count(object, "objects", found->objects);
	put(object, "by_witness", json_boolean(found->by_witness));
	if (found->engine)
		put_text(object, "engine", found->engine);
	put_count(object, "configurations", found->configurations);
	if (found->verdict != VIOLATED)
		return object;
	json_t *stuck = json_array();

	for (unsigned i = 0; i < found->stuck_count; i++)
		json_array_append_new(stuck, json_integer(found->stuck[i]));
	put_count(object, "key", found->key);
	put(object, "stuck", stuck);
	return object;
}

static json_t *operations_json(const struct workload_counts *operations)
{
	json_t *object = json_object();

	put_count(object, "invoked", operations->invoked);
	put_count(object, "ok", operations->ok);
	put_count(object, "failed", operations->failed);
	put_count(object, "unknown", operations->unknown);
	put_count(object, "redirects", operations->redirects);
	put_count(object, "not_now", operations->not_now);
	put_count(object, "late", operations->late);
	return object;
}

static json_t *counters_json(const struct counters *counters)
{
	json_t *object = json_object();

	put_count(object, "sent", counters->sent);
	put_count(object, "delivered", counters->delivered);
	put_count(object, "lost", counters->lost);
	put_count(object, "cut", counters->cut);
	put_count(object, "duplicated", counters->duplicated);
	put_count(object, "reordered", counters->reordered);
	put_count(object, "refused_dead", counters->refused_dead);
	put_count(object, "broken", counters->broken);
	put_count(object, "dropped", counters->dropped);
	put_count(object, "overflowed", counters->overflowed);
	put_count(object, "corrupted", counters->corrupted);
	put_count(object, "altered", counters->altered);
	put_count(object, "bytes", counters->bytes);
	put_count(object, "timers", counters->timers);
	put_count(object, "writes", counters->writes);
	put_count(object, "syncs", counters->syncs);
	put_count(object, "crashes", counters->crashes);
	put_count(object, "exits", counters->exits);
	put_count(object, "boots", counters->boots);
	put_count(object, "pauses", counters->pauses);
	put_count(object, "inbox_dropped", counters->inbox_dropped);
	return object;
}

static json_t *hit_json(const struct endpoint_set *hit)
{
	json_t *list = json_array();
	char name[8];

	for (unsigned i = 0; i < PROCESSES_MAX; i++)
		if (hit->processes >> i & 1)
			json_array_append_new(list,
					      json_string(endpoint_name((endpoint_t)i, name)));
	for (unsigned word = 0; word < CLIENTS_MAX / 64; word++)
		for (uint64_t left = hit->clients[word]; left; left &= left - 1) {
			unsigned client = CLIENT_FIRST + 64 * word + lowest_bit(left);

			json_array_append_new(list,
					      json_string(endpoint_name((endpoint_t)client, name)));
		}
	return list;
}

static json_t *faults_json(struct world *world, unsigned nemeses)
{
	static const char *const states[] = {"waiting", "active", "over", "never fired"};
	char text[FAULT_TEXT_MAX];
	json_t *list = json_array();

	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault *fault = faults_fault(world, i);
		const struct fault_state *state = faults_state(world, i);
		unsigned nemesis = faults_drawn_by(world, i);
		bool fired = fault_has_fired(state);
		json_t *object = json_object();

		put_text(object, "fault", fault_kinds[fault->kind].name);
		put_text(object, "what", faults_describe(world, i, text));
		put_time(object, "at", fault->at);
		put(object, "drawn", json_boolean(nemesis != 0));
		if (nemesis && nemesis <= nemeses) /* else the workload asked for it */
			put_count(object, "nemesis", nemesis);
		put_text(object, "state", states[state->state]);
		put_time(object, "began", fired ? state->began : -1);
		put_time(object, "ended", state->state == FAULT_OVER ? state->ended : -1);
		put(object, "hit", hit_json(&state->hit));
		if (fired && !faults_had_effect(world, i))
			put(object, "no_effect", json_true());
		if (fault->label[0])
			put_text(object, "label", fault->label);
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *processes_json(uint64_t processes)
{
	return hit_json(&(struct endpoint_set){.processes = processes});
}

/* What it mended; null where the run did not come to it. */
static json_t *heal_json(struct world *world, nanoseconds healed)
{
	char text[FAULT_TEXT_MAX];

	if (!healed)
		return json_null();
	json_t *object = json_object();

	put_text(object, "what", faults_describe_heal(world, text));
	put(object, "core", processes_json(faults_core(world)));
	put(object, "dead", processes_json(faults_dead(world)));
	put(object, "cut", processes_json(faults_cut_for_ever(world)));
	return object;
}

static json_t *figure_json(const struct run_figure *figure, const struct metrics *metrics)
{
	double value = figure_value(metrics, figure);

	if (!isfinite(value))
		return json_null();
	return figure->type == FIGURE_RATIO ? json_real(value) : json_integer((json_int_t)value);
}

static json_t *protocol_metrics_json(const struct protocol_metrics *metrics)
{
	json_t *object = json_object();

	for (unsigned i = 0; i < metrics->columns.count; i++) {
		const struct metric_column *column = &metrics->columns.list[i];
		double value = metrics->values[i];

		if (isfinite(value) && (column->unit == METRIC_DURATION || value == floor(value)))
			put(object, column->name, json_integer(llrint(value)));
		else
			put_share(object, column->name, value);
	}
	return object;
}

static json_t *classes_json(const struct breakdown *breakdown, enum dimension dimension)
{
	json_t *object = json_object();

	for (unsigned i = 0; i < breakdown->classes.count; i++) {
		if (breakdown->classes.list[i].dimension != dimension)
			continue;
		json_t *values = json_object();

		for (unsigned metric = 0; metric < CLASS_METRICS; metric++) {
			double value = breakdown->values[i].of[metric];
			bool whole = metric == CLASS_INVOKED || class_metric_is_time(metric);
			const char *name = class_metric_names[metric];

			if (isfinite(value) && whole)
				put(values, name, json_integer(llrint(value)));
			else
				put_share(values, name, value);
		}
		put(object, breakdown->classes.list[i].name, values);
	}
	return object;
}

static json_t *metrics_json(const struct world *world, const struct metrics *metrics)
{
	static const char *const windows[] = {"1s", "2s", "5s", "10s", "30s"};
	json_t *object = json_object(), *windowed = json_object(), *outages = json_array();

	for (unsigned i = 0; i < RUN_FIGURES; i++)
		put(object, run_figures[i].name, figure_json(&run_figures[i], metrics));
	put_share(object, "availability_outside_faults", metrics->availability_outside);
	put_share(object, "available_slices", metrics->slices);
	put_share(object, "retried_without_fault", metrics->retried);
	if (metrics->first_operations > 0)
		put_share(object, "first_operations", metrics->first_operations);
	for (unsigned i = 0; i < sizeof(windows) / sizeof(windows[0]); i++)
		put_share(windowed, windows[i], metrics->windowed[i]);
	put(object, "worst_window", windowed);
	put_time(object, "deadline", metrics->deadline);

	for (unsigned i = 0; i < metrics->outage_count; i++) {
		const struct outage *outage = &metrics->outages[i];
		const struct fault *fault = faults_fault(world, outage->fault);
		json_t *one = json_object();

		put_text(one, "fault", fault_kinds[fault->kind].name);
		put_time(one, "at", fault->at);
		put_time(one, "lasted", outage->lasted);
		put_time(one, "recovered_after", outage->recovered_after);
		json_array_append_new(outages, one);
	}
	put(object, "outages", outages);
	if (metrics->protocol.columns.count)
		put(object, "protocol", protocol_metrics_json(&metrics->protocol));
	put(object, "by_region", classes_json(&metrics->breakdown, DIMENSION_REGION));
	put(object, "by_operation", classes_json(&metrics->breakdown, DIMENSION_OPERATION));
	return object;
}

/* Lists the operations whose measured end differs from the history. */
static json_t *without_heal_json(struct world *world, nanoseconds deadline, nanoseconds ended)
{
	static const char *const types[] = {
		[HISTORY_OK] = "ok", [HISTORY_FAIL] = "fail", [HISTORY_INFO] = "info"};
	size_t count;
	struct timed_call *calls = calls_of(world, deadline, ended, &count);
	json_t *list = json_array();

	calls_undo_heal(world, calls, count);
	for (size_t i = 0; i < count; i++)
		if (calls[i].corrected)
			json_array_append_new(list, json_pack("[I, s, I]", (json_int_t)i,
							      types[calls[i].outcome],
							      (json_int_t)calls[i].ended));
	free(calls);
	return list;
}

static json_t *final_reads_json(const struct final_reads *reads)
{
	json_t *object = json_object();

	put_count(object, "keys", reads->keys);
	put_count(object, "unread", reads->unread);
	put_count(object, "operations", reads->operations);
	put_count(object, "events", reads->events);
	put_time(object, "duration", reads->duration);
	return object;
}

json_t *conditions_json(const struct obligations *obligations)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < obligations->count; i++) {
		const struct obligation *entry = &obligations->list[i];

		if (!obligation_is_condition(entry))
			continue;
		json_t *object = json_object();

		put_text(object, "condition", obligation_names[entry->kind]);
		put_text(object, "subject", entry->subject[0] ? entry->subject : NULL);
		put_count(object, "count",
			  obligation_counts_misses(entry->kind) ? entry->missed : 0);
		put_count(object, "runs", entry->runs);
		json_array_append_new(list, object);
	}
	return list;
}

json_t *obligations_json(const struct obligations *obligations, enum obligation_extent extent)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < obligations->count; i++) {
		const struct obligation *entry = &obligations->list[i];

		if (!obligation_has_status(entry->kind))
			continue;
		json_t *object = json_object();

		put_text(object, "obligation", obligation_names[entry->kind]);
		put_text(object, "subject", entry->subject[0] ? entry->subject : NULL);
		put_text(object, "status",
			 obligation_status_name(obligation_status(entry, extent)));
		put_count(object, "met", entry->met);
		put_count(object, "missed", entry->missed);
		json_array_append_new(list, object);
	}
	return list;
}

json_t *completions_json(const struct obligations *obligations, enum obligation_kind kind)
{
	assert(kind == OBLIGATION_EACH_TRANSFER || kind == OBLIGATION_EACH_CHANGE);
	const struct obligation total = obligations_total(obligations, kind);
	json_t *object = json_object();

	put_count(object, "requested", total.met + total.missed);
	put_count(object, "completed", total.met);
	return object;
}

void verdict_finding(const struct scenario *scenario, const struct run_result *result,
		     struct finding_key *key)
{
	struct choices choices = {.seed = result->seed};
	struct scenario *sampled = result->verdict == HOLDS ? NULL
							    : scenario_drawn(scenario, &choices);

	finding_of_run(sampled ? sampled : scenario, result, key);
	scenario_free(sampled);
}

void verdict_put_ids(json_t *object, const struct scenario *scenario,
		     const struct run_result *result)
{
	struct finding_key finding;

	verdict_finding(scenario, result, &finding);
	put_text(object, "finding", finding.id);
	put_text(object, "rule_id",
		 result->check.violated ? rule_table[result->check.first.rule_id].id : NULL);
	put_text(object, "reason_id", result->reason_id);
	if (finding.restart)
		put_text(object, "restart", finding_restart_name(&finding));
}

/* What was loaded belongs to the build. */
static json_t *plugins_json(void)
{
	json_t *list = json_array();

	for (unsigned i = 0; plugin_path(i); i++) {
		json_t *object = json_object();

		put_text(object, "file", plugin_path(i));
		put_hash(object, "digest", plugin_digest(i));
		json_array_append_new(list, object);
	}
	return list;
}

/* For each node with a base: the version of its latest boot, and whether it has run the other. */
static json_t *versions_json(const struct scenario *scenario, const struct node_versions *versions)
{
	const uint64_t *booted = versions->booted;
	json_t *nodes = json_array();
	char name[8];

	for (uint64_t left = booted[VERSION_NEW] | booted[VERSION_OLD]; left; left &= left - 1) {
		const endpoint_t node = (endpoint_t)lowest_bit(left);

		json_array_append_new(
			nodes,
			json_pack("{s:s, s:s, s:b}", "node", endpoint_name(node, name), "version",
				  versions->on_base >> node & 1 ? "base" : "new", "ran_both",
				  (int)((booted[VERSION_NEW] & booted[VERSION_OLD]) >> node & 1)));
	}
	json_t *base = scenario->base.name ? result_json_text(scenario->base.name) : json_null();

	return json_pack("{s:o, s:o}", "base", base, "nodes", nodes);
}

/* ---- The whole ------------------------------------------------------------------------------- */

void verdict_write(FILE *out, const struct finished *run)
{
	const struct scenario *scenario = run->scenario;
	const struct run_result *result = &run->record->result;
	json_t *root = json_object();
	char levels[ISOLATION_TEXT_MAX];

	put_text(root, "scenario", scenario->name);
	put_text(root, "shows", scenario->shows);
	put_hash(root, "scenario_hash", scenario_hash(scenario));
	put_count(root, "seed", result->seed);
	put(root, "bugs", bugs_json(scenario));
	put_text(root, "verdict", record_verdict(scenario, run->record));
	if (result->verdict == UNKNOWN)
		put_text(root, "because", result->reason);
	if (result->isolation)
		put_text(root, "isolation", isolation_format(result->isolation, levels));
	put(root, "expectations", expectations_json(scenario, run->record));
	put(root, "violation", violation_json(run->world, result, run->trace));
	if (result->check.violated)
		put(root, "needs", causes_of_run(run->world, scenario, result));
	json_object_update(root, run->recorded);
	if (run->stall->stalled)
		put(root, "stall",
		    stall_json(run->world, scenario->groups[scenario->workload.group].app,
			       run->stall));
	else if (run->missed)
		put(root, "stall", json_incref(run->missed));
	put_story(root, run);
	if (result->check.broken_guard[0])
		put_text(root, "broken_guard", result->check.broken_guard);
	put(root, "judges", judges_json(&result->check));
	put(root, "linearizability", linearizability_json(&result->linearizability));
	put(root, "operations", operations_json(&result->operations));
	put(root, "faults", faults_json(run->world, run->scenario->nemesis_count));
	put_count(root, "faults_fired", result->faults_fired);
	put_count(root, "faults_drawn", result->faults_drawn);
	put_count(root, "faults_never_fired", result->faults_never_fired);
	put(root, "heal", heal_json(run->world, result->healed));
	put(root, "metrics", metrics_json(run->world, run->metrics));
	put(root, "counters", counters_json(&result->counters));
	put_time(root, "warmup", scenario->warmup);
	put_time(root, "healed", result->healed ? result->healed : -1);
	put_time(root, "settled", result->settled ? result->settled : -1);
	put_time(root, "ended", result->ended);
	put(root, "cut_short", json_boolean(result->cut_short));
	put_count(root, "events", result->events);
	put_hash(root, "fingerprint", result->fingerprint);
	put_text(root, "build", build_digest);
	if (plugin_path(0))
		put(root, "plugins", plugins_json());
	if (base_is_used(scenario))
		put(root, "versions", versions_json(scenario, &result->versions));
	put_text(root, "replay", run->replay);
	put_count(root, "version", RESULT_VERSION);
	verdict_put_ids(root, scenario, result);
	put(root, "final_reads", final_reads_json(&result->final_reads));
	if (run->trace_plan && run->trace_plan->count)
		put(root, "trace_events", trace_plan_json(run->trace_plan));
	json_object_set(root, "results", external_run_diagnostics()->lists);
	json_object_set(root, "inputs", external_run_diagnostics()->inputs);
	put(root, "conditions", conditions_json(&result->obligations));
	put(root, "client_errors", client_errors_json());
	if (scenario->traits.numbered_from_zero)
		put_count(root, "first_node", 0);
	put(root, "obligations", obligations_json(&result->obligations, EXTENT_RUN));
	if (run->metrics->heal_corrected)
		put(root, "without_heal",
		    without_heal_json(run->world, run->metrics->deadline, metrics_end(result)));
	/* Doubles to six digits: what differs beyond that is arithmetic, not the run. */
	json_dumpf(root, out, JSON_INDENT(2) | JSON_REAL_PRECISION(6));
	fputc('\n', out);
	json_decref(root);
}
