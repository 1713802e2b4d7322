/* See log_line.h. */
#include "sim/base/log_line.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdbool.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* In order of falling severity. Those of Redis, and of C++ and Rust, are whole phrases. */
static const struct {
	const char *text;
	enum severity severity;
} keywords[] = {
	{"' is not true", SEVERITY_ASSERTION},
	{"guru meditation", SEVERITY_ASSERTION},
	{"panic", SEVERITY_FATAL},
	{"fatal", SEVERITY_FATAL},
	{"assert", SEVERITY_FATAL},
	{"check failed", SEVERITY_FATAL},
	{"terminate called", SEVERITY_FATAL},
	{"crashed by signal", SEVERITY_FATAL},
	{"\"s\":\"f\"", SEVERITY_FATAL},
	{" ftl ", SEVERITY_FATAL},
	{"\"s\":\"e\"", SEVERITY_ERROR},
	{"severe", SEVERITY_ERROR},
	{"error", SEVERITY_ERROR},
	{"exception", SEVERITY_ERROR},
	{"critical", SEVERITY_ERROR},
	{"[crit]", SEVERITY_ERROR},
	{"[emerg]", SEVERITY_ERROR},
	{"[err]", SEVERITY_ERROR},
	{"fail", SEVERITY_WARNING},
	{"cannot", SEVERITY_WARNING},
	{"can't", SEVERITY_WARNING},
	{"could not", SEVERITY_WARNING},
	{"unable", SEVERITY_WARNING},
	{"invalid", SEVERITY_WARNING},
	{"corrupt", SEVERITY_WARNING},
	{"bad ", SEVERITY_WARNING},
};

/* The lists have a space before and after each word. */
static const char low_levels[] = " trace debug info note notice warn warning ";
static const char omitted_words[] =
	" err error fatal crit critical panic abort aborting exit exiting failed "
	"jan feb mar apr may jun jul aug sep oct nov dec mon tue wed thu fri sat sun am pm "
	"ns us ms ";
static const char farewell_words[] =
	" abort aborting aborted exit exiting shutting shutdown stopping "
	"stopped closing leaving terminating quitting bye goodbye ";
static const char filler_words[] = " down is now the server node process complete ";

static bool is_listed(const char *list, const char *word, size_t length)
{
	for (const char *at = list; at[1]; at = strchr(at + 1, ' '))
		if (strncasecmp(at + 1, word, length) == 0 && at[1 + length] == ' ')
			return true;
	return false;
}

/* A word includes its inner punctuation, so that a UUID or a file name with a number is one word.
 */
static size_t word_length(const char *text)
{
	size_t length = 0;

	for (size_t i = 0;; i++) {
		if (isalnum((unsigned char)text[i]) || (unsigned char)text[i] >= 0x80)
			length = i + 1;
		else if (!length || !text[i] || !strchr("_-.", text[i]))
			return length;
	}
}

/* Returns the level in a prefix of glog, such as "E0101 ", or 0. */
static int glog_level(const char *line)
{
	size_t digits = *line ? strspn(line + 1, "0123456789") : 0;

	return (digits == 4 || digits == 8) && line[1 + digits] == ' ' ? *line : 0;
}

/* Returns true if a level such as INFO precedes `end`, as in "INFO retrying after an error". */
static bool has_low_level(const char *line, const char *end)
{
	if (glog_level(line) && strchr("IWiw", *line))
		return true;
	for (size_t length; line < end; line += length ? length : 1) {
		length = word_length(line);
		if (length && is_listed(low_levels, line, length))
			return true;
	}
	return false;
}

bool log_line_has_low_level(const char *line)
{
	return has_low_level(line, line + strnlen(line, LOG_LINE_EXAMINED));
}

/* Go prints a call such as "main.(*Log).trim(0x1)", and then its file on an indented line. */
static bool is_go_call(const char *line)
{
	size_t name = strcspn(line, "( \t");

	if (line[name] != '(')
		return false;
	const char *arguments = strrchr(line, '(') + 1;

	return strcmp(arguments + strspn(arguments, "0123456789abcdefx{}, .?_"), ")") == 0 &&
	       !memchr(line, ' ', (size_t)(arguments - line)) &&
	       (memchr(line, '.', name) || strncmp(line, "panic(", strlen("panic(")) == 0);
}

/* Recognizes the frames of Python, Java, JavaScript, Ruby, Rust, Go and the sanitizers. */
static bool is_frame(const char *line)
{
	static const char *const starts[] = {"File \"", "at ", "from "};
	const char *text = line + strspn(line, " \t");

	for (size_t i = 0; text > line && i < COUNT(starts); i++)
		if (strncmp(text, starts[i], strlen(starts[i])) == 0)
			return true;
	return !*text || is_go_call(line) || strncmp(line, "\t/", 2) == 0 ||
	       (*line == '\t' && strstr(line, ".go:") && !strstr(line, ": ")) ||
	       (*text == '#' && isdigit((unsigned char)text[1]));
}

