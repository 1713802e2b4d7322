/*
 * The clients of a run: they draw operations, ask, follow redirects, and give up at the deadline.
 *
 * Operations are numbered from 1 across all clients. The number is also the written value, unless
 * values.c chooses one. An open operation has a slot, and the slot has a process number: as in
 * Jepsen, a process has at most one open operation. A command depends only on the sampled
 * arguments, so it is encoded again whenever it is needed.
 * All operations have the same time to live: deadlines come in the order of invocation, and one
 * queued item, for the oldest open operation, is enough.
 *
 * What a client draws has the address (kind, client, its own count of operations): neither a slow
 * answer nor another client shifts it.
 */
#include "sim/workload/balancer.h"
#include "sim/workload/internal.h"
#include "sim/workload/operator.h"
#include "sim/world/measure.h"
#include "sim/world/network/copies.h"

#include <assert.h>
#include <string.h>

const char *const arrival_names[] = {"closed", "constant", "poisson", NULL};

/* ---- Slots ----------------------------------------------------------------------------------- */

static void make_slot(struct world *world, uint32_t index)
{
	struct workload *w = workload(world);
	struct slot *slot = pages_make(&world->arena, &w->slots, index);

	slot->wakes = NEVER;
	slot->process = w->next_process++;
	w->slots_made++;
}

/* Of an open loop: the lowest that is free. */
static uint32_t take_slot(struct world *world)
{
	struct workload *w = workload(world);
	uint32_t word = w->first_free;

	while (word < OPEN_OPERATIONS_MAX / 64 && w->taken[word] == UINT64_MAX)
		word++;
	w->first_free = word;
	if (word == OPEN_OPERATIONS_MAX / 64)
		world_limit(world, "open operations");
	uint32_t index = word * 64 + lowest_bit(~w->taken[word]);

	w->taken[word] |= (uint64_t)1 << index % 64;
	if (index == w->slots_made)
		make_slot(world, index);
	return index;
}

static void give_slot(struct workload *w, uint32_t index)
{
	w->taken[index / 64] &= ~((uint64_t)1 << index % 64);
	if (index / 64 < w->first_free)
		w->first_free = index / 64;
}

static void list_newest(struct world *world, uint32_t index)
{
	struct workload *w = workload(world);
	struct slot *slot = slot_at(world, index);

	slot->older = w->newest;
	slot->newer = NOBODY;
	if (w->newest == NOBODY)
		w->oldest = index;
	else
		slot_at(world, w->newest)->newer = index;
	w->newest = index;
	w->open++;
	w->clients[slot->client].open++;
}

static void unlist(struct world *world, const struct slot *slot)
{
	struct workload *w = workload(world);

	if (slot->older == NOBODY)
		w->oldest = slot->newer;
	else
		slot_at(world, slot->older)->newer = slot->newer;
	if (slot->newer == NOBODY)
		w->newest = slot->older;
	else
		slot_at(world, slot->newer)->older = slot->older;
	w->open--;
	w->clients[slot->client].open--;
}

static void remember_slot(struct world *world, uint64_t number, uint32_t index)
{
	struct workload *w = workload(world);
	uint16_t *slot_of = pages_make(&world->arena, &w->slot_of, number);

	*slot_of = (uint16_t)index;
	if (w->oldest != NOBODY)
		pages_drop_below(&world->arena, &w->slot_of,
				 request_number(slot_at(world, w->oldest)->id));
}

uint32_t find_slot(struct world *world, request_id id)
{
	struct workload *w = workload(world);
	uint64_t number = request_number(id);

	if (w->oldest == NOBODY || number > w->counts.invoked ||
	    number < request_number(slot_at(world, w->oldest)->id))
		return NOBODY;
	const uint16_t *index = pages_at(&world->arena, &w->slot_of, number);

	return slot_at(world, *index)->id == id ? *index : NOBODY;
}

/* ---- From invocation to outcome -------------------------------------------------------------- */

