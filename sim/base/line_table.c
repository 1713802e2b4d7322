/*
 * See line_table.h. These lines of the dump matter; tabs separate the columns of the tables:
 *
 *     DWARF Version:  5
 *     The Directory Table (offset 0x22, lines 5, columns 1):
 *       1  (indirect line string, offset: 0x2b): /usr/include/sim
 *     The File Name Table (offset 0x3c, lines 8, columns 2):
 *       1  1  (indirect line string, offset: 0x92): ordeal.h
 *     [0x00000066]  Extended opcode 2: set Address to 0x1269
 *     [0x00000077]  Special opcode 230: advance Address by 16 to 0x1279 and Line by 1 to 980
 *     [0x0000008a]  Set File Name to entry 2 in the File Name Table
 */
#include "sim/base/line_table.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/base/tool.h"

struct parser {
	struct line_table *table;
	enum { OUTSIDE, IN_HEADER, IN_DIRECTORIES, IN_FILES, IN_STATEMENTS } section;
	const char **directories; /* Of the current unit. Entry 0 is the compiler's directory. */
	size_t directory_count;
	const char *name; /* Of file 1; NULL until it is known. */
	size_t directory; /* Of file 1. */
	enum { BEFORE_SEQUENCE, IN_FIRST_FILE, FILE_CHANGED, AFTER_FIRST_FILE } phase;
	uint64_t begin, address;
};

/* Returns the last column of a table's row, without the description of its form. */
static const char *last_column(const char *row)
{
	const char *column = strrchr(row, '\t') + 1, *name = strstr(column, "): ");

	return *column == '(' && name ? name + strlen("): ") : column;
}

static void parse_row(struct parser *parser, const char *row)
{
	char *end;
	unsigned long entry = strtoul(row, &end, 10);

	if (end == row || *end != '\t')
		return;
	if (parser->section == IN_DIRECTORIES) {
		parser->directories = array_reserve(parser->directories, parser->directory_count, 1,
						    sizeof(*parser->directories));
		parser->directories[parser->directory_count++] = last_column(row);
	} else if (entry == 1) {
		parser->directory = strtoul(end, NULL, 10);
		parser->name = last_column(row);
	}
}

static void add_range(struct parser *parser)
{
	struct line_table *table = parser->table;

	if (!parser->name || parser->directory >= parser->directory_count ||
	    parser->begin >= parser->address)
		return;
	const char *directory = *parser->name == '/' ? "" : parser->directories[parser->directory];
	const char *root = parser->directory && *directory && *directory != '/'
				   ? parser->directories[0]
				   : "";

	char *file = text_printf("%s%s%s%s%s", root, *root ? "/" : "", directory,
				 *directory ? "/" : "", parser->name);

	table->ranges = array_reserve(table->ranges, table->count, 1, sizeof(*table->ranges));
	table->ranges[table->count++] = (struct line_range){parser->begin, parser->address, file};
}

/* The first file's range ends at the first row after a change of the file, or with the sequence. */
static void parse_statement(struct parser *parser, const char *text)
{
	const char *target = strstr(text, " to 0x");
	const bool ends = strstr(text, "End of Sequence");
	const bool adds_row = ends || strstr(text, "Special opcode") || strstr(text, "Copy");

	if (target)
		parser->address = strtoull(target + strlen(" to "), NULL, 16);
	if (strstr(text, "Set File Name") && parser->phase != AFTER_FIRST_FILE)
		parser->phase = parser->phase == BEFORE_SEQUENCE ? AFTER_FIRST_FILE : FILE_CHANGED;
	if (adds_row && parser->phase == BEFORE_SEQUENCE) {
		parser->begin = parser->address;
		parser->phase = IN_FIRST_FILE;
	}
	if ((adds_row && parser->phase == FILE_CHANGED) ||
	    (ends && parser->phase == IN_FIRST_FILE)) {
		add_range(parser);
		parser->phase = AFTER_FIRST_FILE;
	}
	if (ends)
		parser->phase = BEFORE_SEQUENCE;
}

static void parse_line(struct parser *parser, const char *line)
{
	const char *version = strstr(line, "DWARF Version:");

	if (version) {
		bool affected = strtoul(version + strlen("DWARF Version:"), NULL, 10) >= 5;

		parser->section = affected ? IN_HEADER : OUTSIDE;
		parser->directory_count = 0;
		parser->name = NULL;
		parser->phase = BEFORE_SEQUENCE;
	} else if (parser->section == IN_STATEMENTS) {
		parse_statement(parser, line);
	} else if (parser->section == IN_HEADER && strstr(line, "The Directory Table")) {
		parser->section = IN_DIRECTORIES;
	} else if (parser->section == IN_DIRECTORIES && strstr(line, "The File Name Table")) {
		parser->section = IN_FILES;
	} else if (parser->section == IN_FILES && strstr(line, "Line Number Statements")) {
		parser->section = IN_STATEMENTS;
	} else if (parser->section == IN_DIRECTORIES || parser->section == IN_FILES) {
		parse_row(parser, line);
	}
}

void line_table_read(struct line_table *table, const char *path)
{
	char *dump = tool_output((const char *const[]){"env", "LC_ALL=C", "objdump",
						       "--dwarf=rawline", "--", path, NULL});
	struct parser parser = {.table = table};
	char *rest = NULL;

	*table = (struct line_table){0};
	if (!dump)
		return;
	for (char *line = strtok_r(dump, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		parse_line(&parser, line);
	free(parser.directories);
	free(dump);
}

const char *line_table_file(const struct line_table *table, uint64_t address)
{
	for (size_t i = 0; i < table->count; i++)
		if (address >= table->ranges[i].begin && address < table->ranges[i].end)
			return table->ranges[i].file;
	return NULL;
}

void line_table_free(struct line_table *table)
{
	for (size_t i = 0; i < table->count; i++)
		free(table->ranges[i].file);
	free(table->ranges);
	*table = (struct line_table){0};
}
