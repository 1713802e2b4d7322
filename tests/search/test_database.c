/* Campaign databases that are old, from another build, empty or locked. */
#include "tests/tests.h"

#include <sqlite3.h>

#include "tests/cli/shell.h"

#define FUZZ "$ORDEAL fuzz small.yaml --jobs 1 --db a.db --resume "

/* Creates a.db with two runs, and returns a connection that the caller closes. */
static sqlite3 *create_database(void)
{
	sqlite3 *database = NULL;
	char path[1000];

	shell_begin();
	shell_file("small.yaml", "scenario: 1\nname: small\nrun: {duration: 1s}\n"
				 "cluster: {protocol: raft, nodes: 1, app: kv}\n");
	EQUAL(shell(FUZZ "--runs 2"), 0);
	snprintf(path, sizeof(path), "%s/a.db", getenv("T"));
	EQUAL(sqlite3_open(path, &database), SQLITE_OK);
	return database;
}

static void execute(sqlite3 *database, const char *statements)
{
	EQUAL(sqlite3_exec(database, statements, NULL, NULL, NULL), SQLITE_OK);
}

/* The sample's plug-in is not loaded, and its run has an impossible event count. */
static void a_released_database_is_summarized_and_unchanged(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/data/search/double-free-417869f.db a.db; cp a.db copy.db; "
		    "$ORDEAL merge a.db --into new.db > summary"),
	      1);
	CONTAINS(shell_text("summary"), "[crashes/protocol-crashed/invalid-free/82c68f31]");
	EQUAL(shell("cmp a.db copy.db && $ORDEAL merge new.db | cmp - summary"), 0);
	EQUAL(shell("$ORDEAL merge new.db a.db --known \"$HERE\"/tests/data/search/*.known"), 0);
	shell_end();
}

static void another_build_is_summarized_but_not_resumed_or_mixed(void)
{
	sqlite3 *database = create_database();

	EQUAL(shell("cp a.db ours.db"), 0);
	execute(database, "UPDATE campaign SET build = 'other'; INSERT INTO totals VALUES"
			  " ('checks of fencing', 1, 987654), ('runs judged by fencing', 1, 2)");
	EQUAL(shell("$ORDEAL merge a.db --verbose > summary && grep 'fencing *987654' summary"), 0);
	EQUAL(shell(FUZZ "--runs 3"), 2);
	EQUAL(shell("$ORDEAL merge a.db ours.db"), 2);
	execute(database, "PRAGMA user_version = 99");
	EQUAL(shell("$ORDEAL merge a.db"), 2);
	CONTAINS(shell_err(), "99");
	sqlite3_close(database);
	shell_end();
}

static void missing_tables_are_empty_and_are_not_added_to_the_file(void)
{
	sqlite3 *database = create_database();

	execute(database, "DELETE FROM points");
	EQUAL(shell("$ORDEAL merge a.db --json > whole"), 0);
	execute(database, "DROP TABLE programs; DROP TABLE points; DROP TABLE profiles;"
			  "DROP TABLE saved; DROP TABLE examples; DROP TABLE candidates;"
			  "DROP TABLE budgets");
	/* This lock stops any writer, even one that ignores the file's permissions. */
	execute(database, "BEGIN IMMEDIATE");
	EQUAL(shell("chmod a-w a.db && $ORDEAL merge a.db --json | cmp - whole"), 0);
	EQUAL(shell("$ORDEAL merge a.db a.db --into b.db"), 0);
	execute(database, "ROLLBACK; ATTACH (SELECT replace(file, 'a.db', 'b.db')"
			  " FROM pragma_database_list WHERE name = 'main') AS b;"
			  "SELECT * FROM b.programs, b.points, b.profiles, b.saved, b.examples,"
			  " b.candidates, b.budgets");
	EQUAL(sqlite3_exec(database, "SELECT * FROM main.saved", NULL, NULL, NULL), SQLITE_ERROR);
	sqlite3_close(database);
	shell_end();
}

static void an_empty_file_is_a_shard_without_runs(void)
{
	sqlite3_close(create_database());
	EQUAL(shell("touch empty.db; $ORDEAL merge a.db empty.db"), 3);
	CONTAINS(shell_err(), "empty.db");
	EQUAL(shell("$ORDEAL merge empty.db a.db"), 3);
	CONTAINS(shell_out(), "raft: 2 runs, ");
	EQUAL(shell("$ORDEAL merge empty.db"), 3);
	EQUAL(shell("$ORDEAL merge a.db empty.db --allow-unknown"), 0);
	shell_end();
}

static void a_search_waits_for_a_lock_until_its_time_expires(void)
{
	sqlite3 *database = create_database();

	execute(database, "BEGIN; SELECT * FROM runs");
	EQUAL(shell(FUZZ "--runs 3 --for 1ms"), 2);
	EQUAL(shell("(" FUZZ "--runs 3; echo $? > status) > summary 2> notice &\ntrue"), 0);
	CU_ASSERT(shell_until("test -s notice"));
	EQUAL(shell("test -e status"), 1);
	sqlite3_close(database);
	CU_ASSERT(shell_until("test -s status"));
	CU_ASSERT_STRING_EQUAL(shell_text("status"), "0\n");
	CONTAINS(shell_text("summary"), "raft: 3 runs, ");
	shell_end();
}

CU_TestInfo database_tests[] = {
	{"a released database is summarized and unchanged",
	 a_released_database_is_summarized_and_unchanged},
	{"another build is summarized but not resumed or mixed",
	 another_build_is_summarized_but_not_resumed_or_mixed},
	{"missing tables are empty, and are not added to the file",
	 missing_tables_are_empty_and_are_not_added_to_the_file},
	{"an empty file is a shard without runs", an_empty_file_is_a_shard_without_runs},
	{"a search waits for a lock until its time expires",
	 a_search_waits_for_a_lock_until_its_time_expires},
	CU_TEST_INFO_NULL,
};