static nanoseconds deadline(struct world *world, const struct slot *slot)
{
	return history_at(world, slot->record)->time + workload(world)->setup.timeout;
}

static void watch_deadline(struct world *world)
{
	struct workload *w = workload(world);

	if (w->deadline_queued || w->oldest == NOBODY)
		return;
	schedule(world, deadline(world, slot_at(world, w->oldest)), DUE_DEADLINE, 0);
	w->deadline_queued = true;
}

/* Returns the first member of a non-empty set from `id` on, and wraps around. */
static process_id next_member(uint64_t set, process_id id)
{
	uint64_t later = set >> id << id;

	return (process_id)lowest_bit(later ? later : set);
}

/* As in Jepsen, a process is one client's sequence of operations, so that session guarantees apply
 * to it. Returns the node, which is fixed for a bound client. A script or a probe names its own. */
static never_inline process_id bind_operation(struct workload *w, struct slot *slot,
					      const struct invocation *invocation)
{
	struct client *client = &w->clients[slot->client];
	const process_id server = invocation->server;
	process_id bound = (process_id)(w->server_first + slot->client % w->server_count);
	const bool may_detach = w->setup.bound_clients && invocation_is_extra(invocation);

	slot->detached = may_detach && server != NO_PROCESS && server != bound;
	if (slot->detached) {
		slot->process = w->next_process++;
		return server;
	}
	slot->process = client->next_process ? client->next_process - 1 : w->next_process++;
	client->next_process = 0;
	if (!w->setup.bound_clients || (invocation->step && !w->final.active) ||
	    w->setup.random_server)
		return server;
	return bound;
}

/* Begins the invocation in a free slot. Its client, operation and server must be final. */
static void begin_operation(struct world *world, uint32_t index,
			    const struct invocation *invocation)
{
	struct workload *w = workload(world);
	const unsigned client = invocation->client;
	process_id server = invocation->server;
	struct slot *slot = slot_at(world, index);
	uint32_t ordinal = ++w->clients[client].begun, process = slot->process;

	*slot = (struct slot){.id = request_name(++w->counts.invoked, client),
			      .wakes = slot->wakes,
			      .process = process,
			      .record = (uint32_t)history_count(world),
			      .ordinal = ordinal - w->clients[client].extras,
			      .client = (uint16_t)client,
			      .operation = (uint8_t)invocation->operation,
			      .probe = invocation->kind == INVOKE_PROBE};
	draw_keys(world, index, invocation);
	if (unlikely(w->setup.serial_clients))
		server = bind_operation(w, slot, invocation);
	if (balancer_is_active(w) && !invocation_is_extra(invocation) && !invocation->servers &&
	    !w->setup.script_count)
		server = balancer_first_server(world, slot, server);
	slot->server = server != NO_PROCESS ? server : any_server(world, slot, NO_PROCESS);
	if (unlikely(invocation->servers) && server == NO_PROCESS)
		slot->server = next_member(invocation->servers, slot->server);
	slot->ordinal = ordinal; /* Retries count all operations, as those of a script do. */
	list_newest(world, index);
	remember_slot(world, w->counts.invoked, index);
	note_operation(world, index, HISTORY_INVOKE, NULL, 0);
	watch_deadline(world);
	if (unlikely(w->tracking.operations != NULL))
		tracking_note_invocation(world, slot);
	ask(world, index, slot->server);
}

/* Returns the server for a client's next operation, or NO_PROCESS for any. The probes after the
 * heal ignore the placement, because the heal may have left a client's own server down. */
static process_id first_server(struct world *world, unsigned client)
{
	const struct workload *w = workload(world);
	const uint32_t route = placement_route(w, client, w->counts.invoked + 1);
	process_id server = w->setup.random_server ? NO_PROCESS : w->routes[route];

	if (unlikely(w->placements != NULL) && !w->stopped)
		return placement_server(world, client, route);
	return unlikely(w->avoided) && server != NO_PROCESS && w->avoided >> server & 1 ? NO_PROCESS
											: server;
}

