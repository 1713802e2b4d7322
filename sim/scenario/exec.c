/* The key `exec` of a group: the command of an external program, which declares the protocol. */
#include "sim/scenario/exec.h"

#include <string.h>

#include "protocols/registry.h"
#include "sim/external/external.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"

/* One recording and one set of processes serve the whole run. */
static bool agrees_with_earlier_groups(struct reading *reading, const struct node *node,
				       const struct cluster_group *group)
{
	for (const struct cluster_group *other = reading->scenario->groups; other < group; other++)
		if (other->exec && strcmp(other->exec, group->exec) != 0) {
			refuse(reading, node,
			       "an earlier group runs another external program; accepted: one "
			       "command "
			       "for each scenario");
			return false;
		}
	return true;
}

bool read_exec(struct reading *reading, const struct key *key, const struct node *node, void *base)
{
	struct cluster_group *group = base;
	char why[EXTERNAL_WHY_MAX];

	if (!expect_kind(reading, key->name, node, NODE_TEXT))
		return false;
	const char *wrong = node->text[0] ? read_text(key, node->text, base) : "is empty";

	if (wrong) {
		refuse_value(reading, key, node, wrong);
		return false;
	}
	if (!agrees_with_earlier_groups(reading, node, group))
		return false;
	const struct protocol *protocol = external_protocol(group->exec,
							    reading->scenario->directory, why);

	if (!protocol)
		refuse(reading, node, "exec: %s", why);
	else if (option_defaults_are_valid(reading, protocol, node))
		group->protocol = protocol;
	return group->protocol != NULL;
}

void emit_exec(const struct writing *to, struct text *out)
{
	if (((const struct cluster_group *)to->base)->exec)
		write_text(to->key, to->base, out);
}

void exec_hide_names(struct cluster_group *group)
{
	static char anonymous[] = "own";

	if (group->is_server)
		return;
	if (group->exec)
		group->exec = anonymous;
	if (group->exec || registry_brought(group->protocol))
		group->plugin = anonymous; /* It is emitted in place of the protocol's name. */
}

bool exec_check_name(struct reading *reading, const struct node *node,
		     const struct cluster_group *group)
{
	char shown[QUOTE_MAX];

	if (!group->protocol || external_is_placeholder(group->protocol) ||
	    strcmp(group->protocol->name, node->text) == 0 ||
	    regression_has_recorded(reading, node))
		return true;
	refuse(reading, node, "protocol: %s declares \"%s\", not \"%s\"; remove one of the keys",
	       group->is_server ? "the section `server`" : "the program in `exec`",
	       group->protocol->name, quote(node->text, shown));
	return false;
}

bool exec_adopt_command(struct reading *reading, const struct node *node,
			struct cluster_group *group)
{
	if (!external_command(group->protocol))
		return true;
	group->exec = copy_text(external_command(group->protocol));
	group->adopts_command = true;
	return agrees_with_earlier_groups(reading, node, group);
}

void exec_apply_selection(struct node *root)
{
	struct node *group = external_selected() ? tree_find(root, "cluster") : NULL;

	if (group && group->kind == NODE_LIST)
		for (group = group->first; group && group->next;)
			group = group->next;
	if (!group || group->kind != NODE_MAP)
		return;
	tree_put(group, "protocol", NULL);
	tree_put(group, "exec", NULL);
	tree_put(root, "plugins", NULL);
	tree_put(root, "directory",
		 NULL); /* The user typed the command in the working directory. */
	tree_append(group, tree_new(NODE_TEXT, "exec", group))->value = tree_new(
		NODE_TEXT, external_selected(), group);
}

const struct cluster_group *exec_group(const struct scenario *scenario)
{
	if (asked_group(scenario)->is_server) /* The supervisor's hello reply describes this one. */
		return asked_group(scenario);
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (scenario->groups[i].exec)
			return &scenario->groups[i];
	return NULL;
}

bool exec_runs_selection(const struct scenario *scenario)
{
	const struct cluster_group *group = exec_group(scenario);

	return external_selected() && group && group->exec &&
	       !strcmp(group->exec, external_selected());
}

bool exec_is_unchecked(const struct scenario *scenario)
{
	return exec_group(scenario) && external_is_placeholder(exec_group(scenario)->protocol);
}

void exec_assume_name(const struct scenario *scenario, const char *name)
{
	if (exec_group(scenario))
		external_assume_name(exec_group(scenario)->protocol, name);
}

void exec_assume_checker(const struct scenario *scenario, const char *name)
{
	if (exec_group(scenario))
		external_assume_checker(exec_group(scenario)->protocol, name);
}
