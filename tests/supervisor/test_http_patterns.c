/* The default pattern of `value` has its own implementation. The C library is its oracle. */
#include "sim/server_config/client_config.h"
#include "sim/server_config/http_template.h"
#include "tests/samples.h"
#include "tests/tests.h"

enum { SUBJECT_SIZE = 16 };

/* Returns whether both implementations give the same result. */
static bool agrees(const struct http_template *template, const char *subject)
{
	regmatch_t expected[2], actual;
	const bool matches = !regexec(&template->patterns[PATTERN_VALUE], subject, 2, expected, 0);

	return http_template_match(template, PATTERN_VALUE, subject, &actual) == matches &&
	       (!matches ||
		(actual.rm_so == expected[1].rm_so && actual.rm_eo == expected[1].rm_eo));
}

static void the_default_value_equals_its_regular_expression(void)
{
	static const char *const starts[] = {"200 ", "", "20", "200", " \n  "};
	static const char alphabet[] = " \n\rx\xa0";
	const unsigned letters = sizeof(alphabet) - 1, bodies = samples_count(800, 20000, 500000);
	json_t *mapping = json_loads(
		"{\"type\": \"http\", \"port\": 80, \"read\": {\"path\": "
		"\"/{{key}}\"}, \"write\": {\"path\": \"/{{key}}/{{value}}\"}}",
		0, NULL);
	struct client_config_error error;
	struct client_config *config = client_config_new(mapping, NULL, &error);
	char subject[SUBJECT_SIZE];

	CU_ASSERT_FATAL(config != NULL);
	const struct http_template *template = config->templates[CLIENT_GET];

	CU_ASSERT(template->has_default_value);
	for (int byte = 1; byte <= 255; byte++) {
		snprintf(subject, sizeof(subject), "200 %cx%c", byte, byte);
		CU_ASSERT(agrees(template, subject));
	}
	/* All bodies over the alphabet, in order of their length. */
	for (size_t start = 0; start < sizeof(starts) / sizeof(starts[0]); start++)
		for (unsigned body = 0; body < bodies; body++) {
			char *end = stpcpy(subject, starts[start]);

			for (unsigned rest = body; rest; rest = (rest - 1) / letters)
				*end++ = alphabet[(rest - 1) % letters];
			*end = '\0';
			CU_ASSERT(agrees(template, subject));
		}
	client_config_free(config);
	json_decref(mapping);
}

CU_TestInfo http_patterns_tests[] = {
	{"the default of `value` equals its regular expression",
	 the_default_value_equals_its_regular_expression},
	CU_TEST_INFO_NULL,
};
