/* Findings, shrunk and filed: see filing.h. */
#include "sim/search/filing.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/external/external.h"
#include "sim/results/io/folder.h"
#include "sim/sampler/aim.h"
#include "sim/scenario/cost.h"
#include "sim/scenario/directory.h"
#include "sim/search/campaign.h"
#include "sim/search/database/database.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/child.h"

enum { SHRINKING_MS = 15000, QUICK_EVENTS_MAX = 50000 };
/* The trace of a longer run would take hundreds of megabytes. */
enum { TRACED_EVENTS_MAX = 1 << 20 };

static void name_finding(const struct fuzz_options *options, struct found *finding)
{
	const struct finding_key *key = &finding->key;

	snprintf(finding->path, sizeof(finding->path), "%s%s/%s-%s-%08x.yaml",
		 options->found[0] == '-' ? "./" : "", options->found, key->protocol, key->checker,
		 (unsigned)finding_hash(key->id));
}

static void write_world(FILE *out, const struct shrunk *shrunk, const char *text)
{
	if (shrunk)
		shrunk_write(out, shrunk);
	else
		scenario_text_save(out, text, NULL);
}

/* The folder beside a finding's file: found/x/ of found/x.yaml. */
static void folder_of(const struct found *finding, char folder[FINDING_PATH_MAX])
{
	snprintf(folder, FINDING_PATH_MAX, "%s", finding->path);
	*strrchr(folder, '.') = '\0';
}

/* What finds no place is told all the same. */
static bool write_finding(struct found *finding, const struct shrunk *shrunk, const char *text)
{
	struct folder place;
	FILE *file = file_begin(&place, finding->path);
	char folder[FINDING_PATH_MAX];

	if (file)
		write_world(file, shrunk, text);
	if (file && file_commit(&place, file)) {
		folder_of(finding, folder);
		folder_clear(folder); /* it was of a larger run of the same */
		return true;
	}
	complain_of("%s; printing the scenario instead:", place.error);
	write_world(stderr, shrunk, text);
	finding->path[0] = '\0';
	return false;
}

/* What is so much smaller that it takes the place of another. */
static bool is_less(unsigned steps, uint64_t events, unsigned than_steps, uint64_t than_events)
{
	return steps < than_steps || (steps == than_steps && 2 * events < than_events);
}

/* Is it convicted of that still? Of a run that ends its process, `ordeal run` can tell. */
static bool is_found_again(const struct fuzz_options *options, const struct scenario *scenario,
			   const struct found *finding, struct convicted *is)
{
	const struct campaign_options how = {.check_budget = options->check_budget};
	struct candidate candidate = {scenario_emit(scenario), .seeds = 1,
				      .check_budget = options->check_budget};
	bool found = trials(&candidate, 1, &TRIAL_UNLIMITED, finding->key.id, is) == 0;
	struct finding_key key;

	free(candidate.text);
	if (found || child_work_cancelled() || !(finding->died || external_user_code_loaded()))
		return found;
	const struct campaign *campaign = campaign_examine(scenario, scenario->first_seed, how);

	finding_of_run(scenario, &campaign->sample.result, &key);
	is->events = campaign->sample.result.events;
	is->violation = campaign->sample.result.check.first;
	return finding->died ? campaign->died : !strcmp(key.id, finding->key.id);
}

/* Renames a finding's file and folder to the first free names: found/x-before.yaml and
 * found/x-before/. Returns false after printing an error. */
static bool step_aside(const struct found *finding)
{
	struct folder place = {0};
	char folder[FINDING_PATH_MAX], before[FOLDER_BEFORE_MAX], file[FOLDER_BEFORE_MAX + 8];
	unsigned nth = 0;

	folder_of(finding, folder);
	do {
		folder_before(before, folder, ++nth);
		snprintf(file, sizeof(file), "%s.yaml", before);
	} while (access(file, F_OK) == 0 || access(before, F_OK) == 0);
	/* Another shard may have renamed them already. */
	if ((file_move(&place, finding->path, file) || errno == ENOENT) &&
	    (file_move(&place, folder, before) || errno == ENOENT))
		return true;
	complain_of("%s", place.error);
	return false;
}

/* What another search has filed there stays, if it is still convicted of that, and this is no less;
 * and steps aside, if it is not. */
static bool is_told_already(const struct fuzz_options *options, struct found *finding,
			    unsigned new_steps, uint64_t new_events)
{
	struct complaints complaints;
	struct stat file;
	struct convicted is = {0};

	if (stat(finding->path, &file) != 0 || !S_ISREG(file.st_mode))
		return false;
	struct scenario *there = scenario_read(finding->path, &complaints);
	bool same = there && is_found_again(options, there, finding, &is);
	unsigned steps = there ? steps_of(there) : 0;

	scenario_free(there);
	if (was_interrupted()) { /* A resumed search compares the two. */
		finding->steps = steps;
		return true;
	}
	if (!same && !step_aside(finding)) {
		finding->path[0] = '\0'; /* The earlier file must not be replaced. */
		return true;
	}
	if (!same || is_less(new_steps, new_events, steps, is.events))
		return false;
	finding->events = is.events;
	finding->steps = steps;
	if (!finding->inconclusive)
		memcpy(finding->sentence, is.violation.sentence, SENTENCE_MAX);
	return true;
}

