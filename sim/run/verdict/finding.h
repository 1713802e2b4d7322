/*
 * The identity of a finding: runs with equal IDs fail in the same way. An ID has the form
 * PROTOCOL/CHECKER/RULE[/SUBJECT]. It depends on no message, seed or build, so users store it.
 */
#ifndef SIM_RUN_VERDICT_FINDING_H
#define SIM_RUN_VERDICT_FINDING_H

#include "sim/run/run.h"

enum { FINDING_NAME_MAX = 65, FINDING_ID_MAX = 256 };

/* Values of CHECKER for an inconclusive run, and for a run whose process died. */
#define FINDING_INCONCLUSIVE "unknown"
#define FINDING_DIED         "died"

struct finding_key {
	char id[FINDING_ID_MAX]; /* Empty if there is no finding. */
	/* These three are safe in file names: other bytes are replaced with underscores. */
	char protocol[FINDING_NAME_MAX], checker[FINDING_NAME_MAX], rule[FINDING_NAME_MAX];
	/* Separates findings of one rule. The ID has a short word as it is, and a hash otherwise.
	 * The end of a server may have two hashes, OLD.NEW: that of release 1.3.0, and its cause.
	 */
	char subject[SUBJECT_MAX];
	enum restart_outcome restart; /* Of one run. It is not a part of the ID. */
	bool never_started;           /* Likewise. See struct violation. */
};

/* Fills `key` from its parts, none of which may point into it. `subject` may be empty. */
void finding_key_set(struct finding_key *key, const char *protocol, const char *checker,
		     const char *rule, const char *subject);

/* Fills `key` from an ID. The subject becomes the ID's fourth part, which may be a hash. Returns
 * false if the syntax is wrong. The names need not exist in this build. */
bool finding_key_parse(struct finding_key *key, const char *id);

/* Returns true if an ID that a user has stored is that of `key`, or was so in an earlier release.
 */
bool finding_matches(const struct finding_key *stored, const struct finding_key *key);

/* Returns whether a crashed node stays out of service, and less so with the outcome `other`. */
bool finding_is_worse(const struct finding_key *key, enum restart_outcome other);
/* Returns the value of the JSON key `restart`, or NULL if the outcome is unknown. */
const char *finding_restart_name(const struct finding_key *key);

/* Identifies a violation. `scenario` is the scenario as it ran, with its random values chosen. */
void finding_of_violation(const struct scenario *scenario, const struct violation *violation,
			  struct finding_key *key);

/* Identifies a run's first violation, or else the reason why it is inconclusive. */
void finding_of_run(const struct scenario *scenario, const struct run_result *result,
		    struct finding_key *key);

/* Turns a finding into that of the base alone, whose PROTOCOL ends with ".base". No protocol's name
 * has a dot. Calling it again changes nothing. */
void finding_attribute_to_base(struct finding_key *key);
bool finding_is_of_base(const char *id);

/* The 32-bit hash that abbreviates subjects in IDs and IDs in file names. It never changes. */
uint32_t finding_hash(const char *text);

#endif
