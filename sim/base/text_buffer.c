/* See text_buffer.h. */
#include "sim/base/text_buffer.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

char *copy_text(const char *text)
{
	return memory_checked(strdup(text));
}

char *text_reserve(struct text *text, size_t more)
{
	assert(text->size <= text->capacity);
	if (more >= text->capacity - text->size) {
		text->capacity = (text->size + more + 32) * 2;
		text->bytes = memory_checked(realloc(text->bytes, text->capacity));
	}
	return text->bytes + text->size;
}

void text_append(struct text *text, const void *bytes, size_t size)
{
	char *end = text_reserve(text, size);

	if (size)
		memcpy(end, bytes, size);
	end[size] = '\0';
	text->size += size;
}

void text_add(struct text *text, const char *format, ...)
{
	for (size_t size = 0;;) {
		char *end = text_reserve(text, size);
		va_list arguments;

		va_start(arguments, format);
		int length = vsnprintf(end, text->capacity - text->size, format, arguments);

		va_end(arguments);
		assert(length >= 0);
		size = (size_t)length;
		if (text->size + size < text->capacity) {
			text->size += size;
			return;
		}
	}
}

char *text_printf(const char *format, ...)
{
	char *text;
	va_list arguments;

	va_start(arguments, format);
	if (vasprintf(&text, format, arguments) < 0)
		out_of_memory();
	va_end(arguments);
	return text;
}

FILE *text_stream_open(struct text_stream *stream)
{
	*stream = (struct text_stream){0};
	stream->out = memory_checked(open_memstream(&stream->text, &stream->size));
	return stream->out;
}

char *text_stream_close(struct text_stream *stream)
{
	assert(stream->out);
	if (ferror(stream->out) || fclose(stream->out) != 0)
		out_of_memory();
	stream->out = NULL;
	return memory_checked(stream->text);
}
