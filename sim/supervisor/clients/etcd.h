/* Requests to etcd's JSON gateway, which the files of the client type `etcd` share. */
#ifndef SIM_SUPERVISOR_CLIENTS_ETCD_H
#define SIM_SUPERVISOR_CLIENTS_ETCD_H

#include "sim/supervisor/clients/internal.h"

/* ---- etcd.c ---- */

/* Appends a request to the output, and releases `body`. */
void etcd_post(struct connection *connection, const char *path, json_t *body);
/* Consumes a whole response. STEP_DONE means that it is no error; that of a stream is unwrapped.
 * For an error, `*body` may have its "message". The caller releases `*body`, which may be NULL. */
enum step_result etcd_receive(struct connection *connection, json_t **body);
/* Returns a new response, without the "result" or "error" in which a stream wraps it; or NULL. */
json_t *etcd_parse(const struct text *text);
/* Returns whether the "message" of an error contains `words`. */
bool etcd_error_says(const json_t *body, const char *words);

/* Returns a new JSON string for a field of the type `bytes`. */
json_t *etcd_bytes(const char *text);
/* The same for a stored value, which it pads. */
json_t *etcd_value(const struct connection *connection, const char *text);
/* Returns a field of the type `bytes` as a string, which the caller frees. It is empty if the
 * field is absent, and NULL if it is not base64 or contains a zero byte. */
char *etcd_text(const json_t *object, const char *name);
/* Returns a field of the type `int64`, which is 0 if it is absent. */
json_int_t etcd_integer(const json_t *object, const char *name);
/* Returns the revision in the header of a response. */
json_int_t etcd_revision(const json_t *body);

/* ---- etcd_txn.c and etcd_watch.c: `send_body` and `receive_body` for their workloads ---- */

void etcd_txn_send(struct connection *connection, struct operation *operation);
enum step_result etcd_txn_receive(struct connection *connection, struct operation *operation);
void etcd_watch_send(struct connection *connection, struct operation *operation);
enum step_result etcd_watch_receive(struct connection *connection, struct operation *operation);

/* ---- etcd_locks.c ---- */

/* The protocol that replaces `etcd_protocol` in the workload `locks`. */
extern const struct client_protocol etcd_locks_protocol;

#endif
