/* Replays and compares the findings that earlier searches have saved. */
#ifndef SIM_SEARCH_REPLAY_SAVED_H
#define SIM_SEARCH_REPLAY_SAVED_H

#include "sim/search/database/totals.h"

struct saved_replay {
	struct saved_finding saved;
	bool other_system; /* The search lacks a protocol or a planted bug of the file. */
	bool is_valid;     /* The file could be read. */
	bool is_server;    /* It tests an unmodified server. */
	unsigned steps;    /* See steps_of(). */
	uint64_t events;
	bool is_settled;    /* It passes with all its faults, and other bugs ended at most half
			       of its runs. */
	struct found other; /* A finding that the replay has met and that is not known, if it has an
			       ID. */
	enum restart_outcome restart; /* Of its violation. */
};

enum replay_depth {
	REPLAY_PLAIN,  /* It tries the recorded and nearby runs. */
	REPLAY_TRACED, /* A run that still fails also replaces the file's results. */
	REPLAY_WIDE    /* It also tries the wider runs. */
};

/* Runs the file as `ordeal run` does. A child process reads the file, so its programs and errors
 * cannot affect the search. */
void saved_replay(const struct fuzz_options *options, const char *path, enum replay_depth depth,
		  struct saved_replay *out);

/* Returns whether the search has a base, and that alone has the finding `id` in the file's runs. */
bool saved_fails_on_base(const struct fuzz_options *options, const char *path, const char *id);

/* Replays the files in options->found and its shards' folders that belong to the fuzzed protocols,
 * and records the results in `fuzz`. Saves the new findings that they meet, and applies
 * options->prune_saved. */
void saved_replay_all(const struct fuzz_options *options, struct fuzz *fuzz);

/* Returns true if the file and the scenario `text` have the same programs and planted bugs. If
 * `minimized`, their options and kinds of fault must be equal too. */
bool saved_is_alike(const char *path, const char *text, bool minimized);

/* Returns true if the file has the name or the header comment of a finding. */
bool saved_is_finding(const char *path);

#endif
