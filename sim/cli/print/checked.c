/* What was found out about a history, for people and for programs. Wall-clock times are printed
 * only on request: what is compared holds none. */
#include "sim/cli/print/checked.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/print/checked_workload.h"
#include "sim/results/io/json.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text.h"

int checked_status(const struct file_check *checked)
{
	static const int statuses[] = {[LEGAL] = STATUS_HELD,
				       [ILLEGAL] = STATUS_VIOLATED,
				       [UNDECIDED] = STATUS_INCONCLUSIVE};

	return caveats_void_pass(checked)
		       ? STATUS_INCONCLUSIVE
		       : statuses[file_check_verdict(checked).legality];
}

/* ---- For people ------------------------------------------------------------------------------ */

static void print_subject(FILE *out, const struct file_check *checked, bool verbose)
{
	const struct recording *recording = &checked->recording;

	fprintf(out, "  %s%s, %s%s: ",
		checked->format_known ? formats[recording->format].name : "no events",
		checked->format_given ? " (specified)" : "",
		checked->subject.name ? checked->subject.name : "no operations",
		checked->model_given ? " (specified)" : "");
	fprintf(out,
		"%" PRIu32 " operation%s (%" PRIu32 " ok, %" PRIu32 " failed, %" PRIu32
		" unknown)\n",
		recording->count, plural(recording->count), recording->ok, recording->failed,
		recording->unknown);
	if (verbose)
		fprintf(out, "  processes: %" PRIu32 "; most concurrent operations: %" PRIu32 "\n",
			recording->processes, recording->most_open);
	if (recording->backwards)
		fprintf(out, "  timestamps out of order: %" PRIu32 "; events are ordered by %s\n",
			recording->backwards,
			recording->by_time ? "timestamp" : "position in the file");
	if (recording->start.kind != DATUM_NIL) {
		fputs("  initial value: ", out);
		datum_print(out, &recording->start);
		fputs(checked->start_given ? ", from --initial\n"
		      : checked->transactions.transactions.has_initial_balance
			      ? " in each account\n"
			      : ", inferred from the first reads\n",
		      out);
	}
	if (recording->came_back)
		fprintf(out,
			"  invocations by a process after its own unknown outcome: %" PRIu32
			" (those outcomes stay unknown)\n",
			recording->came_back);
	if (recording->strange)
		fprintf(out, "  skipped %" PRIu32 " line%s without an event\n", recording->strange,
			plural(recording->strange));
}

/* The object that was found wrong, where there are several. */
static void print_key(FILE *out, const struct file_check *checked)
{
	const struct datum *key = key_of_object(&checked->recording, &checked->object,
						checked->finding.key);

	if (checked->finding.objects < 2 || !key)
		return;
	fputs(" on ", out);
	datum_print_bare(out, key);
}

/* Names the limit that left the check undecided, and the flag that raises it. */
static void print_limit(FILE *out, const struct file_check *checked, const char *limit)
{
	if (limit == check_limit_memory)
		fputs("  the memory limit was reached; raise it with --memory SIZE\n", out);
	else if (limit == check_limit_inference)
		fputs("  this level cannot be decided, because the values that were read do not "
		      "identify their writers\n",
		      out);
	else
		fprintf(out,
			"  the work budget of %" PRIu64
			" ran out; raise it with --check-budget N\n",
			checked->budget_units);
}

static void print_transactions(FILE *out, const struct file_check *checked, bool verbose)
{
	const struct transactions_finding *finding = &checked->anomalies;
	enum legality legality = file_check_verdict(checked).legality;

	if (legality != UNDECIDED && verbose)
		fprintf(out, "  method: %s\n", finding->engine);
	fputs(legality != UNDECIDED ? "  " : "", out);
	if (legality == UNDECIDED)
		print_limit(out, checked, finding->limit);
	else if (legality == LEGAL && finding->order_count)
		fprintf(out, "a serial order of %" PRIu32 " transaction%s was found and verified\n",
			finding->order_count, plural(finding->order_count));
	else if (legality == LEGAL)
		fputs("no anomaly\n", out);
	else if (finding->found_count == 1 || finding->stale_read.step_count)
		fputs("1 anomaly\n", out);
	else if (finding->found_count)
		fprintf(out, "%u anomalies\n", finding->found_count);
	else if (!(checked->levels & LEVELS_SERIAL))
		fputs("no order that the level allows explains the reads\n", out);
	else
		fprintf(out, "no serial order%s explains the reads\n",
			finding->serializable == ILLEGAL ? "" : " that agrees with real time");
	anomalies_print(out, &checked->recording, finding, &checked->transactions);
}

