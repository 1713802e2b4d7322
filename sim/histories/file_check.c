/* See file_check.h. */
#include "sim/histories/file_check.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/histories/envelope.h"
#include "sim/histories/guesses.h"
#include "sim/histories/models/history_model.h"
#include "sim/histories/records.h"
#include "sim/histories/result_folder.h"
#include "sim/histories/shorthand.h"
#include "sim/histories/workloads/explain.h"
#include "sim/histories/workloads/final_state.h"

static bool fail(struct file_check_error *error, enum file_check_error_kind kind)
{
	error->kind = kind;
	return false;
}

/* ---- Reading --------------------------------------------------------------------------------- */

static bool read_file(struct file_check *checked, const struct file_check_options *options,
		      struct file_check_error *error)
{
	struct input input;
	enum format format = FORMAT_EDN; /* An empty file is valid EDN. */
	double start = wall_seconds();

	if (!input_read(strcmp(checked->path, "-") != 0 ? checked->path : NULL, options->size_max,
			&input)) {
		error->input = input;
		return fail(error, FILE_CHECK_UNREADABLE);
	}
	char *text = checked->text = input.text;
	size_t size = input.size;
	unsigned envelope_line;

	events_normalize_line_ends(text, size);
	if (!envelope_remove(text, size, &options->map, &envelope_line, &error->trouble))
		return fail(error, FILE_CHECK_SEVERAL_HISTORIES);
	bool guessed = records_detect(text, size, &options->map, &format) ||
		       format_guess(text, size, &format);
	const char *guess = guessed ? formats[format].name : NULL;

	if (options->format_given)
		format = options->format;
	checked->format_given = options->format_given;
	checked->format_known = guessed || options->format_given;
	if (!checked->format_known && !format_empty(text, size))
		return fail(error, FILE_CHECK_UNKNOWN_FORMAT);
	if (format_has_records(format) && options->order == FILE_ORDER_POSITION)
		return fail(error, FILE_CHECK_ORDER_UNUSABLE);
	bool good = recording_read_as(&checked->recording, format, &options->map,
				      options->order == FILE_ORDER_TIME, text, size);

	checked->recording.fields.envelope_line = envelope_line;
	checked->read_seconds = wall_seconds() - start;
	if (good)
		return true;
	error->trouble = checked->recording.trouble;
	error->detected = guess;
	return fail(error, FILE_CHECK_MALFORMED);
}

/* Whole times that contradict the file are believed. */
static void find_order(struct file_check *checked, const struct file_check_options *options)
{
	struct recording *recording = &checked->recording;

	if (options->order == FILE_ORDER_TIME ||
	    (options->order == FILE_ORDER_DETECTED && recording->backwards &&
	     recording_is_timed(recording)))
		recording_sort(recording);
}

/* Returns the checker of eventual consistency for a set or counter with only add and read. */
static const struct workload_checker *eventual_checker(const struct file_check *checked)
{
	const struct workload_checker *checker = history_model_of(checked->subject.model)->eventual;

	return checker && (!checked->recording.count ||
			   workload_checker_fits(checker, &checked->recording))
		       ? checker
		       : NULL;
}

/* Returns false if the subject has no check of eventual consistency. */
static bool select_eventual(struct file_check *checked)
{
	const struct workload_checker *detected = checked->subject.workload;

	if (detected == &checker_of_broadcast)
		return true;
	if (detected && !workload_checker_fits(&checker_of_g_set, &checked->recording))
		return false;
	if (detected)
		subject_named(detected == &checker_of_g_set ? model_set.name : model_counter.name,
			      &checked->subject);
	checked->subject.workload = eventual_checker(checked);
	return checked->subject.workload != NULL;
}

