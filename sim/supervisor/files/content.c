#include "sim/supervisor/files/content.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/supervisor/host/memory_file.h"

void content_init(struct content *content, struct disk *disk, bool logged)
{
	*content = (struct content){.disk = disk,
				    .logged = logged,
				    .counted = true,
				    .fd = -1,
				    .borrowed.fd = -1,
				    .shadow = -1};
}

static void close_file(int *fd)
{
	if (*fd >= 0)
		memory_file_close(*fd);
	*fd = -1;
}

void content_set_counted(struct content *content, bool counted)
{
	content->disk->pages += (counted - content->counted) * content->pages.total;
	content->counted = counted;
}

void content_free(struct content *content)
{
	content_set_counted(content, false);
	free(content->pages.list);
	undo_clear(&content->log);
	undo_clear(&content->abandoned);
	close_file(&content->fd);
	close_file(&content->shadow);
}

/* Creates a memory file of the content's size in `fd`, unless it exists. Returns 0 or -errno. */
static int open_file(struct content *content, int *fd)
{
	struct stat status;

	if (*fd >= 0)
		return 0;
	*fd = memory_file_new();
	if (*fd < 0) {
		content->disk->limit_reached = true;
		return -ENOSPC;
	}
	memory_file_resize(*fd, content->size);
	if (fd == &content->fd && content->borrowed.fd >= 0) {
		memory_file_copy(*fd, 0, content->borrowed.fd, content->borrowed.offset,
				 content->size);
		content->borrowed.fd = -1;
	}
	if (fd == &content->fd && fstat(*fd, &status) == 0)
		content->real_number = status.st_ino;
	return 0;
}

int content_descriptor(struct content *content)
{
	int error = open_file(content, &content->fd);

	return error ? error : content->fd;
}

size_t content_read(const struct content *content, void *bytes, size_t size, int64_t offset)
{
	if (offset >= content->size)
		return 0;
	size = (size_t)lesser((int64_t)size, content->size - offset);
	if (content->borrowed.fd >= 0)
		memory_file_read(content->borrowed.fd, bytes, size,
				 content->borrowed.offset + offset);
	else
		memory_file_read(content->fd, bytes, size, offset);
	return size;
}

static int64_t pages_up_to(int64_t offset)
{
	return (offset + DISK_PAGE - 1) / DISK_PAGE;
}

static void change_pages(struct content *content,
			 void (*change)(struct ranges *, int64_t from, int64_t to), int64_t from,
			 int64_t to)
{
	int64_t before = content->pages.total;

	change(&content->pages, from, to);
	content->disk->pages += content->counted * (content->pages.total - before);
	if (content->disk->error == ENOSPC && content->shadow >= 0 && content->pages.total < before)
		content->disk->hole_changes++;
}

void content_borrow(struct content *content, int fd, int64_t offset, int64_t size,
		    const struct ranges *pages)
{
	assert(content->fd < 0);
	content->borrowed.fd = size > 0 ? fd : -1;
	content->borrowed.offset = offset;
	content->size = size;
	for (size_t i = 0; i < pages->count; i++)
		change_pages(content, ranges_add, pages->list[i].from, pages->list[i].to);
}

/* Checks that the file can change up to the offset `to`. */
static int prepare(struct content *content, int64_t to)
{
	if (to > DISK_FILE_MAX)
		return -EFBIG;
	if (content->logged && content->disk->error == EIO)
		return disk_fail(content->disk);
	return open_file(content, &content->fd);
}

static int allocate(struct content *content, int64_t from, int64_t to)
{
	struct disk *disk = content->disk;
	int error = prepare(content, to);

	assert(from >= 0);
	assert(from < to);
	if (error)
		return error;
	int64_t first = from / DISK_PAGE, end = pages_up_to(to);
	int64_t needed = end - first - ranges_count(&content->pages, first, end);
	if (needed == 0)
		return 0;
	if (content->logged && disk->error == ENOSPC)
		return disk_fail(disk);
	if (disk->pages + !content->counted * content->pages.total + needed > DISK_PAGES) {
		disk->limit_reached = true;
		return -ENOSPC;
	}
	change_pages(content, ranges_add, first, end);
	return 0;
}

