/* What fuzzing has found: see found.h. */
#include "sim/cli/print/found.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/cut.h"
#include "sim/base/input.h"
#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/values.h"
#include "sim/cli/print/found_totals.h"
#include "sim/cli/print/missing_evidence.h"
#include "sim/cli/print/rows.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/cli/print/run_report.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/results/formats/verdict_load.h"
#include "sim/results/html/html_report.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/trace/causes.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/scenario/schema.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/search/fuzz/fuzz_base.h"
#include "sim/search/shrink/shrink.h"

enum { READABLE = 20 /* steps */, SAVED_LISTED_MAX = 3, EXAMPLE_NEEDS_SHOWN = 48 /* bytes */ };

#define SYMPTOM_WARNING                                                                            \
	"this ID names only a symptom, so --known also hides other bugs that cause it"

int read_known(const char *path, struct fuzz_options *options)
{
	options->known = path ? known_read(path) : NULL;
	return path && !options->known ? STATUS_UNUSABLE : STATUS_GO_ON;
}

void found_print_command(FILE *out, const char *path, const struct search_limits *limits)
{
	shell_run(out, path);
	limits_print_flags(out, limits);
}

bool found_was_killed(const struct found *finding)
{
	return finding->died && strcmp(finding->key.rule, "signal-9") == 0;
}

static bool is_defect(const struct found *finding)
{
	return finding->died && !found_was_killed(finding);
}

const char *found_state(const struct fuzz *fuzz, const struct found *finding)
{
	if (fuzz_count_saved(fuzz, finding, SAVED_STILL_FAILING))
		return saved_state_names[SAVED_STILL_FAILING];
	return finding->known ? "known" : saved_state_names[SAVED_NEW];
}

/* ---- What came of it ------------------------------------------------------------------------- */

static void write_frequency(FILE *out, const struct fuzz *fuzz, const struct found *finding)
{
	if (finding->runs)
		print_row(out, "seen in", "%" PRIu64 " of %" PRIu64 " run%s, first in run %" PRIu64,
			  finding->runs, fuzz->runs, plural(fuzz->runs), finding->first);
	else if (finding->uncounted)
		print_row(out, "seen in",
			  "run %" PRIu64 ", which the search ended too soon to count",
			  finding->first);
	else if (!finding->first)
		text_row(out, "seen in", "the replay of a saved finding");
	else
		print_row(out, "seen in", "run %" PRIu64 ", as a secondary violation",
			  finding->first);
}

/* Saved files name the program "ordeal". The report names it as it was called. */
static void write_command(FILE *out, void (*command)(FILE *, const char *), const char *path,
			  const struct search_limits *limits)
{
	struct text_stream stream;
	FILE *line = text_stream_open(&stream);

	command(line, path);
	limits_print_flags(line, limits);
	char *text = text_stream_close(&stream);

	shell_as_called(out, text);
	free(text);
}

static void write_size(FILE *out, const struct found *finding)
{
	if (finding->steps < UNTOLD)
		print_row(out, "minimized",
			  "to %u step%s (faults, client operations and overrides), %" PRIu64
			  " event%s",
			  finding->steps, plural(finding->steps), finding->events,
			  plural(finding->events));
	else if (finding->whole || !finding->inconclusive)
		print_row(out, "minimized", "%s %" PRIu64 " event%s",
			  finding->whole ? "to" : "not fully:", finding->events,
			  plural(finding->events));
}

static void write_shrink_command(FILE *out, const struct fuzz_options *options,
				 const struct found *finding)
{
	if (finding->steps <= READABLE || finding->whole || finding->inconclusive)
		return;
	text_label(out, "minimize more");
	write_command(out, shell_shrink, finding->path, &options->limits);
	fputs(" > small.yaml\n", out);
}

/* The results of found/x.yaml are in found/x/seed-N, if there was time to write them. Sets `folder`
 * to that path, and returns a new reference to its verdict. Returns NULL if there is none, or if
 * that run has another finding than `id`. */
