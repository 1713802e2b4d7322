/*
 * A node's processor, and both directions of its network interface: FIFO queues with one server.
 *
 * A received message gets its completion time when it joins the queue, and waits in the event queue
 * until then. Invariant: completion times never decrease in order of arrival, so the CPU keeps the
 * order of a connection, also if its speed changes.
 *
 * If handlers or their sends cost CPU time, only the first queued message has a completion time,
 * and the others wait in the backlog. A handler's work thus precedes the backlog, and delays it.
 */
#include "sim/base/compare.h"
#include "sim/world/kernel.h"
#include "sim/world/load.h"
#include "sim/world/network/cost.h"
#include "sim/world/path/hooks.h"

enum { NORMAL_SPEED = 1000 };

/* The entries of `process.messages` for one node's protocol. NULL means no entry. */
struct cost_index {
	const struct message_cost *of_scope[SCOPE_TYPE], *of_sort[MESSAGE_SORTS], *of_writes;
};

static bool has_costs(const struct cpu *cpu)
{
	return cpu->charges_receives || cpu->charges_sends;
}

static bool takes_time(const struct distribution *fixed, uint64_t bandwidth)
{
	return fixed->kind != CONSTANT || fixed->a || bandwidth;
}

static void index_costs(struct world *world, struct process *process)
{
	struct cpu *cpu = &process->cpu;
	struct cost_index *index = arena_take(&world->arena, sizeof(*index));

	for (unsigned i = 0; i < cpu->transport->cost_count; i++) {
		const struct message_cost *cost = &cpu->transport->costs[i];
		unsigned sort = message_sort_named(process->protocol, cost->name);

		if (cost->scope != SCOPE_TYPE)
			index->of_scope[cost->scope] = cost;
		else if (sort < MESSAGE_SORTS)
			index->of_sort[sort] = cost;
		else if (strcmp(cost->name, COST_WRITE_REQUEST) == 0)
			index->of_writes = cost;
		else
			continue; /* Only another group has this type. */
		cpu->charges_receives |= takes_time(&cost->receive.service,
						    cost->receive.bandwidth);
		cpu->charges_sends |= takes_time(&cost->send.service, cost->send.bandwidth);
	}
	cpu->by_kind = index;
}

static bool is_write_request(const struct env_message *message)
{
	return message->kind == MESSAGE_REQUEST &&
	       ((const struct request_body *)message->body)->kind == REQUEST_WRITE;
}

/* Returns the most specific setting of that cost for the message, or NULL for the node's own. */
static inline const struct cpu_setup *
cost_by_kind(const struct cpu *cpu, const struct env_message *message, enum cpu_cost which)
{
	if (likely(!cpu->by_kind) || cpu->transport->own_costs & which)
		return NULL;
	const unsigned sort = message_sort(message);
	const bool has_client = message->from >= CLIENT_FIRST || message->to >= CLIENT_FIRST;
	const struct message_cost *cost = cpu->by_kind->of_writes;

	if (!cost || !(cost->given & which) || !is_write_request(message))
		cost = sort < MESSAGE_SORTS ? cpu->by_kind->of_sort[sort] : NULL;
	if (!cost || !(cost->given & which))
		cost = cpu->by_kind->of_scope[has_client ? SCOPE_CLIENTS : SCOPE_NODES];
	if (!cost || !(cost->given & which))
		return NULL;
	return which & (COST_SEND | COST_SEND_BANDWIDTH) ? &cost->send : &cost->receive;
}

/* Makes a node's outgoing links wait for its queues. */
static void mark_links(struct world *world, process_id from, bool sped_up)
{
	for (unsigned to = 0; to < (unsigned)CLIENT_FIRST + world->client_count; to++) {
		if (to == from || (to >= world->process_count && to < CLIENT_FIRST))
			continue;
		struct link *link = world_link(world, from, (endpoint_t)to);

		world_wire(world, link)->charges_sender = true;
		world_wire(world, link)->sender_sped_up = sped_up;
		if (sped_up)
			world_link_note_change(world, link);
	}
}

