/*
 * Atomic commitment: the participants, votes and decisions of each transaction.
 *
 * A decision may be told before all votes are known here to be durable? No: whoever decides has
 * heard them, and a vote leaves when it is. So unanimity is judged at the first commit.
 *
 * The members of a shard say the same, one after the other, as their log reaches them: so what the
 * first of them says is the shard's vote, or its decision, and stands under the name of its first
 * member. Each must say the same.
 *
 * Who has voted yes is in doubt until he decides; but while he is down himself he waits for nobody.
 *
 * What all have voted for is aborted only where somebody may be taken for dead. Nobody can be while
 * no timer has fired and nothing has broken since the transaction was first heard of.
 */
#include "sim/check/commitment.h"
#include "sim/check/promises/surviving_promises.h"
#include "sim/check/shadow_digest.h"
#include "sim/workload/history.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

/* ---- Finding --------------------------------------------------------------------------------- */

struct commitments *commitments_of(struct world *world)
{
	struct check *check = check_of(world);

	if (!check->commitments)
		check->commitments = arena_bump(&world->arena, sizeof(*check->commitments));
	return check->commitments;
}

/* Whatever may have told somebody that another one has failed. */
static uint64_t alarms(const struct world *world)
{
	const struct counters *counters = &world->counters;

	return counters->timers + counters->crashes + counters->boots + counters->broken;
}

struct commitment *commitment_of(struct world *world, uint64_t txn)
{
	struct ref_map *by_txn = &commitments_of(world)->by_txn;
	ref_t known = ref_map_get(by_txn, txn);

	if (known)
		return arena_at(&world->arena, known);
	struct commitment *commitment = arena_bump(&world->arena, sizeof(*commitment));

	*commitment = (struct commitment){.txn = txn, .alarms = alarms(world)};
	ref_map_put(&world->arena, by_txn, txn, arena_ref(&world->arena, commitment));
	return commitment;
}

/* For whom it speaks: itself, or its shard. */
static process_id voice_of(const struct world *world, process_id id)
{
	const struct group *group = &world->groups[world->processes[id].group];

	return group->protocol->shards ? group->first : id;
}

struct part_in *commitment_part(struct world *world, struct commitment *commitment, process_id id)
{
	struct part_in *part;

	id = voice_of(world, id);
	for (ref_t at = commitment->parts; at; at = part->next) {
		part = arena_at(&world->arena, at);
		if (part->process == id)
			return part;
	}
	part = arena_bump(&world->arena, sizeof(*part));
	*part = (struct part_in){.next = commitment->parts, .process = id};
	commitment->parts = arena_ref(&world->arena, part);
	return part;
}

const struct commitment *commitment_next(const struct world *world, request_id request,
					 const struct commitment *previous)
{
	const struct commitments *all = check_of(world)->commitments;

	if (!all)
		return NULL;
	const ref_t at = previous ? previous->next_asked : ref_map_get(&all->by_request, request);

	return at ? arena_at(&world->arena, at) : NULL;
}

bool commitment_is_committed(const struct world *world, const struct commitment *commitment)
{
	const struct part_in *first = arena_at(&world->arena, commitment->first_decision);

	return commitment->first_decision && first->commit;
}

bool commitment_is_coordinator(const struct world *world, const struct commitment *commitment,
			       process_id id)
{
	const struct part_in *first = arena_at(&world->arena, commitment->first_decision);

	if (commitment->place)
		return commitment->begun_by == id;
	return !commitment->first_decision || first->process == id;
}

bool commitment_reports(const struct world *world, process_id id, enum observation observation)
{
	return world->observed[observation] ||
	       protocol_observes(world_protocol(world, id), observation);
}

/* Returns the event of the handler that made the current observation. */
static uint32_t reporting_event(const struct world *world)
{
	return world->observed_in ? world->observed_in : (uint32_t)world->events;
}

/* A shard is down only with all its members: that is not counted. */
static nanoseconds uptime(const struct world *world, const struct commitments *all, process_id id)
{
	bool down = all->of[id].down && !world_protocol(world, id)->shards;

	return (down ? all->of[id].stopped : world->now) - all->of[id].missed;
}

/* ---- Votes ----------------------------------------------------------------------------------- */

