/*
 * See maelstrom_results.h. The keys are those of Maelstrom's checkers, in the same order. Scripts
 * often search the text, so each key of a long map has a line, and the verdict has the last one.
 */
#include "sim/cli/commands/maelstrom_results.h"

#include <inttypes.h>
#include <jansson.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/json_read.h"
#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/histories/workloads/checker.h"

#define UNKNOWN ":unknown"

static double number_at(const json_t *verdict, const char *section, const char *key)
{
	return json_number_value(json_object_get(json_object_get(verdict, section), key));
}

/* JSON's strings are valid in EDN, if they do not escape slashes. */
static void write_string(FILE *out, const char *key, const json_t *value)
{
	if (!json_is_string(value))
		return;
	fprintf(out, "  %s ", key);
	json_dumpf(value, out, JSON_ENCODE_ANY);
	fputs(",\n", out);
}

/* A float has a point, even if it is whole. */
static void write_float(FILE *out, double value)
{
	char text[32];

	snprintf(text, sizeof(text), "%.7g", value);
	fprintf(out, "%s%s", text, strpbrk(text, ".e") ? "" : ".0");
}

/* ---- Operations ------------------------------------------------------------------------------ */

struct counts {
	uint32_t all, ok, failed;
};

static void write_counts(FILE *out, bool valid, struct counts counts, int indent)
{
	fprintf(out,
		"{:valid? %s,\n%*s:count %" PRIu32 ",\n%*s:ok-count %" PRIu32
		",\n%*s:fail-count %" PRIu32 ",\n%*s:info-count %" PRIu32,
		valid ? "true" : "false", indent, "", counts.all, indent, "", counts.ok, indent, "",
		counts.failed, indent, "", counts.all - counts.ok - counts.failed);
}

/* A `cas` with a mismatch counts as failed, as in Maelstrom. */
static void write_stats(FILE *out, const struct recording *history)
{
	uint32_t names = history->operations.count;
	struct counts *by_name = array_new(names + 1, sizeof(*by_name));
	struct counts total = {.all = history->count};
	bool valid = true;

	for (const struct recorded_call *call = history->calls;
	     history->count && call < history->calls + history->count; call++) {
		bool ok = call->answer == ANSWER_OK && !call->untrue;
		bool failed = call->answer == ANSWER_FAIL || (call->answer == ANSWER_OK && !ok);

		by_name[call->name].all++;
		by_name[call->name].ok += ok;
		by_name[call->name].failed += failed;
		total.ok += ok;
		total.failed += failed;
	}
	for (uint32_t name = 1; name <= names; name++)
		valid &= by_name[name].ok || !by_name[name].all;
	fputs(" :stats\n ", out);
	write_counts(out, valid, total, 2);
	fputs(",\n  :by-f\n  {", out);
	const char *separator = "";

	for (uint32_t name = 1; name <= names; name++) {
		if (!by_name[name].all)
			continue;
		fprintf(out, "%s:", separator);
		datum_print_bare(out, &history->operations.data[name - 1]);
		fputs("\n   ", out);
		write_counts(out, by_name[name].ok > 0, by_name[name], 4);
		fputc('}', out);
		separator = ",\n   ";
	}
	fputs("}},\n", out);
	free(by_name);
}

static void write_availability(FILE *out, const json_t *verdict, const struct recording *history)
{
	static const char key[] = "availability:"; /* `expected` is YAML. */
	const json_t *list = json_object_get(verdict, "expectations");
	bool valid = true;

	for (size_t i = 0; i < json_array_size(list); i++)
		if (strncmp(json_get_text_or(json_array_get(list, i), "expected", ""), key,
			    strlen(key)) == 0)
			valid &= strcmp(json_get_text_or(json_array_get(list, i), "outcome", ""),
					"unmet") != 0;
	fprintf(out, " :availability {:valid? %s, :ok-fraction ", valid ? "true" : "false");
	write_float(out, history->count ? (double)history->ok / history->count : 1);
	fputs("},\n", out);
}

/* ---- Messages -------------------------------------------------------------------------------- */

/* `per_operation` is NULL or JSON's null if the map has no such key. */
static void write_messages(FILE *out, const char *key, double sent, double received,
			   const json_t *per_operation)
{
	fprintf(out, "%s\n  {:send-count %.0f,\n   :recv-count %.0f,\n   :msg-count %.0f", key,
		sent, received, sent);
	if (json_is_number(per_operation)) {
		fputs(",\n   :msgs-per-op ", out);
		write_float(out, json_number_value(per_operation));
	}
	fputs("},\n", out);
}

