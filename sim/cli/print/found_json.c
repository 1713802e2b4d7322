/* The document of `ordeal fuzz --json` and `ordeal merge --json`. See found.h. */
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/cli/print/found.h"
#include "sim/cli/print/missing_evidence.h"
#include "sim/results/formats/writers.h"
#include "sim/results/io/json.h"
#include "sim/search/fuzz/omissions.h"
#include "sim/search/shrink/shrink.h"

enum { DOCUMENT_VERSION = 1 };

static void put_scenario(json_t *object, const struct found *finding,
			 const struct search_limits *limits)
{
	struct text_stream stream;

	found_print_command(text_stream_open(&stream), finding->path, limits);
	char *command = text_stream_close(&stream);

	put_text(object, "scenario", finding->path);
	put_text(object, "reproduce", command);
	put_count(object, "events", finding->events);
	const bool has_steps = finding->steps < UNTOLD && !finding->lacks_size;

	put(object, "steps", has_steps ? json_integer(finding->steps) : json_null());
	put(object, "minimal", json_boolean(finding->whole));
	put(object, "needs", found_needs(finding));
	free(command);
}

static json_t *examples_json(const struct fuzz *fuzz, const struct found *finding)
{
	const struct finding_example *list[EXAMPLES_MAX];
	json_t *array = json_array();

	for (unsigned i = 0, count = fuzz_examples_of(fuzz, finding, list); i < count; i++)
		json_array_append_new(
			array, json_pack("{s:o, s:o}", "scenario", result_json_text(list[i]->path),
					 "description", result_json_text(list[i]->description)));
	return array;
}

static json_t *finding_json(const struct fuzz *fuzz, const struct found *finding,
			    const struct search_limits *limits)
{
	json_t *object = json_object();

	put_text(object, "finding", finding->key.id);
	put_text(object, "protocol", finding->key.protocol);
	put_text(object, "checker", finding->key.checker);
	put_text(object, "rule", finding->key.rule);
	put_text(object, "verdict",
		 finding->died           ? "died"
		 : finding->inconclusive ? "unknown"
					 : "violated");
	put(object, "known", json_boolean(finding->known));
	if (finding_is_of_base(finding->key.id))
		put(object, "base", json_true());
	if (finding->is_in_base)
		put(object, "also_in_base", json_true());
	put_text(object, "message", finding->sentence);
	put_count(object, "runs", finding->runs);
	put_count(object, "first_run", finding->first);
	if (finding->path[0])
		put_scenario(object, finding, limits);
	put_text(object, "state", found_state(fuzz, finding));
	if (finding->key.restart)
		put_text(object, "restart", finding_restart_name(&finding->key));
	put(object, "examples", examples_json(fuzz, finding));
	return object;
}

static json_t *saved_json(const struct saved_finding *saved)
{
	return json_pack("{s:o, s:o, s:s, s:o, s:b}", "scenario", result_json_text(saved->path),
			 "finding", result_json_text(saved->id), "state",
			 saved_state_names[saved->state], "message",
			 result_json_text(saved->message), "known", saved->known);
}

static json_t *checkers_json(const struct fuzz *fuzz)
{
	json_t *object = json_object();

	for (unsigned i = 0; i < judge_count; i++)
		if (fuzz->checks[i])
			put(object, judges[i].name,
			    json_pack("{s:I, s:I}", "checks", (json_int_t)fuzz->checks[i], "runs",
				      (json_int_t)fuzz->judged[i]));
	for (unsigned i = 0; i < fuzz->other_checker_count; i++)
		put(object, fuzz->other_checkers[i].name,
		    json_pack("{s:I, s:I}", "checks", (json_int_t)fuzz->other_checkers[i].checks,
			      "runs", (json_int_t)fuzz->other_checkers[i].runs));
	return object;
}

void found_print_json(const struct fuzz_options *options, const struct fuzz *fuzz, int status)
{
	json_t *document = json_object(), *findings = json_array(), *saved = json_array();
	const struct obligation failovers = obligations_total(&fuzz->obligations,
							      OBLIGATION_LEADER_CHANGES);

	assert(fuzz->finding_count <= FINDINGS_MAX);
	for (unsigned i = 0; i < fuzz->finding_count; i++)
		json_array_append_new(findings,
				      finding_json(fuzz, &fuzz->findings[i], &options->limits));
	put_count(document, "version", DOCUMENT_VERSION);
	put(document, "status", json_integer(status));
	put_count(document, "runs", fuzz->runs);
	put_count(document, "events", fuzz->events);
	put(document, "simulated", json_integer(fuzz->simulated));
	put_count(document, "operations", fuzz->operations);
	put_count(document, "succeeded", fuzz->answered);
	put_count(document, "faults", fuzz->faults);
	put_count(document, "states", fuzz->situations);
	put(document, "checkers", checkers_json(fuzz));
	put(document, "conditions", conditions_json(&fuzz->obligations));
	put(document, "findings", findings);
	put_count(document, "full_waits", fuzz->judged[JUDGE_LIVENESS]);
	put_count(document, "points", fuzz->points);
	put_count(document, "points_hit", fuzz->points_hit);
	put(document, "obligations", obligations_json(&fuzz->obligations, fuzz->extent));
	for (unsigned i = 0; i < fuzz->saved_count; i++)
		json_array_append_new(saved, saved_json(&fuzz->saved[i]));
	put(document, "saved", saved);
	put(document, "failovers",
	    failovers.runs ? json_integer((json_int_t)failovers.met) : json_null());
	put_count(document, "unserved_runs", fuzz->unserved);
	put_count(document, "progress_runs", fuzz->judged[JUDGE_PROGRESS]);
	put_count(document, "cut_short_runs", fuzz->cut_short);
	if (fuzz->too_slow[0])
		put(document, "too_slow_scenario", result_json_text(fuzz->too_slow));
	const struct evidence_gaps gaps = evidence_gaps_find(options, fuzz);

	put(document, "missing_evidence", missing_evidence_json(&gaps));
	put(document, "transfers", completions_json(&fuzz->obligations, OBLIGATION_EACH_TRANSFER));
	put(document, "membership_changes",
	    completions_json(&fuzz->obligations, OBLIGATION_EACH_CHANGE));
	put(document, "not_searched", omissions_json(&fuzz->obligations));
	put(document, "weak_checks", missing_evidence_warnings(&gaps));
	json_dumpf(document, stdout, JSON_INDENT(2));
	putchar('\n');
	json_decref(document);
}
