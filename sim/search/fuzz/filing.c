/* Findings, shrunk and filed: see filing.h. */
#include "sim/search/fuzz/filing.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/cut.h"
#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/regression/nearby.h"
#include "sim/results/io/folder.h"
#include "sim/results/io/replacement.h"
#include "sim/results/trace/causes.h"
#include "sim/run/experiments/reuse.h"
#include "sim/run/verdict/policy.h"
#include "sim/sampler/aim.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/directory.h"
#include "sim/search/campaign.h"
#include "sim/search/database/database.h"
#include "sim/search/fuzz/circumstances.h"
#include "sim/search/fuzz/examples.h"
#include "sim/search/fuzz/origin.h"
#include "sim/search/fuzz/same_outage.h"
#include "sim/search/replay/saved.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/child.h"

enum { SHRINKING_MS = 15000, QUICK_EVENTS_MAX = 50000 };
enum { NOT_MINIMIZED = UNTOLD + 1 }; /* A value of `steps`. */
/* The trace of a longer run would take hundreds of megabytes. */
enum { TRACED_EVENTS_MAX = 1 << 20 };

/* Sets the path of the finding to the `nth` file name of its ID, from 1. */
static void name_finding(const struct fuzz_options *options, struct found *finding, unsigned nth)
{
	const struct finding_key *key = &finding->key;
	char suffix[16] = "";

	if (nth > 1)
		snprintf(suffix, sizeof(suffix), "-%u", nth);
	snprintf(finding->path, sizeof(finding->path), "%s%s/%s-%s-%08x%s.yaml",
		 options->found[0] == '-' ? "./" : "", options->found, key->protocol, key->checker,
		 (unsigned)finding_hash(key->id), suffix);
}

static void write_world(FILE *out, const struct found *finding, const struct shrunk *shrunk,
			const char *text)
{
	if (shrunk) {
		shrunk_write(out, shrunk);
	} else {
		fprintf(out, "# Finding: %s\n", finding->key.id);
		fputs("# Run `ordeal run` on this file for a report, or `ordeal shrink` to reduce it.\n",
		      out);
		scenario_text_save(out, text, NULL);
	}
}

/* The folder beside a finding's file: found/x/ of found/x.yaml. */
static void folder_of(const struct found *finding, char folder[FINDING_PATH_MAX])
{
	snprintf(folder, FINDING_PATH_MAX, "%s", finding->path);
	if (strrchr(folder, '.'))
		*strrchr(folder, '.') = '\0';
}

/* What finds no place is told all the same. */
static bool write_finding(struct found *finding, const struct shrunk *shrunk, const char *text)
{
	struct folder place;
	FILE *file = file_begin(&place, finding->path);
	char folder[FINDING_PATH_MAX];

	if (file)
		write_world(file, finding, shrunk, text);
	if (file && file_commit(&place, file)) {
		folder_of(finding, folder);
		replacement_retire_all(folder,
				       SCENARIO_MEMBERS); /* it was of a larger run of the same */
		return true;
	}
	complain_of("%s; printing the scenario instead:", place.error);
	write_world(stderr, finding, shrunk, text);
	finding->path[0] = '\0';
	return false;
}

/* What is so much smaller that it takes the place of another. */
static bool is_less(unsigned steps, uint64_t events, unsigned than_steps, uint64_t than_events)
{
	return steps < than_steps || (steps == than_steps && 2 * events < than_events);
}

/* Returns true if the folder `tests` has a finding with the name of this missing file. A copy of
 * the new file would overwrite that test. */
static bool was_used(const char *path)
{
	char *test = text_printf("tests%s", strrchr(path, '/'));
	bool used = access(test, F_OK) == 0;

	free(test);
	return used;
}

/* Replaces `*text` with the text to save. A minimized run has its frame and its original work. */
static void add_origin(const struct fuzz_options *options, const struct found *finding,
		       const struct scenario *aimed, uint64_t run_work, char **text)
{
	char *bare = *text, *original = NULL;

	if (aimed) {
		struct scenario frame = *aimed;

		frame.regression.states_options = true;
		original = world_text(&frame, finding->seed);
	}
	*text = origin_record(bare, finding->key.id,
			      &(struct origin){options->frames[finding->frame],
					       finding->frame < options->file_count, options->set,
					       original, run_work});
	free(original);
	free(bare);
}

