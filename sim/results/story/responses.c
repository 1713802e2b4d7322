/* Explains a wrong response: its result, the results that were possible, and its source. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/results/io/json.h"
#include "sim/results/story/internal.h"
#include "sim/world/core/value.h"

/* For a result that is not linearizable: the other results to test, and the valid ones to print. */
enum { OUTCOMES_TRIED = 24, OUTCOMES_SHOWN = 4 };

/* The operations on one key, up to the response that made them illegal. */
struct key_past {
	const struct model *model;
	const struct app_operation *type; /* Of the accused operation. */
	struct history history;
	struct operation *accused;
	struct told outcomes[OUTCOMES_TRIED]; /* Distinct candidates for its outcome. */
	unsigned outcome_count;
};

static bool returns_value(const struct app_operation *type)
{
	return type->reads || type->tells;
}

static void add_outcome(struct key_past *past, uint64_t result, bool matched)
{
	struct told outcome = past->accused->told;

	outcome.refused = false;
	outcome.result = result;
	outcome.matched = matched;
	for (unsigned i = 0; i < past->outcome_count; i++)
		if (past->outcomes[i].result == result && past->outcomes[i].matched == matched)
			return;
	if (past->outcome_count < OUTCOMES_TRIED)
		past->outcomes[past->outcome_count++] = outcome;
}

/* The candidates are both outcomes of a comparison, and the latest values of the key. */
static void collect_outcomes(struct key_past *past, struct room *room)
{
	struct check_budget budget = check_budget_for(CHECK_BUDGET_REDUCED, past->history.count);
	const struct told *actual = &past->accused->told;
	const struct operation *operations = past->history.operations;
	uint64_t computed;

	add_outcome(past, actual->result, actual->matched);
	if (past->type->compares)
		add_outcome(past, actual->result, !actual->matched);
	if (!returns_value(past->type))
		return;
	add_outcome(past, 0, actual->matched);
	if (other_result(room, past->model, &past->history, (uint32_t)(past->accused - operations),
			 &budget, &computed))
		add_outcome(past, computed, actual->matched);
	for (size_t i = past->history.count; i-- > 0;) {
		add_outcome(past, operations[i].told.value, actual->matched);
		add_outcome(past, operations[i].told.result, actual->matched);
	}
}

static void print_outcome(struct world *world, const struct key_past *past, FILE *out)
{
	const struct told *outcome = &past->accused->told;

	if (outcome->refused)
		fputs("a rejection or an empty response", out);
	else if (returns_value(past->type))
		history_write_value(world, outcome->result, out);
	else
		fputs(past->type->compares && !outcome->matched ? "a failed comparison" : "ok",
		      out);
}

/* Returns true if the accused read's result is a value that no client has sent for any key. Returns
 * false if any operation could have computed that value. */
static bool is_unwritten(struct world *world, const struct key_past *past)
{
	const struct model_operation *acts = past->model->operations;
	const struct told *told = &past->accused->told;
	const bool has_read_value = past->type->reads && !told->refused && told->result;

	if (!acts || !has_read_value || told->result == VALUE_CORRUPT)
		return false;
	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type != HISTORY_INVOKE)
			continue;
		if (record->operation >= OPERATION_TRANSACTION || record->value == told->result)
			return false;
		const enum model_act act = acts[record->operation].act;

		if (act != ACT_READ && act != ACT_WRITE && act != ACT_CAS)
			return false;
	}
	return true;
}

static void print_outcomes(struct world *world, struct key_past *past, FILE *out)
{
	struct room *room = memory_checked(room_open());
	struct check_budget budget = check_budget_for(CHECK_BUDGET_REDUCED, past->history.count);
	unsigned shown = 0;

	print_outcome(world, past, out);
	if (is_unwritten(world, past))
		fputs(", which no client wrote", out);
	collect_outcomes(past, room);
	for (unsigned i = 0; i < past->outcome_count && shown <= OUTCOMES_SHOWN; i++) {
		past->accused->told = past->outcomes[i];
		if (!alternative_is_legal(room, past->model, &past->history, &budget))
			continue;
		fputs(shown++ ? " or " : "; it could have returned ", out);
		if (shown > OUTCOMES_SHOWN)
			fputs("others", out);
		else
			print_outcome(world, past, out);
	}
	room_close(room);
}

/* Returns a new array that is true at the invocation of each operation that definitely failed. Its
 * client may have learned that after the wrong response. */
