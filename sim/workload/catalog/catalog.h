/*
 * The workloads of servers and of programs for Maelstrom: the message bodies of each operation, and
 * the meaning of the responses.
 *
 * The simulator's clients choose the time, the operation and the key, so that scripts and
 * minimization work as for any protocol. The supervisor then calls `request` and `response`.
 *
 * A workload with an `app` uses that app's history and checkers. Any other one is *recorded*: its
 * history has the JSON values of `invocation` and `response`, and `ordeal check`'s code checks it.
 */
#ifndef SIM_WORKLOAD_CATALOG_H
#define SIM_WORKLOAD_CATALOG_H

#include <jansson.h>

#include "sim/base/json_read.h"
#include "sim/ordeal.h"
#include "sim/world/core/value.h"

/* The codes of doc/protocol.md that Ordeal sends or interprets. */
enum maelstrom_code {
	MAELSTROM_NODE_NOT_FOUND = 1,
	MAELSTROM_NOT_SUPPORTED = 10,
	MAELSTROM_TEMPORARILY_UNAVAILABLE = 11,
	MAELSTROM_MALFORMED_REQUEST = 12,
	MAELSTROM_ABORT = 14,
	MAELSTROM_KEY_DOES_NOT_EXIST = 20,
	MAELSTROM_KEY_ALREADY_EXISTS = 21,
	MAELSTROM_PRECONDITION_FAILED = 22,
	MAELSTROM_TXN_CONFLICT = 30
};

/* Returns whether an error with this code means that the operation will never take effect. */
bool maelstrom_code_is_definite(json_int_t code);

/* One operation of a client. It may take several requests. */
struct catalog_call {
	unsigned operation; /* An index into the workload's operations. */
	uint64_t key;
	/* Both may be VALUE_ZERO. An operation that writes no value has a unique one. */
	uint64_t value;
	uint64_t expected; /* Of a compare-and-set. */
	unsigned client;   /* From 0. */
	bool final;        /* It is a final read. */

	/* The remaining members are not set for `invocation`. */
	json_t *parts; /* Of a transaction: an array of [reads, key, value]. */
	/* The microseconds to wait before each of its parts and before its commit, or NULL. */
	json_t *pauses_us;
	/* Of `catalog_client_kv`, in place of `value` and `expected`: an integer, an array of
	 * integers, or null for no value. */
	json_t *stored_value, *stored_expected;
	bool lists;     /* Of `catalog_client_kv`: a key holds an array. */
	json_t *memory; /* An object that the client keeps for the whole run. Initially empty. */
	json_t *shared; /* Likewise, but common to all clients. */
	unsigned step;  /* The number of earlier requests of this operation. */
	json_t *result; /* Set by `response`, and owned by the call. It lasts between steps. */
	const char *expectation; /* Set with CATALOG_MALFORMED, such as "an integer \"id\"". */

	/* The remaining members are set only on a server. */
	/* An object that lasts as long as the connection or client process. Initially empty. */
	json_t *session;
	json_t *settings; /* The scenario's `client` mapping. Its scalars are strings. */
	unsigned node;    /* From 0. */
	/* The history's process. It changes after an operation with an unknown outcome, such as one
	 * whose result was lost on the way to the client. */
	uint32_t process;
	int64_t now; /* The simulated time in nanoseconds. */
};

#define CATALOG_UNSEEN     "unseen"
#define CATALOG_EVERY_TYPE "*"

enum catalog_outcome {
	CATALOG_OK,       /* `result` is set; see `response`. */
	CATALOG_FAILED,   /* The operation has had no effect. */
	CATALOG_UNKNOWN,  /* It may have had an effect. */
	CATALOG_CONTINUE, /* Call `request` again, with the next `step`. */
	CATALOG_MALFORMED
};

/* The one member that Maelstrom's schema has in a response, besides its type and IDs. */
struct catalog_result {
	const char *type, *member;
	enum {
		CATALOG_ANY,
		CATALOG_INTEGERS, /* All numbers in it are integers. */
		CATALOG_OBJECT    /* Likewise, and it is an object. */
	} shape;
};
#define CATALOG_RESULTS(...) ((const struct catalog_result[]){__VA_ARGS__, {0}})