/* Reports the file of an earlier search in place of the finding's own scenario. */
static void adopt(struct found *finding, const struct saved_replay *earlier)
{
	finding->events = earlier->events;
	finding->steps = earlier->steps;
	finding->filed = FILED_MOST; /* A smaller run must not replace this file. */
	finding->needs[0] = '\0';    /* They belong to the discarded scenario. */
	if (!finding->inconclusive && earlier->saved.message[0])
		memcpy(finding->sentence, earlier->saved.message, SENTENCE_MAX);
}

/* A database error fails the next call too, which reports it. */
static void remember(const struct fuzz_options *options, const struct fuzz *fuzz,
		     const struct found *finding)
{
	database_store_saved(options->database, fuzz);
	if (options->database && !finding->borrowed)
		database_file(options->database, finding);
}

/* Saves the scenario `text`, which is that of `shrunk` unless this is NULL. It replaces only the
 * finding's own file. Returns false if it adopts an earlier file instead, or after an error, which
 * leaves the path empty. */
static bool save(const struct fuzz_options *options, struct fuzz *fuzz, struct found *finding,
		 const struct shrunk *shrunk, const char *text)
{
	const struct found own = *finding;
	struct saved_replay earlier;
	struct stat file;

	examples_forget(options, fuzz, own.path);
	/* A printed path stays valid. That of a resumed search comes from its database. */
	if (!own.repeats && path_below(options->found, own.path) && saved_is_finding(own.path))
		return write_finding(finding, shrunk, text);
	for (unsigned nth = 1;; nth++) {
		name_finding(options, finding, nth);
		bool exists = stat(finding->path, &file) == 0 && S_ISREG(file.st_mode);

		if (exists ? path_is_same_file(finding->path, own.path) : !was_used(finding->path))
			break;
		if (!exists || !saved_is_alike(finding->path, text, shrunk != NULL))
			continue;
		saved_replay(options, finding->path,
			     fuzz_count_saved(fuzz, finding, SAVED_NOT_REPLAYED) ? REPLAY_TRACED
										 : REPLAY_PLAIN,
			     &earlier);
		if (earlier.saved.state != SAVED_STILL_FAILING ||
		    strcmp(earlier.saved.id, finding->key.id) != 0 ||
		    finding->key.restart != earlier.restart ||
		    is_less(finding->steps, finding->events, earlier.steps, earlier.events))
			continue;
		adopt(finding, &earlier);
		if (own.repeats && own.path[0])
			filing_delete(own.path);
		return false;
	}
	examples_forget(options, fuzz, finding->path); /* The user may have deleted such a file. */
	/* After a kill, a resumed search must not take the new file for that of an earlier search.
	 */
	if (strcmp(finding->path, own.path) != 0)
		remember(options, fuzz, finding);
	return write_finding(finding, shrunk, text);
}

/* Replaces `needs` in a verdict.json, where a single run lists all its circumstances. `keys` are
 * those that minimization has just tested. Without them, it copies those of the verdict `earlier`.
 */
static void record_needs(const char *path, const char *keys, const json_t *earlier)
{
	struct folder place;
	json_t *verdict = json_load_file(path, JSON_ALLOW_NUL, NULL);
	FILE *file = verdict ? result_file_begin(&place, path) : NULL;

	if (file) {
		if (keys)
			causes_keep_needed(json_object_get(verdict, "needs"), keys);
		else
			json_object_set(verdict, "needs", json_object_get(earlier, "needs"));
		json_dumpf(verdict, file, JSON_INDENT(2) | JSON_REAL_PRECISION(6));
		fputc('\n', file);
	}
	if (verdict && !(file && file_commit(&place, file)))
		complain_of("%s", place.error);
	json_decref(verdict);
}

/* The caller frees the path. */
static char *verdict_path(const char *folder, uint64_t seed)
{
	return text_printf("%s/seed-%" PRIu64 "/verdict.json", folder, seed);
}

/* Traces one run of found/x.yaml into found/x/. Returns false if the results cannot be written. */
static bool trace_run(const struct fuzz_options *options, const struct found *finding,
		      struct scenario *scenario, uint64_t seed, const struct violation *violation)
{
	const uint64_t fingerprint = finding->limit_fingerprint;
	char folder[FINDING_PATH_MAX];
	struct text_stream stream;
	static struct campaign campaign;

