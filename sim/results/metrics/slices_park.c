/*
 * Parked slices: see slices.h. They are appended to one unnamed file, which lasts as long as the
 * process. Each slice is a list of entries: its sums that are not 0, and then its bins.
 */
#include "sim/results/metrics/slices.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/results/io/folder.h"

struct parked_entry {
	uint32_t slice;
	uint32_t index; /* Of a sum, or SLICE_SUMS plus that of a bin. */
	double value;
};

static FILE *parking;
static int64_t parking_size;

void slices_park(struct slices *slices)
{
	struct parked_entry *entries = NULL;
	size_t count = 0;

	assert(slices->list);
	for (uint32_t i = 0; i < slices->count; i++) {
		const struct slice *slice = &slices->list[i];

		entries = array_reserve(entries, count, SLICE_SUMS + slice->bin_count,
					sizeof(*entries));
		for (uint32_t sum = 0; sum < SLICE_SUMS; sum++)
			if (slice->sum[sum] != 0)
				entries[count++] = (struct parked_entry){i, sum, slice->sum[sum]};
		for (size_t bin = 0; bin < slice->bin_count; bin++)
			entries[count++] = (struct parked_entry){
				i, SLICE_SUMS + slice->bins[bin].index, slice->bins[bin].count};
	}
	const size_t size = count * sizeof(*entries);

	parking = parking ? parking : file_open_unnamed();
	if (size && parking &&
	    pwrite(fileno(parking), entries, size, parking_size) == (ssize_t)size) {
		slices_free(slices);
		slices->list = NULL;
		slices->parked = (struct slices_parked){parking_size, size};
		parking_size += (int64_t)size;
	}
	free(entries);
}

struct slices slices_unpark(const struct slices *slices)
{
	const size_t count = slices->parked.size / sizeof(struct parked_entry);
	struct parked_entry *entries = array_new(count + 1, sizeof(*entries));
	struct slices loaded = *slices;

	assert(!slices->list);
	loaded.list = array_new(slices->count + 1, sizeof(*loaded.list));
	if (count && pread(fileno(parking), entries, slices->parked.size, slices->parked.offset) !=
			     (ssize_t)slices->parked.size)
		abort();
	for (const struct parked_entry *entry = entries; entry < entries + count; entry++) {
		struct slice *slice = &loaded.list[entry->slice];

		if (entry->index < SLICE_SUMS) {
			slice->sum[entry->index] = entry->value;
			continue;
		}
		slice->bins = array_reserve(slice->bins, slice->bin_count, 1, sizeof(*slice->bins));
		slice->bins[slice->bin_count++] = (struct slice_bin){entry->index - SLICE_SUMS,
								     entry->value};
	}
	free(entries);
	return loaded;
}
