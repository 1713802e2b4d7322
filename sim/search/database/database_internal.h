/* Shared by the files that implement database.h. A function that fails prints the first error, sets
 * `failed`, and returns false or NULL. */
#ifndef SIM_SEARCH_DATABASE_INTERNAL_H
#define SIM_SEARCH_DATABASE_INTERNAL_H

#include <sqlite3.h>

#include "sim/search/database/database_sweep.h"
#include "sim/search/database/program_files.h"

enum { DATABASE_DIFFERENCE_MAX = 1000 };

/* The settings that determine a campaign's runs. It owns its strings. */
struct database_header {
	char *build; /* NULL if the database is empty. */
	uint64_t seed;
	struct search_limits limits; /* `jobs` is not stored. */
	unsigned shards, frame_count;
	char *frames[FRAMES_MAX]; /* Scenario texts. */
	struct sweep_header sweep;
};

struct database {
	char *path;
	sqlite3 *sqlite;
	int claim;   /* From file_claim() if this process writes the file, or else -1. */
	bool is_new; /* This process has created the file. */
	struct database_header header;
	struct program_files programs; /* Zeroed unless this process adds runs. */
	const struct fuzz_options *options;
	const char *other; /* The file being merged into this one, for error messages. */
	struct fuzz *fuzz; /* Its totals are stored at each commit. */
	struct obligations obligations; /* Of a sweep: those that are not stored yet. */
	uint64_t point;                 /* Their point. */
	struct aiming *aiming;          /* Its points are stored at each commit. May be NULL. */
	sqlite3_stmt *add_run;          /* Prepared once. */
	sqlite3_stmt *add_row;          /* Likewise, for a sweep. */
	int64_t began;                  /* wall_ms() at the start of the open transaction, or 0. */
	int64_t locked_since_ms;        /* The start of the current wait for a lock. */
	bool lock_reported, failed;
};

/* database_sql.c. Formats are those of sqlite3_mprintf(): %Q is a quoted string. */

/* Returns the name under which SQLite opens the file `path`, which is never a URI or ":memory:".
 * The caller frees it. */
char *sql_file_name(const char *path);
/* Opens a connection, which database_end() closes. `options` must outlive it. With `create`, the
 * file is created if it is absent, and claimed; the path "" then opens a temporary database. */
struct database *sql_open(const char *path, const struct fuzz_options *options, bool create);
/* Reports SQLite's last error. Always returns false. */
bool sql_fail(struct database *database);
bool sql_execute(struct database *database, const char *format, ...);
sqlite3_stmt *sql_query(struct database *database, const char *format, ...);
/* Advances to the next row. Finalizes `query` and returns false after the last one. */
bool sql_next(struct database *database, sqlite3_stmt *query);
/* Returns "" for NULL. The text is valid until the next row. */
const char *sql_text(sqlite3_stmt *query, int column);
/* Returns the first column of the last row, or 0 if there is no row or after an error. */
int64_t sql_number(struct database *database, const char *format, ...);

/* database_schema.c */

/* Creates all tables in an empty file, and sets its version. */
bool database_schema_create(struct database *database, bool is_sweep);
/* Presents a file that is not empty in the current schema. Call it once, before any other query. */
bool database_schema_migrate(struct database *database, bool *is_sweep);
/* Begins a transaction in which each table NAME of the file `path` is `other_NAME`, in the current
 * schema. database_schema_detach() commits it. */
bool database_schema_attach(struct database *database, const char *path);
bool database_schema_detach(struct database *database);

/* database.c */

/* Like database_begin(), for the campaign `expected`, which it takes over. */
struct database *database_begin_for(const char *path, const struct fuzz_options *options,
				    struct database_header *expected, bool resumes);
/* Opens a transaction unless one is open. database_keep() commits it. */
bool database_begin_transaction(struct database *database);

/* database_sweep.c: the part of database->header that only a sweep has. */

void database_sweep_header_read(struct database *database);
bool database_sweep_header_write(struct database *database);

/* database_programs.c */

/* Fails if a file of the programs has changed since the database recorded it. Like the merge below,
 * it leaves other differences between the campaigns to database_header_expect(). */
bool database_programs_expect(struct database *database, const struct database_header *expected);
/* Records the files that are known before a run. Call it in a transaction, before workers start. */
bool database_programs_begin(struct database *database);
/* Records the files that runs have reported. Call it before each commit. */
bool database_programs_store(struct database *database);
/* Copies the files of `source`, and fails if one of them has another digest in `database`. With
 * `is_first`, `database` has just taken over the header of `source`. */
bool database_programs_merge(struct database *database, struct database *source, bool is_first);
/* Returns whether servers have run at several paths. A seed then gives different runs. */
bool database_programs_have_moved(struct database *database);

/* database_examples.c */

/* Fills fuzz->examples. */
void database_examples_read(struct database *database, struct fuzz *fuzz);
/* Adds the examples of the attached database. Call it in a transaction. */
bool database_examples_merge(struct database *database);

/* database_points.c */

/* Stores the points that have changed. Call it before each commit. */
bool database_points_store(struct database *database);
/* Sets the numbers of points in `fuzz`. */
void database_points_count(struct database *database, struct fuzz *fuzz);
/* Adds the points and profiles of the attached database. Call it in a transaction. */
bool database_points_merge(struct database *database);

/* database_header.c */

/* Returns the digests of this program and its loaded plug-ins. The caller frees the string. */
char *database_current_build(void);
void database_header_from_options(struct database_header *header,
				  const struct fuzz_options *options);
void database_header_free(struct database_header *header);
/* Applies scenario_text_moved() to the frames. */
void database_header_move(struct database_header *header, const char *from, const char *to);
/* Migrates the file, fills database->header from it, and validates every table. */
bool database_header_read(struct database *database);
/* Creates the tables in the current version, and stores database->header. */
bool database_header_write(struct database *database);
/* Returns true if the campaigns differ. `difference` then continues a sentence about `header`. */
bool database_header_differs(const struct database_header *header,
			     const struct database_header *expected,
			     char difference[DATABASE_DIFFERENCE_MAX]);
/* Fails unless the file belongs to the campaign `expected`. */
bool database_header_expect(struct database *database, const struct database_header *expected);

#endif
