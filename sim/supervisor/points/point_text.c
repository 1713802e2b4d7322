/* See point_text.h. */
#include "sim/supervisor/points/point_text.h"

#include <string.h>

#include "sim/supervisor/files/files.h"

#define DIGITS  "0123456789"
#define HEX     DIGITS "abcdefABCDEF"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* The start of a message identifies it. Its later parts vary more. */
enum { MESSAGE_BYTES = 72, MESSAGE_LETTERS_MIN = 6, HEADER_BYTES_MAX = 400 };

/* ---- Matching -------------------------------------------------------------------------------- */

bool point_matches_line(const char *pattern, const char *line)
{
	while (*pattern) {
		size_t size = strcspn(pattern, "*");

		line = memmem(line, strlen(line), pattern, size);
		if (!line)
			return false;
		line += size;
		pattern += size + (pattern[size] == '*');
	}
	return true;
}

/* ---- Words ----------------------------------------------------------------------------------- */

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static bool is_upper(char c)
{
	return c >= 'A' && c <= 'Z';
}

static bool is_letter(char c)
{
	return is_upper(c) || (c >= 'a' && c <= 'z');
}

/* Bytes that are not printable ASCII belong to words, and make them variable. */
static bool is_in_word(char c)
{
	return is_letter(c) || is_digit(c) || (c && (c < ' ' || c > '~'));
}

static bool is_date_word(const char *word, size_t size)
{
	static const char names[] = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec "
				    "Mon Tue Wed Thu Fri Sat Sun";

	return size == 3 && is_upper(*word) && memmem(names, sizeof(names), word, size);
}

/* mkstemp() ends a name with six random letters and digits. A word of its own is random if it mixes
 * inner capitals with other characters. The end of a longer word must also differ from that of
 * "currentEpoch". */
static bool ends_randomly(const char *word, size_t size)
{
	enum { RANDOM_CHARACTERS = 6, CASE_CHANGES_MIN = 3 };
	unsigned changes = 0, capitals = 0, digits = 0;

	for (size_t i = 1; size >= RANDOM_CHARACTERS && i < RANDOM_CHARACTERS; i++) {
		changes += is_upper(word[size - i]) != is_upper(word[size - i - 1]);
		capitals += is_upper(word[size - i]);
		digits += is_digit(word[size - i]);
	}
	if (size == RANDOM_CHARACTERS)
		return capitals && (changes || digits);
	return changes >= CASE_CHANGES_MIN;
}

/* A hexadecimal number may lack digits. Then it is long, or it is a field such as those of a UUID,
 * of "0/ABCD" or of "log.ff". */
static bool is_hex_without_digits(const char *text, const char *word, size_t size, bool in_path)
{
	enum { LONG = 7 };
	const char *end = word + size;
	bool follows = word - text >= 2 && strchr("-:/.", word[-1]);

	if (strspn(word, HEX) < size || (size == 2 && strncmp(word, "db", size) == 0))
		return false;
	if (in_path)
		return size >= LONG || (follows && word[-1] != '/');
	return size >= LONG || (follows && is_digit(word[-2])) ||
	       (*end && strchr("-:/", *end) && is_digit(end[1]));
}

/* Returns the length of the word's constant start: 3 for "tmp123", and 0 for "5ms" and "a0f3". */
static size_t constant_part(const char *text, const char *word, size_t size, bool in_path)
{
	size_t letters = strspn(word, LETTERS);

	if (in_path ? ends_randomly(word, size) : is_date_word(word, size))
		return 0;
	if (letters >= size)
		return is_hex_without_digits(text, word, size, in_path) ? 0 : size;
	if (strspn(word, HEX) >= size || letters + strspn(word + letters, DIGITS) < size)
		return 0;
	return letters;
}

/* ---- Patterns -------------------------------------------------------------------------------- */

struct builder {
	char *bytes;
	size_t size, limit;
	bool in_path;
};

