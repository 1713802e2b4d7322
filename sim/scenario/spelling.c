/* See spelling.h. */
#include "sim/scenario/spelling.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"

#include "sim/tables/units.h"

struct synonym {
	const char *canonical;
	const char *spellings; /* Each between spaces. */
};

/* These words are case-sensitive: M is a million, m a minute, and Mb a megabit. */
static const struct synonym cased_words[] = {
	{"K", " K k "},   {"M", " M "},     {"B", " B "},     {"KB", " KB kB "},
	{"MB", " MB "},   {"GB", " GB "},   {"TB", " TB "},   {"KiB", " KiB "},
	{"MiB", " MiB "}, {"GiB", " GiB "}, {"TiB", " TiB "}, {NULL, NULL},
};

static const struct synonym lowercase_words[] = {
	{"B", " byte bytes "},
	{"true", " yes on "},
	{"false", " no off "},
	{NULL, NULL},
};

static bool is_digit(char character)
{
	return character >= '0' && character <= '9';
}

static bool is_letter(char character)
{
	return isalpha((unsigned char)character) || (unsigned char)character >= 0x80;
}

static const char *find_synonym(const struct synonym *table, const char *spaced_word)
{
	while (table->canonical && !strstr(table->spellings, spaced_word))
		table++;
	return table->canonical;
}

/* Appends the word at `text`, and returns the position after it. */
static const char *add_word(const char *text, struct text *out)
{
	char spaced[SPELLING_MAX + 3];
	int length = 0;

	while (is_letter(text[length]))
		length++;
	/* Most words are s, ms, us or ns, which need no look-up. */
	if (text[length - 1] == 's' && (length == 1 || (length == 2 && strchr("mun", *text)))) {
		text_append(out, text, (size_t)length);
		return text + length;
	}
	spaced[0] = spaced[length + 1] = ' ';
	memcpy(spaced + 1, text, (size_t)length);
	spaced[length + 2] = '\0';
	const char *canonical = find_synonym(cased_words, spaced);

	for (char *at = spaced; *at; at++)
		*at = (char)tolower((unsigned char)*at);
	if (!canonical)
		canonical = find_synonym(lowercase_words, spaced);
	spaced[length + 1] = '\0';
	if (!canonical)
		canonical = table_time_symbol(table_time_unit(spaced + 1));
	if (canonical)
		text_append(out, canonical, strlen(canonical));
	else
		text_append(out, spaced + 1, (size_t)length);
	return text + length;
}

/* Consumes an exponent such as e-3 and returns it. Returns 0 if there is none. */
static int scan_exponent(const char **text)
{
	const char *at = *text;
	char *end;

	if ((*at != 'e' && *at != 'E') || !is_digit(at[at[1] == '-' || at[1] == '+' ? 2 : 1]))
		return 0;
	long exponent = strtol(at + 1, &end, 10);

	if (exponent < -EXPONENT_MAX || exponent > EXPONENT_MAX || *end == '.')
		return 0;
	*text = end;
	return (int)exponent;
}

/* Appends the number at `text` as a plain decimal, and returns the position after it. */
static const char *add_number(const char *text, struct text *out)
{
	char digits[SPELLING_MAX];
	int count = 0, point = -1;

	for (;; text++) {
		if (is_digit(*text))
			digits[count++] = *text;
		else if (*text == '.' && point < 0 && is_digit(text[1]))
			point = count;
		else if (*text != '_' || !is_digit(text[1]))
			break;
	}
	point = (point < 0 ? count : point) + scan_exponent(&text);
	for (int i = point > 0 ? 0 : point - 1; i < count || i < point; i++) {
		if (i == point)
			text_append(out, ".", 1);
		text_append(out, i >= 0 && i < count ? &digits[i] : "0", 1);
	}
	return text;
}

/* The unit that a bare zero gets; "" if the type has no unit; NULL if its text is kept as it is. */
static const char *unit_of_zero(enum type type)
{
	switch (type) {
	case TYPE_DURATION:
	case TYPE_RANGE:
	case TYPE_DISTRIBUTION:
	case TYPE_OFFSET: return "s";
	case TYPE_PROBABILITY:
	case TYPE_OPTIONAL_PROBABILITY:
	case TYPE_PERCENT: return "%";
	case TYPE_PPM: return "ppm";
	case TYPE_BYTES: return "B";
	case TYPE_NAME:
	case TYPE_SCENARIO_NAME:
	case TYPE_TEXT:
	case TYPE_CHOICE:
	case TYPE_CLIENT_NUMBER:
	case TYPE_CLIENT_CHOICE:
	case TYPE_JUDGE: return NULL;
	default: return "";
	}
}

/* Appends a number, with `zero_unit` if it is a zero that has no unit. */
static const char *add_quantity(const char *text, const char *zero_unit, struct text *out)
{
	size_t start = out->size;
	bool is_share = start >= 6 && !strcmp(out->bytes + start - 6, "share=");

	text = add_number(text, out);
	if (start + strspn(out->bytes + start, "0.") == out->size &&
	    strchr(",).", text[strspn(text, " ")]))
		text_add(out, "%s", is_share ? "%" : zero_unit);
	return text;
}

/* Would dropping the space between `before` and `after` join two numbers or two words? */
static bool space_separates(const struct text *before, const char *after)
{
	if (!before->size)
		return false;
	const char *last = before->bytes + before->size - 1;

	if (is_letter(*last))
		return is_letter(*after);
	if (*last == '.')
		return before->size == 1 || last[-1] != '.';
	return is_digit(*last) && (is_digit(*after) || (*after == '.' && after[1] != '.'));
}

char *spelling_canonical(enum type type, const char *text)
{
	const char *zero_unit = unit_of_zero(type);
	struct text out = {0};

	if (!zero_unit || !*text || strlen(text) >= SPELLING_MAX)
		return copy_text(text);
	text_append(&out, "", 0);
	text += text[0] == '+' && is_digit(text[1]);
	while (*text) {
		char last = out.size ? out.bytes[out.size - 1] : ' ';

		if (is_digit(*text) ||
		    (*text == '.' && is_digit(text[1]) && last != '.' && !is_digit(last))) {
			text = add_quantity(text, zero_unit, &out);
		} else if (is_letter(*text)) {
			text = add_word(text, &out);
		} else {
			if (*text != ' ' || space_separates(&out, text + 1))
				text_append(&out, text, 1);
			text++;
		}
	}
	return out.bytes;
}

const struct protocol *spelling_find_protocol(const char *text)
{
	const char *names[REGISTRY_MAX] = {NULL};
	size_t count = 0;

	for (; protocols[count]; count++)
		names[count] = protocols[count]->name;
	const struct protocol *found = protocols[spelling_find_name(text, names, count)];

	return found ? found : registry_alias(text);
}
