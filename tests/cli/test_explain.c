/* `ordeal explain`, for every name of every table, and the reports that end with it. */
#include "tests/tests.h"

#include "protocols/registry.h"
#include "sim/check/rules.h"
#include "sim/cli/commands/commands.h"
#include "sim/run/verdict/finding.h"
#include "sim/scenario/reader.h"
#include "sim/world/trace/observations.h"
#include "tests/cli/shell.h"

#include <stdarg.h>
#include <unistd.h>

/* The explanation must contain `expected`, and name a page that exists. */
printf_like(2, 3) static void expect_explained(const char *expected, const char *format, ...)
{
	char name[FINDING_ID_MAX], command[] = "explain", page[200] = "";
	struct text_stream stream;
	FILE *original = stdout;
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(name, sizeof(name), format, arguments);
	va_end(arguments);
	stdout = text_stream_open(&stream);
	int status = explain_command.run(2, (char *[]){command, name, NULL});

	stdout = original;
	char *text = text_stream_close(&stream);
	const char *manual = strstr(text, "/sim/docs/");

	EQUAL(status, STATUS_HELD);
	CONTAINS(text, expected);
	CU_ASSERT(manual && sscanf(manual, "/%199[^#\n]", page) == 1 && access(page, R_OK) == 0);
	free(text);
}

static void every_result_has_advice(void)
{
	for (unsigned i = 0; i < JUDGES_BUILTIN; i++) {
		expect_explained("What to try: ", "%s", judges[i].name);
		expect_explained("fault model", "p/unknown/%s-outside-fault-model", judges[i].name);
		expect_explained("--check-budget", "p/unknown/%s-check-budget", judges[i].name);
		expect_explained("its memory", "p/unknown/%s-memory-limit", judges[i].name);
		expect_explained("-undecided (reason)", "p/unknown/%s-undecided", judges[i].name);
	}
	for (unsigned i = RULE_NONE + 1; i < RULE_LIMIT; i++) {
		const char *checker = i < RULE_COUNT ? judges[rule_table[i].checker].name : "mine";

		expect_explained("What to try: ", "%s", rule_table[i].id);
		expect_explained(rule_table[i].id, "p/%s/%s/dccad9a0.5d1c07", checker,
				 rule_table[i].id);
	}
	for (unsigned i = 0; i < OBLIGATION_KINDS; i++) {
		const struct obligation_row *row = &obligation_rows[i];
		char reason[FINDING_NAME_MAX];

		obligation_reason_id(&(struct obligation){.kind = i, .subject = "x"}, reason,
				     sizeof(reason));
		expect_explained("Usual causes: ", "%s", obligation_names[i]);
		expect_explained(row->advice ? "First step: " : "What to try: ", "%s",
				 row->former_name ? row->former_name : obligation_names[i]);
		expect_explained(row->rest, "_/unknown/%s", reason);
	}
}

static void every_setting_is_explained(void)
{
	for (unsigned i = 0; i < SECTIONS; i++)
		for (const struct key *key = NULL; (key = key_next((enum section)i, key));)
			if (key->type != TYPE_NOT_YET && i == IN_SCENARIO)
				expect_explained("default: ", "%s", key->name);
			else if (key->type != TYPE_NOT_YET)
				expect_explained("default: ", "%.*s.%s",
						 (int)strcspn(section_names[i], " "),
						 section_names[i], key->name);
	for (unsigned i = 0; i < EXPECTATION_KINDS; i++)
		expect_explained("expect.", "%s", expectation_forms[i].name);
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		expect_explained("target: ", "%s", fault_kinds[i].name);
	for (unsigned i = 0; protocols[i]; i++) {
		const struct protocol *protocol = protocols[i];

		for (const struct option *at = protocol->options; at && at->name; at++)
			expect_explained("default: ", "%s.%s", protocol->name, at->name);
		for (const struct bug *at = protocol->bugs; at && at->name; at++)
			expect_explained("Broken rule: ", "%s.%s", protocol->name, at->name);
		for (const struct invariant *at = protocol->invariants; at && at->name; at++)
			expect_explained("Requires: ", "%s/%s/always", protocol->name, at->name);
	}
}

