/* See text_filter.h. */
#include "sim/base/text_filter.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

static struct text_filter *active_filter;
static char *delayed_heading;
static char current_section[TEXT_COLUMNS];

static void forget_heading(void)
{
	free(delayed_heading);
	delayed_heading = NULL;
}

static void print_heading(FILE *out, char *lines)
{
	while (lines)
		text_wrap(out, 0, 0, strsep(&lines, "\n"));
	forget_heading();
}

void text_filter_set(struct text_filter *filter)
{
	active_filter = filter;
	current_section[0] = '\0';
	forget_heading();
}

bool text_filter_is_set(void)
{
	return active_filter != NULL;
}

void text_filter_heading(FILE *out, const char *section, const char *format, ...)
{
	va_list arguments;

	forget_heading();
	va_start(arguments, format);
	if (vasprintf(&delayed_heading, format, arguments) < 0)
		out_of_memory();
	va_end(arguments);
	snprintf(current_section, sizeof(current_section), "%s", section);
	if (!active_filter)
		print_heading(out, delayed_heading);
}

bool text_filter_admits(FILE *out, const char *name, const char *description)
{
	if (!active_filter)
		return true;
	if (!active_filter->selects(active_filter->context, current_section, name, description))
		return false;
	if (delayed_heading) {
		fputs(active_filter->rows ? "\n" : "", out);
		print_heading(out, delayed_heading + strspn(delayed_heading, "\n"));
	}
	active_filter->rows++;
	return true;
}
