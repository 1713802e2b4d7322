/* See saved.h. */
#include "sim/search/replay/saved.h"

#include <assert.h>
#include <dirent.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/base/cut.h"
#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/file_kind.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/regression/source.h"
#include "sim/search/base_failure.h"
#include "sim/search/fuzz/filing.h"
#include "sim/search/replay/adapt.h"
#include "sim/search/replay/regression_test.h"
#include "sim/search/replay/wider.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"

#define HEX4     "[0-9a-f][0-9a-f][0-9a-f][0-9a-f]"
#define NAME_END "-" HEX4 HEX4 "?(-+([0-9])).yaml"

/* Reads the ID in the header comment. Up to release 1.4.0, only minimized findings have one. */
static bool read_header(const char *path, struct finding_key *key)
{
	struct input file;
	char id[FINDING_ID_MAX];

	if (file_is_stream(path) || !input_read(path, FILE_MAX, &file))
		return false;
	const char *line = strstr(file.text, "# Finding: ");
	bool found = line && sscanf(line, "# Finding: %255s", id) == 1;

	free(file.text);
	return found && finding_key_parse(key, id);
}

bool saved_is_finding(const char *path)
{
	struct finding_key key;

	return !fnmatch("*" NAME_END, path, FNM_EXTMATCH) || read_header(path, &key);
}

/* Returns true if the search has the protocol with at least these planted bugs. */
static bool is_fuzzed(const struct fuzz_options *options, const struct cluster_group *group)
{
	for (unsigned f = 0; f < options->frame_count; f++)
		for (unsigned g = 0; g < options->frames[f]->group_count; g++) {
			const struct cluster_group *own = &options->frames[f]->groups[g];
			bool covers = !strcmp(own->protocol->name, group->protocol->name);

			for (unsigned word = 0; word < BUG_WORDS; word++)
				covers &= !(group->bugs[word] & ~own->bugs[word]);
			if (covers)
				return true;
		}
	return false;
}

static enum saved_state state_of(const struct campaign *campaign, bool fails)
{
	/* A file that expects a planted bug has STATUS_VIOLATED without a violation. */
	const bool passes = !campaign->unknown && (campaign->status == STATUS_HELD ||
						   campaign->status == STATUS_VIOLATED);

	if (fails)
		return SAVED_STILL_FAILING;
	if (!passes)
		return SAVED_NOT_REPLAYED;
	return campaign->tolerated.excluded[0] ? SAVED_EXCLUDED : SAVED_NOT_REPRODUCED;
}

static bool was_inconclusive(const struct saved_finding *saved)
{
	return strstr(saved->id, "/" FINDING_INCONCLUSIVE "/") ||
	       strstr(strrchr(saved->path, '/'), "-" FINDING_INCONCLUSIVE "-");
}

static bool runs_protocol_of(const struct scenario *scenario, const struct finding_key *finding)
{
	struct finding_key key;

	for (unsigned g = 0; g < scenario->group_count; g++) {
		finding_key_set(&key, scenario->groups[g].protocol->name, "", "", "");
		if (strcmp(key.protocol, finding->protocol) == 0)
			return true;
	}
	return false;
}

/* Classifies a replay whose last run has the finding `other` in place of its own. */
static void classify_other(const struct scenario *scenario, const struct campaign *campaign,
			   const struct finding_key *other, struct known_findings *known,
			   struct saved_replay *out)
{
	const struct run_result *result = &campaign->sample.result;
	struct saved_finding *saved = &out->saved;
	struct finding_key own = {0};

