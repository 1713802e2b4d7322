/* See fuzz_base.h. */
#include "sim/search/fuzz/fuzz_base.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/base/compare.h"
#include "sim/base/encoding.h"
#include "sim/base/status.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/reader.h"
#include "sim/search/base_failure.h"
#include "sim/search/replay/saved.h"
#include "sim/world/groups/declarations.h"

#define NAME_SUFFIX "-upgrades"

/* ---- Frames ---------------------------------------------------------------------------------- */

static bool survives_restarts(const struct scenario *frame)
{
	for (unsigned i = 0; i < frame->group_count; i++)
		if (!declarations_resolve(frame->groups[i].protocol,
					  group_options(&frame->groups[i]))
			     .survives.survives_restart)
			return false;
	return true;
}

/* Its own name gives it other samples than those of the original. */
static struct scenario *with_upgrades(const struct scenario *frame)
{
	struct scenario *copy = array_new(1, sizeof(*copy));

	*copy = *frame;
	copy->name = text_printf("%.*s" NAME_SUFFIX,
				 text_prefix(frame->name, SCENARIO_NAME_MAX - strlen(NAME_SUFFIX)),
				 frame->name);
	copy->known_crashes = frame->known_crashes ? copy_text(frame->known_crashes) : NULL;
	copy->base.is_sampled = true;
	scenario_rehash(copy);
	return copy;
}

bool fuzz_base_add_frames(struct fuzz_options *options, struct scenario *frames[FRAMES_MAX])
{
	const unsigned stated = options->frame_count;
	bool lacks_restarts = false;

	for (unsigned i = stated; i-- > 0;) {
		if (!frames[i]->base.versions || base_is_used(frames[i]))
			continue;
		if (!survives_restarts(frames[i])) {
			lacks_restarts = true;
			continue;
		}
		if (options->frame_count == FRAMES_MAX) {
			complain_of(
				"too many files and protocols; accepted with a base: at most %d",
				FRAMES_MAX / 2);
			return false;
		}
		memmove(&frames[i + 1], &frames[i],
			(options->frame_count++ - i) * sizeof(struct scenario *));
		frames[i + 1] = with_upgrades(frames[i]);
		options->file_count += i < options->file_count;
	}
	if (lacks_restarts)
		complain_of("warning: a cluster that does not survive restarts gets no upgrades");
	if (stated)
		options->runs += (options->runs * (options->frame_count - stated) + stated - 1) /
				 stated;
	return true;
}

uint64_t fuzz_base_count_runs(const struct fuzz_options *options, uint64_t runs)
{
	uint64_t count = 0;

	/* The frames of a shard's runs repeat after `frame_count` of them. */
	for (uint64_t nth = 0; nth < options->frame_count && nth < runs; nth++)
		if (base_failure_is_possible(
			    fuzz_run_frame(options, options->shard + nth * options->shards)))
			count += (runs - nth - 1) / options->frame_count + 1;
	return count;
}

void fuzz_base_add_evidence(struct obligations *sum, const struct obligations *run)
{
	struct obligations upgrades = {.count = 1,
				       .list = {obligations_total(run, OBLIGATION_NODE_UPGRADED)}};

	if (upgrades.list[0].runs)
		obligations_add(sum, &upgrades);
}

/* ---- Failures -------------------------------------------------------------------------------- */

static bool is_mixed_failure(const struct fuzzing *at, const struct fuzz_report *report)
{
	return report->failure_count &&
	       base_failure_is_possible(fuzz_run_frame(at->options, report->run));
}

static bool is_known_of_base(const struct fuzzing *at, struct finding_key key)
{
	finding_attribute_to_base(&key);
	return !fuzz_rounds_is_new(at, &key);
}

void fuzz_base_recognize(const struct fuzzing *at, struct fuzz_report *report, bool is_brief)
{
	if (!is_mixed_failure(at, report))
		return;
	report->failure_count = 1;
	if (is_brief && is_known_of_base(at, report->failures[0].key))
		finding_attribute_to_base(&report->failures[0].key);
}

bool fuzz_base_attribute(struct fuzzing *at, struct fuzz_report *report, bool is_brief)
{
	const struct fuzz_options *options = at->options;
	struct finding_key *key = &report->failures[0].key;

	fuzz_base_recognize(at, report, is_brief);
	if (!is_mixed_failure(at, report) || !fuzz_rounds_is_new(at, key) ||
	    known_match(options->known, key))
		return true;
	progress_end(&at->progress);
	child_set_deadline(0);
	if (base_failure_occurs(&(struct base_failure_query){
		    aiming_frame(at->aiming, report->run), fuzz_run_seed(options, report->run), key,
		    options->limits, is_brief, is_known_of_base(at, *key), &at->base_evidence}))
		finding_attribute_to_base(key);
	const bool is_decided = !child_work_cancelled();

	child_set_deadline(options->ends ? greater(options->ends, wall_ms()) + FUZZ_GRACE_MS : 0);
	return is_decided;
}

void fuzz_base_test_findings(const struct fuzz_options *options, struct fuzz *fuzz)
{
	child_set_deadline(0);
	for (struct found *at = fuzz->findings; at < fuzz->findings + fuzz->finding_count; at++) {
		const bool is_violation = !at->inconclusive && !at->died;
		const bool needs_replay = is_violation && !at->known && at->path[0];

		at->is_in_base = needs_replay && saved_fails_on_base(options, at->path, at->key.id);
		at->known |= at->is_in_base && options->only_new;
	}
	for (struct saved_finding *at = fuzz->saved; at < fuzz->saved + fuzz->saved_count; at++) {
		at->is_in_base = fuzz_saved_status(at) == STATUS_VIOLATED &&
				 saved_fails_on_base(options, at->path, at->id);
		at->known |= at->is_in_base && options->only_new;
	}
}
