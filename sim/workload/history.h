/*
 * The history: what clients asked and were told, in the order in which it happened.
 *
 * A record is written once: an invocation when a client begins, a completion when it learns the
 * outcome (or gives up), each fault when it begins and ends. Open operations live in the workload.
 */
#ifndef SIM_WORKLOAD_HISTORY_H
#define SIM_WORKLOAD_HISTORY_H

#include "sim/world/message.h"
#include "sim/world/records.h"

enum history_type {
	HISTORY_INVOKE,
	HISTORY_OK,
	HISTORY_FAIL, /* it certainly did not happen */
	HISTORY_INFO, /* nobody knows */
	HISTORY_FAULT_BEGINS,
	HISTORY_FAULT_ENDS
};

struct history_record {
	nanoseconds time;
	uint32_t process;    /* as in Jepsen: a client that gives up goes on under a new number.
				Of a fault: its number in the run */
	uint32_t invocation; /* of a completion: the index of the record that it completes */
	uint8_t type;        /* enum history_type */
	uint8_t operation;   /* of the app. Of a fault: its kind */
	uint8_t matched : 1, refused : 1;
	uint8_t probe : 1; /* It follows the final reads: checked, but excluded from metrics. */
	uint8_t final : 1; /* A final read: checked, but excluded from metrics. */
	/* A final read that did not return the value on which the key's replicas had converged. */
	uint8_t bypassed_replicas : 1;
	uint8_t decisive : 1; /* It completes a final read that had to succeed, and to be up to date. */
	uint8_t overdue : 1; /* It completes a final read whose timeout violates liveness. */
	uint8_t retried : 1; /* An invocation whose request was repeated for lack of a response. */
	process_id server; /* of an invocation: asked first; of an answer: who gave it */
	uint32_t event;
	request_id id; /* names the client, and numbers the operation */
	/* As told. Of a transaction: `key` is the first of `value` parts. Of a fault: `key` is the
	 * set of processes hit. */
	uint64_t key, value, expected, result;
};
static_assert(sizeof(struct history_record) == 64, "a record is a cache line");

/* The operation of a transaction whose parts are of several kinds. */
enum { OPERATION_TRANSACTION = 16, OPERATION_READS /* alone */ };
extern const struct app_operation history_transactions[2];
static inline const struct app_operation *history_operation(const struct app *app,
							    unsigned operation)
{
	return operation < OPERATION_TRANSACTION
		       ? &app->operations[operation]
		       : &history_transactions[operation - OPERATION_TRANSACTION];
}

static inline size_t history_count(const struct world *world)
{
	return records_size(world, RECORDS_HISTORY) / sizeof(struct history_record);
}
static inline struct history_record *history_at(struct world *world, size_t index)
{
	return records_at(world, RECORDS_HISTORY, index * sizeof(struct history_record));
}
static inline struct history_record *history_append(struct world *world)
{
	return records_append(world, RECORDS_HISTORY, sizeof(struct history_record));
}

/* The part of a history that a checker examines. */
struct history_scope {
	uint32_t records; /* Later records are ignored. */
	/* Reads that overlap this period may be stale. Their outcome is treated as unknown. */
	nanoseconds stale_from, stale_until;
};
/* The scope that leaves nothing out. */
static inline struct history_scope history_whole(const struct world *world)
{
	return (struct history_scope){.records = (uint32_t)history_count(world)};
}
/* Whether `completion` ends a read that overlaps the scope's stale period. */
bool history_may_be_stale(struct world *, const struct history_scope *,
			  const struct history_record *completion);

/* When a client's operation began; NULL: it never did. */
const struct history_record *history_invocation(struct world *, request_id);
/* Returns the latest record of an operation, which must have been invoked. */
const struct history_record *history_latest(struct world *, request_id);

/* What a client's record says of its operation, in the words of models. */
static inline struct told history_told(const struct history_record *record)
{
	return (struct told){.operation = record->operation,
			     .answered = record->type == HISTORY_OK,
			     .matched = record->matched,
			     .refused = record->refused,
			     .key = record->key,
			     .value = record->value,
			     .expected = record->expected,
			     .result = record->result};
}

/* Of a transaction: what its part `i`, from 0, is told as. */
static inline const struct told *history_part(struct world *world,
					      const struct history_record *record, uint64_t i)
{
	return records_at(world, RECORDS_PARTS, (record->key + i) * sizeof(struct told));
}

/* The set of the app's operations in a client's record: its operation, or those of its parts. */
uint32_t history_operation_set(struct world *, const struct history_record *);

/*
 * Values that are longer than a number: an app tells their digest, the history keeps their bytes (a
 * string of 8-byte numbers) once, so that they can be printed.
 */
void history_keep_value(struct world *, uint64_t digest, const void *bytes, size_t size);

/* All of them, for whoever needs the numbers back. Opened when the run is over. */
struct kept_values;
struct kept_values *kept_values_open(struct world *);
/* NULL: it is no longer than a number, or nobody ever read it. */
const uint64_t *kept_value(const struct kept_values *, uint64_t digest, size_t *count);
void kept_values_close(struct kept_values *);

/* Copies the JSON text of an operation's result, which may be longer than an answer. If a client
 * has sent its request twice, the first result stays. */
void history_keep_result(struct world *world, request_id id, const char *text, size_t size);
/* Returns that text as a string, or NULL if there is none. The world owns it. */
const char *history_result(struct world *world, request_id id);

/* Writes a value for a report: 7, null, [1,2], or a description of VALUE_CORRUPT. */
void history_write_value(struct world *, uint64_t value, FILE *out);

/* How faults are told, for this floor knows none: a kind by its name, and one of the run by its
 * number in full. */
enum { FAULT_TEXT_MAX = 512 };
struct fault_words {
	const char *(*name)(unsigned kind);
	const char *(*describe)(struct world *, unsigned number, char text[FAULT_TEXT_MAX]);
};
/* Writes the members of a fault's line in history_write(), except for its index and time. */
void history_write_fault(struct world *, const struct fault_words *, const struct history_record *,
			 FILE *out);
/* The whole history as JSONL, in Jepsen's words (`ordeal check` reads the same). */
void history_write(struct world *, const struct app *, const struct fault_words *, bool safety_only,
		   FILE *out);

#endif
