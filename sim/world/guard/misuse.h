/* The check of an argument of an env_ function. Only sim/world includes this header. */
#ifndef SIM_WORLD_GUARD_MISUSE_H
#define SIM_WORLD_GUARD_MISUSE_H

#include "sim/world/guard/internal.h"

/* Ends the run with a protocol crash. `keyword` identifies the finding, and never changes. The
 * message names the function and the cause. */
[[noreturn]] void api_misuse(const struct env *env, const char *keyword, const char *format, ...)
	printf_like(3, 4);

/* Calls api_misuse() unless `fact` is true. Each check needs a row in tests/calls/illegal.c. */
#define API_REQUIRE(env, fact, ...) (likely(fact) ? (void)0 : api_misuse(env, __VA_ARGS__))

/* `call` starts the message: "called env_apply". */
static inline void api_require_command(const struct env *env, const char *keyword, const char *call,
				       size_t size)
{
	API_REQUIRE(env, size >= sizeof(struct command_head) && size <= COMMAND_MAX, keyword,
		    "%s with a command of %zu bytes; accepted: %zu to %d, including the head", call,
		    size, sizeof(struct command_head), COMMAND_MAX);
}

static inline void api_require_app(const struct env *env, const char *keyword, const char *call)
{
	const struct process *process = process_of(env);

	API_REQUIRE(env, process->world->groups[process->group].app, keyword,
		    "%s, but its group has no app", call);
}

#endif
