/* The reply to the current event. sim/docs/reference/wire-protocol.md specifies the effects. */
#ifndef SIM_SUPERVISOR_EFFECTS_H
#define SIM_SUPERVISOR_EFFECTS_H

#include <stdint.h>
#include <stdio.h>

#include "sim/base/text_buffer.h"
#include "sim/base/text_tag.h"

/* Starts an effect. The next five functions add a member to it. */
void effect_begin(const char *action);
void effect_integer(const char *name, uint64_t value);
void effect_integers(const char *name, const uint64_t *values, size_t count);
void effect_flag(const char *name, bool value);
void effect_bytes(const char *name, const void *bytes, size_t size);
/* Bytes that are not UTF-8 text become '?'. */
void effect_text(const char *name, const char *text, size_t size);

/* Adds an effect with the member `text`, and with `name` unless that is NULL. */
void effect_with_text(const char *action, const char *name, const char *format, ...)
	printf_like(3, 4);
/* Adds the member `tag` to the latest effect, unless it is TEXT_UNTAGGED. */
void effect_tag(enum text_tag tag);

/* Returns the number of effects in the reply. */
size_t effect_count(void);
/* Returns the bytes of the reply so far. */
size_t effect_size(void);
/* Starts a new reply. */
void effects_clear(void);
/* Returns the reply as packed members (sim/base/packed.h), in which each "do" starts an effect. A
 * reply that exceeds a limit of the wire protocol becomes the effect `inconclusive`. */
const struct text *effects_finish(void);

#endif
