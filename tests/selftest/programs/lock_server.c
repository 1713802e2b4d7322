/*
 * A lock server for the workload `locks`, and its client program:
 *
 *     lock_server serve FLAW
 *     lock_server client
 *
 * n1 has all locks, and syncs them before it responds. After a restart, it gives every lease its
 * full TTL again. The client relays each request to n1, on a connection of its own.
 *
 *     none       The design is correct.
 *     wall       It is correct too, but measures TTLs with the wall clock.
 *     hasty      A lease lasts for three quarters of its TTL.
 *     deaf       A renewal is acknowledged, but does not extend the lease.
 *     steals     Every tenth acquire takes the lock from its holder.
 *     careless   A release frees the lock even if another owner holds it by now.
 *     revives    A renewal succeeds after the lease has ended.
 *     denies     Every tenth renewal is refused, although the lease is valid.
 *     caches     Every other read repeats the result of the previous one.
 *     phantom    A read shows the latest owner that has tried to acquire a held lock.
 *     coarse     The token is the time in units of 4 s.
 *     rewinds    The token is the owner's number, negated.
 *     immortal   After a restart, the old leases have no timer.
 *     sluggish   A lease lasts for five times its TTL.
 *     refuses    No acquire succeeds.
 */
#include <fcntl.h>
#include <jansson.h>
#include <netdb.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { LOCKS = 8, UNAVAILABLE = 11, ABORT = 14, CRASH = 13 };
/* A client outwaits the delays that a search samples for the scenario's `server.timeout`. */
enum { SERVER_TIMEOUT_US = 100000, CLIENT_TIMEOUT_US = 400000 };

struct lock {
	bool held;
	json_int_t owner, contender, ttl, deadline;
};

static const char *flaw;
static struct {
	json_int_t tokens, boots;
	struct lock locks[LOCKS];
} state;

static bool has_flaw(const char *name)
{
	return strcmp(flaw, name) == 0;
}

static json_int_t integer_in(const json_t *body, const char *name)
{
	return json_integer_value(json_object_get(body, name));
}

static json_t *error(int code)
{
	return json_pack("{s:s, s:i}", "type", "error", "code", code);
}

