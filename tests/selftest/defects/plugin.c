/* A plug-in for any app. Its options are the members of `struct defect`. */
#include <string.h>

#include "protocols/common/declare.h"
#include "tests/selftest/defects/defect.h"

enum { NS_PER_MS = 1000000, BYTES_MAX = 8192 };

struct node {
	unsigned requests;
	bool spent;
	uint64_t unread; /* The set of keys that have not been read since a wrong write. */
};

static void record(struct env *env, struct node *node)
{
	env_note(env, DEFECT_FIRED);
	node->spent = true;
}

static void serve_read(struct env *env, struct node *node, const struct request *request, bool lies)
{
	uint8_t response[BYTES_MAX];
	size_t size;
	const void *correct = env_query(env, request->command, request->size, &size);

	memcpy(response, correct, size);
	if (lies && size >= sizeof(uint64_t)) {
		response[size - sizeof(uint64_t) + 2] ^= 0x40;
		record(env, node);
	}
	env_reply(env, request->id, response, size);
}

/* Returns true if the defect has affected a write that changes the state. */
static bool serve_write(struct env *env, const struct request *request, enum defect_mode mode)
{
	_Alignas(uint64_t) uint8_t before[BYTES_MAX];
	size_t before_size, size;
	const void *image = env_app_image(env, &before_size);

	memcpy(before, image, before_size);
	const void *response = env_apply(env, 0, request->command, request->size, &size);

	if (mode == LIES)
		env_refuse(env, request->id);
	else
		env_reply(env, request->id, response, size);
	image = env_app_image(env, &size);
	const bool changed = size != before_size || memcmp(image, before, size) != 0;

	if (mode == LOSES)
		env_app_restore(env, 0, before, before_size);
	return mode != WORKS && changed;
}

/* A command of one key starts with its operation. The others count as read (0) or write (1). */
static void on_request(struct env *env, void *state, const struct request *request)
{
	const struct defect *defect = env_options(env);
	const uint8_t *command = (const uint8_t *)request->command + sizeof(struct command_head);
	const bool writes = request->kind != REQUEST_READ;
	struct node *node = state;
	uint64_t keys = 0;

	for (unsigned i = 0; i < request->key_count; i++)
		keys |= (uint64_t)1 << request->keys[i] % 64;
	/* The defect of one request lasts until its key is read, so that no write masks it. */
	const struct defect_request facts = {env_self(env) + 1,
					     env_wall(env) / NS_PER_MS,
					     ++node->requests,
					     keys >> DEFECT_KEY & 1,
					     defect->operation ==
						     (request->key_count == 1 ? *command : writes),
					     node->spent && !(writes && node->unread & keys)};
	const enum defect_mode mode = facts.node == 1 || defect->scope == ONE_NODE
					      ? defect_mode_of(defect, facts)
					      : WORKS;

	if (mode == REFUSES || mode == HANGS || mode == DIES) {
		record(env, node);
		ORDEAL_ASSERT(env, mode != DIES);
		if (mode == REFUSES)
			env_refuse(env, request->id);
	} else if (facts.node != 1) {
		env_redirect(env, request->id, 0);
	} else if (!writes) {
		serve_read(env, node, request, mode == LIES);
		node->unread &= ~keys;
	} else if (serve_write(env, request, mode)) {
		record(env, node);
		node->unread |= keys;
	}
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)env, (void)state, (void)boot;
}

static nanoseconds patience(const void *options)
{
	(void)options;
	return (nanoseconds)100 * NS_PER_MS;
}

#define MEMBER(name) OPTION(struct defect, name, OPT_COUNT, "0"), .help = #name, .max = 10000

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "defective",
	.paper = "none",
	.summary = "a store with one defect",
	.state_size = sizeof(struct node),
	.options_size = sizeof(struct defect),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .needs_everyone_back = true},
	.boot = on_boot,
	.request = on_request,
	.patience = patience,
	.options = (const struct option[]){{MEMBER(scope)},
					   {MEMBER(mode)},
					   {MEMBER(node)},
					   {MEMBER(operation)},
					   {MEMBER(from_ms)},
					   {0}},
};
