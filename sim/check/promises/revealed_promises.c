/*
 * See revealed_promises.h.
 *
 * Equal numbers are not enough to relate a message to a promise. A Promise(slot, ballot) may leave
 * after its own sync, while the acceptance of that slot and ballot is pending. So the checker
 * infers each type's meaning from its first messages: a reading of the fields remains only if every
 * one of them matched a promise that its sender had reported. The first Promise of a run precedes
 * every acceptance, which rules that reading out.
 *
 * Invariant: a message is reported only if all remaining readings of the most specific kind refer
 * to a write that is not durable.
 */
#include "sim/check/promises/revealed_promises.h"

#include "sim/check/ballots.h"
#include "sim/check/commitment.h"
#include "sim/check/promises/settled_promises.h"
#include "sim/world/disk/held.h"
#include "sim/world/guard/contract.h"
#include "sim/world/trace/decode.h"

enum { NUMBERS_MAX = 8, LEARNING_MESSAGES = 32 };

/* An acceptance implies a promise, and a decision follows a vote, so the order matters. */
enum reading_kind {
	READS_ACCEPTANCE,   /* A slot and a ballot. */
	READS_SLOT_PROMISE, /* A slot and a ballot. */
	READS_RANGE_PROMISE,
	READS_DECISION,
	READS_TXN_VOTE,
	READS_VOTE, /* A term. The recipient is the candidate. */
	READING_KINDS
};

/* Bit NUMBERS_MAX * i + j takes the subject from number i, and the ballot from number j. A kind
 * with one argument has i = j. */
struct message_meaning {
	uint64_t readings[READING_KINDS];
	unsigned messages;
	bool announces; /* It has told a commit to an undecided node, so it is no acknowledgement.
			 */
};

struct announcement {
	struct world *world;
	const struct process *sender;
	process_id recipient;
	uint64_t numbers[NUMBERS_MAX];
	unsigned count;
	unsigned ballots; /* The set of numbers that the type declares as a term or a ballot. */
	bool has_flag;    /* A flag is set. A grant and a denial differ in this. */
};

/* What a reading refers to. */
struct referent {
	bool is_reported;
	ticket_t write; /* 0 if it needs no pending write. */
};

static void read_numbers(struct announcement *to, const struct env_message *message)
{
	const struct field *field = to->sender->protocol->messages[message->type].fields;

	for (; field && field->name && to->count < NUMBERS_MAX; field++) {
		const uint64_t value = decode_field(field, message->body);

		if (field->kind == FIELD_FLAG)
			to->has_flag |= value != 0;
		if (field->kind == FIELD_TERM || field->kind == FIELD_BALLOT)
			to->ballots |= 1U << to->count;
		else if (field->kind != FIELD_NUMBER && field->kind != FIELD_REQUEST)
			continue;
		to->numbers[to->count++] = value;
	}
}

/* ---- The promise that one reading refers to -------------------------------------------------- */

#define ANY_ARGUMENT UINT64_MAX

static struct referent find_held(const struct announcement *at, enum observation what, uint64_t a,
				 uint64_t b)
{
	const process_id id = at->sender->id;

	for (const struct held *it = NULL; (it = held_next_about(at->world, at->sender, a, it));) {
		if (it->what != what || (b != ANY_ARGUMENT && it->b != b))
			continue;
		const bool is_abort = what == SAW_TXN_DECIDED && !it->b;
		const bool needs_write = !is_abort &&
					 (it->is_bound || !promise_is_settled(at->world, id, what,
									      a, it->b, it->c));

		return (struct referent){true, needs_write ? it->first : 0};
	}
	return (struct referent){0};
}

/* `slot` is ANY_ARGUMENT for a promise that covers several slots. */
static struct referent find_promise(const struct announcement *at, uint64_t slot, uint64_t ballot)
{
	const struct judged *node = judged_of(at->world, at->sender->id);
	const struct held *it;

	for (ref_t ref = at->sender->held_first; ref; ref = it->next) {
		it = arena_at(&at->world->arena, ref);
		if (it->message || it->what != SAW_PROMISED || it->c != ballot ||
		    (slot == ANY_ARGUMENT ? it->a == it->b : slot < it->a || slot > it->b))
			continue;
		const uint64_t covered = slot == ANY_ARGUMENT ? it->b : slot;
		/* Without a slot, the message may also acknowledge earlier acceptances. */
		const bool is_settled = !it->is_bound &&
					((slot == ANY_ARGUMENT && node->highest_ballot >= ballot) ||
					 promise_is_settled(at->world, node->id, SAW_PROMISED,
							    covered, covered, ballot));

		return (struct referent){true, is_settled ? 0 : it->first};
	}
	return (struct referent){
		.is_reported = ballot && ballot <= at->sender->ballot &&
			       (slot == ANY_ARGUMENT ||
				ballots_is_bound(at->world, node, slot, slot, ballot))};
}

static const struct commitment *find_commitment(const struct announcement *at, uint64_t txn)
{
	const struct commitments *all = check_of(at->world)->commitments;
	const ref_t known = all ? ref_map_get(&all->by_txn, txn) : 0;

	return known ? arena_at(&at->world->arena, known) : NULL;
}

/* Unlike commitment_part(), it creates no record. */
static const struct part_in *find_part(const struct announcement *at, uint64_t txn, process_id id)
{
	static const struct part_in none;
	const struct commitment *commitment = find_commitment(at, txn);
	const struct part_in *part;

	for (ref_t ref = commitment ? commitment->parts : 0; ref; ref = part->next) {
		part = arena_at(&at->world->arena, ref);
		if (part->process == id)
			return part;
	}
	return &none;
}

