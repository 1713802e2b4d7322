/* Captures who waits, while the clients' operations are still open: see stall.h. */
#include "sim/run/stall.h"

#include <assert.h>
#include <inttypes.h>

#include "sim/check/rules.h"
#include "sim/run/context.h"

static void look_back(struct world *world, nanoseconds healed, struct stall *stall)
{
	for (size_t i = history_count(world); i-- > 0;) {
		const struct history_record *record = history_at(world, i);

		stall->given_up += record->type == HISTORY_INFO && record->time >= healed;
		if (stall->answered || (record->type != HISTORY_OK && record->type != HISTORY_FAIL))
			continue;
		stall->answered = request_number(record->id);
		stall->answered_at = record->time;
	}
}

void stall_capture(struct world *world, nanoseconds healed, struct stall *stall)
{
	uint32_t before = stall->elections_before_heal;

	*stall = (struct stall){
		.stalled = true,
		.elections_before_heal = before,
		.at = world->now,
		.healed = healed,
		.elections = world->observed[SAW_LEADER_ELECTED] - before,
		.open = workload_open(world),
	};
	stall->told = workload_waiting(world, stall->operation, STALL_OPERATIONS);
	look_back(world, healed, stall);
}

void stall_blame(struct world *world, const struct scenario *scenario,
		 const struct tracked_operation *operation, struct stall *stall,
		 char text[STALL_TEXT_MAX])
{
	const struct app *app = world->groups[scenario->workload.group].app;
	char client[8], servers[SET_TEXT_MAX];

	assert(stall->stalled);
	stall->unanswered = *operation;
	check_request(world, operation->id, operation->invoked);
	snprintf(text, STALL_TEXT_MAX,
		 "%.40s k%" PRIu64 " (operation %" PRIu64 " of %s, sent to %.256s)",
		 history_operation(app, operation->operation)->name, operation->key,
		 request_number(operation->id),
		 endpoint_name((endpoint_t)(CLIENT_FIRST + request_client(operation->id)), client),
		 set_text(operation->servers, servers));
}

void stall_blame_invocation(struct theatre *theatre, const struct history_record *invocation, process_id server, char text[STALL_TEXT_MAX])
{
	struct world *world = theatre->world;
	struct tracked_operation operation = {
		.id = invocation->id,
		.invoked = invocation->time,
		.key = world->setup->parts ? history_part(world, invocation, 0)->key
					   : invocation->key,
		.servers = (uint64_t)1 << invocation->server | (uint64_t)1 << server,
		.operation = invocation->operation,
		.server = server};

	stall_capture(world, theatre->result->healed, &theatre->stall);
	stall_blame(world, theatre->scenario, &operation, &theatre->stall, text);
}
