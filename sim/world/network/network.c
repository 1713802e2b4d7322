/*
 * The network: directed links that delay, lose, duplicate and hold back messages, and cuts. What
 * else a link may do to a message, its wire does (wire.c).
 *
 * Every choice about a message has the address (kind, link, type, ordinal), where a link counts its
 * messages by type once, and loss, latency and the rest share that ordinal: taking one fault away
 * never shifts another's draws. Cuts act when a message is sent and when it arrives.
 */
#include "sim/base/decimal.h"
#include "sim/world/disk/internal.h"
#include "sim/world/groups/internal.h"
#include "sim/world/guard/backtrace.h"
#include "sim/world/guard/internal.h"
#include "sim/world/network/cost.h"
#include "sim/world/network/copies.h"
#include "sim/world/network/internal.h"
#include "sim/world/trace/internal.h"

enum { BODY_ROOM_MIN = 80 };
/* The `setup` of a link without delay or loss. */
#define LINK_LOCAL UINT32_MAX

const char *endpoint_name(endpoint_t endpoint, char *text)
{
	const bool is_node = endpoint < CLIENT_FIRST;
	char name[1 + DECIMAL_ROOM] = {is_node ? 'n' : 'c'};

	*decimal_write(name + 1, endpoint + 1u - (is_node ? 0 : CLIENT_FIRST)) = '\0';
	return memcpy(text, name, strlen(name) + 1);
}

/* ---- Messages -------------------------------------------------------------------------------- */

/* Most bodies get the same room, so that taking, clearing and freeing one needs no branch. */
#define SMALL_MESSAGE (sizeof(struct env_message) + BODY_ROOM_MIN)

static always_inline struct env_message *message_take(struct world *world, size_t room, size_t zone)
{
	size_t whole = sizeof(struct env_message) + room + zone;
	struct env_message *message = arena_take_part(&world->arena, whole, 0);
	size_t half = sizeof(*message) / 2;

	/* gcc would clear more than 80 bytes with a slow string instruction. */
	memset(message, 0, half);
	memset((char *)message + half, 0, half);
	memset(message->body, 0, BODY_ROOM_MIN);
	memset(message->body + BODY_ROOM_MIN, 0, room - BODY_ROOM_MIN);
	message->allocated = (uint32_t)whole;
	return message;
}

/* For a long body, or one that needs a red zone. */
static never_inline struct env_message *message_take_large(struct world *world, size_t size)
{
	size_t zone = world->outside->zone;
	struct env_message *message = message_take(
		world, size <= BODY_ROOM_MIN ? BODY_ROOM_MIN : (size + 15) / 16 * 16, zone);

	if (zone) {
		zone_close(message->body + size);
		backtrace_note_allocation(world, message->body);
	}
	return message;
}

link_inline struct env_message *message_new(struct world *world, enum message_kind kind,
					    endpoint_t from, endpoint_t to, size_t size)
{
	struct env_message *message = likely(size <= BODY_ROOM_MIN && !world->outside->zone)
					      ? message_take(world, BODY_ROOM_MIN, 0)
					      : message_take_large(world, size);

	message->size = (uint32_t)size;
	message->from = from;
	message->to = to;
	message->kind = (uint8_t)kind;
	message->sent = (uint32_t)world->events;
	return message;
}

ref_t *message_records(struct world *world, struct env_message *message)
{
	return message->records ? arena_at(&world->arena, message->records) : message->record;
}

static inline uint64_t digest_with(uint64_t digest, const struct log_record *record)
{
	uint64_t turned = record->term << 32 | record->term >> 32; /* false ones are large, too */

	return (digest ^ record->digest ^ turned ^ record->index) * 0x9E3779B97F4A7C15u;
}

/* The array of records doubles whenever it is full. */
static uint32_t record_capacity(const struct env_message *message)
{
	if (message->record_count <= MESSAGE_RECORDS_INLINE)
		return MESSAGE_RECORDS_INLINE;
	return 2u << log2_of(message->record_count - 1);
}

/* Takes over the caller's hold on the record. */
void message_attach(struct world *world, struct env_message *message, struct log_record *record)
{
	ref_t *records = message_records(world, message);

	if (message->record_count == record_capacity(message)) {
		size_t bytes = message->record_count * sizeof(ref_t);
		ref_t *more = arena_take(&world->arena, 2 * bytes);

		memcpy(more, records, bytes);
		if (message->records)
			arena_give(&world->arena, records, bytes);
		message->records = arena_ref(&world->arena, more);
		records = more;
	}
	records[message->record_count++] = arena_ref(&world->arena, record);
	message->records_digest = digest_with(message->records_digest, record);
}

