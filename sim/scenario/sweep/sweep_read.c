/* Builds a sweep from a file's `sweep` section and from --vary options. See sweep.h. */
#include "sim/scenario/directory.h"
#include "sim/scenario/sweep.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/sweep/sweep_tables.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"

enum { VALUES_MAX = 10000, NAME_LENGTH_MAX = 64 };

static void free_parameter(struct sweep_parameter *parameter)
{
	for (unsigned i = 0; i < parameter->value_count; i++) {
		free(parameter->values[i].label);
		tree_free(parameter->values[i].settings);
	}
	free(parameter->values);
	free(parameter->name);
}

void sweep_free(struct sweep *sweep)
{
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		free_parameter(&sweep->parameters[i]);
	for (unsigned i = 0; i < sweep->plot_count; i++)
		free(sweep->plots[i].spec);
	tree_free(sweep->base);
	tree_free(sweep->fixed);
	tree_free(sweep->cases);
	tree_free(sweep->tables);
	free(sweep->points);
	free(sweep->path);
	*sweep = (struct sweep){0};
}

/* ---- Parameters ------------------------------------------------------------------------------ */

static bool check_path(struct reading *reading, const struct node *key)
{
	char error[SETTING_ERROR_MAX];

	if (!setting_check_path(key->text, error))
		refuse(reading, key, "%s", error);
	else if (setting_is_within(key->text, "sweep"))
		refuse(reading, key, "a sweep cannot change %s; accepted: a key outside `sweep`",
		       key->text);
	else
		return true;
	return false;
}

static bool check_varied_path(struct reading *reading, const struct node *key)
{
	if (strcmp(key->text, "run.seeds") != 0)
		return check_path(reading, key);
	refuse(reading, key,
	       "run.seeds cannot vary, because every point uses the same seeds; accepted: --seeds "
	       "or sweep.seeds");
	return false;
}

static const struct sweep_value *value_labelled(const struct sweep_parameter *parameter,
						const char *label)
{
	for (unsigned i = 0; parameter && i < parameter->value_count; i++)
		if (!strcmp(parameter->values[i].label, label))
			return &parameter->values[i];
	return NULL;
}

/* Takes over `value`. */
static void append_value(struct reading *reading, struct sweep_parameter *parameter,
			 struct sweep_value value)
{
	char shown[QUOTE_MAX];

	if (!value.label[0] || strpbrk(value.label, "\t\r\n"))
		refuse(reading, value.settings,
		       "%s: invalid label; accepted: one line of text that is not empty",
		       parameter->name);
	else if (value_labelled(parameter, value.label))
		refuse(reading, value.settings,
		       "%s: \"%s\" is listed twice; accepted: each value or label once",
		       parameter->name, quote(value.label, shown));
	parameter->values = array_reserve(parameter->values, parameter->value_count, 1,
					  sizeof(value));
	parameter->values[parameter->value_count++] = value;
}

/* `label` may be NULL if the parameter is a key path. */
static void add_value(struct reading *reading, struct sweep_parameter *parameter, const char *label,
		      const struct node *node)
{
	struct sweep_value value = {.labelled = label != NULL};

	if (parameter->is_key) {
		value.settings = tree_new(NODE_MAP, NULL, node);
		tree_append(value.settings, tree_new(NODE_TEXT, parameter->name, node))->value =
			tree_copy(node, NULL);
	} else {
		value.settings = tree_copy(node, NULL);
		for (const struct node *key = node->first; key; key = key->next)
			check_varied_path(reading, key);
	}
	value.label = label ? copy_text(label) : setting_value_text(node);
	append_value(reading, parameter, value);
}

static bool is_name(const char *text)
{
	size_t length = 0;

	while (isalnum((unsigned char)text[length]) || text[length] == '_' || text[length] == '-')
		length++;
	return isalpha((unsigned char)text[0]) && !text[length] && length <= NAME_LENGTH_MAX;
}

/* Starts the parameter `key->text`, which is a key path or a free name. */
static bool begin_parameter(struct reading *reading, const struct node *key,
			    struct sweep_parameter *parameter)
{
	bool is_key = !is_name(key->text) || key_named(IN_SCENARIO, key->text);

	if (is_key && !check_varied_path(reading, key))
		return false;
	*parameter = (struct sweep_parameter){.name = copy_text(key->text), .is_key = is_key};
	return true;
}

