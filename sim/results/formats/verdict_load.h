/* Reads the `verdict.json` of a result folder, which any release may have written. */
#ifndef SIM_RESULTS_FORMATS_VERDICT_LOAD_H
#define SIM_RESULTS_FORMATS_VERDICT_LOAD_H

#include <jansson.h>

/* Returns a new reference, or NULL if the file is missing or invalid. A violation gets the keys
 * that its release did not write yet. The file stays unchanged. */
json_t *verdict_load(const char *folder);

#endif
