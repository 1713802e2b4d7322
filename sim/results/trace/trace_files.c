/* The trace files of a result folder: see trace_files.h. */
#include "sim/results/trace/trace_files.h"

#define TEXT_FILE  "trace.txt"
#define JSONL_FILE "trace.jsonl"

static void close_files(const struct trace_files *files)
{
	if (files->text)
		folder_close(files->folder, files->text, TEXT_FILE);
	if (files->jsonl)
		folder_close(files->folder, files->jsonl, JSONL_FILE);
	if (files->spool.file)
		folder_close(files->folder, files->spool.file, TRACE_SPOOL_FILE);
}

bool trace_files_open(struct trace_files *files, struct folder *folder, struct event_range range,
		      struct trace_limit *limit, struct run_options *run)
{
	files->folder = folder;
	files->text = folder_file(folder, TEXT_FILE);
	files->jsonl = folder_file(folder, JSONL_FILE);
	files->spool.file = folder_file(folder, TRACE_SPOOL_FILE);
	if (!files->text || !files->jsonl || !files->spool.file) {
		close_files(files);
		return false;
	}
	trace_spool_begin(&files->spool, files->spool.file);
	files->spool.roles = files->text;
	files->jsonl_sink = trace_jsonl_begin(files->jsonl, range, limit ? &limit->plan : NULL);
	if (limit) {
		files->filter = (struct trace_filter){.limit = limit,
						      .text = files->text,
						      .jsonl = files->jsonl,
						      .jsonl_sink = files->jsonl_sink,
						      .spool = &files->spool};
		trace_filter_begin(&files->filter);
		run->trace_sinks = &files->filter.sink;
	} else {
		files->jsonl_sink->next = &files->spool.sink;
		run->trace = files->text;
		run->trace_sinks = files->jsonl_sink;
	}
	fputs("# `ordeal help run` describes the format.\n#   time in s   event  description\n\n",
	      files->text);
	return true;
}

void trace_files_close(struct trace_files *files, struct world *world, bool intact)
{
	trace_jsonl_end(files->jsonl_sink, world, intact);
	trace_spool_end(&files->spool, intact ? world : NULL);
	close_files(files);
}