/* Starts the client's next operation at its usual server, unless `servers` excludes that one. */
static void begin_next(struct world *world, unsigned client, uint32_t index, uint64_t servers)
{
	const struct client *of = &workload(world)->clients[client];
	process_id server = first_server(world, client);

	if (servers && server != NO_PROCESS && !(servers >> server & 1))
		server = NO_PROCESS;
	begin_operation(world, index,
			&(struct invocation){.client = client,
					     .operation = draw_operation(
						     world, client, of->begun - of->extras + 1),
					     .server = server,
					     .servers = servers});
}

static bool over(const struct workload *w)
{
	return w->stopped || (w->setup.operations && w->counts.invoked >= w->setup.operations);
}

/* Of a closed loop: the client's next operation, after some thought. */
static void think(struct world *world, unsigned client, nanoseconds from)
{
	struct workload *w = workload(world);

	if (over(w))
		return;
	const uint32_t ordinal = w->clients[client].begun - w->clients[client].extras + 1;
	nanoseconds thought = choose_duration(
		&world->choices, address(CHOICE_ARRIVAL, client, 0, ordinal), &w->setup.think);

	schedule(world, from + thought, DUE_ARRIVAL, client);
}

/* If `read` was the successful first half of a read-modify-write, invokes the write in its slot.
 * The write shares the read's ordinal, so that it shifts no later random decision. */
static never_inline bool write_after_read(struct world *world, uint32_t index, request_id read,
					  enum history_type type)
{
	struct workload *w = workload(world);
	const struct slot *slot = slot_at(world, index);
	struct client *client = &w->clients[slot->client];
	struct script_step step = {.count = 1, .part = {{.key = slot->key}}};
	uint32_t begun = client->begun;
	uint8_t write;

	if (!pattern_operation_ended(world, read, &write) || type != HISTORY_OK || over(w))
		return false;
	client->begun = slot->ordinal - 1;
	begin_operation(world, index,
			&(struct invocation){.kind = INVOKE_STEP,
					     .client = slot->client,
					     .operation = write,
					     .server = first_server(world, slot->client),
					     .step = &step});
	client->begun = begun;
	return true;
}

void end_operation(struct world *world, uint32_t index, enum history_type type, const void *answer,
		   size_t size)
{
	struct workload *w = workload(world);
	struct slot *slot = slot_at(world, index);

	note_operation(world, index, type, answer, size);
	unlist(world, slot);
	if (type == HISTORY_INFO && !slot->reads && values_repeat(w, slot->key))
		key_rotation_note_unknown(w, slot->key);
	if (type == HISTORY_INFO)
		slot->process = w->next_process++;
	/* If a script overlaps a client's operations, only the latest one continues its process. */
	else if (unlikely(w->setup.serial_clients) && !slot->detached &&
		 slot->ordinal == w->clients[slot->client].begun)
		w->clients[slot->client].next_process = slot->process + 1;
	if (unlikely(w->pattern != NULL) && write_after_read(world, index, slot->id, type))
		return;
	slot->id = 0;
	const bool is_extra = unlikely(w->warmup != NULL) &&
			      warmup_note_outcome(world, index, type == HISTORY_OK);

	if (w->setup.arrival != ARRIVAL_CLOSED)
		give_slot(w, index);
	else if (!is_extra) /* Otherwise the client's next arrival is already scheduled. */
		think(world, slot->client, world->now);
	if (unlikely(w->final.active)) {
		w->final.progress.timeouts += type == HISTORY_INFO &&
					      world->now >= deadline(world, slot);
		final_reads_continue(world, slot->client);
	}
}

/* ---- What is due, and what is answered ------------------------------------------------------- */

static void next_step(struct world *world)
{
	struct workload *w = workload(world);

	if (over(w) || w->arrivals >= w->setup.script_count)
		return;
	nanoseconds at = w->setup.script[w->arrivals].at;

	schedule(world, at > world->now ? at : world->now, DUE_ARRIVAL, 0);
}