static void print_core(FILE *out, const struct file_check *checked)
{
	const struct finding *finding = &checked->finding;

	if (finding->core_count == 0)
		fputs("no valid order exists for the operations", out);
	else if (finding->core_count == 1)
		fputs("no valid order exists for this operation", out);
	else
		fprintf(out, "no valid order exists for these %zu operations", finding->core_count);
	print_key(out, checked);
	if (finding->core_count)
		fputs(", regardless of the other operations' results", out);
	else if (finding->accused != NOBODY)
		fputs(", up to and including this response", out);
	fputc('\n', out);
	if (finding->core_count && !finding->core_minimal)
		fputs("  (this set may not be minimal, because the budget ran out)\n", out);
}

static void print_finding(FILE *out, const struct file_check *checked, bool verbose)
{
	const struct finding *finding = &checked->finding;

	if (file_check_verdict(checked).nothing) {
		fputs("  nothing was checked, because no operation has a result\n", out);
		return;
	}
	if (checked->subject.workload) {
		checked_workload_print(out, checked);
		return;
	}
	if (!checked->subject.model) {
		print_transactions(out, checked, verbose);
		return;
	}
	if (verbose)
		fprintf(out, "  method: %s\n", finding->engine);
	fputs("  ", out);
	switch (finding->legality) {
	case LEGAL:
		fprintf(out, "an order of %zu operation%s was found and verified\n",
			finding->order_count, plural(finding->order_count));
		break;
	case ILLEGAL: print_core(out, checked); break;
	case UNDECIDED:
		fprintf(out, "stopped at response %" PRIu64 " of %" PRIu64, finding->reached,
			finding->returns);
		print_key(out, checked);
		fputc('\n', out);
		print_limit(out, checked, finding->limit);
		break;
	}
}

/* Returns true if the note about a guessed set or counter also names --level eventual. */
static bool notes_eventual(const struct file_check *checked)
{
	return checked->other_model_count && checked->passes_if_eventual;
}

static void print_other_models(FILE *out, const struct file_check *checked)
{
	char flags[ALTERNATIVE_FLAGS_MAX];

	for (unsigned i = 0; i < checked->other_model_count; i++) {
		const struct alternative_found *found = &checked->other_models[i];

		if (i)
			fprintf(out, "  or, if %s, with %s\n", found->assumption,
				alternative_flags(found, flags));
		else
			fprintf(out,
				"  note: the model %s was guessed; if %s, %s;\n"
				"  select that with %s%s\n",
				checked->subject.name, found->assumption,
				found->passes ? "this history passes" : "no violation is found",
				notes_eventual(checked) ? "--level eventual or " : "",
				alternative_flags(found, flags));
	}
}

static void print_weaker_levels(FILE *out, const struct file_check *checked)
{
	const char *weaker = file_check_weaker_level(checked);
	char names[ISOLATION_TEXT_MAX];

	if (checked->level_replaced && file_check_verdict(checked).legality != LEGAL)
		fputs("  note: jepsen.log names a consistency model that is not supported, so strict "
		      "serializability was checked\n",
		      out);
	if (checked->levels && file_check_verdict(checked).legality == ILLEGAL)
		fprintf(out, "  weaker levels that hold: %s\n",
			weaker ? isolation_format(isolation_holding(&checked->anomalies), names)
			: checked->anomalies.levels[ISOLATION_READ_UNCOMMITTED] == ILLEGAL
				? "none"
				: "none could be proved");
	if (weaker && !notes_eventual(checked))
		fprintf(out, "  note: if %s, this history passes; select that with --level %s\n",
			checked->subject.model                     ? "reads may be stale"
			: checked->anomalies.serializable == LEGAL ? "real-time order is ignored"
								   : "weaker isolation is intended",
			weaker);
}

static void print_other_start(FILE *out, const struct file_check *checked)
{
	const bool may_help = checked->passes_with_start || checked->finding.legality == ILLEGAL;

	if (!may_help || checked->start_declined.kind == DATUM_NIL)
		return;
	char *text = datum_format(&checked->start_declined);

	fputs(checked->passes_with_start
		      ? "  note: it passes with another initial value; if your keys start so, "
		      : "  note: keys start as nil; if yours do not, ",
	      out);
	fprintf(out, "pass --initial '%s'\n", strchr(text, '\'') ? "VALUE" : text);
	free(text);
}

void checked_print(FILE *out, const struct file_check *checked, bool times, bool verbose)
{
	fprintf(out, "%s: %s\n", checked->path, file_check_verdict(checked).words);
	print_subject(out, checked, verbose);
	print_finding(out, checked, verbose);
	explanation_print(out, &checked->explanation);
	print_other_models(out, checked);
	print_weaker_levels(out, checked);
	print_other_start(out, checked);
	if (times)
		fprintf(out, "  read in %.3f s, checked in %.3f s\n", checked->read_seconds,
			checked->judge_seconds);
}

/* ---- For programs ---------------------------------------------------------------------------- */