/* A history does not show whether its set or counter may return stale values. */
static bool subject_of_folder(struct file_check *checked)
{
	struct result_folder_options test;

	if (!strcmp(checked->path, "-"))
		return false;
	result_folder_read_options(checked->path, &test);
	const struct workload_checker *checker = workload_checker_named(test.workload);

	checked->maelstrom_test = !strcmp(test.workload, "lin-kv");
	return checker && workload_checker_fits(checker, &checked->recording) &&
	       subject_named(checker->name, &checked->subject);
}

/* A level that does not apply to the model is an error, so that it is never silently ignored. */
static bool find_subject(struct file_check *checked, const struct file_check_options *options,
			 struct file_check_error *error)
{
	checked->model_given = options->subject.name != NULL;
	checked->start_given = checked->recording.start_given = options->initial_given;
	if (checked->model_given)
		checked->subject = options->subject;
	else if (!subject_of_folder(checked) &&
		 !subject_guess(&checked->recording, &checked->subject, &error->trouble))
		return fail(error, FILE_CHECK_UNKNOWN_MODEL);
	if (options->eventual && checked->subject.name && !select_eventual(checked))
		return fail(error, FILE_CHECK_EVENTUAL_UNUSABLE);
	if (options->level_given && !options->eventual &&
	    (checked->subject.model || checked->subject.workload))
		return fail(error, FILE_CHECK_LEVEL_UNUSABLE);
	return true;
}

/* Applies --permits, and rewrites the calls as the model needs them. */
static bool prepare_model(struct file_check *checked, const struct file_check_options *options,
			  struct file_check_error *error)
{
	const struct model_family *family = history_model_of(checked->subject.model)->family;

	if (options->permits && !checked->model_given && family->with_permits)
		subject_named(family->with_permits(&checked->recording)->name, &checked->subject);
	const struct history_model *row = history_model_of(checked->subject.model);

	if (options->permits && checked->subject.name && row->permits == PERMITS_UNUSABLE)
		return fail(error, FILE_CHECK_PERMITS_UNUSABLE);
	if (!options->permits && row->permits == PERMITS_REQUIRED)
		return fail(error, FILE_CHECK_PERMITS_MISSING);
	checked->recording.permits = options->permits;
	operations_prepare(&checked->recording, checked->subject.model);
	return true;
}

bool file_check_read(struct file_check *checked, const struct file_check_options *options,
		     struct file_check_error *error)
{
	assert(checked->path);
	assert(!checked->text);
	*error = (struct file_check_error){0};
	if (strcmp(checked->path, "-") != 0)
		checked->path_in_folder = result_folder_history(checked->path);
	if (checked->path_in_folder)
		checked->path = checked->path_in_folder;
	if (!read_file(checked, options, error))
		return false;
	find_order(checked, options);
	operations_nest_cas(&checked->recording);
	shorthand_expand(&checked->recording);
	return find_subject(checked, options, error) && prepare_model(checked, options, error);
}

/* ---- Checking -------------------------------------------------------------------------------- */

static bool find_start(struct file_check *checked, const struct file_check_options *options,
		       struct file_check_error *error)
{
	bool possible = checked->subject.name &&
			start_can_be_said(&checked->recording, &checked->subject);

	if (options->initial_given && checked->subject.name && !possible)
		return fail(error, FILE_CHECK_INITIAL_UNUSABLE);
	if (options->initial_given &&
	    (history_model_of(checked->subject.model)->initial == INITIAL_OFFSET ||
	     checked->subject.workload) &&
	    options->initial.kind != DATUM_NUMBER)
		return fail(error, FILE_CHECK_INITIAL_NOT_COUNT);
	if (options->initial_given && !checked->subject.model &&
	    checked->subject.transactions == TRANSACTION_BANK &&
	    options->initial.kind != DATUM_NUMBER)
		return fail(error, FILE_CHECK_INITIAL_NOT_BALANCE);
	checked->recording.start = options->initial_given ? options->initial : (struct datum){0};
	if (options->initial_given || !possible ||
	    (checked->subject.workload && !checked->subject.model))
		return true;
	bool is_bank = !checked->subject.model && checked->subject.transactions == TRANSACTION_BANK;

