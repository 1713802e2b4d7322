/* Derives the options of the base from those of the new version. */
#include "sim/world/versions/versions.h"

#include <string.h>

#include "sim/base/compare.h"

static size_t size_of(const struct option *option)
{
	return option->kind == OPT_FLAG    ? sizeof(uint8_t)
	       : option->kind == OPT_RANGE ? 2 * sizeof(int64_t)
					   : sizeof(int64_t);
}

/* Returns false if the base lacks the choice. A renamed choice has kept its position. */
static bool convert_choice(const struct option *from, const struct option *to, int64_t *value)
{
	int64_t count = 0;

	for (; to->choices[count]; count++)
		if (!strcmp(to->choices[count], from->choices[*value])) {
			*value = count;
			return true;
		}
	for (const char *const *name = from->choices; *value < count && *name; name++)
		if (!strcmp(*name, to->choices[*value]))
			return false;
	return *value < count;
}

static void convert(const struct option *from, const char *options, const struct option *to,
		    char *base)
{
	int64_t value[2] = {0};

	assert(from->kind == to->kind);
	memcpy(value, options + from->offset, size_of(from));
	if (to->kind == OPT_CHOICE && !convert_choice(from, to, value))
		return;
	for (unsigned i = 0; i < 2 && to->kind != OPT_CHOICE && to->kind != OPT_FLAG; i++)
		value[i] = greater(to->min, lesser(value[i], to->max));
	memcpy(base + to->offset, value, size_of(to));
}

void versions_base_options(const struct versions *versions, const void *options, void *base)
{
	const struct protocol *new = versions->code[VERSION_NEW],
			      *old = versions->code[VERSION_OLD];
	const char *values = options, *defaults = versions->defaults[VERSION_NEW];

	memcpy(base, versions->defaults[VERSION_OLD], old->options_size);
	for (unsigned row = 0; versions_row_name(new, LIST_OPTIONS, row); row++) {
		const struct option *option = &new->options[row];
		const unsigned own = versions->base_row[LIST_OPTIONS][row];

		if (own != NO_ROW && memcmp(values + option->offset, defaults + option->offset,
					    size_of(option)) != 0)
			convert(option, values, &old->options[own], base);
	}
}