/* Checks that every participant of a committed transaction voted for it. */
static void judge_unanimity(struct world *world, process_id id, struct commitment *commitment)
{
	uint64_t missing = commitment->who & ~commitment->voted;
	char names[SET_TEXT_MAX];

	if (!commitment_reports(world, id, SAW_TXN_VOTED)) {
		check_skipped(world, JUDGE_UNANIMITY,
			      "the votes were not reported (SAW_TXN_VOTED)");
		return;
	}
	if (unlikely(missing))
		missing &= ~surviving_nodes(world, SAW_TXN_VOTED, commitment->txn, VOTES_YES, 0);
	if (commitment->who)
		check_of(world)->checks[JUDGE_UNANIMITY]++;
	else
		check_skipped(world, JUDGE_UNANIMITY,
			      "the participants were not reported (SAW_TXN_BEGUN)");
	for (ref_t at = commitment->parts; at;) {
		const struct part_in *part = arena_at(&world->arena, at);

		if (part->vote == 1 + VOTES_NO) {
			check_fact(world, &part->voted, "voted against transaction %" PRIu64,
				   commitment->txn);
			missing |= (uint64_t)1 << part->process;
			break;
		}
		at = part->next;
	}
	if (likely(!missing))
		return;
	check_fact_now(world, id, "committed transaction %" PRIu64 " without the vote of %s",
		       commitment->txn, set_text(missing, names));
	check_report(world, RULE_COMMIT_WITHOUT_ALL_VOTES, id,
		     "a transaction may commit only if every participant voted for it");
}

/* All hold their locks now: so this is its place in a serial order. */
void judged_begun(struct world *world, process_id id, uint64_t txn, uint64_t who,
		  request_id request)
{
	struct commitments *all = commitments_of(world);
	struct commitment *commitment = commitment_of(world, txn);
	const struct part_in *first = arena_at(&world->arena, commitment->first_decision);
	bool unchecked_commit = !commitment->who && commitment->first_decision && first->commit;

	if (!commitment->place) {
		commitment->next_asked = ref_map_get(&all->by_request, request);
		ref_map_put(&world->arena, &all->by_request, request,
			    arena_ref(&world->arena, commitment));
		commitment->request = request;
	}
	commitment->begun_by = id;
	commitment->who = who;
	commitment->place = ++all->begun;
	if (unchecked_commit)
		judge_unanimity(world, first->when_decided.process, commitment);
}

/* Only who has read alone may think again: a crash takes his locks. A yes holds until he is told to
 * abort. */
static bool takes_back(const struct part_in *part, enum txn_vote vote)
{
	if (vote != VOTES_NO)
		return part->vote == 1 + VOTES_NO;
	return part->vote == 1 + VOTES_YES && (!part->decided || part->commit);
}

void judged_txn_voted(struct world *world, process_id id, uint64_t txn, enum txn_vote vote)
{
	struct commitments *all = commitments_of(world);
	struct commitment *commitment = commitment_of(world, txn);
	process_id voice = voice_of(world, id);
	struct part_in *part = commitment_part(world, commitment, id);
	/* Without decisions, a no that follows a yes may also follow an abort. */
	const bool may_have_aborted = vote == VOTES_NO &&
				      !commitment_reports(world, id, SAW_TXN_DECIDED);

	part->last_vote_incarnation = all->of[voice].incarnation;
	if (takes_back(part, vote) && !may_have_aborted) {
		check_fact(world, &part->voted, "voted %s transaction %" PRIu64,
			   vote == VOTES_NO ? "for" : "against", txn);
		check_fact_now(world, id, "voted %s it", vote == VOTES_NO ? "against" : "for");
		check_report(world, RULE_VOTE_CHANGED, id,
			     "a participant must not change its vote");
	}
	if (part->vote == 1 + vote || part->vote == 1 + VOTES_YES ||
	    (part->vote && vote == VOTES_NO))
		return;
	if (vote == VOTES_YES && unlikely(judged_of(world, id)->repeats_withdrawn)) {
		check_fact_now(world, id, "voted for transaction %" PRIu64 FAILED_WRITE, txn);
		failed_writes_report(world, id);
	}
	part->vote = (uint8_t)(1 + vote);
	part->voted = fact_now(world, id);
	if (!commitment->first_decision && reporting_event(world) > commitment->prepared)
		commitment->prepared = reporting_event(world);
	part->vote_incarnation = all->of[id].incarnation;
	if (vote != VOTES_NO)
		commitment->voted |= (uint64_t)1 << voice;
	commitment->changes |= vote == VOTES_YES;
	if (vote != VOTES_YES || part->decided)
		return;
	all->yes_voters |= UINT64_C(1) << voice;
	part->doubt = DOUBTS;
	part->doubted_from = uptime(world, all, voice);
	all->of[voice].doubts++;
	all->of[voice].since += part->doubted_from;
}