static bool arrive_by_script(struct world *world)
{
	struct workload *w = workload(world);

	workload_invoke(world, (struct invocation){.kind = INVOKE_STEP,
						   .step = &w->setup.script[w->arrivals++]});
	next_step(world);
	return true;
}

static void next_arrival(struct world *world)
{
	struct workload *w = workload(world);
	struct distribution between = {
		.kind = w->setup.arrival == ARRIVAL_POISSON ? EXPONENTIAL : CONSTANT,
		.a = w->setup.interval,
	};

	if (over(w))
		return;
	nanoseconds gap = choose_duration(
		&world->choices, choice_address(CHOICE_ARRIVAL, 0, 0, 0, (uint32_t)w->arrivals),
		&between);

	if (likely(!w->setup.rate_point_count))
		w->next_arrival += gap;
	else if ((w->next_arrival = rate_cursor_advance(&w->rate_cursor, (uint64_t)gap)) < 0)
		return;
	if (unlikely(w->setup.bursts) && w->setup.arrival == ARRIVAL_POISSON)
		bursts_schedule_arrival(world);
	else
		schedule(world, w->next_arrival, DUE_ARRIVAL, turns_next(world));
	w->arrivals++;
}

bool workload_awaits_servers(struct world *world)
{
	struct workload *w = workload(world);

	if (!w->setup.bound_clients || w->servers_started)
		return false;
	for (unsigned i = 0; i < w->group_count; i++)
		if (world_inspect(world, (process_id)(w->group_first + i), "awaits_readiness", 0))
			return true;
	w->servers_started = true;
	return false;
}

/* A step of a script or of a closed loop is tried again. Any other arrival is dropped. */
static never_inline void postpone_arrival(struct world *world, uint32_t client)
{
	enum { RETRY_NS = 5000000 };
	const struct workload *w = workload(world);

	if (w->setup.script_count || w->setup.arrival == ARRIVAL_CLOSED)
		schedule(world, world->now + RETRY_NS, DUE_ARRIVAL, client);
	else
		next_arrival(world);
}

static bool arrive(struct world *world, uint32_t client)
{
	struct workload *w = workload(world);

	if (over(w))
		return false;
	if (unlikely(w->pauses.quiet_until) && !pauses_are_quiet(world))
		w->pauses.quiet_until = 0;
	if (unlikely(w->held || w->pauses.quiet_until) ||
	    (unlikely(w->setup.bound_clients) && workload_awaits_servers(world))) {
		postpone_arrival(world, client);
		return false;
	}
	if (w->setup.script_count)
		return arrive_by_script(world);
	if (w->setup.arrival == ARRIVAL_CLOSED) {
		const bool has_extra = w->warmup && w->clients[client].open;
		const uint64_t before = w->counts.invoked;

		if (unlikely(has_extra))
			postpone_arrival(world, client);
		else if (unlikely(w->warmup != NULL) && warmup_skips_arrival(world, client))
			think(world, client, world->now);
		else
			begin_next(world, client, client, 0);
		return w->counts.invoked > before;
	}
	bool begins = !unlikely(w->setup.serial_clients) || turns_find_idle(w, NO_PROCESS, &client);

	if (unlikely(w->warmup != NULL) && begins)
		begins = !warmup_skips_arrival(world, client);
	if (begins)
		begin_next(world, client, take_slot(world), 0);
	next_arrival(world);
	return begins;
}

uint32_t workload_invoke_extra(struct world *world, unsigned client, unsigned operation)
{
	struct workload *w = workload(world);

	assert(!w->clients[client].open);
	if (over(w) || w->held || w->pauses.quiet_until || workload_awaits_servers(world))
		return NOBODY;
	const uint32_t index = w->setup.arrival == ARRIVAL_CLOSED ? client : take_slot(world);

	w->setup.operations += w->setup.operations != 0;
	begin_operation(world, index,
			&(struct invocation){.client = client,
					     .operation = operation,
					     .server = first_server(world, client)});
	w->clients[client].extras++;
	return index;
}

