/* Connections, locks and statements of a campaign database. See database_internal.h. */
#include "sim/search/database/database_internal.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/file_claim.h"
#include "sim/search/workers/child.h"

enum { LOCK_RETRY_MS = 10, LOCK_NOTICE_MS = 1000 };

/* SQLite's busy handler. It waits until the lock is free, a signal arrives or --for expires. It
 * always waits LOCK_NOTICE_MS, so that the last commit outlasts a brief reader. */
static int wait_for_lock(void *context, int attempts)
{
	struct database *database = context;
	int64_t now = wall_ms(), ends = database->options->ends;

	if (attempts == 0) {
		database->locked_since_ms = now;
		database->lock_reported = false;
	}
	if (now - database->locked_since_ms >= LOCK_NOTICE_MS) {
		if (was_interrupted() || (ends && now >= ends))
			return 0;
		if (!database->lock_reported)
			fprintf(stderr, "ordeal: %s is locked by another process; waiting\n",
				database->other ? database->other : database->path);
		database->lock_reported = true;
	}
	sqlite3_sleep(LOCK_RETRY_MS);
	return 1;
}

char *sql_file_name(const char *path)
{
	struct text name = {0};

	text_add(&name, "%s%s", path[0] == '/' ? "" : "./", path);
	return name.bytes;
}

static bool open_connection(struct database *database, bool create)
{
	const char *path = database->path;
	bool temporary = create && !path[0];
	/* Even a reader asks for write access, to roll back the journal of a killed writer. */
	int flags = SQLITE_OPEN_READWRITE | (create ? SQLITE_OPEN_CREATE : 0);

	if (create && !temporary) {
		database->is_new = access(path, F_OK) != 0;
		database->claim = file_claim(path);
		if (database->claim < 0)
			return false;
	}
	char *name = sql_file_name(path);
	int result = sqlite3_open_v2(temporary ? "" : name, &database->sqlite, flags, NULL);

	free(name);
	return result == SQLITE_OK || sql_fail(database);
}

struct database *sql_open(const char *path, const struct fuzz_options *options, bool create)
{
	struct database *database = memory_checked(calloc(1, sizeof(*database)));

	database->path = memory_checked(strdup(path));
	database->options = options;
	database->claim = -1;
	if (!open_connection(database, create)) {
		database_end(database);
		return NULL;
	}
	sqlite3_busy_handler(database->sqlite, wait_for_lock, database);
	return database;
}

void database_end(struct database *database)
{
	struct stat file;

	if (!database)
		return;
	sqlite3_finalize(database->add_run);
	sqlite3_finalize(database->add_row);
	sqlite3_close(database->sqlite);
	if (database->claim >= 0) {
		/* An empty file would make the same command fail with "already exists". */
		if (database->is_new && database->failed && fstat(database->claim, &file) == 0 &&
		    file.st_size == 0)
			unlink(database->path);
		close(database->claim);
	}
	database_header_free(&database->header);
	program_files_free(&database->programs);
	free(database->path);
	free(database);
}

/* Returns the errno of a write that failed for lack of room, or 0 for any other error. */
static int write_error(sqlite3 *sqlite, int last_errno)
{
	int code = sqlite3_errcode(sqlite), stored = sqlite3_system_errno(sqlite);
	int error = stored ? stored : last_errno;

	if (code == SQLITE_FULL)
		return ENOSPC;
	bool no_room = error == EFBIG || error == EDQUOT || error == ENOSPC;

	return no_room && (code == SQLITE_IOERR || code == SQLITE_CANTOPEN) ? error : 0;
}

bool sql_fail(struct database *database)
{
	const bool has_no_memory = sqlite3_errcode(database->sqlite) == SQLITE_NOMEM;

	/* SQLite also gives that code for some damaged files, without a failed allocation. */
	if (has_no_memory && errno == ENOMEM)
		out_of_memory();
	int error = write_error(database->sqlite, errno);

	if (!database->failed && error)
		complain_of("cannot write %s: %s",
			    database->path[0] ? database->path : "a temporary database",
			    strerror(error));
	else if (!database->failed)
		complain_of("%s: %s", database->other ? database->other : database->path,
			    has_no_memory ? sqlite3_errstr(SQLITE_CORRUPT)
					  : sqlite3_errmsg(database->sqlite));
	database->failed = true;
	return false;
}

bool sql_execute(struct database *database, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	char *text = memory_checked(sqlite3_vmprintf(format, arguments));

	va_end(arguments);
	int result = sqlite3_exec(database->sqlite, text, NULL, NULL, NULL);

	sqlite3_free(text);
	return result == SQLITE_OK || sql_fail(database);
}

sqlite3_stmt *sql_query(struct database *database, const char *format, ...)
{
	sqlite3_stmt *query = NULL;
	va_list arguments;

	va_start(arguments, format);
	char *text = memory_checked(sqlite3_vmprintf(format, arguments));

	va_end(arguments);
	if (sqlite3_prepare_v2(database->sqlite, text, -1, &query, NULL) != SQLITE_OK)
		sql_fail(database);
	sqlite3_free(text);
	return query;
}

bool sql_next(struct database *database, sqlite3_stmt *query)
{
	int result = query ? sqlite3_step(query) : SQLITE_DONE;

	if (result == SQLITE_ROW)
		return true;
	if (result != SQLITE_DONE)
		sql_fail(database);
	sqlite3_finalize(query);
	return false;
}

const char *sql_text(sqlite3_stmt *query, int column)
{
	const char *text = (const char *)sqlite3_column_text(query, column);

	return text ? text : "";
}

int64_t sql_number(struct database *database, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	char *text = memory_checked(sqlite3_vmprintf(format, arguments));

	va_end(arguments);
	sqlite3_stmt *query = database->failed ? NULL : sql_query(database, "%s", text);
	int64_t number = 0;

	sqlite3_free(text);
	while (sql_next(database, query))
		number = sqlite3_column_int64(query, 0);
	return number;
}
