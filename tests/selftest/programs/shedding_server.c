/*
 * Registers over HTTP, in the memory of each node: shedding_server POLICY N
 * The policy selects the requests that get status 503. Times are in milliseconds.
 *
 * | policy       | rejects                                                      | correct |
 * |--------------|--------------------------------------------------------------|---------|
 * | every N      | each Nth request                                             | no      |
 * | random N     | N% of the writes                                             | no      |
 * | key N        | each comparison of key N                                     | no      |
 * | bucket N     | the excess over a token bucket that gains a token every N    | yes     |
 * | key-bucket N | likewise, with one bucket for each key                       | yes     |
 * | window N     | all but the first ten requests in each period of N           | yes     |
 * | busy N       | those that arrive while it works on another, which takes N   | yes     |
 * | outage N     | all for a period of N, from the second second                | yes     |
 * | shards N     | those for the other node's keys; n1 has N of every four keys | yes     |
 */
#include <netinet/in.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { KEYS = 64, BURST = 3, WINDOW_REQUESTS = 10, OUTAGE_START = 2000 };

static const char *policy;
static long amount, booted;
static bool is_first_node, was_busy;

static long milliseconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000 - booted;
}

static bool has_policy(const char *name)
{
	return strcmp(policy, name) == 0;
}

/* `*full_at` is the time at which the bucket is full again. */
static bool take_token(long *full_at, long now)
{
	if (*full_at > now + (BURST - 1) * amount)
		return false;
	*full_at = (*full_at > now ? *full_at : now) + amount;
	return true;
}

static bool rejects(char operation, long key)
{
	static long requests, window, full_at[KEYS];
	static unsigned long long state = 1;
	const long now = milliseconds();

	state = state * 6364136223846793005ULL + 1442695040888963407ULL;
	if (has_policy("every"))
		return ++requests % amount == 0;
	if (has_policy("random"))
		return operation == 'w' && (long)(state >> 33) % 100 < amount;
	if (has_policy("key"))
		return operation == 'c' && key == amount;
	if (has_policy("bucket") || has_policy("key-bucket"))
		return !take_token(&full_at[has_policy("bucket") ? 0 : key], now);
	if (has_policy("window")) {
		requests = now / amount == window ? requests + 1 : 1;
		window = now / amount;
		return requests > WINDOW_REQUESTS;
	}
	if (has_policy("outage"))
		return now >= OUTAGE_START && now < OUTAGE_START + amount;
	if (has_policy("shards"))
		return (key % 4 < amount) != is_first_node;
	return was_busy;
}

/* The path is /OPERATION/KEY/VALUE/EXPECTED, where the operation is r, w or c. */
static void serve(FILE *client)
{
	static long values[KEYS];
	char line[200], header[200], *rest;
	int status = 200;

	if (!fgets(line, sizeof(line), client))
		return;
	while (fgets(header, sizeof(header), client) && *header != '\r')
		continue;
	const char *path = strchr(line, '/');
	const long key = strtol(path + strlen("/r/"), &rest, 10) % KEYS;
	const long value = strtol(rest + 1, &rest, 10), expected = strtol(rest + 1, NULL, 10);

	if (rejects(path[1], key))
		status = 503;
	else if (path[1] == 'r')
		status = values[key] ? 200 : 404;
	else if (path[1] == 'c' && values[key] != expected)
		status = 412;
	else
		values[key] = value;
	if (has_policy("busy") && !was_busy)
		poll(NULL, 0, (int)amount);
	dprintf(fileno(client),
		"HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: 9\r\n\r\n%09ld", status,
		values[key]);
}

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
	const int listener = socket(AF_INET, SOCK_STREAM, 0);
	char host[16];

	if (argc != 3 || gethostname(host, sizeof(host)))
		return 1;
	if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) ||
	    listen(listener, 64))
		return 1;
	policy = argv[1];
	amount = strtol(argv[2], NULL, 10);
	is_first_node = strcmp(host, "n1") == 0;
	booted = milliseconds();
	for (;;) {
		FILE *client = fdopen(accept(listener, NULL, NULL), "r");

		serve(client);
		fclose(client);
		was_busy = poll(&(struct pollfd){.fd = listener, .events = POLLIN}, 1, 0) > 0;
	}
}
