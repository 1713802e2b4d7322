/*
 * Generators of messages, records, responses and requests to other groups. Each message carries a
 * description of itself, which its receiver checks.
 */
#include "tests/calls/calls.h"

/* ---- Messages -------------------------------------------------------------------------------- */

static uint64_t hash_record(uint64_t hash, uint64_t index, const struct twin_record *record)
{
	const uint64_t words[] = {hash, index, record->number, record->digest, record->tag};

	return command_digest(words, sizeof(words));
}

static group_id any_group_of(const struct callback *call, uint64_t set)
{
	for (unsigned skipped = below(call, count_bits(set)); skipped > 0; skipped--)
		set &= set - 1;
	return (group_id)lowest_bit(set);
}

static ticket_t any_ticket(const struct callback *call)
{
	ticket_t latest = env_log_ticket(call->env), back = below(call, 8);

	return back < latest && below(call, 4) ? latest - back : 0;
}

static struct draft *begin(struct callback *call, bool awaits_all)
{
	if (call->draft_count == KEPT)
		return NULL;
	process_id to = any_member(call, any_group_of(call, env_siblings(call->env)));
	unsigned type = below(call, MESSAGE_TYPES);
	uint32_t count = type == LONG ? below(call, 20) : 0;
	ticket_t ticket = any_ticket(call);
	struct draft *draft = &call->drafts[call->draft_count++];

	if (type == LONG && is_extreme(call))
		count = UINT16_MAX - 1 + below(call, 3);
	struct body *body = awaits_all ? env_send(call->env, to, type, count)
				       : env_send_after(call->env, ticket, to, type, count);

	CHECK(call, memcmp(body, &(struct body){0}, sizeof(*body)) == 0);
	body->awaited = ticket;
	body->term = any_key(call);
	body->index = any_index(call);
	body->cell = any_key(call);
	body->count = count;
	body->filler = below(call, 256);
	memset(body + 1, (int)body->filler, count);
	draft->to = to;
	draft->body = body;
	draft->awaits_all = awaits_all;
	draft->count = 0;
	return draft;
}

struct draft *draft_begin(struct callback *call)
{
	return begin(call, true);
}

void drafts_complete(struct callback *call)
{
	for (; call->draft_count > 0; call->draft_count--) {
		const struct draft *draft = &call->drafts[call->draft_count - 1];

		if (draft->awaits_all)
			draft->body->awaited = twin_awaited(call->disk.twin);
		for (unsigned i = 0; i < draft->count; i++)
			draft->body->records = hash_record(draft->body->records,
							   draft->records[i].index,
							   &draft->records[i].record);
	}
}

void message_check(struct callback *call, process_id from, size_t count)
{
	const struct body *body = call->received;
	const uint8_t *trailing = (const uint8_t *)(body + 1);
	struct record_view view = {0};
	uint64_t hash = 0;
	size_t records = 0;

	for (; env_next_record(body, &view); records++) {
		hash = hash_record(
			hash, view.index,
			&(struct twin_record){.tag = view.tag,
					      .number = view.term,
					      .digest = command_digest(view.command, view.size)});
		call->viewed_tag = view.tag;
	}
	CHECK(call, records == env_record_count(body));
	if (plan.alters)
		return;
	CHECK(call, hash == body->records);
	CHECK(call, count == body->count);
	CHECK(call, !count || (trailing[0] == body->filler && trailing[count - 1] == body->filler));
	CHECK(call,
	      world_process(process_of(call->env)->world, from)->disk.durable >= body->awaited);
}

static bool send_message(struct callback *call)
{
	return begin(call, true) != NULL;
}

static bool send_after(struct callback *call)
{
	return begin(call, false) != NULL;
}

/* ---- Records --------------------------------------------------------------------------------- */

/* Returns a message with room for the whole log, or NULL. */
static struct draft *any_draft(struct callback *call)
{
	if (!call->draft_count)
		return draft_begin(call);
	struct draft *draft = &call->drafts[below(call, call->draft_count)];

	return draft->count + TWIN_ENTRIES < DRAFT_RECORDS ? draft : NULL;
}

static bool attach_log(struct callback *call)
{
	struct twin_version *log = twin_view(call->disk.twin);
	uint64_t first = log->first + below(call, log->last + 2 - log->first);
	uint64_t last = below(call, 2) ? log->last : first - 1 + below(call, log->last + 2 - first);
	struct draft *draft = any_draft(call);
	struct record_view view;
	uint64_t index = first;

	if (!draft)
		return false;
	if (is_extreme(call)) /* An empty range, unless it starts at 0. */
		last = 0;
	for (; index <= last && env_log_read(call->env, index, &view) == WHOLE; index++)
		draft->records[draft->count++] = (struct expected_record){index,
									  *twin_entry(log, index)};
	CHECK(call, env_attach_log(call->env, draft->body, first, last) == index - first);
	return true;
}

static bool attach(struct callback *call)
{
	struct draft *draft = any_draft(call);

	if (!draft)
		return false;
	/* The simulator shares a record with a receiver that appends it at the same index. */
	uint64_t fitting = twin_view(&twins[draft->to])->last + 1;
	uint64_t index = below(call, 4) ? fitting : any_key(call), term = any_key(call);
	size_t size;
	const void *command = any_bytes(call, CELL_MAX, &size);
	struct expected_record *expected = &draft->records[draft->count++];

	*expected = (struct expected_record){
		index, {.number = term, .digest = command_digest(command, size)}};
	env_attach(call->env, draft->body, index, term, command, size);
	call->attached = &expected->record;
	call->appended = 0;
	return true;
}

