/*
 * Plug-ins: protocols that are compiled out of the tree, with sim/ordeal.h alone, and loaded.
 *
 * Nothing of a plug-in runs before its file was read and found sound: a shared object that calls
 * only what a protocol may call, and that has no constructors. Then the registry knows it as it
 * knows its own, and every run begins with its static data as it was loaded.
 */
#ifndef SIM_PLUGIN_PLUGIN_H
#define SIM_PLUGIN_PLUGIN_H

#include "sim/world/setup.h"

enum { PLUGIN_WHY_MAX = 480, PLUGINS_MAX = 16 };

/* Loads it for as long as this process lives. False, with the reason in `why` (PLUGIN_WHY_MAX
 * bytes), where it is refused; the registry is then as it was. */
bool plugin_load(const char *path, char *why);
/* The protocol of that file, for a scenario that names it; loads it if nobody has. NULL: as above.
 */
const struct protocol *plugin_protocol(const char *path, char *why);
/* Loads the previous version of a plug-in, and returns its table, or NULL with the reason in `why`.
 * It is not registered, and has no index. Unless `is_given`, plugin_refuse_named() applies. */
const struct protocol *plugin_load_base(const char *path, bool is_given, char *why);
/* Returns a digest of the files of all such bases, or 0 if there is none. */
uint64_t plugin_base_digest(void);
/* Returns the invariants that plug-in `which` attaches to the protocol, or NULL. `elsewhere`
 * selects the copy for a second run. */
const struct invariant *plugin_attached(unsigned which, const struct protocol *protocol,
					bool elsewhere);
/* Returns true if any plug-in attaches invariants to the protocol. */
bool plugin_attaches_to(const struct protocol *protocol);
/* Returns true if plug-in `which` has the protocol, invariants for it, or the app (may be NULL). */
bool plugin_supplies(unsigned which, const struct protocol *protocol, const struct app *app);
/* Likewise, but without the protocols to which it attaches. Either pointer may be NULL. */
bool plugin_defines(unsigned which, const struct protocol *protocol, const struct app *app);
/* Returns the index of a loaded file, or else the number of plug-ins. */
unsigned plugin_find(const char *path);
/* From now on, plugin_protocol() refuses every new file, even if named_code.h allows it. */
void plugin_refuse_named(void);
/* The path of each, as it was given, in order; NULL behind the last. */
const char *plugin_path(unsigned which);
bool plugin_is_named(unsigned which);   /* by a scenario, and by nobody else */
uint64_t plugin_digest(unsigned which); /* of its file */
/* Returns the address at which the plug-in is loaded. */
const void *plugin_base(unsigned which);
/* The static data of all that are loaded, for the setup of a run; of their copies elsewhere. */
const struct static_data *plugin_data(bool elsewhere, unsigned *count);
/* Of a table of a plug-in's (a protocol, an app), the same in its copy, which lies elsewhere in
 * memory: for a second look at a run. Any other table is itself. */
const void *plugin_elsewhere(const void *table);

#endif
