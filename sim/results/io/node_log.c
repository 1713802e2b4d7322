/* See node_log.h. */
#include "sim/results/io/node_log.h"

#include <stdlib.h>
#include <string.h>

/* Consumes a number of 1 to `most` digits and the separator after it. */
static bool scan_number(const char **at, size_t most, const char *separator, int64_t *number)
{
	size_t digits = strspn(*at, "0123456789");

	if (!digits || digits > most || strncmp(*at + digits, separator, strlen(separator)) != 0)
		return false;
	*number = strtoll(*at, NULL, 10);
	*at += digits + strlen(separator);
	return true;
}

bool node_log_parse(const char *line, struct node_log_line *parsed)
{
	const char *at = line + strspn(line, " ");
	int64_t seconds, fraction_us, event, node;

	if (!scan_number(&at, 10, ".", &seconds) || !scan_number(&at, 6, " #", &fraction_us) ||
	    !scan_number(&at, 18, " n", &event) || !scan_number(&at, 3, " ", &node))
		return false;
	*parsed = (struct node_log_line){seconds * 1000000 + fraction_us, event, (unsigned)node,
					 at};
	return true;
}
