/*
 * Mutations of a C source. Each one changes one statement or condition of one function.
 *
 * The source must be formatted by clang-format: the braces of a function body start their lines.
 * Observations, measurements, assertions, inspectors and the code of planted bugs are not mutated.
 */
#ifndef TESTS_PROTOCOLS_MUTATIONS_H
#define TESTS_PROTOCOLS_MUTATIONS_H

#include <stddef.h>
#include <stdio.h>

struct mutation {
	size_t from, to; /* these bytes of the text ... */
	const char *by;  /* ... are replaced by this */
};

/* All mutations of `text`, in its order; their number. The array is the caller's to free. */
size_t mutations_of(const char *text, struct mutation **);
/* The whole text, with that one made. */
void mutation_write(const char *text, const struct mutation *, FILE *);

#endif