struct catalog_workload {
	const char *name;
	const char *app; /* "register" or "kv". NULL for a recorded workload. */
	bool transactions;
	/* Of a recorded workload: its operations, ended by a NULL name. Set `name` and `reads`. */
	const struct app_operation *operations;
	/* Likewise: the sets of operations whose requests contain the call's key, and its value. */
	uint32_t sends_key, sends_value;
	const char *mix; /* The value of `workload.mix`, or NULL for equal percentages. */
	unsigned keys;   /* The default of --key-count. 0 means 1. */
	/* Of a recorded workload: the operation that every client invokes once, 10 s after the
	 * heal. It is repeated after a failure, and while its result has the member
	 * CATALOG_UNSEEN. NULL if there is none. */
	const char *final;
	const char *before_final; /* Each client invokes it before `final`. May be NULL. */
	bool rotates_keys;        /* A key is replaced after `writes_per_key` blind writes. */
	struct value_policy values;
	const struct catalog_result *results; /* Ended by a NULL type. */
	/* The requests after whose timeout Maelstrom keeps its client, and so accepts a late
	 * response: one type, or CATALOG_EVERY_TYPE. NULL if there are none. */
	const char *keeps_client;
	bool servers_only; /* Maelstrom has no such workload. */
	/* On a server: the set of operations that use their client's own connection or process on
	 * the node. It survives errors, but not a timeout or a crash. */
	uint32_t own_connection;
	/* If not 0, a server's default of `workload.timeout`, and the least that fuzzing samples.
	 * In nanoseconds. */
	int64_t timeout;
	uint32_t optional; /* On a server: the set of operations that some fuzzed runs omit. */
	/* If a client that has nothing to change may read in place of a write: the member that only
	 * the value of a read has. Otherwise NULL. */
	const char *read_member;
	bool has_leases; /* CATALOG_UNSEEN in a final read means that writes may still be refused.
			  */

	/* Returns the body of a request that follows `init`, or NULL. May be NULL. `settings` is
	 * the scenario's section `maelstrom`, and `node_ids` an array of strings. */
	json_t *(*setup)(const json_t *settings, json_t *node_ids);
	/* Returns a new body with `type`. The caller adds `msg_id`. On a server, it is called again
	 * for the same step if the connection has to be replaced. */
	json_t *(*request)(struct catalog_call *call);
	/* Interprets a response of the type TYPE_ok. In a recorded workload, `result` is NULL if
	 * the completion repeats the invocation. Otherwise it is an object with "value". */
	enum catalog_outcome (*response)(struct catalog_call *call, json_t *body);
	/* Interprets an error. If it is NULL, a definite error is CATALOG_FAILED. */
	enum catalog_outcome (*error)(struct catalog_call *call, json_int_t code);
	/* Of a recorded workload: returns a new object with "value", and with "f" if that is not
	 * the operation's name. It must depend only on `call`. */
	json_t *(*invocation)(const struct catalog_call *call);
};

/* Both end with NULL, and have the same order. */
extern const struct catalog_workload *const catalog_workloads[];
extern const char *const catalog_workload_names[];
/* The dialect of lin-kv that a server's client program speaks. No scenario selects it by name. Its
 * operations are those of `register`, and two more. The result of a read is a stored value. */
extern const struct catalog_workload catalog_client_kv;
enum { CLIENT_KV_APPEND = REGISTER_CAS + 1, CLIENT_KV_DELETE };
/* Returns NULL if there is no such workload. */
const struct catalog_workload *catalog_workload_named(const char *name);

/* Interprets an error with `workload->error`, or else by whether its code is definite. */
enum catalog_outcome catalog_interpret_error(const struct catalog_workload *workload,
					     struct catalog_call *call, json_int_t code);
/* Releases the call's references to `parts`, `memory` and `result`, and to the stored values. */
void catalog_call_release(struct catalog_call *call);

/* Returns the number that a request has for a call's `value` or `expected`. */
static inline json_int_t catalog_number(uint64_t value)
{
	return (json_int_t)value_to_number(value);
}

/* Returns the app of a recorded workload. It lives as long as the process. */
const struct app *catalog_recorded_app(const struct catalog_workload *workload);

#endif