bool commitment_has_one_coordinator(const struct protocol *protocol)
{
	return !protocol->shards && !protocol->nonblocking_crashes &&
	       !protocol_observes(protocol, SAW_ACCEPTED);
}

bool commitment_is_two_phase(const struct protocol *protocol)
{
	return protocol_observes(protocol, SAW_TXN_BEGUN) &&
	       commitment_has_one_coordinator(protocol);
}

/* ---- Decisions ------------------------------------------------------------------------------- */

static const char *word(bool commit)
{
	return commit ? "committed" : "aborted";
}

static void decided_otherwise(struct world *world, process_id id, uint64_t txn,
			      const struct part_in *first, bool commit)
{
	check_fact(world, &first->when_decided, "%s transaction %" PRIu64, word(first->commit),
		   txn);
	check_fact_now(world, id, "%s it", word(commit));
	check_report(world, RULE_CONFLICTING_DECISIONS, id,
		     "a transaction must have the same outcome on all nodes");
}

/* It is the first to decide. */
static void judge_abort(struct world *world, process_id id, const struct commitment *commitment)
{
	if (!commitment->who || commitment->who & ~commitment->voted)
		return;
	if (commitment->alarms != alarms(world))
		return;
	check_of(world)->checks[JUDGE_UNANIMITY]++;
	check_fact_now(world, id,
		       "aborted transaction %" PRIu64 " although every participant voted for it",
		       commitment->txn);
	check_report(world, RULE_NEEDLESS_ABORT, id,
		     "such a transaction must commit unless a failure or timeout occurs");
}

static void out_of_doubt(struct world *world, struct part_in *part, bool commit)
{
	struct commitments *all = commitments_of(world);
	nanoseconds took = uptime(world, all, part->process) - part->doubted_from;

	if (part->vote != 1 + VOTES_YES)
		return;
	part->doubt = commit ? DOUBTED_AND_COMMITTED : DOUBTED_AND_ABORTED;
	part->doubted_until = world->now;
	all->of[part->process].doubts--;
	all->of[part->process].since -= part->doubted_from;
	all->blocked.total += took;
	all->blocked.decided++;
	if (took > all->blocked.longest)
		all->blocked.longest = took;
}

/* Who decides by himself says so, and whoever reads the run is told how often it went wrong. */
static void guessed_wrong(struct world *world, uint64_t txn, const struct part_in *part)
{
	struct commitments *all = commitments_of(world);

	if (all->blocked.damage++)
		return;
	all->guess = *part;
	all->guessed_on = txn;
}

void check_guess(struct world *world)
{
	const struct commitments *all = check_of(world)->commitments;

	if (all && all->blocked.damage)
		check_fact(world, &all->guess.when_decided,
			   "%s transaction %" PRIu64 " heuristically, although its outcome was %s",
			   word(all->guess.commit), all->guessed_on,
			   all->guess.commit ? "abort" : "commit");
}

/* Compares a decision with the earlier ones, if either is heuristic. Reports once per run. */
static void check_heuristics(struct world *world, process_id id,
			     const struct commitment *commitment, bool commit, bool heuristic)
{
	struct commitments *all = commitments_of(world);
	const struct part_in *other;

	for (ref_t at = commitment->parts; at && !all->damage_reported; at = other->next) {
		other = arena_at(&world->arena, at);
		if (!other->decided || other->commit == commit || !(heuristic || other->by_itself))
			continue;
		check_fact(world, &other->when_decided, "%s transaction %" PRIu64 "%s",
			   word(other->commit), commitment->txn,
			   other->by_itself ? " heuristically" : "");
		check_fact_now(world, id, "%s it%s", word(commit),
			       heuristic ? " heuristically" : "");
		check_report(world, RULE_HEURISTIC_DAMAGE,
			     heuristic ? id : other->when_decided.process,
			     "a heuristic decision must match the transaction's outcome");
		all->damage_reported = true;
	}
}

bool commitment_only_reads(struct world *world, const struct commitment *commitment)
{
	const struct history_record *request = history_invocation(world, commitment->request);
	const struct app *app = world->groups[world->group_count - 1].app;

	return request && history_operation(app, request->operation)->reads;
}