static json_int_t now_ms(void)
{
	struct timespec now;

	clock_gettime(has_flaw("wall") ? CLOCK_REALTIME : CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* ---- Locks ----------------------------------------------------------------------------------- */

static void restart_timer(struct lock *lock)
{
	const int quarters = has_flaw("hasty") ? 3 : has_flaw("sluggish") ? 20 : 4;

	lock->deadline = now_ms() + lock->ttl * quarters / 4 + 1;
}

static json_t *acquire(struct lock *lock, const json_t *request)
{
	static unsigned attempts;

	if (has_flaw("refuses"))
		return error(ABORT);
	lock->contender = integer_in(request, "owner");
	if (lock->held && !(has_flaw("steals") && ++attempts % 10 == 0))
		return json_pack("{s:I}", "holder", lock->owner);
	lock->held = true;
	lock->owner = lock->contender;
	lock->ttl = integer_in(request, "ttl");
	restart_timer(lock);
	state.tokens++;
	return json_pack("{s:I, s:I, s:I}", "holder", lock->owner, "ttl", lock->ttl, "token",
			 has_flaw("coarse")    ? now_ms() / 4000
			 : has_flaw("rewinds") ? -lock->owner
					       : state.tokens);
}

static json_t *read_holders(void)
{
	static json_t *holders;
	static unsigned reads;

	if (!has_flaw("caches") || reads++ % 2 == 0) {
		json_decref(holders);
		holders = json_array();
		for (const struct lock *lock = state.locks; lock < state.locks + LOCKS; lock++) {
			json_int_t owner = has_flaw("phantom") ? lock->contender : lock->owner;

			json_array_append_new(holders,
					      lock->held ? json_integer(owner) : json_null());
		}
	}
	return json_pack("{s:O, s:I}", "holders", holders, "term", state.boots);
}

static json_t *execute(const json_t *request)
{
	static unsigned renewals;
	const char *type = json_string_value(json_object_get(request, "type"));
	struct lock *lock = &state.locks[integer_in(request, "lock")];

	for (size_t i = 0; i < LOCKS; i++)
		state.locks[i].held &= now_ms() < state.locks[i].deadline;
	const bool held = lock->held && lock->owner == integer_in(request, "owner");

	if (strcmp(type, "read") == 0)
		return read_holders();
	if (strcmp(type, "acquire") == 0)
		return acquire(lock, request);
	if (strcmp(type, "release") == 0) {
		lock->held &= !held && !has_flaw("careless");
		return json_pack("{s:b}", "held", held);
	}
	if (has_flaw("denies") && ++renewals % 10 == 0)
		return json_pack("{s:b}", "held", false);
	if (held && !has_flaw("deaf"))
		restart_timer(lock);
	return json_pack("{s:b}", "held", held || has_flaw("revives"));
}

/* The state fits into one sector, so its write is atomic. */
static void save(int file)
{
	if (pwrite(file, &state, sizeof(state), 0) != sizeof(state) || fsync(file) != 0)
		exit(1);
}

static int recover(void)
{
	int file = open("locks", O_RDWR | O_CREAT, 0600);

	if (read(file, &state, sizeof(state)) < 0 || fsync(open(".", O_RDONLY)) != 0)
		exit(1);
	state.boots++;
	for (size_t i = 0; i < LOCKS; i++) {
		restart_timer(&state.locks[i]);
		if (has_flaw("immortal"))
			state.locks[i].deadline = INT64_MAX;
	}
	return file;
}

/* ---- Messages -------------------------------------------------------------------------------- */

/* Takes `body`. */
static void write_line(int descriptor, json_t *body)
{
	char *text = json_dumps(body, JSON_COMPACT);

	dprintf(descriptor, "%s\n", text);
	free(text);
	json_decref(body);
}

/* Returns NULL unless the next line is complete. */
static json_t *read_line(FILE *stream)
{
	char line[512];

	return fgets(line, sizeof(line), stream) ? json_loads(line, 0, NULL) : NULL;
}

static FILE *open_stream(int descriptor, suseconds_t timeout_us)
{
	const struct timeval timeout = {0, timeout_us};

	setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
	return fdopen(descriptor, "r");
}

/* The result lasts as long as the process. */
static const struct addrinfo *address_of(const char *host)
{
	const struct addrinfo hints = {
		.ai_family = AF_INET, .ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
	static struct addrinfo *address;

	if (!address && getaddrinfo(host, "7000", &hints, &address) != 0)
		abort();
	return address;
}

static int serve(void)
{
	const struct addrinfo *address = address_of(NULL);
	int listener = socket(AF_INET, SOCK_STREAM, 0), file = recover();

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, address->ai_addr, address->ai_addrlen) != 0 ||
	    listen(listener, SOMAXCONN) != 0)
		return 1;
	for (int peer; (peer = accept(listener, NULL, NULL)) >= 0;) {
		FILE *stream = open_stream(peer, SERVER_TIMEOUT_US);
		json_t *request = read_line(stream);

		if (request) {
			json_t *response = execute(request);

			save(file);
			write_line(peer, response);
		}
		json_decref(request);
		fclose(stream);
	}
	return 1;
}

static json_t *relay(json_t *request)
{
	const struct addrinfo *address = address_of("n1");
	FILE *stream = open_stream(socket(AF_INET, SOCK_STREAM, 0), CLIENT_TIMEOUT_US);
	json_t *response;

	if (connect(fileno(stream), address->ai_addr, address->ai_addrlen) == 0) {
		write_line(fileno(stream), json_incref(request));
		response = read_line(stream);
	} else {
		response = error(UNAVAILABLE);
	}
	fclose(stream);
	return response ? response : error(CRASH);
}

static int run_client(void)
{
	for (json_t *request; (request = read_line(stdin)); json_decref(request)) {
		const char *type = json_string_value(json_object_get(request, "type"));
		json_t *response = strcmp(type, "init") == 0 ? json_object() : relay(request);

		if (!json_object_get(response, "type"))
			json_object_set_new(response, "type", json_sprintf("%s_ok", type));
		json_object_set(response, "in_reply_to", json_object_get(request, "msg_id"));
		write_line(STDOUT_FILENO, response);
	}
	return 0;
}

int main(int count, char **words)
{
	signal(SIGPIPE, SIG_IGN);
	flaw = words[count - 1];
	return count == 3 ? serve() : run_client();
}
