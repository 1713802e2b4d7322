/*
 * What a CI reads of many cases: JUnit XML, as GitHub, GitLab and Jenkins show it, or TAP.
 *
 * Neither knows the wall clock, the machine or the number of jobs: the same cases are the same
 * bytes. A name is to be the same from one night to the next, for it is by its names that a CI
 * tells what fails anew: no seed, no figure that was measured belongs there.
 */
#ifndef SIM_RESULTS_CASES_H
#define SIM_RESULTS_CASES_H

#include <stddef.h>
#include <stdio.h>

#include "sim/ordeal.h"

enum case_outcome {
	CASE_HELD,
	CASE_SKIPPED,      /* nobody judged it, and nobody was to */
	CASE_INCONCLUSIVE, /* fails as well, but by its own name */
	CASE_FAILED,
	CASE_ERROR /* nobody could judge: a defect of ordeal's own, or what it was given is unusable
		    */
};

/* Texts may be NULL, and hold any bytes; all but `text` are one line. */
struct one_case {
	const char *group; /* "raft-chaos"; cases of one group are added one after the other */
	const char *name;  /* "linearizable" */
	enum case_outcome outcome;
	const char *message;   /* why; NULL or "": the first line of `text` */
	const char *text;      /* all there is to say, `message` included; NULL: that is all */
	nanoseconds simulated; /* how long; 0: it took none of its own */
};

struct cases {
	struct one_case *list;
	size_t count;
};

/* Copies the case, its texts too, which it masks for sharing. */
void cases_add(struct cases *, const struct one_case *);
void cases_free(struct cases *);

void cases_write_junit(FILE *, const struct cases *);
/* Version 13, which all readers know. */
void cases_write_tap(FILE *, const struct cases *);

#endif