void cpu_init(struct world *world, struct process *process)
{
	const struct setup *setup = world->setup;
	const struct cpu_setup *own = setup->nodes ? &setup->nodes[process->id].cpu : NULL;
	const struct transport_setup *transport = own ? &setup->nodes[process->id].transport
						      : &setup->transport;

	process->cpu = (struct cpu){.service = own ? &own->service : &setup->service,
				    .bandwidth = own ? own->bandwidth : setup->service_bandwidth,
				    .transport = transport};
	process->cpu.charges_sends = takes_time(&transport->send, transport->send_bandwidth);
	process->cpu.charges_receives = takes_time(process->cpu.service, process->cpu.bandwidth);
	if (transport->cost_count)
		index_costs(world, process);
	process->cpu.in_use = has_costs(&process->cpu) || transport->nic_bandwidth;
	if (process->cpu.charges_sends || transport->nic_bandwidth)
		mark_links(world, process->id, false);
}

/* The factor of all service times, in thousandths. */
static uint32_t time_factor(const struct cpu *cpu)
{
	return cpu->slowdown ? cpu->slowdown : has_costs(cpu) || cpu->charged ? NORMAL_SPEED : 0;
}

static nanoseconds scaled(nanoseconds duration, uint32_t numerator, uint32_t denominator)
{
	int128_t result = divide_wide((int128_t)duration * numerator, denominator);

	return result < DURATION_MAX ? (nanoseconds)result : DURATION_MAX;
}

static nanoseconds service_time(struct world *world, struct process *process,
				struct env_message *message, const struct distribution *fixed,
				uint64_t bandwidth)
{
	const struct cpu *cpu = &process->cpu;
	address_t address = choice_address(CHOICE_SERVICE, process->id, 0,
					   message_choice_type(world, message, message->type),
					   ++process->serviced);

	if (!has_costs(cpu))
		return scaled(CPU_NOMINAL_SERVICE, cpu->slowdown, NORMAL_SPEED);
	nanoseconds time = choose_duration(&world->choices, address, fixed);

	if (unlikely(bandwidth != 0))
		time += cost_transfer_time(cost_message_size(world, message), bandwidth);
	return likely(!cpu->slowdown) ? time : scaled(time, cpu->slowdown, NORMAL_SPEED);
}

static void set_queue_length(struct world *world, struct process *process, uint32_t length)
{
	if (unlikely(world->setup->load != NULL))
		load_count_cpu(world, process);
	process->cpu.queued = length;
}

/* Appends work to a queue that is busy until `*until`. Returns the end of that work. */
static nanoseconds occupy(struct world *world, nanoseconds *until, nanoseconds duration)
{
	return *until = world_bounded(world, cost_queued_until(world, *until, duration));
}

static nanoseconds nic_time(struct world *world, const struct cpu *cpu, struct env_message *message)
{
	uint64_t bandwidth = cpu->transport->nic_bandwidth;

	return bandwidth ? cost_transfer_time(cost_message_size(world, message), bandwidth) : 0;
}

static void schedule_service(struct world *world, struct process *process,
			     struct env_message *message)
{
	const struct cpu *cpu = &process->cpu;
	const struct cpu_setup *fixed = cost_by_kind(cpu, message, COST_SERVICE);
	const struct cpu_setup *per_byte = cost_by_kind(cpu, message, COST_BANDWIDTH);
	nanoseconds time = service_time(world, process, message,
					fixed ? &fixed->service : cpu->service,
					per_byte ? per_byte->bandwidth : cpu->bandwidth);

	PATH_NOTE(path_message_scheduled, world, message, time);
	world_push(world, occupy(world, &process->busy_until, time),
		   arena_ref(&world->arena, message));
}