void message_digest_records(struct world *world, struct env_message *message)
{
	const ref_t *records = message_records(world, message);

	message->records_digest = 0;
	for (uint32_t i = 0; i < message->record_count; i++)
		message->records_digest = digest_with(message->records_digest,
						      world_record(world, records[i]));
}

static never_inline void release_records(struct world *world, struct env_message *message)
{
	ref_t *records = message_records(world, message);

	for (uint32_t i = 0; i < message->record_count; i++)
		record_release(world, world_record(world, records[i]));
	if (message->records)
		arena_give(&world->arena, records, record_capacity(message) * sizeof(ref_t));
}

link_inline void message_free(struct world *world, struct env_message *message)
{
	if (message->record_count | message->records)
		release_records(world, message);
	permit(message, message->allocated);
	if (likely(message->allocated == SMALL_MESSAGE))
		arena_give(&world->arena, message, SMALL_MESSAGE);
	else
		arena_give(&world->arena, message, message->allocated);
}

/* The same once more, as the network may do. */
struct env_message *message_copy(struct world *world, const struct env_message *message)
{
	struct env_message *copy = arena_take_part(&world->arena, message->allocated, 0);
	const ref_t *records = message->records ? arena_at(&world->arena, message->records)
						: message->record;

	memcpy(copy, message, sizeof(*message) + message->size);
	if (unlikely(world->outside->zone))
		zone_close(copy->body + copy->size);
	copy->records = 0;
	copy->record_count = 0;
	copy->records_digest = 0;
	for (uint32_t i = 0; i < message->record_count; i++) {
		struct log_record *record = world_record(world, records[i]);

		record->holders++;
		message_attach(world, copy, record);
	}
	PATH_NOTE(path_message_copied, world, message, copy);
	return copy;
}

/* ---- Links ----------------------------------------------------------------------------------- */

const struct link_setup *link_setup(const struct world *world, const struct link *link)
{
	static const struct link_setup local;
	const struct setup *setup = world->setup;

	if (likely(!link->setup))
		return &setup->link;
	if (link->setup == LINK_LOCAL)
		return &local;
	if (link->setup <= setup->link_count)
		return &setup->links[link->setup - 1].link;
	return &setup->between[link->setup - 1 - setup->link_count];
}

nanoseconds world_round_trip(struct world *world, endpoint_t a, endpoint_t b)
{
	const struct link_setup *there = link_setup(world, world_link(world, a, b));
	const struct link_setup *back = link_setup(world, world_link(world, b, a));

	return there->distance + distribution_typical(&there->latency) + back->distance +
	       distribution_typical(&back->latency);
}

/* Returns the index of a link, of which at least one end is a node. Stores the index of the link's
 * first message counter in `ordinals`. */
static inline uint32_t link_index(const struct world *world, endpoint_t from, endpoint_t to,
				  uint32_t *ordinals)
{
	unsigned n = world->process_count, clients = world->client_count;

	if (from < CLIENT_FIRST && to < CLIENT_FIRST) {
		*ordinals = (from * n + to) * world->type_count;
		return from * n + to;
	}
	unsigned i = from >= CLIENT_FIRST ? (unsigned)(from - CLIENT_FIRST) * n + to
					  : clients * n + from * clients + (to - CLIENT_FIRST);

	*ordinals = n * n * world->type_count + i * MESSAGE_KINDS;
	return n * n + i;
}

struct link *world_link(struct world *world, endpoint_t from, endpoint_t to)
{
	uint32_t ordinals;

	if (from >= CLIENT_FIRST && to >= CLIENT_FIRST)
		return NULL;
	return &world->links[link_index(world, from, to, &ordinals)];
}

uint64_t world_node_messages(const struct world *world)
{
	size_t counters = (size_t)world->process_count * world->process_count * world->type_count;
	uint64_t sent = 0;

	for (size_t i = 0; i < counters; i++)
		sent += world->ordinals[i];
	return sent;
}

uint64_t world_messages_sent(const struct world *world, process_id from, uint64_t types)
{
	uint64_t sent = 0;
	uint32_t first;

	for (unsigned to = 0; to < world->process_count; to++) {
		link_index(world, from, (endpoint_t)to, &first);
		for (uint64_t left = types; left; left &= left - 1)
			sent += world->ordinals[first + lowest_bit(left)];
	}
	return sent;
}

