/* Finding IDs, and the lines of a --known file that match them. */
#include "tests/tests.h"

#include "sim/base/input.h"
#include "sim/check/rules.h"
#include "sim/search/database/known.h"
#include "sim/search/database/legacy_signature.h"
#include "sim/search/database/legacy_signature_tables.h"
#include "tests/cli/shell.h"

#define ID     "raft/vote-once/double-vote"
#define LEGACY "raft vote-once: at most one vote a term, crashes or not"

static bool file_matches(const char *text, const char *id)
{
	struct finding_key key;
	char path[1000];

	shell_file("known", text);
	snprintf(path, sizeof(path), "%s/known", getenv("T"));
	struct known_findings *known = known_read(path);

	CU_ASSERT(known != NULL);
	CU_ASSERT(finding_key_parse(&key, id));
	bool matches = known_match(known, &key);

	known_free(known);
	return matches;
}

static void every_line_form_matches_only_its_findings(void)
{
	static const char *const files[] = {ID,
					    "vote-once",
					    "raft vote-once",
					    " raft \t vote-once # ticket: 12\n",
					    "raft vote-once:",
					    "raft/vote-once",
					    "raft\xC2\xA0vote-once\xC2\xA0",
					    "\x1B[1;31mraft\x1B[m\x1B[K vote-once",
					    ("version: 1\r\n\r\n" ID "\r\n"),
					    ("# comment\r" ID "\r"),
					    ("raft vote-once: any text  [" ID "]  (known)"),
					    ("raft vote-once: violated [" ID "]"),
					    ("violated [" ID "]"),
					    ("[" ID "] (known)"),
					    ("\xEF\xBB\xBF" LEGACY "\n"),
					    ("# Z\xFCrich\n\xEF\xBB\xBF" ID " # \xE9\n"),
					    (LEGACY " \r\n"),
					    (LEGACY "  (known) \n")};

	shell_begin();
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		CU_ASSERT(file_matches(files[i], ID));
		CU_ASSERT(!file_matches(files[i], "raft/log-matching/log-mismatch"));
		EQUAL(file_matches(files[i], "mine/vote-once/double-vote"),
		      strcmp(files[i], "vote-once") == 0);
	}
	CU_ASSERT(!file_matches("# " ID "\nraft\n:\n/\n[]\nraft vote-once: other text\n" ID "/x",
				ID));
	shell_end();
}

static void legacy_signatures_match_their_ids(void)
{
	struct input input;
	char path[1000];
	unsigned count = 0;

	shell_begin();
	snprintf(path, sizeof(path), "%s/tests/data/search/signatures-417869f.tsv", getenv("HERE"));
	CU_ASSERT(input_read(path, 1 << 20, &input));
	for (char *rest = input.text; rest && *rest; count++) {
		const char *id = strsep(&rest, "\t"), *line = strsep(&rest, "\n");

		CONTAINS(file_matches(line, id) ? id : line, id);
		EQUAL(file_matches(line, ID), strcmp(id, ID) == 0);
	}
	CU_ASSERT(count > 50);
	free(input.text);
	shell_end();
}

/* Fails if a released rule ID is renamed or removed. */
static void legacy_tables_name_existing_rules(void)
{
	const struct legacy_row *tables[] = {legacy_violations, legacy_crash_causes};

	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++)
		for (const struct legacy_row *row = tables[i]; row->text; row++)
			CONTAINS(rule_table[rule_find(row->first, strlen(row->first))].id,
				 row->first);
}

static void ids_are_safe_in_file_names_and_never_change(void)
{
	struct finding_key key;

	finding_key_set(&key, "a b/c", "protocol-crashed", "fatal-signal", "SIGSEGV @ request");
	CU_ASSERT_STRING_EQUAL(key.id, "a_b_c/protocol-crashed/fatal-signal/dccad9a0");
	CU_ASSERT(!finding_key_parse(&key, "a/b/c/d/e"));
	CU_ASSERT(!finding_key_parse(&key, "a//c"));
}

static void useless_lines_are_reported_by_number(void)
{
	static const char fuzz[] = "$ORDEAL fuzz small.yaml --runs 1 --jobs 1 --known known";

	shell_begin();
	shell_file("small.yaml", "scenario: 1\nname: small\nrun: {duration: 1s}\n"
				 "cluster: {protocol: raft, nodes: 1, app: kv}\n");
	shell_file("known", ID "\nvote-twice\nrat vote-once\nraft/vote-once/two-leaders\n"
			       "raft vote-once: other text\n");
	EQUAL(shell(fuzz), 0);
	CONTAINS(shell_err(), "known:1: note");
	CONTAINS(shell_err(), "known:2: warning");
	CONTAINS(shell_err(), "known:3: warning");
	CONTAINS(shell_err(), "known:4: warning");
	CONTAINS(shell_err(), "known:5: warning");
	shell_file("known", "# from the future\nversion: 2\n");
	EQUAL(shell(fuzz), 2);
	CONTAINS(shell_err(), "known:2: ");
	shell_end();
}

/* Release 417869f printed this line. The run's finding must match it however messages change. */
static void a_released_line_suppresses_a_new_run(void)
{
	shell_begin();
	shell_file("known", "\xEF\xBB\xBFraft leader-completeness: a leader holds every entry "
			    "committed in earlier terms \r\n");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --bug raft.ignores-log --set "
		    "cluster.options.membership=fixed --runs 100 --known "
		    "known"),
	      0);
	CONTAINS(shell_out(), "known raft/leader-completeness/leader-missing-entry, in ");
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_end();
}

CU_TestInfo known_tests[] = {
	{"every line form matches only its findings", every_line_form_matches_only_its_findings},
	{"legacy signatures match their ids", legacy_signatures_match_their_ids},
	{"legacy tables name existing rules", legacy_tables_name_existing_rules},
	{"ids are safe in file names and never change",
	 ids_are_safe_in_file_names_and_never_change},
	{"useless lines are reported by number", useless_lines_are_reported_by_number},
	{"a released line suppresses a new run", a_released_line_suppresses_a_new_run},
	CU_TEST_INFO_NULL,
};
