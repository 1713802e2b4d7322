/* See effects.h. */
#include "sim/supervisor/effects.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/packed.h"

/* The limits of the wire protocol. */
enum { EFFECTS_MAX = 16384, REPLY_BYTES_MAX = 16 << 20 };

static struct text reply;
static size_t count;

void effect_begin(const char *action)
{
	count++;
	packed_add_text(&reply, "do", action);
}

static void add_member(enum packed_kind kind, const char *name, const void *bytes, size_t size)
{
	assert(count);
	packed_add(&reply, kind, name, bytes, size);
}

void effect_integer(const char *name, uint64_t value)
{
	add_member(PACKED_INTEGER, name, &value, sizeof(value));
}

void effect_integers(const char *name, const uint64_t *values, size_t value_count)
{
	add_member(PACKED_INTEGERS, name, values, value_count * sizeof(*values));
}

void effect_flag(const char *name, bool value)
{
	add_member(PACKED_FLAG, name, &(uint64_t){value}, sizeof(uint64_t));
}

void effect_bytes(const char *name, const void *bytes, size_t size)
{
	add_member(PACKED_BYTES, name, bytes, size);
}

void effect_text(const char *name, const char *text, size_t size)
{
	add_member(PACKED_TEXT, name, text, size);
	char *copy = reply.bytes + reply.size - size - 1;

	for (size_t at = 0; at < size;) {
		bool plain = text[at] >= ' ' && text[at] <= '~';
		size_t length = plain ? 1 : text_character(text + at, size - at);

		if (!length)
			copy[at++] = '?';
		at += length;
	}
}

void effect_with_text(const char *action, const char *name, const char *format, ...)
{
	va_list arguments;
	char *text;

	va_start(arguments, format);
	int size = vasprintf(&text, format, arguments);

	va_end(arguments);
	if (size < 0)
		out_of_memory();
	effect_begin(action);
	if (name)
		effect_text("name", name, strlen(name));
	effect_text("text", text, (size_t)size);
	free(text);
}

void effect_tag(enum text_tag tag)
{
	if (tag != TEXT_UNTAGGED)
		effect_integer("tag", tag);
}

size_t effect_count(void)
{
	return count;
}

size_t effect_size(void)
{
	return reply.size;
}

void effects_clear(void)
{
	reply.size = count = 0;
}

const struct text *effects_finish(void)
{
	if (count > EFFECTS_MAX || reply.size > REPLY_BYTES_MAX) {
		effects_clear();
		effect_with_text(
			"inconclusive", "event-size",
			"produced more output in one event than the supervisor's limit of %d "
			"messages or %d MiB",
			EFFECTS_MAX, REPLY_BYTES_MAX >> 20);
	}
	return &reply;
}
