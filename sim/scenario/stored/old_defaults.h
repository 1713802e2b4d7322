/* The defaults that a release has changed, and their effect on the scenarios of earlier ones. */
#ifndef SIM_SCENARIO_STORED_OLD_DEFAULTS_H
#define SIM_SCENARIO_STORED_OLD_DEFAULTS_H

#include "sim/scenario/stored/release.h"
#include "sim/scenario/types.h"

struct old_default {
	unsigned changed_in; /* The first release with another default. */
	/* The key. A path that starts with `cluster` or `server` means that key of each group. No
	 * other list may lie on the path. */
	const char *path;
	/* The old default in YAML. For a new key, it is the value that restores the old runs. */
	const char *value;
	/* Replaces `value` if the old default depends on the scenario. It returns NULL if the
	 * change does not affect this scenario. The text must last until the next call. */
	const char *(*value_for)(const struct scenario *scenario);
	/* A tree that states the key at this path gets `value`, in spite of `value_for`. */
	const char *implied_by;
	const char *protocol; /* For `cluster.options`: the built-in protocol with this option. */
	bool spares_metrics;  /* The key affects only verdicts, so old baselines stay valid. */
	/* For a key that no longer exists: returns whether to delete it from this mapping. */
	bool (*is_removed)(const struct node *section);
	bool (*unless)(const struct node *root); /* If it returns true, the tree gets no value. */
	bool is_dependent; /* `value_for` needs the old values of the rows without this flag. */
};

/* Ordered by `changed_in`, and ended by a NULL path. Only tests assign another table. */
extern const struct old_default *old_defaults;

/* Returns whether some default has changed after this release. */
bool old_defaults_differ(unsigned release);
typedef struct scenario *old_defaults_probe(const char *path, const struct node *root,
					    bool for_search);
/*
 * Returns a copy of the tree that states the old defaults of its key `release`, or NULL if that
 * release has today's. `*added` receives the set of the rows that have added a key. `probe` reads a
 * tree as it is, and returns NULL if it is invalid.
 */
struct node *old_defaults_apply(const char *path, const struct node *root, bool for_search,
				old_defaults_probe *probe, uint64_t *added);
/* Returns a key's default in the scenario's `emitted_release`, or NULL if that is today's. */
const char *old_default_of(const struct writing *to);
/* Returns whether the key has such a default, and the scenario's file has omitted the key. */
bool old_default_was_added(const struct writing *to);

/* Return whether the `run.fit` of the scenario's release left these values, where today's changes
 * them. The deadline changed anyway if a timeout did. */
bool old_defaults_keep_timeouts(const struct scenario *scenario, const struct cluster_group *group);
bool old_defaults_keep_deadline(const struct scenario *scenario);
/* `copy` is `scenario` without its expectations. Gives it the defaults that `emitted_release`
 * derived from their absence, unless `scenario` deviates from its own. */
void old_defaults_ignore_expectations(struct scenario *copy, const struct scenario *scenario);

#endif
