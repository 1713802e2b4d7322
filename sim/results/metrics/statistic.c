/* See statistic.h. */
#include "sim/results/metrics/statistic.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/base/memory.h"

enum { MEAN_INTERVAL_LEAST = 6 };

/* Returns the largest k with P(X < k) <= 2.5%, where X is binomial(count, probability). */
static size_t tail_length(size_t count, double probability)
{
	double n = (double)count, tail = 0;

	for (size_t k = 0; k < count; k++) {
		double x = (double)k;

		tail += exp(lgamma(n + 1) - lgamma(x + 1) - lgamma(n - x + 1) +
			    x * log(probability) + (n - x) * log1p(-probability));
		if (tail > 0.025)
			return k;
	}
	return count;
}

bool statistic_interval(size_t count, unsigned per_mille, size_t *low, size_t *high)
{
	size_t below = tail_length(count, per_mille / 1000.0);
	size_t above = tail_length(count, (1000 - per_mille) / 1000.0);

	if (!below || !above)
		return false;
	*low = below - 1;
	*high = count - above;
	return true;
}

/* The 97.5% quantile of Student's t (Abramowitz and Stegun, 26.7.5). Its error is below 0.1% from
 * five degrees of freedom up. */
static double student_t(double freedom)
{
	return 1.95996 +
	       (2.37227 + (2.82250 + (2.55585 + 1.58953 / freedom) / freedom) / freedom) / freedom;
}

static struct statistic mean_of(const double *values, size_t count)
{
	double n = (double)count, sum = 0, squares = 0;

	for (size_t i = 0; i < count; i++)
		sum += values[i];
	double mean = sum / n;

	if (count < MEAN_INTERVAL_LEAST)
		return (struct statistic){.value = mean, .low = NAN, .high = NAN};
	for (size_t i = 0; isfinite(mean) && i < count; i++)
		squares += (values[i] - mean) * (values[i] - mean);
	double margin = student_t(n - 1) * sqrt(squares / (n - 1) / n);

	return (struct statistic){.value = mean, .low = mean - margin, .high = mean + margin};
}

static struct statistic quantile_of(double *values, size_t count, unsigned per_mille)
{
	struct statistic result = {.low = NAN, .high = NAN};
	size_t low, high;

	qsort(values, count, sizeof(*values), compare_double);
	result.value = per_mille == STATISTIC_MEDIAN
			       ? (values[(count - 1) / 2] + values[count / 2]) / 2
			       : values[(count * per_mille + 999) / 1000 - 1];
	if (statistic_interval(count, per_mille, &low, &high)) {
		result.low = values[low];
		result.high = values[high];
	}
	return result;
}

static struct statistic of_one_end(const struct bounded *values, size_t count, unsigned per_mille,
				   bool upper)
{
	double *ends = memory_checked(calloc(count, sizeof(*ends)));

	for (size_t i = 0; i < count; i++)
		ends[i] = upper ? values[i].most : values[i].least;
	struct statistic result = per_mille == STATISTIC_MEAN ? mean_of(ends, count)
							      : quantile_of(ends, count, per_mille);

	free(ends);
	return result;
}

struct statistic statistic_of(const struct bounded *values, size_t count, unsigned per_mille)
{
	struct statistic result = {.value = NAN, .low = NAN, .high = NAN, .count = count};

	if (!count)
		return result;
	struct statistic lower = of_one_end(values, count, per_mille, false);
	struct statistic upper = of_one_end(values, count, per_mille, true);

	for (size_t i = 0; i < count; i++)
		result.censored += values[i].least != values[i].most;
	if (isfinite(lower.value)) {
		result.value = lower.value;
		result.censoring = lower.value == upper.value ? CENSORED_NOT : CENSORED_AT_LEAST;
	} else if (isfinite(upper.value)) {
		result.value = upper.value;
		result.censoring = CENSORED_AT_MOST;
	} else {
		result.censoring = CENSORED_BOTH_WAYS;
	}
	result.low = lower.low;
	result.high = upper.high;
	return result;
}
