/*
 * The coordinator's wire protocol is that of Ordeal's client programs, with one JSON object per
 * line:
 *
 *     {"type":"txn","msg_id":2,"txn":[["append",1,5],["r",2,null]]}
 *     {"type":"txn_ok","in_reply_to":2,"txn":[["append",1,5],["r",2,[3,4]]]}
 */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "twopc.h"

enum { LINE_BYTES = 4096, UNAVAILABLE = 11, MALFORMED = 12, CRASHED = 13, ABORTED = 14 };

/* Returns the text after a member's name and colon, or "". */
static const char *member(const char *line, const char *name)
{
	const char *at = strstr(line, name);

	return at ? at + strlen(name) : "";
}

/* `at` starts at the bracket of the list. */
static bool parse_parts(const char *at, struct request *request)
{
	for (; *at == '[' || *at == ','; request->count++) {
		bool appends = strncmp(at + 1, "[\"append\",", strlen("[\"append\",")) == 0;
		char *end;

		if (request->count == REQUEST_PARTS_MAX ||
		    (!appends && strncmp(at + 1, "[\"r\",", strlen("[\"r\",")) != 0))
			return false;
		struct part *part = &request->parts[request->count];

		part->appends = appends;
		part->key = strtol(strchr(at + 1, ',') + 1, &end, 10);
		if (part->key < 0 || *end != ',' || !strchr(end, ']'))
			return false;
		part->value = strtol(end + 1, NULL, 10);
		at = strchr(end, ']') + 1;
	}
	return *at == ']';
}

static void parse_pauses(const char *at, struct request *request)
{
	char *end;

	for (unsigned i = 0; i <= request->count && (*at == '[' || *at == ','); i++, at = end)
		request->pauses_us[i] = (unsigned)strtoul(at + 1, &end, 10);
}

static void send_error(FILE *stream, const struct request *request, int code, const char *text)
{
	dprintf(fileno(stream),
		"{\"type\":\"error\",\"in_reply_to\":%ld,\"code\":%d,\"text\":\"%s\"}\n",
		request->message_id, code, text);
}

bool request_read(FILE *stream, struct request *request)
{
	for (char line[LINE_BYTES]; fgets(line, sizeof(line), stream);) {
		*request = (struct request){
			.message_id = strtol(member(line, "\"msg_id\":"), NULL, 10)};
		if (strstr(line, "\"type\":\"init\"")) {
			dprintf(fileno(stream), "{\"type\":\"init_ok\",\"in_reply_to\":%ld}\n",
				request->message_id);
		} else if (parse_parts(member(line, "\"txn\":"), request)) {
			parse_pauses(member(line, "\"pauses_us\":"), request);
			return true;
		} else {
			send_error(stream, request, MALFORMED,
				   "the request is not a valid transaction");
		}
	}
	return false;
}

void request_respond(FILE *stream, struct request *request, bool committed)
{
	char *parts = NULL;
	size_t size;
	FILE *out = open_memstream(&parts, &size);

	if (!out)
		abort();
	for (unsigned i = 0; i < request->count; i++) {
		const struct part *part = &request->parts[i];

		fputs(i ? "," : "", out);
		if (part->appends)
			fprintf(out, "[\"append\",%ld,%ld]", part->key, part->value);
		else
			fprintf(out, "[\"r\",%ld,[%s]]", part->key, part->items ? part->items : "");
		free(part->items);
	}
	fclose(out);
	if (committed)
		dprintf(fileno(stream), "{\"type\":\"txn_ok\",\"in_reply_to\":%ld,\"txn\":[%s]}\n",
			request->message_id, parts);
	else
		send_error(stream, request, ABORTED, "the transaction has aborted");
	free(parts);
}

static FILE *connect_to_coordinator(void)
{
	const struct sockaddr_in address = {.sin_family = AF_INET,
					    .sin_port = htons(TWOPC_PORT),
					    .sin_addr = {htonl(INADDR_LOOPBACK)}};
	int server = socket(AF_INET, SOCK_STREAM, 0);

	if (connect(server, (const struct sockaddr *)&address, sizeof(address)) == 0)
		return fdopen(server, "r");
	perror("connect");
	close(server);
	return NULL;
}

/* The coordinator exits after a disk error. The outcome of a pending request is then unknown. */
int request_relay(void)
{
	FILE *server = connect_to_coordinator();
	char *line = NULL;
	size_t room = 0;

	if (!server)
		return 1;
	while (getline(&line, &room, stdin) > 0) {
		const struct request request = {
			.message_id = strtol(member(line, "\"msg_id\":"), NULL, 10)};

		if (!server && !(server = connect_to_coordinator())) {
			send_error(stdout, &request, UNAVAILABLE, "the coordinator is down");
		} else if (dprintf(fileno(server), "%s", line) > 0 &&
			   getline(&line, &room, server) > 0) {
			dprintf(STDOUT_FILENO, "%s", line);
		} else {
			send_error(stdout, &request, CRASHED, "the connection has ended");
			fclose(server);
			server = NULL;
		}
	}
	free(line);
	return 0;
}
