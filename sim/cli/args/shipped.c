/* The data directory and the shipped scenarios: see shipped.h. */
#include "sim/cli/args/shipped.h"

#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocols/registry.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/suggest.h"

#define SCENARIOS "scenarios/"
#define EXTENSION ".yaml"

static bool is_file(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 && !S_ISDIR(status.st_mode);
}

static bool is_data_dir(const char *directory)
{
	char *header = text_printf("%s/sim/ordeal.h", directory);
	bool found = is_file(header);

	free(header);
	return found;
}

const char *shipped_data_dir(void)
{
	/* For bin/ordeal, build/ordeal and build/VARIANT/ordeal. */
	static const char *const places[] = {"../share/ordeal", "..", "../.."};
	static char found[PATH_MAX];
	char executable[PATH_MAX], candidate[2 * PATH_MAX];

	if (found[0])
		return found;
	if (!realpath("/proc/self/exe", executable))
		return NULL;
	*strrchr(executable, '/') = '\0';
	for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
		snprintf(candidate, sizeof(candidate), "%s/%s", executable, places[i]);
		if (is_data_dir(candidate) && realpath(candidate, found))
			return found;
	}
	found[0] = '\0';
	return NULL;
}

const char *shipped_require_data_dir(void)
{
	const char *directory = shipped_data_dir();

	if (!directory)
		complain_of("cannot find the data directory: the executable must be in PREFIX/bin "
			    "beside PREFIX/share/ordeal, or in the build directory of a checkout");
	return directory;
}

/* Returns the glob pattern of all shipped scenarios, with the directory's name escaped. */
static char *scenario_pattern(const char *directory)
{
	static const char files[] = "/" SCENARIOS "*/*" EXTENSION;
	char *pattern = memory_checked(malloc(2 * strlen(directory) + sizeof(files)));
	char *end = pattern;

	for (; *directory; directory++) {
		if (strchr("*?[\\", *directory))
			*end++ = '\\';
		*end++ = *directory;
	}
	memcpy(end, files, sizeof(files));
	return pattern;
}

void shipped_scenarios_find(struct shipped_scenarios *list)
{
	const char *directory = shipped_data_dir();
	glob_t files = {0};

	*list = (struct shipped_scenarios){NULL, 0};
	if (!directory)
		return;
	char *pattern = scenario_pattern(directory);

	if (glob(pattern, 0, NULL, &files) == GLOB_NOSPACE)
		out_of_memory();
	list->names = memory_checked(calloc(files.gl_pathc + 1, sizeof(*list->names)));
	for (; list->count < files.gl_pathc; list->count++) {
		const char *name = files.gl_pathv[list->count] + strlen(directory) +
				   strlen("/" SCENARIOS);

		list->names[list->count] = memory_checked(
			strndup(name, strlen(name) - strlen(EXTENSION)));
	}
	globfree(&files);
	free(pattern);
}

void shipped_scenarios_free(struct shipped_scenarios *list)
{
	while (list->count)
		free(list->names[--list->count]);
	free(list->names);
	list->names = NULL;
}

char *shipped_scenario_path(const char *name)
{
	const char *directory = shipped_data_dir();

	if (!directory || name[0] == '/' || name[0] == '.' || strstr(name, "/."))
		return NULL;
	char *path = text_printf("%s/" SCENARIOS "%s" EXTENSION, directory, name);

	if (is_file(path))
		return path;
	free(path);
	return NULL;
}

/* Returns the rest of `name` after a protocol's name and `separator`, or NULL. */
static const char *after_protocol(const char *name, char separator,
				  const struct protocol **protocol)
{
	const char *end = strchr(name, separator);
	char *word = end ? text_printf("%.*s", (int)(end - name), name) : NULL;

	*protocol = word ? spelling_find_protocol(word) : NULL;
	free(word);
	return *protocol ? end + 1 : NULL;
}

