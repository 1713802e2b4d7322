/*
 * See declarations.h. The parser covers the C of Ordeal's public headers. It turns a text into a
 * flat list with one entry for each function, typedef, object, macro, field and enum constant.
 */
#include "tests/plugin/declarations.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

enum { TOKENS_MAX = 16384, TOKEN_SIZE = 48, ENTRIES_MAX = 2048, NAME_SIZE = 3 * TOKEN_SIZE };

/* The tokens from `first` up to, but excluding, `end`. */
struct span {
	unsigned first, end;
};

struct entry {
	char name[NAME_SIZE];  /* "env_send", or "struct field: width" for a member. */
	char owner[NAME_SIZE]; /* "struct field", or empty if the order does not matter. */
	struct span type;      /* The type that `text` shares with an earlier declarator, if any. */
	struct span text;
	bool is_function;
};

struct unit {
	char tokens[TOKENS_MAX][TOKEN_SIZE]; /* An empty token follows the last one. */
	struct entry entries[ENTRIES_MAX];
	unsigned token_count, entry_count;
};

/* ---- Tokens ---------------------------------------------------------------------------------- */

static bool starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static size_t word_length(const char *text)
{
	size_t length = 0;

	while (isalnum((unsigned char)text[length]) || text[length] == '_')
		length++;
	return length;
}

/* Returns the position after the next `marker`, or the end of the text. */
static const char *skip_past(const char *text, const char *marker)
{
	const char *found = strstr(text, marker);

	return found ? found + strlen(marker) : text + strlen(text);
}

static void add_token(struct unit *unit, const char *text, size_t length)
{
	assert(unit->token_count + 1 < TOKENS_MAX);
	assert(length < TOKEN_SIZE);
	memcpy(unit->tokens[unit->token_count++], text, length);
}

/* Adds "#define", the name and any parameters. Returns the position of the tokens that remain to be
 * read: the value of an object-like macro, or the end of the definition. */
static const char *tokenize_macro_head(struct unit *unit, const char *at)
{
	size_t length = word_length(at);

	add_token(unit, "#define", strlen("#define"));
	add_token(unit, at, length);
	at += length;
	if (*at != '(')
		return at;
	add_token(unit, at, (size_t)(skip_past(at, ")") - at));
	while (*at && (*at != '\n' || at[-1] == '\\'))
		at++;
	return at;
}

/* A macro ends with the token ";", like a declaration. Other directives yield no tokens. */
static void tokenize(struct unit *unit, const char *at)
{
	bool in_macro = false;

	while (*at) {
		size_t length = word_length(at);

		if (starts_with(at, "/*")) {
			at = skip_past(at, "*/");
		} else if (starts_with(at, "#ifdef __cplusplus")) {
			at = skip_past(at, "#endif");
		} else if (starts_with(at, "#ifndef")) { /* The include guard and its #define. */
			at = skip_past(skip_past(at, "\n"), "\n");
		} else if (starts_with(at, "#define ")) {
			at = tokenize_macro_head(unit, at + strlen("#define "));
			in_macro = true;
		} else if (*at == '#') {
			at = skip_past(at, "\n");
		} else if (*at == '\n' && in_macro && at[-1] != '\\') {
			add_token(unit, ";", 1);
			in_macro = false;
		} else if (isspace((unsigned char)*at) || *at == '\\') {
			at++;
		} else {
			length = starts_with(at, "...") ? 3 : length ? length : 1;
			add_token(unit, at, length);
			at += length;
		}
	}
}

static bool is(const struct unit *unit, unsigned position, const char *token)
{
	return strcmp(unit->tokens[position], token) == 0;
}

/* Returns the position of the first `token` outside brackets, or the end of the span. */
static unsigned find(const struct unit *unit, struct span span, const char *token)
{
	int depth = 0;

	for (unsigned i = span.first; i < span.end; i++) {
		if (depth == 0 && is(unit, i, token))
			return i;
		depth += is(unit, i, "(") || is(unit, i, "{");
		depth -= is(unit, i, ")") || is(unit, i, "}");
	}
	return span.end;
}

/* ---- Declarations ---------------------------------------------------------------------------- */

static struct entry *add_entry(struct unit *unit, const char *owner, unsigned name,
			       struct span text)
{
	assert(unit->entry_count < ENTRIES_MAX);
	struct entry *entry = &unit->entries[unit->entry_count++];
	int length = snprintf(entry->name, NAME_SIZE, "%s%s", owner, *owner ? ": " : "");

	assert(length + TOKEN_SIZE <= NAME_SIZE);
	memcpy(entry->name + length, unit->tokens[name], TOKEN_SIZE);
	snprintf(entry->owner, NAME_SIZE, "%s", owner);
	entry->text = text;
	return entry;
}

