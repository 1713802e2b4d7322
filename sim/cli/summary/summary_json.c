/*
 * What a program reads of a campaign: the same that `summary.c` tells a person, as JSON.
 *
 * It holds what does not depend on the machine: no time of the wall clock, no number of jobs.
 */
#include <stdlib.h>

#include "sim/cli/args/cli.h"
#include "sim/cli/summary/measured.h"
#include "sim/cli/summary/summary.h"
#include "sim/results/formats/writers.h"
#include "sim/results/io/json.h"
#include "sim/scenario/draw.h"

enum { DRAWS_LISTED_MAX = 1000 }; /* runs.csv has the values of every seed. */

static const char *verdict_of(const struct scenario *scenario, const struct campaign *campaign)
{
	bool hunts = scenario_hunts(scenario);

	switch (campaign->status) {
	case STATUS_HELD:
		if (campaign->tolerated.runs)
			return campaign->tolerated.known_count ? "known" : "excluded";
		return hunts ? "convicted" : "holds";
	case STATUS_VIOLATED:
		return hunts ? "not convicted" : campaign->violated ? "violated" : "unmet";
	case STATUS_INCONCLUSIVE: return "unknown";
	case STATUS_INTERRUPTED: return "interrupted";
	case STATUS_DEFECT: return "defect";
	default: return "unusable";
	}
}

static json_t *seeds_json(const struct campaign *campaign)
{
	json_t *object = json_object();

	put_count(object, "first", campaign->first);
	put_count(object, "planned", campaign->planned);
	put_count(object, "run", campaign->runs);
	put_count(object, "violated", campaign->violated);
	put_count(object, "unmet", campaign->unmet);
	put_count(object, "unknown", campaign->unknown);
	put_count(object, "cut_short", campaign->cut_short);
	put_count(object, "died", campaign->died);
	if (campaign->tolerated.runs)
		put_count(object, "tolerated", campaign->tolerated.runs);
	return object;
}

static json_t *known_json(const struct tolerated *tolerated)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < tolerated->known_count; i++) {
		json_t *object = json_object();

		put_text(object, "finding", tolerated->known[i].id);
		put_count(object, "runs", tolerated->known[i].runs);
		put_count(object, "seed", tolerated->known[i].seed);
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *nearby_json(const struct nearby_counts *nearby)
{
	json_t *object = json_object();

	put_count(object, "runs", nearby->runs);
	put_count(object, "reached", nearby->reached);
	put_count(object, "other_violations", nearby->other_violations);
	if (nearby->other_violations)
		put_count(object, "other_seed", nearby->other_seed);
	put_count(object, "original_runs", nearby->original_runs);
	put_count(object, "fresh_runs", nearby->fresh_runs);
	return object;
}

static json_t *expectations_json(const struct scenario *scenario, const struct campaign *campaign)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		const struct campaign_expectation *found = &campaign->expectation[i];
		struct expectation judged = judged_expectation(scenario, i);
		enum fulfilment worst = expectation_over_all(scenario, campaign, i);
		char text[EXPECTATION_TEXT_MAX];
		json_t *object = json_object();

		put_text(object, "expected", expectation_text(&judged, text));
		put_text(object, "outcome", fulfilment_names[worst]);
		if (found->why[0] && worst == found->worst) {
			put_text(object, "because", found->why);
			if (judged.kind != EXPECT_BASELINE)
				put_count(object, "seed", found->seed);
		}
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *judges_json(const struct campaign *campaign)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < judge_count; i++) {
		json_t *object = json_object();

		put_text(object, "judge", judges[i].name);
		put_text(object, "verdict", verdict_names[judge_over_all(campaign, i)]);
		put_count(object, "checks", campaign->checks[i]);
		if (judge_over_all(campaign, i) == UNKNOWN)
			put_text(object, "because", campaign->unknown_reason[i]);
		if (judge_over_all(campaign, i) == NOT_EXERCISED)
			put_text(object, "because", campaign->skip_reason[i]);
		json_array_append_new(list, object);
	}
	return list;
}

/* The runs that are worth a second look. */
static json_t *noted_json(const struct scenario *scenario, const struct campaign_options *options,
			  const struct campaign *campaign)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < campaign->noted_count; i++) {
		const struct noted *noted = &campaign->noted[i];
		const struct check_result *check = &noted->record.result.check;
		json_t *object = json_object();
		char folder[FOLDER_PATH_MAX] = "", *again = again_text(options, noted->seed);

		if (noted->kept)
			folder_of(folder, options, noted->seed);
		put_count(object, "seed", noted->seed);
		put_text(object, "verdict", record_verdict(scenario, &noted->record));
		put_text(object, "judge", check->violated ? judges[check->first.judge].name : "");
		put_text(object, "because", record_reason(scenario, &noted->record));
		put_text(object, "folder", folder);
		put_text(object, "again", again);
		verdict_put_ids(object, scenario, &noted->record.result);
		if (scenario->draw)
			put(object, "drawn", scenario_drawn_values(scenario, noted->seed));
		free(again);
		json_array_append_new(list, object);
	}
	return list;
}

static json_t *draws_json(const struct scenario *scenario, const struct campaign *campaign)
{
	json_t *list = json_array();

	for (uint64_t i = 0; i < campaign->runs && i < DRAWS_LISTED_MAX; i++) {
		json_t *object = json_object();

		put_count(object, "seed", campaign->first + i);
		put(object, "drawn", scenario_drawn_values(scenario, campaign->first + i));
		json_array_append_new(list, object);
	}
	return list;
}

json_t *summary_json(const struct scenario *scenario, const struct campaign_options *options,
		     const struct campaign *campaign)
{
	json_t *object = json_object();

	put_text(object, "file", scenario->path);
	put_text(object, "scenario", scenario->name);
	put_text(object, "verdict", verdict_of(scenario, campaign));
	put(object, "status", json_integer(campaign->status));
	put(object, "seeds", seeds_json(campaign));
	put_count(object, "events", campaign->events);
	put_count(object, "simulated", (uint64_t)campaign->simulated);
	put(object, "measurements", measured_json(options, campaign));
	put(object, "expectations", expectations_json(scenario, campaign));
	put(object, "judges", judges_json(campaign));
	put(object, "noted", noted_json(scenario, options, campaign));
	if (scenario->draw)
		put(object, "draws", draws_json(scenario, campaign));
	if (campaign->out_of_memory)
		put(object, "out_of_memory", json_true());
	if (campaign->nearby.runs)
		put(object, "nearby", nearby_json(&campaign->nearby));
	if (campaign->tolerated.known_count)
		put(object, "known", known_json(&campaign->tolerated));
	if (campaign->tolerated.excluded[0])
		put_text(object, "excluded", campaign->tolerated.excluded);
	put(object, "conditions", conditions_json(&campaign->obligations));
	put(object, "obligations",
	    obligations_json(&campaign->obligations, campaign_extent(campaign)));
	put(object, "transfers", completions_json(&campaign->obligations, OBLIGATION_EACH_TRANSFER));
	put(object, "membership_changes", completions_json(&campaign->obligations, OBLIGATION_EACH_CHANGE));
	return object;
}
