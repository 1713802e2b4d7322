/*
 * What an explanation says is found by asking the judge again. What a read could have returned is
 * judged in the history as it was when the read returned: what had not returned by then is unknown,
 * the rest is as it was, and one answer after the other is put in the read's place. Where nothing
 * would do, for something else was wrong before, only the core counts, and what it wrote.
 */
#include "sim/histories/explanation.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/histories/models/history_model.h"

/* Operations that are judged anew, all in all: an explanation must not take longer than a verdict.
 */
enum { JUDGED_MAX = 1000000 };

/* ---- Labels ---------------------------------------------------------------------------------- */

static unsigned parts_of_call(const struct recording *recording, const struct model *model,
			      const struct recorded_call *call)
{
	char name[64] = "";

	if (call->name)
		datum_name(&recording->operations.data[call->name - 1], name, sizeof(name));
	return operation_parts(model, name);
}

/* Cuts what is too long, between characters. */
void explanation_label(char label[LABEL_MAX], const char *text, size_t size)
{
	enum { DIGITS_MAX = 20 };
	size_t most = LABEL_MAX - 4;

	if (size < LABEL_MAX) {
		memcpy(label, text, size + 1);
		return;
	}
	while (most && ((unsigned char)text[most] & 0xC0) == 0x80)
		most--;
	/* A number that is cut, such as 2 for 20, would be a wrong one. */
	size_t start = most;

	while (start && isdigit((unsigned char)text[start]) && isdigit((unsigned char)text[start - 1]))
		start--;
	if (most - start <= DIGITS_MAX)
		most = start;
	memcpy(label, text, most);
	memcpy(label + most, "...", 4);
}

void call_label(const struct recording *recording, const struct model *model,
		const struct recorded_call *call, char label[LABEL_MAX])
{
	unsigned parts = parts_of_call(recording, model, call);
	char name[64] = "";
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	if (call->name)
		datum_name(&recording->operations.data[call->name - 1], name, sizeof(name));
	fputs(name, out);
	if (call->key) {
		fputc(' ', out);
		datum_print_bare(out, &recording->keys.data[call->key - 1]);
	}
	if (parts & (TAKES | COMPARES)) {
		fputc(' ', out);
		datum_print(out, &call->asked);
	}
	if (call->answer == ANSWER_OK &&
	    (parts & TELLS ||
	     (call->told.kind != DATUM_NIL && history_model_of(model)->family->shows_results))) {
		fputs(" -> ", out);
		datum_print(out, &call->told);
	}
	if (call->untrue)
		fputs(" -> false", out);
	char *text = text_stream_close(&stream);

	explanation_label(label, text, stream.size);
	free(text);
}

/* ---- What a read could have returned --------------------------------------------------------- */

struct asking {
	struct room *room;
	const struct recording *recording;
	const struct model *model;
	const struct history_model *row;
	struct object_history *object;
	const struct finding *finding; /* of which the core is read */
	struct operation *operations;  /* room for all of them */
	size_t count, read;            /* the past of one read, and where it stands in it */
	size_t left;                   /* operations that may still be judged */
	struct check_budget *budget;
};

/* Is its answer a yes or a no? */
static bool says_yes_or_no(unsigned parts)
{
	return parts & (COMPARES | YES_OR_NO);
}

static bool could_return(struct asking *asking, const struct datum *answer)
{
	struct told *told = &asking->operations[asking->read].told;
	struct history past = {asking->operations, asking->count, asking->object->elements};

	if (asking->left < asking->count)
		return false;
	if (answer->kind == DATUM_TRUE || answer->kind == DATUM_FALSE)
		told->matched = answer->kind == DATUM_TRUE;
	else if (!number_of_answer(asking->object, asking->model, answer, &told->result))
		return false;
	asking->left -= asking->count;
	return alternative_is_legal(asking->room, asking->model, &past, asking->budget);
}

/* What a call would leave behind for others to read; false: nothing of the kind. */
static bool leaves(const struct asking *asking, const struct recorded_call *call,
		   struct datum *value)
{
	unsigned parts = parts_of_call(asking->recording, asking->model, call);

	if (parts & COMPARES && call->asked.kind == DATUM_LIST && call->asked.size == 2)
		*value = call->asked.items[1];
	else if (parts & TAKES && !(parts & APPENDS))
		*value = call->asked;
	else if (parts & TELLS && asking->row->values == VALUES_STRINGS && call->answer == ANSWER_OK)
		*value = call->told; /* a string that somebody found there */
	else
		return false;
	return true;
}

