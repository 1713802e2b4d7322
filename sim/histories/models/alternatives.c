/* See alternatives.h. */
#include "sim/histories/models/alternatives.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "sim/histories/models/history_model.h"

/* The alternatives to the models of objects are in the files of their families. */
static const struct alternative of_transactions[] = {
	{"bank", "overdraft-bank", "balances may be negative", false},
	{NULL, NULL, NULL, false},
};

const struct alternative *alternative_next(const char *guessed, const struct alternative *previous)
{
	const struct model_family *family = history_model_of(model_named(guessed))->family;
	const struct alternative *first = family->alternatives ? family->alternatives
							       : of_transactions;
	const struct alternative *next = previous ? previous + 1 : first;

	while (next->guessed && strcmp(next->guessed, guessed) != 0)
		next++;
	return next->guessed ? next : NULL;
}

const char *alternative_flags(const struct alternative_found *found,
			      char text[ALTERNATIVE_FLAGS_MAX])
{
	assert(found->assumption);
	if (found->permits)
		snprintf(text, ALTERNATIVE_FLAGS_MAX, "--model %s --permits %" PRIu64,
			 found->subject.name, found->permits);
	else
		snprintf(text, ALTERNATIVE_FLAGS_MAX, "--model %s", found->subject.name);
	return text;
}
