/* See examples.h. */
#include "sim/search/fuzz/examples.h"

#include <string.h>

#include "sim/base/cut.h"
#include "sim/scenario/cost.h"
#include "sim/search/database/database.h"
#include "sim/search/fuzz/circumstances.h"
#include "sim/search/shrink/trial.h"
#include "sim/search/workers/child.h"

/* EXAMPLES_PER_ID_MAX for slow nodes. */
enum { PER_ID_SLOW_MAX = 3 };

bool examples_apply_to(const struct found *finding)
{
	return finding->path[0] && !finding->known && !finding->inconclusive && !finding->died &&
	       strcmp(finding->key.checker, judges[JUDGE_PROTOCOL_CRASHED].name) != 0 &&
	       !is_divergence(finding->key.id);
}

void examples_add(const struct fuzz_options *options, struct fuzz *fuzz,
		  const struct finding_example *example)
{
	if (fuzz->example_count < EXAMPLES_MAX)
		fuzz->examples[fuzz->example_count++] = *example;
	database_store_examples(options->database, fuzz);
}

void examples_forget(const struct fuzz_options *options, struct fuzz *fuzz, const char *path)
{
	unsigned kept = 0;

	for (unsigned i = 0; i < fuzz->example_count; i++)
		if (!path[0] || strcmp(fuzz->examples[i].path, path) != 0)
			fuzz->examples[kept++] = fuzz->examples[i];
	if (kept == fuzz->example_count)
		return;
	fuzz->example_count = kept;
	database_store_examples(options->database, fuzz);
}

static void list_file(const struct fuzz_options *options, struct fuzz *fuzz, const char *id,
		      const char *path)
{
	for (unsigned i = 0; i < fuzz->example_count; i++)
		if (strcmp(fuzz->examples[i].path, path) == 0)
			return;
	struct finding_example example = {.needs.faults = UINT64_MAX}; /* No run meets these. */

	cut_format(example.id, sizeof(example.id), "%s", id);
	cut_format(example.path, sizeof(example.path), "%s", path);
	if (fuzz->example_count < EXAMPLES_MAX &&
	    (circumstances_measure(&example, NULL, &options->limits) || !child_work_cancelled()))
		examples_add(options, fuzz, &example);
}

void examples_list_files(const struct fuzz_options *options, struct fuzz *fuzz,
			 const struct found *finding)
{
	assert(examples_apply_to(finding));
	list_file(options, fuzz, finding->key.id, finding->path);
	for (unsigned i = 0; i < fuzz->saved_count; i++) {
		const struct saved_finding *saved = &fuzz->saved[i];

		if ((saved->state == SAVED_NEW || saved->state == SAVED_STILL_FAILING) &&
		    strcmp(saved->id, finding->key.id) == 0)
			list_file(options, fuzz, saved->id, saved->path);
	}
}

/* Returns true if the run has the example's settings, and has broken the same guard or none. */
static bool is_comparable(const struct circumstances *run, const struct finding_example *example)
{
	return example->description[0] && !(example->needs.settings & ~run->settings) &&
	       example->needs.guard == run->guard;
}

bool examples_want(const struct fuzz_options *options, struct fuzz *fuzz,
		   const struct found *finding, const struct circumstances *run,
		   struct example_faults *rivals)
{
	const bool slow = cluster_cost_of(options->frames[finding->frame]).slow;
	unsigned count = 0, repeats = 0;

	rivals->count = 0;
	if (!examples_apply_to(finding) || !finding->work_left ||
	    finding->tried_runs >= EXAMPLES_TRIED_MAX)
		return false;
	/* Earlier searches' files do not count, so that a repeated search tries the same runs. */
	list_file(options, fuzz, finding->key.id, finding->path);
	for (unsigned i = 0; i < fuzz->example_count; i++) {
		const struct finding_example *example = &fuzz->examples[i];
		const uint64_t faults = example->needs.faults;

		if (strcmp(example->id, finding->key.id) != 0)
			continue;
		/* If not even the finding's own file fails again, nothing can be compared. */
		if (!example->description[0] && strcmp(example->path, finding->path) == 0)
			return false;
		count += example->description[0] && fuzz_example_is_distinct(fuzz, example);
		repeats += !example->description[0];
		if (!is_comparable(run, example))
			continue;
		/* A run that lacks one of the faults is more promising, and gets the last tries. */
		if (faults && !(faults & ~run->faults) &&
		    finding->tried_runs >= EXAMPLES_TRIED_MAX / 2)
			return false;
		if (faults)
			rivals->kinds[rivals->count++] = faults;
		else if (!run->faults)
			return false;
	}
	const unsigned limit = slow ? PER_ID_SLOW_MAX : EXAMPLES_PER_ID_MAX;

	return count < limit && repeats < limit && fuzz->example_count < EXAMPLES_MAX;
}

bool examples_have(const struct fuzz *fuzz, const char *id, const struct circumstances *needs)
{
	for (unsigned i = 0; i < fuzz->example_count; i++)
		if (fuzz->examples[i].path[0] && strcmp(fuzz->examples[i].id, id) == 0 &&
		    memcmp(&fuzz->examples[i].needs, needs, sizeof(*needs)) == 0)
			return true;
	return false;
}
