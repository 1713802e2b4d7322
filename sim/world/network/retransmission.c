/*
 * The time that a lost message costs on a connection.
 *
 * The message, and all later ones, are first scheduled as if it waited for the retransmission
 * timer. A later message that is not lost reveals the loss, and then all of them are moved to one
 * round trip after its arrival. The retransmission may be lost too, and revealed in the same way.
 * However, if the link has had another loss shortly before, Linux's congestion window leaves no
 * room for further segments, so only the timer helps. The TCP of servers and that of the asyncio
 * SDK have the same rule.
 *
 * The timer follows Linux. Its timeout is the round trip plus a variance of at least `retransmit`
 * (tcp_rtt_estimator). The first copy of a lone segment is a tail loss probe, which waits for one
 * timeout and restarts the timer without a backoff (tcp_schedule_loss_probe). Each further copy
 * doubles the wait, so k losses cost 2^(k-1) timeouts.
 */
#include "sim/base/compare.h"
#include "sim/world/network/internal.h"

enum { RETRANSMITS_MAX = 16 };
/* The backoff ends here or at twice the timeout. Linux goes on to 120 s, but such stalls would look
 * like liveness bugs. The TCP of servers has the same limit. */
static constexpr nanoseconds BACKOFF_MAX = 1000000000;
/* A loss within this many messages of the previous one finds the window small. With this value, the
 * share of late messages is near that of Linux: see sim/supervisor/net/README.md. */
enum { CONGESTED_MESSAGES = 32 };

/* The losses of one link. */
struct recovery {
	uint32_t first;     /* The place of the first message that waits for the timer, or 0. */
	uint32_t holes;     /* The number of lost messages from that place on. */
	uint32_t last_loss; /* The place of the latest lost message, or 0. */
	bool is_congested;
	nanoseconds earliest; /* The waiting messages cannot be delivered before this time. */
	nanoseconds resent;   /* Only a message that arrives after this time reveals a loss. */
};

static nanoseconds typical_delay(const struct world *world, const struct link *link)
{
	return link->slower + distribution_typical(&link_setup(world, link)->latency);
}

nanoseconds retransmission_round_trip(struct world *world, const struct link *link,
				      const struct env_message *message)
{
	if (!world->setup->adapts_retransmit)
		return 0;
	return typical_delay(world, link) +
	       typical_delay(world, world_link(world, message->to, message->from));
}

/* Returns the wait before a message's next copy, after `copies` earlier ones. */
static nanoseconds backed_off(nanoseconds timeout, unsigned copies)
{
	const nanoseconds longest = greater(2 * timeout, BACKOFF_MAX);

	for (unsigned i = 1; i < copies; i++)
		timeout = lesser(2 * timeout, longest);
	return timeout;
}

nanoseconds retransmission_timeout(struct world *world, const struct link *link,
				   const struct env_message *message, address_t base)
{
	const nanoseconds round_trip = retransmission_round_trip(world, link, message);
	struct pcg32 pcg = choice_pcg(&world->choices, of_kind(base, CHOICE_LOSS));
	nanoseconds delay = 0;
	bool lost = true;

	pcg32_next(&pcg); /* This number has decided the first loss. */
	for (unsigned i = 0; lost && i < RETRANSMITS_MAX; i++) {
		const nanoseconds timeout = round_trip +
					    distribution_draw(&world->setup->retransmit, &pcg);

		delay += world->setup->adapts_retransmit ? backed_off(timeout, i) : timeout;
		world->counters.lost++;
		lost = pcg32_next(&pcg) < link->loss;
	}
	return delay;
}

void retransmission_note_loss(struct world *world, struct link *link, nanoseconds arrival)
{
	const uint32_t place = link->place + 1;

	if (!link->recovery)
		link->recovery = arena_ref(&world->arena,
					   world_take(world, sizeof(struct recovery)));
	struct recovery *recovery = arena_at(&world->arena, link->recovery);

	if (!link->recovers || link->last <= world->now)
		*recovery = (struct recovery){.first = place,
					      .is_congested = recovery->last_loss &&
							      place - recovery->last_loss <=
								      CONGESTED_MESSAGES,
					      .earliest = link->last};
	link->recovers = true;
	recovery->holes++;
	recovery->last_loss = place;
	recovery->earliest = greater(recovery->earliest, arrival);
}

struct waiting {
	struct world *world;
	uint32_t link, first;
};

static bool is_waiting(void *context, struct queue_item item)
{
	const struct waiting *waiting = context;
	const struct env_message *message = message_at(waiting->world, item.ref);

	return item.ref % ARENA_ALIGN == ITEM_MESSAGE && !message->arrived &&
	       message->link == waiting->link && message->place >= waiting->first;
}

/* Messages with equal times keep their order, because they keep their sequence numbers. */
static void deliver_by(struct world *world, struct link *link, uint32_t first, nanoseconds time)
{
	struct waiting waiting = {world, (uint32_t)(link - world->links), first};
	struct queue moved;

	assert(time >= world->now);
	world_count_scan(world, queue_size(&world->queue));
	queue_init(&world->arena, &moved);
	queue_extract(&world->arena, &world->queue, &moved,
		      (struct queue_filter){is_waiting, &waiting, time, link->last});
	while (moved.count) {
		struct queue_item item = queue_pop(&world->arena, &moved);

		item.time = time;
		queue_insert(&world->arena, &world->queue, item);
	}
	queue_free(&world->arena, &moved);
	link->last = time;
}

void retransmission_reveal(struct world *world, struct link *link,
			   const struct env_message *message, address_t base, nanoseconds arrival)
{
	struct recovery *recovery = arena_at(&world->arena, link->recovery);
	const struct link *back = world_link(world, message->to, message->from);
	struct pcg32 pcg = choice_pcg(&world->choices, of_kind(base, CHOICE_LOSS));

	assert(link->recovers);
	pcg32_next(&pcg); /* This number has decided that the message is not lost. */
	recovery->earliest = greater(recovery->earliest, arrival);
	if (arrival < recovery->resent || back->cuts || pcg32_next(&pcg) < back->loss)
		return;
	nanoseconds repaired = arrival + back->slower + link->slower;

	repaired += distribution_draw(&link_setup(world, back)->latency, &pcg);
	repaired += distribution_draw(&link_setup(world, link)->latency, &pcg);
	for (uint32_t resent = recovery->holes; resent; resent--)
		recovery->holes -= pcg32_next(&pcg) >= link->loss;
	recovery->resent = repaired;
	repaired = greater(repaired, recovery->earliest);
	link->recovers = recovery->holes && !recovery->is_congested && repaired < link->last;
	if (!recovery->holes && repaired < link->last)
		deliver_by(world, link, recovery->first, repaired);
}
