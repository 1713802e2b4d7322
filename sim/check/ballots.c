/*
 * Agreement by ballots: for each slot a value is chosen when a quorum has accepted it in one
 * ballot.
 *
 * Invariant: the ledger knows of each slot who has promised and accepted what, on his disk and for
 * ever; so what is chosen is known here before anybody says it. What is held to it is what Lamport
 * proves (Paxos Made Simple, ACM SIGACT News 32(4) 2001: P1a, P2b, P2c), under the names of his
 * specification: one value per ballot, and a value that shows that it is safe.
 *
 * A slot is whatever its protocol numbers so: the positions of a log, or instances with any names.
 */
#include "sim/check/ballots.h"
#include "sim/check/promises/surviving_promises.h"
#include "sim/check/shadow_digest.h"

#include <inttypes.h>

/* ---- What is known of a slot ----------------------------------------------------------------- */

/* A promise for many slots at once, as a new leader asks for it. */
struct range {
	uint64_t first, last;
	struct promise promise;
	ref_t next;
};

struct slot *ballots_slot(struct world *world, struct ledger *ledger, uint64_t number)
{
	ref_t known = ref_map_get(&ledger->slots, number);

	if (known)
		return arena_at(&world->arena, known);
	struct slot *slot = arena_bump(&world->arena,
				       sizeof(*slot) + ledger->members * sizeof(struct acceptor));

	slot->number = number;
	ref_map_put(&world->arena, &ledger->slots, number, arena_ref(&world->arena, slot));
	return slot;
}

/* The ballot of that number, made where it is new: then `made`. */
static struct ballot *ballot_of_slot(struct world *world, struct slot *slot, uint64_t number,
				     bool *made)
{
	ref_t *at = &slot->ballots;

	while (*at && ballot_at(world, *at)->number > number)
		at = &ballot_at(world, *at)->lower;
	*made = !*at || ballot_at(world, *at)->number != number;
	if (*made) {
		struct ballot *ballot = arena_bump(&world->arena, sizeof(*ballot));

		ballot->number = number;
		ballot->lower = *at;
		*at = arena_ref(&world->arena, ballot);
	}
	return ballot_at(world, *at);
}

/* ---- Promises -------------------------------------------------------------------------------- */

/* The node's highest promise for a range that overlaps the slots from `first` to `last`. */
static struct promise range_bound(const struct world *world, const struct judged *judged,
				  uint64_t first, uint64_t last)
{
	struct promise highest = {0};

	for (ref_t at = judged->promises; at;) {
		const struct range *range = arena_at(&world->arena, at);

		if (range->promise.ballot > highest.ballot && last >= range->first &&
		    first <= range->last)
			highest = range->promise;
		at = range->next;
	}
	return highest;
}

/* Returns a slot in the range in which the node is bound to a ballot above `ballot`, or NULL. */
static struct slot *slot_bound_above(const struct world *world, const struct judged *judged,
				     uint64_t first, uint64_t last, uint64_t ballot)
{
	const struct ref_map *slots = &group_ledger(world, judged->ledger)->slots;
	bool narrow = last - first < slots->capacity; /* else scanning the map is cheaper */
	uint64_t count = narrow ? last - first + 1 : slots->capacity;

	if (likely(ballot >= judged->highest_ballot))
		return NULL;
	for (uint64_t i = 0; i < count; i++) {
		ref_t ref = narrow ? ref_map_get(slots, first + i) : slots->entries[i].value;
		struct slot *slot = arena_at(&world->arena, ref);

		if (ref && slot->number >= first && slot->number <= last &&
		    acceptor_of(world, slot, judged->id)->bound.ballot > ballot)
			return slot;
	}
	return NULL;
}

/* What the new one says as well is forgotten: so there are few. */
static void promise_range(struct world *world, struct judged *judged, uint64_t first, uint64_t last,
			  struct promise promise)
{
	ref_t *at = &judged->promises;

	while (*at) {
		struct range *range = arena_at(&world->arena, *at);

		if (range->first >= first && range->last <= last &&
		    range->promise.ballot <= promise.ballot)
			*at = range->next;
		else
			at = &range->next;
	}
	struct range *range = arena_bump(&world->arena, sizeof(*range));

	*range = (struct range){first, last, promise, 0};
	*at = arena_ref(&world->arena, range);
}