/* Returns the position of the name in "int x", "int x[2]", "int x(int)" or "int (*x)(int)". */
static unsigned find_name(const struct unit *unit, struct span declarator)
{
	unsigned parenthesis = find(unit, declarator, "(");

	if (parenthesis == declarator.end)
		return find(unit, declarator, "[") - 1;
	return is(unit, parenthesis + 1, "*") ? parenthesis + 2 : parenthesis - 1;
}

/* Adds "const char *a, *b" as "const char *a" and "const char *b". */
static void parse_declarators(struct unit *unit, const char *owner, struct span span)
{
	struct span type = {0};

	for (unsigned first = span.first, end; first < span.end; first = end + 1) {
		end = find(unit, (struct span){first, span.end}, ",");
		struct span text = {first, end};
		unsigned name = find_name(unit, text);
		struct entry *entry = add_entry(unit, owner, name, text);

		entry->type = type;
		entry->is_function = is(unit, name + 1, "(") && !is(unit, first, "typedef");
		if (first == span.first)
			type = (struct span){first, find(unit, (struct span){first, name}, "*")};
	}
}

/* `head` is "struct NAME", "enum NAME" or "enum". */
static void parse_members(struct unit *unit, struct span head, struct span body)
{
	bool is_enum = is(unit, head.first, "enum");
	char owner[NAME_SIZE] = "";

	if (head.end - head.first > 1)
		snprintf(owner, sizeof(owner), "%.10s %.*s", unit->tokens[head.first], TOKEN_SIZE,
			 unit->tokens[head.first + 1]);
	for (unsigned first = body.first, end; first < body.end; first = end + 1) {
		end = find(unit, (struct span){first, body.end}, is_enum ? "," : ";");
		if (is_enum)
			add_entry(unit, owner, first, (struct span){first, end});
		else
			parse_declarators(unit, owner, (struct span){first, end});
	}
}

/* Parses the declaration that begins at `first`, and returns the position of the next one. */
static unsigned parse_declaration(struct unit *unit, unsigned first)
{
	struct span whole = {first, find(unit, (struct span){first, unit->token_count}, ";")};
	unsigned open = find(unit, whole, "{");

	if (is(unit, first, "#define")) {
		const char *next = unit->tokens[first + 2]; /* A parameter list is one token. */

		add_entry(unit, "", first + 1, whole)->is_function = next[0] == '(' && next[1];
	} else if (open == whole.end) {
		parse_declarators(unit, "", whole);
	} else {
		struct span head = {first, open};
		struct span body = {open + 1, find(unit, (struct span){open + 1, whole.end}, "}")};

		if (is(unit, open - 1, ")")) { /* An inline function. */
			parse_declarators(unit, "", head);
			return body.end + 1;
		}
		parse_members(unit, head, body);
		parse_declarators(unit, "", (struct span){body.end + 1, whole.end});
	}
	return whole.end + 1;
}

static struct unit *parse(const char *text, enum declarations_scope scope)
{
	struct unit *unit = memory_checked(calloc(1, sizeof(*unit)));
	unsigned kept = 0;

	tokenize(unit, text);
	for (unsigned position = 0; position < unit->token_count;)
		position = parse_declaration(unit, position);
	for (unsigned i = 0; i < unit->entry_count; i++)
		if (scope == DECLARATIONS_ALL || unit->entries[i].is_function)
			unit->entries[kept++] = unit->entries[i];
	unit->entry_count = kept;
	return unit;
}

/* ---- Comparison ------------------------------------------------------------------------------ */

/* Returns token `i` of the entry's whole declaration, or "" outside it. */
static const char *token_of(const struct unit *unit, const struct entry *entry, int i)
{
	int shared = (int)(entry->type.end - entry->type.first);

	if (i < 0 || i >= shared + (int)(entry->text.end - entry->text.first))
		return "";
	return unit->tokens[i < shared ? (int)entry->type.first + i
				       : (int)entry->text.first + i - shared];
}

static bool is_one_of(const char *token, const char *words)
{
	char padded[TOKEN_SIZE + 2];

	snprintf(padded, sizeof(padded), " %s ", token);
	return strstr(words, padded) != NULL;
}

/* Returns true if a parameter without a name ends before token `i`. */
static bool ends_unnamed_parameter(const struct unit *unit, const struct entry *entry, int i)
{
	const char *last = token_of(unit, entry, i - 1);

	if (is(unit, entry->text.first, "#define") || !is_one_of(token_of(unit, entry, i), " , ) "))
		return false;
	if (is_one_of(last, " void ... ") || isdigit((unsigned char)*last))
		return false;
	return !strcmp(last, "*") || is_one_of(token_of(unit, entry, i - 2), " ( , struct enum ");
}

static bool is_parameter_name(const char *token)
{
	return word_length(token) && !is_one_of(token, " char short int long double const ");
}

