/* See txn_list.h. */
#include "protocols/shards/txn_list.h"

#include "protocols/common/mix.h"

enum { UNINDEXED_MAX = 8 };

static struct txn_entry **bucket_of(const struct txn_list *list, uint64_t txn)
{
	return &list->buckets[mix(txn) & (list->bucket_count - 1)];
}

static void add_to_bucket(const struct txn_list *list, struct txn_entry *entry)
{
	struct txn_entry **bucket = bucket_of(list, entry->txn);

	entry->chain = *bucket;
	*bucket = entry;
}

static void grow_index(struct env *env, struct txn_list *list)
{
	env_free(env, (void *)list->buckets);
	list->bucket_count = 4 * (list->bucket_count ? list->bucket_count : UNINDEXED_MAX);
	list->buckets = (struct txn_entry **)env_alloc(env, list->bucket_count *
								    sizeof(struct txn_entry *));
	for (struct txn_entry *entry = list->first; entry; entry = entry->next)
		add_to_bucket(list, entry);
}

void *txn_list_find(const struct txn_list *list, uint64_t txn, uint64_t type)
{
	struct txn_entry *entry = list->buckets ? *bucket_of(list, txn) : list->first;

	while (entry && (entry->txn != txn || entry->type != type))
		entry = list->buckets ? entry->chain : entry->next;
	return entry;
}

void txn_list_insert(struct env *env, struct txn_list *list, struct txn_entry *previous,
		     struct txn_entry *entry)
{
	struct txn_entry **link = previous ? &previous->next : &list->first;

	entry->previous = previous;
	entry->next = *link;
	*link = entry;
	*(entry->next ? &entry->next->previous : &list->last) = entry;
	if (++list->count > (list->buckets ? list->bucket_count : UNINDEXED_MAX))
		grow_index(env, list);
	else if (list->buckets)
		add_to_bucket(list, entry);
}

void txn_list_delete(struct env *env, struct txn_list *list, struct txn_entry *entry)
{
	ORDEAL_ASSERT(env, list->count > 0);
	list->count--;
	*(entry->previous ? &entry->previous->next : &list->first) = entry->next;
	*(entry->next ? &entry->next->previous : &list->last) = entry->previous;
	if (list->buckets) {
		struct txn_entry **link = bucket_of(list, entry->txn);

		while (*link != entry)
			link = &(*link)->chain;
		*link = entry->chain;
	}
	env_free(env, entry);
}