static bool is_among(const struct datum *datum, const struct datum *list, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		if (datum_equal(datum, &list[i]))
			return true;
	return false;
}

/* What stood there at first, and what was left there lately; `known`: only by what has returned. */
static unsigned candidates(const struct asking *asking, bool known, struct datum list[ANSWERS_MAX])
{
	unsigned count = !known;
	struct datum value;

	list[0] = asking->object->start;
	for (size_t i = asking->count; i-- > 0 && count < ANSWERS_MAX;) {
		const struct operation *operation = &asking->operations[i];
		const struct recorded_call *call = &asking->recording->calls[operation->source];

		if (known && operation->returned == NEVER_RETURNED)
			continue;
		if (leaves(asking, call, &value) && !is_among(&value, list, count))
			list[count++] = value;
	}
	return count;
}

/* All that is not of the core becomes unknown. */
static void forget_others(struct asking *asking)
{
	const struct finding *finding = asking->finding;
	const struct operation *all = asking->object->operations;

	for (size_t i = 0; i < asking->count; i++) {
		struct operation *operation = &asking->operations[i];
		size_t at = 0;

		while (at < finding->core_count &&
		       all[finding->core[at]].source != operation->source)
			at++;
		if (at < finding->core_count)
			continue;
		operation->returned = NEVER_RETURNED;
		operation->told.answered = operation->told.matched = false;
	}
}

static void try_results(struct asking *asking, struct shown *shown)
{
	const struct history past = {asking->operations, asking->count, NULL};
	struct told *told = &asking->operations[asking->read].told;
	const struct told actual = *told;
	struct possible_result results[ANSWERS_MAX];
	unsigned count = asking->row->family->results(asking->recording, asking->object, &past,
						      asking->read, results, ANSWERS_MAX);

	for (unsigned i = 0; i < count && asking->left >= asking->count; i++) {
		*told = results[i].told;
		asking->left -= asking->count;
		if (alternative_is_legal(asking->room, asking->model, &past, asking->budget))
			shown->answers[shown->answer_count++] = results[i].shown;
	}
	*told = actual;
}

static void try_answers(struct asking *asking, bool known, struct shown *shown)
{
	if (asking->row->family->results) {
		try_results(asking, shown);
		return;
	}
	const struct history past = {asking->operations, asking->count, NULL};
	struct datum list[ANSWERS_MAX] = {{.kind = DATUM_TRUE}, {.kind = DATUM_FALSE}};
	unsigned parts = parts_of_call(asking->recording, asking->model, shown->call), count = 2;

	if (asking->row->read_values)
		count = asking->row->read_values(asking->object, &past, asking->read, list,
						 ANSWERS_MAX);
	else if (!says_yes_or_no(parts))
		count = candidates(asking, known, list);
	for (unsigned i = 0; i < count; i++)
		if (could_return(asking, &list[i]))
			shown->answers[shown->answer_count++] = list[i];
	shown->more = count == ANSWERS_MAX;
}

/* Its answer, in the words of those that it could have had. */
static struct datum said_by(const struct asking *asking, const struct recorded_call *call)
{
	unsigned parts = parts_of_call(asking->recording, asking->model, call);

	if (asking->row->family->results && call->told.kind != DATUM_NIL)
		return call->told;
	if (asking->row->family->results || says_yes_or_no(parts))
		return (struct datum){.kind = call->untrue ? DATUM_FALSE : DATUM_TRUE};
	if (asking->row->values == VALUES_NUMBERS)
		return (struct datum){.kind = DATUM_NUMBER, .number = call->told.number};
	return call->told;
}

static void ask_read(struct asking *asking, const struct operation *read, struct shown *shown)
{
	shown->said = said_by(asking, shown->call);
	asking->count = past_of(&asking->object->history, read, asking->operations, &asking->read);
	try_answers(asking, false, shown);
	if (shown->answer_count || !shown->stuck)
		return;
	forget_others(asking);
	try_answers(asking, true, shown);
}

/* Sets have too many possible answers, and locks tell tokens. Who only says yes or no changes
 * something, too: he is asked where he has no place. */
static bool can_be_asked(const struct history_model *row, unsigned parts, bool stuck)
{
	if (row->family->results || says_yes_or_no(parts))
		return stuck;
	return parts & TELLS && !(parts & ALL_OF_IT) && row->values != VALUES_TOKENS;
}

