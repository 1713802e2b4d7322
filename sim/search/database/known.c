/* See known.h. */
#include "sim/search/database/known.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/check/obligations.h"
#include "sim/check/rules.h"
#include "sim/external/external.h"
#include "sim/search/database/legacy_signature.h"

enum {
	KNOWN_VERSION = 1,
	KNOWN_BYTES_MAX = 16 << 20,
	KNOWN_ENTRIES_MAX = 100000,
	MESSAGES_MAX = 20
};

struct known_entry {
	enum { BY_ID, BY_CHECKER, BY_LEGACY_SIGNATURE } kind;
	struct finding_key key; /* With BY_CHECKER, an empty protocol matches all. */
	unsigned line;
	bool matched, reported;
};

struct known_findings {
	const char *path;
	struct known_entry *entries;
	size_t count;
};

/* ---- Parsing --------------------------------------------------------------------------------- */

static char *trim(char *text)
{
	size_t length = strlen(text);

	while (length && isspace((unsigned char)text[length - 1]))
		text[--length] = '\0';
	while (isspace((unsigned char)*text))
		text++;
	return text;
}

/* Removes what copying from a web page or a CI log adds: no-break spaces and colour codes. */
static void remove_formatting(char *text)
{
	char *to = text;

	while (*text) {
		size_t code = strncmp(text, "\x1B[", 2) == 0 ? 2 + strspn(text + 2, "0123456789;")
							     : 0;

		if (code && (text[code] == 'm' || text[code] == 'K')) {
			text += code + 1;
		} else if (strncmp(text, "\xC2\xA0", 2) == 0) {
			*to++ = ' ';
			text += 2;
		} else {
			*to++ = *text++;
		}
	}
	*to = '\0';
}

/* Removes the comment, the outer spaces and the mark of a known finding. */
static char *strip_line(char *line)
{
	static const char mark[] = " (known)";
	/* After a colon, '#' is part of a legacy signature. */
	char *comment = line + strcspn(line, ":#");

	if (*comment == '#')
		*comment = '\0';
	line = trim(line);
	size_t length = strlen(line);

	if (length > strlen(mark) && strcmp(line + length - strlen(mark), mark) == 0)
		line[length - strlen(mark)] = '\0';
	return trim(line);
}

/* Finds the last "[ID]" that begins a word. */
static bool parse_bracketed_id(const char *line, struct finding_key *key)
{
	for (const char *at = line + strlen(line);
	     (at = memrchr(line, '[', (size_t)(at - line)));) {
		char id[FINDING_ID_MAX];
		const char *end = memchr(at, ']', strnlen(at, sizeof(id)));

		if (!end || (at > line && !isblank((unsigned char)at[-1])))
			continue;
		snprintf(id, sizeof(id), "%.*s", (int)(end - at - 1), at + 1);
		if (finding_key_parse(key, id))
			return true;
	}
	return false;
}

/* Replaces the former name of an obligation with the one that finding IDs have. */
static void rename_obligation(struct finding_key *key)
{
	const struct finding_key written = *key;
	const enum obligation_kind kind = obligation_named(written.rule);

	if (kind < OBLIGATION_KINDS && !strcmp(written.checker, FINDING_INCONCLUSIVE))
		finding_key_set(key, written.protocol, written.checker, obligation_names[kind], "");
}

static void parse_entry(char *line, struct known_entry *entry)
{
	if (finding_key_parse(&entry->key, line) || parse_bracketed_id(line, &entry->key)) {
		entry->kind = BY_ID;
		rename_obligation(&entry->key);
		return;
	}
	if (legacy_signature_pattern(line, &entry->key)) {
		entry->kind = BY_LEGACY_SIGNATURE;
		return;
	}
	char *checker = line + strlen(line);

	if (checker[-1] == ':')
		*--checker = '\0';
	while (checker > line && !strchr(" \t/", checker[-1]))
		checker--;
	if (checker > line)
		checker[-1] = '\0';
	entry->kind = BY_CHECKER;
	finding_key_set(&entry->key, checker > line ? trim(line) : "", checker, "", "");
}

