/* A client of other groups: see client.h. */
#include "protocols/common/client.h"

#include <string.h>

enum { GIVES_UP = 64 }; /* so many shortest waits after a write that is asked once */

static const struct reply unknown = {.kind = REPLY_SESSION_OVER};

/* ---- Calls ----------------------------------------------------------------------------------- */

static struct call **place_of(struct client *client, request_id id)
{
	for (unsigned i = 0; i < CALLS; i++)
		if (client->calls[i] && client->calls[i]->id == id)
			return &client->calls[i];
	return NULL;
}

static void end(struct env *env, void *state, struct client *client, struct call **place,
		const struct reply *reply)
{
	struct call *call = *place;

	env_disarm(env, client->timer, (uint64_t)(place - client->calls));
	*place = NULL;
	client->waiting--;
	if (call->asks.kind != REQUEST_SESSION)
		client->over(env, state, call->tag, reply);
	env_free(env, (void *)(uintptr_t)call->asks.command);
	env_free(env, call);
}

/* Of all calls below it nobody waits for an answer any more. */
static request_id settled(const struct client *client, group_id group)
{
	request_id oldest = client->last + 1;

	for (unsigned i = 0; i < CALLS; i++) {
		const struct call *call = client->calls[i];

		if (call && call->group == group && call->id && call->id < oldest)
			oldest = call->id;
	}
	return oldest;
}

/* ---- Asking ---------------------------------------------------------------------------------- */

static bool in_session(const struct env *env, const struct client *client, const struct call *call)
{
	return call->asks.kind == REQUEST_WRITE && !client->forgets_session &&
	       env_asked_again(env, call->group) == ONCE_IN_SESSION;
}

static bool may_ask_again(const struct env *env, const struct client *client,
			  const struct call *call)
{
	return call->asks.kind != REQUEST_WRITE || client->forgets_session ||
	       env_asked_again(env, call->group) != HAPPENS_TWICE;
}

/* Who answered last; or, where nobody has, any other than was asked. */
static process_id next_server(struct env *env, struct client *client, const struct call *call)
{
	const process_id *members;
	unsigned count = env_members(env, call->group, &members);
	process_id known = client->at[call->group].server;

	if (known)
		return (process_id)(known - 1);
	if (count == 1)
		return members[0];
	unsigned which = env_random(env, call->server == NO_PROCESS ? count : count - 1);

	return members[which] == call->server ? members[count - 1] : members[which];
}

static void ask(struct env *env, struct client *client, struct call **place, process_id server)
{
	struct call *call = *place;
	struct command_head *head = (struct command_head *)(uintptr_t)call->asks.command;

	if (in_session(env, client, call)) {
		/* All attempts of a write are in one session, or it could take effect twice. */
		ORDEAL_ASSERT(env, client->at[call->group].session != 0);
		ORDEAL_ASSERT(env, !call->id || head->session == client->at[call->group].session);
		head->session = client->at[call->group].session;
		head->settled = settled(client, call->group);
		ORDEAL_ASSERT(env, !call->id || head->settled <= call->id);
	}
	call->server = server;
	call->turned_away = false;
	/* A write that the server does not deduplicate gets a new ID for each attempt. Otherwise a
	 * duplicate of an earlier redirect would cause a retry of an attempt that was accepted. The
	 * head carries the previous ID, from which checkers follow the request. */
	if (call->id && !may_ask_again(env, client, call) && !client->reuses_id) {
		head->id = call->id;
		call->id = 0;
	}
	call->asks.id = call->id;
	call->id = env_ask(env, server, &call->asks);
	if (call->id > client->last)
		client->last = call->id;
	uint64_t key = (uint64_t)(place - client->calls);

	if (may_ask_again(env, client, call))
		pace_ask(env, &client->at[call->group].pace, &call->asking, client->retry,
			 client->timer, key);
	else
		env_arm(env, client->timer, key, GIVES_UP * client->retry[0],
			GIVES_UP * client->retry[1]);
}

static struct call **begin(struct env *env, struct client *client, group_id group,
			   const struct request *request, uint64_t tag)
{
	unsigned free = CALLS, share = CALLS / (unsigned)__builtin_popcountll(env_asks(env));

	for (unsigned i = CALLS; i-- > 0;)
		if (!client->calls[i])
			free = i;
		else if (client->calls[i]->group == group)
			share--;
	if (!share)
		return NULL;
	struct call *call = client->calls[free] = env_alloc(env, sizeof(*call));
	struct command_head *head = env_alloc(env, request->size);

	*call = (struct call){.tag = tag, .asks = *request, .group = group, .server = NO_PROCESS};
	call->asks.command = memcpy(head, request->command, request->size);
	*head = (struct command_head){.id = head->id}; /* which tells judges what is handed on */
	client->waiting++;
	return &client->calls[free];
}

/* What waits for the session asks for it, if nobody does. False: there is no room to. */
static bool open_session(struct env *env, struct client *client, group_id group)
{
	struct command_head head = {.session = OPENS_SESSION};
	struct request opens = {.kind = REQUEST_SESSION, .command = &head, .size = sizeof(head)};

	for (unsigned i = 0; i < CALLS; i++)
		if (client->calls[i] && client->calls[i]->group == group &&
		    client->calls[i]->asks.kind == REQUEST_SESSION)
			return true;
	struct call **place = begin(env, client, group, &opens, 0);

	if (!place)
		return false;
	((struct command_head *)(uintptr_t)(*place)->asks.command)->session = OPENS_SESSION;
	ask(env, client, place, next_server(env, client, *place));
	return true;
}

