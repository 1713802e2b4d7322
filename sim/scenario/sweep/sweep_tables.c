/* See sweep_tables.h. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* It must precede sim/gnu.h, whose names it also uses. */

#include "sim/scenario/sweep/sweep_tables.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/input.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/tables/matrix.h"

/* Leaves room for escapes, and for the rest of the saved scenario. */
enum { EMBEDDED_BYTES_MAX = FILE_MAX / 2 };

/* Returns true if YAML can hold `text`, which is false for most control characters. */
static bool survives_saving(const char *text)
{
	struct complaints complaints = {0};
	struct text yaml = {0};

	text_add(&yaml, "file: ");
	tree_write_text(text, &yaml);
	struct node *root = tree_read(yaml.bytes, yaml.size, &complaints);
	const bool survives = root && !complaints.count;

	tree_free(root);
	free(yaml.bytes);
	return survives;
}

static void add_contents(struct sweep *sweep, const struct node *path, const char *name,
			 const struct input *input)
{
	struct text decoded = text_replace_invalid(input->text, input->size, TEXT_REPLACEMENT);
	char *text = text_printf("%s\n%s", name, decoded.bytes);
	struct node *entry = tree_append(sweep->tables, tree_new(NODE_TEXT, path->text, path));

	sweep->table_bytes += decoded.size;
	if (sweep->table_bytes > EMBEDDED_BYTES_MAX || strlen(input->text) < input->size ||
	    !survives_saving(text)) {
		free(text);
		text = text_printf("%016" PRIx64, XXH3_64bits(input->text, input->size));
	}
	entry->value = tree_new(NODE_TEXT, text, path);
	free(decoded.bytes);
	free(text);
}

void sweep_tables_add(struct sweep *sweep, struct node *name)
{
	if (rtt_file_contents(name))
		return;
	char *path = csv_file_path(name, sweep->path), *absolute = realpath(path, NULL);
	const char *slash = strrchr(path, '/');
	struct input input;

	if (absolute) {
		free(name->text);
		name->text = absolute;
	}
	if (absolute && input_read(absolute, TABLE_MATRIX_FILE_MAX, &input)) {
		add_contents(sweep, name, slash ? slash + 1 : path, &input);
		free(input.text);
	}
	free(path);
}

/* Returns a path's last entry: a table that is named many times may not fit that many times. */
static const struct node *find_table(const struct sweep *sweep, const char *path)
{
	const struct node *found = NULL;

	for (const struct node *entry = sweep->tables->first; entry; entry = entry->next)
		if (!strcmp(entry->text, path))
			found = entry->value;
	return found;
}

void sweep_tables_embed(const struct sweep *sweep, struct node *node)
{
	const struct node *table = node->kind == NODE_TEXT ? find_table(sweep, node->text) : NULL;

	if (table && rtt_file_contents(table)) {
		free(node->text);
		node->text = copy_text(table->text);
	}
	for (struct node *child = node->first; child; child = child->next)
		sweep_tables_embed(sweep, child->value ? child->value : child);
}

void sweep_tables_emit_digests(const struct sweep *sweep, struct text *out)
{
	for (const struct node *entry = sweep->tables->first; entry; entry = entry->next)
		if (!rtt_file_contents(entry->value))
			text_add(out, "# Digest of a table: %s\n", entry->value->text);
}