/* The ratios include the final reads, and the counters do not. Only nodes lose messages. */
static void write_net(FILE *out, const json_t *verdict)
{
	const json_t *metrics = json_object_get(verdict, "metrics");
	const json_t *all_ratio = json_object_get(metrics, "messages_per_invocation");
	const json_t *server_ratio = json_object_get(metrics, "server_messages_per_invocation");
	double counted = number_at(verdict, "counters", "sent");
	double lost = number_at(verdict, "counters", "lost") +
		      number_at(verdict, "counters", "cut") +
		      number_at(verdict, "counters", "refused_dead");
	double operations = number_at(verdict, "operations", "invoked") +
			    number_at(verdict, "final_reads", "operations");
	double all = operations > 0 ? round(json_number_value(all_ratio) * operations) : counted;
	double servers = operations > 0 ? round(json_number_value(server_ratio) * operations) : all;

	fputs(" :net\n", out);
	write_messages(out, " {:all", all, all - fmin(lost, servers), all_ratio);
	write_messages(out, "  :clients", all - servers, all - servers, NULL);
	write_messages(out, "  :servers", servers, fmax(servers - lost, 0), server_ratio);
	fputs("  :valid? true},\n", out);
}

/* ---- The workload ---------------------------------------------------------------------------- */

/* Returns the joint verdict of the checkers of the clients' history. */
static const char *workload_validity(const json_t *verdict)
{
	static const char *const checkers[] = {"workload-property", "linearizability",
					       "strict-serializability", "isolation"};
	const json_t *list = json_object_get(verdict, "judges");
	bool holds = false, unknown = false;

	for (size_t i = 0; i < json_array_size(list); i++)
		for (size_t j = 0; j < sizeof(checkers) / sizeof(checkers[0]); j++) {
			const char *result = json_get_text_or(json_array_get(list, i), "verdict",
							      "");

			if (strcmp(json_get_text_or(json_array_get(list, i), "judge", ""),
				   checkers[j]) != 0)
				continue;
			if (!strcmp(result, "violated"))
				return "false";
			holds |= !strcmp(result, "holds");
			unknown |= !strcmp(result, "unknown");
		}
	return holds && !unknown ? "true" : UNKNOWN;
}

static void write_finding(FILE *out, const struct workload_checker *checker,
			  const struct workload_finding *finding)
{
	for (unsigned i = 0; i < finding->statistic_count; i++) {
		const char *name = finding->statistics[i].name;

		if (!strcmp(name, "attempted") && checker != &checker_of_unique_ids)
			name = "attempt";
		fputs(",\n  :", out);
		for (; *name; name++)
			fputc(*name == '_' ? '-' : *name, out);
		fprintf(out, "-count %" PRIu64, finding->statistics[i].value);
	}
	for (unsigned i = 0; finding->has_latencies && i < WORKLOAD_QUANTILES; i++)
		fprintf(out, "%s%g %" PRIu64 "%s", i ? ", " : ",\n  :stable-latencies {",
			workload_quantiles[i] / 100.0, finding->stable_latencies_ms[i],
			i + 1 < WORKLOAD_QUANTILES ? "" : "}");
}

static void write_workload(FILE *out, const json_t *verdict, const char *workload,
			   struct recording *history)
{
	const struct workload_checker *checker = workload_checker_named(workload);
	struct workload_finding finding;
	struct trouble trouble;

	fprintf(out, " :workload\n {:valid? %s", workload_validity(verdict));
	if (checker && history->count && workload_check(checker, history, true, &finding, &trouble))
		write_finding(out, checker, &finding);
	fputs("},\n", out);
}

/* ---- The file -------------------------------------------------------------------------------- */

static void write_origin(FILE *out, const json_t *verdict)
{
	fprintf(out, " :ordeal\n {:seed %" JSON_INTEGER_FORMAT ",\n",
		json_integer_value(json_object_get(verdict, "seed")));
	write_string(out, ":finding", json_object_get(verdict, "finding"));
	write_string(out, ":replay", json_object_get(verdict, "replay"));
	fprintf(out, "  :verdict \"%s\"},\n", json_get_text_or(verdict, "verdict", ""));
}

static void write_run(FILE *out, const char *run, const char *workload)
{
	char *verdict_path = path_join(run, "verdict.json"),
	     *history_path = path_join(run, "history.jsonl");
	json_t *verdict = json_load_file(verdict_path, 0, NULL);
	struct recording history = {0};
	struct input input;

	if (input_read(history_path, UINT32_MAX, &input) && input.size &&
	    !recording_read(&history, FORMAT_JSONL, input.text, input.size)) {
		recording_free(&history);
		history = (struct recording){0};
	}
	write_stats(out, &history);
	write_availability(out, verdict, &history);
	write_net(out, verdict);
	write_workload(out, verdict, workload, &history);
	write_origin(out, verdict);
	recording_free(&history);
	free(input.text);
	json_decref(verdict);
	free(history_path);
	free(verdict_path);
}

void maelstrom_results_write(FILE *out, const char *run, const char *workload, int status)
{
	/* These checkers of Maelstrom are always valid. */
	fputs("{:perf\n {:latency-graph {:valid? true},\n  :rate-graph {:valid? true},\n"
	      "  :valid? true},\n :timeline {:valid? true},\n :exceptions {:valid? true},\n",
	      out);
	if (run)
		write_run(out, run, workload);
	fprintf(out, " :valid? %s}\n",
		status == STATUS_HELD       ? "true"
		: status == STATUS_VIOLATED ? "false"
					    : UNKNOWN);
}
