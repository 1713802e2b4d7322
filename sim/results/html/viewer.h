/* Builds run.html from the files of a run's folder. See sim/docs/failures.md. */
#ifndef SIM_RESULTS_VIEWER_H
#define SIM_RESULTS_VIEWER_H

#include "sim/results/html/viewer_page.h"
#include "sim/results/html/viewer_records.h"
#include "sim/results/io/folder.h"

/* The number of events with full state: by default, and at most. */
enum { VIEWER_WINDOW_DEFAULT = 20000, VIEWER_WINDOW_MAX = 250000 };

/* One end of a window. */
struct viewer_bound {
	enum { VIEWER_UNSET, VIEWER_EVENT, VIEWER_TIME } kind;
	uint64_t value; /* An event number, or nanoseconds. */
};

/* All zero selects the defaults. */
struct viewer_options {
	struct viewer_bound from, to;
	const char *trace; /* A path that replaces the folder's trace.jsonl; or NULL. */
	json_t *notes;     /* The result of viewer_read_notes(); or NULL. */
};

/* Reads a file of annotations. Returns a new array, or NULL with a message in `error`. */
json_t *viewer_read_notes(const char *path, char error[FOLDER_ERROR_MAX]);

/* Returns the events that `from` and `to` select: 0 to 0 if neither is set, and 0 to UINT32_MAX if
 * one is a time. */
struct viewer_window viewer_requested_events(const struct viewer_options *options);

/* Returns true if the trace at `path` is partial, and may omit some of those events. */
bool viewer_trace_lacks(const char *path, const struct viewer_options *options);

/* Writes the page into `folder`, which is open or begun. Returns false with `folder->error` if a
 * file of the run is invalid, the window is empty or too large, or the page cannot be written. */
bool viewer_write(struct folder *folder, const struct viewer_options *options);

#endif
