/* What fuzzing has found: see found.h. */
#include "sim/cli/print/found.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "protocols/registry.h"
#include "sim/base/input.h"
#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/node_names.h"
#include "sim/base/path.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/values.h"
#include "sim/cli/print/missing_evidence.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/cli/print/summary_parts.h"
#include "sim/results/html/html_report.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/trace/causes.h"
#include "sim/scenario/schema.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/search/database/situations.h"
#include "sim/search/fuzz/omissions.h"
#include "sim/search/shrink/shrink.h"

enum { READABLE = 20 /* steps */ };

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
		fprintf(out,
			"  seen in %" PRIu64 " of %" PRIu64 " run%s, first in run %" PRIu64 "\n",
			finding->runs, fuzz->runs, plural(fuzz->runs), finding->first);
	else if (finding->uncounted)
		fprintf(out,
			"  seen in run %" PRIu64 ", which the search ended too soon to count\n",
			finding->first);
	else if (!finding->first)
		fputs("  seen in the replay of a saved finding\n", out);
	else
		fprintf(out, "  secondary violation, first seen in run %" PRIu64 "\n",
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

static void write_size(FILE *out, const struct fuzz_options *options, const struct found *finding)
{
	if (finding->steps < UNTOLD)
		fprintf(out,
			"  minimized to %u step%s (faults, client operations and overrides), "
			"%" PRIu64 " event%s\n",
			finding->steps, plural(finding->steps), finding->events,
			plural(finding->events));
	else if (finding->whole)
		fprintf(out, "  minimized to %" PRIu64 " event%s\n", finding->events,
			plural(finding->events));
	else if (!finding->inconclusive)
		fprintf(out, "  not fully minimized: %" PRIu64 " event%s\n", finding->events,
			plural(finding->events));
	if (finding->steps > READABLE && !finding->whole && !finding->inconclusive) {
		fputs("  minimize further: ", out);
		write_command(out, shell_shrink, finding->path, &options->limits);
		fputs(" > small.yaml\n", out);
	}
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
		verdict = verdict_of(folder);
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
			return "  needed when saved: ";
	return "  " CAUSES_LABEL;
}

/* Prints the report of a finding's file. `message` is used only if that file has no results. */
static void write_report(FILE *out, const struct fuzz_options *options, const struct fuzz *fuzz,
			 const struct found *finding, const char *message)
{
	char folder[FOLDER_PATH_MAX];
	struct run_report report = {folder, .margin = "  "};
	const bool is_shown = finding->path[0] && !finding->known && !finding->same_outage[0];
	json_t *verdict = is_shown ? read_results(finding->path, finding->key.id, folder) : NULL;
	const json_t *needs = json_object_get(verdict, "needs");
	struct text_stream draft;

	if (finding->frame < options->frame_count) {
		report.from_zero = summary_counts_from_zero(options->frames[finding->frame]);
		report.is_program = options->frames[finding->frame]->traits.out_of_process;
	}
	char *sentence = node_names_translate(
		json_get_text_or(json_object_get(verdict, "violation"), "sentence", message),
		report.from_zero);

	text_wrap(out, (unsigned)fprintf(out, "  "), 2, sentence);
	if (verdict)
		run_report_print(out, &report);
	else if (finding->same_outage[0])
		fprintf(out,
			"  probably another symptom of the outage [%s]:\n"
			"  its scenario also has this finding; the next command prints the steps\n",
			finding->same_outage);
	else if (is_shown && !finding->died)
		fputs("  no trace was saved; the next command writes it, and prints the steps\n",
		      out);
	causes_print(text_stream_open(&draft), needs_label(fuzz, finding->path),
		     causes_are_tested(needs) ? needs : NULL, report.from_zero);
	draft_print(&draft, out, DETAIL_INDENT);
	if (finding->path[0]) {
		fputs("  reproduce: ", out);
		write_command(out, shell_run, finding->path, &options->limits);
		fputc('\n', out);
	}
	json_decref(verdict);
	free(sentence);
}

/* Describes a saved file as a finding, and returns true, if it fails the command and is not the
 * main file of its ID. It is a further example, or an earlier search has saved it. */
static bool is_further(const struct fuzz_options *options, const struct fuzz *fuzz,
		       const struct saved_finding *saved, struct found *further)
{
	bool fails = fuzz_saved_status(options, saved) == STATUS_VIOLATED;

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

void found_announce(FILE *out, const struct fuzz_options *options, const struct found *finding)
{
	char *sentence = node_names_translate(
		finding->sentence, summary_counts_from_zero(options->frames[finding->frame]));

	if (finding->first)
		fprintf(out, "found in run %" PRIu64 ": %s\n  ", finding->first, finding->key.id);
	else
		fprintf(out, "found in a replay: %s\n  ", finding->key.id);
	text_wrap(out, 2, 2, sentence);
	fprintf(out, "  saved %s %s\n\n", finding->repeats ? "earlier as" : "as", finding->path);
	fflush(out);
	free(sentence);
}

/* The indented lines below a finding's heading. The caller frees them. */
static char *finding_text(const struct fuzz_options *options, const struct fuzz *fuzz,
			  const struct found *finding)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);
	const char *rule = strstr(finding->title, ": ");
	/* A title has "?" for characters outside ASCII. */
	bool is_brief = finding->known && rule && !(strchr(rule, '?') && finding->sentence[0]);

	write_report(out, options, fuzz, finding, is_brief ? rule + 2 : finding->sentence);
	write_frequency(out, fuzz, finding);
	if (finding->path[0] && !finding->lacks_size)
		write_size(out, options, finding);
	if (finding->path[0])
		fprintf(out, "  state: %s\n", found_state(fuzz, finding));
	if (finding->known && fuzz_names_symptom(&finding->key))
		fputs("  this ID names only a symptom, so --known also hides other bugs that cause it\n", out);
	return text_stream_close(&stream);
}

