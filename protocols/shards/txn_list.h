/*
 * A list of records about transactions, with a hash index. While a shard is down, the others
 * accumulate thousands of decisions and proposals, and look one up for most events.
 */
#ifndef PROTOCOLS_SHARDS_TXN_LIST_H
#define PROTOCOLS_SHARDS_TXN_LIST_H

#include "sim/ordeal.h"

/* The first member of a record. */
struct txn_entry {
	uint64_t txn, type; /* The key. It is unique in a list. */
	struct txn_entry *next, *previous;
	struct txn_entry *chain; /* The next one in its bucket. */
};

/* A zeroed list is empty. It owns its records, which come from env_alloc(). */
struct txn_list {
	struct txn_entry *first, *last;
	struct txn_entry **buckets; /* NULL while the list has always been short. */
	uint32_t count, bucket_count;
};

/* Returns the record with that key, or NULL. */
void *txn_list_find(const struct txn_list *list, uint64_t txn, uint64_t type);
/* Inserts a record after `previous`, or at the front if that is NULL. Its key must be set. */
void txn_list_insert(struct env *env, struct txn_list *list, struct txn_entry *previous,
		     struct txn_entry *entry);
/* Removes a record and frees it. */
void txn_list_delete(struct env *env, struct txn_list *list, struct txn_entry *entry);

#endif
