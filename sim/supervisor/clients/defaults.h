/* The defaults of the keys of `server.client`, as a scenario would write them. The clients apply
 * them, and the rows of sim/scenario/schema.c document them. */
#ifndef SIM_SUPERVISOR_CLIENTS_DEFAULTS_H
#define SIM_SUPERVISOR_CLIENTS_DEFAULTS_H

#define DEFAULT_ETCD_PORT      "2379"
#define DEFAULT_REDIS_PORT     "6379"
#define DEFAULT_SENTINEL_PORT  "26379"
#define DEFAULT_ZOOKEEPER_PORT "2181"
#define DEFAULT_WAIT_REPLICAS  "0"
#define DEFAULT_READS          "linearizable"
#define DEFAULT_PROCESSES      "2"

#define DEFAULT_READ_METHOD   "GET"
#define DEFAULT_WRITE_METHOD  "PUT"
#define DEFAULT_CAS_METHOD    "PUT"
#define DEFAULT_APPEND_METHOD "POST"
#define DEFAULT_DELETE_METHOD "DELETE"
#define DEFAULT_ENCODING      "text"

#define DEFAULT_OK_PATTERN       "^2"
#define DEFAULT_MISSING_PATTERN  "^404"
#define DEFAULT_MISMATCH_PATTERN "^(409|412)"

#endif
