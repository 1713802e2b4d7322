/* The life of a machine's network, and the packets that it sends and receives. */
#include "sim/supervisor/net/tcp.h"

enum { RANDOM_STREAM = 0x6E6574 };

static unsigned extension;

struct net *net_of(const struct machine *machine)
{
	assert(machine->extension[extension]);
	return machine->extension[extension];
}

void net_register(void)
{
	static const struct kernel_extension no_callbacks;

	extension = kernel_extend(&no_callbacks);
	epoll_register();
	eventfd_register();
	message_register();
	options_register();
	pipe_register();
	poll_register();
	signalfd_register();
	socket_register();
	timerfd_register();
}

void net_boot(struct machine *machine, const struct net_setup *setup)
{
	struct net *net = array_new(1, sizeof(*net));

	assert(setup->node < setup->node_count);
	assert(setup->node_count <= NET_NODES_MAX);
	assert(!machine->extension[extension]);
	net->machine = machine;
	net->setup = *setup;
	net->random = pcg32_seeded(setup->seed, RANDOM_STREAM + setup->node);
	net->next_port = (uint16_t)pcg32_next(&net->random);
	machine->extension[extension] = net;
}

void net_transmit(struct net *net, unsigned to, const struct segment *segment, const void *payload)
{
	struct packet_queue *queue = to == net->setup.node ? &net->loopback : &net->outgoing;
	struct packet *packet = array_new(1, sizeof(*packet));

	assert(to < net->setup.node_count);
	packet->to = to;
	text_append(&packet->bytes, segment, sizeof(*segment));
	if (segment->size)
		text_append(&packet->bytes, payload, segment->size);
	*(queue->last ? &queue->last->next : &queue->first) = packet;
	queue->last = packet;
}

static struct packet *take_packet(struct packet_queue *queue)
{
	struct packet *packet = queue->first;

	if (packet && !(queue->first = packet->next))
		queue->last = NULL;
	return packet;
}

static void free_packet(struct packet *packet)
{
	free(packet->bytes.bytes);
	free(packet);
}

static void deliver(struct net *net, const char *bytes, size_t size)
{
	struct segment segment;

	while (size >= sizeof(segment)) {
		memcpy(&segment, bytes, sizeof(segment));
		bytes += sizeof(segment);
		size -= sizeof(segment);
		if (segment.size > size)
			return;
		if (segment.flags & SEGMENT_UDP)
			udp_input(net, &segment, bytes);
		else if (firewall_drops(net, &segment))
			net->setup.firewall->dropped++;
		else
			tcp_input(net, &segment, bytes);
		bytes += segment.size;
		size -= segment.size;
	}
}

void net_run_loopback(struct net *net)
{
	for (struct packet *packet; (packet = take_packet(&net->loopback)); free_packet(packet))
		deliver(net, packet->bytes.bytes, packet->bytes.size);
}

/* Covers the headers of a packet's segments, but not their payloads. */
static uint64_t header_checksum(const char *bytes, size_t size)
{
	uint64_t checksum = 0, words[sizeof(struct segment) / sizeof(uint64_t)];
	struct segment segment;

	for (size_t at = 0; at + sizeof(segment) <= size; at += sizeof(segment) + segment.size) {
		memcpy(&segment, bytes + at, sizeof(segment));
		memcpy(words, &segment, sizeof(words));
		for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
			checksum = (checksum ^ words[i]) * UINT64_C(0x9E3779B97F4A7C15);
	}
	return checksum;
}

bool net_header_matches(const void *bytes, size_t size, uint64_t source_port,
			uint64_t destination_port, uint64_t payload_size)
{
	struct segment first;

	assert(size >= sizeof(first));
	memcpy(&first, bytes, sizeof(first));
	return first.source.port == source_port && first.destination.port == destination_port &&
	       first.size == payload_size;
}

void net_receive(struct machine *machine, unsigned from, const void *bytes, size_t size)
{
	struct net *net = net_of(machine);
	uint64_t checksum;

	assert(from != net->setup.node);
	assert(size >= sizeof(checksum));
	size -= sizeof(checksum);
	memcpy(&checksum, (const char *)bytes + size, sizeof(checksum));
	if (checksum == header_checksum(bytes, size))
		deliver(net, bytes, size);
}

