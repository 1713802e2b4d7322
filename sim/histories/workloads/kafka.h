/* A history of the kafka workload in numbers. kafka_log.c builds it, and kafka.c checks it. */
#ifndef SIM_HISTORIES_WORKLOADS_KAFKA_H
#define SIM_HISTORIES_WORKLOADS_KAFKA_H

#include "sim/histories/workloads/internal.h"

enum { KAFKA_SEND, KAFKA_POLL, KAFKA_ASSIGN };

/* A value in one key. */
struct kafka_message {
	const struct datum *value;
	uint32_t key;
	uint32_t sends;                           /* That did not fail. */
	const struct recorded_call *send;         /* The first of those, or else a failed one. */
	const struct recorded_call *acknowledged; /* The first successful send, or NULL. */
	bool polled;
};

/* An offset in one key that a send or poll has returned. */
struct kafka_slot {
	int64_t offset;
	uint32_t key;
	uint32_t rank; /* In the order by key and offset. Offsets may be sparse; ranks are not. */
};

/* A successful send, one message of a poll, or one key of an assignment (without a slot). */
struct kafka_entry {
	uint32_t key, message, slot;
};

/* Keys, messages and slots are numbered from 1. */
struct kafka_log {
	struct names keys, values, offsets, message_numbers, slot_numbers;
	struct pool pool;
	struct kafka_message *messages;
	struct kafka_slot *slots;
	uint32_t *slots_by_rank;
	struct kafka_entry *entries; /* Those of call i start at first_entry[i]. */
	uint32_t entry_count, *first_entry;
	const struct recorded_call *blind_poll; /* It succeeded, but its result is not recorded. */
};

/* Returns false and fills the check's trouble if an operation is malformed. Call kafka_log_free()
 * in either case. */
bool kafka_log_read(struct workload_check *check, struct kafka_log *log);
void kafka_log_free(struct kafka_log *log);

/* Returns whether the result of an assignment maps each key to offset 0. Its client then polls the
 * logs from their first messages. */
bool kafka_assign_rewinds(const struct recorded_call *assign);

/* Numbers the distinct pairs from 1. */
static inline uint32_t kafka_pair_number(struct names *numbers, uint32_t first, uint32_t second)
{
	return names_of(numbers,
			&(struct datum){.kind = DATUM_NUMBER,
					.number = (int64_t)((uint64_t)first << 32 | second)});
}

#endif
