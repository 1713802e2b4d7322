/*
 * Append-only logs, as jepsen.tests.kafka checks them for Maelstrom: without transactions or
 * subscriptions. The anomalies have Jepsen's names. There are four differences:
 *
 * - A polled message that no client had sent is a violation. Jepsen throws an exception.
 * - A failed poll may have advanced its client, so the next poll may skip messages.
 * - A message is `unseen` only if a poll after the last send should have returned it.
 * - After an assignment to offset 0, a poll must not skip the first messages of a log.
 */
#include "sim/histories/workloads/kafka.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"

/* An entry, and the operation that it belongs to. */
struct sighting {
	const struct recorded_call *call; /* NULL if there is none. */
	struct kafka_entry entry;
};

/* One process's view of one key. Both counters are those of the process when the key was used. */
struct position {
	struct sighting sent, polled;
	uint32_t assignment, failed_polls;
	bool rewound; /* The process was assigned to offset 0. */
};

struct process {
	uint32_t assignment, failed_polls;  /* They count these operations. */
	const struct recorded_call *assign; /* The current one, or NULL. */
	const struct recorded_call *last_poll;
};

struct key {
	struct sighting highest_polled;
	const struct recorded_call *exhausted_by; /* A late poll returned nothing for this key. */
};

struct kafka_check {
	struct workload_check *check;
	struct kafka_log log;
	struct sighting *by_slot, *by_message; /* The first sighting of each. */
	struct key *keys;
	struct names process_numbers, position_numbers;
	struct process *processes;
	struct position *positions;
	bool lacks_final_polls; /* The test ended early, so a later poll might return any message.
				 */
};

static const struct kafka_slot *slot_of(const struct kafka_check *kafka, struct sighting sighting)
{
	return &kafka->log.slots[sighting.entry.slot];
}

static struct workload_text key_text(const struct kafka_check *kafka, uint32_t key)
{
	return workload_text_of(&kafka->log.keys.data[key - 1]);
}

static struct workload_text message_text(const struct kafka_check *kafka, uint32_t message)
{
	return workload_text_of(kafka->log.messages[message].value);
}

/* ---- Offsets and messages -------------------------------------------------------------------- */

/* Each offset has one message, and each message one offset, unless clients sent it repeatedly. */
static void check_placement(struct kafka_check *kafka, struct sighting now)
{
	struct sighting *in_slot = &kafka->by_slot[now.entry.slot];
	struct sighting *of_message = &kafka->by_message[now.entry.message];
	struct workload_violation *violation;

	if (!in_slot->call)
		*in_slot = now;
	if (!of_message->call)
		*of_message = now;
	if (in_slot->entry.message != now.entry.message &&
	    (violation = workload_report(kafka->check, WORKLOAD_INCONSISTENT_OFFSETS, now.call,
					 in_slot->call)))
		workload_describe(violation,
				  "offset %" PRId64 " of key %s has the message %s, but on line %u "
				  "it has %s",
				  slot_of(kafka, now)->offset, key_text(kafka, now.entry.key).text,
				  message_text(kafka, now.entry.message).text,
				  in_slot->call->returned_line,
				  message_text(kafka, in_slot->entry.message).text);
	if (of_message->entry.slot != now.entry.slot &&
	    kafka->log.messages[now.entry.message].sends < 2 &&
	    (violation = workload_report(kafka->check, WORKLOAD_DUPLICATE_MESSAGE, now.call,
					 of_message->call)))
		workload_describe(violation,
				  "the message %s of key %s has offset %" PRId64 ", but on line %u "
				  "it has offset %" PRId64,
				  message_text(kafka, now.entry.message).text,
				  key_text(kafka, now.entry.key).text, slot_of(kafka, now)->offset,
				  of_message->call->returned_line,
				  slot_of(kafka, *of_message)->offset);
}

static void check_origin(struct kafka_check *kafka, struct sighting polled)
{
	const struct kafka_message *message = &kafka->log.messages[polled.entry.message];
	const bool aborted = message->send && !message->sends;

	kafka->check->finding->comparisons++;
	if (message->send && !aborted && message->send->invoked < polled.call->returned)
		return;
	struct workload_violation *violation = workload_report(
		kafka->check, aborted ? WORKLOAD_ABORTED_READ : WORKLOAD_UNEXPECTED_MESSAGE,
		polled.call, message->send);

	if (violation)
		workload_describe(violation, "a poll of key %s returned the message %s, %s",
				  key_text(kafka, message->key).text,
				  message_text(kafka, polled.entry.message).text,
				  aborted ? "whose send failed" : "which no client had sent");
}

