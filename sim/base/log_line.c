/* See log_line.h. Every logged line passes through here, so searches use strstr() on a copy in
 * lower case: strcasestr(), strncasecmp() and fnmatch() are many times slower. */
#include "sim/base/log_line.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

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
enum { LISTED_WORD_MAX = 20 };
static const char low_levels[] = " trace debug info note notice warn warning ";
static const char omitted_words[] =
	" err error fatal crit critical panic abort aborting exit exiting failed "
	"jan feb mar apr may jun jul aug sep oct nov dec mon tue wed thu fri sat sun am pm "
	"ns us ms ";
static const char farewell_words[] =
	" abort aborting aborted exit exiting shutting shutdown stopping "
	"stopped closing leaving terminating quitting bye goodbye ";
static const char filler_words[] = " down is now the server node process complete ";

/* Stores `size` bytes in lower case and a terminator. Returns the address of the terminator. */
static char *put_lower(char *to, const char *text, size_t size)
{
	for (size_t i = 0; i < size; i++)
		to[i] = (char)(text[i] >= 'A' && text[i] <= 'Z' ? text[i] - 'A' + 'a' : text[i]);
	to[size] = '\0';
	return to + size;
}

const char *log_line_find(const char *line, const char *const *phrases, size_t count)
{
	const size_t size = strlen(line);
	char *lower = memory_checked(malloc(size + 1));
	const char *found = NULL;

	put_lower(lower, line, size);
	for (size_t i = 0; !found && i < count; i++)
		found = strstr(lower, phrases[i]);
	found = found ? line + (found - lower) : NULL;
	free(lower);
	return found;
}

static bool is_listed(const char *list, const char *word, size_t length)
{
	char key[LISTED_WORD_MAX + sizeof("  ")] = " ";

	if (length > LISTED_WORD_MAX)
		return false;
	*put_lower(key + 1, word, length) = ' ';
	return strstr(list, key) != NULL;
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

/* Like fnmatch(), which is called only if the line has the pattern's first literal text. */
static bool matches(const char *pattern, const char *line, size_t size)
{
	const char *literal = pattern + (*pattern == '*');
	const size_t length = strcspn(literal, "*[?");

	return (literal > pattern ? memmem(line, size, literal, length) != NULL
				  : strncmp(line, literal, length) == 0) &&
	       fnmatch(pattern, line, 0) == 0;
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
	const size_t size = strnlen(line, LOG_LINE_EXAMINED);

	*(char *)mempcpy(start, line, size) = '\0';
	for (size_t i = 0; i < COUNT(reports); i++)
		if (matches(reports[i][0], start, size))
			return reports[i][1];
	return NULL;
}

static enum severity keyword_severity(const char *line)
{
	char lower[LOG_LINE_EXAMINED + 1] = "";

	put_lower(lower, line, strnlen(line, LOG_LINE_EXAMINED));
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

/* An inflected form counts, and so does a part of a name such as "IOError" or "my_assert(". */
static bool is_word_at(const char *line, const char *start, const char *end)
{
	size_t suffix = strspn(end, "abcdefghijklmnopqrstuvwxyz_");

	if (start > line && islower((unsigned char)*start) &&
	    (isalpha((unsigned char)start[-1]) || (start[-1] == '_' && *end != '(')))
		return false;
	while (isupper((unsigned char)end[-1]) && isupper((unsigned char)end[suffix]))
		suffix++;
	return !suffix || !isalpha((unsigned char)end[-1]) ||
	       is_listed(" s ed ing ion ure ures ked king ", end, suffix);
}

enum severity log_line_quoted_severity(const char *line)
{
	char masked[LOG_LINE_EXAMINED + 1] = "";

	memcpy(masked, line, strnlen(line, LOG_LINE_EXAMINED));
	const char *level = strstr(masked, "WRN");

	for (const char *at = masked; !level && (at = strcasestr(at, "warn")); at++)
		level = is_word_at(masked, at, at + strlen("warn")) ? at : NULL;
	if (!level && log_line_severity(line) <= SEVERITY_ROUTINE)
		return log_line_severity(line);
	for (size_t i = 0; i < COUNT(keywords); i++)
		for (char *at = masked; (at = strcasestr(at, keywords[i].text)); at++)
			if (!is_word_at(masked, at, at + strlen(keywords[i].text)) ||
			    (level && at > level))
				*at = 'x';
	enum severity severity = log_line_memory_error(line) ? SEVERITY_FATAL
							     : log_line_severity(masked);

	return level && severity == SEVERITY_ROUTINE ? SEVERITY_WARNING : severity;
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

/* Moves `*at` to the next word that identifies the message. Returns its length, or 0 at the end. */
static size_t next_stable_word(const char *line, size_t *at)
{
	for (size_t length; line[*at]; *at += length ? length : 1) {
		length = word_length(line + *at);
		if (*at + length > LOG_LINE_EXAMINED)
			break;
		if (is_stable(line + *at, length))
			return length;
	}
	return 0;
}

bool log_line_has_words(const char *line)
{
	return next_stable_word(line, &(size_t){0}) != 0;
}

void log_line_words(const char *line, char words[LOG_LINE_EXAMINED + 2])
{
	for (size_t at = 0, length; (length = next_stable_word(line, &at)); at += length) {
		*words++ = ' ';
		words = mempcpy(words, line + at, length);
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
		if (others > 1)
			return false;
	}
	return farewells && others <= (keyword_severity(line) == SEVERITY_ROUTINE ? 1u : 0u);
}

bool log_line_is_generic(const char *line)
{
	static const char generic_words[] =
		" abnormally an application assertion cannot code continue could due during errors "
		"exception exited failure jvm level main msg not run service start starting "
		"startup "
		"status time to ts unable unexpected unrecoverable with ";
	const char *dash = strstr(line, " - ");

	/* Java's loggers precede the message: "ERROR a.Main - " or "ERROR [main:Main@9] - ". */
	for (const char *at = dash; at && at > line && at[-1] != ' '; at--)
		if (strchr(".]", at[-1]) && !memmem(line, (size_t)(dash - line), ": ", 2))
			line = dash;
	for (size_t at = 0, length; (length = next_stable_word(line, &at)); at += length)
		if (!is_listed(generic_words, line + at, length) &&
		    !is_listed(farewell_words, line + at, length) &&
		    !is_listed(filler_words, line + at, length))
			return false;
	return true;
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
