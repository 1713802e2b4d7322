/* The services that Maelstrom provides to programs: lin-kv, seq-kv, lww-kv and lin-tso. */
#ifndef SIM_MAELSTROM_SERVICES_H
#define SIM_MAELSTROM_SERVICES_H

#include <jansson.h>
#include <stdint.h>

/* The state of all services in one run. */
struct maelstrom_services;

struct maelstrom_services *maelstrom_services_new(uint64_t seed);
/* Accepts NULL. */
void maelstrom_services_free(struct maelstrom_services *services);

bool maelstrom_is_service(const char *name);
/* Returns NULL if the service accepts this body, and otherwise a static description of the missing
 * part. */
const char *maelstrom_service_expectation(const char *service, const json_t *body);
/* Returns a static sentence if Maelstrom's service would refuse an accepted request, or NULL. */
const char *maelstrom_service_caveat(const char *service, const json_t *body);
/* Executes an accepted request of `sender`. Returns the response's body, without `in_reply_to`,
 * which the caller releases. */
json_t *maelstrom_service_execute(struct maelstrom_services *services, const char *service,
				  const char *sender, json_t *body);

#endif
