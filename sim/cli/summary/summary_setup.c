/* The heading of the text summary, and the rows that describe the experiment in full. */
#include "sim/base/text.h"
#include "sim/cli/summary/summary_parts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/print/scenario_text.h"
#include "sim/cli/print/stated_settings.h"
#include "sim/results/formats/verdict_load.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/search/setup_parts.h"

enum { HITS_LISTED_MAX = 6, POSTPONED_NS = 20000000 };

static void print_and_free(FILE *out, const char *label, char *text)
{
	print_row(out, label, "%s", text);
	free(text);
}

/* Returns whether the seed decides the fault's targets or its start. */
static bool depends_on_seed(const struct fault *fault)
{
	for (unsigned part = 0; part < fault->part_count; part++)
		for (unsigned i = 0; i < fault->part[part].count; i++) {
			const unsigned kind = fault->part[part].item[i].kind;

			if (kind != TARGET_ENDPOINT && kind != TARGET_ALL && kind != TARGET_REST &&
			    kind != TARGET_CLIENTS)
				return true;
		}
	return fault->cue.nth || fault_has_random_timing(fault);
}

/* Prints the nodes that such faults, and postponed ones, hit in the run that has a result
 * directory. */
static void print_hits(FILE *out, const struct scenario *scenario,
		       const struct campaign_options *options, const struct campaign *campaign)
{
	char folder[FOLDER_PATH_MAX], time[DURATION_TEXT_MAX];
	struct text hits = {0};

	if (!campaign->kept || !scenario->fault_count || scenario->fault_count > HITS_LISTED_MAX)
		return;
	folder_of(folder, options, campaign->latest);
	json_t *verdict = verdict_load(folder);

	for (unsigned i = 0; i < scenario->fault_count; i++) {
		const json_t *fault = json_array_get(json_object_get(verdict, "faults"), i);
		const char *what = json_string_value(json_object_get(fault, "what"));
		const json_t *began = json_object_get(fault, "began");

		if (what && json_is_integer(began) &&
		    (depends_on_seed(&scenario->faults[i]) ||
		     json_integer_value(began) > scenario->faults[i].at + POSTPONED_NS))
			text_add(&hits, "%s%s at %s", hits.size ? "; " : "", what,
				 duration_text(json_integer_value(began), time));
	}
	if (hits.size)
		print_row(out, "", "in seed %" PRIu64 ": %s", campaign->latest, hits.bytes);
	free(hits.bytes);
	json_decref(verdict);
}

static void print_sampled_keys(FILE *out, const struct node *draw)
{
	struct text keys = {0};

	for (const struct node *key = draw ? draw->first : NULL; key; key = key->next)
		text_add(&keys, "%s%s", keys.size ? ", " : "each seed replaces ", key->text);
	if (keys.size)
		print_and_free(out, "sampled", keys.bytes);
}

/* Names the protocol unless the scenario's name does. The caller frees the text. */
static char *describe_system(const struct scenario *scenario)
{
	const struct protocol *protocol = scenario->groups[scenario->workload.group].protocol;
	const bool is_named = spelling_find_protocol(scenario->name) == protocol ||
			      strstr(scenario->name, protocol->name) == scenario->name;
	char *brief = scenario_text_brief(scenario, 0);
	char *text = text_printf("%s%s%s", is_named ? "" : protocol->name, is_named ? "" : ", ",
				 brief);

	free(brief);
	return text;
}

void summary_print_heading(FILE *out, FILE *rows, const struct scenario *scenario, bool verbose)
{
	struct text_stream draft, rows_draft;
	struct node *settings = stated_settings(scenario);
	char *brief = describe_system(scenario), *faults = scenario_text_faults(scenario);
	char *start = text_printf("%s: %s", scenario->name, brief);
	const bool has_faults = setup_has_faults(scenario);
	/* print_setup() then has the row. */
	const bool defers = verbose && strlen(start) + strlen("; ") + strlen(faults) > TEXT_COLUMNS;

	stated_settings_print_heading(text_stream_open(&draft), text_stream_open(&rows_draft),
				      start, has_faults && !defers ? faults : NULL, settings,
				      !has_faults && !settings->count && !scenario->link.loss);
	draft_print_translated(&draft, out, summary_counts_from_zero(scenario));
	draft_print_translated(&rows_draft, rows, summary_counts_from_zero(scenario));
	tree_free(settings);
	free(faults);
	free(start);
	free(brief);
}

void print_setup(FILE *out, const struct scenario *scenario, const struct campaign_options *options,
		 const struct campaign *campaign, bool verbose)
{
	struct text_stream draft;
	FILE *rows = text_stream_open(&draft);
	char *scaled = scenario_text_scaled(scenario);

	if (verbose)
		print_and_free(rows, "cluster", scenario_text_cluster(scenario));
	if (scaled)
		print_and_free(rows, "scaled", scaled);
	if (verbose && !scenario->step_count) { /* Steps replace the other three. */
		print_and_free(rows, "load", scenario_text_load(scenario));
		print_and_free(rows, "network", scenario_text_network(scenario));
		print_and_free(rows, "faults", scenario_text_faults(scenario));
		print_hits(rows, scenario, options, campaign);
	}
	print_sampled_keys(rows, scenario->draw_tree);
	draft_print_translated(&draft, out, summary_counts_from_zero(scenario));
}
