/*
 * Finds what can be changed in a C source: see mutations.h.
 *
 * Three steps: the text is cut into tokens; statements are walked by recursion, as C nests them;
 * and the expressions in them are read from left to right.
 */
#include "tests/protocols/mutations.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

struct token {
	size_t from, to;
	size_t partner; /* of a bracket: the token that closes or opens it */
};

struct source {
	const char *text;
	struct token *tokens;
	size_t token_count;
	struct mutation *found;
	size_t count, capacity;
};

/* ---- Tokens ---------------------------------------------------------------------------------- */

static size_t behind(const char *text, size_t at, const char *end)
{
	const char *found = strstr(text + at, end);

	return found ? (size_t)(found - text) + strlen(end) : strlen(text);
}

/* Comments and directives are passed over. */
static size_t next_token(const char *text, size_t at)
{
	for (;; at++) {
		if (!strncmp(text + at, "/*", 2))
			at = behind(text, at, "*/");
		else if (text[at] == '#')
			at = behind(text, at, "\n") - 1;
		if (!isspace((unsigned char)text[at]))
			return at;
	}
}

static size_t token_size(const char *text)
{
	static const char *const longer[] = {"<<=", ">>=", "...", "->", "++", "--", "<<", ">>",
					     "<=",  ">=",  "==",  "!=", "&&", "||", "+=", "-=",
					     "*=",  "/=",  "%=",  "&=", "|=", "^="};
	size_t size = 0;

	while (isalnum((unsigned char)text[size]) || text[size] == '_')
		size++;
	if (size)
		return size;
	if (*text == '"' || *text == '\'') {
		for (size = 1; text[size] && text[size] != *text; size++)
			size += text[size] == '\\';
		return size + 1;
	}
	for (size_t i = 0; i < sizeof(longer) / sizeof(longer[0]); i++)
		if (!strncmp(text, longer[i], strlen(longer[i])))
			return strlen(longer[i]);
	return 1;
}

static void tokenize(struct source *source)
{
	const char *text = source->text;
	size_t open =
		SIZE_MAX; /* the innermost bracket; its partner, so far, is the next outer one */

	source->tokens = calloc(strlen(text) + 1, sizeof(struct token));
	if (!source->tokens)
		abort();
	for (size_t at = next_token(text, 0); text[at]; at = next_token(text, at)) {
		size_t this = source->token_count++;
		struct token *token = &source->tokens[this];

		*token = (struct token){.from = at, .to = at + token_size(text + at)};
		if (strchr("([{", text[at])) {
			token->partner = open;
			open = this;
		} else if (strchr(")]}", text[at]) && open != SIZE_MAX) {
			size_t outer = source->tokens[open].partner;

			token->partner = open;
			source->tokens[open].partner = this;
			open = outer;
		}
		at = token->to;
	}
}

static bool is(const struct source *source, size_t at, const char *word)
{
	const struct token *token = &source->tokens[at];

	return at < source->token_count && strlen(word) == token->to - token->from &&
	       !strncmp(source->text + token->from, word, token->to - token->from);
}

static bool is_one_of(const struct source *source, size_t at, const char *const *words)
{
	while (*words && !is(source, at, *words))
		words++;
	return *words != NULL;
}

static char first_char(const struct source *source, size_t at)
{
	return source->text[source->tokens[at].from];
}

static bool is_word(const struct source *source, size_t at)
{
	return isalnum((unsigned char)first_char(source, at)) || first_char(source, at) == '_';
}

static size_t find(const struct source *source, size_t at, size_t end, const char *const *words)
{
	static const char *const open[] = {"(", "[", "{", NULL};

	while (at < end && !is_one_of(source, at, words))
		at = is_one_of(source, at, open) ? source->tokens[at].partner + 1 : at + 1;
	return at;
}

/* ---- Expressions ----------------------------------------------------------------------------- */

/* The tokens from `first` to before `end` are replaced. */
static void change(struct source *source, size_t first, size_t end, const char *by)
{
	if (source->count == source->capacity) {
		source->capacity = source->capacity ? 2 * source->capacity : 256;
		source->found = realloc(source->found, source->capacity * sizeof(struct mutation));
		if (!source->found)
			abort();
	}
	source->found[source->count++] = (struct mutation){source->tokens[first].from,
							   source->tokens[end - 1].to, by};
}