uint64_t world_link_traffic(const struct world *world, endpoint_t from, endpoint_t to)
{
	uint32_t first;
	uint64_t sum = (uint64_t)(world->links[link_index(world, from, to, &first)].delivered + 1);
	unsigned types = from < CLIENT_FIRST && to < CLIENT_FIRST ? world->type_count
								  : MESSAGE_KINDS;

	for (unsigned i = 0; i < types; i++)
		sum += world->ordinals[first + i];
	return sum;
}

static unsigned group_with(const struct world *world, unsigned process)
{
	unsigned id = 0;

	while (process - world->groups[id].first >= world->groups[id].count)
		id++;
	return id;
}

/* Whom that link's requests reach; NULL: it has none. Clients talk to the last group. */
static const struct group *asked_on(const struct world *world, const struct link *link)
{
	if (link >= world->client_links)
		return &world->groups[world->group_count - 1];
	size_t i = (size_t)(link - world->links);
	unsigned from = group_with(world, (unsigned)(i / world->process_count));
	unsigned to = group_with(world, (unsigned)(i % world->process_count));

	return world->groups[from].asks >> to & 1 ? &world->groups[to] : NULL;
}

bool world_link_repeats(const struct world *world, const struct link *link)
{
	const struct group *asked = asked_on(world, link);

	return !asked || asked->declared->asked_again != HAPPENS_TWICE ||
	       (link->setup && link->setup <= world->setup->link_count);
}

void world_link_note_change(struct world *world, const struct link *link)
{
	size_t index = (size_t)(link - world->links);

	world->changed_links[index / 64] |= (uint64_t)1 << index % 64;
}

void world_link_reset(struct world *world, struct link *link)
{
	const struct link_setup *setup = link_setup(world, link);

	link->loss = setup->loss;
	link->duplicate = world_link_repeats(world, link) ? setup->duplicate : 0;
	link->reorder = setup->reorder;
	link->slower = setup->distance;
	world_link_note_change(world, link);
	if (!link->wire && !(setup->corrupt | setup->alter | setup->bandwidth))
		return;
	struct wire *wire = world_wire(world, link);

	wire_heal(world, wire);
	wire->corrupt = setup->corrupt;
	wire->alter = setup->alter;
	wire->bandwidth = setup->bandwidth;
}

static uint32_t region_setup(const struct setup *setup, endpoint_t from, endpoint_t to)
{
	unsigned a = setup->region_count ? setup->region[from] : 0;
	unsigned b = setup->region_count ? setup->region[to] : 0;

	if (!a || !b)
		return 0;
	return (uint32_t)setup->link_count + (a - 1) * setup->region_count + b;
}

static void place_links(struct world *world)
{
	const struct setup *setup = world->setup;
	unsigned ends = CLIENT_FIRST + world->client_count;

	for (unsigned from = 0; setup->region_count && from < ends; from++)
		for (unsigned to = 0; to < (from < CLIENT_FIRST ? ends : CLIENT_FIRST); to++) {
			bool there = (from < world->process_count || from >= CLIENT_FIRST) &&
				     (to < world->process_count || to >= CLIENT_FIRST);
			struct link *link = there ? world_link(world, (endpoint_t)from,
							       (endpoint_t)to)
						  : NULL;

			if (link)
				link->setup = region_setup(setup, (endpoint_t)from, (endpoint_t)to);
		}
	for (size_t i = 0; i < setup->link_count; i++) {
		struct link *link = world_link(world, setup->links[i].from, setup->links[i].to);

		if (link)
			link->setup = (uint32_t)i + 1;
	}
}

void network_init(struct world *world)
{
	size_t n = world->process_count, clients = world->client_count;
	size_t between = n * n, with_clients = 2 * clients * n;
	size_t changed_bytes = (between + with_clients + 63) / 64 * sizeof(uint64_t);

	world->changed_links = arena_bump(&world->arena, changed_bytes);
	world->links = arena_bump(&world->arena, (between + with_clients) * sizeof(struct link));
	world->client_links = world->links + between;
	world->ordinals = arena_bump(&world->arena,
				     (between * world->type_count + with_clients * MESSAGE_KINDS) *
					     sizeof(uint32_t));
	for (size_t i = 0; world->setup->traits.local_clients && i < with_clients; i++)
		world->client_links[i].setup = LINK_LOCAL;
	place_links(world);
	for (size_t i = 0; i < between + with_clients; i++) {
		world_link_reset(world, &world->links[i]);
		world->links[i].delivered = -1;
	}
	memset(world->changed_links, 0, changed_bytes);
}

