/* See objects.h. */
#include "tests/tree/objects.h"

#include "sim/base/tool.h"
#include "tests/tests.h"

void objects_visit_symbols(void (*visit)(const char *source, const char *name, char type))
{
	const char *command = getenv("ORDEAL"), *slash = command ? strrchr(command, '/') : NULL;
	char source[256], name[256], type;

	CU_ASSERT_FATAL(slash != NULL);
	const size_t folder_length = (size_t)(slash - command) + 1;
	/* One call reads all objects, because nm takes long to load its plug-ins. */
	char *output = tool_output((const char *const[]){
		"sh", "-c", "nm -PA $(cat \"${ORDEAL%/*}\"/objects.txt)", NULL});

	CU_ASSERT_FATAL(output != NULL);
	for (char *rest = output, *line; (line = strsep(&rest, "\n"));)
		if (strlen(line) > folder_length &&
		    sscanf(line + folder_length, "%255[^:]: %255s %c", source, name, &type) == 3) {
			source[strlen(source) - 1] = 'c';
			visit(source, name, type);
		}
	free(output);
}
