/* See blocked_tasks.h. */
#include "sim/cli/print/blocked_tasks.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_read.h"
#include "sim/base/text_buffer.h"
#include "sim/external/tasks.h"
#include "sim/results/files.h"

enum { STACK_LINES_MAX = 24 };

/* Returns 2 if n2 is most likely to be stuck, and 0 if the verdict suggests no node. */
static unsigned long suspected_node(const char *folder)
{
	char *path = text_printf("%s/verdict.json", folder);
	json_t *verdict = json_load_file(path, 0, NULL);
	const char *name = json_get_text_or(json_object_get(verdict, "story"), "suspect", "");
	const unsigned long node = name[0] == 'n' ? strtoul(name + 1, NULL, 10) : 0;

	json_decref(verdict);
	free(path);
	return node;
}

/* Returns whether the file has the stacks of any node. */
static bool print_stacks_of_node(FILE *out, const char *indent, FILE *file, unsigned long node)
{
	const size_t prefix = strlen(EXTERNAL_TASKS_HEADING);
	char *line = NULL;
	size_t capacity = 0;
	unsigned printed = 0;
	bool has_stacks = false, selected = false;

	while (printed <= STACK_LINES_MAX && getline(&line, &capacity, file) > 0) {
		if (strncmp(line, EXTERNAL_TASKS_HEADING, prefix) == 0) {
			selected = node ? strtoul(line + prefix, NULL, 10) == node : !has_stacks;
			has_stacks = true;
		}
		line[strcspn(line, "\n")] = '\0';
		if (!selected || !line[0])
			continue;
		fprintf(out, "%s%s%s\n", indent, printed ? "  " : "",
			printed < STACK_LINES_MAX ? line : "...");
		printed++;
	}
	free(line);
	return has_stacks;
}

void blocked_tasks_print(FILE *out, const char *indent, const char *folder)
{
	char *path = text_printf("%s/" INSPECT_FILE, folder);
	FILE *file = fopen(path, "re");

	if (file) {
		if (print_stacks_of_node(out, indent, file, suspected_node(folder)))
			fprintf(out, "%sstacks of all nodes: %s\n", indent, path);
		fclose(file);
	}
	free(path);
}
