/*
 * Estimates a quantile or a mean from values of which some are censored.
 *
 * A censored value is an interval with an infinite end. Quantiles and means are monotonic, so the
 * statistic of the lower ends and the statistic of the upper ends bound the true one. This needs no
 * assumption about why a value was censored, and it also covers differences of censored values.
 */
#ifndef SIM_RESULTS_STATISTIC_H
#define SIM_RESULTS_STATISTIC_H

#include <stddef.h>

/* A value that lies between `least` and `most`. Both are equal if it is exact. */
struct bounded {
	double least, most;
};

enum { STATISTIC_MEAN = 0, STATISTIC_MEDIAN = 500 }; /* Other values are quantiles per mille. */

enum censoring { CENSORED_NOT, CENSORED_AT_LEAST, CENSORED_AT_MOST, CENSORED_BOTH_WAYS };

struct statistic {
	double value; /* NAN without values, or if it has no finite bound. */
	enum censoring censoring;
	/* The 95% confidence interval. NAN with too few values. A limit that censoring hides is
	 * infinite. */
	double low, high;
	size_t count, censored; /* All values, and the censored ones among them. */
};

/* A quantile is a nearest rank, except that a median averages the two middle values. Its interval
 * is a pair of order statistics. For a mean, see statistic_of_moments(). */
struct statistic statistic_of(const struct bounded *values, size_t count, unsigned per_mille);

/* Returns a mean with Student's t interval, from six values up. The interval is longer on the side
 * to which the values are skewed. */
struct statistic statistic_of_moments(size_t count, double mean, double variance, double skewness);
/* Returns the fewest values that give a statistic an interval, such as 368 for p99. */
size_t statistic_values_needed(unsigned per_mille);
/* Returns true if chance explains the difference from the same statistic of another sample of this
 * size. Both have an error, so the interval grows by sqrt(2). False without an interval. */
bool statistic_agrees(const struct statistic *statistic, double other);

/* Finds the indexes, in `count` sorted values, of the 95% confidence interval for a quantile
 * (W. R. Thompson, Ann. Math. Statist. 7, 1936). Returns false if there are too few values. */
bool statistic_interval(size_t count, unsigned per_mille, size_t *low, size_t *high);

#endif
