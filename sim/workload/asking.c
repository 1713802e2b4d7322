/*
 * Whom clients ask, and when again.
 *
 * Who hears nothing for his patience asks another server, where that is safe: reads always, writes
 * if the protocol says so (enum asked_again). All open writes of a client have been asked for in
 * its one session: when that is over, nobody can tell what became of them.
 */
#include "sim/workload/balancer.h"
#include "sim/workload/errors.h"
#include "sim/workload/internal.h"
#include "sim/world/load.h"

#include <string.h>

void ask_at(struct world *world, uint32_t index, nanoseconds at)
{
	struct slot *slot = slot_at(world, index);

	slot->asks_at = at;
	if (at >= slot->wakes)
		return; /* the queued item sees to it */
	slot->wakes = at;
	schedule(world, at, DUE_ASK, index);
}

enum { PATIENCE_LEAST = 1000000, DOUBLED_AT_MOST = 10, REQUESTS_PER_PAUSE = 256 };

nanoseconds least_patience(const struct distribution *patience)
{
	bool bounded = patience->kind == CONSTANT || patience->kind == UNIFORM;

	if (!patience->a && !patience->b) /* 0s */
		return NEVER;
	return bounded && patience->a > PATIENCE_LEAST ? patience->a : PATIENCE_LEAST;
}

/* Most are answered long before anybody's patience ends: it is drawn for who has waited as long as
 * the least one lasts. */
static void watch_patience(struct world *world, nanoseconds asked)
{
	struct workload *w = workload(world);

	if (w->look_queued)
		return;
	schedule(world, asked + w->least_patience, DUE_LOOK, 0);
	w->look_queued = true;
}

static void wait_for_answer(struct world *world, uint32_t index)
{
	struct workload *w = workload(world);
	struct slot *slot = slot_at(world, index);
	bool may = may_ask_again(w, slot);

	slot->asks_at = may ? world->now : NEVER;
	slot->asked_now = may;
	if (!may)
		return;
	struct sent_request *sent = pages_make(&world->arena, &w->sent, w->sent_end++);

	sent->at = world->now;
	sent->slot = index;
	watch_patience(world, world->now);
}

/* The wait doubles with each retry, up to `patience_max` times the sampled value. */
static nanoseconds backed_off(const struct workload *w, nanoseconds wait, unsigned retries)
{
	enum { DEFAULT_MAX = 4000 };
	uint32_t limit = w->setup.patience_max ? w->setup.patience_max : DEFAULT_MAX;
	uint32_t factor = 1000u << retries;
	int128_t longer = divide_wide((int128_t)wait * (factor < limit ? factor : limit), 1000);

	return longer < DURATION_MAX ? (nanoseconds)longer : DURATION_MAX;
}

static void draw_patience(struct world *world, uint32_t index)
{
	struct slot *slot = slot_at(world, index);
	nanoseconds drawn = choose_duration(
		&world->choices, address(CHOICE_PATIENCE, slot->client, slot->asked, slot->ordinal),
		&workload(world)->setup.patience);

	if (drawn < PATIENCE_LEAST)
		drawn = PATIENCE_LEAST;
	slot->asked_now = false;
	ask_at(world, index, slot->asks_at + backed_off(workload(world), drawn, slot->silences));
}

never_inline bool look_who_waits(struct world *world)
{
	struct workload *w = workload(world);

	w->look_queued = false;
	for (; w->sent_first < w->sent_end; w->sent_first++) {
		const struct sent_request *sent = pages_at(&world->arena, &w->sent, w->sent_first);
		const struct slot *slot = slot_at(world, sent->slot);

		if (!slot->id || !slot->asked_now || slot->asks_at != sent->at)
			continue;
		if (sent->at + w->least_patience > world->now) {
			watch_patience(world, sent->at);
			break;
		}
		draw_patience(world, sent->slot);
	}
	pages_drop_below(&world->arena, &w->sent, w->sent_first);
	return false;
}

/* Does another operation of this client ask for a session already? If not, this one does. */
static never_inline bool others_open_session(struct world *world, const struct slot *slot)
{
	struct client *client = &workload(world)->clients[slot->client];

	if (client->opener != slot->id && find_slot(world, client->opener) != NOBODY)
		return true;
	client->opener = slot->id;
	return false;
}