	saved->state = SAVED_BLOCKED;
	if (known_match(known, other)) {
		cut_format(saved->message, SENTENCE_MAX,
			   "a known finding fails its runs first (%s); list %s as known, or delete "
			   "the file",
			   other->id, saved->id);
		return;
	}
	finding_key_parse(&own, saved->id);
	/* The command may now start another system, which the file's cluster need not fit. */
	if (!runs_protocol_of(scenario, &own)) {
		cut_format(
			saved->message, SENTENCE_MAX,
			"it was saved for %s, and now fails with %s; delete it if that is another "
			"system",
			own.protocol, other->id);
		return;
	}
	out->other = (struct found){*other, .seed = campaign->first, .events = result->events};
	memcpy(out->other.sentence, result->check.first.sentence, SENTENCE_MAX);
	/* With the same rule, it may be the old bug after an edit, such as a reworded assertion. */
	if (campaign->nearby.reached > campaign->nearby.other_violations &&
	    strcmp(own.rule, other->rule) != 0)
		saved->state = SAVED_NOT_REPRODUCED;
	cut_format(saved->message, SENTENCE_MAX, "its replay fails with another finding: %s",
		   other->id);
}

/* A replay that crashes the simulator says nothing about the file's finding, so it gets the ID that
 * a search gives such a run. One that was killed has no verdict. */
static void classify_death(const struct scenario *scenario, const struct campaign *campaign,
			   struct saved_finding *saved)
{
	char rule[FINDING_NAME_MAX];
	struct finding_key key;

	if (campaign->status != STATUS_DEFECT)
		return;
	snprintf(rule, sizeof(rule), "signal-%d", campaign->sample.died);
	finding_key_set(&key, asked_group(scenario)->protocol->name, FINDING_DIED, rule, "");
	memcpy(saved->id, key.id, FINDING_ID_MAX);
	saved->state = SAVED_STILL_FAILING;
	cut_format(saved->message, SENTENCE_MAX,
		   "its replay crashes Ordeal; please report this file");
}

static void classify(const struct scenario *scenario, const struct campaign *campaign,
		     struct known_findings *known, struct saved_replay *out)
{
	const struct run_result *result = &campaign->sample.result;
	const struct check_result *check = &result->check;
	struct saved_finding *saved = &out->saved;
	struct finding_key was = {0}, now;

	if (campaign->died) {
		classify_death(scenario, campaign, saved);
		return;
	}
	if (regression_test_met_base(campaign)) {
		saved->state = SAVED_NOT_REPRODUCED;
		cut_format(saved->message, SENTENCE_MAX,
			   "the base's own finding fails its runs first: %s",
			   campaign->tolerated.known[0].id);
		return;
	}
	if (regression_test_met_other(saved->id, scenario, result, &now)) {
		classify_other(scenario, campaign, &now, known, out);
		return;
	}
	finding_key_parse(&was, saved->id);
	finding_of_run(scenario, result, &now);
	const bool secondary = check->violated && was.id[0] &&
			       strcmp(was.checker, now.checker) != 0;
	const bool fails = check->violated || (now.id[0] && was_inconclusive(saved));

	saved->state = state_of(campaign, fails);
	out->events = result->events;
	out->restart = now.restart;
	out->is_settled = saved->state == SAVED_NOT_REPRODUCED && !scenario->base.is_missing &&
			  !campaign->tolerated.known_count &&
			  campaign->nearby.other_violations <= campaign->nearby.reached;
	if (saved->state == SAVED_EXCLUDED) {
		cut_format(saved->message, SENTENCE_MAX, "%s (%s)",
			   scenario->base.is_missing ? "this finding is not tested"
						     : "the fault model now excludes this finding",
			   campaign->tolerated.excluded);
		return;
	}
	if (!fails && campaign->tolerated.known_count)
		cut_format(saved->message, SENTENCE_MAX, "a wider run has the known finding %s",
			   campaign->tolerated.known[0].id);
	if (secondary || !now.id[0])
		return;
	cut_format(saved->message, SENTENCE_MAX, "%s",
		   check->violated ? check->first.sentence : result->reason);
	if (fails)
		memcpy(saved->id, now.id, FINDING_ID_MAX);
}

struct replay_request {
	const struct fuzz_options *options;
	enum replay_depth depth;
	struct saved_replay result;
};

