/*
 * Measures when TCP gives up on dead connections, on Linux (see silence.sh) or under the
 * supervisor.
 *
 *     silence NODE SEED CASES
 *
 * n1 accepts one connection for each case, and then runs $SILENCE if that is set. n2 gives each
 * connection random timeouts, may write to it, and prints "case NUMBER ERRNO MILLISECONDS".
 */
#include <netinet/tcp.h>
#include <sys/wait.h>
#include <time.h>

#include "../programs/sockets.h"

enum { PORT = 7000, WRITE_AT_MS = 1500, GIVE_UP_MS = 12000 };

static long now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* The low bits of `number` select keepalive, a user timeout and a write. */
static void measure(int peer, unsigned number, unsigned seed)
{
	struct pollfd input = {peer, POLLIN, 0};
	const long start = now_ms();

	set_option(peer, IPPROTO_TCP, TCP_KEEPIDLE, 2 + rand_r(&seed) % 3);
	set_option(peer, IPPROTO_TCP, TCP_KEEPINTVL, 1 + rand_r(&seed) % 2);
	set_option(peer, IPPROTO_TCP, TCP_KEEPCNT, 1 + rand_r(&seed) % 3);
	set_option(peer, SOL_SOCKET, SO_KEEPALIVE, (number & 1) != 0);
	if (number & 2)
		set_option(peer, IPPROTO_TCP, TCP_USER_TIMEOUT, 700 + rand_r(&seed) % 6 * 1000);
	poll(&input, 1, WRITE_AT_MS);
	if (number & 4)
		send(peer, "x", 1, MSG_NOSIGNAL);
	poll(&input, 1, GIVE_UP_MS - WRITE_AT_MS);
	const int error = recv(peer, buffer, 1, MSG_DONTWAIT) < 0 ? errno : 0;

	dprintf(1, "case %u %d %ld\n", number, error, now_ms() - start);
}

int main(int count, char **words)
{
	const union name server = {.ipv4 = {AF_INET, htons(PORT), {inet_addr("10.0.0.1")}, {0}}};

	if (count != 4)
		return 2;
	const unsigned seed = (unsigned)strtoul(words[2], NULL, 10);
	const unsigned cases = (unsigned)strtoul(words[3], NULL, 10);
	const int is_server = strcmp(words[1], "n1") == 0,
		  listener = socket(AF_INET, SOCK_STREAM, 0);
	const char *silence = getenv("SILENCE");

	if (is_server &&
	    (bind(listener, &server.any, sizeof(server.ipv4)) || listen(listener, SOMAXCONN)))
		return 1;
	for (unsigned i = 0; i < cases; i++) {
		const int peer = is_server ? accept(listener, NULL, NULL)
					   : socket(AF_INET, SOCK_STREAM, 0);

		while (!is_server && connect(peer, &server.any, sizeof(server.ipv4)) != 0)
			usleep(10000);
		if (!is_server && fork() == 0) {
			measure(peer, i, seed * cases + i);
			return 0;
		}
	}
	if (is_server && silence && system(silence) != 0)
		return 1;
	while (wait(NULL) > 0)
		continue;
	return is_server || !silence ? pause() : 0;
}
