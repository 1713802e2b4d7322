/* `nemesis:`, a list of {every: exponential(mean=6s), choose: {crash: 3, pause: 1}, ...}. */
#include "sim/scenario/types.h"

#include <stdlib.h>
#include <string.h>

/* ---- Kinds and their weights ----------------------------------------------------------------- */

/* A kind that would never be drawn looks as if it were. */
static bool may_be_drawn(struct reading *reading, const struct node *entry, unsigned kind,
			 const struct nemesis *nemesis)
{
	const struct scenario *scenario = reading->scenario;
	const struct protocol *protocol = root_group(scenario)->protocol;
	const struct fault fault = {.kind = (enum fault_number)kind};
	const char *beyond = NULL;

	if (!protocol)
		return true;
	for (unsigned g = 0; g < scenario->group_count && !nemesis->beyond_model && !beyond; g++) {
		const struct cluster_group *group = &scenario->groups[g];

		if (!group->protocol ||
		    (group != group_for_fault(scenario, &fault) && !fault_between(fault.kind)))
			continue;
		protocol = group->protocol;
		beyond = group_excludes(scenario, group, &fault);
	}
	if (fault_kinds[kind].datagrams && regression_drops_reordering(reading, entry))
		return true; /* A nemesis never injects such a fault into a connection. */
	if (fault_kinds[kind].datagrams && scenario->connections) {
		refuse(reading, entry, "the %s fault requires network.mode: datagram",
		       fault_kinds[kind].name);
		return false;
	}
	if (beyond && regression_has_recorded(reading, entry))
		return true; /* The fault model is newer than the finding. The nemesis obeys it. */
	if (beyond)
		refuse(reading, entry,
		       "choose: the fault model of %s excludes %s, so this fault would never be "
		       "injected; remove it or set beyond_model: true",
		       protocol->name, beyond);
	return !beyond;
}

bool read_kinds(struct reading *reading, const struct key *key, const struct node *map, void *base)
{
	static const char accepted[] =
		"a mapping of fault kinds to weights, such as {crash: 3, pause: 1}";
	struct nemesis *nemesis = base;
	const char *names[FAULT_KINDS];

	if (!expect_like(reading, key->name, map, NODE_MAP, accepted))
		return false;
	if (!map->count)
		refuse(reading, map, "choose: the mapping is empty; accepted: %s", accepted);
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		names[i] = fault_kinds[i].name;
	for (const struct node *entry = map->first; entry; entry = entry->next) {
		unsigned kind = 0;

		while (kind < FAULT_KINDS && strcmp(names[kind], entry->text) != 0)
			kind++;
		if (kind == FAULT_KINDS) {
			refuse_name(reading, "fault kind", entry, names, FAULT_KINDS);
			continue;
		}
		struct key weight = key_of_part(key, names[kind], sizeof(uint32_t));

		if (may_be_drawn(reading, entry, kind, nemesis) && entry->value)
			read_key(reading, &weight, entry->value, &nemesis->weight[kind]);
	}
	return true;
}

void emit_kinds(const struct writing *to, struct text *out)
{
	const struct nemesis *nemesis = to->base;

	for (unsigned i = 0; i < FAULT_KINDS; i++)
		if (nemesis->weight[i])
			text_add(out, "%s%s: %u", out->size ? ", " : "{", fault_kinds[i].name,
				 nemesis->weight[i]);
	text_add(out, out->size ? "}" : "");
}

/* ---- Whom, and when -------------------------------------------------------------------------- */

bool read_hit(struct reading *reading, const struct key *key, const struct node *node, void *base)
{
	struct target *target = (struct target *)((char *)base + key->offset);
	struct fault hits = {.part_count = 1};
	bool read = read_target(reading, node, &hits.part[0]) &&
		    sound_parts(reading, node, &hits, FAULT_ON_PROCESSES);

	*target = read ? hits.part[0] : (struct target){0};
	return read;
}

void emit_hit(const struct writing *to, struct text *out)
{
	const struct target *target = (const void *)((const char *)to->base + to->key->offset);

	if (target->count)
		write_target(to->scenario, target, out);
}

static void check_between(struct reading *reading, const struct node *node,
			  const struct nemesis *nemesis)
{
	const struct scenario *scenario = reading->scenario;
	nanoseconds heal = scenario->heal ? scenario->heal : scenario->duration;
	struct text accepted = {0};

	if (!node || !heal || nemesis->between[1] <= heal)
		return;
	write_duration(heal, &accepted);
	refuse(reading, node, "between: \"%s\" extends past %s at %s; accepted: an earlier range",
	       node->text, heal != scenario->duration ? "the heal" : "the end of the run",
	       accepted.bytes);
	free(accepted.bytes);
}

/* A pattern chooses its own targets, and ends its own faults. */
static void check_pattern(struct reading *reading, const struct node *map,
			  const struct nemesis *nemesis)
{
	const struct {
		const char *key;
		bool used;
	} excluded[] = {{"target", nemesis->target.count != 0},
			{"until", nemesis->until.kind != TRIGGER_NONE},
			{"burst", nemesis->burst > 1},
			{"repeat", nemesis->repeat != 0},
			{"direction", nemesis->direction != DIRECTION_RANDOM},
			{"shapes", nemesis->shapes != SHAPES_TARGET}};

	for (size_t i = 0; nemesis->pattern && i < sizeof(excluded) / sizeof(excluded[0]); i++)
		if (excluded[i].used)
			refuse(reading, tree_key(map, excluded[i].key),
			       "\"%s\" cannot be combined with \"pattern\"; remove one of them, or "
			       "use two nemeses",
			       excluded[i].key);
}

bool read_nemeses(struct reading *reading, const struct key *key, const struct node *list,
		  void *base)
{
	struct scenario *scenario = base;

	if (!expect_few(reading, key->name, list, NODE_LIST, NEMESES_MAX))
		return false;
	for (const struct node *item = list->first; item; item = item->next) {
		struct nemesis *nemesis = &scenario->nemeses[scenario->nemesis_count++];

		if (!expect_section(reading, "nemesis", item, IN_NEMESIS))
			continue;
		read_section(reading, IN_NEMESIS, item, item, nemesis);
		check_between(reading, tree_find(item, "between"), nemesis);
		check_pattern(reading, item, nemesis);
	}
	return true;
}

void emit_nemeses(const struct writing *to, struct text *out)
{
	for (unsigned i = 0; i < to->scenario->nemesis_count; i++)
		emit_item(to, &to->scenario->nemeses[i], out);
}
