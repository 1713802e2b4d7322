/* Finds the full path of a misplaced or misspelled key, for an error message. */
#ifndef SIM_SCENARIO_NEAR_KEY_H
#define SIM_SCENARIO_NEAR_KEY_H

#include "sim/scenario/schema.h"
#include "sim/scenario/yaml/tree.h"

/* A latency with jitter. The key `network.jitter` applies only to regions. */
#define JITTER_EXAMPLE "\"uniform(3ms, 7ms)\""

struct near_key {
	unsigned score;               /* See enum suggest_grade. 0 if no key matches. */
	char path[COMPLAINT_KEY_MAX]; /* Such as "network.default.loss". */
	enum type type;
	const char *advice; /* If a key matches: "", or a phrase that follows its name. */
};

/* Finds the key that `written` means in `section`, such as "nodes", "network.drop" or "disk-sync".
 * Keys inside lists do not count. The key must suit `value`, unless that is NULL. */
struct near_key near_key_find(enum section section, const char *written, const struct node *value,
			      bool has_regions);

/* Returns whether the value has the key's shape: a number, a word or several parts. */
bool near_key_suits(const struct key *key, const struct node *value);

#endif
