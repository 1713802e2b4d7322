/*
 * Finds the versions in a history, wherever the file has put them, and rewrites its calls in one
 * form. In that form, a conditional put takes {:value V, :version N}, a get returns the same, and a
 * write returns {:version N} or nil. The key is :revision if the file says so.
 */
#ifndef SIM_HISTORIES_VERSION_SHAPES_H
#define SIM_HISTORIES_VERSION_SHAPES_H

#include "sim/histories/operations.h"

/* A call of a key with versions. */
struct versioned_call {
	int operation;      /* An enum versioned_operation, or -1 if the name is unknown. */
	struct datum value; /* Written or read; [old new] for a cas. */
	uint64_t condition, version; /* Required and resulting; or NO_VERSION. */
	bool maybe;                  /* A put-if that returned ErrMaybe. */
	bool malformed;              /* One of its versions is not an integer. */
};

/* Returns the enum versioned_operation of a name, or -1. "read" and "write" are accepted too. */
int versioned_operation(const char *name);

/* Returns the model of a history whose operations have versions, or NULL. */
const struct model *versions_detect(const struct recording *recording);

/* Returns why versions_detect() ignores the versions of this history, as a static clause. Returns
 * NULL if the history has none, or if no model with versions has its operations. */
const char *versions_ignored_because(const struct recording *recording);

/* Rewrites the calls, and fills `recording->versioned`. Call it once. */
void versions_normalize(struct recording *recording);

/* After versions_normalize(): returns true if reads return maps that may equally be plain values,
 * because no map has a key, and no operation has an error such as ErrVersion. */
bool versions_may_be_data(const struct recording *recording);

/* Undoes versions_normalize(), if versions_may_be_data(). */
void versions_restore(struct recording *recording);

/* For any other model: makes the outcome of each call that returned ErrMaybe unknown. */
void versions_ignore(struct recording *recording);

/* Returns {:value V, :version N} in the pool, without the parts that are NULL or NO_VERSION. */
struct datum versions_datum(const struct recording *recording, struct pool *pool,
			    const struct datum *value, uint64_t version);

#endif
