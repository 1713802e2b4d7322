/* Reads values from parsed JSON. An `object` may be NULL, and owns the returned strings. */
#ifndef SIM_BASE_JSON_READ_H
#define SIM_BASE_JSON_READ_H

#include <jansson.h>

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

/* Returns the member `key`, or 0 if it is missing or not an integer. */
static inline json_int_t json_get_integer(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

/* Returns the member `key`, or NULL if it is missing or not a string. */
static inline const char *json_get_text(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

/* Like json_get_text(), but returns `fallback` in place of NULL. */
static inline const char *json_get_text_or(const json_t *object, const char *key,
					   const char *fallback)
{
	const char *text = json_get_text(object, key);

	return text ? text : fallback;
}

#endif
