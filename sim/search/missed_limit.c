/* See missed_limit.h. */
#include "sim/search/missed_limit.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/run/written.h"
#include "sim/scenario/reader.h"
#include "sim/search/batch.h"
#include "sim/search/perform.h"

struct limit_search {
	const char *path;
	struct missed_limit *result;
	unsigned expectation; /* The index of the missed one, or EXPECTATIONS_MAX at first. */
	unsigned chunk;       /* A candidate lacks this many faults; 0 for the changes of a link. */
	unsigned first;       /* The edit of the batch's first run. */
	size_t found;         /* The run that has missed the limit, or SIZE_MAX. */
	const char *text;     /* The scenario that the candidates change. */
};

enum { LINK_EDITS = 4 };

static struct scenario *parse_own(const struct limit_search *search, const char *text)
{
	return memory_checked(
		scenario_parse(search->path, text, strlen(text), &(struct complaints){0}));
}

static probability_t *accident_of(struct scenario *scenario, unsigned edit)
{
	struct link_setup *link = &scenario->link;

	return (probability_t *[LINK_EDITS]){&link->loss, &link->duplicate, &link->reorder,
					     &link->corrupt}[edit];
}

/* Returns the text after an edit, which the caller frees. */
static char *edited_text(const struct limit_search *search, unsigned edit)
{
	struct scenario *scenario = parse_own(search, search->text), copy = *scenario;
	struct fault *kept = array_new(copy.fault_count + 1, sizeof(*kept));

	copy.faults = kept;
	copy.fault_count = 0;
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (!search->chunk || i / search->chunk != edit)
			kept[copy.fault_count++] = scenario->faults[i];
	if (!search->chunk)
		*accident_of(&copy, edit) = 0;
	copy.has_default_warmup = copy.has_default_duration = false; /* Faults move the defaults. */
	char *text = scenario_emit(&copy);

	free(kept);
	scenario_free(scenario);
	return text;
}

static struct scenario *describe_edit(void *context, size_t run, uint64_t *seed)
{
	const struct limit_search *search = context;
	char *text = edited_text(search, search->first + (unsigned)run);
	struct scenario *scenario = scenario_parse(search->path, text, strlen(text),
						   &(struct complaints){0});

	*seed = search->result->seed;
	free(text);
	return memory_checked(scenario);
}

static struct scenario *describe_seed(void *context, size_t run, uint64_t *seed)
{
	const struct limit_search *search = context;

	*seed = search->result->seed + run;
	return parse_own(search, search->text);
}

/* A scenario can also expect that some run misses a limit. */
static bool is_limit(const struct scenario *scenario, unsigned index)
{
	const struct expectation *expect = &scenario->expect[index];

	return expect->kind == EXPECT_VIOLATION
		       ? expect->of >= JUDGES
		       : expect->kind >= EXPECT_AVAILABILITY && expect->kind <= EXPECT_LIMIT;
}

/* Returns false if the run has missed the limit, so that the batch ends. */
static bool receive_judgement(void *context, size_t run, const struct run_record *record)
{
	struct limit_search *search = context;
	struct scenario *scenario = parse_own(search, search->text);

	for (unsigned i = 0; i < scenario->expectation_count && search->found == SIZE_MAX; i++) {
		const bool is_hunted = scenario->expect[i].kind == EXPECT_VIOLATION;

		if (!is_limit(scenario, i) || record->died || record->result.verdict == VIOLATED ||
		    record->judgement.outcome[i] != (is_hunted ? MET : UNMET) ||
		    (search->expectation != EXPECTATIONS_MAX && search->expectation != i))
			continue;
		search->expectation = i;
		search->found = run;
		memcpy(search->result->reason, record->judgement.why[i], REASON_MAX);
	}
	scenario_free(scenario);
	return search->found == SIZE_MAX;
}

/* Sends the scenario with the faults that its nemeses have sampled. */
static void send_written(int to, void *context)
{
	const struct limit_search *search = context;
	struct scenario *scenario = parse_own(search, search->text);
	struct theatre *theatre = memory_checked(theatre_open(ARENA_BASE));
	struct run_result *result = array_new(1, sizeof(*result));

	run_scenario(theatre, scenario, &(struct run_options){.seed = search->result->seed},
		     result);
	char *text = scenario_written(theatre_world(theatre), theatre_scenario(theatre),
				      search->result->seed);
	const size_t size = strlen(text) + 1;

	if (child_tell(to, &size, sizeof(size)))
		child_tell(to, text, size);
	free(text);
	free(result);
	theatre_close(theatre);
	scenario_free(scenario);
}

/* Returns NULL if the work was cancelled. */
static char *written_text(struct limit_search *search)
{
	struct child child;
	size_t size = 0;

	child_start_or_exit(&child, send_written, search);
	char *text = child_read(&child, &size, sizeof(size)) == HEARD ? array_new(size, 1) : NULL;

	if (text && child_read(&child, text, size) != HEARD) {
		free(text);
		text = NULL;
	}
	child_kill(&child);
	return text;
}

static unsigned count_edits(const struct limit_search *search)
{
	struct scenario *scenario = parse_own(search, search->text);
	const unsigned faults = scenario->fault_count;

	scenario_free(scenario);
	return search->chunk ? (faults + search->chunk - 1) / search->chunk : LINK_EDITS;
}

/* Keeps each edit after which the limit is still missed. Returns true if the text has changed. */
static bool try_edits(struct limit_search *search, struct batch *batch, unsigned chunk)
{
	bool has_changed = false;

	search->chunk = chunk;
	for (search->first = 0; search->first < count_edits(search);) {
		search->found = SIZE_MAX;
		batch->count = count_edits(search) - search->first;
		if (!batch_perform(batch) || search->found == SIZE_MAX)
			break;
		search->first += (unsigned)search->found;
		char *text = edited_text(search, search->first);

		has_changed |= strcmp(text, search->text) != 0;
		free(search->result->text);
		search->text = search->result->text = text;
		search->first += !chunk;
	}
	return has_changed;
}

bool missed_limit_shrink(const struct scenario *scenario, uint64_t first, uint64_t last,
			 const struct shrink_options *options, struct missed_limit *result)
{
	char *original = scenario_emit(scenario);
	struct limit_search search = {scenario->path, result, EXPECTATIONS_MAX, .found = SIZE_MAX,
				      .text = original};
	struct batch batch = {last - first + 1, options->limits,   &search,
			      describe_seed,    receive_judgement, 0};
	bool has_limit = false;

	*result = (struct missed_limit){.seed = first};
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		has_limit |= is_limit(scenario, i);
	if (has_limit && batch_perform(&batch) && search.found != SIZE_MAX) {
		result->seed += search.found;
		result->text = written_text(&search);
	}
	free(original);
	if (!result->text)
		return false;
	search.text = result->text;
	search.chunk = 1;
	batch.describe = describe_edit;
	child_set_deadline(options->ends == INT64_MAX ? 0 : options->ends);
	for (unsigned chunk = count_edits(&search) / 2; chunk > 1; chunk /= 2)
		try_edits(&search, &batch, chunk);
	for (bool has_changed = true; has_changed;) {
		has_changed = try_edits(&search, &batch, 1);
		has_changed |= try_edits(&search, &batch, 0);
	}
	result->is_minimal = !child_work_cancelled();
	child_set_deadline(0);
	return true;
}
