/* Wrapped paragraphs and reference tables. */
#include "tests/tests.h"

#include "sim/base/decimal.h"
#include "sim/base/text.h"

static char printed[1000];

static FILE *capture(void)
{
	return fmemopen(printed, sizeof(printed), "w");
}

static const char *wrapped(unsigned column, const char *text)
{
	FILE *out = capture();

	text_wrap(out, column, 2, text);
	fclose(out);
	return printed;
}

static void lines_break_at_spaces(void)
{
	CU_ASSERT_STRING_EQUAL(wrapped(93, "one two three"), "one two\n  three\n");
	CU_ASSERT_STRING_EQUAL(wrapped(94, "one two three"), "one\n  two three\n");
	CU_ASSERT_STRING_EQUAL(wrapped(95, "1 µs"), "1 µs\n");
	CU_ASSERT_STRING_EQUAL(wrapped(99, "unbroken word"), "unbroken\n  word\n");
	CU_ASSERT_STRING_EQUAL(wrapped(0, "one\n\ntwo \n"), "one\n\n  two\n");
	CU_ASSERT_STRING_EQUAL(wrapped(0, ""), "\n");
}

static const char *tabulated(enum text_format format)
{
	static const char *const columns[] = {"key", "meaning", "default", "unit", NULL};
	struct text_table table = {capture(), format, columns};

	text_table_begin(&table);
	text_table_row(&table, (const char *[]){"a|b", "<n> or `<m>`", NULL, "ms"});
	fclose(table.out);
	return printed;
}

static void tables_have_two_formats(void)
{
	CU_ASSERT_STRING_EQUAL(tabulated(TEXT_MARKDOWN), "| key | meaning | default | unit |\n"
							 "|---|---|---|---|\n"
							 "| `a\\|b` | \\<n> or `<m>` |  | ms |\n");
	CU_ASSERT_STRING_EQUAL(tabulated(TEXT_PLAIN), "a|b                       <n> or `<m>`\n"
						      "                          unit: ms\n");
}

static void assert_decimal(uint64_t number)
{
	char actual[DECIMAL_ROOM], expected[DECIMAL_ROOM];

	*decimal_write(actual, number) = '\0';
	(void)snprintf(expected, sizeof(expected), "%llu", (unsigned long long)number);
	CU_ASSERT_STRING_EQUAL(actual, expected);
}

static void decimals_match_printf(void)
{
	for (uint64_t digits = 1, power = 1; digits <= 20; digits++, power *= 10) {
		for (uint64_t offset = 0; offset <= 1000; offset++)
			assert_decimal(power - 1 + offset);
		assert_decimal(UINT64_MAX / power);
	}
}

CU_TestInfo text_layout_tests[] = {
	{"lines break at spaces before column 100", lines_break_at_spaces},
	{"a table is printed as plain text or as Markdown", tables_have_two_formats},
	{"decimal numbers of every length match printf", decimals_match_printf},
	CU_TEST_INFO_NULL,
};
