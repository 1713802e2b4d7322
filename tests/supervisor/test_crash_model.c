/* The crash model of sim/supervisor/files, without a traced program. */
#include <errno.h>

#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/path.h"
#include "sim/supervisor/host/memory_file.h"
#include "sim/world/core/pcg.h"
#include "tests/tests.h"

enum { SEEDS = 300, TWIN_SIZE = 3 * DISK_PAGE, TWIN_STEPS = 8 };

static struct disk disk;

static struct inode *start(enum files_model model)
{
	if (disk.root) {
		journal_commit_all(&disk);
		inode_release(disk.root);
		free(disk.operations);
		CU_ASSERT_PTR_NULL(disk.inodes);
		EQUAL(disk.pages, 0);
	}
	disk = (struct disk){.model = model};
	disk.root = inode_new(&disk, VOLUME_DISK, S_IFDIR | 0755);
	return disk.root->parent = disk.root;
}

static struct inode *create(struct inode *directory, const char *name, mode_t type)
{
	struct inode *inode = inode_new(&disk, VOLUME_DISK, type | 0755);

	journal_perform(&(struct journal_step){directory, name, inode}, 1);
	inode_release(inode);
	return inode;
}

static void move(struct inode *from, const char *old_name, struct inode *to, const char *name)
{
	struct journal_step steps[] = {{from, old_name, NULL},
				       {to, name, inode_entry(from, old_name)}};

	journal_perform(steps, 2);
}

static void sync_inode(struct inode *inode)
{
	journal_sync_finish(inode, journal_sync_start(inode, (struct sync_request){0}));
}

/* Starts a disk with one durable, empty file. */
static struct inode *start_file(enum files_model model)
{
	struct inode *file = create(start(model), "file", S_IFREG);

	sync_inode(disk.root);
	return file;
}

static void fill(struct inode *file, int64_t offset, size_t size, char byte)
{
	static char bytes[TWIN_SIZE];

	EQUAL(content_write(&file->content, memset(bytes, byte, size), size, offset), size);
	inode_modified(file);
}

static char byte_at(const struct inode *file, int64_t offset)
{
	char byte = 0;

	content_read(&file->content, &byte, 1, offset);
	return byte;
}

static void crash_process(void)
{
	for (struct inode *inode = disk.inodes; inode; inode = inode->older)
		content_process_crash(&inode->content);
}

static void cut_power(uint64_t seed)
{
	crash_process();
	journal_power_cut(&disk, seed, NULL);
}

/* Returns the set of the outcomes that `experiment` has over many seeds. */
static unsigned outcomes(unsigned (*experiment)(enum files_model, uint64_t), enum files_model model)
{
	unsigned set = 0;

	for (uint64_t seed = 0; seed < SEEDS; seed++)
		set |= 1u << experiment(model, seed);
	return set;
}

/* Three things, each kept or lost, as bits of an outcome: the sets that are possible. */
enum { ALL_SUBSETS = 0xff, PREFIXES = 1 << 0 | 1 << 1 | 1 << 3 | 1 << 7 };

static unsigned overwrite_three_sectors(enum files_model model, uint64_t seed)
{
	struct inode *file = start_file(model);
	unsigned kept = 0;

	fill(file, 0, 3 * DISK_SECTOR, 'a');
	sync_inode(file);
	fill(file, 0, 3 * DISK_SECTOR, 'b');
	cut_power(seed);
	for (unsigned i = 0; i < 3; i++)
		kept |= (unsigned)(byte_at(file, i * DISK_SECTOR) == 'b') << i;
	return kept;
}

static void test_sectors(void)
{
	EQUAL(outcomes(overwrite_three_sectors, FILES_POSIX), ALL_SUBSETS);
	EQUAL(outcomes(overwrite_three_sectors, FILES_JOURNALED), ALL_SUBSETS);
	EQUAL(outcomes(overwrite_three_sectors, FILES_ORDERED), PREFIXES);
}

