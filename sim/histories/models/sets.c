/* The model of a set. */
#include "sim/histories/models/history_model.h"

static const struct alternative alternatives[] = {
	{"set", "g-set", "reads may be stale", true},
	{0},
};
static const struct model_family sets = {.alternatives = alternatives};

static const struct operation_meaning meanings[] = {
	{"read", TELLS | ALL_OF_IT},
	{"insert", TAKES | YES_OR_NO},
	{"delete", TAKES | YES_OR_NO},
	{"contains", TAKES | YES_OR_NO},
	{0},
};

const struct history_model set_models[] = {
	{&model_set, &sets, .meanings = meanings, .eventual = &checker_of_g_set},
	{0},
};
