/* The lines that Maelstrom's programs read and write: {"src":..., "dest":..., "body":{...}}. */
#ifndef SIM_MAELSTROM_MESSAGE_H
#define SIM_MAELSTROM_MESSAGE_H

#include <jansson.h>

#include "sim/base/text_buffer.h"

/* Parses an object or an array, which the caller releases, or returns NULL. An integer beyond 64
 * signed bits becomes a string, which maelstrom_json_write() turns back into that integer. */
json_t *maelstrom_json_parse(const char *text, size_t size);
/* Likewise for a message. An absent or null body becomes an empty object, as in Maelstrom. If the
 * line is malformed, `*expectation` becomes a static description of the missing part. */
json_t *maelstrom_message_parse(const char *line, size_t size, const char **expectation);

/* Returns whether `value` stands for an integer beyond 64 signed bits. */
bool maelstrom_is_large_integer(const json_t *value);

/* Appends compact JSON. With `sorted`, equal values give equal text. */
void maelstrom_json_write(struct text *out, const json_t *value, bool sorted);

/* Returns whether `name` is `letter` and a decimal number, such as n2, and stores the number. */
bool maelstrom_name_scan(const char *name, char letter, unsigned *number);

#endif