static void check_one_decision(struct world *world, process_id id,
			       const struct commitment *commitment, const struct part_in *part,
			       bool commit, bool heuristic)
{
	const bool is_read_only = commitment_reports(world, id, SAW_TXN_VOTED)
					  ? commitment->voted && !commitment->changes
					  : commitment_only_reads(world, commitment);

	if (is_read_only) {
		check_skipped(
			world, JUDGE_ONE_DECISION,
			"all decided transactions were read-only, so either outcome is correct");
		return;
	}
	check_of(world)->checks[JUDGE_ONE_DECISION]++;
	check_heuristics(world, id, commitment, commit, heuristic);
	if (heuristic || !commitment->first_decision)
		return;
	const struct part_in *first = part->decided && !part->by_itself
					      ? part
					      : arena_at(&world->arena, commitment->first_decision);

	if (first->commit != commit)
		decided_otherwise(world, id, commitment->txn, first, commit);
}

void judged_decided(struct world *world, process_id id, uint64_t txn, bool commit, bool by_itself)
{
	struct commitment *commitment = commitment_of(world, txn);
	struct part_in *part = commitment_part(world, commitment, id);

	check_one_decision(world, id, commitment, part, commit, by_itself);
	if (!by_itself && part->by_itself && part->commit != commit)
		guessed_wrong(world, txn, part);
	if (id == commitment->begun_by && (!commitment->told || part->by_itself))
		commitment->told = reporting_event(world);
	if (part->decided && !part->by_itself)
		return;
	if (!part->decided) {
		commitments_of(world)->learned[commit] |=
			part->doubt == DOUBTS && !commitment_is_coordinator(world, commitment, id);
		part->decided_in = reporting_event(world);
		out_of_doubt(world, part, commit);
	}
	if (!commitment->prepared)
		commitment->prepared = reporting_event(world);
	part->decided = true;
	part->commit = commit;
	part->by_itself = by_itself;
	part->when_decided = fact_now(world, id);
	if (by_itself)
		return;
	if (!commitment->first_decision) {
		commitment->first_decision = arena_ref(&world->arena, part);
		if (!commit)
			judge_abort(world, id, commitment);
	}
	if (!commit)
		return;
	check_place(world, commitment->request, commitment->place);
	judge_unanimity(world, id, commitment);
	locks_check_phases(world, id, commitment);
}

uint64_t commitment_place(const struct world *world, process_id id, request_id request,
			  uint32_t event)
{
	uint32_t nearest = UINT32_MAX;
	uint64_t place = 0;

	for (const struct commitment *txn = NULL; (txn = commitment_next(world, request, txn));) {
		const uint32_t distance = txn->told > event ? txn->told - event : event - txn->told;

		if (txn->begun_by != id || !txn->told || !commitment_is_committed(world, txn))
			continue;
		if (distance < nearest) {
			nearest = distance;
			place = txn->place;
		}
	}
	return place;
}

uint64_t commitment_undecided_place(const struct world *world, request_id request)
{
	for (const struct commitment *txn = NULL; (txn = commitment_next(world, request, txn));)
		if (!txn->first_decision && !(txn->who & ~txn->voted))
			return txn->place;
	return 0;
}

void check_blocked(const struct world *world, struct blocked *blocked)
{
	const struct commitments *all = world->check ? check_of(world)->commitments : NULL;

	*blocked = all ? all->blocked : (struct blocked){0};
	for (unsigned id = 0; all && id < world->process_count; id++) {
		blocked->total += all->of[id].doubts * uptime(world, all, (process_id)id) -
				  all->of[id].since;
		blocked->undecided += all->of[id].doubts;
	}
	for (uint32_t i = 0; blocked->undecided && i < all->by_txn.capacity; i++) {
		const ref_t at = all->by_txn.entries[i].value;
		const struct commitment *commitment = at ? arena_at(&world->arena, at) : NULL;

		for (ref_t in = commitment ? commitment->parts : 0; in;) {
			const struct part_in *part = arena_at(&world->arena, in);
			const nanoseconds waited = uptime(world, all, part->process) -
						   part->doubted_from;

			if (part->doubt == DOUBTS && waited > blocked->longest_open)
				blocked->longest_open = waited;
			in = part->next;
		}
	}
}

