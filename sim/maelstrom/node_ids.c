/* See node_ids.h. */
#include "sim/maelstrom/node_ids.h"

#include <string.h>

#include "sim/maelstrom/message.h"
#include "sim/maelstrom/services.h"

json_t *maelstrom_node_ids_from(unsigned first, unsigned count)
{
	json_t *ids = json_array();

	for (unsigned i = 0; i < count; i++)
		json_array_append_new(ids, json_sprintf("n%u", first + i));
	return ids;
}

const char *maelstrom_node_ids_add(json_t *ids, const char *name)
{
	enum { LENGTH_MAX = 64 };
	size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				     "0123456789._-:");
	unsigned number;

	if (!length || name[length] || length > LENGTH_MAX)
		return "is invalid; accepted: 1 to 64 letters, digits and characters of ._-:";
	if (maelstrom_name_scan(name, 'c', &number) || maelstrom_is_service(name))
		return "belongs to a client or a service";
	if (maelstrom_node_ids_find(ids, name) >= 0)
		return "occurs twice";
	json_array_append_new(ids, json_string(name));
	return NULL;
}

int maelstrom_node_ids_find(const json_t *ids, const char *name)
{
	for (size_t i = 0; i < json_array_size(ids); i++)
		if (!strcmp(json_string_value(json_array_get(ids, i)), name))
			return (int)i;
	return -1;
}
