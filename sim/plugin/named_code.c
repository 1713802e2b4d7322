/* See named_code.h. */
#include "sim/plugin/named_code.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"

static enum named_code allowed;
static struct skipped_code *skipped;
static size_t skipped_count;

void named_code_allow(enum named_code level)
{
	allowed = level;
}

bool named_code_allows(enum named_code level)
{
	return level <= allowed;
}

bool named_code_admit(enum named_code level, struct skipped_code code)
{
	if (named_code_allows(level))
		return true;
	for (size_t i = 0; i < skipped_count; i++)
		if (!strcmp(skipped[i].name, code.name))
			return false;
	skipped = array_reserve(skipped, skipped_count, 1, sizeof(*skipped));
	skipped[skipped_count++] = (struct skipped_code){code.option, copy_text(code.name),
							 code.directory ? copy_text(code.directory)
									: NULL};
	return false;
}

const struct skipped_code *named_code_skipped(size_t index)
{
	return index < skipped_count ? &skipped[index] : NULL;
}

void named_code_forget_skipped(void)
{
	for (size_t i = 0; i < skipped_count; i++) {
		free((char *)(uintptr_t)skipped[i].name);
		free((char *)(uintptr_t)skipped[i].directory);
	}
	free(skipped);
	skipped = NULL;
	skipped_count = 0;
}