static never_inline bool expire(struct world *world)
{
	struct workload *w = workload(world);
	bool any = false;

	while (w->oldest != NOBODY && deadline(world, slot_at(world, w->oldest)) <= world->now) {
		placement_note_silence(world, slot_at(world, w->oldest));
		w->counts.unknown++;
		end_operation(world, w->oldest, HISTORY_INFO, NULL, 0);
		any = true;
	}
	w->deadline_queued = false;
	watch_deadline(world);
	return any;
}

bool workload_due(struct world *world, uint32_t argument)
{
	uint32_t index = argument & ((1u << DUE_SHIFT) - 1);

	switch ((enum due)(argument >> DUE_SHIFT)) {
	case DUE_ARRIVAL: return arrive(world, index);
	case DUE_DEADLINE: return expire(world);
	case DUE_LOOK: return look_who_waits(world);
	case DUE_ASK: return ask_again(world, index);
	case DUE_FINAL_READ: return final_reads_due(world, index);
	case DUE_ELECTION_PROBE: return tracking_election_probe_due(world, (process_id)index);
	case DUE_PAUSE: return pauses_due(world);
	case DUE_WARMUP: return warmup_due(world, index);
	}
	return false;
}

/* ---- Answers --------------------------------------------------------------------------------- */

void workload_note_response(struct workload *w, request_id id)
{
	uint64_t probe = request_number(id) - w->probes.first;

	if (probe < PROBES_MAX && w->probes.pending[probe]) {
		w->probes.pending[probe] = false;
		w->probes.unanswered--;
	}
}

/* A response after the timeout still shows that the operation works, unless it is the empty
 * response to a transaction that was not executed. */
static never_inline void answered_late(struct world *world, const struct answer_body *answer)
{
	struct workload *w = workload(world);

	w->served_late = world->now;
	w->requests.has_result |= answer->id == w->requests.awaited;
	if (!workload_undone(world) || (w->setup.parts && !answer->size))
		return;
	const struct history_record *invocation = history_invocation(world, answer->id);

	if (invocation)
		w->done |= history_operation_set(world, invocation);
}

/* A refusal covers one request. An earlier one, or a copy by the network, may still take effect. */
static never_inline void refused(struct world *world, uint32_t index)
{
	struct workload *w = workload(world);
	const struct slot *slot = slot_at(world, index);
	bool unsure = !slot->reads && (slot->silences || copies_exist(world, slot->id));

	if (unsure && !slot->silences) {
		struct copied_refusal *refusal = arena_bump(&world->arena, sizeof(*refusal));

		*refusal = (struct copied_refusal){w->copied_refusals, history_count(world)};
		w->copied_refusals = refusal;
	}
	++*(unsure ? &w->counts.unknown : &w->counts.failed);
	end_operation(world, index, unsure ? HISTORY_INFO : HISTORY_FAIL, NULL, 0);
}