/* Reports a value of a free name that is not a labelled mapping. The name is probably a typo. */
static void refuse_free_value(struct reading *reading, const struct node *key)
{
	check_path(reading, key);
	refuse(reading, key,
	       "if \"%s\" names a group of settings, each value needs a label and a mapping, such "
	       "as Raft: {cluster.protocol: raft}; in --vary, write Raft={cluster.protocol: raft}",
	       key->text);
}

static struct sweep_parameter *parameter_named(struct sweep *sweep, const char *name)
{
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		if (!strcmp(sweep->parameters[i].name, name))
			return &sweep->parameters[i];
	return NULL;
}

/* Takes over `parameter`, which replaces one of the same name. */
static void add_parameter(struct reading *reading, struct sweep *sweep, const struct node *key,
			  struct sweep_parameter *parameter)
{
	struct sweep_parameter *place = parameter_named(sweep, parameter->name);

	if (place) {
		free_parameter(place);
	} else if (sweep->parameter_count < SWEEP_PARAMETERS_MAX) {
		place = &sweep->parameters[sweep->parameter_count++];
	} else {
		refuse(reading, key, "too many parameters; accepted: at most %d",
		       SWEEP_PARAMETERS_MAX);
		free_parameter(parameter);
		return;
	}
	*place = *parameter;
}

/* ---- The `sweep` section --------------------------------------------------------------------- */

static void read_parameter(struct reading *reading, struct sweep *sweep, const struct node *key)
{
	static const char accepted[] = "a list of values, or a mapping of labels to values";
	const struct node *values = key->value;
	bool labelled = values->kind == NODE_MAP;
	struct sweep_parameter parameter;

	if (!labelled && !expect_like(reading, key->text, values, NODE_LIST, accepted))
		return;
	if (!values->count || values->count > VALUES_MAX) {
		refuse(reading, values, "%s has %u values; accepted: 1 to %d", key->text,
		       values->count, VALUES_MAX);
		return;
	}
	if (!begin_parameter(reading, key, &parameter))
		return;
	for (const struct node *item = values->first; item; item = item->next) {
		if (!parameter.is_key && (!labelled || item->value->kind != NODE_MAP)) {
			refuse_free_value(reading, key);
			break;
		}
		add_value(reading, &parameter, labelled ? item->text : NULL,
			  labelled ? item->value : item);
	}
	add_parameter(reading, sweep, key, &parameter);
}

static void read_vary(struct reading *reading, struct sweep *sweep, const struct node *map)
{
	if (!expect_like(reading, "vary", map, NODE_MAP,
			 "a mapping such as {cluster.nodes: [3, 5, 7]}"))
		return;
	for (const struct node *key = map->first; key; key = key->next)
		read_parameter(reading, sweep, key);
}

static void fix_setting(struct sweep *sweep, const struct node *setting)
{
	struct node *earlier = tree_key(sweep->fixed, setting->text);

	if (earlier)
		tree_remove(sweep->fixed, earlier);
	tree_append(sweep->fixed, tree_copy(setting, NULL));
}

static void read_fixed(struct reading *reading, struct sweep *sweep, const struct node *map)
{
	if (!expect_like(reading, "set", map, NODE_MAP, "a mapping such as {run.duration: 60s}"))
		return;
	for (const struct node *key = map->first; key; key = key->next)
		if (check_path(reading, key))
			fix_setting(sweep, key);
}

static void read_sweep_seeds(struct reading *reading, struct sweep *sweep, const struct node *node)
{
	struct key key = *key_named(IN_RUN, "seeds");

	key.offset = 0;
	sweep->has_seeds = read_key(reading, &key, node, sweep->seeds);
}

static void read_plots(struct reading *reading, struct sweep *sweep, const struct node *list)
{
	if (!expect_few(reading, "plots", list, NODE_LIST, SWEEP_PLOTS_MAX))
		return;
	for (const struct node *item = list->first; item; item = item->next)
		if (expect_like(reading, "plots", item, NODE_TEXT,
				"one line of text per plot, such as \"failover vs nodes\""))
			sweep->plots[sweep->plot_count++] = (struct sweep_plot){
				copy_text(item->text), item->line, item->column};
}

static void read_cases(struct reading *reading, struct sweep *sweep, const struct node *list)
{
	if (!expect_kind(reading, "cases", list, NODE_LIST))
		return;
	for (const struct node *item = list->first; item; item = item->next) {
		const struct node *where = tree_find(item, "where"), *set = tree_find(item, "set");

		if (!where || !set || item->count != 2 || where->kind != NODE_MAP ||
		    set->kind != NODE_MAP) {
			refuse(reading, item,
			       "invalid case; accepted: {where: {PARAMETER: LABEL}, set: {KEY: "
			       "VALUE}}");
			continue;
		}
		for (const struct node *key = set->first; key; key = key->next)
			check_varied_path(reading, key);
	}
	sweep->cases = tree_copy(list, NULL);
}