static void put_datum(json_t *object, const char *key, const struct datum *datum)
{
	char *text;

	if (datum->kind == DATUM_NIL)
		return;
	text = datum_format(datum);
	put(object, key,
	    datum->kind == DATUM_NUMBER ? json_integer(datum->number) : result_json_text(text));
	free(text);
}

static json_t *operations_json(const struct recording *recording)
{
	json_t *json = json_object();

	put_count(json, "all", recording->count);
	put_count(json, "ok", recording->ok);
	put_count(json, "fail", recording->failed);
	put_count(json, "unknown", recording->unknown);
	put_count(json, "processes", recording->processes);
	put_count(json, "most_open", recording->most_open);
	put_count(json, "times_backwards", recording->backwards);
	put_count(json, "came_back_after_unknown", recording->came_back);
	put_count(json, "lines_passed_over", recording->strange);
	put_count(json, "faults", recording->disturbance_count);
	return json;
}

static json_t *call_json(const struct recording *recording, const struct recorded_call *call)
{
	json_t *json = json_object();

	put_count(json, "line", call->invoked_line);
	if (call->returned != NEVER_RETURNED)
		put_count(json, "answer_line", call->returned_line);
	if (call->process >= 0)
		put(json, "process", json_integer(call->process));
	if (call->name)
		put_datum(json, "f", &recording->operations.data[call->name - 1]);
	if (call->key)
		put_datum(json, "key", &recording->keys.data[call->key - 1]);
	put_datum(json, "asked", &call->asked);
	put_datum(json, "told", &call->told);
	return json;
}

static json_t *operation_json(const struct file_check *checked, uint32_t operation)
{
	const struct recording *recording = &checked->recording;

	return call_json(recording,
			 &recording->calls[checked->object.operations[operation].source]);
}

static json_t *core_json(const struct file_check *checked)
{
	json_t *json = json_array();

	for (size_t i = 0; i < checked->finding.core_count; i++)
		json_array_append_new(json, operation_json(checked, checked->core[i]));
	return json;
}

/* What the reads of the core could have returned, by the line of their answer. */
static json_t *answers_json(const struct explanation *explanation)
{
	json_t *json = json_array();

	for (unsigned i = 0; i < explanation->count; i++) {
		const struct shown *shown = &explanation->shown[i];
		json_t *read = json_object(), *answers = json_array();

		for (unsigned a = 0; a < shown->answer_count; a++) {
			char *text = datum_format(&shown->answers[a]);

			json_array_append_new(answers, result_json_text(text));
			free(text);
		}
		put_count(read, "line", shown->call->invoked_line);
		put(read, "possible", answers);
		if (shown->answer_count)
			json_array_append(json, read);
		json_decref(read);
	}
	return json;
}

static json_t *near_json(const struct explanation *explanation)
{
	json_t *json = json_array();

	for (unsigned i = 0; i < explanation->near_count; i++) {
		json_t *near = json_object();

		put_count(near, "line", explanation->near[i].disturbance->line);
		put(near, "fault", result_json_text(explanation->near[i].label));
		json_array_append_new(json, near);
	}
	return json;
}

/* Every G-nonadjacent cycle is also a case of Adya's G2-item, and readers may look for either. */
static json_t *as_g2_item(json_t *anomaly, const struct anomaly_found *found)
{
	json_t *copy = json_copy(anomaly);

	put(copy, "name", json_string(anomalies[ANOMALY_G2].name));
	if (found->refutes == anomalies[found->kind].refutes)
		put(copy, "refutes", json_string(anomalies[ANOMALY_G2].refutes));
	return copy;
}

static json_t *anomalies_json(const struct file_check *checked)
{
	const struct transactions_finding *finding = &checked->anomalies;
	const struct transactions *transactions = &checked->transactions.transactions;
	json_t *json = json_array(), *also = json_array();

	for (unsigned i = 0; i < finding->found_count; i++) {
		const struct anomaly_found *found = &finding->found[i];
		json_t *anomaly = json_object(), *calls = json_array();

		for (uint32_t s = 0; s < found->step_count; s++) {
			uint32_t at = finding->steps[found->first_step + s].transaction;

			if (at < transactions->count)
				json_array_append_new(
					calls,
					call_json(&checked->recording,
						  &checked->recording
							   .calls[transactions->list[at].source]));
		}
		put(anomaly, "name", json_string(anomalies[found->kind].name));
		put(anomaly, "refutes", json_string(found->refutes));
		put(anomaly, "realtime", json_boolean(found->realtime));
		put(anomaly, "transactions", calls);
		json_array_append_new(json, anomaly);
		if (found->kind == ANOMALY_G_NONADJACENT)
			json_array_append_new(also, as_g2_item(anomaly, found));
	}
	json_array_extend(json, also);
	json_decref(also);
	return json;
}

