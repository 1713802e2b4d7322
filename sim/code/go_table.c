/* Reads Go's pclntab. The offsets are those of `pcHeader`, `moduledata` and `_func` in its runtime.
 */
#include <string.h>

#include "sim/code/binary.h"

enum { HEADER_COUNT = 8, HEADER_TEXT = 24, HEADER_PARTS = 32, MODULE_TEXT = 176, ROW_BYTES = 8 };
enum { FUNCTION_NAME = 4, FUNCTION_FRAME = 16 };
enum { FUNCTION_FILES = 20, FUNCTION_LINES = 24, FUNCTION_UNIT = 32 };
/* The first word since Go 1.20. In 1.18 and 1.19, its lowest bit is clear. */
#define MAGIC UINT64_C(0x08010000fffffff1)

static uint64_t pointer_at(const struct binary *binary, struct span span, uint64_t offset)
{
	const struct binary_slot *slot = binary_slot(binary, span.address + offset);

	return slot ? slot->target : span_number(span, offset, 8);
}

struct go_table go_table_find(const struct binary *binary)
{
	static const char *const places[] = {".gopclntab", ".data.rel.ro.gopclntab",
					     ".data.rel.ro"};
	struct span header = {0}, module = binary_section(binary, ".go.module");
	struct go_table table;
	struct span *parts[] = {&table.names, &table.units, &table.files, &table.values,
				&table.functions};

	for (size_t i = 0; i < sizeof(places) / sizeof(*places) && !header.size; i++) {
		header = binary_section(binary, places[i]);
		while (header.size && (span_number(header, 0, 8) | 1) != MAGIC)
			header = span_from(header, 8);
	}
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++)
		*parts[i] = span_from(header, span_number(header, HEADER_PARTS + 8 * i, 8));
	table.text = module.size ? pointer_at(binary, module, MODULE_TEXT) /* Since Go 1.26. */
				 : pointer_at(binary, header, HEADER_TEXT);
	table.count = span_number(header, HEADER_COUNT, 8);
	if (!table.text || table.count >= table.functions.size / ROW_BYTES)
		table.count = 0;
	return table;
}

static uint64_t member(const struct go_table *table, uint64_t index, unsigned offset)
{
	return span_number(table->functions,
			   span_number(table->functions, index * ROW_BYTES + 4, 4) + offset, 4);
}

const char *go_table_function(const struct go_table *table, uint64_t index,
			      struct code_function *function)
{
	uint64_t start = span_number(table->functions, index * ROW_BYTES, 4);

	function->address = table->text + start;
	function->size = span_number(table->functions, (index + 1) * ROW_BYTES, 4) - start;
	return span_text(table->names, member(table, index, FUNCTION_NAME));
}

static uint64_t take_varint(struct span *rest)
{
	uint64_t value = 0;

	for (uint64_t shift = 0, byte = 0x80; byte & 0x80 && shift < 64; shift += 7) {
		byte = span_number(*rest, 0, 1);
		value |= (byte & 0x7f) << shift;
		*rest = span_from(*rest, 1);
	}
	return value;
}

/* A sequence has pairs: a zigzag-encoded change of the value, and the bytes for which it holds.
 * Returns the value at `*offset`, and lowers that to the last byte with the first value. */
static uint64_t read_sequence(const struct go_table *table, uint64_t sequence, uint64_t *offset)
{
	struct span rest = span_from(table->values, sequence);
	uint64_t value = UINT64_MAX, first = 0, wanted = *offset;

	for (uint64_t end = 0; rest.size && end <= wanted;) {
		uint64_t change = take_varint(&rest);

		value += change >> 1 ^ -(change & 1);
		first = end ? first : value;
		end += take_varint(&rest);
		if (value == first)
			*offset = end <= wanted ? end - 1 : wanted;
	}
	return value;
}

uint64_t go_table_index(const struct go_table *table, uint64_t address)
{
	uint64_t i = address < table->text ? table->count : 0;

	while (i < table->count &&
	       address - table->text >= span_number(table->functions, (i + 1) * ROW_BYTES, 4))
		i++;
	return i;
}

/* systemstack() has switched stacks, so only the frame pointer leads to its callers. */
bool go_table_frame(const struct go_table *table, uint64_t address, bool *has_frame)
{
	const uint64_t i = go_table_index(table, address);
	struct code_function function;
	const char *name = go_table_function(table, i, &function);
	uint64_t offset = address - function.address;

	*has_frame = read_sequence(table, member(table, i, FUNCTION_FRAME), &offset) ||
		     strcmp(name, "runtime.systemstack") == 0;
	return i < table->count;
}

const char *go_table_file(const struct go_table *table, uint64_t index)
{
	const uint64_t file = member(table, index, FUNCTION_UNIT) +
			      read_sequence(table, member(table, index, FUNCTION_FILES),
					    &(uint64_t){0});

	return span_text(table->files, span_number(table->units, 4 * file, 4));
}

/* Code that is inlined from another file gets the preceding line of the function's own file. */
const char *go_table_line(const struct go_table *table, uint64_t address, int *line)
{
	struct code_function function;
	const uint64_t i = go_table_index(table, address);

	if (i == table->count)
		return NULL;
	go_table_function(table, i, &function);
	uint64_t offset = address - function.address;

	read_sequence(table, member(table, i, FUNCTION_FILES), &offset);
	*line = (int)read_sequence(table, member(table, i, FUNCTION_LINES), &offset);
	return go_table_file(table, i);
}
