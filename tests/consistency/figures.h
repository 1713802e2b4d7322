/*
 * How fast the judge of histories is, over histories of the seeds 1 to 10.
 */
#ifndef TESTS_CONSISTENCY_FIGURES_H
#define TESTS_CONSISTENCY_FIGURES_H

/* Measures the checkers on each kind of history whose name is `wanted`, and passes each result to
 * `figure`. Returns false after a wrong verdict. */
bool history_figures(bool (*wanted)(const char *name), double (*seconds)(void),
		     void (*figure)(const char *name, double value, const char *unit));

#endif
