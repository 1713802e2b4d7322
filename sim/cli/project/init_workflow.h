/* The GitHub Actions workflow of `ordeal init`. GitHub runs only those at a repository's root. */
#ifndef SIM_CLI_PROJECT_INIT_WORKFLOW_H
#define SIM_CLI_PROJECT_INIT_WORKFLOW_H

#include "sim/results/io/new_files.h"

/*
 * Returns the absolute path of the Git work tree that an existing directory belongs to. The caller
 * frees it. Returns NULL if there is none, if Git ignores the directory, or if the work tree is
 * Ordeal's own checkout.
 */
char *init_repository_root(const char *directory);

/*
 * Writes the workflow and its nightly caller for the project in an existing directory, under a name
 * that is free, and adds them to `created`. `source` is the value of ORDEAL_SOURCE. Returns the
 * workflow's absolute path, which the caller frees, or NULL after printing an error.
 */
char *init_workflow_write(const char *template_text, const char *nightly_text,
			  const char *directory, const char *source, struct new_files *created);

#endif