/* ---- Sending --------------------------------------------------------------------------------- */

static always_inline nanoseconds latency(struct world *world, const struct link *link,
					 address_t address)
{
	const struct link_setup *setup = link_setup(world, link);
	nanoseconds took = choose_duration(&world->choices, address, &setup->latency);

	if (unlikely(world->healed)) {
		nanoseconds cap = distribution_p99(&setup->latency);

		if (took > cap)
			took = cap;
		return world_bounded(world, world->now + took + link->slower) - world->now;
	}
	return took + link->slower;
}

void network_lose(struct world *world, struct link *link, struct env_message *message,
		  enum trace_kind how, uint64_t *counter)
{
	link->lost++;
	++*counter;
	trace_message(world, how, message);
	message_free(world, message);
}

static always_inline void push_message(struct world *world, struct env_message *message,
				       nanoseconds due)
{
	world_push(world, world_note_delay(world, due), arena_ref(&world->arena, message));
	if (unlikely(world->reports_activity) && message->to < CLIENT_FIRST &&
	    message->kind <= MESSAGE_PROPOSAL)
		world->above->approaching(world, (process_id)message->to, message_sort(message),
					  due);
}

/* On a connection, a lost or corrupted message is retransmitted, and no other overtakes it. */
static void send_connected(struct world *world, struct link *link, struct env_message *message,
			   address_t base, nanoseconds waits)
{
	const nanoseconds arrival = world->now + waits +
				    latency(world, link, of_kind(base, CHOICE_LATENCY));
	nanoseconds due = arrival + wire_corruption_timeout(world, link, base);

	if (unlikely(due > arrival))
		due += retransmission_round_trip(world, link, message);
	if (unlikely(accident(world, base, CHOICE_LOSS, link->loss)))
		due += retransmission_timeout(world, link, message, base);
	if (unlikely(due > arrival) && world->setup->reveals_losses)
		retransmission_note_loss(world, link, arrival);
	else if (unlikely(link->recovers))
		retransmission_reveal(world, link, message, base, arrival);
	if (due < link->last)
		due = link->last;
	link->last = due;
	message->place = ++link->place;
	push_message(world, message, due);
}

/* Workload clients use one ID for all attempts of an operation. If servers do not deduplicate, a
 * second copy of a redirect would make the client repeat a write, through no fault of the protocol.
 */
bool network_may_duplicate(const struct world *world, const struct link *link,
			   const struct env_message *message)
{
	return message->kind != MESSAGE_REDIRECT || message->to < CLIENT_FIRST ||
	       asked_on(world, link)->declared->asked_again != HAPPENS_TWICE;
}

struct env_message *network_duplicate(struct world *world, const struct link *link,
				      const struct env_message *message)
{
	world->counters.duplicated++;
	/* Either copy lets a second server work on the operation without the client's knowledge. */
	if (message->kind == MESSAGE_REDIRECT ||
	    (message->kind == MESSAGE_REQUEST &&
	     asked_on(world, link)->declared->asked_again != HAPPENS_TWICE))
		copies_note_duplicate(world, message);
	return message_copy(world, message);
}

static void send_datagram(struct world *world, struct link *link, struct env_message *message,
			  address_t base, nanoseconds waits)
{
	if (accident(world, base, CHOICE_LOSS, link->loss)) {
		network_lose(world, link, message, TRACE_LOST, &world->counters.lost);
		return;
	}
	if (link->wire && late_take(world, link, message, base))
		return;
	nanoseconds due = world->now + waits;
	nanoseconds took = latency(world, link, of_kind(base, CHOICE_LATENCY));

	if (accident(world, base, CHOICE_REORDER, link->reorder)) {
		took += choose_duration(&world->choices,
					of_kind(base, CHOICE_REORDER) | SECOND_DURATION,
					&link_setup(world, link)->held_back);
		world->counters.reordered++;
	}
	push_message(world, message, due + took);
	if (accident(world, base, CHOICE_DUPLICATE, link->duplicate) &&
	    network_may_duplicate(world, link, message)) {
		nanoseconds again = latency(world, link,
					    of_kind(base, CHOICE_LATENCY) | SECOND_DURATION);

		world_push(world, due + again,
			   arena_ref(&world->arena, network_duplicate(world, link, message)));
	}
}

