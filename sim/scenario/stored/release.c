/* See release.h. */
#include "sim/scenario/stored/release.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/types.h"

#define NUMBER "[0-9]?([0-9])?([0-9])"

unsigned release_number(const char *text)
{
	char *rest;

	if (!text || fnmatch("[1-9]?([0-9])." NUMBER "?(." NUMBER ")", text, FNM_EXTMATCH) != 0)
		return 0;
	const unsigned major = (unsigned)strtoul(text, &rest, 10);

	return RELEASE(major, (unsigned)strtoul(rest + 1, NULL, 10));
}

unsigned release_current(void)
{
	return release_number(ORDEAL_RELEASE);
}

unsigned release_of_tree(const struct node *root)
{
	const struct node *named = tree_find(root, "release");

	return release_number(named ? named->text : NULL);
}

const char *release_text(unsigned number, char text[RELEASE_TEXT_MAX])
{
	snprintf(text, RELEASE_TEXT_MAX, "%u.%u.0", number / RELEASE(1, 0), number % RELEASE(1, 0));
	return text;
}

const char *read_release(const struct key *key, const char *text, void *base)
{
	const unsigned number = release_number(text);

	if (!number)
		return "is not a release";
	if (number > release_current())
		return "is newer than this Ordeal, which does not know its defaults";
	assert(key->width == sizeof(number));
	memcpy((char *)base + key->offset, &number, sizeof(number));
	return NULL;
}

void emit_release(const struct writing *to, struct text *out)
{
	const unsigned number = to->scenario->emitted_release;
	char text[RELEASE_TEXT_MAX];

	if (!to->scenario->omits_release)
		text_add(out, "%s", number ? release_text(number, text) : ORDEAL_RELEASE);
}