static json_t *read_results(const char *path, const char *id, char folder[FOLDER_PATH_MAX])
{
	struct result_folders runs;
	json_t *verdict = NULL;

	snprintf(folder, FOLDER_PATH_MAX, "%.*s", (int)(strlen(path) - strlen(".yaml")), path);
	result_folders_find(folder, NULL, &runs);
	for (size_t i = 0; i < runs.count && !verdict; i++) {
		snprintf(folder, FOLDER_PATH_MAX, "%s", runs.path[i]);
		verdict = verdict_load(folder);
		if (strncmp(json_get_text_or(verdict, "finding", id), id, strlen(id)) != 0) {
			json_decref(verdict);
			verdict = NULL;
		}
	}
	result_folders_free(&runs);
	return verdict;
}

json_t *found_needs(const struct found *finding)
{
	char folder[FOLDER_PATH_MAX];
	json_t *verdict = read_results(finding->path, finding->key.id, folder);
	json_t *needs = json_incref(json_object_get(verdict, "needs"));

	json_decref(verdict);
	return needs ? needs : json_null();
}

/* The needs of an earlier search's file were tested on the code of that time. */
static const char *needs_label(const struct fuzz *fuzz, const char *path)
{
	for (unsigned i = 0; i < fuzz->saved_count; i++)
		if (fuzz->saved[i].state != SAVED_NEW && !strcmp(fuzz->saved[i].path, path))
			return "needed then";
	return "needs";
}

/* Prints the needs in one row. */
static void write_needs(FILE *out, const char *label, const json_t *needs, bool from_zero)
{
	struct text_stream lines;
	struct text row = {0};

	causes_print(text_stream_open(&lines), "", causes_are_tested(needs) ? needs : NULL,
		     from_zero);
	for (char *rest = text_stream_close(&lines); *rest;)
		text_add(&row, "%s%s", row.size ? "; " : "", strsep(&rest, "\n"));
	if (row.size)
		text_row(out, label, row.bytes);
	free(row.bytes);
	free(lines.text);
}

/* Prints the report of a finding's file. `message` is used only if that file has no results. */
static void write_report(FILE *out, const struct fuzz_options *options, const struct fuzz *fuzz,
			 const struct found *finding, const char *message)
{
	char folder[FOLDER_PATH_MAX];
	const bool is_shown = finding->path[0] && !finding->known && !finding->same_outage[0];
	json_t *verdict = is_shown ? read_results(finding->path, finding->key.id, folder) : NULL;
	struct run_report report = {
		.folder = verdict ? folder : NULL,
		.message = json_get_text_or(json_object_get(verdict, "violation"), "sentence",
					    message)};

	if (finding->frame < options->frame_count) {
		report.from_zero = options->frames[finding->frame]->traits.numbered_from_zero;
		report.is_program = options->frames[finding->frame]->traits.out_of_process;
	}
	run_report_print(out, &report);
	if (finding->same_outage[0])
		print_row(out, "same outage",
			  "probably another symptom of [%s], whose scenario also has this finding",
			  finding->same_outage);
	else if (!verdict && is_shown && !finding->died)
		text_row(out, "steps",
			 "no trace was saved; the next command writes it, and prints the steps");
	write_needs(out, needs_label(fuzz, finding->path), json_object_get(verdict, "needs"),
		    report.from_zero);
	if (finding->path[0]) {
		text_label(out, "reproduce");
		write_command(out, shell_run, finding->path, &options->limits);
		fputc('\n', out);
	}
	run_report_print_paths(out, &report);
	json_decref(verdict);
}

/* Describes a saved file as a finding, and returns true, if it fails the command and is not the
 * main file of its ID. It is a further example, or an earlier search has saved it. */
static bool is_further(const struct fuzz *fuzz,
		       const struct saved_finding *saved, struct found *further)
{
	bool fails = fuzz_saved_status(saved) == STATUS_VIOLATED;

	*further = (struct found){0};
	for (const struct found *at = fuzz->findings; at < fuzz->findings + fuzz->finding_count;
	     at++) {
		if (!strcmp(at->path, saved->path))
			return false;
		if (strcmp(at->key.id, saved->id) != 0 || at->known || at->inconclusive)
			continue;
		fails |= saved->state == SAVED_NEW || saved->state == SAVED_STILL_FAILING;
		further->frame = at->frame;
	}
	memcpy(further->path, saved->path, FINDING_PATH_MAX);
	return fails && finding_key_parse(&further->key, saved->id);
}

void found_announce(FILE *out, const struct found *finding)
{
	if (finding->first)
		fprintf(out, "found in run %" PRIu64 ": ", finding->first);
	else
		fputs("found in a replay: ", out);
	fprintf(out, "%s%s\n", finding->path[0] ? finding->path : finding->key.id,
		finding->repeats ? " (saved earlier)" : "");
	fflush(out);
}

