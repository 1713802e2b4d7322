/* The families of models, for generators and oracles. They must not rely on the tables in sim. */
#ifndef TESTS_CONSISTENCY_FAMILIES_H
#define TESTS_CONSISTENCY_FAMILIES_H

#include "sim/consistency/models.h"

static inline bool model_is_unordered(const struct model *model)
{
	return model == &model_unordered_queue || model == &model_total_queue;
}
static inline bool model_is_container(const struct model *model)
{
	return model == &model_queue || model == &model_stack || model_is_unordered(model);
}
static inline bool model_has_owners(const struct model *model)
{
	return model == &model_owned_mutex || model == &model_reentrant_lock;
}
static inline bool model_is_lock(const struct model *model)
{
	return model == &model_mutex || model == &model_fenced_lock || model == &model_semaphore ||
	       model_has_owners(model);
}
static inline bool model_has_versions(const struct model *model)
{
	return model == &model_versioned_kv || model == &model_revisioned_kv;
}

#endif