static void keeps_promise(struct world *world, const struct judged *judged, uint64_t first,
			  uint64_t last, uint64_t ballot, const char *did)
{
	struct promise range = range_bound(world, judged, first, last);
	struct slot *slot = slot_bound_above(world, judged, first, last, ballot);

	check_of(world)->checks[JUDGE_BALLOT_PROMISE]++;
	if (likely(!slot && ballot >= range.ballot))
		return;
	if (slot) {
		const struct acceptor *acceptor = acceptor_of(world, slot, judged->id);

		check_fact(world, &acceptor->bound.fact, "%s ballot %" PRIu64 " for slot %" PRIu64,
			   acceptor->prepared < acceptor->bound.ballot ? "accepted" : "promised",
			   acceptor->bound.ballot, slot->number);
	} else {
		check_fact(world, &range.fact, "promised ballot %" PRIu64 " for %s %" PRIu64,
			   range.ballot, first == last ? "slot" : "slots at or after", first);
	}
	check_fact_now(world, judged->id, "%s ballot %" PRIu64, did, ballot);
	check_report(world, RULE_PROMISE_BROKEN, judged->id,
		     "an acceptor must reject ballots below one that it has promised or accepted");
}

/* Promising or accepting a ballot binds the node not to take part in a lower one. */
static struct acceptor *bind_to_ballot(struct world *world, struct judged *judged,
				       struct slot *slot, uint64_t ballot)
{
	struct acceptor *acceptor = acceptor_of(world, slot, judged->id);

	if (ballot > acceptor->bound.ballot)
		acceptor->bound = (struct promise){ballot, fact_now(world, judged->id)};
	if (ballot > judged->highest_ballot)
		judged->highest_ballot = ballot;
	return acceptor;
}

bool ballots_is_bound(const struct world *world, const struct judged *judged, uint64_t first,
		      uint64_t last, uint64_t ballot)
{
	return !ballot || range_bound(world, judged, first, last).ballot >= ballot ||
	       slot_bound_above(world, judged, first, last, ballot - 1);
}

/* A repeated promise needs no write if the node is already bound to that ballot. */
static void check_repeated_promise(struct world *world, const struct judged *judged, uint64_t first,
				   uint64_t last, uint64_t ballot)
{
	if (ballots_is_bound(world, judged, first, last, ballot))
		return;
	check_fact_now(world, judged->id, "promised ballot %" PRIu64 FAILED_WRITE, ballot);
	failed_writes_report(world, judged->id);
}

void judged_promised(struct world *world, struct judged *judged, uint64_t first, uint64_t last,
		     uint64_t ballot)
{
	if (unlikely(judged->repeats_withdrawn))
		check_repeated_promise(world, judged, first, last, ballot);
	keeps_promise(world, judged, first, last, ballot, "promised");
	if (first != last) {
		promise_range(world, judged, first, last,
			      (struct promise){ballot, fact_now(world, judged->id)});
		return;
	}
	struct slot *slot = ballots_slot(world, group_ledger(world, judged->ledger), first);
	struct acceptor *acceptor = bind_to_ballot(world, judged, slot, ballot);

	if (ballot > acceptor->prepared)
		acceptor->prepared = ballot;
}

uint64_t ballots_promised_by(const struct world *world, const struct judged *judged,
			     struct slot *slot, uint64_t ballot)
{
	const struct group *group = &world->groups[judged->ledger->group];
	uint64_t members = world->faulty & world_members(world, judged->ledger->group);

	if (unlikely(check_of(world)->surviving_promises != NULL))
		members |= surviving_promisers(world, slot->number, ballot) &
			   world_members(world, judged->ledger->group);
	for (unsigned i = 0; i < group->count; i++) {
		process_id member = (process_id)(group->first + i);

		if (acceptor_of(world, slot, member)->prepared >= ballot ||
		    range_bound(world, judged_of(world, member), slot->number, slot->number)
				    .ballot >= ballot)
			members |= (uint64_t)1 << member;
	}
	return members;
}

struct slot *ballots_note_vote(struct world *world, struct judged *judged, uint64_t number,
			       uint64_t ballot)
{
	struct slot *slot = ballots_slot(world, group_ledger(world, judged->ledger), number);

	keeps_promise(world, judged, number, number, ballot, "accepted");
	bind_to_ballot(world, judged, slot, ballot);
	return slot;
}

/* ---- Values ---------------------------------------------------------------------------------- */