int content_allocate(struct content *content, int64_t from, int64_t to)
{
	int64_t before = content->pages.total;
	int error = allocate(content, from, to);

	if (content->pages.total != before)
		content->last_layout_change = ++content->disk->sequence;
	return error;
}

void content_record_size(struct content *content, int64_t size)
{
	struct undo_log *log = &content->log;

	for (size_t i = log->count; i-- > log->first;) {
		struct undo *change = &log->changes[i];
		if (change->old_size >= size)
			continue;
		if (change->kind == UNDO_WRITE && size < change->to)
			change->recorded_size = size;
		return;
	}
}

static void sync_size(struct content *content, uint64_t sequence)
{
	if (sequence > content->size_synced)
		content->size_synced = sequence;
}

static void forget_written_back(struct content *content)
{
	struct undo_log *log = &content->log;

	while (log->first < log->count &&
	       disk_written_back(content->disk, log->changes[log->first].time)) {
		sync_size(content, log->changes[log->first].sequence);
		undo_drop_oldest(log);
	}
}

/* Moves the earlier writes in `source` that touch the pages of [from, to) to the start of the log.
 * Returns their number. */
static size_t prepend(struct content *content, struct undo_log *source, int64_t from, int64_t to)
{
	struct undo_log *log = &content->log;
	int64_t size = log->first < log->count ? log->changes[log->first].old_size : content->size;
	size_t before = log->count - log->first;

	undo_move(log, source, from, to);
	/* The loss of a write restores its earlier size, unless a later size is durable. */
	for (size_t i = log->count - before; i-- > log->first;) {
		if (log->changes[i].sequence > content->size_synced)
			size = lesser(size, log->changes[i].old_size);
		log->changes[i].old_size = size;
	}
	return log->count - log->first - before;
}

/* Makes the abandoned writes to the pages of [from, to) dirty again. Their 35 s start only now. */
static void readopt(struct content *content, int64_t from, int64_t to)
{
	if (content->abandoned.count == 0 || from >= to)
		return;
	forget_written_back(content);
	for (size_t i = prepend(content, &content->abandoned, from, to); i-- > 0;)
		content->log.changes[content->log.first + i].time = content->disk->now;
}

/* Completes and logs a change, whose earlier contents are in `fd`. */
static void log_change(struct content *content, struct undo change, int fd)
{
	change.sequence = ++content->disk->sequence;
	change.time = content->disk->now;
	change.old_size = content->size;
	if (!content->logged)
		return;
	if (change.kind == UNDO_RESIZE)
		content->last_layout_change = change.sequence;
	forget_written_back(content);
	readopt(content, change.from, change.to);
	undo_save(&change, fd);
	undo_append(&content->log, &change);
}

/* Describes a write to [from, to), before its pages are allocated. */
static struct undo describe_write(const struct content *content, int64_t from, int64_t to)
{
	int64_t end = pages_up_to(to);

	while (to <= content->size && end > from / DISK_PAGE &&
	       ranges_count(&content->pages, end - 1, end) > 0)
		end--;
	return (struct undo){.kind = UNDO_WRITE,
			     .from = from,
			     .to = to,
			     .layout_end = end > from / DISK_PAGE ? end * DISK_PAGE : 0};
}

/*
 * Returns the offset at which a write to [from, to) stops on a full disk: that of its first hole.
 * The disk fills up during the first write that needs space, which gets half of its new pages.
 */
