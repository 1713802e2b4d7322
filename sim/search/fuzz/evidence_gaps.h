/* Finds the observations that would let the checkers detect more bugs of a fuzzed protocol. */
#ifndef SIM_SEARCH_FUZZ_EVIDENCE_GAPS_H
#define SIM_SEARCH_FUZZ_EVIDENCE_GAPS_H

#include "sim/search/database/totals.h"

enum { EVIDENCE_GAPS_MAX = 32 };

/* A behaviour of the protocol that a checker cannot verify. */
struct evidence_gap {
	const char *behaviour; /* It follows the protocol's name in a sentence. */
	enum judge checker;
	uint64_t
		observations; /* The set of enum observation that the checker lacks. Never empty. */
	const char *guess;    /* The summary's condition if the behaviour is uncertain, or NULL. */
	const char *warning_id,
		*warning; /* They are NULL unless the summary always names the gap. */
};

struct evidence_gaps {
	const struct protocol *protocol;
	struct evidence_gap list[EVIDENCE_GAPS_MAX]; /* The most useful one is first. */
	unsigned count;
	uint64_t missing; /* The union of their observations. */
	/* The message types that declare a promise with nothing to check. */
	unsigned unchecked_promises;
	const struct message_type *first_unchecked_promise;
};

/* The result depends only on the totals of the search. It includes the gaps that appear after
 * others are closed. It is all zeros unless exactly one fuzzed protocol is a plug-in or an external
 * node. */
struct evidence_gaps evidence_gaps_find(const struct fuzz_options *options,
					const struct fuzz *fuzz);

#endif
