/* See time_unit.h. A simulated run has a known unit, so it uses no floating point here. */
#include "sim/histories/workloads/time_unit.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

static constexpr int SHORT_HISTORY_NS = 100000000;
static constexpr int SHORT_RESPONSE_NS = 50000;

/* In nanoseconds, if the assumed unit is right. */
struct time_scales {
	int64_t start;
	double length, median_response, longest_response;
};

static struct time_scales measure(const struct recording *recording)
{
	struct time_scales scales = {.start = INT64_MIN};
	double *responses = array_new(recording->count, sizeof(*responses));
	size_t count = 0;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const long double invoked = call->invoked_time;

		if (call->invoked_time == INT64_MIN)
			continue;
		if (scales.start == INT64_MIN)
			scales.start = call->invoked_time;
		scales.length = fmax(scales.length, (double)(invoked - scales.start));
		if (call->answer == ANSWER_OK && call->returned_time != INT64_MIN)
			responses[count++] = (double)(call->returned_time - invoked);
	}
	qsort(responses, count, sizeof(*responses), compare_double);
	scales.median_response = responses[count / 2];
	scales.longest_response = responses[count ? count - 1 : 0];
	free(responses);
	return scales;
}

/* Returns true if the times may be `factor` times as long as assumed. A response normally takes a
 * small part of the period, and a history lasts longer than the period. */
static bool is_plausible(const struct workload_check *check, struct time_scales scales,
			 double period, double factor)
{
	const double response = scales.median_response;

	if (factor < 1)
		return check->recording->fields.assumes_seconds &&
		       (response > period ||
			(response > period / 10 && scales.length * factor >= period));
	if (scales.length < SHORT_HISTORY_NS && scales.longest_response < SHORT_RESPONSE_NS)
		return true;
	/* A unit that is too short makes leases last too long, and so causes false alarms. */
	return workload_has_anomaly(check->finding) && !check->recording->fields.assumes_seconds &&
	       response > 0 && response * factor <= period / 4 &&
	       (scales.length < period || response < SHORT_RESPONSE_NS);
}

static void scale_time(int64_t *time, int64_t start, double factor)
{
	if (*time != INT64_MIN)
		*time = (int64_t)fminl(fmaxl(((long double)*time - start) * factor, 0), 4e18L);
}

static bool has_anomaly_if_scaled(struct workload_check check, int64_t start, double factor)
{
	struct recording copy = *check.recording;
	struct workload_finding finding = {.legality = LEGAL};

	copy.calls = array_new(copy.count, sizeof(*copy.calls));
	copy.disturbances = array_new(copy.disturbance_count + 1, sizeof(*copy.disturbances));
	copy.fields.has_time_unit = true;
	for (uint32_t i = 0; i < copy.count; i++) {
		copy.calls[i] = check.recording->calls[i];
		scale_time(&copy.calls[i].invoked_time, start, factor);
		scale_time(&copy.calls[i].returned_time, start, factor);
	}
	for (uint32_t i = 0; i < copy.disturbance_count; i++) {
		copy.disturbances[i] = check.recording->disturbances[i];
		scale_time(&copy.disturbances[i].time, start, factor);
	}
	check.recording = &copy;
	check.finding = &finding;
	check.checker->check(&check);
	free(copy.calls);
	free(copy.disturbances);
	return workload_has_anomaly(&finding);
}

bool workload_confirm_time_unit(struct workload_check *check, int64_t period)
{
	static const double factors[] = {1e-9, 1e-6, 1e-3, 1e3, 1e6, 1e9};
	const struct recording *recording = check->recording;

	if (recording->ok < 2 || recording->fields.is_simulated || recording->fields.has_time_unit)
		return true;
	const struct time_scales scales = measure(recording);

	for (size_t i = 0; i < sizeof(factors) / sizeof(factors[0]); i++)
		if (is_plausible(check, scales, (double)period, factors[i]) &&
		    has_anomaly_if_scaled(*check, scales.start, factors[i]) !=
			    workload_has_anomaly(check->finding))
			return workload_malformed(
				check, recording->calls, false,
				"\"time\" seems to have another unit than the default, and the "
				"verdict depends on it; pass --time-unit ns, us, ms or s");
	return true;
}
