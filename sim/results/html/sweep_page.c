/* See sweep_page.h. */
#include "sim/results/html/sweep_page.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_plots.h"
#include "sim/scenario/sharing/mask.h"

static const char *cell_text(const json_t *row, size_t column)
{
	const char *text = json_string_value(json_array_get(row, column));

	return text ? text : "";
}

/* Appends the distinct values of a column: "a, b and c". */
static void add_values(struct text *text, const json_t *rows, size_t column)
{
	json_t *values = json_object();
	size_t count = 0;

	for (size_t i = 1; i < json_array_size(rows); i++)
		json_object_set_new_nocheck(values, cell_text(json_array_get(rows, i), column),
					    json_null());
	for (void *at = json_object_iter(values); at;
	     at = json_object_iter_next(values, at), count++)
		text_add(text, "%s%s",
			 !count                                  ? ""
			 : count + 1 == json_object_size(values) ? " and "
								 : ", ",
			 json_object_iter_key(at));
	json_decref(values);
}

static bool names_contenders(const char *heading)
{
	return !strcmp(heading, "protocol") || !strcmp(heading, "result");
}

char *sweep_page_title(const char *folder, const struct sweep_summary *summary)
{
	const json_t *headings = json_array_get(summary->rows, 0);
	const char *slash = strrchr(folder, '/'), *name = slash ? slash + 1 : folder;
	struct text title = {0};
	unsigned axes = 0;

	for (size_t i = 0; i < summary->parameters && !title.size; i++)
		if (names_contenders(cell_text(headings, i))) {
			text_add(&title, "Comparison of ");
			add_values(&title, summary->rows, i);
		}
	if (!title.size) /* The rest of the folder's name is the command and a hash. */
		text_add(&title, "Sweep of %.*s", (int)strcspn(name, "+"), name);
	for (size_t i = 0; i < summary->parameters; i++)
		if (!names_contenders(cell_text(headings, i)))
			text_add(&title, "%s%s", axes++ ? " and " : ", by ",
				 cell_text(headings, i));
	return title.bytes;
}

void sweep_page_write_text(FILE *out, const char *text)
{
	char *masked = mask_text(text);

	escape_write_xml(out, masked);
	free(masked);
}

static void write_element(FILE *out, const char *start, const char *text, const char *end)
{
	fputs(start, out);
	sweep_page_write_text(out, text);
	fputs(end, out);
}

void sweep_page_write_prose(FILE *out, const char *text)
{
	char *copy = copy_text(text);

	for (char *rest = copy; rest;) {
		sweep_page_write_text(out, strsep(&rest, "`"));
		if (rest && rest[strcspn(rest, "`\n")] == '`')
			write_element(out, "<code>", strsep(&rest, "`"), "</code>");
		else if (rest)
			fputc('`', out);
	}
	free(copy);
}

/* Writes each line of the folder's comments with this prefix between two pieces of markup. */
static void write_comments(FILE *out, const char *folder, const char *prefix, const char *start,
			   void (*write)(FILE *, const char *), const char *end)
{
	char *lines = sweep_summary_comments(folder, prefix);

	for (char *rest = lines, *line; (line = strsep(&rest, "\n")) && line[0];) {
		fputs(start, out);
		write(out, line);
		fputs(end, out);
	}
	free(lines);
}

static void write_sentences(FILE *out, const json_t *sentences)
{
	for (size_t i = 0; i < json_array_size(sentences); i++) {
		sweep_page_write_prose(out, cell_text(sentences, i));
		fputc(' ', out);
	}
}

static void write_setup(FILE *out, const char *folder)
{
	char *lines = sweep_summary_comments(folder, SWEEP_SETUP_COMMENT);
	const bool has_setup = lines[0] != '\0';

	fputs(has_setup ? "<dl>\n" : "", out);
	for (char *rest = lines, *line; (line = strsep(&rest, "\n")) && line[0];) {
		write_element(out, "<dt>", strsep(&line, ":"), "</dt>");
		write_element(out, "<dd>", line ? line + strspn(line, " ") : "", "</dd>\n");
	}
	fputs(has_setup ? "</dl>\n" : "", out);
	free(lines);
}

/* An interval gets a line of its own, which keeps the columns narrow. */
static void write_measurement(FILE *out, const char *heading, const char *cell)
{
	char *value = copy_text(cell), *interval = strstr(value, " (");

	if (interval)
		*interval++ = '\0';
	write_element(out, "<td data-label=\"", heading, "\"><span>");
	sweep_page_write_text(out, value);
	if (interval)
		write_element(out, " <small>", interval, "</small>");
	fputs("</span></td>", out);
	free(value);
}

static void write_table(FILE *out, const struct sweep_summary *summary)
{
	const json_t *headings = json_array_get(summary->rows, 0);

	fputs("<table>\n<thead><tr>", out);
	for (size_t i = 0; i < json_array_size(headings); i++)
		write_element(out, "<th scope=\"col\">", cell_text(headings, i), "</th>");
	fputs("</tr></thead>\n<tbody>\n", out);
	for (size_t row = 1; row < json_array_size(summary->rows); row++) {
		const json_t *cells = json_array_get(summary->rows, row);

		fputs("<tr>", out);
		for (size_t i = 0; i < summary->parameters; i++) {
			write_element(out, "<th scope=\"row\" data-label=\"",
				      cell_text(headings, i), "\">");
			write_element(out, "", cell_text(cells, i), "</th>");
		}
		for (size_t i = summary->parameters; i < json_array_size(cells); i++)
			write_measurement(out, cell_text(headings, i), cell_text(cells, i));
		fputs("</tr>\n", out);
	}
	fputs("</tbody>\n</table>\n", out);
}

void sweep_page_write_summary(FILE *out, const char *folder, const struct sweep_summary *summary)
{
	write_comments(out, folder, SWEEP_COMMAND_COMMENT, "<p><code>", sweep_page_write_text,
		       "</code></p>\n");
	write_setup(out, folder);
	if (json_array_size(summary->rows))
		write_table(out, summary);
	fputs("<p class=\"legend\">", out);
	write_sentences(out, summary->legend);
	write_sentences(out, summary->details);
	fputs("</p>\n", out);
	write_comments(out, folder, SWEEP_NOTE_COMMENT, "<p><strong>Note:</strong> ",
		       sweep_page_write_prose, "</p>\n");
}