void cpu_enqueue(struct world *world, struct process *process, struct env_message *message)
{
	struct cpu *cpu = &process->cpu;

	assert(message->cpu == CPU_UNSERVED || message->cpu == CPU_PASSED_NIC);
	message->arrived = true;
	message->incarnation = process->incarnation;
	if (cpu->transport->nic_bandwidth && message->cpu == CPU_UNSERVED &&
	    message->from != message->to && message->kind != MESSAGE_APPLIED) {
		message->cpu = CPU_PASSED_NIC;
		occupy(world, &cpu->nic_received, nic_time(world, cpu, message));
		world_push(world, world_note_delay(world, cpu->nic_received),
			   arena_ref(&world->arena, message));
		return;
	}
	if (!cpu->queued)
		cpu->busy_charge = cpu->busy_served = 0;
	set_queue_length(world, process, cpu->queued + 1);
	message->cpu = CPU_QUEUED;
	PATH_NOTE(path_message_queued, world, message);
	if ((cpu->charges_sends || cpu->charged) && cpu->queued > 1 && !world->delay_max)
		list_add(world, &cpu->backlog_first, &cpu->backlog_last, message);
	else
		schedule_service(world, process, message);
}

void cpu_dequeue(struct world *world, struct process *process, struct env_message *message)
{
	assert(process->cpu.queued > 0);
	set_queue_length(world, process, process->cpu.queued - 1);
	process->cpu.busy_served++;
	message->cpu = CPU_SERVED;
	if (process->cpu.backlog_first)
		schedule_service(world, process, list_take(world, &process->cpu.backlog_first));
}

nanoseconds cpu_send(struct world *world, struct env_message *message)
{
	struct process *process = world_process(world, (process_id)message->from);
	struct cpu *cpu = &process->cpu;
	nanoseconds time = 0;

	if (cpu->charges_sends) {
		const struct cpu_setup *fixed = cost_by_kind(cpu, message, COST_SEND);
		const struct cpu_setup *per_byte = cost_by_kind(cpu, message, COST_SEND_BANDWIDTH);

		time = service_time(
			world, process, message, fixed ? &fixed->service : &cpu->transport->send,
			per_byte ? per_byte->bandwidth : cpu->transport->send_bandwidth);
		if (world->setup->load)
			load_count_cpu(world, process);
		cpu->sending_until = occupy(world, &process->busy_until, time);
		cpu->nic_sent = greater(cpu->nic_sent, cpu->sending_until);
	}
	PATH_NOTE(path_message_charged, world, message, time);
	occupy(world, &cpu->nic_sent_alone, nic_time(world, cpu, message));
	return occupy(world, &cpu->nic_sent, nic_time(world, cpu, message)) - world->now;
}

/* Ends the CPU time of the messages that were already sent at `time`, if that is earlier. */
static void finish_sends_by(struct world *world, struct process *process, nanoseconds time)
{
	if (process->cpu.sending_until <= time)
		return;
	process->cpu.sending_until = time;
	process->cpu.nic_sent = greater(time, process->cpu.nic_sent_alone);
	mark_links(world, process->id, true);
	world_links_changed(world, false);
}

void cpu_clear(struct world *world, struct process *process)
{
	struct cpu *cpu = &process->cpu;

	set_queue_length(world, process, 0);
	finish_sends_by(world, process, world->now);
	cpu->nic_received = 0;
	while (cpu->backlog_first)
		world_push(world, world->now,
			   arena_ref(&world->arena, list_take(world, &cpu->backlog_first)));
}

void cpu_bound_delays(struct world *world, struct process *process)
{
	struct cpu *cpu = &process->cpu;

	process->busy_until = world_bounded(world, process->busy_until);
	cpu->sending_until = world_bounded(world, cpu->sending_until);
	cpu->nic_sent = world_bounded(world, cpu->nic_sent);
	cpu->nic_sent_alone = lesser(cpu->nic_sent_alone, cpu->nic_sent);
	cpu->nic_received = world_bounded(world, cpu->nic_received);
	while (cpu->backlog_first)
		schedule_service(world, process, list_take(world, &cpu->backlog_first));
}

