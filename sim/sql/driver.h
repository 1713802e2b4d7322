/*
 * The interface between the SQL client and the library of one kind of server. A process has at most
 * one connection, so each driver keeps it in static variables.
 */
#ifndef SIM_SQL_DRIVER_H
#define SIM_SQL_DRIVER_H

#include <stdint.h>

#include "sim/base/text_buffer.h"

enum sql_status {
	SQL_OK,
	SQL_ABORTED,  /* A conflict. Even after COMMIT, the transaction has not taken effect. */
	SQL_REFUSED,  /* This node is read-only or not ready, so another one may succeed. */
	SQL_NO_TABLE, /* The statement names a table that does not exist. */
	SQL_EXISTS,   /* The statement creates an object that exists. */
	SQL_INVALID,  /* The scenario is wrong, for example the syntax or the password. */
	SQL_DENIED,   /* The client exceeds a limit, possibly only for now. */
	SQL_LOST,     /* There is no connection. */
	SQL_FAILED    /* Any other error. */
};

/* The result of a call of the driver. The caller empties it before the call. */
struct sql_result {
	struct text cells; /* The first column of all returned rows. A comma follows each cell. */
	uint64_t matched;  /* The number of rows that the last statement has matched. */
	struct text error; /* The server's code and message, unless the status is SQL_OK. */
};

struct sql_target {
	const char *port;
	const char *options;   /* In the library's syntax. They override the driver's defaults. */
	const char *isolation; /* As in SQL, such as "repeatable read". */
};

/* A function of a library, and the pointer that receives its address. */
struct sql_symbol {
	const char *name;
	void *pointer;
};

struct sql_driver {
	const char *name;                 /* The client's `type`. */
	const char *library, *package;    /* The shared object, and its Debian package. */
	const struct sql_symbol *symbols; /* Ended by a NULL name. */
	/* Connects, and sets the isolation level of the session. Call `disconnect` after a failure
	 * too. */
	enum sql_status (*connect)(const struct sql_target *target, struct sql_result *result);
	/* Runs one or more statements, up to the first error. */
	enum sql_status (*execute)(const char *statements, struct sql_result *result);
	void (*disconnect)(void);
	/* Returns SQL_REFUSED on a read-only node. NULL if such a node refuses every user's writes.
	 */
	enum sql_status (*check_writable)(struct sql_result *result);
	bool begin_has_level; /* BEGIN accepts ISOLATION LEVEL. */
};

extern const struct sql_driver sql_postgres, sql_mysql;

#endif