/* A case with a mistyped name would apply to too many points, or to none. */
static void check_cases(struct reading *reading, const struct sweep *sweep)
{
	char shown[QUOTE_MAX];

	for (const struct node *item = sweep->cases ? sweep->cases->first : NULL; item;
	     item = item->next)
		for (const struct node *key = tree_find(item, "where")->first; key;
		     key = key->next) {
			bool is_known = false;

			for (unsigned i = 0;
			     i < sweep->parameter_count && key->value->kind == NODE_TEXT; i++)
				is_known |= !strcmp(sweep->parameters[i].name, key->text) &&
					    value_labelled(&sweep->parameters[i], key->value->text);
			if (!is_known)
				refuse(reading, key,
				       "where: no point has this value of \"%s\"; accepted: a "
				       "varied "
				       "parameter with one of its values or labels",
				       quote(key->text, shown));
		}
}

static void read_sweep_section(struct reading *reading, struct sweep *sweep, const struct node *map)
{
	static const char *const names[] = {"vary", "set", "cases", "seeds", "plots"};
	static void (*const readers[])(struct reading *, struct sweep *, const struct node *) = {
		read_vary, read_fixed, read_cases, read_sweep_seeds, read_plots};
	const size_t count = sizeof(names) / sizeof(names[0]);

	if (!expect_like(reading, "sweep", map, NODE_MAP, value_types[TYPE_SWEEP].accepts))
		return;
	for (const struct node *key = map->first; key; key = key->next) {
		size_t i = 0;

		while (i < count && strcmp(names[i], key->text) != 0)
			i++;
		if (i < count)
			readers[i](reading, sweep, key->value);
		else
			refuse_name(reading, "key of sweep", key, names, count);
	}
}

/* The section is not part of a scenario, so the scenario's reader only validates it. */
bool read_sweep(struct reading *reading, const struct key *key, const struct node *map, void *base)
{
	struct sweep sweep = {.fixed = tree_new(NODE_MAP, NULL, map)};

	(void)key, (void)base;
	read_sweep_section(reading, &sweep, map);
	sweep_free(&sweep);
	return true;
}

static json_t *described(json_t *schema_of_key, const char *description)
{
	json_object_set_new(schema_of_key, "description", json_string(description));
	return schema_of_key;
}

json_t *schema_of_sweep(const struct key *key)
{
	json_t *values = json_pack("{s:[{s:s, s:i}, {s:s}]}", "anyOf", "type", "array", "minItems",
				   1, "type", "object");
	json_t *vary = json_pack("{s:s, s:o}", "type", "object", "additionalProperties", values);
	json_t *plots = json_pack("{s:s, s:{s:s}}", "type", "array", "items", "type", "string");
	json_t *properties = json_pack(
		"{s:o, s:o, s:o, s:o, s:o}", "cases",
		described(json_pack("{s:s, s:{s:s, s:[s, s]}}", "type", "array", "items", "type",
				    "object", "required", "where", "set"),
			  "Settings for the points with certain values."),
		"vary",
		described(vary, "The parameters, each with a list of values or labelled values."),
		"set", described(json_pack("{s:s}", "type", "object"), "Settings for every point."),
		"seeds",
		described(schema_of_seeds(key_named(IN_RUN, "seeds")), "The seeds of every point."),
		"plots", described(plots, "Plot specifications, one line each."));

	(void)key;
	return json_pack("{s:s, s:o, s:b}", "type", "object", "properties", properties,
			 "additionalProperties", 0);
}

/* ---- The option --vary ----------------------------------------------------------------------- */

char *sweep_find_separator(char *text, char wanted)
{
	char open_quote = 0, previous = ',';
	int depth = 0;

	for (; *text; text++) {
		if (open_quote) {
			if (open_quote == '"' && text[0] == '\\' && text[1])
				text++;
			else if (*text == open_quote)
				open_quote = 0;
		} else if (*text == wanted && depth <= 0) {
			break;
		} else if (strchr("\"'", *text) &&
			   (strchr(",=:[{", previous) || previous == *text)) {
			open_quote = *text;
		} else {
			depth += (strchr("([{", *text) != NULL) - (strchr(")]}", *text) != NULL);
		}
		if (*text != ' ')
			previous = *text;
	}
	return text;
}