bool known_parse_line(const char *line, struct finding_key *key)
{
	char *copy = copy_text(line), *text = strip_line(copy);
	struct known_entry entry = {0};

	if (*text)
		parse_entry(text, &entry);
	free(copy);
	*key = entry.key;
	return key->checker[0];
}

static bool check_version(const struct known_findings *known, char *value, unsigned number)
{
	char *end;

	value = strip_line(value);
	if (strtol(value, &end, 10) == KNOWN_VERSION && !*end)
		return true;
	complain_of("%s:%u: unsupported format version \"%.20s\"; this release reads version %d",
		    known->path, number, value, KNOWN_VERSION);
	return false;
}

static bool add_line(struct known_findings *known, char *line, unsigned number)
{
	static const char version[] = "version:";

	if (!*line)
		return true;
	if (strncmp(line, version, strlen(version)) == 0)
		return check_version(known, line + strlen(version), number);
	if (known->count == KNOWN_ENTRIES_MAX) {
		complain_of("%s:%u: too many known findings; accepted: at most %d", known->path,
			    number, KNOWN_ENTRIES_MAX);
		return false;
	}
	known->entries = array_reserve(known->entries, known->count, 1, sizeof(*known->entries));
	known->entries[known->count] = (struct known_entry){.line = number};
	parse_entry(line, &known->entries[known->count++]);
	return true;
}

struct known_findings *known_read(const char *path)
{
	struct input input;

	if (!input_read(path, KNOWN_BYTES_MAX, &input)) {
		complain_of("%s: %s", path, input.error);
		return NULL;
	}
	struct known_findings *known = memory_checked(calloc(1, sizeof(*known)));
	const char *line_end = strchr(input.text, '\n') ? "\n" : "\r";
	bool valid = strlen(input.text) == input.size;
	char *rest = input.text;

	known->path = path;
	if (!valid)
		complain_of("%s is not a text file; accepted: one finding ID per line", path);
	remove_formatting(input.text);
	for (unsigned number = 1; valid && rest; number++)
		valid = add_line(known, strip_line(strsep(&rest, line_end)), number);
	free(input.text);
	if (valid)
		return known;
	known_free(known);
	return NULL;
}

void known_free(struct known_findings *known)
{
	if (known)
		free(known->entries);
	free(known);
}

/* ---- Matching -------------------------------------------------------------------------------- */

static bool entry_matches(const struct known_entry *entry, const struct finding_key *key)
{
	if (entry->kind == BY_ID)
		return finding_matches(&entry->key, key);
	if (entry->kind == BY_LEGACY_SIGNATURE)
		return legacy_signature_matches(&entry->key, key);
	return strcmp(entry->key.checker, key->checker) == 0 &&
	       (!entry->key.protocol[0] || strcmp(entry->key.protocol, key->protocol) == 0);
}

bool known_match(struct known_findings *known, const struct finding_key *key)
{
	bool matched = false;

	for (size_t i = 0; known && i < known->count; i++)
		if (entry_matches(&known->entries[i], key))
			matched = known->entries[i].matched = true;
	return matched;
}

bool known_match_run(struct known_findings *known, const struct finding_key *key,
		     const struct check_result *check)
{
	const bool crashed = check->violated && check->first.judge == JUDGE_PROTOCOL_CRASHED;
	bool covered = known_match(known, key);

	for (unsigned checker = 0; covered && crashed && checker < judge_count; checker++) {
		covered = check->verdict[checker] != VIOLATED;
		for (size_t i = 0; !covered && i < known->count; i++)
			covered = !strcmp(known->entries[i].key.checker, judges[checker].name);
	}
	return covered;
}