/* The tokens from `first` to before `end` are gone, and the space on one side. */
static void drop(struct source *source, size_t first, size_t end, bool space_before)
{
	change(source, first, end, "");
	if (space_before)
		source->found[source->count - 1].from = source->tokens[first - 1].to;
	else
		source->found[source->count - 1].to = source->tokens[end].from;
}

static bool mentions_bug(const struct source *source, size_t at, size_t end)
{
	while (at < end && !is(source, at, "BUG"))
		at++;
	return at < end;
}

/* Behind BUG(...), and behind what is looked at only where it is on. */
static size_t behind_bug(const struct source *source, size_t at, size_t end)
{
	static const char *const colon[] = {":", NULL}, *const rest[] = {"||", "?", ",", ")", NULL};
	bool on = !is(source, at - 1, "!");

	at = source->tokens[at + 1].partner + 1;
	if (is(source, at, "?"))
		return find(source, at, end, colon);
	return on && is(source, at, "&&") ? find(source, at, end, rest) : at;
}

/* One side of an && or || is dropped: the right one, or the first of a chain. */
static void drop_operands(struct source *source, size_t begin, size_t at, size_t end)
{
	static const char *const and_ends[] = {"&&", "||", "?", ":",      ",", ";",
					       ")",  "}",  "=", "return", NULL},
				 *const *const or_ends = and_ends + 1;
	const char *const *ends = is(source, at, "&&") ? and_ends : or_ends;
	size_t right = find(source, at + 1, end, ends), left = at;

	if (!mentions_bug(source, at, right))
		drop(source, at, right, true);
	while (left > begin) {
		if (strchr(")]", first_char(source, left - 1)))
			left = source->tokens[left - 1].partner;
		else if (is_one_of(source, left - 1, ends) ||
			 strchr("([{", first_char(source, left - 1)))
			break;
		else
			left--;
	}
	bool first = left == begin ||
		     !is_one_of(source, left - 1, (const char *const[]){*ends, NULL});

	if (first && !mentions_bug(source, left, at))
		drop(source, left, at + 1, false);
}

static void change_operator(struct source *source, size_t at)
{
	static const char *const others[][2] = {
		{"<", "<="},  {"<=", "<"},  {">", ">="},  {">=", ">"},       {"==", "!="},
		{"!=", "=="}, {"&&", "||"}, {"||", "&&"}, {"true", "false"}, {"false", "true"},
		{"!", ""},    {"+=", "-="}, {"-=", "+="}};

	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (is(source, at, others[i][0]))
			change(source, at, at + 1, others[i][1]);
}

/* From `begin` to before `end`, what is in brackets included. */
static void expression(struct source *source, size_t begin, size_t end)
{
	static const char *const field_ends[] = {",", NULL};

	for (size_t at = begin; at < end; at++) {
		if (is(source, at, "BUG")) {
			at = behind_bug(source, at, end) - 1;
			continue;
		}
		if (is(source, at, "!") && is(source, at + 1, "BUG"))
			continue;
		change_operator(source, at);
		if (is(source, at, "&&") || is(source, at, "||"))
			drop_operands(source, begin, at, end);
		if (at == begin)
			continue;
		bool sum = is(source, at, "+") || is(source, at, "-");
		bool binary = is_word(source, at - 1) || is(source, at - 1, ")");

		if (sum && binary && is(source, at + 1, "1")) /* off by one */
			drop(source, at, at + 2, true);
		else if (sum && binary)
			change(source, at, at + 1, is(source, at, "+") ? "-" : "+");
		/* A member that was forgotten. */
		if (is(source, at, ".") && (is(source, at - 1, "{") || is(source, at - 1, ","))) {
			size_t next = find(source, at, end, field_ends);

			if (next < end && !mentions_bug(source, at, next))
				change(source, at, next + 1, "");
		}
	}
}

/* ---- Statements ------------------------------------------------------------------------------ */

static size_t statement(struct source *source, size_t at, bool *acts);

/* "!BUG(...)" and nothing else: true, as long as no bug is on. */
static bool without_bug(const struct source *source, size_t at, size_t end)
{
	return is(source, at, "!") && is(source, at + 1, "BUG") &&
	       source->tokens[at + 2].partner + 1 == end;
}

/* Only a planted bug makes it true. */
static bool needs_bug(const struct source *source, size_t at, size_t end)
{
	static const char *const bug[] = {"BUG", NULL}, *const either[] = {"||", "?", NULL};
	size_t found = find(source, at, end, bug);

	return found < end && !is(source, found - 1, "!") && find(source, at, end, either) == end;
}