/* Lists the levels that were requested or decided. */
static json_t *levels_json(const struct file_check *checked)
{
	static const char *const words[] = {
		[LEGAL] = "holds", [ILLEGAL] = "violated", [UNDECIDED] = "unknown"};
	json_t *json = json_object();

	for (unsigned i = 0; i < ISOLATION_LEVELS; i++)
		if (checked->anomalies.levels[i] != UNDECIDED || checked->levels & ISOLATION_BIT(i))
			put(json, isolation_levels[i].name,
			    json_string(words[checked->anomalies.levels[i]]));
	return json;
}

static void put_anomalies(json_t *json, const struct file_check *checked)
{
	const struct transactions_finding *finding = &checked->anomalies;

	put(json, "engine", json_string(finding->engine));
	put_count(json, "dependencies", finding->dependencies);
	put_count(json, "configurations", finding->configurations);
	if (finding->limit && file_check_verdict(checked).legality == UNDECIDED)
		put(json, "limit", json_string(finding->limit));
	put(json, "anomalies", anomalies_json(checked));
	put(json, "levels", levels_json(checked));
	put(json, "faults_near", near_json(&checked->explanation));
}

static void put_finding(json_t *json, const struct file_check *checked)
{
	const struct finding *finding = &checked->finding;

	if (file_check_verdict(checked).nothing)
		return;
	if (checked->subject.workload) {
		checked_workload_put(json, checked);
		put(json, "faults_near", near_json(&checked->explanation));
		return;
	}
	if (!checked->subject.model) {
		put_anomalies(json, checked);
		return;
	}
	put(json, "engine", json_string(finding->engine));
	put_count(json, "objects", finding->objects);
	put_count(json, "configurations", finding->configurations);
	if (finding->legality == ILLEGAL) {
		if (finding->accused != NOBODY)
			put(json, "accused", operation_json(checked, finding->accused));
		put(json, "core", core_json(checked));
		put(json, "core_minimal", json_boolean(finding->core_minimal));
		put(json, "could_have_returned", answers_json(&checked->explanation));
		put(json, "faults_near", near_json(&checked->explanation));
	}
	if (finding->legality == UNDECIDED) {
		put(json, "limit", json_string(finding->limit));
		put_count(json, "reached", finding->reached);
		put_count(json, "returns", finding->returns);
	}
}

static void append_warnings(json_t *json, const struct trouble *warnings, const char *const *ids,
			    size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (!warnings[i].line)
			continue;
		json_t *warning = json_object();

		put(warning, "id", json_string(ids[i]));
		put_count(warning, "line", warnings[i].line);
		put(warning, "message", result_json_text(warnings[i].text));
		json_array_append_new(json, warning);
	}
}

static json_t *warnings_json(const struct file_check *checked)
{
	json_t *json = json_array();

	append_warnings(json, checked->warnings, field_warning_ids, FIELD_WARNINGS);
	append_warnings(json, checked->caveats, caveat_ids, CAVEATS);
	return json;
}

static void put_other_models(json_t *json, const struct file_check *checked)
{
	char flags[ALTERNATIVE_FLAGS_MAX];

	if (!checked->other_model_count)
		return;
	json_t *list = json_array();

	for (unsigned i = 0; i < checked->other_model_count; i++) {
		const struct alternative_found *found = &checked->other_models[i];
		json_t *other = json_object();

		put(other, "model", json_string(found->subject.name));
		put(other, "flags", result_json_text(alternative_flags(found, flags)));
		put(other, "passes", json_boolean(found->passes));
		json_array_append_new(list, other);
	}
	put(json, "other_model", json_incref(json_array_get(list, 0)));
	put(json, "other_models", list);
}

void checked_print_json(FILE *out, const struct file_check *checked, bool times)
{
	json_t *json = json_object();

	put(json, "file", result_json_text(checked->path));
	put(json, "verdict", json_string(file_check_verdict(checked).words));
	put(json, "format",
	    checked->format_known ? json_string(formats[checked->recording.format].name)
				  : json_null());
	put(json, "model",
	    checked->subject.name ? json_string(checked->subject.name) : json_null());
	put(json, "order", json_string(checked->recording.by_time ? "time" : "file"));
	put_datum(json, "initial", &checked->recording.start);
	put(json, "operations", operations_json(&checked->recording));
	put_finding(json, checked);
	put_other_models(json, checked);
	if (times) {
		put(json, "read_seconds", json_real(checked->read_seconds));
		put(json, "judge_seconds", json_real(checked->judge_seconds));
	}
	put_count(json, "budget_steps", checked->steps);
	put(json, "warnings", warnings_json(checked));
	if (file_check_weaker_level(checked))
		put(json, "passes_at_level", json_string(file_check_weaker_level(checked)));
	json_dumpf(json, out, JSON_COMPACT);
	fputc('\n', out);
	json_decref(json);
}
