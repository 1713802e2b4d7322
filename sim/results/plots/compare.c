/* See compare.h. */
#include "sim/results/plots/compare.h"

#include <assert.h>
#include <string.h>

#include "sim/results/plots/picture.h"

/* A name is shortened to fit the legend, and loses the characters that gnuplot would interpret. */
static void write_legend_name(const char *name, bool column, FILE *out)
{
	const size_t room = (size_t)(((column ? COLUMN_CM : inner_cm(false)) - 1.3) / LETTER_CM);
	const bool is_cut = strlen(name) > room;
	size_t length = is_cut ? room - 3 : strlen(name);

	while (length && ((unsigned char)name[length] & 0xC0) == 0x80) /* Inside a character. */
		length--;
	for (const char *at = name; at < name + length; at++)
		fputc(strchr("'\\`@", *at) || (unsigned char)*at < ' ' ? '?' : *at, out);
	fputs(is_cut ? "..." : "", out);
}

void compare_script_begin(const char *name, const struct compared *list, unsigned count,
			  bool column, FILE *out)
{
	assert(count <= COMPARED_MAX);
	script_begin(out, name, column);
	fprintf(out, "x_max = 1\nlanes = 0\nhas_fault = 0\nhas_heal = 0\nresults = %u\n", count);
	fprintf(out, "array names[%u]\n", count);
	for (unsigned i = 0; i < count; i++) {
		fprintf(out, "names[%u] = '", i + 1);
		write_legend_name(list[i].name, column, out);
		fputs("'\n", out);
	}
}

void compare_caption_end(const struct compared *list, unsigned count, FILE *out)
{
	const bool same = compared_share_build(list, count);

	for (unsigned i = 0; !same && i < count; i++) {
		fprintf(out, "%s: ", list[i].name);
		plot_caption_end(out, list[i].run.build);
	}
	if (same)
		plot_caption_end(out, list[0].run.build);
}