	folder_of(finding, folder);
	options->replay(text_stream_open(&stream), finding->path, &options->limits);
	char *replay = text_stream_close(&stream), *slash = strrchr(folder, '/');
	const struct campaign_options how = {
		.first = seed,
		.last = seed,
		.limits = options->limits,
		.prior = {fingerprint ? finding->events : 0, fingerprint, true},
		.confirmed = violation,
		.out = folder,
		.place = slash + 1,
		.replay = replay,
		.logs_progress = true,
		.program = "ordeal"};

	*slash = '\0';
	scenario->plots = 1u << PLOT_MESSAGES;
	reuse_allow(true);
	campaign_run(scenario, &how, &campaign);
	reuse_allow(false);
	free(replay);
	return campaign.status != STATUS_UNUSABLE;
}

/* Writes the results of the finding's file. `violation` is that of its run, or NULL if unknown. */
static bool illustrate(const struct fuzz_options *options, const struct found *finding,
		       const struct violation *violation)
{
	struct scenario *scenario = scenario_read(finding->path, &(struct complaints){0});
	char folder[FINDING_PATH_MAX];

	if (!scenario) /* Another process has moved the file. */
		return true;
	folder_of(finding, folder);
	const bool written = trace_run(options, finding, scenario, scenario->first_seed, violation);
	char *path = verdict_path(folder, scenario->first_seed);

	record_needs(path, finding->needs, NULL);
	free(path);
	scenario_free(scenario);
	return written;
}

void filing_renew_results(const struct fuzz_options *options, const char *file,
			  struct scenario *scenario, uint64_t seed, const struct run_result *result)
{
	struct found finding = {0};
	char folder[FINDING_PATH_MAX];

	cut_format(finding.path, FINDING_PATH_MAX, "%s", file);
	folder_of(&finding, folder);
	char *path = verdict_path(folder, seed);
	json_t *earlier = json_load_file(path, JSON_ALLOW_NUL, NULL);
	const bool is_same_run = strtoull(json_get_text_or(earlier, "fingerprint", ""), NULL, 16) ==
				 result->fingerprint;

	if (!is_same_run)
		replacement_retire_all(folder, SCENARIO_MEMBERS);
	if (result->check.violated &&
	    trace_run(options, &finding, scenario, seed, &result->check.first) && is_same_run)
		record_needs(path, NULL, earlier);
	json_decref(earlier);
	free(path);
}

static enum judge judge_of(const struct found *finding)
{
	return (enum judge)judge_named(finding->key.checker, strlen(finding->key.checker));
}

/* Returns the frame in which the finding's run reports that finding. */
static struct scenario frame_for(const struct scenario *aimed, const struct found *finding)
{
	struct scenario frame = *aimed;

	if (!finding->runs && !finding->uncounted) { /* Earlier violations must not end its run. */
		frame.stop_on = checker_set_empty();
		if (judge_of(finding) < JUDGES)
			checker_set_add(&frame.stop_on, judge_of(finding));
	}
	return frame;
}

void filing_save(const struct fuzz_options *options, struct fuzz *fuzz,
		 const struct scenario *aimed, struct found *finding)
{
	struct scenario frame = frame_for(aimed, finding);

	assert(!finding->path[0]);
	if (!finding->inconclusive) {
		expect_finding(&frame, judge_of(finding));
		policy_excuse_slowness(&frame);
	}
	char *text = world_text(&frame, finding->seed);

	if (!finding->inconclusive && judge_of(finding) < JUDGES) {
		char *sampled = text;

		text = shrink_regression_text(sampled, finding->key.id, NULL);
		free(sampled);
	}
	add_origin(options, finding, NULL, 0, &text);
	finding->steps = finding->inconclusive ? UNTOLD : NOT_MINIMIZED;
	finding->filed = 0;
	finding->whole = false;
	finding->repeats = !save(options, fuzz, finding, NULL, text) && finding->path[0];
	finding->borrowed = finding->repeats && !finding->inconclusive;
	free(text);
	remember(options, fuzz, finding);
	if (!finding->path[0])
		fuzz->status = STATUS_UNUSABLE;
	else if (options->announce)
		options->announce(options->announcements, finding);
}

bool filing_is_pending(const struct found *finding)
{
	return finding->borrowed || !finding->filed ||
	       (finding->steps == NOT_MINIMIZED && finding->filed < FILED_MOST);
}