static unsigned create_three_files(enum files_model model, uint64_t seed)
{
	static const char *const names[] = {"a", "b", "c"};
	struct inode *root = start(model);
	unsigned kept = 0;

	for (unsigned i = 0; i < 3; i++)
		create(root, names[i], S_IFREG);
	cut_power(seed);
	for (unsigned i = 0; i < 3; i++)
		kept |= (unsigned)(inode_entry(root, names[i]) != NULL) << i;
	return kept;
}

static void test_directory_operations(void)
{
	EQUAL(outcomes(create_three_files, FILES_POSIX), ALL_SUBSETS);
	EQUAL(outcomes(create_three_files, FILES_JOURNALED), PREFIXES);
	EQUAL(outcomes(create_three_files, FILES_ORDERED), PREFIXES);
}

enum { OLD, NEW, DAMAGED, MISSING };
static bool syncs_file, syncs_directory;

static unsigned replace_by_rename(enum files_model model, uint64_t seed)
{
	struct inode *file = start_file(model);

	fill(file, 0, 10, 'a');
	sync_inode(file);
	file = create(disk.root, "temporary", S_IFREG);
	fill(file, 0, 10, 'b');
	if (syncs_file)
		sync_inode(file);
	move(disk.root, "temporary", disk.root, "file");
	if (syncs_directory)
		sync_inode(disk.root);
	cut_power(seed);
	file = inode_entry(disk.root, "file");
	return !file ? MISSING : byte_at(file, 9) == 'a' ? OLD : byte_at(file, 9) ? NEW : DAMAGED;
}

static void test_replacing(void)
{
	for (enum files_model model = 0; model < FILES_MODELS; model++) {
		syncs_file = syncs_directory = true;
		EQUAL(outcomes(replace_by_rename, model), 1 << NEW);
		syncs_directory = false;
		EQUAL(outcomes(replace_by_rename, model), 1 << NEW | 1 << OLD);
		syncs_file = false;
		syncs_directory = true;
		EQUAL(outcomes(replace_by_rename, model), 1 << NEW | (model != FILES_ORDERED)
									     << DAMAGED);
	}
}

static unsigned sync_only_a_new_file(enum files_model model, uint64_t seed)
{
	sync_inode(create(create(start(model), "folder", S_IFDIR), "file", S_IFREG));
	cut_power(seed);
	struct inode *folder = inode_entry(disk.root, "folder");
	return folder && inode_entry(folder, "file") ? NEW : MISSING;
}

static void test_new_file(void)
{
	EQUAL(outcomes(sync_only_a_new_file, FILES_JOURNALED), 1 << NEW);
	EQUAL(outcomes(sync_only_a_new_file, FILES_POSIX), 1 << NEW | 1 << MISSING);
}

/* Returns the number of names that the file has afterwards. */
static unsigned move_between_directories(enum files_model model, uint64_t seed)
{
	struct inode *from = create(start(model), "from", S_IFDIR);
	struct path path;
	unsigned names = 0;

	create(from, "file", S_IFREG);
	journal_commit_all(&disk);
	move(from, "file", create(disk.root, "to", S_IFDIR), "file");
	journal_perform(&(struct journal_step){disk.root, "from", NULL}, 1);
	cut_power(seed);
	names += path_walk(disk.root, NULL, "from/file", 0, &path) == 0 && path.inode;
	return names + (path_walk(disk.root, NULL, "to/file", 0, &path) == 0 && path.inode);
}

static void test_moving(void)
{
	for (enum files_model model = 0; model < FILES_MODELS; model++)
		EQUAL(outcomes(move_between_directories, model), 1 << 1);
}

/* The states of a file since its last sync, each as a full copy. */
static struct image {
	char bytes[TWIN_SIZE];
	int64_t size;
} images[TWIN_STEPS + 1];

