/*
 * The leader: gets the instances of a transaction decided, and tells what follows from them.
 *
 * In ballot 0 it is the coordinator, who only listens. Where it hears too little, or the others
 * hear nothing of it, whoever misses a decision begins a higher ballot for all instances at once
 * (GL 4.2): phase 1 tells what may have been chosen, and that is proposed again; for whom nobody
 * has heard, `aborted` is. Nothing of this stands on a disk: the acceptors know all of it.
 */
#include "protocols/paxoscommit/paxoscommit.h"

static struct leading *leading_of(const struct job *job)
{
	return job_data(job);
}

static struct found *found_of(const struct job *job, const struct accepted *accepted)
{
	return &leading_of(job)->of[job_rank(job, manager_of(accepted->instance))];
}

/* ---- The decision ---------------------------------------------------------------------------- */

static void conclude(struct env *env, struct work *work, struct job *job, bool commit)
{
	job->commit = commit;
	env_observe(env, SAW_TXN_DECIDED, job->txn, commit, 0, NULL, 0);
	job_answer(env, work, job);
}

void leader_told(struct env *env, struct work *work, uint64_t txn, bool commit)
{
	struct job *job = job_of(work, txn);

	if (!job)
		return;
	conclude(env, work, job, commit);
	job_end(env, work, job);
}

/* All who take part, but for those who have only read; and the client's coordinator. */
static void decide(struct env *env, struct paxoscommit *self, struct job *job, bool commit)
{
	const struct leading *leading = leading_of(job);
	process_id coordinator = txn_coordinator(job->txn);

	if (leading->ballot && commit)
		env_sometimes(env, FINISHED_COMMIT);
	conclude(env, &self->work, job, commit);
	for (unsigned i = 0; i < self->work.member_count; i++) {
		process_id to = self->work.members[i];
		bool needs = job->who >> to & 1 &&
			     leading->of[job_rank(job, to)].vote != ONLY_HAS_READ;

		if (!needs && (to != coordinator || to == env_self(env)))
			continue;
		struct decision *decision = job_send(env, job, to, DECISION);

		*decision = (struct decision){job->txn, commit};
	}
	job_end(env, &self->work, job);
}

/* F + 1 of 2F + 1 acceptors: any two such sets share one (GL 4.1). */
static bool is_quorum(const struct env *env, const struct paxoscommit *self, uint64_t acceptors)
{
	return rank_in(acceptors, PROCESSES_MAX) > (BUG(env, MINORITY_QUORUM) ? 0 : self->faults);
}

/* Reports the end of phase 2 in one instance, or of phase 1 if `chosen` is NULL. */
static void report_majority(struct env *env, struct paxoscommit *self, const struct job *job,
			    process_id manager, const struct found *chosen)
{
	uint64_t acceptors = 0;

	for (unsigned i = 0; i < 2 * self->faults + 1; i++)
		acceptors |= (uint64_t)1 << acceptor_of(self, job->txn, i);
	env_observe(env, SAW_MAJORITY_COUNTED, instance_of(job->txn, manager),
		    leading_of(job)->ballot, acceptors, chosen ? &chosen->vote : NULL,
		    chosen ? sizeof(chosen->vote) : 0);
}

/* Reports the end of a phase to `recovery-quorums`. */
static void leader_assert_quorum(struct env *env, struct paxoscommit *self, const struct job *job,
				 unsigned phase)
{
	const struct leading *leading = leading_of(job);
	const struct found *found = leading->of;

	if (!leading->ballot || BUG(env, MINORITY_QUORUM) || BUG(env, IGNORES_ACCEPTED) ||
	    BUG(env, COMMITS_WITHOUT_ONE) || BUG(env, ACCEPTS_WITHOUT_PROMISE))
		return;
	for (uint64_t left = job->who; left; left &= left - 1, found++)
		ORDEAL_REPORT(env, RECOVERY_COUNTED, instance_of(job->txn, first_in(left)),
			      leading->ballot, phase, found->vote,
			      phase == 1 ? job->heard : found->acceptors, self->faults + 1);
}

/* All instances chose `prepared`: it commits. One chose `aborted`: it aborts. (GL 4.2) */
static void look(struct env *env, struct paxoscommit *self, struct job *job)
{
	const struct leading *leading = leading_of(job);
	unsigned missing = 0;
	bool aborted = false;

	for (uint64_t left = job->who; left; left &= left - 1) {
		process_id manager = first_in(left);
		unsigned rank = job_rank(job, manager);

		if (BUG(env, COMMITS_WITHOUT_ONE) && job->who >> manager == 1)
			break;
		if (is_quorum(env, self, leading->of[rank].acceptors))
			aborted |= leading->of[rank].vote == VOTES_NO;
		else
			missing++;
	}
	if (!aborted && missing)
		return;
	for (uint64_t left = job->who; left; left &= left - 1) {
		process_id manager = first_in(left);
		unsigned rank = job_rank(job, manager);

		if (!is_quorum(env, self, leading->of[rank].acceptors))
			continue;
		report_majority(env, self, job, manager, &leading->of[rank]);
		env_observe(env, SAW_CHOSEN, instance_of(job->txn, manager), leading->ballot, 0,
			    &leading->of[rank].vote, sizeof(leading->of[rank].vote));
	}
	leader_assert_quorum(env, self, job, 2);
	decide(env, self, job, !aborted);
}

/* ---- Ballot 0 -------------------------------------------------------------------------------- */

static void ask_to_prepare(struct env *env, const struct work *work, const struct job *job)
{
	for (unsigned i = 0; i < work->member_count; i++) {
		process_id to = work->members[i];

		if (!(job->who >> to & 1))
			continue;
		struct prepare *prepare = job_send(env, job, to, PREPARE);

		*prepare = (struct prepare){job->txn, job->boots[job_rank(job, to)], job->who};
		retries_attach_result(env, job, prepare);
	}
}

