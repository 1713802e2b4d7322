/* See viewer_history.h. The `Counterexample` type in reports/viewer/types.d.ts describes the JSON.
 */
#include "sim/results/html/viewer_history.h"

#include <stdlib.h>

#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/histories/subject.h"
#include "sim/histories/workloads/explain.h"
#include "sim/results/io/json.h"

enum { CONTEXT_MAX = 12, EXPLANATION_BUDGET = 300, HISTORY_SIZE_MAX = 256 << 20 };

static json_t *datum_json(const struct datum *datum)
{
	char *text = datum_format(datum);
	json_t *json = result_json_text(text);

	free(text);
	return json;
}

/* Times are strings, because they may be nanoseconds since 1970. */
static json_t *time_json(int64_t time)
{
	return time == INT64_MIN ? json_null() : json_sprintf("%lld", (long long)time);
}

static json_t *call_json(const struct recorded_call *call, const char *label)
{
	static const char *const outcomes[] = {
		[ANSWER_OK] = "ok", [ANSWER_FAIL] = "failed", [ANSWER_UNKNOWN] = "unknown"};
	bool returned = call->returned != NEVER_RETURNED;
	json_t *json = json_object();

	put_text(json, "label", label);
	put_text(json, "outcome", outcomes[call->answer]);
	put(json, "process", json_integer(call->process));
	put_count(json, "invoked", call->invoked);
	put(json, "returned", returned ? json_integer(call->returned) : json_null());
	put(json, "invokedTime", time_json(call->invoked_time));
	put(json, "returnedTime", time_json(returned ? call->returned_time : INT64_MIN));
	put_count(json, "line", call->invoked_line);
	put_count(json, "returnedLine", returned ? call->returned_line : 0);
	return json;
}

static json_t *shown_json(const struct shown *shown)
{
	json_t *json = call_json(shown->call, shown->label), *possible = json_array();

	for (unsigned i = 0; i < shown->answer_count; i++)
		json_array_append_new(possible, datum_json(&shown->answers[i]));
	put(json, "core", json_true());
	put(json, "stuck", json_boolean(shown->stuck));
	put(json, "possible", possible);
	put(json, "more", json_boolean(shown->more));
	return json;
}

static bool is_shown(const struct explanation *explanation, const struct recorded_call *call)
{
	for (unsigned i = 0; i < explanation->count; i++)
		if (explanation->shown[i].call == call)
			return true;
	return false;
}

/* Adds the latest operations on the same key that overlap the counterexample. Returns the number
 * of those that were left out. */
static size_t add_context(const struct viewer_counterexample *example, json_t *list)
{
	const struct explanation *explanation = example->explanation;
	uint32_t first = UINT32_MAX, last = 0;
	size_t count = 0;

	for (unsigned i = 0; i < explanation->count; i++) {
		const struct recorded_call *call = explanation->shown[i].call;

		first = call->invoked < first ? call->invoked : first;
		if (call->returned != NEVER_RETURNED && call->returned > last)
			last = call->returned;
	}
	for (uint32_t i = example->recording->count; i-- > 0;) {
		const struct recorded_call *call = &example->recording->calls[i];
		char label[LABEL_MAX];

		if (call->key != explanation->shown[0].call->key || call->answer == ANSWER_FAIL ||
		    call->invoked > last || call->returned < first || is_shown(explanation, call) ||
		    count++ >= CONTEXT_MAX)
			continue;
		call_label(example->recording, example->model, call, label);
		json_array_append_new(list, call_json(call, label));
	}
	return count > CONTEXT_MAX ? count - CONTEXT_MAX : 0;
}

/* Returns the key through which the next transaction of the cycle depends on `call`, or null. */
static json_t *edge_key_json(const struct viewer_counterexample *example,
			     const struct recorded_call *call)
{
	const struct anomaly_found *found = transactions_shown(example->anomalies, &(unsigned){0});
	const struct transactions *transactions = &example->transactions->transactions;
	const struct names *keys = &example->transactions->key_names;

	for (uint32_t i = 0; i < found->step_count; i++) {
		const struct step *step = &example->anomalies->steps[found->first_step + i];

		if (step->transaction < transactions->count &&
		    step->dependency < DEPENDS_REALTIME &&
		    &example->recording->calls[transactions->list[step->transaction].source] ==
			    call &&
		    step->key && step->key <= keys->count)
			return datum_json(&keys->data[step->key - 1]);
	}
	return json_null();
}

static void put_anomaly(json_t *json, json_t *operations,
			const struct viewer_counterexample *example)
{
	const struct explanation *explanation = example->explanation;
	const struct anomaly_found *found = transactions_shown(example->anomalies, &(unsigned){0});
	json_t *edges = json_array();

	for (unsigned i = 0; i < explanation->edge_count; i++) {
		const struct edge *edge = &explanation->edges[i];

		json_array_append_new(
			edges,
			json_pack("{s:i, s:i, s:s, s:o}", "from", (int)edge->from, "to",
				  (int)edge->to, "name", edge->name, "key",
				  edge_key_json(example, explanation->shown[edge->from].call)));
	}
	for (unsigned i = 0; i < explanation->count; i++) {
		const struct recorded_call *call = explanation->shown[i].call;

		put(json_array_get(operations, i), "transaction",
		    datum_json(call->told.kind == DATUM_NIL ? &call->asked : &call->told));
	}
	put(json, "edges", edges);
	put(json, "anomaly",
	    result_json_format("%s%s: %s", anomalies[found->kind].name,
			       anomaly_qualifier(found->realtime, found->in_session), found->what));
}

