/* See defaults.h. */
#include "sim/scenario/defaults.h"

#include <string.h>

#include "protocols/registry.h"
#include "sim/base/encoding.h"
#include "sim/scenario/reader.h"

char *defaults_name(const char *path)
{
	const char *slash = strrchr(path, '/'), *stem = slash ? slash + 1 : path;
	const char *dot = strrchr(stem, '.');
	char name[SCENARIO_NAME_MAX + 1], *end = name;

	for (size_t size; *stem && stem != dot; stem += size ? size : 1) {
		size = text_character(stem, strlen(stem));
		if (end + (size ? size : 1) > name + SCENARIO_NAME_MAX)
			break;
		if (text_letter(stem) || (end > name && *stem == '_'))
			end = mempcpy(end, stem, size);
		else if (end > name)
			*end++ = '-';
	}
	*end = '\0';
	return copy_text(*name && strcmp(name, "latest") != 0 ? name : "scenario");
}

unsigned defaults_nodes(const struct protocol *protocol)
{
	enum { USUAL = 3 };

	if (protocol && protocol->members_min > USUAL)
		return protocol->members_min;
	if (protocol && protocol->members_max && protocol->members_max < USUAL)
		return protocol->members_max;
	return USUAL;
}

/* Returns whether the app is a part of one protocol's cluster, and not meant for clients. */
static bool is_private(const struct app *app)
{
	bool found = false;

	for (const struct protocol *const *other = protocols; *other; other++) {
		found |= (*other)->asked_app == app && (*other)->sends_own_commands;
		for (const struct app *const *own = (*other)->apps; own && *own; own++)
			found |= *own == app && (*other)->fuzz_scenarios;
	}
	return found;
}

/* A protocol that brings apps supports only those. A transaction cannot span asked groups. */
bool defaults_app_fits(const struct protocol *protocol, const struct app *app)
{
	bool transactions = false, brings = false, brought = false;

	for (const struct app *const *own = protocol->apps; own && *own; own++) {
		if (*own == protocol->asked_app)
			continue; /* Another group runs it. */
		brings = true;
		brought |= *own == app;
	}
	if (!brings)
		brought = !is_private(app);
	for (unsigned i = 0; i < operation_count(app); i++)
		transactions |= app->operations[i].parts != 0;
	return brought && serves(protocol, app) &&
	       !(protocol->replied && !protocol->fuzz_scenarios && transactions);
}

const struct app *defaults_preferred_app(unsigned index)
{
	static const char *const first[] = {"kv", "register", NULL};

	for (const char *const *name = first; *name; name++)
		if (index-- == 0)
			return app_named(*name);
	for (const struct app *const *app = apps; *app; app++)
		if (!text_is_among((*app)->name, first) && index-- == 0)
			return *app;
	return NULL;
}

const struct app *defaults_app(const struct protocol *protocol)
{
	const struct app *app;

	for (unsigned i = 0; protocol && (app = defaults_preferred_app(i)); i++)
		if (defaults_app_fits(protocol, app))
			return app;
	return defaults_preferred_app(0);
}
