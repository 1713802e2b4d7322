/* Follows one failed request of a stuck cluster: the nodes that got it, and their responses. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/json_read.h"
#include "sim/check/rules.h"
#include "sim/results/io/json.h"
#include "sim/results/story/internal.h"

/* The subject of a violation of usefulness is the name of an operation. */
static bool has_accused_type(const struct story *story, const struct history_record *record)
{
	const struct app_operation *types = story->app->operations;

	for (unsigned i = 0; types[i].name; i++)
		if (strcmp(types[i].name, story->violation->subject) == 0)
			return history_operation_set(story->world, record) >> i & 1;
	return true;
}

/* Returns the latest failure of an operation that `was_sent` marks, by its number. The operations
 * that the end of the run has cut off did not fail. */
static const struct history_record *latest_failure(const struct story *story, nanoseconds healed,
						   const bool *was_sent)
{
	struct world *world = story->world;
	const struct violation *violation = story->violation;

	for (size_t i = history_count(world); i-- > 0;) {
		const struct history_record *end = history_at(world, i);

		if (violation->time && end->time > violation->time)
			continue;
		if (end->type == HISTORY_OK && violation->judge != JUDGE_USEFULNESS)
			return NULL;
		const bool has_failed = end->type == HISTORY_FAIL ||
					(end->type == HISTORY_INFO && end->time < world->now);
		const struct history_record *invoked = history_at(world, end->invocation);

		if (!has_failed || invoked->time < healed || !has_accused_type(story, invoked))
			continue;
		if (request_number(invoked->id) <= history_count(world) &&
		    was_sent[request_number(invoked->id)])
			return invoked;
	}
	return NULL;
}

/* Unless the checker has named a request, the latest failure represents all. An operation can also
 * expire while its client waits to send it, and then shows nothing about the nodes. */
const struct history_record *story_find_request(const struct story *story, nanoseconds healed,
						FILE *spool)
{
	if (story->violation->request)
		return history_invocation(story->world, story->violation->request);
	const size_t count = history_count(story->world);
	bool *was_sent = array_new(count + 1, sizeof(*was_sent));
	struct trace_line line;

	rewind(spool);
	while (trace_spool_read(spool, &line))
		if (trace_is_message(&line.head) && line.head.from >= CLIENT_FIRST &&
		    request_number(line.request) <= count)
			was_sent[request_number(line.request)] = true;
	const struct history_record *invoked = latest_failure(story, healed, was_sent);

	free(was_sent);
	return invoked;
}

/* Counts an outcome of the request at a node. Only equal texts share an entry. */
static void add_outcome(struct followed_request *request, endpoint_t node, const char *text)
{
	json_t *string = result_json_text(text);
	unsigned i = 0;

	while (i < request->count && !json_equal(request->outcomes[i].text, string))
		i++;
	if (i < STORY_OUTCOMES_MAX) {
		if (i == request->count)
			request->outcomes[request->count++].text = json_incref(string);
		request->outcomes[i].nodes |= (uint64_t)1 << node;
		request->outcomes[i].times++;
	} else {
		request->omitted++;
	}
	json_decref(string);
}

void story_follow_request(struct followed_request *request, const struct trace_line *line)
{
	const struct trace_head *head = &line->head;

	if (head->from >= CLIENT_FIRST && head->to < PROCESSES_MAX) {
		if (head->kind != TRACE_DELIVER)
			add_outcome(request, head->to, "did not receive it");
		else if (line->position) /* It is not in flight. */
			request->silent |= (uint64_t)1 << head->to;
	} else if (head->from < PROCESSES_MAX && head->to >= CLIENT_FIRST) {
		const struct action response = story_action_of(line);
		char *text = text_printf("sent %s", response.text);

		add_outcome(request, head->from, text);
		request->silent &= ~((uint64_t)1 << head->from);
		if (head->subtype != MESSAGE_REDIRECT || (uint32_t)line->variant == head->from)
			request->responsible |= (uint64_t)1 << head->from;
		free(text);
		free(response.text);
	}
}

json_t *story_take_request(struct story *story)
{
	struct followed_request *request = &story->request;
	char nodes[SET_TEXT_MAX];

	if (!request->count && !request->silent)
		return json_null();
	const struct history_record *invoked = request->invoked;
	json_t *outcomes = json_array();

	for (unsigned i = 0; i < request->count; i++)
		json_array_append_new(outcomes,
				      json_pack("{s:s, s:o, s:i}", "nodes",
						set_text(request->outcomes[i].nodes, nodes), "text",
						request->outcomes[i].text, "times",
						request->outcomes[i].times));
	if (request->silent)
		json_array_append_new(outcomes, json_pack("{s:s, s:s}", "nodes",
							  set_text(request->silent, nodes), "text",
							  "did not respond"));
	return json_pack("{s:I, s:o, s:I, s:o, s:i}", "operation",
			 (json_int_t)request_number(invoked->id), "type",
			 result_json_text(history_operation(story->app, invoked->operation)->name),
			 "time", (json_int_t)invoked->time, "outcomes", outcomes, "omitted",
			 request->omitted);
}