/* Are there connections between them? */
static bool speak(const struct world *world, const struct process *one, const struct process *other)
{
	return one->group == other->group || world->groups[one->group].asks >> other->group & 1;
}

/* Tells a live end of a connection that it is broken, after `delay` and after the messages that
 * still arrive. Returns false if that end does not want to know. */
static bool tell_broken(struct world *world, endpoint_t whom, endpoint_t peer, request_id lost,
			nanoseconds delay)
{
	struct link *link = world->setup->connections ? world_link(world, peer, whom) : NULL;

	if (!link || peer >= CLIENT_FIRST)
		return false;
	if (whom < CLIENT_FIRST) {
		const struct process *process = world_process(world, (process_id)whom);

		if (!process->protocol->disconnected ||
		    !speak(world, process, world_process(world, (process_id)peer)) ||
		    process->status == DOWN || process->status == SILENT)
			return false;
	}
	struct env_message *message = message_new(world, MESSAGE_BROKEN, peer, whom,
						  sizeof(struct broken_body));

	*(struct broken_body *)message->body = (struct broken_body){link->place, lost};
	link->recovers = false; /* No later message may overtake this one. */
	message->link = (uint32_t)(link - world->links);
	message->arrived = true;
	if (whom < CLIENT_FIRST)
		message->incarnation = world_process(world, (process_id)whom)->incarnation;
	PATH_NOTE(path_message_sent, world, message);
	world_push(world, link->last > world->now + delay ? link->last : world->now + delay,
		   arena_ref(&world->arena, message));
	return true;
}

void network_tell_broken(struct world *world, endpoint_t whom, endpoint_t peer)
{
	tell_broken(world, whom, peer, 0, 0);
}

/* Its sender finds that there is no connection. */
static void tell_sender(struct world *world, const struct env_message *message)
{
	const struct request_body *request = (const struct request_body *)message->body;

	tell_broken(world, message->from, message->to,
		    message->kind == MESSAGE_REQUEST ? request->id : 0, 0);
}

/* A node's attempt to connect over a cut link takes time, so that a node which reconnects at once
 * does not stop the clock. Its further messages are lost with the same attempt, even if the link
 * heals meanwhile, because a connection has no gaps. A client backs off by itself. */
static never_inline void fail_to_connect(struct world *world, struct link *link,
					 const struct env_message *message)
{
	enum { ATTEMPTS_PER_TIMEOUT = 32 };

	if (message->from >= CLIENT_FIRST) {
		tell_sender(world, message);
	} else if (!link->connecting) {
		group_id group = world_process(world, (process_id)message->from)->group;
		nanoseconds takes = world->setup->groups[group].patience / ATTEMPTS_PER_TIMEOUT;

		link->connecting = tell_broken(world, message->from, message->to, 0,
					       takes ? takes : 1);
	}
}

/* A node that is down refuses a connection after the link's latency, which may be zero. So an
 * attempt from the `disconnected` handler itself is paced like one on a cut link. */
static bool retries_dead_peer(struct world *world, const struct env_message *message)
{
	const struct trace_record *event = &world->ring[world->events % TRACE_RING];

	return event->type == MESSAGE_TYPES_MAX + MESSAGE_BROKEN && event->kind == TRACE_DELIVER &&
	       event->to == message->from && message->from < CLIENT_FIRST &&
	       message->to < CLIENT_FIRST &&
	       world_process(world, (process_id)message->to)->status == DOWN;
}

/* Where anything at all may happen to it. Not inline: the plain way has all registers. */
static never_inline void send_with_accidents(struct world *world, struct link *link,
					     struct env_message *message, address_t base)
{
	nanoseconds waits = 0;

	if (link->cuts || link->connecting || retries_dead_peer(world, message)) {
		fail_to_connect(world, link, message);
		network_lose(world, link, message, TRACE_LOST,
			     link->cuts ? &world->counters.cut : &world->counters.broken);
	} else if ((link->wire || world->choices.source) &&
		   !wire_take(world, link, message, base, &waits))
		return;
	else if (world->setup->connections)
		send_connected(world, link, message, base, waits);
	else
		send_datagram(world, link, message, base, waits);
}