/* The lines below a finding's heading. The caller frees them. */
static char *finding_text(const struct fuzz_options *options, const struct fuzz *fuzz,
			  const struct found *finding, bool verbose)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);
	const char *rule = strstr(finding->title, ": "), *state = found_state(fuzz, finding);
	/* A title has "?" for characters outside ASCII. */
	bool is_brief = finding->known && rule && !(strchr(rule, '?') && finding->sentence[0]);
	const bool has_size = finding->path[0] && !finding->lacks_size;

	write_report(out, options, fuzz, finding, is_brief ? rule + 2 : finding->sentence);
	write_frequency(out, fuzz, finding);
	if (has_size && verbose)
		write_size(out, finding);
	if (has_size)
		write_shrink_command(out, options, finding);
	if (finding->path[0] && (verbose || state != saved_state_names[SAVED_NEW]))
		text_row(out, "state", state);
	if (finding->is_in_base)
		text_row(out, "base", "it has this finding too");
	if (finding->known && fuzz_names_symptom(&finding->key) &&
	    !finding_is_of_base(finding->key.id))
		text_row(out, "warning", SYMPTOM_WARNING);
	return text_stream_close(&stream);
}

/* A CI report has no folder beside it, so this appends the scenario to the allocated `text`. */
static char *with_scenario(char *text, const struct found *finding)
{
	struct input scenario;

	if (!finding->path[0] || !input_read(finding->path, FILE_MAX, &scenario))
		return text;
	char *masked = mask_scenario(scenario.text, finding->path);
	char *all = text_printf("%s\n%s", text, masked ? masked : "");

	free(masked);
	free(text);
	free(scenario.text);
	return all;
}

/* The heading is a valid line of a --known file, because it ends with the ID in brackets. */
static void print_heading(const struct found *finding)
{
	const char *outcome = finding->known          ? ""
			      : is_defect(finding)    ? "internal error "
			      : finding->died         ? "crashed "
			      : finding->inconclusive ? "inconclusive "
						      : "violated ";

	printf("%s[%s]%s\n", outcome, finding->key.id,
	       finding_is_of_base(finding->key.id) ? " (the base's own)"
	       : finding->known                    ? " (known)"
						   : "");
}

/* Fills `order` with the known findings or the others, and returns their number. Crashes after
 * which the node cannot start again come first. */
static unsigned order_findings(const struct fuzz *fuzz, bool known,
			       const struct found *order[FINDINGS_MAX])
{
	unsigned count = 0;

	for (int stays_down = 1; stays_down >= 0; stays_down--)
		for (unsigned i = 0; i < fuzz->finding_count; i++)
			if (fuzz->findings[i].known == known &&
			    finding_is_worse(&fuzz->findings[i].key, RESTART_WORKS) == stays_down)
				order[count++] = &fuzz->findings[i];
	return count;
}

static bool lists_file(const struct finding_example *const list[], unsigned count, const char *path)
{
	for (unsigned i = 0; i < count; i++)
		if (strcmp(list[i]->path, path) == 0)
			return true;
	return false;
}

/* Prints the further examples with their needs, and then the other failing files with their states.
 * After a merge, an example may be another shard's main file, which is not in fuzz->saved. */
static void print_examples(const struct fuzz *fuzz,
			   const struct found *finding)
{
	const struct finding_example *list[EXAMPLES_MAX];
	const unsigned count = fuzz_examples_of(fuzz, finding, list);
	struct found further;
	char needs[EXAMPLE_NEEDS_SHOWN];

	for (unsigned i = 0; i < count; i++)
		if (strcmp(list[i]->path, finding->path) != 0)
			print_unwrapped_row(
				stdout, "also", "an example with %s: %s",
				cut_format(needs, sizeof(needs), "%s", list[i]->description),
				list[i]->path);
	for (const struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count;
	     at++)
		if (strcmp(at->id, finding->key.id) == 0 && !lists_file(list, count, at->path) &&
		    is_further(fuzz, at, &further))
			print_unwrapped_row(stdout, "also", "%s: %s", saved_state_names[at->state],
					    at->path);
}