static bool *find_failures(struct world *world)
{
	bool *failed = memory_checked(calloc(history_count(world), sizeof(*failed)));

	for (size_t i = 0; i < history_count(world); i++)
		if (history_at(world, i)->type == HISTORY_FAIL)
			failed[history_at(world, i)->invocation] = true;
	return failed;
}

static void explain_result(struct world *world, const struct app *app, uint32_t invocation,
			   json_t *sentences)
{
	const struct history_record *invoked = history_at(world, invocation);
	const struct history_record *response = history_latest(world, invoked->id);
	const struct history_scope scope = {.records = (uint32_t)(response - history_at(world, 0)) +
						       1};
	struct linearizability_room *room = memory_checked(linearizability_room());
	struct operation *operations;
	const size_t count = operations_within(world, room, scope, &operations);
	struct key_past past = {.model = app->model,
				.type = history_operation(app, invoked->operation),
				.history.operations = operations};
	bool *failed = find_failures(world);
	struct text_stream stream;

	for (size_t i = 0; i < count; i++) {
		if (failed[operations[i].source])
			continue;
		if (operations[i].source == invocation)
			past.accused = &operations[past.history.count];
		if (operations[i].told.key == invoked->key)
			operations[past.history.count++] = operations[i];
	}
	if (past.accused) {
		fprintf(text_stream_open(&stream),
			"operation %" PRIu64 " (%s k%" PRIu64 ") returned ",
			request_number(invoked->id), past.type->name, invoked->key);
		print_outcomes(world, &past, stream.out);
		json_array_append_new(sentences, result_json_text(text_stream_close(&stream)));
		free(stream.text);
	}
	free(failed);
	linearizability_room_free(room);
}

/* Returns true if the node has applied or read the request, up to and including `last`. */
static bool has_executed(const struct story *story, const struct story_step *last,
			 request_id request)
{
	for (const struct story_step *step = story->steps; step <= last; step++)
		for (size_t i = 0; step->node == last->node && i < step->effect_count; i++) {
			const struct action *effect = &step->effects[i];

			if (effect->request == request &&
			    (effect->head.kind == TRACE_APPLY || effect->head.kind == TRACE_QUERY))
				return true;
		}
	return false;
}

/* The entries of a layered node, a commit protocol or a node with its own state machine need not
 * be the clients' commands. */
static bool applies_client_commands(const struct world *world, endpoint_t id)
{
	const struct process *node = &world->processes[id];

	return world->groups[node->group].base == node->group && !node->protocol->own_logs &&
	       !node->protocol->serves;
}

const struct action *story_foreign_source(const struct story *story, const struct story_step *step,
					  request_id request)
{
	uint64_t index = 0;

	for (size_t i = 0; i < step->effect_count; i++)
		if (story_is_message(&step->effects[i], MESSAGE_ANSWER) &&
		    step->effects[i].request == request)
			index = step->effects[i].argument;
	if (!index || !applies_client_commands(story->world, step->node))
		return NULL;
	for (size_t i = 0; i < step->effect_count; i++) {
		const struct action *effect = &step->effects[i];

		if (effect->head.kind == TRACE_APPLY && effect->subject.first == index)
			return has_executed(story, step, request) ? NULL : effect;
	}
	return NULL;
}

static void explain_source(const struct story *story, request_id request, json_t *sentences)
{
	for (size_t i = 0; i < story->step_count; i++) {
		const struct story_step *step = &story->steps[i];
		const struct action *source = story_foreign_source(story, step, request);
		struct text text = {0};

		if (!source)
			continue;
		text_add(&text, "n%d's response in #%" PRIu32 " came from ", step->node + 1,
			 step->input.head.event);
		story_name_subject(story, &source->subject, &text);
		text_add(&text, ", which does not hold operation %" PRIu64,
			 request_number(request));
		json_array_append_new(sentences, result_json_text(text.bytes));
		free(text.bytes);
	}
}

json_t *story_explain_responses(struct story *story, const struct app *app,
				const struct linearizability *found)
{
	json_t *sentences = json_array();

	if (found)
		explain_result(story->world, app, found->stuck[0], sentences);
	story->explains_result = json_array_size(sentences) > 0;
	for (unsigned i = 0; i < story->subject_count; i++)
		if (story->subjects[i].kind == SUBJECT_REQUEST)
			explain_source(story, story->subjects[i].first, sentences);
	return sentences;
}
