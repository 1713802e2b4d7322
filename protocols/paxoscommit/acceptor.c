/*
 * The acceptor: phases 1b and 2b, of all instances of a transaction at once.
 *
 * What it remembers of a transaction stands in one cell, and in no other place. In ballot 0 each
 * resource manager proposes for itself; what is accepted of them waits, and is neither forced nor
 * told, until it is complete or one is against it: one write, and one message (GL 4.2, 4.3).
 */
#include "protocols/paxoscommit/paxoscommit.h"

#include <string.h>

/* ---- State: what stands in its cells --------------------------------------------------------- */

struct memory {
	uint64_t who, has; /* take part; of whose instances it has accepted something ... */
	uint64_t waits;    /* ... and not said so yet, for it may not be durable */
	ballot_t promised; /* it accepts nothing in a lower ballot */
	struct {
		ballot_t ballot;
		uint64_t vote;
	} of[PARTS_MAX]; /* by rank */
};

/* Those of one coordinator stand together; the first tells below which all are forgotten. */
static uint64_t cell_of(process_id coordinator, uint64_t txn)
{
	return (uint64_t)(coordinator + 1) << 56 | txn;
}

static uint64_t forgotten_below(const struct env *env, process_id coordinator)
{
	const void *bytes;
	size_t size;
	uint64_t below = 0;

	if (env_cell_get(env, cell_of(coordinator, 0), &bytes, &size) == WHOLE)
		memcpy(&below, bytes, sizeof(below));
	return below;
}

/* False: it is over, and whoever still speaks of it has nothing to ask. */
static bool recall(const struct env *env, const struct phase_a *asked, struct memory *memory)
{
	process_id coordinator = txn_coordinator(asked->txn);
	const void *bytes;
	size_t size;

	*memory = (struct memory){.who = asked->who};
	if (asked->txn < forgotten_below(env, coordinator))
		return false;
	if (env_cell_get(env, cell_of(coordinator, asked->txn), &bytes, &size) == WHOLE)
		memcpy(memory, bytes, size);
	return true;
}

static ticket_t keep(struct env *env, uint64_t txn, const struct memory *memory)
{
	return env_cell_put(env, cell_of(txn_coordinator(txn), txn), memory,
			    offsetof(struct memory, of) +
				    rank_in(memory->who, PROCESSES_MAX) * sizeof(memory->of[0]));
}

/* ---- Messages -------------------------------------------------------------------------------- */

process_id acceptor_of(const struct paxoscommit *self, uint64_t txn, unsigned nth)
{
	const process_id *members = self->work.members;

	return members[(txn_coordinator(txn) - members[0] + nth) % self->work.member_count];
}

/* Reports a response in a recovery ballot to `recovery-quorums`. */
static void acceptor_assert_response(struct env *env, unsigned type, uint64_t txn, ballot_t ballot,
				     const struct memory *memory)
{
	unsigned rank = 0;

	for (uint64_t left = ballot ? memory->who : 0; left; left &= left - 1, rank++)
		ORDEAL_REPORT(env, RECOVERY_RESPONDED, instance_of(txn, first_in(left)), ballot,
			      type == PHASE_1B ? 1 : 2, memory->of[rank].vote,
			      memory->has & left & -left ? memory->of[rank].ballot + 1 : 0);
}

/* What it has accepted, and from now on stands by. */
static void tell(struct env *env, process_id to, unsigned type, uint64_t txn, ballot_t ballot,
		 struct memory *memory)
{
	acceptor_assert_response(env, type, txn, ballot, memory);
	struct phase_b *told = env_send(env, to, type, rank_in(memory->has, PROCESSES_MAX));
	struct accepted *accepted = (struct accepted *)(told + 1);

	*told = (struct phase_b){txn, ballot};
	for (uint64_t left = memory->has; left; left &= left - 1) {
		process_id manager = first_in(left);
		unsigned rank = rank_in(memory->who, manager);

		*accepted = (struct accepted){instance_of(txn, manager), memory->of[rank].ballot,
					      memory->of[rank].vote};
		if (memory->waits >> manager & 1)
			env_observe(env, SAW_ACCEPTED, accepted->instance, accepted->ballot, 0,
				    &accepted->vote, sizeof(accepted->vote));
		accepted++;
	}
	memory->waits = 0;
}

/* The leader hears of the higher ballot, and tries again above it. */
static void refuse(struct env *env, process_id leader, uint64_t txn, ballot_t promised)
{
	struct phase_b *refusal = env_send(env, leader, REFUSAL, 0);

	*refusal = (struct phase_b){txn, promised};
	env_sometimes(env, BALLOT_REFUSED);
}

