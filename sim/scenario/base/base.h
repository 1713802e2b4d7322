/*
 * The base of a scenario: the previous version of its plug-in or external program. It comes from
 * --base, or else from the key `base`. The nodes start on it if the scenario upgrades any of them.
 */
#ifndef SIM_SCENARIO_BASE_BASE_H
#define SIM_SCENARIO_BASE_BASE_H

#include "sim/scenario/scenario.h"

struct key;
struct node;
struct reading;
struct text;
struct writing;

/* Implements --base. The caller keeps `name`. Returns false with the reason in `why`
 * (EXTERNAL_WHY_MAX bytes). Nothing is loaded before a scenario is read. */
bool base_select(const char *name, char *why);
/* Returns the argument of base_select(), or NULL. */
const char *base_selected(void);
/* Returns whether a scenario has been refused because that base is unusable. */
bool base_selection_failed(void);
/* From now on, a saved finding is read as if the base that it names were missing. */
void base_ignore_recorded(void);

/* The reader and the writer of TYPE_BASE: see types.h. The reader only validates the text. */
bool read_base(struct reading *reading, const struct key *key, const struct node *node, void *base);
void emit_base(const struct writing *to, struct text *out);
/* Loads the base of a scenario that has been read. If that of a saved finding is unusable, removes
 * the finding's upgrades instead of refusing it, and sets `base.is_missing`. Without a base, an
 * upgrade restarts the same build. */
void base_resolve(struct reading *reading, const struct node *root);

/* Returns whether any node may run the base. */
bool base_is_used(const struct scenario *scenario);
/* Completes the setup of a group for a scenario that uses its base. `elsewhere` selects the second
 * copy of each plug-in. */
void base_set_up_group(const struct scenario *scenario, unsigned group, bool elsewhere,
		       struct group_setup *setup);

#endif
