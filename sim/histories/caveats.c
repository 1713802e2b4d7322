/* See caveats.h. */
#include "sim/histories/caveats.h"

#include <assert.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/histories/file_check.h"
#include "sim/histories/models/history_model.h"

const char *const caveat_ids[CAVEATS] = {
	[CAVEAT_NO_EVIDENCE] = "no-evidence",
	[CAVEAT_INFERRED_INITIAL] = "inferred-initial",
	[CAVEAT_ASSUMED_MEANING] = "assumed-meaning",
	[CAVEAT_COARSE_CLOCK] = "coarse-clock",
	[CAVEAT_CONFLICTING_ORDER] = "conflicting-order",
	[CAVEAT_AMBIGUOUS_RESPONSE] = "ambiguous-response",
	[CAVEAT_SKIPPED_LINE] = "skipped-line",
	[CAVEAT_MISSING_RESULT] = "missing-result",
	[CAVEAT_NEVER_SUCCEEDED] = "never-succeeded",
	[CAVEAT_UNDELIVERED] = "undelivered",
};

/* Keeps the first warning. A line of 0 reports nothing. */
printf_like(3, 4) static void warn(struct trouble *caveat, unsigned line, const char *format, ...)
{
	va_list arguments;

	if (caveat->line || !line)
		return;
	*caveat = (struct trouble){.line = line, .column = 1};
	va_start(arguments, format);
	vsnprintf(caveat->text, sizeof(caveat->text), format, arguments);
	va_end(arguments);
}

/* ---- Evidence -------------------------------------------------------------------------------- */

/* The operations with a result on one key, so far in the order of their invocations. */
struct key_evidence {
	bool changed;        /* An operation showed that the key left its initial state. */
	uint32_t changed_at; /* The earliest response of such an operation. */
};

static void note_change(struct key_evidence *key, uint32_t returned)
{
	if (!key->changed || returned < key->changed_at)
		*key = (struct key_evidence){true, returned};
}

static bool follows_change(const struct key_evidence *key, uint32_t invoked)
{
	return key->changed && key->changed_at < invoked;
}

/* Returns true if the operation writes or returns something other than the initial state. */
static bool shows_change(const struct model *model, unsigned parts, const struct told *told)
{
	const struct model_family *family = history_model_of(model)->family;

	if (family->shows_change)
		return family->shows_change(told);
	if (parts & ALL_OF_IT)
		return told->value != 0;
	return (parts & TELLS && told->result) || (!told->refused && told->value);
}

/* With `sees_writes`, any result other than the initial state counts too. */
static bool object_has_evidence(const struct file_check *checked, bool sees_writes)
{
	const struct history *history = &checked->object.history;
	const struct model *model = checked->subject.model;
	const bool has_versions = history_model_of(model)->family->has_versions;
	const size_t count = (size_t)checked->recording.keys.count + checked->object.keys.count + 1;
	struct key_evidence *keys = memory_checked(calloc(count, sizeof(*keys)));
	bool found = false;

	for (size_t i = 0; !found && i < history->count; i++) {
		const struct operation *operation = &history->operations[i];
		const struct told *told = &operation->told;
		const char *name = model->operations[told->operation].name;

		assert(told->key < count);
		if (!told->answered)
			continue;
		const unsigned parts = operation_parts(model, name);

		found = (!(parts & BLIND) || (has_versions && told->result != NO_VERSION)) &&
			follows_change(&keys[told->key], operation->invoked);
		found |= sees_writes && parts & TELLS && told->result;
		/* Competing proposals and lock requests constrain each other even if they overlap.
		 */
		found |= keys[told->key].changed &&
			 (!strcmp(name, "propose") || !strcmp(name, "acquire"));
		if (shows_change(model, parts, told))
			note_change(&keys[told->key], operation->returned);
	}
	free(keys);
	return found;
}

static bool allows_stale_reads(const struct file_check *checked)
{
	return checked->levels &&
	       !(checked->levels & (ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE) |
				    ISOLATION_BIT(ISOLATION_STRONG_SNAPSHOT)));
}