/* The ballot, which has this value, or else whoever gives it another one is convicted. */
static struct ballot *one_value(struct world *world, const struct judged *judged, struct slot *slot,
				uint64_t number, uint64_t digest, const char *did)
{
	bool made;
	struct ballot *ballot = ballot_of_slot(world, slot, number, &made);

	check_of(world)->checks[JUDGE_ONE_VALUE_PER_BALLOT]++;
	if (made) {
		ballot->digest = digest;
		ballot->first = fact_now(world, judged->id);
	}
	if (likely(ballot->digest == digest))
		return ballot;
	check_fact(world, &ballot->first, "used one value in ballot %" PRIu64 " of slot %" PRIu64,
		   number, slot->number);
	check_fact_value(world, ballot->digest);
	check_fact_now(world, judged->id, "%s a different value in that ballot", did);
	check_fact_value(world, digest);
	check_report(world, RULE_TWO_VALUES_IN_BALLOT, judged->id,
		     "a ballot must have at most one value");
	return ballot;
}

/*
 * P2c: of some quorum all have promised this ballot, and the highest below it that any of them has
 * accepted has this value, or there is none. Who has kept his promise accepts nothing more below
 * it, so that this can be asked at any time. `against`: the highest that has another value.
 *
 * Whether anybody accepted the one that has this value is not asked. It was safe there, and nothing
 * was chosen since; and where somebody crashed before his disk had all of his vote, it may tell of
 * it or not.
 */
static bool shows_safe(const struct world *world, const struct judged *judged, struct slot *slot,
		       const struct ballot *ballot, uint64_t quorum, const struct ballot **against)
{
	*against = NULL;
	for (ref_t at = ballot->lower;
	     at && ledger_is_quorum(world, judged->ledger, slot->number, PHASE_1, quorum);) {
		const struct ballot *lower = ballot_at(world, at);

		if (lower->digest == ballot->digest)
			return true;
		if ((quorum & lower->acceptors) && !*against)
			*against = lower;
		quorum &= ~lower->acceptors;
		at = lower->lower;
	}
	return ledger_is_quorum(world, judged->ledger, slot->number, PHASE_1, quorum);
}

/* A proposal of the chosen value needs no phase 1: every higher ballot must have that value. */
static bool repeats_chosen(const struct world *world, const struct slot *slot,
			   const struct ballot *proposed)
{
	const struct ballot *chosen = slot->chosen ? ballot_at(world, slot->chosen) : NULL;

	return chosen && chosen->number < proposed->number && chosen->digest == proposed->digest;
}

static void report_unsafe(struct world *world, const struct judged *judged, const struct slot *slot,
			  const struct ballot *proposed, const struct ballot *rival)
{
	check_fact(world, &rival->first, "used one value in ballot %" PRIu64 " of slot %" PRIu64,
		   rival->number, slot->number);
	check_fact_value(world, rival->digest);
	check_fact_now(world, judged->id,
		       "proposed a different value in ballot %" PRIu64 " of slot %" PRIu64,
		       proposed->number, slot->number);
	check_fact_value(world, proposed->digest);
	check_report(world, RULE_UNSAFE_PROPOSAL, judged->id,
		     "a proposer must adopt a value that a lower ballot may choose");
}

void judged_proposed(struct world *world, struct judged *judged, uint64_t number, uint64_t ballot,
		     uint64_t base, uint64_t digest)
{
	struct slot *slot = ballots_slot(world, group_ledger(world, judged->ledger), number);
	struct ballot *proposed = one_value(world, judged, slot, ballot, digest, "proposed");
	enum ballot_rules rules = ballot_rules_of(world, judged);
	const struct ballot *against = NULL;
	char names[SET_TEXT_MAX];

	if (unlikely(rules == BALLOTS_REWRITABLE))
		rewritable_note_proposal(world, judged, slot, proposed, base);
	if (!judged->ledger->tells_ballots) {
		check_skipped(
			world, JUDGE_SHOWS_SAFE,
			"the protocol must declare SAW_PROMISED, SAW_PROPOSED and SAW_ACCEPTED");
		return;
	}
	check_of(world)->checks[JUDGE_SHOWS_SAFE]++;
	if (unlikely(rules == BALLOTS_FAST)) {
		fast_check_safe(world, judged, slot, proposed, "proposed");
		return;
	}
	uint64_t promised_by = ballots_promised_by(world, judged, slot, ballot);

	if (unlikely(rules == BALLOTS_PREACCEPT) &&
	    ledger_is_quorum(world, judged->ledger, number, PHASE_1, promised_by) &&
	    !fast_check_slow_path(world, judged, slot, proposed))
		return;
	if (likely(rules != BALLOTS_REWRITABLE &&
		   shows_safe(world, judged, slot, proposed, promised_by, &against)))
		return;
	if (rules == BALLOTS_CLASSIC && repeats_chosen(world, slot, proposed))
		return;
	if (!ledger_is_quorum(world, judged->ledger, number, PHASE_1, promised_by)) {
		check_fact_now(world, judged->id,
			       "proposed in ballot %" PRIu64 " of slot %" PRIu64 ", promised by %s",
			       ballot, number, set_text(promised_by, names));
		voters_explain_shortfall(world, judged->ledger,
					 ledger_voters(world, judged->ledger, number), PHASE_1,
					 promised_by);
		check_report(world, RULE_PROPOSED_WITHOUT_QUORUM, judged->id,
			     "a proposer must wait for promises from a quorum");
		return;
	}
	if (rules == BALLOTS_REWRITABLE) {
		rewritable_check_base(world, judged, slot, proposed, promised_by);
		return;
	}
	/*
	 * P2c is sufficient, but agreement needs only that no lower ballot can choose another
	 * value. A leader that adopts a whole log drops the votes beyond its end. That is safe: an
	 * earlier phase 1 found a quorum without those votes, and its promises still block their
	 * ballot. The present promises block the lower ballots that have no value yet.
	 */
	if (rules == BALLOTS_CLASSIC)
		against = ballots_find_rival(world, judged, slot, proposed, false);
	if (against)
		report_unsafe(world, judged, slot, proposed, against);
}