/* Returns the name of the search's base, or NULL. */
static const char *base_name(const struct fuzz_options *options)
{
	for (unsigned f = 0; f < options->frame_count; f++)
		if (options->frames[f]->base.versions && options->frames[f]->base.name)
			return options->frames[f]->base.name;
	return NULL;
}

/* Reads the file in a child process. Returns NULL if it is invalid. */
static struct scenario *read_isolated(const struct fuzz_options *options, const char *path)
{
	if (!base_name(options))
		base_ignore_recorded();
	external_isolate_errors();
	plugin_refuse_named();
	return scenario_read(path, &(struct complaints){0});
}

static void replay_in_child(int to, void *context)
{
	struct replay_request *request = context;
	const struct fuzz_options *options = request->options;
	struct saved_replay *out = &request->result;
	struct campaign_options how = {.replay = "",
				       .limits = options->limits,
				       .excuses_base = true,
				       .passes_excused = !was_inconclusive(&out->saved)};
	struct scenario *scenario = read_isolated(options, out->saved.path), *wider = NULL;
	static struct campaign campaign;

	for (unsigned g = 0; scenario && g < scenario->group_count; g++)
		out->other_system |= !is_fuzzed(options, &scenario->groups[g]);
	out->is_valid = scenario != NULL;
	out->is_server = scenario && scenario->server;
	if (scenario && !out->other_system) {
		adapt_finding(&scenario, &(struct setting_list){0}, &how);
		if (request->depth != REPLAY_WIDE)
			scenario->regression.origin.wider_budget = 0;
		/* A search reports any safety violation that it meets. */
		scenario->regression.origin.strict |= request->depth == REPLAY_WIDE;
		how.first = how.last = scenario->first_seed;
		wider = regression_test_run(scenario, &how, &(struct setting_list){0},
					    options->known, &campaign);
	}
	assert(scenario || !campaign.runs);
	if (campaign.runs && !child_work_cancelled()) {
		classify(wider ? wider : scenario, &campaign, options->known, out);
		out->steps = steps_of(scenario);
		if (request->depth != REPLAY_PLAIN && out->saved.state == SAVED_STILL_FAILING)
			filing_renew_results(options, out->saved.path, wider ? wider : scenario,
					     campaign.first, &campaign.sample.result);
	}
	scenario_free(wider);
	scenario_free(scenario);
	child_tell(to, out, sizeof(*out));
}

void saved_replay(const struct fuzz_options *options, const char *path, enum replay_depth depth,
		  struct saved_replay *out)
{
	struct replay_request request = {options, depth, {.saved.state = SAVED_NOT_REPLAYED}};
	struct child child = {0};
	struct finding_key key;

	assert(strchr(path, '/'));
	cut_format(request.result.saved.path, FINDING_PATH_MAX, "%s", path);
	if (read_header(path, &key))
		memcpy(request.result.saved.id, key.id, FINDING_ID_MAX);
	char *label = text_printf("replaying %s", path);

	progress_task_begin(label);
	if (child_work_cancelled() || !child_start(&child, replay_in_child, &request) ||
	    child_read(&child, out, sizeof(*out)) != HEARD)
		*out = request.result;
	child_kill(&child);
	progress_task_end();
	free(label);
	if (out->saved.state == SAVED_NOT_REPLAYED && !out->saved.message[0])
		cut_format(out->saved.message, SENTENCE_MAX, "%s",
			   was_interrupted() ? "the search was interrupted"
					     : "there is no verdict; `ordeal run` shows why");
}

struct base_request {
	const struct fuzz_options *options;
	const char *path;
	struct finding_key finding;
};

/* A finding with upgrades was tested on the base when it was found or replayed. */
static void test_base_in_child(int to, void *context)
{
	const struct base_request *request = context;
	struct scenario *scenario = read_isolated(request->options, request->path);
	bool fails = scenario && !base_is_used(scenario);

	if (fails && !scenario->base.name)
		scenario->base.name = copy_text(base_name(request->options));
	fails = fails &&
		base_failure_is_shared(scenario, &request->finding, &request->options->limits);
	scenario_free(scenario);
	child_tell(to, &fails, sizeof(fails));
}