static int64_t end_of_space(struct content *content, int64_t from, int64_t to)
{
	struct disk *disk = content->disk;
	int64_t page = from / DISK_PAGE, end = pages_up_to(to);
	int64_t needed = end - page - ranges_count(&content->pages, page, end);
	int64_t left = disk->exhausted ? 0 : needed / 2;

	if (needed == 0)
		return to;
	while (ranges_count(&content->pages, page, page + 1) > 0 || left-- > 0)
		page++;
	if (!disk->exhausted && page > from / DISK_PAGE) {
		change_pages(content, ranges_add, from / DISK_PAGE, page);
		disk->hole_changes++;
	}
	disk_fail(disk);
	return page * DISK_PAGE;
}

long content_write(struct content *content, const void *bytes, size_t size, int64_t offset)
{
	if (size == 0)
		return 0;
	if (offset >= DISK_FILE_MAX)
		return -EFBIG;
	int64_t end = lesser(offset + (int64_t)size, DISK_FILE_MAX);
	content_capture(content, offset, end);
	if (content->logged && content->disk->error == ENOSPC)
		end = end_of_space(content, offset, end);
	if (end <= offset)
		return -ENOSPC;
	struct undo change = describe_write(content, offset, end);
	int error = allocate(content, offset, end);
	if (error)
		return error;
	size = (size_t)(end - offset);
	change.direct = content->direct && !change.layout_end;
	log_change(content, change, content->fd);
	memory_file_write(content->fd, bytes, size, offset);
	if (content->shadow >= 0)
		memory_file_write(content->shadow, bytes, size, offset);
	content->size = greater(content->size, end);
	return (long)size;
}

int content_resize(struct content *content, int64_t size)
{
	assert(size >= 0);
	if (size == content->size)
		return 0;
	int error = prepare(content, size);
	/* A truncation zeroes the rest of its last page like any write, outside the journal. */
	if (!error && size < content->size)
		error = content_zero(content, size, undo_truncated_from(content->disk, size), true);
	if (error)
		return error;
	content_capture(content, size, content->size);
	log_change(content, (struct undo){.kind = UNDO_RESIZE, .from = size, .to = content->size},
		   content->fd);
	memory_file_resize(content->fd, size);
	if (content->shadow >= 0)
		memory_file_resize(content->shadow, size);
	if (size < content->size)
		change_pages(content, ranges_remove, pages_up_to(size), INT64_MAX);
	content->size = size;
	return 0;
}

int content_zero(struct content *content, int64_t from, int64_t to, bool punch)
{
	int error = punch ? prepare(content, 0) : content_allocate(content, from, to);

	if (error)
		return error;
	/* This allocates the pages of stores, so it precedes the punch. */
	content_capture(content, from, lesser(to, content->size));
	int64_t before = content->pages.total;
	if (punch)
		change_pages(content, ranges_remove, pages_up_to(from), to / DISK_PAGE);
	if (content->pages.total != before)
		content->last_layout_change = ++content->disk->sequence;
	to = lesser(to, content->size);
	if (from >= to)
		return 0;
	log_change(content, (struct undo){.kind = UNDO_ZERO, .from = from, .to = to}, content->fd);
	memory_file_zero(content->fd, from, to);
	if (content->shadow >= 0)
		memory_file_zero(content->shadow, from, to);
	return 0;
}

/* Copies the pages of [from, to) that differ to the shadow. Returns whether there was one. */
static bool update_shadow(struct content *content, int64_t from, int64_t to, bool log)
{
	enum { CHUNK = 16 * DISK_PAGE };
	static unsigned char current[CHUNK], known[CHUNK];
	bool found = false;

	to = lesser(pages_up_to(lesser(to, content->size)) * DISK_PAGE, content->size);
	from -= from % DISK_PAGE;
	for (; (from = memory_file_skip_hole(content->fd, from, to)) < to; from += CHUNK) {
		int64_t chunk = lesser(CHUNK, to - from);
		memory_file_read(content->fd, current, (size_t)chunk, from);
		memory_file_read(content->shadow, known, (size_t)chunk, from);
		for (int64_t i = 0; i < chunk; i += DISK_PAGE) {
			int64_t size = lesser(DISK_PAGE, chunk - i), at = from + i;
			if (memcmp(current + i, known + i, (size_t)size) == 0)
				continue;
			if (log)
				log_change(content, describe_write(content, at, at + size),
					   content->shadow);
			change_pages(content, ranges_add, at / DISK_PAGE, at / DISK_PAGE + 1);
			memory_file_write(content->shadow, current + i, (size_t)size, at);
			found = true;
		}
	}
	return found;
}

