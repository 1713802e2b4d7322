/* Tests the translation units of the build, and that the build has its in-process supervisor. */
#include "tests/tests.h"

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tree/objects.h"

#define VARIANT "\"$(dirname \"$(realpath \"$ORDEAL\")\")\""
#define GROUP                                                                                      \
	"mkdir -p units/m && "                                                                     \
	"awk -v build=. -f \"$HERE\"/sim/packaging/units.awk m/a.c m/b.c"

static void files_share_a_unit_unless_a_name_collides(void)
{
	static const struct {
		const char *a, *b;
		bool shared;
	} cases[] = {
		{"static int count;", "static int total;", true},
		{"static int count;", "int get(int count)\n{\n\treturn count;\n}", true},
		{"static int count;", "struct s {\n\tint count;\n};", true},
		{"static int count;", "/* static int count; */ char *s = \"static int count;\";",
		 true},
		{"#include \"m/h.h\"", "#include \"m/h.h\"\nint declared(void);", true},
		{"static int count;", "static int count;", false},
		{"static int count;", "static int total = 1, count[2];", false},
		{"static int count;", "static struct {\n\tint a;\n} count;", false},
		{"static int count;", "static int *p[] = {\n\t{0}}, count;", false},
		{"static void (*count)(int);", "static void (*count)(int);", false},
		{"static int count;", "enum {\n\tfirst = 1, /* { */\n\tcount\n};", false},
		{"static int declared;", "#include \"m/h.h\"", false},
		{"#include \"m/h.h\"", "#define LIMIT 2", false},
		{"struct s {\n\tint a;\n};", "struct s {\n\tint a;\n};", false},
		{"static int f(void)\n{\n}", "int f(void)\n{\n}", false},
		{"static int count;", "#define OPTION\n#include <stdio.h>", false},
		{"static int count;", "static int count __attribute__((aligned(16)));", false},
		{"static int count;", "static void (**count)(int);", false},
		{"static int count;", "static void (*const count)(int);", false},
		{"static int count;", "// m/*.c\nstatic int count;", false},
		{"static int count;", "static int a[] =\n{\n\t1\n};\nstatic int count;", false},
		{"static int count;", "#define STATE(name) static int name\nSTATE(count);", false},
		{"static int count;", "#if 0\nvoid f(void)\n{\n#endif\nstatic int count;", false},
		{"static int count;", "#include \"relative.h\"", false},
		{"#include \"m/constant.h\"", "#include \"m/constant.h\"", true},
		{"#include \"m/variable.h\"", "# include \"m/variable.h\"", false},
		{"#include \"m/local.h\"", "#include \"m/local.h\"", false},
	};

	shell_begin();
	EQUAL(shell("mkdir m && printf '#define LIMIT 1\\nint declared(void);\\n' >m/h.h"), 0);
	shell_file("m/constant.h", "static const char *const names[2];\nstatic int f(void);\n");
	shell_file("m/variable.h", "static const char *names[2];\n");
	shell_file("m/local.h", "static inline int f(void)\n{\n\tstatic int count;\n}\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		shell_file("m/a.c", cases[i].a);
		shell_file("m/b.c", cases[i].b);
		EQUAL(shell(GROUP), 0);
		EQUAL(10 * i + (strstr(shell_out(), "UNIT_OF_m/b.c := m/a.unit.c") != NULL),
		      10 * i + cases[i].shared);
	}
	shell_end();
}

static void a_unit_keeps_macros_and_file_names_apart(void)
{
	shell_begin();
	EQUAL(shell("mkdir m"), 0);
	shell_file("m/a.c", "#define ONE 1\nconst char *name = __FILE__;\n");
	shell_file("m/b.c", "#ifdef ONE\n#error\n#endif\n");
	EQUAL(shell(GROUP " && \"$HERE\"/sim/packaging/unit.sh units/m/a.unit.c a.o cc -I. && "
			  "strings -a a.o | grep -x m/a.c"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_end();
}

static void a_collision_with_a_system_header_is_compiled_separately(void)
{
	shell_begin();
	EQUAL(shell("mkdir m"), 0);
	shell_file("m/a.c", "static int pause = 3;\nint get(void)\n{\n\treturn pause;\n}\n");
	shell_file("m/b.c", "#include <unistd.h>\nint get(void);\nint main(void)\n{\n"
			    "\treturn get();\n}\n");
	EQUAL(shell(GROUP " && \"$HERE\"/sim/packaging/unit.sh units/m/a.unit.c a.o cc -I. && "
			  "grep -q m/b.c a.d && cc a.o && ./a.out"),
	      3);
	CONTAINS(shell_text("a.log"), "pause");
	EQUAL(shell("echo error >>m/a.c && \"$HERE\"/sim/packaging/unit.sh units/m/a.unit.c a.o "
		    "cc"),
	      1);
	shell_end();
}

static struct text variables;

/* Constants have initializers, so they cannot merge. A name with a dot belongs to a function, and
 * `constinit` is clang's name for the data of a local initializer. */
static void add_variable(const char *source, const char *name, char type)
{
	if (strchr("bd", type) && !strchr(name, '.') && name[0] != '_' &&
	    strcmp(name, "constinit") != 0)
		text_add(&variables, "%s %s\n", source, name);
}

/* The compiler is the oracle for units.awk in a variant that compiles each file alone. */
static void no_unit_merges_two_variables(void)
{
	objects_visit_symbols(add_variable);
	CU_ASSERT_FATAL(variables.size > 0);
	shell_begin();
	shell_file("variables", variables.bytes);
	EQUAL(shell("awk 'NR == FNR { unit[substr($1, 9)] = $3; next } "
		    "$1 in unit && seen[unit[$1], $2]++' " VARIANT "/../units.mk variables"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
	free(variables.bytes);
}

static void the_in_process_supervisor_is_linked(void)
{
#if defined(__x86_64__)
	const bool expected = !SANITIZED;
#else
	const bool expected = false;
#endif
	shell_begin();
	EQUAL(shell("nm \"$ORDEAL\" | grep -q ' R supervisor_image$' || "
		    "{ cat " VARIANT "/image.log; exit 1; }") == 0,
	      expected);
	if (expected)
		CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

CU_TestInfo units_tests[] = {
	/* It comes first, because shell_begin() replaces $ORDEAL by a link in another folder. */
	{"no unit merges two variables", no_unit_merges_two_variables},
	{"files share a unit unless a name collides", files_share_a_unit_unless_a_name_collides},
	{"a unit keeps macros and file names apart", a_unit_keeps_macros_and_file_names_apart},
	{"a collision with a system header is compiled separately",
	 a_collision_with_a_system_header_is_compiled_separately},
	{"the in-process supervisor is linked on x86-64", the_in_process_supervisor_is_linked},
	CU_TEST_INFO_NULL,
};
