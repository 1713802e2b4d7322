/*
 * One group as a client of others: it asks their members over the network, and hears what clients
 * hear.
 *
 * A process that asks is named in its request's id, behind the clients, so whoever answers one
 * answers the other. The world does no more than carry what they say: to ask again, another server
 * or in a session, is its own business (protocols/common/client.h).
 */
#include "sim/world/groups/internal.h"
#include "sim/world/guard/misuse.h"
#include "sim/world/measure.h"
#include "sim/world/network/internal.h"

uint64_t env_asks(const struct env *env)
{
	const struct process *process = process_of(env);

	return process->world->groups[process->group].asks;
}

bool env_workload_active(const struct env *env)
{
	const struct world *world = process_of(env)->world;

	world->outside->heal_read = true;
	return !world->healed;
}

request_id env_ask(struct env *env, process_id whom, const struct request *request)
{
	struct process *process = process_of(env);
	struct world *world = process->world;
	const struct observer *observer = world->above->observer;
	unsigned asker = asker_name(process->id, request->kind == REQUEST_READ);
	/* Copied by member, because the struct is shorter in plug-ins of release 417869f. */
	struct request named = {.id = request->id,
				.kind = request->kind,
				.command = request->command,
				.size = request->size};

	must_be_handler(env, "called env_ask");
	const bool exists = whom < world->process_count;

	API_REQUIRE(env, exists && env_asks(env) >> world_process(world, whom)->group & 1,
		    exists ? "asked-group" : "asked-node",
		    "called env_ask with node ID %u, which is not in a group that it `asks`", whom);
	API_REQUIRE(env, !named.id || request_client(named.id) == asker, "asked-id",
		    "called env_ask with an ID that env_ask did not return to this node for this "
		    "kind of request; pass 0 for a new request");
	api_require_command(env, "asked-size", "called env_ask", named.size);
	if (!named.id)
		named.id = request_name(++world->proposals, asker);
	struct env_message *message = request_new(world, MESSAGE_REQUEST, process->id, whom,
						  &named);
	struct command_head *head = (struct command_head *)(message->body +
							    sizeof(struct request_body));

	if (!request->id && observer && observer->handed_on)
		observer->handed_on(world, head->id, named.id);
	head->id = named.id;
	effect_message(process, message, AFTER_ALL);
	return named.id;
}

/* Who is sent to nobody, or to somebody of another group, has heard "not now", as clients have. */
static process_id sent_to(struct world *world, process_id from, uint32_t whom)
{
	bool known = whom < world->process_count && world_process(world, (process_id)whom)->group ==
							    world_process(world, from)->group;

	return known ? (process_id)whom : from;
}

/* A server that deduplicates without sessions may refuse one copy of a write and execute another.
 * As for workload clients, the outcome is then unknown, because the sender cannot know of a copy. */
static bool copy_may_take_effect(const struct process *sender, process_id server, request_id id)
{
	struct world *world = sender->world;
	const struct group *asked = &world->groups[world_process(world, server)->group];

	return asked->declared->asked_again == HAPPENS_ONCE &&
	       request_client(id) == asker_name(sender->id, false) &&
	       ref_map_get(&world->copied_requests, id);
}

void handle_reply(struct process *process, const struct env_message *message)
{
	const struct answer_body *body = (const struct answer_body *)message->body;
	const struct observer *observer = process->world->above->observer;
	process_id from = (process_id)message->from;
	struct reply reply = {
		.id = body->id, .kind = REPLY_ANSWER, .answer = body + 1, .size = body->size};

	if (message->kind == MESSAGE_REDIRECT) {
		reply.kind = REPLY_REDIRECT;
		reply.whom = sent_to(process->world, from, body->whom);
	} else if (message->kind == MESSAGE_REFUSAL) {
		const bool unknown = body->whom == SESSION_OVER ||
				     copy_may_take_effect(process, from, body->id);

		reply.kind = unknown ? REPLY_SESSION_OVER : REPLY_REFUSAL;
	} else if (body->whom == NOTIFICATION) {
		reply.kind = REPLY_NOTIFICATION;
	} else {
		measure_note_reply(process->world, body->id);
		if (observer && observer->heard)
			observer->heard(process->world, from, body->id, body->whom, message->sent);
	}
	process->protocol->replied(&process->env, process->state, from, &reply);
}
