/* Writes the fields of result tables (RFC 4180). */
#ifndef SIM_RESULTS_CSV_H
#define SIM_RESULTS_CSV_H

#include <stdio.h>

#include "sim/base/csv_reader.h"

/* Writes one field, quoted if necessary or if `quote` is set. Control characters become spaces, so
 * a row is one line. Other bytes that are not UTF-8 text become escapes such as \xff. Text that a
 * spreadsheet would evaluate gets a leading apostrophe. */
void csv_write_text(FILE *out, const char *text, bool quote);

#endif
