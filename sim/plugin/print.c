/*
 * See print.h. The arguments are read in untraced runs too, so that a result or a crash does not
 * depend on tracing.
 */
#include "sim/plugin/print.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "sim/gnu.h"
#include "sim/world/trace/printed.h"

enum { FORMATTED_MAX = 1 << 16 }; /* Bytes of one call. */

/* A caller's last argument, the stream, is omitted. The supported ABIs allow that. */
static size_t traced_fwrite(const char *bytes, size_t size, size_t count)
{
	for (size_t i = 0; i < size * count; i++)
		(void)((const volatile char *)bytes)[i];
	printed_add_from_callback(bytes, size * count);
	return size ? count : 0;
}

static int traced_fputs(const char *text)
{
	traced_fwrite(text, 1, strlen(text));
	return 1;
}

static int traced_puts(const char *text)
{
	traced_fputs(text);
	return traced_fputs("\n");
}

static int traced_putchar(int byte)
{
	traced_fwrite(&(char){(char)byte}, 1, 1);
	return (unsigned char)byte;
}

printf_like(1, 0) static int traced_vprintf(const char *format, va_list arguments)
{
	static char text[FORMATTED_MAX];
	const int size = vsnprintf(text, sizeof(text), format, arguments);

	if (size >= FORMATTED_MAX) {
		traced_fputs(text);
		traced_puts("...");
	} else if (size > 0) {
		printed_add_from_callback(text, (size_t)size);
	}
	return size;
}

/* `ignored` is a stream, or the flag that _FORTIFY_SOURCE adds. */
printf_like(2, 0) static int traced_vfprintf(void *ignored, const char *format, va_list arguments)
{
	(void)ignored;
	return traced_vprintf(format, arguments);
}

printf_like(3, 0) static int traced_vfprintf_chk(FILE *stream, int flag, const char *format,
						 va_list arguments)
{
	(void)flag;
	return traced_vfprintf(stream, format, arguments);
}

printf_like(1, 2) static int traced_printf(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	const int size = traced_vprintf(format, arguments);

	va_end(arguments);
	return size;
}

printf_like(2, 3) static int traced_fprintf(void *ignored, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	const int size = traced_vfprintf(ignored, format, arguments);

	va_end(arguments);
	return size;
}

printf_like(3, 4) static int traced_fprintf_chk(FILE *stream, int flag, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	const int size = traced_vfprintf_chk(stream, flag, format, arguments);

	va_end(arguments);
	return size;
}

static int ignore_buffering(void)
{
	return 0;
}

uintptr_t plugin_print_function(const char *name)
{
	const struct {
		const char *name;
		uintptr_t address;
	} functions[] = {
		{"printf", (uintptr_t)traced_printf},
		{"fprintf", (uintptr_t)traced_fprintf},
		{"vprintf", (uintptr_t)traced_vprintf},
		{"vfprintf", (uintptr_t)traced_vfprintf},
		{"__printf_chk", (uintptr_t)traced_fprintf},
		{"__fprintf_chk", (uintptr_t)traced_fprintf_chk},
		{"__vprintf_chk", (uintptr_t)traced_vfprintf},
		{"__vfprintf_chk", (uintptr_t)traced_vfprintf_chk},
		{"puts", (uintptr_t)traced_puts},
		{"fputs", (uintptr_t)traced_fputs},
		{"putchar", (uintptr_t)traced_putchar},
		{"putc", (uintptr_t)traced_putchar},
		{"fputc", (uintptr_t)traced_putchar},
		{"fwrite", (uintptr_t)traced_fwrite},
		{"fflush", (uintptr_t)ignore_buffering},
		{"setbuf", (uintptr_t)ignore_buffering},
		{"setvbuf", (uintptr_t)ignore_buffering},
		{"setlinebuf", (uintptr_t)ignore_buffering},
	};

	for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++)
		if (strcmp(functions[i].name, name) == 0)
			return functions[i].address;
	return 0;
}
