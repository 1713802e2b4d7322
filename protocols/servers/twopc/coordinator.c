/*
 * A coordinator of two-phase commit for PostgreSQL, with presumed abort.
 *
 *     coordinator [--no-sync] [--no-recovery] HOST...
 *
 * Key k is a row of the table `lists` on HOST number k modulo their count. A transaction locks its
 * keys and holds the locks until it ends, so the transactions are strictly serializable.
 *
 * Invariant: a transaction is committed if and only if its ID is in the decision log. A resolver
 * therefore rolls back each prepared transaction that is neither running nor in the log.
 *
 * The options are mistakes. With --no-sync, a power cut can remove a decision that the client or a
 * shard knows already. With --no-recovery, the transactions of an earlier process stay prepared for
 * ever.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "twopc.h"

enum { SHARDS_MAX = 16, STATEMENT_MAX = 300, RESOLVE_EVERY_US = 500000 };
enum { LATE_BY_US = 200000 };

/* Both sides give up on a silent peer, and a shard then releases the locks of its session. */
#define CONNECTION_OPTIONS                                                                         \
	"user=postgres sslmode=disable gssencmode=disable connect_timeout=2 "                      \
	"tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1 options='"                  \
	"-c lock_timeout=500ms -c idle_in_transaction_session_timeout=2s "                         \
	"-c tcp_keepalives_idle=2 -c tcp_keepalives_interval=1 -c tcp_keepalives_count=3'"

static char **hosts;
static unsigned shard_count;
static bool syncs = true, recovers = true;
static char name[64]; /* The host name. It separates the transactions of several coordinators. */

/* An ID has the random number of this process in its upper half, and a counter in the lower. */
static uint32_t process_number;
static _Atomic uint32_t transaction_count;

/* An error of the decision log leaves its contents unknown, so only a restart is safe. */
static long checked(long result, const char *action)
{
	if (result >= 0)
		return result;
	perror(action);
	_exit(1);
}

/* ---- Decisions ------------------------------------------------------------------------------- */

enum outcome { RUNNING, COMMITTED, ABORTED };

/* An example may keep all entries. A real coordinator drops those that every shard has obeyed. */
static struct entry {
	uint64_t id;
	_Atomic enum outcome outcome;
	struct entry *next;
} * entries;
static pthread_mutex_t entries_lock = PTHREAD_MUTEX_INITIALIZER;
static int decision_log; /* The IDs of the committed transactions, in 8 bytes each. */

static struct entry *add_entry(uint64_t id, enum outcome outcome)
{
	struct entry *entry = malloc(sizeof(*entry));

	checked(entry ? 0 : -1, "malloc");
	pthread_mutex_lock(&entries_lock);
	*entry = (struct entry){id, outcome, entries};
	entries = entry;
	pthread_mutex_unlock(&entries_lock);
	return entry;
}

static enum outcome outcome_of(uint64_t id)
{
	pthread_mutex_lock(&entries_lock);
	const struct entry *entry = entries;

	pthread_mutex_unlock(&entries_lock);
	while (entry && entry->id != id)
		entry = entry->next;
	return entry ? entry->outcome : ABORTED; /* Presumed abort. */
}

static void append_id(uint64_t id)
{
	checked(write(decision_log, &id, sizeof(id)) == sizeof(id) ? 0 : -1, "write");
}

/* The commit point. An abort needs no record. */
static void log_commit(uint64_t id)
{
	append_id(id);
	if (syncs)
		checked(fdatasync(decision_log), "fdatasync");
}

/* After a crash or a failed sync, the log can show decisions that are not on the disk. Syncing it
 * again would not write those of a failed sync, so this copies the log. */
static void recover_log(void)
{
	int old = (int)checked(open("decisions", O_RDONLY | O_CREAT, 0600), "open");
	int directory = (int)checked(open(".", O_RDONLY), "open");
	uint64_t id;

	decision_log = (int)checked(
		open("decisions.new", O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0600), "open");
	while (checked(read(old, &id, sizeof(id)), "read") == sizeof(id)) {
		append_id(id);
		add_entry(id, COMMITTED);
	}
	checked(fsync(decision_log), "fsync");
	checked(rename("decisions.new", "decisions"), "rename");
	checked(fsync(directory), "fsync");
	close(old);
	close(directory);
}

/* ---- Shards ---------------------------------------------------------------------------------- */

/* One thread's connection to one shard. */
struct link {
	const char *host;
	PGconn *connection;
	PGresult *result; /* Of the last statement. */
};

