/* Memory that is mapped on demand, and the commands under an address space limit. */
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/host_limit.h"
#include "sim/plugin/plugin.h"
#include "tests/plugin/outsiders.h"
#include "tests/skip.h"
#include "tests/tests.h"
#include "tests/world/stage.h"

static void regions_grow_in_place_without_overlapping(void)
{
	struct region one = region_open(0, UINT32_MAX), other = region_open(0, UINT32_MAX);
	char *base = one.base;

	CU_ASSERT(one.mapped <= 8 << 20);
	base[0] = 1;
	other.base[0] = 2;
	for (uint64_t size = 2; size <= 1 << 28; size *= 3) {
		CU_ASSERT_PTR_EQUAL(region_reserve(&one, size), base);
		base[size - 1] = 1;
		EQUAL(region_reserve(&other, size)[size - 1], 0);
	}
	EQUAL(base[0], 1);
	region_close(&one);
	region_close(&other);
}

static void the_arena_grows_again_after_a_restore(void)
{
	play_prepare();
	play_begin();
	struct snapshot *snapshot = world_snapshot(play.world);
	char *first = arena_bump(&play.world->arena, 6 << 20);

	world_restore(play.world, snapshot);
	CU_ASSERT_PTR_EQUAL(arena_bump(&play.world->arena, 14 << 20), first);
}

#define CANNOT_BE_LIMITED "ASan cannot start under a limit on memory"

static void use_a_large_stack_frame(struct env *env)
{
	char frame[6 << 20];

	(void)env;
	memset(frame, 1, sizeof(frame));
	must_write(frame);
}

static void a_stack_that_cannot_grow_is_not_a_protocol_crash(void)
{
	REQUIRE_UNSANITIZED(CANNOT_BE_LIMITED);
	int status = 0;

	play_prepare();
	play_begin();
	play_act_at(MS, 0, use_a_large_stack_frame);
	fflush(NULL);
	pid_t child = fork();

	if (!child) {
		close(STDERR_FILENO);
		setrlimit(RLIMIT_AS, &(struct rlimit){1 << 20, 1 << 20});
		_exit(play_run(S) == RAN_FAILED);
	}
	EQUAL(waitpid(child, &status, 0), child);
	EQUAL(WEXITSTATUS(status), 3);
}

static void results_do_not_depend_on_the_limit(void)
{
	REQUIRE_UNSANITIZED(CANNOT_BE_LIMITED);
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write("", "ORDEAL_ASSERT(env, env_now(env) < 50000000);", "");
	shell_file(
		"commands.sh",
		"$ORDEAL run \"$HERE\"/tests/data/trace/small.yaml --jobs 2 --trace --no-plots\n"
		"echo $? > out/statuses\n"
		"$ORDEAL run mine.yaml --plugin ./mine.so --seeds 1..4 --jobs 2\n"
		"echo $? >> out/statuses\n"
		"$ORDEAL shrink mine.yaml --plugin ./mine.so --seed 1 --jobs 2 > out/minimal.yaml\n"
		"echo $? >> out/statuses\n"
		"$ORDEAL fuzz mine.yaml --plugin ./mine.so --runs 4 --jobs 2 --found out\n"
		"echo $? >> out/statuses\n");
	EQUAL(shell("make -s mine.so && sh commands.sh && mv out unlimited && ulimit -v 200000 && "
		    "sh commands.sh && diff -r unlimited out"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_text("out/statuses"), "0\n1\n0\n1\n");
	shell_end();
}

/* Returns whether nearly all of a large limit is still available after loading the plug-in. */
static bool loads_without_reserving(const char *path)
{
	const size_t limit = (size_t)65 << 30, used_max = (size_t)1 << 30;
	char why[PLUGIN_WHY_MAX];

	if (setrlimit(RLIMIT_AS, &(struct rlimit){limit, limit}) || !plugin_load(path, why))
		return false;
	return mmap(NULL, limit - used_max, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) !=
	       MAP_FAILED;
}

static void a_plug_in_leaves_the_limit_to_the_runs(void)
{
	REQUIRE_UNSANITIZED(CANNOT_BE_LIMITED);
	char path[4096];
	int status = 0;

	if (host_limit_describe(RLIMIT_AS, NULL))
		skip_test("needs an unlimited address space");
	outsiders_begin();
	plug_in_write("", "", "");
	EQUAL(shell("make -s mine.so"), 0);
	snprintf(path, sizeof(path), "%s/mine.so", getenv("T"));
	fflush(NULL);
	pid_t child = fork();

	if (!child)
		_exit(!loads_without_reserving(path));
	EQUAL(waitpid(child, &status, 0), child);
	EQUAL(status, 0);
	shell_end();
}

static void running_out_of_memory_is_inconclusive(void)
{
	REQUIRE_UNSANITIZED(CANNOT_BE_LIMITED);
	static const char *const commands[] = {"run", "run --seeds 1..4", "fuzz --runs 4",
					       "shrink --seed 1"};
	char line[160];

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write("", "env_free(env, env_alloc(env, 60 << 20));", "");
	EQUAL(shell("make -s mine.so"), 0);
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		snprintf(line, sizeof(line),
			 "ulimit -v 110000 && $ORDEAL %s mine.yaml --plugin ./mine.so --jobs 2",
			 commands[i]);
		EQUAL(shell(line), 3);
		CONTAINS(shell_err(), "ulimit -v");
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "protocol-crashed"));
		EQUAL(shell("find . -name '*seed-*' | grep ."), 1);
	}
	shell_end();
}

CU_TestInfo region_tests[] = {
	{"regions grow in place without overlapping", regions_grow_in_place_without_overlapping},
	{"the arena grows again after a restore", the_arena_grows_again_after_a_restore},
	{"a stack that cannot grow is not a protocol crash",
	 a_stack_that_cannot_grow_is_not_a_protocol_crash},
	{"results do not depend on the limit", results_do_not_depend_on_the_limit},
	{"a plug-in leaves the limit to the runs", a_plug_in_leaves_the_limit_to_the_runs},
	{"running out of memory is inconclusive", running_out_of_memory_is_inconclusive},
	CU_TEST_INFO_NULL,
};