static void ask_reads(struct asking *asking, struct explanation *explanation,
		      const struct operation *const *operations)
{
	uint32_t end = NEVER_RETURNED; /* after the violation nothing is possible any more */

	for (unsigned i = 0; i < explanation->count; i++)
		if (explanation->shown[i].stuck)
			end = operations[i]->returned;
	for (unsigned i = 0; i < explanation->count; i++) {
		struct shown *shown = &explanation->shown[i];
		unsigned parts = parts_of_call(asking->recording, asking->model, shown->call);

		if (can_be_asked(asking->row, parts, shown->stuck) && operations[i]->returned <= end)
			ask_read(asking, operations[i], shown);
	}
}

/* ---- Where a value came from ----------------------------------------------------------------- */

static bool ends_with(const struct datum *whole, const struct datum *end)
{
	if (whole->kind == DATUM_LIST && whole->size && end->kind != DATUM_LIST)
		return datum_equal(&whole->items[whole->size - 1], end);
	if (whole->kind == DATUM_STRING && end->kind == DATUM_STRING && whole->size > end->size)
		return !memcmp(whole->text + whole->size - end->size, end->text, end->size);
	return datum_equal(whole, end);
}

/* Did it write what the read returned, or the end of it? */
static bool wrote(const struct asking *asking, const struct recorded_call *call,
		  const struct recorded_call *read)
{
	unsigned parts = parts_of_call(asking->recording, asking->model, call);
	struct datum value;

	if (parts & APPENDS)
		return ends_with(&read->told, &call->asked);
	return parts != TELLS && leaves(asking, call, &value) && datum_equal(&value, &read->told);
}

static bool stood_at_first(const struct asking *asking, const struct datum *value)
{
	return datum_equal(value, &asking->object->start) || value->kind == DATUM_NIL ||
	       (asking->row->values == VALUES_STRINGS && value->kind >= DATUM_STRING &&
		!value->size);
}

/* Describes the source of the stuck read's value, if there is none or the latest one failed. */
static void find_source(const struct asking *asking, const struct recorded_call *read, char *source,
			size_t size)
{
	const struct recorded_call *failed = NULL, *other = NULL;

	source[0] = '\0';
	if (stood_at_first(asking, &read->told) ||
	    parts_of_call(asking->recording, asking->model, read) != TELLS ||
	    !asking->row->returns_written || keys_in_values(asking->recording, asking->model))
		return;
	for (uint32_t i = 0; i < asking->recording->count; i++) {
		const struct recorded_call *call = &asking->recording->calls[i];

		if (call->key != read->key || call->invoked > read->returned ||
		    !wrote(asking, call, read))
			continue;
		if (call->answer == ANSWER_FAIL)
			failed = call;
		else
			other = call;
	}
	if (other && (!failed || other->invoked > failed->returned))
		return;
	if (other)
		snprintf(source, size,
			 "the operation on line %u, which failed (line %u), wrote the returned value "
			 "too",
			 failed->invoked_line, failed->returned_line);
	else if (failed)
		snprintf(source, size,
			 "the returned value was written only by the operation on line %u, which "
			 "failed (line %u)",
			 failed->invoked_line, failed->returned_line);
	else
		snprintf(source, size, "no operation had written the returned value");
}

/* ---- Moments and lanes ----------------------------------------------------------------------- */

static uint32_t moment_of(const uint32_t *positions, unsigned count, uint32_t position)
{
	uint32_t moment = 0;

	while (moment < count && positions[moment] < position)
		moment++;
	return moment;
}

static uint32_t lane_of(struct explanation *explanation, int64_t process)
{
	for (unsigned i = 0; i < explanation->lanes; i++)
		if (explanation->processes[i] == process)
			return i;
	explanation->processes[explanation->lanes] = process;
	return explanation->lanes++;
}

static void place_moments(struct explanation *explanation, uint32_t positions[2 * SHOWN_MAX])
{
	for (unsigned i = 0; i < explanation->count; i++) {
		const struct recorded_call *call = explanation->shown[i].call;

		positions[explanation->moments++] = call->invoked;
		if (call->returned != NEVER_RETURNED)
			positions[explanation->moments++] = call->returned;
	}
	qsort(positions, explanation->moments, sizeof(*positions), compare_uint32);
	for (unsigned i = 0; i < explanation->moments; i++)
		explanation->times[i] = INT64_MIN;
	for (unsigned i = 0; i < explanation->count; i++) {
		struct shown *shown = &explanation->shown[i];

		shown->lane = lane_of(explanation, shown->call->process);
		shown->from = moment_of(positions, explanation->moments, shown->call->invoked);
		shown->to = moment_of(positions, explanation->moments, shown->call->returned);
		explanation->times[shown->from] = shown->call->invoked_time;
		if (shown->to < explanation->moments)
			explanation->times[shown->to] = shown->call->returned_time;
	}
}