static bool entries_match(const struct unit *header, const struct entry *declared,
			  const struct unit *reference, const struct entry *documented)
{
	for (int i = 0, k = 0;; i++, k++) {
		if (ends_unnamed_parameter(header, declared, i) &&
		    !is_parameter_name(token_of(reference, documented, k++)))
			return false;
		const char *token = token_of(header, declared, i);

		if (strcmp(token, token_of(reference, documented, k)) != 0)
			return false;
		if (!*token)
			return true;
	}
}

static const struct entry *find_entry(const struct unit *unit, const char *name)
{
	for (unsigned i = 0; i < unit->entry_count; i++)
		if (!strcmp(unit->entries[i].name, name))
			return &unit->entries[i];
	return NULL;
}

/* Returns the name of the previous member of the entry's struct or enum that `other` has too. */
static const char *predecessor(const struct unit *unit, const struct entry *entry,
			       const struct unit *other)
{
	for (const struct entry *at = entry; *entry->owner && at > unit->entries;) {
		at--;
		if (!strcmp(at->owner, entry->owner) && find_entry(other, at->name))
			return at->name;
	}
	return "";
}

static void report_mismatch(FILE *out, const struct unit *header, const struct entry *declared)
{
	fprintf(out, "%s differs from the header:", declared->name);
	for (int i = 0; *token_of(header, declared, i); i++)
		fprintf(out, " %s", token_of(header, declared, i));
	fputc('\n', out);
}

/* Plug-ins name the fields of the protocol table, so the reference groups them by subject. */
static bool order_matters(const struct entry *entry)
{
	return strcmp(entry->owner, "struct protocol") != 0;
}

static void report_differences(FILE *out, const struct unit *header, const struct unit *reference)
{
	for (unsigned i = 0; i < header->entry_count; i++) {
		const struct entry *declared = &header->entries[i];
		const struct entry *documented = find_entry(reference, declared->name);

		if (!documented)
			fprintf(out, "%s is missing from the reference\n", declared->name);
		else if (!entries_match(header, declared, reference, documented))
			report_mismatch(out, header, declared);
		else if (order_matters(declared) &&
			 strcmp(predecessor(header, declared, reference),
				predecessor(reference, documented, header)) != 0)
			fprintf(out, "%s is out of order\n", declared->name);
	}
	for (unsigned i = 0; i < reference->entry_count; i++) {
		const struct entry *documented = &reference->entries[i];

		if (!find_entry(header, documented->name))
			fprintf(out, "%s is not in the header\n", documented->name);
		else if (find_entry(reference, documented->name) != documented)
			fprintf(out, "%s is documented twice\n", documented->name);
	}
}

char *declarations_compare(const char *header, const char *reference, enum declarations_scope scope)
{
	struct unit *declared = parse(header, scope), *documented = parse(reference, scope);
	char *report = NULL;
	size_t size = 0;
	FILE *out = memory_checked(open_memstream(&report, &size));

	if (!declared->entry_count)
		fputs("the header has no declarations\n", out);
	report_differences(out, declared, documented);
	fclose(out);
	free(declared);
	free(documented);
	return report;
}

/* ---- Markdown -------------------------------------------------------------------------------- */

/* Prints the code in the first cell of a row that begins with "| `". */
static void print_first_cell(FILE *out, const char *row)
{
	row += strlen("| `");
	fprintf(out, "%.*s", (int)strcspn(row, "`\n"), row);
}

static bool has_description(const char *row)
{
	const char *last = row + strcspn(row, "\n") - 1;

	return !starts_with(last - 2, "| |") && !starts_with(last - 1, "||");
}

/* Converts the table whose heading is at `line`, and returns the line after the table. */
static const char *convert_table(FILE *out, const char *line)
{
	const char *separator = starts_with(line, "| `struct ") ? ";\n" : ",\n";

	if (starts_with(line, "| constant |"))
		fputs("enum", out);
	else
		print_first_cell(out, line);
	fputs(" {\n", out);
	for (line = skip_past(line, "\n"); *line == '|'; line = skip_past(line, "\n")) {
		if (starts_with(line, "| `") && has_description(line)) {
			print_first_cell(out, line);
			fputs(separator, out);
		}
	}
	fputs("};\n", out);
	return line;
}

char *declarations_from_markdown(const char *markdown)
{
	char *text = NULL;
	size_t size = 0;
	FILE *out = memory_checked(open_memstream(&text, &size));
	bool in_block = false;

	for (const char *line = markdown, *next; *line; line = next) {
		next = skip_past(line, "\n");
		if (starts_with(line, "```"))
			in_block = starts_with(line, "```c\n");
		else if (in_block)
			fwrite(line, 1, (size_t)(next - line), out);
		else if (starts_with(next, "|---") &&
			 (starts_with(line, "| `struct ") || starts_with(line, "| `enum ") ||
			  starts_with(line, "| constant |")))
			next = convert_table(out, line);
	}
	fclose(out);
	return text;
}
