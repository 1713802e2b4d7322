/* See compare_plan.h. */
#include "sim/cli/commands/comparing/compare_plan.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/namesakes.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/values.h"
#include "sim/results/io/file_kind.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/plain.h"
#include "sim/world/versions/versions.h"

/* ---- The protocols --------------------------------------------------------------------------- */

static bool add_contender(struct contenders *all, const struct protocol *protocol,
			  const char *label)
{
	for (unsigned i = 0; i < all->count; i++)
		if (all->list[i] == protocol)
			return true;
	if (all->count == PLAIN_PROTOCOLS_MAX) {
		complain_of("too many protocols; accepted: at most %d", PLAIN_PROTOCOLS_MAX);
		return false;
	}
	all->list[all->count] = protocol;
	all->labels[all->count++] = label;
	return true;
}

static bool add_file(struct contenders *all, const char *argument)
{
	char *path = shipped_resolve_scenario(argument);
	const bool valid = path && !all->file;

	if (path && all->file)
		complain_of("this command takes protocols and at most one scenario, but %s and %s "
			    "are no "
			    "protocols; to compare scenarios, run them, and then: ordeal report "
			    "--compare RESULT...",
			    all->file, argument);
	all->file = argument;
	free(path);
	return valid;
}

/* Returns the new version's protocol in a scenario file, or NULL if that has no base. */
static const struct protocol *protocol_with_base(const char *file, const struct setting_list *set,
						 bool *valid)
{
	char *path = shipped_resolve_scenario(file);
	struct complaints complaints = {0};
	struct node *tree = path ? scenario_read_tree(path, &complaints) : NULL;
	const bool has_base = tree && (base_selected() || tree_find(tree, "base"));
	struct scenario *scenario = has_base ? scenario_read_with(path, set, &complaints) : NULL;
	const struct versions *versions = scenario ? scenario->base.versions : NULL;

	if (has_base && !scenario)
		scenario_print_errors(path, &complaints, set);
	*valid = !has_base || (scenario && own_code_check(scenario));
	scenario_free(scenario);
	tree_free(tree);
	free(path);
	return versions ? versions->code[VERSION_NEW] : NULL;
}

/* Replaces the contenders with the two versions of `own`, or else of the only contender. */
static bool contend_with_base(struct contenders *all, const struct protocol *own)
{
	own = own || !all->count ? own : all->list[0];
	if (!own || all->count > 1 || !registry_brought(own) ||
	    (all->count && all->list[0] != own)) {
		complain_of(
			"--base compares two versions of your own code; accepted: one --plugin, "
			"--exec or scenario that names it, and no other protocol");
		return false;
	}
	*all = (struct contenders){{own, own}, {"base", "new"}, VERSIONS, all->file};
	return true;
}

/* The contenders replace the file's own code, so a built-in one must not have that code's name. */
static bool names_are_clear(const struct contenders *all)
{
	char *path = shipped_resolve_scenario(all->file);
	bool clear = true;

	if (path && !file_is_stream(path))
		scenario_free(scenario_read(path, &(struct complaints){0}));
	for (unsigned i = 0; clear && i < all->count; i++) {
		clear = !registry_is_replaced(all->list[i]);
		if (!clear)
			namesakes_refuse(all->file, "protocol", all->list[i]->name);
	}
	free(path);
	return clear;
}

bool compare_find_contenders(struct contenders *all, struct sweep_arguments *arguments, int count,
			     char **operands)
{
	const struct protocol *own = NULL;
	bool valid = true;

	for (int i = 0; valid && i < count; i++) {
		const struct protocol *protocol = protocol_argument_find(operands[i]);

		valid = protocol ? add_contender(all, protocol, operands[i])
				 : add_file(all, operands[i]);
	}
	if (valid && all->file && (base_selected() || !all->count))
		own = protocol_with_base(all->file, &arguments->set, &valid);
	arguments->compares_versions = own || base_selected();
	for (unsigned i = 0; valid && !own && protocols[i]; i++)
		if (registry_brought(protocols[i]))
			valid = add_contender(all, protocols[i], protocols[i]->name);
	if (valid && arguments->compares_versions)
		return contend_with_base(all, own);
	return valid && (!all->file || names_are_clear(all));
}

