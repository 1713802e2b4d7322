/* See round_feed.h. */
#include "sim/search/fuzz/round_feed.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sim/search/workers/child.h"

struct round_notice {
	_Atomic uint32_t round; /* It is written last. Workers wait on it as a futex. */
	uint64_t first, end;
	size_t size; /* Of the results in the file. */
};

/* Its points follow it. */
struct learning_record {
	uint64_t run;
	struct aiming_result result;
};

void round_feed_open(struct round_feed *feed)
{
	assert(!feed->notice);
	*feed = (struct round_feed){.file = memfd_create("rounds", MFD_CLOEXEC)};
	if (feed->file < 0)
		return;
	feed->notice = shared_memory(sizeof(*feed->notice));
	if (!feed->notice)
		close(feed->file);
}

void round_feed_close(struct round_feed *feed)
{
	if (!feed->notice)
		return;
	shared_memory_free(feed->notice, sizeof(*feed->notice));
	close(feed->file);
	free(feed->results.bytes);
	*feed = (struct round_feed){0};
}

void round_feed_add(struct round_feed *feed, uint64_t run, const struct aiming_result *result,
		    const struct point_count *points)
{
	if (!feed->notice)
		return;
	text_append(&feed->results, &(struct learning_record){run, *result},
		    sizeof(struct learning_record));
	text_append(&feed->results, points, result->point_count * sizeof(*points));
}

bool round_feed_publish(struct round_feed *feed, uint64_t first, uint64_t end)
{
	struct round_notice *notice = feed->notice;

	assert(notice);
	assert(first < end);
	if (lseek(feed->file, 0, SEEK_SET) != 0 ||
	    !child_tell(feed->file, feed->results.bytes, feed->results.size))
		return false;
	notice->first = feed->first = first;
	notice->end = feed->end = end;
	notice->size = feed->results.size;
	free(feed->results.bytes);
	feed->results = (struct text){0};
	notice->round = ++feed->round;
	syscall(SYS_futex, &notice->round, FUTEX_WAKE, INT_MAX, NULL, NULL, 0);
	return true;
}

void round_feed_wait(const struct round_feed *feed)
{
	assert(feed->notice);
	while (feed->notice->round == feed->round)
		syscall(SYS_futex, &feed->notice->round, FUTEX_WAIT, feed->round, NULL, NULL, 0);
}

static bool read_results(const struct round_feed *feed, void *bytes, size_t size, size_t *offset)
{
	const ssize_t count = TEMP_FAILURE_RETRY(pread(feed->file, bytes, size, (off_t)*offset));

	*offset += size;
	return count == (ssize_t)size;
}

bool round_feed_follow(struct round_feed *feed, struct aiming *aiming)
{
	static struct point_count points[POINTS_MAX];
	const struct round_notice *notice = feed->notice;
	struct learning_record record;

	if (!notice || notice->round == feed->round)
		return true;
	if (notice->round != ++feed->round)
		return false;
	for (size_t offset = 0; offset < notice->size;) {
		if (!read_results(feed, &record, sizeof(record), &offset))
			return false;
		assert(record.result.point_count <= POINTS_MAX);
		if (!read_results(feed, points, record.result.point_count * sizeof(*points),
				  &offset))
			return false;
		aiming_add_result(aiming, record.run, &record.result, points);
	}
	feed->first = notice->first;
	feed->end = notice->end;
	return aiming_prepare(aiming, feed->first) == feed->first;
}
