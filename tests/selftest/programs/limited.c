/*
 * Registers over HTTP, in the memory of one node: limited VALUE_BYTES SKEW_SECONDS [LOG]
 * It rejects longer values, and all requests if it has booted with a larger clock skew.
 * It appends 32 bytes to LOG for each request, and refuses all requests after that has failed.
 */
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { START_OF_2026 = 1767225600, KEYS = 64, LINE_MAX_BYTES = 1 << 16 };

static void serve(FILE *client, long value_bytes, int refuses)
{
	static char line[LINE_MAX_BYTES];
	static long values[KEYS];
	char *value, header[200];
	int status = 200;

	if (!fgets(line, sizeof(line), client))
		return;
	while (fgets(header, sizeof(header), client) && *header != '\r')
		continue;
	long *stored = &values[strtol(line + strlen("GET /"), &value, 10) % KEYS];

	if (refuses)
		status = 503;
	else if (*line == 'G')
		status = *stored ? 200 : 404;
	else if ((long)strcspn(value + 1, " ") > value_bytes)
		status = 413;
	else
		*stored = strtol(value + 1, NULL, 10);
	dprintf(fileno(client),
		"HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: 20\r\n\r\n%20ld", status,
		*stored);
}

int main(int argc, char **argv)
{
	const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (argc < 3 || bind(listener, (const struct sockaddr *)&address, sizeof(address)) ||
	    listen(listener, 64))
		return 1;
	fputs("loading\nlistening on 7000\n", stderr);
	nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
	const long skew = time(NULL) - START_OF_2026;
	FILE *log = argc > 3 ? fopen(argv[3], "a") : NULL;
	int refuses = labs(skew) > strtol(argv[2], NULL, 10);

	for (;;) {
		FILE *client = fdopen(accept(listener, NULL, NULL), "r");

		if (log && (fprintf(log, "%31s\n", "request") < 0 || fflush(log))) {
			perror("error: cannot append");
			refuses = 1;
		}
		serve(client, strtol(argv[1], NULL, 10), refuses);
		fclose(client);
	}
}
