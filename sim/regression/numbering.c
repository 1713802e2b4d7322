/* See numbering.h. In a list, ", " separates the names, and "; " the groups. */
#include "sim/regression/numbering.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/scenario/reader.h"
#include "sim/world/world.h"

static unsigned type_limit(enum named_choice table)
{
	return table == NAMED_MESSAGE ? MESSAGE_TYPES_MAX : CHOICE_TYPES;
}

/* Returns NULL beyond the protocol's last type. */
static const char *type_name(const struct cluster_group *group, enum named_choice table,
			     unsigned type)
{
	static const enum trigger_kind kinds[NAMED_CHOICES] = {TRIGGER_SENT, TRIGGER_TIMER,
							       TRIGGER_BUGGIFY};

	return type < type_limit(table) ? trigger_type_name(group->protocol, kinds[table], type)
					: NULL;
}

static bool uses_buggify(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind == FAULT_BUGGIFY)
			return true;
	return scenario->buggify || scenario->nemesis_count;
}

void numbering_record(struct scenario *scenario)
{
	for (enum named_choice table = 0; table < NAMED_CHOICES && !scenario->traits.black_box;
	     table++) {
		char **list = &scenario->regression.names[table];
		struct text text = {0};

		if ((*list && **list) || (table == NAMED_BUGGIFY && !uses_buggify(scenario)))
			continue;
		for (unsigned g = 0; g < scenario->group_count; g++) {
			const char *name;

			text_add(&text, "%s", g ? "; " : "");
			for (unsigned i = 0; (name = type_name(&scenario->groups[g], table, i));
			     i++)
				text_add(&text, "%s%.*s", i ? ", " : "",
					 regression_name_length(name), name);
		}
		free(*list);
		*list = text.bytes;
	}
}

/* Unlisted names get the free numbers in order, so a renamed type also keeps its choices. Returns
 * true if a number differs from the current one. */
static bool restore_table(const struct cluster_group *group, enum named_choice table,
			  const char *list, uint8_t numbers[CHOICE_TYPES])
{
	const unsigned limit = type_limit(table);
	uint64_t taken = 0;
	bool differs = false;

	for (unsigned type = 0; type < CHOICE_TYPES; type++) {
		const char *name = type_name(group, table, type);

		numbers[type] = (uint8_t)(name ? regression_position(list, name, taken, limit)
					       : type);
		if (name && numbers[type] < limit)
			taken |= UINT64_C(1) << numbers[type];
	}
	for (unsigned type = 0; type_name(group, table, type); type++) {
		if (numbers[type] == limit)
			numbers[type] = (uint8_t)lowest_bit(~taken);
		assert(numbers[type] < limit);
		taken |= UINT64_C(1) << numbers[type];
		differs |= numbers[type] != type;
	}
	return differs;
}

struct choice_numbering *numbering_restore(const struct scenario *scenario)
{
	char *const *names = scenario->regression.names;
	bool recorded = false, differs = false;

	for (enum named_choice table = 0; table < NAMED_CHOICES; table++)
		recorded |= names[table] && *names[table];
	if (!recorded)
		return NULL;
	struct choice_numbering *numbering = array_new(1, sizeof(*numbering));

	for (enum named_choice table = 0; table < NAMED_CHOICES; table++) {
		const char *list = names[table] ? names[table] : "";
		uint8_t numbers[CHOICE_TYPES];

		for (unsigned g = 0, node = 0; g < scenario->group_count; g++) {
			differs |= restore_table(&scenario->groups[g], table, list, numbers);
			for (unsigned i = 0; i < scenario->groups[g].nodes; i++)
				memcpy(numbering->number[table][node++], numbers, sizeof(numbers));
			list += strcspn(list, ";");
			list += *list == ';';
		}
	}
	if (differs)
		return numbering;
	free(numbering);
	return NULL;
}
