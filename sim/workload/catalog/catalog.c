/* See catalog.h. */
#include <string.h>

#include "sim/workload/catalog/catalog.h"

#define APP_WORKLOAD(id, name)      extern const struct catalog_workload catalog_##id;
#define RECORDED_WORKLOAD(id, name) extern const struct catalog_workload catalog_##id;
#include "sim/workload/catalog/table.h"

const struct catalog_workload *const catalog_workloads[] = {
#define APP_WORKLOAD(id, name)      &catalog_##id,
#define RECORDED_WORKLOAD(id, name) &catalog_##id,
#include "sim/workload/catalog/table.h"
	NULL,
};

const char *const catalog_workload_names[] = {
#define APP_WORKLOAD(id, name)      name,
#define RECORDED_WORKLOAD(id, name) name,
#include "sim/workload/catalog/table.h"
	NULL,
};

const struct catalog_workload *catalog_workload_named(const char *name)
{
	for (size_t i = 0; name && catalog_workloads[i]; i++)
		if (strcmp(catalog_workloads[i]->name, name) == 0)
			return catalog_workloads[i];
	return NULL;
}

bool maelstrom_code_is_definite(json_int_t code)
{
	switch (code) {
	case MAELSTROM_NODE_NOT_FOUND:
	case MAELSTROM_NOT_SUPPORTED:
	case MAELSTROM_TEMPORARILY_UNAVAILABLE:
	case MAELSTROM_MALFORMED_REQUEST:
	case MAELSTROM_ABORT:
	case MAELSTROM_KEY_DOES_NOT_EXIST:
	case MAELSTROM_KEY_ALREADY_EXISTS:
	case MAELSTROM_PRECONDITION_FAILED:
	case MAELSTROM_TXN_CONFLICT: return true;
	default: return false;
	}
}

enum catalog_outcome catalog_interpret_error(const struct catalog_workload *workload,
					     struct catalog_call *call, json_int_t code)
{
	if (workload->error)
		return workload->error(call, code);
	return maelstrom_code_is_definite(code) ? CATALOG_FAILED : CATALOG_UNKNOWN;
}

void catalog_call_release(struct catalog_call *call)
{
	json_decref(call->parts);
	json_decref(call->pauses_us);
	json_decref(call->memory);
	json_decref(call->result);
	json_decref(call->stored_value);
	json_decref(call->stored_expected);
}