void ask(struct world *world, uint32_t index, process_id server)
{
	struct workload *w = workload(world);
	struct slot *slot = slot_at(world, index);
	uint64_t session = in_session(w, slot) ? w->clients[slot->client].session : 0;
	struct command command;
	struct request request = {.id = slot->id,
				  .kind = slot->reads ? REQUEST_READ : REQUEST_WRITE,
				  .command = &command,
				  .size = sizeof(command.head),
				  .seen_index = w->clients[slot->client].seen_index};

	slot->server = server;
	slot->not_now = false;
	wait_for_answer(world, index);
	if (session || !in_session(w, slot)) {
		request.size += write_command(world, index, &command);
	} else if (others_open_session(world, slot)) {
		return;
	} else {
		request.id = request_name(SESSION_NUMBER, slot->client);
		request.kind = REQUEST_SESSION;
		command.head = (struct command_head){.id = request.id, .session = OPENS_SESSION};
	}
	if (session) {
		uint64_t oldest = request_number(slot_at(world, w->oldest)->id);

		command.head.session = session;
		command.head.settled = request_name(oldest, 0);
	}
	slot->asked++;
	if (unlikely(w->balancers != NULL))
		balancer_note_request(world, slot);
	if (unlikely(w->tracking.operations != NULL))
		tracking_note_request(world, slot, request.kind == REQUEST_SESSION);
	if (unlikely(w->pauses.next_operation ||
		     world->now - w->pauses.last_traffic >= w->pauses.watch.least))
		pauses_note_request(world, slot);
	w->pauses.last_traffic = world->now;
	requests_note_request(world, request.id, server);
	world_request(world, slot->client, server, &request);
}

process_id random_server_of(struct world *world, const struct slot *slot, uint64_t members)
{
	assert(members);
	for (unsigned skipped = choose_below(
		     &world->choices,
		     address(CHOICE_SERVER, slot->client, slot->asked, slot->ordinal),
		     count_bits(members));
	     skipped; skipped--)
		members &= members - 1;
	return (process_id)lowest_bit(members);
}

static never_inline process_id any_member(struct world *world, const struct slot *slot,
					  process_id except)
{
	const struct workload *w = workload(world);
	uint64_t members = world->groups[w->setup.group].servers & ~w->avoided;
	uint64_t others = except == NO_PROCESS ? members : members & ~((uint64_t)1 << except);

	return random_server_of(world, slot, others ? others : members);
}

process_id any_server(struct world *world, const struct slot *slot, process_id except)
{
	struct workload *w = workload(world);

	if (unlikely(w->avoided | world->witnesses | world->faulty))
		return any_member(world, slot, except);
	unsigned bound = w->server_count;
	bool spared = except != NO_PROCESS && except >= w->server_first && bound > 1;
	unsigned chosen = choose_below(
		&world->choices, address(CHOICE_SERVER, slot->client, slot->asked, slot->ordinal),
		bound - spared);

	chosen += w->server_first;
	return (process_id)(spared && chosen >= except ? chosen + 1 : chosen);
}

/* ---- Sent on ----------------------------------------------------------------------------------
 */

/* Its operation may be over by now, and the slot taken by another; or it was put off since. */
never_inline bool ask_again(struct world *world, uint32_t index)
{
	struct slot *slot = slot_at(world, index);

	if (slot->wakes != world->now)
		return false;
	slot->wakes = NEVER;
	if (!slot->id || slot->asked_now)
		return false;
	if (slot->asks_at > world->now) {
		ask_at(world, index, slot->asks_at);
		return false;
	}
	if (tracking_holds_retry(world, slot))
		return false;
	if (!slot->not_now) {
		workload(world)->counts.silences++;
		history_at(world, slot->record)->retried = true;
		placement_note_silence(world, slot);
		if (slot->silences < DOUBLED_AT_MOST)
			slot->silences++;
	}
	if (world->setup->load)
		load_count_retry(world);
	ask(world, index,
	    balancer_is_active(workload(world)) ? balancer_retry_server(world, slot)
						: any_server(world, slot, slot->server));
	return true;
}

/*
 * Only the server that was asked last can send it on, and only once: an older one's word, or a copy
 * of it, would let two servers work on one operation.
 */
never_inline void redirected(struct world *world, uint32_t index, process_id from, uint32_t whom)
{
	struct workload *w = workload(world);
	struct slot *slot = slot_at(world, index);
	struct client *client = &w->clients[slot->client];

	if (slot->server != from || slot->not_now)
		return;
	/* Nodes may redirect to each other. A pause keeps that from using up the run's events. */
	if (!w->driven && whom != from && whom - w->group_first < w->group_count &&
	    slot->asked % REQUESTS_PER_PAUSE != REQUESTS_PER_PAUSE - 1) {
		w->counts.redirects++;
		client->first_redirected |= slot->ordinal == 1;
		*placement_remembered(w, slot) = (process_id)whom;
		ask(world, index, (process_id)whom);
		return;
	}
	w->counts.not_now++;
	*placement_remembered(w, slot) = NO_PROCESS;
	slot->not_now = true;
	slot->asked_now = false;
	ask_at(world, index,
	       world->now + choose_duration(&world->choices,
					    address(CHOICE_BACKOFF, slot->client, slot->asked,
						    slot->ordinal),
					    &w->setup.backoff));
}