static void report_reply(struct world *world, const struct env_message *message)
{
	const struct observer *observer = world->above->observer;
	const struct answer_body *answer = (const struct answer_body *)message->body;
	process_id sender = (process_id)message->from;

	if (unlikely(world_declared(world, sender)->ack_copies) && answer->whom != NOTIFICATION &&
	    observer && observer->replied)
		observer->replied(world, sender, answer->id);
}

/* Counts the bytes that env_weigh() and the workload's value size add to a message. */
static never_inline void count_nominal_bytes(struct world *world, struct env_message *message)
{
	const uint64_t values = cost_sizes_values(world) ? cost_message_value_bytes(world, message)
							 : 0;

	world->counters.bytes += message->weight + values;
	world->counters.nominal_bytes += message->weight + values;
}

void network_send(struct world *world, struct env_message *message)
{
	ref_t ref = arena_ref(&world->arena, message);

	PATH_NOTE(path_message_sent, world, message);
	if (unlikely(world->copied_requests.count))
		copies_note_sent(world, message);
	if (message->from == message->to &&
	    !world_traits(world, (process_id)message->to)->loopback_on_link) {
		message->arrived = true;
		message->incarnation = world_process(world, (process_id)message->to)->incarnation;
		world_push(world, world->now, ref);
		return;
	}
	if (message->kind == MESSAGE_ANSWER)
		report_reply(world, message);
	if (message->from < CLIENT_FIRST && message->needed) {
		process_id sender = (process_id)message->from;

		if (unlikely(message->needed > world_process(world, sender)->disk.durable &&
			     world->above->observer))
			world->above->observer->left_early(world, sender, message, message->needed);
	}
	uint32_t ordinals;
	uint32_t index = link_index(world, message->from, message->to, &ordinals);
	struct link *link = &world->links[index];
	bool protocol = message->kind == MESSAGE_PROTOCOL;

	message->link = index;
	bool between = message->from < CLIENT_FIRST && message->to < CLIENT_FIRST;
	uint32_t slot = protocol  ? message->type
			: between ? world->type_count - 1 - (MESSAGE_PROPOSAL - message->kind)
				  : message->kind;
	uint32_t ordinal = ++world->ordinals[ordinals + slot];
	address_t base = link_address(0, message->from, message->to, message_sort(message),
				      ordinal);

	message->ordinal = ordinal;
	message->departed = (uint32_t)world->events;
	report_message(world, message->from, ACTIVITY_SENT, message);
	world->counters.sent++;
	world->counters.bytes += message->size;
	if (unlikely(message->weight || cost_sizes_values(world)))
		count_nominal_bytes(world, message);
	if (message->record_count)
		world->counters.record_bytes += cost_message_record_bytes(world, message);
	if (likely(!(link->loss | link->reorder | link->duplicate | link->wire | link->cuts) &&
		   !world->choices.source && !world->setup->connections)) {
		nanoseconds took = latency(world, link, of_kind(base, CHOICE_LATENCY));

		push_message(world, message, world->now + took);
	} else {
		send_with_accidents(world, link, message, base);
	}
}

struct env_message *request_new(struct world *world, enum message_kind kind, endpoint_t from,
				process_id to, const struct request *request)
{
	struct env_message *message = message_new(world, kind, from, to,
						  sizeof(struct request_body) + request->size);
	struct request_body *body = (struct request_body *)message->body;

	*body = (struct request_body){
		.id = request->id, .kind = request->kind, .size = (uint32_t)request->size};
	memcpy(body + 1, request->command, request->size);
	message->group = world_process(world, to)->group;
	return message;
}

void world_request(struct world *world, unsigned client, process_id to,
		   const struct request *request)
{
	struct env_message *message = request_new(world, MESSAGE_REQUEST,
						  (endpoint_t)(CLIENT_FIRST + client), to, request);

	world->requests++;
	message->seen_index = request->seen_index;
	network_send(world, message);
}

/* ---- Arriving -------------------------------------------------------------------------------- */

/* Is this queue item a message under way on that connection, sent after the one at `place`? */
static bool in_flight(const struct world *world, uint32_t ref, endpoint_t from, endpoint_t to,
		      uint32_t place)
{
	const struct env_message *message = message_at(world, ref);

	return ref % ARENA_ALIGN == ITEM_MESSAGE && message->from == from && message->to == to &&
	       !message->arrived && message->place > place;
}

/* A connection loses a suffix of its messages. If a message of a broken connection is lost on
 * arrival, this marks the later ones as lost. A marked message needs no scan of the queue, because
 * the rest of its connection was marked with it. */