/* Writes the results of found/x.yaml into found/x/. Returns false if they cannot be written. */
static bool illustrate(const struct fuzz_options *options, const struct found *finding)
{
	struct complaints complaints;
	struct scenario *scenario = scenario_read(finding->path, &complaints);

	if (!scenario) /* Another process has moved the file. */
		return true;
	char *place = copy_text(strrchr(finding->path, '/') + 1);
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);
	static struct campaign campaign;

	options->replay(out, finding->path, options->check_budget);
	char *replay = text_stream_close(&stream);

	*strrchr(place, '.') = '\0';
	scenario->plots = 1u << PLOT_MESSAGES;
	const struct campaign_options how = {.first = scenario->first_seed,
					     .last = scenario->first_seed,
					     .jobs = 1,
					     .check_budget = options->check_budget,
					     .out = options->found,
					     .place = place,
					     .replay = replay,
					     .program = "ordeal"};

	campaign_run(scenario, &how, &campaign);
	free(place);
	free(replay);
	scenario_free(scenario);
	return campaign.status != STATUS_UNUSABLE;
}

static enum judge judge_of(const struct found *finding)
{
	return (enum judge)judge_named(finding->key.checker, strlen(finding->key.checker));
}

static void remember(const struct fuzz_options *options, const struct found *finding)
{
	if (options->database) /* what fails will fail again, where it is seen */
		database_file(options->database, finding);
}

/* The world as it was drawn. */
static void file_world(const struct fuzz_options *options, struct scenario *frame,
		       struct found *finding)
{
	if (is_told_already(options, finding, UNTOLD, finding->events))
		return;
	if (!finding->inconclusive)
		expect_finding(frame, judge_of(finding));
	char *text = world_text(frame, finding->seed);

	finding->steps = UNTOLD;
	write_finding(finding, NULL, text);
	free(text);
}

static void file_shrunk(const struct fuzz_options *options, struct found *finding,
			const struct shrunk *shrunk, bool first)
{
	uint64_t events = shrunk->is.events;

	if (first)
		finding->whole = shrunk->whole;
	if (first ? is_told_already(options, finding, shrunk->steps, events)
		  : !is_less(shrunk->steps, events, finding->steps, finding->events))
		return;
	finding->events = events;
	finding->steps = shrunk->steps;
	finding->whole = shrunk->whole;
	memcpy(finding->sentence, shrunk->is.violation.sentence, SENTENCE_MAX);
	if (write_finding(finding, shrunk, NULL) && (!options->ends || wall_ms() < options->ends))
		illustrate(options, finding);
}

/* A search that is limited by --runs or --shrink-budget limits the work, so that its findings are
 * the same on every machine. So does a search of slow nodes, for which a fixed time could be too
 * short. Shrinking never takes more than half of the remaining --for. */
static struct shrink_options shrink_limits(const struct fuzz_options *options,
					   const struct found *finding)
{
	struct shrink_options how = {.jobs = options->jobs,
				     .ends = INT64_MAX,
				     .finding_id = finding->key.id,
				     .check_budget = options->check_budget,
				     .budget = options->shrink_budget};
	int64_t now = wall_ms();

	if (!how.budget && (options->runs || cluster_cost_of(options->frames[finding->frame]).slow))
		how.budget = SHRINK_BUDGET_AUTOMATIC;
	if (!how.budget)
		how.ends = now + SHRINKING_MS;
	if (options->ends && now + (options->ends - now) / 2 < how.ends)
		how.ends = now + (options->ends - now) / 2;
	return how;
}

bool file_finding(const struct fuzz_options *options, const struct scenario *aimed,
		  struct found *finding)
{
	const struct found before = *finding;
	struct scenario frame = *aimed;
	int64_t left = options->ends ? options->ends - wall_ms() : INT64_MAX;
	const struct shrink_options how = shrink_limits(options, finding);
	bool first = !finding->path[0];
	/* Without time, shrinking only lists the faults. A short run can afford that. */
	bool quick = first && !cluster_cost_of(&frame).slow && finding->events <= QUICK_EVENTS_MAX &&
		     !finding->uncounted && !child_work_cancelled();
	bool shrinks = !finding->inconclusive && (left > 0 || quick);
	/* Whoever has shrunk it was killed each time: so it is there, before anybody tries again.
	 */
	bool filed = first && finding->filed >= FILED_MOST;
	struct shrunk shrunk;

	if (!finding->runs && !finding->uncounted) { /* Earlier violations must not end its run. */
		frame.stop_on = checker_set_empty();
		if (judge_of(finding) < JUDGES)
			checker_set_add(&frame.stop_on, judge_of(finding));
	}
	finding->filed++;
	remember(options, finding);
	name_finding(options, finding);
	if (filed) {
		file_world(options, &frame, finding);
		remember(options, finding);
	}
	if (shrinks && finding->path[0] &&
	    shrink(&frame, aim_run_seed(&frame, finding->seed), &how, &shrunk)) {
		file_shrunk(options, finding, &shrunk, first && !filed);
		shrunk_free(&shrunk);
	} else if (first) {
		finding->whole = shrinks && !child_work_cancelled(); /* nobody can shrink it */
		if (!filed)
			file_world(options, &frame, finding);
	}
	/* Whoever goes on after an interrupt files it in peace. */
	remember(options, was_interrupted() ? &before : finding);
	return finding->path[0] != '\0';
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
	if (finding->path[0] && !finding->known && !finding->died &&
	    finding->events <= TRACED_EVENTS_MAX && !child_work_cancelled() &&
	    !has_results(finding))
		return illustrate(options, finding);
	return true;
}
