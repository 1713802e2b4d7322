/* Numbers in the JSON of other programs. */
#ifndef SIM_BASE_JSON_NUMBER_H
#define SIM_BASE_JSON_NUMBER_H

#include <jansson.h>
#include <stdbool.h>

/* Reads a number without a fraction, or returns false. Some encoders write 100 as 100.0 or 1e2. The
 * conversion is exact, so every host gets the same result. */
static inline bool json_read_integer(const json_t *value, json_int_t *integer)
{
	const double exact_most = 9007199254740992.0; /* 2^53 */
	double real = json_real_value(value);

	if (json_is_real(value) && real >= -exact_most && real <= exact_most) {
		*integer = (json_int_t)real;
		return !((double)*integer < real || (double)*integer > real);
	}
	*integer = json_integer_value(value);
	return json_is_integer(value);
}

#endif
