/* Replaces a project's copy of its SDK, for `ordeal init --update`. */
#ifndef SIM_CLI_PROJECT_INIT_UPDATE_H
#define SIM_CLI_PROJECT_INIT_UPDATE_H

#include <stdbool.h>

/* Returns the manifest of the SDK in a project, relative to the templates, or NULL for no SDK. */
const char *init_update_manifest(const char *directory);

/* Updates the SDK files among `files`, the lines "TARGET SOURCE" of an expanded manifest.
 * `released` is the text of released-sdks.txt. Both start with a line that names no file. Returns
 * false after printing an error. */
bool init_update(const char *data_dir, const char *directory, const char *files,
		 const char *released);

#endif