static struct referent find_referent(const struct announcement *at, enum reading_kind kind,
				     uint64_t subject, uint64_t ballot)
{
	struct world *world = at->world;
	const process_id id = at->sender->id;
	struct referent found;

	switch (kind) {
	case READS_SLOT_PROMISE: return find_promise(at, subject, ballot);
	case READS_RANGE_PROMISE: return find_promise(at, ANY_ARGUMENT, ballot);
	case READS_ACCEPTANCE:
		found = find_held(at, SAW_ACCEPTED, subject, ballot);
		found.is_reported = found.is_reported ||
				    promise_is_settled(world, id, SAW_ACCEPTED, subject, ballot, 0);
		return found;
	case READS_DECISION:
		found = find_held(at, SAW_TXN_DECIDED, subject, ANY_ARGUMENT);
		found.is_reported |= find_part(at, subject, id)->decided;
		return found;
	case READS_TXN_VOTE:
		found = find_held(at, SAW_TXN_VOTED, subject, ANY_ARGUMENT);
		found.is_reported |= find_part(at, subject, id)->vote != 0;
		/* After an abort, the message may be a No, which does not need the Yes's write. */
		if (find_held(at, SAW_TXN_DECIDED, subject, false).is_reported)
			found.write = 0;
		return found;
	default:
		found = find_held(at, SAW_VOTED, subject, at->recipient);
		found.is_reported |= election_has_voted(world, judged_of(world, id), subject,
							at->recipient);
		return found;
	}
}

/* ---- The meaning of a type ------------------------------------------------------------------- */

static uint64_t possible_readings(const struct announcement *at, enum reading_kind kind)
{
	const bool has_slot = kind == READS_ACCEPTANCE || kind == READS_SLOT_PROMISE;
	const bool has_ballot = kind != READS_DECISION && kind != READS_TXN_VOTE;
	uint64_t readings = 0;

	for (unsigned i = 0; i < at->count; i++)
		for (unsigned j = 0; j < at->count; j++)
			if ((i != j) == has_slot &&
			    (!has_ballot || !at->ballots || at->ballots >> j & 1))
				readings |= UINT64_C(1) << (NUMBERS_MAX * i + j);
	return readings;
}

static struct referent referent_of(const struct announcement *at, enum reading_kind kind,
				   unsigned reading)
{
	return find_referent(at, kind, at->numbers[reading / NUMBERS_MAX],
			     at->numbers[reading % NUMBERS_MAX]);
}

static void learn(struct message_meaning *meaning, const struct announcement *at)
{
	for (enum reading_kind kind = 0; kind < READING_KINDS; kind++) {
		if (!meaning->messages)
			meaning->readings[kind] = possible_readings(at, kind);
		for (uint64_t left = meaning->readings[kind]; left; left &= left - 1)
			if (!referent_of(at, kind, lowest_bit(left)).is_reported)
				meaning->readings[kind] &= ~(left & -left);
	}
	meaning->messages++;
}

/* A participant may pass on a commit before its own record is durable, as in cooperative
 * termination. Only its acknowledgement lets the coordinator forget the outcome. */
static bool relays_decision(struct message_meaning *meaning, const struct announcement *at)
{
	const uint64_t txn =
		at->numbers[lowest_bit(meaning->readings[READS_DECISION]) / NUMBERS_MAX];
	const struct commitment *commitment = find_commitment(at, txn);
	const process_id id = at->sender->id;

	if (!meaning->announces && at->recipient != id &&
	    !find_part(at, txn, at->recipient)->decided)
		meaning->announces = find_part(at, txn, id)->commit ||
				     find_held(at, SAW_TXN_DECIDED, txn, true).is_reported;
	return meaning->announces && commitment &&
	       !commitment_is_coordinator(at->world, commitment, id);
}

/* A message that matches a promise may really announce the later step, if that is never reported.
 */
static bool may_mean_unreported(const struct announcement *at, enum reading_kind kind)
{
	if (kind == READS_SLOT_PROMISE || kind == READS_RANGE_PROMISE)
		return !protocol_observes(at->sender->protocol, SAW_ACCEPTED);
	return kind == READS_TXN_VOTE && !protocol_observes(at->sender->protocol, SAW_TXN_DECIDED);
}

ticket_t revealed_promise_write(struct world *world, process_id id,
				const struct env_message *message)
{
	struct announcement at = {.world = world,
				  .sender = world_process(world, id),
				  .recipient = (process_id)message->to};
	enum reading_kind kind = 0;
	ticket_t write = UINT64_MAX;

	if (world->faulty >> id & 1)
		return 0;
	read_numbers(&at, message);
	struct message_meaning *meaning = monitor_record(
		world, &check_of(world)->message_meanings,
		(uint64_t)at.sender->group << 24 | (uint64_t)at.sender->version << 16 |
			(uint64_t)message->type << 8 | at.has_flag,
		sizeof(*meaning));

	if (meaning->messages < LEARNING_MESSAGES)
		learn(meaning, &at);
	while (kind < READING_KINDS && !meaning->readings[kind])
		kind++;
	if (kind == READS_DECISION && relays_decision(meaning, &at))
		return 0;
	if (kind == READING_KINDS || !at.sender->held_first || may_mean_unreported(&at, kind))
		return 0;
	for (uint64_t left = meaning->readings[kind]; left && write; left &= left - 1) {
		const ticket_t own = referent_of(&at, kind, lowest_bit(left)).write;

		write = own < write ? own : write;
	}
	return write;
}
