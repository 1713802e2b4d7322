/* See stored.h. These rules define the values of stored data, so they must never change. */
#include "sim/tables/stored.h"

#include <assert.h>

bool table_stored_has_thousands(const struct table *table, const struct table_number *number,
				enum table_reading reading)
{
	const char delimiter = table->next.delimiter;

	assert(table->origin != TABLE_FROM_USER);
	if (reading == READING_DECIMAL || reading == READING_THOUSANDS)
		return reading == READING_THOUSANDS;
	return number->ambiguous == MARK_COMMA && delimiter != ';' &&
	       !(delimiter == '\t' && table->origin == TABLE_STORED_MATRIX);
}
