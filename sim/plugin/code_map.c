/*
 * See code_map.h. The disassembly has these lines, in the order of the code:
 *
 *     00000000000017cd <on_request>:
 *     /home/me/protocol.c:124 (discriminator 1)
 *         17e1:	call   1140 <__sanitizer_cov_trace_pc@plt>
 *
 * A block reaches from its probe to the next branch. The first block also owns the prologue.
 */
#include "sim/plugin/code_map.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/tool.h"

struct parser {
	struct code_map *map;
	struct code_line current;  /* `probe` is 0 outside a block. */
	struct code_line opening;  /* The line of the function's first instruction. */
	const char *reported_file; /* The file of the latest location. */
	bool entered;              /* The function has had a probe. */
	bool after_probe;          /* The previous instruction was a probe. */
};

static bool starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* `instruction` is the text after the address, on x86-64 or AArch64. */
static bool is_probe(const char *instruction)
{
	const char *target = strstr(instruction, "<" COVERAGE_PROBE_NAME);

	return target &&
	       (starts_with(instruction, "bl\t") ||
		memmem(instruction, (size_t)(target - instruction), "call", strlen("call")));
}

static bool is_branch(const char *instruction)
{
	static const char *const prefixes[] = {"j",    "ret", "notrack ", "bnd ", "b\t", "b.",
					       "br\t", "cbz", "cbnz",     "tbz",  "tbnz"};

	for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
		if (starts_with(instruction, prefixes[i]))
			return true;
	return false;
}

static void add_line(struct parser *parser, struct code_line line)
{
	struct code_map *map = parser->map;
	const struct code_line *last = map->count ? &map->lines[map->count - 1] : NULL;

	if (!line.file || !line.line ||
	    (last && last->probe == line.probe && last->line == line.line &&
	     last->file == line.file))
		return;
	map->lines = array_reserve(map->lines, map->count, 1, sizeof(*map->lines));
	map->lines[map->count++] = line;
}

static void parse_instruction(struct parser *parser, uint64_t address, const char *instruction)
{
	const char *corrected = line_table_file(&parser->map->corrections, address);

	parser->current.file = corrected ? corrected : parser->reported_file;
	if (address == parser->current.function_address)
		parser->opening = parser->current;
	if (parser->after_probe) {
		parser->current.probe = parser->opening.probe = address;
		parser->opening.starts_function = true;
		if (!parser->entered)
			add_line(parser, parser->opening);
		parser->entered = true;
	}
	parser->after_probe = is_probe(instruction);
	parser->map->probes += parser->after_probe;
	if (parser->current.probe && !parser->after_probe)
		add_line(parser, parser->current);
	if (is_branch(instruction))
		parser->current.probe = 0;
}

/* Parses "FILE:LINE", which a note in parentheses may follow. */
static void parse_location(struct parser *parser, char *text)
{
	char *colon = strrchr(text, ':'), *end;

	if (!colon || colon[1] < '0' || colon[1] > '9')
		return;
	unsigned long line = strtoul(colon + 1, &end, 10);

	if (*end && !starts_with(end, " (discriminator"))
		return;
	*colon = '\0';
	parser->current.line = (unsigned)line;
	parser->reported_file = text;
}

static void parse_line(struct parser *parser, char *text)
{
	char *end;
	uint64_t address = strtoull(text, &end, 16);
	size_t length = strlen(end);

	if (end > text && starts_with(end, ":\t")) {
		parse_instruction(parser, address, end + strlen(":\t"));
	} else if (end > text && starts_with(end, " <") && !strcmp(end + length - 2, ">:")) {
		end[length - 2] = '\0';
		parser->current.function = end + strlen(" <");
		parser->current.function_address = address;
		parser->current.probe = 0;
		parser->entered = parser->after_probe = false;
	} else {
		parse_location(parser, text);
	}
}

static void parse_disassembly(struct code_map *map)
{
	struct parser parser = {.map = map};
	char *rest = NULL;

	for (char *line = strtok_r(map->text, "\n", &rest); line;
	     line = strtok_r(NULL, "\n", &rest))
		parse_line(&parser, line);
}

void code_map_parse(struct code_map *map, char *disassembly)
{
	*map = (struct code_map){.text = disassembly};
	parse_disassembly(map);
}

bool code_map_read(struct code_map *map, const char *path)
{
	*map = (struct code_map){
		.text = tool_output((const char *const[]){"objdump", "-d", "-l",
							  "--no-show-raw-insn", "--", path, NULL})};
	if (!map->text)
		return false;
	line_table_read(&map->corrections, path);
	parse_disassembly(map);
	return true;
}

void code_map_free(struct code_map *map)
{
	free(map->lines);
	free(map->text);
	line_table_free(&map->corrections);
	*map = (struct code_map){0};
}
