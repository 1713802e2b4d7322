/* Makes one illegal call at random. misuse.txt has the findings that release 1.6.0 reported. */
#include "sim/ordeal.h"

static void on_boot(struct env *env, void *state, enum boot boot)
{
	static const char bytes[8];
	uint64_t words[16];
	size_t size;

	(void)state, (void)boot;
	switch (env_random(env, 14)) {
	case 0: env_cell_put(env, 1, bytes, 1 << 30); break;
	case 1: env_log_truncate(env, 0); break;
	case 2: env_snapshot_stage(env, 5, bytes, 1); break;
	case 3: env_snapshot_commit(env, 1, 5, bytes, 1); break;
	case 4: env_write_as_one(env, 99); break;
	case 5: env_erasure_code(env, words, 1, 0, 1, 1); break;
	case 6: env_send(env, 99, 0, 0); break;
	case 7: env_send(env, 0, 0, 1); break;
	case 8: env_tag(env, 1); break;
	case 9: env_arm(env, 0, 0, 2, 1); break;
	case 10: env_apply(env, 1, bytes, 1, &size); break;
	case 11: env_query(env, bytes, 1, &size); break;
	case 12: env_keys(env, bytes, 1, words, words); break;
	default: env_propose(env, 0, bytes, 1); break;
	}
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	(void)state;
	env_refuse(env, request->id);
}

static void on_message(struct env *env, void *state, process_id from, const void *body, size_t n)
{
	(void)env, (void)state, (void)from, (void)body, (void)n;
}

static void on_timer(struct env *env, void *state, uint64_t key)
{
	(void)env, (void)state, (void)key;
}

static nanoseconds patience(const void *options)
{
	(void)options;
	return 100000000;
}

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "misuse",
	.boot = on_boot,
	.request = on_request,
	.patience = patience,
	.messages = (const struct message_type[]){{.name = "Ping", .handle = on_message}, {0}},
	.timers = (const struct timer_type[]){{.name = "tick", .fire = on_timer}, {0}},
};