int content_watch(struct content *content)
{
	if (content->shadow >= 0 || !content->logged)
		return 0;
	int error = open_file(content, &content->fd);
	if (!error)
		error = open_file(content, &content->shadow);
	if (!error)
		update_shadow(content, 0, content->size, false);
	return error;
}

bool content_capture(struct content *content, int64_t from, int64_t to)
{
	return content->shadow >= 0 && from < to && update_shadow(content, from, to, true);
}

void content_allocate_touched(struct content *content)
{
	int64_t at = 0;

	content_capture(content, 0, content->size);
	while (content->shadow >= 0 &&
	       (at = memory_file_skip_hole(content->fd, at, content->size)) < content->size) {
		int64_t end = memory_file_skip_data(content->fd, at);
		change_pages(content, ranges_add, at / DISK_PAGE, pages_up_to(end));
		at = end;
	}
}

uint64_t content_last_layout_change(const struct content *content, struct range bytes)
{
	const struct undo_log *log = &content->log;
	int64_t last = bytes.from < bytes.to ? pages_up_to(bytes.to) * DISK_PAGE : INT64_MAX;

	for (size_t i = log->count; i-- > log->first;) {
		const struct undo *change = &log->changes[i];
		if (change->sequence <= content->last_layout_change)
			break;
		if (change->layout_end > bytes.from && change->layout_end <= last)
			return change->sequence;
	}
	return content->last_layout_change;
}

void content_synced(struct content *content, uint64_t sequence)
{
	struct undo_log *log = &content->log;

	sync_size(content, sequence);
	while (log->first < log->count && log->changes[log->first].sequence <= sequence)
		undo_drop_oldest(log);
}

/* Moves the writes up to `sequence` to `target`, split at pages. Zeroing counts as a write. The
 * other changes up to that number become durable. */
static void take_writes(struct content *content, uint64_t sequence, struct undo_log *target)
{
	struct undo_log *log = &content->log;

	for (; log->first < log->count && log->changes[log->first].sequence <= sequence;
	     undo_drop_oldest(log)) {
		struct undo *change = &log->changes[log->first];
		if (change->kind != UNDO_RESIZE) {
			undo_split(target, change);
			continue;
		}
		if (change->from < change->old_size)
			undo_clip(target, undo_truncated_from(content->disk, change->from));
		sync_size(content, change->sequence);
	}
}

/*
 * Keeps the loss of a write in `log` from cutting off the `durable` writes. Like ext4, it ignores a
 * write that extended nothing and ends in the last page of the earlier size.
 */
static void raise_old_sizes(struct undo_log *log, const struct undo_log *durable)
{
	int64_t written = 0, extended = 0;

	for (size_t i = durable->first; i < durable->count; i++) {
		const struct undo *change = &durable->changes[i];
		written = greater(written, change->to);
		if (change->to > change->old_size)
			extended = greater(extended, change->to);
	}
	for (size_t i = log->first; i < log->count; i++) {
		int64_t size = greater(log->changes[i].old_size, extended);
		log->changes[i].old_size = pages_up_to(written) > pages_up_to(size) ? written
										    : size;
	}
}

void content_range_synced(struct content *content, uint64_t sequence, struct range range)
{
	struct undo_log writes = {0}, durable = {0};

	assert(range.from < range.to);
	take_writes(content, sequence, &writes);
	undo_move(&durable, &writes, range.from, range.to);
	raise_old_sizes(&writes, &durable);
	raise_old_sizes(&content->abandoned, &durable);
	prepend(content, &writes, 0, INT64_MAX);
	undo_clear(&durable);
	undo_clear(&writes);
}