static struct node *parse_value(struct reading *reading, const struct node *key, const char *text)
{
	char error[SETTING_ERROR_MAX];
	struct node *value = setting_parse_value(text, key, error);

	if (!value)
		refuse(reading, key, "%s", error);
	return value;
}

static void refuse_label(struct reading *reading, const struct sweep_parameter *in_file,
			 const struct node *node)
{
	const char **labels = array_new(in_file->value_count, sizeof(char *));

	for (unsigned i = 0; i < in_file->value_count; i++)
		labels[i] = in_file->values[i].label;
	refuse_name(reading, "label", node, labels, in_file->value_count);
	free(labels);
}

/* An item is VALUE, LABEL=VALUE, or a label of `in_file`, the file's parameter (or NULL). */
static void read_item(struct reading *reading, const struct node *key, char *item,
		      const struct sweep_parameter *in_file, struct sweep_parameter *parameter)
{
	char *equals = sweep_find_separator(item, '=');
	const char *value_text = *equals ? equals + 1 : NULL;

	*equals = '\0';
	struct node *first = parse_value(reading, key, item);
	struct node *value = first && value_text ? parse_value(reading, key, value_text) : NULL;
	bool is_text = first && first->kind == NODE_TEXT;
	const struct sweep_value *known = is_text ? value_labelled(in_file, first->text) : NULL;

	if (value && (parameter->is_key || value->kind == NODE_MAP))
		add_value(reading, parameter, is_text ? first->text : "", value);
	else if (known && !value_text)
		append_value(reading, parameter,
			     (struct sweep_value){copy_text(known->label), known->labelled,
						  tree_copy(known->settings, NULL)});
	else if (first && !value_text && parameter->is_key)
		add_value(reading, parameter, NULL, first);
	else if (is_text && !value_text && in_file)
		refuse_label(reading, in_file, first);
	else if (value || (first && !value_text))
		refuse_free_value(reading, key);
	tree_free(first);
	tree_free(value);
}

static void read_items(struct reading *reading, struct sweep *sweep, const struct node *key,
		       char *items)
{
	unsigned errors = reading->complaints->count;
	struct sweep_parameter parameter;

	if (!begin_parameter(reading, key, &parameter))
		return;
	for (bool more = true; more && reading->complaints->count == errors;) {
		char *end = sweep_find_separator(items, ',');

		more = *end != '\0';
		*end = '\0';
		if (parameter.value_count < VALUES_MAX)
			read_item(reading, key, items, parameter_named(sweep, key->text),
				  &parameter);
		else
			refuse(reading, key, "too many values; accepted: at most %d", VALUES_MAX);
		items = end + 1;
	}
	add_parameter(reading, sweep, key, &parameter);
}

/* Reads varied[index]. */
static void read_option(struct reading *reading, struct sweep *sweep, struct setting_list *options,
			const char *const *varied, unsigned index)
{
	size_t length = strcspn(varied[index], "=");
	char error[SETTING_ERROR_MAX];
	bool repeated = false;
	struct node key;

	if (!setting_add_origin(options, "--vary", varied[index], &key, error)) {
		refuse(reading, NULL, "%s", error);
		return;
	}
	for (unsigned i = 0; i < index; i++)
		repeated |= !strncmp(varied[i], varied[index], length + 1);
	key.text = copy_text(varied[index]);
	key.text[length] = '\0';
	if (!varied[index][length])
		refuse(reading, &key,
		       "the values are missing; accepted: KEY=V1,V2, such as cluster.nodes=3,5,7");
	else if (repeated)
		refuse(reading, &key, "%s is varied twice; accepted: each key once", key.text);
	else
		read_items(reading, sweep, &key, key.text + length + 1);
	free(key.text);
}

/* ---- The whole sweep ------------------------------------------------------------------------- */

static void count_points(struct reading *reading, struct sweep *sweep)
{
	struct text product = {0};

	sweep->point_count = 1;
	for (unsigned i = 0; i < sweep->parameter_count; i++) {
		const struct sweep_parameter *parameter = &sweep->parameters[i];
		const struct node *fixed = tree_key(sweep->fixed, parameter->name);

		if (fixed)
			refuse(reading, fixed,
			       "%s is also varied; to use a single value, write --vary %s=VALUE",
			       fixed->text, fixed->text);
		text_add(&product, "%s%u", i ? " x " : "", parameter->value_count);
		if (sweep->point_count <= SWEEP_POINTS_MAX)
			sweep->point_count *= parameter->value_count;
	}
	sweep->combination_count = sweep->point_count;
	if (sweep->point_count > SWEEP_POINTS_MAX)
		refuse(reading, NULL, "the sweep has %s points; accepted: at most %d",
		       product.bytes, SWEEP_POINTS_MAX);
	free(product.bytes);
}

