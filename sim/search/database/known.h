/*
 * The known-findings file of --known. Each line is one of:
 *
 *     # a comment
 *     version: 1                      optional; a newer version is refused
 *     PROTOCOL/CHECKER/RULE[/SUBJECT] a finding ID, alone or in brackets at the end of a heading
 *     PROTOCOL CHECKER                every finding of the checker in that protocol
 *     CHECKER                         every finding of the checker
 *     PROTOCOL CHECKER: TEXT          a heading without an ID; see legacy_signature.h
 */
#ifndef SIM_SEARCH_KNOWN_H
#define SIM_SEARCH_KNOWN_H

#include "sim/run/verdict/finding.h"

struct known_findings;

/* Reads the file at `path`, which must outlive the result. Prints an error and returns NULL if the
 * file is unusable. The functions below treat NULL as an empty list. */
struct known_findings *known_read(const char *path);
void known_free(struct known_findings *known);

/* Parses one line of such a file. The parts that it omits are empty. Returns false if it is blank.
 */
bool known_parse_line(const char *line, struct finding_key *key);

/* Tests whether any line matches the finding, and records which lines do. */
bool known_match(struct known_findings *known, const struct finding_key *key);

/* Tests whether the lines cover a failed run whose finding is `key`. A crash does not explain the
 * run's other violations, so their checkers need a line too. */
bool known_match_run(struct known_findings *known, const struct finding_key *key,
		     const struct check_result *check);

/* Adds the lines that name crashes of the frame's protocols to its `run.known_crashes`. */
void known_add_crashes(const struct known_findings *known, struct scenario *frame);

/* Warns on standard error about unused lines that no run of this build and its loaded plug-ins can
 * match. Such lines stay in effect, because a database from another build may match them. */
void known_warn_unmatchable(struct known_findings *known);

/* Lists on standard error the remaining lines that have matched nothing. */
void known_report_unused(struct known_findings *known);

#endif
