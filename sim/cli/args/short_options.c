/* See short_options.h. */
#include "sim/cli/args/short_options.h"

#include "sim/cli/args/values.h"

#define SHORT_OPTION_ROW(id, name, argument, path, help) [SHORT_##id] = {name, path}
const struct short_option_row short_option_rows[SHORT_OPTIONS] = {
	SHORT_OPTION_TABLE(SHORT_OPTION_ROW)};

bool short_option_parse(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct short_values *values = target;

	return flag_append(values->list, &values->count, SHORT_REPEATS_MAX, value, complaint);
}

bool short_options_any(const struct short_options *options)
{
	for (unsigned option = 0; option < SHORT_OPTIONS; option++)
		if (options->of[option].count)
			return true;
	return false;
}

void short_options_print(FILE *out, const struct short_options *options)
{
	for (unsigned option = 0; option < SHORT_OPTIONS; option++)
		for (unsigned i = 0; i < options->of[option].count; i++) {
			fprintf(out, " --%s", short_option_rows[option].name);
			shell_word(out, options->of[option].list[i]);
		}
}