static bool is_under_way(const struct client *client, uint64_t tag)
{
	for (unsigned i = 0; i < CALLS; i++) {
		const struct call *call = client->calls[i];

		if (call && call->tag == tag && call->asks.kind != REQUEST_SESSION)
			return true;
	}
	return false;
}

bool client_ask(struct env *env, struct client *client, group_id group,
		const struct request *request, uint64_t tag)
{
	if (is_under_way(client, tag))
		return true;
	struct call **place = begin(env, client, group, request, tag);

	if (!place)
		return false;
	if (!in_session(env, client, *place) || client->at[group].session) {
		ask(env, client, place, next_server(env, client, *place));
		return true;
	}
	if (open_session(env, client, group))
		return true;
	env_free(env, (void *)(uintptr_t)(*place)->asks.command);
	env_free(env, *place);
	*place = NULL;
	client->waiting--;
	return false;
}

/* ---- What comes back ------------------------------------------------------------------------- */

static void session_opened(struct env *env, struct client *client, group_id group,
			   const struct reply *reply)
{
	memcpy(&client->at[group].session, reply->answer, sizeof(client->at[group].session));
	for (unsigned i = 0; i < CALLS; i++) {
		struct call *call = client->calls[i];

		if (call && call->group == group && call->server == NO_PROCESS)
			ask(env, client, &client->calls[i], next_server(env, client, call));
	}
}

/* Whether that has happened, and what else was asked in its session, nobody can tell; in another
 * one it might happen again. */
static void session_over(struct env *env, void *state, struct client *client, struct call **told)
{
	group_id group = (*told)->group;

	client->at[group].session = 0;
	for (unsigned i = 0; i < CALLS; i++) {
		const struct call *call = client->calls[i];

		if (&client->calls[i] == told ||
		    (call && call->group == group && call->server != NO_PROCESS &&
		     in_session(env, client, call)))
			end(env, state, client, &client->calls[i], &unknown);
	}
}

/* Nobody else shall be sent there, whatever becomes of who was. */
static void forget_server(struct client *client, process_id server)
{
	for (group_id group = 0; group < GROUPS_MAX; group++)
		if (client->at[group].server == server + 1)
			client->at[group].server = 0;
}

/* Only who was asked last can send it on: an older one's word would let two work on it. */
static void sent_on(struct env *env, struct client *client, struct call **place, process_id from,
		    process_id whom)
{
	struct call *call = *place;

	if (call->server != from || call->turned_away)
		return;
	if (whom != from) {
		client->at[call->group].server = (uint8_t)(whom + 1);
		ask(env, client, place, whom);
		return;
	}
	forget_server(client, from);
	call->turned_away = true;
	env_arm(env, client->timer, (uint64_t)(place - client->calls), client->retry[0] / 10,
		client->retry[1] / 2);
}

void client_replied(struct env *env, void *state, struct client *client, process_id from,
		    const struct reply *reply)
{
	struct call **place = place_of(client, reply->id);

	if (!place || reply->kind == REPLY_NOTIFICATION)
		return; /* it is over, or was asked before a crash */
	struct call *call = *place;
	group_id group = call->group;
	bool opens = call->asks.kind == REQUEST_SESSION;

	if (reply->kind == REPLY_REDIRECT || (opens && reply->kind != REPLY_ANSWER)) {
		sent_on(env, client, place, from,
			reply->kind == REPLY_REDIRECT ? reply->whom : from);
		return;
	}
	if (reply->kind == REPLY_SESSION_OVER) {
		session_over(env, state, client, place);
		return;
	}
	/* Who refuses speaks for himself. */
	if (reply->kind == REPLY_REFUSAL && call->unheard && call->asks.kind == REQUEST_WRITE)
		reply = &unknown;
	client->at[group].server = (uint8_t)(from + 1);
	pace_answered(env, &client->at[group].pace, &call->asking);
	end(env, state, client, place, reply);
	if (opens)
		session_opened(env, client, group, reply);
}

void client_disconnected(struct env *env, void *state, struct client *client, process_id from)
{
	forget_server(client, from);
	for (unsigned i = 0; i < CALLS; i++) {
		struct call *call = client->calls[i];

		if (!call || call->server != from || call->turned_away)
			continue;
		call->unheard = true;
		if (may_ask_again(env, client, call))
			sent_on(env, client, &client->calls[i], from, from);
		else
			end(env, state, client, &client->calls[i], &unknown);
	}
}

void client_retry(struct env *env, void *state, struct client *client, uint64_t key)
{
	struct call *call = client->calls[key];

	if (!call->turned_away) {
		call->unheard = true;
		forget_server(client, call->server);
		if (!may_ask_again(env, client, call)) {
			end(env, state, client, &client->calls[key], &unknown);
			return;
		}
		pace_waited_in_vain(&client->at[call->group].pace, &call->asking);
	}
	ask(env, client, &client->calls[key], next_server(env, client, call));
}
