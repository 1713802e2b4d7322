/* See cut.h. */
#include "sim/base/cut.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static const char mark[] = "...";

void cut_mark(char *text, size_t room)
{
	assert(room >= sizeof(mark));
	size_t end = room - sizeof(mark);

	while (end && ((unsigned char)text[end] & 0xC0) == 0x80)
		end--;
	memcpy(text + end, mark, sizeof(mark));
}

char *cut_vformat(char *text, size_t room, const char *format, va_list arguments)
{
	int length = vsnprintf(text, room, format, arguments);

	if (length > 0 && (size_t)length >= room)
		cut_mark(text, room);
	return text;
}

char *cut_format(char *text, size_t room, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	cut_vformat(text, room, format, arguments);
	va_end(arguments);
	return text;
}
