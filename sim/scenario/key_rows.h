/* Abbreviations for the tables of keys in schema.c and server/server_keys.c. */
#ifndef SIM_SCENARIO_KEY_ROWS_H
#define SIM_SCENARIO_KEY_ROWS_H

#include "sim/scenario/ignored/needs.h"

/* A row may end with its description. The members after it are optional. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

#define US   INT64_C(1000)
#define MS   INT64_C(1000000)
#define S    INT64_C(1000000000)
#define HOUR (3600 * S)

/* The location of a value, and its bounds. */
#define AT(of, it)      offsetof(of, it), sizeof(((of *)0)->it)
#define OF(it)          AT(struct scenario, it)
#define NOWHERE         0, 0, 0, 0
#define IN_JSON         0, sizeof(int64_t)
#define ANY             0, 0
#define CHANCE          0, INT64_C(1) << 32
#define OPTIONAL_CHANCE 1, (INT64_C(1) << 32) + 1
#define TO_AN_HOUR      0, HOUR

/* The needs of keys that shape each request, time the requests, or test service after the heal. */
#define REQUEST_NEEDS (NEED(SCHEDULER) | NEED(CLIENTS))
#define TIMING_NEEDS  (REQUEST_NEEDS | NEED(GENERATED_TIMES))
#define SERVICE_NEEDS (REQUEST_NEEDS | NEED(LIVENESS))

/* The keys of the sections from IN_SERVER to IN_MAELSTROM, which `schema` omits. */
extern const struct key server_schema[];

#endif
