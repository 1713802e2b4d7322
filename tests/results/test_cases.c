/* What a CI reads: every outcome, names and texts of any bytes, and a document that is well formed,
 * as a small reader of it finds. */
#include "tests/tests.h"

#include "sim/results/io/cases.h"

static char *written;

static const char *write_with(void (*writer)(FILE *, const struct cases *),
			      const struct cases *cases)
{
	size_t size;

	free(written);
	FILE *out = open_memstream(&written, &size);

	if (!out)
		abort();
	writer(out, cases);
	fclose(out);
	return written;
}

/* ---- A reader of XML, as far as it goes here ------------------------------------------------- */

static bool is_reference(const char *at)
{
	static const char *const known[] = {"&amp;", "&lt;",  "&gt;",  "&quot;",
					    "&#39;", "&#10;", "&#13;", "&#9;"};

	for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++)
		if (!strncmp(at, known[i], strlen(known[i])))
			return true;
	return false;
}

/* Up to one of `ends`; NULL where that does not come, or something stands before it that may not.
 */
static const char *skip_text(const char *at, const char *ends)
{
	for (; *at && !strchr(ends, *at); at++)
		if (*at == '<' || (*at == '&' && !is_reference(at)) ||
		    ((unsigned char)*at < ' ' && !strchr("\n\t", *at)))
			return NULL;
	return *at ? at : NULL;
}

/* Behind the tag's attributes. */
static const char *skip_attributes(const char *at)
{
	while (at && *at == ' ') {
		at += 1 + strspn(at + 1, "abcdefghijklmnopqrstuvwxyz");
		at = at[0] == '=' && at[1] == '"' ? skip_text(at + 2, "\"") : NULL;
		at = at ? at + 1 : NULL;
	}
	return at;
}

/* Behind the element that begins there; NULL: it is not well formed. */
static const char *skip_element(const char *at)
{
	const char *name = at + 1;
	size_t size = strspn(name, "abcdefghijklmnopqrstuvwxyz-");

	if (*at != '<' || !size || !(at = skip_attributes(name + size)))
		return NULL;
	if (!strncmp(at, "/>", 2))
		return at + 2;
	if (*at++ != '>')
		return NULL;
	while ((at = skip_text(at, "<")) && at[1] != '/')
		if (!(at = skip_element(at)))
			return NULL;
	if (!at || strncmp(at + 2, name, size) != 0 || at[2 + size] != '>')
		return NULL;
	return at + 3 + size;
}

static bool well_formed(const char *text)
{
	static const char head[] = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
	const char *end = strncmp(text, head, strlen(head)) != 0
				  ? NULL
				  : skip_element(text + strlen(head));

	return end && !strcmp(end, "\n");
}

/* ---- Tests ----------------------------------------------------------------------------------- */

static const struct one_case five[] = {
	{.group = "calm", .name = "safe", .simulated = 61500000000},
	{.group = "calm", .name = "live", .outcome = CASE_SKIPPED, .message = "a bug is on"},
	{"chaos", "safe", CASE_FAILED, "n1 lost it", "n1 lost it\n  again: ordeal run x", 500000},
	{"chaos", "live", CASE_INCONCLUSIVE, "nobody knows", NULL, 0},
	{"chaos", "runs", CASE_ERROR, "it died", NULL, 1000000000},
};

static void add_five(struct cases *cases)
{
	for (size_t i = 0; i < sizeof(five) / sizeof(five[0]); i++)
		cases_add(cases, &five[i]);
}

