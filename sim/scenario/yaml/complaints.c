/*
 * Complaints: collected several per pass, printed as file:line:col with the line and a caret.
 */
#include "sim/scenario/yaml/complaints.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/encoding.h"
#include "sim/base/input.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/scenario/yaml/tree.h"

void complain(struct complaints *complaints, unsigned line, unsigned column, const char *format,
	      ...)
{
	if (complaints->count == COMPLAINTS_MAX)
		return;
	struct complaint *complaint = &complaints->list[complaints->count++];
	va_list arguments;

	complaint->line = line;
	complaint->column = column;
	va_start(arguments, format);
	vsnprintf(complaint->text, sizeof(complaint->text), format, arguments);
	va_end(arguments);
}

void suspect(struct complaints *complaints, unsigned line, unsigned column, const char *format,
	     va_list arguments)
{
	for (unsigned i = 0; i < complaints->count; i++)
		if (complaints->list[i].line == line && complaints->list[i].column == column)
			return;
	if (complaints->odd_count == COMPLAINTS_MAX)
		return;
	struct complaint *odd = &complaints->odd[complaints->odd_count++];

	*odd = (struct complaint){.line = line, .column = column};
	vsnprintf(odd->text, sizeof(odd->text), format, arguments);
}

static void sort(struct complaint *list, unsigned count)
{
	for (unsigned i = 1; i < count; i++) {
		struct complaint moved = list[i];
		unsigned to = i;

		for (; to; to--) {
			const struct complaint *before = &list[to - 1];
			if (before->line < moved.line ||
			    (before->line == moved.line && before->column <= moved.column))
				break;
			list[to] = *before;
		}
		list[to] = moved;
	}
}

void complaints_sort(struct complaints *complaints)
{
	sort(complaints->list, complaints->count);
	sort(complaints->odd, complaints->odd_count);
}

const char *quote(const char *text, char *shown)
{
	size_t size = strlen(text), kept = size < QUOTE_MAX ? size : QUOTE_MAX - 4;

	while (kept < size && kept && ((unsigned char)text[kept] & 0xC0) == 0x80)
		kept--; /* no character is cut in the middle */
	for (size_t i = 0; i < kept; i++)
		shown[i] = (unsigned char)text[i] < ' ' || text[i] == 127 ? ' ' : text[i];
	memcpy(shown + kept, kept < size ? "..." : "", kept < size ? 4 : 1);
	return shown;
}

void shorten(char *list)
{
	enum { LIST_MAX = 500 };
	size_t cut = LIST_MAX;

	if (strlen(list) <= LIST_MAX)
		return;
	while (cut && list[cut] != ',')
		cut--;
	memcpy(list + cut, ", ...", 6);
}

/* ---- Printing -------------------------------------------------------------------------------- */

enum { LINE_SHOWN = TEXT_COLUMNS - 2, LINE_BEFORE_CARET = 60, MESSAGE_INDENT = 4 };

static const char *line_of(const char *text, unsigned line)
{
	while (text && --line) {
		const char *end = strchr(text, '\n');

		text = end ? end + 1 : NULL;
	}
	return text;
}

/* Prints the part of the line around the column, and a caret below it. Control characters become
 * spaces, and other bytes that are not text become question marks. */
static void print_line(FILE *out, const char *line, unsigned column)
{
	unsigned from = column > LINE_SHOWN - 20 ? column - LINE_BEFORE_CARET : 1, at = 0;

	fputs("  ", out);
	for (const char *end = line + strcspn(line, "\n"); line < end;) {
		const size_t size = text_character(line, (size_t)(end - line));

		if (++at >= from && at < from + LINE_SHOWN) {
			if ((unsigned char)*line < ' ' || *line == 127)
				fputc(' ', out);
			else
				fwrite(size ? line : "?", 1, size ? size : 1, out);
		}
		line += size ? size : 1;
	}
	fprintf(out, "\n  %*s^\n", (int)(column - from), "");
}

/* Reads the file again to quote its lines. Returns NULL for a pipe, which can be read only once. */
static char *file_text(const char *path)
{
	struct stat status;
	struct input input;

	if (stat(path, &status) != 0 || !S_ISREG(status.st_mode))
		return NULL;
	return input_read(path, FILE_MAX, &input) ? input.text : NULL;
}

