/*
 * Client programs that outlive their operation's timeout. Such a program may coordinate a
 * transaction, so killing it is a fault. The operation's outcome stays unknown in the history,
 * which lets it take effect at any later time.
 */
#include "sim/supervisor/clients/internal.h"

enum { LATE_MAX = 16 }; /* On one node. */

static unsigned count_late(const struct clients *clients)
{
	unsigned count = 0;

	for (const struct connection *each = clients->connections; each; each = each->next)
		count += each->late;
	return count;
}

static void kill_program(struct connection *connection, const char *why)
{
	connection->clients->setup.killed(why);
	connection->single_use = true;
}

/* At the limit, the newest program goes, because the older ones are likelier to hold locks. A
 * client's own connection is a session, which ends with a timeout. */
void late_begin(struct connection *connection)
{
	const struct clients *clients = connection->clients;
	const enum late_policy policy = clients->setup.late_policy;

	assert(!connection->late);
	if (clients->protocol != &program_protocol || !connection->ready)
		connection->single_use = true;
	else if (policy == LATE_KILL)
		kill_program(connection, "because of workload.kill_on_timeout");
	else if (policy == LATE_BOUNDED && connection->owner)
		kill_program(connection, "to end its session");
	else if (policy == LATE_BOUNDED && count_late(clients) >= LATE_MAX)
		kill_program(connection, "because too many were late");
	else
		connection->late = true;
}

int64_t late_deadline(const struct connection *connection)
{
	const struct clients *clients = connection->clients;
	const int64_t since = clients->calm_since > connection->idle_since ? clients->calm_since
									   : connection->idle_since;

	if (!connection->late || clients->setup.late_policy == LATE_SPARE || since == TIME_NEVER)
		return TIME_NEVER;
	return since + clients->setup.stuck_after;
}

void late_serve(struct connection *connection)
{
	assert(connection->late);
	if (connection->ended || strspn(connection->input.bytes, "\n") < connection->input.size) {
		connection_consume(connection, connection->input.size);
		connection->late = false;
		connection->single_use = connection->owner != 0;
	} else if (machine_now(connection->clients->machine) >= late_deadline(connection)) {
		kill_program(connection, "because it was stuck without a fault");
	}
}

bool late_is_full(const struct clients *clients)
{
	return clients->setup.late_policy == LATE_SPARE && count_late(clients) >= LATE_MAX;
}

void clients_note_faults(struct clients *clients, bool any_active)
{
	if (!clients || any_active == (clients->calm_since == TIME_NEVER))
		return;
	clients->has_had_fault |= any_active;
	clients->calm_since = any_active ? TIME_NEVER : machine_now(clients->machine);
	if (count_late(clients))
		clients_wake(clients);
}

bool clients_are_busy(const struct clients *clients)
{
	return clients && clients->setup.late_policy == LATE_SPARE &&
	       (clients->operations || count_late(clients));
}
