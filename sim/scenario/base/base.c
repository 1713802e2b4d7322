/* See base.h. */
#include "sim/scenario/base/base.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/array.h"
#include "sim/base/cut.h"
#include "sim/base/path.h"
#include "sim/base/shell.h"
#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/base/borrowed.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/types.h"
#include "sim/world/versions/versions.h"

static_assert((int)PLUGIN_WHY_MAX <= (int)EXTERNAL_WHY_MAX, "one buffer serves both loaders");
static_assert((int)VERSIONS_WHY_MAX <= (int)EXTERNAL_WHY_MAX, "and the matching");

static const char *selection;
static bool ignores_recorded, selection_failed;

bool base_select(const char *name, char *why)
{
	if (selection || !external_is_valid_command(name)) {
		snprintf(why, EXTERNAL_WHY_MAX,
			 "accepted: one plug-in or command, as one line of 1 to %d bytes",
			 EXTERNAL_COMMAND_MAX);
		return false;
	}
	selection = name;
	return true;
}

const char *base_selected(void)
{
	return selection;
}

bool base_selection_failed(void)
{
	return selection_failed;
}

void base_ignore_recorded(void)
{
	ignores_recorded = true;
}

/* ---- Upgrades -------------------------------------------------------------------------------- */

/* `versions` is a set of enum code_version. A nemesis may upgrade to either. */
static bool upgrades_to(const struct scenario *scenario, unsigned versions)
{
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind == FAULT_UPGRADE &&
		    versions >> scenario->faults[i].amount & 1)
			return true;
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		if (scenario->nemeses[i].weight[FAULT_UPGRADE])
			return true;
	return false;
}

static bool has_upgrades(const struct scenario *scenario)
{
	return upgrades_to(scenario, 1U << VERSION_NEW | 1U << VERSION_OLD);
}

bool base_is_used(const struct scenario *scenario)
{
	return scenario->base.versions &&
	       (scenario->base.runs == RUNS_BASE || has_upgrades(scenario));
}

static bool same_operations(const struct app_operation *a, const struct app_operation *b)
{
	while (a->name && b->name && !strcmp(a->name, b->name))
		a++, b++;
	return !a->name && !b->name;
}

/* The scenario refers to operations by their numbers, so both apps must have the same ones. */
static void use_own_app(const struct protocol *base, struct group_setup *setup)
{
	for (const struct app *const *app = base->apps; app && *app; app++) {
		if (strcmp((*app)->name, setup->app->name) != 0 ||
		    !same_operations((*app)->operations, setup->app->operations))
			continue;
		setup->app = *app;
		setup->app_extension = app_extension_copy(
			app_extension_find(base->app_extensions, *app));
	}
}

void base_set_up_group(const struct scenario *scenario, unsigned group, bool elsewhere,
		       struct group_setup *setup)
{
	const struct scenario_base *base = &scenario->base;
	const struct versions *versions = elsewhere ? base->elsewhere : base->versions;

	assert(base_is_used(scenario));
	if (base->runs == RUNS_BASE && setup->app)
		use_own_app(versions->code[VERSION_OLD], setup);
	if (scenario->groups[group].protocol != base->versions->code[VERSION_NEW])
		return;
	setup->versions = versions;
	if (!setup->traits.killed)
		setup->traits.killed = external_traits(versions->code[VERSION_OLD])->killed;
	setup->keeps_version = base->runs != RUNS_BOTH;
	setup->starts_on_base = setup->keeps_version ? base->runs == RUNS_BASE
						     : upgrades_to(scenario, 1U << VERSION_NEW);
}

static void remove_upgrades(struct scenario *scenario)
{
	unsigned faults = 0, nemeses = 0;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind != FAULT_UPGRADE)
			scenario->faults[faults++] = scenario->faults[i];
	scenario->fault_count = faults;
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		if (!scenario->nemeses[i].weight[FAULT_UPGRADE])
			scenario->nemeses[nemeses++] = scenario->nemeses[i];
	scenario->nemesis_count = nemeses;
	scenario->base.downgrades = false;
}