nanoseconds cpu_backlog_end(const struct process *process)
{
	const struct cpu *cpu = &process->cpu;
	nanoseconds each = distribution_typical(cpu->service);

	if (!cpu->backlog_first)
		return 0;
	for (unsigned i = 0; i < cpu->transport->cost_count; i++)
		each = greater(each,
			       distribution_typical(&cpu->transport->costs[i].receive.service));
	each = scaled(greater(each, CPU_NOMINAL_SERVICE), time_factor(cpu), NORMAL_SPEED);
	each += cpu->busy_served ? cpu->busy_charge / cpu->busy_served : 0;
	return process->busy_until + scaled(each, cpu->queued, 1);
}

static bool is_queued_at(void *context, struct queue_item item)
{
	const struct process *process = context;

	if (item.ref % ARENA_ALIGN != ITEM_MESSAGE)
		return false;
	const struct env_message *message = message_at(process->world, item.ref);

	return message->to == process->id && message->cpu == CPU_QUEUED;
}

static nanoseconds rescaled(struct world *world, nanoseconds due, uint32_t from, uint32_t to)
{
	if (due <= world->now)
		return world->now;
	return world_bounded(world,
			     cost_queued_until(world, 0, scaled(due - world->now, to, from)));
}

/* Adds `delay` to the completion times of the queued messages, and changes their time factor. */
static void reschedule_queued(struct world *world, struct process *process, uint32_t from,
			      uint32_t to, nanoseconds delay)
{
	struct queue waiting;

	queue_init(&world->arena, &waiting);
	queue_extract(&world->arena, &world->queue, &waiting,
		      (struct queue_filter){is_queued_at, process, 0, INT64_MAX});
	while (waiting.count) { /* New sequence numbers keep the order among equal times. */
		struct queue_item item = queue_pop(&world->arena, &waiting);

		world_push(world, rescaled(world, item.time + delay, from, to), item.ref);
	}
	queue_free(&world->arena, &waiting);
}

void world_cpu_slower(struct world *world, process_id id, uint32_t times)
{
	struct process *process = world_process(world, id);
	uint32_t before = time_factor(&process->cpu);

	process->cpu.slowdown = times;
	/* The queue stays in use after the fault, or new messages could overtake queued ones. */
	process->cpu.in_use = true;
	uint32_t after = time_factor(&process->cpu);

	if (!before || after == before)
		return;
	process->busy_until = rescaled(world, process->busy_until, before, after);
	if (after < before)
		finish_sends_by(world, process,
				rescaled(world, process->cpu.sending_until, before, after));
	reschedule_queued(world, process, before, after, 0);
}

static void delay_disk(struct world *world, struct process *process, nanoseconds until)
{
	struct disk *disk = &process->disk;
	struct idle_period *idle = &process->cpu.delays_disk;
	nanoseconds free = greater(disk->busy_until, disk->syncing ? disk->sync_due : world->now);

	if (world->setup->load)
		load_count_disks(world);
	*idle = (struct idle_period){free == idle->until ? idle->from : free, until};
	disk->busy_until = greater(disk->busy_until, until);
}

void cpu_charge(struct world *world, struct process *process, nanoseconds duration,
		bool then_writes)
{
	struct cpu *cpu = &process->cpu;
	nanoseconds start = greater(world->now, cpu->sending_until);

	assert(duration > 0);
	if (!cpu->charged)
		mark_links(world, process->id, false);
	cpu->charged = cpu->in_use = true;
	if (world->setup->load)
		load_count_cpu(world, process);
	duration = scaled(duration, time_factor(cpu), NORMAL_SPEED);
	cpu->busy_charge += duration;
	if (process->blocked == BLOCKED_IN_SYNC && process->blocked_until > start) {
		cpu->awaits_disk = (struct idle_period){start, process->blocked_until};
		duration += process->blocked_until - start;
	}
	world_note_delay(world, occupy(world, &cpu->sending_until, duration));
	PATH_NOTE(path_cpu_charged, world, process, duration);
	occupy(world, &process->busy_until, duration);
	cpu->nic_sent = greater(cpu->nic_sent, cpu->sending_until);
	if (cpu->queued && !world->delay_max) /* Repeated delays would exceed that bound. */
		reschedule_queued(world, process, NORMAL_SPEED, NORMAL_SPEED, duration);
	if (then_writes)
		delay_disk(world, process, cpu->sending_until);
}
