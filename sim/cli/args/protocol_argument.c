/* See protocol_argument.h. */
#include "sim/cli/args/protocol_argument.h"

#include <string.h>
#include <sys/stat.h>

#include "protocols/registry.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/spelling.h"
#include "sim/search/plain.h"

static const char *implied_name;

const struct protocol *protocol_argument_find(const char *argument)
{
	struct stat file;

	if (stat(argument, &file) == 0 && !S_ISDIR(file.st_mode))
		return NULL;
	return spelling_find_protocol(argument);
}

bool protocol_argument_check_flag(const char *name)
{
	const struct protocol *named = spelling_find_protocol(name);

	if (!named || registry_brought(named) || strcmp(named->name, name) == 0)
		return true;
	for (unsigned i = 0; protocols[i]; i++)
		if (registry_brought(protocols[i])) {
			complain_of("--protocol: there is no protocol \"%s\"; accepted: %s for "
				    "your code, or %s for the built-in protocol",
				    name, protocols[i]->name, named->name);
			return false;
		}
	return true;
}

bool protocol_argument_define(const char *argument, const struct protocol *protocol)
{
	struct plain plain;

	if (external_selected() && !external_traits(protocol)->out_of_process) {
		complain_of("both \"%s\" and --exec select a protocol; leave out one, or use "
			    "`ordeal compare`",
			    argument);
		return false;
	}
	if (!plain_make(&plain, argument, &protocol, 1))
		return false;
	scenario_define(argument, plain.scenario);
	plain_free(&plain);
	return true;
}

const char *protocol_argument_or_operand(const char *command, int count, char **operands)
{
	const struct protocol *own = NULL;
	unsigned loaded = 0;

	if (count == 1)
		return operands[0];
	for (const struct protocol *const *protocol = protocols; *protocol; protocol++)
		if (registry_brought(*protocol) || plugin_attaches_to(*protocol)) {
			own = *protocol;
			loaded++;
		}
	if (count || loaded != 1) {
		complain_of("%s %s scenario or protocol, as in `ordeal %s %s`; see: ordeal help %s",
			    command, count ? "takes one" : "needs a", command,
			    count ? operands[0]
			    : own ? own->name
				  : "PROTOCOL",
			    command);
		return NULL;
	}
	implied_name = own->name;
	return protocol_argument_define(implied_name, own) ? implied_name : NULL;
}

bool protocol_argument_is_implied(const char *argument)
{
	return implied_name && !strcmp(argument, implied_name);
}
