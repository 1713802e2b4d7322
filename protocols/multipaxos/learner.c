/*
 * The learner: chosen commands are executed in the order of their slots.
 *
 * A leader tells how far it has executed. What a replica accepted in that leader's ballot has the
 * value that was chosen, for a ballot has one value a slot; of anything older it can't know, and
 * asks the leader for the commands themselves.
 */
#include "protocols/multipaxos/multipaxos.h"

#include "protocols/common/backlog.h"

enum { BATCH = 64 }; /* commands in one answer to who lags behind */

void paxos_execute_next(struct env *env, struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	uint64_t slot = ++paxos->executed;
	struct value value;
	ballot_t ballot = paxos_vote_in(env, slot, &value);
	size_t size;

	ORDEAL_ASSERT(env, ballot != 0);
	paxos_assert_executable(env, paxos, slot, ballot);
	env_observe(env, SAW_CHOSEN, slot, ballot, 0, value.command, value.size);
	struct acceptors scheduled = paxos->coming;
	struct value command = paxos_change_executed(env, paxos, value);

	paxos_assert_reconfigured(env, paxos, value, scheduled);
	const void *answer = sessions_apply(env, &paxos->sessions, (uint64_t)options->sessions,
					    slot, command.command, command.size, &size);
	request_id request = paxos_leader_answers(paxos, slot, value);

	if (paxos->sessions.repeated)
		env_sometimes(env, ASKED_AGAIN);
	if (!answer)
		env_sometimes(env, SESSION_ENDED);
	if (request && answer) /* ticket 0: what a quorum holds does not wait for this disk */
		env_reply_after(env, 0, request, answer, size);
	else if (request)
		env_session_over(env, request);
	paxos_snapshot_due(env, paxos);
	paxos_assert_compacted(env, paxos, options);
}

static void continue_learning(struct env *env, void *state, void *argument)
{
	struct multipaxos *paxos = state;
	ballot_t ballot = paxos->backlog_ballot;

	(void)argument;
	paxos->backlog_ballot = 0;
	if (paxos->role == FOLLOWER)
		paxos_learn(env, paxos, ballot, paxos->backlog_end);
}

void paxos_learn(struct env *env, struct multipaxos *paxos, ballot_t ballot, uint64_t up_to)
{
	uint64_t start = paxos->executed;

	while (paxos->executed < up_to) {
		struct value value;
		ballot_t own = paxos_vote_in(env, paxos->executed + 1, &value);

		if (own != ballot && !(BUG(env, TRUSTS_OLD_VOTE) && own))
			return;
		if (paxos->executed == start + BACKLOG_BATCH ||
		    (paxos->executed > start && env_buggify(env, SHORT_EXECUTION))) {
			if (!paxos->backlog_ballot)
				env_later(env, continue_learning, NULL);
			paxos->backlog_ballot = ballot;
			paxos->backlog_end = up_to;
			return;
		}
		paxos_execute_next(env, paxos);
	}
}

struct catch_up *paxos_ask_for_more(struct env *env, const struct multipaxos *paxos,
				    process_id whom)
{
	/* It promises nothing. */
	struct catch_up *ask = env_send_after(env, 0, whom, CATCH_UP, 0);

	ask->first = paxos->executed + 1;
	if (paxos->incoming.source == whom) {
		ask->snapshot = paxos->incoming.index;
		ask->offset = env_snapshot_staged(env);
	}
	return ask;
}

/* A leader that is no acceptor any more has no successor as long as it is followed. */
static void succeed(struct env *env)
{
	const struct multipaxos_options *options = env_options(env);

	env_sometimes(env, LEADER_DISMISSED);
	env_arm(env, ELECTION, 0, 0, options->election_timeout[0]);
}

void paxos_on_heartbeat(struct env *env, void *state, process_id from, const void *body,
			size_t count)
{
	const struct heartbeat *heartbeat = body;
	struct multipaxos *paxos = state;

	(void)count;
	if (!paxos_join(env, paxos, from, heartbeat->ballot))
		return;
	paxos_learn(env, paxos, heartbeat->ballot, heartbeat->executed);
	if (paxos->executed < heartbeat->executed)
		paxos_ask_for_more(env, paxos, from)->heartbeat = heartbeat->sent;
	if (paxos->only_learns)
		return;
	if (keep_alive_is_due(env, &paxos->keep_alive)) {
		struct keep_alive *keep_alive = env_send_after(env, 0, from, KEEP_ALIVE, 0);

		keep_alive->ballot = heartbeat->ballot;
	}
	struct accepted *alive = env_send(env, from, ACCEPTED, 0);

	alive->ballot = heartbeat->ballot;
	if (paxos->executed >= heartbeat->executed && !paxos_is_acceptor(paxos, from))
		succeed(env);
	else if (paxos_grant(env, paxos, from))
		alive->sent = heartbeat->sent;
}

void paxos_on_catch_up(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct multipaxos *paxos = state;
	const struct catch_up *ask = body;
	nanoseconds *served = &paxos->served[from - paxos->members[0]];
	uint64_t last = env_buggify(env, TINY_CATCH_UP) ? ask->first : ask->first + BATCH - 1;

	(void)count;
	if (ask->first > paxos->executed)
		return;
	if (ask->first <= paxos->snapshot && ask->snapshot == paxos->snapshot)
		paxos_hold_snapshot(env, paxos);
	if (ask->heartbeat && ask->heartbeat < *served)
		return; /* A response is queued behind that heartbeat. */
	*served = paxos_lease_clock(env);
	if (ask->first <= paxos->snapshot && !BUG(env, SENDS_COMPACTED_SLOTS)) {
		paxos_send_snapshot(env, paxos, from, ask);
		return;
	}
	struct chosen *chosen = env_send_after(env, 0, from, CHOSEN, 0);

	chosen->executed = paxos->executed;
	for (uint64_t slot = ask->first; slot <= last && slot <= paxos->executed; slot++) {
		struct value value;
		ballot_t ballot = paxos_vote_in(env, slot, &value);

		env_attach(env, chosen, slot, ballot, value.command, value.size);
	}
}

/* It keeps them as it would its own votes: whoever asks it later is told the chosen value. A vote
 * in the same ballot or a higher one has that value already (PMS, P2b). Who leads is told of a
 * later leader's choices if anybody's: to execute those would be to tell his followers that his own
 * proposals were chosen. He learns of them when he is deposed. */
void paxos_on_chosen(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct chosen *chosen = body;
	struct multipaxos *paxos = state;
	struct record_view record = {0};
	uint64_t before = paxos->executed;
	struct value own;

	(void)count;
	if (paxos->role == LEADER && chosen->executed > paxos->executed + PAXOS_LAG_MAX &&
	    !paxos_has_promises(env, paxos, paxos->next))
		paxos_follow(env, paxos, NO_PROCESS); /* New acceptors have continued without it. */
	if (paxos->role == LEADER && !BUG(env, LEARNS_AS_LEADER))
		return;
	while (env_next_record(body, &record)) {
		if (record.index != paxos->executed + 1)
			continue; /* it was told before */
		if (record.term > paxos_vote_in(env, record.index, &own))
			paxos_vote(env, record.index, record.term,
				   (struct value){record.command, record.size});
		paxos_execute_next(env, paxos);
		env_sometimes(env, CAUGHT_UP);
	}
	/* What came twice and taught nothing asks for nothing: questions would beget questions. */
	if (paxos->executed > before && paxos->executed < chosen->executed)
		paxos_ask_for_more(env, paxos, from);
}
