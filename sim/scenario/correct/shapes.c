/* Rewrites faults, expectations and workloads that are written in the shapes of other tools. */
#include "sim/scenario/correct/correct.h"

#include <stdlib.h>
#include <string.h>

#include "sim/scenario/yaml/suggest.h"
#include "sim/scenario/yaml/tree_edit.h"

void correct_set_text(struct node *node, const char *text)
{
	free(node->text);
	node->text = copy_text(text);
}

void correct_nest(struct node *node, const char *key)
{
	struct node *outer = tree_new(key ? NODE_MAP : NODE_LIST, NULL, node);

	if (key)
		tree_put(outer, key, node);
	else
		tree_append(outer, tree_copy(node, NULL));
	tree_assign(node, outer);
	tree_free(outer);
}

/* ---- Faults ---------------------------------------------------------------------------------- */

const char *const correct_end_words[] = {"restart", "recover", "resume", "heal", NULL};
static const char *const end_keys[] = {"until", "end", "to", "heal", "restart", "recover", NULL};
static const char *const target_keys[] = {"target", "targets", "node", "nodes", "groups", NULL};

/* Returns the first key with one of the names, other than the key of the value `except`, or NULL.
 */
static struct node *find_key(const struct node *map, const char *const *names,
			     const struct node *except)
{
	for (struct node *key = map->first; key && key->value; key = key->next)
		if (text_is_among(key->text, names) && key->value != except)
			return key;
	return NULL;
}

/* {type: crash, node: n1} becomes {crash: n1}. Returns the key of the fault's kind, or NULL. */
static struct node *name_fault_kind(struct node *fault)
{
	static const char *const kind_keys[] = {"type", "kind", "fault", "action", NULL};
	struct node *kind = find_key(fault, kind_keys, NULL),
		    *target = find_key(fault, target_keys, NULL);

	const char *word = kind ? kind->value->text : NULL;
	const struct fault_kind *named = word ? correct_fault_kind(word) : NULL;

	if (word && target && (named || text_is_among(word, correct_end_words))) {
		correct_set_text(target, word);
		tree_remove(fault, kind);
	} else if (word && !tree_key(fault, word) &&
		   (named ? named->shape == FAULT_ON_LINKS : !strcmp(word, "heal"))) {
		correct_set_text(kind, word);
		correct_set_text(kind->value, "all");
	}
	for (struct node *key = fault->first; key && key->value; key = key->next)
		if (correct_fault_kind(key->text))
			return key;
	return NULL;
}

/* Adds `for` to a fault that has none, so that it ends at `time`. Returns whether it did. */
static bool set_end_time(struct node *fault, const struct node *time)
{
	const struct node *at = tree_find(fault, "at");
	struct text length = {0};
	nanoseconds start, end;

	if (tree_key(fault, "for") || !at || !at->text || !parse_duration(at->text, &start) ||
	    !time->text || !parse_duration(time->text, &end) || end <= start)
		return false;
	write_duration(end - start, &length);
	tree_path_default(fault, "for", length.bytes);
	free(length.bytes);
	return true;
}

/* {loss: 10%} and {delay: n1, by: 5ms} have an amount or a node in place of their links. */
static void name_links(struct node *fault, const struct fault_kind *kind, struct node *links)
{
	static const char *const amount_keys[] = {"delay",       "latency", "rate",
						  "probability", "amount",  NULL};

	if (kind->amount != AMOUNT_NONE && !tree_key(fault, kind->amount_key)) {
		const struct key amount = key_of_amount(kind);
		struct node *node = find_key(fault, target_keys, links),
			    *named = find_key(fault, amount_keys, links);

		if (named) {
			correct_set_text(named, kind->amount_key);
		} else if (correct_suits(&amount, links) && (!node || node->value->text)) {
			tree_put(fault, kind->amount_key, links);
			correct_set_text(links, node ? node->value->text : "all");
			if (node)
				tree_remove(fault, node);
		}
	}
	if (strchr(links->text, '>') || !names_target(links->text))
		return;
	const struct node *from = tree_find(fault, "from"), *to = tree_find(fault, "to");
	const bool is_all = !strcmp(links->text, "all");
	const bool has_ends = is_all && from && to && from->text && to->text;
	char *text = has_ends ? text_printf("%s -> %s", from->text, to->text)
			      : text_printf("%s <-> %s", links->text, is_all ? "all" : "rest");

	if (has_ends) {
		tree_put(fault, "from", NULL);
		tree_put(fault, "to", NULL);
	}
	correct_set_text(links, text);
	free(text);
}

static void reshape_fault(struct node *fault, struct node *key)
{
	static const char *const length_keys[] = {"downtime", "restart_after", "heal_after", NULL};
	struct node *length = find_key(fault, length_keys, NULL);
	struct node *target = key->value, *end = find_key(fault, end_keys, target);

	if (!strcmp(key->text, "drop") && !tree_key(fault, "type"))
		correct_set_text(key, "loss");
	const struct fault_kind *kind = correct_fault_kind(key->text);

	if (!tree_key(fault, kind->name) &&
	    (tree_key(fault, "for") || !text_is_among(key->text, correct_end_words)))
		correct_set_text(key, kind->name);
	if (length && !tree_key(fault, "for"))
		correct_set_text(length, "for");
	if (end && set_end_time(fault, end->value))
		tree_remove(fault, end);
	if (fault->count == 1 + (unsigned)(tree_key(fault, "for") != NULL))
		tree_path_default(fault, "at", "1s");
	if (kind == &fault_kinds[FAULT_PARTITION] && target->kind == NODE_TEXT)
		correct_nest(target, NULL);
	if (kind == &fault_kinds[FAULT_PARTITION] && target->kind == NODE_LIST &&
	    target->count == 1)
		tree_append(target, tree_new(NODE_TEXT, "rest", target));
	if (kind->shape == FAULT_ON_LINKS && target->kind == NODE_TEXT)
		name_links(fault, kind, target);
}