/* Characters that web pages and word processors substitute for YAML syntax. */
static const struct {
	const char *bytes, *name, *replacement;
} lookalikes[] = {
	{"\u00a0", "a no-break space (U+00A0)", "a plain space"},
	{"\u2009", "a thin space (U+2009)", "a plain space"},
	{"\u202f", "a narrow no-break space (U+202F)", "a plain space"},
	{"\u3000", "a full-width space (U+3000)", "a plain space"},
	{"\u200b", "a zero-width space (U+200B)", "nothing"},
	{"\u2013", "an en dash (U+2013)", "a hyphen (-)"},
	{"\u2212", "a minus sign (U+2212)", "a hyphen (-)"},
	{"\u2018", "a curly quote (U+2018)", "a straight quote (')"},
	{"\u201c", "a curly quote (U+201C)", "a straight quote (\")"},
	{"\uff1a", "a full-width colon (U+FF1A)", "a plain colon"},
};

/* Prints a note and returns true if line `number` of `text` contains such a character. */
static bool note_lookalike(FILE *out, const char *text, unsigned number)
{
	const char *line = number ? line_of(text, number) : NULL;

	for (size_t i = 0; line && i < sizeof(lookalikes) / sizeof(lookalikes[0]); i++) {
		const char *bytes = lookalikes[i].bytes;

		if (!memmem(line, strcspn(line, "\n"), bytes, strlen(bytes)))
			continue;
		fprintf(out, "  note: line %u contains %s; replace it with %s\n", number,
			lookalikes[i].name, lookalikes[i].replacement);
		return true;
	}
	return false;
}

/* A later message may abbreviate the list of accepted values. */
static bool repeats(const struct complaint *later, const struct complaint *first)
{
	const char *reference = strstr(later->text, "accepted: " ACCEPTED_AS_ABOVE);

	if (!later->line || !first->line)
		return false;
	return reference ? !strncmp(later->text, first->text, (size_t)(reference - later->text))
			 : !strcmp(later->text, first->text);
}

static bool repeats_earlier(const struct complaint *list, unsigned index)
{
	for (unsigned i = 0; i < index; i++)
		if (repeats(&list[index], &list[i]))
			return true;
	return false;
}

/* Prints the positions of the messages that repeat the first one. */
static void print_repetitions(FILE *out, const struct complaint *list, unsigned count)
{
	struct text places = {0};

	for (unsigned i = 1; i < count; i++)
		if (repeats(&list[i], &list[0]))
			text_add(&places, "%s%u:%u", places.size ? ", " : "also at ", list[i].line,
				 list[i].column);
	if (places.size) {
		fputs("  ", out);
		text_wrap(out, 2, MESSAGE_INDENT, places.bytes);
	}
	free(places.bytes);
}

static void print_list(FILE *out, const char *path, const char *text, bool errors,
		       const struct complaint *list, unsigned count)
{
	for (unsigned i = 0; i < count; i++) {
		const struct complaint *complaint = &list[i];

		if (repeats_earlier(list, i))
			continue;
		int column = fprintf(out, "%s", path);

		if (complaint->line)
			column += fprintf(out, ":%u:%u", complaint->line, complaint->column);
		column += fprintf(out, ": %s: ", errors ? "error" : "warning");
		text_wrap(out, column > 0 ? (unsigned)column : 0, MESSAGE_INDENT, complaint->text);
		const char *line = complaint->line ? line_of(text, complaint->line) : NULL;
		if (line)
			print_line(out, line, complaint->column);
		/* The YAML parser often notices a damaged separator only on the next line. */
		if (line && errors && !note_lookalike(out, text, complaint->line))
			note_lookalike(out, text, complaint->line - 1);
		print_repetitions(out, complaint, count - i);
	}
	if (count == COMPLAINTS_MAX)
		fprintf(out, "%s: too many messages; fix these to see any others\n", path);
}

void complaints_print(FILE *out, const char *path, const char *text,
		      const struct complaints *complaints)
{
	char *own = text ? NULL : file_text(path);

	if (!text)
		text = own;
	print_list(out, path, text, true, complaints->list, complaints->count);
	print_list(out, path, text, false, complaints->odd, complaints->odd_count);
	free(own);
}
