/* See declarations.h. */
#include "sim/world/groups/declarations.h"

struct declarations declarations_resolve(const struct protocol *protocol, const void *options)
{
	struct declarations declarations = {
		.survives = protocol->survives,
		.changes_voters = protocol->changes_voters,
		.transfers_leadership = protocol->transfers_leadership,
		.compacts_under_layers = protocol->compacts_under_layers,
		.inapplicable_checkers = protocol->inapplicable_checkers,
		.consistency = protocol->consistency,
		.write_copies = protocol->write_copies,
		.orders_by_wall_clock = protocol->orders_by_wall_clock,
		.ack_copies = protocol->ack_copies,
		.nonblocking_crashes = protocol->nonblocking_crashes,
		.regular_reads = protocol->regular_reads,
		.repair_delay = protocol->repair_delay,
		.scrub_interval = protocol->scrub_interval,
		.shortest_timeout = protocol->shortest_timeout,
		.isolation = protocol->isolation,
		.clock_skew = protocol->clock_skew,
		.asked_again = protocol->asked_again,
	};

	/* A scenario with errors may lack the options. */
	if (protocol->declare && options)
		protocol->declare(options, &declarations);
	return declarations;
}

struct protocol declarations_apply(const struct protocol *protocol, const void *options)
{
	struct declarations declarations = declarations_resolve(protocol, options);
	struct protocol table = *protocol;

	table.survives = declarations.survives;
	table.changes_voters = declarations.changes_voters;
	table.transfers_leadership = declarations.transfers_leadership;
	table.compacts_under_layers = declarations.compacts_under_layers;
	table.inapplicable_checkers = declarations.inapplicable_checkers;
	table.consistency = declarations.consistency;
	table.write_copies = declarations.write_copies;
	table.orders_by_wall_clock = declarations.orders_by_wall_clock;
	table.ack_copies = declarations.ack_copies;
	table.nonblocking_crashes = declarations.nonblocking_crashes;
	table.regular_reads = declarations.regular_reads;
	table.repair_delay = declarations.repair_delay;
	table.scrub_interval = declarations.scrub_interval;
	table.shortest_timeout = declarations.shortest_timeout;
	table.isolation = declarations.isolation;
	table.clock_skew = declarations.clock_skew;
	table.asked_again = (uint8_t)declarations.asked_again;
	return table;
}

struct member_sets declarations_members(const struct protocol *protocol, const void *options,
					unsigned members, struct member_sets inherited)
{
	if (protocol->witnesses)
		inherited.witnesses |= protocol->witnesses(options, members);
	if (protocol->faulty)
		inherited.faulty |= protocol->faulty(options, members);
	return inherited;
}