static never_inline void lose_behind(struct world *world, const struct env_message *message)
{
	const struct link *link = &world->links[message->link];

	if (!world->setup->connections || message->lost || message->place >= link->broken_place)
		return;
	world_count_scan(world, queue_size(&world->queue));
	for (uint32_t i = 0; i < queue_positions(&world->queue); i++) {
		uint32_t ref = queue_at(&world->queue, i).ref;

		if (in_flight(world, ref, message->from, message->to, message->place) &&
		    message_at(world, ref)->place <= link->broken_place)
			message_at(world, ref)->lost = true;
	}
}

/* A silent node still receives requests, to turn them away. After a process crash, a machine may
 * still receive all protocol messages, or those for its sockets. */
static bool is_deaf(const struct process *process, const struct env_message *message)
{
	if (message->kind == MESSAGE_PROTOCOL && process->kernel_messages >> message->type & 1)
		return false;
	if (process->powered && message->kind == MESSAGE_PROTOCOL)
		return !world_traits(process->world, process->id)->reachable;
	return process->status == DOWN ||
	       (process->status == SILENT && message->kind != MESSAGE_REQUEST);
}

link_inline bool network_deliver(struct world *world, struct env_message *message)
{
	struct link *link = NULL;

	if (unlikely(message->kind == MESSAGE_BROKEN)) {
		if (message->to < CLIENT_FIRST &&
		    message->incarnation ==
			    world_process(world, (process_id)message->to)->incarnation)
			world_link(world, message->to, message->from)->connecting = false;
	} else if (message->from != message->to) {
		link = &world->links[message->link];
		if (unlikely((link->cuts || message->lost) && !message->arrived)) {
			lose_behind(world, message);
			network_lose(world, link, message, TRACE_LOST,
				     link->cuts ? &world->counters.cut : &world->counters.broken);
			return false;
		}
	}
	if (message->to < CLIENT_FIRST) {
		struct process *process = world_process(world, (process_id)message->to);

		if (unlikely(message->arrived) && message->cpu == CPU_QUEUED &&
		    message->incarnation == process->incarnation)
			cpu_dequeue(world, process, message);
		if (unlikely((process->status != UP && is_deaf(process, message)) ||
			     (message->arrived && message->incarnation != process->incarnation))) {
			if (link)
				link->lost++;
			world->counters.refused_dead++;
			if (!message->arrived) {
				lose_behind(world, message);
				tell_sender(world, message);
			}
			trace_message(world, TRACE_LOST, message);
			message_free(world, message);
			return false;
		}
		if (link) {
			link->delivered = world->now;
			link->delivered_sort = (uint16_t)message_sort(message);
			if (message->departed > link->newest_departure)
				link->newest_departure = message->departed;
		}
		return process_receive(world, process, message);
	}
	if (link) {
		link->delivered = world->now;
		link->delivered_sort = (uint16_t)message_sort(message);
	}
	message_delivered(world, message);
	world->above->answered(world, message->to - (unsigned)CLIENT_FIRST, message);
	message_free(world, message);
	return true;
}

/* ---- Cuts and broken connections ------------------------------------------------------------- */

/* On its connection: first what has arrived, and word of a break behind what was sent before. */
static uint64_t turn_of(const struct env_message *message)
{
	if (message->kind == MESSAGE_BROKEN)
		return 2 * ((const struct broken_body *)message->body)->behind + 1;
	return message->arrived ? 0 : 2 * (uint64_t)message->place;
}

bool network_overtakes(const struct env_message *message, const struct env_message *other)
{
	if (message->kind == MESSAGE_APPLIED || other->kind == MESSAGE_APPLIED)
		return applied_overtakes(message, other);
	return message->from == other->from && message->to == other->to &&
	       turn_of(other) < turn_of(message);
}

/* What comes next on a connection waits for no more than what is left of it: the last arrives, and
 * has left the wire, by then. */
static void wait_for(struct world *world, struct link *link, nanoseconds last, nanoseconds sent)
{
	link->last = last;
	link->recovers = false;
	if (link->wire)
		world_wire(world, link)->free = sent;
}

/* Is something on its way, or was until now? */
static bool is_under_way(const struct world *world, const struct link *link)
{
	return link->last && link->last >= world->now;
}

