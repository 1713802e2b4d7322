/* The reader of /proc/PID/maps. The oracle is the mappings that the test makes. */
#include "tests/tests.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/memory_map.h"

static void mappings_are_described(void)
{
	const size_t page = (size_t)sysconf(_SC_PAGESIZE);
	int file = memfd_create("a r-xp name", MFD_CLOEXEC);
	char *start = mmap(NULL, 3 * page, PROT_READ, MAP_SHARED, file, 0);
	struct memory_area area = {0};
	struct stat status;

	EQUAL(fstat(file, &status), 0);
	CU_ASSERT_FATAL(start != MAP_FAILED);
	CU_ASSERT(mmap(start + page, page, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1,
		       0) != MAP_FAILED);
	struct memory_map map = memory_map_open(getpid());

	while (area.start != (uintptr_t)start + page)
		CU_ASSERT_FATAL(memory_map_next(&map, &area));
	CU_ASSERT_STRING_EQUAL(area.permissions, "---p");
	CU_ASSERT_STRING_EQUAL(area.path, "");
	EQUAL(area.inode, 0);
	CU_ASSERT_FATAL(memory_map_next(&map, &area));
	EQUAL(area.end, (uintptr_t)start + 3 * page);
	EQUAL(area.offset, 2 * page);
	EQUAL(area.inode, status.st_ino);
	CU_ASSERT_STRING_EQUAL(area.permissions, "r--s");
	CU_ASSERT_STRING_EQUAL(area.path, "/memfd:a r-xp name (deleted)");
	memory_map_close(&map);
	munmap(start, 3 * page);
	close(file);
}

static void a_missing_process_has_no_mappings(void)
{
	struct memory_map map = memory_map_open(-1);
	struct memory_area area;

	CU_ASSERT(!memory_map_next(&map, &area));
	memory_map_close(&map);
}

CU_TestInfo memory_map_tests[] = {
	{"anonymous memory and a file with spaces in its name are described",
	 mappings_are_described},
	{"a missing process has no mappings", a_missing_process_has_no_mappings},
	CU_TEST_INFO_NULL,
};
