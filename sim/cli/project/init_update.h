/* Replaces a project's copy of its SDK, for `ordeal init --update`. */
#ifndef SIM_CLI_PROJECT_INIT_UPDATE_H
#define SIM_CLI_PROJECT_INIT_UPDATE_H

/* A project's file belongs to the SDK if its source is in this folder of the data directory. */
#define INIT_SDK_SOURCES "protocols/external/"

/* Returns the manifest of the SDK in a project, relative to the templates, or NULL for no SDK. */
const char *init_update_manifest(const char *directory);

/* Updates the SDK files among `files`, and the project's list of their checksums. `files` has an
 * empty line, and then the lines "TARGET SOURCE" of an expanded manifest. Returns false after
 * printing an error. */
bool init_update(const char *data_dir, const char *directory, const char *files);

/* Prints the steps of an upgrade that remain for the user. */
void init_update_advise(const char *data_dir);

#endif
