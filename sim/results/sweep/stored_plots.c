/* See stored_plots.h. These rules define the points of stored plots, so they must never change. */
#include "sim/results/sweep/stored_plots.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/base/text_buffer.h"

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

/* Returns the column of the protocol metric that `word` has selected, or else `word`. */
static const char *former_metric(const char *word, const struct metric_columns *protocol_metrics,
				 struct sweep_protocol_metric *storage)
{
	static const char *const hidden[] = {
		"refusals",     "unrefused_p50",         "unrefused_p99",  "recovered",
		"total_outage", "total_outage_censored", "partial_outage", NULL};
	const struct sweep_metric *built_in = sweep_metric_find(word);
	const struct sweep_metric *own = sweep_metric_find_in(protocol_metrics, word, storage);

	return built_in && text_is_among(built_in->name, hidden) && own && own->column ? own->column
										       : word;
}

char *stored_plot_spec(const char *text, const struct metric_columns *protocol_metrics)
{
	static const char *const before_metric[] = {"and",     "bars",  "cdf", "diff",
						    "heatmap", "stack", "vs",  NULL};
	struct sweep_protocol_metric storage;
	struct text result = {0};
	bool may_be_metric = true;

	do {
		const int blanks = (int)strspn(text, BLANKS);
		char *word = text_printf("%.*s", (int)strcspn(text + blanks, BLANKS),
					 text + blanks);

		text_add(&result, "%.*s%s", blanks, text,
			 may_be_metric ? former_metric(word, protocol_metrics, &storage) : word);
		may_be_metric = text_is_among(word, before_metric);
		text += blanks + (int)strlen(word);
		free(word);
	} while (*text);
	return result.bytes;
}
