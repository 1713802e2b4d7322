/*
 * The workload `locks`, for servers. Each acquire takes one lock under a new lease, and its number
 * is the lock's owner. A client renews or releases only the lock that it was granted last, even
 * after it has lost it. It thus abandons its earlier locks, as a holder that crashes does.
 *
 * A client's memory has that grant in `hold`: the lock, the owner and the lease. The checker must
 * infer the hold of a request that got no response, so a request never uses a later grant.
 */
#include "sim/workload/catalog/catalog.h"

enum { ACQUIRE, RENEW, RELEASE, READ };
/* With its default timeouts, etcd grants no TTL below 2 s. */
enum { LOCKS = 8, EVEN_TTL_MS = 2000, ODD_TTL_MS = 3000, TTL_MS_MAX = 86400000 };

static const struct app_operation operations[] = {[ACQUIRE] = {.name = "acquire"},
						  [RENEW] = {.name = "renew"},
						  [RELEASE] = {.name = "release"},
						  [READ] = {.name = "read", .reads = true},
						  {0}};

static int lock_of(const struct catalog_call *call)
{
	return (int)(call->key % LOCKS);
}

static json_t *acquire_argument(const struct catalog_call *call)
{
	return json_pack("{s:i, s:I, s:i}", "lock", lock_of(call), "owner",
			 catalog_number(call->value), "ttl",
			 call->key % 2 ? ODD_TTL_MS : EVEN_TTL_MS);
}

static json_t *invocation(const struct catalog_call *call)
{
	return json_pack("{s:o}", "value",
			 call->operation == ACQUIRE ? acquire_argument(call) : json_null());
}

/* Returns whether the call was delayed until after a later acquire of its client had succeeded. */
static bool is_overtaken(const struct catalog_call *call)
{
	const json_t *hold = json_object_get(call->memory, "hold");

	return json_integer_value(json_object_get(hold, "owner")) > catalog_number(call->value);
}

/* A client that has nothing to renew or release reads instead, and records that result. Otherwise
 * `result` keeps the hold until the response. */
static json_t *request(struct catalog_call *call)
{
	json_t *hold = is_overtaken(call) ? NULL : json_object_get(call->memory, "hold");

	json_decref(call->result);
	call->result = NULL;
	if (call->operation == READ || (call->operation != ACQUIRE && !hold))
		return json_pack("{s:s, s:i}", "type", "read", "locks", LOCKS);
	if (call->operation != ACQUIRE)
		call->result = json_incref(hold);
	json_t *body = json_pack("{s:s}", "type", operations[call->operation].name);

	json_object_update_new(body, call->result ? json_copy(hold) : acquire_argument(call));
	return body;
}

static enum catalog_outcome reject(struct catalog_call *call, const char *expectation)
{
	call->expectation = expectation;
	return CATALOG_MALFORMED;
}

/* Takes `value`. */
static enum catalog_outcome complete(struct catalog_call *call, json_t *value)
{
	json_decref(call->result);
	call->result = json_pack("{s:o}", "value", value);
	return CATALOG_OK;
}

static enum catalog_outcome on_acquired(struct catalog_call *call, json_t *body)
{
	json_int_t holder, token, ttl;

	if (!json_read_integer(json_object_get(body, "holder"), &holder))
		return reject(call, "the lock's owner in \"holder\", as an integer");
	if (holder != catalog_number(call->value))
		return complete(call, json_pack("{s:I}", "holder", holder));
	if (!json_read_integer(json_object_get(body, "token"), &token) ||
	    !json_read_integer(json_object_get(body, "ttl"), &ttl) || ttl < 1 || ttl > TTL_MS_MAX)
		return reject(call, "an integer \"token\", and a \"ttl\" from 1 to 86400000 ms");
	if (!is_overtaken(call))
		json_object_set_new(call->memory, "hold",
				    json_pack("{s:i, s:I, s:I, s:O?}", "lock", lock_of(call),
					      "owner", holder, "ttl", ttl, "lease",
					      json_object_get(body, "lease")));
	return complete(call,
			json_pack("{s:I, s:I, s:I}", "holder", holder, "token", token, "ttl", ttl));
}

static enum catalog_outcome on_renewed_or_released(struct catalog_call *call, json_t *body)
{
	json_t *hold = call->result, *held = json_object_get(body, "held");

	if (!json_is_boolean(held))
		return reject(call, "a boolean \"held\"");
	if (json_object_get(body, "lease"))
		json_object_set(hold, "lease", json_object_get(body, "lease"));
	return complete(call, json_pack("{s:O, s:O, s:O}", "lock", json_object_get(hold, "lock"),
					"owner", json_object_get(hold, "owner"), "held", held));
}

static enum catalog_outcome on_read(struct catalog_call *call, json_t *body)
{
	json_t *holders = json_object_get(body, "holders"), *term = json_object_get(body, "term");
	bool valid = json_array_size(holders) == LOCKS;
	json_int_t owner, held = 0;

	for (size_t i = 0; valid && i < LOCKS; i++) {
		if (json_is_null(json_array_get(holders, i)))
			continue;
		valid = json_read_integer(json_array_get(holders, i), &owner);
		json_array_set_new(holders, i, json_integer(owner));
		held++;
	}
	if (!valid)
		return reject(call, "an array \"holders\" with an integer or null for each lock");
	complete(call, json_pack("{s:O, s:O*}", "holders", holders, "term", term));
	if (call->final && held)
		json_object_set_new(call->result, CATALOG_UNSEEN, json_integer(held));
	return CATALOG_OK;
}

static enum catalog_outcome response(struct catalog_call *call, json_t *body)
{
	if (call->operation == ACQUIRE)
		return on_acquired(call, body);
	if (call->operation == READ || !json_object_get(call->result, "owner"))
		return on_read(call, body);
	return on_renewed_or_released(call, body);
}

/* The final read is repeated until all locks are free. */
const struct catalog_workload catalog_locks = {
	.name = "locks",
	.operations = operations,
	.sends_key = 1U << ACQUIRE,
	.mix = "{acquire: 20%, renew: 50%, release: 5%, read: 25%}",
	.keys = LOCKS,
	.final = "read",
	.servers_only = true,
	.read_member = "holders",
	.has_leases = true,
	.request = request,
	.response = response,
	.invocation = invocation,
};
