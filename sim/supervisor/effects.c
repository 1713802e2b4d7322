/* See effects.h. */
#include "sim/supervisor/effects.h"

#include <assert.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_text.h"
#include "sim/base/memory.h"

/* The limits of the wire protocol. Messages take 4/3 of their size. */
enum { EFFECTS_MAX = 16384, REPLY_BYTES_MAX = 16 << 20 };

static struct text reply;
static size_t count;

void effect_begin(const char *action)
{
	json_add_name(&reply, count++ ? "},{\"do\":" : "{\"do\":", action);
}

static void begin_member(const char *name)
{
	assert(count);
	json_add_name(&reply, ",", name);
}

void effect_integer(const char *name, uint64_t value)
{
	begin_member(name);
	json_add_integer(&reply, ":", value);
}

void effect_integers(const char *name, const uint64_t *values, size_t value_count)
{
	begin_member(name);
	json_add_integers(&reply, ":", values, value_count);
}

void effect_flag(const char *name, bool value)
{
	begin_member(name);
	json_add_bool(&reply, ":", value);
}

void effect_bytes(const char *name, const void *bytes, size_t size)
{
	begin_member(name);
	json_add_base64(&reply, ":", bytes, size);
}

void effect_text(const char *name, const char *text, size_t size)
{
	begin_member(name);
	json_add_string(&reply, ":", text, size);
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

size_t effect_count(void)
{
	return count;
}

size_t effect_size(void)
{
	return reply.size;
}

bool effects_send(FILE *out)
{
	if (count > EFFECTS_MAX || reply.size + sizeof("[}]") > REPLY_BYTES_MAX) {
		reply.size = count = 0;
		effect_with_text(
			"inconclusive", "event-size",
			"produced more output in one event than the supervisor's limit of %d "
			"messages or %d MiB",
			EFFECTS_MAX, REPLY_BYTES_MAX / 4 * 3 >> 20);
	}
	fputc('[', out);
	if (count)
		fwrite(reply.bytes, 1, reply.size, out);
	fputs(count ? "}]\n" : "]\n", out);
	reply.size = count = 0;
	return fflush(out) == 0;
}
