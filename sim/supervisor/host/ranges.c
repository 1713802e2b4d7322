#include "sim/supervisor/host/ranges.h"

#include <string.h>

#include "sim/base/array.h"

/* Returns the index of the first interval that ends at or after `point`. */
static size_t find(const struct ranges *set, int64_t point)
{
	size_t low = 0, high = set->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (set->list[middle].to < point)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

int64_t ranges_count(const struct ranges *set, int64_t from, int64_t to)
{
	int64_t count = 0;

	for (size_t i = find(set, from); i < set->count && set->list[i].from < to; i++)
		count += greater(0, lesser(to, set->list[i].to) - greater(from, set->list[i].from));
	return count;
}

/* Replaces the intervals [first, last) with `count` others. */
static void replace(struct ranges *set, size_t first, size_t last, const struct range *with,
		    size_t count)
{
	set->list = array_reserve(set->list, set->count, count, sizeof(*set->list));
	for (size_t i = first; i < last; i++)
		set->total -= set->list[i].to - set->list[i].from;
	memmove(set->list + first + count, set->list + last, (set->count - last) * sizeof(*with));
	for (size_t i = 0; i < count; i++) {
		set->list[first + i] = with[i];
		set->total += with[i].to - with[i].from;
	}
	set->count = set->count - (last - first) + count;
}

void ranges_add(struct ranges *set, int64_t from, int64_t to)
{
	struct range merged = {from, to};
	size_t first = find(set, from), last = first;

	if (from >= to)
		return;
	for (; last < set->count && set->list[last].from <= to; last++) {
		merged.from = lesser(merged.from, set->list[last].from);
		merged.to = greater(merged.to, set->list[last].to);
	}
	replace(set, first, last, &merged, 1);
}

void ranges_remove(struct ranges *set, int64_t from, int64_t to)
{
	struct range rest[2];
	size_t first = find(set, from), last = first, count = 0;

	while (last < set->count && set->list[last].from < to)
		last++;
	if (from >= to || first == last)
		return;
	if (set->list[first].from < from)
		rest[count++] = (struct range){set->list[first].from, from};
	if (set->list[last - 1].to > to)
		rest[count++] = (struct range){to, set->list[last - 1].to};
	replace(set, first, last, rest, count);
}
