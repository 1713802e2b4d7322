/* See unlogged_reads.h. */
#include "sim/run/requests/unlogged_reads.h"

#include <string.h>

#include "sim/check/ledger.h"
#include "sim/world/guard/contract.h"

static const char unlogged_read[] = "unlogged read";

/* Such a read has a place between two log indexes. So has a logged read that was retried. */
static bool is_unlogged_read(struct world *world, struct ledger *ledger, uint64_t number)
{
	const uint64_t place = check_witness(world, request_name(number, 0));

	if (!(place >> READS_BITS) || place % (UINT64_C(1) << READS_BITS) == 0)
		return false;
	for (uint64_t index = place >> READS_BITS; index > 0; index--) {
		const request_id *request = pages_find(&world->arena, &ledger->requests, index);

		if (!request) /* The place is no index of this log. */
			return false;
		if (request_number(*request) == number)
			return false;
	}
	return true;
}

void unlogged_reads_note(struct world *world, const struct scenario *scenario,
			 struct run_result *result)
{
	const struct protocol *protocol = world->groups[scenario->workload.group].declared;
	struct ledger *ledger = &check_of(world)->ledgers[scenario->workload.group];
	bool found = false;

	if (protocol_observes(protocol, SAW_READ_SERVED) || !protocol_has_leader(protocol))
		return;
	if (protocol->consistency != CONSISTENCY_LINEARIZABLE || scenario->traits.black_box)
		return;
	for (uint64_t number = 1; !found && number <= result->operations.invoked; number++)
		found = is_unlogged_read(world, ledger, number);
	if (found)
		obligations_note(&result->obligations, OBLIGATION_OPERATION_SUCCEEDS, unlogged_read,
				 1, 0);
}

bool unlogged_reads_noted(const struct obligations *obligations)
{
	for (unsigned i = 0; i < obligations->count; i++)
		if (obligations->list[i].kind == OBLIGATION_OPERATION_SUCCEEDS &&
		    strcmp(obligations->list[i].subject, unlogged_read) == 0)
			return true;
	return false;
}

void unlogged_reads_note_quorums(const struct world *world, struct obligations *obligations)
{
	const struct check *check = check_of(world);

	if (check && !check_convicted(world))
		obligations_note(obligations, OBLIGATION_READS_CONFIRMED, "", 0,
				 check->reads_without_quorum);
}