	/* Keys start as nil in Ordeal's own histories, and in [key value] pairs of Jepsen and
	 * Maelstrom. A bank's history states its balances. */
	if ((checked->recording.fields.is_simulated && !is_bank) ||
	    checked->recording.keys_from_pairs ||
	    keys_in_values(&checked->recording, checked->subject.model))
		checked->start_declined = start_of_reads(&checked->recording, &checked->subject);
	else
		checked->recording.start = start_of_reads(&checked->recording, &checked->subject);
	return true;
}

/* The user may have given the wrong model, so the error names the detected one. Detection is no
 * evidence against a model that it never selects. */
static bool fail_operation(const struct file_check *checked, struct file_check_error *error)
{
	struct subject guess = {.name = NULL};
	struct trouble no_guess;
	const struct workload_checker *checker = checked->subject.workload;

	if (!checker || !checker->needs_name ||
	    !workload_checker_fits(checker, &checked->recording))
		subject_guess(&checked->recording, &guess, &no_guess);
	error->detected = guess.name;
	return fail(error, FILE_CHECK_INVALID_OPERATION);
}

static bool judge_workload(struct file_check *checked, struct check_budget *budget,
			   struct file_check_error *error)
{
	double start = wall_seconds();

	if (!workload_check_within(checked->subject.workload, &checked->recording,
				   !checked->subject.model, budget, &checked->workload,
				   &error->trouble))
		return fail_operation(checked, error);
	checked->judge_seconds = wall_seconds() - start;
	workload_explain(&checked->recording, &checked->workload, &checked->explanation);
	return true;
}

static bool passes_if_eventual(struct file_check *checked)
{
	const struct workload_checker *checker = eventual_checker(checked);
	struct trouble trouble;

	return checker &&
	       workload_check(checker, &checked->recording, false, &checked->workload, &trouble) &&
	       checked->workload.legality == LEGAL;
}

/* Copies the core out of the room. A drain is several operations, of which the last is kept. */
static void copy_core(struct file_check *checked)
{
	const struct operation *operations = checked->object.operations;
	struct finding *finding = &checked->finding;
	uint32_t *core = memory_checked(calloc(finding->core_count + 1, sizeof(*core)));
	size_t count = 0;

	for (size_t i = 0; i < finding->core_count; i++) {
		size_t at = 0;

		while (at < count &&
		       operations[core[at]].source != operations[finding->core[i]].source)
			at++;
		core[at] = finding->core[i];
		count += at == count;
	}
	finding->core = checked->core = core;
	finding->core_count = count;
}

static bool judge_object(struct room *room, struct file_check *checked,
			 const struct judge_limits *limits, struct file_check_error *error)
{
	struct finding *finding = &checked->finding;

	if (!operations_of_calls(&checked->recording, checked->subject.model, &checked->object,
				 &error->trouble))
		return fail_operation(checked, error);
	double start = wall_seconds();

	judge(room, checked->subject.model, &checked->object.history, limits, finding);
	checked->passes_if_eventual = finding->legality != LEGAL && passes_if_eventual(checked);
	checked->judge_seconds = wall_seconds() - start;
	if (checked->verdict_only || finding->legality != ILLEGAL)
		return true;
	copy_core(checked);
	explain(room, &checked->recording, checked->subject.model, &checked->object, finding,
		limits->budget, &checked->explanation);
	return true;
}

/* Without --level, a result folder is checked at the levels that its test named. */
static uint32_t requested_levels(struct file_check *checked,
				 const struct file_check_options *options)
{
	uint32_t levels = options->levels;

	if (!levels && strcmp(checked->path, "-") != 0) {
		struct result_folder_options test;

		result_folder_read_options(checked->path, &test);
		levels = checked->recording.fields.is_simulated
				 ? result_folder_isolation(checked->path)
				 : isolation_parse(test.consistency_models);
		checked->level_replaced = !levels && test.consistency_models[0];
	}
	return levels ? levels : ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE);
}

