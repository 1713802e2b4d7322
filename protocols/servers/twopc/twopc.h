/* The requests of the coordinator's clients, and the part of libpq that the coordinator uses. */
#ifndef PROTOCOLS_SERVERS_TWOPC_TWOPC_H
#define PROTOCOLS_SERVERS_TWOPC_TWOPC_H

#include <stdbool.h>
#include <stdio.h>

enum { TWOPC_PORT = 7000, REQUEST_PARTS_MAX = 64 };

/* One transaction. */
struct request {
	long message_id;
	unsigned count;
	struct part {
		bool appends; /* Otherwise it reads. */
		long key, value;
		char *items; /* The result of a read, such as "3,5", from malloc(); or NULL. */
	} parts[REQUEST_PARTS_MAX];
	unsigned pauses_us[REQUEST_PARTS_MAX + 1]; /* Before each part, and before the commit. */
};

/* Reads the next transaction from a socket, and responds to other requests itself. Returns false at
 * the end of the connection. */
bool request_read(FILE *stream, struct request *request);
/* Sends the response, and frees the results. */
void request_respond(FILE *stream, struct request *request, bool committed);
/* Connects stdin and stdout to the coordinator on this machine. Returns an exit status. */
int request_relay(void);

/* These declarations let the example build without the development files of libpq. */
typedef struct pg_conn PGconn;
typedef struct pg_result PGresult;
enum { CONNECTION_OK = 0, PGRES_COMMAND_OK = 1, PGRES_TUPLES_OK = 2 };
PGconn *PQconnectdb(const char *options);
int PQstatus(const PGconn *connection);
void PQfinish(PGconn *connection);
PGresult *PQexec(PGconn *connection, const char *statement);
int PQresultStatus(const PGresult *result);
int PQntuples(const PGresult *result);
char *PQgetvalue(const PGresult *result, int row, int column);
void PQclear(PGresult *result);

#endif