static void answered_operation(struct world *world, unsigned client,
			       const struct env_message *message)
{
	struct workload *w = workload(world);
	const struct answer_body *answer = (const struct answer_body *)message->body;
	uint32_t index = find_slot(world, answer->id);
	bool final = message->kind == MESSAGE_ANSWER || message->kind == MESSAGE_REFUSAL;

	if (unlikely(request_number(answer->id) < w->pauses.next_operation) &&
	    message->kind == MESSAGE_ANSWER)
		pauses_note_late_result(world, answer->id, (process_id)message->from);
	if (final && request_number(answer->id) > w->freshest)
		w->freshest = request_number(answer->id);
	if (final || index == NOBODY)
		workload_note_response(w, answer->id);
	if (message->kind == MESSAGE_ANSWER && index != NOBODY)
		*placement_remembered(w, slot_at(world, index)) =
			unlikely(w->balancers != NULL)
				? balancer_note_result(world, slot_at(world, index),
						       (process_id)message->from)
				: (process_id)message->from;
	if (final && index != NOBODY)
		slot_at(world, index)->server = (process_id)message->from;
	if (index == NOBODY) {
		w->counts.late++;
		if (message->kind == MESSAGE_ANSWER)
			answered_late(world, answer);
	} else if (message->kind == MESSAGE_ANSWER) {
		w->counts.ok++;
		if (unlikely(world->measures != NULL))
			measure_note_reply(world, answer->id);
		if (world->above->observer && world->above->observer->answered)
			world->above->observer->answered(world, (process_id)message->from,
							 answer->id, answer->whom, message->sent);
		if (answer->whom > w->clients[client].seen_index)
			w->clients[client].seen_index = answer->whom;
		end_operation(world, index, HISTORY_OK, answer + 1, answer->size);
	} else if (message->kind == MESSAGE_REFUSAL && answer->whom == SESSION_OVER) {
		session_over(world, index);
	} else if (message->kind == MESSAGE_REFUSAL) {
		refused(world, index);
	} else {
		redirected(world, index, (process_id)message->from, answer->whom);
	}
}

/* Clients ignore a faulty member, until another member redirects one of them to it. */
static never_inline bool accept_response(struct world *world, const struct env_message *message)
{
	const struct answer_body *answer = (const struct answer_body *)message->body;
	struct workload *w = workload(world);

	if ((world->faulty & ~w->endorsed) >> message->from & 1)
		return false;
	if (message->kind == MESSAGE_REDIRECT && answer->whom < PROCESSES_MAX && !w->driven)
		w->endorsed |= (uint64_t)1 << answer->whom;
	return true;
}

void workload_answered(struct world *world, unsigned client, const struct env_message *message)
{
	const struct answer_body *answer = (const struct answer_body *)message->body;
	bool tracks = workload(world)->tracking.operations != NULL;

	if (unlikely(world->faulty) && !accept_response(world, message))
		return;
	workload(world)->pauses.last_traffic = world->now;
	if (message->kind != MESSAGE_BROKEN)
		requests_note_response(world, answer->id, (process_id)message->from);
	if (unlikely(tracks))
		tracking_note_response(world, client, message);
	if (unlikely(workload(world)->placements != NULL) && message->kind == MESSAGE_ANSWER)
		placement_note_response(world, client, answer->id, (process_id)message->from);
	if (unlikely(workload(world)->balancers != NULL))
		balancer_note_response(world, client, message);
	if (message->kind == MESSAGE_BROKEN)
		disconnected(world, client, message);
	else if (request_number(answer->id) == SESSION_NUMBER)
		answered_about_session(world, client, message);
	else
		answered_operation(world, client, message);
	if (unlikely(tracks))
		tracking_release_retries(world);
}

/* ---- The workload as a whole ----------------------------------------------------------------- */

static void begin_closed(struct world *world)
{
	struct workload *w = workload(world);

	for (unsigned client = 0; client < w->setup.clients; client++) {
		make_slot(world, client);
		think(world, client, w->setup.starts);
	}
}

static void begin_open(struct world *world)
{
	struct workload *w = workload(world);

	w->taken = world_take(world, OPEN_OPERATIONS_MAX / 64 * sizeof(*w->taken));
	w->next_arrival = w->setup.starts;
	if (w->setup.rate_point_count) { /* Gaps are then sampled in arrivals, and not in time. */
		w->setup.interval = RATE_ONE_ARRIVAL;
		rate_cursor_begin(&w->rate_cursor, w->setup.rate_points, w->setup.rate_point_count,
				  w->setup.starts);
	}
	if (w->setup.script_count)
		next_step(world);
	else
		next_arrival(world);
}