/* A CI report has no folder beside it, so this appends the scenario to the allocated `text`. */
static char *with_scenario(char *text, const struct found *finding)
{
	struct input scenario;

	if (!finding->path[0] || !input_read(finding->path, FILE_MAX, &scenario))
		return text;
	char *all = text_printf("%s\n%s", text, scenario.text);

	free(text);
	free(scenario.text);
	return all;
}

/* The heading is a valid line of a --known file, because it ends with the ID in brackets. */
static void print_heading(const struct found *finding)
{
	const struct finding_key *key = &finding->key;
	const char *outcome = finding->known          ? ""
			      : is_defect(finding)    ? "internal error "
			      : finding->died         ? "crashed "
			      : finding->inconclusive ? "inconclusive "
						      : "violated ";
	const char *mark = finding->known ? " (known)" : "";
	char names[2 * FINDING_NAME_MAX + 4];

	snprintf(names, sizeof(names), "%s %s: ", key->protocol, key->checker);
	bool fits = strlen(names) + strlen(outcome) + strlen(key->id) + strlen("[]") +
			    strlen(mark) <=
		    TEXT_COLUMNS;

	printf("%s%s[%s]%s\n", fits && strcmp(key->protocol, "_") != 0 ? names : "", outcome, key->id, mark);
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

/* Prints the known findings or the others, with a blank line towards the totals. */
static void print_findings(const struct fuzz_options *options, const struct fuzz *fuzz, bool known)
{
	const struct found *order[FINDINGS_MAX];

	for (unsigned i = 0, count = order_findings(fuzz, known, order); i < count; i++) {
		char *text = finding_text(options, fuzz, order[i]);

		fputs(known ? "\n" : "", stdout);
		print_heading(order[i]);
		printf("%s%s", text, known ? "" : "\n");
		free(text);
	}
	for (unsigned i = 0; !known && i < fuzz->saved_count; i++) {
		const struct saved_finding *saved = &fuzz->saved[i];
		struct found further;

		if (!is_further(options, fuzz, saved, &further))
			continue;
		print_heading(&further);
		write_report(stdout, options, fuzz, &further, saved->message);
		printf("  state: %s\n\n", saved->state == SAVED_NEW
						  ? "a further example, which may be another bug"
						  : saved_state_names[saved->state]);
	}
}

/* Returns true if a fuzzed scenario has the protocol. `seen` gets the points that runs reached. */
static bool reached_points(const struct fuzz_options *options, const struct fuzz *fuzz,
			   const struct protocol *protocol, uint64_t *seen)
{
	bool present = false;

	*seen = 0;
	for (unsigned f = 0; f < options->frame_count; f++)
		for (unsigned g = 0; g < options->frames[f]->group_count; g++)
			if (options->frames[f]->groups[g].protocol == protocol) {
				*seen |= fuzz->sometimes[f][g];
				present = true;
			}
	return present;
}

/* Prints one line for each protocol. Another build may number its coverage points differently, so
 * only their count is printed. */
static void print_coverage_points(const struct fuzz_options *options, const struct fuzz *fuzz,
				  bool this_build, bool verbose)
{
	struct text unreached = {0};

	for (unsigned i = 0; protocols[i]; i++) {
		const struct sometimes *list = protocols[i]->sometimes;
		const char *name = protocols[i]->name;
		uint64_t seen;

		if (!reached_points(options, fuzz, protocols[i], &seen))
			continue;
		unsigned reached = count_bits(seen), all = 0;

		for (; this_build && list && list[all].name; all++)
			if (verbose && !(seen >> all & 1))
				text_add(&unreached, "  not reached   %s: %s\n", name,
					 list[all].name);
		if (all)
			printf("  coverage      %s: %u of %u coverage point%s reached\n", name,
			       reached, all, plural(all));
		else if (reached)
			printf("  coverage      %s: %u coverage point%s reached\n", name, reached,
			       plural(reached));
	}
	fputs(unreached.bytes ? unreached.bytes : "", stdout);
	free(unreached.bytes);
}

/* Returns 1 if the checker was exercised, and 0 otherwise. */
static unsigned print_checker(const char *checker, uint64_t checks, uint64_t runs, bool verbose)
{
	if (checks && verbose)
		printf("  checks        %-22s %14" PRIu64 " in %" PRIu64 " run%s\n", checker,
		       checks, runs, plural(runs));
	return checks != 0;
}

static void print_checkers(const struct fuzz *fuzz, bool verbose)
{
	unsigned exercised = 0;

	for (unsigned i = 0; i < judge_count; i++)
		exercised += print_checker(judges[i].name, fuzz->checks[i], fuzz->judged[i],
					   verbose);
	for (unsigned i = 0; i < fuzz->other_checker_count; i++)
		exercised += print_checker(fuzz->other_checkers[i].name,
					   fuzz->other_checkers[i].checks,
					   fuzz->other_checkers[i].runs, verbose);
	if (!verbose)
		printf("  checkers      %u exercised (--verbose lists them)\n", exercised);
}

/* Violations end runs early, so missing evidence needs no action until they are fixed or known.
 * A lack of room may explain them. */
static void print_conditions(const struct fuzz *fuzz, bool verbose)
{
	struct text text = {0};
	bool is_violated = false;

	for (unsigned i = 0; !verbose && i < fuzz->finding_count; i++)
		is_violated |= !fuzz->findings[i].known && !fuzz->findings[i].inconclusive;
	if (is_violated)
		obligations_describe_kind(&fuzz->obligations, OBLIGATION_ROOM_FOR_PROGRESS, false, &text);
	else
		obligations_describe_conditions(&fuzz->obligations, verbose, &text);
	if (text.size) {
		unsigned column = (unsigned)printf("  conditions    ");

		text_wrap(stdout, column, column + 2, text.bytes);
	}
	free(text.bytes);
	struct obligation guards = obligations_total(&fuzz->obligations, OBLIGATION_GUARDS_HOLD);

	if (!is_violated && obligation_needs_action(&guards))
		puts("  broken guard  to see the step, add enforces_guards_v2 to the features\n"
		     "                  (in C: .enforces_guards_v2 = true), and repeat the search");
}

static void print_headline(const struct fuzz_options *options, const struct fuzz *fuzz)
{
	unsigned known = 0, open = 0, defects = 0;

	for (unsigned i = 0; i < fuzz->saved_count; i++)
		open += fuzz_saved_status(options, &fuzz->saved[i]) != STATUS_HELD;
	for (unsigned i = 0; i < fuzz->finding_count; i++) {
		known += fuzz->findings[i].known;
		defects += !fuzz->findings[i].known && is_defect(&fuzz->findings[i]);
	}
	const unsigned findings = fuzz->finding_count - defects;

	printf("%" PRIu64 " run%s, %" PRIu64 " simulated s, %" PRIu64 " event%s: ", fuzz->runs,
	       plural(fuzz->runs), (uint64_t)(fuzz->simulated / 1000000000), fuzz->events,
	       plural(fuzz->events));
	if (fuzz->status == STATUS_INTERRUPTED)
		fputs("interrupted; ", stdout);
	if (defects)
		printf("%u internal error%s in Ordeal; ", defects, plural(defects));
	if (!findings && open)
		printf("%u saved finding%s did not pass\n", open, plural(open));
	else if (!findings)
		puts("no findings");
	else if (!known)
		printf("%u finding%s\n", findings, plural(findings));
	else
		printf("%u finding%s, %u known\n", findings, plural(findings), known);
}

/* Lists the files of each finding that has several with different needs. */
static void print_examples(const struct fuzz *fuzz)
{
	const struct finding_example *list[EXAMPLES_MAX];

	for (unsigned f = 0; f < fuzz->finding_count; f++) {
		const unsigned count = fuzz_examples_of(fuzz, &fuzz->findings[f], list);

		if (count)
			printf("  examples      %u with one ID but different faults, which may be "
			       "different bugs:\n",
			       count);
		for (unsigned i = 0; i < count; i++) {
			printf("%16s%s\n", "", list[i]->path);
			text_wrap(stdout, (unsigned)printf("%18swith ", ""), 20,
				  list[i]->description);
		}
	}
}

static void print_saved(const struct fuzz *fuzz)
{
	for (const struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count; at++) {
		printf("  saved         %s: %s%s\n", saved_state_names[at->state], at->path,
		       at->known ? " (known)" : "");
		if (at->state >= SAVED_NOT_REPRODUCED && at->message[0])
			text_wrap(stdout, (unsigned)printf("%18s", ""), 18, at->message);
	}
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

/* Without deadlines, the liveness checker does not apply. */
static bool lacks_deadlines(const struct fuzz_options *options)
{
	for (unsigned i = 0; i < options->frame_count; i++)
		if (!options->frames[i]->traits.no_deadlines)
			return false;
	return options->frame_count > 0;
}

static bool has_servers(const struct fuzz_options *options)
{
	for (unsigned i = 0; i < options->frame_count; i++)
		if (options->frames[i]->server)
			return true;
	return false;
}

static void print_failovers(const struct obligations *obligations)
{
	const struct obligation total = obligations_total(obligations, OBLIGATION_LEADER_CHANGES);

	if (total.runs)
		printf("  failovers     %" PRIu64 " under load, in %" PRIu64 " of %" PRIu64 " run%s\n",
		       total.met, total.runs - total.missed, total.runs, plural(total.runs));
	else if (obligations_total(obligations, OBLIGATION_OUTLASTS_TIMEOUT).runs)
		puts("  failovers     not counted without server.roles.leader");
}

static void print_membership(const struct obligations *obligations)
{
	struct text text = {0};

	obligations_describe_requests(obligations, &text);
	if (text.size)
		printf("  membership    %s\n", text.bytes);
	free(text.bytes);
}

static void print_liveness(const char *label, const char *property, const struct fuzz *fuzz,
			   enum judge checker)
{
	printf("  %-13s %s checked in %" PRIu64 " of %" PRIu64 " run%s (%" PRIu64 "%%)\n", label,
	       property, fuzz->judged[checker], fuzz->runs, plural(fuzz->runs),
	       fuzz->judged[checker] * 100 / fuzz->runs);
}

void print_found(const struct fuzz_options *options, const struct fuzz *fuzz,
		 const char *other_build, bool verbose)
{
	print_findings(options, fuzz, false);
	print_headline(options, fuzz);
	print_examples(fuzz);
	print_saved(fuzz);
	if (other_build)
		printf("  build         %s (differs from this program or its plug-ins)\n",
		       other_build);
	printf("  operations    %" PRIu64 " of %" PRIu64 " succeeded\n", fuzz->answered,
	       fuzz->operations);
	if (fuzz->unserved && has_servers(options))
		printf("  unserved      %" PRIu64 " run%s had no successful operation before the heal\n",
		       fuzz->unserved, plural(fuzz->unserved));
	if (options->known || fuzz->cut_short)
		printf("  cut short     %" PRIu64 " of %" PRIu64 " run%s, by known findings\n",
		       fuzz->cut_short, fuzz->runs, plural(fuzz->runs));
	printf("  faults        %" PRIu64 " injected\n", fuzz->faults);
	print_failovers(&fuzz->obligations);
	print_membership(&fuzz->obligations);
	printf("  states        %" PRIu64 " abstract state%s", fuzz->situations,
	       plural(fuzz->situations));
	if (fuzz->runs > LATELY)
		printf(", %" PRIu64 " new in the last %d runs", fuzz->lately, LATELY);
	putchar('\n');
	if (fuzz->points)
		printf("  triggers      %" PRIu64 " seen, %" PRIu64 " hit by an aimed fault\n",
		       fuzz->points, fuzz->points_hit);
	print_coverage_points(options, fuzz, !other_build, verbose);
	print_checkers(fuzz, verbose);
	if (fuzz->runs && (fuzz->judged[JUDGE_LIVENESS] || !lacks_deadlines(options))) {
		print_liveness("liveness", "recovery after the heal", fuzz, JUDGE_LIVENESS);
		print_liveness("", "progress under faults", fuzz, JUDGE_PROGRESS);
	}
	if (verbose)
		obligations_print(stdout, &fuzz->obligations, fuzz->extent);
	print_conditions(fuzz, verbose);
	omissions_print(stdout, &fuzz->obligations, verbose);
	missing_evidence_print(stdout, options, fuzz);
	if (fuzz->too_slow[0])
		printf("  slow run      %s\n", fuzz->too_slow);
	if (fuzz->index[0])
		printf("  index         %s\n", fuzz->index);
	struct advice_topic topic = {0};
	const struct found *order[FINDINGS_MAX];

	for (unsigned i = 0, count = order_findings(fuzz, false, order); i < count; i++)
		rule_advice_offer(&topic,
				  order[i]->inconclusive ? STATUS_INCONCLUSIVE : STATUS_VIOLATED,
				  order[i]->key.id);
	for (const struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count; at++)
		if (fuzz_saved_status(options, at) != STATUS_HELD)
			rule_advice_offer(&topic, fuzz_saved_status(options, at),
					  at->state != SAVED_STILL_FAILING ? "not-replayed" : at->id);
	rule_advice_print_command(stdout, "  explain       ", topic.name, &fuzz->obligations);
	print_findings(options, fuzz, true);
}

/* Adds the case of a saved file, and returns its status. */
static int report_saved(struct reports *reports, const struct fuzz_options *options,
			const struct fuzz *fuzz, const struct saved_finding *saved)
{
	char *text = text_printf("%s: %s\n%s", saved_state_names[saved->state], saved->id, saved->message);
	enum case_outcome outcome = saved_state_passes(saved->state) ? CASE_HELD : CASE_SKIPPED;
	int status = fuzz_saved_status(options, saved);
	struct text_stream stream;
	struct found further;

	if (is_further(options, fuzz, saved, &further)) {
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
		char *text = passes ? finding_text(options, fuzz, finding)
				    : with_scenario(finding_text(options, fuzz, finding), finding);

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
