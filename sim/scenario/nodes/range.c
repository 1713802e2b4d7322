/* See range.h. */
#include "sim/scenario/nodes/range.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"

const char *range_parse(const char *text, struct endpoint_range *range)
{
	static const struct key key = {.type = TYPE_ENDPOINT, .width = sizeof(endpoint_t)};
	char *first = copy_text(text), *end = strstr(first, "..");
	const char *last = end ? end + 2 + strspn(end + 2, " ") : first;

	while (end && end > first && end[-1] == ' ')
		end--;
	if (end)
		*end = '\0';
	*range = (struct endpoint_range){0};
	const char *error = value_read(&key, first, &range->first);

	if (end && (error || value_read(&key, last, &range->last)))
		error = "has an end that is not a node or client";
	else if (!end)
		range->last = range->first;
	else if ((range->first < CLIENT_FIRST) != (range->last < CLIENT_FIRST))
		error = "mixes nodes and clients";
	else if (range->first > range->last)
		error = "is reversed";
	free(first);
	return error;
}

bool range_refuse_malformed(struct reading *reading, const struct node *place, const char *text)
{
	struct endpoint_range range;
	const char *error = strstr(text, "..") ? range_parse(text, &range) : NULL;
	char shown[QUOTE_MAX];

	if (error)
		refuse(reading, place,
		       "the range \"%s\" %s; accepted: an ascending range within n1..n%d or "
		       "c1..c%d",
		       quote(text, shown), error, PROCESSES_MAX, CLIENTS_MAX);
	return error != NULL;
}
