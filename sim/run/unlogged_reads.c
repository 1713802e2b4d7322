/* See unlogged_reads.h. */
#include "sim/run/unlogged_reads.h"

#include <string.h>

#include "sim/check/ledger.h"
#include "sim/world/guard/contract.h"

static const char unlogged_read[] = "unlogged read";

void unlogged_reads_note(struct world *world, const struct scenario *scenario,
			 struct run_result *result)
{
	const struct protocol *protocol = world->groups[scenario->workload.group].declared;
	uint64_t count = 0;

	if (protocol_observes(protocol, SAW_READ_SERVED) ||
	    !protocol_observes(protocol, SAW_LEADER_ELECTED))
		return;
	if (protocol->consistency != CONSISTENCY_LINEARIZABLE || scenario->traits.black_box)
		return;
	for (uint64_t number = 1; number <= result->operations.invoked; number++) {
		const uint64_t place = check_witness(world, request_name(number, 0));

		/* Such a read has a place between two log indexes. */
		count += place >> READS_BITS && place % (UINT64_C(1) << READS_BITS);
	}
	if (count)
		obligations_note(&result->obligations, OBLIGATION_OPERATION_SUCCEEDS, unlogged_read,
				 count, 0);
}

bool unlogged_reads_noted(const struct obligations *obligations)
{
	for (unsigned i = 0; i < obligations->count; i++)
		if (obligations->list[i].kind == OBLIGATION_OPERATION_SUCCEEDS &&
		    strcmp(obligations->list[i].subject, unlogged_read) == 0)
			return true;
	return false;
}