static void promise(struct env *env, const struct phase_a *asked, struct memory *memory)
{
	memory->promised = asked->ballot;
	for (uint64_t left = memory->who; left; left &= left - 1) {
		uint64_t instance = instance_of(asked->txn, first_in(left));

		env_observe(env, SAW_PROMISED, instance, instance, asked->ballot, NULL, 0);
	}
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void paxoscommit_on_phase_1a(struct env *env, void *state, process_id from, const void *body,
			     size_t count)
{
	const struct phase_a *asked = body;
	struct memory memory;

	(void)state, (void)count;
	if (!recall(env, asked, &memory))
		return;
	if (asked->ballot < memory.promised) {
		refuse(env, from, asked->txn, memory.promised);
		return;
	}
	tell(env, from, PHASE_1B, asked->txn, asked->ballot, &memory);
	promise(env, asked, &memory);
	keep(env, asked->txn, &memory);
}

/* Ballot 0: who has proposed already does so again, for an answer was lost. */
static void accept_vote(struct env *env, const struct phase_a *asked, const struct value *value,
			struct memory *memory)
{
	process_id manager = manager_of(value->instance);
	uint64_t bit = (uint64_t)1 << manager;

	if (!(memory->has & bit)) {
		memory->has |= bit;
		memory->waits |= bit;
		memory->of[rank_in(memory->who, manager)].vote = value->vote;
	}
	bool tells = memory->has == memory->who || value->vote == VOTES_NO;

	if (tells)
		tell(env, txn_coordinator(asked->txn), PHASE_2B, asked->txn, 0, memory);
	ticket_t ticket = keep(env, asked->txn, memory);

	if (!tells || BUG(env, ACCEPTS_BEFORE_DURABLE))
		env_write_lazily(env, ticket);
}

void paxoscommit_on_phase_2a(struct env *env, void *state, process_id from, const void *body,
			     size_t count)
{
	const struct phase_a *asked = body;
	const struct value *value = (const struct value *)(asked + 1);
	struct memory memory;

	(void)state;
	if (!recall(env, asked, &memory))
		return;
	if (asked->ballot < memory.promised && !BUG(env, ACCEPTS_WITHOUT_PROMISE)) {
		if (asked->ballot)
			refuse(env, from, asked->txn, memory.promised);
		return;
	}
	if (!asked->ballot) {
		accept_vote(env, asked, value, &memory);
		return;
	}
	promise(env, asked, &memory);
	for (size_t i = 0; i < count; i++, value++) {
		unsigned rank = rank_in(memory.who, manager_of(value->instance));

		memory.of[rank].ballot = asked->ballot;
		memory.of[rank].vote = value->vote;
	}
	memory.has = memory.waits = memory.who;
	tell(env, from, PHASE_2B, asked->txn, asked->ballot, &memory);
	keep(env, asked->txn, &memory);
}

/* ---- What it forgets ------------------------------------------------------------------------- */

void acceptor_forgets(struct env *env, struct paxoscommit *self, process_id coordinator,
		      uint64_t below)
{
	uint64_t before = forgotten_below(env, coordinator);
	ticket_t first = env_log_ticket(env) + 1;

	if (below < before)
		below = before;
	if (below > before &&
	    env_cell_drop(env, cell_of(coordinator, 1), cell_of(coordinator, below - 1)) >= first) {
		env_sometimes(env, FORGOT);
		env_write_lazily(env, first); /* The sync of the bound covers them. */
	}
	self->bounds |= (uint64_t)1 << coordinator;
	env_cell_put(env, cell_of(coordinator, 0), &below, sizeof(below));
	/* No later sweep would repeat a deletion that a crash undid. */
	env_write_as_one(env, first);
}

void acceptor_boot(const struct env *env, struct paxoscommit *self)
{
	for (unsigned i = 0; i < self->work.member_count; i++) {
		uint64_t bound = cell_of(self->work.members[i], 0);

		if (env_cell_next(env, bound) == bound)
			self->bounds |= (uint64_t)1 << self->work.members[i];
	}
}

/* The other cells hold the bounds and the manager's boot count. */
uint64_t acceptor_see_stored(const struct env *env, const void *state)
{
	const struct paxoscommit *self = state;

	return env_cell_count(env) - rank_in(self->bounds, PROCESSES_MAX) - 1;
}