/* Makes the same random change to a file and to an image. */
static void change_both(struct pcg32 *random, struct inode *file, struct image *image, char byte)
{
	int64_t from = pcg32_below(random, TWIN_SIZE);
	size_t size = 1 + pcg32_below(random, (uint32_t)(TWIN_SIZE - from));

	switch (pcg32_below(random, 6)) {
	case 0:
		EQUAL(content_resize(&file->content, image->size = from), 0);
		memset(image->bytes + from, 0, (size_t)(TWIN_SIZE - from));
		break;
	case 1:
		EQUAL(content_zero(&file->content, from, from + (int64_t)size, byte % 2), 0);
		memset(image->bytes + from, 0, size);
		break;
	default:
		fill(file, from, size, byte);
		memset(image->bytes + from, byte, size);
		image->size = greater(image->size, from + (int64_t)size);
	}
}

/* Whether a sector is that of an image, possibly cut short by a later truncation. */
static bool sector_is_allowed(const struct image *result, int64_t at, size_t first)
{
	static const char zeros[DISK_SECTOR];
	int64_t size = lesser(DISK_SECTOR, result->size - at);

	for (size_t i = first; i <= TWIN_STEPS; i++)
		for (size_t k = i; k <= TWIN_STEPS; k++) {
			int64_t same = greater(0, lesser(size, images[k].size - at));
			if (!memcmp(result->bytes + at, images[i].bytes + at, (size_t)same) &&
			    !memcmp(result->bytes + at + same, zeros, (size_t)(size - same)))
				return true;
		}
	return false;
}

static bool size_is_allowed(int64_t size, size_t first)
{
	for (size_t i = first; i <= TWIN_STEPS; i++)
		if (size == images[i].size || (i > first && size % DISK_SECTOR == 0 &&
					       images[i - 1].size < size && size < images[i].size))
			return true;
	return false;
}

static void test_against_twin(void)
{
	static struct image result;

	for (uint64_t seed = 1; seed <= 3000; seed++) {
		struct pcg32 random = pcg32_seeded(seed, 1);
		struct inode *file = start_file((enum files_model)(seed % FILES_MODELS));
		struct journal_sync sync = journal_sync_start(file, (struct sync_request){0});
		size_t synced = pcg32_below(&random, TWIN_STEPS + 1);
		for (size_t i = 1; i <= TWIN_STEPS; i++) {
			images[i] = images[i - 1];
			change_both(&random, file, &images[i], (char)('a' + i));
			if (i == synced)
				sync = journal_sync_start(file, (struct sync_request){0});
		}
		journal_sync_finish(file, sync);
		cut_power(seed % 4 ? seed : 0);
		memset(&result, 0, sizeof(result));
		result.size = (int64_t)content_read(&file->content, result.bytes, TWIN_SIZE, 0);
		CU_ASSERT_FATAL(size_is_allowed(result.size, synced));
		for (int64_t at = 0; at < result.size; at += DISK_SECTOR)
			CU_ASSERT_FATAL(sector_is_allowed(&result, at, synced));
		if (seed % 4 == 0)
			CU_ASSERT_FATAL(memcmp(&result, &images[synced], sizeof(result)) == 0);
	}
}

static void test_process_crash(void)
{
	struct inode *file = start_file(FILES_JOURNALED);

	fill(file, 0, 1, 'a');
	crash_process();
	EQUAL(byte_at(file, 0), 'a');
	cut_power(0);
	EQUAL(file->content.size, 0);
}

static void test_writeback(void)
{
	for (enum files_model model = 0; model < FILES_MODELS; model++) {
		struct inode *file = create(start(model), "file", S_IFREG);
		fill(file, 0, 1, 'a');
		disk.now++;
		fill(file, 0, 1, 'b');
		disk.now = DISK_WRITEBACK_NS;
		cut_power(0);
		file = inode_entry(disk.root, "file");
		EQUAL(file ? byte_at(file, 0) : 0, model == FILES_POSIX ? 0 : 'a');
	}
}

static struct inode *fail_to_sync_two_pages(void)
{
	struct inode *file = start_file(FILES_JOURNALED);

	fill(file, 0, 2 * DISK_PAGE, 'a');
	sync_inode(file);
	fill(file, 0, 2 * DISK_PAGE, 'b');
	content_sync_failed(&file->content, disk.sequence);
	return file;
}

