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
	struct statistic length = outages->length;

	if (!outages->runs)
		return json_null();
	if (length.count < outages->runs) /* The interval would describe only some runs. */
		length.low = NAN;
	json_t *object = measurement_json(length.count ? length : (struct statistic){.low = NAN},
					  true);

	put_count(object, "runs", length.count);
	put(object, "partial", json_boolean(outages->is_partial));
	return object;
}
