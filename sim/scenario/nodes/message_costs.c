/* See message_costs.h. */
#include "sim/scenario/nodes/message_costs.h"

#include "sim/base/array.h"
#include "sim/scenario/exec.h"
#include "sim/world/network/cost.h"

#include <string.h>

unsigned message_cost_bit(const char *name)
{
	const struct key *key = key_named(IN_MESSAGE_COST, name);

	return key ? 1U << (key - key_next(IN_MESSAGE_COST, NULL)) : 0;
}

static void read_kind(struct reading *reading, const struct node *entry, struct message_cost *cost)
{
	const char *names[SCOPE_TYPE + MESSAGE_NAMES_MAX + 1] = {
		[SCOPE_CLIENTS] = "clients", [SCOPE_NODES] = "nodes"};

	exec_assume_name(reading->scenario, entry->text);
	unsigned count = SCOPE_TYPE + cluster_message_names(reading->scenario, names + SCOPE_TYPE);

	names[count++] = COST_WRITE_REQUEST;
	for (unsigned i = 0; i < count; i++)
		if (strcmp(names[i], entry->text) == 0) {
			cost->name = names[i];
			cost->scope = i < SCOPE_TYPE ? (enum cost_scope)i : SCOPE_TYPE;
			return;
		}
	refuse_name(reading, "kind of message", entry, names, count);
}

bool read_message_costs(struct reading *reading, const struct key *key, const struct node *map,
			void *base)
{
	struct scenario *scenario = base;
	struct transport_setup *transport = &scenario->transport;

	for (unsigned group = 0; group < scenario->group_count; group++)
		if (!scenario->groups[group].protocol)
			return false; /* The cluster has an error. */
	if (!expect_like(reading, key->name, map, NODE_MAP, value_types[key->type].accepts))
		return false;
	transport->costs = array_new(map->count, sizeof(*transport->costs));
	for (const struct node *entry = map->first; entry; entry = entry->next) {
		struct message_cost cost = {0};

		read_kind(reading, entry, &cost);
		if (!cost.name || !expect_section(reading, cost.name, entry->value, key->inner))
			continue;
		read_section(reading, key->inner, entry->value, entry, &cost);
		for (const struct node *given = entry->value->first; given; given = given->next)
			cost.given |= message_cost_bit(given->text);
		if (cost.given)
			transport->costs[transport->cost_count++] = cost;
	}
	return true;
}

void emit_message_costs(const struct writing *to, struct text *out)
{
	for (unsigned i = 0; i < to->scenario->transport.cost_count; i++) {
		const struct message_cost *cost = &to->scenario->transport.costs[i];

		text_add(out, "%s%s:", to->lead, cost->name);
		for (const struct key *key = NULL; (key = key_next(IN_MESSAGE_COST, key));)
			if (cost->given & message_cost_bit(key->name)) {
				text_add(out, "%s  %s: ", to->lead, key->name);
				value_write(key, cost, out);
			}
	}
}