static void take_size(struct found *finding, const struct shrunk *shrunk)
{
	finding->events = shrunk->is.events;
	finding->steps = shrunk->steps;
	finding->whole = shrunk->whole;
	finding->key.restart = shrunk->is.violation.restart;
	static_assert(sizeof(finding->needs) == sizeof(shrunk->needs), "no key is cut");
	memcpy(finding->needs, shrunk->needs, sizeof(finding->needs));
	memcpy(finding->sentence, shrunk->is.violation.sentence, SENTENCE_MAX);
}

/* Saves the minimized scenario with its results. Returns true if it has written a file. */
static bool file_shrunk(const struct fuzz_options *options, struct fuzz *fuzz,
			struct found *finding, const struct shrunk *shrunk)
{
	take_size(finding, shrunk);
	bool written = save(options, fuzz, finding, shrunk, shrunk->text);

	if (written && !child_work_cancelled())
		illustrate(options, finding, &shrunk->is.violation);
	return written;
}

/* A plug-in may be far slower than its work suggests, so a search that only --for limits also
 * limits the time of a minimization. */
static struct shrink_options shrink_limits(const struct fuzz_options *options,
					   const struct found *finding, int64_t ends)
{
	struct shrink_options how = {.ends = ends,
				     .finding_id = finding->key.id,
				     .limits = options->limits,
				     .budget = options->shrink_budget,
				     .robust = true};
	int64_t now = wall_ms();

	if (how.budget)
		return how;
	how.budget = SHRINK_BUDGET_AUTOMATIC;
	if (!options->runs && !cluster_cost_of(options->frames[finding->frame]).slow && now + SHRINKING_MS < ends)
		how.ends = now + SHRINKING_MS;
	return how;
}

/* Returns the budget of a later finding, or of a further example. A short search gives them
 * little, so that it fails sooner. Returns 0 for no special limit. */
static uint64_t later_budget(const struct fuzz_options *options, const struct scenario *frame)
{
	enum { PER_RUN = 2, LEAST = 1000, LEAST_SLOW = 2000 };
	const uint64_t least = cluster_cost_of(frame).slow ? LEAST_SLOW : LEAST;

	if (options->shrink_budget || !options->runs ||
	    options->runs >= SHRINK_BUDGET_USUAL / PER_RUN || frame->traits.costly_runs)
		return 0;
	return PER_RUN * options->runs > least ? PER_RUN * options->runs : least;
}

static bool is_first_finding(const struct fuzz *fuzz, const struct found *finding)
{
	for (const struct found *each = fuzz->findings; each < finding; each++)
		if (!each->known && !each->inconclusive)
			return false;
	return true;
}

/* Even without a candidate, a minimization repeats its run a few times. A cheap run can afford that. */
static bool exceeds_budget(const struct scenario *frame, const struct found *finding, uint64_t budget)
{
	enum { CHEAP_MS = 250, NANOSECONDS_PER_MS = 1000000 };
	const struct cluster_cost cost = cluster_cost_of(frame);
	const nanoseconds ms = cluster_cost_run(&cost, finding->events, 0, 0) / NANOSECONDS_PER_MS;

	return ms > CHEAP_MS && (uint64_t)ms > budget;
}

void filing_minimize(const struct fuzz_options *options, struct fuzz *fuzz,
		     const struct scenario *aimed, struct found *finding, int64_t ends)
{
	const struct scenario frame = frame_for(aimed, finding);
	struct shrink_options how = shrink_limits(options, finding, ends);
	const unsigned finished = filing_is_pending(finding) ? 0 : finding->filed;
	/* Without time, shrinking only lists the faults. A short run can afford that. */
	const bool quick = !finished && !cluster_cost_of(&frame).slow &&
			   finding->events <= QUICK_EVENTS_MAX && !finding->uncounted;
	bool owns_file = !finding->borrowed;
	struct shrunk shrunk;
	const uint64_t reduced = is_first_finding(fuzz, finding) ? 0 : later_budget(options, &frame);

	if (reduced)
		how.budget = reduced;
	if (finished ? !finding->work_left : exceeds_budget(&frame, finding, how.budget))
		return;
	how.has_successors = examples_apply_to(finding) && !reduced;
	how.work_left = finished ? finding->work_left : 0;
	finding->filed++;
	if (finished || finding->steps == NOT_MINIMIZED) /* It counts even if it is killed. */
		remember(options, fuzz, finding);
	const bool tries = (quick || wall_ms() < ends) && !child_work_cancelled();
	const bool has_result = tries && same_outage_shrink(fuzz, &frame, finding, &how, &shrunk);

	/* The earlier file is better than an unfinished attempt that is no smaller. */
	const bool improves = has_result &&
			      (is_less(shrunk.steps, shrunk.is.events, finding->steps, finding->events) ||
			       (!finished && (owns_file || !child_work_cancelled())));

	finding->borrowed = false;
	finding->filed = owns_file || improves ? finished + 1 : FILED_MOST;
	if (improves) {
		add_origin(options, finding, &frame, shrunk.was.work, &shrunk.text);
		if (!owns_file)
			finding->path[0] = '\0';
		owns_file = file_shrunk(options, fuzz, finding, &shrunk);
	} else if (finding->steps == NOT_MINIMIZED && tries && !child_work_cancelled()) {
		finding->steps = UNTOLD;
		finding->whole = true; /* Its run does not repeat, or it kills the process. */
	}
	if (has_result) {
		finding->work_left = reduced && !shrunk.whole ? 0 : shrunk.work_left;
		database_store_budget(options->database, finding);
		shrunk_free(&shrunk);
	}
	if (was_interrupted() && owns_file) /* A resumed search repeats a first attempt. */
		finding->filed = finished;
	if (!finding->path[0])
		fuzz->status = STATUS_UNUSABLE;
	remember(options, fuzz, finding);
}

