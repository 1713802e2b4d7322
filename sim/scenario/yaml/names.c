/* See names.h. */
#include "sim/scenario/yaml/names.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text_buffer.h"

/* The form in which names are compared. The caller frees it. */
static char *fold_name(const char *name)
{
	struct text folded = {0};

	text_append(&folded, "", 0);
	for (; *name && folded.size < SPELLING_MAX; name++)
		if (*name == '2' || *name == '3')
			text_add(&folded, "%s", *name == '2' ? "two" : "three");
		else if (!strchr("-_ ", *name))
			text_append(&folded, &(char){(char)tolower((unsigned char)*name)}, 1);
	return folded.bytes;
}

size_t spelling_find_name(const char *text, const char *const *names, size_t count)
{
	size_t found = count, matches = 0;

	for (size_t i = 0; i < count; i++)
		if (!strcmp(names[i], text))
			return i;
	char *wanted = fold_name(text);

	for (size_t i = 0; i < count; i++) {
		char *name = fold_name(names[i]);

		if (!strcmp(name, wanted)) {
			found = i;
			matches++;
		}
		free(name);
	}
	free(wanted);
	return matches == 1 ? found : count;
}