/* ---- What is chosen -------------------------------------------------------------------------- */

static void one_chosen(struct world *world, const struct judged *judged, struct slot *slot,
		       uint64_t digest)
{
	check_of(world)->checks[JUDGE_AGREEMENT]++;
	if (likely(ballot_at(world, slot->chosen)->digest == digest))
		return;
	check_fact(world, &slot->chosen_at,
		   "caused the value of ballot %" PRIu64 " to be chosen in slot %" PRIu64,
		   ballot_at(world, slot->chosen)->number, slot->number);
	check_fact_value(world, ballot_at(world, slot->chosen)->digest);
	check_fact_now(world, judged->id, "caused a different value to be chosen");
	check_fact_value(world, digest);
	check_report(world, RULE_TWO_VALUES_CHOSEN, judged->id,
		     "at most one value may be chosen in a slot");
}

void ballots_note_chosen(struct world *world, const struct judged *judged, struct slot *slot,
			 struct ballot *ballot, uint64_t digest)
{
	if (!slot->chosen) {
		slot->chosen = arena_ref(&world->arena, ballot);
		slot->chosen_at = fact_now(world, judged->id);
	}
	one_chosen(world, judged, slot, digest);
}

void judged_accepted(struct world *world, struct judged *judged, uint64_t number, uint64_t ballot,
		     uint64_t digest)
{
	struct slot *slot = ballots_note_vote(world, judged, number, ballot);
	struct ballot *accepted = one_value(world, judged, slot, ballot, digest, "accepted");

	if (unlikely(judged->repeats_withdrawn) && !(accepted->acceptors >> judged->id & 1)) {
		check_fact_now(world, judged->id,
			       "accepted ballot %" PRIu64 " of slot %" PRIu64 FAILED_WRITE, ballot,
			       number);
		failed_writes_report(world, judged->id);
	}
	accepted->acceptors |= (uint64_t)1 << judged->id;
	if (!ledger_is_quorum(world, judged->ledger, number, PHASE_2, accepted->acceptors))
		return;
	if (unlikely(ballot_rules_of(world, judged) == BALLOTS_REWRITABLE))
		rewritable_note_chosen(world, judged, slot, accepted);
	else
		ballots_note_chosen(world, judged, slot, accepted, digest);
}

/* Can the checker tell when a value is chosen? If a protocol needs all members, the scenario's
 * quorum describes its participants, and its acceptors may be any subset (Paxos Commit). */
static bool knows_quorums(const struct world *world, const struct judged *judged)
{
	return judged->ledger->tells_ballots ||
	       (judged->ledger->tells_accepts &&
		!world_protocol(world, judged->id)->needs_all_members);
}

/* Has a quorum accepted the ballot, including the votes that survived a crash unobserved? */
static bool is_on_quorum(const struct world *world, const struct judged *judged,
			 const struct slot *slot, const struct ballot *ballot)
{
	return ledger_is_quorum(world, judged->ledger, slot->number, PHASE_2, ballot->acceptors) ||
	       ledger_is_quorum(world, judged->ledger, slot->number, PHASE_2,
				ballot->acceptors | world->faulty |
					surviving_nodes(world, SAW_ACCEPTED, slot->number,
							ballot->number, ballot->digest));
}