/* An item such as {at: 5s, restart: n1} becomes the `for` of the earlier faults that it ends.
 * `heal` ends no crash, unless it names the node. Returns whether the item ends a fault. */
static bool end_earlier_faults(struct node *faults, const struct node *item)
{
	const struct node *end = find_key(item, correct_end_words, NULL),
			  *at = tree_find(item, "at");
	bool found = false;

	if (!end || !at || item->count != 2)
		return false;
	const char *target = end->value->text;
	const bool ends_all = target && (!names_target(target) || !strcmp(target, "all"));

	for (struct node *fault = faults->first; fault != item; fault = fault->next) {
		const struct node *key = name_fault_kind(fault);
		const struct fault_kind *kind = key ? correct_fault_kind(key->text) : NULL;
		const bool stops_node = kind == &fault_kinds[FAULT_CRASH] ||
					kind == &fault_kinds[FAULT_PAUSE];

		if (kind && kind->lasts &&
		    (tree_equal(key->value, end->value) ||
		     (ends_all && stops_node == (strcmp(end->text, "heal") != 0))))
			found |= set_end_time(fault, at);
	}
	return found;
}

/* {every: 2s, crash: leader} chooses one kind of fault, at a constant rate. */
static void reshape_nemesis(struct node *nemesis)
{
	struct node *key = tree_key(nemesis, "choose") ? NULL : name_fault_kind(nemesis);

	if (!key || key_named(IN_NEMESIS, key->text))
		return;
	char *path = text_printf("choose.%s", correct_fault_kind(key->text)->name);

	correct_set_text(key, "target");
	tree_path_default(nemesis, path, "1");
	tree_path_default(nemesis, "weather", "steady");
	free(path);
}

/* Returns the list under `name`, or NULL. A single mapping becomes a list of one item. */
static struct node *find_list(struct node *root, const char *name)
{
	struct node *list = tree_find(root, name);

	if (list && list->kind == NODE_MAP)
		correct_nest(list, NULL);
	return list && list->kind == NODE_LIST ? list : NULL;
}

static void reshape_faults(struct node *root)
{
	struct node *faults = find_list(root, "faults"), *nemeses = find_list(root, "nemesis");

	for (struct node *fault = faults ? faults->first : NULL, *next; fault; fault = next) {
		struct node *key = name_fault_kind(fault);

		next = fault->next;
		if (tree_key(fault, "every")) {
			if (nemeses)
				tree_append(nemeses, tree_copy(fault, NULL));
			else
				tree_put(root, "nemesis", fault);
			nemeses = find_list(root, "nemesis");
			tree_remove(faults, fault);
		} else if (end_earlier_faults(faults, fault)) {
			tree_remove(faults, fault);
		} else if (key) {
			reshape_fault(fault, key);
		}
	}
	if (faults && !faults->count && nemeses)
		tree_put(root, "faults", NULL);
	for (struct node *item = nemeses ? nemeses->first : NULL; item; item = item->next)
		reshape_nemesis(item);
}

/* ---- Expectations and workloads -------------------------------------------------------------- */

/* Appends `name: value`, such as `safe: true`, `availability: ">= 99%"` or `p99: 5ms`. */
static void add_expectation(struct node *list, const char *name, const struct node *value)
{
	if (key_named(IN_LATENCY, name) && value->count == 1 && tree_find(value, "max"))
		value = tree_find(value, "max");
	struct node *item = tree_append(list, tree_copy(value, NULL));
	struct suggestion limit = {.written = name};

	if (value->text && (!*value->text || !strcmp(value->text, "true"))) {
		correct_set_text(item, name);
		return;
	}
	for (const struct key *key = NULL; value->text && (key = key_next(IN_LATENCY, key));)
		suggest_offer(&limit, key->name, key->name, "latency", NULL);
	if (limit.best)
		correct_nest(item, limit.best);
	correct_nest(item, limit.best ? "latency" : name);
}

static void reshape_expectations(struct node *list)
{
	struct node *result = tree_new(NODE_LIST, NULL, list);

	for (const struct node *item = list->first; item; item = item->next) {
		if (item->kind == NODE_MAP) {
			for (const struct node *key = item->first; key; key = key->next)
				add_expectation(result, key->text, key->value);
		} else if (item->text) { /* p99 < 5ms */
			char *name = text_printf("%.*s", (int)strcspn(item->text, " <>"),
						 item->text);
			struct node limit = *item;

			limit.text += strlen(name) + strspn(item->text + strlen(name), " ");
			add_expectation(result, name, &limit);
			free(name);
		} else {
			tree_append(result, tree_copy(item, NULL));
		}
	}
	tree_assign(list, result);
	tree_free(result);
}

static void reshape_mix(struct node *workload, enum number_reading reading)
{
	for (struct node *key = workload->first, *next; key; key = next) {
		char *text = key->value && key->value->text
				     ? correct_mix(key->text, key->value->text, reading)
				     : NULL;
		struct node *mix = text ? tree_read(text, strlen(text), &(struct complaints){0})
					: NULL;
		const struct node *given = tree_find(workload, "mix");

		next = key->next;
		if (mix && (!given || tree_equal(given, mix))) {
			tree_put(workload, "mix", mix);
			tree_remove(workload, key);
		}
		tree_free(mix);
		free(text);
	}
}

void correct_shapes(struct node *root, enum number_reading reading)
{
	struct node *expect = find_list(root, "expect"), *workload = tree_find(root, "workload");

	reshape_faults(root);
	if (expect)
		reshape_expectations(expect);
	if (workload)
		reshape_mix(workload, reading);
}