bool saved_fails_on_base(const struct fuzz_options *options, const char *path, const char *id)
{
	struct base_request request = {.options = options, .path = path};
	struct child child = {0};
	bool fails = false;

	if (!base_name(options) || !finding_key_parse(&request.finding, id) ||
	    child_work_cancelled())
		return false;
	progress_task_begin("testing the base alone");
	const bool is_heard = child_start(&child, test_base_in_child, &request) &&
			      child_read(&child, &fails, sizeof(fails)) == HEARD;

	child_kill(&child);
	progress_task_end();
	return is_heard && fails;
}

static bool names_fuzzed_protocol(const struct fuzz_options *options, const char *name)
{
	char pattern[FINDING_NAME_MAX + sizeof("-*" NAME_END)];
	struct finding_key key;

	for (unsigned f = 0; f < options->frame_count; f++)
		for (unsigned g = 0; g < options->frames[f]->group_count; g++) {
			finding_key_set(&key, options->frames[f]->groups[g].protocol->name, "", "",
					"");
			snprintf(pattern, sizeof(pattern), "%s-*" NAME_END, key.protocol);
			if (!fnmatch(pattern, name, FNM_EXTMATCH))
				return true;
		}
	return false;
}

enum relation {
	UNRELATED,
	MAYBE_RENAMED, /* It belongs to the search if a loaded plug-in can run it. */
	SAME_FILES,    /* It has the search's scenario, program or plug-in. */
	SOURCE_MISSING
};

/* Relates a finding under another protocol name to the search. Reading it as a scenario would
 * start its program, which may belong to another project. */
static enum relation relation_of(const struct fuzz_options *options, const char *path)
{
	struct input file;

	if (!input_read(path, FILE_MAX, &file))
		return UNRELATED;
	struct node *root = tree_read(file.text, file.size, &(struct complaints){0});
	const struct node *exec = tree_find(tree_find(root, "cluster"), "exec");
	char *source = source_path(root, path);
	const bool in_process = !exec && !tree_find(root, "server") &&
				!tree_find(root, "maelstrom");
	const struct node *plugins = tree_find(root, "plugins");
	bool related = false;

	if (plugin_path(0) && plugins && plugins->count == 1 && plugins->first->text) {
		char *directory = directory_choose(root, path);
		char *plugin = path_join(directory, plugins->first->text);

		related = in_process && path_is_same_file(plugin, plugin_path(0));
		free(plugin);
		free(directory);
	}
	for (unsigned f = 0; f < options->frame_count; f++) {
		const struct scenario *frame = options->frames[f];

		related |= source && !external_selected() && path_is_same_file(source, frame->path);
		related |= exec && exec->text && frame->groups[0].exec &&
			   !strcmp(exec->text, frame->groups[0].exec);
	}
	const enum relation relation = related                               ? SAME_FILES
				       : plugin_path(0) && in_process        ? MAYBE_RENAMED
				       : source && access(source, F_OK) != 0 ? SOURCE_MISSING
									     : UNRELATED;

	free(source);
	tree_free(root);
	free(file.text);
	return relation;
}

/* A finding also counts if the user has renamed its file, or if it cannot run after a rename of its
 * system. Returns whether the file belongs to the search. */
static bool replay_file(const struct fuzz_options *options, const char *path,
			struct saved_replay *out)
{
	struct saved_replay replay = {.saved.state = SAVED_NOT_REPLAYED};
	struct finding_key key = {0};
	const bool counts = !fnmatch("!(*-before?(-+([0-9]))).yaml", path, FNM_EXTMATCH) &&
			    read_header(path, &key);
	char usual[FINDING_PATH_MAX];

	if (!counts && fnmatch("*" NAME_END, path, FNM_EXTMATCH))
		return false;
	cut_format(usual, sizeof(usual), "%s-%s-00000000.yaml", key.protocol, key.checker);
	const bool named = names_fuzzed_protocol(options, strrchr(path, '/') + 1) ||
			   (counts && names_fuzzed_protocol(options, usual));
	const enum relation relation = named ? SAME_FILES : relation_of(options, path);