static enum net_packet_kind kind_of(const struct segment *segment)
{
	if (segment->flags & SEGMENT_UDP)
		return segment->flags & SEGMENT_UNREACHABLE ? NET_UNREACHABLE : NET_DATAGRAM;
	if (segment->flags & SEGMENT_RESET)
		return NET_RESET;
	if (segment->flags & SEGMENT_SYN)
		return NET_SYN;
	if (segment->flags & SEGMENT_FIN)
		return NET_FIN;
	return segment->size ? NET_DATA : NET_ACK;
}

/* Moves the packets that only acknowledge into `packet`, if they have the same destination. */
static void absorb_acknowledgements(struct packet_queue *queue, struct packet *packet)
{
	struct packet **link = &queue->first;

	queue->last = NULL;
	for (struct packet *other; (other = *link);) {
		struct segment segment;

		memcpy(&segment, other->bytes.bytes, sizeof(segment));
		if (other->to != packet->to || kind_of(&segment) != NET_ACK ||
		    packet->bytes.size + sizeof(segment) > PACKET_SIZE_MAX) {
			queue->last = other;
			link = &other->next;
			continue;
		}
		text_append(&packet->bytes, &segment, sizeof(segment));
		*link = other->next;
		free_packet(other);
	}
}

void net_flush(struct machine *machine)
{
	struct net *net = net_of(machine);

	tcp_flush(net);
	for (struct packet *packet; (packet = take_packet(&net->outgoing)); free_packet(packet)) {
		struct segment first;

		memcpy(&first, packet->bytes.bytes, sizeof(first));
		absorb_acknowledgements(&net->outgoing, packet);
		tcp_add_acknowledgements(net, packet);
		uint64_t checksum = header_checksum(packet->bytes.bytes, packet->bytes.size);

		text_append(&packet->bytes, &checksum, sizeof(checksum));
		net->setup.send(machine,
				&(struct net_packet){.to = packet->to,
						     .kind = kind_of(&first),
						     .source_port = first.source.port,
						     .destination_port = first.destination.port,
						     .payload_size = first.size,
						     .bytes = packet->bytes.bytes,
						     .size = packet->bytes.size});
	}
}

void net_close_sockets(struct machine *machine)
{
	struct net *net = net_of(machine);

	assert(!machine->processes);
	/* Unix sockets that were sent to each other outlive their processes. */
	for (struct socket *socket = net->sockets; socket;) {
		struct file *file = file_hold(socket->file);
		bool holds_others = socket->received.first || socket->first_waiting;

		datagram_queue_clear(&socket->received);
		for (struct socket *waiting; (waiting = socket_take_waiting(socket));)
			file_release(waiting->file);
		socket = socket->next;
		file_release(file);
		if (holds_others)
			socket = net->sockets;
	}
	assert(!net->sockets);
}

void net_shutdown(struct machine *machine)
{
	struct net *net = machine->extension[extension];

	if (!net)
		return;
	net_close_sockets(machine);
	tcp_free_all(net);
	for (struct packet *packet;
	     (packet = take_packet(&net->outgoing)) || (packet = take_packet(&net->loopback));)
		free_packet(packet);
	free(net->time_waits);
	free(net);
	machine->extension[extension] = NULL;
}

long net_wait_for_file(struct file *file, struct task *task)
{
	if (file->flags & O_NONBLOCK)
		return -EAGAIN;
	task_wait_on(task, &file->waiters);
	return task_block(task, TIME_NEVER, BLOCK_RESTARTABLE);
}

void net_wake_file(struct waiter *waiter, unsigned events)
{
	wait_queue_wake(&((struct file *)waiter->context)->waiters,
			events & ~(unsigned)WAIT_QUEUE_CLOSED);
}

long net_install(struct task *task, const struct file_operations *operations, void *data, int flags)
{
	struct file *file = file_create(task->machine, operations, data,
					O_RDWR | (flags & O_NONBLOCK));

	return descriptor_install(task->process, file, flags & O_CLOEXEC);
}

long net_write_int(struct task *task, uint64_t address, int value)
{
	return task_write(task, address, &value, sizeof(value));
}

long net_install_pair(struct task *task, struct file *first, struct file *second,
		      bool close_on_exec, uint64_t address)
{
	int pair[2] = {(int)descriptor_install(task->process, first, close_on_exec)};

	pair[1] = (int)descriptor_install(task->process, second, close_on_exec);
	long error = pair[1] < 0 ? pair[1] : task_write(task, address, pair, sizeof(pair));

	for (int i = 0; error && i < 2; i++)
		if (pair[i] >= 0)
			descriptor_close(task->process, pair[i]);
	return error;
}
