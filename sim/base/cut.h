/* Formats text for people into a buffer of fixed size, and marks a truncation with "...". */
#ifndef SIM_BASE_CUT_H
#define SIM_BASE_CUT_H

#include <stdarg.h>
#include <stddef.h>

#include "sim/gnu.h"

/* Replaces the end of a string that fills its `room` bytes with the mark. No part of a UTF-8
 * character remains. */
void cut_mark(char *text, size_t room);

/* Like snprintf() and vsnprintf(), but a text that does not fit ends with the mark. They return
 * `text`, and allocate nothing. */
char *cut_format(char *text, size_t room, const char *format, ...) printf_like(3, 4);
char *cut_vformat(char *text, size_t room, const char *format, va_list arguments) printf_like(3, 0);

#endif
