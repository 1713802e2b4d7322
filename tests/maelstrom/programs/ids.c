/*
 * A program for the workload unique-ids. Its argument selects the design:
 *
 *   clock     Correct. An ID has the node's name, its boot time and a counter.
 *   counter   Broken by a restart: like clock, without the boot time.
 *   late      Like clock, but it refuses all requests for 3 s.
 *   absent    Like clock, but it refuses all requests for 25 s.
 *   majority  Correct without restarts. An ID is a number that a majority has granted.
 *   half      Broken by an even split: like majority, but half of the nodes suffice.
 *
 * It logs each boot and each request.
 */
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

enum { TEMPORARILY_UNAVAILABLE = 11, ROUND_HOPS = 3 };

static const char *design;
static json_t *self, *nodes, *pending;
static json_int_t highest, claimed;
static size_t grants;
static struct timespec boot;

static bool is_design(const char *name)
{
	return strcmp(design, name) == 0;
}

/* Takes `body`. */
static void send_message(json_t *dest, json_t *body)
{
	json_t *message = json_pack("{s:O, s:O, s:o}", "src", self, "dest", dest, "body", body);

	printf("%s\n", json_dumps(message, JSON_COMPACT));
	fflush(stdout);
}

/* Takes `body`. */
static void reply(const json_t *request, json_t *body)
{
	json_object_set(body, "in_reply_to",
			json_object_get(json_object_get(request, "body"), "msg_id"));
	send_message(json_object_get(request, "src"), body);
}

/* Refuses the request if `id` is NULL. */
static void respond(const json_t *request, json_t *id)
{
	reply(request,
	      id ? json_pack("{s:s, s:o}", "type", "generate_ok", "id", id)
		 : json_pack("{s:s, s:i}", "type", "error", "code", TEMPORARILY_UNAVAILABLE));
}

static void send_number(json_t *dest, const char *type, json_int_t number)
{
	send_message(dest, json_pack("{s:s, s:I}", "type", type, "number", number));
}

/* A chain of messages to the node itself is the timer of a round. */
static void begin_round(json_t *request)
{
	pending = request;
	claimed = ++highest;
	grants = 1;
	for (size_t i = 0; i < json_array_size(nodes); i++)
		if (!json_equal(json_array_get(nodes, i), self))
			send_number(json_array_get(nodes, i), "claim", claimed);
	send_number(self, "tick", ROUND_HOPS);
}

static void end_round(void)
{
	size_t quorum = json_array_size(nodes) / 2 + !is_design("half");

	respond(pending, claimed && grants >= quorum ? json_integer(claimed) : NULL);
	pending = NULL;
}

static void generate(json_t *request)
{
	time_t delay = is_design("late") ? 3 : is_design("absent") ? 25 : 0;

	fprintf(stderr, "request\n");
	if (pending || time(NULL) < boot.tv_sec + delay)
		respond(request, NULL);
	else if (is_design("majority") || is_design("half"))
		begin_round(request);
	else if (is_design("counter"))
		respond(request, json_pack("[O, I]", self, highest++));
	else
		respond(request, json_pack("[O, I, I, I]", self, (json_int_t)boot.tv_sec,
					   (json_int_t)boot.tv_nsec, highest++));
}

static void handle(json_t *message)
{
	json_t *body = json_object_get(message, "body"), *sender = json_object_get(message, "src");
	const char *type = json_string_value(json_object_get(body, "type"));
	json_int_t number = json_integer_value(json_object_get(body, "number"));

	if (strcmp(type, "init") == 0) {
		self = json_object_get(body, "node_id");
		nodes = json_object_get(body, "node_ids");
		fprintf(stderr, "boot of %s\n", json_string_value(self));
		reply(message, json_pack("{s:s}", "type", "init_ok"));
	} else if (strcmp(type, "generate") == 0) {
		generate(message);
	} else if (strcmp(type, "claim") == 0) {
		send_number(sender, number > highest ? "grant" : "deny",
			    number > highest ? number : highest);
		highest = number > highest ? number : highest;
	} else if (strcmp(type, "grant") == 0) {
		grants += number == claimed;
	} else if (strcmp(type, "deny") == 0) {
		highest = number > highest ? number : highest;
		claimed = 0;
	} else if (number > 1) {
		send_number(self, "tick", number - 1);
	} else {
		end_round();
	}
}

/* The program frees nothing, because tests are short. */
int main(int argc, char **argv)
{
	design = argc > 1 ? argv[1] : "clock";
	clock_gettime(CLOCK_REALTIME, &boot);
	for (json_t *message; (message = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL));)
		handle(message);
	return 0;
}
