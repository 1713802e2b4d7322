/* `ordeal fuzz --coverage`, and the map from probes to source lines. */
#include "sim/plugin/code_map.h"
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

#define BUILD_MINE " -w -shared -fPIC -I\"$HERE\" mine.c -o mine.so"
#define FUZZ_MINE  "$ORDEAL fuzz mine.yaml --plugin ./mine.so --runs 4 --shrink-budget 1"

/* The functions are on lines 2 to 8 of the plug-in. */
static void write_plugin(void)
{
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write("static void never(struct env *env) { env_note(env, \"never\"); }\n"
		      "static void always(struct env *env)\n{\n"
		      "if (env_self(env) > 60)\n"
		      "  never(env);\n"
		      "env_note(env, \"always\");\n}",
		      "always(env);", "");
}

static void check_compiler(const char *build)
{
	write_plugin();
	EQUAL(shell(build), 0);
	EQUAL(shell(FUZZ_MINE " --coverage --jobs 1"), 1);
	CONTAINS(shell_out(), "code coverage, written to coverage.info\n");
	CONTAINS(shell_out(), "\n  never called  never (mine.c:2)\n");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "always (mine.c"));
	CONTAINS(shell_text("coverage.info"), "/mine.c\nFN:2,never\nFNDA:0,never\n");
	CONTAINS(shell_text("coverage.info"), "\nDA:6,0\n");
	/* The lines around the branch ran once per call. Shrinking adds no counts. */
	EQUAL(shell("calls=$(sed -n 's/^FNDA:\\([1-9][0-9]*\\),always/\\1/p' coverage.info) && "
		    "grep -x DA:5,$calls coverage.info && grep -x DA:7,$calls coverage.info"),
	      0);
	EQUAL(shell(FUZZ_MINE
		    " --lcov three.info --jobs 3 --shrink-budget 9; cmp coverage.info three.info"),
	      0);
	shell_end();
}

static void gcc_gives_the_same_counts_for_any_number_of_workers(void)
{
	check_compiler("gcc -g -O0 -fsanitize-coverage=trace-pc" BUILD_MINE);
}

static void clang_gives_the_same_counts_for_any_number_of_workers(void)
{
	REQUIRE("clang");
	check_compiler("clang-22 -g -O0 -fsanitize-coverage=trace-pc,no-prune" BUILD_MINE);
}

static void unusable_builds_are_refused_before_the_search(void)
{
	static const char *const rows[][2] = {
		{"gcc -g" BUILD_MINE, "has no coverage probes"},
		{"gcc -fsanitize-coverage=trace-pc" BUILD_MINE, "has no line numbers"},
	};

	write_plugin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		EQUAL(shell(rows[i][0]), 0);
		EQUAL(shell(FUZZ_MINE " --coverage"), 2);
		CONTAINS(shell_err(), rows[i][1]);
	}
	EQUAL(shell("PATH=/nowhere " FUZZ_MINE " --coverage"), 2);
	CONTAINS(shell_err(), "install objdump");
	EQUAL(shell(FUZZ_MINE " --lcov mine.c/coverage.info"), 2);
	CONTAINS(shell_err(), "mine.c");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --runs 1 --coverage"), 2);
	CONTAINS(shell_err(), "the built-in protocols have no coverage probes");
	EQUAL(shell("test ! -e coverage.info"), 0);
	shell_end();
}

static void the_project_template_has_a_coverage_target(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init mine && make -s -C mine coverage FUZZ_RUNS=2"), 0);
	CONTAINS(shell_out(), "code coverage, written to coverage.info\n");
	CONTAINS(shell_text("mine/coverage.info"), "/protocol.c\n");
	/* The unit's first function is in ordeal.h. Its lines must not be listed under protocol.c.
	 */
	EQUAL(shell("awk -F '[:,]' -v last=$(wc -l <mine/protocol.c) '/^SF:/ { own = /protocol.c$/ "
		    "} "
		    "own && /^(DA|FN):/ && $2 > last { exit 1 }' mine/coverage.info"),
	      0);
	shell_end();
}

static void a_block_of_arm_code_ends_at_a_branch(void)
{
	struct code_map map;

	code_map_parse(&map,
		       strdup("0000000000000700 <f>:\nf():\n/a b:c.c:3\n 700:\tstp\tx29, x30\n"
			      " 704:\tbl\t600 <__sanitizer_cov_trace_pc@plt>\n"
			      "/a b:c.c:4 (discriminator 1)\n 708:\tcbz\tw0, 718 <f+0x18>\n"
			      "/a b:c.c:5\n 70c:\tmov\tw0, #1\n"
			      " 710:\tbl\t600 <__sanitizer_cov_trace_pc@plt>\n"
			      "/a b:c.c:6\n 714:\tret\n"));
	EQUAL(map.probes, 2);
	EQUAL(map.count, 3);
	if (map.count == 3) {
		CU_ASSERT(map.lines[0].starts_function && map.lines[0].line == 3);
		CU_ASSERT(map.lines[1].probe == 0x708 && map.lines[1].line == 4);
		CU_ASSERT(map.lines[2].probe == 0x714 && map.lines[2].line == 6);
		CU_ASSERT_STRING_EQUAL(map.lines[2].file, "/a b:c.c");
	}
	code_map_free(&map);
}

CU_TestInfo coverage_tests[] = {
	{"gcc gives the same counts for any number of workers",
	 gcc_gives_the_same_counts_for_any_number_of_workers},
	{"clang gives the same counts for any number of workers",
	 clang_gives_the_same_counts_for_any_number_of_workers},
	{"unusable builds are refused before the search",
	 unusable_builds_are_refused_before_the_search},
	{"the project template has a coverage target", the_project_template_has_a_coverage_target},
	{"a block of Arm code ends at a branch", a_block_of_arm_code_ends_at_a_branch},
	CU_TEST_INFO_NULL,
};
