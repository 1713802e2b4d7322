/* See namesakes.h. */
#include "sim/cli/args/namesakes.h"

#include <assert.h>

#include "protocols/registry.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"

static bool has_program_of(const struct scenario *scenario, const struct protocol *protocol)
{
	bool is_stated = external_selected();

	for (unsigned i = 0; i < scenario->group_count; i++)
		is_stated |= scenario->groups[i].protocol == protocol &&
			     !scenario->groups[i].adopts_command;
	return is_stated;
}

/* Returns true if only another scenario has loaded the plug-in or program of this protocol or app.
 * One of the two is NULL. */
static bool is_from_other_scenario(const struct scenario *scenario, const struct protocol *protocol,
				   const struct app *app)
{
	for (unsigned i = 0; plugin_path(i); i++) {
		bool is_own = !plugin_is_named(i) || scenario->listed_plugins >> i & 1;

		for (unsigned group = 0; group < scenario->group_count; group++)
			is_own |= scenario->groups[group].plugin &&
				  plugin_defines(i, scenario->groups[group].protocol, NULL);
		if (plugin_defines(i, protocol, app))
			return !is_own;
	}
	return protocol && !has_program_of(scenario, protocol);
}

void namesakes_refuse(const char *path, const char *kind, const char *name)
{
	complain_of("%s: the name \"%s\" may mean your %s or the built-in one; rename yours, "
		    "or test the two in separate commands",
		    path, name, kind);
}

/* One of `protocol` and `app` is NULL. */
static bool settle(const struct scenario *scenario, const struct protocol *protocol,
		   const struct app *app)
{
	assert(!protocol != !app);
	const void *code = protocol ? (const void *)protocol : app;
	const char *kind = protocol ? "protocol" : "app";
	const char *name = protocol ? protocol->name : app->name;

	if (registry_is_replaced(code) ||
	    (registry_has_replaced(code) && is_from_other_scenario(scenario, protocol, app))) {
		namesakes_refuse(scenario->path, kind, name);
		return false;
	}
	if (registry_reserve(code) && registry_has_replaced(code))
		complain_of("note: your %s %s replaces the built-in one", kind, name);
	return true;
}

bool namesakes_settle(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];

		if (!settle(scenario, group->protocol, NULL) ||
		    (group->app && !settle(scenario, NULL, group->app)))
			return false;
	}
	return true;
}