/* Without real time, a read is evidence only if it returns a written value. */
static bool transactions_have_evidence(const struct file_check *checked)
{
	const struct transactions *all = &checked->transactions.transactions;
	struct key_evidence *keys = memory_checked(calloc((size_t)all->keys + 1, sizeof(*keys)));
	bool found = false;

	for (uint32_t i = 0; !found && i < all->count; i++) {
		const struct transaction *transaction = &all->list[i];
		const bool committed = !transaction->aborted &&
				       transaction->returned != NEVER_RETURNED;

		for (uint32_t m = 0; m < transaction->count; m++) {
			const struct micro *micro = &all->micros[transaction->first + m];
			const bool changed = committed && (micro->value || micro->count);
			const bool reads = committed ? micro->kind == MICRO_READ : micro->condition;

			assert(micro->key <= all->keys);
			found |= reads && (allows_stale_reads(checked)
						   ? changed
						   : follows_change(&keys[micro->key],
								    transaction->invoked));
			if (changed)
				note_change(&keys[micro->key], transaction->returned);
		}
	}
	free(keys);
	return found;
}

static void check_evidence(const struct file_check *checked, struct trouble *caveat)
{
	if (checked->subject.workload ? checked->workload.comparisons > 0
	    : checked->subject.model  ? object_has_evidence(checked, false)
				      : transactions_have_evidence(checked))
		return;
	warn(caveat, checked->recording.calls[0].invoked_line,
	     "%s, so a lost write or a stale read could not have been detected",
	     allows_stale_reads(checked)
		     ? "no read returns a written value"
		     : "no read with a result starts after a change of its key has completed");
}

/* A read that misses a concurrent write is evidence too, as in a write skew. */
static bool reads_written_key(const struct transactions *all)
{
	enum { READ = 1, WRITTEN = 2 };
	uint8_t *uses = memory_checked(calloc((size_t)all->keys + 1, 1));
	bool found = false;

	for (const struct transaction *at = all->list; at < all->list + all->count; at++)
		for (uint32_t m = 0; m < at->count; m++) {
			const struct micro *micro = &all->micros[at->first + m];

			if (micro->condition || (micro->kind == MICRO_READ && !at->aborted &&
						 at->returned != NEVER_RETURNED))
				uses[micro->key] |= READ;
			else if (micro->kind != MICRO_READ && !at->aborted)
				uses[micro->key] |= WRITTEN;
			found |= uses[micro->key] == (READ | WRITTEN);
		}
	free(uses);
	return found;
}

bool caveats_void_pass(const struct file_check *checked)
{
	if (!checked->caveats[CAVEAT_NO_EVIDENCE].line)
		return false;
	if (checked->subject.workload)
		return true;
	return checked->subject.model ? !object_has_evidence(checked, true)
				      : !reads_written_key(&checked->transactions.transactions);
}

/* Jepsen's checker `stats` requires one success of each kind of operation. */
static void check_successes(const struct recording *recording, struct trouble *caveat)
{
	bool *succeeded = memory_checked(calloc((size_t)recording->operations.count + 1, 1));

	for (uint32_t i = 0; i < recording->count; i++)
		succeeded[recording->calls[i].name] |= recording->calls[i].answer == ANSWER_OK;
	for (uint32_t i = 0; i < recording->count; i++)
		if (!succeeded[recording->calls[i].name])
			warn(caveat, recording->calls[i].invoked_line,
			     "no operation of this kind succeeded, so Maelstrom reports the test "
			     "as "
			     "invalid");
	free(succeeded);
}

/* ---- Guessed state --------------------------------------------------------------------------- */

/* Without an initial balance, the first read defines it, and only later reads can disagree. */
static void check_initial_balance(const struct file_check *checked, struct trouble *caveat)
{
	const struct recording *recording = &checked->recording;
	unsigned line = 0;

	for (uint32_t i = 0; !line && i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (call->answer == ANSWER_OK &&
		    datum_says(&recording->operations.data[call->name - 1], "read"))
			line = call->returned_line;
	}
	if (!checked->transactions.transactions.has_initial_balance)
		warn(caveat, line,
		     "the initial balances are inferred from the reads, so an error that all reads "
		     "share is not detected; pass --initial BALANCE if the accounts start equal");
}

static void check_initial_value(const struct file_check *checked, struct trouble *caveat)
{
	const struct subject *subject = &checked->subject;
	const struct datum *start = subject->model ? &checked->object.start
						   : &checked->transactions.start;

	if (!subject->model && subject->transactions == TRANSACTION_BANK) {
		check_initial_balance(checked, caveat);
		return;
	}
	/* A kv store does not distinguish an empty value from a missing one. */
	if (checked->start_given || start->kind == DATUM_NIL ||
	    (history_model_of(subject->model)->values == VALUES_STRINGS &&
	     !checked->object.start_number))
		return;
	char *text = datum_format(start);

	warn(caveat, start_first_shown(&checked->recording, subject, start),
	     "no client had written this %s, so it is assumed to be the initial value; pass "
	     "--initial nil if keys start empty, or --initial '%s' to confirm it",
	     text, text);
	free(text);
}

