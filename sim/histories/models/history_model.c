/* See history_model.h. */
#include "sim/histories/models/history_model.h"

#include <string.h>

static const struct history_model *const families[] = {
	versioned_models, lock_models, container_models, set_models, register_models};
enum { FAMILIES = sizeof(families) / sizeof(families[0]) };

const struct history_model *history_model_of(const struct model *model)
{
	static const struct model_family plain_family;
	static const struct history_model general = {.family = &plain_family};

	for (size_t i = 0; i < FAMILIES; i++)
		for (const struct history_model *row = families[i]; row->model; row++)
			if (row->model == model)
				return row;
	return &general;
}

unsigned history_model_any_parts(const char *name)
{
	for (size_t i = 0; i < FAMILIES; i++)
		for (const struct history_model *row = families[i]; row->model; row++)
			for (size_t m = 0; row->meanings && row->meanings[m].name; m++)
				if (!strcmp(row->meanings[m].name, name))
					return row->meanings[m].parts;
	return 0;
}