/* Returns true if the file, which another search or shard has saved, is the same example. */
static bool is_same_example(const struct fuzz_options *options, const char *path,
			    const struct finding_example *example, const char *text)
{
	struct finding_example other = *example;

	cut_format(other.path, FINDING_PATH_MAX, "%s", path);
	return saved_is_alike(path, text, true) &&
	       circumstances_measure(&other, NULL, &options->limits) &&
	       memcmp(&other.needs, &example->needs, sizeof(other.needs)) == 0;
}

static bool is_listed_as_saved(const struct fuzz *fuzz, const char *path)
{
	for (unsigned i = 0; i < fuzz->saved_count; i++)
		if (strcmp(fuzz->saved[i].path, path) == 0)
			return true;
	return false;
}

/* Sets run->path to the example's file. It stays empty after an error, or if the ID has enough. */
static void save_example(const struct fuzz_options *options, struct fuzz *fuzz, struct found *run,
			 const struct finding_example *example, const struct shrunk *shrunk)
{
	struct saved_finding saved = {.state = SAVED_NEW};
	unsigned nth = 0;

	do
		name_finding(options, run, ++nth);
	while (access(run->path, F_OK) == 0
		       ? !is_same_example(options, run->path, example, shrunk->text)
		       : was_used(run->path));
	const bool exists = access(run->path, F_OK) == 0;
	const unsigned files = fuzz_count_saved(fuzz, run, SAVED_STILL_FAILING) +
			       fuzz_count_saved(fuzz, run, SAVED_NEW);

	if (!exists && (files >= EXAMPLES_PER_ID_MAX || child_work_cancelled())) {
		run->path[0] = '\0';
		return;
	}
	/* A killed search may have left a file that its database lacks. */
	if (exists ? options->shards > 1 || is_listed_as_saved(fuzz, run->path)
		   : !write_finding(run, shrunk, NULL))
		return;
	memcpy(saved.path, run->path, FINDING_PATH_MAX);
	memcpy(saved.id, run->key.id, FINDING_ID_MAX);
	memcpy(saved.message, shrunk->is.violation.sentence, SENTENCE_MAX);
	fuzz_add_saved(options, fuzz, &saved);
	database_store_saved(options->database, fuzz);
	if (options->database)
		database_keep(options->database);
	take_size(run, shrunk);
	if (!exists)
		illustrate(options, run, &shrunk->is.violation);
}

