/* Every planted bug of a built-in protocol has a scenario in scenarios/zoo, and keeps the
 * violations that earlier releases expect. */
#include "tests/tests.h"

#include "protocols/registry.h"
#include "sim/scenario/scenario.h"
#include "tests/cli/shell.h"

#include <glob.h>

/* Adds the bugs that the scenario enables to `enabled`, which has one row per protocol. */
static void add_enabled_bugs(const char *path, uint64_t enabled[][BUG_WORDS])
{
	struct complaints complaints = {0};
	struct scenario *scenario = scenario_read(path, &complaints);

	CU_ASSERT_PTR_NOT_NULL(scenario);
	if (!scenario)
		return;
	for (unsigned group = 0; group < scenario->group_count; group++)
		for (size_t i = 0; protocols[i]; i++)
			if (scenario->groups[group].protocol == protocols[i])
				for (unsigned word = 0; word < BUG_WORDS; word++)
					enabled[i][word] |= scenario->groups[group].bugs[word];
	scenario_free(scenario);
}

static void every_planted_bug_has_a_zoo_scenario(void)
{
	uint64_t enabled[REGISTRY_MAX][BUG_WORDS] = {0};
	unsigned covered = 0, missing = 0;
	glob_t files;

	CU_ASSERT_FATAL(glob("scenarios/zoo/*.yaml", 0, NULL, &files) == 0);
	for (size_t i = 0; i < files.gl_pathc; i++)
		add_enabled_bugs(files.gl_pathv[i], enabled);
	globfree(&files);
	for (size_t i = 0; protocols[i] && !registry_brought(protocols[i]); i++) {
		const struct bug *bugs = protocols[i]->bugs;

		for (unsigned bug = 0; bugs && bugs[bug].name; bug++) {
			if (enabled[i][bug / 64] >> bug % 64 & 1) {
				covered++;
				continue;
			}
			printf("\n  no scenario in scenarios/zoo enables %s.%s", protocols[i]->name,
			       bugs[bug].name);
			missing++;
		}
	}
	CU_ASSERT(covered > 0);
	EQUAL(missing, 0);
}

/* The canary shows that today's scenarios have the violations that they expect. A new assertion may
 * end a run before the violation that a released scenario expects, and would need a change here. */
static void no_expected_violation_of_a_release_is_dropped(void)
{
#define LIST "grep -o 'violation: {of: [a-z-]*' scenarios/zoo/*.yaml | sort"
	shell_begin();
	EQUAL(shell("tar -xzf \"$HERE\"/tests/compat/samples/96aba79/scenarios.tar.gz && " LIST
		    " >old.txt && test -s old.txt && (cd \"$HERE\" && " LIST ") >new.txt"),
	      0);
	EQUAL(shell("comm -23 old.txt new.txt"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	EQUAL(shell("sed '/^scenario:/a release: 1.2.0' "
		    "scenarios/zoo/multipaxos-learns-as-leader.yaml "
		    ">old.yaml && \"$ORDEAL\" run old.yaml --no-plots"),
	      0);
	shell_end();
}

CU_TestInfo zoo_coverage_tests[] = {
	{"every planted bug has a zoo scenario", every_planted_bug_has_a_zoo_scenario},
	{"no expected violation of a release is dropped",
	 no_expected_violation_of_a_release_is_dropped},
	CU_TEST_INFO_NULL,
};