const char *log_line_memory_error(const char *line)
{
	static const char heap[] = "a corruption of the heap", sanitizer[] = "a sanitizer's report";
	/* The patterns are those of fnmatch(). The first match counts. */
	static const char *const reports[][2] = {
		{"*ERROR: AddressSanitizer: ABRT*", NULL},
		{"*ERROR: *AddressSanitizer: *", sanitizer},
		{"*WARNING: MemorySanitizer: *", sanitizer},
		{"*WARNING: ThreadSanitizer: heap-use-after-free*", sanitizer},
		{"*panic*: runtime error: *", NULL},
		{"*.[ch]*:*[0-9]: runtime error: *", sanitizer},
		{"*(): Cannot allocate memory", NULL},
		{"free(): *", heap},
		{"malloc*(): *", heap},
		{"realloc(): *", heap},
		{"m*map_chunk(): *", heap},
		{"*double free or corruption (*", heap},
		{"corrupted size vs. prev_size*", heap},
		{"corrupted double-linked list*", heap},
		{"Fatal glibc error: malloc*", heap},
		{"*Attempt to free invalid pointer*", heap},
		{"* detected [*][*][*]: terminated", "a buffer overflow"},
		{"[[]signal SIG*",
		 "a memory fault"}, /* A panic of Go that has not been recovered. */
	};
	char start[LOG_LINE_EXAMINED + 1];

	*(char *)mempcpy(start, line, strnlen(line, LOG_LINE_EXAMINED)) = '\0';
	for (size_t i = 0; i < COUNT(reports); i++)
		if (fnmatch(reports[i][0], start, 0) == 0)
			return reports[i][1];
	return NULL;
}

static enum severity keyword_severity(const char *line)
{
	char lower[LOG_LINE_EXAMINED + 1] = "";
	size_t size = strnlen(line, LOG_LINE_EXAMINED);

	for (size_t i = 0; i < size; i++)
		lower[i] = (char)tolower((unsigned char)line[i]);
	for (size_t i = 0; i < COUNT(keywords); i++) {
		const char *found = strstr(lower, keywords[i].text);

		if (found)
			return has_low_level(lower, found) ? SEVERITY_WARNING
							   : keywords[i].severity;
	}
	return SEVERITY_ROUTINE;
}

enum severity log_line_severity(const char *line)
{
	if (is_frame(line))
		return SEVERITY_FRAME;
	if (log_line_memory_error(line) || glog_level(line) == 'F')
		return SEVERITY_FATAL;
	enum severity severity = keyword_severity(line);

	return glog_level(line) == 'E' && severity < SEVERITY_ERROR ? SEVERITY_ERROR : severity;
}

/* Recognizes names such as "tmpkwzqhrbd" and "snap.qXbTrw", but not "raft.StepDown". */
static bool is_temporary(const char *word, size_t length)
{
	enum { SUFFIX_MIN = 6, SUFFIX_MAX = 12 };
	size_t start = length, lower = 0, inner_upper = 0, odd_upper = 0;

	if (length >= strlen("tmp") + SUFFIX_MIN && strncmp(word, "tmp", strlen("tmp")) == 0)
		return true;
	while (start && isalpha((unsigned char)word[start - 1]))
		start--;
	if (!start || length - start < SUFFIX_MIN || length - start > SUFFIX_MAX ||
	    memmem(word, length, "Error", strlen("Error")) ||
	    memmem(word, length, "Exception", strlen("Exception")))
		return false;
	for (size_t i = start; i < length; i++) {
		bool upper = isupper((unsigned char)word[i]);

		lower += !upper;
		inner_upper += upper && i > start;
		odd_upper += upper && strspn(word + i + 1, "abcdefghijklmnopqrstuvwxyz") < 2;
	}
	return lower && (length - start == SUFFIX_MIN ? inner_upper : odd_upper);
}

/* A word of the letters a to f may be a hexadecimal number. */
static bool is_stable(const char *word, size_t length)
{
	return length > 1 && strcspn(word, "0123456789") >= length &&
	       strspn(word, "abcdefABCDEF") < length && !is_listed(omitted_words, word, length) &&
	       !is_temporary(word, length);
}

void log_line_words(const char *line, char words[LOG_LINE_EXAMINED + 2])
{
	for (size_t at = 0, length; line[at]; at += length ? length : 1) {
		length = word_length(line + at);
		if (at + length > LOG_LINE_EXAMINED)
			break;
		if (is_stable(line + at, length)) {
			*words++ = ' ';
			words = mempcpy(words, line + at, length);
		}
	}
	*words = '\0';
}

/* A line without a level may also name one thing, as in "closing database". */
bool log_line_is_farewell(const char *line)
{
	unsigned farewells = 0, others = 0;

	for (size_t at = 0, length; at < LOG_LINE_EXAMINED && line[at]; at += length ? length : 1) {
		length = word_length(line + at);
		if (length && is_listed(farewell_words, line + at, length))
			farewells++;
		else if (is_stable(line + at, length) && !is_listed(low_levels, line + at, length))
			others += !is_listed(filler_words, line + at, length);
	}
	return farewells && others <= (keyword_severity(line) == SEVERITY_ROUTINE ? 1u : 0u);
}

/* Ruby's "from" lines are callers: its message names the function. */
bool log_line_frame_words(const char *line, char words[LOG_LINE_EXAMINED + 2])
{
	static const char *const skipped[] = {
		".go:",      "\tfrom ", "panic",      "runtime.",      "runtime/debug",
		"sanitizer", "libasan", "__asan",     "__interceptor", "libc.so",
		"<frozen ",  "node:",   "java.base/", "/rustc/"};
	const char *end = strstr(line, "(BuildId");
	size_t size = strnlen(line, LOG_LINE_EXAMINED), used = 0;

	for (size_t i = 0; i < COUNT(skipped); i++)
		if (strstr(line, skipped[i]))
			return false;
	if (strstr(line, "/lib/python") && !strstr(line, "-packages/"))
		return false;
	for (size_t at = 0, length; line[at] && line + at != end; at += length ? length : 1) {
		length = word_length(line + at);
		if (at + length > size)
			break;
		if (length && !isdigit((unsigned char)line[at]) && line[at + length] != '/') {
			words[used++] = ' ';
			memcpy(words + used, line + at, length);
			used += length;
		}
	}
	words[used] = '\0';
	return used > 0;
}
