/*
 * The frames that `ordeal fuzz` tests. A frame is a scenario in which some keys are fixed and the
 * sampler chooses the others for each seed; see sim/sampler/sampler.h. scenario_free() frees one.
 */
#ifndef SIM_SEARCH_FRAMES_H
#define SIM_SEARCH_FRAMES_H

#include "sim/scenario/setting.h"
#include "sim/search/database/totals.h"

/* Appends the frames of the named protocol to the `count` existing ones, and returns the new count.
 * NULL selects the protocols of the plug-ins, or all protocols if no plug-in is loaded. Prints the
 * errors in a protocol's `fuzz_scenarios`, and then returns -1. */
int frames_add(const char *protocol, struct scenario *frames[FRAMES_MAX], unsigned count);

/* Fills `frames` with the frames of the last protocol that has a bug enabled in `scenario`, and
 * enables the same bugs in them. Returns their number, which is 0 if no bug is enabled. */
unsigned frames_for_bugs(const struct scenario *scenario, struct scenario *frames[FRAMES_MAX]);

/* Reads a scenario file as a frame: its keys and those of `list` stay fixed, and all others are
 * sampled. Fills `complaints`, and returns NULL after an error. */
struct scenario *frame_read(const char *path, const struct setting_list *list,
			    struct complaints *complaints);
/* Likewise for the tree of such a file. */
struct scenario *frame_from_tree(const char *path, const struct node *tree,
				 struct complaints *complaints);
/* `frame` comes from frame_read() with `list`. If neither names an app, appends a frame for each
 * further app that suits the file to the `count` existing ones. Returns the new count. */
unsigned frames_add_other_apps(const struct scenario *frame, const struct setting_list *list,
			       struct scenario *frames[FRAMES_MAX], unsigned count);
/* Returns a copy of a frame from frames_add() in which the settings are fixed. Returns NULL with an
 * error in the zeroed `complaints`, or without one if they select another protocol or app. */
struct scenario *frame_with_settings(const struct scenario *frame, const struct setting_list *list,
				     struct complaints *complaints);

/* Returns the scenario that a frame gives for one seed, as text. The caller frees it. */
char *world_text(const struct scenario *frame, uint64_t seed);

#endif
