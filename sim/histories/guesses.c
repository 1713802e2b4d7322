/* See guesses.h. */
#include "sim/histories/guesses.h"

#include <assert.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/histories/models/history_model.h"
#include "sim/histories/models/version_shapes.h"

/* Checks the history under another model. Returns false if its operations do not fit that model. */
static bool check_as(struct room *room, const struct file_check *checked,
		     const struct file_check_options *options,
		     const struct alternative_found *found, enum legality *legality)
{
	struct file_check *other = memory_checked(calloc(1, sizeof(*other)));
	struct file_check_error error;

	other->path = checked->path;
	other->recording = checked->recording; /* Borrowed. */
	other->recording.permits = found->permits;
	if (other->recording.plain_calls &&
	    !history_model_of(found->subject.model)->family->has_versions) {
		other->recording.calls = other->recording.plain_calls;
		versions_ignore(&other->recording);
	}
	other->subject = found->subject;
	other->verdict_only = true;
	const bool fits = file_check_judge(room, other, options, &error);

	*legality = fits ? file_check_verdict(other).legality : ILLEGAL;
	other->recording = (struct recording){0};
	file_check_free(other);
	free(other);
	return fits;
}

static bool passes_as(struct room *room, const struct file_check *checked,
		      const struct file_check_options *options,
		      const struct alternative_found *found)
{
	enum legality legality;

	return check_as(room, checked, options, found, &legality) && legality == LEGAL;
}

/* Replaces the model and the result by those of a model that the history is known to violate. */
static void adopt(struct room *room, struct file_check *checked,
		  const struct file_check_options *options, const struct subject *subject)
{
	struct file_check_error error;

	if (checked->recording.versioned)
		versions_restore(&checked->recording);
	checked->subject = *subject;
	const bool fits = file_check_judge(room, checked, options, &error);

	assert(fits);
	assert(file_check_verdict(checked).legality == ILLEGAL);
}

/* ---- Rivals ---------------------------------------------------------------------------------- */

static bool has_nil_value(const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++) {
		const struct datum *told = &recording->calls[i].told;

		if (recording->calls[i].answer != ANSWER_OK || !is_transaction(told))
			continue;
		for (uint32_t m = 0; m < told->size; m++)
			if (told->items[m].items[2].kind == DATUM_NIL)
				return true;
	}
	return false;
}

/* Finds a model that fits as well as the guessed one, and rejects some histories that the guess
 * accepts. Returns the assumption that only the guess makes, or NULL if it has no rival. */
static const char *find_rival(const struct file_check *checked, struct subject *rival)
{
	const struct recording *recording = &checked->recording;
	const struct subject *guess = &checked->subject;
	const struct history_model *row = history_model_of(guess->model);

	if (row->rival)
		return row->rival(recording, rival);
	if (guess->model || guess->workload)
		return NULL;
	subject_named(transaction_models[TRANSACTION_RW_REGISTER], rival);
	if (checked->anomalies.assumed_writes)
		return "the history omits writes";
	if (guess->transactions == TRANSACTION_MULTI_REGISTER && !checked->start_given &&
	    has_nil_value(recording))
		return "nil and 0 are the same value";
	return NULL;
}

static bool yield_to_rival(struct room *room, struct file_check *checked,
			   const struct file_check_options *options)
{
	struct alternative_found guess = {.subject = checked->subject, .passes = true}, rival = {0};
	enum legality legality;

	guess.assumption = find_rival(checked, &rival.subject);
	if (!guess.assumption || !check_as(room, checked, options, &rival, &legality) ||
	    legality != ILLEGAL)
		return false;
	if (file_check_verdict(checked).legality == LEGAL)
		checked->other_models[checked->other_model_count++] = guess;
	adopt(room, checked, options, &rival.subject);
	return true;
}

/* ---- Alternatives ---------------------------------------------------------------------------- */