static bool judge_all_transactions(struct file_check *checked,
				   const struct file_check_options *options,
				   const struct judge_limits *limits,
				   struct file_check_error *error)
{
	if (!transactions_of_calls(&checked->recording, checked->subject.transactions,
				   &checked->transactions, &error->trouble))
		return fail_operation(checked, error);
	checked->transactions.transactions.may_overdraw = checked->subject.may_overdraw;
	double start = wall_seconds();

	checked->levels = requested_levels(checked, options);
	judge_isolation(&checked->transactions.transactions, checked->levels, limits,
			&checked->anomalies);
	checked->judge_seconds = wall_seconds() - start;
	explain_anomaly(&checked->recording, &checked->anomalies, &checked->transactions,
			&checked->explanation);
	return true;
}

/* The verdict, the core and the explanation share one budget. */
static bool check_history(struct room *room, struct file_check *checked,
			  const struct file_check_options *options, struct file_check_error *error)
{
	struct check_budget budget = check_budget_for(options->budget_units,
						      checked->recording.count);
	const struct judge_limits limits = {
		.memory = options->memory, .core = !checked->verdict_only, .budget = &budget};
	uint64_t granted = budget.steps;
	bool valid = checked->subject.workload ? judge_workload(checked, &budget, error)
		     : checked->subject.model
			     ? judge_object(room, checked, &limits, error)
			     : judge_all_transactions(checked, options, &limits, error);

	checked->budget_units = options->budget_units;
	checked->steps = granted - budget.steps;
	return valid;
}

static void free_results(struct file_check *checked)
{
	object_history_free(&checked->object);
	transaction_history_free(&checked->transactions);
	transactions_finding_free(&checked->anomalies);
	free(checked->core);
	checked->anomalies = (struct transactions_finding){0};
	checked->core = NULL;
}

bool file_check_judge(struct room *room, struct file_check *checked,
		      const struct file_check_options *options, struct file_check_error *error)
{
	free_results(checked);
	return find_start(checked, options, error) &&
	       (!checked->subject.name || check_history(room, checked, options, error));
}

/* The decisive reads of a simulated run replace the model's verdict if theirs is worse. */
static void judge_final_state(struct file_check *checked)
{
	const enum legality legality = file_check_verdict(checked).legality;

	if (!checked->recording.fields.is_simulated || checked->subject.workload)
		return;
	final_state_check(&checked->recording, &(struct final_state){0}, &checked->workload);
	checked->wrong_final_state = checked->workload.legality == ILLEGAL;
	if (legality == ILLEGAL || checked->workload.legality == LEGAL ||
	    checked->workload.legality == legality)
		return;
	checked->subject = (struct subject){.name = checked->subject.name,
					    .workload = &final_state_checker};
	checked->levels = checked->other_model_count = 0;
	workload_explain(&checked->recording, &checked->workload, &checked->explanation);
}

bool file_check_run(struct room *room, struct file_check *checked,
		    const struct file_check_options *options, struct file_check_error *error)
{
	assert(checked->text);
	*error = (struct file_check_error){0};
	if (!file_check_judge(room, checked, options, error))
		return false;
	if (!checked->model_given && !options->permits)
		guesses_review(room, checked, options);
	if (file_check_verdict(checked).legality == ILLEGAL)
		guesses_try_start(room, checked, options);
	judge_final_state(checked);
	if (file_check_verdict(checked).legality == LEGAL)
		caveats_find(checked, options, checked->caveats);
	return true;
}

/* ---- The result ------------------------------------------------------------------------------ */

/* What nobody was told can't be wrong: without an answer a history says nothing. */
static bool says_nothing(const struct file_check *checked)
{
	const struct transactions *transactions = &checked->transactions.transactions;
	const struct history *history = &checked->object.history;

	if (checked->subject.workload)
		return !checked->recording.ok && checked->workload.legality != ILLEGAL;
	for (size_t i = 0; i < history->count; i++)
		if (history->operations[i].returned != NEVER_RETURNED)
			return false;
	for (uint32_t i = 0; i < transactions->count; i++) {
		const struct transaction *transaction = &transactions->list[i];

		if (transaction->condition_failed)
			return false;
		if (!transaction->aborted && transaction->returned != NEVER_RETURNED &&
		    transaction->count)
			return false;
	}
	return true;
}