static void test_failed_sync(void)
{
	struct inode *file = fail_to_sync_two_pages();

	fill(file, DISK_PAGE, 1, 'c');
	sync_inode(file);
	EQUAL(byte_at(file, 0), 'b');
	cut_power(0);
	EQUAL(byte_at(file, 0), 'a');
	EQUAL(byte_at(file, DISK_PAGE), 'c');
	EQUAL(byte_at(file, DISK_PAGE + 1), 'b');

	file = fail_to_sync_two_pages();
	crash_process();
	sync_inode(file);
	cut_power(0);
	EQUAL(byte_at(file, 0), 'b');

	file = fail_to_sync_two_pages();
	disk.now += 2 * DISK_WRITEBACK_NS;
	cut_power(0);
	EQUAL(byte_at(file, 0), 'a');
}

/* Appends to two pages, and fails to sync them. */
static struct inode *fail_to_sync_append(enum files_model model)
{
	struct inode *file = start_file(model);

	fill(file, 0, 100, 'a');
	sync_inode(file);
	fill(file, 100, DISK_PAGE, 'b');
	content_sync_failed(&file->content, disk.sequence);
	return file;
}

static void test_failed_sync_of_append(void)
{
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		struct inode *file = fail_to_sync_append(FILES_ORDERED);

		if (seed % 2)
			crash_process();
		if (seed % 3 == 1)
			fill(file, file->content.size, 1, 'c');
		cut_power(seed);
		CU_ASSERT(file->content.size >= 100);
		for (int64_t at = 0; at < file->content.size; at += 50)
			CU_ASSERT_NOT_EQUAL(byte_at(file, at), 0);
	}

	/* A second attempt makes the size durable, but not the data. */
	struct inode *file = fail_to_sync_append(FILES_JOURNALED);

	sync_inode(file);
	cut_power(0);
	EQUAL(file->content.size, 100 + DISK_PAGE);
	EQUAL(byte_at(file, 100), 0);
}

/* Appends to three pages, syncs one byte of the second, and overwrites the start of the third. */
static unsigned sync_the_second_page(enum files_model model, uint64_t seed)
{
	struct inode *file = start_file(model);

	fill(file, 0, 3 * DISK_PAGE, 'a');
	struct journal_sync sync = journal_sync_start(
		file, (struct sync_request){.bytes = {DISK_PAGE + 1, DISK_PAGE + 2}});
	fill(file, 2 * DISK_PAGE, 1, 'b');
	journal_sync_finish(file, sync);
	cut_power(seed);
	CU_ASSERT(file->content.size >= DISK_PAGE + 2);
	EQUAL(byte_at(file, DISK_PAGE), 'a');
	EQUAL(byte_at(file, lesser(file->content.size, 2 * DISK_PAGE) - 1), 'a');
	if (byte_at(file, 2 * DISK_PAGE))
		EQUAL(byte_at(file, 2 * DISK_PAGE + 1), 'a');
	return (byte_at(file, 0) == 'a') + 2u * (byte_at(file, 3 * DISK_PAGE - 1) == 'a');
}

static void test_range_sync(void)
{
	EQUAL(outcomes(sync_the_second_page, FILES_JOURNALED), 0xf);
	EQUAL(outcomes(sync_the_second_page, FILES_POSIX), 0xf);
	EQUAL(outcomes(sync_the_second_page, FILES_ORDERED), 1 << 3);
}

/* XFS leaves both states. */
static void test_idle_syncs(void)
{
	struct inode *file = start_file(FILES_JOURNALED);
	struct sync_request beyond = {{DISK_PAGE, (int64_t)2 * DISK_PAGE}, .data_only = true};

	fill(file, 0, 100, 'a');
	journal_sync_finish(file, journal_sync_start(file, beyond));
	cut_power(0);
	EQUAL(file->content.size, 0);
	fill(file, 0, 100, 'a');
	sync_inode(file);
	create(disk.root, "other", S_IFREG);
	EQUAL(content_zero(&file->content, 0, 50, true), 0);
	journal_sync_finish(file,
			    journal_sync_start(file, (struct sync_request){.data_only = true}));
	cut_power(0);
	CU_ASSERT_PTR_NULL(inode_entry(disk.root, "other"));
}

