/* See checked_errors.h. */
#include "sim/cli/print/checked_errors.h"

#include <errno.h>
#include <string.h>

#include "sim/base/status.h"

int checked_print_trouble(const char *path, const struct trouble *trouble)
{
	fflush(stdout);
	fprintf(stderr, "%s:%u:%u: error: %s\n", path, trouble->line, trouble->column,
		trouble->text);
	return STATUS_UNUSABLE;
}

static int refuse_format(const char *path)
{
	struct trouble trouble = {.line = 1, .column = 1};
	size_t at = (size_t)snprintf(trouble.text, TROUBLE_MAX,
				     "unrecognized history format; accepted:");

	for (unsigned i = 0; i < FORMATS && at < TROUBLE_MAX; i++)
		at += (size_t)snprintf(trouble.text + at, TROUBLE_MAX - at, "%s %s", i ? "," : "",
				       formats[i].name);
	checked_print_trouble(path, &trouble);
	return complain_of("for a description of each format, run: ordeal list formats");
}

/* What was said of the file may be why: then what would have been guessed is told. */
static int refuse_as_said(const char *path, const struct trouble *trouble, const char *said,
			  const char *guess)
{
	int status = checked_print_trouble(path, trouble);

	if (!said || !guess || !strcmp(said, guess))
		return status;
	return complain_of("%s: the command line specifies %s, but the file looks like %s", path,
			   said, guess);
}

/* Of a file that is no history, or is not in order, the trouble of one line explains little. */
static int refuse_recording(const struct file_check *checked,
			    const struct file_check_options *options,
			    const struct file_check_error *error)
{
	const struct recording *recording = &checked->recording;
	const char *format = formats[recording->format].name;
	int status = refuse_as_said(checked->path, &error->trouble,
				    options->format_given ? format : NULL, error->detected);

	if (!recording->fields.has_event_field && !options->format_given &&
	    !format_has_records(recording->format))
		complain_of("%s: no event was found; for the accepted formats, run: ordeal list "
			    "formats",
			    checked->path);
	if (recording->lacks_invocations)
		complain_of("%s: each operation needs an event of the type invoke before its "
			    "completion, at every --level",
			    checked->path);
	if (recording->backwards && options->order != FILE_ORDER_TIME)
		complain_of("%s: the timestamps are not in ascending order; to sort the events by "
			    "them, pass --order time",
			    checked->path);
	return status;
}

static int refuse_input(const char *path, const struct input *input)
{
	if (input->error_number == EISDIR)
		return complain_of("%s is a directory; name a history file, such as the "
				   "history.jsonl of one seed",
				   path);
	return complain_of("%s: %s%s", path, input->error,
			   input->error_number == EFBIG ? "; raise the limit with --max-size" : "");
}

int checked_print_error(const struct file_check *checked, const struct file_check_options *options,
			const struct file_check_error *error)
{
	const char *path = checked->path, *model = checked->subject.name;

	switch (error->kind) {
	case FILE_CHECK_UNREADABLE: return refuse_input(path, &error->input);
	case FILE_CHECK_UNKNOWN_FORMAT: return refuse_format(path);
	case FILE_CHECK_ORDER_UNUSABLE:
		return complain_of("%s: --order file does not apply to one record per operation",
				   path);
	case FILE_CHECK_MALFORMED: return refuse_recording(checked, options, error);
	case FILE_CHECK_SEVERAL_HISTORIES:
	case FILE_CHECK_UNKNOWN_MODEL: return checked_print_trouble(path, &error->trouble);
	case FILE_CHECK_EVENTUAL_UNUSABLE:
		return complain_of("%s: --level eventual applies only to a set or counter whose "
				   "operations are add and read",
				   path);
	case FILE_CHECK_LEVEL_UNUSABLE:
		return complain_of("%s: --level applies only to transactions, but the model is %s",
				   path, model);
	case FILE_CHECK_PERMITS_UNUSABLE:
		return complain_of(
			"%s: --permits applies only to semaphore and reentrant-lock, but "
			"the model is %s",
			path, model);
	case FILE_CHECK_PERMITS_MISSING:
		return complain_of("%s: a semaphore needs its number of permits; pass --permits N",
				   path);
	case FILE_CHECK_INITIAL_UNUSABLE:
		return complain_of(
			"%s: --initial does not apply to the model %s, which always starts empty",
			path, model);
	case FILE_CHECK_INITIAL_NOT_COUNT:
		return complain_of("%s: the initial value of a counter must be a number", path);
	case FILE_CHECK_INITIAL_NOT_BALANCE:
		return complain_of("%s: --initial must be an integer, the balance of each account",
				   path);
	case FILE_CHECK_INVALID_OPERATION:
		return refuse_as_said(path, &error->trouble, checked->model_given ? model : NULL,
				      error->detected);
	}
	return STATUS_UNUSABLE;
}

void checked_print_warnings(const char *path, const struct trouble *warnings, size_t count)
{
	fflush(stdout);
	for (size_t i = 0; i < count; i++)
		if (warnings[i].line)
			fprintf(stderr, "%s:%u:1: warning: %s\n", path, warnings[i].line,
				warnings[i].text);
}