/* ---- Sessions -------------------------------------------------------------------------------- */

/* What its writes have waited for. It may have asked twice, and been given two. */
static void session_opened(struct world *world, unsigned client, process_id by, uint64_t session)
{
	struct workload *w = workload(world);

	if (w->clients[client].session)
		return;
	if (!w->clients[client].first_session)
		w->clients[client].first_session = world->now;
	w->clients[client].session = session;
	w->routes[placement_route(w, client, request_number(w->clients[client].opener))] = by;
	world_count_scan(world, w->open);
	for (uint32_t at = w->oldest; at != NOBODY; at = slot_at(world, at)->newer)
		if (slot_at(world, at)->client == client && in_session(w, slot_at(world, at)))
			ask(world, at, by);
}

/* Of that operation, and of all in its session: to ask for them in another one could make them
 * happen twice. */
never_inline void session_over(struct world *world, uint32_t told)
{
	struct workload *w = workload(world);
	unsigned client = slot_at(world, told)->client;
	uint32_t next;

	workload_note_error(world, slot_at(world, told)->id, slot_at(world, told)->server,
			    "it reported an unknown outcome");
	w->clients[client].session = 0;
	if (w->asked_again != ONCE_IN_SESSION) /* As after a timeout, it tries any server next. */
		*placement_remembered(w, slot_at(world, told)) = NO_PROCESS;
	world_count_scan(world, w->open);
	for (uint32_t at = w->oldest; at != NOBODY; at = next) {
		const struct slot *slot = slot_at(world, at);

		next = slot->newer;
		if (at != told && (slot->client != client || !in_session(w, slot)))
			continue;
		w->counts.unknown++;
		w->counts.sessions_over++;
		workload_note_response(w, slot->id);
		end_operation(world, at, HISTORY_INFO, NULL, 0);
	}
}

never_inline void answered_about_session(struct world *world, unsigned client,
					 const struct env_message *message)
{
	const struct answer_body *answer = (const struct answer_body *)message->body;
	uint32_t index = find_slot(world, workload(world)->clients[client].opener);
	uint64_t session = 0;

	if (message->kind == MESSAGE_ANSWER && answer->size == sizeof(session)) {
		request_id opener = workload(world)->clients[client].opener;

		if (index == NOBODY && workload_probe_unanswered(world, opener))
			workload(world)->probes.late_session = true;
		memcpy(&session, answer + 1, sizeof(session));
		session_opened(world, client, (process_id)message->from, session);
	} else if (index != NOBODY) {
		redirected(world, index, (process_id)message->from,
			   message->kind == MESSAGE_REDIRECT ? answer->whom : message->from);
	}
}

/* ---- Broken connections ---------------------------------------------------------------------- */

/* Who waited for that server will hear no more of it. Where it has never had his request he asks
 * another one; and where it may have, and he must not, nobody can tell what became of it. */
static void hear_no_more(struct world *world, uint32_t index, process_id server, bool had_it)
{
	struct slot *slot = slot_at(world, index);

	if (slot->server != server || slot->not_now)
		return;
	placement_note_silence(world, slot);
	if (had_it && !slot->silences)
		slot->silences = 1;
	if (!had_it || slot->asks_at != NEVER) {
		redirected(world, index, server, server);
		return;
	}
	workload(world)->counts.unknown++;
	end_operation(world, index, HISTORY_INFO, NULL, 0);
}

never_inline void disconnected(struct world *world, unsigned client,
			       const struct env_message *message)
{
	const struct broken_body *broken = (const struct broken_body *)message->body;
	struct workload *w = workload(world);
	process_id server = (process_id)message->from;
	uint32_t next;

	if (broken->lost) { /* thousands may find a server dead, each by itself */
		bool session = request_number(broken->lost) == SESSION_NUMBER;
		uint32_t index = find_slot(world,
					   session ? w->clients[client].opener : broken->lost);

		requests_note_response(world, broken->lost, server);
		if (index != NOBODY)
			hear_no_more(world, index, server, false);
		return;
	}
	if (!w->clients[client].open)
		return;
	world_count_scan(world, w->open);
	for (uint32_t at = w->oldest; at != NOBODY; at = next) {
		next = slot_at(world, at)->newer;
		if (slot_at(world, at)->client == client)
			hear_no_more(world, at, server, true);
	}
}
