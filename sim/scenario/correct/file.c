/*
 * Corrects a whole scenario. The reader attaches a fix to each error that has one. This file
 * applies the fixes and reads the result again, so it suggests only a scenario that is valid.
 */
#include "sim/scenario/correct/correct.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/input.h"
#include "sim/scenario/yaml/tree_edit.h"

enum { CORRECTION_ROUNDS_MAX = 40 };

void correct_attach(struct reading *reading, enum fix_kind kind, const struct node *node,
		    const char *text, const char *alternative)
{
	struct complaints *complaints = reading->complaints;

	if (!text || !complaints->count || complaints->count == COMPLAINTS_MAX)
		return;
	struct complaint_fix *fix = &complaints->list[complaints->count - 1].fix;

	*fix = (struct complaint_fix){.kind = kind, .node = node};
	snprintf(fix->text, sizeof(fix->text), "%s", text);
	snprintf(fix->alternative, sizeof(fix->alternative), "%s", alternative ? alternative : "");
}

static void set_text(struct node *node, const char *text)
{
	free(node->text);
	node->text = copy_text(text);
}

/* Replaces `node` by {KEY: node}, or by [node] if `key` is NULL. */
static void nest(struct node *node, const char *key)
{
	struct node *outer = tree_new(key ? NODE_MAP : NODE_LIST, NULL, node);

	if (key)
		tree_put(outer, key, node);
	else
		tree_append(outer, tree_copy(node, NULL));
	tree_assign(node, outer);
	tree_free(outer);
}

/* ---- Faults in the shapes of other tools ----------------------------------------------------- */

/* {type: crash, node: n1} becomes {crash: n1}. Returns the key of the fault's kind, or NULL. */
static struct node *name_fault_kind(struct node *fault)
{
	static const char *const kind_keys[] = {"type", "kind", "fault", "action", NULL};
	static const char *const target_keys[] = {"target", "targets", "node",
						  "nodes",  "groups",  NULL};
	struct node *kind = NULL, *target = NULL;

	for (struct node *key = fault->first; key; key = key->next) {
		if (correct_fault_kind(key->text))
			return key;
		kind = text_is_among(key->text, kind_keys) ? key : kind;
		target = text_is_among(key->text, target_keys) ? key : target;
	}
	if (!kind || !target || kind->value->kind != NODE_TEXT ||
	    !correct_fault_kind(kind->value->text))
		return NULL;
	set_text(target, correct_fault_kind(kind->value->text)->name);
	tree_remove(fault, kind);
	return target;
}

/* {at: 2s, until: 5s} becomes {at: 2s, for: 3s}. */
static void replace_end_time(struct node *fault)
{
	static const char *const end_keys[] = {"until", "end", "to", "heal", NULL};
	const struct node *at = tree_find(fault, "at");
	nanoseconds start, end;

	if (!at || !at->text || !parse_duration(at->text, &start))
		return;
	for (struct node *key = fault->first; key && !tree_key(fault, "for"); key = key->next) {
		struct text length = {0};

		if (!text_is_among(key->text, end_keys) || !key->value->text ||
		    !parse_duration(key->value->text, &end) || end <= start)
			continue;
		write_duration(end - start, &length);
		set_text(key, "for");
		set_text(key->value, length.bytes);
		free(length.bytes);
	}
}

static void reshape_fault(struct node *fault)
{
	const struct node *key = fault->kind == NODE_MAP ? name_fault_kind(fault) : NULL;

	if (!key)
		return;
	const struct fault_kind *kind = correct_fault_kind(key->text);
	struct node *target = key->value;

	replace_end_time(fault);
	if (fault->count == 1 + (unsigned)(tree_key(fault, "for") != NULL))
		tree_path_default(fault, "at", "1s");
	if (kind == &fault_kinds[FAULT_PARTITION] && target->kind == NODE_TEXT)
		nest(target, NULL);
	if (kind == &fault_kinds[FAULT_PARTITION] && target->kind == NODE_LIST &&
	    target->count == 1)
		tree_append(target, tree_new(NODE_TEXT, "rest", target));
	/* {loss: 10%} has an amount in place of its links. */
	if (kind->shape == FAULT_ON_LINKS && kind->amount != AMOUNT_NONE &&
	    !tree_key(fault, kind->amount_key)) {
		const struct key amount = key_of_amount(kind);

		if (correct_suits(&amount, target)) {
			tree_put(fault, kind->amount_key, target);
			set_text(target, "all <-> all");
		}
	}
}

static void reshape_faults(struct node *faults)
{
	if (faults && faults->kind == NODE_MAP)
		nest(faults, NULL);
	for (struct node *fault = faults ? faults->first : NULL; fault; fault = fault->next)
		reshape_fault(fault);
}

/* ---- The reader's fixes ---------------------------------------------------------------------- */

static void move_key(struct node *root, struct node *map, struct node *key, const char *path)
{
	if (tree_path_find(root, path))
		return;
	struct node *place = tree_new(NODE_TEXT, path, key);
	struct node *value = tree_path_make(root, place, &(struct complaints){0});

	if (value) {
		tree_assign(value, key->value);
		tree_remove(map, key);
	}
	tree_free(place);
}