/* Ordeal's own says in words what it is; of others all that stands there is told. */
static void label_fault(const struct disturbance *disturbance, char label[LABEL_MAX])
{
	bool in_words = disturbance->what.kind == DATUM_STRING;
	const struct datum *parts[] = {in_words ? &disturbance->what : &disturbance->name,
				       &disturbance->phase, in_words ? NULL : &disturbance->value};
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	for (int i = 0; i < 3; i++) {
		if (!parts[i] || parts[i]->kind == DATUM_NIL)
			continue;
		if (i)
			fputc(' ', out);
		datum_print_bare(out, parts[i]);
	}
	char *text = text_stream_close(&stream);

	explanation_label(label, text, stream.size);
	free(text);
}

/* The faults that began or ended while the core was under way; else the last one before it. */
static void find_near(const struct recording *recording, const uint32_t *positions,
		      struct explanation *explanation)
{
	uint32_t first = positions[0], last = positions[explanation->moments - 1], from = 0;

	for (uint32_t i = 0; i < recording->disturbance_count; i++)
		if (recording->disturbances[i].at < first)
			from = i;
	for (uint32_t i = from; i < recording->disturbance_count; i++) {
		const struct disturbance *disturbance = &recording->disturbances[i];
		struct near *near = &explanation->near[explanation->near_count];

		if (disturbance->at > last || explanation->near_count == NEAR_MAX)
			break;
		near->disturbance = disturbance;
		near->moment = moment_of(positions, explanation->moments, disturbance->at);
		label_fault(disturbance, near->label);
		explanation->near_count++;
	}
}

void explanation_place(const struct recording *recording, struct explanation *explanation)
{
	uint32_t positions[2 * SHOWN_MAX];

	place_moments(explanation, positions);
	if (explanation->moments)
		find_near(recording, positions, explanation);
}

/* ---- All of it ------------------------------------------------------------------------------- */

static void show(const struct asking *asking, uint32_t index, struct explanation *explanation,
		 const struct operation **operations)
{
	const struct operation *operation = &asking->object->history.operations[index];
	struct shown *shown = &explanation->shown[explanation->count];

	operations[explanation->count++] = operation;
	shown->call = &asking->recording->calls[operation->source];
	call_label(asking->recording, asking->model, shown->call, shown->label);
}

/* The core, or where that is too large the accused alone. */
static void show_all(const struct asking *asking, struct explanation *explanation,
		     const struct operation **operations)
{
	const struct finding *finding = asking->finding;
	unsigned last = 0;

	for (size_t i = 0; i < finding->core_count; i++)
		show(asking, finding->core[i], explanation, operations);
	if (!finding->core_count)
		show(asking, finding->accused, explanation, operations);
	for (unsigned i = 0; i < explanation->count; i++)
		if (operations[i]->returned > operations[last]->returned)
			last = i;
	explanation->shown[last].stuck = true;
}

void explain(struct room *room, const struct recording *recording, const struct model *model,
	     struct object_history *object, const struct finding *finding,
	     struct check_budget *budget, struct explanation *explanation)
{
	const struct operation *operations[SHOWN_MAX];
	struct asking asking = {.room = room,
				.recording = recording,
				.model = model,
				.row = history_model_of(model),
				.object = object,
				.finding = finding,
				.budget = budget,
				.left = JUDGED_MAX};

	*explanation = (struct explanation){0};
	if (!finding->core_count && finding->accused == NOBODY)
		return;
	asking.operations = array_new(object->history.count + 1, sizeof(*asking.operations));
	show_all(&asking, explanation, operations);
	explanation_place(recording, explanation);
	for (unsigned i = 0; i < explanation->count; i++)
		if (explanation->shown[i].stuck) {
			find_source(&asking, explanation->shown[i].call, explanation->source,
				    sizeof(explanation->source));
			if (asking.row->family->describe)
				asking.row->family->describe(&(struct cause){
					recording, model, object, operations[i],
					explanation->source, sizeof(explanation->source)});
		}
	ask_reads(&asking, explanation, operations);
	free(asking.operations);
}