/* ---- Loading --------------------------------------------------------------------------------- */

/* Returns an options struct with the defaults, which lives as long as the process. */
static const void *default_options(const struct protocol *protocol, char *why)
{
	void *options = array_new(1, protocol->options_size + 1);

	external_bind_options(protocol, options);
	for (const struct option *option = protocol->options; option && option->name; option++) {
		const struct key key = key_of_option(option);

		if (!value_read(&key, option->fallback, options))
			continue;
		cut_format(why, EXTERNAL_WHY_MAX, "the default of its option %s is invalid",
			   option->name);
		free(options);
		return NULL;
	}
	return options;
}

/* A search reads many scenarios, so each pair of tables is matched once. */
static const struct versions *match(const struct protocol *new, const struct protocol *old,
				    char *why)
{
	static const struct versions **known;
	static size_t count;
	char difference[EXTERNAL_WHY_MAX];

	for (size_t i = 0; i < count; i++)
		if (known[i]->code[VERSION_NEW] == new &&known[i]->code[VERSION_OLD] == old)
			return known[i];
	const void *defaults[VERSIONS] = {default_options(new, why), default_options(old, why)};
	const struct versions *versions = NULL;

	if (!defaults[VERSION_NEW] || !defaults[VERSION_OLD])
		return NULL;
	if (external_can_mix(new, old, difference))
		versions = versions_match((const struct protocol *[]){new, old}, defaults,
					  difference);
	if (!versions) {
		cut_format(why, EXTERNAL_WHY_MAX, "the two versions cannot run together: %s",
			   difference);
		free((void *)(uintptr_t)defaults[VERSION_NEW]);
		free((void *)(uintptr_t)defaults[VERSION_OLD]);
		return NULL;
	}
	known = array_reserve(known, count, 1, sizeof(const struct versions *));
	return known[count++] = versions;
}

/* Returns the protocol of the last group that runs the user's code, or NULL. Among plug-ins, one
 * with the name of `old` comes first. `old` may be NULL. */
static const struct protocol *own_protocol(const struct scenario *scenario,
					   const struct protocol *old)
{
	const struct protocol *last = NULL;

	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct protocol *protocol = scenario->groups[i].protocol;

		if (external_traits(protocol)->out_of_process)
			return protocol;
		if (!registry_brought(protocol))
			continue;
		if (old && !strcmp(old->name, protocol->name))
			return protocol;
		last = protocol;
	}
	return last;
}

/* Returns whether the user's code is an external program, so that a base is a command. */
static bool is_program(const struct scenario *scenario)
{
	return external_traits(own_protocol(scenario, NULL))->out_of_process;
}

static bool match_both(struct scenario *scenario, const struct protocol *old, char *why)
{
	const struct protocol *new = own_protocol(scenario, old);

	scenario->base.versions = match(new, old, why);
	if (scenario->base.versions)
		scenario->base.elsewhere = match(plugin_elsewhere(new), plugin_elsewhere(old), why);
	return scenario->base.versions != NULL;
}

/* A search reads many scenarios, so a base that has passed is not started again. */
static bool runs_own_code(const struct scenario *scenario, const struct protocol *old, char *why)
{
	static const struct protocol *passed;
	const struct protocol *new = own_protocol(scenario, old);

	if (is_program(scenario) && old != passed &&
	    borrowed_find(external_command(new), external_command(old), scenario->directory, why))
		return false;
	passed = old;
	return true;
}

static bool load(struct scenario *scenario, bool is_optional, char *why)
{
	const struct protocol *old;

	if (is_program(scenario)) {
		old = external_base(scenario->base.name, scenario->directory, is_optional, why);
	} else {
		char *path = path_join(scenario->directory, scenario->base.name);

		old = plugin_load_base(path, selection != NULL, why);
		free(path);
	}
	return old && match_both(scenario, old, why) && runs_own_code(scenario, old, why);
}