	if (relation == SOURCE_MISSING) {
		cut_format(replay.saved.path, FINDING_PATH_MAX, "%s", path);
		memcpy(replay.saved.id, key.id, FINDING_ID_MAX);
		cut_format(replay.saved.message, SENTENCE_MAX,
			   "its scenario is gone; correct regression.source, or delete the file");
	} else if (relation != UNRELATED) {
		saved_replay(options, path, REPLAY_WIDE, &replay);
	}
	if (counts && !named && relation == SAME_FILES && replay.is_server)
		replay.other_system = false; /* The search's scenario has replaced its system. */
	*out = replay;
	if (!replay.other_system &&
	    (named || replay.is_valid || (counts && relation >= SAME_FILES)))
		return access(path, F_OK) == 0; /* Another shard may have deleted it. */
	if (counts && !named)
		complain_of("warning: %s is a finding of another system, and is not replayed",
			    path);
	return false;
}

/* Sends the other finding of a replay after saving it, and again after minimizing it. */
static void save_other_in_child(int to, void *context)
{
	struct replay_request *request = context;
	const struct fuzz_options *options = request->options;
	struct found *other = &request->result.other;
	struct scenario *from = read_isolated(options, request->result.saved.path);

	if (!from)
		return;
	adapt_finding(&from, &(struct setting_list){0},
		      &(struct campaign_options){.limits = options->limits});
	struct scenario *wider = wider_scenario(from, other->seed, &(struct setting_list){0});

	filing_save_replayed(options, from, wider ? wider : from, other);
	if (child_tell(to, other, sizeof(*other)) && other->path[0]) {
		filing_minimize_replayed(options, from, wider ? wider : from, other);
		child_tell(to, other, sizeof(*other));
	}
	scenario_free(wider);
	scenario_free(from);
}

/* Makes the other finding of a replay a new finding, unless a file has it already. */
static void save_other(const struct fuzz_options *options, struct fuzz *fuzz,
		       const struct saved_replay *replay)
{
	struct replay_request request = {options, REPLAY_WIDE, *replay};
	struct found other = replay->other, minimized;
	struct child child = {0};

	if (fuzz_count_saved(fuzz, &other, SAVED_NEW) ||
	    fuzz_count_saved(fuzz, &other, SAVED_STILL_FAILING))
		return;
	const bool is_saved = child_start(&child, save_other_in_child, &request) &&
			      child_read(&child, &other, sizeof(other)) == HEARD && other.path[0];

	if (is_saved && options->announce)
		options->announce(options->announcements, &other);
	if (is_saved && child_read(&child, &minimized, sizeof(minimized)) == HEARD &&
	    minimized.path[0])
		other = minimized;
	child_kill(&child);
	if (!is_saved) {
		complain_of("%s also fails with %s, which was not saved; `ordeal run` reports it",
			    replay->saved.path, replay->other.key.id);
		fuzz->status = gravest(fuzz->status, STATUS_VIOLATED);
		return;
	}
	struct saved_finding saved = {.state = SAVED_NEW,
				      .has_size = true,
				      .events = other.events,
				      .steps = other.steps,
				      .whole = other.whole};

	memcpy(saved.path, other.path, FINDING_PATH_MAX);
	memcpy(saved.id, other.key.id, FINDING_ID_MAX);
	memcpy(saved.message, other.sentence, SENTENCE_MAX);
	fuzz_add_saved(options, fuzz, &saved);
}

/* Appends the paths of the folder's entries, each with its null byte. A shard saves its findings in
 * a folder with a number as its name, so the entries of such folders count too. */