void workload_begin(struct world *world, const struct workload_setup *setup)
{
	struct workload *w = world_take(world, sizeof(*w));

	assert(setup->clients <= world->client_count);
	assert(setup->keys > 0);
	world->workload = w;
	w->oldest = w->newest = NOBODY;
	w->pauses.watch.least = NEVER;
	w->setup = *setup;
	if (setup->script_count)
		w->setup.arrival = ARRIVAL_CONSTANT; /* as many at once as it says */
	w->app = world->groups[setup->group].app;
	w->least_patience = least_patience(&setup->patience);
	w->asked_again = world->groups[setup->group].declared->asked_again;
	w->group_first = world->groups[setup->group].first;
	w->group_count = world->groups[setup->group].count;
	w->server_count = (uint8_t)count_bits(world->groups[setup->group].servers);
	w->server_first = (uint8_t)(w->group_first + w->group_count - w->server_count);
	for (unsigned i = 0; i < OPERATIONS_MAX; i++)
		w->weights += setup->weight[i];
	w->clients = world_take(world, setup->clients * sizeof(struct client));
	w->seen = world_take(world, setup->keys * sizeof(*w->seen));
	w->skewed = setup->zipf_thousandths || workload_has_pattern(setup);
	if (workload_has_pattern(setup))
		w->pattern = pattern_begin(world);
	else if (setup->zipf_thousandths)
		zipf_init(&w->zipf, world_take(world, setup->keys * sizeof(uint32_t)), setup->keys,
			  setup->zipf_thousandths);
	pages_init(&w->slots, sizeof(struct slot));
	pages_init(&w->slot_of, sizeof(uint16_t));
	pages_init(&w->sent, sizeof(struct sent_request));
	pages_init(&w->final.unread, sizeof(bool));
	begin_parts(w);
	placement_begin(world);
	balancer_begin(world);
	values_begin(w);
	statement_pauses_begin(w);
	key_rotation_begin(world);
	if (!setup->clients || !w->weights)
		return;
	conditions_begin(world);
	turns_begin(world);
	if (w->setup.arrival == ARRIVAL_CLOSED)
		begin_closed(world);
	else
		begin_open(world);
}

void workload_hold(struct world *world, bool held)
{
	workload(world)->held = held;
}

void workload_avoid(struct world *world, uint64_t nodes)
{
	struct workload *w = workload(world);

	w->avoided = world->groups[w->setup.group].servers & ~nodes ? nodes : 0;
	placement_forget(world);
}

void workload_stop(struct world *world)
{
	workload(world)->stopped = true;
}

/* Finds a client that may begin another operation, starting at the rank `first`, and its slot.
 * Returns false if all have an open operation, or are held. */
static bool idle_client(struct world *world, uint64_t first, unsigned *client, uint32_t *index)
{
	struct workload *w = workload(world);
	bool closed = w->setup.arrival == ARRIVAL_CLOSED;

	for (unsigned i = 0; i < w->setup.clients && !w->held; i++) {
		*client = turns_client(w, (unsigned)((first + i) % w->setup.clients));
		if (closed && slot_at(world, *client)->id)
			continue;
		*index = closed ? *client : take_slot(world);
		return true;
	}
	return false;
}

bool workload_probe(struct world *world, uint64_t servers)
{
	unsigned client;
	uint32_t index;

	if (!idle_client(world, workload(world)->counts.invoked, &client, &index))
		return false;
	begin_next(world, client, index, servers);
	return true;
}

void workload_probe_round(struct world *world, unsigned most, uint64_t servers)
{
	struct workload *w = workload(world);

	w->probes = (struct probes){.first = w->counts.invoked + 1};
	while (w->probes.unanswered < most && w->probes.unanswered < PROBES_MAX &&
	       workload_probe(world, servers))
		w->probes.pending[w->probes.unanswered++] = true;
}

bool workload_probe_unanswered(const struct world *world, request_id id)
{
	const struct probes *probes = &workload(world)->probes;
	uint64_t probe = request_number(id) - probes->first;

	return probe < PROBES_MAX && probes->pending[probe];
}

bool workload_probe_missed_session(const struct world *world)
{
	return workload(world)->probes.late_session;
}