/* Wildcards merge if only punctuation separates them, as in a time or an address. */
static void add_wildcard(struct builder *out)
{
	size_t end = out->size;

	while (end && out->bytes[end - 1] != '*' && !is_letter(out->bytes[end - 1]) &&
	       !(out->in_path && out->bytes[end - 1] == '/'))
		end--;
	if (end && out->bytes[end - 1] == '*') {
		out->size = end;
		return;
	}
	if (!out->in_path && out->size && out->bytes[out->size - 1] == '-')
		out->size--; /* It may be a sign. */
	out->bytes[out->size++] = '*';
}

/* Returns false if it has stopped at the limit. One byte after the limit must be writable. */
static bool add_text(struct builder *out, const char *text, const char *end)
{
	for (const char *at = text; at < end;) {
		size_t size = 0;

		while (at + size < end && is_in_word(at[size]))
			size++;
		size_t kept = size ? constant_part(text, at, size, out->in_path)
				   : !strchr(out->in_path ? "*?[\\" : "*", *at);

		if (out->size + kept >= out->limit)
			return false;
		memcpy(out->bytes + out->size, at, kept);
		out->size += kept;
		size += !size;
		if (kept < size)
			add_wildcard(out);
		at += size;
	}
	return true;
}

void point_pattern_of_path(const char *path, char pattern[POINT_PATTERN_BYTES])
{
	struct builder out = {pattern, 0, POINT_PATTERN_BYTES - sizeof("*/*"), true};

	if (strncmp(path, FILES_HOME "/", strlen(FILES_HOME "/")) == 0)
		path += strlen(FILES_HOME "/");
	if (*path == ' ') /* A scenario could not begin a pattern with it. */
		add_wildcard(&out);
	if (!add_text(&out, path, path + strlen(path)))
		add_wildcard(&out);
	/* Without a slash, a pattern that was cut short would apply to the last component. */
	if (strchr(path, '/') && !memchr(pattern, '/', out.size)) {
		pattern[out.size++] = '/';
		pattern[out.size++] = '*';
	}
	pattern[out.size] = '\0';
}

/* Finds the value of "msg" or "message" in a line of JSON. Returns false if there is none. */
static bool find_json_message(const char *line, const char **start, const char **end)
{
	const char *at = *line == '{' ? strstr(line, "\"msg\":") : NULL;

	if (!at && (*line != '{' || !(at = strstr(line, "\"message\":"))))
		return false;
	at = strchr(at, ':') + 1;
	at += strspn(at, " ");
	if (*at++ != '"')
		return false;
	for (*start = at; *at && *at != '"'; at++)
		at += at[0] == '\\' && at[1];
	*end = at;
	return true;
}

/* In the layouts of log4j and logback, the level, the thread and the logger precede " - ". */
static const char *skip_java_header(const char *line)
{
	static const char *const levels[] = {"INFO ", "WARN ", "ERROR ", "DEBUG ", "TRACE "};
	size_t size = strnlen(line, HEADER_BYTES_MAX);
	const char *message = NULL;

	for (size_t i = 0; i < sizeof(levels) / sizeof(*levels); i++) {
		const char *level = memmem(line, size, levels[i], strlen(levels[i]));
		const char *dash = level ? strstr(level, " - ") : NULL;

		if (dash && (!message || dash < message))
			message = dash + strlen(" - ");
	}
	return message ? message : line;
}

bool point_pattern_of_line(const char *line, char pattern[POINT_PATTERN_BYTES])
{
	struct builder out = {pattern, 0, MESSAGE_BYTES, false};
	const char *start, *end;
	size_t skipped = 0, letters = 0;

	if (*line == ' ' || *line == '\t')
		return false;
	if (!find_json_message(line, &start, &end)) {
		start = skip_java_header(line);
		end = start + strlen(start);
	}
	add_text(&out, start, end);
	while (out.size && !is_letter(pattern[out.size - 1]))
		out.size--;
	pattern[out.size] = '\0';
	while (skipped < out.size && !is_letter(pattern[skipped]) &&
	       !(pattern[skipped] == '[' && is_letter(pattern[skipped + 1])))
		skipped++;
	memmove(pattern, pattern + skipped, out.size - skipped + 1);
	for (const char *at = pattern; *at; at++)
		letters += is_letter(*at);
	return letters >= MESSAGE_LETTERS_MIN;
}
