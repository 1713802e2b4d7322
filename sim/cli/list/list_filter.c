/* The filter of `ordeal list KIND WORD...`. */
#include "sim/cli/list/list_tables.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/text_filter.h"
#include "sim/scenario/spelling.h"

struct list_query {
	char *const *words;
	size_t count;
	bool in_descriptions;
};

/* Returns whether a word of `text` is a name of the protocol. */
static bool mentions_protocol(const char *text, const struct protocol *protocol)
{
	char word[TEXT_COLUMNS];

	for (size_t length; *text; text += length + (text[length] != '\0')) {
		length = strcspn(text, " ./-,");
		snprintf(word, sizeof(word), "%.*s", (int)length, text);
		if (spelling_find_protocol(word) == protocol)
			return true;
	}
	return false;
}

/* A protocol matches under any of its names. Other text matches at the start of a word. */
static bool mentions(const char *text, const char *word)
{
	const struct protocol *protocol = spelling_find_protocol(word);

	if (protocol)
		return spelling_find_protocol(text) == protocol ||
		       mentions_protocol(text, protocol);
	for (const char *at = text; *at && (at = strcasestr(at, word)); at++)
		if (at == text || !isalnum((unsigned char)at[-1]))
			return true;
	return false;
}

static bool selects_row(const void *context, const char *section, const char *name,
			const char *description)
{
	const struct list_query *query = context;
	char full_name[2 * TEXT_COLUMNS];

	snprintf(full_name, sizeof(full_name), "%s%s%s", section, *section ? "." : "", name);
	for (size_t i = 0; i < query->count; i++)
		if (!mentions(section, query->words[i]) && !mentions(full_name, query->words[i]) &&
		    !(query->in_descriptions && description &&
		      mentions(description, query->words[i])))
			return false;
	return true;
}

bool list_filtered(void (*list)(enum text_format), char *const *words, size_t count)
{
	struct list_query query = {words, count, false};
	struct text_filter filter = {selects_row, &query, 0};

	for (unsigned pass = 0; pass < 2 && !filter.rows; pass++) {
		query.in_descriptions = pass == 1;
		text_filter_set(&filter);
		list(TEXT_BRIEF);
	}
	text_filter_set(NULL);
	return filter.rows != 0;
}