/* ---- The order within a process -------------------------------------------------------------- */

static uint32_t process_number(struct kafka_check *kafka, const struct recorded_call *call)
{
	return names_of(&kafka->process_numbers,
			&(struct datum){.kind = DATUM_NUMBER, .number = call->process});
}

/* An assignment keeps the positions in its keys, and forgets all others. */
static struct position *position_of(struct kafka_check *kafka, uint32_t process_number,
				    uint32_t key)
{
	const struct process *process = &kafka->processes[process_number];
	const uint32_t count = kafka->position_numbers.count;
	const uint32_t number = kafka_pair_number(&kafka->position_numbers, process_number, key);

	if (number > count)
		kafka->positions = array_reserve(kafka->positions, count, 1,
						 sizeof(*kafka->positions));
	struct position *position = &kafka->positions[number - 1];

	if (number > count || position->assignment != process->assignment)
		*position = (struct position){.assignment = process->assignment};
	return position;
}

static void check_send_order(struct kafka_check *kafka, struct position *position,
			     struct sighting now)
{
	const struct sighting before = position->sent;
	struct workload_violation *violation;

	position->sent = now;
	if (before.call && slot_of(kafka, now)->offset <= slot_of(kafka, before)->offset &&
	    (violation = workload_report(kafka->check, WORKLOAD_NONMONOTONIC_SEND, now.call,
					 before.call)))
		workload_describe(violation,
				  "a client's send to key %s got offset %" PRId64
				  ", after its send on line %u got offset %" PRId64,
				  key_text(kafka, now.entry.key).text, slot_of(kafka, now)->offset,
				  before.call->returned_line, slot_of(kafka, before)->offset);
}

/* `first` is the first message that a process has polled after an assignment to offset 0. */
static void check_log_start(struct kafka_check *kafka, struct sighting first)
{
	const struct kafka_slot *slot = slot_of(kafka, first);
	const uint32_t previous = slot->rank ? kafka->log.slots_by_rank[slot->rank - 1] : 0;
	struct workload_violation *violation;

	if (previous && kafka->log.slots[previous].key == slot->key &&
	    (violation = workload_report(kafka->check, WORKLOAD_POLL_SKIP, first.call,
					 kafka->by_slot[previous].call)))
		workload_describe(violation,
				  "a client polled key %s from offset 0 and got offset %" PRId64
				  " first, although offset %" PRId64 " has a message",
				  key_text(kafka, slot->key).text, slot->offset,
				  kafka->log.slots[previous].offset);
}

static void check_poll_order(struct kafka_check *kafka, const struct process *process,
			     struct position *position, struct sighting now)
{
	const struct sighting before = position->polled;
	const bool internal = before.call == now.call;
	const bool may_skip = position->failed_polls != process->failed_polls;
	struct sighting *highest = &kafka->keys[now.entry.key].highest_polled;
	struct workload_violation *violation;

	position->polled = now;
	position->failed_polls = process->failed_polls;
	if (!highest->call || slot_of(kafka, now)->rank > slot_of(kafka, *highest)->rank)
		*highest = now;
	if (!before.call && position->rewound && !may_skip)
		check_log_start(kafka, now);
	if (!before.call)
		return;
	const struct kafka_slot *from = slot_of(kafka, before), *to = slot_of(kafka, now);

	if (to->rank <= from->rank &&
	    (violation = workload_report(kafka->check,
					 internal ? WORKLOAD_INTERNAL_NONMONOTONIC_POLL
						  : WORKLOAD_NONMONOTONIC_POLL,
					 now.call, before.call)))
		workload_describe(violation,
				  "a client polled offset %" PRId64
				  " of key %s after offset %" PRId64,
				  to->offset, key_text(kafka, to->key).text, from->offset);
	if (to->rank > from->rank + 1 && !may_skip &&
	    (violation = workload_report(
		     kafka->check, internal ? WORKLOAD_INTERNAL_POLL_SKIP : WORKLOAD_POLL_SKIP,
		     now.call, before.call)))
		workload_describe(
			violation,
			"a client polled offset %" PRId64 " of key %s after offset %" PRId64
			", although offset %" PRId64 " has a message",
			to->offset, key_text(kafka, to->key).text, from->offset,
			kafka->log.slots[kafka->log.slots_by_rank[from->rank + 1]].offset);
}

