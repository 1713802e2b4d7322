/*
 * The acceptor: one promise for all slots, and a vote in each (PMS 2.2, 3).
 *
 * Both are cells of its disk, and nowhere else: no answer leaves before they are durable. Who has
 * lost that disk can't tell what it promised, and may never promise or accept again; it goes on as
 * one who only learns (PML 5.1).
 */
#include "protocols/multipaxos/multipaxos.h"

#include <string.h>

enum { PROMISED }; /* cell 0; the vote in a slot is the cell of its number, from 1 on */

struct vote {
	ballot_t ballot;
	uint8_t command[COMMAND_MAX];
};
enum { HEADER = offsetof(struct vote, command) };

void paxos_acceptor_boots(struct env *env, struct multipaxos *paxos, enum boot boot)
{
	const void *promised;
	size_t size;

	if (env_cell_get(env, PROMISED, &promised, &size) == WHOLE)
		memcpy(&paxos->promised, promised, sizeof(paxos->promised));
	paxos->heard_of = paxos->promised;
	paxos->only_learns = boot == BOOT_EMPTY && !BUG(env, VOTES_WITHOUT_ITS_DISK);
}

ticket_t paxos_promise(struct env *env, struct multipaxos *paxos, ballot_t ballot)
{
	ORDEAL_ASSERT(env, ballot > paxos->promised);
	paxos->promised = ballot;
	if (ballot > paxos->heard_of)
		paxos->heard_of = ballot;
	return env_cell_put(env, PROMISED, &ballot, sizeof(ballot));
}

ballot_t paxos_vote_in(const struct env *env, uint64_t slot, struct value *value)
{
	const void *bytes;
	ballot_t ballot;
	size_t size;

	*value = (struct value){0};
	if (env_cell_get(env, slot, &bytes, &size) != WHOLE)
		return 0;
	memcpy(&ballot, bytes, sizeof(ballot));
	*value = (struct value){(const char *)bytes + HEADER, size - HEADER};
	return ballot;
}

ticket_t paxos_vote(struct env *env, uint64_t slot, ballot_t ballot, struct value value)
{
	struct vote vote;

	vote.ballot = ballot;
	if (value.size)
		memcpy(vote.command, value.command, value.size);
	return env_cell_put(env, slot, &vote, HEADER + value.size);
}

/* False: it has promised a higher one, and says so. */
static bool takes_part(struct env *env, struct multipaxos *paxos, process_id from, ballot_t ballot)
{
	if (ballot >= paxos->promised)
		return true;
	struct nack *nack = env_send(env, from, NACK, 0);

	*nack = (struct nack){paxos->promised, paxos->leader != NO_PROCESS};
	return false;
}

/* Phase 1 (b): with the promise go its votes, from the first slot that is asked about. */
void paxos_on_prepare(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct prepare *prepare = body;
	struct multipaxos *paxos = state;

	(void)count;
	if (paxos->only_learns || !takes_part(env, paxos, from, prepare->ballot))
		return;
	if (prepare->first <= paxos->dropped && !BUG(env, PROMISES_DROPPED)) {
		/* It can't tell its votes there any more, but what all of them came to. */
		env_sometimes(env, CANDIDATE_BEHIND);
		paxos_send_snapshot(env, paxos, from, &(struct catch_up){0});
		return;
	}
	if (prepare->first > paxos->dropped && prepare->first + PAXOS_LAG_MAX <= paxos->executed) {
		paxos_on_catch_up(env, paxos, from, &(struct catch_up){.first = prepare->first}, 0);
		return;
	}
	if (paxos_is_bound(env, paxos, from))
		return; /* it will be asked again */
	if (prepare->ballot > paxos->promised) {
		paxos_step_down(env, paxos);
		paxos_promise(env, paxos, prepare->ballot);
		paxos_await_leader(env);
	}
	env_observe(env, SAW_PROMISED, prepare->first, UINT64_MAX, prepare->ballot, NULL, 0);
	struct promise *answer = env_send(env, from, PROMISE, 0);

	answer->ballot = prepare->ballot;
	for (uint64_t slot = env_cell_next(env, prepare->first); slot != UINT64_MAX;
	     slot = env_cell_next(env, slot + 1)) {
		struct value value;
		ballot_t ballot = paxos_vote_in(env, slot, &value);

		env_attach(env, answer, slot, ballot, value.command, value.size);
	}
}

/* To take part in a ballot is to promise it, for all slots. */
bool paxos_join(struct env *env, struct multipaxos *paxos, process_id leader, ballot_t ballot)
{
	if (!takes_part(env, paxos, leader, ballot))
		return false;
	if (ballot > paxos->promised)
		paxos_promise(env, paxos, ballot);
	paxos_follow(env, paxos, leader);
	return true;
}

/* Phase 2 (b), for each slot that comes with it. */
void paxos_on_accept(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct accept *accept = body;
	struct multipaxos *paxos = state;
	struct record_view record = {0};
	size_t slots = 0;

	(void)count;
	if (!paxos_join(env, paxos, from, accept->ballot) || paxos->only_learns)
		return;
	struct accepted *accepted = BUG(env, VOTES_BEFORE_DURABLE)
					    ? env_send_after(env, 0, from, ACCEPTED,
							     env_record_count(body))
					    : env_send(env, from, ACCEPTED, env_record_count(body));
	struct accepted_slot *slot = (struct accepted_slot *)(accepted + 1);

	accepted->ballot = accept->ballot;
	while (env_next_record(body, &record)) {
		struct value own;

		/* Who is asked again may have a slow disk: that is no reason to write more. And
		 * what it has learned of a higher ballot was chosen there, and stays: if this one
		 * is chosen, too, it is the same value (PMS, P2b). */
		ballot_t voted = paxos_vote_in(env, record.index, &own);

		if (voted < accept->ballot ||
		    (BUG(env, FORGETS_LEARNED) && voted != accept->ballot)) {
			paxos_assert_replaceable(env, record.index, voted, accept->ballot);
			paxos_vote(env, record.index, accept->ballot,
				   (struct value){record.command, record.size});
		}
		env_observe(env, SAW_ACCEPTED, record.index, accept->ballot, 0, record.command,
			    record.size);
		slot[slots++].slot = record.index;
	}
	paxos_learn(env, paxos, accept->ballot, accept->executed);
}
