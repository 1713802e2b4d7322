/* Opens scenario files for the commands, loads plug-ins, and tells what is wrong with them. */
#include "sim/cli/args/file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/protocol_argument.h"
#include "sim/cli/args/shipped.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/file_kind.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/workload/clients.h"

void shell_settings(FILE *out, struct node *const *settings, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		char *text = setting_text(settings[i]);

		fputs(" --set", out);
		shell_word(out, text);
		free(text);
	}
}

void scenario_print_errors(const char *path, const struct complaints *complaints,
			   const struct setting_list *settings)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);
	bool in_file = false;

	complaints_print(out, path, NULL, complaints);
	for (unsigned i = 0; i < complaints->count; i++)
		in_file |= complaints->list[i].line != 0;
	if (in_file && settings && settings->count) {
		fputs("  note: the scenario was read with", out);
		shell_settings(out, settings->settings, settings->count);
		fputc('\n', out);
	}
	char *text = text_stream_close(&stream);

	fflush(stdout);
	complain_text(text);
}

struct scenario *scenario_of_file(const char *argument, const struct setting_list *settings,
				  FILE *warnings)
{
	char *path = shipped_resolve_scenario(argument);
	struct complaints complaints = {0};

	if (!path)
		return NULL;
	struct scenario *scenario = settings ? scenario_read_with(path, settings, &complaints)
					     : scenario_read(path, &complaints);

	fflush(stdout);
	if (scenario)
		scenario_warn_of_load(scenario, &complaints);
	if (!scenario)
		scenario_print_errors(path, &complaints, settings);
	else if (warnings)
		complaints_print(warnings, path, NULL, &complaints);
	free(path);
	if (!scenario || own_code_check(scenario))
		return scenario;
	scenario_free(scenario);
	return NULL;
}

bool scenario_file_has_sweep(const char *path, const struct setting_list *settings)
{
	struct complaints ignored = {0};
	struct node *root = file_is_stream(path) ? NULL : scenario_read_tree(path, &ignored);

	if (root)
		settings_apply(root, settings->settings, settings->count, &ignored);
	bool has_sweep = tree_key(root, "sweep");

	tree_free(root);
	return has_sweep;
}

char *shell_program(void)
{
	struct text_stream stream;

	shell_word(text_stream_open(&stream), program_invocation_name);
	char *text = text_stream_close(&stream);

	memmove(text, text + 1, strlen(text)); /* Drops the space before the word. */
	return text;
}

void shell_as_called(FILE *out, const char *command)
{
	char *program = shell_program();

	fprintf(out, "%s%s", program, command + strcspn(command, " "));
	free(program);
}

void shell_own_code(FILE *out)
{
	for (unsigned i = 0; plugin_path(i); i++) {
		if (plugin_is_named(i))
			continue;
		fputs(" --plugin", out);
		shell_word(out, plugin_path(i));
	}
	if (external_selected()) {
		fputs(" --exec", out);
		shell_word(out, external_selected());
	}
	if (base_selected()) {
		fputs(" --base", out);
		shell_word(out, base_selected());
	}
}

static void shell_command(FILE *out, const char *command, const char *path)
{
	fprintf(out, "ordeal %s", command);
	if (!protocol_argument_is_implied(path))
		shell_word(out, path);
	shell_own_code(out);
}

void shell_run(FILE *out, const char *path)
{
	shell_command(out, "run", path);
}

void shell_shrink(FILE *out, const char *path)
{
	shell_command(out, "shrink", path);
}