void filing_add_example(const struct fuzz_options *options, struct fuzz *fuzz,
			const struct scenario *aimed, struct found *finding, struct found run,
			const struct example_faults *rivals, int64_t ends)
{
	struct shrink_options how = shrink_limits(options, &run, ends);
	struct finding_example attempt = {0};
	struct shrunk shrunk;
	bool is_explained = false;

	assert(!run.path[0] && finding->work_left);
	memcpy(attempt.id, run.key.id, FINDING_ID_MAX);
	struct finding_example example = attempt;

	const uint64_t most = EXAMPLES_PER_ID_MAX * later_budget(options, aimed) * TRIAL_UNIT_WORK;

	how.work_left = most && most < finding->work_left ? most : finding->work_left;
	how.examples = rivals->kinds;
	how.example_count = rivals->count;
	if (!child_work_cancelled() &&
	    shrink(aimed, aim_run_seed(aimed, run.seed), &how, &shrunk)) {
		is_explained = shrunk.is_explained;
		how.work_left = shrunk.work_left;
		/* After a short minimization, only other faults show that this is another bug. */
		const bool may_differ = !is_explained && (shrunk.whole || !most || rivals->count);

		if (may_differ && circumstances_measure(&example, shrunk.text, &options->limits) &&
		    !examples_have(fuzz, example.id, &example.needs)) {
			add_origin(options, &run, aimed, shrunk.was.work, &shrunk.text);
			save_example(options, fuzz, &run, &example, &shrunk);
		}
		shrunk_free(&shrunk);
	}
	if (!run.path[0] && child_work_cancelled())
		return;
	finding->work_left = how.work_left;
	finding->tried_runs++;
	database_store_budget(options->database, finding);
	memcpy(example.path, run.path, FINDING_PATH_MAX);
	if (!is_explained)
		examples_add(options, fuzz, run.path[0] ? &example : &attempt);
}

void filing_save_replayed(const struct fuzz_options *options, const struct scenario *from,
			  const struct scenario *scenario, struct found *finding)
{
	struct scenario *nearby = nearby_new(scenario, finding->seed);
	struct scenario run = nearby ? *nearby : *scenario;
	unsigned nth = 0;

	expect_finding(&run, judge_of(finding));
	char *bare = scenario_emit(&run);
	char *test = shrink_regression_text(bare, finding->key.id, NULL);
	char *text = origin_record(test, finding->key.id, &(struct origin){.scenario = from});

	do
		name_finding(options, finding, ++nth);
	while (access(finding->path, F_OK) == 0 || was_used(finding->path));
	finding->steps = NOT_MINIMIZED;
	write_finding(finding, NULL, text);
	free(text);
	free(test);
	free(bare);
	nearby_free(nearby);
}

void filing_minimize_replayed(const struct fuzz_options *options, const struct scenario *from,
			      const struct scenario *scenario, struct found *finding)
{
	const struct shrink_options how = shrink_limits(options, finding, INT64_MAX);
	struct shrunk shrunk;

	if (shrink(scenario, finding->seed, &how, &shrunk)) {
		char *bare = shrunk.text;

		shrunk.text = origin_record(bare, finding->key.id, &(struct origin){.scenario = from});
		take_size(finding, &shrunk);
		write_finding(finding, &shrunk, NULL);
		shrunk_free(&shrunk);
		free(bare);
	}
	filing_add_results(options, finding);
}

/* Removes the link `latest` beside the file `path` if its target no longer exists. */
static void remove_dangling_latest(const char *path)
{
	const char *slash = strrchr(path, '/');
	char *link = text_printf("%.*slatest", slash ? (int)(slash + 1 - path) : 0, path);
	struct stat status;
	const bool is_link = lstat(link, &status) == 0 && S_ISLNK(status.st_mode);

	if (is_link && stat(link, &status) != 0 && errno == ENOENT)
		unlink(link);
	free(link);
}

bool filing_delete(const char *path)
{
	struct found finding = {0};
	char folder[FINDING_PATH_MAX];

	if (unlink(path) != 0 && errno != ENOENT) {
		complain_of("warning: cannot delete %s: %s", path, strerror(errno));
		return false;
	}
	cut_format(finding.path, FINDING_PATH_MAX, "%s", path);
	folder_of(&finding, folder);
	replacement_retire_all(folder, SCENARIO_MEMBERS);
	remove_dangling_latest(path);
	return true;
}

static bool has_results(const struct found *finding)
{
	char folder[FINDING_PATH_MAX];
	bool found = false;

	folder_of(finding, folder);
	DIR *directory = opendir(folder);

	if (!directory)
		return false;
	for (const struct dirent *entry; !found && (entry = readdir(directory));)
		found = !strncmp(entry->d_name, "seed-", strlen("seed-"));
	closedir(directory);
	return found;
}

bool filing_add_results(const struct fuzz_options *options, const struct found *finding)
{
	if (finding->path[0] && !finding->known && !finding->died && !finding->repeats_once &&
	    finding->events <= TRACED_EVENTS_MAX && !child_work_cancelled() &&
	    !has_results(finding))
		return illustrate(options, finding, NULL);
	return true;
}
