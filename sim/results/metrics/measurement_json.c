/* See measurement_json.h. */
#include "sim/results/metrics/measurement_json.h"

#include <math.h>

#include "sim/results/io/json.h"

json_t *measurement_number(double value, bool is_time)
{
	if (!isfinite(value))
		return json_null();
	return is_time ? json_integer(llrint(value)) : json_real(value);
}

json_t *measurement_json(struct statistic statistic, bool is_time)
{
	if (!isfinite(statistic.value))
		return json_null();
	json_t *object = json_pack("{s:o}", "value", measurement_number(statistic.value, is_time));

	if (statistic.censoring) {
		put(object, "at_least", json_true());
	} else if (!isnan(statistic.low)) {
		put(object, "low", measurement_number(statistic.low, is_time));
		put(object, "high", measurement_number(statistic.high, is_time));
	}
	return object;
}

json_t *measurement_outage_json(const struct outage_summary *outages)
{
	if (!outages->runs)
		return json_null();
	json_t *object = outages->too_few ? json_pack("{s:n}", "value")
					  : measurement_json(outages->length, true);

	put_count(object, "runs", outages->affected);
	put(object, "share", measurement_number(outages->share, false));
	put(object, "partial", json_boolean(outages->is_partial));
	put(object, "too_few", json_boolean(outages->too_few));
	return object;
}