void check_doubts(const struct world *world, void (*tell)(void *, const struct told_doubt *),
		  void *context)
{
	const struct commitments *all = world->check ? check_of(world)->commitments : NULL;
	const struct commitment *commitment;
	const struct part_in *part;

	for (uint32_t i = 0; all && i < all->by_txn.capacity; i++) {
		ref_t at = all->by_txn.entries[i].value;

		if (!at)
			continue;
		commitment = arena_at(&world->arena, at);
		const struct part_in *first = commitment->first_decision
						      ? arena_at(&world->arena,
								 commitment->first_decision)
						      : NULL;

		for (ref_t in = commitment->parts; in; in = part->next) {
			part = arena_at(&world->arena, in);
			struct told_doubt told = {
				.txn = commitment->txn,
				.coordinator = commitment->place ? commitment->begun_by : -1,
				.voted = part->voted,
				.made = first ? first->when_decided.time : -1,
				.until = part->doubt == DOUBTS ? -1 : part->doubted_until,
				.doubt = (enum txn_doubt)part->doubt,
			};

			if (part->doubt)
				tell(context, &told);
		}
	}
}

/* ---- Crashes --------------------------------------------------------------------------------- */

void commitment_crashed(struct world *world, process_id id)
{
	struct commitments *all = check_of(world)->commitments;

	if (!all || all->of[id].down)
		return;
	locks_crashed(world, id);
	all->of[id].incarnation++;
	all->of[id].down = true;
	all->of[id].stopped = world->now;
}

void commitment_booted(struct world *world, process_id id)
{
	struct commitments *all = check_of(world)->commitments;

	if (!all || !all->of[id].down)
		return;
	if (!world_protocol(world, id)->shards)
		all->of[id].missed += world->now - all->of[id].stopped;
	all->of[id].down = false;
}

/* ---- The digest for exploration: see shadow_digest.h ----------------------------------------- */

/* Returns the participants whose last lock followed the first unlock of `part`. */
static uint64_t locked_later(const struct world *world, const struct commitment *commitment,
			     const struct part_in *part)
{
	const struct part_in *other;
	uint64_t set = 0;

	for (ref_t at = commitment->parts; at && part->first_unlock.order; at = other->next) {
		other = arena_at(&world->arena, at);
		if (other->last_lock.order > part->first_unlock.order)
			set |= (uint64_t)1 << other->process;
	}
	return set;
}

/* Returns 0 if there was no such step, 1 if the node has crashed since, and 2 otherwise. */
static uint64_t step_age(bool happened, uint32_t then, uint32_t now)
{
	return happened ? 1U + (then == now) : 0;
}

static uint64_t transaction_digest(const struct world *world, const struct commitment *commitment)
{
	const struct commitments *all = check_of(world)->commitments;
	const struct part_in *part = arena_at(&world->arena, commitment->first_decision);
	uint64_t digest = DIGEST_OF(commitment->txn, commitment->who, commitment->voted,
				    commitment->changes,
				    commitment->first_decision ? 2U + part->commit
							       : commitment->alarms == alarms(world));

	for (ref_t at = commitment->parts; at; at = part->next) {
		part = arena_at(&world->arena, at);
		uint32_t now = all->of[part->process].incarnation;

		if (part->vote || part->decided || part->first_unlock.order || part->last_lock.order)
			digest += DIGEST_OF(
				part->process, part->vote, part->decided, part->commit,
				part->by_itself, step_age(part->vote, part->vote_incarnation, now),
				step_age(part->first_unlock.order, part->first_unlock.incarnation, now),
				step_age(part->last_lock.order, part->last_lock.incarnation, now),
				locked_later(world, commitment, part));
	}
	return digest_mix(digest, 0);
}

uint64_t commitment_shadow_digest(const struct world *world)
{
	const struct commitments *all = check_of(world)->commitments;
	uint64_t digest = all && all->damage_reported;

	for (uint32_t i = 0; all && i < all->by_txn.capacity; i++)
		if (all->by_txn.entries[i].value)
			digest += transaction_digest(
				world, arena_at(&world->arena, all->by_txn.entries[i].value));
	if (!protocol_observes(world->groups[0].protocol, SAW_LOCKED) && !all)
		return digest;
	for (unsigned id = 0; id < world->process_count; id++)
		digest = DIGEST_OF(digest, all ? locks_shadow_digest(world, all->of[id].locks) : 0,
				   world->processes[id].crashes != 0);
	return digest;
}
