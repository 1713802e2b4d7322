/* Every response repeats the payload of its request (maelstrom.workload.echo). */
#include "sim/histories/workloads/internal.h"

/* Maelstrom records the whole body of the response. Other tools may record just the payload. */
static const struct datum *payload_of(const struct recorded_call *call)
{
	const struct datum *body = &call->told;

	for (uint32_t i = 0; body->kind == DATUM_MAP && i < body->size; i += 2)
		if (datum_says(&body->items[i], "echo") && !datum_equal(body, &call->asked))
			return &body->items[i + 1];
	return body;
}

/* A partition does not separate a client from its node, but any other fault may. */
static bool has_fault_of_nodes(const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->disturbance_count; i++) {
		const struct datum *name = &recording->disturbances[i].name;

		if (!datum_says(name, "start-partition") && !datum_says(name, "stop-partition") &&
		    !datum_says(name, "partition") && !datum_says(name, "ring"))
			return true;
	}
	return false;
}

static bool check_echoes(struct workload_check *check)
{
	const struct recording *recording = check->recording;
	/* A server has the liveness checks instead. */
	const bool must_respond = !recording->fields.is_of_server && !has_fault_of_nodes(recording);
	struct workload_violation *violation;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (call->answer != ANSWER_OK) {
			if (must_respond && call->returned_line &&
			    (violation = workload_report(check, WORKLOAD_MISSING_ECHO, call, NULL)))
				workload_describe(violation, "the echo of %s failed or timed out",
						  workload_text_of(&call->asked).text);
			continue;
		}
		check->finding->comparisons += call->asked.kind != DATUM_NIL;
		if (!datum_equal(payload_of(call), &call->asked) &&
		    (violation = workload_report(check, WORKLOAD_WRONG_ECHO, call, NULL)))
			workload_describe(violation, "the client sent %s, but received %s",
					  workload_text_of(&call->asked).text,
					  workload_text_of(payload_of(call)).text);
	}
	workload_verified(check, "every response repeats its request");
	return true;
}

const struct workload_checker checker_of_echo = {
	.name = "echo",
	.operations = (const char *const[]){"echo", NULL},
	.essential = 1,
	.passed = "valid",
	.violated = "invalid",
	.check = check_echoes,
};
