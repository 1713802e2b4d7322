/*
 * The models of locks and semaphores. The owner of a lock is the process, unless the history names
 * clients. Jepsen's Hazelcast tests name the client only in a successful response, and repeat one
 * unique ID as the argument of a client's invocations. An operation without a response therefore
 * takes its client from another one of the same process or with the same ID. Otherwise any client
 * may be its owner.
 */
#include <assert.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/histories/models/history_model.h"
#include "sim/histories/record_fields.h"

static const struct datum *either_member(const struct datum *map, const char *name,
					 const char *other_name)
{
	const struct datum *member = record_member(map, name);

	member = member ? member : record_member(map, other_name);
	return member && member->kind != DATUM_NIL ? member : NULL;
}

static const struct datum *named_client(const struct recorded_call *call)
{
	const struct datum *client = either_member(&call->told, "client", "owner");

	return client ? client : either_member(&call->asked, "client", "owner");
}

static uint32_t process_number(struct names *names, const struct recorded_call *call)
{
	return names_of(names, &(struct datum){.kind = DATUM_NUMBER, .number = call->process});
}

/* Returns true if a value names its client, as in {:client "n1", :fence 3}. */
static bool names_owners(const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++)
		if (named_client(&recording->calls[i]))
			return true;
	return false;
}

/* Hazelcast's tests acquire a lock that they hold only if it is meant to be reentrant. */
static const struct model *with_permits(const struct recording *recording)
{
	bool *holds = array_new((size_t)recording->count + 1, sizeof(bool)); /* By process. */
	struct names processes = {0};
	bool nested = false;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const bool acquires = recorded_call_is(recording, call, "acquire");
		bool *held = &holds[process_number(&processes, call)];

		nested |= acquires && *held;
		*held = acquires && call->answer == ANSWER_OK && record_member(&call->told, "uid");
	}
	names_free(&processes);
	free(holds);
	return nested && names_owners(recording) ? &model_reentrant_lock : &model_semaphore;
}

/* Marks each acquire or release that returned false as refused. */
static void normalize(struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++) {
		struct recorded_call *call = &recording->calls[i];

		if (call->answer != ANSWER_OK || call->told.kind != DATUM_FALSE)
			continue;
		call->untrue = true;
		call->told = (struct datum){.kind = DATUM_NIL};
	}
}

/* The client of each process and each ID; 0 if it has none. */
struct clients {
	struct names aliases; /* Processes are numbers, and IDs are strings. */
	uint32_t *of_alias;
	bool named;
};
#define SEVERAL_CLIENTS UINT32_MAX

static uint32_t *client_of_id(struct clients *clients, const struct recorded_call *call)
{
	return &clients->of_alias[call->asked.kind == DATUM_STRING
					  ? names_of(&clients->aliases, &call->asked)
					  : 0];
}

static void note_client(uint32_t *known, uint32_t client)
{
	*known = !*known || *known == client ? client : SEVERAL_CLIENTS;
}

static uint64_t owner_of(struct clients *clients, struct object_history *object,
			 const struct recorded_call *call)
{
	if (!clients->named)
		return call->process < 0 ? 0 : (uint64_t)call->process + 1;
	if (named_client(call))
		return names_of(&object->values, named_client(call));
	uint32_t client = clients->of_alias[process_number(&clients->aliases, call)];

	if (!client && call->asked.kind == DATUM_STRING)
		client = *client_of_id(clients, call);
	return client == SEVERAL_CLIENTS ? 0 : client;
}

static uint64_t token_of(const struct recorded_call *call)
{
	const struct datum *token = either_member(&call->told, "fence", "token");

	if (!token && !datum_equal(&call->asked, &call->told))
		token = &call->told;
	return token && token->kind == DATUM_NUMBER && token->number > 0 ? (uint64_t)token->number
									 : 0;
}

/* Adds the owners, the tokens and the limit on nested acquires. */
static bool complete_owned(const struct recording *recording, const struct model *model,
			   struct object_history *object, struct trouble *trouble)
{
	struct clients clients = {
		.of_alias = array_new(2 * (size_t)recording->count + 1, sizeof(uint32_t))};

	(void)trouble;
	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (!named_client(call))
			continue;
		const uint32_t client = names_of(&object->values, named_client(call));