/* Makes the user's code its own base, unless it brings a second version. */
static void use_same_build(struct reading *reading, const struct node *root)
{
	struct scenario *scenario = reading->scenario;
	const struct protocol *own = own_protocol(scenario, NULL);
	char why[EXTERNAL_WHY_MAX];

	scenario->base.is_same_build = !external_traits(own)->upgrades;
	if (scenario->base.is_same_build && !exec_is_unchecked(scenario) &&
	    !match_both(scenario, own, why))
		refuse(reading, root, "upgrade: %s", why);
}

/* The user has typed --base in the working directory. The caller frees the result. */
static char *selection_for(const struct scenario *scenario)
{
	char *here = scenario->directory ? realpath(".", NULL) : NULL;

	if (!here)
		return copy_text(selection);
	char *name = is_program(scenario) ? shell_command_in(here, selection)
					  : path_join(here, selection);

	free(here);
	return name;
}

/* ---- The key --------------------------------------------------------------------------------- */

bool read_base(struct reading *reading, const struct key *key, const struct node *node, void *base)
{
	if (!expect_kind(reading, key->name, node, NODE_TEXT))
		return false;
	const char *wrong = node->text[0] ? read_text(key, node->text, base) : "is empty";

	if (wrong)
		refuse_value(reading, key, node, wrong);
	return !wrong;
}

/* A base that no node runs would only tie a saved finding, or a baseline, to that file. */
void emit_base(const struct writing *to, struct text *out)
{
	const struct scenario *scenario = to->scenario;
	const bool is_kept = scenario->base.is_stated &&
			     !regression_is_finding(&scenario->regression);

	if (scenario->base.name &&
	    (is_kept || scenario->base.runs == RUNS_BASE || has_upgrades(scenario)))
		write_text(to->key, to->base, out);
}

void base_resolve(struct reading *reading, const struct node *root)
{
	struct scenario *scenario = reading->scenario;
	struct scenario_base *base = &scenario->base;
	const struct node *key = tree_find(root, "base");
	const bool has_servers = scenario->server != NULL;
	const bool is_own = !has_servers && own_protocol(scenario, NULL);
	const bool is_recorded = regression_is_finding(&scenario->regression) && !selection &&
				 key && regression_has_recorded(reading, key);
	char why[EXTERNAL_WHY_MAX] = "the search has no base";

	base->is_stated = key != NULL;
	if (selection && is_own) {
		free(base->name);
		base->name = selection_for(scenario);
	}
	if (base->runs == RUNS_BASE && !base->name)
		refuse(reading, place_in(root, "run", "versions"),
		       "versions: there is no base; accepted: --base, or the key `base`");
	if (key && !is_own)
		refuse(reading, key, "base: accepted only for a plug-in or an external program%s",
		       has_servers ? "; a server has the key server.upgrade" : "");
	if (!base->name && is_own && has_upgrades(scenario))
		use_same_build(reading, root);
	if (!base->name || !is_own || exec_is_unchecked(scenario))
		return;
	if (!selection &&
	    !named_code_admit(is_program(scenario) ? NAMED_CODE_ALL : NAMED_CODE_PLUGINS,
			      (struct skipped_code){"--base", base->name, scenario->directory}))
		return;
	if (!(is_recorded && ignores_recorded) && load(scenario, is_recorded, why))
		return;
	if (!is_recorded || base->runs == RUNS_BASE) {
		selection_failed = selection != NULL;
		refuse(reading, key && !selection ? key : root, "%s %s: %s",
		       selection ? "--base" : "base:", base->name, why);
		return;
	}
	warn_of(reading, key, "base: the finding runs without its upgrades, because of: %s", why);
	base->versions = base->elsewhere = NULL;
	base->is_missing = has_upgrades(scenario);
	remove_upgrades(scenario);
}
