/* Corrections of an invalid scenario. They are only suggested to the user, and never run. */
#ifndef SIM_SCENARIO_CORRECT_H
#define SIM_SCENARIO_CORRECT_H

#include "sim/scenario/reader.h"

/* ---- keys.c ---------------------------------------------------------------------------------- */

struct key_match {
	unsigned score;               /* See enum suggest_grade. 0 if no key matches. */
	char path[COMPLAINT_KEY_MAX]; /* Such as "network.default.loss". */
	struct key key;
};

/* Finds the key that `written` means, such as "nodes", "network.drop" or "disk-sync". Keys inside
 * lists do not count. The key must suit `value`, and an option must be one of `protocol`, unless
 * these are NULL. */
struct key_match correct_key(const char *written, const struct node *value,
			     const struct protocol *protocol);
/* Returns whether correct_key() considers the keys of this section. */
bool correct_knows_section(enum section section);

/* ---- units.c --------------------------------------------------------------------------------- */

/* A probability without a percent sign has two readings: 0.1 is 10% or 0.1%. */
enum number_reading { AS_FRACTION, AS_PERCENTAGE, NUMBER_READINGS };

/* Returns a valid value of the key that `text` probably means, which the caller frees. Returns NULL
 * if `text` is valid already, or if there is no such value. */
char *correct_value(const struct key *key, const char *text, enum number_reading reading);
/* Returns whether the value has the key's type, or can be corrected to it. */
bool correct_suits(const struct key *key, const struct node *value);
/* Like correct_value(), for the target of a fault: "node2" is "n2". */
char *correct_target(const char *text);
/* Returns the kind of fault that `word` names as a whole, or NULL. */
const struct fault_kind *correct_fault_kind(const char *word);
/* Returns T..2T for a single duration T, if the key's default is a range: with a fixed election
 * timeout, every vote may be split. Otherwise returns NULL. The caller frees the result. */
char *correct_fixed_range(const struct key *key, const char *text);
/* Returns the `workload.mix` for a setting such as `reads: 80%`, which the caller frees, or NULL.
 */
char *correct_mix(const char *name, const char *value, enum number_reading reading);

/* ---- shapes.c -------------------------------------------------------------------------------- */

/* The words with which other tools end a fault, such as "heal". NULL is last. */
extern const char *const correct_end_words[];
/* Replaces the text of a key or scalar by a copy of `text`. */
void correct_set_text(struct node *node, const char *text);
/* Replaces `node` by {KEY: node}, or by [node] if `key` is NULL. */
void correct_nest(struct node *node, const char *key);
/* Rewrites a scenario's faults, nemeses, expectations and mix in place. Errors may remain. */
void correct_shapes(struct node *root, enum number_reading reading);

/* ---- file.c ---------------------------------------------------------------------------------- */

/* Attaches a fix to the latest error, unless `text` is NULL. `alternative` may be NULL. */
void correct_attach(struct reading *reading, enum fix_kind kind, const struct node *node,
		    const char *text, const char *alternative);
/* Returns a valid scenario's tree with all errors of `original` corrected. The caller frees it.
 * Returns NULL if some error has no correction, or if reading the scenario could run its code. */
struct node *correct_scenario(const char *path, const struct node *original,
			      enum number_reading reading);
/* Prints the corrected YAML for a file with the `reported` errors, or else examples of valid lines.
 */
void correct_print_file(FILE *out, const char *path, const struct complaints *reported);

#endif
