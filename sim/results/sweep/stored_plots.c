/* See stored_plots.h. These rules define the points of stored plots, so they must never change. */
#include "sim/results/sweep/stored_plots.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_shape.h"

#define BLANKS " \t\r\n"

static bool read_in_some_layout(const char *text, const struct plot_spec *spec,
				struct reference *reference, char error[SWEEP_PLOT_ERROR_MAX])
{
	struct reference_source source = {text, spec->reference, TABLE_STORED_REFERENCE, false};
	struct plot_spec as_long = *spec;
	char ignored[SWEEP_PLOT_ERROR_MAX];

	if (reference_parse(&source, spec, reference, error))
		return true;
	if (spec->columns)
		return false;
	/* Release 1.7.0 chose the columns by position. */
	source.ignores_names = true;
	reference_free(reference);
	if (reference_parse(&source, spec, reference, ignored))
		return true;
	/* Release 1.6.0 read every file in the long layout. */
	as_long.layout = REFERENCE_LONG;
	reference_free(reference);
	return spec->layout == REFERENCE_AUTO &&
	       reference_parse(&source, &as_long, reference, ignored);
}

bool stored_plot_reference(const char *text, const struct plot_spec *spec,
			   struct reference *reference, char error[SWEEP_PLOT_ERROR_MAX])
{
	char first[SWEEP_PLOT_ERROR_MAX];

	return read_in_some_layout(text, spec, reference, first) ||
	       sweep_plot_error(error, "%s", first);
}

/* Returns the name that selects what `word` selected in this format. The caller frees it. */
static char *former_metric(const char *word, json_int_t format,
			   const struct metric_columns *columns)
{
	static const char *const added_in_2[] = {
		"refusals",     "unrefused_p50",         "unrefused_p99",  "recovered",
		"total_outage", "total_outage_censored", "partial_outage", NULL};
	static const char *const added_in_3[] = {
		"outage_share",         "outage_too_few", "read_outage", "write_outage",
		"fsyncs_per_operation", "truncated",      NULL};
	struct sweep_protocol_metric storage;
	const struct sweep_metric *own = sweep_metric_of_protocol(columns, word, &storage);

	if (own &&
	    (text_is_among(word, added_in_3) || (format < 2 && text_is_among(word, added_in_2))))
		return copy_text(own->column);
	/* A plot of a table of version 1 keeps its values, even if the table has the current ones.
	 */
	const char *dot = strrchr(word, '.'), *name = dot ? dot + 1 : word;
	const struct stored_name *row = stored_name_find(name);
	const bool differs = row && columns->former.present >> (row - stored_names) & 1 &&
			     !strcmp(row->successor, name) &&
			     sweep_shape_may_differ(columns, row, true);
	const bool was_replaced = row && row->agrees == AGREES_NEVER &&
				  columns->former.present >> (row - stored_names) & 1;

	return text_printf("%.*s%s%s", (int)(name - word), word,
			   (differs || was_replaced) && row->agrees != AGREES_WITHOUT_OMISSIONS
				   ? FORMER_PREFIX
				   : "",
			   name);
}

char *stored_plot_spec(const char *text, json_int_t format,
		       const struct metric_columns *protocol_metrics)
{
	static const char *const before_metric[] = {"and",     "bars",  "cdf", "diff",
						    "heatmap", "stack", "vs",  NULL};
	struct text result = {0};
	bool may_be_metric = true;

	do {
		const int blanks = (int)strspn(text, BLANKS);
		char *word = text_printf("%.*s", (int)strcspn(text + blanks, BLANKS),
					 text + blanks);

		char *meant = may_be_metric && format < PLOT_FORMAT
				      ? former_metric(word, format, protocol_metrics)
				      : copy_text(word);

		text_add(&result, "%.*s%s", blanks, text, meant);
		free(meant);
		may_be_metric = text_is_among(word, before_metric);
		text += blanks + (int)strlen(word);
		free(word);
	} while (*text);
	return result.bytes;
}
