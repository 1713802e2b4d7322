/*
 * The proposer: phases 1 (a) and 2 (a) of "Paxos Made Simple".
 *
 * A proposal is what one client wants chosen for one instance. It tries in one ballot after
 * another, until the learner of this process knows what is chosen: this value or another's. Each
 * ballot is above all that this proposer has used before, crashes or not, for it
 * stands on its disk before anybody hears of it (PMS 2.5).
 */
#include "protocols/synod/synod.h"

#include <string.h>

enum { HIGHEST }; /* a cell */

void synod_proposer_boots(const struct env *env, struct synod *synod)
{
	const void *highest;
	size_t size;

	if (env_cell_get(env, HIGHEST, &highest, &size) == WHOLE)
		memcpy(&synod->highest, highest, sizeof(synod->highest));
}

static void to_acceptors(struct env *env, const struct synod *synod, uint64_t set,
			 const struct proposal *proposal, struct value value)
{
	for (unsigned i = 0; i < synod->member_count; i++) {
		if (!(set >> synod->members[i] & 1))
			continue;
		if (proposal->phase == PREPARING) {
			struct prepare *prepare = env_send(env, synod->members[i], PREPARE, 0);

			prepare->instance = proposal->instance;
			prepare->ballot = proposal->ballot;
		} else {
			/* The ballot was durable before its Prepare left. */
			struct accept *accept = env_send_after(env, 0, synod->members[i], ACCEPT,
							       0);

			accept->instance = proposal->instance;
			accept->ballot = proposal->ballot;
			env_attach(env, accept, proposal->instance, proposal->ballot, value.command,
				   value.size);
		}
	}
}

static struct value any_value(const struct proposal *proposal)
{
	return (struct value){proposal->command, proposal->size};
}

/* Phase 1 (a): a new ballot, which is this proposer's term, and a prepare request with it. */
static void prepare(struct env *env, struct synod *synod, struct proposal *proposal)
{
	const struct synod_options *options = env_options(env);

	synod->highest = ballot_above(env, synod->highest);
	if (!BUG(env, REUSES_BALLOT))
		env_cell_put(env, HIGHEST, &synod->highest, sizeof(synod->highest));
	env_observe(env, SAW_TERM_ENTERED, synod->highest, 0, 0, NULL, 0);
	proposal->phase = PREPARING;
	proposal->ballot = synod->highest;
	proposal->promised = 0;
	proposal->highest = 0;
	proposal->asking = (struct asking){0};
	to_acceptors(env, synod, synod->acceptors, proposal, any_value(proposal));
	pace_ask(env, &synod->pace, &proposal->asking, options->retry, RETRY,
		 (uint64_t)(proposal - synod->proposals));
}

/* Phase 2 (a): the value is that of the highest-numbered proposal among the answers, or any, where
 * they report none. It goes to those who answered, if they are enough, or to all; the paper leaves
 * that open. */
static void ask_to_accept(struct env *env, struct synod *synod, struct proposal *proposal)
{
	const struct synod_options *options = env_options(env);
	bool few = (options->thrifty || env_buggify(env, ASK_FEW)) &&
		   synod_is_quorum(env, synod, PHASE_2, proposal->promised);
	struct value value = any_value(proposal);

	if (proposal->highest) {
		value = (struct value){proposal->adopted, proposal->adopted_size};
		env_sometimes(env, VALUE_ADOPTED);
	}
	proposal->phase = ACCEPTING;
	env_observe(env, SAW_PROPOSED, proposal->instance, proposal->ballot, 0, value.command,
		    value.size);
	to_acceptors(env, synod, few ? proposal->promised : synod->acceptors, proposal, value);
}

/* Does it try already to get something chosen there? */
static bool tries(const struct synod *synod, uint64_t instance)
{
	for (uint64_t i = 0; i < synod->places; i++)
		if (synod->proposals[i].phase != FREE && synod->proposals[i].instance == instance)
			return true;
	return false;
}

/* Begins to get a value chosen for an instance. False: as many proposals are under way as may be.
 */
static bool synod_propose(struct env *env, struct synod *synod, uint64_t instance,
			  struct value value, request_id request)
{
	bool waits = tries(synod, instance);
	uint64_t place = 0;

	while (place < synod->places && synod->proposals[place].phase != FREE)
		place++;
	if (place == synod->places || env_buggify(env, TABLE_FULL))
		return false;
	struct proposal *proposal = &synod->proposals[place];

