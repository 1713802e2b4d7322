/* Validates the `regression` section, and reads its lists. */
#include <string.h>

#include "sim/scenario/setting.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"

bool regression_read_mapping(struct reading *reading, const struct key *key,
			     const struct node *node, void *base)
{
	struct text flow = {0};

	if (!expect_kind(reading, key->name, node, NODE_MAP))
		return false;
	tree_write(node, &flow);
	memcpy((char *)base + key->offset, &flow.bytes, sizeof(flow.bytes));
	return true;
}

void regression_emit_mapping(const struct writing *to, struct text *out)
{
	const char *flow;

	memcpy(&flow, (const char *)to->base + to->key->offset, sizeof(flow));
	text_add(out, "%s", flow ? flow : "");
}

bool regression_has_recorded(const struct reading *reading, const struct node *node)
{
	return regression_is_finding(&reading->scenario->regression) &&
	       node->line < FIRST_ORIGIN_LINE;
}

bool regression_drops_reordering(struct reading *reading, const struct node *node)
{
	const struct protocol *ordered = scenario_ordered_protocol(reading->scenario);
	struct regression *regression = &reading->scenario->regression;

	if (!ordered || !regression_has_recorded(reading, node))
		return false;
	if (!regression->lost_reordering)
		warn_of(reading, node,
			"the fault model of %s now excludes reordering, so the finding runs "
			"without it",
			ordered->name);
	regression->lost_reordering = true;
	return true;
}

bool regression_resembles(const struct regression *regression, const struct protocol *protocol)
{
	const char *list = regression->names[NAMED_MESSAGE];
	unsigned count = 0, listed = 0;

	if (!list)
		return false;
	for (; protocol->messages && protocol->messages[count].name; count++)
		listed += strstr(list, protocol->messages[count].name) != NULL;
	return count ? 2 * listed >= count : !list[0];
}

int regression_name_length(const char *name)
{
	int length = 0;

	while (length < REGRESSION_NAME_MAX && name[length] >= ' ' && name[length] <= '~' &&
	       !strchr(",;", name[length]))
		length++;
	return length;
}

unsigned regression_position(const char *list, const char *name, uint64_t taken, unsigned limit)
{
	const int length = regression_name_length(name);

	for (unsigned position = 0; position < limit; position++) {
		list += strspn(list, " ");
		if (!(taken >> position & 1) && regression_name_length(list) == length &&
		    !strncmp(list, name, (size_t)length))
			return position;
		list += strcspn(list, ",;");
		if (*list++ != ',')
			break;
	}
	return limit;
}

const char *regression_current_name(const struct scenario *scenario, unsigned group,
				    enum trigger_kind kind, const char *name)
{
	const struct protocol *protocol = scenario->groups[group].protocol;
	const bool timer = kind == TRIGGER_TIMER;
	const char *list = scenario->regression.names[timer ? NAMED_TIMER : NAMED_MESSAGE];
	const char *current = name, *other;

	if (!list || (!timer && kind != TRIGGER_SENT && kind != TRIGGER_RECEIVED))
		return name;
	while (group-- > 0)
		list = strchr(list, ';') ? strchr(list, ';') + 1 : "";
	for (unsigned type = 0; *name && (other = trigger_type_name(protocol, kind, type));
	     type++) {
		if (!strcmp(other, name))
			return name;
		if (regression_position(list, name, 0, CHOICE_TYPES) == type &&
		    regression_position(list, other, 0, CHOICE_TYPES) == CHOICE_TYPES)
			current = other;
	}
	return current;
}

unsigned regression_checker(const struct regression *regression)
{
	const char *name = regression->finding ? strchr(regression->finding, '/') : NULL;
	const char *end = name ? strchr(++name, '/') : NULL;

	return end && end[1] ? judge_named(name, (size_t)(end - name)) : JUDGES;
}

void check_regression(struct reading *reading, const struct node *root)
{
	const struct regression *regression = &reading->scenario->regression;
	const struct node *set = tree_find(tree_find(root, "regression"), "set");
	char error[SETTING_ERROR_MAX];

	for (const struct node *entry = set ? set->first : NULL; entry; entry = entry->next)
		if (!setting_check_path(entry->text, error))
			refuse(reading, entry, "set: %s", error);
	if (regression->nearby_runs && regression_checker(regression) >= JUDGES)
		refuse(reading, place_in(root, "regression", "finding"),
		       "finding: nearby runs need the ID of a violation of an existing checker; "
		       "accepted: PROTOCOL/CHECKER/RULE, such as raft/vote-once/double-vote");
}