static bool has_new_finding(const struct fuzz *fuzz, const char *id)
{
	for (unsigned i = 0; i < fuzz->finding_count; i++)
		if (!fuzz->findings[i].known && strcmp(fuzz->findings[i].key.id, id) == 0)
			return true;
	return false;
}

/* Prints the known findings or the others. Returns their number. */
static unsigned print_findings(const struct fuzz_options *options, const struct fuzz *fuzz,
			       bool known, bool verbose)
{
	const struct found *order[FINDINGS_MAX];
	unsigned count = order_findings(fuzz, known, order);

	for (unsigned i = 0; i < count; i++) {
		char *text = finding_text(options, fuzz, order[i], verbose);

		fputs(i || known ? "\n" : "", stdout);
		print_heading(order[i]);
		fputs(text, stdout);
		print_examples(fuzz, order[i]);
		free(text);
	}
	for (unsigned i = 0; !known && i < fuzz->saved_count; i++) {
		const struct saved_finding *saved = &fuzz->saved[i];
		struct found further;

		if (!is_further(fuzz, saved, &further) ||
		    (!verbose && has_new_finding(fuzz, saved->id)))
			continue;
		fputs(count++ ? "\n" : "", stdout);
		print_heading(&further);
		write_report(stdout, options, fuzz, &further, saved->message);
		text_row(stdout, "state",
			 saved->state == SAVED_NEW ? "a further example, which may be another bug"
						   : saved_state_names[saved->state]);
	}
	return count;
}

static void print_known_rows(const struct fuzz *fuzz)
{
	for (const struct found *at = fuzz->findings; at < fuzz->findings + fuzz->finding_count;
	     at++) {
		if (!at->known)
			continue;
		print_tolerated_row(stdout, at->key.id, at->runs);
		if (fuzz_names_symptom(&at->key) && !finding_is_of_base(at->key.id))
			text_row(stdout, "", SYMPTOM_WARNING);
	}
}

/* A saved file that has its own report or row above is left out. Those that simply pass are
 * counted. */
static void print_saved(const struct fuzz *fuzz, bool verbose)
{
	unsigned fixed = 0;

	for (const struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count; at++) {
		struct found further;
		const bool is_shown = at->state <= SAVED_STILL_FAILING &&
				      (is_further(fuzz, at, &further) ||
				       has_new_finding(fuzz, at->id));
		const bool is_fixed = at->state == SAVED_NOT_REPRODUCED && !at->message[0] &&
				      fuzz->saved_count > SAVED_LISTED_MAX;

		fixed += is_fixed;
		if (!verbose && (is_shown || is_fixed))
			continue;
		print_unwrapped_row(stdout, "saved", "%s: %s%s", saved_state_names[at->state],
				    at->path, at->known ? " (known)" : "");
		if (at->state >= SAVED_NOT_REPRODUCED && at->message[0])
			text_row(stdout, "", at->message);
	}
	if (fixed && !verbose)
		print_row(stdout, "saved", "%s: %u finding%s",
			  saved_state_names[SAVED_NOT_REPRODUCED], fixed, plural(fixed));
}

/* Shortens `folder`, which starts empty, until it also contains the file `path`. */
static void enclose(char folder[FINDING_PATH_MAX], const char *path)
{
	if (!folder[0])
		snprintf(folder, FINDING_PATH_MAX, "%s", path);
	while (strcmp(folder, ".") != 0 && !path_below(folder, path)) {
		char *slash = strrchr(folder, '/');

		if (slash && slash != folder)
			*slash = '\0';
		else
			snprintf(folder, FINDING_PATH_MAX, ".");
	}
}

int found_write_index(struct fuzz *fuzz, const char *directory)
{
	struct html_finding list[FINDINGS_MAX + SAVED_MAX];
	char common[FINDING_PATH_MAX] = "";
	struct folder file = {0};
	size_t count = 0;

	for (const struct found *at = fuzz->findings; count < fuzz->finding_count; at++)
		list[count++] = (struct html_finding){found_state(fuzz, at), at->key.id, at->path, at->sentence};
	for (const struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count; at++)
			list[count++] = (struct html_finding){saved_state_names[at->state], at->id, at->path, at->message};
	for (size_t i = 0; i < count; i++)
		if (access(list[i].path, F_OK) == 0)
			enclose(common, list[i].path);
	directory = directory ? directory : common;
	if (!count || !directory[0])
		return STATUS_HELD;
	if (html_report_write_index(&file, directory, list, count))
		snprintf(fuzz->index, sizeof(fuzz->index), "%s/" HTML_INDEX_FILE, directory);
	else
		complain_of("%s", file.error);
	return file.full ? STATUS_UNUSABLE : STATUS_HELD;
}