	*proposal = (struct proposal){.phase = WAITING,
				      .instance = instance,
				      .request = request,
				      .command = env_alloc(env, value.size),
				      .size = value.size};
	memcpy(proposal->command, value.command, value.size);
	/* Two proposals of one proposer for the same instance would only overtake each other: what
	 * the first one finds out is told to all. */
	if (!waits)
		prepare(env, synod, proposal);
	return true;
}

/* The app knows what is chosen, and tells it to whoever proposes anything else. */
static void tell_chosen(struct env *env, struct value proposed, request_id request)
{
	size_t size;
	const void *answer = env_apply(env, 0, proposed.command, proposed.size, &size);

	env_reply_after(env, 0, request, answer, size);
}

void synod_proposer_learned(struct env *env, struct synod *synod, uint64_t instance)
{
	for (uint64_t place = 0; place < synod->places; place++) {
		struct proposal *proposal = &synod->proposals[place];

		if (proposal->phase == FREE || proposal->instance != instance)
			continue;
		tell_chosen(env, any_value(proposal), proposal->request);
		env_disarm(env, RETRY, place);
		env_free(env, proposal->command);
		env_free(env, proposal->adopted);
		*proposal = (struct proposal){.phase = FREE};
	}
}

/* ---- Handlers -------------------------------------------------------------------------------- */

void synod_on_request(struct env *env, void *state, const struct request *request)
{
	struct value value = {request->command, request->size};
	struct synod *synod = state;

	if (synod_is_decided(synod, request->keys[0]))
		tell_chosen(env, value, request->id);
	else if (!synod_propose(env, synod, request->keys[0], value, request->id)) {
		env_sometimes(env, HANDS_FULL);
		env_redirect(env, request->id, env_self(env)); /* not now */
	}
}

/* Phases go by ballot: an answer to an older one says nothing about this one. */
static struct proposal *proposal_in(const struct env *env, struct synod *synod, uint64_t instance,
				    ballot_t ballot)
{
	for (uint64_t place = 0; place < synod->places; place++) {
		struct proposal *proposal = &synod->proposals[place];

		if (proposal->instance == instance &&
		    (proposal->ballot == ballot || BUG(env, COUNTS_OLD_PROMISES)))
			return proposal;
	}
	return NULL;
}

static void adopt(struct env *env, struct proposal *proposal, ballot_t accepted, struct value value)
{
	proposal->highest = accepted;
	proposal->adopted = env_realloc(env, proposal->adopted, value.size);
	proposal->adopted_size = value.size;
	memcpy(proposal->adopted, value.command, value.size);
}

void synod_on_promise(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct promise *promise = body;
	struct synod *synod = state;
	struct proposal *proposal = proposal_in(env, synod, promise->instance, promise->ballot);

	(void)count;
	if (!proposal || proposal->phase != PREPARING)
		return;
	if (promise->accepted && !synod_value_of(body).command)
		return; /* The message is corrupted: every vote has a value. */
	proposal->promised |= (uint64_t)1 << from;
	if (promise->accepted > proposal->highest ||
	    (BUG(env, TAKES_ANY_VALUE) && promise->accepted))
		adopt(env, proposal, promise->accepted, synod_value_of(body));
	if (synod_is_quorum(env, synod, PHASE_1, proposal->promised)) {
		pace_answered(env, &synod->pace, &proposal->asking);
		if (BUG(env, ANSWERS_WHAT_IT_FINDS) && proposal->highest) {
			env_apply(env, 0, proposal->adopted, proposal->adopted_size, &count);
			synod_proposer_learned(env, synod, proposal->instance);
			return;
		}
		ask_to_accept(env, synod, proposal);
	}
}

/* Now it knows what to beat. But it waits until its time is over, which nobody can foretell: two
 * that answer each other at once may go on for ever, and nothing is chosen (PMS 2.4). */
void synod_on_nack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct synod_options *options = env_options(env);
	const struct nack *nack = body;
	struct synod *synod = state;
	struct proposal *proposal = proposal_in(env, synod, nack->instance, nack->ballot);

	(void)from, (void)count;
	if (nack->promised > synod->highest)
		synod->highest = nack->promised;
	if (!proposal)
		return;
	env_sometimes(env, LOST_TO_ANOTHER);
	if (!options->back_off || env_buggify(env, RETRY_AT_ONCE))
		prepare(env, synod, proposal);
}

/* It has waited in vain: the next ballot. */
void synod_on_retry(struct env *env, void *state, uint64_t place)
{
	struct synod *synod = state;
	struct proposal *proposal = &synod->proposals[place];

	pace_waited_in_vain(&synod->pace, &proposal->asking);
	prepare(env, synod, proposal);
}