static unsigned sync_before_a_gap(enum files_model model, uint64_t seed)
{
	struct inode *file = start_file(model);

	fill(file, 0, 100, 'a');
	sync_inode(file);
	fill(file, (int64_t)2 * DISK_PAGE, 1, 'b');
	fill(file, 0, 200, 'c');
	journal_sync_finish(file, journal_sync_start(file, (struct sync_request){{0, 200}, true}));
	cut_power(seed);
	EQUAL(byte_at(file, 0), 'c');
	return file->content.size < 200;
}

static unsigned allocate_in_a_gap(enum files_model model, uint64_t seed)
{
	struct inode *file = start_file(model);

	fill(file, DISK_PAGE, 1, 'a');
	content_record_size(&file->content, 100);
	cut_power(seed);
	return file->content.size == 100;
}

/* ext4 leaves both states. */
static void test_sizes_in_a_gap(void)
{
	EQUAL(outcomes(sync_before_a_gap, FILES_JOURNALED), 3);
	EQUAL(outcomes(sync_before_a_gap, FILES_ORDERED), 1);
	EQUAL(outcomes(allocate_in_a_gap, FILES_JOURNALED), 3);
	EQUAL(outcomes(allocate_in_a_gap, FILES_ORDERED), 1);
}

static void test_mapped_stores(void)
{
	struct inode *file = start_file(FILES_POSIX);

	fill(file, 0, 2 * DISK_PAGE, 'a');
	EQUAL(content_watch(&file->content), 0);
	memory_file_write(file->content.fd, "b", 1, 0);
	memory_file_write(file->content.fd, "b", 1, DISK_PAGE);
	sync_capture(file, 0, DISK_PAGE);
	sync_inode(file);
	cut_power(0);
	EQUAL(byte_at(file, 0), 'b');
	EQUAL(byte_at(file, DISK_PAGE), 'a');
}

static void test_errors(void)
{
	static const char pages[4 * DISK_PAGE];
	struct content *content = &start_file(FILES_JOURNALED)->content;

	EQUAL(content_allocate(content, 0, DISK_PAGE), 0);
	disk.error = ENOSPC;
	EQUAL(content_write(content, "ab", 2, DISK_PAGE - 2), 2);
	EQUAL(content_write(content, pages, sizeof(pages), DISK_PAGE), 2 * DISK_PAGE);
	EQUAL(content_write(content, pages, sizeof(pages), 3 * DISK_PAGE), -ENOSPC);
	EQUAL(content_write(content, "ab", 2, 3 * DISK_PAGE - 1), 1);
	EQUAL(content->size, 3 * DISK_PAGE);
	disk.error = EIO;
	EQUAL(content_write(content, "ab", 2, 0), -EIO);
	disk.error = 0;
	CU_ASSERT_FALSE(disk.limit_reached);
	EQUAL(content_allocate(content, 0, (int64_t)DISK_PAGES * DISK_PAGE + 1), -ENOSPC);
	CU_ASSERT_TRUE(disk.limit_reached);
}

static void test_punch_after_store(void)
{
	struct inode *file = start_file(FILES_JOURNALED);

	fill(file, 0, DISK_PAGE, 'a');
	EQUAL(content_watch(&file->content), 0);
	memory_file_write(file->content.fd, "b", 1, 0);
	EQUAL(content_zero(&file->content, 0, DISK_PAGE, true), 0);
	disk.error = ENOSPC;
	EQUAL(content_write(&file->content, "c", 1, 0), -ENOSPC);
}

