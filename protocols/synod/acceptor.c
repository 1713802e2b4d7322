/*
 * The acceptor: phases 1 (b) and 2 (b) of "Paxos Made Simple".
 *
 * It remembers two things of each instance: the highest ballot in which it has promised anything,
 * and the last proposal that it has accepted (PMS 2.5). Both stand in one cell of its disk, and in
 * no other place: no answer leaves before the cell is durable, and a crash forgets nothing.
 */
#include "protocols/synod/synod.h"

#include <string.h>

struct memory {
	ballot_t promised; /* it accepts nothing in a lower ballot; 0: it never promised anything */
	ballot_t accepted; /* 0: nothing */
	uint8_t command[COMMAND_MAX]; /* the value that it accepted */
};
enum { HEADER = offsetof(struct memory, command) };

/* Returns how many bytes of it stand in the cell. Cell 0 is the proposer's. */
static size_t recall(const struct env *env, uint64_t instance, struct memory *memory)
{
	const void *bytes;
	size_t size;

	memset(memory, 0, HEADER);
	if (env_cell_get(env, instance + 1, &bytes, &size) != WHOLE)
		return HEADER;
	memcpy(memory, bytes, size);
	return size;
}

/* The proposer hears that it tries in vain, and may abandon its proposal (PMS 2.2, end). */
static void refuse(struct env *env, process_id proposer, uint64_t instance, ballot_t ballot,
		   ballot_t promised)
{
	struct nack *nack = env_send(env, proposer, NACK, 0);

	nack->instance = instance;
	nack->ballot = ballot;
	nack->promised = promised;
	env_sometimes(env, BALLOT_REFUSED);
}

/* Phase 1 (b). A ballot above all that it has answered before gets a promise, and the proposal that
 * it has accepted last. The same ballot again is a copy of the message: the answer is the same. */
void synod_on_prepare(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct prepare *prepare = body;
	struct memory memory;
	size_t size = recall(env, prepare->instance, &memory);

	(void)state, (void)count;
	if (prepare->ballot < memory.promised) {
		refuse(env, from, prepare->instance, prepare->ballot, memory.promised);
		return;
	}
	memory.promised = prepare->ballot;
	env_cell_put(env, prepare->instance + 1, &memory, size);
	env_observe(env, SAW_PROMISED, prepare->instance, prepare->instance, prepare->ballot, NULL,
		    0);
	struct promise *promise = BUG(env, PROMISES_BEFORE_DURABLE)
					  ? env_send_after(env, 0, from, PROMISE, 0)
					  : env_send(env, from, PROMISE, 0);

	promise->instance = prepare->instance;
	promise->ballot = prepare->ballot;
	promise->accepted = memory.accepted;
	env_observe(env, SAW_LAST_VOTE_SENT, promise->instance, promise->accepted, 0, NULL, 0);
	if (memory.accepted)
		env_attach(env, promise, prepare->instance, memory.accepted, memory.command,
			   size - HEADER);
}

/* Phase 2 (b). It accepts, unless it has promised in a higher ballot not to. To accept is to
 * promise as well: what is lower may not follow. */
void synod_on_accept(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct accept *accept = body;
	const struct synod *synod = state;
	struct memory memory;
	struct value value = synod_value_of(body);

	(void)count;
	recall(env, accept->instance, &memory);
	if (accept->ballot < memory.promised) {
		refuse(env, from, accept->instance, accept->ballot, memory.promised);
		return;
	}
	if (!BUG(env, ACCEPTS_WITHOUT_PROMISE))
		memory.promised = accept->ballot;
	memory.accepted = accept->ballot;
	memcpy(memory.command, value.command, value.size);
	env_cell_put(env, accept->instance + 1, &memory, HEADER + value.size);
	env_observe(env, SAW_PROMISED, accept->instance, accept->instance, accept->ballot, NULL, 0);
	env_observe(env, SAW_ACCEPTED, accept->instance, accept->ballot, 0, value.command,
		    value.size);
	for (unsigned i = 0; i < synod->member_count; i++) { /* PMS 2.3: to all learners */
		if (!(synod->learners >> synod->members[i] & 1))
			continue;
		struct accepted *accepted = env_send(env, synod->members[i], ACCEPTED, 0);

		accepted->instance = accept->instance;
		accepted->ballot = accept->ballot;
		env_attach(env, accepted, accept->instance, accept->ballot, value.command,
			   value.size);
	}
}
