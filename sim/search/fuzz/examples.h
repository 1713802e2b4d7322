/*
 * Keeps apart the bugs that share a finding ID. A failing run becomes a further example if it still
 * fails without a kind of fault or a setting of each saved example. An example without faults
 * explains only the runs that have none.
 *
 * Invariant: each minimization adds an entry to fuzz->examples, even if it saves no file. The
 * number of entries of an ID therefore limits its minimizations, also in a resumed search.
 */
#ifndef SIM_SEARCH_FUZZ_EXAMPLES_H
#define SIM_SEARCH_FUZZ_EXAMPLES_H

#include "sim/search/database/totals.h"

enum { EXAMPLES_PER_ID_MAX = 4 }; /* Including the first. As many attempts may save nothing. */
enum { EXAMPLES_TRIED_MAX = 40 }; /* The runs of one ID that are tried as further examples. */

/* `examples` and `example_count` of struct shrink_options. */
struct example_faults {
	uint64_t kinds[EXAMPLES_MAX];
	unsigned count;
};

/* Returns true if the finding can have further examples. A crash cannot: its ID names its place. */
bool examples_apply_to(const struct found *finding);

/* Adds the finding's file, and the earlier files that still fail with its ID, to fuzz->examples.
 * Each file that is not listed yet costs one run. */
void examples_list_files(const struct fuzz_options *options, struct fuzz *fuzz,
			 const struct found *finding);

/* Removes the entry of a file that is about to be replaced. */
void examples_forget(const struct fuzz_options *options, struct fuzz *fuzz, const char *path);

/* Returns true if a run of the finding with these circumstances should be tried. `rivals` then has
 * the faults of the examples that could explain it. */
bool examples_want(const struct fuzz_options *options, struct fuzz *fuzz,
		   const struct found *finding, const struct circumstances *run,
		   struct example_faults *rivals);

/* Returns true if a listed file with this ID has exactly these needs. */
bool examples_have(const struct fuzz *fuzz, const char *id, const struct circumstances *needs);

/* Appends a copy unless the list is full, and updates the database. */
void examples_add(const struct fuzz_options *options, struct fuzz *fuzz,
		  const struct finding_example *example);

#endif
