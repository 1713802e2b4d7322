/*
 * An external node that appends each of its events to the file `seen`. n1 serves the clients from
 * memory. On each tick, a node writes to its log and to a cell, syncs, and pings the next node.
 * The argument is the protocol's name. With `refuses`, the other nodes do not redirect to n1. With
 * `elects`, every node claims to lead term 1.
 */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NODES = 64, TICKS = 12, LINE_MAX_BYTES = 1 << 16 };

static char event[LINE_MAX_BYTES];
static struct node {
	long ticks, last_index, members;
} nodes[NODES];

static bool is(const char *kind)
{
	return strncmp(event + strlen("{\"event\":\""), kind, strlen(kind)) == 0;
}

/* Returns the length of a string member. */
static int member(const char *start, const char **text)
{
	*text = strstr(event, start) + strlen(start);
	return (int)strcspn(*text, "\"");
}

static long occurrences(const char *text, const char *end, const char *part)
{
	long count = 0;

	for (; (text = strstr(text, part)) && text < end; text++)
		count++;
	return count;
}

static void arm(void)
{
	printf("{\"do\":\"timer\",\"name\":\"tick\",\"after\":20000000,\"latest\":30000000}");
}

static void boot(struct node *node)
{
	const char *members = strstr(event, "\"members\":");

	*node = (struct node){.last_index = occurrences(event, strchr(event, 0), "\"index\":"),
			      .members = 1 + occurrences(members, strchr(members, ']'), ",")};
	printf("{\"do\":\"input\",\"name\":\"%s/witness\",\"text\":\"0\"},", getenv("PWD"));
	arm();
}

static void tick(struct node *node, long self)
{
	printf("{\"do\":\"append\",\"index\":%ld,\"term\":1},", ++node->last_index);
	printf("{\"do\":\"put\",\"key\":%ld},{\"do\":\"sync\"},", node->last_index);
	printf("{\"do\":\"send\",\"to\":%ld,\"type\":\"Ping\",\"data\":"
	       "\"cGluZyBwaW5nIHBpbmcgcGluZyBwaW5nIHBpbmcg\"}",
	       (self + 1) % node->members);
	if (++node->ticks < TICKS) {
		putchar(',');
		arm();
	}
}

static void request(long self, bool refuses)
{
	const char *id, *data;
	int id_size = member("\"id\":\"", &id), data_size = member("\"data\":\"", &data);

	if (self)
		printf("{\"do\":\"redirect\",\"id\":\"%.*s\",\"to\":%ld}", id_size, id,
		       refuses ? self : 0);
	else
		printf("{\"do\":\"apply\",\"index\":0,\"id\":\"%.*s\",\"data\":\"%.*s\"}", id_size,
		       id, data_size, data);
}

int main(int count, char **arguments)
{
	FILE *seen = fopen("seen", "ae");
	bool elects = count > 1 && strcmp(arguments[1], "elects") == 0;

	if (!seen || !fgets(event, sizeof(event), stdin))
		return 1;
	printf("{\"version\":1,\"name\":\"%s\",\"timeout\":50000000,\"messages\":[\"Ping\"],"
	       "\"timers\":[\"tick\"],\"survives\":{\"needs_everyone_back\":true}%s}\n",
	       count > 1 ? arguments[1] : "node",
	       elects ? ",\"observes\":[\"leader_elected\"]" : "");
	while (fflush(seen) == 0 && fflush(stdout) == 0 && fgets(event, sizeof(event), stdin)) {
		long self = strtol(strstr(event, "\"node\":") + strlen("\"node\":"), NULL, 10);

		fputs(event, seen);
		putchar('[');
		if (is("boot"))
			boot(&nodes[self]);
		else if (is("timer") && elects)
			printf("{\"do\":\"observe\",\"type\":\"leader_elected\",\"fields\":[1]}");
		else if (is("timer"))
			tick(&nodes[self], self);
		else if (is("request"))
			request(self, count > 1 && strcmp(arguments[1], "refuses") == 0);
		puts("]");
	}
	return fclose(seen);
}
