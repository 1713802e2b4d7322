/* See plain_options.h. */
#include "sim/scenario/ignored/plain_options.h"

#include <string.h>

#include "protocols/registry.h"
#include "sim/scenario/yaml/tree_edit.h"

static bool contains_all(const struct node *options, const struct node *plain)
{
	for (const struct node *key = plain->first; key; key = key->next) {
		const struct node *stated = tree_find(options, key->text);

		if (!stated || !tree_equal(stated, key->value))
			return false;
	}
	return true;
}

bool plain_options_include(const struct node *options, const char *name)
{
	bool found = false;

	for (const struct protocol *const *each = protocols; *each && !found; each++) {
		const char *text = (*each)->plain_options;
		struct node *plain = text ? tree_read(text, strlen(text), &(struct complaints){0})
					  : NULL;

		found = plain && tree_find(plain, name) && contains_all(options, plain);
		tree_free(plain);
	}
	return found;
}