unsigned workload_probes_unanswered(const struct world *world)
{
	return workload(world)->probes.unanswered;
}

static void prepare_probe(struct workload *w, const struct invocation *probe)
{
	assert(w->stopped && !w->open);
	for (unsigned i = 0; i < probe->step->count; i++)
		if (probe->step->part[i].key >= w->rotation.key_end)
			w->rotation.key_end = probe->step->part[i].key + 1;
	w->final.active = false;
	w->setup.timeout = probe->timeout;
}

bool workload_invoke(struct world *world, struct invocation invocation)
{
	struct workload *w = workload(world);
	const struct script_step *step = invocation.step;
	uint32_t index;

	assert((step != NULL) ==
	       (invocation.kind == INVOKE_STEP || invocation.kind == INVOKE_PROBE));
	assert(invocation.key < w->setup.keys);
	if (invocation.kind == INVOKE_PROBE)
		prepare_probe(w, &invocation);
	if (step) {
		invocation.client = step->client;
		invocation.operation = step->part[0].operation;
		invocation.server = step->server;
		index = w->setup.arrival == ARRIVAL_CLOSED ? step->client : take_slot(world);
	} else if (!idle_client(world, turns_rank(w, invocation.client), &invocation.client,
				&index)) {
		return false;
	}
	assert(invocation.operation < OPERATIONS_MAX);
	begin_operation(world, index, &invocation);
	return true;
}

uint32_t workload_undone(const struct world *world)
{
	const struct workload *w = workload(world);
	uint32_t undone = 0;

	for (unsigned i = 0; i < OPERATIONS_MAX && w->setup.clients; i++)
		if (w->setup.weight[i] && !(w->done >> i & 1))
			undone |= 1u << i;
	return undone;
}

nanoseconds workload_served(const struct world *world, unsigned operation)
{
	const struct workload *w = workload(world);

	return w->served[operation] > w->served_late ? w->served[operation] : w->served_late;
}

nanoseconds workload_last_served(const struct world *world)
{
	nanoseconds last = 0;

	for (unsigned operation = 0; operation < OPERATIONS_MAX; operation++)
		if (workload_served(world, operation) > last)
			last = workload_served(world, operation);
	return last;
}

uint64_t workload_freshest(struct world *world)
{
	return workload(world)->freshest;
}

unsigned workload_open(struct world *world)
{
	return workload(world)->open;
}

unsigned workload_waiting(struct world *world, struct open_operation *list, unsigned most)
{
	const struct workload *w = workload(world);
	unsigned count = 0;

	for (uint32_t at = w->oldest; at != NOBODY && count < most;) {
		const struct slot *slot = slot_at(world, at);

		list[count++] = (struct open_operation){
			.id = slot->id,
			.since = history_at(world, slot->record)->time,
			.asks_at = slot->not_now ? slot->asks_at : -1,
			.key = slot->key,
			.operation = slot->operation,
			.asked = slot->asked,
			.server = slot->server,
		};
		at = slot->newer;
	}
	return count;
}

const struct workload_counts *workload_counts(struct world *world)
{
	return &workload(world)->counts;
}

unsigned workload_resolve_refusals(struct world *world, nanoseconds until)
{
	struct workload *w = workload(world);
	unsigned count = 0;

	for (; w->copied_refusals; w->copied_refusals = w->copied_refusals->earlier) {
		struct history_record *end = history_at(world, w->copied_refusals->record);

		assert(end->type == HISTORY_INFO);
		if (copies_may_take_effect(world, end->id))
			continue;
		end->type = HISTORY_FAIL;
		w->counts.unknown--;
		w->counts.failed++;
		count += end->time <= until;
	}
	return count;
}

void workload_end(struct world *world)
{
	struct workload *w = workload(world);

	w->stopped = true;
	while (w->oldest != NOBODY) {
		w->counts.unknown++;
		end_operation(world, w->oldest, HISTORY_INFO, NULL, 0);
	}
}
