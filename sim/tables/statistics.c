/* See statistics.h. */
#include "sim/tables/statistics.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

static bool matches(const char *pattern, const char *text)
{
	return !fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD);
}

static bool has_word(const char *text, const char *words)
{
	char pattern[TABLE_TEXT_SIZE];

	snprintf(pattern, sizeof(pattern), "?(*[!a-z])@(%s)?([!a-z]*|latency*)", words);
	return matches(pattern, text);
}

struct table_text table_statistic(const char *text)
{
	static const char *const words[][2] = {
		{"spread", "std|stdev|stddev|stderr|sd|ci|err|error|low|high|lower|upper"},
		{"p50", "median|med"},
		{"mean", "mean|avg|average"},
		{"max", "max|maximum"},
		{"min", "min|minimum"}};
	struct table_text name = {""};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (has_word(text, words[i][1])) {
			snprintf(name.text, sizeof(name.text), "%s", words[i][0]);
			return name;
		}
	for (const char *at = text; *at; at++) {
		const size_t length = strspn(at, "0123456789._");
		const bool follows_p = at > text && tolower((unsigned char)at[-1]) == 'p';
		size_t size = 1;

		if (!isdigit((unsigned char)*at) ||
		    !(follows_p || matches("@(th|%)*", at + length)))
			continue;
		name.text[0] = 'p';
		for (size_t i = 0; i < length && size < TABLE_WORD_SIZE; i++)
			if (isdigit((unsigned char)at[i]) && (size < 3 || at[i] != '0'))
				name.text[size++] = at[i];
		break;
	}
	return name;
}

/* A file may have millions of rows, so this avoids patterns. Labels such as "p50" and "max-1" may
 * name a host, and do not count. */
static bool is_summary_label(const char *label)
{
	static const char labels[] =
		"|total|totals|grand "
		"total|subtotal|sum|overall|average|avg|mean|median|min|minimum|"
		"max|maximum|count|std|stdev|stddev|std dev|standard deviation|variance|summe|"
		"gesamt|gesamtergebnis|mittelwert|moyenne|promedio|";
	const char *last = strrchr(label, ' ');
	int length = (int)strcspn(label, ":(*");
	char word[TABLE_TEXT_SIZE + 2];

	while (length && strchr(" .", label[length - 1]))
		length--;
	snprintf(word, sizeof(word), "|%.*s|", length, label);
	return strcasestr(labels, word) || !strncasecmp(label, "total ", 6) ||
	       (last && !strcasecmp(last, " total"));
}

bool table_skips_summary(struct table *table)
{
	unsigned first = 0;
	bool has_value = false; /* A row without one may be the header, below a title. */

	while (first < table->row.count && !isalpha((unsigned char)*table->row.list[first].text) &&
	       *table->row.list[first].text != '*')
		first++;
	const struct table_text cell = table_text(&table->row, first);
	const char *label = cell.text + strspn(cell.text, "*");

	if (!isalpha((unsigned char)*label) || !is_summary_label(label))
		return false;
	for (unsigned i = 0; i < table->row.count; i++)
		has_value |= table_is_value(&table->row, i);
	if (!has_value && table->rows == 1)
		return false;
	if (!table->summaries++)
		table_warn(
			table, table->row.line,
			"skipping the row \"%.40s\" and any other summary; rename it if it is data",
			cell.text);
	return true;
}