void known_add_crashes(const struct known_findings *known, struct scenario *frame)
{
	enum { LIST_BYTES_MAX = 50000 };
	const char *checker = judges[JUDGE_PROTOCOL_CRASHED].name;
	struct text list = {0};

	text_add(&list, "%s", frame->known_crashes ? frame->known_crashes : "");
	for (size_t i = 0; known && i < known->count * frame->group_count; i++) {
		const struct known_entry *entry = &known->entries[i / frame->group_count];
		struct finding_key key;

		finding_key_set(&key, frame->groups[i % frame->group_count].protocol->name, checker,
				"", "");
		key.id[strlen(key.id) - 1] = '\0';
		if (entry->kind == BY_ID && entry->key.subject[0] &&
		    strncmp(entry->key.id, key.id, strlen(key.id)) == 0)
			key = entry->key;
		if (list.size < LIST_BYTES_MAX && entry_matches(entry, &key))
			text_add(&list, "%s%s", list.size ? " " : "", key.id);
	}
	free(frame->known_crashes);
	frame->known_crashes = list.bytes;
}

/* ---- Diagnostics ----------------------------------------------------------------------------- */

static bool has_name_in_ids(const struct protocol *protocol, const char *name)
{
	struct finding_key key;

	finding_key_set(&key, protocol->name, "", "", "");
	return strcmp(key.protocol, name) == 0;
}

static bool protocol_exists(const char *name)
{
	for (unsigned i = 0; protocols[i]; i++)
		if (has_name_in_ids(protocols[i], name))
			return true;
	for (size_t i = 0; external_server_at(i); i++)
		if (has_name_in_ids(external_server_at(i), name))
			return true;
	return false;
}

/* A protocol's invariants become checkers only when a scenario uses that protocol. */
static bool invariant_exists(const char *name)
{
	for (unsigned i = 0; protocols[i]; i++)
		for (const struct invariant *each = protocols[i]->invariants; each && each->name;
		     each++)
			if (strcmp(each->name, name) == 0)
				return true;
	return false;
}

/* Returns the reason why the entry can match nothing, or NULL. */
static const char *entry_defect(const struct known_entry *entry)
{
	const struct finding_key *key = &entry->key;
	unsigned checker = judge_named(key->checker, strlen(key->checker));

	if (checker == JUDGES && strcmp(key->checker, FINDING_INCONCLUSIVE) != 0 &&
	    strcmp(key->checker, FINDING_DIED) != 0 && !invariant_exists(key->checker))
		return "it names no checker (see: ordeal list checkers)";
	/* An unmet obligation belongs to the whole search, and has "_" in place of a protocol. */
	if (key->protocol[0] && strcmp(key->protocol, "_") != 0 && !protocol_exists(key->protocol))
		return "its protocol is neither built in nor loaded with --plugin";
	if (strcmp(key->rule, LEGACY_UNCLASSIFIED) == 0)
		return "the text after the colon identifies no rule";
	if (entry->kind != BY_ID || checker == JUDGES)
		return NULL;
	enum rule_id rule = rule_find(key->rule, strlen(key->rule));

	if (rule == RULE_NONE ||
	    rule_table[rule].checker != (checker < JUDGES_BUILTIN ? checker : JUDGES))
		return "its checker has no such rule";
	return NULL;
}

static void report_entries(struct known_findings *known, bool only_unmatchable)
{
	size_t count = 0;

	fflush(stdout);
	for (size_t i = 0; known && i < known->count; i++) {
		struct known_entry *entry = &known->entries[i];
		const char *defect = entry_defect(entry);

		if (entry->matched || entry->reported || (only_unmatchable && !defect))
			continue;
		entry->reported = true;
		if (++count > MESSAGES_MAX)
			continue;
		int column = fprintf(stderr, "%s:%u: ", known->path, entry->line);
		char message[256] = "note: this line matched no finding";

		if (defect)
			snprintf(message, sizeof(message),
				 "warning: this line can match nothing: %s; accepted: a finding "
				 "ID, PROTOCOL CHECKER, or CHECKER",
				 defect);
		text_wrap(stderr, (unsigned)column, 2, message);
	}
	if (count > MESSAGES_MAX)
		fprintf(stderr, "%s: nothing matches %zu more line%s\n", known->path,
			count - MESSAGES_MAX, plural(count - MESSAGES_MAX));
}

void known_warn_unmatchable(struct known_findings *known)
{
	report_entries(known, true);
}

void known_report_unused(struct known_findings *known)
{
	report_entries(known, false);
}
