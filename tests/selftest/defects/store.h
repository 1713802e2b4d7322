/* A sequential store for the requests of every workload. It runs briefly, and frees no memory. */
#ifndef TESTS_SELFTEST_DEFECTS_STORE_H
#define TESTS_SELFTEST_DEFECTS_STORE_H

#include <jansson.h>
#include <stdbool.h>
#include <string.h>

#define GET(object, name)    json_object_get(object, name)
#define NUMBER(object, name) json_integer_value(GET(object, name))
#define TEXT(object, name)   json_string_value(GET(object, name))
#define IS(request, type)    (strcmp(TEXT(request, "type"), type) == 0)
#define ERROR(code)          json_pack("{s:s, s:i}", "type", "error", "code", code)

enum { ABORTED = 14, NO_KEY = 20, MISMATCH = 22 };

/*
 * Executes a request on the object `state`, and returns a response, which has a type only if it is
 * an error. The request also has the members `workload`, `node` and `now`, in nanoseconds. With
 * `lies`, the returned values are wrong.
 */
json_t *store_execute(json_t *state, json_t *request, bool lies);

#endif