/* Where what is done under the condition only speaks, or is a planted bug, all of it stays. */
static size_t choice(struct source *source, size_t at, bool *acts)
{
	size_t close = source->tokens[at + 1].partner, count = source->count;
	bool block = is(source, close + 1, "{"), does = false;

	expression(source, at + 2, close);
	if (!without_bug(source, at + 2, close))
		change(source, at + 2, close, "true");
	size_t next = statement(source, close + 1, &does);

	if (block || is(source, next, "else")) /* else it is as if the one statement were gone */
		change(source, at + 2, close, "false");
	if (!does || needs_bug(source, at + 2, close))
		source->count = count;
	else
		*acts = true;
	return is(source, next, "else") ? statement(source, next + 1, acts) : next;
}

/* Returns whether the statement at `at` is an observation, a measurement or an assertion. */
static bool only_reports(const struct source *source, size_t at)
{
	static const char *const prefixes[] = {"env_sometimes", "env_note(",     "env_observe",
					       "env_measure",   "env_stopwatch", "env_report",
					       "ORDEAL_REPORT", "ORDEAL_ASSERT"};

	for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
		if (!strncmp(source->text + source->tokens[at].from, prefixes[i],
			     strlen(prefixes[i])))
			return true;
	/* A function such as zab_assert_invariants() consists of assertions. */
	const struct token *name = &source->tokens[at];

	return is(source, at + 1, "(") && memmem(source->text + name->from, name->to - name->from,
						 "_assert_", strlen("_assert_"));
}

/* One that ends with a semicolon. */
static size_t simple(struct source *source, size_t at, bool *acts)
{
	static const char *const ends[] = {";", NULL};
	size_t end = find(source, at, source->token_count, ends);
	bool declares = is_word(source, at) &&
			(is_word(source, at + 1) ||
			 (is(source, at + 1, "*") && is_word(source, at + 2)));
	bool answers = is(source, at, "return") && end > at + 1;

	if (only_reports(source, at) || is(source, at + 1, "void"))
		return end + 1;
	expression(source, at, end);
	if (!answers && !declares)
		change(source, at, end, "");
	*acts = *acts || answers || !declares;
	return end + 1;
}

/* Adds what can be changed in the statement at `at`, and sets `acts` where it does more than
 * speak. Returns the token behind it. */
static size_t statement(struct source *source, size_t at, bool *acts)
{
	static const char *const loops[] = {"for", "while", "switch", NULL},
				 *const labels[] = {"case", "default", NULL},
				 *const colon[] = {":", NULL};

	if (is(source, at, "{")) {
		size_t close = source->tokens[at].partner;

		for (at++; at < close;)
			at = statement(source, at, acts);
		return close + 1;
	}
	if (is(source, at, "if"))
		return choice(source, at, acts);
	if (is_one_of(source, at, labels))
		return find(source, at, source->token_count, colon) + 1;
	if (is(source, at, "do"))
		return statement(source, at + 1, acts); /* its `while` reads as an empty loop */
	if (is_one_of(source, at, loops)) {
		size_t close = source->tokens[at + 1].partner;

		expression(source, at + 2, close);
		return statement(source, close + 1, acts);
	}
	return simple(source, at, acts);
}

/* ---- The whole ------------------------------------------------------------------------------- */

/* Inspectors only tell what the state is: their parameters end right before the body. */
static bool only_looks(const char *text, size_t body)
{
	static const char inspector[] = "(const struct env *env, const void *state)\n";
	size_t size = strlen(inspector);

	return body >= size && !strncmp(text + body - size, inspector, size);
}

size_t mutations_of(const char *text, struct mutation **found)
{
	struct source source = {.text = text};
	bool acts = false; /* nobody asks it of a whole function */

	tokenize(&source);
	for (size_t at = 0; at < source.token_count; at++) {
		size_t from = source.tokens[at].from;

		if (text[from] == '{' && from && text[from - 1] == '\n' && !only_looks(text, from))
			at = statement(&source, at, &acts) - 1;
	}
	free(source.tokens);
	*found = source.found;
	return source.count;
}

void mutation_write(const char *text, const struct mutation *mutation, FILE *out)
{
	fwrite(text, 1, mutation->from, out);
	fputs(mutation->by, out);
	fputs(text + mutation->to, out);
}