/* Moves the `sweep` section out of the base, after applying the --set options that change it. */
static void extract_section(struct reading *reading, struct sweep *sweep)
{
	const struct setting_list *options = sweep->options;
	struct node *settings[SETTINGS_MAX];
	size_t count = 0;

	for (unsigned i = 0; i < options->count; i++)
		if (setting_is_within(options->settings[i]->text, "sweep"))
			settings[count++] = options->settings[i];
	settings_apply(sweep->base, settings, count, reading->complaints);
	struct node *section = tree_key(sweep->base, "sweep");

	if (!section || reading->complaints->count)
		return;
	read_sweep_section(reading, sweep, section->value);
	tree_remove(sweep->base, section);
}

/* Reads the tables at or below `node`, which is the value of the key `name`. Returns true if it
 * found any. */
static bool read_tables(struct sweep *sweep, const char *name, struct node *node,
			struct complaints *complaints)
{
	bool is_rate = !strcmp(name, "rate") || !strcmp(name, "workload.rate"), found = false;
	const bool is_rtt = !strcmp(name, "rtt") || !strcmp(name, "network.rtt");

	if (is_rtt && csv_file_is_named(node)) { /* Only the option `file` can hold a table. */
		struct node *options = tree_new(NODE_MAP, NULL, node);

		tree_put(options, "file", node);
		tree_assign(node, options);
		tree_free(options);
	}
	if ((is_rtt && rtt_file_name(node)) ||
	    (!strcmp(name, "network.rtt.file") && node->kind == NODE_TEXT)) {
		sweep_tables_add(sweep, is_rtt ? rtt_file_name(node) : node);
		return true;
	}
	if (is_rate && csv_file_is_named(node))
		return rate_file_expand(node, sweep->path, complaints);
	for (struct node *child = node->first; child; child = child->next)
		found |= node->kind == NODE_MAP
				 ? read_tables(sweep, child->text, child->value, complaints)
				 : read_tables(sweep, name, child, complaints);
	return found;
}

/* The sweep's text must be valid in any folder. A varied file keeps its name as a label. */
static void inline_files(struct sweep *sweep, struct complaints *complaints)
{
	static const char *const sections[] = {"workload", "network", "draw"};

	sweep->tables = tree_new(NODE_MAP, NULL, sweep->base);
	for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++)
		if (tree_find(sweep->base, sections[i]))
			read_tables(sweep, "", tree_find(sweep->base, sections[i]), complaints);
	read_tables(sweep, "", sweep->fixed, complaints);
	if (sweep->cases)
		read_tables(sweep, "", sweep->cases, complaints);
	for (unsigned i = 0; i < sweep->parameter_count; i++)
		for (unsigned j = 0; j < sweep->parameters[i].value_count; j++) {
			struct sweep_value *value = &sweep->parameters[i].values[j];

			value->labelled |= read_tables(sweep, "", value->settings, complaints);
		}
}

bool sweep_read(struct sweep *sweep, const char *path, struct setting_list *options,
		const char *const *varied, unsigned varied_count, struct complaints *complaints)
{
	struct reading reading = {.complaints = complaints};

	sweep->path = copy_text(path);
	sweep->options = options;
	sweep->base = scenario_read_tree(path, complaints);
	if (sweep->base && expect_kind(&reading, "scenario", sweep->base, NODE_MAP)) {
		sweep->fixed = tree_new(NODE_MAP, NULL, sweep->base);
		directory_make_absolute(sweep->base, path);
		extract_section(&reading, sweep);
		for (unsigned i = 0; i < options->count; i++)
			if (!setting_is_within(options->settings[i]->text, "sweep"))
				fix_setting(sweep, options->settings[i]);
		for (unsigned i = 0; i < varied_count; i++)
			read_option(&reading, sweep, options, varied, i);
		count_points(&reading, sweep);
		inline_files(sweep, complaints);
		if (!complaints->count)
			check_cases(&reading, sweep);
		if (!complaints->count)
			sweep_merge_points(sweep);
	}
	complaints_sort(complaints);
	setting_name_origins(options, complaints);
	return complaints->count == 0;
}
