/*
 * Corrects a whole scenario. The reader attaches a fix to each error that has one. This file
 * applies the fixes and reads the result again, so it suggests only a scenario that is valid.
 */
#include "sim/scenario/correct/correct.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/input.h"
#include "sim/scenario/spelling.h"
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
			correct_nest(value, text);
		else if (fix->node == value)
			correct_set_text(value, text);
		else if (fix->node == child && fix->kind == FIX_MOVE)
			move_key(root, parent, child, text);
		else if (fix->node == child && !tree_key(parent, text))
			correct_set_text(child, text);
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

/* Applies correct_fixed_range() to the protocol options that the correction has moved or renamed.
 */
static void widen_new_ranges(struct node *root, const struct node *original)
{
	const struct node *options = tree_find(tree_find(root, "cluster"), "options");
	const struct node *given = tree_find(tree_find(original, "cluster"), "options");

	for (struct node *key = options ? options->first : NULL; key && key->value;
	     key = key->next) {
		if (tree_key(given, key->text) || !key->value->text)
			continue;
		const struct node *name = tree_path_find(root, "cluster.protocol");
		const struct key_match match = correct_key(
			key->text, NULL,
			name && name->text ? spelling_find_protocol(name->text) : NULL);
		char *range = correct_fixed_range(&match.key, key->value->text);

		if (range)
			correct_set_text(key->value, range);
		free(range);
	}
}

struct node *correct_scenario(const char *path, const struct node *original,
			      enum number_reading reading)
{
	struct node *root = tree_copy(original, NULL);

	for (unsigned round = 0; round < CORRECTION_ROUNDS_MAX && !names_code(root); round++) {
		struct complaints errors = {0};
		struct node *before = tree_copy(root, NULL);

		correct_shapes(root, reading);
		widen_new_ranges(root, original);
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

static void add_top_key(struct text *out, const char *name, const struct node *value)
{
	const bool has_lines = value->kind == NODE_LIST && value->first &&
			       value->first->kind == NODE_MAP;

	text_add(out, "  %s:%s", name, has_lines ? "" : " ");
	if (!has_lines)
		tree_write(value, out);
	for (const struct node *item = value->first; has_lines && item; item = item->next) {
		text_add(out, "\n    - ");
		tree_write(item, out);
	}
	text_add(out, "\n");
}

/* Prints the keys that have changed, or all keys if one has been removed. */
static void print_corrected(FILE *out, const struct node *original, const struct node *corrected,
			    const char *condition)
{
	struct text text = {0};
	bool whole = false;

	for (const struct node *key = original->first; key; key = key->next)
		whole |= !tree_key(corrected, key->text);
	for (const struct key *key = NULL; (key = key_next(IN_SCENARIO, key));) {
		const struct node *value = tree_find(corrected, key->name),
				  *before = tree_find(original, key->name);

		if (value && (whole || !before || !tree_equal(before, value)))
			add_top_key(&text, key->name, value);
	}
	if (text.size)
		fprintf(out, "%stry %s:\n%s", condition, whole ? "this file" : "these keys",
			text.bytes);
	free(text.bytes);
}

/* Prints a valid line for each list that contains an error without an example of its own. */
static void print_examples(FILE *out, const struct node *root, const struct complaints *errors)
{
	static const char *const examples[][2] = {
		{"faults", "{at: 1s, crash: n1, for: 1s}, {at: 3s, delay: n2 <-> rest, by: 50ms}"},
		{"nemesis", "{every: 2s, choose: {crash: 1, partition: 1}, for: 500ms}"},
		{"expect",
		 "safe, linearizable, live, availability: {min: 99%}, latency: {p99: 500ms}"},
	};

	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		const struct node *key = tree_key(root, examples[i][0]);
		bool has_error = false;

		for (unsigned j = 0; key && j < errors->count; j++)
			has_error |= !strstr(errors->list[j].text, "such as") &&
				     errors->list[j].line >= key->line &&
				     (!key->next || errors->list[j].line < key->next->line);
		if (has_error)
			fprintf(out, "example:\n  %s: [%s]\n", examples[i][0], examples[i][1]);
	}
}

void correct_print_file(FILE *out, const char *path, const struct complaints *reported)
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

	if (other && !tree_equal(corrected, other)) {
		print_corrected(out, root, corrected, "if you mean a fraction of 1, ");
		print_corrected(out, root, other, "if you mean a percentage, ");
	} else if (corrected) {
		print_corrected(out, root, corrected, "");
	} else if (root && root->kind == NODE_MAP) {
		print_examples(out, root, reported);
	}
	tree_free(other);
	tree_free(corrected);
	tree_free(root);
	free(input.text);
}
