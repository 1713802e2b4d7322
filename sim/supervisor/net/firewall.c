/*
 * Breaks single connections, like a firewall that has lost their state. A rule lasts for the run,
 * so not even the reset of a side that has given up reaches the other side.
 */
#include "sim/supervisor/net/tcp.h"

struct firewall_rule {
	uint64_t id; /* Of either side. */
	unsigned fault;
};

static const struct firewall_rule *find_rule(const struct net *net, uint64_t id, uint64_t peer_id)
{
	const struct net_firewall *firewall = net->setup.firewall;

	for (size_t i = 0; firewall && i < firewall->count; i++)
		if (firewall->rules[i].id == id || firewall->rules[i].id == peer_id)
			return &firewall->rules[i];
	return NULL;
}

bool firewall_drops(const struct net *net, const struct segment *segment)
{
	return find_rule(net, segment->source_id, segment->destination_id) != NULL;
}

static bool is_selectable(const struct connection *connection,
			  const struct net_selection *selection)
{
	const uint64_t peers = connection->accepted ? selection->accepts_from
						    : selection->connects_to;

	if (!connection->between_servers || !connection->socket ||
	    !(peers >> connection->peer_node & 1))
		return false;
	if (find_rule(connection->net, connection->id, connection->peer_id))
		return false;
	return connection->state == OPEN ||
	       (connection->state == SYN_SENT && connection->id == selection->preferred);
}

static const struct connection *select_connection(const struct net *net,
						  const struct net_selection *selection)
{
	const struct connection *each;
	unsigned count = 0;

	assert(selection->ordinal > 0);
	for (each = net->connections; each; each = each->next) {
		if (!is_selectable(each, selection))
			continue;
		if (each->id == selection->preferred)
			return each;
		count++;
	}
	unsigned newer = count ? count - 1 - (selection->ordinal - 1) % count : 0;

	for (each = net->connections; each; each = each->next)
		if (is_selectable(each, selection) && newer-- == 0)
			break;
	return each;
}

bool net_drop_connection(struct machine *machine, unsigned fault,
			 const struct net_selection *selection, struct text *description)
{
	const struct net *net = net_of(machine);
	const struct connection *connection = select_connection(net, selection);
	struct net_firewall *firewall = net->setup.firewall;
	char own[NET_TEXT_MAX], peer[NET_TEXT_MAX];

	if (!connection)
		return false;
	firewall->rules = array_reserve(firewall->rules, firewall->count, 1,
					sizeof(*firewall->rules));
	firewall->rules[firewall->count++] = (struct firewall_rule){connection->id, fault};
	text_add(description, "%s:%u %s %s:%u", net_node_name(net->setup.node, own),
		 connection->local.port, connection->accepted ? "from" : "to",
		 net_node_name(connection->peer_node, peer), connection->remote.port);
	return true;
}

void net_reset_connection(struct machine *machine, unsigned fault)
{
	const struct net *net = net_of(machine);

	for (struct connection *each = net->connections; each; each = each->next) {
		const struct firewall_rule *rule = find_rule(net, each->id, each->peer_id);

		if (rule && rule->fault == fault && each->state != CLOSED) {
			tcp_receive_reset(each);
			return;
		}
	}
}