/* The simulator may not tell two appends of one received record apart, and need not. */
static bool has_attached_earlier_append(const struct callback *call)
{
	for (const struct draft *draft = call->drafts; draft < call->drafts + call->draft_count;
	     draft++)
		for (unsigned i = 0; i < draft->count; i++)
			if (draft->records[i].index == call->appended_index &&
			    draft->records[i].record.serial != call->appended)
				return true;
	return false;
}

static bool tag(struct callback *call)
{
	uint32_t value = (uint32_t)any_key(call);

	if (!call->attached && !call->appended)
		return false;
	if (call->appended && has_attached_earlier_append(call))
		return false;
	env_tag(call->env, value);
	if (call->attached) {
		call->attached->tag = value;
		return true;
	}
	twin_tag(call->disk.twin, call->appended, value);
	for (struct draft *draft = call->drafts; draft < call->drafts + call->draft_count; draft++)
		for (unsigned i = 0; i < draft->count; i++)
			if (draft->records[i].record.serial == call->appended)
				draft->records[i].record.tag = value;
	return true;
}

static bool append_received(struct callback *call)
{
	struct record_view view = {0};

	if (!call->received || !env_record_count(call->received))
		return false;
	for (unsigned left = KEPT; left > 0 && env_next_record(call->received, &view); left--) {
		call->viewed_tag = view.tag;
		/* As a follower does, it makes room for the entry. */
		if (view.index >= env_log_first(call->env) && below(call, 2)) {
			twin_log_truncate(call->disk.twin, view.index);
			env_log_truncate(call->env, view.index);
		}
		if (view.index == env_log_last(call->env) + 1 || below(call, 8) == 0)
			append_entry(call, view.term, view.command, view.size);
	}
	return true;
}

static bool weigh(struct callback *call)
{
	if (below(call, 2) ? !draft_begin(call) : !twin_call_cell_put(&call->disk))
		return false;
	env_weigh(call->env, is_extreme(call) ? UINT32_MAX - (1 << 20) : below(call, 10000));
	env_weigh(call->env, below(call, 2));
	return true;
}

/* ---- Responses ------------------------------------------------------------------------------- */

/* The response is the app's, or sometimes any bytes. */
static const void *any_response(struct callback *call, const struct kept_request *request,
				size_t *size)
{
	static const uint64_t session = 7;

	if ((is_extreme(call) && !plan.has_parts) || request->kind > REQUEST_SESSION)
		return any_bytes(call, ANSWER_MAX, size);
	if (request->kind == REQUEST_SESSION) {
		*size = sizeof(session);
		return &session;
	}
	if (request->kind == REQUEST_READ && own_group(call)->app)
		return env_query(call->env, request->command, request->size, size);
	return env_apply(call->env, ++call->node->applied, request->command, request->size, size);
}

/* Defines a generator that makes `statement` for some `request`. */
#define RESPONSE(name, statement)                                                                  \
	static bool name(struct callback *call)                                                    \
	{                                                                                          \
		const struct kept_request *request = any_request(call);                            \
		size_t size;                                                                       \
                                                                                                   \
		if (!request)                                                                      \
			return false;                                                              \
		const void *response = any_response(call, request, &size);                         \
                                                                                                   \
		(void)response;                                                                    \
		statement;                                                                         \
		return true;                                                                       \
	}
RESPONSE(reply, env_reply(call->env, request->id, response, size))
RESPONSE(reply_after, env_reply_after(call->env, any_ticket(call), request->id, response, size))
RESPONSE(notify, env_notify(call->env, request->id, response, size))
RESPONSE(refuse, env_refuse(call->env, request->id))
RESPONSE(session_over, env_session_over(call->env, request->id))
RESPONSE(redirect,
	 env_redirect(call->env, request->id,
		      is_extreme(call) ? NO_PROCESS : any_member(call, env_group(call->env))))

/* ---- Other groups ---------------------------------------------------------------------------- */

static bool propose(struct callback *call)
{
	group_id base = env_base(call->env);
	size_t size;
	const void *command = any_bytes(call, COMMAND_MAX - sizeof(struct command_head), &size);

	if (base == env_group(call->env) || !size)
		return false;
	env_propose(call->env, base, command, size);
	return true;
}

static bool ask(struct callback *call)
{
	const struct kept_request *kept = any_request(call);

	if (!kept || kept->kind > REQUEST_SESSION || !env_asks(call->env))
		return false;
	struct request request = {.kind = kept->kind, .command = kept->command, .size = kept->size};

	for (unsigned tries = 1 + below(call, 2); tries > 0; tries--) {
		process_id whom = any_member(call, any_group_of(call, env_asks(call->env)));
		request_id id = env_ask(call->env, whom, &request);

		CHECK(call, id != 0 && (!request.id || id == request.id));
		request.id = id;
	}
	return true;
}

const struct generator message_generators[] = {
	{"env_send", IN_HANDLER, 10, send_message},
	{"env_send_after", IN_HANDLER, 10, send_after},
	{"env_attach_log", IN_HANDLER, 10, attach_log},
	{"env_attach", IN_HANDLER, 10, attach},
	{"env_tag", IN_HANDLER, 15, tag},
	{"env_next_record env_record_count", IN_HANDLER, 60, append_received},
	{"env_weigh", IN_HANDLER, 2, weigh},
	{"env_reply", IN_HANDLER, 8, reply},
	{"env_reply_after", IN_HANDLER, 4, reply_after},
	{"env_notify", IN_HANDLER, 2, notify},
	{"env_refuse", IN_HANDLER, 2, refuse},
	{"env_session_over", IN_HANDLER, 2, session_over},
	{"env_redirect", IN_HANDLER, 4, redirect},
	{"env_propose", IN_HANDLER, 15, propose},
	{"env_ask", IN_HANDLER, 15, ask},
	{0},
};