static void report_no_quorum(struct world *world, const struct judged *judged,
			     const struct slot *slot, const struct ballot *called, uint64_t digest)
{
	char names[SET_TEXT_MAX];

	check_fact_now(world, judged->id,
		       "reported a value as chosen in slot %" PRIu64
		       ", accepted by %s in ballot %" PRIu64,
		       slot->number, set_text(called->acceptors, names), called->number);
	voters_explain_shortfall(world, judged->ledger,
				 ledger_voters(world, judged->ledger, slot->number), PHASE_2,
				 called->acceptors);
	check_fact_value(world, digest);
	check_report(world, RULE_CHOSEN_WITHOUT_QUORUM, judged->id,
		     "a value is chosen only after a quorum has accepted it in one ballot");
}

/* A rewritable slot chooses many values, so each ballot needs its own quorum. */
static void chose_again(struct world *world, const struct judged *judged, struct slot *slot,
			uint64_t ballot, uint64_t digest)
{
	struct ballot *called = one_value(world, judged, slot, ballot, digest, "chose");

	if (!knows_quorums(world, judged) || is_on_quorum(world, judged, slot, called))
		rewritable_note_chosen(world, judged, slot, called);
	else
		report_no_quorum(world, judged, slot, called, digest);
}

/* A value that a node reports as chosen must be the one that a quorum accepted. */
void judged_chose(struct world *world, struct judged *judged, uint64_t number, uint64_t ballot,
		  uint64_t digest)
{
	struct slot *slot = ballots_slot(world, group_ledger(world, judged->ledger), number);
	bool made;

	if (unlikely(ballot_rules_of(world, judged) == BALLOTS_REWRITABLE)) {
		chose_again(world, judged, slot, ballot, digest);
		return;
	}
	if (slot->chosen) {
		one_chosen(world, judged, slot, digest);
		return;
	}
	for (ref_t at = slot->ballots; at; at = ballot_at(world, at)->lower)
		if (knows_quorums(world, judged) && ballot_at(world, at)->digest == digest &&
		    is_on_quorum(world, judged, slot, ballot_at(world, at))) {
			ballots_note_chosen(world, judged, slot, ballot_at(world, at), digest);
			return;
		}
	if (slot->fast_votes && fast_check_commit(world, judged, slot, ballot, digest))
		return;
	struct ballot *called = ballot_of_slot(world, slot, ballot, &made);

	if (made) {
		called->digest = digest;
		called->first = fact_now(world, judged->id);
	}
	if (knows_quorums(world, judged) && !is_on_quorum(world, judged, slot, called))
		report_no_quorum(world, judged, slot, called, digest);
	else
		ballots_note_chosen(world, judged, slot, called, digest);
}

/* ---- The digest for exploration: see shadow_digest.h ----------------------------------------- */

static uint64_t ballot_list_digest(const struct world *world, ref_t at)
{
	uint64_t digest = 0;

	for (; at; at = ballot_at(world, at)->lower) {
		const struct ballot *ballot = ballot_at(world, at);

		digest += DIGEST_OF(ballot->number, ballot->digest, ballot->acceptors, ballot->base,
				    ballot->has_base, ballot->took_effect);
	}
	return digest;
}

static uint64_t slot_digest(const struct world *world, const struct ledger *ledger,
			    const struct slot *slot)
{
	bool classic = world->groups[ledger->group].protocol->ballots == BALLOTS_CLASSIC;
	uint64_t digest = DIGEST_OF(slot->number, ballot_list_digest(world, slot->ballots),
				    ballot_list_digest(world, slot->fast_votes));

	if (slot->chosen)
		digest = DIGEST_OF(digest, ballot_at(world, slot->chosen)->digest,
				   classic ? 0 : ballot_at(world, slot->chosen)->number);
	for (unsigned i = 0; i < ledger->members; i++)
		digest = digest_mix(digest_mix(digest, slot->acceptors[i].bound.ballot),
				    slot->acceptors[i].prepared);
	return digest;
}

uint64_t ballots_shadow_digest(const struct world *world, const struct ledger *ledger)
{
	const struct range *range;
	uint64_t digest = 0;

	for (uint32_t i = 0; i < ledger->slots.capacity; i++)
		if (ledger->slots.entries[i].value)
			digest += slot_digest(world, ledger,
					      arena_at(&world->arena, ledger->slots.entries[i].value));
	for (unsigned id = 0; id < world->process_count; id++)
		for (ref_t at = judged_of(world, (process_id)id)->promises; at; at = range->next) {
			range = arena_at(&world->arena, at);
			digest += DIGEST_OF(id, range->first, range->last, range->promise.ballot);
		}
	return digest;
}
