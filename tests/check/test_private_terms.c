/* A node may lose an unsynced term that it has shown to no other node. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

static void only_a_private_term_may_be_lost(void)
{
	static const struct {
		const char *style;
		bool is_violation;
	} cases[] = {{"silent", false},     {"twice", false},      {"sends-before", true},
		     {"sends-after", true}, {"sends-later", true}, {"syncs", true},
		     {"leads", true},       {"lower", true}};
	char line[300];

	shell_begin();
	EQUAL(shell("cp $HERE/protocols/external/python/ordeal.py "
		    "$HERE/tests/external/lazy_term.py ."),
	      0);
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: lazy-term, nodes: 3}\n"
			     "workload: {clients: 0}\n"
			     "run: {duration: 300ms, safety_only: true, seeds: 1}\n"
			     "faults: [{at: 200ms, power_cut: n2, for: 10ms}]\nexpect: [safe]\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		snprintf(line, sizeof(line),
			 "$ORDEAL run s.yaml --seed 1 --no-plots --exec 'python3 lazy_term.py %s'",
			 cases[i].style);
		EQUAL(shell(line), cases[i].is_violation);
		EQUAL(strstr(shell_out(), "/term-decreased") != NULL, cases[i].is_violation);
	}
	shell_end();
}

CU_TestInfo private_terms_tests[] = {
	{"only a private term may be lost", only_a_private_term_may_be_lost},
	CU_TEST_INFO_NULL,
};