static struct file_verdict verdict_of_workload(const struct file_check *checked)
{
	const struct workload_checker *checker = checked->subject.workload;
	const enum legality legality = checked->workload.legality;

	return (struct file_verdict){.legality = legality,
				     .words = legality == LEGAL     ? checker->passed
					      : legality == ILLEGAL ? checker->violated
								    : "unknown"};
}

/* Names the weakest requested level that is violated, or the strongest if all hold. */
static struct file_verdict verdict_of_levels(const struct file_check *checked)
{
	const struct transactions_finding *finding = &checked->anomalies;
	struct file_verdict verdict = {.legality = finding->requested, .words = "unknown"};

	for (unsigned i = 0; i < ISOLATION_LEVELS; i++) {
		if (!(checked->levels & ISOLATION_BIT(i)))
			continue;
		if (verdict.legality == LEGAL)
			return (struct file_verdict){.words = isolation_levels[i].holds};
		if (finding->levels[i] == ILLEGAL)
			verdict.words = isolation_levels[i].broken;
	}
	return verdict;
}

/* Of transactions that are serializable, but not in real time, both is told. */
struct file_verdict file_check_verdict(const struct file_check *checked)
{
	static const char *const of_objects[] = {
		[LEGAL] = "linearizable", [ILLEGAL] = "not linearizable", [UNDECIDED] = "unknown"};
	static const char *const of_transactions[3][3] = {
		/* by strictly serializable, and by serializable */
		[LEGAL] = {[LEGAL] = "strictly serializable"},
		[ILLEGAL] = {[LEGAL] = "serializable, but not in real time",
			     [ILLEGAL] = "not serializable",
			     [UNDECIDED] = "not in real time; serializability unknown"},
		[UNDECIDED] =
			{[LEGAL] = "serializable; in real time unknown", [UNDECIDED] = "unknown"},
	};
	enum legality strict = checked->anomalies.strict;
	enum legality serializable = checked->anomalies.serializable;

	if (says_nothing(checked))
		return (struct file_verdict){
			.legality = UNDECIDED, .words = "not exercised", .nothing = true};
	if (checked->subject.workload)
		return verdict_of_workload(checked);
	if (checked->subject.model)
		return (struct file_verdict){.legality = checked->finding.legality,
					     .words = of_objects[checked->finding.legality]};
	if (checked->levels != ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE) &&
	    checked->levels != ISOLATION_BIT(ISOLATION_SERIALIZABLE))
		return verdict_of_levels(checked);
	if (checked->subject.transactions == TRANSACTION_BANK && strict == UNDECIDED &&
	    serializable == UNDECIDED)
		return (struct file_verdict){.legality = UNDECIDED,
					     .words = "balances hold; serializability unknown"};
	return (struct file_verdict){.legality = checked->anomalies.requested,
				     .words = of_transactions[strict][serializable]};
}

/* Returns the --level at which a history passes that does not pass as requested; or NULL. */
const char *file_check_weaker_level(const struct file_check *checked)
{
	struct file_verdict verdict = file_check_verdict(checked);

	if (verdict.legality == LEGAL || verdict.nothing || checked->subject.workload ||
	    checked->wrong_final_state)
		return NULL;
	if (!checked->subject.model)
		return isolation_strongest(&checked->anomalies);
	return checked->passes_if_eventual ? "eventual" : NULL;
}

void file_check_free(struct file_check *checked)
{
	free_results(checked);
	recording_free(&checked->recording);
	free(checked->path_in_folder);
	free(checked->text);
	*checked = (struct file_check){0};
}