		clients.named = true;
		note_client(&clients.of_alias[process_number(&clients.aliases, call)], client);
		note_client(client_of_id(&clients, call), client);
	}
	for (size_t i = 0; i < object->history.count; i++) {
		struct told *told = &object->operations[i].told;
		const struct recorded_call *call = &recording->calls[object->operations[i].source];

		told->expected = model == &model_owned_mutex ? 1 : recording->permits;
		told->value = owner_of(&clients, object, call);
		told->result = told->operation == LOCK_ACQUIRE ? token_of(call) : 0;
	}
	names_free(&clients.aliases);
	free(clients.of_alias);
	return true;
}

static bool complete_anonymous(const struct recording *recording, const struct model *model,
			       struct object_history *object, struct trouble *trouble)
{
	(void)trouble;
	assert(history_model_of(model)->permits != PERMITS_REQUIRED || recording->permits > 0);
	for (size_t i = 0; i < object->history.count; i++)
		object->operations[i].told.expected = recording->permits;
	return true;
}

/* Lists the completed acquires whose processes had not yet begun a release. */
static void describe_holders(const struct cause *cause)
{
	enum { HOLDERS_MAX = 8 };
	const struct history *history = &cause->object->history;
	const struct operation *holders[HOLDERS_MAX];
	unsigned count = 0;

	if (cause->stuck->told.operation != LOCK_ACQUIRE || !cause->stuck->told.matched)
		return;
	for (size_t i = 0; i < history->count; i++) {
		const struct operation *other = &history->operations[i];
		unsigned at = count;

		if (other->told.key != cause->stuck->told.key || other->told.refused ||
		    other->invoked > cause->stuck->returned)
			continue;
		if (other->told.operation == LOCK_ACQUIRE) {
			if (other->returned < cause->stuck->returned && count == HOLDERS_MAX)
				return;
			if (other->returned < cause->stuck->returned)
				holders[count++] = other;
			continue;
		}
		while (at > 0 && holders[at - 1]->process != other->process)
			at--;
		/* Another process may release a lock, or take over from a crashed one. */
		for (at = at ? at : 1; at < count; at++)
			holders[at - 1] = holders[at];
		count -= count > 0;
	}
	size_t used = 0;

	for (unsigned i = 0; i < count && used < cause->size; i++)
		used += (size_t)snprintf(cause->text + used, cause->size - used, "%s%u",
					 i           ? ", "
					 : count > 1 ? "not yet released: the acquires on lines "
						     : "not yet released: the acquire on line ",
					 cause_line(cause, holders[i]));
}

/* ---- Rows ------------------------------------------------------------------------------------ */

static bool shows_change(const struct told *told)
{
	(void)told;
	return true;
}

static const char *find_rival(const struct recording *recording, struct subject *rival)
{
	if (!subject_guess_plain(recording, rival) || rival->model != &model_fenced_lock)
		return NULL;
	return "a release need not present the token of its acquire";
}

static const struct alternative alternatives[] = {
	{"mutex", "reentrant-lock", "the holder may acquire the lock again", false},
	{"mutex", "semaphore", "several clients may hold it", false},
	{"fenced-lock", "reentrant-lock", "the holder may acquire the lock again", false},
	{"fenced-lock", "mutex", "the results are not fencing tokens", false},
	{"fenced-lock", "semaphore", "several clients may hold it", false},
	{"owned-mutex", "reentrant-lock", "the holder may acquire the lock again", false},
	{"owned-mutex", "fenced-lock", "any client may release the lock", false},
	{"owned-mutex", "mutex", "owners and fencing tokens do not matter", false},
	{"owned-mutex", "semaphore", "several clients may hold it", false},
	{0},
};

static const struct model_family anonymous_locks = {
	.alternatives = alternatives,
	.with_permits = with_permits,
	.normalize = normalize,
	.complete = complete_anonymous,
	.shows_change = shows_change,
	.describe = describe_holders,
};
static const struct model_family owned_locks = {
	.shows_results = true,
	.alternatives = alternatives,
	.with_permits = with_permits,
	.normalize = normalize,
	.complete = complete_owned,
	.shows_change = shows_change,
	.describe = describe_holders,
};

const struct history_model lock_models[] = {
	{&model_mutex, &anonymous_locks, .yes_or_no = true,
	 .never_returns = {"acquire", DATUM_NUMBER, DATUM_NUMBER}},
	{&model_fenced_lock, &anonymous_locks, .values = VALUES_TOKENS},
	{&model_semaphore, &anonymous_locks, .yes_or_no = true, .permits = PERMITS_REQUIRED},
	{&model_owned_mutex, &owned_locks, .yes_or_no = true, .preferred = names_owners,
	 .rival = find_rival},
	{&model_reentrant_lock, &owned_locks, .yes_or_no = true, .permits = PERMITS_OPTIONAL},
	{0},
};