/* Returns whether the option has its default in the protocol, which may be NULL. */
static bool restates_default(const struct protocol *protocol, const struct node *key)
{
	for (const struct option *option = protocol ? protocol->options : NULL;
	     option && option->name; option++)
		if (!strcmp(option->name, key->text))
			return key->value->text && !strcmp(key->value->text, option->fallback);
	return false;
}

/* `options` were written for `owner`. They apply to `protocol` if it has them, and if they change
 * the owner. */
static void remove_foreign_options(struct node *options, const struct protocol *owner,
				   const struct protocol *protocol)
{
	for (struct node *key = options && options->kind == NODE_MAP ? options->first : NULL, *next;
	     key; key = next) {
		next = key->next;
		const bool changes_owner = !restates_default(owner, key);

		if (changes_owner && contender_has_option(protocol, key->text))
			continue;
		if (changes_owner)
			complain_of(
				"warning: %s runs without the option %s, which it does not have",
				protocol->name, key->text);
		tree_remove(options, key);
	}
}

/* Adds the protocol's `compared_options` that a cluster of one group omits. */
static void add_compared_options(struct node *cluster, const struct protocol *protocol)
{
	const char *text = cluster->kind == NODE_MAP ? protocol->compared_options : NULL;
	struct node *options = text ? tree_read(text, strlen(text), &(struct complaints){0}) : NULL;
	struct node *stated = tree_find(cluster, "options");

	if (options && !stated)
		tree_put(cluster, "options", options);
	for (const struct node *key = options && options->kind == NODE_MAP ? options->first : NULL;
	     key && stated && stated->kind == NODE_MAP; key = key->next)
		if (!tree_find(stated, key->text))
			tree_put(stated, key->text, key->value);
	tree_free(options);
}

/* A scenario file of one group keeps its cluster, except for the program. `file` may be NULL. */
static void write_contender_cluster(const struct node *file, const struct protocol *protocol,
				    const char *plain, struct text *out)
{
	struct node *own = tree_read(plain, strlen(plain), &(struct complaints){0});
	const struct node *base = tree_find(file, "cluster"), *named = tree_find(base, "protocol");
	const struct protocol *owner = named && named->text ? spelling_find_protocol(named->text)
							    : NULL;

	for (const struct node *key = base && base->kind == NODE_MAP ? base->first : NULL; key;
	     key = key->next)
		if (strcmp(key->text, "protocol") != 0 && strcmp(key->text, "exec") != 0)
			tree_put(own, key->text, key->value);
	assert(protocol);
	if (owner != protocol)
		remove_foreign_options(tree_find(own, "options"), owner, protocol);
	add_compared_options(own, protocol);
	tree_write(own, out);
	tree_free(own);
}

/* Returns the argument of --vary for the protocols. The caller frees it. */
static char *protocol_axis(const struct contenders *all, const struct plain *plain,
			   const struct setting_list *set)
{
	char *path = all->file ? shipped_resolve_scenario(all->file) : NULL;
	struct node *file = path ? scenario_read_tree(path, &(struct complaints){0}) : NULL;
	struct text axis = {0};
	struct node *common[SETTINGS_MAX];
	size_t count = 0;

	for (unsigned i = 0; i < set->count; i++) /* Options are distributed later. */
		if (!setting_is_within(set->settings[i]->text, "cluster.options"))
			common[count++] = set->settings[i];
	if (file)
		settings_apply(file, common, count, &(struct complaints){0});
	const struct node *named = tree_find(tree_find(file, "cluster"), "app");
	const struct app *app = named && named->text ? app_named(named->text) : NULL;
	const bool has_parts = (app && app->operations[0].parts) ||
			       tree_find(tree_find(file, "workload"), "parts");
	const bool lacks_parts = file && plain->parts && !has_parts;

	for (unsigned i = 0; i < all->count; i++) {
		text_add(&axis, "%s", i ? "," : "protocol=");
		tree_write_text(all->labels[i], &axis);
		text_add(&axis, "={cluster: ");
		write_contender_cluster(file, all->list[i], plain->clusters[i], &axis);
		if (lacks_parts)
			text_add(&axis, ", workload.parts: %u", plain->parts);
		text_add(&axis, "}");
	}
	tree_free(file);
	free(path);
	return axis.bytes;
}

