/* Mutations: what is changed in a source, and what is not. */
#include "tests/protocols/mutations.h"
#include "tests/tests.h"

/* What each mutation of the body of a function makes of it, a line each. */
static char *mutants_of(const char *body)
{
	char text[1024], *all = NULL;
	size_t size = 0;
	struct mutation *found;
	FILE *out = open_memstream(&all, &size);

	snprintf(text, sizeof(text), "int f(void)\n{\n%s}\n", body);
	size_t count = mutations_of(text, &found);

	for (size_t i = 0; i < count; i++) {
		char *mutant = NULL;
		FILE *one = open_memstream(&mutant, &size);

		mutation_write(text, &found[i], one);
		fclose(one);
		/* Without what stands around it, and without its end of line. */
		fprintf(out, "%.*s\n", (int)(strlen(mutant) - 17), mutant + 14);
		free(mutant);
	}
	fclose(out);
	free(found);
	return all;
}

static void becomes(unsigned line, const char *body, const char *expected)
{
	char *all = mutants_of(body);
	bool same = strcmp(all, expected) == 0;

	if (!same)
		printf("\n  %s:%u: it becomes:\n%s", __FILE__, line, all);
	CU_ASSERT(same);
	free(all);
}
#define BECOMES(body, expected) becomes(__LINE__, body "\n", expected)

static void test_statements(void)
{
	BECOMES("forget(it);", ";\n");
	BECOMES("it->term = term;", ";\n");
	BECOMES("int last = next - 1;", "int last = next;\n");
	BECOMES("while (more()) { take(); }", "while (more()) { ; }\n");
	BECOMES("*it = (struct it){.a = a, .b = b};", "*it = (struct it){ .b = b};\n;\n");
}

static void test_conditions(void)
{
	BECOMES("return a <= b;", "return a < b;\n");
	BECOMES("return a && !b;", "return a || !b;\nreturn a;\nreturn !b;\nreturn a && b;\n");
	BECOMES("return a || b && c;", "return a && b && c;\nreturn a;\nreturn b && c;\n"
				       "return a || b || c;\nreturn a || b;\nreturn a || c;\n");
	BECOMES("return a(b) || c;", "return a(b) && c;\nreturn a(b);\nreturn c;\n");
	BECOMES("if (a) b();", "if (true) b();\nif (a) ;\n");
	BECOMES("if (a) { b(); }", "if (true) { b(); }\nif (a) { ; }\nif (false) { b(); }\n");
}

static void test_talk(void)
{
	BECOMES("env_observe(env, SAW_VOTED, a + 1, b, 0, NULL, 0);", "");
	BECOMES("ORDEAL_ASSERT(env, a < b);", "");
	BECOMES("zab_assert_invariants(env, a + 1);", "");
	BECOMES("env_measure(env, LAG, a - b);", "");
	BECOMES("if (a) env_stopwatch_clear(env, a + 1);", "");
	BECOMES("ORDEAL_REPORT(env, VOTED, a + 1);", "");
	BECOMES("env_notify(env, a);", ";\n");
	BECOMES("(void)count;", "");
	BECOMES("if (a < b) env_sometimes(env, ODD);", "");
	BECOMES("if (a < b) { int c = f(b); env_observe(env, SAW_VOTED, c, 0, 0, NULL, 0); }", "");
	BECOMES("/* a < b */ return \"a < b\";", "");
}

static void test_planted_bugs(void)
{
	BECOMES("if (BUG(env, FORGETS)) forget(a + 1);", "");
	BECOMES("if (a && BUG(env, FORGETS)) forget(a + 1);", "");
	BECOMES("return BUG(env, FORGETS) ? a < b : a;", "");
	BECOMES("if (BUG(env, FORGETS) && a < b) forget(it); else keep(it);",
		"if (BUG(env, FORGETS) && a < b) forget(it); else ;\n");
	BECOMES("if (!BUG(env, FORGETS)) keep(it);", "if (!BUG(env, FORGETS)) ;\n");
	BECOMES("if (!BUG(env, FORGETS) && a) keep(it);",
		"if (!BUG(env, FORGETS) || a) keep(it);\nif (!BUG(env, FORGETS)) keep(it);\n"
		"if (true) keep(it);\nif (!BUG(env, FORGETS) && a) ;\n");
}

CU_TestInfo mutations_tests[] = {
	{"a statement is dropped, but never a declaration", test_statements},
	{"a condition is another, or never asked", test_conditions},
	{"what only speaks stays", test_talk},
	{"what only planted bugs reach stays", test_planted_bugs},
	CU_TEST_INFO_NULL,
};
