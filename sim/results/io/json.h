/*
 * Members of JSON objects, as all that is written for programs has them. The object takes the value
 * over.
 */
#ifndef SIM_RESULTS_JSON_H
#define SIM_RESULTS_JSON_H

#include <jansson.h>
#include <stdint.h>

#include "sim/gnu.h"

/* The "version" of verdict.json, which covers the whole run folder. It changes only if an older
 * reader would misread the folder; added keys, columns and files do not change it. */
enum { RESULT_VERSION = 2 };

/* Returns a new JSON string in which bytes that are not valid text are replaced with '?'. */
json_t *result_json_text(const char *text);
/* The same for a format of printf(). json_sprintf() would return NULL for such bytes. */
json_t *result_json_format(const char *format, ...) printf_like(1, 2);
/* Reads a stored JSON document whose "version" is absent or at most `version_max`. Returns a new
 * reference, or NULL with a message in `error` that names the file. */
json_t *result_json_read(const char *path, int version_max, char *error, size_t error_size);

static inline void put(json_t *object, const char *key, json_t *value)
{
	json_object_set_new(object, key, value);
}

static inline void put_count(json_t *object, const char *key, uint64_t count)
{
	put(object, key, json_integer((json_int_t)count));
}

/* Null where there is none, or an empty one. */
static inline void put_text(json_t *object, const char *key, const char *text)
{
	put(object, key, text && text[0] ? result_json_text(text) : json_null());
}

#endif