static void print_explain_command(const struct fuzz *fuzz)
{
	struct advice_topic topic = {0};
	const struct found *order[FINDINGS_MAX];

	for (unsigned i = 0, count = order_findings(fuzz, false, order); i < count; i++)
		rule_advice_offer(&topic,
				  order[i]->inconclusive ? STATUS_INCONCLUSIVE : STATUS_VIOLATED,
				  order[i]->key.id);
	for (const struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count;
	     at++)
		if (fuzz_saved_status(at) != STATUS_HELD)
			rule_advice_offer(&topic, fuzz_saved_status(at),
					  at->state != SAVED_STILL_FAILING ? "not-replayed"
									   : at->id);
	rule_advice_print_command(stdout, topic.name, &fuzz->obligations);
}

/* Violations end runs early, so the totals matter only after they are fixed or known. */
static bool has_new_violation(const struct fuzz *fuzz)
{
	for (unsigned i = 0; i < fuzz->finding_count; i++)
		if (!fuzz->findings[i].known && !fuzz->findings[i].inconclusive)
			return true;
	return false;
}

void print_found(const struct fuzz_options *options, const struct fuzz *fuzz,
		 const char *other_build, bool verbose)
{
	const unsigned reports = print_findings(options, fuzz, false, verbose);
	const bool has_totals = verbose || (fuzz->runs && !has_new_violation(fuzz));

	if (reports > 1 || (reports && has_totals))
		putchar('\n');
	if (has_totals)
		found_totals_print(stdout, options, fuzz, !other_build, verbose);
	else
		found_totals_print_excuse(stdout, fuzz);
	print_saved(fuzz, verbose);
	if (other_build)
		print_row(stdout, "build", "%s (differs from this program or its plug-ins)",
			  other_build);
	if (fuzz->index[0] && (verbose || reports > 1))
		print_unwrapped_row(stdout, "index", "%s", fuzz->index);
	if (!verbose)
		print_known_rows(fuzz);
	print_explain_command(fuzz);
	if (verbose)
		print_findings(options, fuzz, true, verbose);
}

static bool restarts_same_build(const struct fuzz_options *options)
{
	for (unsigned i = 0; i < options->frame_count; i++)
		if (options->frames[i]->base.is_same_build)
			return true;
	return false;
}

void found_set_verdict(const struct fuzz_options *options, const struct fuzz *fuzz, int status,
		       bool lacks_runs)
{
	unsigned known = 0, of_base = 0, in_base = 0, open = 0, open_in_base = 0, inconclusive = 0;
	const struct found *last_inconclusive = NULL;
	uint64_t base_runs = 0;
	struct text reason = {0};

	for (const struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count;
	     at++) {
		open += fuzz_saved_status(at) != STATUS_HELD;
		open_in_base += at->is_in_base;
	}
	for (unsigned i = 0; i < fuzz->finding_count; i++) {
		known += fuzz->findings[i].known;
		in_base += fuzz->findings[i].is_in_base;
		if (finding_is_of_base(fuzz->findings[i].key.id)) {
			of_base++;
			base_runs += fuzz->findings[i].runs;
		}
		if (!fuzz->findings[i].known && fuzz->findings[i].inconclusive) {
			inconclusive++;
			last_inconclusive = &fuzz->findings[i];
		}
	}
	const unsigned findings = fuzz->finding_count - known;

	if (findings)
		text_add(&reason, "%u %sfinding%s", findings,
			 findings == inconclusive ? "inconclusive " : "", plural(findings));
	else if (open)
		text_add(&reason, "%u saved finding%s did not pass; no others", open, plural(open));
	else
		text_add(&reason, "%sno %sfindings",
			 status == STATUS_INCONCLUSIVE || lacks_runs ? "the search is incomplete; "
								     : "",
			 known ? "new " : "");
	text_add(&reason, " in %" PRIu64 " run%s", fuzz->runs, plural(fuzz->runs));
	if (fuzz_base_count_runs(options, fuzz->runs))
		text_add(&reason, ", %" PRIu64 " of them with upgrades",
			 fuzz_base_count_runs(options, fuzz->runs));
	if (restarts_same_build(options))
		text_add(&reason, "; without a base, each upgrade restarted the same build");
	if (of_base)
		text_add(&reason, "; the base's own failures left %" PRIu64 " of those untested",
			 base_runs);
	known -= of_base + (options->only_new ? in_base : 0);
	if (known)
		text_add(&reason, "; %u known", known);
	if (in_base)
		text_add(&reason, "; the base has %u finding%s too", in_base, plural(in_base));
	else if (open_in_base)
		text_add(&reason, "; the base fails %u saved finding%s too", open_in_base,
			 plural(open_in_base));
	if (findings == 1 && last_inconclusive)
		text_add(&reason, " (%s)", last_inconclusive->key.rule);
	if ((findings || open || lacks_runs) && status == STATUS_HELD)
		text_add(&reason, VERDICT_LINE_ALLOWED);
	if (status == STATUS_HELD) {
		const struct evidence_gaps gaps = evidence_gaps_find(options, fuzz);

		missing_evidence_add_best(&reason, &gaps);
	}
	if (status == STATUS_HELD && !fuzz->runs && !lacks_runs)
		printf("Shard %u of %u has no runs, because the search has only %" PRIu64 ".\n",
		       options->shard + 1, options->shards, options->runs);
	else
		verdict_line_set(status, "%s", reason.bytes);
	free(reason.bytes);
}