static void disconnect(struct link *link)
{
	PQclear(link->result);
	PQfinish(link->connection);
	*link = (struct link){.host = link->host};
}

/* Returns whether the statement has succeeded. A lost connection stays lost, so that the rest of a
 * transaction cannot run in a new session. */
__attribute__((format(printf, 2, 3))) static bool execute(struct link *link, const char *format,
							  ...)
{
	char statement[STATEMENT_MAX];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(statement, sizeof(statement), format, arguments);
	va_end(arguments);
	PQclear(link->result);
	link->result = PQexec(link->connection, statement);
	int status = PQresultStatus(link->result);

	return status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK;
}

/* Executes the first statement of a transaction. That one may be repeated in a new session. */
static bool execute_first(struct link *link, const char *statement)
{
	char options[2 * STATEMENT_MAX];

	if (link->connection && execute(link, "%s", statement))
		return true;
	disconnect(link);
	snprintf(options, sizeof(options), "host=%s " CONNECTION_OPTIONS, link->host);
	link->connection = PQconnectdb(options);
	return PQstatus(link->connection) == CONNECTION_OK && execute(link, "%s", statement);
}

/* Phase 2 on one shard. If it fails, the shard's resolver repeats it. */
static bool finish(struct link *link, uint64_t id, enum outcome outcome)
{
	return execute(link, "%s PREPARED '%s-%" PRIx64 "'",
		       outcome == COMMITTED ? "COMMIT" : "ROLLBACK", name, id);
}

/* Ends the prepared transactions of one shard that no thread works on. A PREPARE can arrive long
 * after its coordinator has given up, so one pass after a restart would not be enough. */
static void *resolve_for_ever(void *host)
{
	struct link link = {.host = host};
	char query[STATEMENT_MAX];

	snprintf(query, sizeof(query),
		 "SELECT substr(gid, %zu) FROM pg_prepared_xacts WHERE starts_with(gid, '%s-')",
		 strlen(name) + 2, name);
	for (;; usleep(RESOLVE_EVERY_US)) {
		if (!execute_first(&link, query))
			continue;
		PGresult *rows = link.result;

		link.result = NULL;
		for (int row = 0; row < PQntuples(rows); row++) {
			uint64_t id = strtoull(PQgetvalue(rows, row, 0), NULL, 16);
			enum outcome outcome = outcome_of(id);

			if (outcome != RUNNING && (recovers || id >> 32 == process_number) &&
			    finish(&link, id, outcome))
				fprintf(stderr, "resolved %" PRIx64 " on %s: %s\n", id, link.host,
					outcome == COMMITTED ? "commit" : "rollback");
		}
		PQclear(rows);
	}
	return NULL;
}

/* ---- Transactions ---------------------------------------------------------------------------- */

struct session {
	struct link links[SHARDS_MAX];
	bool involved[SHARDS_MAX], prepared[SHARDS_MAX]; /* In the current transaction. */
};

/* Locks in ascending order, so there is no deadlock. Advisory locks also cover rows that do not
 * exist yet, and a prepared transaction keeps them, even when its shard restarts. */
static bool lock_keys(struct session *session, const struct request *request)
{
	for (long key = -1;;) {
		long next = -1;
		bool writes = false;

		for (unsigned i = 0; i < request->count; i++)
			if (request->parts[i].key > key &&
			    (next < 0 || request->parts[i].key < next))
				next = request->parts[i].key;
		if ((key = next) < 0)
			return true;
		for (unsigned i = 0; i < request->count; i++)
			writes |= request->parts[i].key == key && request->parts[i].appends;
		struct link *link = &session->links[key % shard_count];
		bool begun = session->involved[key % shard_count];

		session->involved[key % shard_count] = true;
		if ((!begun && !execute_first(link, "BEGIN")) ||
		    !execute(link, "SELECT pg_advisory_xact_lock%s(%ld)", writes ? "" : "_shared",
			     key))
			return false;
	}
}

static bool perform(struct session *session, struct part *part)
{
	struct link *link = &session->links[part->key % shard_count];

	if (part->appends)
		return execute(link,
			       "INSERT INTO lists VALUES (%ld, '%ld') ON CONFLICT (key) "
			       "DO UPDATE SET items = lists.items || ',' || excluded.items",
			       part->key, part->value);
	if (!execute(link, "SELECT items FROM lists WHERE key = %ld", part->key))
		return false;
	if (PQntuples(link->result))
		checked((part->items = strdup(PQgetvalue(link->result, 0, 0))) ? 0 : -1, "strdup");
	return true;
}

