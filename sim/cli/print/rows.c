/* See rows.h. */
#include "sim/cli/print/rows.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/node_names.h"
#include "sim/base/text.h"
#include "sim/run/verdict/finding.h"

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
	text_row(out, label, value);
	free(value);
}

void print_unwrapped_row(FILE *out, const char *label, const char *format, ...)
{
	va_list arguments;

	text_label(out, label);
	va_start(arguments, format);
	vfprintf(out, format, arguments);
	va_end(arguments);
	fputc('\n', out);
}

void print_condition_rows(FILE *out, const struct obligations *obligations, bool verbose)
{
	struct text text = {0};

	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++) {
		text.size = 0;
		if (verbose)
			obligations_describe_kind(obligations, kind, false, &text);
		if (!text.size)
			obligations_state_kind(obligations, kind, verbose, &text);
		if (text.size)
			print_row(out, "condition", "%s: %s", obligation_names[kind],
				  text.bytes);
	}
	free(text.bytes);
}

/* Prints the draft as a row unless it is empty, and frees it. */
void draft_print_row(struct text_stream *draft, FILE *out, const char *label)
{
	char *text = text_stream_close(draft);

	if (text[0])
		print_row(out, label, "%s", text);
	free(text);
}

void print_tolerated_row(FILE *out, const char *id, uint64_t runs)
{
	const bool is_of_base = finding_is_of_base(id);

	print_unwrapped_row(out, is_of_base ? "base's own" : "known", "%s, in %" PRIu64 " run%s%s",
			    id, runs, plural(runs),
			    is_of_base ? "; it also occurs without the new version" : "");
}
