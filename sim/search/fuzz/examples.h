/*
 * Keeps apart the bugs that share a finding ID. A failing run becomes a further example unless it
 * meets the needs of an example that is saved already.
 *
 * Invariant: each minimization adds an entry to fuzz->examples, even if it saves no file. The
 * number of entries of an ID therefore limits its minimizations, also in a resumed search.
 */
#ifndef SIM_SEARCH_FUZZ_EXAMPLES_H
#define SIM_SEARCH_FUZZ_EXAMPLES_H

#include "sim/search/database/totals.h"

/* Returns true if the finding can have further examples. A crash cannot: its ID names its place. */
bool examples_apply_to(const struct found *finding);

/* Adds the finding's file, and the earlier files that still fail with its ID, to fuzz->examples.
 * Each file that is not listed yet costs one run. */
void examples_list_files(const struct fuzz_options *options, struct fuzz *fuzz,
			 const struct found *finding);

/* Removes the entry of a file that is about to be replaced. */
void examples_forget(const struct fuzz_options *options, struct fuzz *fuzz, const char *path);

/* Returns true if a run of the finding with these circumstances should be minimized. */
bool examples_want(const struct fuzz_options *options, struct fuzz *fuzz,
		   const struct found *finding, const struct circumstances *run);

/* Returns true if a listed file with this ID has exactly these needs. */
bool examples_have(const struct fuzz *fuzz, const char *id, const struct circumstances *needs);

/* Appends a copy unless the list is full, and updates the database. */
void examples_add(const struct fuzz_options *options, struct fuzz *fuzz,
		  const struct finding_example *example);

#endif
