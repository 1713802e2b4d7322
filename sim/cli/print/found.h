/* What fuzzing has found, as `ordeal fuzz` and `ordeal merge` tell it. */
#ifndef SIM_CLI_FOUND_H
#define SIM_CLI_FOUND_H

#include <jansson.h>

#include "sim/cli/print/reports.h"
#include "sim/search/fuzz/fuzz.h"

#define KNOWN_FLAG                                                                                 \
	{                                                                                          \
		"known", "FILE",                                                                   \
			"count the findings listed in FILE, but do not fail on them; each line "   \
			"is "                                                                      \
			"a finding ID, PROTOCOL CHECKER, or CHECKER",                              \
			.at = offsetof(struct settings, known)                                     \
	}

/* The Makefiles of existing projects pass it. */
#define FAIL_ON_SAVED_FLAG                                                                         \
	{                                                                                          \
		"fail-on-saved", NULL, "the default: a saved finding that is not known must pass", \
			.at = offsetof(struct settings, fail_on_saved)                             \
	}

#define FOUND_VERBOSE_FLAG                                                                         \
	{                                                                                          \
		"verbose", NULL,                                                                   \
			"also print the report of each example, all totals, the checks of each "   \
			"checker and the unreached coverage points",                               \
			.at = offsetof(struct settings, verbose)                                   \
	}

/* Reads the --known file, unless `path` is NULL. Returns STATUS_GO_ON or STATUS_UNUSABLE. */
int read_known(const char *path, struct fuzz_options *);

/* Prints the command that reproduces the finding saved at `path`. */
void found_print_command(FILE *, const char *path, const struct search_limits *);
/* Prints one line for a finding that has just been saved, and flushes the stream. */
void found_announce(FILE *, const struct found *);
/* True if the finding's process got SIGKILL, which is how the kernel enforces a memory limit. */
bool found_was_killed(const struct found *);

/* Returns "still failing" if a saved file fails with the finding's ID, or else "known" or "new". */
const char *found_state(const struct fuzz *fuzz, const struct found *finding);
/* Returns a new reference to `needs` in the results of a saved finding, or JSON null. */
json_t *found_needs(const struct found *finding);
/* Writes the index page, and sets fuzz->index. If `directory` is NULL, uses the folder that contains
 * all existing files of findings, if any. Returns a status; only a full disk is an error. */
int found_write_index(struct fuzz *fuzz, const char *directory);

/* Prints the new findings, the totals and the known findings, in that order. `other_build` is the
 * build that did the runs, or NULL if this one did. */
void print_found(const struct fuzz_options *, const struct fuzz *, const char *other_build,
		 bool verbose);
/* Records the verdict line. `status` is the command's exit status before --findings-exit.
 * `lacks_runs` is true if planned runs are missing. */
void found_set_verdict(const struct fuzz_options *options, const struct fuzz *fuzz, int status,
		       bool lacks_runs);
/* Prints the totals and the findings as one JSON document. `status` is the command's exit status.
 */
void found_print_json(const struct fuzz_options *, const struct fuzz *, int status);
/* Adds a case for each finding; returns what they come to. */
int report_found(struct reports *, const struct fuzz_options *, const struct fuzz *);

#endif