void paxoscommit_begun(struct env *env, struct work *work, struct job *job)
{
	struct paxoscommit *self = (struct paxoscommit *)work;

	job->depends_on = 0; /* A leader logs nothing. */
	job_enter(env, work, job, VOTING);
	ask_to_prepare(env, work, job);
	sweep_later(env, self);
}

/* ---- Higher ballots -------------------------------------------------------------------------- */

/* Sends phase 1a or 2a to all acceptors. The ballot depends only on the boot count. */
static void ask(struct env *env, struct paxoscommit *self, const struct job *job)
{
	const struct leading *leading = leading_of(job);
	bool proposes = job->phase == PROPOSING;

	for (unsigned i = 0; i < 2 * self->faults + 1; i++) {
		struct phase_a *asks = env_send_after(
			env, self->work.manager.boot_write, acceptor_of(self, job->txn, i),
			proposes ? PHASE_2A : PHASE_1A,
			proposes ? rank_in(job->who, PROCESSES_MAX) : 0);
		struct value *value = (struct value *)(asks + 1);

		*asks = (struct phase_a){job->txn, job->who, leading->ballot};
		for (uint64_t left = proposes ? job->who : 0; left; left &= left - 1)
			*value++ = (struct value){instance_of(job->txn, first_in(left)),
						  leading->of[job_rank(job, first_in(left))].vote};
	}
}

/* Ballots are named as transactions are: nobody shares one, nor uses his own again after a crash.
 */
static void begin_ballot(struct env *env, struct paxoscommit *self, struct job *job)
{
	*leading_of(job) = (struct leading){
		.ballot = txn_name(++self->round, self->work.manager.boots, env_self(env))};
	job_enter(env, &self->work, job, ASKING);
	ask(env, self, job);
}

void leader_takes_over(struct env *env, struct paxoscommit *self, uint64_t txn, uint64_t who)
{
	struct job *job = job_take_over(env, &self->work, txn, who);

	if (!job)
		return;
	env_sometimes(env, TOOK_OVER);
	job->depends_on = 0;
	begin_ballot(env, self, job);
}

/* What was accepted in the highest ballot may have been chosen; else the value is free, and the
 * leader's is `aborted`. */
static void propose(struct env *env, struct paxoscommit *self, struct job *job)
{
	struct leading *leading = leading_of(job);

	for (unsigned rank = 0; rank < rank_in(job->who, PROCESSES_MAX); rank++) {
		if (!leading->of[rank].acceptors)
			env_sometimes(env, VOTED_FOR_SILENT);
		if (BUG(env, IGNORES_ACCEPTED))
			leading->of[rank].vote = VOTES_NO;
		leading->of[rank].acceptors = 0;
	}
	report_majority(env, self, job, first_in(job->who), NULL); /* One promise covers all. */
	leader_assert_quorum(env, self, job, 1);
	job_enter(env, &self->work, job, PROPOSING);
	ask(env, self, job);
}

/* ---- Message handlers ------------------------------------------------------------------------ */

/* It tries again when its timer fires, above the ballot that it is told. */
void paxoscommit_on_refusal(struct env *env, void *state, process_id from, const void *body,
			    size_t count)
{
	const struct phase_b *told = body;
	struct paxoscommit *self = state;
	uint64_t round = txn_sequence(told->ballot) / TXNS_PER_BOOT;

	(void)env, (void)from, (void)count;
	if (round > self->round)
		self->round = round;
}

void paxoscommit_on_phase_1b(struct env *env, void *state, process_id from, const void *body,
			     size_t count)
{
	const struct phase_b *told = body;
	const struct accepted *accepted = (const struct accepted *)(told + 1);
	struct paxoscommit *self = state;
	struct job *job = job_of(state, told->txn);

	if (!job || job->phase != ASKING || told->ballot != leading_of(job)->ballot)
		return;
	for (size_t i = 0; i < count; i++, accepted++) {
		struct found *found = found_of(job, accepted);

		if (!found->acceptors || accepted->ballot > found->ballot) {
			found->ballot = accepted->ballot;
			found->vote = accepted->vote;
		}
		found->acceptors |= (uint64_t)1 << from;
	}
	job->heard |= (uint64_t)1 << from;
	if (BUG(env, NEEDS_ALL_ACCEPTORS) && rank_in(job->heard, PROCESSES_MAX) <= 2 * self->faults)
		return;
	if (is_quorum(env, self, job->heard))
		propose(env, self, job);
}

void paxoscommit_on_phase_2b(struct env *env, void *state, process_id from, const void *body,
			     size_t count)
{
	const struct phase_b *told = body;
	const struct accepted *accepted = (const struct accepted *)(told + 1);
	struct paxoscommit *self = state;
	struct job *job = job_of(state, told->txn);

	if (!job || (job->phase != VOTING && job->phase != PROPOSING) ||
	    told->ballot != leading_of(job)->ballot)
		return;
	for (size_t i = 0; i < count; i++, accepted++) {
		struct found *found = found_of(job, accepted);

		found->vote = accepted->vote;
		found->acceptors |= (uint64_t)1 << from;
	}
	look(env, self, job);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

void paxoscommit_again(struct env *env, struct work *work, struct job *job)
{
	if (job->phase != VOTING || job->tries > 1) {
		if (job->phase != VOTING)
			backoff_job(env, job);
		begin_ballot(env, (struct paxoscommit *)work, job);
		return;
	}
	ask_to_prepare(env, work, job);
	job_wait(env, work, job);
}