/* Applies the fix if its node is below `parent`. Returns whether it found the node. */
static bool apply_fix(struct node *root, struct node *parent, const struct complaint_fix *fix,
		      const char *text)
{
	for (struct node *child = parent->first; child; child = child->next) {
		struct node *value = child->value ? child->value : child;

		if (fix->node == value && fix->kind == FIX_NEST)
			nest(value, text);
		else if (fix->node == value)
			set_text(value, text);
		else if (fix->node == child && fix->kind == FIX_MOVE)
			move_key(root, parent, child, text);
		else if (fix->node == child && !tree_key(parent, text))
			set_text(child, text);
		else if (!apply_fix(root, value, fix, text))
			continue;
		return true;
	}
	return false;
}

/* Returns whether reading the tree could load a plug-in or start a program. */
static bool names_code(const struct node *node)
{
	static const char *const keys[] = {"exec",   "plugins",    "maelstrom",
					   "server", "regression", NULL};

	for (const struct node *child = node->first; child; child = child->next) {
		const struct node *value = child->value ? child->value : child;

		if (names_code(value) || (child->value && text_is_among(child->text, keys)) ||
		    (value->text && strchr(value->text, '/') &&
		     !strchr("0123456789", value->text[0]) && value != tree_find(node, "shows")))
			return true;
	}
	return false;
}

static void add_missing_keys(struct node *root)
{
	tree_path_default(root, "scenario", "1");
	if (tree_path_find(root, "workload.rate"))
		tree_path_default(root, "workload.arrival", "poisson");
}

struct node *correct_scenario(const char *path, const struct node *original,
			      enum number_reading reading)
{
	struct node *root = tree_copy(original, NULL);

	for (unsigned round = 0; round < CORRECTION_ROUNDS_MAX && !names_code(root); round++) {
		struct complaints errors = {0};
		struct node *before = tree_copy(root, NULL);

		reshape_faults(tree_find(root, "faults"));
		scenario_free(scenario_from_tree(path, root, &errors));
		/* A fix may free the nodes of the others, so each round applies only one. */
		for (unsigned i = 0; i < errors.count && tree_equal(root, before); i++) {
			const struct complaint_fix *fix = &errors.list[i].fix;

			if (fix->kind)
				apply_fix(root, root, fix,
					  reading == AS_PERCENTAGE && fix->alternative[0]
						  ? fix->alternative
						  : fix->text);
		}
		if (errors.count && tree_equal(root, before))
			add_missing_keys(root);
		const bool stuck = tree_equal(root, before);

		tree_free(before);
		if (!errors.count)
			return root;
		if (stuck)
			break;
	}
	tree_free(root);
	return NULL;
}

/* ---- Printing -------------------------------------------------------------------------------- */

/* Adds one line. If the other reading differs, it follows as a comment. */
static void add_line(struct text *out, const char *lead, const struct node *value,
		     const struct node *other)
{
	text_add(out, "%s", lead);
	tree_write(value, out);
	if (other && !tree_equal(value, other)) {
		text_add(out, "  # or: ");
		tree_write(other, out);
	}
	text_add(out, "\n");
}

static void add_top_key(struct text *out, const char *name, const struct node *value,
			const struct node *other)
{
	text_add(out, "  %s:", name);
	if (value->kind != NODE_LIST || !value->first || value->first->kind != NODE_MAP) {
		add_line(out, " ", value, other);
		return;
	}
	text_add(out, "\n");
	other = other ? other->first : NULL;
	for (value = value->first; value; value = value->next, other = other ? other->next : NULL)
		add_line(out, "    - ", value, other);
}

/* Prints the keys that have changed, or all keys if one has been removed. */
static void print_corrected(FILE *out, const struct node *original, const struct node *corrected,
			    const struct node *other)
{
	struct text text = {0};
	bool whole = false;

	for (const struct node *key = original->first; key; key = key->next)
		whole |= !tree_key(corrected, key->text);
	for (const struct key *key = NULL; (key = key_next(IN_SCENARIO, key));) {
		const struct node *value = tree_find(corrected, key->name),
				  *before = tree_find(original, key->name);

		if (value && (whole || !before || !tree_equal(before, value)))
			add_top_key(&text, key->name, value, tree_find(other, key->name));
	}
	if (text.size)
		fprintf(out, "try %s:\n%s", whole ? "this file" : "these keys", text.bytes);
	free(text.bytes);
}

void correct_print_file(FILE *out, const char *path)
{
	struct complaints errors = {0};
	struct stat status;
	struct input input;

	if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
	    !input_read(path, FILE_MAX, &input))
		return;
	struct node *root = tree_read(input.text, input.size, &errors);
	struct node *corrected = root && root->kind == NODE_MAP && !errors.count
					 ? correct_scenario(path, root, AS_FRACTION)
					 : NULL;
	struct node *other = corrected ? correct_scenario(path, root, AS_PERCENTAGE) : NULL;

	if (corrected)
		print_corrected(out, root, corrected, other);
	tree_free(other);
	tree_free(corrected);
	tree_free(root);
	free(input.text);
}
