/* Wraps the paragraphs and rows of the text summary. */
#include "sim/cli/print/summary_parts.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/node_names.h"
#include "sim/base/text.h"

/* Prints each line of the draft, wrapped with `indent`, and frees the draft. */
void draft_print(struct text_stream *draft, FILE *out, unsigned indent)
{
	char *text = text_stream_close(draft), *rest = text;

	while (rest && *rest)
		text_wrap(out, 0, indent, strsep(&rest, "\n"));
	free(text);
}

/* Prints the draft with the program's names for the nodes, and frees it. */
void draft_print_translated(struct text_stream *draft, FILE *out, bool from_zero)
{
	char *text = text_stream_close(draft), *translated = node_names_translate(text, from_zero);

	fputs(translated, out);
	free(translated);
	free(text);
}

/* Prints one of the totals. An empty label continues the previous one. */
void print_row(FILE *out, const char *label, const char *format, ...)
{
	va_list arguments;
	char *value;

	va_start(arguments, format);
	if (vasprintf(&value, format, arguments) < 0)
		out_of_memory();
	va_end(arguments);
	fprintf(out, "  %-*s", VALUE_COLUMN - 2, label);
	text_wrap(out, VALUE_COLUMN, VALUE_COLUMN + 2, value);
	free(value);
}

/* Prints the draft as a row unless it is empty, and frees it. */
void draft_print_row(struct text_stream *draft, FILE *out, const char *label)
{
	char *text = text_stream_close(draft);

	if (text[0])
		print_row(out, label, "%s", text);
	free(text);
}