json_t *viewer_counterexample_json(const struct viewer_counterexample *counterexample)
{
	const struct explanation *explanation = counterexample->explanation;

	if (!explanation->count)
		return NULL;
	json_t *json = json_object(), *operations = json_array(), *faults = json_array();
	size_t omitted = explanation->left_out;

	for (unsigned i = 0; i < explanation->count; i++)
		json_array_append_new(operations, shown_json(&explanation->shown[i]));
	if (counterexample->model)
		omitted += add_context(counterexample, operations);
	else if (!counterexample->workload)
		put_anomaly(json, operations, counterexample);
	for (unsigned i = 0; i < explanation->near_count; i++)
		json_array_append_new(
			faults, json_pack("{s:o, s:I}", "label",
					  result_json_text(explanation->near[i].label), "position",
					  (json_int_t)explanation->near[i].disturbance->at));
	put(json, "operations", operations);
	put(json, "faults", faults);
	put_count(json, "omitted", omitted);
	put_text(json, "source",
		 counterexample->workload ? counterexample->workload->reason : explanation->source);
	return json;
}

static json_t *explain_operations(const struct recording *recording, const struct model *model,
				  const struct judge_limits *limits,
				  struct explanation *explanation)
{
	struct object_history object = {0};
	struct trouble trouble = {0};
	struct finding finding;
	uint32_t core[CORE_MAX];
	json_t *json = NULL;
	struct room *room = memory_checked(room_open());

	if (operations_of_calls(recording, model, &object, &trouble)) {
		judge(room, model, &object.history, limits, &finding);
		if (finding.legality == ILLEGAL && finding.core_count <= CORE_MAX) {
			for (size_t i = 0; i < finding.core_count; i++)
				core[i] = finding.core[i];
			finding.core = core; /* explain() overwrites the room. */
			explain(room, recording, model, &object, &finding, limits->budget,
				explanation);
			json = viewer_counterexample_json(
				&(struct viewer_counterexample){.recording = recording,
								.explanation = explanation,
								.model = model});
		}
	}
	object_history_free(&object);
	room_close(room);
	return json;
}

static json_t *explain_transactions(const struct recording *recording, enum transaction_model model,
				    uint32_t levels, const struct judge_limits *limits,
				    struct explanation *explanation)
{
	struct transaction_history history = {0};
	struct transactions_finding finding = {0};
	struct trouble trouble = {0};
	json_t *json = NULL;

	if (transactions_of_calls(recording, model, &history, &trouble)) {
		judge_isolation(&history.transactions, levels, limits, &finding);
		explain_anomaly(recording, &finding, &history, explanation);
		json = viewer_counterexample_json(&(struct viewer_counterexample){
			recording, explanation, NULL, &history, &finding, NULL});
	}
	transactions_finding_free(&finding);
	transaction_history_free(&history);
	return json;
}

static json_t *explain_workload(const struct recording *recording,
				const struct workload_checker *checker,
				struct explanation *explanation)
{
	struct workload_finding finding;
	struct trouble trouble;

	if (!workload_check(checker, recording, true, &finding, &trouble))
		return NULL;
	workload_explain(recording, &finding, explanation);
	return viewer_counterexample_json(&(struct viewer_counterexample){
		.recording = recording, .explanation = explanation, .workload = &finding});
}

json_t *viewer_explain_history(const char *path, uint32_t levels)
{
	struct input input;
	struct recording recording = {0};
	struct subject subject = {.name = NULL};
	struct trouble trouble = {0};
	enum format format;
	json_t *json = NULL;

	if (!input_read(path, HISTORY_SIZE_MAX, &input))
		return NULL;
	if (format_guess(input.text, input.size, &format) &&
	    recording_read(&recording, format, input.text, input.size) &&
	    subject_guess(&recording, &subject, &trouble) && subject.name) {
		struct check_budget budget = check_budget_for(EXPLANATION_BUDGET, recording.count);
		struct judge_limits limits = {.core = true, .strict_only = true, .budget = &budget};
		struct explanation *explanation = memory_checked(calloc(1, sizeof(*explanation)));

		operations_prepare(&recording, subject.model);
		/* A simulated object starts empty; only the accounts of a bank do not. */
		if (!subject.model && subject.transactions == TRANSACTION_BANK)
			recording.start = recording.fields.initial_balance;
		json = subject.workload
			       ? explain_workload(&recording, subject.workload, explanation)
		       : subject.model
			       ? explain_operations(&recording, subject.model, &limits, explanation)
			       : explain_transactions(&recording, subject.transactions, levels,
						      &limits, explanation);
		free(explanation);
	}
	recording_free(&recording);
	free(input.text);
	return json;
}
