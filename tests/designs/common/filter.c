/* Drops the observations that a plug-in omits. programs.mk redirects env_observe() to this file. */
#undef env_observe
#include "tests/designs/declare.h"

void design_observe(struct env *env, enum observation what, uint64_t a, uint64_t b, uint64_t c,
		    const void *command, size_t size);

void design_observe(struct env *env, enum observation what, uint64_t a, uint64_t b, uint64_t c,
		    const void *command, size_t size)
{
	if (design_reports & BIT(what))
		env_observe(env, what, a, b, c, command, size);
}
