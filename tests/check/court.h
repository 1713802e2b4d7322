/*
 * A court without a protocol: a real world whose processes do, on command, what a test wants
 * judged.
 *
 * Each of these is one handler of one process, in an event of its own.
 */
#ifndef TESTS_CHECK_COURT_H
#define TESTS_CHECK_COURT_H

#include "sim/world/kernel.h"

#include "sim/check/rules.h"

enum { N1, N2, N3, N4, N5 };
/* Its messages: promises of a term, of what is durable, of what was accepted, and of nobody knows
 * what; and one that carries records. */
enum { COURT_VOTE, COURT_ENTRIES, COURT_HELD, COURT_ACCEPTED, COURT_VAGUE };
struct court_vote {
	uint64_t term;
};
struct court_held {
	uint64_t log, cell, ballot;
};
struct court_accepted {
	uint64_t slot, ballot;
};
enum { SECOND = 1000000000 };

/* What its processes believe, for a test to set. */
struct court_state {
	uint64_t term, leads;
};
struct court_state *court_state(struct world *, process_id);

extern bool court_images_forget; /* an image of the app's state holds nothing of it */
extern bool court_own_logs;      /* of those opened next, each member has one */
extern bool court_is_a_shard;    /* or they are a shard together */
/* The ballot rules of the next courts, and the size of their fast quorums. */
extern enum ballot_rules court_ballots;
extern unsigned court_fast_quorum;
/* The `observes` of the next courts, or NULL for the usual ones; and their declared clock drift. */
extern const unsigned *court_observes;
extern int32_t court_drift_ppm;

/* Up and judged; the run goes on after a violation. */
struct world *court_open(unsigned members);
/* The same under another observer, which passes on to check_observer what it sees. */
struct world *court_watched(unsigned members, const struct observer *, uint64_t seed);
void court_close(struct world *);
/* Returns its setup, for a test to change. */
struct setup *court_setup(struct world *);

/* A handler of several deeds: what is between these two. */
struct env *court_begins(struct world *, process_id);
void court_ends(struct world *, process_id);

void court_says(struct world *, process_id, enum observation, uint64_t a, uint64_t b, uint64_t c);
/* A letter stands for a command: its entry is the letter, behind an operation id of 0. */
void court_appends(struct world *, process_id, uint64_t term, char letter);
void court_truncates(struct world *, process_id, uint64_t first_removed);
void court_commits(struct world *, process_id, uint64_t up_to, uint64_t term, bool leads);
void court_applies(struct world *, process_id, uint64_t index, char letter);
void court_queries(struct world *, process_id, request_id);
/* Its command is a head alone, in that session; 0: in none. */
void court_executes(struct world *, process_id, uint64_t index, request_id, uint64_t session);
/* A client was told what the state after that index shows. */
void court_answers(struct world *, process_id, request_id, uint32_t applied);
/* Writes reach every disk, messages their processes; time passes. */
void court_rests(struct world *);
void court_restarts(struct world *, process_id); /* a crash before it, where it is up */

/* Appends the letters, one term each, and has every disk take them. */
void court_log(struct world *, process_id, const char *letters, const char *terms);

/* ---- The judgement --------------------------------------------------------------------------- */

struct check_result court_result(struct world *);
/* That judge looked and nobody objected; the world is closed. */
void court_acquits(struct world *, enum judge);
/* That judge, and no other, convicts that process, in these words; the world is closed. */
void court_convicts(struct world *, enum judge, process_id accused, const char *sentence);

/* Asserts exactly one violation, of `rule` by `accused`, or none for RULE_NONE. Closes the world.
 */
void court_expect(struct world *, enum rule_id rule, process_id accused);
/* Asserts no violation, and that `checker` was not exercised and says why. Closes the world. */
void court_expect_skipped(struct world *, enum judge checker);

#endif
