/* Compares the differences that setup_parts.h finds with the descriptions of the same parts. */
#include "tests/tests.h"

#include <glob.h>

#include "sim/base/array.h"
#include "sim/cli/args/values.h"
#include "sim/cli/print/scenario_text.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/setting.h"
#include "sim/search/setup_parts.h"

static const enum setup_part parts[] = {SETUP_NODES, SETUP_ARRIVALS, SETUP_DELAY, SETUP_LOSS,
					SETUP_LOAD,  SETUP_NETWORK,  SETUP_FAULTS};
enum { PARTS = sizeof(parts) / sizeof(parts[0]) };

struct described {
	const char *name;
	struct scenario *scenario;
	char *text[PARTS];
};

static struct described describe(const char *name, struct scenario *scenario)
{
	struct described result = {.name = name, .scenario = scenario};

	for (unsigned i = 0; i < PARTS; i++)
		result.text[i] = parts[i] == SETUP_LOAD      ? scenario_text_load(scenario)
				 : parts[i] == SETUP_NETWORK ? scenario_text_network(scenario)
				 : parts[i] == SETUP_FAULTS
					 ? scenario_text_faults(scenario)
					 : scenario_text_brief(scenario, ~(unsigned)parts[i]);
	return result;
}

static void expect_agreement(const struct described *a, const struct described *b)
{
	const unsigned differences = setup_differences(a->scenario, b->scenario);
	unsigned wrong = 0;

	for (unsigned i = 0; i < PARTS; i++) {
		/* A summary omits some parts of a scenario with listed steps. */
		const bool is_omitted = !*a->text[i] && !*b->text[i];

		if (is_omitted || !strcmp(a->text[i], b->text[i]) == !(differences & parts[i]))
			continue;
		fprintf(stderr, "%s: %s\n%s: %s\n", a->name, a->text[i], b->name, b->text[i]);
		wrong++;
	}
	EQUAL(wrong, 0);
}

/* Checks each pair, and frees the list. */
static void check_pairs(struct described *list, size_t count)
{
	CU_ASSERT(count > 1);
	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k <= i; k++)
			expect_agreement(&list[i], &list[k]);
	for (size_t i = 0; i < count; i++) {
		for (unsigned part = 0; part < PARTS; part++)
			free(list[i].text[part]);
		scenario_free(list[i].scenario);
	}
	free(list);
}

static void shipped_scenarios_differ_as_described(void)
{
	glob_t files;
	size_t count = 0;

	CU_ASSERT_FATAL(glob("scenarios/*/*.yaml", 0, NULL, &files) == 0);
	struct described *list = array_new(files.gl_pathc, sizeof(*list));

	for (size_t i = 0; i < files.gl_pathc; i++) {
		const char *path = files.gl_pathv[i];
		/* Reading the others would load their plug-ins. */
		struct scenario *scenario = strstr(path, "/foreign/") || strstr(path, "/external/")
						    ? NULL
						    : scenario_read(path, &(struct complaints){0});

		if (scenario)
			list[count++] = describe(path, scenario);
	}
	check_pairs(list, count);
	globfree(&files);
}

static void single_settings_differ_as_described(void)
{
	static const char *const settings[] = {"cluster.nodes=7",
					       "cluster.protocol=multipaxos",
					       "workload.clients=9",
					       "workload.keys=77",
					       "workload.timeout=3s",
					       "workload.skew=zipf(0.5)",
					       "workload.conflicts=10%",
					       "workload.inserts=10%",
					       "workload.read_modify_write=10%",
					       "workload.value_size=1KB",
					       "workload.operations=7",
					       "workload.mix={get: 1%, put: 99%}",
					       "network.default.latency=7ms",
					       "network.default.loss=7%",
					       "network.default.duplicate=7%",
					       "network.default.reorder=7%",
					       "network.default.corrupt=7%",
					       "network.default.bandwidth=7MB/s",
					       "faults=[{at: 1s, crash: n1}]",
					       "faults=[{at: 2s, crash: n1}]",
					       "faults=[{at: 1s, crash: n2}]",
					       "faults=[{at: 1s, pause: n1}]",
					       "faults=[{at: 1s, crash: n1, for: 1s}]",
					       "faults=[{at: 1s, slow_disk: n1, times: 2x}]",
					       "faults=[{at: 1s, slow_disk: n1, times: 3x}]",
					       "nemesis=[{every: 1s}]",
					       "nemesis=[{every: 2s}]",
					       "nemesis=[{every: 1s, choose: {crash: 1}}]",
					       "failures={mtbf: 9s, mttr: 1s}",
					       "failures={mtbf: 9s, mttr: 2s}"};
	enum { SETTINGS = sizeof(settings) / sizeof(settings[0]) };
	struct described *list = array_new(SETTINGS, sizeof(*list));

	for (size_t i = 0; i < SETTINGS; i++) {
		struct setting_list set = {0};

		/* Several of these settings exclude the file's skew. */
		if (!strstr(settings[i], "skew"))
			flag_parse_setting(&set, "workload.skew=null", (char[COMPLAINT_MAX]){0});
		CU_ASSERT(flag_parse_setting(&set, settings[i], (char[COMPLAINT_MAX]){0}));
		struct scenario *scenario = scenario_read_with("scenarios/raft/calm.yaml", &set,
							       &(struct complaints){0});

		setting_list_free(&set);
		CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
		list[i] = describe(settings[i], scenario);
	}
	check_pairs(list, SETTINGS);
}

CU_TestInfo setup_parts_tests[] = {
	{"shipped scenarios differ in the parts whose descriptions differ",
	 shipped_scenarios_differ_as_described},
	{"one setting changes the parts whose descriptions it changes",
	 single_settings_differ_as_described},
	CU_TEST_INFO_NULL};