/* Likewise for the base and the new version. A scenario file keeps its cluster. */
static char *version_axis(const struct contenders *all, const struct plain *plain)
{
	const char *key = all->file ? "" : ", cluster: ",
		   *cluster = all->file ? "" : plain->clusters[0];

	return text_printf("protocol=%s={run.versions: base%s%s},%s={run.versions: new%s%s}",
			   all->labels[0], key, cluster, all->labels[1], key, cluster);
}

/* ---- The sweep ------------------------------------------------------------------------------- */

/* Returns false after an error if an option would make the labels of the protocols false. */
static bool keeps_protocols(const struct sweep *sweep)
{
	static const char *const keys[] = {"cluster.protocol", "cluster.exec", NULL};

	for (const char *const *key = keys; *key; key++) {
		bool is_set = tree_find(sweep->fixed, *key) != NULL;

		for (unsigned i = 0; i < sweep->parameter_count; i++)
			for (unsigned v = 0; v < sweep->parameters[i].value_count; v++)
				is_set |= tree_find(sweep->parameters[i].values[v].settings,
						    *key) != NULL;
		if (is_set) {
			complain_of("the operands select the protocols, so no option or `sweep` "
				    "section may set %s",
				    *key);
			return false;
		}
	}
	return true;
}

bool compare_plan(struct sweep_plan *plan, struct sweep_arguments *arguments,
		  const struct short_options *shorts, const struct contenders *all)
{
	struct text name = {0};
	struct plain plain;
	char cause[COMPLAINT_MAX];

	for (unsigned i = 0; i < all->count; i++) {
		if (!arguments->compares_versions)
			text_add(&name, "%s%s", i ? "-" : "", all->labels[i]);
		else if (!i)
			text_add(&name, "%s-base", all->list[i]->name);
		arguments->never_restarts |= !all->list[i]->survives.survives_restart;
	}
	bool valid = plain_make(&plain, name.bytes, all->list, all->count);

	if (valid) {
		char *axis = arguments->compares_versions
				     ? version_axis(all, &plain)
				     : protocol_axis(all, &plain, &arguments->set);
		struct sweep_arguments with_axis = *arguments;

		scenario_define(name.bytes, plain.scenario);
		with_axis.contenders = all;
		valid = sweep_parse_vary(&with_axis, axis, cause);
		if (!valid)
			complain_of("--vary: %s", cause);
		valid = valid && sweep_plan_expand(plan, all->file ? all->file : name.bytes,
						   &with_axis, shorts);
		free(axis);
	}
	plain_free(&plain);
	free(name.bytes);
	if (!valid || !sweep_plan_read(plan))
		return false;
	contenders_distribute_options(all, &plan->sweep, &plan->notes);
	return keeps_protocols(&plan->sweep);
}

static void print_options(FILE *out, const char *name, const char *const *values, unsigned count)
{
	for (unsigned i = 0; i < count; i++) {
		fprintf(out, " --%s", name);
		shell_word(out, values[i]);
	}
}

char *compare_command_text(const char *name, const struct sweep_arguments *arguments,
			   const struct short_options *shorts, int count, char **operands)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	fprintf(out, "ordeal %s", name);
	for (int i = 0; i < count; i++)
		shell_word(out, operands[i]);
	shell_own_code(out);
	short_options_print(out, shorts);
	print_options(out, "vary", arguments->varied, arguments->varied_count);
	shell_settings(out, arguments->set.settings, arguments->set.count);
	if (arguments->has_seeds)
		fprintf(out, " --seeds %" PRIu64 "..%" PRIu64, arguments->seeds[0],
			arguments->seeds[1]);
	print_options(out, "plot", arguments->plots, arguments->plot_count);
	return text_stream_close(&stream);
}
