/*
 * An external node with the arguments of flaw.h. n1 serves the clients from memory, and the other
 * nodes redirect to it. An external node sees only whether a request reads, so `write` selects
 * every other operation.
 */
#include <jansson.h>
#include <stdio.h>

#include "tests/selftest/programs/flaw.h"

enum { NODES = 3, NS_PER_MS = 1000000 };

static json_t *held[NODES];

static json_t *redirect(const json_t *request, int node)
{
	return json_pack("{s:s, s:O, s:i}", "do", "redirect", "id", json_object_get(request, "id"),
			 "to", node);
}

static json_t *serve(const json_t *request, int node)
{
	if (node != 0)
		return redirect(request, 0);
	return json_pack("{s:s, s:i, s:O, s:O}", "do", "apply", "index", 0, "id",
			 json_object_get(request, "id"), "data", json_object_get(request, "data"));
}

static void on_request(char **words, json_t *request, int node, json_t *effects)
{
	const char *operation = json_is_true(json_object_get(request, "read")) ? "read" : "write";
	long ms = (long)(json_integer_value(json_object_get(request, "now")) / NS_PER_MS);
	const char *flaw = flaw_at(words, node + 1, operation, ms);

	if (held[node])
		json_array_append_new(effects, serve(held[node], node));
	json_decref(held[node]);
	held[node] = strcmp(flaw, "holds") == 0 ? json_incref(request) : NULL;
	if (strcmp(flaw, "refuses") == 0)
		json_array_append_new(effects, json_pack("{s:s, s:O}", "do", "refuse", "id",
							 json_object_get(request, "id")));
	else if (strcmp(flaw, "circles") == 0)
		json_array_append_new(effects, redirect(request, (node + 1) % NODES));
	else if (strcmp(flaw, "none") == 0)
		json_array_append_new(effects, serve(request, node));
}

static json_t *reply_to(char **words, json_t *event)
{
	const char *kind = json_string_value(json_object_get(event, "event"));
	int node = (int)json_integer_value(json_object_get(event, "node"));

	if (strcmp(kind, "hello") == 0)
		return json_pack("{s:i, s:s, s:i, s:i, s:{s:b}}", "version", 1, "name", "stalling",
				 "timeout", 100 * NS_PER_MS, "nodes_max", NODES, "survives",
				 "needs_everyone_back", true);
	json_t *effects = json_array();

	if (strcmp(kind, "boot") == 0) {
		json_decref(held[node]);
		held[node] = NULL;
	} else if (strcmp(kind, "request") == 0) {
		on_request(words, event, node, effects);
	}
	return effects;
}

int main(int argc, char **argv)
{
	json_t *event;

	while (argc == FLAW_WORDS + 1 &&
	       (event = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL))) {
		json_t *reply = reply_to(argv + 1, event);

		json_dumpf(reply, stdout, JSON_COMPACT);
		putchar('\n');
		fflush(stdout);
		json_decref(reply);
		json_decref(event);
	}
	return argc != FLAW_WORDS + 1;
}