/* ---- Guessed order --------------------------------------------------------------------------- */

/* Operations with equal times are concurrent, so a coarse clock hides their real order. */
static void check_clock(const struct recording *recording, struct trouble *caveat)
{
	struct names processes = {0};
	const struct recorded_call *latest = NULL;
	/* By the number of a process: 1 + the index of its latest call with a result. */
	uint32_t *last = memory_checked(calloc((size_t)recording->count + 1, sizeof(*last)));

	for (uint32_t i = 0; i < recording->count && !caveat->line; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const struct datum process = {.kind = DATUM_NUMBER, .number = call->process};

		if (call->answer != ANSWER_OK)
			continue;
		uint32_t *slot = &last[names_of(&processes, &process)];
		const struct recorded_call *own = *slot ? &recording->calls[*slot - 1] : NULL;

		/* Porcupine's ClientId is optional, so its operations may really overlap. */
		if (own && call->process >= 0 && own->returned > call->invoked &&
		    (recording->format != FORMAT_PORCUPINE ||
		     own->returned_time == call->invoked_time))
			warn(caveat, call->invoked_line,
			     "this operation overlaps the same client's operation on line %u; if "
			     "the client is sequential, the clock is too coarse and violations can "
			     "be missed",
			     own->invoked_line);
		if (latest && latest->invoked_time == latest->returned_time &&
		    latest->returned_time == call->invoked_time)
			warn(caveat, call->invoked_line,
			     "the operation on line %u starts and ends when this one starts, so "
			     "the "
			     "clock is too coarse and violations can be missed",
			     latest->invoked_line);
		*slot = i + 1;
		latest = call;
	}
	free(last);
	names_free(&processes);
}

static void check_order(const struct recording *recording, enum file_order order,
			struct trouble caveats[CAVEATS])
{
	if (recording->by_time)
		check_clock(recording, &caveats[CAVEAT_COARSE_CLOCK]);
	if (recording->backwards && order == FILE_ORDER_DETECTED)
		warn(&caveats[CAVEAT_CONFLICTING_ORDER], recording->backwards_line,
		     "this timestamp contradicts the order of the file, and only the order by %s "
		     "was checked; choose one with --order file or --order time",
		     recording->by_time ? "time" : "position");
	warn(&caveats[CAVEAT_AMBIGUOUS_RESPONSE], recording->ambiguous_line,
	     "this response has no process, and several invocations are pending; it is paired "
	     "with the latest one");
}

/* ---- Skipped input --------------------------------------------------------------------------- */

static void check_skipped_lines(const struct recording *recording, struct trouble *caveat)
{
	warn(caveat, recording->fields.skipped_event_line,
	     "this line was skipped, although it may hold an operation");
	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (!call->returned_line &&
		    call->invoked_line < recording->fields.last_skipped_line)
			warn(caveat, call->invoked_line,
			     "this invocation has no response, and later lines were skipped; its "
			     "outcome is treated as unknown");
	}
}

void caveats_find(const struct file_check *checked, const struct file_check_options *options,
		  struct trouble caveats[CAVEATS])
{
	const struct model_family *family = history_model_of(checked->subject.model)->family;

	assert(checked->recording.count > 0);
	memset(caveats, 0, CAVEATS * sizeof(*caveats));
	check_evidence(checked, &caveats[CAVEAT_NO_EVIDENCE]);
	if (checked->subject.workload)
		caveats[CAVEAT_MISSING_RESULT] = checked->workload.missing_result;
	if (checked->subject.model || !checked->subject.workload)
		check_initial_value(checked, &caveats[CAVEAT_INFERRED_INITIAL]);
	if (checked->maelstrom_test)
		check_successes(&checked->recording, &caveats[CAVEAT_NEVER_SUCCEEDED]);
	caveats[CAVEAT_ASSUMED_MEANING] = checked->recording.assumption;
	if (family->check_deliveries)
		family->check_deliveries(&checked->recording, checked->subject.model,
					 &checked->object, &caveats[CAVEAT_UNDELIVERED]);
	check_order(&checked->recording, options->order, caveats);
	check_skipped_lines(&checked->recording, &caveats[CAVEAT_SKIPPED_LINE]);
}