static void pause_for(unsigned microseconds)
{
	if (microseconds)
		usleep(microseconds);
}

/* Executes the transaction, and then phase 1. Returns whether every shard has voted to commit. A
 * shard that has only read votes too, which proves that it has kept its locks. */
static bool prepare(struct session *session, struct request *request, uint64_t id)
{
	bool ok = lock_keys(session, request);

	for (unsigned i = 0; ok && i < request->count; i++) {
		pause_for(request->pauses_us[i]);
		ok = perform(session, &request->parts[i]);
	}
	pause_for(request->pauses_us[request->count]);
	for (unsigned i = 0; ok && i < shard_count; i++)
		if (session->involved[i])
			ok = session->prepared[i] = execute(&session->links[i],
							    "PREPARE TRANSACTION '%s-%" PRIx64 "'",
							    name, id);
	return ok;
}

/* Phase 2. */
static void announce(struct session *session, uint64_t id, enum outcome outcome)
{
	for (unsigned i = 0; i < shard_count; i++) {
		if (session->prepared[i])
			finish(&session->links[i], id, outcome);
		else if (session->involved[i] && !execute(&session->links[i], "ROLLBACK"))
			disconnect(&session->links[i]);
		session->involved[i] = session->prepared[i] = false;
	}
}

/* Phase 2 of some transactions is late, so that the shards' checkpoints meet prepared ones. These
 * transactions only append, so a client can notice if any shard loses one. */
static bool is_late(const struct request *request, uint64_t id)
{
	for (unsigned i = 0; i < request->count; i++)
		if (!request->parts[i].appends)
			return false;
	return id % 2;
}

/* The client need not wait for phase 2, because the shards hold their locks until then. */
static void run_transaction(struct session *session, struct request *request, FILE *client)
{
	const uint64_t id = (uint64_t)process_number << 32 | ++transaction_count;
	struct entry *entry = add_entry(id, RUNNING);
	const enum outcome outcome = prepare(session, request, id) ? COMMITTED : ABORTED;

	if (outcome == COMMITTED)
		log_commit(id);
	request_respond(client, request, outcome == COMMITTED);
	pause_for(is_late(request, id) ? LATE_BY_US : 0);
	announce(session, id, outcome);
	entry->outcome = outcome; /* The resolvers take over. */
}

/* ---- The server ------------------------------------------------------------------------------ */

static void *serve(void *stream)
{
	struct session session = {0};
	struct request request;

	for (unsigned i = 0; i < shard_count; i++)
		session.links[i].host = hosts[i];
	while (request_read(stream, &request))
		run_transaction(&session, &request, stream);
	for (unsigned i = 0; i < shard_count; i++)
		disconnect(&session.links[i]);
	fclose(stream);
	return NULL;
}

static void start_thread(void *(*function)(void *), void *argument)
{
	pthread_t thread = 0;

	checked(argument && pthread_create(&thread, NULL, function, argument) == 0 ? 0 : -1,
		"pthread_create");
	pthread_detach(thread);
}

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(TWOPC_PORT)};
	int next = 1;

	signal(SIGPIPE, SIG_IGN);
	if (argc == 2 && strcmp(argv[1], "--client") == 0)
		return request_relay();
	for (; next < argc; next++)
		if (strcmp(argv[next], "--no-sync") == 0)
			syncs = false;
		else if (strcmp(argv[next], "--no-recovery") == 0)
			recovers = false;
		else
			break;
	hosts = argv + next;
	shard_count = (unsigned)(argc - next);
	if (!shard_count || shard_count > SHARDS_MAX || hosts[0][0] == '-') {
		fputs("usage: coordinator [--no-sync] [--no-recovery] HOST...\n", stderr);
		return 2;
	}
	checked(gethostname(name, sizeof(name) - 1), "gethostname");
	checked(getrandom(&process_number, sizeof(process_number), 0), "getrandom");
	recover_log();
	for (unsigned i = 0; i < shard_count; i++)
		start_thread(resolve_for_ever, hosts[i]);
	int listener = (int)checked(socket(AF_INET, SOCK_STREAM, 0), "socket");

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	checked(bind(listener, (const struct sockaddr *)&address, sizeof(address)), "bind");
	checked(listen(listener, SOMAXCONN), "listen");
	for (;;)
		start_thread(serve,
			     fdopen((int)checked(accept(listener, NULL, NULL), "accept"), "r"));
}
