/* The target of an HTTP redirect. */
#ifndef SIM_SUPERVISOR_CLIENTS_LOCATION_H
#define SIM_SUPERVISOR_CLIENTS_LOCATION_H

#include <stdint.h>

#include "sim/base/text_buffer.h"

struct location {
	bool has_host;  /* If not, the host and the port are those of the request. */
	char host[256]; /* Any DNS name fits. Without the brackets of an IPv6 address. */
	uint16_t port;  /* 0 if the scheme is not `http`, or the port is invalid. */
	/* The path and the query, fit for a request line. The caller frees it. */
	struct text path;
};

/* Resolves the value of `Location` against `base`, the path and query of the request. */
struct location location_resolve(const char *reference, const char *base);

#endif