void content_sync_failed(struct content *content, uint64_t sequence)
{
	struct undo_log *log = &content->log, later = {0};

	take_writes(content, sequence, &content->abandoned);
	/* Changes during the sync have made their pages dirty again. readopt() moves the log. */
	for (size_t i = log->first; i < log->count; i++)
		undo_append(&later, &log->changes[i]);
	for (size_t i = 0; i < later.count; i++)
		readopt(content, later.changes[i].from, later.changes[i].to);
	free(later.changes);
}

void content_process_crash(struct content *content)
{
	content_capture(content, 0, content->size);
	close_file(&content->shadow);
	readopt(content, 0, INT64_MAX);
}

struct undo_loss content_power_cut(struct content *content, uint64_t seed)
{
	struct undo_log *log = &content->log;

	assert(content->shadow < 0);
	forget_written_back(content);
	if (log->first == log->count)
		return (struct undo_loss){.old_size = content->size, .size = content->size};
	struct undo_loss loss = undo_power_cut(log, content->disk, content->fd, content->size,
					       seed);
	for (size_t i = log->first; i < log->count; i++)
		for (size_t k = 0; k < log->changes[i].piece_count; k++) {
			int64_t page = log->changes[i].pieces[k].offset / DISK_PAGE;
			change_pages(content, ranges_add, page, page + 1);
		}
	content->size = loss.size;
	change_pages(content, ranges_remove, pages_up_to(loss.size), INT64_MAX);
	undo_clear(log);
	return loss;
}

/* Holes and preallocated pages read as zeros, for which Linux needs no disk. */
static bool has_data(const struct content *content, int64_t page)
{
	static const char zeros[DISK_PAGE];
	char bytes[DISK_PAGE];

	return memcmp(bytes, zeros, content_read(content, bytes, DISK_PAGE, page * DISK_PAGE)) != 0;
}

int64_t content_next_on_disk(struct content *content, int64_t from, int64_t to)
{
	const struct undo_log *log = &content->log;
	struct ranges dirty = {0};

	content_capture(content, from, to);
	for (size_t i = log->first; i < log->count; i++) {
		const struct undo *change = &log->changes[i];

		if (change->kind != UNDO_RESIZE && !disk_written_back(content->disk, change->time))
			ranges_add(&dirty, change->from / DISK_PAGE, pages_up_to(change->to));
	}
	for (int64_t page = from / DISK_PAGE; from < to; from = ++page * DISK_PAGE)
		if (!ranges_count(&dirty, page, page + 1) && has_data(content, page))
			break;
	free(dirty.list);
	return lesser(from, to);
}

int64_t content_find_nonzero(const struct content *content, uint64_t index, uint64_t *count)
{
	unsigned char page[DISK_PAGE];

	*count = 0;
	for (int64_t at = 0; at < content->size; at += DISK_PAGE) {
		if (content->fd >= 0)
			at = memory_file_skip_hole(content->fd, at, content->size);
		size_t size = content_read(content, page, sizeof(page), at);

		for (size_t i = 0; i < size; i++) {
			if (page[i] && *count == index)
				return at + (int64_t)i;
			*count += page[i] != 0;
		}
	}
	return -1;
}

void content_corrupt(struct content *content, const void *bytes, size_t size, int64_t offset)
{
	const int files[] = {content->fd, content->shadow};

	assert(content->fd >= 0);
	assert(offset + (int64_t)size <= content->size);
	content_capture(content, 0, content->size);
	content_synced(content, content->disk->sequence);
	undo_clear(&content->abandoned);
	for (size_t i = 0; i < 2 && files[i] >= 0; i++) {
		if (bytes)
			memory_file_write(files[i], bytes, size, offset);
		else
			memory_file_resize(files[i], offset);
	}
	if (bytes) {
		change_pages(content, ranges_add, offset / DISK_PAGE,
			     pages_up_to(offset + (int64_t)size));
		return;
	}
	change_pages(content, ranges_remove, pages_up_to(offset), INT64_MAX);
	content->size = offset;
}