static void take_assign(struct kafka_check *kafka, uint32_t index)
{
	const struct recorded_call *call = &kafka->check->recording->calls[index];
	const uint32_t number = process_number(kafka, call);
	struct process *process = &kafka->processes[number];
	const uint32_t *first = &kafka->log.first_entry[index];
	const bool rewinds = kafka_assign_rewinds(call);

	if (call->answer == ANSWER_FAIL)
		return;
	for (uint32_t i = first[0]; i < first[1]; i++)
		position_of(kafka, number, kafka->log.entries[i].key);
	for (uint32_t i = first[0]; i < first[1]; i++)
		kafka->positions[kafka_pair_number(&kafka->position_numbers, number,
						   kafka->log.entries[i].key) -
				 1]
			.assignment = process->assignment + 1;
	process->assignment++;
	for (uint32_t i = first[0]; i < first[1] && rewinds; i++) {
		struct position *position = position_of(kafka, number, kafka->log.entries[i].key);

		position->polled = (struct sighting){0};
		position->failed_polls = process->failed_polls;
		position->rewound = true;
	}
	process->assign = call->answer == ANSWER_OK ? call : NULL;
	process->last_poll = NULL;
}

static void take_send_or_poll(struct kafka_check *kafka, uint32_t index, bool polls)
{
	const struct recorded_call *call = &kafka->check->recording->calls[index];
	const uint32_t number = process_number(kafka, call);
	struct process *process = &kafka->processes[number];

	if (polls && call->answer == ANSWER_OK && call->told.items[0].size > 1)
		process->last_poll = call;
	else if (polls)
		process->failed_polls++;
	for (uint32_t i = kafka->log.first_entry[index]; i < kafka->log.first_entry[index + 1];
	     i++) {
		const struct sighting now = {call, kafka->log.entries[i]};
		struct position *position = position_of(kafka, number, now.entry.key);

		check_placement(kafka, now);
		if (polls) {
			check_origin(kafka, now);
			check_poll_order(kafka, process, position, now);
		} else {
			check_send_order(kafka, position, now);
		}
	}
}

/* ---- Messages that no poll returned ---------------------------------------------------------- */

/* Finds the keys for which the last poll of an assigned process, after all sends, had nothing. */
static void find_exhausted_keys(struct kafka_check *kafka)
{
	const struct recording *recording = kafka->check->recording;
	uint32_t last_send = 0;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (workload_operation(kafka->check, call) == KAFKA_SEND &&
		    call->answer == ANSWER_OK && call->returned > last_send)
			last_send = call->returned;
	}
	for (uint32_t number = 1; number <= kafka->process_numbers.count; number++) {
		const struct process *process = &kafka->processes[number];

		if (!process->assign || !process->last_poll ||
		    process->last_poll->invoked < last_send)
			continue;
		const uint32_t *first = &kafka->log.first_entry[process->assign - recording->calls];

		for (uint32_t i = first[0]; i < first[1]; i++) {
			const uint32_t key = kafka->log.entries[i].key;

			if (position_of(kafka, number, key)->polled.call != process->last_poll)
				kafka->keys[key].exhausted_by = process->last_poll;
		}
	}
}

static void check_unpolled(struct kafka_check *kafka, uint32_t number)
{
	const struct kafka_message *message = &kafka->log.messages[number];
	const struct kafka_slot *slot = slot_of(kafka, kafka->by_message[number]);
	const struct key *key = &kafka->keys[message->key];
	const bool lost = key->highest_polled.call &&
			  slot_of(kafka, key->highest_polled)->rank >= slot->rank;

	if ((!lost && !key->exhausted_by) || kafka->lacks_final_polls) {
		workload_undecided(kafka->check,
				   "no poll returns the message that was sent on line %u; end the "
				   "history by polling every key until it has no more messages",
				   message->acknowledged->invoked_line);
		return;
	}
	struct workload_violation *violation = workload_report(
		kafka->check, lost ? WORKLOAD_LOST_WRITE : WORKLOAD_UNSEEN,
		lost ? key->highest_polled.call : key->exhausted_by, message->acknowledged);

	if (violation)
		workload_describe(violation,
				  "no poll returned the message %s, which line %u acknowledges at "
				  "offset %" PRId64 " of key %s, although this poll %s",
				  message_text(kafka, number).text,
				  message->acknowledged->returned_line, slot->offset,
				  key_text(kafka, message->key).text,
				  lost ? "reached that offset" : "began after the last send");
}