static void test_preallocation_is_free(void)
{
	enum { SIZE = 64 << 20 };
	struct inode *file = start_file(FILES_POSIX);
	struct content *content = &file->content;
	struct stat status;
	size_t pieces = 0;

	EQUAL(content_allocate(content, 0, SIZE), 0);
	EQUAL(content_resize(content, SIZE), 0);
	fill(file, 0, 100, 'a');
	EQUAL(content_resize(content, 50), 0);
	for (size_t i = content->log.first; i < content->log.count; i++)
		pieces += content->log.changes[i].piece_count;
	EQUAL(pieces, 1);
	EQUAL(content_resize(content, SIZE), 0);
	EQUAL(fstat(content->fd, &status), 0);
	CU_ASSERT(status.st_blocks * 512 <= SIZE / 16);
}

static void test_logs_stay_short(void)
{
	struct inode *file = start_file(FILES_POSIX);

	create(create(disk.root, "unsynced", S_IFDIR), "file", S_IFREG);
	for (int i = 0; i < 1000; i++) {
		fill(file, i, 1, 'a');
		sync_inode(file);
		create(disk.root, "temporary", S_IFREG);
		move(disk.root, "temporary", disk.root, "other");
		sync_inode(disk.root);
	}
	CU_ASSERT(file->content.log.count < 20);
	CU_ASSERT(disk.operation_count < 20);
}

static void test_loss_report(void)
{
	struct inode *file = start_file(FILES_POSIX);
	struct text losses = {0};

	fill(file, 0, DISK_SECTOR + 1, 'a');
	move(disk.root, "file", disk.root, "other");
	journal_power_cut(&disk, 0, &losses);
	CU_ASSERT_STRING_EQUAL(
		losses.bytes,
		"lost the unsynced rename of /file to /other\n"
		"lost 2 of 2 unsynced sector writes in /file; its size went from 513 to 0\n");
	free(losses.bytes);
}

static void test_ranges(void)
{
	struct pcg32 random = pcg32_seeded(1, 1);
	struct ranges set = {0};
	uint64_t twin = 0;

	for (int i = 0; i < 5000; i++) {
		unsigned from = pcg32_below(&random, 56), to = from + pcg32_below(&random, 8);
		uint64_t mask = first_bits(to) & ~first_bits(from);
		EQUAL(ranges_count(&set, from, to), count_bits(twin & mask));
		(i % 2 ? ranges_add : ranges_remove)(&set, from, to);
		twin = i % 2 ? twin | mask : twin & ~mask;
		EQUAL(set.total, count_bits(twin));
		EQUAL(set.count, count_bits(twin & ~(twin << 1)));
	}
	free(set.list);
}

CU_TestInfo crash_model_tests[] = {
	{"a power cut keeps any subset of unsynced sectors", test_sectors},
	{"the model decides which directory operations survive", test_directory_operations},
	{"replacing a file is safe only with both syncs", test_replacing},
	{"only a journal makes a new name durable with its file", test_new_file},
	{"a moved file has exactly one name", test_moving},
	{"each sector and the size are ones that the file had since its sync", test_against_twin},
	{"a process crash keeps writes, but does not make them durable", test_process_crash},
	{"Linux writes changes back after 35 seconds", test_writeback},
	{"a later sync does not cover the pages of a failed one", test_failed_sync},
	{"a failed sync does not make a file's size durable", test_failed_sync_of_append},
	{"a sync of a range covers only its pages", test_range_sync},
	{"a sync of clean pages, or after a punch within a page, commits nothing", test_idle_syncs},
	{"a file may end within the gap before an unsynced write", test_sizes_in_a_gap},
	{"stores through a mapping are volatile until a sync of their range", test_mapped_stores},
	{"a full disk fails only the writes that need space", test_errors},
	{"a punch also frees a page with a store that is not synced", test_punch_after_store},
	{"a preallocated file costs only its written pages", test_preallocation_is_free},
	{"synced changes are forgotten", test_logs_stay_short},
	{"a power cut reports its losses", test_loss_report},
	{"a set of ranges agrees with a bit set", test_ranges},
	CU_TEST_INFO_NULL};
