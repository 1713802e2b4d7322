/*
 * The workloads lin-kv, txn-list-append and txn-rw-register, on the apps `register` and `kv`.
 *
 * A result is a boolean for a write or a compare-and-set, and an integer for a read, in which 0
 * means no value and VALUE_ZERO means 0. That of a transaction is one array: each part's length,
 * followed by its numbers.
 */
#include <string.h>

#include "sim/workload/catalog/catalog.h"

static enum catalog_outcome succeed(struct catalog_call *call, json_t *result)
{
	call->result = result;
	return CATALOG_OK;
}

static enum catalog_outcome reject(struct catalog_call *call, const char *expectation)
{
	call->expectation = expectation;
	return CATALOG_MALFORMED;
}

/* A history stores larger numbers as the digests of lists, and no client writes one. */
static bool read_value(const json_t *value, json_int_t *number)
{
	return json_read_integer(value, number) && *number > 0 && *number <= UINT32_MAX;
}

/* ---- lin-kv ---------------------------------------------------------------------------------- */

/* Takes over `value` and `expected`. */
static json_t *key_request(const struct catalog_call *call, json_t *value, json_t *expected)
{
	static const char *const types[] = {[REGISTER_READ] = "read",
					    [REGISTER_WRITE] = "write",
					    [REGISTER_CAS] = "cas",
					    [CLIENT_KV_APPEND] = "append",
					    [CLIENT_KV_DELETE] = "delete"};
	json_t *body = json_pack("{s:s, s:I}", "type", types[call->operation], "key",
				 (json_int_t)call->key);

	if (call->operation == REGISTER_CAS) {
		json_object_set(body, "from", expected);
		json_object_set(body, "to", value);
	} else if (call->operation == REGISTER_WRITE || call->operation == CLIENT_KV_APPEND) {
		json_object_set(body, "value", value);
	}
	json_decref(value);
	json_decref(expected);
	return body;
}

static json_t *register_request(struct catalog_call *call)
{
	return key_request(call, json_integer(catalog_number(call->value)),
			   json_integer(catalog_number(call->expected)));
}

static enum catalog_outcome register_response(struct catalog_call *call, json_t *body)
{
	const json_t *value = json_object_get(body, "value");
	json_int_t number = 0;

	if (call->operation != REGISTER_READ)
		return succeed(call, json_true());
	if (json_read_integer(value, &number) && number == 0)
		return succeed(call, json_integer(VALUE_ZERO));
	if (!json_is_null(value) && !read_value(value, &number))
		return reject(call, "a \"value\" that a client has written (an integer from 0)");
	return succeed(call, json_integer(number));
}

/* These errors describe the key's value, so they are checked like reads. */
static enum catalog_outcome register_error(struct catalog_call *call, json_int_t code)
{
	bool absent = code == MAELSTROM_KEY_DOES_NOT_EXIST;

	if (call->operation == REGISTER_READ && absent)
		return succeed(call, json_integer(0));
	if (call->operation == REGISTER_CAS && (absent || code == MAELSTROM_PRECONDITION_FAILED))
		return succeed(call, json_false());
	return maelstrom_code_is_definite(code) ? CATALOG_FAILED : CATALOG_UNKNOWN;
}

/* Jepsen's generator has the values 0 to 4, and replaces a key after 20 processes have used it. */
const struct catalog_workload catalog_lin_kv = {
	.name = "lin-kv",
	.app = "register",
	.mix = "{read: 50%, write: 25%, cas: 25%}",
	.keys = 4,
	.values = {.kind = VALUES_REPEATED, .small = 5, .unknown_limit = 12},
	.results = CATALOG_RESULTS({"read_ok", "value", CATALOG_INTEGERS}),
	.keeps_client = CATALOG_EVERY_TYPE,
	.request = register_request,
	.response = register_response,
	.error = register_error,
};

/* ---- The dialect of client programs ---------------------------------------------------------- */

static json_t *client_request(struct catalog_call *call)
{
	return key_request(call, json_incref(call->stored_value),
			   json_incref(call->stored_expected));
}

/* Returns a new copy of a stored value whose numbers are JSON integers, or NULL if it is invalid.
 */
static json_t *read_stored(const json_t *value, bool is_list)
{
	json_int_t number;

	if (json_is_null(value))
		return json_null();
	if (!is_list)
		return json_read_integer(value, &number) ? json_integer(number) : NULL;
	json_t *list = json_is_array(value) ? json_array() : NULL;

	for (size_t i = 0; i < json_array_size(value); i++) {
		if (!json_read_integer(json_array_get(value, i), &number)) {
			json_decref(list);
			return NULL;
		}
		json_array_append_new(list, json_integer(number));
	}
	return list;
}

static enum catalog_outcome client_response(struct catalog_call *call, json_t *body)
{
	if (call->operation != REGISTER_READ)
		return succeed(call, json_true());
	json_t *value = read_stored(json_object_get(body, "value"), call->lists);

	if (value)
		return succeed(call, value);
	return reject(call, call->lists ? "a \"value\" that is null or an array of integers"
					: "a \"value\" that is null or an integer");
}

/* Unlike in lin-kv, a compare-and-set can expect that the key has no value. */
static enum catalog_outcome client_error(struct catalog_call *call, json_int_t code)
{
	bool creates = call->operation == REGISTER_CAS && json_is_null(call->stored_expected);