static void systems_and_observations_are_explained(void)
{
	for (unsigned i = 0; protocols[i]; i++)
		expect_explained("(protocol)", "%s", protocols[i]->name);
	for (unsigned i = 0; apps[i]; i++)
		expect_explained(apps[i]->operations[0].name, "%s", apps[i]->name);
	for (unsigned i = 0; i < OBSERVATION_COUNT; i++)
		if (i != OBSERVATION_COUNT && observation_names[i])
			expect_explained("(observation)", "%s", observation_names[i]);
}

static void the_manual_defines_terms_and_declarations(void)
{
	static const char *const cases[][2] = {
		{"promises", "Meaning: The message is a promise"},
		{"promises", "plugin-protocol.md#message-types\n"},
		{"on_message", "python-sdk.md#handlers\n"},
		{"stalls_in_partial_partitions", "CheckQuorum."},
		{"StallsInPartialPartitions", "(declaration of an external node)"},
		{"patience", "Returns the protocol's longest timeout"},
		{"inapplicable_checkers", "(declaration)"},
		{"lost_unsynced", "A crash may lose writes"},
		{"deduplicates", "takes effect once"},
		{"nodes_max", "largest supported group"},
		{"read_confirmed", "SAW_READ_CONFIRMED (observation)"},
		{"not exercised", "The checker made no check."},
		{"abstract state", "(term)"},
		{"node", "One member of a group"},
		{"inconclusive", "for one of these reasons."},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		expect_explained(cases[i][1], "%s", cases[i][0]);
}

static void advice_fits_the_system(void)
{
	shell_begin();
	shell_file("node.sh", "exec <&3 >&4; read -r hello\n"
			      "echo '{\"version\":1, \"name\":\"mine\", \"timeout\":1000000}'\n"
			      "while read -r event; do echo '[]'; done\n");
	EQUAL(shell("for id in raft/protocol-crashed mine/protocol-crashed etcd/protocol-crashed "
		    "other/liveness; do $ORDEAL explain --exec 'sh node.sh' $id | "
		    "grep -oE '^What|--gdb|server.survives|node-log' | xargs; done"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "What --gdb\nWhat\nWhat --gdb server.survives\nWhat\n");
	EQUAL(shell("$ORDEAL fuzz --exec 'sh node.sh' --runs 1 --coverage"), 2);
	CONTAINS(shell_err(), "a separate program");
	CONTAINS(shell_err(), "findings.md");
	shell_file("s.yaml", "scenario: 1\nname: s\nrun: {duration: 10ms, seeds: 1}\n"
			     "cluster: {exec: sh node.sh, nodes: 1, app: kv}\n");
	EQUAL(shell("$ORDEAL run s.yaml --verbose --no-plots | grep -E 'SAW_|lease_held'"), 0);
	CONTAINS(shell_out(), "(`lease_held`)");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "SAW_"));
	shell_end();
}

