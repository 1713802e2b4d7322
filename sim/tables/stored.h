/* The meaning of ambiguous numbers in tables that releases before 2.0.0 have saved. */
#ifndef SIM_TABLES_STORED_H
#define SIM_TABLES_STORED_H

#include "sim/tables/table.h"

/* Returns true if the release that saved `table` read the number's ambiguous mark as a thousands
 * separator. `reading` is the result of table_marks_reading(). */
bool table_stored_has_thousands(const struct table *table, const struct table_number *number,
				enum table_reading reading);

#endif