	if (creates && code == MAELSTROM_KEY_ALREADY_EXISTS)
		return succeed(call, json_false());
	if (code != MAELSTROM_KEY_DOES_NOT_EXIST)
		return register_error(call, code);
	if (call->operation == REGISTER_READ)
		return succeed(call, json_null());
	if (call->operation == CLIENT_KV_DELETE)
		return succeed(call, json_true());
	return creates ? CATALOG_FAILED : register_error(call, code);
}

const struct catalog_workload catalog_client_kv = {
	.name = "client-kv",
	.request = client_request,
	.response = client_response,
	.error = client_error,
};

/* ---- Transactions ---------------------------------------------------------------------------- */

enum { PART_READS, PART_KEY, PART_VALUE, PART_SIZE };

static bool part_reads(const json_t *part)
{
	return json_integer_value(json_array_get(part, PART_READS)) != 0;
}

static json_t *transaction_request(const struct catalog_call *call, const char *write)
{
	json_t *list = json_array(), *part;
	size_t i;

	json_array_foreach(call->parts, i, part) json_array_append_new(
		list,
		json_pack("[s O O]", part_reads(part) ? "r" : write, json_array_get(part, PART_KEY),
			  part_reads(part) ? json_null() : json_array_get(part, PART_VALUE)));
	return json_pack("{s:s, s:o}", "type", "txn", "txn", list);
}

static bool has_member(const json_t *completed, const json_t *part, size_t index)
{
	json_int_t number;

	return json_read_integer(json_array_get(completed, index), &number) &&
	       number == json_integer_value(json_array_get(part, index));
}

static bool completes(const json_t *completed, const json_t *part, const char *write)
{
	const char *function = json_string_value(json_array_get(completed, 0));

	return json_array_size(completed) == PART_SIZE && function &&
	       strcmp(function, part_reads(part) ? "r" : write) == 0 &&
	       has_member(completed, part, PART_KEY) &&
	       (part_reads(part) || has_member(completed, part, PART_VALUE));
}

static void add_number(json_t *result, json_int_t number)
{
	json_array_append_new(result, json_integer(number));
}

static bool add_list(json_t *result, const json_t *list)
{
	json_int_t number;

	add_number(result, (json_int_t)json_array_size(list));
	for (size_t i = 0; i < json_array_size(list); i++) {
		if (!read_value(json_array_get(list, i), &number))
			return false;
		add_number(result, number);
	}
	return json_is_array(list) || json_is_null(list);
}

/* Programs in typed languages often return 0 for a key without a value. */
static bool add_register(json_t *result, const json_t *value)
{
	json_int_t number = 0;
	bool absent = json_is_null(value) || (json_read_integer(value, &number) && number == 0);

	if (!absent && !read_value(value, &number))
		return false;
	add_number(result, 1);
	add_number(result, number);
	return true;
}

static enum catalog_outcome transaction_response(struct catalog_call *call, const json_t *body,
						 const char *write, bool lists)
{
	const json_t *list = json_object_get(body, "txn");

	if (!json_is_array(list) || json_array_size(list) != json_array_size(call->parts))
		return reject(call, "a \"txn\" with one item for each item of the request");
	call->result = json_array();
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *completed = json_array_get(list, i);
		const json_t *part = json_array_get(call->parts, i);
		const json_t *value = json_array_get(completed, PART_VALUE);

		if (!completes(completed, part, write))
			return reject(call, "a \"txn\" with the request's functions, keys and "
					    "written values");
		if (!part_reads(part))
			add_number(call->result, 0);
		else if (lists && !add_list(call->result, value))
			return reject(call, "a \"txn\" whose reads are null or arrays of appended "
					    "values (positive integers)");
		else if (!lists && !add_register(call->result, value))
			return reject(call, "a \"txn\" whose reads are null or written values "
					    "(positive integers)");
	}
	return CATALOG_OK;
}

static json_t *list_append_request(struct catalog_call *call)
{
	return transaction_request(call, "append");
}

static enum catalog_outcome list_append_response(struct catalog_call *call, json_t *body)
{
	return transaction_response(call, body, "append", true);
}

static json_t *rw_register_request(struct catalog_call *call)
{
	return transaction_request(call, "w");
}

static enum catalog_outcome rw_register_response(struct catalog_call *call, json_t *body)
{
	return transaction_response(call, body, "w", false);
}

const struct catalog_workload catalog_txn_list_append = {
	.name = "txn-list-append",
	.app = "kv",
	.transactions = true,
	.mix = "{get: 50%, append: 50%}",
	.keys = 10,
	.values = {.kind = VALUES_PER_KEY},
	.results = CATALOG_RESULTS({"txn_ok", "txn", CATALOG_INTEGERS}),
	.keeps_client = CATALOG_EVERY_TYPE,
	.request = list_append_request,
	.response = list_append_response,
};

const struct catalog_workload catalog_txn_rw_register = {
	.name = "txn-rw-register",
	.app = "register",
	.transactions = true,
	.mix = "{read: 50%, write: 50%}",
	.keys = 10,
	.values = {.kind = VALUES_PER_KEY},
	.results = CATALOG_RESULTS({"txn_ok", "txn", CATALOG_INTEGERS}),
	.keeps_client = CATALOG_EVERY_TYPE,
	.request = rw_register_request,
	.response = rw_register_response,
};
