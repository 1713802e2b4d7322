/* See explain_manual.h. */
#include "sim/cli/commands/explain_manual.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/shipped.h"

enum { MANUAL_PAGE_MAX = 1 << 20 };

static const struct manual_source {
	const char *kind, *page;
	const char *section; /* The heading of the only section to read, or NULL. */
} manual_sources[] = {
	{"label of a summary", "reference/summaries.md", NULL}, /* It must be the first. */
	{"term", "glossary.md", NULL},
	{"verdict", "reference/verdicts.md", "## Verdicts"},
	{"declaration", "reference/plugin-protocol.md", NULL},
	{"declaration of an external node", "reference/wire-protocol.md", "## The hello reply"},
	{"observation", "reference/plugin-observations.md", NULL},
	{"member of a Python node", "reference/python-sdk.md", "## Node"},
};

struct manual_reader {
	manual_visitor *visit;
	void *context;
	const char *kind;
	struct text page; /* As in struct manual_entry. */
};

/* Replaces each link by its text, and joins the lines of each list item, in place. */
static void simplify_markdown(char *text)
{
	char *to = text;

	for (const char *at = text; *at;) {
		if (*at == '[' && strncmp(at + 1 + strcspn(at + 1, "[]"), "](", 2) == 0)
			at++;
		else if (strncmp(at, "](", 2) == 0 && strchr(at, ')'))
			at = strchr(at, ')') + 1;
		else if (strncmp(at, "\n  ", 3) == 0)
			at += 2;
		else
			*to++ = *at++;
	}
	*to = '\0';
}

/* Cuts "bool promises" or "void (*boot)(...)" down to the member's name. */
static char *declared_name(char *declaration)
{
	char *pointer = strstr(declaration, "(*");
	char *name = strchrnul(pointer ? pointer : declaration, ')');

	*name = '\0';
	while (name > declaration && !strchr(" *", name[-1]))
		name--;
	return name;
}

/* `names` is "`one`, `other` (a remark)" or "one, other". It is overwritten. */
static void visit_names(const struct manual_reader *reader, char *names, bool has_types,
			const char *text)
{
	struct manual_entry entry = {reader->kind, NULL, text, reader->page.bytes};
	const bool in_code_font = strchr(names, '`') != NULL;
	char *name;

	for (unsigned i = 0; (name = strsep(&names, in_code_font ? "`" : ",")); i++) {
		if (in_code_font && i % 2 == 0)
			continue;
		if (strstr(name, " = ")) /* The value of an enumerator. */
			*strstr(name, " = ") = '\0';
		entry.name = has_types ? declared_name(name) : name + strspn(name, " ");
		reader->visit(reader->context, &entry);
	}
}

/* Returns an allocated copy of the cell after the bar at `*row`, and moves to the next bar. */
static char *take_cell(const char **row)
{
	const char *bar = *row, *end = strstr(bar, " |");

	if (!end)
		return NULL;
	*row = end + 1;
	return text_printf("%.*s", end > bar + 2 ? (int)(end - bar - 2) : 0, bar + 2);
}

static void visit_row(const struct manual_reader *reader, const char *header, const char *row)
{
	const bool has_types = strstr(header, "| `struct ") == header;
	const char *first = row;
	char *names = take_cell(&first);
	struct text text = {0};

	for (char *cell; (cell = take_cell(&row)); free(cell)) {
		char *label = take_cell(&header);

		if (label && *label && *cell)
			text_add(&text, "%s%c%s: %s", text.size ? "\n" : "",
				 toupper((unsigned char)*label), label + 1, cell);
		free(label);
	}
	if (names && text.size)
		visit_names(reader, names, has_types, text.bytes);
	free(text.bytes);
	free(names);
}

static void link_to_heading(struct text *link, const char *page, const char *heading)
{
	link->size = 0;
	text_add(link, "%s#", page);
	for (const char *at = heading + strspn(heading, "# "); *at; at++)
		if (isalnum((unsigned char)*at) || strchr(" -_", *at))
			text_add(link, "%c", *at == ' ' ? '-' : tolower((unsigned char)*at));
}

static void visit_page(struct manual_reader *reader, const struct manual_source *source, char *text)
{
	const char *header = NULL; /* Of the current table. */
	bool selected = false;

	simplify_markdown(text);
	for (const char *line; (line = strsep(&text, "\n"));) {
		if (strncmp(line, "## ", 3) == 0)
			selected = !source->section || strcmp(line, source->section) == 0;
		if (*line != '|')
			header = NULL;
		if (!selected)
			continue;
		if (strncmp(line, "##", 2) == 0) {
			link_to_heading(&reader->page, source->page, line);
		} else if (strncmp(line, "- `", 3) == 0) {
			char *name = text_printf("%.*s", (int)strcspn(line + 3, "`(:"), line + 3);

			visit_names(reader, name, false, line + 2);
			free(name);
		} else if (header) {
			visit_row(reader, header, line);
		} else if (*line == '|') {
			header = line;
		}
	}
}

static void visit_sources(size_t first, size_t end, manual_visitor *visit, void *context)
{
	if (!shipped_data_dir())
		return;
	for (size_t i = first; i < end; i++) {
		const struct manual_source *source = &manual_sources[i];
		struct manual_reader reader = {visit, context, source->kind, {0}};
		char *path = text_printf("%s/sim/docs/%s", shipped_data_dir(), source->page);
		struct input input;

		if (input_read(path, MANUAL_PAGE_MAX, &input))
			visit_page(&reader, source, input.text);
		free(input.text);
		free(reader.page.bytes);
		free(path);
	}
}

void manual_visit_labels(manual_visitor *visit, void *context)
{
	visit_sources(0, 1, visit, context);
}

void manual_visit_entries(manual_visitor *visit, void *context)
{
	visit_sources(1, sizeof(manual_sources) / sizeof(manual_sources[0]), visit, context);
}
