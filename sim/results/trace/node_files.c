/* See node_files.h. */
#include "sim/results/trace/node_files.h"

#include <inttypes.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/external/external.h"

#define EVENTS_FILE     "node-events.jsonl"
#define REPLIES_FILE    "node-replies.jsonl"
#define DIVERGENCE_FILE "node-divergence.jsonl"
#define TRUNCATED_FILE  "node-truncated.txt"

/* Without --trace, the recording keeps only this much of the start of a run. */
enum { RECORDING_MAX_MIB = 16 };

/* A stream that passes only whole lines on to its file. */
struct stream {
	FILE *file;
	uint64_t lines; /* Complete so far, including omitted ones. */
};

/* A process records one run at a time. */
static struct {
	struct stream events, replies;
	uint64_t room; /* In bytes, for both files. The last line of each may exceed it. */
	uint64_t kept; /* The lines that each file gets: UINT64_MAX until the room is used up. */
} recording;

static ssize_t write_stream(void *context, const char *bytes, size_t size)
{
	struct stream *stream = context;

	for (size_t done = 0, length; done < size; done += length) {
		const char *end = memchr(bytes + done, '\n', size - done);

		length = end ? (size_t)(end + 1 - bytes) - done : size - done;
		if (stream->lines < recording.kept) {
			fwrite(bytes + done, 1, length, stream->file);
			recording.room -= length < recording.room ? length : recording.room;
		}
		stream->lines += end != NULL;
		if (end && stream == &recording.replies && !recording.room &&
		    recording.kept == UINT64_MAX)
			recording.kept = stream->lines;
	}
	return (ssize_t)size;
}

/* The stream is unbuffered, so that an event always reaches write_stream() before its reply. */
static FILE *open_stream(struct stream *stream)
{
	FILE *file = memory_checked(
		fopencookie(stream, "w", (cookie_io_functions_t){.write = write_stream}));

	setvbuf(file, NULL, _IONBF, 0);
	return file;
}

static void close_files(struct folder *folder)
{
	if (recording.events.file)
		folder_close(folder, recording.events.file, EVENTS_FILE);
	if (recording.replies.file)
		folder_close(folder, recording.replies.file, REPLIES_FILE);
}

void node_files_open(struct folder *folder, const struct scenario *scenario, bool limited,
		     struct run_options *run)
{
	if (!scenario->traits.out_of_process)
		return;
	recording.events = (struct stream){folder_file(folder, EVENTS_FILE), 0};
	recording.replies = (struct stream){folder_file(folder, REPLIES_FILE), 0};
	recording.room = limited ? (uint64_t)RECORDING_MAX_MIB << 20 : UINT64_MAX;
	recording.kept = UINT64_MAX;
	if (!recording.events.file || !recording.replies.file) {
		close_files(folder);
		return;
	}
	run->node_events = open_stream(&recording.events);
	run->node_replies = open_stream(&recording.replies);
}

/* An empty file is omitted. An earlier attempt at the same run may have written it. */
static void write_file(struct folder *folder, const char *name, const char *bytes, size_t size)
{
	char path[FOLDER_PATH_MAX + sizeof(DIVERGENCE_FILE) + 1];
	FILE *file = size ? folder_file(folder, name) : NULL;

	if (file) {
		fwrite(bytes, 1, size, file);
		folder_close(folder, file, name);
	} else {
		snprintf(path, sizeof(path), "%s/%s", folder->now, name);
		unlink(path);
	}
}

static void close_streams(struct folder *folder, struct run_options *run)
{
	char note[400] = "";

	fclose(run->node_events);
	fclose(run->node_replies);
	run->node_events = run->node_replies = NULL;
	close_files(folder);
	if (recording.events.lines > recording.kept)
		snprintf(note, sizeof(note),
			 EVENTS_FILE " and " REPLIES_FILE " keep only the first %" PRIu64
				     " of %" PRIu64
				     " lines,\nbecause they reached the limit of %d MiB. "
				     "To record all lines, repeat the run with --trace.\n",
			 recording.kept, recording.events.lines, RECORDING_MAX_MIB);
	write_file(folder, TRUNCATED_FILE, note, strlen(note));
}

void node_files_close(struct folder *folder, struct run_options *run)
{
	const struct external_divergence *divergence = external_run_divergence();
	size_t size;
	const char *output = external_run_output(&size);
	const struct text *log = &external_run_diagnostics()->log;

	if (log->size && !folder->error[0])
		write_file(folder, EXTERNAL_LOG_FILE, log->bytes, log->size);
	if (!run->node_events)
		return;
	close_streams(folder, run);
	write_file(folder, EXTERNAL_OUTPUT_FILE, output, size);
	write_file(folder, DIVERGENCE_FILE, divergence ? divergence->lines : NULL,
		   divergence ? strlen(divergence->lines) : 0);
}
