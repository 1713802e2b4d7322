/* See checked_page.h. */
#include "sim/cli/print/checked_page.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/results/html/viewer_history.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/io/json.h"

/* Returns the printed report as an array of lines. */
static json_t *report_json(const struct file_check *checked)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);
	json_t *lines = json_array();

	checked_print(out, checked, false, true);
	char *text = text_stream_close(&stream);

	for (char *rest = text, *line; (line = strsep(&rest, "\n"));)
		json_array_append_new(lines, result_json_text(line));
	free(text);
	return lines;
}

void checked_write_page(FILE *out, const struct file_check *checked, const char *command)
{
	struct viewer_counterexample example = {&checked->recording,    &checked->explanation,
						checked->subject.model, &checked->transactions,
						&checked->anomalies,    NULL};
	json_t *description = json_object(), *report = report_json(checked);

	if (checked->subject.workload)
		example = (struct viewer_counterexample){.recording = &checked->recording,
							 .explanation = &checked->explanation,
							 .workload = &checked->workload};
	json_object_set(description, "title", json_array_get(report, 0));
	put(description, "message", json_string(""));
	put_text(description, "command", command);
	put(description, "passed", json_boolean(checked_status(checked) == STATUS_HELD));
	put(description, "report", report);
	put(description, "counterexample", viewer_counterexample_json(&example));
	viewer_page_write(out, description, "");
	json_decref(description);
}