/* Returns the rest of PROTOCOL/NAME or FOLDER/PROTOCOL-NAME, or NULL for another protocol. */
static const char *name_within(const char *name, const struct protocol *wanted)
{
	const struct protocol *found;
	const char *own = after_protocol(name, '/', &found);

	if (found != wanted)
		own = after_protocol(strchr(name, '/') + 1, '-', &found);
	return found == wanted ? own : NULL;
}

/* Finds PROTOCOL/NAME in any spelling of the protocol, also as FOLDER/PROTOCOL-NAME. */
static char *path_by_protocol(const char *argument)
{
	const struct protocol *wanted;
	const char *name = after_protocol(argument, '/', &wanted);
	struct shipped_scenarios list = {0};
	char *path = NULL;

	if (name)
		shipped_scenarios_find(&list);
	for (size_t i = 0; !path && i < list.count; i++) {
		const char *own = name_within(list.names[i], wanted);

		if (own && !strcmp(own, name))
			path = shipped_scenario_path(list.names[i]);
	}
	shipped_scenarios_free(&list);
	return path;
}

/* Like shipped_scenario_path(), but it also accepts PROTOCOL/NAME in any spelling. */
static char *shipped_scenario_find(const char *name)
{
	char *path = shipped_scenario_path(name);

	return path ? path : path_by_protocol(name);
}

/* Returns the protocol or shipped scenario that `name` may mean, or NULL. The caller frees it. If
 * the name starts with a protocol, only that protocol's scenarios are candidates. */
static char *nearest_scenario(const char *name)
{
	const struct protocol *wanted;
	const char *rest = after_protocol(name, strchr(name, '/') ? '/' : '-', &wanted);
	struct suggestion search = {.written = rest ? rest : name};
	struct shipped_scenarios list;

	for (unsigned i = 0; protocols[i] && !wanted; i++)
		suggest_offer(&search, protocols[i]->name, protocols[i]->name, NULL, NULL);
	if (!wanted) /* See registry_alias(). */
		suggest_offer(&search, "paxos", "paxos", NULL, NULL);
	shipped_scenarios_find(&list);
	for (size_t i = 0; i < list.count; i++) {
		const char *own = wanted ? name_within(list.names[i], wanted) : list.names[i];

		if (own)
			suggest_offer(&search, list.names[i], own, NULL, NULL);
	}
	char *near = search.best && (wanted || search.count <= 2) ? copy_text(search.best) : NULL;

	shipped_scenarios_free(&list);
	return near;
}

/* Reports a missing operand. Returns false if it is an ordinary path, which the reader reports. */
static bool refuse_scenario(const char *argument)
{
	const char *start = argument + (strncmp(argument, SCENARIOS, strlen(SCENARIOS))
						? 0
						: strlen(SCENARIOS));
	char *name = text_printf("%.*s", (int)strcspn(start, "."), start);
	char *near = nearest_scenario(name), *file = text_printf("%s" EXTENSION, argument);
	const char *meant = is_file(file) ? file : near;
	const bool refused = !strchr(argument, '.') ||
			     (near && strchr(name, '/') && !strcmp(near, name));

	if (refused)
		complain_of(
			meant ? "there is no file, protocol or shipped scenario \"%s\"; "
				"did you mean %s?"
			      : "there is no file, protocol or shipped scenario \"%s\"; see: %s",
			argument,
			meant ? meant : "ordeal list scenarios, or ordeal list protocols");
	free(file);
	free(near);
	free(name);
	return refused;
}

char *shipped_resolve_scenario(const char *argument)
{
	if (scenario_definition(argument) || is_file(argument))
		return copy_text(argument);
	const struct protocol *protocol = protocol_argument_find(argument);

	if (protocol)
		return protocol_argument_define(argument, protocol) ? copy_text(argument) : NULL;
	char *path = shipped_scenario_find(argument);

	if (path)
		return path;
	if (argument[0] != '/' && access(argument, F_OK) != 0 && errno == ENOENT &&
	    refuse_scenario(argument))
		return NULL;
	return memory_checked(strdup(argument));
}