static void other_spellings_are_accepted(void)
{
	static const char *const cases[][2] = {
		{"raft liveness: violated [raft/liveness/no-leader] (known)", "no-leader (rule)"},
		{"raft vote-once", "vote-once (checker)"},
		{"raft agreement: words of an old release", "agreement (checker)"},
		{"raft unknown: the limit 'events' was reached", "run.max_events"},
		{"p/unknown/external-program-memory-limit", "could not continue"},
		{"p/unknown/a-reason-of-another-build", "unknown (reason)"},
		{"p/died/signal-9", "--jobs"},
		{"faults.2.for", "faults.for ("},
		{"cluster.log.options.batch", "cluster.options.batch (raft)"},
		{"per_node.n2.disk.sync", "of this node"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		expect_explained(cases[i][1], "%s", cases[i][0]);
}

static void unknown_names_get_suggestions(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL explain run.strikt"), 2);
	CONTAINS(shell_err(), " run.strict");
	EQUAL(shell("$ORDEAL explain 'abstract states'"), 2);
	CONTAINS(shell_err(), " abstract state");
	EQUAL(shell("$ORDEAL explain raft/liveness/no-laeder"), 2);
	CONTAINS(shell_err(), " no-leader");
	CONTAINS(shell_err(), "\"raft/liveness/no-laeder\"");
	EQUAL(shell("for name in '' . / : '#' a//b disk.strict $(printf %09000d 1); do "
		    "$ORDEAL explain \"$name\"; test $? = 2 || exit; done"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

static void reports_end_with_a_command_that_works(void)
{
#define BRIEF "raft/calm --set run.duration=3s --set run.heal=3s --seeds 1..1 --jobs 1 "
#define FUZZ  "fuzz --protocol single --runs 1 --jobs 1 "
	static const char *const reports[][2] = {
		{"run zoo/29-serves-stale-reads --no-plots", "(rule)"},
		{"run " BRIEF "--no-plots --set run.max_events=100", "limit-events"},
		{"run " BRIEF "--no-plots --set 'expect=[latency: {p50: 1us}]'", "unmet (reason)"},
		{"run " BRIEF "--no-plots --set 'expect=[violation: {of: agreement, within: 1}]'",
		 "expect.violation"},
		{"check stale.edn", "linearizability"},
		{"check open.edn", "history-undecided"},
		{"shrink zoo/29-serves-stale-reads --shrink-budget 1 --jobs 1", "(rule)"},
		{FUZZ "--set run.max_events=5 --db a.db", "limit-events"},
		{"merge a.db", "limit-events"},
		{FUZZ, "limit-events"},
		/* The first point is only inconclusive. */
		{"sweep " BRIEF
		 "--vary run.max_events=100,1M --set 'expect=[elections: {max: 0}]' --db b.db",
		 "unmet (reason)"},
		{"merge b.db", "unmet (reason)"},
		{"explore --protocol synod --bug synod.promises-before-durable --requests 1",
		 "persist-before-send"},
		{"explore --protocol raft --timeouts 2 --states 10", "exploration-undecided"},
		{"calibrate raft/calm --set network.default.loss=100%", "trial-failed"},
	};

	shell_begin();
	shell_file("stale.edn", "{:process 0 :type :invoke :f :write :value 1}\n"
				"{:process 0 :type :ok :f :write :value 1}\n"
				"{:process 0 :type :invoke :f :read :value nil}\n"
				"{:process 0 :type :ok :f :read :value 2}\n");
	shell_file("open.edn", "{:process 0 :type :invoke :f :write :value 1}\n");
	EQUAL(shell("ln -s \"$ORDEAL\" 'my ordeal' && ln -s \"$ORDEAL\" ordeal"), 0);
	for (size_t i = 0; i < sizeof(reports) / sizeof(reports[0]); i++) {
		char *line = text_printf("'./my ordeal' %s | tail -n 3 | "
					 "sed -nE 's/^[ #]*[Ee]xplain:? //p' | PATH=.:$PATH sh",
					 reports[i][0]);

		EQUAL(shell(line), 0);
		CONTAINS(shell_out(), "Usual causes: ");
		CONTAINS(shell_out(), reports[i][1]);
		free(line);
	}
	EQUAL(shell("sed -i 's/protocol: single/protocol: gone/' found/single*.yaml && "
		    "$ORDEAL " FUZZ),
	      3);
	CONTAINS(shell_out(), " explain not-replayed\n");
	shell_end();
}

static void advice_says_what_it_may_hide(void)
{
	expect_explained("second bug", "other-violation");
	expect_explained("it has a bug", "refused-took-effect");
	expect_explained("misses", "protocol-crashed");
	expect_explained("hides", "replica-lags");
	expect_explained("new races", "race-reported");
	expect_explained("messages repeat", "limit-events");
	expect_explained("if outside the fault model: ", "linearizability");
	expect_explained("unnoticed", "not-replayed");
}

static void an_interrupted_search_says_so(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol single --jobs 1 --worlds > log & "
		    "while kill -0 $! && ! test -s log; do sleep 0.01; done; kill $!; wait $!"),
	      130);
	EQUAL(shell("tail -n 1 log | grep '^INCONCLUSIVE: interrupted; no findings'"), 0);
	shell_end();
}

CU_TestInfo explain_tests[] = {
	{"every result has advice", every_result_has_advice},
	{"every setting is explained", every_setting_is_explained},
	{"systems and observations are explained", systems_and_observations_are_explained},
	{"the manual defines terms and declarations", the_manual_defines_terms_and_declarations},
	{"advice fits the system", advice_fits_the_system},
	{"other spellings are accepted", other_spellings_are_accepted},
	{"unknown names get suggestions", unknown_names_get_suggestions},
	{"reports end with a command that works", reports_end_with_a_command_that_works},
	{"advice says what it may hide", advice_says_what_it_may_hide},
	{"an interrupted search says so", an_interrupted_search_says_so},
	CU_TEST_INFO_NULL,
};