static void junit_has_every_outcome(void)
{
	struct cases cases = {NULL, 0};

	add_five(&cases);
	const char *text = write_with(cases_write_junit, &cases);

	CU_ASSERT(well_formed(text));
	CU_ASSERT_STRING_EQUAL(
		text,
		"<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
		"<testsuites name=\"ordeal\" tests=\"5\" failures=\"2\" errors=\"1\" "
		"time=\"62.500\">\n"
		"  <testsuite name=\"calm\" tests=\"2\" failures=\"0\" errors=\"0\" skipped=\"1\" "
		"time=\"61.500\">\n"
		"    <testcase classname=\"calm\" name=\"safe\" time=\"61.500\"/>\n"
		"    <testcase classname=\"calm\" name=\"live\" time=\"0.000\">\n"
		"      <skipped message=\"a bug is on\">a bug is on</skipped>\n"
		"    </testcase>\n"
		"  </testsuite>\n"
		"  <testsuite name=\"chaos\" tests=\"3\" failures=\"2\" errors=\"1\" skipped=\"0\" "
		"time=\"1.000\">\n"
		"    <testcase classname=\"chaos\" name=\"safe\" time=\"0.000\">\n"
		"      <failure message=\"n1 lost it\" type=\"failed\">n1 lost it\n"
		"  again: ordeal run x</failure>\n"
		"    </testcase>\n"
		"    <testcase classname=\"chaos\" name=\"live\" time=\"0.000\">\n"
		"      <failure message=\"nobody knows\" type=\"inconclusive\">nobody "
		"knows</failure>\n"
		"    </testcase>\n"
		"    <testcase classname=\"chaos\" name=\"runs\" time=\"1.000\">\n"
		"      <error message=\"it died\" type=\"error\">it died</error>\n"
		"    </testcase>\n"
		"  </testsuite>\n"
		"</testsuites>\n");
	cases_free(&cases);
}

static void tap_has_every_outcome(void)
{
	struct cases cases = {NULL, 0};

	add_five(&cases);
	CU_ASSERT_STRING_EQUAL(write_with(cases_write_tap, &cases),
			       "TAP version 13\n1..5\n"
			       "ok 1 - calm: safe\n"
			       "ok 2 - calm: live # SKIP a bug is on\n"
			       "not ok 3 - chaos: safe\n"
			       "  ---\n"
			       "  outcome: failed\n"
			       "  message: \"n1 lost it\"\n"
			       "  text: |\n"
			       "    n1 lost it\n"
			       "      again: ordeal run x\n"
			       "  ...\n"
			       "not ok 4 - chaos: live\n"
			       "  ---\n"
			       "  outcome: inconclusive\n"
			       "  message: \"nobody knows\"\n"
			       "  ...\n"
			       "not ok 5 - chaos: runs\n"
			       "  ---\n"
			       "  outcome: error\n"
			       "  message: \"it died\"\n"
			       "  ...\n");
	cases_free(&cases);
}

/* Every byte there is, alone and behind the beginning of a longer character. */
static void any_bytes_are_harmless(void)
{
	struct cases cases = {NULL, 0};
	char bytes[600] = "\xC3\xA9\xE2\x82\xAC<&>\"'#\\ ";
	size_t size = strlen(bytes);

	for (unsigned byte = 1; byte < 256; byte++) {
		bytes[size++] = (char)byte;
		bytes[size++] = byte % 3 ? '\xE2' : 'x';
	}
	cases_add(&cases, &(struct one_case){bytes, bytes, CASE_FAILED, bytes, bytes, 0});
	const char *text = write_with(cases_write_junit, &cases);

	CU_ASSERT(well_formed(text));
	CONTAINS(text, "\xC3\xA9\xE2\x82\xAC&lt;&amp;&gt;&quot;&#39;#\\ \xEF\xBF\xBD");
	CONTAINS(text, "&#9;");
	text = write_with(cases_write_tap, &cases);
	CONTAINS(text, "not ok 1 - \xC3\xA9\xE2\x82\xAC<&>\"'\\#\\\\ \xEF\xBF\xBD");
	for (const char *at = text; *at; at++)
		CU_ASSERT((unsigned char)*at >= ' ' || strchr("\n\t", *at));
	/* No line of what was said ends the block, or is a result. */
	cases_free(&cases);
	cases_add(&cases,
		  &(struct one_case){"a", "b", CASE_FAILED, "c\nok 2", "\n  c\n...\nok 2", 0});
	CONTAINS(write_with(cases_write_tap, &cases),
		 "  message: \"c\"\n  text: |\n    c\n    ...\n    ok 2\n  ...\n");
	cases_free(&cases);
}

static void nothing_is_a_document_too(void)
{
	const struct cases none = {NULL, 0};

	CU_ASSERT(well_formed(write_with(cases_write_junit, &none)));
	CU_ASSERT_STRING_EQUAL(write_with(cases_write_tap, &none), "TAP version 13\n1..0\n");
	free(written);
	written = NULL;
}

CU_TestInfo cases_tests[] = {
	{"JUnit has every outcome", junit_has_every_outcome},
	{"TAP has every outcome", tap_has_every_outcome},
	{"any bytes are harmless", any_bytes_are_harmless},
	{"nothing is a document, too", nothing_is_a_document_too},
	CU_TEST_INFO_NULL,
};