static void check_delivery(struct kafka_check *kafka)
{
	struct trouble *missing = &kafka->check->finding->missing_result;
	uint64_t acknowledged = 0, unpolled = 0;

	find_exhausted_keys(kafka);
	for (uint32_t number = 1; number <= kafka->log.message_numbers.count; number++) {
		const struct kafka_message *message = &kafka->log.messages[number];

		acknowledged += message->acknowledged != NULL;
		if (!message->acknowledged || message->polled)
			continue;
		unpolled++;
		if (!kafka->log.blind_poll)
			check_unpolled(kafka, number);
	}
	/* Some versions of Jepsen omit the results of the final polls from history.edn. */
	if (kafka->log.blind_poll && unpolled) {
		*missing = (struct trouble){.line = kafka->log.blind_poll->returned_line,
					    .column = 1};
		snprintf(missing->text, sizeof(missing->text),
			 "this poll has no result, so lost messages cannot be detected (%" PRIu64
			 " are in no other poll); Maelstrom's history.txt has the results",
			 unpolled);
	}
	if (missing->line && !kafka->check->finding->comparisons)
		workload_undecided(kafka->check, "line %u: %s", missing->line, missing->text);
	workload_statistic(kafka->check, "keys", kafka->log.keys.count);
	workload_statistic(kafka->check, "acknowledged", acknowledged);
	workload_statistic(kafka->check, "never_polled", unpolled);
	workload_verified(kafka->check,
			  unpolled ? "sends and polls agree on the offsets and their order"
				   : "every acknowledged message was polled, in order and at its "
				     "own offset");
}

static void check_log(struct kafka_check *kafka)
{
	const struct recording *recording = kafka->check->recording;
	const struct kafka_log *log = &kafka->log;

	kafka->by_slot = array_new((size_t)log->slot_numbers.count + 1, sizeof(struct sighting));
	kafka->by_message = array_new((size_t)log->message_numbers.count + 1,
				      sizeof(struct sighting));
	kafka->keys = array_new((size_t)log->keys.count + 1, sizeof(*kafka->keys));
	kafka->processes = array_new((size_t)recording->count + 1, sizeof(*kafka->processes));
	for (uint32_t i = 0; i < recording->count; i++) {
		const unsigned operation = workload_operation(kafka->check, &recording->calls[i]);

		kafka->lacks_final_polls &= operation != KAFKA_POLL || !recording->calls[i].final;
		if (operation == KAFKA_ASSIGN)
			take_assign(kafka, i);
		else if (operation == KAFKA_SEND || operation == KAFKA_POLL)
			take_send_or_poll(kafka, i, operation == KAFKA_POLL);
	}
	check_delivery(kafka);
}

static bool check_kafka(struct workload_check *check)
{
	struct kafka_check kafka = {.check = check, .lacks_final_polls = check->marks_final_reads};
	const bool valid = kafka_log_read(check, &kafka.log);

	if (valid)
		check_log(&kafka);
	kafka_log_free(&kafka.log);
	names_free(&kafka.process_numbers);
	names_free(&kafka.position_numbers);
	free(kafka.by_slot);
	free(kafka.by_message);
	free(kafka.keys);
	free(kafka.processes);
	free(kafka.positions);
	return valid;
}

const struct workload_checker checker_of_kafka = {
	.name = "kafka",
	.operations = (const char *const[]){[KAFKA_SEND] = "send",
					    [KAFKA_POLL] = "poll",
					    [KAFKA_ASSIGN] = "assign",
					    "crash",
					    NULL},
	.essential = 2,
	.passed = "valid",
	.violated = "invalid",
	.check = check_kafka,
};