/* Adds the case of a saved file, and returns its status. */
static int report_saved(struct reports *reports, const struct fuzz_options *options,
			const struct fuzz *fuzz, const struct saved_finding *saved)
{
	char *text = text_printf("%s: %s\n%s", saved_state_names[saved->state], saved->id, saved->message);
	enum case_outcome outcome = saved_state_passes(saved->state) ? CASE_HELD : CASE_SKIPPED;
	int status = fuzz_saved_status(saved);
	struct text_stream stream;
	struct found further;

	if (is_further(fuzz, saved, &further)) {
		FILE *out = text_stream_open(&stream);

		fprintf(out, "%s: %s\n", saved_state_names[saved->state], saved->id);
		write_report(out, options, fuzz, &further, saved->message);
		free(text);
		text = with_scenario(text_stream_close(&stream), &further);
		status = gravest(status, STATUS_VIOLATED);
	}
	if (status == STATUS_INCONCLUSIVE && reports->allow_unknown)
		status = STATUS_HELD;
	if (status != STATUS_HELD)
		outcome = status == STATUS_VIOLATED ? CASE_FAILED : CASE_INCONCLUSIVE;
	reports_add(reports, &(struct one_case){"saved", saved->path, outcome, .text = text});
	free(text);
	return status;
}

int report_found(struct reports *reports, const struct fuzz_options *options,
		 const struct fuzz *fuzz)
{
	int status = STATUS_HELD;

	for (unsigned i = 0; i < fuzz->finding_count; i++) {
		const struct found *finding = &fuzz->findings[i];
		bool defect = is_defect(finding);
		bool passes = finding->known || (finding->inconclusive && reports->allow_unknown);
		char *text = passes ? finding_text(options, fuzz, finding, true)
				    : with_scenario(finding_text(options, fuzz, finding, true),
						    finding);

		reports_add(reports, &(struct one_case){.group = "fuzz",
							.name = finding->key.id,
							.outcome = passes          ? CASE_HELD
								   : finding->died ? CASE_ERROR
								   : finding->inconclusive
									   ? CASE_INCONCLUSIVE
									   : CASE_FAILED,
							.message = finding->sentence,
							.text = text});
		free(text);
		if (!passes)
			status = gravest(status, defect                  ? STATUS_DEFECT
						 : finding->inconclusive ? STATUS_INCONCLUSIVE
									 : STATUS_VIOLATED);
	}
	if (fuzz->status != STATUS_HELD)
		reports_add_trouble(reports, "fuzz", fuzz->status, fuzz->simulated);
	else
		reports_add(reports, &(struct one_case){.group = "fuzz",
							.name = RUNS_CASE,
							.outcome = CASE_HELD,
							.simulated = fuzz->simulated});
	for (unsigned i = 0; i < fuzz->saved_count; i++)
		status = gravest(status, report_saved(reports, options, fuzz, &fuzz->saved[i]));
	return status;
}
