/*
 * Self-test: a guess never weakens a check. Each family has a few calls that fit both a strict and
 * a weaker model. If a sequence of them is violated under `--model STRICT`, it is violated without
 * that flag too. All sequences up to a small length are tried.
 */
#include <jansson.h>

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define EVENT(type, f, value) "{:process 0 :type :" #type " :f :" #f " :value " value "}\n"
#define CALL(f, in, out)      EVENT(invoke, f, in) EVENT(ok, f, out)
#define DO(f, value)          CALL(f, value, value)

enum { CALLS = 4, NAME_SIZE = 32 };

static const struct family {
	const char *strict;
	const char *first; /* Every history begins with these calls. */
	const char *calls[CALLS];
} families[] = {
	{"register",
	 DO(write, "{:value 5 :version 0}"),
	 {DO(write, "{:value 6 :version 0}"), CALL(read, "nil", "{:value 5 :version 0}"),
	  CALL(read, "nil", "{:value 5 :version 1}"), CALL(read, "nil", "{:value 6 :version 2}")}},
	{"versioned-kv",
	 CALL(put, "5", "{:version 1}") CALL(put, "6", "{:version 2}"),
	 {CALL(put, "7", "{:version 3}"), CALL(put, "8", "{:version 4}"),
	  CALL(get, "nil", "{:value 6 :version 2}"), CALL(get, "nil", "{:value 7 :version 3}")}},
	{"fenced-lock",
	 CALL(acquire, "{:client 1}", "5"),
	 {CALL(acquire, "{:client 1}", "6"), DO(release, "4"), DO(release, "5"), DO(release, "6")}},
	{"owned-mutex",
	 DO(acquire, "{:client 1 :uid 7}"),
	 {DO(acquire, "{:client 1 :uid 7}"), DO(release, "{:client 1 :uid 7}"),
	  DO(acquire, "{:client 2 :uid 8}"), DO(release, "{:client 2 :uid 8}")}},
	{"rw-register",
	 CALL(read, "[[:r 1 nil]]", "[[:r 1 nil]]"),
	 {DO(write, "[[:w 1 1]]"), CALL(read, "[[:r 1 nil]]", "[[:r 1 1]]"),
	  CALL(read, "[[:r 1 nil]]", "[[:r 1 nil]]"), CALL(read, "[[:r 2 nil]]", "[[:r 2 1]]")}},
	{"rw-register",
	 DO(txn, "[[:write 1 0]]"),
	 {DO(txn, "[[:write 1 1]]"), DO(txn, "[[:read 1 nil]]"),
	  CALL(txn, "[[:read 1 nil]]", "[[:read 1 0]]"),
	  CALL(txn, "[[:read 1 nil]]", "[[:read 1 1]]")}},
};

/* Writes each sequence of 1 to `longest` calls to a file, and returns their number. */
static unsigned write_histories(const struct family *family, unsigned longest)
{
	char name[NAME_SIZE];
	unsigned count = 0;

	for (unsigned i = 0; i < longest; i++)
		count = (count + 1) * CALLS;
	for (unsigned number = 1; number <= count; number++) {
		struct text text = {0};

		text_add(&text, "%s", family->first);
		for (unsigned digits = number; digits; digits = (digits - 1) / CALLS)
			text_add(&text, "%s", family->calls[(digits - 1) % CALLS]);
		snprintf(name, sizeof(name), "history-%u", number);
		shell_file(name, text.bytes);
		free(text.bytes);
	}
	return count;
}

/* Checks all files. Returns a new object that maps each name to whether its file is violated. */
static json_t *check_histories(const char *model)
{
	json_t *violated = json_object();
	char command[100];

	snprintf(command, sizeof(command), "$ORDEAL check --json %s %s history-*",
		 *model ? "--model" : "", model);
	EQUAL(shell(command), 1);
	for (const char *line = shell_out(); *line; line = strchr(line, '\n') + 1) {
		json_t *report = json_loadb(line, strcspn(line, "\n"), 0, NULL);
		const char *verdict = json_string_value(json_object_get(report, "verdict"));

		CU_ASSERT_FATAL(verdict != NULL);
		json_object_set_new(violated, json_string_value(json_object_get(report, "file")),
				    json_boolean(strstr(verdict, "not ")));
		json_decref(report);
	}
	return violated;
}

static void check_family(const struct family *family)
{
	unsigned count = write_histories(family, by_level(2, 2, 4)), passed = 0;
	json_t *strict = check_histories(family->strict), *guessed = check_histories(""), *violated;
	const char *name;

	EQUAL(json_object_size(strict), count);
	json_object_foreach (strict, name, violated) {
		passed += json_is_false(violated);
		if (json_is_false(violated) || json_is_true(json_object_get(guessed, name)))
			continue;
		printf("\n  only --model %s rejects:\n%s", family->strict, shell_text(name));
		CU_FAIL("a guess weakened the check");
	}
	CU_ASSERT(passed > 0);
	json_decref(strict);
	json_decref(guessed);
}

static void the_guess_rejects_what_the_strict_model_rejects(void)
{
	shell_begin();
	for (size_t i = 0; i < sizeof(families) / sizeof(families[0]); i++)
		check_family(&families[i]);
	shell_end();
}

CU_TestInfo guessed_models_tests[] = {
	{"a history that violates the strict model is violated without a flag",
	 the_guess_rejects_what_the_strict_model_rejects},
	CU_TEST_INFO_NULL,
};