static void tell_who_sent(struct world *world, endpoint_t from, process_id to)
{
	if (from != to && is_under_way(world, world_link(world, from, to)))
		network_tell_broken(world, from, to);
}

/* Whoever boots has no connections: what was sent to it while it was down reaches nobody. */
void network_forget(struct world *world, process_id id)
{
	for (unsigned i = 0; world->setup->connections && i < world->process_count; i++) {
		tell_who_sent(world, (endpoint_t)i, id);
		world_link(world, id, (endpoint_t)i)->connecting = false;
	}
	for (unsigned i = 0; world->setup->connections && i < world->client_count; i++)
		tell_who_sent(world, (endpoint_t)(CLIENT_FIRST + i), id);
	for (uint32_t i = 0; world->setup->connections && i < queue_positions(&world->queue); i++) {
		uint32_t ref = queue_at(&world->queue, i).ref;

		if (ref % ARENA_ALIGN != ITEM_MESSAGE || message_at(world, ref)->to != id ||
		    message_at(world, ref)->arrived)
			continue;
		message_at(world, ref)->lost = true;
		wait_for(world, &world->links[message_at(world, ref)->link], 0, 0);
	}
}

void network_break(struct world *world, endpoint_t from, endpoint_t to)
{
	struct link *link = world_link(world, from, to);
	uint32_t flying = 0;

	if (!world->setup->connections || !link)
		return;
	/* A scheduler may hold a message back beyond its arrival time. */
	uint32_t positions = link->last >= world->now || world->choices.source
				     ? queue_positions(&world->queue)
				     : 0;

	world_count_scan(world, positions ? 2 * (uint64_t)queue_size(&world->queue) : 0);
	for (uint32_t i = 0; i < positions; i++)
		flying += in_flight(world, queue_at(&world->queue, i).ref, from, to,
				    link->broken_place);
	uint32_t lost = choose_below(
		&world->choices, link_address(CHOICE_BREAK, from, to, 0, link->place), flying + 1);

	nanoseconds last = 0, sent = 0; /* of those that are left */

	for (uint32_t i = 0; i < positions; i++) {
		struct queue_item item = queue_at(&world->queue, i);
		struct env_message *message = message_at(world, item.ref);

		if (!in_flight(world, item.ref, from, to, 0))
			continue;
		message->lost |= message->place > link->place - lost;
		if (!message->lost && item.time > last)
			last = item.time;
		if (!message->lost && message->at > sent)
			sent = message->at;
	}
	wait_for(world, link, last, sent);
	link->broken_place = link->place;
}

static void note_cut_change(struct world *world)
{
	world->cut_changes++;
	world->cut_changed = world->now;
}

void world_cut(struct world *world, endpoint_t from, endpoint_t to)
{
	struct link *link = world_link(world, from, to);

	note_cut_change(world);
	if (!link || from == to || link->cuts++)
		return;
	bool sent = is_under_way(world, link), known = world_link(world, to, from)->cuts;

	network_break(world, from, to);
	if (!known || sent) /* perhaps since they heard of the other direction */
		network_tell_broken(world, from, to);
	if (!known)
		network_tell_broken(world, to, from);
}

void world_mend(struct world *world, endpoint_t from, endpoint_t to)
{
	struct link *link = world_link(world, from, to);

	note_cut_change(world);
	if (link && from != to) {
		assert(link->cuts > 0);
		link->cuts--;
	}
}

bool world_has_unreliable_link(struct world *world)
{
	size_t n = world->process_count, clients = world->client_count;

	for (size_t i = 0; i < n * n + 2 * clients * n; i++) {
		const struct link *link = &world->links[i];
		const struct wire *wire = link->wire ? arena_at(&world->arena, link->wire) : NULL;

		if (link->loss || link->duplicate || link->reorder ||
		    (wire && (wire->corrupt || wire->alter)))
			return true;
	}
	return false;
}

void world_heal(struct world *world)
{
	size_t n = world->process_count, clients = world->client_count;

	world->healed = true;
	for (size_t i = 0; i < n * n + 2 * clients * n; i++) {
		struct link *link = &world->links[i];

		link->loss = link->duplicate = link->reorder = 0;
		link->slower = link_setup(world, link)->distance;
		world_link_note_change(world, link);
		if (link->wire)
			wire_heal(world, arena_at(&world->arena, link->wire));
	}
	world_links_changed(world, true);
	if (world->setup->delay_after_heal)
		world_bound_delays(world, world->setup->delay_after_heal);
}