/* Finds the fewest permits with which the history passes, up to one for each process. */
static bool find_permits(struct room *room, const struct file_check *checked,
			 const struct file_check_options *options, struct alternative_found *found)
{
	enum { PERMITS_TRIED = 8 };
	uint64_t too_few = 1, enough = checked->recording.processes;

	found->permits = enough;
	if (enough <= too_few || !passes_as(room, checked, options, found)) {
		/* A refused acquire shows that all permits were held, so fewer may pass. */
		for (found->permits = 2; found->permits < enough && found->permits <= PERMITS_TRIED;
		     found->permits++)
			if (passes_as(room, checked, options, found))
				return true;
		return false;
	}
	while (enough - too_few > 1) {
		found->permits = too_few + (enough - too_few) / 2;
		*(passes_as(room, checked, options, found) ? &enough : &too_few) = found->permits;
	}
	found->permits = enough;
	return true;
}

static bool has_decrements(const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++)
		if (recording->calls[i].asked.kind == DATUM_NUMBER &&
		    recording->calls[i].asked.number < 0)
			return true;
	return false;
}

static bool is_worth_trying(const struct file_check *checked, const struct subject *other)
{
	const struct transactions_finding *finding = &checked->anomalies;

	if (other->may_overdraw) /* Allowing overdrafts helps only if they are the one anomaly. */
		return finding->found_count == 1 && finding->found[0].kind == ANOMALY_OVERDRAWN;
	if (history_model_of(other->model)->permits ==
	    PERMITS_REQUIRED) /* It takes several checks. */
		return !checked->other_model_count;
	if (other->workload && checked->subject.model == &model_counter)
		return has_decrements(&checked->recording) ==
		       (other->workload == &checker_of_pn_counter);
	return true;
}

/* If the guess is undecided, the violation of a model that it implies decides it. */
static void try_alternatives(struct room *room, struct file_check *checked,
			     const struct file_check_options *options, bool undecided)
{
	const struct alternative *alternative = NULL;

	while ((alternative = alternative_next(checked->subject.name, alternative))) {
		struct alternative_found found = {.assumption = alternative->assumption};
		enum legality legality;

		subject_named(alternative->model, &found.subject);
		if ((undecided && !alternative->implied) ||
		    !is_worth_trying(checked, &found.subject))
			continue;
		if (history_model_of(found.subject.model)->permits == PERMITS_REQUIRED)
			legality = find_permits(room, checked, options, &found) ? LEGAL : ILLEGAL;
		else if (!check_as(room, checked, options, &found, &legality))
			continue;
		if (undecided && legality == ILLEGAL) {
			adopt(room, checked, options, &found.subject);
			try_alternatives(room, checked, options, false);
			return;
		}
		found.passes = legality == LEGAL;
		assert(checked->other_model_count < ALTERNATIVES_MAX);
		if (found.passes || (legality == UNDECIDED && found.subject.may_overdraw))
			checked->other_models[checked->other_model_count++] = found;
	}
}

void guesses_try_start(struct room *room, struct file_check *checked,
		       const struct file_check_options *options)
{
	const struct subject *subject = &checked->subject;
	const struct alternative_found same = {.subject = *subject,
					       .permits = checked->recording.permits};
	const bool is_known = options->initial_given || checked->recording.fields.is_simulated;
	struct file_check_options with_start = *options;

	if (is_known || subject->workload || !start_can_be_said(&checked->recording, subject))
		return;
	if (subject->model && history_model_of(subject->model)->initial != INITIAL_INFERRED)
		return;
	with_start.initial_given = true;
	with_start.initial = start_candidate(&checked->recording, subject);
	if (with_start.initial.kind == DATUM_NIL ||
	    datum_equal(&with_start.initial, &checked->recording.start))
		return;
	checked->passes_with_start = passes_as(room, checked, &with_start, &same);
	if (checked->passes_with_start)
		checked->start_declined = with_start.initial;
}

void guesses_review(struct room *room, struct file_check *checked,
		    const struct file_check_options *options)
{
	const struct file_verdict verdict = file_check_verdict(checked);

	assert(!checked->model_given);
	if (verdict.nothing || checked->subject.workload)
		return;
	if (verdict.legality != ILLEGAL && yield_to_rival(room, checked, options))
		return;
	if (verdict.legality != LEGAL)
		try_alternatives(room, checked, options, verdict.legality == UNDECIDED);
}