static void list_files(const char *folder, bool with_shards, struct text *paths)
{
	struct dirent **entries = NULL;
	const int count = scandir(folder, &entries, NULL, versionsort);
	char path[FINDING_PATH_MAX];

	for (int i = 0; i < count; free(entries[i++])) {
		cut_format(path, sizeof(path), "%s%s/%s", folder[0] == '-' ? "./" : "", folder,
			   entries[i]->d_name);
		if (with_shards && !fnmatch("+([0-9])", entries[i]->d_name, FNM_EXTMATCH))
			list_files(path, false, paths);
		else
			text_append(paths, path, strlen(path) + 1);
	}
	free(entries);
}

/* A folder with a number as its name may also be a user's archive, so its files stay. */
static bool may_prune(const struct fuzz_options *options, const char *path)
{
	const char *folder = strstr(path, options->found);

	assert(folder);
	return options->prune_saved && !strchr(folder + strlen(options->found) + 1, '/');
}

void saved_replay_all(const struct fuzz_options *options, struct fuzz *fuzz)
{
	enum { NOTICEABLE_MS = 10000 };
	int64_t settled_ms = 0;
	struct text paths = {0};
	struct saved_replay *replays = NULL, replay;
	size_t replay_count = 0;

	list_files(options->found, true, &paths);
	for (size_t at = 0; at < paths.size; at += strlen(paths.bytes + at) + 1) {
		const char *path = paths.bytes + at;
		const int64_t began = wall_ms();

		if (file_is_stream(path) || !replay_file(options, path, &replay))
			continue;
		fuzz_add_saved(options, fuzz, &replay.saved);
		settled_ms += replay.is_settled ? wall_ms() - began : 0;
		if (may_prune(options, path) && replay.is_settled && filing_delete(path))
			complain_of("deleted %s (%s)", path, saved_state_names[replay.saved.state]);
		if (!replay.other.key.id[0])
			continue;
		replays = array_reserve(replays, replay_count, 1, sizeof(*replays));
		replays[replay_count++] = replay;
	}
	if (settled_ms >= NOTICEABLE_MS && !options->prune_saved)
		complain_of("note: replaying the findings that now pass took %d s; --prune-saved "
			    "deletes them, which avoids that next time",
			    (int)(settled_ms / 1000));
	/* Only now is it known which findings have a file that still fails. */
	for (size_t i = 0; i < replay_count; i++)
		save_other(options, fuzz, &replays[i]);
	free(replays);
	free(paths.bytes);
}

/* Hashes the values of the keys that match the pattern `keys`, at any depth and in any order. */
static uint64_t hash_values(const struct node *node, const char *keys, bool selected)
{
	uint64_t sum = selected && node->kind == NODE_TEXT ? finding_hash(node->text) : 0;

	for (const struct node *item = node->first; item; item = item->next)
		if (!item->value)
			sum += hash_values(item, keys, selected);
		else if (strcmp(item->text, "regression") != 0)
			sum += finding_hash(item->text) *
			       hash_values(item->value, keys,
					   selected || !fnmatch(keys, item->text, FNM_EXTMATCH));
	return sum;
}

static bool has_fault(const struct node *root, unsigned kind)
{
	const struct node *list = tree_find(root, "faults"), *fault = list ? list->first : NULL;

	while (fault && !tree_key(fault, fault_name(kind)))
		fault = fault->next;
	return fault != NULL;
}

bool saved_is_alike(const char *path, const char *text, bool minimized)
{
	const char *keys = minimized ? "@(bugs|protocol|exec|server|maelstrom|options)"
				     : "@(bugs|protocol|exec|command|vars|files|env)";
	struct complaints ignored = {0};
	struct node *a = scenario_read_tree(path, &ignored);
	struct node *b = tree_read(text, strlen(text), &ignored);

	source_follow(a, path, &(struct setting_list){0}, &ignored);
	bool alike = a && b && hash_values(a, keys, false) == hash_values(b, keys, false);

	for (unsigned kind = 0; alike && minimized && kind < FAULT_KINDS; kind++)
		alike = has_fault(a, kind) == has_fault(b, kind);
	tree_free(a);
	tree_free(b);
	return alike;
}
